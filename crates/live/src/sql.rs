//! Runs SQL on the leader, for scripts.

mod piped;
mod split;
mod syntax;

use serde::Serialize;
use serde_json::Value;

use crate::error::{Error, ErrorKind, Result};
use crate::kubernetes::items;
use crate::release::Release;
use crate::rqlite::Node;

pub use piped::PipedInput;

/// The answer of the cluster to some SQL.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct SqlAnswer {
    /// The result of each statement. After an error, these are the statements whose effects stay.
    pub results: Vec<StatementResult>,
    /// Which statement has failed, and SQLite's message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
}

/// The result of a statement.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct StatementResult {
    /// The names of the columns. Empty if the statement returns no rows.
    pub columns: Vec<String>,
    /// The rows. A blob is a text in base64.
    pub rows: Vec<Vec<Value>>,
    /// How many rows an INSERT, UPDATE or DELETE has changed.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub rows_affected: Option<u64>,
}

/// The first words of statements that may return rows, or that work in no transaction.
const ALONE: [&str; 6] = ["select", "values", "with", "pragma", "explain", "vacuum"];
/// A node has one connection for the writes of all clients, so a transaction must not outlast a request.
const OF_TRANSACTIONS: [&str; 6] = ["begin", "commit", "end", "rollback", "savepoint", "release"];

impl Release {
    /// Runs statements, which semicolons separate, up to the first one that fails. The user is the same as for a [shell](Self::prepare_shell).
    ///
    /// Writes that follow each other are one transaction. A statement that begins with SELECT, WITH, VALUES, PRAGMA, EXPLAIN or VACUUM ends it.
    ///
    /// # Errors
    /// If there is no statement or no leader, or an answer doesn't arrive within two minutes or has more than 4 MB. No request is
    /// repeated. A statement that fails is no error, but a part of the answer.
    pub async fn run_sql(&self, sql: &str) -> Result<SqlAnswer> {
        let statements = split::statements(sql.trim_start_matches('\u{feff}'));
        if statements.is_empty() {
            return Err(Error::refused("there is no SQL statement"));
        }
        if statements.iter().any(|statement| split::begins_with(statement, &OF_TRANSACTIONS)) {
            return Err(Error::refused(
                "leave out BEGIN, COMMIT and savepoints: writes that follow each other are one transaction",
            ));
        }
        let look = self.look().await?.reached()?;
        let mut node = look.leader()?.0.clone();
        node.access = node.access.for_person();
        let mut answer = SqlAnswer { results: Vec::new(), error: None };
        let is_write = |statement: &str| !split::begins_with(statement, &ALONE);
        let groups: Vec<_> = statements.chunk_by(|one, next| is_write(one) && is_write(next)).collect();
        for group in groups {
            let (first, last) = (answer.results.len() + 1, answer.results.len() + group.len());
            let sent = send(&node, group).await.and_then(|response| answer.add(&response, group.len()));
            sent.map_err(|error| match error.kind() {
                ErrorKind::Forbidden if first == 1 => error,
                ErrorKind::Forbidden => error.and(&format!("The statements before statement {first} have run")),
                _ => error.and(&format!("The statements up to statement {last} may have run")),
            })?;
            if answer.error.is_some() {
                break;
            }
        }
        Ok(answer)
    }
}

/// `/db/request` takes any statement, but in a transaction it skips one that it can't prepare, and commits the others.
async fn send(node: &Node, statements: &[&str]) -> Result<Value> {
    if statements.len() > 1 {
        return node.connect().await?.statements("/db/execute?transaction", "execute", statements).await;
    }
    match node.connect().await?.statements("/db/request", "execute", statements).await {
        // That endpoint refuses a user who may only read.
        Err(error) if error.kind() == ErrorKind::Forbidden => {
            node.connect().await?.statements("/db/query", "query", statements).await
        }
        response => response,
    }
}

impl SqlAnswer {
    /// Adds rqlite's response to `count` statements, which have succeeded or failed together.
    fn add(&mut self, response: &Value, count: usize) -> Result<()> {
        let mut numbered = items(&response["results"]).zip(self.results.len() + 1..);
        self.error =
            numbered.find_map(|(result, number)| Some(format!("statement {number}: {}", result["error"].as_str()?)));
        let results: Vec<_> = items(&response["results"]).map(result).collect();
        match response["error"].as_str() {
            _ if self.error.is_some() => {}
            None if results.len() == count => self.results.extend(results),
            // Such as a lost leadership, after which another leader can still commit the statements.
            error => return Err(Error::failed(format!("rqlite answers: {}", error.unwrap_or("no result")))),
        }
        Ok(())
    }
}

fn result(result: &Value) -> StatementResult {
    StatementResult {
        columns: items(&result["columns"]).map(|name| name.as_str().unwrap_or_default().to_owned()).collect(),
        rows: items(&result["values"]).map(|row| items(row).cloned().collect()).collect(),
        rows_affected: result["columns"].is_null().then(|| result["rows_affected"].as_u64().unwrap_or(0)),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_a_result_for_each_statement_is_a_success() {
        let (rows, mut answer) =
            (json!({ "columns": ["a"], "values": [[1]] }), SqlAnswer { results: Vec::new(), error: None });
        assert!(answer.add(&json!({ "results": [{}] }), 2).is_err());
        assert!(answer.add(&json!({ "error": "leadership lost" }), 1).is_err());
        answer.add(&json!({ "results": [rows, {}] }), 2).unwrap();
        answer.add(&json!({ "results": [{}, { "error": "no such table: b" }] }), 3).unwrap();
        let results = json!([{ "columns": ["a"], "rows": [[1]] }, { "columns": [], "rows": [], "rowsAffected": 0 }]);
        assert_eq!(json!(answer), json!({ "results": results, "error": "statement 4: no such table: b" }));
    }
}
