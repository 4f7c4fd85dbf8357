//! Finds the collations, functions, modules and tokenizers that a file needs from its application.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::time::Duration;

use rqchart::internal::views::items;
use rqchart_core::internal::sql::has_word;
use rusqlite::Connection;
use tokio::time::timeout;

use super::{Content, names, open_plain};
use crate::connect::rqlite::Node;
use crate::observe::extensions::{Part, PartKind, Samples, quoted, with_stand_ins};

/// How many tables a warning names.
const NAMED: usize = 5;
/// The parts that a node has. SQLite has no list of tokenizers.
const PARTS: &str = "SELECT 'collation', name FROM pragma_collation_list UNION SELECT 'function', name FROM pragma_function_list \
    UNION SELECT 'module', name FROM pragma_module_list";

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(super) struct Needs {
    /// The tables and views that need each part.
    users: BTreeMap<Part, BTreeSet<String>>,
    /// Whether a node has said that it lacks these parts.
    is_confirmed: bool,
}

impl Needs {
    /// They only lead to warnings, so an error is none of the file.
    pub(super) fn read(path: &Path) -> Self {
        let mut needs = Self::default();
        _ = needs.add_tables(path);
        needs
    }

    fn add_tables(&mut self, path: &Path) -> rusqlite::Result<()> {
        let mut database = open_with_triggers(path)?;
        let query = "SELECT name, sql FROM sqlite_schema WHERE type IN ('table', 'view') AND name NOT GLOB 'sqlite_*'";
        let tables: rusqlite::Result<Vec<(String, String)>> =
            database.prepare(query)?.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?.collect();
        for (table, definition) in tables? {
            let missing = missing_parts(&database, &table, &definition)?;
            if !missing.is_empty() {
                database = open_with_triggers(path)?; // without the stand-ins
            }
            for part in missing.into_iter().filter(|part| !is_built_in(part)) {
                self.users.entry(part).or_default().insert(table.clone());
            }
        }
        Ok(())
    }

    pub(super) fn has_tokenizer(&self) -> bool {
        self.users.keys().any(|part| part.kind == PartKind::Tokenizer)
    }

    pub(super) fn warnings(&self) -> impl Iterator<Item = String> {
        self.users.iter().map(|(Part { kind, name }, tables)| {
            let mut named: Vec<_> = tables.iter().take(NAMED).cloned().collect();
            named.extend((tables.len() > NAMED).then(|| format!("and {} more", tables.len() - NAMED)));
            let lack = if self.is_confirmed && *kind != PartKind::Tokenizer {
                "neither rqlite nor the release's extensions have it. So"
            } else {
                "rqlite doesn't have it. Unless an extension of the release does,"
            };
            format!(
                "the {} {name} is needed for {}, but {lack} statements that use it fail, and scheduled backups can fail, too. \
                 Add an extension with it to rqlite.extensions, or remove it from the schema first",
                kind.word(),
                named.join(", ")
            )
        })
    }
}

/// SQLite doesn't load the triggers of a database that is read-only, so this makes temporary ones.
fn open_with_triggers(path: &Path) -> rusqlite::Result<Connection> {
    let database = open_plain(path)?;
    database.pragma_update(None, "temp_store", "MEMORY")?;
    for definition in names(&database, "SELECT sql FROM sqlite_schema WHERE type = 'trigger'", &[])? {
        if let Some(rest) = definition.strip_prefix("CREATE TRIGGER ") {
            _ = database.execute(&format!("CREATE TEMP TRIGGER {rest}"), []);
        }
    }
    Ok(database)
}

/// Returns what SQLite lacks to compile statements for a table or view. The database keeps the stand-ins.
fn missing_parts(database: &Connection, table: &str, definition: &str) -> rusqlite::Result<Vec<Part>> {
    let compile = |database: &Connection, sql: &str| with_stand_ins(database, || database.prepare(sql).map(drop)).0;
    // The columns of a view are known only when it compiles.
    let mut missing = compile(database, &Samples::new(database, table).select);
    let Samples { select, insert, update, delete } = Samples::new(database, table);
    missing.extend([select, insert, update, delete].iter().flat_map(|sql| compile(database, sql)));
    if definition.starts_with("CREATE VIRTUAL TABLE") {
        // FTS5 loads its tokenizer only when it runs a search.
        let search = format!("SELECT 1 FROM {0} WHERE {0} MATCH 'rqchart'", quoted(table));
        missing.extend(database.query_row(&search, [], |_| Ok(())).err().as_ref().and_then(Part::missing_in));
    } else if definition.starts_with("CREATE TABLE") && has_word(definition, "check") {
        // SQLite leaves out the CHECK constraints of a database that is read-only.
        missing.extend(compile(&Connection::open_in_memory()?, definition));
    }
    Ok(missing)
}

/// Whether rqlited has a part that the local SQLite lacks. That is only Geopoly.
fn is_built_in(part: &Part) -> bool {
    part.name.to_ascii_lowercase().starts_with("geopoly")
}

impl Content {
    /// Returns whether its schema needs a collation, function, module or tokenizer that rqlite isn't known to have.
    /// [`warnings`](Self::warnings) names them.
    pub fn needs_extension(&self) -> bool {
        !self.needs.users.is_empty()
    }

    /// Forgets the needs that the extensions of a node meet. All stay if it can't be asked, as without the permission `query`.
    pub(crate) async fn for_node(mut self, node: &Node) -> Self {
        if !self.needs_extension() {
            return self;
        }
        let ask = Box::pin(async { node.connect().await?.query(PARTS).await });
        if let Ok(Ok(rows)) = timeout(Duration::from_secs(10), ask).await {
            let has = |part: &Part| {
                let is_named = |name: &str| name.eq_ignore_ascii_case(&part.name);
                items(&rows).any(|row| row[0] == part.kind.word() && row[1].as_str().is_some_and(is_named))
            };
            self.needs.users.retain(|part, _| !has(part));
            self.needs.is_confirmed = true;
        }
        self
    }
}
