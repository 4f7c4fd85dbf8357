//! The statements around the rows: they create tables, skip triggers, and stop a transaction whose plan is out of date.

use super::diff::joined;
use super::literal;
use super::schema::{Table, Trigger, has_name};

/// The reasons for which a guard stops a transaction.
pub(super) const SCHEMA_CHANGED: &str = "a table or a trigger has changed since the comparison";
pub(super) const ROWS_ARRIVED: &str = "some of these rows have arrived since the comparison";

/// Rows that refer to each other in a circle have no right order. SQLite resets this when the transaction ends.
pub(super) const DEFER_FOREIGN_KEYS: &str = "PRAGMA defer_foreign_keys = ON";

#[derive(Debug, Default)]
pub(super) struct Frame {
    /// The first transaction begins with these.
    pub(super) setup: Vec<String>,
    /// Each transaction has these before its rows.
    pub(super) opening: Vec<String>,
    /// Each transaction has these after its rows.
    pub(super) closing: Vec<String>,
    /// The last transaction ends with these.
    pub(super) finish: Vec<String>,
    /// What the first of several transactions writes into the journal.
    pub(super) notes: Vec<String>,
}

/// Returns a statement that fails unless a condition holds. Only a trigger can RAISE, so it uses the error for a bad JSON path.
pub(super) fn guard(condition: &str, reason: &str) -> String {
    format!("SELECT json_extract('{{}}', iif({condition}, '$', '{reason}'))")
}

impl Frame {
    /// Keeps AUTOINCREMENT from giving out the ids up to one.
    pub(super) fn raise_sequence(&mut self, table: &Table, id: i64) {
        let name = literal::text(&table.name);
        self.setup.push(format!(
            "INSERT INTO sqlite_sequence SELECT {name}, 0 WHERE NOT EXISTS (SELECT 1 FROM sqlite_sequence WHERE name = {name})"
        ));
        self.setup.push(format!("UPDATE sqlite_sequence SET seq = {id} WHERE name = {name} AND seq < {id}"));
    }

    /// Lets each transaction fail unless some tables, and the tables of the skipped triggers, have the triggers that were planned with.
    pub(super) fn guard_schema(&mut self, tables: &[&Table], triggers: &[&Trigger], skipped: &[&Trigger]) {
        let table_names: Vec<_> = tables.iter().map(|table| table.name.as_str()).collect();
        let watched: Vec<_> = table_names.iter().copied().chain(skipped.iter().map(|it| it.table.as_str())).collect();
        let triggers = triggers.iter().filter(|trigger| has_name(&watched, &trigger.table)).map(|it| &it.definition);
        let definitions: Vec<_> = tables.iter().map(|table| &table.definition).chain(triggers).collect();
        let [table_names, watched] = [table_names, watched].map(|names| joined(names, ", ", literal::text));
        let is_unchanged = format!(
            "(SELECT count(*) = {0} AND total(sql IN ({1})) = {0} FROM sqlite_master WHERE type = 'table' AND name IN ({table_names}) \
             OR type = 'trigger' AND tbl_name COLLATE NOCASE IN ({watched}))",
            definitions.len(),
            joined(&definitions, ", ", |definition| literal::text(definition)),
        );
        self.opening.push(guard(&is_unchanged, SCHEMA_CHANGED));
    }

    /// Drops some triggers inside of each transaction, so that no write of a client misses them.
    pub(super) fn skip_triggers(&mut self, triggers: &[&Trigger], skipped: &[&Trigger]) {
        self.opening.extend(skipped.iter().map(|trigger| trigger.removal()));
        // The triggers of a table run in an order that depends on their age. So the younger ones are created again, too.
        let mut tables = Vec::new();
        for trigger in triggers {
            if skipped.contains(trigger) {
                tables.push(&trigger.table);
            } else if has_name(&tables, &trigger.table) {
                self.closing.push(trigger.removal());
            } else {
                continue;
            }
            self.closing.push(trigger.definition.clone());
        }
    }
}
