//! Runs the hooks of a deletion. Their progress is stored in their revision, so a second run repeats none that has succeeded.

use std::time::Duration;

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::parts::Hook;

use crate::act::hooks::Patience;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::reference;
use crate::error::{Error, Result, answered};
use crate::observe::inventory::is_same;
use crate::observe::revision::application::{HookState, applied_application};
use crate::observe::revision::{DeletionProgress, Revision, RevisionStatus, applied_revisions, secret_name};

pub(super) use crate::observe::revision::PRE_DELETE;

pub(super) const POST_DELETE: &str = "post-delete";
/// How long an election may take.
const PATIENCE: Duration = Duration::from_secs(10);

/// The hooks of the revision whose application runs.
#[derive(Default)]
pub(super) struct DeleteHooks {
    revision: Option<Revision>,
    manifests: Vec<Manifest>,
}

impl DeleteHooks {
    pub(super) fn new(history: &[Revision]) -> Self {
        let mut revision = applied_application(history).or_else(|| applied_revisions(history).next_back()).cloned();
        if let Some((revision, last)) = revision.as_mut().zip(history.last()) {
            // The data may have changed since a deletion that was given up.
            revision.deletion.take_if(|progress| revision.number < last.number && progress.time < last.time);
        }
        Self { manifests: revision.as_ref().map_or_default(Revision::hooks), revision }
    }

    /// Returns the hooks that haven't succeeded yet, in their order and with their events.
    fn remaining(&self) -> Vec<(&'static str, Hook<'_>)> {
        let done = self.revision.as_ref().and_then(|it| it.deletion.as_ref()).map_or(0, |progress| progress.done);
        let of_event = |event| Hook::of_event(&self.manifests, event).into_iter().map(move |hook| (event, hook));
        [PRE_DELETE, POST_DELETE].into_iter().flat_map(of_event).skip(done).collect()
    }

    pub(super) fn titles(&self) -> Vec<String> {
        self.remaining().into_iter().map(|(event, hook)| format!("{} ({event})", reference(hook.0))).collect()
    }

    /// Whether an object is that of a hook which comes after the deletion.
    pub(super) fn runs_last(&self, object: &Manifest) -> bool {
        self.manifests.iter().any(|hook| is_same(hook, object) && Hook(hook).has_event(POST_DELETE))
    }

    /// Returns those of these hooks that nothing deletes.
    pub(super) fn staying(&self) -> Vec<Manifest> {
        let is_deleted = |hook: &Hook<'_>| hook.has_policy("hook-succeeded") || hook.time_to_live().is_some();
        let hooks = Hook::of_event(&self.manifests, POST_DELETE).into_iter();
        hooks.filter(|hook| !is_deleted(hook)).map(|hook| hook.0.clone()).collect()
    }

    pub(super) fn is_stored_in(&self, release: &str, secret: &Manifest) -> bool {
        self.revision.as_ref().is_some_and(|it| it.deletion.is_some() && secret_name(release, it.number) == secret.name)
    }
}

impl Cluster {
    /// Returns a refusal if a hook is to run before the deletion, and the database doesn't work.
    pub(super) async fn check_database_for(&self, release: &str, hooks: &DeleteHooks) -> Result<Option<String>> {
        if !hooks.remaining().into_iter().any(|(event, hook)| event == PRE_DELETE && hook.runs()) {
            return Ok(None);
        }
        let check = || async {
            let release = self.release(Some(release)).await?;
            if !release.gate().closed().await?.is_empty() {
                return Err(Error::refused("its Services are closed to clients"));
            }
            let current = release.observe().await?;
            if current.seen.is_paused() { Err(Error::refused("it is paused")) } else { current.leader().map(drop) }
        };
        let failure = answered(self.options.retry_for(PATIENCE, check).await)?.err();
        Ok(failure.map(|error| {
            format!("the {PRE_DELETE} hooks need a working database: {error}\nTo delete the release without them, add --no-hooks")
        }))
    }

    /// Ends an unfinished upgrade of the application, so that nothing of it starts any more.
    pub(super) async fn end_upgrade(&self, release: &str) -> Result<()> {
        let mut history = self.own_history(release).await?;
        history.retain(|revision| revision.deletion.is_none()); // this deletion goes on with its own hook
        self.end_hooks(release, &mut history, Patience::UntilEnded).await?;
        let Some(mut last) = history.pop().filter(Revision::is_at_application) else { return Ok(()) };
        last.status = RevisionStatus::Failed;
        last.failure = Some("it was interrupted, and a deletion has ended it".to_owned());
        self.save_revision(release, &last).await
    }

    /// Runs the remaining hooks of an event. Returns whether the event has any.
    pub(super) async fn run_delete_hooks(&self, release: &str, hooks: &mut DeleteHooks, event: &str) -> Result<bool> {
        let is_due = |(other, hook): (&str, Hook<'_>)| (other == event).then(|| hook.0.clone());
        let remaining: Vec<_> = hooks.remaining().into_iter().filter_map(is_due).collect();
        let DeleteHooks { revision: Some(revision), manifests } = hooks else { return Ok(false) };
        if Hook::of_event(manifests, event).is_empty() {
            return Ok(false);
        }
        let mut progress = revision.deletion.clone().unwrap_or(DeletionProgress { time: Timestamp::now(), done: 0 });
        let mut run = self.hook_run(release, revision, event).await?;
        run.id = progress.hook_run_id(event);
        for hook in remaining.iter().map(Hook) {
            self.options.step(&format!("Running the {event} hook {}", reference(hook.0)));
            self.save_progress(release, revision, Some(progress.clone())).await?;
            let Err(error) = async {
                run.start(hook).await?;
                run.wait(hook).await
            }
            .await
            else {
                progress.done += 1;
                continue;
            };
            if error.is_transport_error() {
                return Err(error);
            }
            match run.end(hook, Patience::WhileStarting).await {
                Err(reason) => return Err(error.and(&format!("The same command waits for it, because {reason}"))),
                Ok(HookState::Succeeded) => {
                    progress.done += 1;
                    continue;
                }
                Ok(_) => {}
            }
            // The next attempt begins with the first hook of this event.
            let done = Hook::of_event(manifests, PRE_DELETE).len();
            let next = (event == POST_DELETE).then(|| DeletionProgress { time: Timestamp::now(), done });
            self.save_progress(release, revision, next).await?;
            run.clean_up(Some(hook.0)).await?;
            let state = if event == PRE_DELETE { "Nothing was deleted" } else { "Only the revisions are left" };
            return Err(
                error.and(&format!("{state}. The same command tries again. To go on without hooks, add --no-hooks"))
            );
        }
        self.save_progress(release, revision, Some(progress)).await?;
        run.clean_up(None).await.map(|()| true)
    }

    async fn save_progress(
        &self,
        release: &str,
        revision: &mut Revision,
        progress: Option<DeletionProgress>,
    ) -> Result<()> {
        revision.deletion = progress;
        self.save_revision(release, revision).await
    }
}
