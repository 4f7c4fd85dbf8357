//! Lets the local SQLite compile statements for a schema that needs extensions, and tells which parts of them it lacks.

use rusqlite::Connection;
use rusqlite::functions::FunctionFlags;
use rusqlite::types::Null;

/// The beginnings of SQLite's errors, which a name follows.
const ERRORS: [(&str, PartKind); 6] = [
    ("no such collation sequence: ", PartKind::Collation),
    ("no such function: ", PartKind::Function),
    ("unknown function: ", PartKind::Function),
    ("no such module: ", PartKind::Module),
    ("no such tokenizer: ", PartKind::Tokenizer),
    ("unknown tokenizer: ", PartKind::Tokenizer),
];

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum PartKind {
    Collation,
    Function,
    /// The module of a virtual table.
    Module,
    /// The tokenizer of a table for full-text search.
    Tokenizer,
}

/// Something that an application or an extension adds to SQLite.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct Part {
    pub(crate) kind: PartKind,
    pub(crate) name: String,
}

impl PartKind {
    pub(crate) fn word(self) -> &'static str {
        match self {
            Self::Collation => "collation",
            Self::Function => "function",
            Self::Module => "module",
            Self::Tokenizer => "tokenizer",
        }
    }
}

impl Part {
    /// Returns the part whose absence has caused an error.
    pub(crate) fn missing_in(error: &rusqlite::Error) -> Option<Self> {
        let message = message_of(error);
        let (name, kind) = ERRORS.iter().find_map(|(start, kind)| Some((message.split_once(start)?.1, *kind)))?;
        Some(Self { kind, name: name.trim_end_matches("()").to_owned() })
    }

    /// Adds a stand-in, with which statements compile. Modules and tokenizers have none.
    fn add_stand_in(&self, database: &Connection) -> bool {
        let flags = FunctionFlags::SQLITE_UTF8 | FunctionFlags::SQLITE_DETERMINISTIC | FunctionFlags::SQLITE_INNOCUOUS;
        match self.kind {
            PartKind::Collation => database.create_collation(&*self.name, str::cmp).is_ok(),
            PartKind::Function => database.create_scalar_function(&*self.name, -1, flags, |_| Ok(Null)).is_ok(),
            PartKind::Module | PartKind::Tokenizer => false,
        }
    }
}

/// Returns SQLite's message without the statement, which can have megabytes of rows.
pub(crate) fn message_of(error: &rusqlite::Error) -> String {
    match error {
        rusqlite::Error::SqlInputError { msg, .. } => msg.clone(),
        other => other.to_string(),
    }
}

/// Repeats an attempt with a stand-in for each part that it lacks. Returns those parts, and whether it has succeeded in the end.
pub(crate) fn with_stand_ins(database: &Connection, attempt: impl Fn() -> rusqlite::Result<()>) -> (Vec<Part>, bool) {
    let mut missing = Vec::new();
    loop {
        let Err(error) = attempt() else { return (missing, true) };
        let Some(part) = Part::missing_in(&error).filter(|part| !missing.contains(part)) else {
            return (missing, false);
        };
        let can_go_on = part.add_stand_in(database);
        missing.push(part);
        if !can_go_on {
            return (missing, false);
        }
    }
}

/// Statements that use all parts of a table or view, such as its defaults, indexes and triggers. They are only for compiling.
pub(crate) struct Samples {
    pub(crate) select: String,
    pub(crate) insert: String,
    pub(crate) update: String,
    pub(crate) delete: String,
}

impl Samples {
    pub(crate) fn new(database: &Connection, table: &str) -> Self {
        let read = || -> rusqlite::Result<Vec<String>> {
            database.prepare("SELECT name FROM pragma_table_info(?)")?.query_map([table], |row| row.get(0))?.collect()
        };
        let (columns, table) = (read().unwrap_or_default(), quoted(table));
        let each = |operator: &str| {
            columns.iter().map(|it| format!("{0} {operator} {0}", quoted(it))).collect::<Vec<_>>().join(", ")
        };
        Self {
            // Only a comparison needs the collation of a column.
            select: format!("SELECT {} FROM {table}", if columns.is_empty() { "*".to_owned() } else { each("<") }),
            insert: format!("INSERT INTO {table} DEFAULT VALUES"),
            update: format!("UPDATE {table} SET {}", each("=")),
            delete: format!("DELETE FROM {table} WHERE 1"),
        }
    }
}

pub(crate) fn quoted(name: &str) -> String {
    format!("\"{}\"", name.replace('"', "\"\""))
}
