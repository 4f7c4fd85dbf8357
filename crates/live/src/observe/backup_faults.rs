//! Reads what shows whether backups work. It leaves out Jobs, Secrets and logs if the user may not read them.

use std::time::Duration;

use futures_util::future::try_join_all;
use k8s_openapi::api::batch::v1::Job;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod, Secret};
use k8s_openapi::api::storage::v1::StorageClass;
use k8s_openapi::jiff::{SignedDuration, Timestamp};
use rqchart::Manifest;
use rqchart::internal::requirements;
use rqchart::internal::views::{ContainerStatus, ObjectExt, PodView, items};
use rqchart_core::internal::longest_gap;
use rqchart_core::settings::Quantity;
use tokio::time::timeout;

use crate::connect::kubernetes::has_owner;
use crate::connect::release::Release;
use crate::connect::rqlite::{NodeState, UploadCounts};
use crate::error::{Result, permitted};
use crate::observe::exits::quote;
use crate::observe::gather::LiveObservation;
use crate::observe::job_room::{self, JobRoom};
use crate::observe::observation::{BackupFault, Backups, FullVolume};
use crate::observe::old_upload::UPLOAD_FOLDER;
use crate::observe::revision;
use crate::observe::scheduled::{TEST_VARIABLE, cause, held};

/// How long a pod of the job may be Pending, and how late a job may start.
const GRACE: SignedDuration = SignedDuration::from_mins(5);
/// The limit for reading the leader's counters and log.
const PATIENCE: Duration = Duration::from_secs(5);

impl Release {
    pub(crate) async fn scheduled_backups(&self) -> Result<Backups> {
        let Some((job, twin)) = self.cron_job().await? else { return Ok(Backups::default()) };
        let template = PodView::template_of(&job);
        let claim = template.backups_volume().claim_name();
        let find_claim = async {
            let Some(name) = claim else { return Ok(None) };
            self.api.get::<PersistentVolumeClaim>(name).await
        };
        let (found, jobs, pods, secrets) = tokio::try_join!(
            find_claim,
            async { permitted(self.api.list::<Job>("").await) },
            self.api.list::<Pod>("app.kubernetes.io/component=backup"),
            self.missing_secrets(&job, |_| true),
        )?;
        let (now, mut last_copy) = (Timestamp::now(), time(&job, "/status/lastSuccessfulTime"));
        let failure = match job_failure(&job, &jobs.unwrap_or_default(), &pods, now) {
            Some(BackupFault::Deadline { job, seconds, .. }) => {
                Some(explain_deadline(job, seconds, &Box::pin(self.events("")).await.unwrap_or_default()))
            }
            other => other,
        };
        let lost = claim.filter(|_| found.as_ref().is_none_or(ObjectExt::is_terminating));
        let lost = lost.map(|name| BackupFault::Claim { name: name.to_owned(), exists: found.is_some() });
        // The backups have gone with their claim, also if a new one has its name.
        last_copy.take_if(|last| claim.is_some() && found.as_ref().is_none_or(|it| created(it) > Some(*last)));
        let mut faults: Vec<_> = lost.into_iter().chain(secrets).collect();
        if let Some(claim) = found.as_ref().filter(|_| failure.as_ref().is_some_and(is_lack_of_room)) {
            faults.push(BackupFault::Full(Box::pin(self.full_volume(claim, template)).await));
        }
        faults.extend(failure.clone().into_iter().chain(missed(&job, now)));
        faults.extend(twin.map(|twin| BackupFault::SameNames { twin }));
        if claim.is_none() || last_copy.is_some() {
            faults.extend(held_backups(&job, &pods).into_iter().map(|name| BackupFault::Held { name }));
        }
        Ok(Backups {
            room: JobRoom::read(&job, found.as_ref()),
            cron_job: Some(job.name.clone()),
            last_copy,
            has_failed: failure.is_some(),
            is_suspended: job.spec()["suspend"] == true,
            faults,
            ..Backups::default()
        })
    }

    async fn full_volume(&self, claim: &Manifest, job: PodView<'_>) -> FullVolume {
        let (secrets, classes) = tokio::join!(self.revision_secrets(), self.api.list::<StorageClass>(""));
        let applied = revision::newest(&secrets.unwrap_or_default()).map_or_default(|it| it.objects());
        let class = classes.unwrap_or_default().into_iter().find(|it| claim.spec()["storageClassName"] == it.name);
        let sizes = [claim.as_claim().capacity(), claim.as_claim().requested_size()];
        FullVolume {
            name: claim.name.clone(),
            bytes: sizes.iter().flatten().map(Quantity::bytes).max().unwrap_or(0),
            keep: job_room::keep(job.backup_container()),
            is_applied: applied.iter().any(|it| it.is_kind("PersistentVolumeClaim") && it.name == claim.name),
            is_fixed: class.is_some_and(|it| it.object["allowVolumeExpansion"] != true),
        }
    }

    /// Returns the faults of `backup.automatic`.
    pub(crate) async fn upload_faults(&self, current: &LiveObservation) -> Vec<BackupFault> {
        let Some((pod, state)) = current.seen.leader().filter(|(_, state)| state.uploads) else { return Vec::new() };
        // A failed upload is repeated after each interval, so older lines don't count.
        let window = state.upload_interval.as_secs().saturating_mul(2).saturating_add(120);
        let (counts, log, secrets) = tokio::join!(
            timeout(PATIENCE, async { current.node(&pod.name)?.upload_counts().await }),
            timeout(PATIENCE, self.api.recent_log(self.container_of(&pod.name), window)),
            self.missing_secrets(current.set_of(pod), |purpose| purpose == requirements::BACKUPS),
        );
        let counts = counts.ok().and_then(Result::ok).unwrap_or_default();
        let log = log.ok().and_then(Result::ok);
        let failure = upload_failure(&pod.name, state, counts, log.as_deref(), current.seen.time);
        secrets.unwrap_or_default().into_iter().chain(failure).collect()
    }

    /// Returns the Secrets of a workload that are missing or lack a key.
    async fn missing_secrets(&self, workload: &Manifest, is_wanted: fn(&str) -> bool) -> Result<Vec<BackupFault>> {
        let mut needed = requirements::find(std::slice::from_ref(workload));
        // A node can have the image, or credentials of its own.
        needed.retain(|it| it.kind == "Secret" && is_wanted(&it.purpose) && it.keys != [".dockerconfigjson"]);
        let found = permitted(try_join_all(needed.iter().map(|it| self.api.get::<Secret>(&it.name))).await)?;
        let faults = needed.into_iter().zip(found.unwrap_or_default()).filter_map(|(mut needed, secret)| {
            let is_encryption_key = needed.purpose == requirements::ENCRYPTION;
            needed.keys.retain(|key| secret.as_ref().is_some_and(|it| it.object["data"][key].is_null()));
            let is_fault = secret.is_none() || !needed.keys.is_empty();
            is_fault.then_some(BackupFault::Secret { name: needed.name, keys: needed.keys, is_encryption_key })
        });
        Ok(faults.collect())
    }
}

fn time(object: &Manifest, pointer: &str) -> Option<Timestamp> {
    object.text(pointer)?.parse().ok()
}

fn created(object: &Manifest) -> Option<Timestamp> {
    time(object, "/metadata/creationTimestamp")
}

/// Whether a pod makes backups for a CronJob. Others mount the same scripts only to read backups.
fn is_pod_of(cron_job: &Manifest, pod: &Manifest) -> bool {
    let [own, its] = [PodView::template_of(cron_job), pod.as_pod()].map(|it| it.scripts_volume().config_map_name());
    own == its && pod.as_pod().containers().all(|container| container.command().next() != Some("sleep"))
}

/// Whether `backup.sh` couldn't write the backup. Its later steps write to the pod's local disk.
fn is_lack_of_room(failure: &BackupFault) -> bool {
    let BackupFault::Job { cause: Some(cause) } = failure else { return false };
    cause.starts_with("no copy: ") && ["no space left", "quota exceeded"].iter().any(|text| cause.contains(text))
}

/// Returns the backups that the last successful job has held. A test of the store doesn't look at them.
fn held_backups(cron_job: &Manifest, pods: &[Manifest]) -> Vec<String> {
    let is_backup =
        |pod: &&Manifest| is_pod_of(cron_job, pod) && !pod.as_pod().upload_container().variable(TEST_VARIABLE).exists();
    let succeeded = pods.iter().filter(is_backup).filter(|pod| pod.phase() == Some("Succeeded"));
    succeeded.max_by_key(|pod| created(pod)).map_or_default(held::reported_by)
}

/// Returns when the last successful pod was created. If it is gone, the time when its Job has ended stands in.
///
/// That time is later, and would hide the failure of a job that has started in between.
fn last_success(cron_job: &Manifest, jobs: &[Manifest], succeeded: &[&Manifest]) -> Option<Timestamp> {
    let end = time(cron_job, "/status/lastSuccessfulTime");
    let has_pod = |job: &Manifest| succeeded.iter().any(|pod| has_owner(pod, job));
    let is_pod_there = jobs.iter().any(|job| time(job, "/status/completionTime") == end && has_pod(job));
    succeeded.iter().copied().filter_map(created).max().max(end.filter(|_| !is_pod_there))
}

/// Returns the last failure since the last success. Pods know its cause, but a Job deletes them at its deadline.
fn job_failure(cron_job: &Manifest, jobs: &[Manifest], pods: &[Manifest], now: Timestamp) -> Option<BackupFault> {
    let pods = || pods.iter().filter(|pod| is_pod_of(cron_job, pod));
    let succeeded: Vec<_> = pods().filter(|pod| pod.phase() == Some("Succeeded")).collect();
    let success = last_success(cron_job, jobs, &succeeded);
    let from_pods = pods().filter_map(|pod| {
        let is_late = pod.phase() == Some("Pending")
            && items(&pod.status()["initContainerStatuses"]).all(|it| ContainerStatus(it).is_waiting())
            && now.duration_since(created(pod)?) > GRACE;
        let cause = cause::failure(pod).or_else(|| is_late.then(|| cause::explain(pod)))?;
        Some((created(pod), BackupFault::Job { cause: Some(cause) }))
    });
    let own_jobs = jobs.iter().filter(|job| has_owner(job, cron_job));
    let from_jobs = own_jobs.filter_map(|job| {
        let message = job.condition("Failed")["message"].as_str().filter(|_| job.has_condition("Failed"))?;
        let deadline = job.spec()["activeDeadlineSeconds"].as_u64();
        let fault = match deadline.filter(|_| job.condition("Failed")["reason"] == "DeadlineExceeded") {
            Some(seconds) => BackupFault::Deadline { job: job.name.clone(), seconds, has_run: false },
            None => BackupFault::Job { cause: Some(message.to_owned()) },
        };
        Some((created(job), fault))
    });
    // Of equal times, the last one wins.
    let last = from_jobs.chain(from_pods).filter(|(time, _)| *time > success).max_by_key(|(time, _)| *time);
    let has_ended_badly =
        time(cron_job, "/status/lastScheduleTime") > success && items(&cron_job.status()["active"]).next().is_none();
    last.map(|(_, fault)| fault).or(has_ended_badly.then_some(BackupFault::Job { cause: None }))
}

/// A Job deletes its pod at the deadline, also one that has never started. Only the events tell these cases apart.
fn explain_deadline(job: String, seconds: u64, events: &[Manifest]) -> BackupFault {
    // Kubernetes adds five characters to the first 58 of this.
    let prefix: String = format!("{job}-").chars().take(58).collect();
    let is_own = |name: &str| name == job || name.strip_prefix(&prefix).is_some_and(|rest| rest.len() == 5);
    let own = || events.iter().filter(|event| event.text("/involvedObject/name").is_some_and(is_own));
    let has_run = own().any(|event| matches!(event.text("/reason"), Some("Started" | "Killing")));
    let obstacles = own().filter(|it| it.object["type"] == "Warning" && it.object["reason"] != "DeadlineExceeded");
    match obstacles.max_by_key(|event| created(event)).filter(|_| !has_run) {
        Some(event) => {
            let [reason, message] = ["/reason", "/message"].map(|field| event.text(field).unwrap_or_default());
            let cause =
                format!("its pod hasn't started within {seconds} s. Correct this first: {reason}: {}", quote(message));
            BackupFault::Job { cause: Some(cause) }
        }
        None => BackupFault::Deadline { job, seconds, has_run },
    }
}

/// The controller's time zone is unknown, so this waits for the longest gap of the schedule.
fn missed(cron_job: &Manifest, now: Timestamp) -> Option<BackupFault> {
    let gap = i64::from(longest_gap(cron_job.text("/spec/schedule")?)?);
    let summer_time = if gap > 60 { 60 } else { 0 };
    let since = time(cron_job, "/status/lastScheduleTime").or(created(cron_job))?;
    let is_late = now.duration_since(since) > SignedDuration::from_mins(gap + summer_time) + GRACE
        && time(cron_job, "/status/lastSuccessfulTime").is_none_or(|last| now.duration_since(last).as_mins() > gap);
    let running = cron_job.text("/status/active/0/name").map(str::to_owned);
    (is_late && cron_job.spec()["suspend"] != true).then_some(BackupFault::Missed { since, running })
}

/// The log knows the result of the last upload. The counters only know all results since rqlited has started.
fn upload_failure(
    pod: &str,
    state: &NodeState,
    counts: UploadCounts,
    log: Option<&str>,
    now: Timestamp,
) -> Option<BackupFault> {
    let is_result = |line: &&str| line.contains(" failed to upload to ") || line.contains(" completed auto upload ");
    let last = log.and_then(|log| log.lines().filter(|line| line.starts_with("[uploader] ")).rfind(is_result));
    let last = last.filter(|line| !line.contains(UPLOAD_FOLDER)); // a hold has its own problem, and may be over
    let cause = last.and_then(|line| line.rsplit_once(" failed to upload to ")).map(|(_, cause)| shorten(cause));
    let is_overdue =
        state.last_upload.is_some_and(|last| now.duration_since(last) > state.upload_interval.saturating_mul(2));
    let has_never_worked = state.last_upload.is_none() && counts.found_in_store == 0;
    let seems_to_fail = counts.failed > 0 && (has_never_worked || is_overdue && log.is_none());
    let has_changes = state.write_index > state.uploaded_index;
    (has_changes && (cause.is_some() || last.is_none() && seems_to_fail)).then(|| BackupFault::Upload {
        pod: pod.to_owned(),
        count: counts.failed,
        cause,
    })
}

/// Leaves out the ids that S3 gives to each request.
fn shorten(cause: &str) -> String {
    let parts: Vec<_> =
        cause.split(", ").filter(|part| !part.starts_with("RequestID: ") && !part.starts_with("HostID: ")).collect();
    parts.join(", ").chars().take(600).collect()
}

#[cfg(test)]
mod tests;
