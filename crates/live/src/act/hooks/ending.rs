//! Makes sure that a hook can't start any more. It stops no container halfway.

use kube::api::DeleteParams;
use rqchart::internal::parts::Hook;
use rqchart::internal::views::ObjectExt as _;

use super::HookRun;
use crate::connect::cluster::Cluster;
use crate::connect::guard::HOOK_RUN;
use crate::error::{Error, Result, answered};
use crate::judge::workloads::State;
use crate::observe::revision::application::HookState;
use crate::observe::revision::{OpenHook, Revision};
use crate::observe::workloads::SeenWorkload;

/// What happens to a hook that has no result yet.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::act) enum Patience {
    /// It is removed unless its container runs.
    None,
    /// It also stays while its pod starts without trouble.
    WhileStarting,
    /// Its container is awaited, and then it is removed.
    UntilEnded,
}

impl Cluster {
    /// Ends the hooks that some revisions have left, and stores their results. Without patience, those that run go on.
    pub(in crate::act) async fn end_hooks(
        &self,
        release: &str,
        history: &mut [Revision],
        patience: Patience,
    ) -> Result<()> {
        for revision in history {
            let Some(hook) = revision.open_hook() else { continue };
            let title = format!("the hook {} of revision {}", hook.manifest.reference(), revision.number);
            self.options.step(&format!("Ending {title}. If it runs, it may finish"));
            match answered(Box::pin(self.end_hook(release, revision, patience)).await)? {
                Ok(_) => self.save_revision(release, revision).await?,
                Err(_) if patience == Patience::None => {
                    self.options.step("  It goes on, because a repair waits for no hook");
                }
                Err(error) => return Err(error.after(&format!("{title} must end first"))),
            }
        }
        Ok(())
    }

    /// Ends the open hook of a revision, and returns what has become of it. Fails if it goes on.
    pub(in crate::act) async fn end_hook(
        &self,
        release: &str,
        revision: &mut Revision,
        patience: Patience,
    ) -> Result<Option<HookState>> {
        let Some(OpenHook { manifest, event, run_id }) = revision.open_hook() else { return Ok(None) };
        let run = HookRun { id: run_id, ..self.hook_run(release, revision, event).await? };
        let state = run.end(Hook(&manifest), patience).await?;
        match revision.application.open_hook() {
            Some(index) => revision.application.set_hook(index, state),
            None => revision.deletion = None,
        }
        // The run that has started it goes on after a success, and cleans up itself.
        if state != HookState::Succeeded || patience != Patience::WhileStarting {
            let failed = (state != HookState::Succeeded).then_some(&manifest);
            if let Err(error) = run.clean_up(failed).await {
                self.options.warn(&format!("the hooks weren't deleted: {error}"));
            }
        }
        Ok(Some(state))
    }
}

impl HookRun<'_> {
    /// Returns what has become of a hook. If it goes on, the error has the command that stops it.
    pub(in crate::act) async fn end(&self, hook: Hook<'_>, patience: Patience) -> Result<HookState> {
        let attempt = || self.try_to_end(hook, patience);
        let result =
            if patience == Patience::UntilEnded { self.cluster.options.retry(attempt).await } else { attempt().await };
        result.map_err(|error| error.and(&self.cluster.commands(self.release).way_to_stop(hook.0)))
    }

    async fn try_to_end(&self, hook: Hook<'_>, patience: Patience) -> Result<HookState> {
        if !hook.runs() {
            return Ok(HookState::Failed);
        }
        let owned = self.owned(hook).await?.filter(|it| it.object.annotation(HOOK_RUN) == Some(&self.id));
        let Some(owned) = owned else { return Ok(HookState::Removed) };
        let seen = SeenWorkload::with_pods(&self.cluster.api, owned.object.clone()).await?;
        let goes_on = |reason: &str| Err(Error::failed(format!("{} {reason}", seen.title())));
        match seen.state(true) {
            State::Done => Ok(HookState::Succeeded),
            _ if seen.running_pod().is_some() => goes_on("still runs"),
            _ if seen.has_ended() => Ok(HookState::Failed),
            _ if seen.have_pods_succeeded() => goes_on("is about to complete"),
            State::Starting(_) if patience == Patience::WhileStarting => goes_on("can still start"),
            _ => {
                // The Job stays until its pods are gone.
                owned.delete(DeleteParams::foreground()).await?;
                self.cluster.options.retry(|| owned.check_gone()).await?;
                Ok(HookState::Removed)
            }
        }
    }
}
