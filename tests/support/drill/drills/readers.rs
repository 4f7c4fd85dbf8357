//! Drills about the pool of readers.

use std::sync::Arc;
use std::time::{Duration, Instant};

use super::backup::{make_backup, restore_command, run_script};
use super::disk::make_only_member;
use crate::drill::cluster::{Delete, Eviction, Failure, Outcome, Pod};
use crate::drill::manifests::{Case, manifests};
use crate::drill::rqlite::raft_state;
use crate::drill::stage::Stage;

/// The limit until all pods are Ready again.
const ALL_BACK: Duration = Duration::from_secs(90);
/// The limit for a removal, after the grace.
const REMOVAL: Duration = Duration::from_secs(30);
/// The limit for a pause of writes. No write waits for a reader.
const NO_OUTAGE: Duration = Duration::from_secs(3);

/// The pool shrinks to nothing, and its members are removed after the grace. Then it grows again.
pub(super) fn pool_in(stage: &mut Stage) -> Outcome {
    let begin = Instant::now();
    scale_readers(stage, 0)?;
    stage.wait_members("gone as members after", 3, stage.case.grace + REMOVAL)?;
    scale_readers(stage, 2)?;
    stage.check_outage(begin, NO_OUTAGE)?;
    stage.finish(3)
}

/// All voters lose their disks, but readers still have the rows: no empty cluster may start.
///
/// An operator makes one reader the only member of a cluster, so that it applies all its log entries. Then the operator takes a backup from
/// it, removes the readers' disks, and restores the backup into the new cluster.
pub(super) fn voters_disks_lost(stage: &mut Stage) -> Outcome {
    stage.load.pause(true);
    stage.write_for(Duration::from_secs(2));
    stage.cluster.power_off()?;
    for ordinal in 0..3 {
        stage.cluster.lose_disk(ordinal)?;
    }
    stage.cluster.power_on()?;
    let begin = Instant::now();
    let cluster = Arc::clone(&stage.cluster);
    let waiting = || cluster.pods().iter().filter(|pod| pod.running && !pod.ready).count() == 3;
    stage.wait("all voters waiting after", ALL_BACK, waiting)?;
    stage.write_for(Duration::from_secs(20));
    if stage.observer.seen().leader_seen.iter().any(|moment| *moment > begin) {
        return Err(Failure::new("an empty cluster started although a reader has all rows"));
    }

    make_only_member(&*stage.readers, 0)?;
    stage.allow_leading_reader();
    stage.readers.delete_pod(0, Delete::Now)?;
    let readers = Arc::clone(&stage.readers);
    stage.wait("the reader leads after", ALL_BACK, || raft_state(&*readers, 0).is_ok_and(|state| state.leads))?;
    let copy = make_backup(&*stage.readers)?;
    stage.bootstraps = 2;
    for reader in stage.readers.pods() {
        stage.readers.lose_disk(reader.ordinal)?;
    }
    stage.wait_all_ready("new cluster after", 3, ALL_BACK)?;
    let load = format!("echo {copy} | base64 -d >/tmp/copy && {}", restore_command("/tmp/copy", "$here"));
    let output = run_script(&*stage.cluster, 0, &load)?;
    if !output.contains("restored successfully") {
        return Err(Failure::new(output));
    }
    stage.load.pause(false);
    stage.allow_restarts();
    stage.finish(3)
}

/// The pool grows from two readers to four.
pub(super) fn pool_out(stage: &mut Stage) -> Outcome {
    let begin = Instant::now();
    scale_readers(stage, 4)?;
    stage.check_outage(begin, NO_OUTAGE)?;
    stage.finish(3)
}

/// The pruning Deployment removes the members of pods that were scaled in, but never a reader, whatever its ordinal.
pub(super) fn pool_prune(stage: &mut Stage) -> Outcome {
    scale_readers(stage, 5)?;
    // The values don't contain the number of readers, because the autoscaler sets it.
    let three = Case { replicas: 3, ..stage.case };
    stage.cluster.apply(&manifests(&three)?)?;
    stage.wait_all_ready("three after", 3, ALL_BACK)?;
    stage.wait_members("pruned after", 3, stage.case.grace / 2)?;
    let reader = last_reader(stage)?;
    stage.readers.set_node_down(reader.ordinal, true)?;
    // Several times as long as the Deployment waits for an unreachable member.
    stage.write_for(Duration::from_secs(25));
    stage.wait_members("a member still after", 3, Duration::from_secs(1))?;
    stage.readers.set_node_down(reader.ordinal, false)?;
    stage.finish(3)
}

/// The budget allows one eviction of a reader at a time.
pub(super) fn pool_drain(stage: &mut Stage) -> Outcome {
    let (old, begin) = (stage.readers.pods(), Instant::now());
    let [first, second] = old.as_slice() else { return Err(Failure::new("this drill needs two readers")) };
    let evicted = [first, second].map(|pod| stage.readers.evict(pod.ordinal));
    match evicted {
        [Ok(Eviction::Accepted), Ok(Eviction::Refused)] => {}
        other => return Err(Failure::new(format!("evictions: {other:?}"))),
    }
    stage.wait_reader_replaced("the first new after", first, ALL_BACK)?;
    stage.readers.evict(second.ordinal)?;
    stage.wait_reader_replaced("the second new after", second, ALL_BACK)?;
    stage.check_outage(begin, NO_OUTAGE)?;
    stage.finish(3)
}

/// A reader is killed.
pub(super) fn reader_kill(stage: &mut Stage) -> Outcome {
    let (pod, begin) = (last_reader(stage)?, Instant::now());
    stage.readers.delete_pod(pod.ordinal, Delete::Now)?;
    stage.wait_reader_replaced("back after", &pod, ALL_BACK)?;
    stage.check_outage(begin, NO_OUTAGE)?;
    stage.finish(3)
}

/// A reader loses its disk.
pub(super) fn reader_disk_lost(stage: &mut Stage) -> Outcome {
    let (pod, begin) = (last_reader(stage)?, Instant::now());
    stage.readers.lose_disk(pod.ordinal)?;
    stage.wait_reader_replaced("back after", &pod, ALL_BACK)?;
    stage.check_outage(begin, NO_OUTAGE)?;
    stage.finish(3)
}

/// A reader is away for longer than the grace. It is removed as a member, and joins when it returns.
pub(super) fn reader_down_long(stage: &mut Stage) -> Outcome {
    let pod = last_reader(stage)?;
    stage.readers.set_node_down(pod.ordinal, true)?;
    stage.reader_count = 1;
    stage.wait_members("removed after", 3, stage.case.grace + REMOVAL)?;
    stage.readers.set_node_down(pod.ordinal, false)?;
    stage.reader_count = 2;
    stage.wait_readers("back after", ALL_BACK)?;
    stage.finish(3)
}

/// Returns the reader with the highest ordinal.
fn last_reader(stage: &Stage) -> Outcome<Pod> {
    stage.readers.pods().into_iter().max_by_key(|pod| pod.ordinal).ok_or_else(|| Failure::new("there is no reader"))
}

fn scale_readers(stage: &mut Stage, readers: u32) -> Outcome {
    stage.readers.scale(readers)?;
    stage.reader_count = readers;
    stage.wait_readers(&format!("{readers} readers after"), ALL_BACK)
}
