//! The copies of `backup.scheduled`: makes one now, lists them, and downloads one.
//!
//! Only a pod can reach the volume or has the keys of the bucket. So a Job is made from the CronJob's template, which also meets
//! the same policies.

pub(crate) mod cause;
mod store;
mod test_run;

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Mutex;

use k8s_openapi::api::batch::v1::{CronJob, Job};
use k8s_openapi::api::core::v1::Pod;
use rqchart::Manifest;
use serde::Serialize;
use serde_json::{Value, json};

use crate::error::{Error, ErrorKind, Result};
use crate::kubernetes::{Api, items, named};
use crate::options::Options;
use crate::release::{Commands, Release};

pub(crate) use store::Store;
pub(crate) use test_run::TEST_VARIABLE;

/// How many lines of each container's log were shown.
type ShownLines = Mutex<BTreeMap<String, usize>>;

/// A copy that `backup.scheduled` has made.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[non_exhaustive]
pub struct ScheduledCopy {
    /// The name of its file, which ends with its time.
    pub name: String,
    /// The size of that file. In a bucket it is compressed.
    pub bytes: u64,
}

impl ScheduledCopy {
    /// Returns the part of the name before the time: the release, and in a store also its namespace.
    fn owner(&self) -> &str {
        self.name.rsplit_once('-').unwrap_or_default().0
    }

    /// Whether it is of a release, given as `RELEASE.NAMESPACE` or as the start of its name. Names on a volume have no namespace.
    fn belongs_to(&self, release: &str) -> bool {
        self.owner() == release
            || release.split_once('.').is_some_and(|(name, namespace)| name == self.owner() && !namespace.contains('.'))
    }

    pub(crate) fn is_encrypted(&self) -> bool {
        Path::new(&self.name).extension().is_some_and(|extension| extension == "bin")
    }

    fn time(&self) -> &str {
        self.name.rsplit_once('-').unwrap_or_default().1
    }
}

/// The Jobs of a namespace.
pub(crate) struct Jobs<'a> {
    pub(crate) api: &'a Api,
    pub(crate) options: &'a Options,
    pub(crate) commands: Commands,
}

impl Release {
    /// Runs the job of `backup.scheduled` now, and waits for its end. `show` gets each line of its log as it appears.
    ///
    /// # Errors
    /// If the release has no such job or is paused, another one runs, or it fails.
    pub async fn run_backup_job(&self, show: impl Fn(&str)) -> Result<()> {
        let cron_job = self.required_cron_job().await?;
        self.check_not_stopped().await?;
        let uid = &cron_job.object["metadata"]["uid"];
        let is_own =
            |job: &&Manifest| job.object["metadata"]["ownerReferences"][0]["uid"] == *uid && !test_run::is_test(job);
        if let Some(job) = self.api.list::<Job>("").await?.iter().filter(is_own).find(|job| ending(job).is_none()) {
            let (name, delete) = (&job.name, self.commands().kubectl(&format!("delete job {}", job.name)));
            return Err(Error::refused(format!(
                "Job/{name} is making a copy. Two jobs would delete each other's files. If it hangs: {delete}"
            )));
        }
        let mut job = new_job(&cron_job, "now");
        // As with `kubectl create job --from`, the CronJob counts it as one of its own.
        job["metadata"]["annotations"]["cronjob.kubernetes.io/instantiate"] = json!("manual");
        job["metadata"]["ownerReferences"] = json!([{ "apiVersion": "batch/v1", "kind": "CronJob", "name": cron_job.name, "uid": uid, "controller": true }]);
        let name = self.api.create::<Job>(&job).await?.name;
        self.options.step(&format!("Waiting for Job/{name}"));
        let (jobs, shown) = (self.jobs(), Mutex::default());
        let has_succeeded = self.options.retry(|| async {
            let job =
                self.api.get::<Job>(&name).await?.ok_or_else(|| Error::refused(format!("Job/{name} was deleted")))?;
            jobs.show_new_lines(&name, &shown, &show).await?;
            match ending(&job) {
                Some(ending) => Ok(ending),
                None => Err(Error::failed(format!("Job/{name} goes on: {}", jobs.explain(&name).await?))),
            }
        });
        if has_succeeded.await? { Ok(()) } else { Err(Error::failed(format!("Job/{name} has failed"))) }
    }

    /// Lists the copies of `backup.scheduled`, the oldest first. That starts a pod for a moment. If the store has
    /// copies of other releases, a step of the progress names these.
    ///
    /// # Errors
    /// If the release has no such backups, or the pod can't read them.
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
        Ok(listing.own())
    }

    pub(crate) fn jobs(&self) -> Jobs<'_> {
        Jobs { api: &self.api, options: &self.options, commands: self.commands() }
    }

    /// Returns the CronJob that mounts the release's scripts.
    pub(crate) async fn cron_job(&self) -> Result<Option<Manifest>> {
        let is_own = |job: &Manifest| {
            let volumes = &job.object["spec"]["jobTemplate"]["spec"]["template"]["spec"]["volumes"];
            named(volumes, "scripts")["configMap"]["name"] == self.scripts
        };
        Ok(self.api.list::<CronJob>("").await?.into_iter().find(is_own))
    }

    pub(crate) async fn required_cron_job(&self) -> Result<Manifest> {
        let missing =
            || Error::refused(format!("{} has no scheduled backups: set backup.scheduled.schedule", self.name()));
        self.cron_job().await?.ok_or_else(missing)
    }
}

impl Jobs<'_> {
    /// Keeps a CronJob from deleting the copies that have its release's name now.
    pub(crate) async fn protect_copies(&self, cron_job: &Manifest) -> Result<()> {
        self.with_store(cron_job, |store| async move { store.protect_copies().await }).await
    }

    /// Returns the pods of a Job, the oldest first.
    async fn pods_of(&self, job: &str) -> Result<Vec<Manifest>> {
        let mut pods = self.api.list::<Pod>(&format!("job-name={job}")).await?;
        pods.sort_by_key(|pod| pod.text("/metadata/creationTimestamp").map(str::to_owned));
        Ok(pods)
    }

    async fn explain(&self, job: &str) -> Result<String> {
        let no_pod = || format!("it has no pod. See: {}", self.commands.kubectl(&format!("describe job {job}")));
        Ok(self.pods_of(job).await?.last().map_or_else(no_pod, cause::explain))
    }

    /// Shows the complete lines that a Job's containers have printed since the last call.
    async fn show_new_lines(&self, job: &str, shown: &ShownLines, show: impl Fn(&str)) -> Result<()> {
        for pod in self.pods_of(job).await? {
            let statuses = ["initContainerStatuses", "containerStatuses"].map(|key| &pod.object["status"][key]);
            for status in statuses.into_iter().flat_map(items).filter(|status| status["state"]["waiting"].is_null()) {
                let container = status["name"].as_str().unwrap_or_default();
                let log = match self.api.log(&pod.name, container).await {
                    Ok(log) => log,
                    Err(error) if error.kind() == ErrorKind::Forbidden => return Err(error),
                    Err(_) => continue, // a log can be gone with its node, and the Job's result counts
                };
                let has_ended = status["state"]["terminated"].is_object();
                let lines = log.split_inclusive('\n').filter(|line| has_ended || line.ends_with('\n'));
                let mut shown = shown.lock().expect("no holder panics");
                let count = shown.entry(format!("{}/{container}/{}", pod.name, status["restartCount"])).or_default();
                for line in lines.skip(*count) {
                    show(line.trim_end());
                    *count += 1;
                }
            }
        }
        Ok(())
    }
}

/// Returns whether a Job has succeeded, if it has ended.
fn ending(job: &Manifest) -> Option<bool> {
    let has =
        |kind: &str| items(&job.object["status"]["conditions"]).any(|it| it["type"] == kind && it["status"] == "True");
    (has("Complete") || has("Failed")).then(|| has("Complete"))
}

fn new_job(cron_job: &Manifest, purpose: &str) -> Value {
    let mut job = cron_job.object["spec"]["jobTemplate"].clone();
    (job["apiVersion"], job["kind"]) = (json!("batch/v1"), json!("Job"));
    job["metadata"]["generateName"] = json!(format!("{}-{purpose}-", cron_job.name));
    job
}
