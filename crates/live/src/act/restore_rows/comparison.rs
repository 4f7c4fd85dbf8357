//! Counts what differs in each table between a backup and the running database.

use serde::Serialize;

use super::diff::{CHANGED, Diff, MISSING, column_changes};
use super::failure::Outcome;
use super::journal;
use super::schema::Table;
use super::workspace::Workspace;

/// How the running database differs from a backup.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct BackupComparison {
    /// What messages call the backup.
    pub backup: String,
    /// The tables of both, by name. A full-text index without rows of its own is listed only if one side lacks it.
    pub tables: Vec<TableComparison>,
    /// Sentences about the tables that couldn't be compared, and about an unfinished restore of rows.
    pub warnings: Vec<String>,
}

/// How a table differs from its backup.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct TableComparison {
    /// Its name. This is text from the database, which can contain any character.
    pub name: String,
    /// How many rows only the backup has.
    pub missing: u64,
    /// How many rows have other values than in the backup.
    pub changed: u64,
    /// How many rows only the running database has.
    pub newer: u64,
    /// Whether only the backup has the table.
    pub is_dropped: bool,
    /// Whether only the running database has the table.
    pub is_new: bool,
    /// Whether SQLite gives the keys of deleted rows to new ones. A changed row may then be a lost row and a newer one.
    pub reuses_keys: bool,
    /// How its columns have changed, such as `email is new`. Only the columns of both sides are compared.
    pub column_changes: Vec<String>,
}

pub(super) fn compare(workspace: &Workspace, backup: &str) -> BackupComparison {
    let mut comparison = BackupComparison { backup: backup.to_owned(), tables: Vec::new(), warnings: Vec::new() };
    let added = workspace.present.tables.iter().filter(|table| workspace.backup.table(&table.name).is_none());
    for Table { name, .. } in workspace.backup.tables.iter().chain(added).filter(|it| !it.is_named(journal::NAME)) {
        match compare_table(workspace, name) {
            Ok(table) => comparison.tables.extend(table),
            Err(failure) => comparison.warnings.push(failure.about(name).reason()),
        }
    }
    comparison.tables.sort_by(|one, other| one.name.cmp(&other.name));
    if workspace.present.table(journal::NAME).is_some() {
        comparison.warnings.push(format!(
            "a restore of rows hasn't finished. Run its command again. To give it up, drop the table {}",
            journal::NAME
        ));
    }
    comparison
}

fn compare_table(workspace: &Workspace, name: &str) -> Outcome<Option<TableComparison>> {
    let rows = |table: &Table| {
        if table.is_index() { Ok(0) } else { workspace.count(&format!("SELECT count(*) FROM {}", table.path())) }
    };
    let table = TableComparison { name: name.to_owned(), ..TableComparison::default() };
    Ok(match (workspace.backup.table(name), workspace.present.table(name)) {
        (Some(old), None) => Some(TableComparison { missing: rows(old)?, is_dropped: true, ..table }),
        (None, Some(new)) => Some(TableComparison { newer: rows(new)?, is_new: true, ..table }),
        (Some(old), Some(new)) if !old.is_index() => {
            let diff = Diff::new(workspace, old, Some(new))?;
            let missing = diff.count(MISSING)?;
            Some(TableComparison {
                missing,
                changed: diff.count(CHANGED)?,
                newer: (rows(new)? + missing).saturating_sub(rows(old)?),
                reuses_keys: new.reuses_keys,
                column_changes: column_changes(old, new),
                ..table
            })
        }
        _ => None,
    })
}
