//! The drill for a snapshot whose load fails after the database was replaced (rqlite#2759): no row may be written twice.

use std::fs;
use std::sync::Arc;
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::json;

use super::cluster::{Cluster as _, Failure, Outcome};
use super::manifests::{Case, Formation};
use super::netns::Netns;
use super::rqlite;
use super::stage::{Stage, until};
use super::variant::Variant;

/// The limit for each step.
const LIMIT: Duration = Duration::from_secs(120);

/// Lets a follower fail to load the leader's snapshot. Then another leader sends it the same rows again, from its log.
///
/// # Errors
/// When a pod doesn't come back, or has a row twice.
pub fn run(cluster: &Arc<Netns>, formation: Formation) -> Outcome {
    let mut stage = Stage::open(Case::new(formation, Variant::Plain), Duration::ZERO, cluster.clone())?;
    let (cluster, [leader, other, follower]) = (&**cluster, stage.roles()?);
    rqlite::add_ballast(cluster, leader, 1)?;
    sleep(Duration::from_secs(1));
    cluster.cut_off(follower, true)?;
    // Requests that are on their way still arrive when the network is back. These are too many for that.
    for _ in 0..200 {
        rqlite::execute(cluster, leader, &json!(["UPDATE ballast SET total = total + 1"]))?;
    }
    rqlite::execute(cluster, leader, &json!(["CREATE TABLE large AS SELECT zeroblob(25000000)"]))?;
    stage.wait_for("log cut after", LIMIT, || rqlite::cut_log(cluster, leader))?;
    cluster.cut_off(follower, false)?;

    // rqlited lists its snapshots after it has replaced the database. A folder without metadata makes that fail, as a reap does.
    let (data, deadline) = (cluster.volume(follower)?.join("data"), Instant::now() + LIMIT);
    let is_scratch = |file: fs::DirEntry| file.file_name().to_string_lossy().starts_with("rqlite-restore-");
    while !fs::read_dir(&data)?.flatten().any(is_scratch) && Instant::now() < deadline {
        sleep(Duration::from_micros(200));
    }
    let broken = data.join("wsnapshots/0-0-0");
    fs::create_dir(&broken)?;
    let has_failed = || cluster.logs().iter().any(|log| log.text.contains("snapshot index post restore"));
    stage.wait("failed after", LIMIT, has_failed)?;
    stage.wait_for("new leader after", LIMIT, || rqlite::make_leader(cluster, other))?;
    sleep(Duration::from_millis(500)); // the old leader may still be sending the snapshot again, which must fail, too
    fs::remove_dir(broken)?;

    stage.write_for(Duration::from_secs(10));
    stage.wait_all_ready("back after", 3, LIMIT)?;
    stage.allow_restarts();
    stage.finish(3)?;
    until("each update once", Duration::from_secs(5), || {
        let rows = rqlite::query(cluster, follower, "level=none", "SELECT total FROM ballast")?;
        if rows == [json!([200])] { Ok(()) } else { Err(Failure::new(format!("200 updates gave {rows:?}"))) }
    })
}
