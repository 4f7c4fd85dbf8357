//! Tests which pod `backup.sh` asks for a backup. `--test tools backup::` tests with a real rqlited what it does with the file.

use crate::pod::{LEADER, Pod, Run, fqdn};
use crate::{Test, tests};

const COPY: &str = "db/backup?fmt=delete";

pub fn tests() -> Vec<Test> {
    tests![
        the_leader_makes_the_backup,
        a_leader_without_room_makes_no_copy,
        a_new_leader_is_asked_next,
        the_leader_is_found_during_a_long_write,
        each_attempt_starts_with_a_new_file,
        without_a_leader_there_is_no_backup,
        it_uses_the_user_for_backups,
    ]
}

/// Returns a pod of the job.
fn job() -> Pod {
    Pod::outside("rqdb", "rqdb-backup-29400000-x").variable("NAME", "rqdb").variable("KEEP", "7").rounds(100)
}

/// Runs `backup.sh`, which must fail with this message. There is no real rqlited, so every backup fails.
fn fails(pod: &Pod, message: &str) -> Run {
    let run = pod.run_with_errors("backup.sh", &[]);
    assert_eq!(run.status.code(), Some(1), "{run:?}");
    let error = pod.read("err");
    assert!(error.contains(message), "{error}");
    run
}

/// Returns the pods that were asked for a backup, in order.
fn asked(run: &Run) -> Vec<&str> {
    let lines = run.log.iter().filter(|line| line.contains(" -t 604800s") && line.contains(".part"));
    lines.map(|line| line.split_once(" rqlite -H ").unwrap().1.split_once(": ").unwrap().0).collect()
}

fn host(name: &str) -> String {
    format!("{} -p 4001 -t 604800s -P /{COPY}&", fqdn(name))
}

fn the_leader_makes_the_backup() {
    let pod = job().leader("rqdb-0", "").leader("rqdb-1", "rqdb-2");
    let pod = ["rqdb-0", "rqdb-1", "rqdb-2"].iter().fold(pod, |pod, name| pod.answers(&fqdn(name), COPY, "rows"));
    let run = fails(&pod, "rqlited does not start here");
    assert_eq!(asked(&run), [host("rqdb-2")]);
}

fn a_leader_without_room_makes_no_copy() {
    let pod = job().leader("rqdb-0", "rqdb-0").answers(&fqdn("rqdb-0"), "db/backup", "rows");
    let pod = pod.answers(&fqdn("rqdb-0"), "status?key=extensions.names", r#"["rqchart-no-room-for-copy"]"#);
    let run = fails(&pod, "rqlited does not start here");
    assert_eq!(asked(&run), [format!("{} -p 4001 -t 604800s", fqdn("rqdb-0"))]);
}

fn a_new_leader_is_asked_next() {
    let pod = job().leader("rqdb-0", "rqdb-1").leader_after(1, "rqdb-0", "").leader_after(2, "rqdb-0", "rqdb-2");
    let run = fails(&pod.answers(&fqdn("rqdb-2"), COPY, "rows"), "rqlited does not start here");
    assert_eq!(asked(&run), [host("rqdb-1"), host("rqdb-2")]);
}

fn the_leader_is_found_during_a_long_write() {
    let nodes = r#"{"nodes":[{"id":"rqdb-0","leader":false},{"id":"rqdb-1","voter":true,"leader":true},{"id":"rqdb-2","leader":false}]}"#;
    let pod = job().answers(&fqdn("rqdb-0"), "nodes?ver=2&timeout=1s", nodes).answers(&fqdn("rqdb-1"), COPY, "rows");
    assert_eq!(asked(&fails(&pod, "rqlited does not start here")), [host("rqdb-1")]);
}

fn each_attempt_starts_with_a_new_file() {
    let pod = job().leader("rqdb-0", "rqdb-1").answers(&fqdn("rqdb-1"), &format!("{COPY}.cut"), "rows that were");
    let pod = pod.leader_after(1, "rqdb-0", "rqdb-2").answers(&fqdn("rqdb-2"), COPY, "rows");
    let run = fails(&pod, "rqlited does not start here");
    assert_eq!(asked(&run), [host("rqdb-1"), host("rqdb-2")]);
    assert!(!run.log.iter().any(|line| line.contains("writes over")), "{run:?}");
}

fn without_a_leader_there_is_no_backup() {
    let pod = job().leader("rqdb-0", "").answers(&fqdn("rqdb-0"), COPY, "rows").with_text("backups/rqdb-mine", "");
    let run = fails(
        &pod,
        "no copy: no pod from rqdb-0.rqdb-headless.shop.svc.cluster.local on knows a leader; earlier copies stay",
    );
    assert!(asked(&run).is_empty(), "{run:?}");
    assert_eq!(run.log.iter().filter(|line| *line == "sleep 2").count(), 4);
}

fn it_uses_the_user_for_backups() {
    let pod = job().with_users().leader("rqdb-0", "rqdb-0").answers(&fqdn("rqdb-0"), COPY, "rows");
    let run = fails(&pod, "rqlited does not start here");
    assert_eq!(asked(&run), [format!("{} -p 4001 -u rqchart-backup:b* -t 604800s -P /{COPY}&", fqdn("rqdb-0"))]);
    let answers = format!("{} -p 4001 -u rqchart-probe:p w -P /{LEADER}&", fqdn("rqdb-0"));
    assert!(run.log[0].contains(&answers), "{run:?}");
}
