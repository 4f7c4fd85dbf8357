//! Kills a node at a moment at which it handles a snapshot. The files in its data folder show that moment.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

use rqchart_tests::drill::cluster::Delete;
use rqchart_tests::drill::netns::Netns;
use rqchart_tests::drill::stage::{Stage, until};
use rqchart_tests::drill::{Cluster, Failure, Outcome, rqlite};
use serde_json::json;

/// How long a moment may take to come.
const LIMIT: Duration = Duration::from_secs(45);

/// What a node does with a snapshot when it is killed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Moment {
    /// It moves its WAL into the database file.
    Take,
    /// It has marked the database file as clean, and stores the snapshot next.
    Mark,
    /// It is the leader, and sends one to a follower.
    Send,
    Receive,
    /// It replaces its database by one that it has received.
    Load,
    /// It merges its snapshots.
    Reap,
}

impl Moment {
    pub const ALL: [Self; 6] = [Self::Take, Self::Mark, Self::Send, Self::Receive, Self::Load, Self::Reap];

    /// Kills a node at this moment, and changes the leader. Returns false if the moment didn't come.
    pub fn kill(self, cluster: &Netns, stage: &Stage, pod: u32) -> Outcome<bool> {
        let leader = stage.leader()?.ordinal;
        let travels = matches!(self, Self::Send | Self::Receive | Self::Load);
        let watched = if travels && pod == leader { (pod + 1) % 3 } else { pod };
        if travels {
            cluster.cut_off(watched, true)?;
            // Clients hardly write while they wait for the pod that is cut off. If the leader changes, the moment may not come.
            let insert = json!([format!("INSERT INTO {} DEFAULT VALUES", rqlite::TABLE)]);
            let _ = (0..50).try_for_each(|_| rqlite::execute(cluster, leader, &insert));
            let _ = until("cutting the log", Duration::from_secs(10), || rqlite::cut_log(cluster, leader));
            cluster.cut_off(watched, false)?;
        }
        let victim = if self == Self::Send { leader } else { watched };
        if !cluster.kill_when(victim, LIMIT, self.condition(cluster.volume(watched)?.join("data")))? {
            return Ok(false);
        }
        // A new pod has no back-off.
        cluster.delete_pod(victim, Delete::Now)?;
        // The old leader would send its snapshot again, which hides what the kill has left.
        let successor = (0..3).find(|other| ![leader, watched].contains(other));
        let successor = successor.ok_or_else(|| Failure::new("the soak needs three pods"))?;
        until("changing the leader", Duration::from_secs(120), || rqlite::make_leader(cluster, successor))?;
        Ok(true)
    }

    /// Returns a function that tells whether the moment has come, for the node with this data folder.
    fn condition(self, data: PathBuf) -> impl Fn() -> bool {
        let (snapshots, mark) = (data.join("wsnapshots"), data.join("clean_snapshot"));
        let first_mark = fs::read(&mark).ok();
        move || match self {
            Self::Take => files(&data.join("wal-staging")).next().is_some(),
            Self::Mark => fs::read(&mark).ok() != first_mark,
            Self::Send | Self::Receive => files(&snapshots).any(|folder| {
                folder.extension().is_some_and(|end| end == "tmp")
                    && fs::metadata(folder.join("data.db")).is_ok_and(|file| file.len() > 50 << 20)
            }),
            Self::Load => files(&data).any(|file| file.to_string_lossy().contains("/rqlite-restore-")),
            Self::Reap => snapshots.join("REAP_PLAN").exists(),
        }
    }
}

fn files(folder: &Path) -> impl Iterator<Item = PathBuf> {
    fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}
