//! Which rows the user asks for, and the mistakes in that.

use std::collections::BTreeSet;

use rqchart_core::internal::diagnostic::closest;
use rusqlite::config::DbConfig;

use super::diff::{Diff, RowId};
use super::failure::{Outcome, Problems};
use super::schema::{Table, TableKind, Trigger, has_name};
use super::workspace::Workspace;
use crate::observe::extensions::{message_of, quoted};

/// Which rows of a backup to bring back.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct RowSelection {
    /// The tables whose missing rows return.
    pub tables: Vec<String>,
    /// A condition in SQL, such as `customer = 7`. It selects among the backup's rows of each table.
    pub condition: Option<String>,
    /// The columns that get their old values in the selected rows that exist. Each must be in one of the tables.
    pub columns: Vec<String>,
    /// The triggers that don't run for these writes. They still run for those of clients.
    pub skipped_triggers: Vec<String>,
}

impl RowSelection {
    /// Selects all missing rows of a table.
    pub fn table(name: &str) -> Self {
        Self { tables: vec![name.to_owned()], ..Self::default() }
    }

    /// Fails with all mistakes.
    pub(super) fn check(&self, workspace: &Workspace) -> Outcome<()> {
        let mut problems = Problems::default();
        if self.tables.is_empty() {
            problems.add("no table is selected".to_owned());
        }
        let mut tables = Vec::new();
        for name in &self.tables {
            match find_table(workspace, name) {
                Ok(table) => tables.push(table),
                Err(message) => problems.add(message),
            }
        }
        for table in &tables {
            if let Err(error) = self.prepare_query(workspace, table, "1") {
                let hint =
                    if tables.len() > 1 { ". It applies to each --table, so use one run for each table" } else { "" };
                problems.add(format!("--where doesn't work for {}: {}{hint}", table.name, message_of(&error)));
            }
        }
        if tables.len() == self.tables.len() {
            problems.extend(self.columns.iter().filter_map(|name| column_mistake(workspace, &tables, name)));
        }
        let triggers = workspace.present.triggers.iter().chain(&workspace.backup.triggers);
        let triggers: Vec<_> = triggers.map(|trigger| trigger.name.as_str()).collect();
        for name in self.skipped_triggers.iter().filter(|name| !has_name(&triggers, name)) {
            problems.add(format!("there is no trigger {name}{}", suggest(name, triggers.iter().copied())));
        }
        problems.check()
    }

    pub(super) fn has_table(&self, table: &Table) -> bool {
        has_name(&self.tables, &table.name)
    }

    /// Returns the selected tables that the running database lacks.
    pub(super) fn dropped_tables<'w>(&self, workspace: &'w Workspace) -> Vec<&'w Table> {
        let selected = workspace.backup.tables.iter().filter(|table| self.has_table(table));
        selected.filter(|table| workspace.present.table(&table.name).is_none()).collect()
    }

    pub(super) fn skips(&self, trigger: &Trigger) -> bool {
        has_name(&self.skipped_triggers, &trigger.name)
    }

    /// Returns the columns to set back in a table.
    pub(super) fn columns_of<'w>(&self, diff: &Diff<'w>) -> Vec<&'w str> {
        if self.has_table(diff.old) { diff.columns_among(&self.columns) } else { Vec::new() }
    }

    /// Returns the rows of a diff that meet the condition. `None` if no row of the backup does.
    pub(super) fn rows_of(&self, workspace: &Workspace, diff: &Diff<'_>) -> rusqlite::Result<Option<BTreeSet<RowId>>> {
        if self.condition.is_none() {
            return diff.ids("1").map(Some);
        }
        let mut query = self.prepare_query(workspace, diff.old, &diff.id_of(&quoted(&diff.old.name)))?;
        let mut selected = None;
        for id in query.query_map([], |row| row.get::<_, Option<RowId>>(0))? {
            selected.get_or_insert_with(BTreeSet::new).extend(id?);
        }
        Ok(selected)
    }

    fn prepare_query<'w>(
        &self,
        workspace: &'w Workspace,
        table: &Table,
        result: &str,
    ) -> rusqlite::Result<rusqlite::Statement<'w>> {
        // Otherwise SQLite takes a misspelt column in double quotes for a text.
        workspace.connection.set_db_config(DbConfig::SQLITE_DBCONFIG_DQS_DML, false)?;
        let condition = self.condition.as_deref().unwrap_or("1");
        let query =
            workspace.connection.prepare(&format!("SELECT {result} FROM {} WHERE ({condition}\n)", table.path()));
        workspace.connection.set_db_config(DbConfig::SQLITE_DBCONFIG_DQS_DML, true)?;
        query
    }
}

fn suggest<'a>(name: &str, names: impl Iterator<Item = &'a str>) -> String {
    closest(name, names).map_or_default(|other| format!(". Did you mean {other}?"))
}

fn find_table<'w>(workspace: &'w Workspace, name: &str) -> Result<&'w Table, String> {
    let Some(table) = workspace.backup.table(name) else {
        let hint = match workspace.present.table(name) {
            Some(_) => ". The table is newer than this backup".to_owned(),
            None => suggest(name, workspace.backup.tables.iter().map(|table| table.name.as_str())),
        };
        return Err(format!("the backup has no table {name}{hint}"));
    };
    match &table.kind {
        TableKind::Unreadable(reason) => Err(format!("the table {name} can't be compared: {reason}")),
        TableKind::Contentless => {
            Err(format!("the full-text index {name} stores no texts, so only your application can fill it again"))
        }
        _ => Ok(table),
    }
}

fn column_mistake(workspace: &Workspace, tables: &[&Table], name: &str) -> Option<String> {
    let owners: Vec<_> = tables.iter().filter(|table| table.column(name).is_some()).collect();
    if owners.is_empty() && tables.iter().any(|table| has_name(&table.generated_columns, name)) {
        return Some(format!("the column {name} is generated. Name the columns that it is computed from"));
    }
    if owners.is_empty() {
        let columns = tables.iter().flat_map(|table| &table.columns).map(|column| column.name.as_str());
        return Some(format!("no selected table of the backup has a column {name}{}", suggest(name, columns)));
    }
    if let Some(table) = owners.iter().find(|table| table.is_in_key(name)) {
        return Some(format!(
            "the column {name} is in the primary key of {}. A row with another key counts as missing, and returns without --column. \
             Then delete its copy with the wrong key",
            table.name
        ));
    }
    let mut present = owners.iter().filter_map(|table| workspace.present.table(&table.name));
    let table = present.find(|table| table.column(name).is_none())?;
    Some(format!(
        "{} no longer has the column {name}. Add it with ALTER TABLE in rqchart shell, and run this again",
        table.name
    ))
}
