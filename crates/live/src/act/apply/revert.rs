//! Reverts to the last working state after a step has failed. That is planned like any change.

use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, ObjectView};
use rqchart_core::plan::{Action, Source};

use super::run::Run;
use crate::connect::kubernetes::{manifest, of_kind};
use crate::error::{Error, Result};
use crate::judge::change::application::with_application_of;
use crate::judge::change::plan;
use crate::judge::change::revert::{members_end, revert_steps, wait_for_application};
use crate::observe::inventory::is_same;
use crate::observe::revision::{RevisionStatus, Task};

impl Run<'_> {
    /// Returns the error to report, with the state that the release ends in.
    pub(super) async fn revert(&mut self, error: Error) -> Error {
        if error.is_transport_error() {
            return self.leave_unfinished(error);
        }
        self.cluster.options.step(&format!("Revision {} has failed: {error}", self.revision.number));
        let reverted = async {
            if !self.journal.goes_back {
                let steps = match self.plan_revert().await {
                    Err(reason) if self.journal.is_at_application() && !reason.is_transport_error() => {
                        self.cluster.options.step(&format!("The database stays as it is now, because {reason}"));
                        self.keep_database();
                        self.plan_revert().await?
                    }
                    steps => steps?,
                };
                self.revision.failure = Some(error.to_string());
                let journal = &mut self.journal;
                (journal.steps, journal.done, journal.before, journal.repairs, journal.goes_back) =
                    (steps, 0, None, true, true);
                (journal.application_from, journal.has_started_hook) = (None, false);
                self.save_revision().await?;
            }
            self.cluster.options.step("Going back to the last working state");
            self.run_steps().await
        };
        match reverted.await {
            Ok(()) => {
                let (status, result) = if self.journal.keeps_database {
                    (
                        RevisionStatus::Failed,
                        "The application is back in its last working state, and the database stays",
                    )
                } else {
                    (RevisionStatus::Reverted, "The release is back in its last working state")
                };
                let hooks =
                    if self.has_run_hooks { ". What its hooks have done stays, such as a migration" } else { "" };
                self.end_after(error, status, &format!("{result}{hooks}")).await
            }
            Err(reason) if reason.is_transport_error() => self.leave_unfinished(error.and(&reason.to_string())),
            Err(reason) => {
                let status = self.cluster.commands(self.release).rqchart("status", "");
                let result =
                    format!("The release stays as it is now, because {reason}\nThis shows its state: {status}");
                self.end_after(error, RevisionStatus::Failed, &result).await
            }
        }
    }

    /// Makes the state to go back to one with the new database.
    fn keep_database(&mut self) {
        let previous: Vec<_> = self.journal.previous.iter().cloned().map(manifest).collect();
        let objects = with_application_of(&self.objects(), &previous);
        (self.journal.previous, self.journal.keeps_database) =
            (objects.into_iter().map(|it| it.object).collect(), true);
    }

    async fn plan_revert(&mut self) -> Result<Vec<Task>> {
        let previous: Vec<_> = self.journal.previous.iter().cloned().map(manifest).collect();
        if previous.is_empty() {
            return Err(Error::refused("it has no earlier state"));
        }
        if !self.journal.keeps_database && self.journal.actions().any(|action| matches!(action, Action::Load { .. })) {
            return Err(Error::refused("going back would replace its data again"));
        }
        for set in of_kind(&previous, "StatefulSet") {
            self.remove_unjoined_pods(set).await?;
        }
        let mut found = self.cluster.inventory(self.release, &self.all_manifests(), &previous).await?;
        let version = self.cluster.version().await?;
        let kept = self.cluster.hide_fields_of_others(&mut found.objects, &previous, version).await?;
        let sets = of_kind(&found.objects, "StatefulSet");
        self.journal.kept.retain(|kept| sets.iter().all(|live| ObjectView(kept).name() != live.name));
        self.journal.kept.extend(kept);
        let storage = self.cluster.read_storage(self.release, &found, &previous, &mut Vec::new()).await?;
        // An old Job would run again, and nobody has seen a plan that says so.
        let (jobs, previous): (Vec<_>, Vec<_>) = previous.into_iter().partition(|it| it.kind == "Job");
        found.objects.retain(|live| jobs.iter().all(|job| !is_same(job, live)));
        let mut plan = plan(&found, storage, (&previous, &Source::Unknown), version);
        plan.leave_out(&jobs.iter().map(Manifest::reference).collect::<Vec<_>>());
        if self.journal.is_at_application()
            && let Some(wait) = wait_for_application(&previous, &plan.objects)
        {
            plan.add_rollout(wait);
        }
        revert_steps(&plan)
    }

    /// Scales away new pods that have never joined. A plan would count them as voters, and wait for them.
    async fn remove_unjoined_pods(&self, previous: &Manifest) -> Result<()> {
        let live = self.cluster.api.get::<StatefulSet>(&previous.name).await?.map(|set| set.as_set().replicas());
        let Some((before, now)) = previous.as_set().explicit_replicas().zip(live) else { return Ok(()) };
        let Ok(current) = self.observe(&previous.name).await else { return Ok(()) };
        let needed = members_end(&current.seen, &previous.name).map_or(now, |end| end.max(before));
        if needed < now {
            self.scale(&previous.name, needed).await?;
            self.wait_for_count(&previous.name, needed).await?;
        }
        Ok(())
    }
}
