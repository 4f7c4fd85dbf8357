//! Tests `space.sh`, which keeps rqlited from running on a full volume.

use std::fs::File;
use std::time::{Duration, Instant, SystemTime};

use crate::pod::Pod;
use crate::{Test, tests};

const FULL: &str = "262144 1023 4096";
const ENOUGH: &str = "262144 1024 4096";

pub fn tests() -> Vec<Test> {
    tests![
        only_a_full_volume_prevents_the_start,
        rqlited_starts_when_there_is_space,
        a_full_volume_ends_rqlited,
        a_sign_says_that_no_copy_fits,
        after_the_start_loops_wait_without_a_process
    ]
}

fn only_a_full_volume_prevents_the_start() {
    let eight_exbibytes = "8796093022208 8796093022208 1048576"; // more bytes than the shell's numbers hold
    for (blocks, starts) in [(FULL, false), (ENOUGH, true), ("0 0 4096", true), ("", true), (eight_exbibytes, true)] {
        let pod = Pod::new("rqdb-0").with_data().with_text("blocks", blocks);
        assert!(pod.run("start.sh", &[]).status.success(), "{blocks}");
        assert_eq!(pod.started("rqlited").is_some(), starts, "{blocks}");
    }
}

fn rqlited_starts_when_there_is_space() {
    let pod = Pod::new("rqdb-0").with_data().with_text("blocks", FULL).with_text("round/2/blocks", ENOUGH).rounds(2);
    assert_eq!(pod.run("start.sh", &[]).out, ["start.sh: the volume is full: waiting until it is enlarged"]);
    assert!(pod.started("rqlited").is_some());
}

fn a_full_volume_ends_rqlited() {
    let rqlited =
        "set -eu; . scripts/env.sh; . scripts/space.sh; note_room() { :; }; trap 'exit 2' ABRT; watch_space & wait";
    let hour = Duration::from_hours(1);
    for (file, time, sleeps) in [
        ("data/raft.db", SystemTime::now() + hour, 2),
        ("data/db.sqlite-wal", SystemTime::now() + hour, 2),
        ("data/raft.db", SystemTime::now() - hour, 10),
    ] {
        let pod = Pod::new("rqdb-0").with_text("scripts/test.sh", rqlited).with_text("round/2/blocks", FULL).rounds(15);
        for (file, time) in
            [("data/raft.db", SystemTime::UNIX_EPOCH), ("data/db.sqlite-wal", SystemTime::UNIX_EPOCH), (file, time)]
        {
            File::create(pod.path(file)).unwrap().set_modified(time).unwrap();
        }
        let run = pod.run("test.sh", &[]);
        assert_eq!((run.status.code(), run.log.len()), (Some(2), sleeps), "{file}");
    }
}

fn a_sign_says_that_no_copy_fits() {
    let script = "set -eu; . scripts/env.sh; . scripts/snapshots.sh; . scripts/space.sh; full || note_room";
    let pod = Pod::new("rqdb-0").with_text("scripts/test.sh", script).with_file("data/extensions/other");
    let mut pod = pod.with_text("data/db.sqlite", &"x".repeat(4 << 20)).answers("127.0.0.1", "readyz?noleader", "ok");
    for (blocks, has_sign) in [("9000 4000 4096", true), ("9000 4200 4096", false), ("0 0 4096", false)] {
        pod = pod.with_text("blocks", blocks);
        assert!(pod.run("test.sh", &[]).status.success());
        assert_eq!(pod.has("data/extensions/rqchart-no-room-for-copy"), has_sign, "{blocks}");
    }
}

fn after_the_start_loops_wait_without_a_process() {
    let pod = Pod::new("rqdb-0").with_data().with_text("scripts/test.sh", "set -eu; . scripts/env.sh; doze 1");
    assert!(pod.run("start.sh", &[]).status.success());
    let start = Instant::now();
    let run = pod.run("test.sh", &[]);
    assert!(run.status.success() && !pod.has("slept"), "{run:?}");
    assert!(start.elapsed().as_millis() >= 900, "a loop that doesn't wait would use a whole core");
}
