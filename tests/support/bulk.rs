//! A table that gives the database of a drill or a sequence the size `$RQCHART_MEGABYTES`.
//!
//! All rows have the same 100 kB of noise. That is more than gzip's window, so they don't compress, and the Raft log stays short.

use std::sync::LazyLock;
use std::time::Duration;

use rqchart_core::internal::topology::checksum;
use serde_json::Value;

use crate::drill::{Failure, Outcome};

const ROWS_PER_MEGABYTE: u32 = 10;
const BATCH: usize = 100;

/// The content of a row, in hexadecimal.
static NOISE: LazyLock<String> =
    LazyLock::new(|| (0..3125).map(|number| checksum([number.to_string().as_str()])).collect());

/// Returns the size. With 0, the default, there is no such table.
pub fn megabytes() -> u32 {
    std::env::var("RQCHART_MEGABYTES").map_or(0, |text| text.parse().expect("RQCHART_MEGABYTES must be a number"))
}

/// Returns the limit for copying the table.
pub fn copy_time() -> Duration {
    Duration::from_millis(300) * megabytes()
}

/// Creates and fills the table. Each statement is idempotent.
pub fn fill(mut execute: impl FnMut(&str) -> Outcome) -> Outcome {
    let rows = megabytes() * ROWS_PER_MEGABYTE;
    if rows == 0 {
        return Ok(());
    }
    execute("CREATE TABLE IF NOT EXISTS bulk (id INTEGER PRIMARY KEY, noise BLOB)")?;
    execute(&format!("INSERT OR IGNORE INTO bulk VALUES (0, x'{}')", *NOISE))?;
    (0..rows).step_by(BATCH).try_for_each(|first| {
        execute(&format!(
            "WITH RECURSIVE n(id) AS (SELECT {first} UNION ALL SELECT id + 1 FROM n WHERE id + 1 < {rows} LIMIT {BATCH}) \
             INSERT OR IGNORE INTO bulk SELECT id, (SELECT noise FROM bulk WHERE id = 0) FROM n"
        ))
    })
}

/// Checks every byte of the table. `query` returns rqlite's result for one statement.
pub fn check(query: impl FnOnce(&str) -> Outcome<Value>) -> Outcome {
    let rows = megabytes() * ROWS_PER_MEGABYTE;
    if rows == 0 {
        return Ok(());
    }
    let result = query(&format!("SELECT count(*) FROM bulk WHERE noise = x'{}'", *NOISE))?;
    let found = &result["values"][0][0];
    if *found == rows { Ok(()) } else { Err(Failure::new(format!("{found} of {rows} large rows are whole"))) }
}
