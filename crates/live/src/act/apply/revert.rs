//! Reverts to the last working state after a step has failed. [`revert::plan`] has the steps.

use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::Manifest;
use rqchart::internal::plan::differences;
use rqchart::internal::views::{ObjectExt as _, ObjectView};
use rqchart_core::plan::{Fate, ObjectChange};

use super::run::Run;
use crate::connect::kubernetes::runs_rqlite;
use crate::error::{Error, Result};
use crate::judge::change::application::failure::Fallback;
use crate::judge::change::revert::{self, RevertFacts, RevertPlan, members_end};
use crate::judge::change::{keep_sizes, revision_after_revert};
use crate::observe::inventory::is_same;
use crate::observe::revision::{Revert, Revision, RevisionStatus, last_success};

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
        if !self.journal.kind.leaves_database() {
            let whole = async { self.begin_revert(revert::database_revert(&self.journal)?, fallback.clone()).await };
            match Box::pin(whole).await {
                Err(reason) if self.journal.phase().is_application() && !reason.is_transport_error() => {
                    self.cluster.options.step(&format!("The database stays as it is now, because {reason}"));
                }
                begun => return self.end_revert(error, begun).await,
            }
        }
        self.revert_application(error, fallback).await
    }

    /// Like [`revert`](Self::revert), but leaves the database as the run has made it.
    pub(super) async fn revert_application(&mut self, error: Error, fallback: Fallback) -> Error {
        let fallback = fallback.with_database_of(&self.objects());
        let begun = Box::pin(self.begin_revert(Revert::Application, fallback)).await;
        self.end_revert(error, begun).await
    }

    /// `begun` is the result of [`begin_revert`](Self::begin_revert).
    async fn end_revert(&mut self, error: Error, begun: Result<()>) -> Error {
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

    async fn begin_revert(&mut self, kind: Revert, fallback: Fallback) -> Result<()> {
        let Fallback { mut objects, application } = fallback;
        for set in objects.iter().filter(|it| runs_rqlite(it) && kind != Revert::Application).collect::<Vec<_>>() {
            self.remove_unjoined_pods(set).await?;
        }
        let mut found = self.cluster.inventory(self.release, &self.all_manifests(), &objects).await?;
        objects.retain(|object| found.returned.iter().all(|it| !is_same(it, object)));
        for kept in keep_sizes(&mut objects, &found.objects) {
            self.cluster.options.warn(&kept.to_string());
        }
        let objects = &objects;
        let version = self.cluster.version().await?;
        let kept = self.cluster.hide_fields_of_others(&mut found.objects, objects, version).await?;
        let exists = |name: &str| found.objects.iter().any(|live| live.is_kind("StatefulSet") && live.name == name);
        self.journal.kept.retain(|kept| !exists(ObjectView(kept).name()));
        self.journal.kept.extend(kept);
        let storage = self.cluster.read_storage(self.release, &found, objects, &mut Vec::new()).await?;
        let facts = RevertFacts { found, storage, version, commands: self.cluster.commands(self.release) };
        let RevertPlan { steps, temporary, replicas, reminders } = revert::plan(facts, kind, objects, &self.journal)?;
        self.journal.replicas.extend(replicas);
        self.journal.reminders = reminders;
        self.journal.begin_revert(kind, objects.clone(), steps);
        self.journal.temporary.extend(temporary.into_iter().map(|manifest| manifest.object));
        if self.revision.application.interrupted.is_some() {
            self.journal.skip_waits();
        }
        self.revision.application.revert(application);
        self.save_revision().await
    }

    async fn finish_revert(&mut self, error: Error) -> Error {
        self.cluster.options.step("Going back to the last working state");
        if let Err(reason) = Box::pin(self.run_steps()).await {
            return self.give_up_revert(error, &reason).await;
        }
        let (record, keeps_database) = (&self.revision.application, self.journal.kind.reverts_only_application());
        let is_whole = !keeps_database || record.leaves_database;
        let mut result = match (record.interrupted.is_some(), is_whole) {
            (true, _) => "The old application is applied again, and its pods may still be starting",
            (false, true) => "The release is back in its last working state",
            (false, false) => "The application is back in its last working state, and the database stays",
        }
        .to_owned();
        if record.has_run_hooks() {
            result.push_str(". What its hooks have done stays, such as a migration");
        }
        if keeps_database && let Some(advice) = self.password_advice() {
            result = format!("{result}\n{advice}");
        }
        if let Some(left_out) = self.left_out() {
            result = format!("{result}\n{left_out}");
        }
        let successor = revision_after_revert(&self.revision, &self.journal.previous(), &self.earlier, keeps_database);
        let status = if is_whole { RevisionStatus::Reverted } else { RevisionStatus::Failed };
        let error = self.end_after(error, status, &result).await;
        let error = self.with_reminders(error);
        let Some(successor) = successor.filter(|_| self.revision.status == status) else { return error };
        match self.cluster.save_revision(self.release, &successor).await {
            Ok(()) => error.and(&format!("The volumes keep their sizes, and revision {} has these", successor.number)),
            Err(reason) => error.and(&format!("The volumes keep their sizes, which no revision has: {reason}")),
        }
    }

    async fn give_up_revert(&mut self, error: Error, reason: &Error) -> Error {
        if reason.is_transport_error() {
            return self.leave_unfinished(error.and(&reason.to_string()));
        }
        let status = self.cluster.commands(self.release).status();
        let mut result = format!("The release stays as it is now, because {reason}\nThis shows its state: {status}");
        if !self.journal.kind.leaves_database()
            && let Some(success) = Box::pin(self.lost_application()).await
        {
            let (objects, hooks) = success.objects_and_hooks();
            let way = self.cluster.way_without_database(self.release, success.number, &objects, &hooks).await;
            result = format!("{result}\n{way}");
        }
        self.end_after(error, RevisionStatus::Failed, &result).await
    }

    /// Returns the last success, if the cluster has another application.
    async fn lost_application(&self) -> Option<Revision> {
        let success = last_success(&self.earlier).filter(|it| it.copied_from.is_none())?;
        let (objects, _) = success.objects_and_hooks();
        let found = self.cluster.inventory(self.release, &self.all_manifests(), &objects).await.ok()?;
        let is_lost = |change: &ObjectChange| change.is_application() && change.change != Fate::Removed;
        differences(&found.objects, &objects).iter().any(is_lost).then(|| success.clone())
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
