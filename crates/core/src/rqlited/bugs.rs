//! Known bugs of rqlite that lose, duplicate or hide rows, backups or change events. docs/rqlite-bugs.md shows this table.
//!
//! It comes from rqlite's issues, from its changelog from 10.2.7 to 10.6.6, and from a draft of the changelog for 10.7.0.

use Remedy::{Chart, User};

use super::{Version, version};

/// A bug of rqlite.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bug {
    /// The number of its issue or pull request in `rqlite/rqlite`.
    pub number: u32,
    /// The first version that has it; `None` if that is unknown. 10.2.7 has it then.
    pub since: Option<Version>,
    /// The first version without it; `None` if no such version is known.
    pub fixed: Option<Version>,
    /// Whom it hits, and what happens.
    pub effect: &'static str,
    /// What helps in a version that has it.
    pub remedy: Remedy,
}

/// What helps against a bug, besides an upgrade.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remedy {
    /// The chart does this.
    Chart(&'static str),
    /// Users must do this.
    User(&'static str),
}

impl Bug {
    /// Finds a bug by its number.
    pub fn find(number: u32) -> Option<&'static Self> {
        BUGS.iter().find(|bug| bug.number == number)
    }

    /// Whether a version may have this bug.
    ///
    /// ```
    /// # use rqchart_core::internal::rqlited::{Bug, Version};
    /// let affects = |tag| Bug::find(2747).unwrap().affects(Version::from_tag(tag).unwrap());
    /// assert!(affects("10.2.7") && !affects("10.3.0") && !affects("9.1.0"));
    /// ```
    pub fn affects(&self, version: Version) -> bool {
        self.since.is_none_or(|since| since <= version) && self.fixed.is_none_or(|fixed| version < fixed)
    }

    const fn since(self, since: Version) -> Self {
        Self { since: Some(since), ..self }
    }
}

/// A bug that a version 10 fixes.
const fn fixed(number: u32, (minor, patch): (u32, u32), effect: &'static str, remedy: Remedy) -> Bug {
    Bug { number, since: None, fixed: Some(version(10, minor, patch)), effect, remedy }
}

/// All known bugs, in the order of their fixes.
#[rustfmt::skip]
pub const BUGS: &[Bug] = &[
    fixed(2747, (3, 0),
        "A node dies while it loads the leader's snapshot. It then lacks the rows of that snapshot, also as the leader.",
        Chart("A node restores its database at its start, unless the file is known to be its newest snapshot."),
    ).since(version(9, 2, 0)),
    fixed(2759, (3, 1),
        "A node fails at the end of loading a snapshot, and the leader changes. The node then applies writes twice.",
        Chart("The node is restarted within seconds, which repairs it unless it has taken a snapshot meanwhile."),
    ),
    fixed(2782, (3, 3),
        "A recovery with `rqlite.foreignKeys` applies the log without foreign keys: deletes don't cascade, and refused rows appear.",
        User("Use `rqchart recover`, which takes a snapshot first, and lists rows without a parent. After another recovery, run `PRAGMA foreign_key_check`."),
    ),
    fixed(2783, (3, 3),
        "Writes with `RETURNING` through `/db/request` don't count as changes, so `backup.automatic` may not upload them.",
        User("Use `backup.scheduled`, too."),
    ),
    fixed(2784, (3, 3),
        "After a crash or an I/O error during a reap, a node can use an incomplete snapshot (numbers 2784 to 2790).",
        User("If a log says `reap failed`, delete that pod and its PVC."),
    ),
    fixed(2792, (3, 3),
        "`/db/request?transaction` skips a statement that can't be prepared, and commits the others.",
        User("Use `/db/execute?transaction`."),
    ),
    fixed(2793, (3, 3),
        "A backup with `fmt=sql` mixes several states of the database. With `tables`, it may not load (2777).",
        User("Take binary backups, as the chart does."),
    ),
    fixed(2791, (3, 4),
        "Change data capture sends the events of a statement that was rolled back.",
        User("Send one statement in each request."),
    ),
    fixed(2794, (3, 5),
        "A forbidden `PRAGMA` passes in another spelling, and can break snapshots.",
        User("Send no `PRAGMA` about the journal or checkpoints."),
    ),
    fixed(2802, (3, 5),
        "A malformed request with `?queue` is accepted, and nothing is written.",
        User("Don't use `?queue` for rows that must not be lost."),
    ),
    fixed(2746, (3, 6),
        "A reap gives a snapshot the name that it has already, after a clock was set back. The node never starts again.",
        User("Delete that pod and its PVC: it gets all rows from the others."),
    ),
    fixed(2809, (3, 6),
        "After a clock was set back, a node takes the older one of two snapshots with the same index for the newer one.",
        User("Let the clocks of Kubernetes nodes slew, not step."),
    ),
    fixed(2825, (3, 7),
        "Anyone who reaches the Raft port can make a node delete the change events in its queue.",
        Chart("The NetworkPolicy lets only the release's own pods reach that port."),
    ),
    fixed(2821, (4, 0),
        "A backup that fails halfway still has the status 200.",
        Chart("`backup.scheduled` restores each backup before it keeps it. Check backups that you download yourself."),
    ),
    fixed(2827, (4, 0),
        "Writes with `?queue` are retried even if they may have succeeded, and can be applied twice.",
        User("Give rows a unique key that the client chooses."),
    ),
    fixed(2829, (4, 0),
        "A node skips a write that fails only there, such as on a full disk or with an I/O error.",
        Chart("A node with a full volume is stopped. After I/O errors, delete that pod and its PVC yourself."),
    ),
    fixed(2834, (5, 0),
        "Reads with `freshness` can be older than that while the leader's log doesn't arrive.",
        User("Use `level=linearizable`."),
    ),
    fixed(2839, (5, 2),
        "Change data capture can lose the events of a request with several statements.",
        User("Send such requests with `?transaction`."),
    ),
    fixed(2841, (5, 2),
        "After rqlited has reopened its connection to SQLite, snapshots may lack changes.",
        User("Nothing is known to prevent it. Keep backups."),
    ),
    fixed(2872, (6, 0),
        "Change data capture can send events again after a change of the leader.",
        User("Let the receiver skip indexes that it has seen."),
    ),
    fixed(2963, (6, 1),
        "Change data capture can't send rows with an infinite number.",
        User("Set `cdc.rowIdsOnly`."),
    ),
    fixed(2964, (6, 1),
        "Change data capture can lose events if its endpoint answers with a redirect.",
        User("Set `cdc.endpoint` to the final URL."),
    ),
    fixed(2965, (6, 1),
        "With `CURRENT_TIMESTAMP`, each node stores its own time, and another one each time that it applies its log.",
        User("Let the client send the time, also instead of a column's default."),
    ),
    fixed(2987, (6, 6),
        "`backup.automatic.file` deletes its backup if it can't store its metadata.",
        User("Set `backup.automatic.timestamp`."),
    ),
    fixed(3000, (7, 0),
        "A follower sends a write to the leader again if no answer comes, so the write can be applied twice.",
        User("Give rows a unique key that the client chooses."),
    ).since(version(10, 0, 0)),
    Bug {
        number: 3027, since: Some(version(10, 4, 0)), fixed: None,
        effect: "Writes with `?queue&wait` are acknowledged but dropped if there is no leader for about a second.",
        remedy: User("Don't use `?queue` for rows that must not be lost."),
    },
];
