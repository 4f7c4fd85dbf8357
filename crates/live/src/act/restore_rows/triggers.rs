//! Asks SQLite which triggers a write runs, and what they write.

use rqchart_core::internal::sql::{Hazard, tokens};

use super::diff::joined;
use super::schema::{Table, Trigger};
use super::workspace::Workspace;
use crate::act::sql::{FOREIGN_KEYS, Mirror, Reach, random_hazards};
use crate::error::Result;
use crate::observe::extensions::quoted;

/// The schema of the running database, with the tables that return.
pub(super) struct Triggers<'w> {
    mirror: Mirror,
    /// In the order of their creation.
    pub(super) all: Vec<&'w Trigger>,
}

/// Returns a statement that runs the triggers for an INSERT of some columns.
pub(super) fn sample_insert(table: &Table, columns: &[&str]) -> String {
    let values = vec!["NULL"; columns.len()].join(", ");
    format!("INSERT INTO {} ({}) VALUES ({values})", quoted(&table.name), joined(columns, ", ", |it| quoted(it)))
}

/// Returns a statement that runs the triggers for an UPDATE of some columns.
pub(super) fn sample_update(table: &Table, columns: &[&str]) -> String {
    format!("UPDATE {} SET {}", quoted(&table.name), joined(columns, ", ", |it| format!("{} = NULL", quoted(it))))
}

impl<'w> Triggers<'w> {
    pub(super) fn new(workspace: &'w Workspace, created: &[&'w Table], checks_foreign_keys: bool) -> Result<Self> {
        let mirror = Mirror::new(&workspace.present.definitions)?;
        if checks_foreign_keys {
            mirror.turn_on(FOREIGN_KEYS);
        }
        let mut all: Vec<_> = workspace.present.triggers.iter().collect();
        for table in created {
            workspace.backup.definitions_of(table).for_each(|definition| mirror.follow(definition));
            all.extend(workspace.backup.triggers_of(table));
        }
        Ok(Self { mirror, all })
    }

    /// Returns what some writes use.
    pub(super) fn reach(&self, writes: &[String]) -> Reach {
        let mut all = Reach::default();
        for write in writes {
            let Reach { programs, inserts, changes } = self.mirror.reach(write, &Vec::from_iter(tokens(write)));
            all.programs.extend(programs);
            all.inserts.extend(inserts);
            all.changes.extend(changes);
        }
        all
    }

    /// Returns the random defaults and triggers that some writes use.
    pub(super) fn random_hazards(&self, writes: &[String]) -> Vec<Hazard> {
        let mut hazards = Vec::new();
        for write in writes {
            let mut used = random_hazards(write, &self.reach(std::slice::from_ref(write)), &self.mirror);
            used.retain(|hazard| !hazards.contains(hazard));
            hazards.extend(used);
        }
        hazards
    }

    /// Leaves a trigger out of all later answers.
    pub(super) fn skip(&self, trigger: &Trigger) {
        self.mirror.follow(&trigger.removal());
    }

    /// Returns the columns of `target` that the schema itself changes after a mistake in `source`, such as a counter, a time or
    /// a reference. A change of them doesn't mean that a client has written.
    pub(super) fn maintained_columns(&self, source: &Table, target: &Table) -> Vec<String> {
        let columns: Vec<_> = source.columns.iter().map(|column| column.name.as_str()).collect();
        let mistakes = [format!("DELETE FROM {} WHERE 1", quoted(&source.name)), sample_update(source, &columns)];
        let changes = self.reach(&mistakes).changes.into_iter();
        let by_triggers =
            changes.filter(|it| it.trigger.is_some() && target.is_named(&it.table)).filter_map(|it| it.column);
        let unlinking = target.foreign_keys.iter().filter(|key| key.on_delete.unlinks() || key.on_update.unlinks());
        by_triggers.chain(unlinking.flat_map(|key| key.columns.clone())).collect()
    }
}
