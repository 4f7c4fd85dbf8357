//! The pragmas that change what later statements do. All clients share a node's connection, so each request sets and resets them.

pub(crate) const FOREIGN_KEYS: &str = "foreign_keys";
/// SQLite turns it off at the end of each transaction.
pub(super) const DEFER_FOREIGN_KEYS: &str = "defer_foreign_keys";
/// These also change the result of a query.
pub(super) const OF_QUERIES: [&str; 2] = ["case_sensitive_like", "reverse_unordered_selects"];
const WRITABLE_SCHEMA: &str = "writable_schema";
pub(super) const RECURSIVE_TRIGGERS: &str = "recursive_triggers";
const OTHERS: [&str; 3] = ["legacy_alter_table", RECURSIVE_TRIGGERS, "ignore_check_constraints"];

/// Returns the flag with a name. All but `foreign_keys` are off in every release.
pub(super) fn find(name: &str) -> Option<&'static str> {
    [FOREIGN_KEYS, DEFER_FOREIGN_KEYS, WRITABLE_SCHEMA]
        .into_iter()
        .chain(OF_QUERIES)
        .chain(OTHERS)
        .find(|it| *it == name)
}

/// Returns the SQL that sets a flag.
pub(super) fn set(flag: &str, is_on: bool) -> String {
    if flag == WRITABLE_SCHEMA && !is_on {
        // A dump writes virtual tables into sqlite_schema. RESET shows them to this connection, and the view to all others.
        return "PRAGMA writable_schema = RESET; CREATE VIEW rqchart_reload AS SELECT 1; DROP VIEW rqchart_reload"
            .to_owned();
    }
    format!("PRAGMA {flag} = {is_on}")
}

/// The flags of a session.
#[derive(Debug, Default)]
pub(super) struct Flags {
    pub(super) release_checks_foreign_keys: bool,
    /// Those that differ from the release's.
    pub(super) changed: Vec<&'static str>,
}

impl Flags {
    pub(super) fn is_on_in_release(&self, flag: &str) -> bool {
        flag == FOREIGN_KEYS && self.release_checks_foreign_keys
    }

    /// Returns those that are on now.
    pub(super) fn turned_on(&self) -> impl Iterator<Item = &'static str> {
        let keys = self.release_checks_foreign_keys != self.changed.contains(&FOREIGN_KEYS);
        self.changed.iter().copied().filter(|flag| *flag != FOREIGN_KEYS).chain(keys.then_some(FOREIGN_KEYS))
    }

    pub(super) fn change(&mut self, flag: &'static str, is_on: bool) {
        self.changed.retain(|other| *other != flag);
        if is_on != self.is_on_in_release(flag) {
            self.changed.push(flag);
        }
    }
}
