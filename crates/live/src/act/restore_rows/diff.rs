//! Finds the rows of a table that another version of it lacks, or has with other values.
//!
//! A row is known by its primary key. Without one, it is known by its values, because a VACUUM can change the rowids.

use std::collections::{BTreeMap, BTreeSet};

use rusqlite::Row;

use super::failure::{Failure, Outcome};
use super::schema::{ForeignKey, KeyColumn, Table, TableKind, all_rows, has_name};
use super::workspace::{Workspace, any_differs};
use crate::observe::content::RowHasher;
use crate::observe::extensions::quoted;

/// The conditions for the states of a row in a [`Diff`].
pub(super) const MISSING: &str = "diff.state = 'missing'";
pub(super) const CHANGED: &str = "diff.state = 'changed'";
/// An interrupted run has brought the row back, but perhaps not its children.
pub(super) const RETURNED: &str = "diff.state = 'returned'";

/// The number of a row in a [`Diff`].
pub(super) type RowId = i64;

/// The rows of an old table that differ in a new one, in a temporary table.
///
/// Its queries can use three names: `diff` for that table, `old` for the row, and `new` for the row with its key. All columns of
/// `new` are NULL for a missing row.
pub(super) struct Diff<'w> {
    workspace: &'w Workspace,
    name: String,
    pub(super) old: &'w Table,
    /// `None` if the table was dropped.
    pub(super) new: Option<&'w Table>,
    /// The columns that both tables have.
    pub(super) columns: Vec<&'w str>,
}

/// Returns a text for each item, with a separator between them.
pub(super) fn joined<T>(items: impl IntoIterator<Item = T>, separator: &str, text: impl FnMut(T) -> String) -> String {
    items.into_iter().map(text).collect::<Vec<_>>().join(separator)
}

/// Returns the list of some columns of a row.
pub(super) fn list(row: &str, columns: impl IntoIterator<Item = impl AsRef<str>>) -> String {
    joined(columns, ", ", |column| format!("{row}.{}", quoted(column.as_ref())))
}

pub(super) fn names(key: &[KeyColumn]) -> impl Iterator<Item = &str> {
    key.iter().map(|column| column.name.as_str())
}

impl<'w> Diff<'w> {
    pub(super) fn new(workspace: &'w Workspace, old: &'w Table, new: Option<&'w Table>) -> Outcome<Self> {
        check_comparable(old, new.unwrap_or(old))?;
        let columns = old.columns.iter().map(|column| column.name.as_str());
        let columns = columns.filter(|name| new.is_none_or(|new| new.column(name).is_some())).collect();
        let diff = Self { workspace, name: workspace.temporary_name(), old, new, columns };
        let [old_slots, new_slots] = [diff.old_slots(), diff.new_slots()];
        let create = format!(
            "CREATE TABLE {} (id INTEGER PRIMARY KEY, state, {old_slots}, {new_slots}, UNIQUE ({old_slots}))",
            diff.name
        );
        workspace.connection.execute(&create, [])?;
        match new {
            None => diff.add_all()?,
            Some(new) if old.key.is_empty() || new.key.is_empty() => diff.add_by_values(new)?,
            Some(new) => diff.add_by_key(new)?,
        }
        Ok(diff)
    }

    /// Returns the columns of the temporary table that have the locator of the old row.
    fn old_slots(&self) -> String {
        joined(0..self.old.locator().len(), ", ", |at| format!("old{at}"))
    }

    fn new_slots(&self) -> String {
        joined(0..self.target().locator().len(), ", ", |at| format!("new{at}"))
    }

    /// Returns the table into which rows return.
    pub(super) fn target(&self) -> &'w Table {
        self.new.unwrap_or(self.old)
    }

    fn add_all(&self) -> rusqlite::Result<()> {
        let locator = list("old", names(&self.old.locator()));
        let select = format!("SELECT 'missing', {locator} FROM {} AS old NOT INDEXED", self.old.path());
        self.workspace.connection.execute_batch(&format!(
            "INSERT INTO {} (state, {}) {select}",
            self.name,
            self.old_slots()
        ))
    }

    fn add_by_key(&self, new: &Table) -> rusqlite::Result<()> {
        let same_key = joined(&new.key, " AND ", |it| format!("new.{0} = +old.{0}{1}", quoted(&it.name), it.collate()));
        let is_missing = format!("new.{} IS NULL", quoted(&new.locator()[0].name));
        self.workspace.connection.execute_batch(&format!(
            "INSERT INTO {} (state, {}, {}) SELECT iif({is_missing}, 'missing', 'changed'), {}, {} \
             FROM {} AS old NOT INDEXED LEFT JOIN {} AS new ON {same_key} WHERE {is_missing} OR {}",
            self.name,
            self.old_slots(),
            self.new_slots(),
            list("old", names(&self.old.locator())),
            list("new", names(&new.locator())),
            self.old.path(),
            new.path(),
            any_differs(&self.columns),
        ))
    }

    /// Each old row takes one new row with its values. One that finds none is changed if a spare new row has its rowid.
    fn add_by_values(&self, new: &Table) -> rusqlite::Result<()> {
        let mut twins = BTreeMap::<u128, Vec<i64>>::new();
        for (rowid, hash) in self.unmatched_rows(new, self.old)? {
            twins.entry(hash).or_default().push(rowid);
        }
        let mut lost = self.unmatched_rows(self.old, new)?;
        lost.retain(|(_, hash)| twins.get_mut(hash).and_then(Vec::pop).is_none());
        let spare: BTreeSet<i64> = twins.into_values().flatten().collect();
        let transaction = self.workspace.connection.unchecked_transaction()?;
        let mut insert =
            transaction.prepare(&format!("INSERT INTO {} (state, old0, new0) VALUES (?, ?, ?)", self.name))?;
        for (rowid, _) in lost {
            let successor = spare.get(&rowid);
            insert.execute((if successor.is_some() { "changed" } else { "missing" }, rowid, successor))?;
        }
        drop(insert);
        transaction.commit()
    }

    /// Returns the rowid and the hash of each row that has no equal row with its rowid in the other table.
    fn unmatched_rows(&self, table: &Table, other: &Table) -> rusqlite::Result<Vec<(i64, u128)>> {
        let [rowid, other_rowid] = [table, other].map(|it| it.hidden_rowid.expect("both tables were checked"));
        let query = format!(
            "SELECT old.{rowid}, {} FROM {} AS old NOT INDEXED LEFT JOIN {} AS new ON new.{other_rowid} = old.{rowid} \
             WHERE new.{other_rowid} IS NULL OR {}",
            list("old", &self.columns),
            table.path(),
            other.path(),
            any_differs(&self.columns),
        );
        let mut hasher = RowHasher::default();
        let read = |row: &Row<'_>| Ok((row.get(0)?, hasher.hash(row, 1..self.columns.len() + 1)?));
        all_rows(&self.workspace.connection, &query, [], read)
    }

    /// Gives the state [`RETURNED`] to the old rows that meet a condition, unless they are missing.
    pub(super) fn add_returned(&self, condition: &str) -> rusqlite::Result<()> {
        self.workspace.connection.execute_batch(&format!(
            "INSERT INTO {} (state, {}) SELECT 'returned', {} FROM {} AS old WHERE {condition} \
             ON CONFLICT DO UPDATE SET state = 'returned' WHERE state = 'changed'",
            self.name,
            self.old_slots(),
            list("old", names(&self.old.locator())),
            self.old.path(),
        ))
    }

    /// Lets the changed rows count as missing whose parent is lost, and whose rowid has a row with another parent.
    /// In a table without a key, that rowid is all that they have in common.
    pub(super) fn separate_children(&self, key: &ForeignKey, parent: &Diff<'_>) -> rusqlite::Result<()> {
        let shared = self.columns_among(&key.columns);
        let children = format!(
            "SELECT diff.id FROM {} CROSS JOIN {} AS parent ON {} WHERE {CHANGED} AND {} AND {} IN (SELECT id FROM {} AS diff WHERE NOT {CHANGED})",
            self.rows(),
            parent.old.path(),
            key.is_parent(),
            any_differs(&shared),
            parent.id_of("parent"),
            parent.name,
        );
        let update = format!("UPDATE {} SET state = 'missing', new0 = NULL WHERE id IN ({children})", self.name);
        self.workspace.connection.execute_batch(&update)
    }

    /// Returns the FROM clause with `diff`, `old` and `new`.
    pub(super) fn rows(&self) -> String {
        let finds = |row: &str, table: &Table| {
            let part =
                |(at, it): (usize, &KeyColumn)| format!("{row}.{} = +diff.{row}{at}{}", quoted(&it.name), it.collate());
            joined(table.locator().iter().enumerate(), " AND ", part)
        };
        let new = self.target();
        format!(
            "{} AS diff CROSS JOIN {} AS old ON {} LEFT JOIN {} AS new ON {}",
            self.name,
            self.old.path(),
            finds("old", self.old),
            new.path(),
            finds("new", new)
        )
    }

    /// Returns a subquery for the id that a row of the old table has here. It is NULL if the row doesn't differ.
    pub(super) fn id_of(&self, row: &str) -> String {
        let part = |(at, it): (usize, &KeyColumn)| format!("rqchart_diff.old{at} = +{row}.{}", quoted(&it.name));
        let is_same = joined(self.old.locator().iter().enumerate(), " AND ", part);
        format!("(SELECT rqchart_diff.id FROM {} AS rqchart_diff WHERE {is_same})", self.name)
    }

    /// Returns the rows that meet a condition.
    pub(super) fn ids(&self, condition: &str) -> rusqlite::Result<BTreeSet<RowId>> {
        let query = format!("SELECT diff.id FROM {} WHERE {condition}", self.rows());
        self.workspace.connection.prepare(&query)?.query_map([], |row| row.get(0))?.collect()
    }

    /// Like [`ids`](Self::ids), but returns the ids that these rows have in another diff of the old table.
    pub(super) fn ids_in(&self, other: &Diff<'_>, condition: &str) -> rusqlite::Result<BTreeSet<RowId>> {
        let query = format!("SELECT {} FROM {} WHERE {condition}", other.id_of("old"), self.rows());
        let ids: Vec<Option<RowId>> = all_rows(&self.workspace.connection, &query, [], |row| row.get(0))?;
        Ok(ids.into_iter().flatten().collect())
    }

    /// Returns the number of rows in a state.
    pub(super) fn count(&self, state: &str) -> rusqlite::Result<u64> {
        self.workspace.count(&format!("SELECT count(*) FROM {} AS diff WHERE {state}", self.name))
    }

    /// Returns those of some columns that both tables have.
    pub(super) fn columns_among(&self, wanted: &[impl AsRef<str>]) -> Vec<&'w str> {
        self.columns.iter().copied().filter(|column| has_name(wanted, column)).collect()
    }

    /// Returns the shared columns, except some.
    pub(super) fn columns_except(&self, ignored: &[impl AsRef<str>]) -> Vec<&'w str> {
        self.columns.iter().copied().filter(|column| !has_name(ignored, column)).collect()
    }
}

fn check_comparable(old: &Table, new: &Table) -> Outcome<()> {
    for table in [old, new] {
        if let TableKind::Unreadable(reason) = &table.kind {
            return Err(Failure::refused(format!("the table {} can't be compared: {reason}", table.name)));
        }
    }
    let is_same_key = old.key.len() == new.key.len() && names(&old.key).all(|column| new.is_in_key(column));
    let have_rowids = old.hidden_rowid.is_some() && new.hidden_rowid.is_some();
    let is_known_by_values = have_rowids && (old.key.is_empty() || new.key.is_empty());
    let shares_column = old.columns.iter().any(|column| new.column(&column.name).is_some());
    if shares_column && (is_same_key || is_known_by_values) {
        return Ok(());
    }
    let change = if shares_column { "its primary key has changed" } else { "all its columns have changed" };
    Err(Failure::refused(format!(
        "the table {} can't be compared: {change}. Run your migrations on a copy of the backup, and name that with --from",
        old.name
    )))
}

/// Returns how the columns of a table have changed, such as `email is new`. It is empty if they are the same.
pub(super) fn column_changes(old: &Table, new: &Table) -> Vec<String> {
    let mut changes = Vec::new();
    for column in &old.columns {
        match new.column(&column.name) {
            None => changes.push(format!("{} is gone", column.name)),
            Some(other) if !other.declared_type.eq_ignore_ascii_case(&column.declared_type) => {
                changes.push(format!("{} has another type", column.name));
            }
            Some(_) => {}
        }
    }
    let added = new.columns.iter().filter(|column| old.column(&column.name).is_none());
    changes.extend(added.map(|column| format!("{} is new", column.name)));
    changes
}
