//! A Lease that lets only one run change a release.
//!
//! No clocks of two machines are compared. A Lease counts as abandoned if it is seen unchanged for its duration, and its holder
//! pauses before that if it can't renew it. It goes on if nobody has taken the Lease meanwhile.
//!
//! A rollback can ask the holder to stop, with an annotation. The holder answers at its next renewal: it releases the Lease if it
//! only waits for the application, and removes the annotation otherwise.

#![expect(clippy::disallowed_methods, reason = "a lock ends with time")]

use std::sync::{Arc, Mutex};
use std::task::Poll;
use std::time::{Duration, SystemTime};

use futures_util::FutureExt as _;
use k8s_openapi::api::coordination::v1::Lease;
use k8s_openapi::jiff::Timestamp;
use kube::api::{DeleteParams, Preconditions};
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use serde_json::json;
use tokio::time::{Instant, sleep, timeout};

use crate::connect::activity::{self, Activity, Holder};
use crate::connect::kubernetes::{Api, Objects};
use crate::error::{Error, ErrorKind, Result};
use crate::options::Options;

const DURATION: Duration = Duration::from_secs(22);
/// How long the holder works on without a renewal.
const DEADLINE: Duration = Duration::from_secs(17);
/// How long it waits after that. What it has seen before would be too old later.
const PAUSE: Duration = Duration::from_mins(2);
const RENEWAL: Duration = Duration::from_secs(2);
/// The annotation that asks the holder to stop. It says who asks.
const STOP: &str = "rqchart/stop";

/// The lock of one release.
#[derive(Clone, Copy)]
pub(crate) struct Lock<'a> {
    api: &'a Api,
    options: &'a Options,
    release: &'a str,
}

/// The Lease while this run has it.
struct HeldLease {
    leases: Objects,
    name: String,
    activity: Arc<Activity>,
    /// When the last successful renewal was sent. This clock also runs while the machine sleeps.
    renewed: Mutex<SystemTime>,
    /// The `resourceVersion` after that renewal.
    version: Mutex<Option<String>>,
}

/// Why work under the lock was dropped.
enum End {
    Lost,
    /// The text says who has asked for it.
    Stopped(String),
}

fn lease_name(release: &str) -> String {
    format!("rqchart.{release}")
}

impl<'a> Lock<'a> {
    pub(crate) fn new(api: &'a Api, options: &'a Options, release: &'a str) -> Self {
        Self { api, options, release }
    }

    /// Does some work while no other run may. The work pauses while that isn't certain, and is dropped if the lock is lost.
    pub(crate) fn hold<T>(self, work: impl Future<Output = Result<T>>) -> impl Future<Output = Result<T>> {
        self.hold_during(Box::pin(work)) // such work is a large future
    }

    async fn hold_during<T>(self, work: impl Future<Output = Result<T>> + Unpin) -> Result<T> {
        let release = self.release;
        let lock = self.lease(Activity::begin());
        // Renewals need the permission to read the Lease, so a lack of it must show now.
        let (is_taken, readable) = tokio::join!(lock.take(None), self.is_free());
        if let Err(error) = readable {
            _ = timeout(RENEWAL, lock.release()).await;
            return Err(error);
        }
        if !is_taken? {
            let abandoned = self.watch(DURATION).await?;
            if !lock.take(abandoned.as_ref()).await? {
                return Err(busy(release, self.read().await?.as_ref()));
            }
        }
        self.api.connection.locks().insert(release.to_owned(), Arc::clone(&lock.activity));
        let result = lock.keep_during(work).await;
        if !matches!(result, Err(End::Lost)) {
            _ = timeout(RENEWAL, lock.release()).await; // otherwise it ends by itself
        }
        self.api.connection.locks().remove(release);
        result.unwrap_or_else(|end| Err(end.error()))
    }

    /// Does more work under the Lease of work that was dropped while it only waited for the application. Returns `None` if there is
    /// no such Lease. It stays with this run.
    pub(crate) async fn hold_after_wait<T>(self, work: impl Future<Output = Result<T>>) -> Result<Option<T>> {
        let activity = self.api.connection.locks().get(self.release).cloned();
        let Some(activity) = activity.filter(|it| std::mem::take(&mut it.holder().only_waits)) else { return Ok(None) };
        let lock = self.lease(activity);
        // A renewal that was under way can still change the Lease.
        let end = match lock.renew().await {
            Ok(end) => end,
            Err(_) => lock.renew().await?,
        };
        if let Some(end) = end {
            return Err(end.error());
        }
        lock.keep_during(Box::pin(work)).await.unwrap_or_else(|end| Err(end.error())).map(Some)
    }

    fn lease(self, activity: Arc<Activity>) -> HeldLease {
        let (name, renewed) = (lease_name(self.release), Mutex::new(SystemTime::now()));
        HeldLease { leases: self.leases(), name, activity, renewed, version: Mutex::default() }
    }

    async fn read(self) -> Result<Option<Manifest>> {
        self.leases().get(&lease_name(self.release)).await
    }

    fn leases(self) -> Objects {
        self.api.without_stage().all::<Lease>()
    }

    /// Deletes the Lease of work that was dropped, unless another run has taken it.
    pub(crate) async fn release_dropped(self) -> Result<()> {
        let Some(activity) = self.api.connection.locks().remove(self.release) else { return Ok(()) };
        let lease = self.lease(activity);
        // A renewal that was under way can still change the Lease.
        let release = async { if lease.release().await.is_ok() { Ok(()) } else { lease.release().await } };
        timeout(2 * RENEWAL, release).await.unwrap_or_else(|_| Err(Error::failed("the API server doesn't answer")))
    }

    /// Deletes the Lease of a temporary release, whoever holds it.
    pub(crate) async fn clear(self) -> Result<()> {
        self.leases().delete(&lease_name(self.release), DeleteParams::background()).await
    }

    /// Whether there is no Lease, not even an abandoned one.
    pub(crate) async fn is_free(self) -> Result<bool> {
        Ok(self.read().await?.is_none())
    }

    /// Fails if a run is seen at work. A state that it has half changed would mislead a plan.
    pub(crate) async fn check(self) -> Result<()> {
        self.watch(2 * RENEWAL).await.map(drop)
    }

    /// Like [`check`](Self::check), but returns a run that only waits for the application. Its state is whole.
    pub(crate) async fn check_for_rollback(self) -> Result<Option<Holder>> {
        if let Some(holder) = self.waiting_holder().await? {
            return Ok(Some(holder));
        }
        let Err(error) = self.check().await else { return Ok(None) };
        // It may be about to wait.
        sleep(RENEWAL).await;
        self.waiting_holder().await?.map(Some).ok_or(error)
    }

    async fn waiting_holder(self) -> Result<Option<Holder>> {
        Ok(self.read().await?.as_ref().map(Holder::read).filter(|holder| holder.only_waits))
    }

    /// Asks a run to stop, if it has the Lease and is still in the same wait.
    pub(crate) async fn ask_to_stop(self, holder: &Holder) -> Result<()> {
        if self.read().await?.is_none_or(|lease| Holder::read(&lease) != *holder) {
            return Ok(());
        }
        self.options.step(&format!("Asking {} to stop", holder.identity));
        let request = json!({ "metadata": { "annotations": { STOP: activity::this_process() } } });
        match self.leases().patch(&lease_name(self.release), &request).await {
            Err(_) if self.is_free().await? => Ok(()),
            result => result.map(drop),
        }
    }

    /// Returns the Lease if it stays unchanged for so long, and fails if it is renewed.
    async fn watch(self, limit: Duration) -> Result<Option<Manifest>> {
        let Some(first) = self.read().await? else { return Ok(None) };
        let start = Instant::now();
        if limit == DURATION {
            self.options.step(&format!("Waiting up to {} s for the lock of an earlier run to end", limit.as_secs()));
        }
        while start.elapsed() < limit {
            sleep(RENEWAL / 4).await;
            match self.read().await? {
                None => return Ok(None),
                Some(lease) if lease.resource_version() != first.resource_version() => {
                    return Err(busy(self.release, Some(&lease)));
                }
                Some(_) => {}
            }
        }
        Ok(Some(first))
    }
}

impl HeldLease {
    /// Returns whether this run has the Lease now.
    async fn take(&self, abandoned: Option<&Manifest>) -> Result<bool> {
        *self.renewed.lock().expect("no holder panics") = SystemTime::now();
        match self.write(abandoned).await {
            // A repeated request conflicts with itself if only the answer was lost.
            Err(error) if error.kind() == ErrorKind::Conflict => Ok(self.own().await?.is_some()),
            result => result.map(|()| true),
        }
    }

    /// Creates the Lease, or changes it unless somebody else has done so since it was read.
    async fn write(&self, read: Option<&Manifest>) -> Result<()> {
        let sent = SystemTime::now();
        let now = format!("{:.6}", Timestamp::now());
        let holder = self.activity.holder().clone();
        let spec =
            json!({ "holderIdentity": holder.identity, "leaseDurationSeconds": DURATION.as_secs(), "renewTime": now });
        let holder = json!(holder).to_string();
        let written = if let Some(read) = read {
            let annotations = json!({ activity::ANNOTATION: holder, STOP: null });
            let metadata = json!({ "resourceVersion": read.resource_version(), "annotations": annotations });
            self.leases.patch(&self.name, &json!({ "metadata": metadata, "spec": spec })).await?
        } else {
            let metadata = json!({ "name": self.name, "annotations": { activity::ANNOTATION: holder } });
            self.leases.create(&json!({ "metadata": metadata, "spec": spec })).await?
        };
        *self.version.lock().expect("no holder panics") = written.resource_version().map(str::to_owned);
        *self.renewed.lock().expect("no holder panics") = sent;
        Ok(())
    }

    fn age(&self) -> Duration {
        self.renewed.lock().expect("no holder panics").elapsed().unwrap_or_default()
    }

    async fn keep_during<T>(&self, mut work: impl Future<Output = T> + Unpin) -> Result<T, End> {
        // A renewal wakes this task, so paused work needs no waker.
        let work = std::future::poll_fn(
            |context| if self.age() < DEADLINE { work.poll_unpin(context) } else { Poll::Pending },
        );
        tokio::select! {
            biased;
            end = self.keep() => Err(end),
            result = self.activity.around(work) => Ok(result),
        }
    }

    /// Renews the Lease until the work must end.
    async fn keep(&self) -> End {
        let mut pause = RENEWAL;
        while self.age() < DEADLINE + PAUSE {
            _ = timeout(pause, self.activity.changed.notified()).await;
            // One request that hangs leaves time for others, and a slow server gets longer with each try.
            pause = match timeout(self.age().clamp(RENEWAL, DEADLINE), self.renew()).await {
                Ok(Ok(Some(end))) => return end,
                Ok(Ok(None)) => RENEWAL,
                _ => RENEWAL / 8,
            };
        }
        End::Lost
    }

    /// Renews the Lease, or returns why the work must end.
    async fn renew(&self) -> Result<Option<End>> {
        let Some(lease) = self.own().await?.filter(|_| self.age() < DEADLINE + PAUSE) else {
            return Ok(Some(End::Lost));
        };
        let only_waits = self.activity.holder().only_waits;
        match lease.annotation(STOP).filter(|_| only_waits) {
            Some(asker) => Ok(Some(End::Stopped(asker.to_owned()))),
            None => self.write(Some(&lease)).await.map(|()| None),
        }
    }

    async fn own(&self) -> Result<Option<Manifest>> {
        let identity = self.activity.holder().identity.clone();
        Ok(self.leases.get(&self.name).await?.filter(|lease| lease.text("/spec/holderIdentity") == Some(&identity)))
    }

    async fn release(&self) -> Result<()> {
        let known = self.version.lock().expect("no holder panics").clone();
        if known.is_some() && self.delete(known).await.is_ok() {
            return Ok(());
        }
        // The answer to a renewal was lost, or another run has the Lease.
        let Some(lease) = self.own().await? else { return Ok(()) };
        self.delete(lease.resource_version().map(str::to_owned)).await
    }

    async fn delete(&self, resource_version: Option<String>) -> Result<()> {
        let unchanged = Preconditions { resource_version, uid: None };
        self.leases.delete(&self.name, DeleteParams::default().preconditions(unchanged)).await
    }
}

impl End {
    fn error(self) -> Error {
        Error::conflict(match self {
            Self::Lost => {
                "this run has lost its lock. Keep any backup that it has saved, and run the command again".to_owned()
            }
            Self::Stopped(asker) => format!(
                "a rollback by {asker} has stopped this run while it waited for the application. This run has reverted nothing"
            ),
        })
    }
}

fn busy(release: &str, lease: Option<&Manifest>) -> Error {
    let holder = lease.map_or_default(|lease| format!(": {}", Holder::read(lease)));
    Error::conflict(format!("another run is changing {release}{holder}. Try again when it has ended"))
}
