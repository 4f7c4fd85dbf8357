//! Compares the tables that a selection can affect: its own, their descendants, and the parents of both.

use std::collections::{BTreeMap, BTreeSet};

use super::diff::Diff;
use super::failure::Outcome;
use super::journal::{self, Journal};
use super::schema::{Action, ForeignKey, Table, has_name};
use super::selection::RowSelection;
use super::workspace::Workspace;

/// Tables are known by their position in the backup's schema.
pub(super) struct Scope<'w> {
    workspace: &'w Workspace,
    pub(super) diffs: BTreeMap<usize, Diff<'w>>,
    /// The tables that have a diff only because others refer to them.
    pub(super) only_parents: BTreeSet<usize>,
}

impl<'w> Scope<'w> {
    pub(super) fn new(workspace: &'w Workspace, selection: &RowSelection, journal: &Journal) -> Outcome<Self> {
        let mut scope = Self { workspace, diffs: BTreeMap::new(), only_parents: BTreeSet::new() };
        let was_interrupted = |table: &Table| has_name(&journal.parent_tables, &table.name);
        let mut pending =
            scope.positions(|table| !table.is_index() && (selection.has_table(table) || was_interrupted(table)));
        let mut written = BTreeSet::new();
        while let Some(position) = pending.pop() {
            let diff = scope.add(position)?;
            if !written.contains(&position) && was_interrupted(diff.old) {
                journal::add_parents(diff)?;
            }
            if diff.count("1")? > 0 && written.insert(position) {
                for child in scope.children(position, |key| key.on_delete != Action::None || key.on_update.unlinks()) {
                    scope.add_child(child, position)?;
                    pending.push(child);
                }
            }
        }
        for position in &written {
            for child in scope.children(*position, |_| true) {
                // Its rows are only counted for a hint.
                _ = scope.add(child);
            }
        }
        let keys = written.iter().flat_map(|position| &workspace.backup.tables[*position].foreign_keys);
        for parent in keys.filter_map(|key| workspace.backup.position(&key.parent)) {
            if !scope.diffs.contains_key(&parent) {
                scope.add(parent)?;
                scope.only_parents.insert(parent);
            }
        }
        Ok(scope)
    }

    fn add(&mut self, position: usize) -> Outcome<&Diff<'w>> {
        if !self.diffs.contains_key(&position) {
            let old = &self.workspace.backup.tables[position];
            let diff = Diff::new(self.workspace, old, self.workspace.present.table(&old.name));
            self.diffs.insert(position, diff.map_err(|failure| failure.about(&old.name))?);
        }
        Ok(&self.diffs[&position])
    }

    fn add_child(&mut self, child: usize, parent: usize) -> Outcome<()> {
        self.add(child)?;
        let (child, parent) = (&self.diffs[&child], &self.diffs[&parent]);
        for key in child.old.foreign_keys.iter().filter(|key| parent.old.is_named(&key.parent)) {
            if key.on_delete == Action::Cascade && child.target().key.is_empty() {
                child.separate_children(key, parent)?;
            }
        }
        Ok(())
    }

    fn positions(&self, is_wanted: impl Fn(&Table) -> bool) -> Vec<usize> {
        let tables = self.workspace.backup.tables.iter().enumerate();
        tables.filter(|(_, table)| is_wanted(table)).map(|(position, _)| position).collect()
    }

    /// Returns the tables that refer to a parent with a certain kind of foreign key. No foreign key has dropped a table.
    fn children(&self, parent: usize, is_wanted: impl Fn(&ForeignKey) -> bool) -> Vec<usize> {
        let parent = &self.workspace.backup.tables[parent];
        self.positions(|table| {
            let refers = table.foreign_keys.iter().any(|key| parent.is_named(&key.parent) && is_wanted(key));
            refers && self.workspace.present.table(&table.name).is_some()
        })
    }
}
