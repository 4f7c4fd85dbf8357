//! Measures the disks before an operation that needs room on them.

use std::time::Duration;

use rqchart_core::internal::capacity::size_text;

use crate::connect::release::Release;
use crate::connect::rqlite::NodeState;
use crate::error::{Error, Result};
use crate::judge::room;
use crate::observe::gather::Depth;

const MEASURING: Duration = Duration::from_secs(10);
/// The room for what clients write during a copy.
const SPARE_BYTES: u64 = 16 << 20;

impl Release {
    /// Refuses a VACUUM that is measured not to fit. Disks that the user may not measure are no reason for that.
    pub(crate) async fn check_room_for_vacuum(&self) -> Result<()> {
        room::check_vacuum(&Box::pin(self.observe_at(Depth::AllDisks)).await?.seen)
    }

    /// Refuses a copy of the database that is measured not to fit on a pod's volume. A full volume would stop rqlited.
    pub(super) async fn check_room_for_copy(&self, pod: &str, state: &NodeState) -> Result<()> {
        let disk = self.disk(self.container_of(pod), MEASURING).await.unwrap_or_default();
        let needed = state.database_bytes.saturating_add(SPARE_BYTES);
        if disk.is_some_and(|disk| disk.free_bytes < needed) {
            return Err(Error::refused(format!(
                "The other way needs {} on the volume of {pod}. End the long read or the transaction, or enlarge the volumes",
                size_text(needed)
            )));
        }
        Ok(())
    }

    pub(super) async fn check_room_for_recovery(&self, survivor: &str, leader: &str) -> Result<()> {
        let seen = Box::pin(self.observe_at(Depth::AllDisks)).await?.seen;
        let backup = seen.commands.rqchart("backup", "--without-leader -o FILE");
        let other_way = format!("If that isn't possible, save the rows for a new release: {backup}");
        room::check_recovery(&seen, survivor, leader).map_err(|error| error.and(&other_way))
    }
}
