//! Measures the disks before an operation that needs room on them.

use crate::connect::release::Release;
use crate::error::Result;
use crate::judge::room;
use crate::observe::gather::Depth;

impl Release {
    /// Refuses a VACUUM that is measured not to fit. Disks that the user may not measure are no reason for that.
    pub(crate) async fn check_room_for_vacuum(&self) -> Result<()> {
        room::check_vacuum(&Box::pin(self.observe_at(Depth::AllDisks)).await?.seen)
    }

    pub(super) async fn check_room_for_writes(&self, bytes: u64) -> Result<()> {
        room::check_writes(&Box::pin(self.observe_at(Depth::AllDisks)).await?.seen, bytes)
    }

    pub(super) async fn check_room_for_recovery(&self, survivor: &str, leader: &str) -> Result<()> {
        let seen = Box::pin(self.observe_at(Depth::AllDisks)).await?.seen;
        let backup = seen.commands.rqchart("backup", "--without-leader -o FILE");
        let other_way = format!("If that isn't possible, save the rows for a new release: {backup}");
        room::check_recovery(&seen, survivor, leader).map_err(|error| error.and(&other_way))
    }
}
