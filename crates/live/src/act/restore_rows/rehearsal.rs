//! Runs the statements on the download first, so that SQLite finds each conflict before the cluster does.

use std::path::Path;

use rusqlite::Connection;
use rusqlite::config::DbConfig;

use super::failure::{Failure, Outcome};
use crate::act::sql::FOREIGN_KEYS;
use crate::observe::extensions::{Part, message_of};

/// The writes stay in the WAL of the download, so the file itself keeps the rows from before.
pub(super) struct Rehearsal {
    connection: Connection,
    /// The part of an extension that has ended the rehearsal. All later statements count as successes.
    pub(super) missing_part: Option<Part>,
}

/// The result of a statement.
pub(super) enum Trial {
    /// It has changed a row, or it wasn't tried.
    Changed,
    Unchanged,
    /// A constraint or a trigger has refused a row, with this message. The transaction goes on.
    Rejected(String),
}

impl Rehearsal {
    /// Opens the download. That changes its header, so it comes before all reading.
    pub(super) fn open(present: &Path, checks_foreign_keys: bool) -> rusqlite::Result<Self> {
        let connection = Connection::open(present)?;
        connection.set_db_config(DbConfig::SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, true)?;
        connection
            .execute_batch("PRAGMA synchronous = OFF; PRAGMA journal_mode = WAL; PRAGMA wal_autocheckpoint = 0")?;
        // Each INSERT with several rows journals the pages that it changes.
        connection.pragma_update(None, "temp_store", "MEMORY")?;
        connection.pragma_update(None, FOREIGN_KEYS, checks_foreign_keys)?;
        Ok(Self { connection, missing_part: None })
    }

    pub(super) fn try_write(&mut self, statement: &str) -> Outcome<Trial> {
        match self.execute(statement) {
            Ok(has_changed) => Ok(if has_changed { Trial::Changed } else { Trial::Unchanged }),
            Err(error) if is_constraint(&error) && !self.connection.is_autocommit() => {
                Ok(Trial::Rejected(message_of(&error)))
            }
            Err(error) => Err(Failure::refused(format!(
                "SQLite refuses the rows: {}\nIf a table is missing, add it with --table. If a trigger is the cause, leave it out with --skip-trigger",
                message_of(&error)
            ))),
        }
    }

    /// Runs statements that must succeed.
    pub(super) fn run(&mut self, statements: &[impl AsRef<str>]) -> Outcome<()> {
        for statement in statements.iter().map(AsRef::as_ref) {
            if let Err(error) = self.execute(statement) {
                let start: String = statement.lines().next().unwrap_or_default().chars().take(100).collect();
                let advice = if is_constraint(&error) {
                    "A row would lack its parent. Select the parent's table too, or leave the row out with --where. If a trigger is the cause, leave it out with --skip-trigger"
                } else {
                    "If a newer object has that name, rename or drop it with rqchart shell"
                };
                return Err(Failure::refused(format!("SQLite refuses {start}: {}\n{advice}", message_of(&error))));
            }
        }
        Ok(())
    }

    /// Runs a check of a full-text index. Returns `None` if it can't run.
    pub(super) fn passes(&self, check: &str) -> Option<bool> {
        if self.missing_part.is_some() {
            return None;
        }
        match self.connection.execute(check, []) {
            Ok(_) => Some(true),
            Err(error) => (error.sqlite_error_code() == Some(rusqlite::ErrorCode::DatabaseCorrupt)).then_some(false),
        }
    }

    /// Returns whether it has changed a row.
    fn execute(&mut self, statement: &str) -> rusqlite::Result<bool> {
        if self.missing_part.is_some() {
            return Ok(true);
        }
        let result = self.connection.prepare(statement).and_then(|mut statement| statement.exists([]));
        match result {
            Ok(_) => Ok(self.connection.changes() > 0),
            Err(error) => {
                self.missing_part = Part::missing_in(&error);
                if self.missing_part.is_some() { Ok(true) } else { Err(error) }
            }
        }
    }
}

fn is_constraint(error: &rusqlite::Error) -> bool {
    error.sqlite_error_code() == Some(rusqlite::ErrorCode::ConstraintViolation)
}
