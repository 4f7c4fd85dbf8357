//! Reads from the log of pod 0 what `init.sh` has done with the SQL for the first start.

use crate::connect::release::Release;
use crate::connect::rqlite::{Node, NodeState};
use crate::error::Result;
use crate::observe::exits::quote;

/// What pod 0 logs when it has got the rows of `initSql` or of `restore`.
const FIRST_ROWS: [&str; 2] = ["init.sh: the SQL has run", "start.sh: node auto-restored successfully"];

/// The private rqlited of `draft.sh` wins the first election of its log, which has this term. The real one begins a later term.
const PRIVATE_TERM: u64 = 2;

/// The log of pod 0 since its container has started. Empty if it can't be read.
pub(crate) struct InitLog(String);

impl Release {
    pub(crate) async fn init_log(&self) -> InitLog {
        let pod = format!("{}-0", self.voters().name);
        InitLog(self.api.end_of_log(self.container_of(&pod)).await.unwrap_or_default())
    }

    /// Returns whether a node has only the rows of `initSql` or `restore`. `None` if the log doesn't show that the SQL has run,
    /// unless `restore` explains the rows.
    pub(crate) async fn has_only_initial_rows(&self, node: &Node, state: &NodeState) -> Result<Option<bool>> {
        match self.init_log().await.has_only_first_rows(state) {
            None | Some(false) if state.is_leader && node.has_only_restored_rows().await? => Ok(Some(true)),
            answer => Ok(answer),
        }
    }
}

impl InitLog {
    pub(crate) fn new(log: String) -> Self {
        Self(log)
    }

    /// Returns why the last attempt to load the backup of `restore` has failed.
    pub(crate) fn restore_failure(&self) -> Option<String> {
        // With the scripts of earlier versions, rqlited itself exits.
        let last = self.0.lines().last().filter(|line| {
            line.contains(" failed to ") && line.contains("auto-restore") && !line.contains("continuing")
        });
        self.since_decision().find_map(|line| line.strip_prefix("start.sh: restore failed: ")).or(last).map(quote)
    }

    /// Returns the long transfer that `start.sh` has begun and not ended, as the end of a sentence that begins with "it is".
    pub(crate) fn transfer(&self) -> Option<String> {
        let last = self.0.lines().next_back()?.strip_prefix("start.sh: ")?;
        match (last.strip_prefix("restore: loading "), last.starts_with("keeping ")) {
            (Some(size), _) => Some(format!("loading the backup of restore, which has {size}")),
            (_, true) => Some("copying the earlier upload of backup.automatic to another name".to_owned()),
            _ => (last == "restore: downloading the backup").then(|| "downloading the backup of restore".to_owned()),
        }
    }

    /// Returns the lines after the decision of `start.sh`, or all if it has made none. The last comes first.
    fn since_decision(&self) -> impl Iterator<Item = &str> {
        self.0.lines().rev().take_while(|line| !["start.sh: bootstrap", "start.sh: join"].contains(line))
    }

    /// Returns why the last attempt to run the SQL has failed. `start.sh` prints its decision when the SQL has run, or is no longer wanted.
    pub(crate) fn failure(&self) -> Option<String> {
        Some(self.since_decision().find_map(|line| line.strip_prefix("init.sh: failed: "))?.chars().take(300).collect())
    }

    /// Returns the warnings of the last attempt.
    pub(crate) fn warnings(&self) -> impl Iterator<Item = &str> {
        let last = self.0.rsplit("init.sh: failed: ").next().unwrap_or_default();
        last.lines().filter_map(|line| {
            line.strip_prefix("init.sh: warning: ").or_else(|| line.strip_prefix("start.sh: warning: "))
        })
    }

    /// Returns whether a node has only its first rows: nothing was written or restored since. `None` if the log doesn't show such rows.
    fn has_only_first_rows(&self, node: &NodeState) -> Option<bool> {
        let has_run = self.0.lines().any(|line| FIRST_ROWS.contains(&line));
        has_run.then_some(node.snapshot_term == PRIVATE_TERM && node.write_index <= node.snapshot_index)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_failure_counts_until_the_pod_goes_on() {
        let log = "init.sh: warning: w\ninit.sh: failed: a\ninit.sh: running the SQL\ninit.sh: failed: b\ninit.sh: warning: x\n";
        assert_eq!(InitLog(log.to_owned()).failure().as_deref(), Some("b"));
        let log = InitLog(format!("{log}start.sh: bootstrap\n"));
        assert_eq!((log.failure(), log.warnings().collect()), (None, vec!["x"]));
    }

    #[test]
    fn a_transfer_lasts_until_the_next_line() {
        let transfer = |log: &str| InitLog(log.replace('>', "start.sh: ")).transfer().unwrap_or_default();
        assert!(transfer(">no data here\n>restore: downloading the backup\n").starts_with("downloading"));
        assert!(transfer(">restore: downloading the backup\n>restore: loading 9 MiB\n").ends_with("9 MiB"));
        assert_eq!(transfer(">restore: loading 9 MiB\n>node auto-restored successfully\n"), "");
    }

    #[test]
    fn a_write_or_a_later_snapshot_ends_the_first_rows() {
        let node = |snapshot_term, write_index| NodeState {
            snapshot_term,
            snapshot_index: 4,
            write_index,
            ..NodeState::default()
        };
        let log = InitLog("init.sh: the SQL has run\n".to_owned());
        let nodes = [node(2, 4), node(2, 7), node(3, 4)];
        assert_eq!(nodes.map(|node| log.has_only_first_rows(&node)), [true, false, false].map(Some));
        assert_eq!(InitLog(String::new()).has_only_first_rows(&node(2, 4)), None);
    }
}
