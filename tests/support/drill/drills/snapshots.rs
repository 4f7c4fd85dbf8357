//! Drills in which a node is killed while it handles a snapshot.

use std::sync::Arc;
use std::time::Duration;

use super::backup::run_script;
use crate::drill::cluster::Outcome;
use crate::drill::rqlite;
use crate::drill::stage::Stage;

/// The limit for each step.
const LIMIT: Duration = Duration::from_secs(120);

/// Kills rqlited as soon as it has stored a second full snapshot, which it loads next. Like SIGKILL, SIGABRT lets it finish nothing.
const KILL_WHILE_LOADING: &str = "(until set -- $data/wsnapshots/*[0-9]/data.db && [ $# -gt 1 ]; do :; done; kill -ABRT 1) \
                                  </dev/null >/dev/null 2>&1 &";

/// A follower is killed while it loads the leader's snapshot, and another leader takes over before the snapshot is sent again.
///
/// If the follower keeps its old database, it lacks the rows of that snapshot for good (rqlite#2747).
pub(super) fn killed_while_loading(stage: &mut Stage) -> Outcome {
    let [leader, other, follower] = stage.roles()?;
    let cluster = Arc::clone(&stage.cluster);
    stage.wait_for("first snapshot after", LIMIT, || rqlite::cut_log(&*cluster, follower))?;
    cluster.cut_off(follower, true)?;
    rqlite::add_ballast(&*cluster, leader, 6000)?; // so that loading takes some time
    stage.write_for(Duration::from_secs(3));
    stage.wait_for("log cut after", LIMIT, || rqlite::cut_log(&*cluster, leader))?;
    run_script(&*cluster, follower, KILL_WHILE_LOADING)?;
    cluster.cut_off(follower, false)?;
    let was_killed = || cluster.pods().iter().any(|pod| pod.ordinal == follower && (pod.restarts > 0 || !pod.running));
    stage.wait("killed after", LIMIT, was_killed)?;
    stage.wait_for("new leader after", LIMIT, || rqlite::make_leader(&*cluster, other))?;
    let is_back = || cluster.pods().iter().any(|pod| pod.ordinal == follower && pod.restarts > 0 && pod.ready);
    stage.wait("back after", LIMIT, is_back)?;
    stage.allow_restarts();
    stage.finish(3)
}
