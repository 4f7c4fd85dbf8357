//! Describes and repairs a file in which only indexes are damaged.

use std::path::Path;

use rusqlite::Connection;
use rusqlite::types::Value;

use super::{Content, examine, names, open};
use crate::observe::extensions::quoted;

/// How many rows a message lists.
const MAX_ROWS: usize = 5;
const MAX_CHARACTERS: usize = 60;

/// Returns a text for each of the first rows whose index has other values, such as
/// `row 1 of p has 'a' in the table, and 'b' in the index by_code`. It is empty if only the numbers of entries differ.
pub(crate) async fn list_mismatches(path: &Path) -> Vec<String> {
    let Ok(path) = std::path::absolute(path) else { return Vec::new() };
    let list = move || -> rusqlite::Result<Vec<String>> {
        let database = open(&path)?;
        let findings = names(&database, &format!("PRAGMA integrity_check({})", 4 * MAX_ROWS), &[])?;
        let places = findings.iter().filter_map(|finding| {
            let (row, index) = finding.strip_prefix("row ")?.rsplit_once(" from index ")?;
            Some((row.split(' ').next()?.parse::<u32>().ok()?, index.to_owned()))
        });
        let mut rows: Vec<_> = places.filter_map(|(place, index)| describe(&database, place, &index).ok()).collect();
        if rows.len() > MAX_ROWS {
            rows.truncate(MAX_ROWS);
            rows.push("and more".to_owned());
        }
        Ok(rows)
    };
    tokio::task::spawn_blocking(list).await.expect("it returns its errors").unwrap_or_default()
}

/// SQLite counts the rows of the table from 1, and doesn't name their keys.
fn describe(database: &Connection, place: u32, index: &String) -> rusqlite::Result<String> {
    let table = names(database, "SELECT tbl_name FROM sqlite_schema WHERE name = ?", &[index])?.concat();
    let quote_all = |query: &str, parameter: &String| -> rusqlite::Result<String> {
        let columns = names(database, query, &[parameter])?;
        Ok(columns.iter().map(|name| format!("quote({})", quoted(name))).collect::<Vec<_>>().join(" || ', ' || "))
    };
    let mut key = quote_all("SELECT name FROM pragma_table_info(?) WHERE pk ORDER BY pk", &table)?;
    let has_rowid = database.query_row("SELECT NOT wr FROM pragma_table_list(?)", [&table], |row| row.get(0))?;
    if has_rowid {
        "quote(_rowid_)".clone_into(&mut key);
    }
    let columns = quote_all("SELECT name FROM pragma_index_info(?) WHERE name NOT NULL", index)?;
    let values = if columns.is_empty() { "NULL" } else { &columns };
    let from = format!("FROM {}", quoted(&table));
    let in_table = format!("SELECT {key}, {values} {from} NOT INDEXED LIMIT 1 OFFSET {}", place.saturating_sub(1));
    let (id, own): (Value, Value) = database.query_row(&in_table, [], |row| Ok((row.get(0)?, row.get(1)?)))?;
    let in_index = format!("SELECT {values} {from} INDEXED BY {} WHERE {key} = ?", quoted(index));
    let indexed = database.query_row(&in_index, [&id], |row| row.get::<_, Value>(0));
    let row = format!("row {} of {table}", short(&id));
    Ok(match indexed {
        Ok(indexed) if indexed != own => {
            format!("{row} has {} in the table, and {} in the index {index}", short(&own), short(&indexed))
        }
        _ => format!("{row} is missing from the index {index}"),
    })
}

fn short(value: &Value) -> String {
    let Value::Text(text) = value else { return String::new() };
    text.chars().take(MAX_CHARACTERS).collect()
}

/// Gives a file new indexes, without reading the old ones. Returns its content if it is intact then, and has the same rows.
pub(crate) async fn rebuild(path: &Path, damaged: &Content) -> Option<Content> {
    let path = path.to_owned();
    let rebuilt = move || {
        replace_indexes(&path).ok()?;
        examine(&path).ok()
    };
    let content = tokio::task::spawn_blocking(rebuilt).await.expect("it has no errors")?.judge(false, None);
    (content.is_intact() && content.differences(damaged).is_empty()).then_some(content)
}

/// `REINDEX` must read the pages that it frees. So each index first gets the empty root page of a table without rowids.
fn replace_indexes(path: &Path) -> rusqlite::Result<()> {
    let database = Connection::open(path)?;
    let indexes = names(&database, "SELECT name FROM sqlite_schema WHERE type = 'index'", &[])?;
    for index in &indexes {
        database
            .execute_batch("CREATE TABLE rqchart_root (a PRIMARY KEY) WITHOUT ROWID; PRAGMA writable_schema = ON")?;
        let take_root = "UPDATE sqlite_schema SET rootpage = (SELECT rootpage FROM sqlite_schema WHERE name = 'rqchart_root') \
            WHERE type = 'index' AND name = ?";
        database.execute(take_root, [index])?;
        database
            .execute_batch("DELETE FROM sqlite_schema WHERE name = 'rqchart_root'; PRAGMA writable_schema = RESET")?;
    }
    indexes.iter().try_for_each(|index| database.execute_batch(&format!("REINDEX {}", quoted(index))))?;
    database.execute_batch("VACUUM") // it drops the old pages
}
