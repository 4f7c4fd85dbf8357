//! Runs the job of `backup.scheduled` now.

use std::collections::BTreeMap;
use std::sync::Mutex;

use k8s_openapi::api::batch::v1::Job;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use serde_json::{Value, json};

use crate::connect::kubernetes::has_owner;
use crate::connect::release::Release;
use crate::error::{Error, ErrorKind, Result};
use crate::observe::scheduled::{Jobs, new_job};

/// The label of the Jobs that only test the store. Its value is the name of their CronJob.
pub(super) const TEST_LABEL: &str = "rqchart/tests-store";

/// How many lines of each container's log were shown.
type ShownLines = Mutex<BTreeMap<String, usize>>;

impl Release {
    /// Runs the job of `backup.scheduled` now, and waits for its end. `show` gets each line of its log as it appears.
    ///
    /// The job leaves old backups to the next scheduled one, and its log names them. It deletes them only if they were
    /// [let go](Self::let_backup_go), if the schedule is suspended, or if the next backup wouldn't fit.
    ///
    /// # Errors
    /// If the release has no such job or is paused, another one runs, or it fails.
    #[doc(hidden)]
    pub async fn run_backup_job(&self, show: impl Fn(&str)) -> Result<()> {
        let cron_job = self.required_cron_job().await?;
        self.check_not_stopped().await?;
        let is_own = |job: &&Manifest| has_owner(job, &cron_job) && job.label(TEST_LABEL).is_none();
        if let Some(job) = self.api.list::<Job>("").await?.iter().filter(is_own).find(|job| ending(job).is_none()) {
            let (name, delete) = (&job.name, self.commands().kubectl(&format!("delete job {}", job.name)));
            return Err(Error::refused(format!(
                "Job/{name} is making a backup. Two jobs would delete each other's files. If it hangs: {delete}"
            )));
        }
        let mut job = new_job(&cron_job, "now");
        if let Some(note) = spare_old_backups(&mut job, cron_job.spec()["suspend"] == true) {
            self.options.step(note);
        }
        // As with `kubectl create job --from`, the CronJob counts it as one of its own.
        job["metadata"]["annotations"]["cronjob.kubernetes.io/instantiate"] = json!("manual");
        job["metadata"]["ownerReferences"] = json!([{ "apiVersion": "batch/v1", "kind": "CronJob", "name": cron_job.name, "uid": cron_job.uid(), "controller": true }]);
        let name = self.api.create::<Job>(&job).await?.name;
        self.options.step(&format!("Waiting for Job/{name}"));
        let (jobs, shown) = (self.jobs(), Mutex::default());
        let has_succeeded = self.options.retry(|| async {
            let ending = jobs.ending(&name).await?;
            jobs.show_new_lines(&name, &shown, &show).await?;
            match ending {
                Some(ending) => Ok(ending),
                None => Err(Error::failed(format!("Job/{name} hasn't ended yet: {}", jobs.explain(&name).await?))),
            }
        });
        if has_succeeded.await? { Ok(()) } else { Err(Error::failed(format!("Job/{name} has failed"))) }
    }
}

impl Jobs<'_> {
    pub(super) async fn ending(&self, name: &str) -> Result<Option<bool>> {
        let job = self.api.get::<Job>(name).await?;
        job.as_ref().map(ending).ok_or_else(|| Error::refused(format!("Job/{name} was deleted")))
    }

    /// Shows the complete lines that a Job's containers have printed since the last call.
    async fn show_new_lines(&self, job: &str, shown: &ShownLines, show: impl Fn(&str)) -> Result<()> {
        for pod in self.pods_of(job).await? {
            for status in pod.as_pod().container_statuses().filter(|status| !status.is_waiting()) {
                let container = status.name();
                let log = match self.api.log(&pod.name, container).await {
                    Ok(log) => log,
                    Err(error) if error.kind() == ErrorKind::Forbidden => return Err(error),
                    Err(_) => continue, // a log can be gone with its node, and the Job's result counts
                };
                let lines = log.split_inclusive('\n').filter(|line| status.is_terminated() || line.ends_with('\n'));
                let mut shown = shown.lock().expect("no holder panics");
                let count = shown.entry(format!("{}/{container}/{}", pod.name, status.restart_count())).or_default();
                for line in lines.skip(*count) {
                    show(line.trim_end());
                    *count += 1;
                }
            }
        }
        Ok(())
    }
}

/// Tells `rotate.sh` whether a scheduled job will delete the old backups later. The variable `JOB` says so, but the template has it
/// by the values, and somebody may have patched the CronJob. Returns a note if the script can't name these backups.
fn spare_old_backups(job: &mut Value, is_suspended: bool) -> Option<&'static str> {
    let pod = &mut job["spec"]["template"]["spec"];
    let mut note = None;
    for list in ["initContainers", "containers"] {
        let containers = pod.get_mut(list).and_then(Value::as_array_mut).into_iter().flatten();
        for variables in containers.filter_map(|container| container.get_mut("env")?.as_array_mut()) {
            if is_suspended {
                variables.retain(|variable| variable["name"] != "JOB");
            } else if variables.iter().all(|variable| variable["name"] != "JOB")
                && let Some(keep) = variables.iter_mut().find(|variable| variable["name"] == "KEEP")
            {
                keep["value"] = json!(i32::MAX.to_string());
                note = Some(
                    "note: this job deletes no backup. The next scheduled job deletes the oldest ones beyond keep",
                );
            }
        }
    }
    note
}

/// Returns whether a Job has succeeded, if it has ended.
fn ending(job: &Manifest) -> Option<bool> {
    (job.has_condition("Complete") || job.has_condition("Failed")).then(|| job.has_condition("Complete"))
}

#[cfg(test)]
mod tests {
    use rqchart::internal::views::PodView;
    use rqchart::{Target, render};

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn the_live_cron_job_decides_whether_old_backups_stay() {
        for (is_suspended_in_values, is_suspended, expected) in [
            (false, false, (true, "7")),
            (false, true, (false, "7")),
            (true, true, (false, "7")),
            (true, false, (false, "2147483647")),
        ] {
            let values = format!(
                "backup: {{scheduled: {{schedule: '@daily', s3: {{bucket: copies}}, suspend: {is_suspended_in_values}}}}}"
            );
            let objects = render(&values, &Target::default()).unwrap().objects();
            let mut job = new_job(objects.iter().find(|it| it.kind == "CronJob").unwrap(), "now");
            let note = spare_old_backups(&mut job, is_suspended);
            assert_eq!(note.is_some(), expected.1 != "7");
            let job = manifest(job);
            let upload = PodView::template_of(&job).upload_container();
            assert_eq!((upload.variable("JOB").exists(), upload.variable("KEEP").value().unwrap()), expected);
        }
    }
}
