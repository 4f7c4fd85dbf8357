//! Turns the chosen rows into statements, and rehearses each.

use std::collections::BTreeMap;

use rqchart_core::internal::manual::MANUAL;

use super::choice::Insertion;
use super::diff::RowId;
use super::failure::{Outcome, Problems};
use super::journal;
use super::rehearsal::{Rehearsal, Trial};
use super::report::{SAMPLE_ROWS, rows};
use super::script::{Role, Spool};
use super::statements::{Statements, Tuple};

/// Older versions of SQLite treat the rows of VALUES like the terms of a compound SELECT.
const MAX_ROWS: usize = 400;
/// How often rejected updates are tried again, after others have freed their unique values.
const MAX_PASSES: usize = 20;

/// The columns to set back in one row.
pub(super) struct Update<'w> {
    pub(super) table: usize,
    pub(super) row: RowId,
    pub(super) columns: Vec<&'w str>,
    /// Whether it sets a reference back that a foreign key has removed.
    pub(super) relinks: bool,
}

pub(super) struct Writer<'a, 'w> {
    pub(super) statements: BTreeMap<usize, Statements<'a, 'w>>,
    pub(super) rehearsal: &'a mut Rehearsal,
    pub(super) spool: Spool,
    /// How many bytes of rows an INSERT should have.
    pub(super) statement_bytes: usize,
    /// The rejected rows, by their table and SQLite's message.
    pub(super) rejected: BTreeMap<(usize, String), Vec<RowId>>,
}

impl<'a, 'w> Writer<'a, 'w> {
    pub(super) fn statements_of(&mut self, table: usize) -> &mut Statements<'a, 'w> {
        self.statements.get_mut(&table).expect("each table of the scope has statements")
    }

    pub(super) fn insert(&mut self, insertions: &[Insertion]) -> Outcome<()> {
        for mut rest in insertions.chunk_by(|one, next| one.table == next.table) {
            while let Some(first) = rest.first() {
                let (mut tuples, mut bytes) = (Vec::new(), 0);
                for insertion in rest {
                    let tuple = self.statements_of(first.table).tuple(insertion.row)?;
                    bytes += tuple.values.len();
                    tuples.push(tuple);
                    // A statement ends with a circle if it can, because a transaction can end only there.
                    let is_full =
                        |factor| bytes >= self.statement_bytes * factor || 2 * tuples.len() >= MAX_ROWS * factor;
                    if is_full(if insertion.may_commit { 1 } else { 2 }) {
                        break;
                    }
                }
                let batch = rest.split_off(..tuples.len()).expect("each tuple has an insertion");
                self.insert_batch(batch, &tuples)?;
            }
        }
        Ok(())
    }

    fn insert_batch(&mut self, batch: &[Insertion], tuples: &[Tuple]) -> Outcome<()> {
        let table = batch[0].table;
        let statements = &self.statements[&table];
        let text = statements.insert(tuples);
        if let Trial::Rejected(reason) = self.rehearsal.try_write(&text)? {
            return self.find_rejected(table, tuples, reason);
        }
        self.spool.push(&text, Role::Insert(tuples.len() as u64))?;
        let parents = batch.iter().zip(tuples).filter(|(insertion, _)| insertion.has_followers);
        let marks: Vec<_> = parents.map(|(_, tuple)| tuple.mark.as_str()).collect();
        if !marks.is_empty() {
            self.spool.push(&journal::note(statements.diff.old, marks), Role::Note)?;
        }
        if batch[batch.len() - 1].may_commit {
            self.spool.allow_commit();
        }
        Ok(())
    }

    /// Tries each row of a rejected statement by itself.
    fn find_rejected(&mut self, table: usize, tuples: &[Tuple], reason: String) -> Outcome<()> {
        let mut rejected = Vec::new();
        for tuple in tuples {
            let text = self.statements[&table].insert(std::slice::from_ref(tuple));
            if let Trial::Rejected(reason) = self.rehearsal.try_write(&text)? {
                rejected.push((reason, tuple.row));
            }
        }
        if rejected.is_empty() {
            rejected.push((reason, tuples[0].row));
        }
        for (reason, row) in rejected {
            self.rejected.entry((table, reason)).or_default().push(row);
        }
        Ok(())
    }

    /// References come last, because ON UPDATE would remove them again.
    pub(super) fn update(&mut self, updates: &[Update<'w>]) -> Outcome<()> {
        let (references, values) = updates.iter().partition(|update| update.relinks);
        self.update_in_passes(values)?;
        self.update_in_passes(references)
    }

    /// After `SET position = position - 1`, each row needs the unique value of the next. So each pass runs in the other direction.
    fn update_in_passes(&mut self, mut pending: Vec<&Update<'w>>) -> Outcome<()> {
        for pass in 1.. {
            let mut rejected = Vec::new();
            for update in &pending {
                let text = self.statements_of(update.table).update(update.row, &update.columns)?;
                match self.rehearsal.try_write(&text)? {
                    Trial::Changed => self.spool.push(&text, Role::Update).map(|()| self.spool.allow_commit())?,
                    // ON UPDATE CASCADE or a trigger has done the work.
                    Trial::Unchanged => {}
                    Trial::Rejected(reason) => rejected.push((*update, reason)),
                }
            }
            if rejected.len() == pending.len() || pass == MAX_PASSES {
                for (update, reason) in rejected {
                    self.rejected.entry((update.table, reason)).or_default().push(update.row);
                }
                break;
            }
            pending = rejected.into_iter().rev().map(|(update, _)| update).collect();
        }
        Ok(())
    }

    /// Fails if SQLite has rejected rows.
    pub(super) fn check_rejected(&mut self, running_triggers: &[String]) -> Outcome<()> {
        let mut problems = Problems::default();
        for ((table, reason), rejected) in std::mem::take(&mut self.rejected) {
            let statements = self.statements_of(table);
            let mut lines =
                vec![format!("{} of {} can't return: {reason}", rows(rejected.len() as u64), statements.diff.old.name)];
            for row in rejected.iter().take(SAMPLE_ROWS) {
                lines.push(format!("  {}", statements.show_row(*row)?));
            }
            if reason.starts_with("UNIQUE") {
                lines.push(
                    "Another row has that value now. If it shouldn't, change that row with rqchart shell".to_owned(),
                );
            }
            lines.push(format!(
                "Leave rows out with --where, or give them other values: {MANUAL}/backups.md#edit-the-backup"
            ));
            if !running_triggers.is_empty() {
                lines.push(format!(
                    "If a trigger is the cause, leave it out with --skip-trigger: {}",
                    running_triggers.join(", ")
                ));
            }
            problems.add(lines.join("\n"));
        }
        problems.check()
    }
}
