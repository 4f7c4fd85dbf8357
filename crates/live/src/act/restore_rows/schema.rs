//! The tables and triggers of a database file.

mod read;

use rusqlite::{Connection, Params, Row};

use crate::observe::extensions::quoted;

#[derive(Debug)]
pub(super) struct Schema {
    /// Without SQLite's own tables, and without those in which a virtual table stores its data.
    pub(super) tables: Vec<Table>,
    /// In the order of their creation.
    pub(super) triggers: Vec<Trigger>,
    /// The statements that create it again.
    pub(super) definitions: Vec<String>,
}

#[derive(Debug, PartialEq, Eq)]
pub(super) struct Trigger {
    pub(super) name: String,
    pub(super) table: String,
    pub(super) definition: String,
}

#[derive(Debug, Default)]
pub(super) struct Table {
    /// The name under which its file is attached.
    pub(super) database: &'static str,
    pub(super) name: String,
    pub(super) definition: String,
    pub(super) kind: TableKind,
    /// The columns that an INSERT can set. For a virtual table, the rowid is the first.
    pub(super) columns: Vec<Column>,
    pub(super) generated_columns: Vec<String>,
    /// The primary key. It is empty if there is none, or if a row has NULL in it.
    pub(super) key: Vec<KeyColumn>,
    /// The name of the rowid, if there is one that is no column.
    pub(super) hidden_rowid: Option<&'static str>,
    /// Whether SQLite can give the key of a deleted row to a new one.
    pub(super) reuses_keys: bool,
    pub(super) foreign_keys: Vec<ForeignKey>,
    /// The definitions of its indexes.
    pub(super) indexes: Vec<String>,
    /// The highest id that AUTOINCREMENT has given out.
    pub(super) sequence: Option<i64>,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub(super) enum TableKind {
    #[default]
    Plain,
    /// A full-text table that stores its texts.
    FullText,
    /// A full-text index of another table.
    ExternalIndex {
        content: String,
        is_fts5: bool,
    },
    /// A full-text index that stores no texts.
    Contentless,
    Rtree,
    /// Its rows can't be read here, for this reason.
    Unreadable(String),
}

#[derive(Debug, Default)]
pub(super) struct Column {
    pub(super) name: String,
    pub(super) declared_type: String,
    /// The expression of its default.
    pub(super) default: Option<String>,
}

#[derive(Debug, Clone)]
pub(super) struct KeyColumn {
    pub(super) name: String,
    pub(super) collation: String,
}

#[derive(Debug, Clone)]
pub(super) struct ForeignKey {
    pub(super) parent: String,
    pub(super) columns: Vec<String>,
    pub(super) parent_columns: Vec<String>,
    pub(super) on_delete: Action,
    pub(super) on_update: Action,
}

/// What a foreign key does to a child row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Action {
    None,
    Cascade,
    SetNull,
    SetDefault,
}

impl Action {
    /// Whether the child stays, and loses its reference.
    pub(super) fn unlinks(self) -> bool {
        matches!(self, Self::SetNull | Self::SetDefault)
    }
}

impl ForeignKey {
    /// Returns the condition that the row `old` refers to the row `parent`. The parent decides about affinity and collation.
    pub(super) fn is_parent(&self) -> String {
        let pairs = self.parent_columns.iter().zip(&self.columns);
        Vec::from_iter(pairs.map(|(to, from)| format!("parent.{} = +old.{}", quoted(to), quoted(from)))).join(" AND ")
    }
}

impl Trigger {
    /// Returns the statement that drops it.
    pub(super) fn removal(&self) -> String {
        format!("DROP TRIGGER {}", quoted(&self.name))
    }
}

impl KeyColumn {
    fn binary(name: &str) -> Self {
        Self { name: name.to_owned(), collation: "BINARY".to_owned() }
    }

    /// Returns the clause with which a comparison uses the key's index.
    pub(super) fn collate(&self) -> String {
        if self.collation == "BINARY" { String::new() } else { format!(" COLLATE {}", quoted(&self.collation)) }
    }
}

/// Whether a list has a name. SQLite ignores the case of names.
pub(super) fn has_name(names: &[impl AsRef<str>], name: &str) -> bool {
    names.iter().any(|other| other.as_ref().eq_ignore_ascii_case(name))
}

/// Returns all rows of a query.
pub(super) fn all_rows<T>(
    connection: &Connection,
    query: &str,
    parameters: impl Params,
    convert: impl FnMut(&Row<'_>) -> rusqlite::Result<T>,
) -> rusqlite::Result<Vec<T>> {
    connection.prepare(query)?.query_map(parameters, convert)?.collect()
}

impl Schema {
    /// Adds the foreign keys of a later schema, which are the ones that have acted. Keeps only those that fit these tables:
    /// SQLite doesn't check the names in a foreign key until it enforces it.
    pub(super) fn adopt_foreign_keys(&mut self, later: &Self) {
        for position in 0..self.tables.len() {
            let table = &self.tables[position];
            let mut keys = Vec::<ForeignKey>::new();
            for key in later.table(&table.name).into_iter().chain([table]).flat_map(|it| &it.foreign_keys) {
                let is_known =
                    keys.iter().any(|it| it.parent.eq_ignore_ascii_case(&key.parent) && it.columns == key.columns);
                let has_parent = self.table(&key.parent).is_some_and(|parent| parent.has_all(&key.parent_columns));
                let fits = has_parent && table.has_all(&key.columns) && key.columns.len() == key.parent_columns.len();
                if fits && !is_known {
                    keys.push(key.clone());
                }
            }
            self.tables[position].foreign_keys = keys;
        }
    }

    pub(super) fn position(&self, name: &str) -> Option<usize> {
        self.tables.iter().position(|table| table.is_named(name))
    }

    pub(super) fn table(&self, name: &str) -> Option<&Table> {
        self.tables.iter().find(|table| table.is_named(name))
    }

    pub(super) fn triggers_of<'a>(&'a self, table: &'a Table) -> impl Iterator<Item = &'a Trigger> {
        self.triggers.iter().filter(|trigger| table.is_named(&trigger.table))
    }

    /// Returns the statements that create a table with its indexes and triggers.
    pub(super) fn definitions_of<'a>(&'a self, table: &'a Table) -> impl Iterator<Item = &'a str> {
        let triggers = self.triggers_of(table).map(|trigger| &trigger.definition);
        [&table.definition].into_iter().chain(&table.indexes).chain(triggers).map(String::as_str)
    }
}

impl Table {
    pub(super) fn is_named(&self, name: &str) -> bool {
        self.name.eq_ignore_ascii_case(name)
    }

    /// Whether it is a full-text index without rows of its own.
    pub(super) fn is_index(&self) -> bool {
        matches!(self.kind, TableKind::ExternalIndex { .. } | TableKind::Contentless)
    }

    /// Returns its name for SQL, with that of its database.
    pub(super) fn path(&self) -> String {
        format!("{}.{}", self.database, quoted(&self.name))
    }

    pub(super) fn column(&self, name: &str) -> Option<&Column> {
        self.columns.iter().find(|column| column.name.eq_ignore_ascii_case(name))
    }

    fn has_all(&self, columns: &[String]) -> bool {
        let has = |name: &String| self.column(name).is_some() || has_name(&self.generated_columns, name);
        self.kind == TableKind::Plain && columns.iter().all(has)
    }

    pub(super) fn is_in_key(&self, column: &str) -> bool {
        self.key.iter().any(|part| part.name.eq_ignore_ascii_case(column))
    }

    /// Returns the columns that find a row in this file. A VACUUM can change a hidden rowid, so they may not find it in another.
    pub(super) fn locator(&self) -> Vec<KeyColumn> {
        self.hidden_rowid.map_or_else(|| self.key.clone(), |rowid| vec![KeyColumn::binary(rowid)])
    }

    /// Returns the columns by which people and statements name a row.
    pub(super) fn identity(&self) -> Vec<KeyColumn> {
        if self.key.is_empty() { self.locator() } else { self.key.clone() }
    }
}
