//! Checks a SQLite file, and sums up its rows.

mod hazards;
mod needs;

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Display;
use std::fs::File;
use std::io::Read as _;
use std::path::Path;

use rqchart_core::plan::{FIND_DAMAGE, MISSING_EXTENSION};
use rusqlite::types::ValueRef;
use rusqlite::{Connection, OpenFlags};
use twox_hash::XxHash3_128;

use crate::error::{Error, Result};
use crate::observe::extensions::quoted;

const MAGIC: &[u8] = b"SQLite format 3\0";
pub(crate) const HEADER_BYTES: usize = 100;
/// SQLite's cache for the integrity check, which looks up each row in each index.
const CACHE_KIB: i32 = 24 << 10;
/// A longer value is hashed by itself, so that it isn't copied.
const MAX_COPIED: usize = 256;
/// The name that differences in the definitions of tables, indexes, views and triggers have.
const SCHEMA: &str = "sqlite_schema";
/// Each node analyzes its tables by itself, so these statistics differ.
const NO_STATISTICS: &str = "name NOT GLOB 'sqlite_stat[0-9]'";

/// The content of a SQLite file that is intact.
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
}

/// The rows of a table.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Table {
    /// How many there are.
    pub rows: u64,
    /// The sum of their hashes. A VACUUM can change their order.
    checksum: u128,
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

    /// The rows of an integrity check have no error code, so this reads SQLite's message.
    fn from_sqlite(error: impl Display) -> Self {
        let message = error.to_string();
        let is_local = ["disk I/O error", "disk is full", "out of memory"].iter().any(|text| message.contains(text));
        if is_local { Self::unreadable(error) } else { Self::Damaged(format!("is damaged: {error}")) }
    }
}

impl Content {
    /// Returns the number of rows in all tables.
    pub fn rows(&self) -> u64 {
        self.tables.values().map(|table| table.rows).sum()
    }

    /// Reads a file without changing it. `name` is what messages call it.
    pub(crate) async fn read(path: &Path, name: &str) -> Result<Self> {
        let path = path.to_owned();
        let content = tokio::task::spawn_blocking(move || read(&path)).await.expect("it returns its errors");
        content.map_err(|bad| bad.into_error(name))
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

/// Blocks until it has read all rows.
pub(crate) fn read(path: &Path) -> Result<Content, BadFile> {
    let file = File::open(path).map_err(BadFile::unreadable)?;
    let (bytes, mut header) = (file.metadata().map_err(BadFile::unreadable)?.len(), Vec::new());
    file.take(HEADER_BYTES as u64).read_to_end(&mut header).map_err(BadFile::unreadable)?;
    check_header(&header, bytes).map_err(BadFile::Damaged)?;
    let path = std::path::absolute(path).map_err(BadFile::unreadable)?;
    let needs = needs::Needs::read(&path);
    let (check, all) = std::thread::scope(|scope| {
        let all = scope.spawn(|| sum_up(&open(&path)?));
        (check_integrity(&path, &needs), all.join().expect("it returns its errors"))
    });
    let all = check.and(all.map_err(BadFile::from_sqlite))?;
    let (internal, tables) = all.into_iter().partition(|(name, _)| name.starts_with("sqlite_"));
    Ok(Content { bytes, tables, internal, hazards: hazards::Hazards::read(&path), needs })
}

fn check_integrity(path: &Path, needs: &needs::Needs) -> Result<(), BadFile> {
    let database = open(path).map_err(BadFile::from_sqlite)?;
    database.pragma_update(None, "cache_size", -CACHE_KIB).map_err(BadFile::from_sqlite)?;
    // Without its tokenizer, FTS5 ends the check with an error that doesn't say why.
    if !needs.has_tokenizer() && is_checked(database.query_row(FIND_DAMAGE, [], |row| row.get(0)))? {
        return Ok(());
    }
    // A table needs an extension, so the others are checked one by one. Its own rows are still read for their sum.
    let of_table = FIND_DAMAGE.replace("pragma_integrity_check", "pragma_integrity_check(?)");
    for table in stored_tables(&database).map_err(BadFile::from_sqlite)? {
        is_checked(database.query_row(&of_table, [table], |row| row.get(0)))?;
    }
    Ok(())
}

/// Reads the result of [`FIND_DAMAGE`]. Returns false if SQLite lacks an extension for the check.
fn is_checked(damage: rusqlite::Result<String>) -> Result<bool, BadFile> {
    match damage {
        Err(rusqlite::Error::QueryReturnedNoRows) => Ok(true),
        Ok(result) => Err(BadFile::from_sqlite(result.lines().take(2).collect::<Vec<_>>().join(" "))),
        Err(error) if MISSING_EXTENSION.iter().any(|text| error.to_string().contains(text)) => Ok(false),
        Err(error) => Err(BadFile::from_sqlite(error)),
    }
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
    let number = |range: std::ops::Range<usize>| header[range].iter().fold(0, |sum, byte| sum << 8 | u64::from(*byte));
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

/// With `immutable`, SQLite creates no files beside a database that is in WAL mode.
fn open_plain(path: &Path) -> rusqlite::Result<Connection> {
    let escaped: String = path.as_os_str().as_encoded_bytes().iter().map(|byte| format!("%{byte:02X}")).collect();
    let flags = OpenFlags::SQLITE_OPEN_READ_ONLY | OpenFlags::SQLITE_OPEN_URI | OpenFlags::SQLITE_OPEN_NO_MUTEX;
    let database = Connection::open_with_flags(format!("file:{escaped}?immutable=1"), flags)?;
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

fn sum_up(database: &Connection) -> rusqlite::Result<BTreeMap<String, Table>> {
    let definitions = format!("SELECT type, name, tbl_name, sql FROM {SCHEMA} WHERE {NO_STATISTICS}");
    let mut tables = BTreeMap::from([(SCHEMA.to_owned(), sum(database, &definitions)?)]);
    for name in stored_tables(database)? {
        // Columns that are computed when they are read may need an extension.
        let columns = names(database, "SELECT name FROM pragma_table_xinfo(?) WHERE hidden != 2", &[&name])?;
        let columns: Vec<_> = columns.iter().map(|column| quoted(column)).collect();
        let table = sum(database, &format!("SELECT {} FROM {} NOT INDEXED", columns.join(", "), quoted(&name)))?;
        tables.insert(name, table);
    }
    Ok(tables)
}

fn sum(database: &Connection, query: &str) -> rusqlite::Result<Table> {
    let mut statement = database.prepare(query)?;
    let (columns, mut table) = (statement.column_count(), Table::default());
    let (mut rows, mut record) = (statement.query([])?, Vec::new());
    while let Some(row) = rows.next()? {
        record.clear();
        let mut add = |kind: u8, bytes: &[u8]| {
            record.push(kind);
            record.extend_from_slice(&bytes.len().to_le_bytes());
            if bytes.len() > MAX_COPIED {
                record.extend_from_slice(&XxHash3_128::oneshot(bytes).to_le_bytes());
            } else {
                record.extend_from_slice(bytes);
            }
        };
        for column in 0..columns {
            match row.get_ref(column)? {
                ValueRef::Null => add(0, &[]),
                ValueRef::Integer(number) => add(1, &number.to_le_bytes()),
                ValueRef::Real(number) => add(2, &number.to_le_bytes()),
                ValueRef::Text(bytes) => add(3, bytes),
                ValueRef::Blob(bytes) => add(4, bytes),
            }
        }
        let hash = XxHash3_128::oneshot(&record);
        table = Table { rows: table.rows + 1, checksum: table.checksum.wrapping_add(hash) };
    }
    Ok(table)
}

#[cfg(test)]
#[expect(clippy::disallowed_methods, reason = "these tests write files")]
mod tests;
