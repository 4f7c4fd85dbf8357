//! Sets the wall clock of a pod. This needs an rqlited that was built with `clock/go-build.sh`.

use std::time::{Duration, UNIX_EPOCH};

use rqchart_tests::drill::stage::until;
use rqchart_tests::drill::{Cluster, Failure, Outcome, rqlite};

/// Makes the clock wrong by some seconds until the pod is replaced, and waits until rqlited reports that time.
pub fn set_offset(cluster: &dyn Cluster, pod: u32, seconds: i64) -> Outcome {
    until("the new time", Duration::from_secs(20), || {
        cluster.exec(pod, &["sh", "-c", &format!("printf %s {seconds}s >/tmp/clock-offset")])?;
        let now = UNIX_EPOCH.elapsed().map_err(Failure::new)?.as_secs().cast_signed();
        let offset = rqlite::unix_time(cluster, pod)? - now;
        if offset.abs_diff(seconds) <= 2 { Ok(()) } else { Err(Failure::new(format!("the offset is {offset} s"))) }
    })
}

/// Returns whether the clock of this rqlited can be set.
pub fn is_settable(cluster: &dyn Cluster) -> bool {
    set_offset(cluster, 0, 10).and_then(|()| set_offset(cluster, 0, 0)).is_ok()
}
