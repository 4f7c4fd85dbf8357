//! Tests when `hold-uploads.sh` lets a pod upload. `--test tools backup::` tests with a real rqlited how it keeps the upload.

use crate::pod::{Pod, fqdn, nodes};
use crate::{Test, tests};

const HERE: &str = "127.0.0.1";
const SIGN: &str = "data/extensions/rqchart-uploads-held";

pub fn tests() -> Vec<Test> {
    tests![only_uploads_that_overwrite_are_held, a_follower_resumes_after_its_leader, a_person_can_resume_them]
}

fn only_uploads_that_overwrite_are_held() {
    for (timestamp, is_held) in [(false, true), (true, false)] {
        let settings = format!(r#"{{"timestamp": {timestamp}}}"#);
        let pod = Pod::new("rqdb-1").with_data().with_text("backup.json", &settings).with_file("tmp/uploads");
        assert!(pod.run("start.sh", &["-auto-backup=backup.json"]).status.success());
        let environment = pod.started("rqlited").unwrap().environment;
        let folder = format!("TMPDIR={}", pod.path("tmp/uploads").display());
        assert_eq!((environment.contains(&folder), pod.has("tmp/uploads")), (is_held, false));
    }
}

fn a_follower_resumes_after_its_leader() {
    let script = "set -eu; for name in env old-upload hold-uploads; do . scripts/$name.sh; done
        trap 'exit 3' TERM; uploads=backup.json; guard_upload";
    for (case, names, destination, uptime, resumes) in [
        ("a rolling restart", "", "s3://b/a", "3h2m1.5s", true),
        ("the leader holds", r#""rqchart-uploads-held""#, "s3://b/a", "1m2.5s", false),
        ("the leader has just started", "", "s3://b/a", "1.5s", false),
        ("the leader uploads elsewhere", "", "s3://b/ab", "1m2.5s", false),
    ] {
        let status = format!(
            r#"{{"auto_backups":{{"upload_destination":"{destination}"}},"extensions":{{"names":[{names}]}},"node":{{"uptime":"{uptime}"}}}}"#
        );
        let pod = Pod::new("rqdb-1")
            .with_text("scripts/test.sh", script)
            .with_file("backup.json")
            .with_file("data/extensions/a");
        let pod = pod.answers(HERE, "readyz?noleader", "ok").answers(&fqdn("rqdb-0"), "status", &status);
        let pod = pod.answers(HERE, "nodes?ver=2&timeout=1s", &nodes(&[("rqdb-0", true)], "rqdb-0"));
        let pod = pod.answers(HERE, "status?key=auto_backups.upload_destination", r#""s3://b/a""#).rounds(2);
        pod.run("test.sh", &[]);
        assert_eq!((pod.has("tmp/uploads"), pod.has(SIGN)), (resumes, !resumes), "{case}");
    }
}

fn a_person_can_resume_them() {
    for (note, stays) in [("held\n", false), ("kept\n", true)] {
        let pod = Pod::new("rqdb-0").with_file(SIGN).with_text("old-upload", note);
        assert!(pod.run("resume-uploads.sh", &[]).status.success());
        assert_eq!([pod.has("tmp/uploads"), pod.has(SIGN), pod.has("old-upload")], [true, false, stays]);
    }
}
