//! What a restore of rows will do, for people and programs.

use std::collections::BTreeMap;
use std::io;

use rqchart_core::internal::manual::MANUAL;
use serde::Serialize;

use super::choice::{Candidate, Hold, Work};
use super::schema::Schema;
use super::script::Script;
use super::statements::Statements;
use crate::error::{Error, Result};
use crate::judge::change::ids::REUSED_KEYS;

/// How many rows a sample has.
pub(super) const SAMPLE_ROWS: usize = 5;

/// The rehearsed statements that bring rows back. Nothing has changed yet.
///
/// The names and samples are text from the database, which can contain any character.
#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct RowRestore {
    /// What messages call the backup.
    pub backup: String,
    /// The selected tables, and those whose rows return because of a foreign key.
    pub tables: Vec<TableRestore>,
    /// The rows that belong to the selection, and don't return.
    pub left_out: Vec<LeftOutRows>,
    /// The triggers that run for these writes, if their conditions hold.
    pub triggers: Vec<String>,
    /// The triggers that would run, but are left out. That includes those of a table that returns.
    pub skipped_triggers: Vec<String>,
    /// The full-text indexes that are built again from their content.
    pub rebuilt_indexes: Vec<String>,
    /// What else to know, in sentences.
    pub warnings: Vec<String>,
    /// The number of its transactions. It is 0 if there is nothing to write.
    pub transactions: usize,
    /// The size of all transactions.
    pub bytes: u64,
    #[serde(skip)]
    pub(super) script: Script,
}

/// What returns in one table.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TableRestore {
    /// Its name.
    pub name: String,
    /// Whether the selection names it. Otherwise a foreign key has deleted or unlinked its rows.
    pub is_selected: bool,
    /// Whether the table itself returns, with its indexes, triggers and sequence.
    pub is_created: bool,
    /// How many missing rows return.
    pub inserted: u64,
    /// How many rows get old values back.
    pub updated: u64,
    /// The first rows of both kinds, with shortened values.
    pub sample: Vec<String>,
}

/// Some rows of a table that don't return.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct LeftOutRows {
    /// The name of their table.
    pub table: String,
    /// How many there are.
    pub rows: u64,
    /// Why they are left out, and what to do.
    pub reason: String,
    /// The first of them, with shortened values.
    pub sample: Vec<String>,
}

impl RowRestore {
    /// Returns the same writes as a script for `rqchart shell -f`. Each item is a statement, with a semicolon and a line break.
    ///
    /// An item is an error if the temporary file with the statements can't be read.
    pub fn sql(&self) -> impl Iterator<Item = Result<String>> {
        (0..self.script.parts()).flat_map(|part| {
            let statements = self.script.texts(part);
            let all = [Ok("BEGIN".to_owned())].into_iter().chain(statements).chain([Ok("COMMIT".to_owned())]);
            all.map(|text| text.map(with_semicolon).map_err(unreadable))
        })
    }
}

fn unreadable(error: io::Error) -> Error {
    Error::cannot("read the temporary file with the statements", error)
}

/// The definition of an index can end with a comment.
fn with_semicolon(statement: String) -> String {
    let may_end_in_comment =
        statement.starts_with("CREATE") && statement.lines().last().is_some_and(|it| it.contains("--"));
    statement + if may_end_in_comment { "\n;\n" } else { ";\n" }
}

/// Returns `1 row` or `2 rows`.
pub(super) fn rows(count: u64) -> String {
    format!("{count} row{}", if count == 1 { "" } else { "s" })
}

/// Groups the rows that are left out by their table and reason.
pub(super) fn left_out(
    held: &[(Candidate, Hold)],
    backup: &Schema,
    statements: &mut BTreeMap<usize, Statements<'_, '_>>,
) -> rusqlite::Result<Vec<LeftOutRows>> {
    let mut groups = BTreeMap::<_, Vec<&Candidate>>::new();
    for (candidate, hold) in held {
        groups.entry((candidate.table, *hold)).or_default().push(candidate);
    }
    let mut all = Vec::new();
    for ((table, hold), candidates) in groups {
        let statements = statements.get_mut(&table).expect("each table of the scope has statements");
        let columns = statements.diff.columns.clone();
        let sample = candidates.iter().take(SAMPLE_ROWS).map(|candidate| match candidate.work {
            Work::Insert if hold != Hold::KeyTaken => statements.show_row(candidate.row),
            _ => statements.show_change(candidate.row, &columns),
        });
        let name = &backup.tables[table].name;
        all.push(LeftOutRows {
            table: name.clone(),
            rows: candidates.len() as u64,
            reason: reason(hold, name, backup),
            sample: sample.collect::<rusqlite::Result<_>>()?,
        });
    }
    Ok(all)
}

fn reason(hold: Hold, table: &str, backup: &Schema) -> String {
    match hold {
        Hold::KeyTaken => format!(
            "A row with another parent has the key now. If that is a newer row, give the lost one a free key: {MANUAL}/backups.md#edit-the-backup"
        ),
        Hold::MayBeNewer => format!(
            "Other columns have changed too, so a newer row may have taken the key. If it is the same row, add --allow {REUSED_KEYS}"
        ),
        Hold::ChangedParent(parent) => format!(
            "The parent in {} has changed, so a newer row may have taken its key. If it is the same row, add --allow {REUSED_KEYS}",
            backup.tables[parent].name
        ),
        Hold::MissingParent(parent) => format!(
            "The parent in {0} is missing, and doesn't return. To bring it back too, select it with --table {0} and --where",
            backup.tables[parent].name
        ),
        Hold::Orphan(parent) => format!(
            "Even the backup lacks the parent in {}, and the release enforces foreign keys. Correct that: {MANUAL}/backups.md#edit-the-backup",
            backup.tables[parent].name
        ),
        Hold::NotSelected => {
            format!(
                "The parent returns, but no foreign key has deleted the child. To bring it back too, select it with --table {table}"
            )
        }
    }
}
