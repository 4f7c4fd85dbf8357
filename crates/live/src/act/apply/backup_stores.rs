//! Tests whether backups arrive in a new or changed store.

use k8s_openapi::api::batch::v1::CronJob;
use rqchart::Manifest;
use rqchart::internal::parts::is_backup_job;
use rqchart::internal::views::{ContainerView, ObjectExt as _, PodView, has_labels};
use rqchart_core::internal::plan::HasKind as _;
use serde_json::{Value, json};

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::of_kind;
use crate::judge::change::{Change, Desired};
use crate::observe::scheduled::Jobs;
use crate::observe::scheduled::TEST_VARIABLE;

/// What is known about a new or changed store of backups.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoreCheck {
    /// Whether a test has failed.
    pub has_failed: bool,
    /// The result, or the command that finds it out.
    pub message: String,
}

impl Cluster {
    /// Tests the store of `backup.scheduled` after a change that has added or changed it. That takes up to two minutes, and
    /// neither adds nor deletes a backup. Without `change`, each store counts as new.
    ///
    /// A volume and the store of `backup.automatic` aren't tested. Their results name the command that shows whether they work.
    #[doc(hidden)]
    pub async fn check_backup_stores(&self, desired: &Desired, change: Option<&Change>) -> Vec<StoreCheck> {
        let is_changed = |store: fn(&[Manifest]) -> Option<(&Manifest, Value)>| {
            let (object, new) = store(&desired.objects)?;
            let is_same = change.is_some_and(|change| {
                let is_used = |it: &&Manifest| new.to_string().contains(&json!(it.name).to_string());
                let mut credentials = desired.objects.iter().filter(|it| holds_credentials(it)).filter(is_used);
                store(&change.found.objects).is_some_and(|(_, old)| old == new)
                    && credentials.all(|it| !has_changed(change, it))
            });
            (!is_same).then_some(object)
        };
        let mut checks = Vec::new();
        if let Some(cron_job) = is_changed(scheduled_store) {
            checks.push(Box::pin(self.check_scheduled(desired, cron_job)).await);
        }
        if is_changed(automatic_store).is_some() {
            let status = self.commands(&desired.release).rqchart("status", "");
            let message = format!(
                "The store of backup.automatic isn't tested yet. After a write and one interval, this shows the result: {status}"
            );
            checks.push(StoreCheck { has_failed: false, message });
        }
        checks
    }

    async fn check_scheduled(&self, desired: &Desired, cron_job: &Manifest) -> StoreCheck {
        let commands = self.commands(&desired.release);
        let command = commands.rqchart("backup", "--job");
        let untested = |reason: &str| StoreCheck {
            has_failed: false,
            message: format!(
                "The store of backup.scheduled isn't tested yet{reason}. This makes a backup now: {command}"
            ),
        };
        let has_test =
            |it: &Manifest| it.object["data"]["upload.sh"].as_str().is_some_and(|it| it.contains(TEST_VARIABLE));
        if desired.objects.iter().any(Manifest::is_paused) {
            return untested(", because the release is paused");
        }
        if !desired.objects.iter().any(has_test) {
            return untested("");
        }
        let test = async {
            let found = self.api.require::<CronJob>(&cron_job.name).await?;
            Jobs { api: &self.api, options: &self.options, commands }.test_store(&found).await
        };
        match test.await {
            Ok(None) => {
                let message = "A test backup has arrived in the store, was read back, and was deleted.".to_owned();
                StoreCheck { has_failed: false, message }
            }
            Ok(Some(cause)) => {
                let problem = format!("the test backup has failed, and the change stays: {cause}");
                StoreCheck { has_failed: true, message: format!("{problem}\nCorrect that, then run: {command}") }
            }
            Err(error) => untested(&format!(" ({})", error.to_string().lines().next().unwrap_or_default())),
        }
    }
}

fn holds_credentials(object: &Manifest) -> bool {
    ["Secret", "ServiceAccount"].contains(&object.known_kind())
}

/// Labels change with each version, and don't matter to a store.
fn has_changed(change: &Change, new: &Manifest) -> bool {
    let differs = |old: &Manifest| new.is_kind("Secret") || !has_labels(old.annotations(), new.annotations());
    change.change_of(new).is_some() && change.found.find(new).is_none_or(differs)
}

/// Returns the variables without the fields that an API server adds.
fn variables(container: ContainerView<'_>, is_wanted: impl Fn(&str) -> bool) -> Vec<Value> {
    let wanted = container.env().filter(|it| it["name"].as_str().is_some_and(&is_wanted));
    wanted
        .map(|it| json!([it["name"], it["value"].as_str().unwrap_or_default(), it["valueFrom"]["secretKeyRef"]]))
        .collect()
}

/// Returns the backup job, and the fields that decide whether it reaches its store.
fn scheduled_store(objects: &[Manifest]) -> Option<(&Manifest, Value)> {
    objects.iter().filter(|job| is_backup_job(job)).find_map(|job| {
        let pod = PodView::template_of(job);
        let (upload, backups) = (pod.upload_container(), pod.backups_volume().json().as_object()?);
        let remote = &pod.remote_volume().json()["secret"]["secretName"];
        if let Some(claim) = backups.get("persistentVolumeClaim") {
            return Some((job, claim["claimName"].clone()));
        }
        let (variables, account) =
            (variables(upload, |name| !["KEEP", "JOB"].contains(&name)), &pod.spec()["serviceAccountName"]);
        Some((job, json!([variables, upload.json()["envFrom"], upload.image(), remote, account])))
    })
}

/// The same for the uploads of rqlited, with the ConfigMap that has their settings.
fn automatic_store(objects: &[Manifest]) -> Option<(&Manifest, Value)> {
    let (files, text) = objects.iter().find_map(|it| Some((it, it.object["data"]["backup.json"].as_str()?)))?;
    let config: Value = serde_json::from_str(text).ok()?;
    let voters = of_kind(objects, "StatefulSet").into_iter().min_by_key(|set| set.name.len())?;
    let pod = voters.as_set().template();
    let keys: Vec<_> =
        pod.containers().flat_map(|it| variables(it, |name| name.starts_with("RQCHART_BACKUP_"))).collect();
    let key_file = pod.store_key_volume().secret_name();
    Some((files, json!([config["type"], config["sub"], keys, key_file, pod.spec()["serviceAccountName"]])))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn stores(backup: &str) -> [Option<Value>; 2] {
        let objects = rqchart::render(&format!("backup: {backup}"), &rqchart::Target::default()).unwrap().objects();
        [scheduled_store(&objects), automatic_store(&objects)].map(|store| Some(store?.1))
    }

    #[test]
    fn only_the_place_and_the_credentials_make_another_store() {
        let backup = "{scheduled: {schedule: '@daily', keep: 3, s3: {bucket: one, credentialsSecret: {name: first}}}, \
                      automatic: {interval: 5m, s3: {bucket: two, path: a, credentialsSecret: {name: second}}}}";
        for (from, to, expected) in [
            ("keep: 3", "keep: 4", [false, false]),
            ("@daily", "@hourly", [false, false]),
            ("5m", "6m", [false, false]),
            ("one", "other", [true, false]),
            ("first", "other", [true, false]),
            ("keep: 3", "encryption: {secretName: key, allowPlainUploads: true}", [true, false]),
            ("path: a", "path: b", [false, true]),
            ("second", "other", [false, true]),
        ] {
            let (old, new) = (stores(backup), stores(&backup.replace(from, to)));
            assert_eq!([0, 1].map(|at| old[at] != new[at]), expected, "{to}");
        }
        assert_eq!(stores("{}"), [None, None]);
    }
}
