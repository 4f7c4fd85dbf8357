//! Makes a random schema with rows, a mistake, and the writes of clients after it.
//!
//! Each row has a tag, which no other row in any table has. Its keys are made of that tag.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use rqchart_tests::simulated::acts::Random;
use rusqlite::Connection;

use super::database::exact_rows;

const VALUES: &[&str] = &[
    "NULL",
    "0",
    "1.0",
    "-0.0",
    "0.1",
    "1e300",
    "5e-324",
    "9e999",
    "0.30000000000000004",
    "9223372036854775807",
    "-9223372036854775808",
    "''",
    "'007'",
    "'it''s; -- é'",
    "'random()'",
    "'datetime(''now'')'",
    "'2026-01-02 03:04:05'",
    "'x''00'''",
    "'a' || char(13, 10) || 'b'",
    "char(27) || '[0m'",
    "CAST(x'610062' AS TEXT)",
    "CAST(x'ffc3' AS TEXT)",
    "x''",
    "x'00ff27'",
    "hex(zeroblob(400))",
    "zeroblob(400)",
];
const TYPES: &[&str] = &["", "TEXT", "INTEGER", "REAL", "BLOB", "DATETIME", "BOOLEAN", "TEXT COLLATE NOCASE"];
const ACTIONS: &[&str] = &["CASCADE", "CASCADE", "SET NULL", "SET DEFAULT", "NO ACTION"];
const KEYS: &[Key] = &[Key::Integer, Key::Sequence, Key::Text, Key::Pair, Key::None];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Key {
    Integer,
    Sequence,
    Text,
    /// Two columns, WITHOUT ROWID.
    Pair,
    None,
}

struct Table {
    name: String,
    key: Key,
    /// The positions of the tables that it refers to.
    parents: Vec<usize>,
    tags: Vec<u32>,
}

pub struct Scenario {
    pub setup: String,
    pub mistake: String,
    /// The flags that undo the mistake.
    pub flags: String,
    random: Random,
    tables: Vec<Table>,
    /// The tags of each row's parents.
    parents: BTreeMap<u32, Vec<u32>>,
}

impl Key {
    /// Returns the definition of its columns, and the end of the table.
    fn definition(self) -> (&'static str, &'static str) {
        match self {
            Self::Integer => ("id INTEGER PRIMARY KEY ON CONFLICT REPLACE", ")"),
            Self::Sequence => ("id INTEGER PRIMARY KEY AUTOINCREMENT", ")"),
            Self::Text => ("id TEXT COLLATE NOCASE PRIMARY KEY", ")"),
            Self::Pair => ("id INT, part TEXT", ", PRIMARY KEY (id, part DESC)) WITHOUT ROWID"),
            Self::None => ("id UNIQUE", ")"),
        }
    }

    fn values(self, tag: u32) -> String {
        match self {
            Self::Text => format!("'key {tag}'"),
            Self::Pair => format!("{tag}, 'part'"),
            _ => tag.to_string(),
        }
    }

    /// Returns the columns of a reference to it.
    fn columns(self, reference: usize) -> String {
        if self == Self::Pair { format!("r{reference}, s{reference}") } else { format!("r{reference}") }
    }
}

/// Returns each row by its tag.
pub fn rows_by_tag(connection: &Connection) -> BTreeMap<u32, String> {
    let tables =
        exact_rows(connection, "SELECT m.name FROM sqlite_schema m, pragma_table_info(m.name) c WHERE c.name = 'tag'");
    let rows = tables.iter().flat_map(|table| exact_rows(connection, &format!("SELECT tag, * FROM {table}")));
    rows.map(|row| (row.split(' ').next().unwrap().parse().unwrap(), row)).collect()
}

/// Returns the tags of the rows that differ.
pub fn differences(one: &BTreeMap<u32, String>, other: &BTreeMap<u32, String>) -> BTreeSet<u32> {
    one.keys().chain(other.keys()).copied().filter(|tag| one.get(tag) != other.get(tag)).collect()
}

fn open(sql: &str) -> Connection {
    let connection = Connection::open_in_memory().unwrap();
    connection
        .execute_batch(&format!("PRAGMA foreign_keys = ON; {sql}"))
        .unwrap_or_else(|error| panic!("{error}: {sql}"));
    connection
}

impl Scenario {
    /// The names of its objects begin with `prefix`.
    pub fn new(seed: u32, prefix: &str) -> Self {
        let (random, empty) = (Random(seed.into()), String::new);
        let mut scenario = Self {
            setup: empty(),
            mistake: empty(),
            flags: empty(),
            random,
            tables: Vec::new(),
            parents: BTreeMap::new(),
        };
        for position in 0..2 + scenario.random.below(4) {
            scenario.add_table(&format!("{prefix}{position}"));
            for _ in 0..5 + scenario.random.below(40) {
                let insert = scenario.insert(position as usize, true);
                scenario.setup.push_str(&insert);
            }
        }
        // A foreign key without an action refuses some mistakes.
        while scenario.mistake.is_empty() || open(&scenario.setup).execute_batch(&scenario.mistake).is_err() {
            scenario.choose_mistake();
        }
        scenario
    }

    fn add_table(&mut self, name: &str) {
        let key = *self.random.choose(KEYS);
        self.tables.push(Table { name: name.to_owned(), key, parents: Vec::new(), tags: Vec::new() });
        let count = u32::try_from(self.tables.len()).unwrap();
        let (mut columns, mut constraints) = (String::new(), String::new());
        for reference in 0..self.random.below(3) as usize {
            let position = self.random.below(count) as usize;
            let Table { name, key, .. } = &self.tables[position];
            let (own, action) = (key.columns(reference), self.random.choose(ACTIONS));
            let target = if *key == Key::None { " (id)" } else { "" };
            write!(columns, ", {own}").unwrap();
            write!(constraints, ", FOREIGN KEY ({own}) REFERENCES {name}{target} ON DELETE {action}").unwrap();
            self.tables.last_mut().unwrap().parents.push(position);
        }
        let generated = self.random.choose(&["", ", twice AS (tag * 2)", ", twice AS (tag * 2) STORED"]);
        let ((start, end), [v, w]) = (key.definition(), [(); 2].map(|()| self.random.choose(TYPES)));
        let index = self.random.choose(&["INDEX", "UNIQUE INDEX"]);
        writeln!(
            self.setup,
            "CREATE TABLE {name} ({start}, tag INTEGER{generated}, v {v}, w {w}, note TEXT{columns}{constraints}{end};
             CREATE {index} {name}_by_tag ON {name} (tag);"
        )
        .unwrap();
        if key != Key::Pair && self.random.below(3) == 0 {
            writeln!(
                self.setup,
                "CREATE VIRTUAL TABLE {name}_words USING fts5(note, content = '{name}');
                 CREATE TRIGGER {name}_in AFTER INSERT ON {name} BEGIN
                   INSERT INTO {name}_words (rowid, note) VALUES (new.rowid, new.note); END;
                 CREATE TRIGGER {name}_out AFTER DELETE ON {name} BEGIN
                   INSERT INTO {name}_words ({name}_words, rowid, note) VALUES ('delete', old.rowid, old.note); END;"
            )
            .unwrap();
        }
    }

    /// Returns the INSERT of a new row. Unless it names its key, SQLite chooses the rowid.
    fn insert(&mut self, position: usize, names_key: bool) -> String {
        let tag = u32::try_from(self.parents.len()).unwrap() + 1;
        let Table { name, key, parents, .. } = &self.tables[position];
        let [v, w] = [(); 2].map(|()| self.random.choose(VALUES));
        let (mut columns, mut values) = ("tag, v, w, note".to_owned(), format!("{tag}, {v}, {w}, 'word{tag}'"));
        let (own, value) = match key {
            Key::Integer | Key::Sequence if !names_key => ("id", "NULL".to_owned()),
            Key::Text | Key::None if names_key => ("rowid, id", format!("{tag}, {}", key.values(tag))),
            Key::Pair => ("id, part", key.values(tag)),
            _ => ("id", key.values(tag)),
        };
        let mut parent_tags = Vec::new();
        for (reference, parent) in parents.iter().map(|parent| &self.tables[*parent]).enumerate() {
            if !parent.tags.is_empty() && self.random.below(5) > 0 {
                let parent_tag = *self.random.choose(&parent.tags);
                write!(columns, ", {}", parent.key.columns(reference)).unwrap();
                write!(values, ", {}", parent.key.values(parent_tag)).unwrap();
                parent_tags.push(parent_tag);
            }
        }
        let insert = format!("INSERT INTO {name} ({own}, {columns}) VALUES ({value}, {values});\n");
        self.parents.insert(tag, parent_tags);
        self.tables[position].tags.push(tag);
        insert
    }

    fn choose_mistake(&mut self) {
        let name = &self.random.choose(&self.tables).name;
        let condition = self.random.choose(&["1", "tag % 2", "tag % 3 = 0", "tag % 7 = 1", "typeof(w) = 'text'"]);
        let value = self.random.choose(VALUES);
        (self.mistake, self.flags) = match self.random.below(5) {
            0 => (format!("DROP TABLE {name}"), name.clone()),
            1 => (
                format!("UPDATE {name} SET v = {value} WHERE {condition}"),
                format!("{name} --column v --where {condition}"),
            ),
            _ => (format!("DELETE FROM {name} WHERE {condition}"), format!("{name} --where {condition}")),
        };
    }

    fn any_write(&mut self, names_key: bool) -> String {
        let position = self.random.below(u32::try_from(self.tables.len()).unwrap()) as usize;
        let Table { name, tags, .. } = &self.tables[position];
        let tag = self.random.choose(tags);
        match self.random.below(4) {
            0 => format!("UPDATE {name} SET w = {} WHERE tag = {tag};\n", self.random.choose(VALUES)),
            1 => format!("DELETE FROM {name} WHERE tag = {tag};\n"),
            _ => self.insert(position, names_key),
        }
    }

    /// Returns writes of any kind that succeed after the mistake.
    pub fn any_writes(&mut self) -> String {
        let mistaken = open(&format!("{}{}", self.setup, self.mistake));
        (0..30).map(|_| self.any_write(false)).filter(|write| mistaken.execute_batch(write).is_ok()).collect()
    }

    /// Returns writes that name their keys and leave the mistake's rows alone, and a database that has run only them.
    pub fn separate_writes(&mut self, may_change_parents: bool) -> (String, Connection) {
        let (right, mistaken) = (open(&self.setup), open(&format!("{}{}", self.setup, self.mistake)));
        let mut taboo = differences(&rows_by_tag(&right), &rows_by_tag(&mistaken));
        if !may_change_parents {
            taboo.extend(Vec::from_iter(taboo.iter().flat_map(|tag| self.parents[tag].clone())));
        }
        let (table, condition) = self.flags.split_once(" --where ").unwrap_or((&self.flags, "1"));
        let selected = format!("SELECT tag FROM {} WHERE {condition}", table.split(' ').next().unwrap());
        // The command can't know that a selected row was deleted on purpose.
        taboo.extend(exact_rows(&right, &selected).iter().map(|tag| tag.parse::<u32>().unwrap()));
        let mut writes = String::new();
        for _ in 0..20 {
            let (write, before) = (self.any_write(true), rows_by_tag(&right));
            let transactions = [&right, &mistaken].map(|it| it.unchecked_transaction().unwrap());
            let has_run = transactions.iter().all(|it| it.execute_batch(&write).is_ok());
            if has_run && differences(&before, &rows_by_tag(&right)).is_disjoint(&taboo) {
                for transaction in transactions {
                    transaction.commit().unwrap();
                }
                writes.push_str(&write);
            }
        }
        (writes, right)
    }
}
