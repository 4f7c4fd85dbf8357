//! The databases that rows return to, and the steps of the command.

use std::collections::BTreeMap;
use std::io::{self, Read as _, Write as _};
use std::net::TcpStream;
use std::path::{Path, PathBuf};

use rqchart_live::internal::{PodTask, RowFiles, SqlEndpoint, send_rows};
use rqchart_live::{BackupComparison, Error, Options, RestoredRows, RowRestore, RowSelection};
use rusqlite::Connection;
use rusqlite::types::ValueRef;
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::sql::cluster::Endpoint;

/// A memory limit with which a transaction holds some dozens of rows.
pub const LITTLE_MEMORY: u64 = 16 * 12_000;

pub enum Engine {
    File(Connection),
    Rqlited(Endpoint),
}

pub struct Database {
    pub engine: Engine,
    pub checks_foreign_keys: bool,
    pub memory: u64,
    pub options: Options,
    /// After so many more transactions, one is lost on its way.
    pub fails_after: Option<usize>,
    folder: TempDir,
}

pub fn block_on<T>(work: impl Future<Output = T>) -> T {
    tokio::runtime::Builder::new_current_thread().build().unwrap().block_on(work)
}

/// Returns the selection of some flags, such as `orders --column note --where id = 1`. The condition comes last.
pub fn select(flags: &str) -> RowSelection {
    let mut selection = RowSelection::default();
    let (flags, condition) = flags.split_once(" --where ").map_or((flags, None), |(flags, it)| (flags, Some(it)));
    selection.condition = condition.map(str::to_owned);
    let mut words = flags.split(' ');
    while let Some(word) = words.next() {
        match word {
            "--column" => selection.columns.extend(words.next().map(str::to_owned)),
            "--skip-trigger" => selection.skipped_triggers.extend(words.next().map(str::to_owned)),
            table => selection.tables.push(table.to_owned()),
        }
    }
    selection
}

/// Returns the rows of a query, with the type and all bits of each value.
pub fn exact_rows(connection: &Connection, query: &str) -> Vec<String> {
    let mut statement = connection.prepare(query).unwrap_or_else(|error| panic!("{query}: {error}"));
    let columns = statement.column_count();
    let show = |value: ValueRef<'_>| match value {
        ValueRef::Null => "NULL".to_owned(),
        ValueRef::Integer(number) => number.to_string(),
        ValueRef::Real(number) => format!("{number:?}"),
        ValueRef::Text(bytes) => format!("'{}'", bytes.escape_ascii()),
        ValueRef::Blob(bytes) => format!("b'{}'", bytes.escape_ascii()),
    };
    let read =
        |row: &rusqlite::Row<'_>| Ok(Vec::from_iter((0..columns).map(|at| show(row.get_ref_unwrap(at)))).join(" "));
    statement.query_map([], read).unwrap().map(Result::unwrap).collect()
}

/// Returns the schema, the sequences and the sorted rows with their rowids. It checks each full-text index, whose layout may differ.
pub fn dump(connection: &Connection) -> BTreeMap<String, Vec<String>> {
    let schema = exact_rows(connection, "SELECT type, name, tbl_name, sql FROM sqlite_schema ORDER BY name");
    let mut all = BTreeMap::from([("schema".to_owned(), schema)]);
    let query = "SELECT it.name, wr OR it.name = 'sqlite_sequence', sql FROM pragma_table_list AS it JOIN sqlite_schema USING (name) \
        WHERE it.type IN ('table', 'virtual')";
    let mut tables = connection.prepare(query).unwrap();
    let tables: Vec<(String, bool, String)> =
        tables.query_map([], |row| row.try_into()).unwrap().map(Result::unwrap).collect();
    for (name, hides_rowid, definition) in tables {
        let table = format!("\"{}\"", name.replace('"', "\"\""));
        if definition.contains("USING fts5") {
            let check = format!("INSERT INTO {table} ({table}, rank) VALUES ('integrity-check', 1)");
            connection.execute(&check, []).unwrap_or_else(|error| panic!("{name}: {error}"));
        }
        let mut rows =
            exact_rows(connection, &format!("SELECT *{} FROM {table}", if hides_rowid { "" } else { ", _rowid_" }));
        rows.sort();
        all.insert(name, rows);
    }
    all
}

/// Saves the database of one node.
pub fn download(node: Endpoint, file: &Path) {
    let (mut stream, mut answer) = (TcpStream::connect(node.address()).unwrap(), Vec::new());
    stream.write_all(b"GET /db/backup?noleader&fmt=delete HTTP/1.0\r\n\r\n").unwrap();
    stream.read_to_end(&mut answer).unwrap();
    let start = answer.windows(16).position(|it| it == b"SQLite format 3\0");
    std::fs::write(file, &answer[start.unwrap_or_else(|| panic!("{}", answer.escape_ascii()))..]).unwrap();
}

impl Database {
    fn new(engine: impl FnOnce(&Path) -> Engine, checks_foreign_keys: bool) -> Self {
        let folder = TempDir::new().unwrap();
        let engine = engine(&folder.path().join("running"));
        Self { engine, checks_foreign_keys, memory: 1 << 30, options: Options::default(), fails_after: None, folder }
    }

    pub fn local(checks_foreign_keys: bool) -> Self {
        let open = |path: &Path| {
            let connection = Connection::open(path).unwrap();
            connection
                .execute_batch(&format!("PRAGMA synchronous = OFF; PRAGMA foreign_keys = {checks_foreign_keys}"))
                .unwrap();
            Engine::File(connection)
        };
        Self::new(open, checks_foreign_keys)
    }

    pub fn on(node: Endpoint) -> Self {
        Self::new(|_| Engine::Rqlited(node), true)
    }

    /// Returns a local database that was backed up after some statements, and has then run others.
    pub fn after(before_backup: &str, after_backup: &str) -> Self {
        let database = Self::local(true);
        database.run(before_backup);
        database.back_up();
        database.run(after_backup);
        database
    }

    pub fn run(&self, sql: &str) {
        match &self.engine {
            Engine::File(connection) => connection.execute_batch(sql).unwrap_or_else(|error| panic!("{error}: {sql}")),
            Engine::Rqlited(node) => {
                let answer = node.send("/db/execute?noparse", &[sql.to_owned()]);
                assert!(answer["results"][0].is_object() && answer["results"][0]["error"].is_null(), "{answer}: {sql}");
            }
        }
    }

    fn save(&self, name: &str) -> PathBuf {
        let file = TempDir::with_prefix_in(name, self.folder.path()).unwrap().keep().join("db");
        match &self.engine {
            Engine::File(_) => _ = std::fs::copy(self.folder.path().join("running"), &file).unwrap(),
            Engine::Rqlited(node) => download(*node, &file),
        }
        file
    }

    pub fn backup(&self) -> PathBuf {
        self.folder.path().join("backup")
    }

    pub fn back_up(&self) {
        std::fs::rename(self.save("backup"), self.backup()).unwrap();
    }

    /// Opens a download.
    pub fn present(&self) -> Connection {
        Connection::open(self.save("read")).unwrap()
    }

    /// Returns the rows of a query, with semicolons between them.
    pub fn ask(&self, query: &str) -> String {
        exact_rows(&self.present(), query).join("; ")
    }

    pub fn assert_is_like_backup(&self) {
        assert_eq!(dump(&self.present()), dump(&Connection::open(self.backup()).unwrap()));
    }

    fn files(&self) -> RowFiles {
        RowFiles { name: "old.sqlite".to_owned(), backup: self.backup(), present: self.save("present") }
    }

    pub fn compare(&self) -> BackupComparison {
        block_on(self.files().compare()).unwrap()
    }

    pub fn plan(&self, flags: &str) -> Result<RowRestore, Error> {
        block_on(self.files().plan(&select(flags), self, &self.options))
    }

    pub fn send(&mut self, restore: &RowRestore) -> Result<RestoredRows, Error> {
        let options = self.options.clone();
        block_on(send_rows(self, restore, &options))
    }

    pub fn restore(&mut self, flags: &str) -> RowRestore {
        let restore = self.plan(flags).unwrap_or_else(|error| panic!("{flags}: {error}"));
        self.send(&restore).unwrap_or_else(|error| panic!("{flags}: {error}"));
        restore
    }

    /// Checks that planning fails with a message that has some texts.
    pub fn assert_refuses(&self, flags: &str, texts: &[&str]) {
        let message = self.plan(flags).expect_err(flags).to_string();
        assert!(texts.iter().all(|text| message.contains(text)), "{flags}: {message}");
    }

    pub fn allow(&mut self, id: &str) {
        self.options.allow.push(id.to_owned());
    }
}

/// Runs a transaction, and answers as rqlited does.
fn execute(connection: &Connection, texts: &[String]) -> Value {
    let transaction = connection.unchecked_transaction().unwrap();
    let mut results = Vec::new();
    for text in texts {
        if let Err(error) = transaction.prepare(text).and_then(|mut statement| statement.exists([])) {
            results.push(json!({ "error": error.to_string() }));
            return json!({ "results": results });
        }
        results.push(json!({ "rows_affected": transaction.changes() }));
    }
    transaction.commit().map_or_else(|error| json!({ "error": error.to_string() }), |()| json!({ "results": results }))
}

#[expect(clippy::unused_async_trait_impl, reason = "the test's client blocks")]
impl SqlEndpoint for Database {
    fn checks_foreign_keys(&self) -> bool {
        self.checks_foreign_keys
    }

    fn memory_limit(&self) -> Option<u64> {
        Some(self.memory)
    }

    fn allows_random_values(&self) -> bool {
        false
    }

    fn has_large_stacks(&self) -> bool {
        false
    }

    async fn has_open_transaction(&mut self) -> bool {
        false
    }

    fn restore_command(&self) -> String {
        String::new()
    }

    async fn post(&mut self, url: &str, _: &str, _: &[String]) -> Result<Value, Error> {
        panic!("a restore of rows doesn't ask {url}")
    }

    fn post_stream(
        &mut self,
        url: &str,
        texts: impl Iterator<Item = io::Result<String>> + Send + 'static,
    ) -> impl Future<Output = Result<Value, Error>> + Send {
        let texts: Vec<_> = texts.map(Result::unwrap).collect();
        let bytes: usize = texts.iter().map(|text| text.len() + 200).sum();
        assert!(bytes as u64 <= self.memory / 16, "a transaction has {bytes} bytes");
        let is_lost = self.fails_after == Some(0);
        self.fails_after = self.fails_after.and_then(|count| count.checked_sub(1));
        std::future::ready(Ok(match &self.engine {
            _ if is_lost => json!({ "error": "leadership lost" }),
            Engine::File(connection) => execute(connection, &texts),
            Engine::Rqlited(node) => node.send(url, &texts),
        }))
    }

    fn check_room_for_vacuum(&self) -> impl Future<Output = Result<(), Error>> + Send {
        std::future::ready(Ok(()))
    }

    fn in_pod(&self, _: PodTask<'_>) -> impl Future<Output = Result<String, Error>> + Send {
        std::future::ready(Ok(String::new()))
    }
}
