//! The drill for full volumes: no pod may lack a row afterwards.

use std::sync::Arc;
use std::time::Duration;

use super::cluster::Outcome;
use super::manifests::{Case, Formation};
use super::netns::Netns;
use super::stage::Stage;
use super::variant::Variant;

/// Fills the volume of a follower, then that of the leader, then all, and gives the space back each time.
///
/// # Errors
/// When a pod doesn't come back, or lacks acknowledged rows.
pub fn run(cluster: &Arc<Netns>, formation: Formation) -> Outcome {
    let mut stage = Stage::open(Case::new(formation, Variant::Plain), Duration::ZERO, cluster.clone())?;
    for pods in [vec![stage.follower()?.ordinal], vec![stage.leader()?.ordinal], vec![0, 1, 2]] {
        pods.iter().try_for_each(|pod| cluster.set_disk_full(*pod, true))?;
        stage.write_for(Duration::from_secs(5));
        pods.iter().try_for_each(|pod| cluster.set_disk_full(*pod, false))?;
        stage.wait_all_ready("Ready after", 3, Duration::from_secs(120))?;
    }
    stage.allow_restarts();
    stage.finish(3)
}
