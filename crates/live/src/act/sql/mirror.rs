//! A copy of the schema without rows, which follows a script while it is judged.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use rqchart_core::internal::sql::{Token, begins_with, created, tokens, written_table};
use rusqlite::Connection;
use rusqlite::hooks::{AuthAction, AuthContext, Authorization};

use super::flags::{FOREIGN_KEYS, RECURSIVE_TRIGGERS};
use super::syntax::scratch_database;
use crate::error::{Error, Result};
use crate::observe::extensions::{Samples, with_stand_ins};

const SCHEMAS: &str = "(SELECT * FROM sqlite_schema UNION ALL SELECT * FROM sqlite_temp_schema)";

pub(crate) struct Mirror {
    database: Connection,
    /// What SQLite's authorizer has reported.
    reach: Arc<Mutex<Reach>>,
}

/// The parts of the schema that a statement uses, also through triggers, views and foreign keys.
#[derive(Debug, Default)]
pub(crate) struct Reach {
    /// The triggers and views.
    pub(crate) programs: BTreeSet<String>,
    /// The tables that get rows, each with the trigger that inserts them.
    pub(crate) inserts: BTreeSet<(String, Option<String>)>,
    /// The writes to rows that exist.
    pub(crate) changes: BTreeSet<RowChange>,
}

/// An UPDATE of a column, or a DELETE.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct RowChange {
    pub(crate) table: String,
    /// `None` for a DELETE.
    pub(crate) column: Option<String>,
    /// `None` for the statement itself, and for a foreign key.
    pub(crate) trigger: Option<String>,
}

impl Reach {
    /// Whether it has a trigger or a view.
    pub(crate) fn runs(&self, program: &str) -> bool {
        self.programs.iter().any(|other| other.eq_ignore_ascii_case(program))
    }
}

impl Mirror {
    pub(crate) fn new(definitions: &[String]) -> Result<Self> {
        let reach = Arc::<Mutex<Reach>>::default();
        let reported = Arc::clone(&reach);
        let note = move |context: AuthContext<'_>| {
            let mut reach = reported.lock().expect("no holder panics");
            let trigger = context.accessor.map(str::to_owned);
            reach.programs.extend(trigger.clone());
            match context.action {
                AuthAction::Insert { table_name } => _ = reach.inserts.insert((table_name.to_owned(), trigger)),
                AuthAction::Update { table_name, column_name } => {
                    let column = Some(column_name.to_owned());
                    reach.changes.insert(RowChange { table: table_name.to_owned(), column, trigger });
                }
                AuthAction::Delete { table_name } => {
                    reach.changes.insert(RowChange { table: table_name.to_owned(), column: None, trigger });
                }
                _ => {}
            }
            Authorization::Allow
        };
        let open = || -> rusqlite::Result<_> {
            let mut database = scratch_database()?;
            database.pragma_update(None, FOREIGN_KEYS, false)?;
            database.authorizer(Some(note)).map(|()| database)
        };
        let mirror = Self { database: open().map_err(|error| Error::cannot("check the SQL", error))?, reach };
        for definition in definitions {
            mirror.follow(definition);
        }
        Ok(mirror)
    }

    /// Turns a flag on, if it makes statements fire more triggers.
    pub(crate) fn turn_on(&self, flag: &str) {
        if [FOREIGN_KEYS, RECURSIVE_TRIGGERS].contains(&flag) {
            _ = self.database.pragma_update(None, flag, true);
        }
    }

    /// Makes the change that a statement makes to the schema. What fails here, as without the module of a virtual table, stays unknown.
    pub(crate) fn follow(&self, statement: &str) {
        if !begins_with(statement, "create alter drop") {
            return;
        }
        let tokens: Vec<_> = tokens(statement).collect();
        let without_rows = created(&tokens).filter(|_| copies_rows(&tokens)).map(|(_, name)| {
            let (table, query) = statement.split_at(tokens[name + 1].end());
            format!("{table} SELECT * FROM ({query}\n) WHERE 0 LIMIT 0")
        });
        let statement = without_rows.as_deref().unwrap_or(statement);
        with_stand_ins(&self.database, || self.database.execute(statement, []).map(drop));
    }

    /// Compiles a write, and returns what SQLite says that it uses.
    pub(crate) fn reach(&self, statement: &str, tokens: &[Token<'_>]) -> Reach {
        let take = || std::mem::take(&mut *self.reach.lock().expect("no holder panics"));
        take();
        let assumed = if self.compiles(statement) { Vec::new() } else { self.compile_parts(tokens) };
        let mut reach = take();
        reach.programs.extend(assumed);
        reach
    }

    fn compiles(&self, statement: &str) -> bool {
        with_stand_ins(&self.database, || self.database.prepare(statement).map(drop)).1
    }

    /// For a write that only the cluster can compile: compiles a read of each view that it names, and a simple write of its kind.
    /// If that fails too, returns all triggers of its table.
    fn compile_parts(&self, tokens: &[Token<'_>]) -> Vec<String> {
        for view in self.texts(&format!("SELECT name FROM {SCHEMAS} WHERE type = ?"), "view") {
            if tokens.iter().any(|token| token.name().eq_ignore_ascii_case(&view)) {
                self.compiles(&Samples::new(&self.database, &view).select);
            }
        }
        let Some((verb, table)) = written_table(tokens) else { return Vec::new() };
        let table = tokens[table].name();
        let Samples { insert, update, delete, .. } = Samples::new(&self.database, &table);
        let updates = tokens.iter().any(|token| token.is("update"));
        let samples = [(verb.is("insert replace"), insert), (updates, update), (verb.is("delete"), delete)];
        if samples.iter().filter(|(is_meant, _)| *is_meant).all(|(_, sample)| self.compiles(sample)) {
            return Vec::new();
        }
        self.texts(
            &format!("SELECT name FROM {SCHEMAS} WHERE type = 'trigger' AND tbl_name = ? COLLATE NOCASE"),
            &table,
        )
    }

    /// Returns the definitions of all views, and of the tables and triggers that may use random values.
    pub(super) fn doubtful_definitions(&self) -> Vec<String> {
        self.texts(&format!("SELECT sql FROM {SCHEMAS} WHERE type = 'view' OR sql LIKE ?"), "%random%")
    }

    pub(super) fn trigger(&self, name: &str) -> Option<String> {
        self.texts(&format!("SELECT sql FROM {SCHEMAS} WHERE type = 'trigger' AND name = ?"), name).pop()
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
            self.database.prepare(query)?.query_map([name], |row| row.get::<_, String>(0))?.collect()
        };
        read().unwrap_or_default()
    }
}

/// Whether a statement is `CREATE TABLE … AS SELECT`.
pub(super) fn copies_rows(tokens: &[Token<'_>]) -> bool {
    created(tokens).is_some_and(|(kind, name)| kind.is("table") && Token::at(tokens, name + 1).is("as"))
}
