//! Warns of a node that takes no snapshots, because a download of its backup has stalled.

use super::{Problem, ProblemKind};
use crate::observe::observation::{Observation, SeenPod};

/// The time that any backup may take.
const LEAST_SECONDS: u64 = 60;
/// A slower download counts as stalled.
const BYTES_PER_SECOND: u64 = 1_000_000;

pub(super) fn blocked(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let state = pod.state.as_ref()?;
    let seconds = state.backup_time?.as_secs();
    if seconds <= LEAST_SECONDS + state.database_bytes / BYTES_PER_SECOND {
        return None;
    }
    let name = &pod.name;
    let message = format!(
        "a download of a backup has held the snapshot lock of {name} for {seconds} s. Until it ends, that pod takes no \
         snapshot and no other backup, and its Raft log grows"
    );
    let kill = seen.commands.kubectl(&format!("exec {name}"));
    let container = &seen.set_of(pod).container;
    let restart =
        seen.commands.rqchart("apply", &format!("--reuse-values --set revision=at-{}", seen.time.as_second()));
    let next = format!(
        "unless that download is only slow, stop its client. This stops one that rqchart has left in the pod: \
         {kill} -c {container} -- killall nc\n\
         If you can't find the client, restart the pods: {restart}"
    );
    Some(Problem::warning(ProblemKind::SnapshotsBlocked, message, next))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::rqlite::NodeState;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn a_larger_database_may_hold_the_lock_for_longer() {
        for (owner, seconds, megabytes, expected) in [
            (json!("backup"), 59_u64, 0, false),
            (json!("backup"), 61, 0, true),
            (json!("backup"), 500, 1000, false),
            (json!("backup"), 1100, 1000, true),
            (json!(null), 1100, 0, false),
        ] {
            let lock = json!({ "owner": owner, "duration": seconds * 1_000_000_000 });
            let status = json!({ "store": { "raft": {}, "snapshot_cas": lock } });
            let parsed = NodeState::parse(status.to_string().as_bytes()).unwrap();
            let seen = healthy(3, 0).with_state(&[1], |state| {
                state.backup_time = parsed.backup_time;
                state.database_bytes = megabytes * 1_000_000;
            });
            assert_eq!(blocked(&seen, &seen.pods[1]).is_some(), expected, "{owner} {seconds}");
        }
    }
}
