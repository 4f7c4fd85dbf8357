//! Asks a local SQLite without data: whether a statement is well-formed, and for the value of an expression.

use rqchart_core::internal::sql::{begins_with, tokens};
use rusqlite::Connection;

use crate::observe::extensions::message_of;

/// Opens an empty database that takes any collation.
pub(super) fn scratch_database() -> rusqlite::Result<Connection> {
    let database = Connection::open_in_memory()?;
    database.collation_needed(|database, name| database.create_collation(name, str::cmp))?;
    Ok(database)
}

/// Returns the value of an expression as a literal.
pub(super) fn evaluate(expression: &str) -> rusqlite::Result<String> {
    scratch_database()?.query_row(&format!("SELECT quote({expression})"), [], |row| row.get(0))
}

/// Whether one statement has no syntax error. Its tables needn't exist.
pub(super) fn is_valid(statement: &str) -> bool {
    let mut statement = statement.to_owned();
    // SQLite applies these pragmas to the whole process while it parses them.
    if begins_with(&statement, "pragma") {
        statement = statement.to_lowercase().replace("heap_limit", "x").replace("store_directory", "x");
    }
    let mut error = parse(&statement, "");
    // CREATE TRIGGER and ALTER TABLE look their table up before the parser has read the rest.
    if let Some(table) = error.strip_prefix("no such table: ").filter(|_| begins_with(&statement, "create alter")) {
        let table = table.strip_prefix("main.").unwrap_or(table).replace('"', "\"\"");
        let is_view = tokens(&statement).take(9).any(|word| word.is("instead"));
        let kind = if is_view { "VIEW" } else { "TABLE" };
        error = parse(&statement, &format!("CREATE {kind} \"{table}\" AS SELECT 1"));
    }
    !(error.ends_with(": syntax error") || error == "incomplete input" || error.starts_with("unrecognized token"))
}

/// Returns the error of preparing a statement in a new database with a schema, or an empty text.
fn parse(statement: &str, schema: &str) -> String {
    let prepare = || {
        let database = scratch_database()?;
        database.execute_batch(schema)?;
        database.prepare(statement).map(drop)
    };
    prepare().err().as_ref().map_or_default(message_of)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_syntax_counts() {
        for statement in [
            "DELETE FROM missing WHERE unknown(id)",
            "CREATE TABLE a (b COLLATE other)",
            "ALTER TABLE \"a\"\"b\" ADD COLUMN c TEXT",
            "CREATE TRIGGER a INSTEAD OF INSERT ON b BEGIN DELETE FROM c; END",
            "PRAGMA hard_heap_limit = 1",
            "COMMIT",
        ] {
            assert!(is_valid(statement), "{statement}");
        }
        for statement in [
            "WHERE id = 1",
            "DELETE FROM a DELETE FROM b",
            "SELECT 'open",
            "CREATE TABLE a (b COLLATE other,",
            "ALTER TABLE a ADD COLUMN b TEXT DELETE FROM a",
            "CREATE TRIGGER a AFTER INSERT ON b BEGIN",
            "CREATE TEMP TRIGGER IF NOT EXISTS a INSTEAD OF INSERT ON b BEGIN",
        ] {
            assert!(!is_valid(statement), "{statement}");
        }
    }
}
