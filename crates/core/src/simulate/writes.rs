//! Clients, which write rows all the time.

use super::log::acknowledge;
use super::world::World;

const ROWS_PER_SECOND: u64 = 20;
/// How many of the last rows may still be on their way to a follower.
const ROWS_IN_FLIGHT: u64 = 2;

impl World<'_> {
    /// Moves the clock, and gives the rows of that time to each leader that can commit them.
    pub(super) fn advance(&mut self, to: u64) {
        let rows_until = |time: u64| time * ROWS_PER_SECOND / 1000;
        let rows = rows_until(to) - rows_until(self.now);
        self.now = to;
        if rows == 0 || self.quiet {
            return;
        }
        for leader in 0..self.pods.len() {
            if !self.accepts_writes(leader) {
                continue;
            }
            let term = self.pods[leader].disk.term;
            for pod in 0..self.pods.len() {
                if pod != leader && self.is_synced_with(pod, leader) {
                    self.pods[pod].disk.log.append(term, rows);
                }
            }
            let entries = self.pods[leader].disk.log.append(term, rows);
            acknowledge(&mut self.acknowledged, entries);
        }
    }

    /// Takes the last rows from followers, before something ends without warning. A leader acknowledges a row when a majority
    /// has it, so the other followers may not have received it yet.
    pub(super) fn interrupt_writes(&mut self) {
        if self.quiet {
            return;
        }
        for leader in 0..self.pods.len() {
            if !self.accepts_writes(leader) {
                continue;
            }
            let members = self.pods[leader].members();
            let mut needed = members.majority().saturating_sub(1);
            let count = self.pods.len();
            let offset = usize::try_from(self.random.below(count as u64)).unwrap_or_default();
            for pod in (0..count).map(|index| (index + offset) % count) {
                if pod == leader || !self.is_synced_with(pod, leader) {
                    continue;
                }
                if needed > 0 && members.voters.contains(pod) {
                    needed -= 1;
                    continue;
                }
                self.pods[pod].disk.log.lose_last(ROWS_IN_FLIGHT);
                self.pods[pod].synced = false;
            }
        }
    }
}
