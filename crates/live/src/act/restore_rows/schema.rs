//! Reads the tables and triggers of a database file.

use rqchart_core::internal::sql::{Token, has_word, tokens};
use rusqlite::{Connection, Params, Row};

use super::failure::message_of;
use crate::observe::extensions::quoted;

/// A column can hide each of these names of the rowid.
const ROWID_NAMES: [&str; 3] = ["rowid", "_rowid_", "oid"];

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
    fn parse(text: &str) -> Self {
        match text {
            "CASCADE" => Self::Cascade,
            "SET NULL" => Self::SetNull,
            "SET DEFAULT" => Self::SetDefault,
            _ => Self::None,
        }
    }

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
    pub(super) fn read(connection: &Connection, database: &'static str) -> rusqlite::Result<Self> {
        let query =
            format!("SELECT type, name, tbl_name, sql FROM {database}.sqlite_schema WHERE sql NOT NULL ORDER BY rowid");
        let objects: Vec<(String, String, String, String)> = all_rows(connection, &query, [], |row| row.try_into())?;
        let query = "SELECT name FROM pragma_table_list WHERE schema = ? AND type = 'shadow'";
        let shadows: Vec<String> = all_rows(connection, query, [database], |row| row.get(0))?;
        let mut schema = Self { tables: Vec::new(), triggers: Vec::new(), definitions: Vec::new() };
        for (kind, name, table, definition) in objects.into_iter().filter(|object| !shadows.contains(&object.1)) {
            schema.definitions.push(definition.clone());
            match kind.as_str() {
                "table" if !name.starts_with("sqlite_") => {
                    schema
                        .tables
                        .push(Table::read(connection, Table { database, name, definition, ..Table::default() }));
                }
                "trigger" => schema.triggers.push(Trigger { name, table, definition }),
                _ => {}
            }
        }
        Ok(schema)
    }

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
    /// Completes a table that has only its name and definition.
    fn read(connection: &Connection, mut table: Self) -> Self {
        table.kind = TableKind::parse(&table.definition);
        if !matches!(table.kind, TableKind::Unreadable(_))
            && let Err(error) = table.read_details(connection)
        {
            table.kind = TableKind::Unreadable(message_of(&error));
        }
        table
    }

    fn read_details(&mut self, connection: &Connection) -> rusqlite::Result<()> {
        self.read_columns(connection)?;
        let rowid =
            ROWID_NAMES.into_iter().find(|it| self.column(it).is_none() && !has_name(&self.generated_columns, it));
        let Some(rowid) = rowid else {
            self.kind = TableKind::Unreadable("its columns hide all names of the rowid".to_owned());
            return Ok(());
        };
        if self.kind != TableKind::Plain {
            if self.is_index() {
                self.columns.clear();
            }
            self.columns.insert(0, Column { name: rowid.to_owned(), ..Column::default() });
            self.key = vec![KeyColumn::binary(rowid)];
            self.reuses_keys = true;
            return Ok(());
        }
        self.read_key(connection, rowid)?;
        self.read_foreign_keys(connection)?;
        let query = format!(
            "SELECT sql FROM {}.sqlite_schema WHERE type = 'index' AND tbl_name = ? AND sql NOT NULL ORDER BY rowid",
            self.database
        );
        self.indexes = all_rows(connection, &query, [&self.name], |row| row.get(0))?;
        if has_word(&self.definition, "autoincrement") {
            let query = format!("SELECT max(seq) FROM {}.sqlite_sequence WHERE name = ?", self.database);
            self.sequence = connection.query_row(&query, [&self.name], |row| row.get(0))?;
            self.reuses_keys = false;
        }
        Ok(())
    }

    fn read_columns(&mut self, connection: &Connection) -> rusqlite::Result<()> {
        let query = "SELECT name, type, dflt_value, hidden FROM pragma_table_xinfo(?, ?)";
        let read = |row: &Row<'_>| {
            Ok((Column { name: row.get(0)?, declared_type: row.get(1)?, default: row.get(2)? }, row.get(3)?))
        };
        for (column, hidden) in all_rows(connection, query, [&self.name, self.database], read)? {
            match hidden {
                0 => self.columns.push(column),
                1 => {} // the hidden column of a virtual table
                _ => self.generated_columns.push(column.name),
            }
        }
        Ok(())
    }

    fn read_key(&mut self, connection: &Connection, rowid: &'static str) -> rusqlite::Result<()> {
        let place = [self.name.as_str(), self.database];
        let query = "SELECT part.name, part.coll FROM pragma_index_list(?1, ?2) AS it, pragma_index_xinfo(it.name, ?2) AS part \
            WHERE it.origin = 'pk' AND part.key ORDER BY part.seqno";
        self.key =
            all_rows(connection, query, place, |row| Ok(KeyColumn { name: row.get(0)?, collation: row.get(1)? }))?;
        // Only an INTEGER PRIMARY KEY has no index.
        if self.key.is_empty()
            && let [column] = &primary_key(connection, place)?[..]
        {
            self.key = vec![KeyColumn::binary(column)];
            self.reuses_keys = true;
            return Ok(());
        }
        let query = "SELECT wr FROM pragma_table_list(?) WHERE schema = ?";
        if connection.query_row(query, place, |row| row.get(0))? {
            return Ok(());
        }
        self.hidden_rowid = Some(rowid);
        // Such a key can be NULL in many rows.
        for column in self.key.clone() {
            let query = format!("SELECT 1 FROM {} WHERE {} IS NULL", self.path(), quoted(&column.name));
            if connection.prepare(&query)?.exists([])? {
                self.key.clear();
            }
        }
        self.reuses_keys = self.key.is_empty();
        Ok(())
    }

    fn read_foreign_keys(&mut self, connection: &Connection) -> rusqlite::Result<()> {
        let query = r#"SELECT seq, "table", "from", "to", on_delete, on_update FROM pragma_foreign_key_list(?, ?) ORDER BY id, seq"#;
        let parts: Vec<(i64, String, String, Option<String>, String, String)> =
            all_rows(connection, query, [&self.name, self.database], |row| row.try_into())?;
        for parts in parts.chunk_by(|_, next| next.0 > 0) {
            let (_, parent, _, _, on_delete, on_update) = &parts[0];
            let named: Option<Vec<_>> = parts.iter().map(|part| part.3.clone()).collect();
            self.foreign_keys.push(ForeignKey {
                parent: parent.clone(),
                columns: parts.iter().map(|part| part.2.clone()).collect(),
                parent_columns: named.map_or_else(|| primary_key(connection, [parent, self.database]), Ok)?,
                on_delete: Action::parse(on_delete),
                on_update: Action::parse(on_update),
            });
        }
        Ok(())
    }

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

/// Returns the columns of a primary key. `place` has the names of the table and of its database.
fn primary_key(connection: &Connection, place: [&str; 2]) -> rusqlite::Result<Vec<String>> {
    all_rows(connection, "SELECT name FROM pragma_table_info(?, ?) WHERE pk ORDER BY pk", place, |row| row.get(0))
}

impl TableKind {
    fn parse(definition: &str) -> Self {
        if !definition.starts_with("CREATE VIRTUAL TABLE") {
            return Self::Plain;
        }
        let tokens: Vec<_> = tokens(definition).skip_while(|token| !token.is("using")).collect();
        let module = Token::at(&tokens, 1).name().to_ascii_lowercase();
        let option = tokens.windows(3).find(|it| it[0].is("content") && it[1].text == "=");
        let content = option.map(|it| if it[2].is(", )") { String::new() } else { it[2].name() });
        match (module.as_str(), content) {
            ("fts4" | "fts5", Some(content)) if content.is_empty() => Self::Contentless,
            ("fts4" | "fts5", Some(content)) => Self::ExternalIndex { content, is_fts5: module == "fts5" },
            ("fts3" | "fts4" | "fts5", _) => Self::FullText,
            ("rtree" | "rtree_i32", _) => Self::Rtree,
            _ => Self::Unreadable(format!("it is a virtual table of the module {module}")),
        }
    }
}
