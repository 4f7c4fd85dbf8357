//! Drills in which pods lose their disks.

use std::sync::Arc;
use std::time::{Duration, Instant};

use serde_json::json;

use crate::drill::cluster::{Cluster, Failure, Outcome, Pod};
use crate::drill::manifests::{Case, manifests};
use crate::drill::stage::Stage;

/// The limit until all pods are Ready again.
const ALL_BACK: Duration = Duration::from_secs(120);

/// Pod 0 loses its disk while the others run.
pub(super) fn pvc_lost_0(stage: &mut Stage) -> Outcome {
    let pod = stage.pod(0)?;
    stage.cluster.lose_disk(0)?;
    stage.wait_replaced("back after", &pod, ALL_BACK)?;
    stage.finish(3)
}

/// Pod 0 loses its disk while no pod runs. It may have been the leader.
pub(super) fn pvc_lost_0_cold(stage: &mut Stage) -> Outcome {
    stage.cluster.scale(0)?;
    stage.wait_all_ready("stopped after", 0, ALL_BACK)?;
    stage.cluster.lose_disk(0)?;
    stage.cluster.scale(3)?;
    stage.wait_all_ready("back after", 3, ALL_BACK)?;
    stage.finish(3)
}

/// One pod lags behind, the power fails, and a disk with the last rows is lost: first the leader's, then the other follower's.
///
/// The lagging pod and the empty one are two of three. If the empty one voted, they would elect the lagging one, and the rows that only
/// the third pod has would be lost.
pub(super) fn lagging_and_empty(stage: &mut Stage) -> Outcome {
    for leaders_disk in [true, false] {
        let [leader, other, lagging] = stage.roles()?;
        stage.cluster.freeze(lagging, true)?;
        stage.write_for(Duration::from_secs(4));
        stage.cluster.power_off()?;
        stage.cluster.lose_disk(if leaders_disk { leader } else { other })?;
        stage.cluster.power_on()?;
        stage.wait_all_ready("back after", 3, ALL_BACK)?;
    }
    stage.allow_restarts();
    stage.finish(3)
}

/// As in [`lagging_and_empty`], but the leader doesn't answer while the empty pod asks whether it may join.
///
/// Only the leader has the last rows. They are lost if the empty pod takes a missing answer for a yes.
pub(super) fn disk_lost_leader_silent(stage: &mut Stage) -> Outcome {
    let [leader, other, lagging] = stage.roles()?;
    stage.cluster.freeze(lagging, true)?;
    stage.write_for(Duration::from_secs(4));
    stage.cluster.lose_disk(other)?;
    stage.cluster.freeze(leader, true)?;
    stage.cluster.freeze(lagging, false)?;
    // Longer than the scripts wait for an answer.
    stage.write_for(Duration::from_secs(25));
    stage.cluster.freeze(leader, false)?;
    stage.wait_all_ready("back after", 3, ALL_BACK)?;
    // Three liveness probes can fail in that time. The kubelet then restarts the leader, which runs and is Ready for some more seconds.
    stage.write_for(Duration::from_secs(15));
    stage.wait_all_ready("still Ready after", 3, ALL_BACK)?;
    stage.allow_restarts();
    stage.finish(3)
}

/// Two of three disks are lost. There is no leader until an operator chooses the remaining pod for a recovery.
pub(super) fn two_disks_lost(stage: &mut Stage) -> Outcome {
    // Ordinal 0 led first; let one of the others be the one that is left.
    let first = stage.leader()?;
    stage.kill_and_wait(&first, ALL_BACK)?;
    let survivor = stage.leader()?;
    stage.cluster.power_off()?;
    for ordinal in (0..3).filter(|ordinal| *ordinal != survivor.ordinal) {
        stage.cluster.lose_disk(ordinal)?;
    }
    stage.cluster.power_on()?;
    check_no_leader(stage, 3, Duration::from_secs(30))?;
    stage.observer.allow_one_voter();
    recover_by_values(stage, &survivor)?;
    stage.wait_all_ready("back after the recovery", 3, ALL_BACK)?;
    // The recovery is still in the values. When all pods restart, it must not happen again.
    stage.cluster.power_off()?;
    stage.cluster.power_on()?;
    stage.wait_all_ready("back after a power cut", 3, ALL_BACK)?;
    stage.allow_restarts();
    stage.finish(3)
}

/// The pods 0 to 2 of five voters lose their disks. They must not start a second cluster, because the others still have the rows. With
/// `OrderedReady`, the others don't even exist when the first three start.
pub(super) fn founders_disks_lost(stage: &mut Stage) -> Outcome {
    // No writes while they stop, so that both remaining pods have all rows.
    stage.load.pause(true);
    stage.write_for(Duration::from_secs(2));
    stage.cluster.scale(0)?;
    stage.wait_all_ready("stopped after", 0, ALL_BACK)?;
    for ordinal in 0..3 {
        stage.cluster.lose_disk(ordinal)?;
    }
    stage.load.pause(false);
    stage.cluster.scale(5)?;
    check_no_leader(stage, 5, Duration::from_secs(30))?;
    stage.observer.allow_one_voter();
    let survivor = stage.pod(3)?;
    recover_by_hand(stage, &survivor)?;
    stage.wait_all_ready("back after the recovery", 5, ALL_BACK)?;
    stage.allow_restarts();
    stage.finish(5)
}

/// Checks that there is no leader, no Ready pod and no acknowledged write for some time.
fn check_no_leader(stage: &mut Stage, replicas: usize, time: Duration) -> Outcome {
    let begin = Instant::now();
    // With `OrderedReady`, a pod is Ready without a leader until the next one is created.
    let cluster = Arc::clone(&stage.cluster);
    let waiting = || {
        let pods = cluster.pods();
        pods.len() == replicas && pods.iter().all(|pod| pod.running && !pod.ready)
    };
    stage.wait("all there and none Ready after", ALL_BACK, waiting)?;
    stage.write_for(time);
    let led = stage.observer.seen().leader_seen.iter().any(|moment| *moment > begin);
    let ready = stage.cluster.pods().iter().filter(|pod| pod.ready).count();
    let written = stage.writer.count_since(begin);
    if led || ready > 0 || written > 0 {
        let text =
            format!("without a majority of the disks: led {led}, {ready} pods Ready, {written} rows acknowledged");
        return Err(Failure::new(text));
    }
    Ok(())
}

/// Recovers as an operator does: sets the survivor in the values, applies them, and restarts its pod.
fn recover_by_values(stage: &mut Stage, survivor: &Pod) -> Outcome {
    if stage.case.is_hand_written() {
        return recover_by_hand(stage, survivor);
    }
    stage.cluster.apply(&manifests(&Case { survivor: Some(survivor.ordinal), ..stage.case })?)?;
    let pod = stage.pod(survivor.ordinal)?;
    stage.kill_and_wait(&pod, ALL_BACK)
}

/// Recovers without values: writes `raft/peers.json` with the survivor as the only member, and restarts its pod.
fn recover_by_hand(stage: &mut Stage, survivor: &Pod) -> Outcome {
    let ordinal = survivor.ordinal;
    make_only_member(&*stage.cluster, ordinal)?;
    stage.report.add(format!("peers.json written by hand for pod {ordinal}"));
    let pod = stage.pod(ordinal)?;
    stage.kill_and_wait(&pod, ALL_BACK)
}

/// Writes `raft/peers.json` with this pod as the only member.
pub(super) fn make_only_member(cluster: &dyn Cluster, ordinal: u32) -> Outcome {
    let name = cluster.exec(ordinal, &["sh", "-c", r"grep -o -m 1 $(hostname)'\.[^[:space:]]*' /etc/hosts"])?;
    let id = cluster.exec(ordinal, &["hostname"])?;
    let peers = json!([{"id": id.trim(), "address": format!("{}:4002", name.trim()), "non_voter": false}]);
    // The volume may be mounted anywhere. The folder `raft` is beside `raft.db`.
    let script = format!(
        "for m in $(cut -d' ' -f2 /proc/mounts); do find $m -xdev -maxdepth 3 -name raft.db 2>/dev/null; done | \
         while read -r db; do d=${{db%/*}}; mkdir -p $d/raft; echo '{peers}' >$d/raft/peers.json; echo $d; break; done"
    );
    let folder = cluster.exec(ordinal, &["sh", "-c", &script])?;
    if folder.trim().is_empty() { Err(Failure::new(format!("pod {ordinal} has no raft.db"))) } else { Ok(()) }
}
