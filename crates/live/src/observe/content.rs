//! Checks a SQLite file, and sums up its rows.

mod check;
mod hazards;
pub(crate) mod indexes;
mod needs;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::fs::File;
use std::io::Read as _;
use std::ops::Range;
use std::path::Path;

use rusqlite::types::ValueRef;
use rusqlite::{Connection, OpenFlags, Row};
use twox_hash::XxHash3_128;

use crate::error::{Error, Result};
use crate::observe::extensions::quoted;
use crate::observe::integrity::{Integrity, describe};

pub(crate) use check::Finding;

const MAGIC: &[u8] = b"SQLite format 3\0";
pub(crate) const HEADER_BYTES: usize = 100;
/// A longer value is hashed by itself, so that it isn't copied.
const MAX_COPIED: usize = 256;
/// The name that differences in the definitions of tables, indexes, views and triggers have.
const SCHEMA: &str = "sqlite_schema";
/// Statistics aren't rows of the application. `statistics.rs` compares them.
const NO_STATISTICS: &str = "name NOT GLOB 'sqlite_stat[0-9]'";

/// The content of a SQLite file.
///
/// The file is intact, unless [`Release::restore`](crate::Release::restore) had to save a damaged database. Then it has the rows
/// that could be read.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Content {
    /// The size of the file.
    pub bytes: u64,
    /// The tables by their names, without SQLite's own ones.
    pub tables: BTreeMap<String, Table>,
    /// SQLite's own tables that all nodes share.
    internal: BTreeMap<String, Table>,
    hazards: hazards::Hazards,
    needs: needs::Needs,
    pub(crate) integrity: Integrity,
}

/// A file that was read as far as possible.
#[derive(Debug, Clone)]
pub(crate) struct Examined {
    pub(crate) content: Content,
    pub(crate) finding: Finding,
}

/// The rows of a table.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Table {
    /// How many there are.
    pub rows: u64,
    /// The sum of their hashes. A VACUUM can change their order.
    checksum: u128,
    /// Whether damage has ended the reading, so that it may have more rows.
    is_partial: bool,
}

/// Why a file can't be used. The text completes a sentence that begins with its name.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum BadFile {
    /// Its own bytes are wrong.
    Damaged(String),
    /// It may be intact, as when the local disk fails.
    Unreadable(String),
}

impl BadFile {
    pub(crate) fn into_error(self, name: &str) -> Error {
        match self {
            Self::Damaged(reason) => Error::damaged(format!("{name} {reason}")),
            Self::Unreadable(reason) => Error::refused(format!("{name} {reason}")),
        }
    }

    pub(crate) fn unreadable(error: impl Display) -> Self {
        Self::Unreadable(format!("can't be read: {error}"))
    }
}

/// Returns the finding for an error of SQLite. Fails if the cause is on this machine.
fn finding_of(error: &rusqlite::Error) -> Result<Finding, BadFile> {
    if has_local_cause(error) {
        Err(BadFile::unreadable(error))
    } else {
        Ok(Finding::Damage(describe(&error.to_string())))
    }
}

/// Whether this machine is the cause of an error of SQLite, and not the file.
pub(super) fn has_local_cause(error: &rusqlite::Error) -> bool {
    let message = error.to_string();
    ["disk I/O error", "disk is full", "out of memory"].iter().any(|text| message.contains(text))
}

impl Examined {
    /// Reads a file without changing it. Damage is no error. `name` is what messages call it.
    pub(crate) async fn read(path: &Path, name: &str) -> Result<Self> {
        let path = path.to_owned();
        let examined = tokio::task::spawn_blocking(move || examine(&path)).await.expect("it returns its errors");
        examined.map_err(|bad| bad.into_error(name))
    }

    /// Returns the content with the state that [`Finding::judge`] gives it.
    pub(crate) fn judge(self, has_extensions: bool, in_pod: Option<&Integrity>) -> Content {
        Content { integrity: self.finding.judge(has_extensions, in_pod), ..self.content }
    }
}

impl Content {
    /// Returns the number of rows in all tables.
    pub fn rows(&self) -> u64 {
        self.tables.values().map(|table| table.rows).sum()
    }

    /// Returns whether the file is known to be intact.
    pub fn is_intact(&self) -> bool {
        self.integrity.is_intact()
    }

    /// Reads a file, and fails if it is damaged. `has_extensions` says whether its rqlited loads any.
    pub(crate) async fn read(path: &Path, name: &str, has_extensions: bool) -> Result<Self> {
        Examined::read(path, name).await?.judge(has_extensions, None).unless_damaged().map_err(|it| it.into_error(name))
    }

    pub(crate) fn unless_damaged(self) -> Result<Self, BadFile> {
        match self.integrity {
            Integrity::Damaged(evidence) => Err(BadFile::Damaged(evidence)),
            _ => Ok(self),
        }
    }

    /// Returns the warning for a file that is neither known to be intact nor to be damaged.
    pub(crate) fn doubt(&self) -> Option<String> {
        let Integrity::Unknown(reason) = &self.integrity else { return None };
        Some(format!("the file isn't known to be intact: {reason}. An extension of the release can explain that"))
    }

    /// Whether all rows of a table were counted, or it is known not to exist.
    pub(crate) fn is_counted(&self, name: &str) -> bool {
        self.table(name).or(self.table(SCHEMA)).is_some_and(|table| !table.is_partial)
    }

    /// Whether it has a table, and each row could be read.
    pub(crate) fn is_whole(&self) -> bool {
        !self.tables.is_empty() && self.tables.values().chain(self.internal.values()).all(|table| !table.is_partial)
    }

    /// Returns the tables that have more rows than in another content, with that difference.
    pub(crate) fn surplus_over<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = (&'a str, u64)> {
        self.tables.iter().filter_map(|(name, table)| {
            let surplus = table.rows.saturating_sub(other.table(name).map_or(0, |table| table.rows));
            (surplus > 0).then_some((name.as_str(), surplus))
        })
    }

    /// Whether it has a table with more rows than another content, as far as its rows can be counted. An empty database is intact,
    /// too. So compared with that, each part that can't be counted has more.
    pub(crate) fn has_more_than(&self, other: &Self) -> bool {
        let rows = |content: &Self, name: &str| content.table(name).map(|table| table.rows);
        let is_empty = other.rows() == 0;
        let mut tables = self.tables.iter().chain(&self.internal);
        tables.any(|(name, table)| Some(table.rows) > rows(other, name) || table.is_partial && is_empty)
    }

    pub(crate) fn table(&self, name: &str) -> Option<&Table> {
        self.tables.get(name).or_else(|| self.internal.get(name))
    }

    /// Returns the names of the tables that differ, or that only one side has.
    pub(crate) fn differences(&self, other: &Self) -> Vec<String> {
        let names = [self, other].into_iter().flat_map(|side| side.tables.keys().chain(side.internal.keys()));
        let different: BTreeSet<_> = names.filter(|name| self.table(name) != other.table(name)).cloned().collect();
        Vec::from_iter(different)
    }
}

/// Blocks until it has read all rows that can be read.
pub(crate) fn examine(path: &Path) -> Result<Examined, BadFile> {
    let file = File::open(path).map_err(BadFile::unreadable)?;
    let (bytes, mut header) = (file.metadata().map_err(BadFile::unreadable)?.len(), Vec::new());
    file.take(HEADER_BYTES as u64).read_to_end(&mut header).map_err(BadFile::unreadable)?;
    // This stays if not even the schema can be read.
    let mut all = BTreeMap::from([(SCHEMA.to_owned(), Table { is_partial: true, ..Table::default() })]);
    if let Err(evidence) = check_header(&header, bytes) {
        let content = Content { bytes, internal: all, ..Content::default() };
        return Ok(Examined { content, finding: Finding::Damage(evidence) });
    }
    let path = std::path::absolute(path).map_err(BadFile::unreadable)?;
    let needs = needs::Needs::read(&path);
    let find = || {
        let database = open(&path)?;
        check::find(&database, &stored_tables(&database)?, needs.has_tokenizer())
    };
    let (found, summed) = std::thread::scope(|scope| {
        let summed = scope.spawn(|| sum_up(&open(&path)?, &mut all));
        (find(), summed.join().expect("it returns its errors"))
    });
    let mut finding = found.or_else(|error| finding_of(&error))?;
    if let Err(error) = summed {
        let of_rows = finding_of(&error)?;
        finding = if matches!(finding, Finding::Damage(_)) { finding } else { of_rows };
    }
    let (internal, tables) = all.into_iter().partition(|(name, _)| name.starts_with("sqlite_"));
    let hazards = hazards::Hazards::read(&path);
    Ok(Examined { content: Content { bytes, tables, internal, hazards, needs, ..Content::default() }, finding })
}

/// SQLite takes an empty file for an empty database, and has only a general message for the other cases.
fn check_header(header: &[u8], bytes: u64) -> Result<(), String> {
    if bytes == 0 {
        return Err("is empty".to_owned());
    }
    if !header.starts_with(MAGIC) && !MAGIC.starts_with(header) {
        let is_sql = [&b"PRAGMA"[..], b"BEGIN", b"CREATE"].iter().any(|start| header.starts_with(start));
        let hint = if is_sql { ", but SQL. Make one with: sqlite3 NEW.sqlite < FILE" } else { "" };
        return Err(format!("is no SQLite database{hint}"));
    }
    if header.len() < HEADER_BYTES {
        return Err(format!("is cut off: it has only {bytes} bytes"));
    }
    let number = |range: Range<usize>| header[range].iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte));
    let page = if number(16..18) == 1 { 1 << 16 } else { number(16..18) };
    // The number of pages is valid if it was written with the last change.
    let expected = if number(24..28) == number(92..96) { number(28..32) * page } else { 0 };
    if bytes < expected {
        return Err(format!("is cut off: it has {bytes} of {expected} bytes"));
    }
    if !bytes.is_multiple_of(page) {
        return Err("is cut off, or has text at its end: its size is no multiple of its page size".to_owned());
    }
    Ok(())
}

/// Opens a file with a stand-in for each collation.
fn open(path: &Path) -> rusqlite::Result<Connection> {
    let database = open_plain(path)?;
    // A table WITHOUT ROWID can be read only if its collation exists. Its order doesn't matter for that.
    database.collation_needed(|database, name| database.create_collation(name, str::cmp))?;
    Ok(database)
}

/// Returns SQLite's URI for an absolute path.
pub(crate) fn uri(path: &Path) -> String {
    let escaped: String = path.as_os_str().as_encoded_bytes().iter().map(|byte| format!("%{byte:02X}")).collect();
    format!("file:{escaped}")
}

/// With `immutable`, SQLite creates no files beside a database that is in WAL mode.
pub(crate) fn open_plain(path: &Path) -> rusqlite::Result<Connection> {
    let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_URI | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let database = Connection::open_with_flags(format!("{}?immutable=1", uri(path)), flags)?;
    database.pragma_update(None, "cell_size_check", true)?;
    Ok(database)
}

fn names(database: &Connection, query: &str, parameters: &[&String]) -> rusqlite::Result<Vec<String>> {
    database.prepare(query)?.query_map(rusqlite::params_from_iter(parameters), |row| row.get(0))?.collect()
}

/// Virtual tables have no pages. Their rows are in ordinary tables.
fn stored_tables(database: &Connection) -> rusqlite::Result<Vec<String>> {
    names(
        database,
        &format!("SELECT name FROM {SCHEMA} WHERE type = 'table' AND rootpage > 0 AND {NO_STATISTICS}"),
        &[],
    )
}

/// Adds the sum of each table, also of those behind a damaged one. Returns the first error.
fn sum_up(database: &Connection, tables: &mut BTreeMap<String, Table>) -> rusqlite::Result<()> {
    let definitions = format!("SELECT type, name, tbl_name, sql FROM {SCHEMA} WHERE {NO_STATISTICS}");
    tables.insert(SCHEMA.to_owned(), sum(database, &definitions)?);
    let mut first_error = Ok(());
    for name in stored_tables(database)? {
        // Columns that are computed when they are read may need an extension.
        let columns = names(database, "SELECT name FROM pragma_table_xinfo(?) WHERE hidden != 2", &[&name])?;
        let columns: Vec<_> = columns.iter().map(|column| quoted(column)).collect();
        let query = format!("SELECT {} FROM {} NOT INDEXED", columns.join(", "), quoted(&name));
        let mut table = Table::default();
        let result = add_rows(database, &query, &mut table);
        tables.insert(name, Table { is_partial: result.is_err(), ..table });
        first_error = first_error.and(result);
    }
    first_error
}

fn sum(database: &Connection, query: &str) -> rusqlite::Result<Table> {
    let mut table = Table::default();
    add_rows(database, query, &mut table).map(|()| table)
}

fn add_rows(database: &Connection, query: &str, table: &mut Table) -> rusqlite::Result<()> {
    let mut statement = database.prepare(query)?;
    let columns = statement.column_count();
    let (mut rows, mut hasher) = (statement.query([])?, RowHasher::default());
    while let Some(row) = rows.next()? {
        table.checksum = table.checksum.wrapping_add(hasher.hash(row, 0..columns)?);
        table.rows += 1;
    }
    Ok(())
}

/// Hashes the types and values of rows. It keeps its buffer between them.
#[derive(Default)]
pub(crate) struct RowHasher(Vec<u8>);

impl RowHasher {
    pub(crate) fn hash(&mut self, row: &Row<'_>, columns: Range<usize>) -> rusqlite::Result<u128> {
        self.0.clear();
        for column in columns {
            match row.get_ref(column)? {
                ValueRef::Null => self.add(0, &[]),
                ValueRef::Integer(number) => self.add(1, &number.to_le_bytes()),
                ValueRef::Real(number) => self.add(2, &number.to_le_bytes()),
                ValueRef::Text(bytes) => self.add(3, bytes),
                ValueRef::Blob(bytes) => self.add(4, bytes),
            }
        }
        Ok(XxHash3_128::oneshot(&self.0))
    }

    fn add(&mut self, kind: u8, bytes: &[u8]) {
        self.0.push(kind);
        self.0.extend_from_slice(&bytes.len().to_le_bytes());
        if bytes.len() > MAX_COPIED {
            self.0.extend_from_slice(&XxHash3_128::oneshot(bytes).to_le_bytes());
        } else {
            self.0.extend_from_slice(bytes);
        }
    }
}

#[cfg(test)]
impl Content {
    /// Returns the content of a file with one table.
    pub(crate) fn with_rows(rows: u64) -> Self {
        Self { tables: [("t".to_owned(), Table { rows, ..Table::default() })].into(), ..Self::default() }
    }
}

#[cfg(test)]
#[expect(clippy::disallowed_methods, reason = "these tests write files")]
mod tests;
