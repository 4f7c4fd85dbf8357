//! Tests `snapshots.sh`, which decides whether rqlited may keep its database file.

use crate::pod::{Pod, fqdn};
use crate::start::start;
use crate::{Test, test};

/// The mark of a database file, as rqlited 10.2.7 writes it.
const MARK: &str = "{\n  \"mod_time\": \"2026-01-02T03:04:05Z\",\n  \"size\": 8192,\n  \"crc32\": 180150000\n}";
/// The checksum of that file, and of another one, as they are in a snapshot.
const SAME: &str = r#"{"crc":"0abcdef0","type":"castagnoli"}"#;
const OTHER: &str = r#"{"crc":"1abcdef0","type":"castagnoli"}"#;

/// A snapshot: its folder, the checksum of its database if it has one, and whether it has a WAL file.
type Snapshot = (&'static str, Option<&'static str>, bool);

const OLD: Snapshot = ("2-9-1000", Some(OTHER), false);
const INCREMENTAL: Snapshot = ("2-10-2000", None, true);

/// Snapshots, and whether the mark stays.
const CASES: &[(&str, &[Snapshot], bool)] = &[
    ("an_incremental_snapshot_keeps_the_mark", &[OLD, INCREMENTAL], true),
    ("a_copy_of_the_file_keeps_the_mark", &[OLD, ("2-10-2000", Some(SAME), false)], true),
    ("a_later_term_is_newer", &[("9-50-3000", Some(OTHER), false), ("10-40-2000", None, true)], true),
    ("a_snapshot_that_was_never_loaded", &[OLD, INCREMENTAL, ("2-100-3000", Some(OTHER), false)], false),
    ("the_same_after_the_clock_was_set_back", &[OLD, INCREMENTAL, ("2-100-500", Some(OTHER), false)], false),
    ("a_copy_of_the_file_with_later_changes", &[("2-10-2000", Some(SAME), true)], false),
    ("a_snapshot_that_was_never_stored", &[OLD, INCREMENTAL, ("2-11-3000.tmp", None, true)], false),
    ("no_snapshot", &[], false),
];

pub fn tests() -> Vec<Test> {
    let case = |&(name, snapshots, stays): &(_, &'static [Snapshot], _)| {
        (name, test(move || assert_eq!(keeps_mark(&pod(snapshots)), stays)))
    };
    let mut tests: Vec<Test> = CASES.iter().map(case).collect();
    tests.extend(crate::tests![
        an_interrupted_reap,
        a_mark_without_a_checksum,
        rqlited_checks_a_mark_with_an_index,
        a_failed_restore_ends_rqlited,
        a_single_voter_keeps_its_database_until_it_has_started,
        rows_without_a_log_start_no_new_cluster,
        rows_without_a_log_are_set_aside_before_a_join
    ]);
    tests
}

fn pod(snapshots: &[Snapshot]) -> Pod {
    let mut pod = Pod::new("rqdb-1").with_data().with_text("data/clean_snapshot", MARK);
    for (name, checksum, has_wal) in snapshots {
        let file = |file: &str| format!("data/wsnapshots/{name}/{file}");
        pod = pod.with_file(&file("meta.json"));
        if let Some(checksum) = checksum {
            pod = pod.with_file(&file("data.db")).with_text(&file("data.db.crc32"), checksum);
        }
        if *has_wal {
            pod = pod.with_file(&file("data-00000000.wal"));
        }
    }
    pod
}

/// Starts rqlited, and returns whether it finds the mark.
fn keeps_mark(pod: &Pod) -> bool {
    let (run, _) = start(pod);
    let has_mark = pod.has("data/clean_snapshot");
    assert_eq!(run.out.iter().any(|line| line.contains("will restore it")), !has_mark, "{run:?}");
    has_mark
}

fn an_interrupted_reap() {
    assert!(!keeps_mark(&pod(&[OLD, INCREMENTAL]).with_file("data/wsnapshots/REAP_PLAN")));
}

fn a_mark_without_a_checksum() {
    let empty = r#"{"crc":"00000000","type":"castagnoli"}"#;
    assert!(!keeps_mark(&pod(&[("2-10-2000", Some(empty), false)]).with_text("data/clean_snapshot", "{}")));
}

fn rqlited_checks_a_mark_with_an_index() {
    assert!(keeps_mark(&pod(&[OLD]).with_text("data/clean_snapshot", r#"{ "index": 9, "term": 2 }"#)));
}

fn a_failed_restore_ends_rqlited() {
    const VARIABLES: &str = "debug/vars?key=store";
    let failures = |count: u32| format!(r#"{{"store": {{"num_restores": 3, "num_restores_failed": {count}}}}}"#);
    let rqlited = "set -eu; . scripts/env.sh; . scripts/snapshots.sh; trap 'exit 2' ABRT; watch_restores & wait";
    let pod = pod(&[]).with_text("scripts/test.sh", rqlited).rounds(20);
    let pod = pod.with_text("round/2/data/clean_snapshot", "second").answers("127.0.0.1", VARIABLES, &failures(0));
    let pod = pod.with_text("round/5/data/clean_snapshot", "third");
    let run = pod.answers_after(6, "127.0.0.1", VARIABLES, &failures(1)).run("test.sh", &[]);
    assert_eq!(run.status.code(), Some(2));
    let requests: Vec<_> = run.log.iter().map(|line| line.contains(VARIABLES)).collect();
    assert_eq!(requests, [false, false, false, true, false, false, false, true], "one request for each new mark");
}

fn a_single_voter_keeps_its_database_until_it_has_started() {
    // The last two commands are what rqlited does.
    let begin =
        "set -eu; . scripts/env.sh; . scripts/snapshots.sh; keep_database; rm data/db.sqlite*; echo >data/db.sqlite";
    let begun = |voters, blocks| {
        let pod = Pod::new("rqdb-0").cluster(voters, 5).with_text("scripts/test.sh", begin).with_text("blocks", blocks);
        let pod = pod.with_text("data/db.sqlite", "rows").with_text("data/db.sqlite-wal", "newer rows");
        assert!(pod.run("test.sh", &[]).status.success() && pod.run("test.sh", &[]).status.success());
        pod
    };
    assert!(!begun(3, "9000 9000 4096").has("kept") && !begun(1, "9000 2000 4096").has("kept"));
    let pod = begun(1, "9000 9000 4096");
    assert_eq!(["kept/db.sqlite", "kept/db.sqlite-wal"].map(|file| pod.read(file)), ["rows", "newer rows"]);
    let pod = pod.with_text("scripts/test.sh", ". scripts/env.sh; . scripts/snapshots.sh; watch_restores").rounds(2);
    pod.run("test.sh", &[]);
    assert!(pod.has("kept"));
    let pod = pod.answers("127.0.0.1", "readyz?sync&timeout=1s", "ok").rounds(6);
    pod.run("test.sh", &[]);
    assert!(!pod.has("kept"));
}

fn rows_without_a_log_start_no_new_cluster() {
    let (one_page, two_pages) = ("x".repeat(4096), "x".repeat(8192));
    for (file, text, starts) in [
        ("data/db.sqlite", two_pages.as_str(), false),
        ("data/db.sqlite-wal", "rows", false),
        ("data/wsnapshots/2-9-1000/meta.json", "{}", false),
        ("data/db.sqlite", &one_page, true),
    ] {
        let pod = Pod::new("rqdb-0").cluster(1, 1).with_text("data/raft.db", "").with_text(file, text);
        let run = pod.run("start.sh", &[]);
        let has_refused = run.out.iter().any(|line| line.contains("has rows, but no Raft log"));
        assert_eq!((run.status.success(), has_refused), (starts, !starts), "{file}: {run:?}");
        assert!(pod.has(file));
    }
}

fn rows_without_a_log_are_set_aside_before_a_join() {
    let pod = Pod::new("rqdb-1").with_text("data/db.sqlite-wal", "rows").members("rqdb-2", &["rqdb-2"]);
    let pod = pod.answers(&fqdn("rqdb-2"), ".remove rqdb-1", "Connected to http://rqdb:4001\n");
    start(&pod);
    assert!(!pod.has("data/db.sqlite-wal") && pod.has_set_aside("data/db.sqlite-wal"));
}
