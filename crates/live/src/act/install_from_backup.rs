//! Starts a new release from a scheduled backup, which any release may have made.
//!
//! The backup is downloaded and checked before the install, so a wrong name or key leaves no empty cluster behind.

mod permissions;
mod uploads;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::views::PodView;
use rqchart_core::plan::quoted;

use crate::act::apply::{Change, Desired};
use crate::act::restore::newest;
use crate::act::restore::source::Checked;
use crate::connect::cluster::Cluster;
use crate::connect::guard::Owned;
use crate::connect::kubernetes::{of_kind, runs_rqlite};
use crate::error::{Error, Result};
use crate::observe::content::Content;
use crate::observe::revision::Revision;
use crate::observe::scheduled::Jobs;

/// The kinds of the release's objects that the pod with the download needs.
const NEEDED: [&str; 3] = ["ServiceAccount", "ConfigMap", "Secret"];

/// A checked backup for a release that isn't installed yet.
#[derive(Debug)]
#[non_exhaustive]
#[doc(alias = "backup")]
pub struct FirstCopy {
    /// Its name in the store.
    pub name: String,
    /// What it contains.
    pub content: Content,
    /// What to know before the install: that an upload may be newer, or that the release may overwrite that of its original.
    pub warnings: Vec<String>,
    file: Checked,
    release: String,
    cron_job: Manifest,
    /// The objects of the release that the CronJob's pod needs.
    needed: Vec<Manifest>,
}

impl Cluster {
    /// Downloads a backup from the store that `backup.scheduled` of a new release names, and checks it. Leaves nothing in the cluster.
    ///
    /// `copy` is as in [`Source::Scheduled`](crate::Source::Scheduled).
    /// `None` means the newest backup with the release's own name and namespace.
    ///
    /// # Errors
    /// If the release exists and doesn't wait for a backup, if it has no scheduled backups, if none of its users may load a backup, or if the backup is missing,
    /// damaged, or encrypted with another key.
    pub async fn download_first_copy(&self, desired: &Desired, copy: Option<&str>) -> Result<FirstCopy> {
        let cron_job = self.backup_job_of_new(desired, copy).await?.clone();
        self.check_permission_to_load(desired).await?;
        let is_needed = |it: &&Manifest| NEEDED.contains(&it.kind.as_str()) && it.namespace == cron_job.namespace;
        let needed: Vec<_> = desired.objects.iter().filter(is_needed).cloned().collect();
        let jobs = self.jobs(&desired.release);
        let (name, file, content) = self.with_objects(&needed, Box::pin(newest::fetch(&jobs, &cron_job, copy))).await?;
        let warnings = self.warn_of_uploads(desired, &name).await?;
        Ok(FirstCopy { name, content, warnings, file, release: desired.release.clone(), cron_job, needed })
    }

    /// Applies the change that installs a release, and loads the backup. The release's job never deletes the backups that exist now.
    ///
    /// The Services for clients are closed until each node has the backup. If this is interrupted, the same calls finish the work.
    ///
    /// # Errors
    /// As for [`apply`](Self::apply) and [`Release::restore`](crate::Release::restore). If the release may be empty then, the
    /// error names the command that loads the backup.
    #[doc(alias = "install_from_backup")]
    pub async fn install_from_copy(&self, change: &Change, copy: FirstCopy) -> Result<Revision> {
        let FirstCopy { name, content, file, release, cron_job, needed, .. } = copy;
        // First, because the job can run as soon as it is installed, also if this is interrupted.
        self.with_objects(&needed, self.jobs(&release).protect_backups(&cron_job)).await?;
        let restore = self.commands(&release).rqchart("restore", &format!("--from-copy {}", quoted(&name)));
        let advice = format!("The release may be empty. Once it runs, this loads the backup: {restore}");
        let install = async {
            let revision = self.apply_without_clients(change).await?;
            let release = self.release(Some(&release)).await?;
            Ok::<_, Error>((revision, release.prepare_checked(name, file, content).await?, release))
        };
        let gate = self.gate(&release);
        let (revision, restore, release) = match Box::pin(install).await {
            Ok(installed) => installed,
            Err(error) => return gate.open_after(Err(error.and(&advice))).await,
        };
        let load = async {
            let file = release.name_for_saved(change.backup_folder(), &format!("{}-before-restore", release.name()));
            let loaded = release.load_backup(&restore, release.save_writes(None, &restore.content, &file)).await;
            release.finish_load(&restore, Some(loaded.map_err(|error| error.and(&advice))?)).await
        };
        release.lock().hold(async { gate.open_after(Box::pin(load).await).await }).await.map(|()| revision)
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
                    created.push(Owned::create(objects, &object.object).await?);
                }
            }
            work.await
        };
        let result = Box::pin(create_and_work).await;
        for object in created {
            object.delete(DeleteParams::background()).await?;
        }
        result
    }

    /// Returns the CronJob of a release that can start from a backup.
    async fn backup_job_of_new<'d>(&self, desired: &'d Desired, copy: Option<&str>) -> Result<&'d Manifest> {
        let (release, commands) = (&desired.release, self.commands(&desired.release));
        // An earlier run has installed it, and has stopped before the load.
        let is_resumed = self.gate(release).awaits_data().await?;
        for set in desired.objects.iter().filter(|object| runs_rqlite(object)) {
            let claim = format!("data-{}-0", set.name);
            if self.api.get::<StatefulSet>(&set.name).await?.is_some() {
                if is_resumed {
                    continue;
                }
                let restore = commands.rqchart("restore", &format!("--from-copy {}", quoted(copy.unwrap_or("latest"))));
                return Err(Error::refused(format!("{release} exists already. This replaces its data: {restore}")));
            } else if self.api.get::<PersistentVolumeClaim>(&claim).await?.is_some() {
                return Err(Error::refused(format!(
                    "the PVC {claim} may have data, which the backup would replace. Install without a backup to use it, or delete the PVCs"
                )));
            } else if set.is_paused() {
                return Err(Error::refused("a paused release can't load a backup: set paused to false"));
            }
        }
        let volume = |job: &'d Manifest| PodView::template_of(job).volume("backups").json();
        let jobs = of_kind(&desired.objects, "CronJob");
        let job = jobs.into_iter().find(|job| !job.is_extra() && volume(job).is_object()).ok_or_else(|| {
            Error::refused(
                "the values don't say where the backups are: set backup.scheduled as in the release that made them",
            )
        })?;
        if let Some(claim) = volume(job)["persistentVolumeClaim"]["claimName"].as_str()
            && self.api.get::<PersistentVolumeClaim>(claim).await?.is_none()
        {
            return Err(Error::refused(format!(
                "the PVC {claim} doesn't exist, so it has no backups. Name the old one in backup.scheduled.volume.existingClaim"
            )));
        }
        Ok(job)
    }
}
