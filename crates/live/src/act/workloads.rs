//! Waits for the workloads of the application, and says why one has failed.

mod logs;

use std::time::Duration;

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::ObjectRef;
use serde_json::Value;
use tokio::sync::Mutex;

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::reference;
use crate::error::{Error, Result};
use crate::judge::workloads::State;
use crate::observe::workloads::{SeenWorkload, newest_event};
use logs::FailureLogs;

/// A container without a readiness probe is Ready until it exits. So workloads are looked at again after this time.
const SETTLING: Duration = Duration::from_secs(3);

/// A wait that has failed.
pub(super) struct Unready {
    pub(super) error: Box<Error>,
    /// Those that have failed, or else those that weren't done in time.
    pub(super) workloads: Vec<ObjectRef>,
}

impl From<Unready> for Error {
    fn from(unready: Unready) -> Self {
        *unready.error
    }
}

/// What a wait remembers about a workload.
struct Watch<'a> {
    manifest: &'a Manifest,
    /// Whether a pod must succeed, and not only be Ready.
    must_end: bool,
    state: State,
    /// The condition `Progressing` at the first look. It may be about an earlier rollout.
    first_progress: Option<Value>,
    /// The most pods that a StatefulSet has updated.
    updated: u64,
    logs: FailureLogs,
}

impl<'a> Watch<'a> {
    fn new(manifest: &'a Manifest, must_end: bool) -> Self {
        Self {
            manifest,
            must_end,
            state: State::Starting(String::new()),
            first_progress: None,
            updated: 0,
            logs: FailureLogs::default(),
        }
    }

    fn ends(&self) -> bool {
        self.must_end || self.manifest.is_kind("Job")
    }

    fn has_failed(&self) -> bool {
        matches!(self.state, State::Failed(_))
    }

    async fn look(&mut self, cluster: &Cluster) -> Result<()> {
        if self.ends() && self.state == State::Done {
            return Ok(());
        }
        let Some(mut seen) = SeenWorkload::read(&cluster.api, self.manifest).await? else {
            self.state = self.state_after_deletion(cluster).await;
            return Ok(());
        };
        let first = self.first_progress.get_or_insert_with(|| seen.object.condition("Progressing").clone());
        if let Some(Value::Array(conditions)) = seen.object.object.pointer_mut("/status/conditions") {
            conditions.retain(|condition| condition != first);
        }
        if seen.object.is_kind("StatefulSet") && seen.object.as_set().is_observed() {
            self.updated = self.updated.max(seen.object.status()["updatedReplicas"].as_u64().unwrap_or(0));
        }
        self.state = seen.state(self.must_end);
        if self.state != State::Done {
            self.logs.collect(&cluster.api, &seen).await;
        }
        Ok(())
    }

    /// Kubernetes deletes a Job with a time to live, however it has ended. Its last event says how.
    async fn state_after_deletion(&self, cluster: &Cluster) -> State {
        if !self.must_end && self.manifest.spec()["ttlSecondsAfterFinished"].is_number() {
            tokio::time::sleep(SETTLING).await; // the event can come after the deletion
            match newest_event(&cluster.api, self.manifest).await.map(|event| event.object) {
                Some(event) if event["reason"] == "Completed" => return State::Done,
                Some(event) if event["type"] == "Warning" => {
                    return State::Failed(event["message"].as_str().unwrap_or_default().to_owned());
                }
                _ => {}
            }
        }
        State::Failed("it was deleted, so its result is unknown".to_owned())
    }

    fn error(&self) -> Option<Error> {
        let state = match self.state {
            State::Failed(_) => "has failed",
            _ if self.ends() => "hasn't completed",
            _ => "isn't ready",
        };
        Some(Error::failed(format!("{} {state}: {}", reference(self.manifest), self.state.reason()?)))
    }
}

impl Cluster {
    /// Waits until some workloads are ready, and stay so for a moment. `objects` have the Secrets that no error may show.
    pub(super) async fn wait_for_workloads(&self, workloads: &[Manifest], objects: &[Manifest]) -> Result<(), Unready> {
        Box::pin(self.wait_until_done(workloads.iter().map(|it| Watch::new(it, false)).collect(), objects)).await
    }

    /// Waits until a Job or a pod has succeeded.
    pub(super) async fn wait_for_hook(&self, hook: &Manifest, objects: &[Manifest]) -> Result<()> {
        Ok(Box::pin(self.wait_until_done(vec![Watch::new(hook, true)], objects)).await?)
    }

    async fn wait_until_done(&self, watches: Vec<Watch<'_>>, objects: &[Manifest]) -> Result<(), Unready> {
        let watches = Mutex::new(watches);
        let result = loop {
            match self.options.retry(|| async { self.check_progress(&mut watches.lock().await).await }).await {
                Ok(None) => {}
                Ok(Some(result)) => break result,
                Err(error) => break Err(error),
            }
        };
        let Err(mut error) = result else { return Ok(()) };
        let mut watches = watches.into_inner();
        let has_failure = watches.iter().any(Watch::has_failed);
        watches.retain(|it| it.state != State::Done && it.has_failed() == has_failure);
        if !error.is_transport_error()
            && let Some(watch) = watches.iter().find(|it| !it.logs.is_empty())
        {
            error = error.and(&watch.logs.describe(&self.api, objects).await);
        }
        Err(Unready { error: Box::new(error), workloads: watches.iter().map(|it| it.manifest.reference()).collect() })
    }

    /// Returns the result of the wait, or fails while waiting can help. `None` begins the time limit again, because a StatefulSet has
    /// gone on to its next pod.
    async fn check_progress(&self, watches: &mut [Watch<'_>]) -> Result<Option<Result<()>>> {
        let updated = |watches: &[Watch<'_>]| watches.iter().map(|it| it.updated).sum::<u64>();
        let before = updated(watches);
        for is_second_look in [false, true] {
            if is_second_look && !watches.iter().all(Watch::ends) {
                tokio::time::sleep(SETTLING).await;
            }
            for watch in watches.iter_mut() {
                watch.look(self).await?;
            }
            if let Some(error) = watches.iter().filter(|it| it.has_failed()).find_map(Watch::error) {
                return Ok(Some(Err(error)));
            }
            if let Some(error) = watches.iter().find_map(Watch::error) {
                return if updated(watches) > before { Ok(None) } else { Err(error) };
            }
        }
        Ok(Some(Ok(())))
    }

    /// Waits until no container of a Job or a pod runs, so that deleting it stops no work halfway.
    pub(super) async fn wait_until_ended(&self, release: &str, workload: &Manifest, limit: Duration) -> Result<()> {
        let check = || async {
            let seen = SeenWorkload::read(&self.api, workload).await?;
            let Some(pod) = seen.as_ref().and_then(SeenWorkload::running_pod) else { return Ok(()) };
            Err(Error::failed(format!("{} can't be deleted while {} runs", reference(workload), pod.name)))
        };
        self.options
            .retry_for(limit, check)
            .await
            .map_err(|error| error.and(&self.commands(release).way_to_stop(workload)))
    }
}
