//! Checks after the rehearsal that triggers and foreign keys have harmed neither the returning rows nor newer ones.

use std::collections::{BTreeMap, BTreeSet};

use super::choice::Insertion;
use super::diff::{CHANGED, Diff, MISSING, RowId};
use super::failure::{Outcome, Problems};
use super::report::rows;
use super::schema::{Schema, Table, TableKind};
use super::scope::Scope;
use super::workspace::{Workspace, any_differs};
use super::writer::Update;
use crate::act::sql::Reach;

pub(super) struct SideEffects<'a, 'w> {
    pub(super) workspace: &'w Workspace,
    pub(super) scope: &'a Scope<'w>,
    /// The download after the rehearsal.
    pub(super) rehearsed: &'a Schema,
    /// What the writes use.
    pub(super) reach: &'a Reach,
    pub(super) running_triggers: &'a [String],
}

impl SideEffects<'_, '_> {
    pub(super) fn check(&self, insertions: &[Insertion], updates: &[Update<'_>]) -> Outcome<()> {
        let mut problems = Problems::default();
        for (table, diff) in &self.scope.diffs {
            let inserted = insertions.iter().filter(|it| it.table == *table).map(|it| it.row).collect();
            let mut written = BTreeMap::<_, BTreeSet<_>>::from([(same_typed_columns(diff), inserted)]);
            for update in updates.iter().filter(|it| it.table == *table) {
                written.entry(update.columns.clone()).or_default().insert(update.row);
            }
            let count = self.count_altered(diff, &written)?;
            if count > 0 {
                let advice = self.advice(diff.old);
                problems.add(format!(
                    "{} of {} wouldn't have the values of the backup. {advice}",
                    rows(count),
                    diff.old.name
                ));
            }
        }
        for table in self.workspace.present.tables.iter().filter(|table| self.may_harm(table)) {
            let count = self.count_harmed(table).map_err(|failure| failure.about(&table.name))?;
            if count > 0 {
                let (rows, advice) = (rows(count), self.advice(table));
                problems.add(format!(
                    "{rows} of {} that clients wrote after the backup would be changed or deleted. {advice}",
                    table.name
                ));
            }
        }
        problems.check()
    }

    /// Counts the written rows that differ from the backup in their written columns.
    fn count_altered(&self, diff: &Diff<'_>, written: &BTreeMap<Vec<&str>, BTreeSet<RowId>>) -> Outcome<u64> {
        if written.values().all(BTreeSet::is_empty) {
            return Ok(0);
        }
        let after = Diff::new(self.workspace, diff.old, self.rehearsed.table(&diff.old.name))?;
        let mut count = 0;
        for (columns, rows) in written {
            count += after.ids_in(diff, &format!("{MISSING} OR {}", any_differs(columns)))?.intersection(rows).count();
        }
        Ok(count as u64)
    }

    /// ON UPDATE CASCADE does no harm: a newer child keeps its parent.
    fn may_harm(&self, table: &Table) -> bool {
        let unlinks = table.foreign_keys.iter().any(|key| key.on_update.unlinks());
        let mut changes = self.reach.changes.iter().filter(|change| table.is_named(&change.table));
        table.kind == TableKind::Plain && changes.any(|change| change.trigger.is_some() || unlinks)
    }

    /// Counts the newer rows that the rehearsal has changed or deleted, and the changed rows that it has deleted.
    /// A trigger may update a changed row, as for a counter.
    fn count_harmed(&self, table: &Table) -> Outcome<u64> {
        let since_backup = Diff::new(self.workspace, table, self.workspace.backup.table(&table.name))?;
        let effect = Diff::new(self.workspace, table, self.rehearsed.table(&table.name))?;
        let deleted = effect.ids_in(&since_backup, MISSING)?.len();
        let updated = effect.ids_in(&since_backup, CHANGED)?.intersection(&since_backup.ids(MISSING)?).count();
        Ok((deleted + updated) as u64)
    }

    fn advice(&self, table: &Table) -> String {
        let changes = self.reach.changes.iter().filter(|change| table.is_named(&change.table));
        let mut triggers: BTreeSet<_> = changes.filter_map(|change| change.trigger.as_deref()).collect();
        // A trigger can also end a write with RAISE(IGNORE).
        if triggers.is_empty() {
            triggers.extend(self.running_triggers.iter().map(String::as_str));
        }
        if triggers.is_empty() {
            return "ON UPDATE of its foreign key does that. Leave their parents out with --where".to_owned();
        }
        format!("Leave out the trigger that does that with --skip-trigger: {}", Vec::from_iter(triggers).join(", "))
    }
}

/// A column with another type converts its values.
fn same_typed_columns<'w>(diff: &Diff<'w>) -> Vec<&'w str> {
    let type_in = |table: &Table, column: &str| table.column(column).map(|it| it.declared_type.to_ascii_lowercase());
    diff.columns.iter().copied().filter(|column| type_in(diff.old, column) == type_in(diff.target(), column)).collect()
}
