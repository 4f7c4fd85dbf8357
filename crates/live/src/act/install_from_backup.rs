//! Starts a new release from a scheduled backup, which any release may have made.
//!
//! The backup is downloaded and checked before the install, so a wrong name or key leaves no empty cluster behind.

mod permissions;
mod uploads;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, PodView, data_claim_name};
use rqchart_core::internal::plan::HasKind as _;

use crate::connect::cluster::Cluster;
use crate::connect::guard::Owned;
use crate::connect::kubernetes::runs_rqlite;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::judge::change::Desired;
use crate::judge::change::backups::{backup_job, loaded_first_backup};
use crate::observe::backup_file::{Fetched, FirstCopy};
use crate::observe::revision::{FirstBackup, Revision, RevisionStatus};
use crate::observe::scheduled::{Jobs, is_meant, newest};

/// The kinds of the release's objects that the pod with the download needs.
const NEEDED: [&str; 3] = ["ServiceAccount", "ConfigMap", "Secret"];

impl Cluster {
    /// Downloads a backup from the store that `backup.scheduled` of a new release names, and checks it. Leaves nothing in the cluster.
    ///
    /// `copy` is as in [`Source::Scheduled`](crate::Source::Scheduled).
    /// `None` means the newest backup with the release's own name and namespace. If an interrupted install has chosen a backup,
    /// that one counts as the newest.
    ///
    /// # Errors
    /// If the release exists and doesn't wait for a backup, if it has no scheduled backups, if none of its users may load a backup, or if the backup is missing,
    /// damaged, or encrypted with another key.
    #[doc(hidden)]
    pub async fn download_first_copy(&self, desired: &Desired, copy: Option<&str>) -> Result<FirstCopy> {
        let history = self.own_history(&desired.release).await?;
        let loaded = loaded_first_backup(&history).filter(|name| copy.is_none_or(|copy| is_meant(name, copy)));
        let (was_loaded, chosen) = match loaded {
            Some(name) => (true, Some(name.to_owned())),
            None => (false, self.check_new(desired, history.last(), copy).await?),
        };
        let (copy, cron_job) = (chosen.as_deref().or(copy), self.backup_job(desired).await?.clone());
        self.check_permission_to_load(desired).await?;
        let is_needed = |it: &&Manifest| NEEDED.contains(&it.known_kind()) && it.namespace == cron_job.namespace;
        let needed: Vec<_> = desired.objects.iter().filter(is_needed).cloned().collect();
        let jobs = self.jobs(&desired.release);
        let backup = self.with_objects(&needed, Box::pin(newest::fetch(&jobs, &cron_job, copy))).await?;
        self.options.check_held(&backup)?;
        let Fetched { name, file, content, .. } = backup;
        let warnings = self.warn_of_uploads(desired, &name).await?;
        Ok(FirstCopy { name, content, warnings, was_loaded, file, cron_job, needed })
    }

    pub(super) async fn protect_backups(&self, release: &str, copy: &FirstCopy) -> Result<()> {
        self.with_objects(&copy.needed, self.jobs(release).protect_backups(&copy.cron_job)).await
    }

    fn jobs(&self, release: &str) -> Jobs<'_> {
        Jobs { api: &self.api, options: &self.options, commands: self.commands(release) }
    }

    /// Creates the objects that don't exist, does some work, and deletes them again.
    async fn with_objects<T>(&self, needed: &[Manifest], work: impl Future<Output = Result<T>>) -> Result<T> {
        let mut created = Vec::new();
        let create_and_work = async {
            for object in needed {
                let Some(objects) = self.api.like(object).await? else { continue };
                if objects.get(&object.name).await?.is_none() {
                    created.push(Owned::create_temporary(&self.api, objects, &object.object).await?.object);
                }
            }
            work.await
        };
        let result = Box::pin(create_and_work).await;
        Owned::delete_temporary(&self.api, |it| created.contains(it)).await.and(result)
    }

    /// Fails unless a release is new, or an earlier run has installed it and has stopped before the end of its load.
    /// Returns the backup that this run has chosen, if `copy` can mean it.
    async fn check_new(
        &self,
        desired: &Desired,
        last: Option<&Revision>,
        copy: Option<&str>,
    ) -> Result<Option<String>> {
        let (release, commands) = (&desired.release, self.commands(&desired.release));
        let is_left =
            |it: &FirstBackup| !it.is_loaded || last.is_some_and(|it| it.status == RevisionStatus::Unfinished);
        let first = last.and_then(|it| it.journal.as_ref()?.unfinished_first_backup()).filter(|it| is_left(it));
        let chosen = first.map(|it| it.name.clone()).filter(|name| copy.is_none_or(|copy| is_meant(name, copy)));
        let is_waiting = chosen.is_some() || first.is_some_and(|it| !it.is_loaded);
        let mut is_resumed = self.gate(release).awaits_data().await? && first.is_none_or(|_| is_waiting);
        for set in desired.objects.iter().filter(|object| runs_rqlite(object)) {
            let claim = data_claim_name(&format!("{}-0", set.name));
            if self.api.get::<StatefulSet>(&set.name).await?.is_some() {
                is_resumed |= is_waiting;
                if !is_resumed {
                    let restore = commands.restore_copy(copy.unwrap_or("latest"));
                    return Err(Error::refused(format!("{release} exists already. This replaces its data: {restore}"))
                        .and("To keep its data, leave out --from-copy"));
                }
            } else if !is_resumed && self.api.get::<PersistentVolumeClaim>(&claim).await?.is_some() {
                return Err(Error::refused(format!(
                    "the PVC {claim} may have data, which the backup would replace. Install without a backup to use it, or delete the PVCs"
                )));
            } else if set.is_paused() {
                return Err(Error::refused("a paused release can't load a backup: set paused to false"));
            }
        }
        Ok(chosen.filter(|_| is_resumed))
    }

    async fn backup_job<'d>(&self, desired: &'d Desired) -> Result<&'d Manifest> {
        let job = backup_job(&desired.objects).ok_or_else(|| {
            Error::refused(
                "the values don't say where the backups are: set backup.scheduled as in the release that made them",
            )
        })?;
        if let Some(claim) = PodView::template_of(job).backups_volume().claim_name()
            && self.api.get::<PersistentVolumeClaim>(claim).await?.is_none()
        {
            return Err(Error::refused(format!(
                "the PVC {claim} doesn't exist, so it has no backups. Name the old one in backup.scheduled.volume.existingClaim"
            )));
        }
        Ok(job)
    }
}

impl Release {
    /// Warns if the job has run before the first backup was loaded.
    pub(super) async fn warn_of_early_backups(&self) {
        if self.cron_job().await.ok().flatten().is_some_and(|(job, _)| job.status()["lastSuccessfulTime"].is_string()) {
            let job = self.commands().rqchart("backup", "--job");
            self.options.warn(&format!(
                "the job has run before the load, so the newest backup may lack the rows. This makes a new one: {job}"
            ));
        }
    }
}
