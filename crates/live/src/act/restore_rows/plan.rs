//! Leads from a selection to rehearsed statements.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::sql::{Volatile, summarize};

use super::candidates::{Found, Search};
use super::choice::{Candidate, Choice, Work, choose};
use super::diff::{Diff, column_changes};
use super::failure::{Outcome, Problems};
use super::frame::{DEFER_FOREIGN_KEYS, Frame, ROWS_ARRIVED, guard};
use super::full_text;
use super::journal::{self, Journal};
use super::rehearsal::Rehearsal;
use super::report::{self, RowRestore, SAMPLE_ROWS, TableRestore, rows};
use super::schema::{Table, Trigger, has_name};
use super::scope::Scope;
use super::script::{Spool, statement_bytes};
use super::selection::RowSelection;
use super::side_effects::SideEffects;
use super::statements::Statements;
use super::triggers::{Triggers, sample_insert, sample_update};
use super::workspace::Workspace;
use super::writer::{Update, Writer};
use crate::act::sql::Reach;
use crate::judge::change::ids::{CHANGED_COLUMNS, RANDOM_VALUES, REUSED_KEYS};
use crate::observe::extensions::quoted;
use crate::options::Options;

/// What the plan must know besides the two files.
pub(super) struct Rules {
    pub(super) checks_foreign_keys: bool,
    pub(super) largest_transaction: u64,
    /// It says which risks the user accepts.
    pub(super) options: Options,
}

/// The rows that return.
struct Plan<'a, 'w> {
    workspace: &'w Workspace,
    selection: &'a RowSelection,
    rules: &'a Rules,
    journal: &'a Journal,
    scope: &'a Scope<'w>,
    /// The tables that return.
    created: &'a [&'w Table],
    choice: &'a Choice,
    updates: Vec<Update<'w>>,
}

/// The triggers that the writes would run.
struct Effects<'w> {
    running: Vec<String>,
    skipped: Vec<&'w Trigger>,
    /// What the writes use without the skipped triggers.
    reach: Reach,
}

impl Rules {
    /// Returns the message as a warning if its risk is accepted. Otherwise it becomes a problem.
    fn weigh(&self, id: &'static str, message: String, advice: &str, problems: &mut Problems) -> Option<String> {
        if self.options.allows(id) {
            return Some(message);
        }
        problems.add_obstacle(id, format!("{message}\n{advice}"));
        None
    }
}

/// Plans a restore. It writes to the WAL of `present`.
pub(super) fn plan(
    name: &str,
    backup: &Path,
    present: &Path,
    selection: &RowSelection,
    rules: &Rules,
) -> Outcome<RowRestore> {
    let mut rehearsal = Rehearsal::open(present, rules.checks_foreign_keys)?;
    let workspace = &Workspace::open(backup, present)?;
    selection.check(workspace)?;
    let journal = &Journal::read(workspace)?;
    let created = &selection.dropped_tables(workspace);
    let triggers = &Triggers::new(workspace, created, rules.checks_foreign_keys)?;
    let scope = &Scope::new(workspace, selection, journal)?;
    let checks_foreign_keys = rules.checks_foreign_keys;
    let allows_reused_keys = rules.options.allows(REUSED_KEYS);
    let found = Search { workspace, scope, selection, triggers, checks_foreign_keys, allows_reused_keys }.run()?;
    let choice = &choose(&found.candidates);
    let updates = merge_updates(&choice.updates, scope, selection);
    let plan = Plan { workspace, selection, rules, journal, scope, created, choice, updates };
    let mut warnings = plan.warnings(found);
    let effects = plan.judge(triggers, &mut warnings)?;

    let statements = scope.diffs.iter().map(|(table, diff)| Ok((*table, Statements::new(workspace, diff)?)));
    let mut writer = Writer {
        statements: statements.collect::<rusqlite::Result<_>>()?,
        rehearsal: &mut rehearsal,
        spool: Spool::new()?,
        statement_bytes: statement_bytes(rules.largest_transaction),
        rejected: BTreeMap::new(),
    };
    let mut frame = plan.frame(&mut writer, triggers, &effects.skipped)?;
    plan.rehearse(&mut writer, &frame, &effects.running)?;
    warnings.extend(plan.check_side_effects(writer.rehearsal, present, &effects)?);
    let repairs = full_text::find_repairs(workspace, selection, writer.rehearsal, &effects.reach, journal.exists);
    frame.finish.extend(repairs.rebuilt.iter().map(|index| full_text::rebuild(index)));
    frame.finish.extend(journal.exists.then(journal::remove));
    warnings.extend(repairs.warnings);

    let tables = plan.tables(&mut writer)?;
    let left_out = report::left_out(&choice.left_out, &workspace.backup, &mut writer.statements)?;
    let script = writer.spool.finish(frame, rules.largest_transaction)?;
    Ok(RowRestore {
        backup: name.to_owned(),
        tables,
        left_out,
        triggers: effects.running,
        skipped_triggers: effects.skipped.iter().map(|trigger| trigger.name.clone()).collect(),
        rebuilt_indexes: repairs.rebuilt,
        warnings,
        transactions: script.parts(),
        bytes: script.bytes(),
        script,
    })
}

/// All columns of a row are set in one statement, because a constraint can be about several.
fn merge_updates<'w>(updates: &[Candidate], scope: &Scope<'w>, selection: &RowSelection) -> Vec<Update<'w>> {
    let merge = |updates: &[Candidate]| {
        let Candidate { table, row, .. } = updates[0];
        let diff = &scope.diffs[&table];
        let is_set = |column: &&str| {
            updates.iter().any(|update| match update.work {
                Work::Relink(key) => has_name(&diff.old.foreign_keys[key].columns, column),
                _ => has_name(&selection.columns, column),
            })
        };
        let relinks = updates.iter().any(|update| update.work != Work::Reset);
        Update { table, row, columns: diff.columns.iter().copied().filter(is_set).collect(), relinks }
    };
    updates.chunk_by(|one, next| (one.table, one.row) == (next.table, next.row)).map(merge).collect()
}

impl<'w> Plan<'_, 'w> {
    /// Returns the diffs of the tables that get rows or values.
    fn written(&self) -> impl Iterator<Item = (usize, &Diff<'w>)> {
        let inserted = self.choice.insertions.iter().map(|insertion| insertion.table);
        let tables: BTreeSet<_> = inserted.chain(self.updates.iter().map(|update| update.table)).collect();
        tables.into_iter().map(|table| (table, &self.scope.diffs[&table]))
    }

    fn warnings(&self, found: Found) -> Vec<String> {
        let tables = &self.workspace.backup.tables;
        let mut warnings = Vec::new();
        if self.journal.exists {
            warnings
                .push("an earlier run was interrupted. This run also brings back the children of its rows".to_owned());
        }
        for table in found.unmatched {
            warnings.push(format!("--where selects no row of {} in the backup", tables[table].name));
        }
        for (table, count) in found.changed.into_iter().filter(|(_, count)| *count > 0) {
            let mut warning = format!(
                "the selection has {} of {} with other values than in the backup. Such a row stays, unless --column names its columns",
                rows(count),
                tables[table].name
            );
            if self.scope.diffs[&table].target().reuses_keys {
                warning.push_str(&format!(
                    ". SQLite reuses rowids, so it can also be a newer row with the key of a lost one: {MANUAL}/backups.md#changed-rows"
                ));
            }
            warnings.push(warning);
        }
        warnings
    }

    /// Returns one statement for each kind of write.
    fn sample_writes(&self) -> Vec<String> {
        let inserted: BTreeSet<_> = self.choice.insertions.iter().map(|insertion| insertion.table).collect();
        let updated: BTreeSet<_> = self.updates.iter().map(|update| (update.table, &update.columns)).collect();
        let diffs = &self.scope.diffs;
        let inserts = inserted.iter().map(|table| sample_insert(diffs[table].old, &diffs[table].columns));
        inserts.chain(updated.iter().map(|(table, columns)| sample_update(diffs[table].old, columns))).collect()
    }

    /// Finds the triggers, and all problems that the schema alone shows.
    fn judge(&self, triggers: &Triggers<'w>, warnings: &mut Vec<String>) -> Outcome<Effects<'w>> {
        let mut problems = Problems::default();
        for (_, diff) in self.written() {
            let changes = column_changes(diff.old, diff.target());
            if !changes.is_empty() {
                let message =
                    format!("the columns of {} have changed since the backup: {}", diff.old.name, changes.join(", "));
                let advice = format!(
                    "Run your migrations on a copy of the backup: {MANUAL}/backups.md#edit-the-backup\n\
                     Otherwise new columns get their defaults, and the values of removed or renamed columns are left out"
                );
                warnings.extend(self.rules.weigh(CHANGED_COLUMNS, message, &advice, &mut problems));
            }
        }
        let writes = self.sample_writes();
        let full_reach = triggers.reach(&writes);
        let mut skipped = triggers.all.clone();
        skipped.retain(|trigger| {
            full_reach.runs(&trigger.name) && (self.is_of_dropped_table(trigger) || self.selection.skips(trigger))
        });
        for trigger in &skipped {
            triggers.skip(trigger);
            if self.is_of_dropped_table(trigger) {
                warnings.extend(full_text::warnings_after_drop(self.workspace, trigger, &full_reach)?);
            } else {
                problems.extend(full_text::objections_to_skip(self.workspace, self.selection, trigger, &full_reach)?);
            }
        }
        if let Some(message) = summarize(&triggers.random_hazards(&writes), Volatile::Random) {
            let advice = "Leave such a trigger out with --skip-trigger";
            warnings.extend(self.rules.weigh(RANDOM_VALUES, message, advice, &mut problems));
        }
        problems.check()?;
        let reach = triggers.reach(&writes);
        let running = triggers.all.iter().map(|trigger| trigger.name.clone()).filter(|name| reach.runs(name)).collect();
        Ok(Effects { running, skipped, reach })
    }

    /// Such a trigger is skipped. DROP TABLE runs no triggers, so nothing has undone what it once wrote for these rows.
    fn is_of_dropped_table(&self, trigger: &Trigger) -> bool {
        let is_created = self.created.iter().any(|table| table.is_named(&trigger.table));
        is_created || has_name(&self.journal.created_tables, &trigger.table)
    }

    fn frame(&self, writer: &mut Writer<'_, 'w>, triggers: &Triggers<'w>, skipped: &[&Trigger]) -> Outcome<Frame> {
        let mut frame = Frame::default();
        for table in self.created {
            frame.setup.extend(self.workspace.backup.definitions_of(table).map(str::to_owned));
            frame.notes.push(journal::note_created(table));
        }
        let written: BTreeMap<_, _> = self.written().collect();
        for (table, diff) in &self.scope.diffs {
            let is_affected = written.contains_key(table) || self.selection.has_table(diff.old);
            let has_higher_sequence = diff.new.is_none_or(|new| new.sequence < diff.old.sequence && !new.reuses_keys);
            if is_affected
                && has_higher_sequence
                && let Some(id) = diff.old.sequence
            {
                frame.raise_sequence(diff.target(), id);
            }
        }
        // Without a key, nothing else keeps two runs from inserting the same rows.
        for (table, diff) in written.iter().filter(|(_, diff)| diff.new.is_some_and(|new| new.key.is_empty())) {
            let Some(first) = self.choice.insertions.iter().find(|insertion| insertion.table == *table) else {
                continue;
            };
            let is_twin = writer.statements_of(*table).is_twin(first.row)?;
            let count = |table: String| format!("SELECT count(*) FROM {table} WHERE {is_twin}");
            let twins = self.workspace.count(&count(diff.target().path()))?;
            frame.setup.push(guard(&format!("({}) <= {twins}", count(quoted(&diff.old.name))), ROWS_ARRIVED));
        }
        let tables: Vec<_> = written.values().filter_map(|diff| diff.new).collect();
        frame.guard_schema(&tables, &triggers.all, skipped);
        frame.skip_triggers(&triggers.all, skipped);
        Ok(frame)
    }

    fn rehearse(&self, writer: &mut Writer<'_, 'w>, frame: &Frame, running_triggers: &[String]) -> Outcome<()> {
        writer.rehearsal.run(&["BEGIN", DEFER_FOREIGN_KEYS])?;
        writer.rehearsal.run(&frame.setup)?;
        writer.rehearsal.run(&frame.opening)?;
        writer.insert(&self.choice.insertions)?;
        writer.update(&self.updates)?;
        writer.check_rejected(running_triggers)?;
        writer.rehearsal.run(&frame.closing)?;
        writer.rehearsal.run(&["COMMIT"])
    }

    /// Returns a warning if the rehearsal has ended early.
    fn check_side_effects(
        &self,
        rehearsal: &Rehearsal,
        present: &Path,
        effects: &Effects<'_>,
    ) -> Outcome<Option<String>> {
        if let Some(part) = &rehearsal.missing_part {
            return Ok(Some(format!(
                "the statements weren't tried beforehand, because this machine lacks the {} {}. A taken key still stops their \
                 transaction, but nothing checks what triggers write",
                part.kind.word(),
                part.name
            )));
        }
        // An INSERT without a trigger stores exactly what it is given, and changes no other row.
        if effects.running.is_empty() && self.updates.is_empty() {
            return Ok(None);
        }
        let rehearsed = &self.workspace.attach_rehearsed(present)?;
        let Self { workspace, scope, .. } = *self;
        let side_effects =
            SideEffects { workspace, scope, rehearsed, reach: &effects.reach, running_triggers: &effects.running };
        side_effects.check(&self.choice.insertions, &self.updates).map(|()| None)
    }

    fn tables(&self, writer: &mut Writer<'_, 'w>) -> rusqlite::Result<Vec<TableRestore>> {
        let mut tables = Vec::new();
        for (position, table) in self.workspace.backup.tables.iter().enumerate() {
            let insertions: Vec<_> = self.choice.insertions.iter().filter(|it| it.table == position).collect();
            let updates: Vec<_> = self.updates.iter().filter(|it| it.table == position).collect();
            let mut sample = Vec::new();
            for insertion in insertions.iter().take(SAMPLE_ROWS) {
                sample.push(writer.statements_of(position).show_row(insertion.row)?);
            }
            for update in updates.iter().take(SAMPLE_ROWS) {
                sample.push(writer.statements_of(position).show_change(update.row, &update.columns)?);
            }
            let is_selected = self.selection.has_table(table);
            if is_selected || !sample.is_empty() {
                tables.push(TableRestore {
                    name: table.name.clone(),
                    is_selected,
                    is_created: self.created.iter().any(|created| created.is_named(&table.name)),
                    inserted: insertions.len() as u64,
                    updated: updates.len() as u64,
                    sample,
                });
            }
        }
        Ok(tables)
    }
}
