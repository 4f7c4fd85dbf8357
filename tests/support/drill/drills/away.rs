//! Drills in which pods are killed, frozen or unreachable.

use std::sync::Arc;
use std::time::{Duration, Instant};

use crate::drill::cluster::{Cluster, Failure, Outcome, Pod, SetRole};
use crate::drill::rqlite;
use crate::drill::stage::Stage;

/// The limit until a replaced pod is Ready.
const BACK: Duration = Duration::from_secs(60);
/// The limit for an election, and until clients use the new leader.
const ELECTION: Duration = Duration::from_secs(10);
/// The limit until a removed member is a member again after its return.
const MEMBER_AGAIN: Duration = Duration::from_secs(60);
/// The limit for a removal, after the grace. Raft waits 10 s for a node that accepts connections and doesn't answer.
const REMOVAL: Duration = Duration::from_secs(60);

/// A follower is killed. Writes continue, and it returns with all rows.
pub(super) fn follower_kill(stage: &mut Stage) -> Outcome {
    let (follower, begin) = (stage.follower()?, Instant::now());
    stage.kill_and_wait(&follower, BACK)?;
    stage.check_outage(begin, ELECTION)?;
    stage.finish(3)
}

/// The leader is killed. Another pod leads within seconds, and the old leader returns with all rows.
pub(super) fn leader_kill(stage: &mut Stage) -> Outcome {
    let (leader, begin) = (stage.leader()?, Instant::now());
    stage.kill_and_wait(&leader, BACK)?;
    stage.check_outage(begin, ELECTION)?;
    stage.finish(3)
}

/// The leader's node is away for longer than the grace. The leader is removed as a member, and joins when it returns.
pub(super) fn down_long(stage: &mut Stage) -> Outcome {
    let (leader, begin) = (stage.leader()?, Instant::now());
    stage.cluster.set_node_down(leader.ordinal, true)?;
    wait_removed(stage, &leader)?;
    stage.check_outage(begin, ELECTION)?;
    stage.cluster.set_node_down(leader.ordinal, false)?;
    finish_as_member(stage, &leader)
}

/// A follower is frozen for longer than the grace, and then continues.
pub(super) fn frozen(stage: &mut Stage) -> Outcome {
    let (follower, begin) = (stage.follower()?, Instant::now());
    stage.cluster.freeze(follower.ordinal, true)?;
    wait_removed(stage, &follower)?;
    stage.check_outage(begin, ELECTION)?;
    stage.cluster.freeze(follower.ordinal, false)?;
    finish_as_member(stage, &follower)
}

/// The leader loses its network for longer than the grace. Another pod leads, and the old leader follows when the network is back.
pub(super) fn cut_off(stage: &mut Stage) -> Outcome {
    let (leader, begin) = (stage.leader()?, Instant::now());
    stage.cluster.cut_off(leader.ordinal, true)?;
    wait_removed(stage, &leader)?;
    stage.check_outage(begin, ELECTION + Duration::from_secs(10))?;
    stage.cluster.cut_off(leader.ordinal, false)?;
    finish_as_member(stage, &leader)
}

/// Two of three pods are away. No write is acknowledged until they return, and no row is lost.
pub(super) fn two_down(stage: &mut Stage) -> Outcome {
    let pair = [stage.leader()?.ordinal, stage.follower()?.ordinal];
    for ordinal in pair {
        stage.cluster.set_node_down(ordinal, true)?;
    }
    // Writes that were sent before may still be answered.
    stage.write_for(Duration::from_secs(5));
    let alone = Instant::now();
    stage.write_for(Duration::from_secs(15));
    if stage.writer.count_since(alone) > 0 {
        return Err(Failure::new("one of three pods acknowledged rows"));
    }
    for ordinal in pair {
        stage.cluster.set_node_down(ordinal, false)?;
    }
    stage.wait_all_ready("back after", 3, BACK)?;
    stage.finish(3)
}

/// A new pod joins while only one of the pods 0 to 2 is reachable, whichever it is.
pub(super) fn join_rule(stage: &mut Stage) -> Outcome {
    for (up, replicas) in (0..3).zip(6..) {
        let silent: Vec<_> = (0..3).filter(|ordinal| *ordinal != up).collect();
        for ordinal in &silent {
            stage.cluster.cut_off(*ordinal, true)?;
        }
        // `OrderedReady` creates no pod after one that is not Ready. The two silent pods still count as Ready for a moment.
        stage.cluster.scale(replicas)?;
        let (cluster, newest) = (Arc::clone(&stage.cluster), replicas - 1);
        let joined = format!("joined by {up} after");
        let result = stage.wait(&joined, BACK, || is_ready(&*cluster, newest)).map(drop);
        for ordinal in &silent {
            stage.cluster.cut_off(*ordinal, false)?;
        }
        result?;
        stage.wait_all_ready("all Ready after", replicas, BACK)?;
    }
    stage.finish(8)
}

fn is_ready(cluster: &dyn Cluster, ordinal: u32) -> bool {
    cluster.pods().iter().any(|pod| pod.ordinal == ordinal && pod.ready)
}

/// Waits until this pod is no member for any of the others.
fn wait_removed(stage: &mut Stage, pod: &Pod) -> Outcome {
    let (cluster, gone) = (Arc::clone(&stage.cluster), pod.ordinal);
    let others: Vec<_> = (0..stage.case.replicas).filter(|ordinal| *ordinal != gone).collect();
    let removed = |ordinal| {
        let members = rqlite::members(&*cluster, ordinal);
        members.is_ok_and(|all| !all.iter().any(|member| member.pod() == Some((SetRole::Voters, gone))))
    };
    let limit = stage.case.grace + REMOVAL;
    stage.wait("removed after", limit, || others.iter().all(|ordinal| removed(*ordinal))).map(drop)
}

/// Waits until the pod is a member again, and finishes the drill. The kubelet may have restarted its container meanwhile.
fn finish_as_member(stage: &mut Stage, pod: &Pod) -> Outcome {
    let begin = Instant::now();
    stage.wait_members("a member again after", 3, MEMBER_AGAIN)?;
    stage.wait_all_ready("and Ready after", 3, MEMBER_AGAIN.saturating_sub(begin.elapsed()))?;
    stage.allow_restarts();
    stage.allow_a_restart(pod);
    stage.finish(3)
}
