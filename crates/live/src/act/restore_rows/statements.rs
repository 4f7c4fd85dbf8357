//! Words the INSERT and UPDATE statements for the rows of one table.

use rusqlite::Statement;
use rusqlite::types::ValueRef;

use super::diff::{Diff, RowId, joined, list};
use super::workspace::{Workspace, differ};
use super::{journal, literal};
use crate::observe::extensions::quoted;

/// How many columns of a row people are shown.
const SHOWN_COLUMNS: usize = 6;

pub(super) struct Statements<'a, 'w> {
    pub(super) diff: &'a Diff<'w>,
    /// Reads the shared columns of an old row, its hidden rowid if that is free, and its mark for the journal.
    old: Statement<'w>,
    /// Reads the shared columns of a changed row as they are now, and its hidden rowid.
    new: Statement<'w>,
    /// The name of the rowid, if it is hidden and returns too.
    rowid: Option<&'static str>,
    /// The last rowid that a row has got instead of its own.
    last_rowid: i64,
}

/// A column of a changed row.
struct Cell<'r> {
    name: &'r str,
    old: ValueRef<'r>,
    /// Its value in the download.
    seen: ValueRef<'r>,
}

/// A row of an INSERT.
pub(super) struct Tuple {
    pub(super) row: RowId,
    /// Its values, in parentheses.
    pub(super) values: String,
    /// What stands for it in the journal.
    pub(super) mark: String,
}

impl<'a, 'w> Statements<'a, 'w> {
    pub(super) fn new(workspace: &'w Workspace, diff: &'a Diff<'w>) -> rusqlite::Result<Self> {
        let (old, new) = (diff.old, diff.target());
        let (mut free_rowid, mut last_rowid) = ("NULL".to_owned(), 0);
        if let Some((own, other)) = old.hidden_rowid.zip(new.hidden_rowid) {
            let taken = format!("(SELECT {other} FROM {} WHERE {other} = old.{own})", new.path());
            free_rowid = format!("nullif(old.{own}, {})", if diff.new.is_some() { &taken } else { "NULL" });
            let highest = |rowid: &str, table: String| format!("ifnull((SELECT max({rowid}) FROM {table}), 0)");
            let query = format!("SELECT max({}, {})", highest(own, old.path()), highest(other, new.path()));
            last_rowid = workspace.connection.query_row(&query, [], |row| row.get(0))?;
        }
        let prepare = |row: &str, more: &str| {
            let columns = list(row, &diff.columns);
            workspace.connection.prepare(&format!("SELECT {columns}, {more} FROM {} WHERE diff.id = ?", diff.rows()))
        };
        Ok(Self {
            diff,
            old: prepare("old", &format!("{free_rowid}, {}", journal::mark(old)))?,
            new: prepare("new", &new.hidden_rowid.map_or("NULL".to_owned(), |rowid| format!("new.{rowid}")))?,
            rowid: old.hidden_rowid.and(new.hidden_rowid),
            last_rowid,
        })
    }

    /// Passes the columns of a changed row to a function, with the row's hidden rowid.
    fn with_cells<T>(&mut self, id: RowId, read: impl FnOnce(&[Cell<'_>], Option<i64>) -> T) -> rusqlite::Result<T> {
        let columns = &self.diff.columns;
        self.old.query_row([id], |old| {
            self.new.query_row([id], |new| {
                let cell =
                    |(at, name): (usize, &&'w str)| Ok(Cell { name, old: old.get_ref(at)?, seen: new.get_ref(at)? });
                let cells: rusqlite::Result<Vec<_>> = columns.iter().enumerate().map(cell).collect();
                Ok(read(&cells?, new.get(columns.len())?))
            })
        })
    }

    pub(super) fn tuple(&mut self, id: RowId) -> rusqlite::Result<Tuple> {
        let width = self.diff.columns.len();
        self.old.query_row([id], |row| {
            let mut values = "(".to_owned();
            for column in 0..width {
                values.push_str(if column > 0 { ", " } else { "" });
                literal::push(&mut values, row.get_ref(column)?);
            }
            if self.rowid.is_some() {
                let own: Option<i64> = row.get(width)?;
                let rowid = own.or_else(|| self.last_rowid.checked_add(1).inspect(|next| self.last_rowid = *next));
                values.push_str(", ");
                literal::push(&mut values, rowid.map_or(ValueRef::Null, ValueRef::Integer));
            }
            values.push(')');
            Ok(Tuple { row: id, values, mark: row.get(width + 1)? })
        })
    }

    /// Returns an INSERT that fails if a key is taken, even if the schema says ON CONFLICT REPLACE.
    pub(super) fn insert(&self, tuples: &[Tuple]) -> String {
        let table = quoted(&self.diff.old.name);
        let columns = joined(&self.diff.columns, ", ", |column| quoted(column));
        let values = Vec::from_iter(tuples.iter().map(|tuple| tuple.values.as_str())).join(",\n  ");
        let Some(rowid) = self.rowid else {
            return format!("INSERT OR ABORT INTO {table} ({columns}) VALUES\n  {values}");
        };
        // Clients can take a hidden rowid at any time. That is no conflict, so the rows then get new ones.
        let width = self.diff.columns.len();
        let own = format!("column{}", width + 1);
        let is_taken = format!("EXISTS (SELECT 1 FROM {table} WHERE {rowid} IN (SELECT {own} FROM rqchart_rows))");
        format!(
            "INSERT OR ABORT INTO {table} ({columns}, {rowid}) WITH rqchart_rows AS (VALUES\n  {values})\n  \
             SELECT {}, iif({is_taken}, NULL, {own}) FROM rqchart_rows",
            joined(1..=width, ", ", |number| format!("column{number}"))
        )
    }

    /// Returns an UPDATE that sets each of some columns back, unless a client has changed its value since the download.
    pub(super) fn update(&mut self, id: RowId, columns: &[&str]) -> rusqlite::Result<String> {
        let table = self.diff.target();
        self.with_cells(id, |cells, rowid| {
            let (named, kept): (Vec<_>, Vec<_>) = cells.iter().partition(|cell| columns.contains(&cell.name));
            let is_row = match table.hidden_rowid.zip(rowid).filter(|_| table.key.is_empty()) {
                // A VACUUM can give that rowid to another row.
                Some((name, rowid)) => {
                    format!("{name} = {rowid} AND {}", has_values(kept.iter().map(|it| (it.name, it.seen))))
                }
                None => joined(&table.key, " AND ", |part| {
                    let cell = cells.iter().find(|cell| cell.name.eq_ignore_ascii_case(&part.name));
                    let value = literal::of(cell.expect("both tables have the key").seen);
                    format!("{} = {value}{}", quoted(&part.name), part.collate())
                }),
            };
            let changes: Vec<_> = named.into_iter().filter(|cell| differ(cell.old, cell.seen)).collect();
            let assignments =
                joined(&changes, ", ", |cell| match (changes.len(), quoted(cell.name), literal::of(cell.old)) {
                    (1, column, old) => format!("{column} = {old}"),
                    (_, column, old) => format!("{column} = iif({}, {old}, {column})", cell.is_as_seen()),
                });
            let is_any_seen = joined(&changes, " OR ", |cell| cell.is_as_seen());
            format!("UPDATE OR ABORT {} SET {assignments} WHERE {is_row} AND ({is_any_seen})", quoted(&table.name))
        })
    }

    /// Returns the condition that a row has all values of an old row.
    pub(super) fn is_twin(&mut self, id: RowId) -> rusqlite::Result<String> {
        self.with_cells(id, |cells, _| has_values(cells.iter().map(|cell| (cell.name, cell.old))))
    }

    /// Returns the first values of an old row, for people.
    pub(super) fn show_row(&mut self, id: RowId) -> rusqlite::Result<String> {
        self.with_cells(id, |cells, _| {
            let rest = if cells.len() > SHOWN_COLUMNS { ", …" } else { "" };
            joined(cells.iter().take(SHOWN_COLUMNS), ", ", Cell::show_old) + rest
        })
    }

    /// Returns the key of a changed row, and both values of those of some columns that differ.
    pub(super) fn show_change(&mut self, id: RowId, columns: &[&str]) -> rusqlite::Result<String> {
        let table = self.diff.target();
        self.with_cells(id, |cells, rowid| {
            let identity = match rowid.filter(|_| table.key.is_empty()) {
                Some(rowid) => format!("rowid = {rowid}"),
                None => joined(cells.iter().filter(|cell| table.is_in_key(cell.name)), ", ", Cell::show_old),
            };
            let changes = cells.iter().filter(|cell| columns.contains(&cell.name) && differ(cell.old, cell.seen));
            let show = |it: &Cell<'_>| {
                format!("{} is {}, and was {}", it.name, literal::shown(it.seen), literal::shown(it.old))
            };
            format!("{identity}: {}", joined(changes.take(SHOWN_COLUMNS), "; ", show))
        })
    }
}

impl Cell<'_> {
    fn show_old(&self) -> String {
        format!("{} = {}", self.name, literal::shown(self.old))
    }

    /// Returns the condition that it still has exactly the value of the download, whatever its collation.
    fn is_as_seen(&self) -> String {
        let column = quoted(self.name);
        let exactly = match self.seen {
            ValueRef::Text(_) => " COLLATE BINARY".to_owned(),
            ValueRef::Integer(_) => format!(" AND typeof({column}) = 'integer'"),
            ValueRef::Real(_) => format!(" AND typeof({column}) = 'real'"),
            ValueRef::Null | ValueRef::Blob(_) => String::new(),
        };
        format!("{column} IS {}{exactly}", literal::of(self.seen))
    }
}

/// Returns the condition that some columns have some values. There may be none.
fn has_values<'r>(cells: impl Iterator<Item = (&'r str, ValueRef<'r>)>) -> String {
    let (columns, values): (String, String) = cells
        .map(|(name, value)| (format!(", {} COLLATE BINARY", quoted(name)), format!(", {}", literal::of(value))))
        .unzip();
    format!("(0{columns}) IS (0{values})")
}
