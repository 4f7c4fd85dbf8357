//! Starts a new release from a scheduled copy, which any release may have made.
//!
//! The copy is downloaded and checked before the install, so a wrong name or key leaves no empty cluster behind.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::plan::scripts_of;
use rqchart_core::plan::quoted;

use super::Source;
use super::source::{Checked, check, temporary};
use crate::apply::Desired;
use crate::cluster::Cluster;
use crate::content::Content;
use crate::error::{Error, Result};
use crate::kubernetes::{named, of_kind};
use crate::scheduled::Jobs;

/// The kinds of the release's objects that the pod with the download needs.
const NEEDED: [&str; 3] = ["ServiceAccount", "ConfigMap", "Secret"];

/// A checked copy for a release that isn't installed yet.
#[derive(Debug)]
#[non_exhaustive]
pub struct FirstCopy {
    /// Its name in the store.
    pub name: String,
    /// What it contains.
    pub content: Content,
    release: String,
    file: Checked,
}

impl Cluster {
    /// Downloads a copy from the store that `backup.scheduled` of a new release names, and checks it. Leaves nothing in the cluster.
    ///
    /// `copy` is as in [`Source::Scheduled`]. `None` means the newest copy with the release's own name and namespace.
    ///
    /// # Errors
    /// If the release exists or has no scheduled backups, or if the copy is missing, damaged, or encrypted with another key.
    pub async fn download_first_copy(&self, desired: &Desired, copy: Option<&str>) -> Result<FirstCopy> {
        let (release, cron_job) = (desired.release.clone(), self.backup_job_of_new(desired, copy).await?);
        let jobs = Jobs { api: &self.api, options: &self.options, commands: self.commands(&release) };
        let (path, mut created) = (temporary()?.into_temp_path(), Vec::new());
        let download = async {
            for object in desired.objects.iter().filter(|object| NEEDED.contains(&object.kind.as_str())) {
                let Some(objects) = self.api.like(object).await? else { continue };
                if object.namespace == cron_job.namespace && objects.get(&object.name).await?.is_none() {
                    created.push((objects.create(&object.object).await?, objects));
                }
            }
            jobs.download(cron_job, copy, &path).await
        };
        let name = download.await;
        for (object, objects) in created {
            objects.delete_exactly(&object, DeleteParams::background()).await?;
        }
        let name = name?;
        let (file, content) = check(Checked::Temporary(path), &name, &self.options).await?;
        Ok(FirstCopy { name, content, release, file })
    }

    /// Loads the copy into the release that was installed for it. The release's job never deletes the copies that exist now.
    ///
    /// # Errors
    /// As for [`Release::restore`](crate::Release::restore). The release may be empty then, and the error names the command that loads the copy.
    pub async fn load_first_copy(&self, copy: &FirstCopy) -> Result<()> {
        let load = async {
            let release = self.release(Some(&copy.release)).await?;
            release.protect_copies().await?;
            let mut restore = release.prepare_restore(Source::File(copy.file.path())).await?;
            restore.name.clone_from(&copy.name);
            release.lock().hold(release.replace_data(&restore)).await
        };
        let restore = self.commands(&copy.release).rqchart("restore", &format!("--from-copy {}", quoted(&copy.name)));
        Box::pin(load)
            .await
            .map_err(|error| error.and(&format!("The release may be empty. This loads the copy: {restore}")))
    }

    /// Returns the CronJob of a release that can start from a copy.
    async fn backup_job_of_new<'d>(&self, desired: &'d Desired, copy: Option<&str>) -> Result<&'d Manifest> {
        let (release, commands) = (&desired.release, self.commands(&desired.release));
        for set in of_kind(&desired.objects, "StatefulSet").into_iter().filter(|set| scripts_of(set).is_some()) {
            let claim = format!("data-{}-0", set.name);
            if self.api.get::<StatefulSet>(&set.name).await?.is_some() {
                let restore = commands.rqchart("restore", &format!("--from-copy {}", quoted(copy.unwrap_or("latest"))));
                return Err(Error::refused(format!("{release} exists already. This replaces its data: {restore}")));
            } else if self.api.get::<PersistentVolumeClaim>(&claim).await?.is_some() {
                return Err(Error::refused(format!(
                    "the claim {claim} may have data, which the copy would replace. Install without a copy to use it, or delete the claims"
                )));
            } else if set.is_paused() {
                return Err(Error::refused("a paused release can't load a copy: set paused to false"));
            }
        }
        let volume =
            |job: &'d Manifest| named(&job.pod_template().unwrap_or(&job.object)["spec"]["volumes"], "backups");
        let jobs = of_kind(&desired.objects, "CronJob");
        let job = jobs.into_iter().find(|job| !job.is_extra() && volume(job).is_object()).ok_or_else(|| {
            Error::refused(
                "the values don't say where the copies are: set backup.scheduled as in the release that made them",
            )
        })?;
        if let Some(claim) = volume(job)["persistentVolumeClaim"]["claimName"].as_str()
            && self.api.get::<PersistentVolumeClaim>(claim).await?.is_none()
        {
            return Err(Error::refused(format!(
                "the claim {claim} doesn't exist, so it has no copies. Name the old one in backup.scheduled.volume.existingClaim"
            )));
        }
        Ok(job)
    }
}
