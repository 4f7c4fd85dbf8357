//! Runs SQLite's integrity check on a file, and decides whether an extension can explain a finding.
//!
//! The local SQLite has no extensions. ICU and sqlean replace `lower`, `upper`, `LIKE` and `NOCASE`, so an index that uses one of
//! them can be right in rqlited and look wrong here.

use std::collections::BTreeMap;

use rqchart_core::internal::plan::MISSING_EXTENSION;
use rqchart_core::internal::sql::has_word;
use rusqlite::Connection;

use super::names;
use crate::observe::integrity::{Integrity, describe};

/// SQLite's cache for the check, which looks up each row in each index.
const CACHE_KIB: i32 = 24 << 10;
/// The default limit of 100 findings could be used up by those that an extension explains.
const WHOLE_FILE: &str = "PRAGMA integrity_check(2000000000)";
const ONE_TABLE: &str = "SELECT * FROM pragma_integrity_check(?)";
/// The words before the name of the index in a finding. A table `WITHOUT ROWID` is its own index.
const BEFORE_INDEX: [&str; 3] = [" from index ", " in index ", " PRIMARY KEY order for "];
const REPLACEABLE_FUNCTIONS: [&str; 3] = ["lower", "upper", "like"];

/// The worst finding of a check. Each text completes a sentence that begins with the file's name.
#[derive(Debug, Clone, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Finding {
    #[default]
    None,
    /// There is none, but SQLite lacks an extension to check some tables.
    Incomplete,
    /// It is about an index whose collation SQLite lacks, so the check has used a stand-in.
    Collation(String),
    /// It is about an index with a function or collation that an extension can replace.
    Replaceable(String),
    /// An index doesn't fit the rows of its table.
    Index(String),
    Damage(String),
}

impl Finding {
    /// Returns the state of the file. `in_pod` is the result of its own node's check, which has the extensions.
    /// Its finding counts only for the parts that SQLite can't check here.
    pub(crate) fn judge(&self, has_extensions: bool, in_pod: Option<&Integrity>) -> Integrity {
        match (self, in_pod.filter(|result| !result.is_unknown())) {
            (Self::None, _) => Integrity::Intact,
            (_, Some(damaged @ Integrity::Damaged(_))) => damaged.clone(),
            (Self::Collation(evidence) | Self::Replaceable(evidence), None) if has_extensions => {
                Integrity::Unknown(format!("without its extensions, SQLite says that it {evidence}"))
            }
            (Self::Damage(evidence) | Self::Index(evidence), _) | (Self::Replaceable(evidence), None) => {
                Integrity::Damaged(evidence.clone())
            }
            // rqlited can't use an index either whose collation it lacks. `needs` warns of that.
            _ => Integrity::Intact,
        }
    }
}

/// Checks all of a file, or else each of `tables`. Without its tokenizer, FTS5 ends the check with an error that doesn't say why.
pub(super) fn find(database: &Connection, tables: &[String], lacks_tokenizer: bool) -> rusqlite::Result<Finding> {
    database.pragma_update(None, "cache_size", -CACHE_KIB)?;
    let mut check = Check { database, indexes: BTreeMap::new(), worst: Finding::None };
    if lacks_tokenizer || !check.run(WHOLE_FILE, &[])? {
        // A table needs an extension, so the others are checked one by one. Its own rows are still read for their sum.
        check.worst = check.worst.max(Finding::Incomplete);
        for table in tables {
            check.run(ONE_TABLE, &[table])?;
        }
    }
    Ok(check.worst)
}

struct Check<'a> {
    database: &'a Connection,
    /// The kind of the findings about each index.
    indexes: BTreeMap<String, fn(String) -> Finding>,
    worst: Finding,
}

impl Check<'_> {
    /// Returns false if SQLite lacks an extension for the check.
    fn run(&mut self, query: &str, parameters: &[&String]) -> rusqlite::Result<bool> {
        match self.read_findings(query, parameters) {
            Err(error) if MISSING_EXTENSION.iter().any(|text| error.to_string().contains(text)) => Ok(false),
            result => result.map(|()| true),
        }
    }

    fn read_findings(&mut self, query: &str, parameters: &[&String]) -> rusqlite::Result<()> {
        let mut statement = self.database.prepare(query)?;
        let mut rows = statement.query(rusqlite::params_from_iter(parameters))?;
        while !matches!(self.worst, Finding::Damage(_))
            && let Some(row) = rows.next()?
        {
            let text = String::from_utf8_lossy(row.get_ref(0)?.as_bytes()?).into_owned();
            if text != "ok" {
                self.worst = self.classify(&text)?.max(std::mem::take(&mut self.worst));
            }
        }
        Ok(())
    }

    fn classify(&mut self, text: &str) -> rusqlite::Result<Finding> {
        let index = BEFORE_INDEX.iter().find_map(|words| Some(text.split_once(words)?.1));
        let Some(index) = index.filter(|_| !text.starts_with("***")) else {
            return Ok(Finding::Damage(describe(text)));
        };
        if !self.indexes.contains_key(index) {
            self.indexes.insert(index.to_owned(), kind_of_findings(self.database, &index.to_owned())?);
        }
        Ok(self.indexes[index](describe(text)))
    }
}

fn kind_of_findings(database: &Connection, index: &String) -> rusqlite::Result<fn(String) -> Finding> {
    let collations = names(database, "SELECT upper(coll) FROM pragma_index_xinfo(?)", &[index])?;
    if collations.iter().any(|name| !["BINARY", "NOCASE", "RTRIM"].contains(&name.as_str())) {
        return Ok(Finding::Collation);
    }
    // The index itself, and its table if that has generated columns.
    let definitions = "SELECT it.sql FROM sqlite_schema AS wanted JOIN sqlite_schema AS it USING (tbl_name) \
        WHERE wanted.name = ?1 AND it.sql NOT NULL AND (it.type = 'index' AND it.name = ?1 OR it.type = 'table' AND \
        EXISTS (SELECT 1 FROM pragma_table_xinfo(it.name) WHERE hidden > 1))";
    let has_function = |sql: &String| REPLACEABLE_FUNCTIONS.iter().any(|function| has_word(sql, function));
    let is_replaceable = collations.iter().any(|name| name == "NOCASE")
        || names(database, definitions, &[index])?.iter().any(has_function);
    Ok(if is_replaceable { Finding::Replaceable } else { Finding::Index })
}
