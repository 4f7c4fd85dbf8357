//! Keeps full-text indexes right. SQLite leaves them to triggers or to the application.

use super::diff::{Diff, MISSING};
use super::failure::Outcome;
use super::rehearsal::Rehearsal;
use super::schema::{Table, TableKind, Trigger, has_name};
use super::selection::RowSelection;
use super::workspace::Workspace;
use crate::act::sql::Reach;
use crate::observe::extensions::quoted;

#[derive(Debug, Default)]
pub(super) struct Repairs {
    /// The indexes to build again from their content.
    pub(super) rebuilt: Vec<String>,
    pub(super) warnings: Vec<String>,
}

/// Returns the table of each write, with its trigger.
fn writes(reach: &Reach) -> impl Iterator<Item = (&String, Option<&String>)> {
    let inserts = reach.inserts.iter().map(|(table, trigger)| (table, trigger.as_ref()));
    inserts.chain(reach.changes.iter().map(|change| (&change.table, change.trigger.as_ref())))
}

fn writes_to(reach: &Reach, table: &str) -> bool {
    writes(reach).any(|(other, _)| other.eq_ignore_ascii_case(table))
}

pub(super) fn rebuild(index: &str) -> String {
    format!("INSERT INTO {0} ({0}) VALUES ('rebuild')", quoted(index))
}

/// Returns the full-text tables that a trigger writes to, and that can't be rebuilt from another table.
/// `reach` is what the writes would use with all triggers.
fn filled_by<'w>(workspace: &'w Workspace, trigger: &Trigger, reach: &Reach) -> Vec<&'w Table> {
    let own = writes(reach).filter(|(_, by)| by.is_some_and(|name| *name == trigger.name));
    let names: Vec<_> = own.map(|(table, _)| table).collect();
    let is_filled = |table: &&Table| {
        matches!(table.kind, TableKind::FullText | TableKind::Contentless) && has_name(&names, &table.name)
    };
    workspace.backup.tables.iter().filter(is_filled).collect()
}

/// Returns why the user can't skip a trigger: an index would be wrong without it.
pub(super) fn objections_to_skip(
    workspace: &Workspace,
    selection: &RowSelection,
    trigger: &Trigger,
    reach: &Reach,
) -> Outcome<Vec<String>> {
    let mut objections = Vec::new();
    for index in filled_by(workspace, trigger, reach).into_iter().filter(|index| !selection.has_table(index)) {
        let diff = Diff::new(workspace, index, workspace.present.table(&index.name))?;
        if diff.count(MISSING)? > 0 || !selection.columns.is_empty() {
            let other_way = if index.is_index() { String::new() } else { format!(", or add --table {}", index.name) };
            objections.push(format!(
                "without the trigger {}, the full-text index {} would be wrong. Let that trigger run{other_way}",
                trigger.name, index.name
            ));
        }
    }
    Ok(objections)
}

/// Warns of the indexes that the trigger of a dropped table has changed after the backup. They may have the only copy of newer texts.
pub(super) fn warnings_after_drop(workspace: &Workspace, trigger: &Trigger, reach: &Reach) -> Outcome<Vec<String>> {
    let mut warnings = Vec::new();
    for old in filled_by(workspace, trigger, reach) {
        let Some(new) = workspace.present.table(&old.name) else { continue };
        if Diff::new(workspace, old, Some(new))?.count("1")? + Diff::new(workspace, new, Some(old))?.count("1")? > 0 {
            warnings.push(format!(
                "the full-text index {} stays as it was when {} was dropped, so it doesn't fit the rows of the backup. \
                 Save the newer texts that you need, and fill it again",
                old.name, trigger.table
            ));
        }
    }
    Ok(warnings)
}

/// Finds the indexes that don't fit their content after the rehearsal. `is_resumed` says that an interrupted run may have written
/// to any table.
pub(super) fn find_repairs(
    workspace: &Workspace,
    selection: &RowSelection,
    rehearsal: &Rehearsal,
    reach: &Reach,
    is_resumed: bool,
) -> Repairs {
    let mut repairs = Repairs::default();
    let created = selection.dropped_tables(workspace);
    for index in workspace.present.tables.iter().chain(created.iter().copied()) {
        let TableKind::ExternalIndex { content, is_fts5 } = &index.kind else { continue };
        let is_written = match (workspace.present.table(content), workspace.backup.table(content)) {
            (Some(_), _) => writes_to(reach, content),
            (None, Some(dropped)) if selection.has_table(dropped) => true,
            (None, Some(_)) => continue,
            // The content is a view, which can read any table.
            (None, None) => writes(reach).next().is_some(),
        };
        if !(is_written || is_resumed || selection.has_table(index)) {
            continue;
        }
        let has_trigger = writes_to(reach, &index.name);
        if was_partial(workspace, index, content) {
            repairs.warnings.extend((!has_trigger).then(|| {
                format!(
                    "the full-text index {} has only some rows of {content}, also in the backup. So it isn't rebuilt: \
                     let your application index the rows",
                    index.name
                )
            }));
        } else if !rehearsal.passes(&integrity_check(index, *is_fts5)).unwrap_or(has_trigger) {
            repairs.rebuilt.push(index.name.clone());
        }
    }
    repairs
}

/// Returns the command that compares an index with its content.
fn integrity_check(index: &Table, is_fts5: bool) -> String {
    let (rank, one) = if is_fts5 { (", rank", ", 1") } else { ("", "") };
    format!("INSERT INTO {0} ({0}{rank}) VALUES ('integrity-check'{one})", quoted(&index.name))
}

/// Whether the backup's index leaves rows out, such as private ones. A rebuild would add those.
fn was_partial(workspace: &Workspace, index: &Table, content: &str) -> bool {
    let count = |table: &str| workspace.count(&format!("SELECT count(*) FROM main.{}", quoted(table))).ok();
    count(&format!("{}_docsize", index.name)).zip(count(content)).is_some_and(|(indexed, rows)| indexed < rows)
}
