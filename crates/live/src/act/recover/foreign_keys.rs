//! Works around rqlite's bug 2782: a recovery applies the log without foreign keys, so deletes don't cascade, and refused rows appear.

use rqchart::internal::views::items;

use crate::connect::release::Release;
use crate::connect::rqlite::NodeState;
use crate::error::Result;
use crate::judge::change::ids::FOREIGN_KEYS_IGNORED;
use crate::judge::recovery::ignores_foreign_keys;
use crate::observe::gather::LiveObservation;

const VIOLATIONS: &str = r#"SELECT count(*), "table", parent FROM pragma_foreign_key_check GROUP BY 2, 3"#;

impl Release {
    /// Lets the survivor take a snapshot, so that no write is left to apply. Fails if some are, unless that is allowed.
    pub(super) async fn snapshot_with_foreign_keys(&self, survivor: &str) -> Result<()> {
        let current = self.options.retry(|| self.observe()).await?;
        if !current.seen.states().any(|(pod, state)| pod.name == survivor && ignores_foreign_keys(pod, state)) {
            return Ok(());
        }
        let node = current.node(survivor)?;
        _ = self.take_snapshot(node, 0).await; // the state shows the result
        let entries = entries_to_apply(&self.options.retry(|| node.state()).await?);
        if entries == 0 {
            return Ok(());
        }
        let risk = format!(
            "the log of {survivor} goes on after its snapshot (entries: {entries}), and this rqlite recovers them without foreign \
             keys. Deletes don't cascade then, and rows that were refused appear. Such rows are listed afterwards"
        );
        self.options.accept_risk(FOREIGN_KEYS_IGNORED, &risk)
    }

    /// Warns of the rows without a parent after a recovery.
    pub(super) async fn report_foreign_keys(&self, current: &LiveObservation) {
        if !current.seen.leader().is_some_and(|(pod, state)| ignores_foreign_keys(pod, state)) {
            return;
        }
        let list = self.commands().rqchart("shell", "-c 'PRAGMA foreign_key_check'");
        match async { current.leader()?.0.connect().await?.query(VIOLATIONS).await }.await {
            Ok(rows) if rows.is_null() => {}
            Ok(rows) => {
                let lines: Vec<_> = items(&rows)
                    .map(|row| format!("\n  {} in {}, without a parent in {}", row[0], row[1], row[2]))
                    .collect();
                self.options.warn(&format!(
                    "foreign_key_check finds these rows:{}\nDelete them, or give them a parent. This lists each: {list}",
                    lines.concat()
                ));
            }
            Err(error) => {
                self.options.warn(&format!("the foreign keys weren't checked: {}. Run {list}", error.reason()));
            }
        }
    }
}

/// Raft's own entries don't count if the node has passed them on, because then it knows that they are no writes.
fn entries_to_apply(state: &NodeState) -> u64 {
    let last = if state.applied_index < state.last_entry.1 { state.last_entry.1 } else { state.database_index };
    last.saturating_sub(state.snapshot_index)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_entries_that_may_be_writes_count() {
        for (snapshot_index, database_index, applied_index, expected) in
            [(9, 9, 9, 0), (7, 7, 9, 0), (7, 8, 9, 1), (7, 7, 7, 2)]
        {
            let state =
                NodeState { snapshot_index, database_index, applied_index, last_entry: (2, 9), ..NodeState::default() };
            assert_eq!(entries_to_apply(&state), expected, "{state:?}");
        }
    }
}
