//! Runs SQL up to its first error, and collects the results for a program.

use rqchart::internal::views::items;
use rqchart_core::internal::sql::begins_with;
use serde::Serialize;
use serde_json::Value;

use super::batch::Batch;
use super::endpoint::SqlEndpoint;
use super::flags::FOREIGN_KEYS;
use super::request::missing_rows;
use super::session::{SqlPlan, SqlSession};
use super::statement::{Kind, SqlInput};
use super::stored;
use crate::error::{ErrorKind, Result};

/// The answer of the cluster to some SQL.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct SqlAnswer {
    /// The result of each statement. After an error, these are the statements whose effects stay.
    pub results: Vec<StatementResult>,
    /// Which statement has failed, and SQLite's message.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// Where the result may not be that of SQLite, or values may not be the stored ones, in sentences.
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

impl<E: SqlEndpoint> SqlSession<E> {
    /// Runs a plan, and closes the session. The answer's warnings begin with those of the plan.
    ///
    /// # Errors
    /// If a request fails. The message says which statements may have run.
    pub async fn answer(mut self, plan: &SqlPlan<'_>) -> Result<SqlAnswer> {
        let answer = self.collect(plan).await;
        let closed = self.close().await;
        let mut answer = answer?;
        answer.warnings.extend(closed.err().map(|error| error.to_string()));
        Ok(answer)
    }

    async fn collect(&mut self, plan: &SqlPlan<'_>) -> Result<SqlAnswer> {
        let mut answer = SqlAnswer { results: Vec::new(), error: None, warnings: plan.warnings().to_vec() };
        for batch in &plan.batches {
            let (first, last) = (batch.statements.start + 1, batch.statements.end);
            let results = self.run(plan, batch).await.map_err(|error| match error.kind() {
                ErrorKind::Forbidden | ErrorKind::Refused if answer.results.is_empty() => error,
                ErrorKind::Forbidden | ErrorKind::Refused => {
                    error.and(&format!("The statements before statement {first} have run"))
                }
                _ => error.and(&format!("The statements up to statement {last} may have run")),
            })?;
            answer.error = results
                .iter()
                .zip(first..)
                .find_map(|(it, number)| Some(format!("statement {number}: {}", it["error"].as_str()?)));
            if answer.error.is_some() {
                break;
            }
            self.add(&mut answer, plan, batch, results).await;
        }
        Ok(answer)
    }

    async fn add(&mut self, answer: &mut SqlAnswer, plan: &SqlPlan<'_>, batch: &Batch, results: Vec<Value>) {
        for (mut result, index) in results.into_iter().zip(batch.statements.clone()) {
            let statement = &plan.statements[index];
            match statement.kind {
                Kind::Begin | Kind::Commit | Kind::Rollback => continue,
                Kind::Set(FOREIGN_KEYS, _) if plan.input == SqlInput::Script && !batch.is_atomic() => continue,
                _ => {}
            }
            let can_repeat = statement.kind == Kind::Query
                && !batch.is_atomic()
                && !begins_with(statement.text, "pragma explain")
                && self.is_plain(statement);
            if !(can_repeat && self.restore_values(statement.text, &mut result).await) {
                answer.warnings.extend(stored::doubtful_columns(&result).into_iter().map(|column| {
                    let (number, name) = (index + 1, &result["columns"][column]);
                    format!("statement {number}: rqlite has converted the values of {name}, so the stored ones may differ. quote() returns those")
                }));
            }
            answer.warnings.extend(missing_rows(statement, &result));
            answer.results.push(StatementResult {
                columns: items(&result["columns"]).map(|name| name.as_str().unwrap_or_default().to_owned()).collect(),
                rows: items(&result["values"]).map(|row| items(row).cloned().collect()).collect(),
                rows_affected: result["columns"].is_null().then(|| result["rows_affected"].as_u64().unwrap_or(0)),
            });
        }
    }

    /// Replaces the rows of a result by the stored values. Returns whether it has those now.
    async fn restore_values(&mut self, query: &str, result: &mut Value) -> bool {
        let columns = stored::converted_columns(result);
        if columns.is_empty() {
            return true;
        }
        let again = self.query(&stored::query_with_bytes(query, result, &columns), "weak").await.unwrap_or_default();
        let rows = stored::restore_rows(&again["values"], &columns).filter(|_| again["columns"].is_array());
        rows.map(|rows| result["values"] = rows).is_some()
    }
}
