//! Runs SQL on the leader, for scripts.

mod batch;
mod piped;
mod split;
mod stored;
mod syntax;

use rqchart::internal::views::items;
use serde::Serialize;
use serde_json::Value;

use crate::connect::release::Release;
use crate::connect::rqlite::Node;
use crate::error::{Error, ErrorKind, Result};
use crate::observe::gather::Depth;
use batch::Batch;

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
    /// The columns whose values may not be the stored ones, in sentences.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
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

impl Release {
    /// Runs statements, which semicolons separate, up to the first one that fails. The user is the same as for a [shell](Self::prepare_shell).
    ///
    /// Writes that follow each other are one transaction. A statement that begins with SELECT, WITH, VALUES, PRAGMA, EXPLAIN or VACUUM ends it.
    ///
    /// # Errors
    /// If there is no statement or no leader, or an answer doesn't arrive within two minutes or has more than 4 MB. No request is
    /// repeated. A statement that fails is no error, but a part of the answer.
    pub async fn run_sql(&self, sql: &str) -> Result<SqlAnswer> {
        self.run_batches(&batch::for_command(&statements(sql)?)?).await
    }

    /// Like [`run_sql`](Self::run_sql), for a migration or a dump, which may have `BEGIN`, `COMMIT` and `PRAGMA foreign_keys`.
    ///
    /// These three have no result, and a query in a transaction returns no rows. The pragma holds only for the script.
    ///
    /// # Errors
    /// As for [`run_sql`](Self::run_sql). Nothing runs if a transaction isn't committed, or has more than 80,000 statements.
    pub async fn run_script(&self, sql: &str) -> Result<SqlAnswer> {
        self.run_batches(&batch::for_script(&statements(sql)?)?).await
    }

    async fn run_batches(&self, batches: &[Batch<'_>]) -> Result<SqlAnswer> {
        let current = self.observe_at(Depth::Pods).await?;
        let without_status = current.node_without_status().cloned();
        let current = if without_status.is_some() { current } else { current.reached()? };
        let mut node = without_status.map_or_else(|| current.leader().map(|(node, _)| node.clone()), Ok)?;
        node.access = node.access.for_person();
        let foreign_keys = current.seen.pod(&node.pod).is_some_and(|pod| pod.checks_foreign_keys);
        let mut answer = SqlAnswer { results: Vec::new(), error: None, warnings: Vec::new() };
        for batch in batches {
            let (first, last) = (batch.first, batch.first + batch.statements.len() - 1);
            answer.run(&node, batch, foreign_keys).await.map_err(|error| match error.kind() {
                ErrorKind::Forbidden if answer.results.is_empty() => error,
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

fn statements(sql: &str) -> Result<Vec<&str>> {
    let statements = split::statements(sql.trim_start_matches('\u{feff}'));
    if statements.is_empty() { Err(Error::refused("there is no SQL statement")) } else { Ok(statements) }
}

/// `/db/request` takes any statement, but in a transaction it skips one that it can't prepare, and commits the others.
async fn send(node: &Node, statements: &[&str], is_transaction: bool) -> Result<Value> {
    if is_transaction {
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

/// Runs a transaction with another value of `PRAGMA foreign_keys` than the release has, and sets the release's value again.
///
/// The pragma has no effect in a transaction, but rqlite stops at an error only in one. So this leaves rqlite's transaction for each pragma.
async fn send_with_foreign_keys(node: &Node, statements: &[&str], is_on: bool) -> Result<Value> {
    let [set, reset] = [is_on, !is_on].map(|is_on| format!("PRAGMA foreign_keys = {is_on}"));
    let (before, after) = (["COMMIT", &set, "BEGIN"], ["COMMIT", &reset, "BEGIN"]);
    let mut response = send(node, &[&before, statements, &after].concat(), true).await;
    let is_refused = response.as_ref().is_err_and(|error| error.kind() == ErrorKind::Forbidden);
    let count = response.as_ref().map_or(0, |response| items(&response["results"]).count());
    if !is_refused && count < before.len() + statements.len() + after.len() {
        let reset = async { node.connect().await?.execute(&reset).await };
        reset.await.map_err(|error| {
            error.and("The script's PRAGMA foreign_keys may hold for all clients: restart the pods")
        })?;
    }
    if let Some(results) = response.as_mut().ok().and_then(|response| response.get_mut("results")?.as_array_mut()) {
        // A deferred constraint fails with the COMMIT.
        let is_wanted = |(index, result): &(usize, Value)| *index < statements.len() || result["error"].is_string();
        *results =
            results.drain(..).skip(before.len()).enumerate().filter(is_wanted).map(|(_, result)| result).collect();
    }
    response
}

/// Replaces the rows of a result by the stored values. Returns the columns for which that is needed, but impossible.
async fn restore_values(node: &Node, statement: &str, result: &mut Value) -> Vec<usize> {
    let columns = stored::converted_columns(result);
    if batch::is_query(statement) && !columns.is_empty() {
        let query = stored::query_with_bytes(statement, result, &columns);
        let response = async { node.connect().await?.statements("/db/query", "query", &[&query]).await };
        let response = response.await.unwrap_or_default();
        let again = Some(&response["results"][0]).filter(|again| again["columns"].is_array());
        if let Some(rows) = again.and_then(|again| stored::restore_rows(&again["values"], &columns)) {
            result["values"] = rows;
            return Vec::new();
        }
    }
    stored::doubtful_columns(result)
}

impl SqlAnswer {
    /// Runs a batch, and adds its results. `foreign_keys` says whether the release checks them.
    async fn run(&mut self, node: &Node, batch: &Batch<'_>, foreign_keys: bool) -> Result<()> {
        let mut response = match batch.foreign_keys.filter(|is_on| *is_on != foreign_keys) {
            Some(is_on) => send_with_foreign_keys(node, batch.statements, is_on).await?,
            None => send(node, batch.statements, batch.is_transaction).await?,
        };
        let results = response.get_mut("results").and_then(Value::as_array_mut).into_iter().flatten();
        for ((result, statement), number) in results.zip(batch.statements).zip(batch.first..) {
            for column in restore_values(node, statement, result).await {
                let name = &result["columns"][column];
                self.warnings.push(format!(
                    "statement {number}: rqlite has converted the values of {name}, so the stored ones may differ. quote() returns those"
                ));
            }
        }
        self.add(&response, batch.first, batch.statements.len())
    }

    /// Adds rqlite's response to `count` statements, which have succeeded or failed together.
    fn add(&mut self, response: &Value, first: usize, count: usize) -> Result<()> {
        let mut numbered = items(&response["results"]).zip(first..);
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
        let (rows, mut answer) = (
            json!({ "columns": ["a"], "values": [[1]] }),
            SqlAnswer { results: Vec::new(), error: None, warnings: Vec::new() },
        );
        assert!(answer.add(&json!({ "results": [{}] }), 1, 2).is_err());
        assert!(answer.add(&json!({ "error": "leadership lost" }), 1, 1).is_err());
        answer.add(&json!({ "results": [rows, {}] }), 1, 2).unwrap();
        answer.add(&json!({ "results": [{}, { "error": "no such table: b" }] }), 3, 3).unwrap();
        let results = json!([{ "columns": ["a"], "rows": [[1]] }, { "columns": [], "rows": [], "rowsAffected": 0 }]);
        assert_eq!(json!(answer), json!({ "results": results, "error": "statement 4: no such table: b" }));
    }
}
