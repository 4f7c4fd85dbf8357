//! A Lease that lets only one run change a release.
//!
//! No clocks of two machines are compared. A Lease counts as abandoned if it is seen unchanged for its duration, and its holder
//! pauses before that if it can't renew it. It goes on if nobody has taken the Lease meanwhile.

#![expect(clippy::disallowed_methods, reason = "a lock ends with time")]

use std::sync::Mutex;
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

use crate::connect::kubernetes::{Api, Objects};
use crate::error::{Error, ErrorKind, Result};
use crate::options::Options;

const DURATION: Duration = Duration::from_secs(22);
/// How long the holder works on without a renewal.
const DEADLINE: Duration = Duration::from_secs(17);
/// How long it waits after that. What it has seen before would be too old later.
const PAUSE: Duration = Duration::from_mins(2);
const RENEWAL: Duration = Duration::from_secs(2);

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
    holder: String,
    /// When the last successful renewal was sent. This clock also runs while the machine sleeps.
    renewed: Mutex<SystemTime>,
    /// The `resourceVersion` after that renewal.
    version: Mutex<Option<String>>,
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

    async fn hold_during<T>(self, mut work: impl Future<Output = Result<T>> + Unpin) -> Result<T> {
        let release = self.release;
        let holder = format!("process {} since {:.3}", std::process::id(), Timestamp::now());
        let lock = self.lease(holder);
        // Renewals need the permission to read the Lease, so a lack of it must show now.
        let (is_taken, readable) = tokio::join!(lock.take(None), self.is_free());
        if let Err(error) = readable {
            _ = timeout(RENEWAL, lock.release()).await;
            return Err(error);
        }
        if !is_taken? {
            let abandoned = self.watch(DURATION).await?;
            if !lock.take(abandoned.as_ref()).await? {
                return Err(busy(release));
            }
        }
        self.api.connection.locks().insert(release.to_owned(), lock.holder.clone());
        // A renewal wakes this task, so paused work needs no waker.
        let work = std::future::poll_fn(
            |context| if lock.age() < DEADLINE { work.poll_unpin(context) } else { Poll::Pending },
        );
        let result = tokio::select! {
            biased;
            () = lock.keep() => None,
            result = work => Some(result),
        };
        if result.is_some() {
            _ = timeout(RENEWAL, lock.release()).await; // otherwise it ends by itself
        }
        self.api.connection.locks().remove(release);
        result.unwrap_or_else(|| Err(lost()))
    }

    fn lease(self, holder: String) -> HeldLease {
        let renewed = Mutex::new(SystemTime::now());
        HeldLease { leases: self.leases(), name: lease_name(self.release), holder, renewed, version: Mutex::default() }
    }

    fn leases(self) -> Objects {
        self.api.without_stage().all::<Lease>()
    }

    /// Deletes the Lease of work that was dropped, unless another run has taken it.
    pub(crate) async fn release_dropped(self) -> Result<()> {
        let Some(holder) = self.api.connection.locks().remove(self.release) else { return Ok(()) };
        let lease = self.lease(holder);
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
        Ok(self.leases().get(&lease_name(self.release)).await?.is_none())
    }

    /// Fails if a run is seen at work. A state that it has half changed would mislead a plan.
    pub(crate) async fn check(self) -> Result<()> {
        self.watch(2 * RENEWAL).await.map(drop)
    }

    /// Returns the Lease if it stays unchanged for so long, and fails if it is renewed.
    async fn watch(self, limit: Duration) -> Result<Option<Manifest>> {
        let name = lease_name(self.release);
        let Some(first) = self.leases().get(&name).await? else { return Ok(None) };
        let start = Instant::now();
        if limit == DURATION {
            self.options.step(&format!("Waiting {} s for the lock of an earlier run to end", limit.as_secs()));
        }
        while start.elapsed() < limit {
            sleep(RENEWAL / 4).await;
            match self.leases().get(&name).await? {
                None => return Ok(None),
                Some(lease) if lease.resource_version() != first.resource_version() => return Err(busy(self.release)),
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
        let spec =
            json!({ "holderIdentity": self.holder, "leaseDurationSeconds": DURATION.as_secs(), "renewTime": now });
        let written = if let Some(read) = read {
            let patch = json!({ "metadata": { "resourceVersion": read.resource_version() }, "spec": spec });
            self.leases.patch(&self.name, &patch).await?
        } else {
            self.leases.create(&json!({ "metadata": { "name": self.name }, "spec": spec })).await?
        };
        *self.version.lock().expect("no holder panics") = written.resource_version().map(str::to_owned);
        *self.renewed.lock().expect("no holder panics") = sent;
        Ok(())
    }

    fn age(&self) -> Duration {
        self.renewed.lock().expect("no holder panics").elapsed().unwrap_or_default()
    }

    /// Renews the Lease, and returns when it is lost.
    async fn keep(&self) {
        let renew = || async {
            let Some(lease) = self.own().await?.filter(|_| self.age() < DEADLINE + PAUSE) else { return Ok(false) };
            self.write(Some(&lease)).await.map(|()| true)
        };
        let mut pause = RENEWAL;
        while self.age() < DEADLINE + PAUSE {
            sleep(pause).await;
            // One request that hangs leaves time for others, and a slow server gets longer with each try.
            pause = match timeout(self.age().clamp(RENEWAL, DEADLINE), renew()).await {
                Ok(Ok(false)) => return,
                Ok(Ok(true)) => RENEWAL,
                _ => RENEWAL / 8,
            };
        }
    }

    async fn own(&self) -> Result<Option<Manifest>> {
        Ok(self.leases.get(&self.name).await?.filter(|lease| lease.text("/spec/holderIdentity") == Some(&self.holder)))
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

fn busy(release: &str) -> Error {
    Error::conflict(format!("another run is changing {release}. Try again when it has ended"))
}

fn lost() -> Error {
    Error::conflict("this run has lost its lock. Keep any backup that it has saved, and run the command again")
}
