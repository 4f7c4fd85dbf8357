//! Sends the transactions of a restore to the cluster, one after the other.

use rqchart::internal::views::items;
use serde::Serialize;
use serde_json::Value;

use super::frame::{ROWS_ARRIVED, SCHEMA_CHANGED};
use super::report::RowRestore;
use super::script::Role;
use crate::act::sql::{EXECUTE, NESTED, SqlEndpoint};
use crate::error::{Error, ErrorKind, Result};
use crate::options::{Options, Progress};

/// What a restore of rows has written.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct RestoredRows {
    /// How many missing rows are back.
    pub inserted: u64,
    /// How many rows have old values again.
    pub updated: u64,
    /// How many rows weren't updated, because a client has changed or deleted them since the comparison.
    pub kept: u64,
}

/// Runs a restore. No transaction is repeated.
///
/// # Errors
/// If a transaction fails, or its answer doesn't arrive.
pub async fn send_rows(
    endpoint: &mut impl SqlEndpoint,
    restore: &RowRestore,
    options: &Options,
) -> Result<RestoredRows> {
    let script = &restore.script;
    // Without `noparse`, rqlited would rewrite the time and random values in the definitions of tables and triggers.
    let url = format!("{EXECUTE}?transaction&noparse&norwtime&norwrandom");
    let (mut restored, mut bytes) = (RestoredRows::default(), 0);
    for part in 0..script.parts() {
        let roles = script.roles(part);
        let response = endpoint.post_stream(&url, script.texts(part)).await;
        let results = response
            .and_then(|response| results(response, roles.len()))
            .map_err(|error| explain(error, part, script.parts()))?;
        for (role, result) in roles.into_iter().zip(items(&results)) {
            match role {
                Role::Insert(rows) => restored.inserted += rows,
                Role::Update if result["rows_affected"] == 1 => restored.updated += 1,
                Role::Update => restored.kept += 1,
                Role::Note | Role::Frame => {}
            }
        }
        bytes += script.bytes_of(part);
        options.report(Progress::Copied { bytes, total: restore.bytes });
    }
    Ok(restored)
}

/// Returns the results of a transaction that has committed. After a conflict, it was rolled back.
fn results(mut response: Value, statements: usize) -> Result<Value> {
    let results = response.get_mut("results").map_or_default(Value::take);
    if let Some(error) = items(&results).find_map(|result| result["error"].as_str()) {
        let reason = [SCHEMA_CHANGED, ROWS_ARRIVED].into_iter().find(|reason| error.contains(reason));
        return Err(Error::conflict(format!("the transaction was rolled back: {}", reason.unwrap_or(error))));
    }
    match response["error"].as_str() {
        None if items(&results).count() == statements => Ok(results),
        Some("FOREIGN KEY constraint failed") => {
            Err(Error::conflict("the transaction was rolled back: a parent of these rows is missing"))
        }
        Some(NESTED) => Err(Error::conflict("a client has left a transaction open. rqchart status says how to end it")),
        // Such as a lost leadership, after which another leader can still commit the statements.
        error => Err(Error::failed(format!("rqlite answers: {}", error.unwrap_or("no result")))),
    }
}

fn explain(error: Error, part: usize, parts: usize) -> Error {
    let has_not_run = matches!(error.kind(), ErrorKind::Conflict | ErrorKind::Refused | ErrorKind::Forbidden);
    let state = match (part, has_not_run) {
        (0, true) => "Nothing was changed".to_owned(),
        (_, true) => format!("{part} of {parts} transactions are written"),
        (0, false) if parts == 1 => "The rows may have been written".to_owned(),
        (_, false) => format!("{part} of {parts} transactions are written, and perhaps the next one"),
    };
    error.and(&format!("{state}. Run the same command again: it compares again, and writes what is still missing"))
}
