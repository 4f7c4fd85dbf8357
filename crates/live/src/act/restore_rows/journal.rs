//! The table in which a run with several transactions notes what a second run must know.
//!
//! A parent that has returned looks like one that was never lost, and the missing children of such a parent stay deleted. So each
//! transaction notes its parents, and the last one drops the table. It is in the database, so it commits with the rows.

use super::diff::{Diff, joined, names};
use super::literal;
use super::schema::{Table, all_rows};
use super::workspace::Workspace;
use crate::observe::extensions::quoted;

pub(super) const NAME: &str = "rqchart_unfinished_restore";
/// The mark of a table that the run has created. No mark of a row has such letters.
const CREATED: &str = "created";

/// What an interrupted run has noted.
#[derive(Debug, Default)]
pub(super) struct Journal {
    pub(super) exists: bool,
    /// The tables with parents that have returned.
    pub(super) parent_tables: Vec<String>,
    pub(super) created_tables: Vec<String>,
}

impl Journal {
    pub(super) fn read(workspace: &Workspace) -> rusqlite::Result<Self> {
        if workspace.present.table(NAME).is_none() {
            return Ok(Self::default());
        }
        let tables = |operator: &str| {
            let query = format!("SELECT DISTINCT name FROM present.{NAME} WHERE mark {operator} '{CREATED}'");
            all_rows(&workspace.connection, &query, [], |row| row.get(0))
        };
        Ok(Self { exists: true, parent_tables: tables("!=")?, created_tables: tables("=")? })
    }
}

/// Adds the parents that the journal has to the diff of their table.
pub(super) fn add_parents(diff: &Diff<'_>) -> rusqlite::Result<()> {
    let name = literal::text(&diff.old.name);
    diff.add_returned(&format!("{} IN (SELECT mark FROM present.{NAME} WHERE name = {name})", mark(diff.old)))
}

/// Returns the expression for the text that stands for the row `old`.
pub(super) fn mark(table: &Table) -> String {
    joined(names(&table.identity()), " || ' ' || ", |column| format!("hex(old.{})", quoted(column)))
}

pub(super) fn create() -> String {
    format!("CREATE TABLE IF NOT EXISTS {NAME} (name TEXT, mark TEXT, PRIMARY KEY (name, mark)) WITHOUT ROWID")
}

pub(super) fn remove() -> String {
    format!("DROP TABLE IF EXISTS {NAME}")
}

pub(super) fn note_created(table: &Table) -> String {
    note(table, [CREATED])
}

/// Returns the statement that notes some marks.
pub(super) fn note<'a>(table: &Table, marks: impl IntoIterator<Item = &'a str>) -> String {
    let rows = joined(marks, ", ", |mark| format!("('{mark}')"));
    format!("INSERT OR IGNORE INTO {NAME} SELECT {}, column1 FROM (VALUES {rows})", literal::text(&table.name))
}
