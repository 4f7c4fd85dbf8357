//! Runs the backup job as a test: it uploads a backup under a name that doesn't count, reads it back, and deletes it.

use std::time::Duration;

use k8s_openapi::api::batch::v1::Job;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use serde_json::{Value, json};

use super::job::TEST_LABEL;
use crate::connect::guard::{Guard, Owned};
use crate::error::{Error, Result};
use crate::observe::scheduled::{Jobs, TEST_VARIABLE, cause, new_job};

/// How long a change waits for the result.
const PATIENCE: Duration = Duration::from_mins(2);

impl Jobs<'_> {
    /// Returns why the test has failed, or `None`. A Job that has failed stays, so that `status` reports it.
    ///
    /// # Errors
    /// If there is no result, as when the database is too large for the time limit.
    pub(crate) async fn test_store(&self, cron_job: &Manifest) -> Result<Option<String>> {
        let guard = Guard::without_sets(self.api, &self.commands.release, std::slice::from_ref(cron_job));
        for earlier in self.api.list::<Job>(&format!("{TEST_LABEL}={}", cron_job.name)).await? {
            if guard.ownership.judge(&earlier).is_part() {
                guard.delete::<Job>(&earlier.name, earlier.uid(), DeleteParams::background()).await?;
            }
        }
        let job = Owned::create(self.api.all::<Job>(), &test_job(cron_job)).await?;
        let name = job.object.name.clone();
        self.options.step(&format!("Testing the store of the backups with Job/{name}"));
        let wait = self.options.retry_for(PATIENCE, || async {
            match (self.ending(&name).await?, self.pods_of(&name).await?.last().and_then(cause::failure)) {
                (Some(true), _) => Ok(None),
                (Some(false), None) => Ok(Some(self.explain(&name).await?)),
                (_, Some(cause)) => Ok(Some(cause)),
                (None, None) => {
                    Err(Error::failed(format!("Job/{name} hasn't ended yet: {}", self.explain(&name).await?)))
                }
            }
        });
        let result = wait.await;
        if !matches!(result, Ok(Some(_))) {
            _ = job.delete(DeleteParams::background()).await; // otherwise its deadline ends it
        }
        result
    }
}

fn test_job(cron_job: &Manifest) -> Value {
    let mut job = new_job(cron_job, "test");
    job["metadata"]["labels"][TEST_LABEL] = json!(cron_job.name);
    // The CronJob isn't its controller, so it doesn't count it as a backup.
    job["metadata"]["ownerReferences"] =
        json!([{ "apiVersion": "batch/v1", "kind": "CronJob", "name": cron_job.name, "uid": cron_job.uid() }]);
    job["spec"]["backoffLimit"] = json!(0);
    // rclone would retry a store that is down for many minutes.
    let added = [
        (TEST_VARIABLE, "1"),
        ("RCLONE_RETRIES", "1"),
        ("RCLONE_LOW_LEVEL_RETRIES", "2"),
        ("RCLONE_CONTIMEOUT", "15s"),
    ];
    let containers = job["spec"]["template"]["spec"]["containers"].as_array_mut().into_iter().flatten();
    for variables in containers.filter(|it| it["name"] == "upload").filter_map(|it| it["env"].as_array_mut()) {
        variables.retain(|variable| !added.iter().any(|(name, _)| variable["name"] == *name));
        variables.extend(added.map(|(name, value)| json!({ "name": name, "value": value })));
    }
    job
}
