//! Asks SQLite for the schema of an attached file.

use rqchart_core::internal::sql::{Token, has_word, tokens};
use rusqlite::{Connection, Row};

use super::{Action, Column, ForeignKey, KeyColumn, Schema, Table, TableKind, Trigger, all_rows, has_name};
use crate::observe::extensions::{message_of, quoted};

/// A column can hide each of these names of the rowid.
const ROWID_NAMES: [&str; 3] = ["rowid", "_rowid_", "oid"];

impl Schema {
    pub(crate) fn read(connection: &Connection, database: &'static str) -> rusqlite::Result<Self> {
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

impl Action {
    fn parse(text: &str) -> Self {
        match text {
            "CASCADE" => Self::Cascade,
            "SET NULL" => Self::SetNull,
            "SET DEFAULT" => Self::SetDefault,
            _ => Self::None,
        }
    }
}
