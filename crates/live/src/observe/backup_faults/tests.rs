use serde_json::{Value, json};

use super::*;
use crate::connect::kubernetes::manifest;

fn at(hour: u32) -> Timestamp {
    Timestamp::UNIX_EPOCH + SignedDuration::from_hours(hour.into())
}

fn spec(scripts: &str, command: &str) -> Value {
    json!({ "volumes": [{ "name": "scripts", "configMap": { "name": scripts } }], "containers": [{ "command": [command] }] })
}

fn cron_job(status: &Value) -> Manifest {
    let template = json!({ "spec": { "template": { "spec": spec("own", "sh") } } });
    manifest(json!({
        "apiVersion": "batch/v1", "kind": "CronJob", "metadata": { "uid": "u", "creationTimestamp": at(0) },
        "spec": { "schedule": "0 2 * * *", "jobTemplate": template }, "status": status,
    }))
}

fn pod(hour: u32, phase: &str, state: &Value) -> Manifest {
    let status = json!({ "phase": phase, "containerStatuses": [{ "name": "upload", "state": state }] });
    manifest(json!({ "metadata": { "creationTimestamp": at(hour) }, "spec": spec("own", "sh"), "status": status }))
}

fn failed(hour: u32, message: &str) -> Manifest {
    pod(hour, "Failed", &json!({ "terminated": { "exitCode": 1, "message": message } }))
}

#[test]
fn the_last_failure_since_the_last_success_counts() {
    let job = cron_job(&json!({ "lastScheduleTime": at(2), "lastSuccessfulTime": at(3) }));
    let deadline = manifest(json!({
        "metadata": { "creationTimestamp": at(5), "ownerReferences": [{ "uid": "u" }] },
        "status": { "conditions": [{ "type": "Failed", "status": "True", "message": "too late" }] },
    }));
    let cause = |jobs: &[Manifest], pods: &[Manifest]| match job_failure(&job, jobs, pods, at(9)) {
        Some(BackupFault::Job { cause }) => cause.unwrap(),
        _ => String::new(),
    };
    let with_spec = |spec| {
        let mut pod = failed(4, "upload.sh: a");
        pod.object["spec"] = spec;
        pod
    };
    let running = pod(6, "Running", &json!({ "running": {} }));
    let waiting = pod(6, "Pending", &json!({ "waiting": { "reason": "ImagePullBackOff" } }));
    for (pods, expected) in [
        (vec![failed(2, "upload.sh: a")], ""),
        (vec![failed(5, "upload.sh: b\n"), failed(4, "upload.sh: a"), running], "b"),
        (vec![failed(4, "upload.sh: a"), pod(5, "Succeeded", &Value::Null)], ""),
        (vec![failed(4, "the end of a log")], "container upload: terminated with exit code 1"),
        (vec![waiting], "container upload: ImagePullBackOff"),
        (vec![with_spec(spec("other", "sh")), with_spec(spec("own", "sleep"))], ""),
    ] {
        assert_eq!(cause(&[], &pods), expected);
    }
    let jobs = [deadline];
    assert_eq!([4, 5].map(|hour| cause(&jobs, &[failed(hour, "backup.sh: a")])), ["too late", "a"]);
    let without_history = cron_job(&json!({ "lastScheduleTime": at(2) }));
    assert_eq!(job_failure(&without_history, &[], &[], at(9)), Some(BackupFault::Job { cause: None }));
}

#[test]
fn a_job_that_starts_as_the_successful_one_ends_can_fail() {
    let cron_job = cron_job(&json!({ "lastSuccessfulTime": at(3) }));
    let jobs = [manifest(json!({ "metadata": { "uid": "j" }, "status": { "completionTime": at(3) } }))];
    let mut succeeded = pod(2, "Succeeded", &Value::Null);
    succeeded.object["metadata"]["ownerReferences"] = json!([{ "uid": "j" }]);
    let has_failed = |hour| job_failure(&cron_job, &jobs, &[succeeded.clone(), failed(hour, "a")], at(9)).is_some();
    assert_eq!([1, 3].map(has_failed), [false, true]);
}

#[test]
fn a_deadline_is_blamed_only_if_the_pod_has_run() {
    let event = |(name, kind, reason): &(&str, &str, &str)| {
        manifest(json!({ "involvedObject": { "name": name }, "type": kind, "reason": reason, "message": "no room" }))
    };
    let (late, waits) = (("b-1", "Warning", "DeadlineExceeded"), ("b-1-abcde", "Warning", "FailedScheduling"));
    for (events, expected) in [
        (vec![late, waits, ("b-2-abcde", "Normal", "Started")], "FailedScheduling: no room"),
        (vec![late, ("b-1", "Warning", "FailedCreate")], "FailedCreate: no room"),
        (vec![late, waits, ("b-1-abcde", "Normal", "Killing")], "has_run: true"),
        (vec![late], "has_run: false"),
    ] {
        let fault = explain_deadline("b-1".to_owned(), 60, &events.iter().map(event).collect::<Vec<_>>());
        assert!(format!("{fault:?}").contains(expected), "{fault:?}");
    }
}

#[test]
fn the_last_successful_backup_says_what_is_held() {
    let done = |hour, message| pod(hour, "Succeeded", &json!({ "terminated": { "message": message } }));
    let mut test = done(3, "");
    test.object["spec"]["containers"][0] = json!({ "name": "upload", "env": [{ "name": TEST_VARIABLE }] });
    let held = |later| held_backups(&cron_job(&json!({})), &[later, done(2, "held: a b\n")]).join(",");
    assert_eq!([test, failed(3, "backup.sh: a"), done(3, "")].map(held), ["a,b", "a,b", ""]);
}

#[test]
fn a_full_local_disk_is_no_full_volume() {
    let is_full =
        |step| is_lack_of_room(&BackupFault::Job { cause: Some(format!("{step}: write: no space left on device")) });
    assert_eq!(["no copy", "the copy cannot be restored"].map(is_full), [true, false]);
}

#[test]
fn a_schedule_is_missed_after_its_longest_gap() {
    let mut job = cron_job(&json!({ "lastScheduleTime": at(2) }));
    assert_eq!([27, 28].map(|hour| missed(&job, at(hour)).is_some()), [false, true]);
    assert_eq!([25, 26].map(|hour| missed(&cron_job(&json!({})), at(hour)).is_some()), [false, true]);
    job.object["spec"]["suspend"] = json!(true);
    assert_eq!(missed(&job, at(28)), None);
}

#[test]
fn uploads_fail_until_one_succeeds() {
    const FAILED: &str =
        "[uploader] 2026/01/01 00:00:00 failed to upload to s3://a/b: failed to upload to s3://a/b: 403, HostID: c\n";
    const DONE: &str = "[uploader] 2026/01/01 00:00:00 completed auto upload of 1 kB\n";
    let (recovered, broken) = (format!("{FAILED}{DONE}"), format!("{DONE}{FAILED}"));
    for (last_upload, uploaded_index, found_in_store, log, expected) in [
        (None, 0, 0, None, Some(None)),
        (None, 0, 0, Some(""), Some(None)),
        (None, 0, 1, Some(""), None),
        (Some(at(1)), 4, 0, None, Some(None)),
        (Some(at(1)), 5, 0, None, None),
        (Some(at(8)), 4, 0, None, None),
        (Some(at(1)), 4, 0, Some(""), None),
        (Some(at(8)), 4, 0, Some(&*recovered), None),
        (Some(at(8)), 4, 0, Some(&*broken), Some(Some("s3://a/b: 403".to_owned()))),
    ] {
        let upload_interval = SignedDuration::from_hours(1);
        let state = NodeState { last_upload, uploaded_index, upload_interval, write_index: 5, ..NodeState::default() };
        let found = upload_failure("a", &state, UploadCounts { failed: 2, found_in_store }, log, at(9));
        let expected = expected.map(|cause| BackupFault::Upload { pod: "a".to_owned(), count: 2, cause });
        assert_eq!(found, expected, "{last_upload:?} {uploaded_index} {log:?}");
    }
}
