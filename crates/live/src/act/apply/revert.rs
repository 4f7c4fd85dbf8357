//! Reverts to the last working state after a step has failed. [`revert::plan`] has the steps.

use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, ObjectView};

use super::run::Run;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::{Error, Result};
use crate::judge::change::application::failure::Fallback;
use crate::judge::change::revert::{self, RevertFacts, members_end};
use crate::observe::revision::{Revert, RevisionStatus};

impl Run<'_> {
    pub(super) async fn revert_database(&mut self, error: Error) -> Error {
        let fallback =
            Fallback { objects: self.journal.previous(), application: self.revision.application.applied.clone() };
        self.revert(error, fallback).await
    }

    /// Returns the error to report, with the state that the release ends in.
    pub(super) async fn revert(&mut self, error: Error, fallback: Fallback) -> Error {
        if error.is_transport_error() {
            return self.leave_unfinished(error);
        }
        self.announce_failure(&error);
        self.revision.failure = Some(error.to_string());
        let begun = match async { self.begin_revert(revert::database_revert(&self.journal)?, &fallback).await }.await {
            Err(reason) if self.journal.phase().is_application() && !reason.is_transport_error() => {
                self.cluster.options.step(&format!("The database stays as it is now, because {reason}"));
                Box::pin(self.begin_revert(Revert::Application, &fallback.with_database_of(&self.objects()))).await
            }
            begun => begun,
        };
        match begun {
            Ok(()) => self.finish_revert(error).await,
            Err(reason) => self.give_up_revert(error, &reason).await,
        }
    }

    pub(super) async fn resume_revert(&mut self) -> Error {
        let error = Error::failed(self.revision.failure.clone().unwrap_or_default());
        self.announce_failure(&error);
        self.finish_revert(error).await
    }

    fn announce_failure(&self, error: &Error) {
        self.cluster.options.step(&format!("Revision {} has failed: {error}", self.revision.number));
    }

    async fn begin_revert(&mut self, kind: Revert, fallback: &Fallback) -> Result<()> {
        let objects = &fallback.objects;
        for set in objects {
            if runs_rqlite(set) {
                self.remove_unjoined_pods(set).await?;
            }
        }
        let mut found = self.cluster.inventory(self.release, &self.all_manifests(), objects).await?;
        let version = self.cluster.version().await?;
        let kept = self.cluster.hide_fields_of_others(&mut found.objects, objects, version).await?;
        let exists = |name: &str| found.objects.iter().any(|live| live.kind == "StatefulSet" && live.name == name);
        self.journal.kept.retain(|kept| !exists(ObjectView(kept).name()));
        self.journal.kept.extend(kept);
        let storage = self.cluster.read_storage(self.release, &found, objects, &mut Vec::new()).await?;
        let steps = revert::plan(RevertFacts { found, storage, version }, objects, &self.journal)?;
        self.journal.begin_revert(kind, objects.clone(), steps);
        self.revision.application.revert(fallback.application.clone());
        self.save_revision().await
    }

    async fn finish_revert(&mut self, error: Error) -> Error {
        self.cluster.options.step("Going back to the last working state");
        if let Err(reason) = Box::pin(self.run_steps()).await {
            return self.give_up_revert(error, &reason).await;
        }
        let (status, result) = if self.journal.kind.reverts_only_application() {
            (RevisionStatus::Failed, "The application is back in its last working state, and the database stays")
        } else {
            (RevisionStatus::Reverted, "The release is back in its last working state")
        };
        let hooks = if self.revision.application.has_run_hooks() {
            ". What its hooks have done stays, such as a migration"
        } else {
            ""
        };
        let mut result = format!("{result}{hooks}");
        if self.journal.kind.reverts_only_application()
            && let Some(advice) = self.password_advice()
        {
            result = format!("{result}\n{advice}");
        }
        self.end_after(error, status, &result).await
    }

    async fn give_up_revert(&mut self, error: Error, reason: &Error) -> Error {
        if reason.is_transport_error() {
            return self.leave_unfinished(error.and(&reason.to_string()));
        }
        let status = self.cluster.commands(self.release).status();
        let result = format!("The release stays as it is now, because {reason}\nThis shows its state: {status}");
        self.end_after(error, RevisionStatus::Failed, &result).await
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
