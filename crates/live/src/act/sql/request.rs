//! Words a batch as one request that leaves no transaction open and no flag changed, whichever statement fails.
//!
//! rqlited's own transaction does for plain writes. But it stops at an error, so nothing could reset a flag. Without it, rqlited runs all
//! texts of a request, and stops only within one text. So each text releases a savepoint that the one before has set after its success.

use rqchart_core::internal::sql::{begins_with, tokens};
use serde_json::{Value, json};

use super::flags::{self, FOREIGN_KEYS, Flags};
use super::step::{Kind, SqlInput, Step};
use crate::error::{Error, Result};

pub(super) const EXECUTE: &str = "/db/execute";
/// It takes writes and queries, and tells them apart by preparing the first statement of each text.
pub(super) const UNIFIED: &str = "/db/request";
pub(super) const QUERY: &str = "/db/query";
/// A write that changes nothing. It makes [`UNIFIED`] run a whole text, and keeps it from the connections for reading.
const AS_WRITE: &str = "DROP VIEW IF EXISTS rqchart_none; ";
/// A connection for reading may still have an older schema, in which `PRAGMA foreign_key_check` finds nothing.
const LOAD_SCHEMA: &str = "SELECT 1 FROM sqlite_master LIMIT 1";

/// SQLite's error for a BEGIN in a transaction. No request leaves one open, so that is another client's.
const NESTED: &str = "cannot start a transaction within a transaction";
/// SQLite's error for the end of a transaction that a conflict clause or a trigger has rolled back.
const ENDED: &str = "no such savepoint: rqchart";

/// What the result of a text is good for.
#[derive(Debug, Clone, Copy)]
enum Role {
    /// It is the result of the step with this index.
    Result(usize),
    /// It has the rows of that step.
    Rows(usize),
    /// Its error is an error of that step.
    Check(usize),
    Ignored,
}

#[derive(Debug)]
pub(super) struct Request {
    pub(super) path: &'static str,
    pub(super) parameters: String,
    pub(super) texts: Vec<String>,
    /// Whether it is one statement as it is, which a user who may only read can send to [`QUERY`].
    pub(super) is_plain: bool,
    roles: Vec<Role>,
    steps: usize,
}

/// What a request is made of.
pub(super) struct Parts<'a> {
    pub(super) steps: &'a [Step<'a>],
    pub(super) is_atomic: bool,
    pub(super) input: SqlInput,
    pub(super) flags: &'a Flags,
    /// See [`Request::is_plain`].
    pub(super) is_plain: bool,
}

pub(super) fn has_returning(step: &Step<'_>) -> bool {
    step.kind == Kind::Write && tokens(step.text).any(|token| token.text.eq_ignore_ascii_case("returning"))
}

pub(super) fn reads_last_write(text: &str) -> bool {
    tokens(text).zip(tokens(text).skip(1)).any(|(name, next)| next.text == "(" && name.is("last_insert_rowid changes"))
}

impl Parts<'_> {
    /// In a transaction, each node runs a query and keeps its rows in memory. So a script gets only those of pragmas.
    fn shows_query(&self, step: &Step<'_>) -> bool {
        let is_pragma = || tokens(step.text).any(|token| token.is("pragma pragma_foreign_key_check"));
        step.kind == Kind::Query && (!self.is_atomic || self.input.is_console() || is_pragma())
    }

    /// Returns the SQL of each step that is sent, with its index.
    fn statements(&self, texts: Vec<String>) -> impl Iterator<Item = (usize, String)> {
        texts.into_iter().enumerate().filter_map(|(index, text)| match self.steps[index].kind {
            // In a transaction, SQLite ignores PRAGMA foreign_keys.
            Kind::Skipped | Kind::DotCommand | Kind::Set(FOREIGN_KEYS, _) => None,
            Kind::Begin | Kind::Commit | Kind::Rollback if self.steps.len() > 1 => None,
            Kind::Set(flag, is_on) => Some((index, flags::set(flag, is_on))),
            _ => Some((index, text)),
        })
    }
}

impl Request {
    /// `texts` are those of the steps, with their edits.
    pub(super) fn new(parts: &Parts<'_>, texts: Vec<String>) -> Self {
        let Parts { steps, flags, is_plain, .. } = *parts;
        let path = if is_plain || steps.iter().any(|step| parts.shows_query(step)) { UNIFIED } else { EXECUTE };
        let needs_parser = steps.iter().any(|step| has_returning(step) || begins_with(step.text, "explain"));
        let parameters = format!("norwtime&norwrandom{}", if needs_parser { "" } else { "&noparse" });
        let mut request = Self { path, parameters, texts: Vec::new(), is_plain, roles: Vec::new(), steps: steps.len() };
        let mut touched = flags.changed.clone();
        touched
            .extend(steps.iter().filter_map(|step| if let Kind::Set(flag, _) = step.kind { Some(flag) } else { None }));
        let commits = steps[steps.len() - 1].kind != Kind::Rollback;
        if is_plain || parts.is_atomic && commits && touched.is_empty() && path == EXECUTE {
            if parts.is_atomic {
                request.parameters.push_str("&transaction");
            } else if steps[0].kind == Kind::Query {
                request.push(LOAD_SCHEMA.to_owned(), Role::Ignored);
            }
            parts.statements(texts).for_each(|(index, text)| request.push(text, Role::Result(index)));
            return request;
        }
        let set: String = flags.changed.iter().map(|it| flags::set(it, !flags.is_on_in_release(it)) + "; ").collect();
        if parts.is_atomic {
            request.add_chain(parts, texts, &set, commits);
        } else {
            request.add_list(parts, texts, &set, commits);
        }
        for flag in touched {
            request.write(&flags::set(flag, flags.is_on_in_release(flag)), Role::Ignored);
        }
        request
    }

    /// Adds one statement, or a transaction that goes on after an error.
    fn add_list(&mut self, parts: &Parts<'_>, texts: Vec<String>, set: &str, commits: bool) {
        let is_transaction = self.steps > 1;
        if is_transaction {
            // BEGIN fails if another client has left a transaction open. The savepoint `rqchart` exists only in this one.
            self.write(&format!("{set}BEGIN; SAVEPOINT rqchart"), Role::Check(0));
            self.write("SAVEPOINT rqchart_all", Role::Ignored);
        } else {
            self.write(&format!("{set}SELECT 1"), Role::Check(0));
        }
        for (index, text) in parts.statements(texts) {
            match parts.steps[index].kind {
                Kind::Query => self.push(text, Role::Result(index)),
                Kind::Write if !begins_with(&text, "pragma") => self.push(text, Role::Result(index)),
                _ => self.write(&text, Role::Result(index)),
            }
        }
        if is_transaction {
            let end = if commits { "COMMIT" } else { "ROLLBACK" };
            self.write(&format!("RELEASE rqchart; SAVEPOINT rqchart; {end}"), Role::Check(self.steps - 1));
            // A COMMIT that fails leaves its transaction open.
            self.write("RELEASE rqchart; ROLLBACK", Role::Ignored);
            // In another client's transaction, only the statements of this request are undone.
            self.write("ROLLBACK TO rqchart_all; RELEASE rqchart_all", Role::Ignored);
        }
    }

    /// Adds a transaction in which each statement runs only if the one before has succeeded.
    fn add_chain(&mut self, parts: &Parts<'_>, texts: Vec<String>, set: &str, commits: bool) {
        // BEGIN fails if another client has left a transaction open. The end must not undo that one, so this one has a name.
        self.write(&format!("BEGIN; COMMIT; {set}SAVEPOINT rqchart_all; SAVEPOINT rqchart"), Role::Check(0));
        for (index, text) in parts.statements(texts) {
            // Only a text with one statement returns rows. So a write runs once for them, and is undone.
            if parts.shows_query(&parts.steps[index]) {
                self.push(text.clone(), Role::Rows(index));
            } else if has_returning(&parts.steps[index]) && !reads_last_write(&text) {
                self.write("SAVEPOINT rqchart_rows", Role::Ignored);
                self.push(text.clone(), Role::Rows(index));
                self.write("ROLLBACK TO rqchart_rows; RELEASE rqchart_rows", Role::Ignored);
            }
            self.write(&format!("RELEASE rqchart; {text}; SAVEPOINT rqchart"), Role::Result(index));
        }
        if commits {
            self.write("RELEASE rqchart; COMMIT", Role::Check(self.steps - 1));
        }
        self.write("ROLLBACK TO rqchart_all; ROLLBACK", Role::Ignored);
    }

    fn push(&mut self, text: String, role: Role) {
        self.texts.push(text);
        self.roles.push(role);
    }

    fn write(&mut self, text: &str, role: Role) {
        self.push([if self.path == UNIFIED { AS_WRITE } else { "" }, text].concat(), role);
    }

    /// Returns the result of each step. `rows_error` says why the rows of a step that has succeeded are missing.
    pub(super) fn results(&self, mut response: Value) -> Result<Vec<Value>> {
        let mut results = vec![json!({}); self.steps];
        let answers = response.get_mut("results").and_then(Value::as_array_mut).map(std::mem::take).unwrap_or_default();
        let is_whole = answers.len() == self.texts.len() || answers.last().is_some_and(|it| it["error"].is_string());
        match response["error"].as_str() {
            None if is_whole => {}
            // A deferred constraint fails with rqlited's own COMMIT.
            Some(error @ "FOREIGN KEY constraint failed") => results[self.steps - 1] = json!({ "error": error }),
            Some(NESTED) => results[0] = json!({ "error": NESTED }),
            // Such as a lost leadership, after which another leader can still commit the statements.
            error => return Err(Error::failed(format!("rqlite answers: {}", error.unwrap_or("no result")))),
        }
        for (answer, role) in answers.into_iter().zip(&self.roles) {
            let has_failed = answer["error"].is_string();
            match *role {
                Role::Rows(index) if has_failed => results[index] = json!({ "rows_error": answer["error"] }),
                Role::Result(index) | Role::Check(index) if has_failed && results[index]["error"].is_null() => {
                    results[index] = answer;
                }
                Role::Result(index) | Role::Rows(index) if results[index] == json!({}) => results[index] = answer,
                _ => {}
            }
        }
        for result in &mut results {
            match result["error"].as_str() {
                Some(NESTED) => result["error"] = format!("{NESTED}: another client has left one open").into(),
                Some(ENDED) => result["error"] = "no transaction is active".into(),
                _ => {}
            }
        }
        Ok(results)
    }
}

/// Returns a warning if a step has succeeded, but its rows haven't arrived.
pub(super) fn missing_rows(step: &Step<'_>, result: &Value) -> Option<String> {
    let is_missing = result["error"].is_null() && result["columns"].is_null() && has_returning(step);
    let reason = result["rows_error"]
        .as_str()
        .or(is_missing.then_some("rqlite can't return them here. Read them with SELECT"))?;
    Some(format!("line {}: the statement has run, but its rows are missing: {reason}", step.line))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_result_for_each_statement_is_a_success() {
        let (input, flags) = (SqlInput::Command, &Flags::default());
        let steps = &input.steps("DELETE FROM a; DELETE FROM b");
        let request =
            Request::new(&Parts { steps, is_atomic: true, input, flags, is_plain: false }, vec![String::new(); 2]);
        for response in [json!({ "results": [{}] }), json!({ "error": "leadership lost" }), json!(null)] {
            assert!(request.results(response).is_err());
        }
        assert!(request.results(json!({ "results": [{}, {}] })).is_ok());
    }
}
