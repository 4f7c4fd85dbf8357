//! The backups of `backup.scheduled`: lists them, and downloads one.
//!
//! Only a pod can reach the volume or has the keys of the bucket. So a Job is made from the CronJob's template, which also meets
//! the same policies.

pub(crate) mod cause;
pub(crate) mod held;
pub(crate) mod newest;
mod store;

use std::path::Path;

use k8s_openapi::api::batch::v1::CronJob;
use k8s_openapi::api::core::v1::Pod;
use rqchart::Manifest;
use rqchart::internal::job_with_same_names;
use rqchart::internal::parts::is_backup_job;
use rqchart::internal::views::{ObjectExt as _, PodView};
use serde::Serialize;
use serde_json::{Value, json};

use crate::connect::commands::Commands;
use crate::connect::kubernetes::Api;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::options::Options;

pub(crate) use store::{Store, is_reader};

/// With this variable, `upload.sh` only tests the store. Earlier versions of the script ignore it.
pub(crate) const TEST_VARIABLE: &str = "RQCHART_TRY";

/// A backup that `backup.scheduled` has made.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ScheduledCopy {
    /// The name of its file, which ends with its time.
    pub name: String,
    /// The size of that file. In a bucket it is compressed.
    pub bytes: u64,
    /// Whether the job holds it beyond `keep`, because the database lost data after it.
    pub is_held: bool,
    /// Whether it lacks the rows of a transaction that was open. It never counts as the latest backup.
    pub is_incomplete: bool,
}

impl ScheduledCopy {
    /// Returns the part of the name before the time: the release, and in a store also its namespace.
    fn owner(&self) -> &str {
        self.name.rsplit_once('-').unwrap_or_default().0
    }

    /// Returns the warning for an incomplete backup.
    fn gap(&self) -> Option<String> {
        self.is_incomplete
            .then(|| format!("{} lacks acknowledged rows, because a client's transaction was open", self.name))
    }

    pub(crate) fn is_encrypted(&self) -> bool {
        Path::new(&self.name).extension().is_some_and(|extension| extension == "bin")
    }

    fn time(&self) -> &str {
        self.name.rsplit_once('-').unwrap_or_default().1
    }
}

/// Whether a text names a backup or its release: `RELEASE.NAMESPACE`, or the start of its name. Names on a volume have no namespace.
pub(crate) fn is_meant(backup: &str, wanted: &str) -> bool {
    let owner = backup.rsplit_once('-').unwrap_or_default().0;
    [backup, owner].contains(&wanted)
        || wanted.split_once('.').is_some_and(|(name, namespace)| name == owner && !namespace.contains('.'))
}

/// The Jobs of a namespace.
pub(crate) struct Jobs<'a> {
    pub(crate) api: &'a Api,
    pub(crate) options: &'a Options,
    pub(crate) commands: Commands,
}

impl Release {
    /// Lists the backups of `backup.scheduled`, the oldest first. That starts a pod for a moment. If the store has
    /// backups of other releases, a step of the progress names these.
    ///
    /// # Errors
    /// If the release has no such backups, or the pod can't read them.
    #[doc(hidden)]
    pub async fn scheduled_copies(&self) -> Result<Vec<ScheduledCopy>> {
        let cron_job = self.required_cron_job().await?;
        let listing = self.jobs().with_store(&cron_job, |store| async move { store.list().await }).await?;
        let others = listing.other_releases();
        if !others.is_empty() {
            let restore = self.commands().rqchart("restore", "--from-copy RELEASE");
            let others = others.join(", ");
            self.options
                .step(&format!("note: the store also has backups of {others}. This loads the newest one: {restore}"));
        }
        let own = listing.own();
        for ScheduledCopy { name, .. } in own.iter().filter(|copy| copy.is_held) {
            self.options.warn(&held::message(name));
            self.options.step(&format!("  This restores it: {}", self.commands().restore_copy(name)));
            self.options.step(&format!("  This lets it go: {}", held::let_go(&self.commands(), name)));
        }
        own.iter().filter_map(ScheduledCopy::gap).for_each(|gap| self.options.warn(&gap));
        Ok(own)
    }

    /// Stops [holding](ScheduledCopy::is_held) a backup. The next job deletes it if it is beyond `keep`.
    ///
    /// # Errors
    /// If the release holds no backup with this name, or the store refuses.
    #[doc(hidden)]
    pub async fn let_backup_go(&self, name: &str) -> Result<()> {
        let cron_job = self.required_cron_job().await?;
        self.jobs().with_store(&cron_job, |store| async move { store.let_go(name).await }).await
    }

    pub(crate) fn jobs(&self) -> Jobs<'_> {
        Jobs { api: &self.api, options: &self.options, commands: self.commands() }
    }

    /// Returns the CronJob that mounts the release's scripts, and the name of another whose backups have the same names.
    pub(crate) async fn cron_job(&self) -> Result<Option<(Manifest, Option<String>)>> {
        let is_own = |job: &&Manifest| {
            is_backup_job(job) && PodView::template_of(job).scripts_volume().config_map_name() == Some(&self.scripts)
        };
        let jobs = self.api.list::<CronJob>("").await?;
        Ok(jobs.iter().find(is_own).map(|own| (own.clone(), job_with_same_names(own, &jobs).map(|it| it.name.clone()))))
    }

    pub(crate) async fn required_cron_job(&self) -> Result<Manifest> {
        let missing =
            || Error::refused(format!("{} has no scheduled backups: set backup.scheduled.schedule", self.name()));
        let (own, twin) = self.cron_job().await?.ok_or_else(missing)?;
        twin.inspect(|twin| self.options.warn(&same_names(&own.name, twin)));
        Ok(own)
    }
}

impl Jobs<'_> {
    /// Returns the pods of a Job, the oldest first.
    pub(crate) async fn pods_of(&self, job: &str) -> Result<Vec<Manifest>> {
        let mut pods = self.api.list::<Pod>(&format!("job-name={job}")).await?;
        pods.sort_by(|one, other| one.creation_timestamp().cmp(&other.creation_timestamp()));
        Ok(pods)
    }

    pub(crate) async fn explain(&self, job: &str) -> Result<String> {
        let no_pod = || format!("it has no pod. See: {}", self.commands.kubectl(&format!("describe job {job}")));
        Ok(self.pods_of(job).await?.last().map_or_else(no_pod, cause::explain))
    }
}

pub(crate) fn same_names(cron_job: &str, twin: &str) -> String {
    format!(
        "CronJob/{cron_job} and CronJob/{twin} give their backups the same names in one store. Each deletes the other's \
         backups, and a restore may load the other database"
    )
}

pub(crate) fn new_job(cron_job: &Manifest, purpose: &str) -> Value {
    let mut job = cron_job.spec()["jobTemplate"].clone();
    (job["apiVersion"], job["kind"]) = (json!("batch/v1"), json!("Job"));
    job["metadata"]["generateName"] = json!(format!("{}-{purpose}-", cron_job.name));
    job
}
