//! Reads which rows could return, and how they refer to each other.

use std::collections::{BTreeMap, BTreeSet};

use petgraph::graph::NodeIndex;

use super::choice::{Candidate, Candidates, Hold, Link, Work};
use super::diff::{CHANGED, Diff, MISSING, RETURNED, RowId, joined, names};
use super::failure::{Failure, Outcome};
use super::schema::{Action, ForeignKey, has_name};
use super::scope::Scope;
use super::selection::RowSelection;
use super::triggers::Triggers;
use super::workspace::{Workspace, any_differs};
use crate::observe::extensions::{message_of, quoted};

/// SQLite limits the depth of an expression.
const MAX_TERMS: usize = 400;

pub(super) struct Search<'a, 'w> {
    pub(super) workspace: &'w Workspace,
    pub(super) scope: &'a Scope<'w>,
    pub(super) selection: &'a RowSelection,
    pub(super) triggers: &'a Triggers<'w>,
    pub(super) checks_foreign_keys: bool,
    /// Whether a changed row counts as the row of the backup.
    pub(super) allows_reused_keys: bool,
}

#[derive(Default)]
pub(super) struct Found {
    pub(super) candidates: Candidates,
    /// For each selected table: how many selected rows have changed, and stay so.
    pub(super) changed: BTreeMap<usize, u64>,
    /// The tables in whose backup the condition selects no row.
    pub(super) unmatched: Vec<usize>,
    /// The rows that are missing, or that an interrupted run has inserted.
    lost: BTreeMap<(usize, RowId), NodeIndex>,
    resets: BTreeMap<(usize, RowId), NodeIndex>,
}

/// A row whose reference isn't in the running database.
struct Reference {
    row: RowId,
    /// Whether its columns have the values that SET NULL or SET DEFAULT gives them.
    is_unlinked: bool,
    /// Whether even the backup lacks its parent.
    is_orphan: bool,
    /// Its parent, if that differs.
    parent: Option<RowId>,
}

#[derive(Clone, Copy)]
enum Parent {
    Present,
    /// The parent is missing, and may return.
    Lost(NodeIndex),
    /// The parent is as in the backup after this reset.
    Reset(NodeIndex),
    Absent(Hold),
}

/// What decides about the changed rows of a parent table.
struct ChangedParents {
    table: usize,
    /// Whether the referenced columns are set back.
    is_key_reset: bool,
    by_clients: BTreeSet<RowId>,
    /// Those that still differ after a reset.
    after_reset: BTreeSet<RowId>,
}

impl Found {
    fn add(&mut self, (table, row): (usize, RowId), work: Work, is_selected: bool, hold: Option<Hold>) -> NodeIndex {
        self.candidates.add_node(Candidate { table, row, work, is_selected, hold })
    }

    fn depend(&mut self, child: NodeIndex, parent: Parent, link: Link) {
        match parent {
            Parent::Present => {}
            Parent::Lost(node) => _ = self.candidates.add_edge(node, child, link),
            Parent::Reset(node) => _ = self.candidates.add_edge(node, child, Link::Refers),
            Parent::Absent(hold) => self.candidates[child].hold = self.candidates[child].hold.max(Some(hold)),
        }
    }
}

impl Search<'_, '_> {
    pub(super) fn run(&self) -> Outcome<Found> {
        let mut found = Found::default();
        for (table, diff) in &self.scope.diffs {
            self.add_rows(&mut found, *table, diff)?;
        }
        for (table, diff) in self.scope.diffs.iter().filter(|(table, _)| !self.scope.only_parents.contains(table)) {
            for position in 0..diff.old.foreign_keys.len() {
                self.add_links(&mut found, *table, position)
                    .map_err(|error| Failure::from(error).about(&diff.old.name))?;
            }
        }
        Ok(found)
    }

    fn add_rows(&self, found: &mut Found, table: usize, diff: &Diff<'_>) -> Outcome<()> {
        let mut selected = BTreeSet::new();
        if self.selection.has_table(diff.old) {
            let failed =
                |error| Failure::refused(format!("--where fails for {}: {}", diff.old.name, message_of(&error)));
            match self.selection.rows_of(self.workspace, diff).map_err(failed)? {
                Some(rows) => selected = rows,
                None => found.unmatched.push(table),
            }
        }
        for row in diff.ids(MISSING)? {
            let node = found.add((table, row), Work::Insert, selected.contains(&row), None);
            found.lost.insert((table, row), node);
        }
        for row in diff.ids(RETURNED)? {
            let node = found.add((table, row), Work::Done, true, None);
            found.lost.insert((table, row), node);
        }
        let resets =
            &diff.ids(&format!("{CHANGED} AND {}", any_differs(&self.selection.columns_of(diff))))? & &selected;
        let doubtful = if resets.is_empty() { BTreeSet::new() } else { self.possibly_newer(diff)? };
        for row in &resets {
            let node = found.add((table, *row), Work::Reset, true, doubtful.contains(row).then_some(Hold::MayBeNewer));
            found.resets.insert((table, *row), node);
        }
        let changed = diff.ids(CHANGED)?.intersection(&selected).count();
        found.changed.insert(table, (changed - resets.len()) as u64);
        Ok(())
    }

    /// Returns the changed rows that may be newer rows with the keys of lost ones. They differ in more than the mistake explains,
    /// and either SQLite would have reused their keys, or they have kept no other value.
    fn possibly_newer(&self, diff: &Diff<'_>) -> rusqlite::Result<BTreeSet<RowId>> {
        let new = diff.target();
        if self.allows_reused_keys || !new.reuses_keys {
            return Ok(BTreeSet::new());
        }
        let mut explained = self.triggers.maintained_columns(new, new);
        explained.extend(self.selection.columns_of(diff).into_iter().chain(names(&new.key)).map(str::to_owned));
        let others = diff.columns_except(&explained);
        if others.is_empty() {
            return Ok(BTreeSet::new());
        }
        let differs = any_differs(&others);
        let [key] = &new.key[..] else { return diff.ids(&format!("{CHANGED} AND {differs}")) };
        let key = quoted(&key.name);
        // A new row gets the highest key plus one.
        let highest_kept = format!(
            "SELECT old.{key} FROM {} AS old CROSS JOIN {} AS new ON new.{key} = old.{key} WHERE NOT {differs} ORDER BY 1 DESC",
            diff.old.path(),
            new.path()
        );
        let all_differ = joined(others.iter().take(MAX_TERMS), " AND ", |column| any_differs(&[column]));
        diff.ids(&format!("{CHANGED} AND {differs} AND (ifnull(old.{key} > ({highest_kept}), 1) OR {all_differ})"))
    }

    /// Adds the edges of one foreign key, and the rows that it has unlinked.
    fn add_links(&self, found: &mut Found, table: usize, position: usize) -> rusqlite::Result<()> {
        let diff = &self.scope.diffs[&table];
        let key = &diff.old.foreign_keys[position];
        let parent = self.workspace.backup.position(&key.parent).filter(|it| self.scope.diffs.contains_key(it));
        let Some(parent) = parent else { return Ok(()) };
        let parents = self.changed_parents(diff, key, parent)?;
        let doubtful = self.possibly_newer(diff)?;
        let is_reset = self.selection.columns_of(diff).iter().any(|column| has_name(&key.columns, column));
        self.for_each_reference(diff, key, &self.scope.diffs[&parent], |reference| {
            let place = (table, reference.row);
            let parent = self.parent_of(found, &parents, &reference);
            let cascades = key.on_delete == Action::Cascade;
            if let Some(node) = found.lost.get(&place) {
                return found.depend(*node, parent, if cascades { Link::Follows } else { Link::Refers });
            }
            if is_reset && let Some(node) = found.resets.get(&place) {
                return found.depend(*node, parent, Link::Refers);
            }
            let (cause, action) = match parent {
                Parent::Lost(node) => (node, key.on_delete),
                Parent::Reset(node) if parents.is_key_reset && key.on_update.unlinks() => (node, key.on_update),
                _ => return,
            };
            let child = if action.unlinks() && reference.is_unlinked {
                found.add(
                    place,
                    Work::Relink(position),
                    false,
                    doubtful.contains(&reference.row).then_some(Hold::MayBeNewer),
                )
            } else if action == Action::Cascade {
                found.add(place, Work::Insert, false, Some(Hold::KeyTaken))
            } else {
                return;
            };
            found.candidates.add_edge(cause, child, Link::Follows);
        })
    }

    fn changed_parents(&self, child: &Diff<'_>, key: &ForeignKey, table: usize) -> rusqlite::Result<ChangedParents> {
        let parent = &self.scope.diffs[&table];
        let reset = self.selection.columns_of(parent);
        let changed_except =
            |ignored: &[String]| parent.ids(&format!("{CHANGED} AND {}", any_differs(&parent.columns_except(ignored))));
        let mut ignored = self.triggers.maintained_columns(child.target(), parent.target());
        ignored.retain(|column| !has_name(&key.parent_columns, column));
        let by_clients = changed_except(&ignored)?;
        ignored.extend(reset.iter().map(ToString::to_string));
        let is_key_reset = reset.iter().any(|column| has_name(&key.parent_columns, column));
        let after_reset = if reset.is_empty() { by_clients.clone() } else { changed_except(&ignored)? };
        Ok(ChangedParents { table, is_key_reset, by_clients, after_reset })
    }

    fn parent_of(&self, found: &Found, parents: &ChangedParents, reference: &Reference) -> Parent {
        if reference.is_orphan && self.checks_foreign_keys {
            return Parent::Absent(Hold::Orphan(parents.table));
        }
        let Some(row) = reference.parent else { return Parent::Present };
        if let Some(node) = found.lost.get(&(parents.table, row)) {
            return Parent::Lost(*node);
        }
        match found.resets.get(&(parents.table, row)) {
            Some(node) if parents.is_key_reset || !parents.after_reset.contains(&row) => Parent::Reset(*node),
            _ if self.allows_reused_keys || !parents.by_clients.contains(&row) => Parent::Present,
            _ => Parent::Absent(Hold::ChangedParent(parents.table)),
        }
    }

    /// Visits the rows that are missing, or that have another reference than in the backup.
    fn for_each_reference(
        &self,
        diff: &Diff<'_>,
        key: &ForeignKey,
        parent: &Diff<'_>,
        mut visit: impl FnMut(Reference),
    ) -> rusqlite::Result<()> {
        let shared = diff.columns_among(&key.columns);
        let unlinked_value = |column: &str| {
            if [key.on_delete, key.on_update].contains(&Action::SetDefault) {
                diff.target().column(column).and_then(|it| it.default.as_deref()).unwrap_or("NULL")
            } else {
                "NULL"
            }
        };
        let is_unlinked: String =
            shared.iter().map(|it| format!(" AND new.{} IS ({})", quoted(it), unlinked_value(it))).collect();
        let is_parent = key.is_parent();
        let query = format!(
            "SELECT diff.id, 1{is_unlinked}, parent.{} IS NULL, {} FROM {} LEFT JOIN {} AS parent ON {is_parent} \
             WHERE {} AND ({MISSING} OR {CHANGED} AND {})",
            quoted(&key.parent_columns[0]),
            parent.id_of("parent"),
            diff.rows(),
            parent.old.path(),
            joined(&key.columns, " AND ", |column| format!("old.{} NOT NULL", quoted(column))),
            any_differs(&shared),
        );
        let mut query = self.workspace.connection.prepare(&query)?;
        let mut rows = query.query([])?;
        while let Some(row) = rows.next()? {
            visit(Reference {
                row: row.get(0)?,
                is_unlinked: row.get(1)?,
                is_orphan: row.get(2)?,
                parent: row.get(3)?,
            });
        }
        Ok(())
    }
}
