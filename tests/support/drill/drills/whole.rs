//! Drills that affect all pods.

use std::time::{Duration, Instant};

use crate::drill::cluster::{Delete, Failure, Outcome};
use crate::drill::rqlite;
use crate::drill::stage::Stage;

/// The limit until all pods are Ready again.
const ALL_BACK: Duration = Duration::from_secs(120);
/// The limit for a pause of writes: one election.
const ELECTION: Duration = Duration::from_secs(10);

/// A power cut stops all pods at once, and they start again at once.
pub(super) fn power_cut(stage: &mut Stage) -> Outcome {
    let begin = Instant::now();
    stage.cluster.power_off()?;
    stage.cluster.power_on()?;
    stage.wait_all_ready("back after", 3, ALL_BACK)?;
    stage.allow_restarts();
    stage.check_outage(begin, Duration::from_secs(60))?;
    stage.finish(3)
}

/// The release is scaled to zero and back.
pub(super) fn whole_restart(stage: &mut Stage) -> Outcome {
    stage.cluster.scale(0)?;
    stage.wait_all_ready("stopped after", 0, ALL_BACK)?;
    stage.cluster.scale(3)?;
    stage.wait_all_ready("back after", 3, ALL_BACK)?;
    stage.finish(3)
}

/// All pods are replaced one after the other, while rows are written.
pub(super) fn rolling_restart(stage: &mut Stage) -> Outcome {
    let (old, begin) = (stage.cluster.pods(), Instant::now());
    stage.cluster.rolling_restart()?;
    for pod in old.iter().rev() {
        stage.wait_replaced(&format!("pod {} new after", pod.ordinal), pod, ALL_BACK)?;
    }
    stage.check_outage(begin, ELECTION)?;
    stage.finish(3)
}

/// A deleted pod answers for as long as Services may still send to it.
pub(super) fn graceful_stop(stage: &mut Stage) -> Outcome {
    let (pod, begin) = (stage.follower()?, Instant::now());
    stage.cluster.delete_pod(pod.ordinal, Delete::Gracefully)?;
    loop {
        let answer = rqlite::row_ids(&*stage.cluster, pod.ordinal);
        if begin.elapsed() > Duration::from_millis(2500) {
            break;
        }
        answer.map_err(|failure| failure.context(format!("{:.1?} after the deletion", begin.elapsed())))?;
        stage.write_for(Duration::from_millis(20));
    }
    stage.wait_replaced("back after", &pod, ALL_BACK)?;
    stage.finish(3)
}

/// All nodes are drained. The budget allows an eviction only while the others keep the quorum.
pub(super) fn drain(stage: &mut Stage) -> Outcome {
    let (old, begin) = (stage.cluster.pods(), Instant::now());
    stage.observer.count_in_service();
    stage.evict_all(ALL_BACK)?;
    for pod in &old {
        stage.wait_replaced(&format!("pod {} new after", pod.ordinal), pod, ALL_BACK)?;
    }
    let (quorum, fewest) = (old.len() / 2 + 1, stage.observer.seen().fewest_in_service);
    if fewest.is_none_or(|fewest| fewest < quorum) {
        return Err(Failure::new(format!("at one time only {fewest:?} of {} pods were in service", old.len())));
    }
    stage.check_outage(begin, ELECTION)?;
    stage.finish(3)
}
