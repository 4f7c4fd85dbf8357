//! A copy of the schema without rows, which follows a script while it is judged.

use rqchart_core::sql::{Token, begins_with, created, tokens};
use rusqlite::Connection;

use super::syntax::scratch_database;
use crate::error::{Error, Result};

pub(super) struct Mirror(Connection);

impl Mirror {
    pub(super) fn new(definitions: &[String]) -> Result<Self> {
        let mirror = Self(scratch_database().map_err(|error| Error::cannot("check the SQL", error))?);
        for definition in definitions {
            mirror.follow(definition);
        }
        Ok(mirror)
    }

    /// Runs a statement if it changes only the schema. What fails here, as without an extension, stays unknown.
    pub(super) fn follow(&self, statement: &str) {
        if begins_with(statement, "create alter drop") && !copies_rows(&tokens(statement).collect::<Vec<_>>()) {
            _ = self.0.execute(statement, []);
        }
    }

    /// Returns the definition of a table or view, and those of its indexes and triggers.
    pub(super) fn definitions(&self, table: &str) -> Vec<String> {
        self.texts("SELECT sql FROM sqlite_schema WHERE tbl_name = ? COLLATE NOCASE AND sql NOT NULL", table)
    }

    pub(super) fn views(&self) -> Vec<String> {
        self.texts(
            "SELECT sql FROM (SELECT * FROM sqlite_schema UNION ALL SELECT * FROM sqlite_temp_schema) WHERE type = ?",
            "view",
        )
    }

    /// Returns the lists of columns that are unique in a table.
    pub(super) fn keys(&self, table: &str) -> Vec<Vec<String>> {
        let indexes = self.texts("SELECT name FROM pragma_index_list(?) WHERE \"unique\" AND NOT partial", table);
        let unique = indexes.iter().map(|index| self.texts("SELECT name FROM pragma_index_info(?)", index));
        let primary = self.texts("SELECT name FROM pragma_table_info(?) WHERE pk", table);
        unique.chain([primary, vec!["rowid".to_owned()]]).filter(|key| !key.is_empty()).collect()
    }

    fn texts(&self, query: &str, name: &str) -> Vec<String> {
        let read = || -> rusqlite::Result<_> {
            self.0.prepare(query)?.query_map([name], |row| row.get::<_, String>(0))?.collect()
        };
        read().unwrap_or_default()
    }
}

/// Whether a statement is `CREATE TABLE … AS SELECT`.
pub(super) fn copies_rows(tokens: &[Token<'_>]) -> bool {
    created(tokens).is_some_and(|(kind, name)| kind.is("table") && Token::at(tokens, name + 1).is("as"))
}
