//! The connection that reads the backup and the download of the running database side by side.

use std::cell::Cell;
use std::path::Path;

use rusqlite::Connection;
use rusqlite::functions::{Context, FunctionFlags};
use rusqlite::types::ValueRef;

use super::failure::{Failure, Outcome};
use super::schema::Schema;
use crate::observe::content::{open_plain, uri};
use crate::observe::extensions::quoted;

/// How many columns one call of [`DIFFERS`] compares. SQLite limits the arguments of a function.
const COLUMNS_PER_CALL: usize = 400;
/// The function that takes pairs of values, and returns whether a pair differs in a type or in a bit.
const DIFFERS: &str = "rqchart_differs";

pub(super) struct Workspace {
    /// The backup is its main database, so the names in a user's condition are those of the backup.
    pub(super) connection: Connection,
    pub(super) backup: Schema,
    /// The running database, as it was downloaded.
    pub(super) present: Schema,
    temporary_tables: Cell<u32>,
}

impl Workspace {
    /// Opens two files for reading. It doesn't see what is written to their WALs.
    pub(super) fn open(backup: &Path, present: &Path) -> Outcome<Self> {
        for (file, name) in [(backup, "the backup"), (present, "the running database")] {
            let encoding: String = open_plain(file)?.pragma_query_value(None, "encoding", |row| row.get(0))?;
            if encoding != "UTF-8" {
                let reason = format!("{name} stores its texts as {encoding}, and rows can be compared only in UTF-8");
                return Err(Failure::refused(reason));
            }
        }
        let connection = open_plain(backup)?;
        let flags = FunctionFlags::SQLITE_UTF8 | FunctionFlags::SQLITE_DETERMINISTIC;
        connection.create_scalar_function(DIFFERS, -1, flags, |call| Ok(has_different_pair(call)))?;
        connection.execute("ATTACH ? AS present", [format!("{}?immutable=1", uri(present))])?;
        let present = Schema::read(&connection, "present")?;
        let mut backup = Schema::read(&connection, "main")?;
        backup.adopt_foreign_keys(&present);
        Ok(Self { connection, backup, present, temporary_tables: Cell::new(0) })
    }

    /// Opens the download again, with the writes of the rehearsal.
    pub(super) fn attach_rehearsed(&self, present: &Path) -> Outcome<Schema> {
        self.connection.execute("ATTACH ? AS rehearsed", [uri(present)])?;
        Ok(Schema::read(&self.connection, "rehearsed")?)
    }

    /// Returns an unused name for a temporary table.
    pub(super) fn temporary_name(&self) -> String {
        self.temporary_tables.update(|count| count + 1);
        format!("temp.rqchart_{}", self.temporary_tables.get())
    }

    /// Runs a query for one number that isn't negative.
    pub(super) fn count(&self, query: &str) -> rusqlite::Result<u64> {
        self.connection.query_row(query, [], |row| row.get(0).map(i64::unsigned_abs))
    }
}

fn has_different_pair(call: &Context<'_>) -> bool {
    (0..call.len()).step_by(2).any(|at| differ(call.get_raw(at), call.get_raw(at + 1)))
}

/// Unlike in SQL, 1 differs from 1.0, and 0.0 from -0.0.
pub(super) fn differ(one: ValueRef<'_>, other: ValueRef<'_>) -> bool {
    match (one, other) {
        (ValueRef::Real(one), ValueRef::Real(other)) => one.to_bits() != other.to_bits(),
        _ => one != other,
    }
}

/// Returns the condition that the rows `old` and `new` [differ] in one of some columns.
pub(super) fn any_differs(columns: &[impl AsRef<str>]) -> String {
    let pair = |column: &str| format!("old.{0}, new.{0}", quoted(column));
    let pairs: Vec<_> = columns.iter().map(|column| pair(column.as_ref())).collect();
    let calls: String =
        pairs.chunks(COLUMNS_PER_CALL).map(|pairs| format!(" OR {DIFFERS}({})", pairs.join(", "))).collect();
    format!("(0{calls})")
}
