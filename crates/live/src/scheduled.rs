//! The copies of `backup.scheduled`: makes one now, lists them, and downloads one.
//!
//! Only a pod can reach the volume or has the keys of the bucket. So a Job is made from the CronJob's template, which also meets
//! the same policies.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Mutex;
use std::time::Duration;

use k8s_openapi::api::batch::v1::{CronJob, Job};
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::plan::unready_reason;
use serde::Serialize;
use serde_json::{Value, json};

use crate::error::{Error, ErrorKind, Result};
use crate::kubernetes::{items, named};
use crate::release::Release;

const COPIES: &str = include_str!("scheduled/copies.sh");
/// A Job that this program has left behind ends after so many seconds.
const HELPER_SECONDS: u64 = 3 * 3600;
/// How far the clock of this machine may be behind.
const CLOCK_ERROR: Duration = Duration::from_hours(1);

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

impl Release {
    /// Runs the job of `backup.scheduled` now, and waits for its end. `show` gets each line of its log as it appears.
    ///
    /// # Errors
    /// If the release has no such job, another one runs, or it fails.
    pub async fn run_backup_job(&self, show: impl Fn(&str)) -> Result<()> {
        let cron_job = self.required_cron_job().await?;
        let uid = &cron_job.object["metadata"]["uid"];
        let is_running =
            |job: &&Manifest| job.object["metadata"]["ownerReferences"][0]["uid"] == *uid && ending(job).is_none();
        if let Some(job) = self.api.list::<Job>("").await?.iter().find(is_running) {
            return Err(Error::refused(format!(
                "Job/{} is making a copy. Two jobs would delete each other's files",
                job.name
            )));
        }
        let mut job = new_job(&cron_job, "now");
        // As with `kubectl create job --from`, the CronJob counts it as one of its own.
        job["metadata"]["annotations"]["cronjob.kubernetes.io/instantiate"] = json!("manual");
        job["metadata"]["ownerReferences"] = json!([{ "apiVersion": "batch/v1", "kind": "CronJob", "name": cron_job.name, "uid": uid, "controller": true }]);
        let name = self.api.create::<Job>(&job).await?.name;
        self.options.step(&format!("Waiting for Job/{name}"));
        let shown = Mutex::default();
        let has_succeeded = self.options.retry(|| async {
            let job =
                self.api.get::<Job>(&name).await?.ok_or_else(|| Error::refused(format!("Job/{name} was deleted")))?;
            self.show_new_lines(&name, &shown, &show).await?;
            match ending(&job) {
                Some(ending) => Ok(ending),
                None => Err(Error::failed(format!("Job/{name} goes on: {}", self.explain_job(&name).await?))),
            }
        });
        if has_succeeded.await? { Ok(()) } else { Err(Error::failed(format!("Job/{name} has failed"))) }
    }

    /// Lists the copies of `backup.scheduled`, the oldest first. That starts a pod for a moment.
    ///
    /// # Errors
    /// If the release has no such backups, or the pod can't read them.
    pub async fn scheduled_copies(&self) -> Result<Vec<ScheduledCopy>> {
        self.with_helper(|pod, container| async move { self.list_copies((&pod, &container)).await }).await
    }

    /// Downloads a copy by its name, or the newest one. Returns the name.
    pub(crate) async fn download_copy(&self, name: Option<&str>, path: &Path) -> Result<String> {
        self.with_helper(|pod, container| async move {
            let at = (pod.as_str(), container.as_str());
            let copies = self.list_copies(at).await?;
            let Some(copy) = copies.iter().rfind(|copy| name.is_none_or(|name| name == copy.name)) else {
                let list = self.commands().rqchart("backup", "--list");
                return Err(Error::refused(format!("there is no such copy. This lists them: {list}")));
            };
            self.options.step(&format!("Downloading {}", copy.name));
            let arguments = ["read", &copy.name];
            self.options.reconnect(|| self.api.download(at, COPIES, &arguments, path)).await?;
            Ok(copy.name.clone())
        })
        .await
    }

    /// Returns the CronJob that mounts the release's scripts.
    pub(crate) async fn cron_job(&self) -> Result<Option<Manifest>> {
        let is_own = |job: &Manifest| {
            let volumes = &job.object["spec"]["jobTemplate"]["spec"]["template"]["spec"]["volumes"];
            named(volumes, "scripts")["configMap"]["name"] == self.scripts
        };
        Ok(self.api.list::<CronJob>("").await?.into_iter().find(is_own))
    }

    async fn required_cron_job(&self) -> Result<Manifest> {
        let missing =
            || Error::refused(format!("{} has no scheduled backups: set backup.scheduled.schedule", self.name()));
        self.cron_job().await?.ok_or_else(missing)
    }

    async fn list_copies(&self, at: (&str, &str)) -> Result<Vec<ScheduledCopy>> {
        let lines = self.options.reconnect(|| self.api.run(at, COPIES, &["list"], self.options.timeout)).await?;
        let copy = |line: &str| {
            let (bytes, name) = line.split_once(';')?;
            Some(ScheduledCopy { name: name.to_owned(), bytes: bytes.trim().parse().ok()? })
        };
        let mut copies: Vec<_> = lines.lines().filter_map(copy).collect();
        let count = sort(&mut copies, Timestamp::now());
        for ScheduledCopy { name, .. } in &copies[..count] {
            self.options.step(&format!(
                "warning: {name} has a date in the future, so it counts as the oldest. Check the clocks"
            ));
        }
        Ok(copies)
    }

    /// Does some work with the names of a pod and a container that can reach the copies.
    async fn with_helper<T, F: Future<Output = Result<T>>>(&self, work: impl FnOnce(String, String) -> F) -> Result<T> {
        let (job, container) = helper_job(&self.required_cron_job().await?);
        let name = self.api.create::<Job>(&job).await?.name;
        self.options.step(&format!("Waiting for the pod of Job/{name}, which reads the copies"));
        let running = self.options.retry(|| async {
            match self.pods_of(&name).await?.pop().filter(|pod| pod.text("/status/phase") == Some("Running")) {
                Some(pod) => Ok(pod.name),
                None => Err(Error::failed(format!("Job/{name} hasn't started: {}", self.explain_job(&name).await?))),
            }
        });
        let result = async { work(running.await?, container).await }.await;
        let deleted = self.api.delete::<Job>(&name).await;
        result.and_then(|result| deleted.map(|()| result))
    }

    /// Returns the pods of a Job, the oldest first.
    async fn pods_of(&self, job: &str) -> Result<Vec<Manifest>> {
        let mut pods = self.api.list::<Pod>(&format!("job-name={job}")).await?;
        pods.sort_by_key(|pod| pod.text("/metadata/creationTimestamp").map(str::to_owned));
        Ok(pods)
    }

    async fn explain_job(&self, job: &str) -> Result<String> {
        let reason = |pod: Manifest| unready_reason(&pod, "").unwrap_or_else(|| format!("{} runs", pod.name));
        let no_pod = || format!("it has no pod. See: {}", self.commands().kubectl(&format!("describe job {job}")));
        Ok(self.pods_of(job).await?.pop().map_or_else(no_pod, reason))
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

/// Sorts copies by age. Those from the future come first, as in the scripts that delete old ones. Returns their number.
fn sort(copies: &mut [ScheduledCopy], now: Timestamp) -> usize {
    let limit = (now + CLOCK_ERROR).strftime("%Y%m%dT%H%M%SZ").to_string();
    copies.sort();
    let count = copies.iter().filter(|copy| copy.name.rsplit('-').next() > Some(&limit)).count();
    copies.rotate_right(count);
    count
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

/// Returns a Job whose only container waits, and its name. It is the one that stores the copies.
fn helper_job(cron_job: &Manifest) -> (Value, String) {
    let mut job = new_job(cron_job, "read");
    let spec = &mut job["spec"];
    (spec["backoffLimit"], spec["ttlSecondsAfterFinished"]) = (json!(0), json!(0));
    spec["activeDeadlineSeconds"] = json!(HELPER_SECONDS);
    let pod = &mut spec["template"]["spec"];
    let mut container = pod["containers"][0].take();
    (container["command"], container["args"]) = (json!(["sleep", HELPER_SECONDS.to_string()]), Value::Null);
    let name = container["name"].as_str().unwrap_or_default().to_owned();
    (pod["containers"], pod["initContainers"]) = (json!([container]), Value::Null);
    pod["terminationGracePeriodSeconds"] = json!(1);
    (job, name)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_copy_from_the_future_is_not_the_latest() {
        let times = ["20990101T000000Z", "20260101T000000Z", "20260102T000500Z"];
        let expected = times.map(|time| ScheduledCopy { name: format!("a-b-{time}.sqlite"), bytes: 1 });
        let mut copies = expected.clone();
        copies.reverse();
        assert_eq!(sort(&mut copies, "2026-01-02T00:00:00Z".parse().unwrap()), 1);
        assert_eq!(copies, expected);
    }
}
