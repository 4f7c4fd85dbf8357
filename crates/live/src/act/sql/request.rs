//! Words a batch as one request that leaves no transaction open and no flag changed, whichever statement fails.
//!
//! rqlited's own transaction does for plain writes. But it stops at an error, so nothing could reset a flag. Without it, rqlited runs all
//! texts of a request, and stops only within one text. So each text releases a savepoint that the one before has set after its success.

use rqchart_core::internal::sql::{begins_with, tokens};
use serde_json::{Value, json};

use super::flags::{self, FOREIGN_KEYS, Flags};
use super::statement::{Kind, SqlInput, Statement};
use crate::error::{Error, Result};

pub(crate) const EXECUTE: &str = "/db/execute";
/// It takes writes and queries, and tells them apart by preparing the first statement of each text.
pub(super) const UNIFIED: &str = "/db/request";
pub(super) const QUERY: &str = "/db/query";
/// A write that changes nothing. It makes [`UNIFIED`] run a whole text, and keeps it from the connections for reading.
const AS_WRITE: &str = "DROP VIEW IF EXISTS rqchart_none; ";
/// A connection for reading may still have an older schema, in which `PRAGMA foreign_key_check` finds nothing.
const LOAD_SCHEMA: &str = "SELECT 1 FROM sqlite_master LIMIT 1";

/// SQLite's error for a BEGIN in a transaction. No request leaves one open, so that is another client's.
pub(crate) const NESTED: &str = "cannot start a transaction within a transaction";
/// SQLite's error for the end of a transaction that a conflict clause or a trigger has rolled back.
const ENDED: &str = "no such savepoint: rqchart";

/// What the result of a text is good for.
#[derive(Debug, Clone, Copy)]
enum ResultUse {
    /// It is the result of the statement with this index.
    Result(usize),
    /// It has the rows of that statement.
    Rows(usize),
    /// Its error is an error of that statement.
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
    roles: Vec<ResultUse>,
    statements: usize,
}

/// What a request is made of.
pub(super) struct Parts<'a> {
    pub(super) statements: &'a [Statement<'a>],
    pub(super) input: SqlInput,
    pub(super) flags: &'a Flags,
    /// See [`Request::is_plain`].
    pub(super) is_plain: bool,
}

pub(super) fn has_returning(statement: &Statement<'_>) -> bool {
    statement.kind == Kind::Write && tokens(statement.text).any(|token| token.text.eq_ignore_ascii_case("returning"))
}

pub(super) fn reads_last_write(text: &str) -> bool {
    tokens(text).zip(tokens(text).skip(1)).any(|(name, next)| next.text == "(" && name.is("last_insert_rowid changes"))
}

impl Parts<'_> {
    fn is_atomic(&self) -> bool {
        self.statements.len() > 1
    }

    /// In a transaction, each node runs a query and keeps its rows in memory. So a script gets only those of pragmas.
    fn shows_query(&self, statement: &Statement<'_>) -> bool {
        let is_pragma = || tokens(statement.text).any(|token| token.is("pragma pragma_foreign_key_check"));
        statement.kind == Kind::Query && (!self.is_atomic() || self.input.is_console() || is_pragma())
    }

    /// Returns the SQL of each statement that is sent, with its index.
    fn statements(&self, texts: Vec<String>) -> impl Iterator<Item = (usize, String)> {
        texts.into_iter().enumerate().filter_map(|(index, text)| match self.statements[index].kind {
            // In a transaction, SQLite ignores PRAGMA foreign_keys.
            Kind::Skipped | Kind::DotCommand | Kind::Set(FOREIGN_KEYS, _) => None,
            Kind::Begin | Kind::Commit | Kind::Rollback if self.is_atomic() => None,
            Kind::Set(flag, is_on) => Some((index, flags::set(flag, is_on))),
            _ => Some((index, text)),
        })
    }
}

impl Request {
    /// `texts` are those of the statements, with their edits.
    pub(super) fn new(parts: &Parts<'_>, texts: Vec<String>) -> Self {
        let Parts { statements, flags, is_plain, .. } = *parts;
        let path =
            if is_plain || statements.iter().any(|statement| parts.shows_query(statement)) { UNIFIED } else { EXECUTE };
        let needs_parser =
            statements.iter().any(|statement| has_returning(statement) || begins_with(statement.text, "explain"));
        let parameters = format!("norwtime&norwrandom{}", if needs_parser { "" } else { "&noparse" });
        let mut request =
            Self { path, parameters, texts: Vec::new(), is_plain, roles: Vec::new(), statements: statements.len() };
        let mut touched = flags.changed.clone();
        touched.extend(
            statements
                .iter()
                .filter_map(|statement| if let Kind::Set(flag, _) = statement.kind { Some(flag) } else { None }),
        );
        let commits = statements[statements.len() - 1].kind != Kind::Rollback;
        if is_plain || parts.is_atomic() && commits && touched.is_empty() && path == EXECUTE {
            if parts.is_atomic() {
                request.parameters.push_str("&transaction");
            } else if statements[0].kind == Kind::Query {
                request.push(LOAD_SCHEMA.to_owned(), ResultUse::Ignored);
            }
            parts.statements(texts).for_each(|(index, text)| request.push(text, ResultUse::Result(index)));
            return request;
        }
        let set: String = flags.changed.iter().map(|it| flags::set(it, !flags.is_on_in_release(it)) + "; ").collect();
        if parts.is_atomic() {
            request.add_chain(parts, texts, &set, commits);
        } else {
            request.add_single(parts, texts, &set);
        }
        for flag in touched {
            request.write(&flags::set(flag, flags.is_on_in_release(flag)), ResultUse::Ignored);
        }
        request
    }

    fn add_single(&mut self, parts: &Parts<'_>, texts: Vec<String>, set: &str) {
        self.write(&format!("{set}SELECT 1"), ResultUse::Check(0));
        for (index, text) in parts.statements(texts) {
            match parts.statements[index].kind {
                Kind::Query => self.push(text, ResultUse::Result(index)),
                Kind::Write if !begins_with(&text, "pragma") => self.push(text, ResultUse::Result(index)),
                _ => self.write(&text, ResultUse::Result(index)),
            }
        }
    }

    /// Adds a transaction in which each statement runs only if the one before has succeeded.
    fn add_chain(&mut self, parts: &Parts<'_>, texts: Vec<String>, set: &str, commits: bool) {
        // BEGIN fails if another client has left a transaction open. The end must not undo that one, so this one has a name.
        self.write(&format!("BEGIN; COMMIT; {set}SAVEPOINT rqchart_all; SAVEPOINT rqchart"), ResultUse::Check(0));
        for (index, text) in parts.statements(texts) {
            // Only a text with one statement returns rows. So a write runs once for them, and is undone.
            if parts.shows_query(&parts.statements[index]) {
                self.push(text.clone(), ResultUse::Rows(index));
            } else if has_returning(&parts.statements[index]) && !reads_last_write(&text) {
                self.write("SAVEPOINT rqchart_rows", ResultUse::Ignored);
                self.push(text.clone(), ResultUse::Rows(index));
                self.write("ROLLBACK TO rqchart_rows; RELEASE rqchart_rows", ResultUse::Ignored);
            }
            self.write(&format!("RELEASE rqchart; {text}; SAVEPOINT rqchart"), ResultUse::Result(index));
        }
        if commits {
            self.write("RELEASE rqchart; COMMIT", ResultUse::Check(self.statements - 1));
        }
        self.write("ROLLBACK TO rqchart_all; ROLLBACK", ResultUse::Ignored);
    }

    fn push(&mut self, text: String, role: ResultUse) {
        self.texts.push(text);
        self.roles.push(role);
    }

    fn write(&mut self, text: &str, role: ResultUse) {
        self.push([if self.path == UNIFIED { AS_WRITE } else { "" }, text].concat(), role);
    }

    /// Returns the result of each statement. `rows_error` says why the rows of a statement that has succeeded are missing.
    pub(super) fn results(&self, mut response: Value) -> Result<Vec<Value>> {
        let mut results = vec![json!({}); self.statements];
        let answers = response.get_mut("results").and_then(Value::as_array_mut).map_or_default(std::mem::take);
        let is_whole = answers.len() == self.texts.len() || answers.last().is_some_and(|it| it["error"].is_string());
        match response["error"].as_str() {
            None if is_whole => {}
            // A deferred constraint fails with rqlited's own COMMIT.
            Some(error @ "FOREIGN KEY constraint failed") => results[self.statements - 1] = json!({ "error": error }),
            Some(NESTED) => results[0] = json!({ "error": NESTED }),
            // Such as a lost leadership, after which another leader can still commit the statements.
            error => return Err(Error::failed(format!("rqlite answers: {}", error.unwrap_or("no result")))),
        }
        for (answer, role) in answers.into_iter().zip(&self.roles) {
            let has_failed = answer["error"].is_string();
            match *role {
                ResultUse::Rows(index) if has_failed => results[index] = json!({ "rows_error": answer["error"] }),
                ResultUse::Result(index) | ResultUse::Check(index)
                    if has_failed && results[index]["error"].is_null() =>
                {
                    results[index] = answer;
                }
                ResultUse::Result(index) | ResultUse::Rows(index) if results[index] == json!({}) => {
                    results[index] = answer;
                }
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

/// Returns a warning if a statement has succeeded, but its rows haven't arrived.
pub(super) fn missing_rows(statement: &Statement<'_>, result: &Value) -> Option<String> {
    let is_missing = result["error"].is_null() && result["columns"].is_null() && has_returning(statement);
    let reason = result["rows_error"]
        .as_str()
        .or(is_missing.then_some("rqlite can't return them here. Read them with SELECT"))?;
    Some(format!("line {}: the statement has run, but its rows are missing: {reason}", statement.line))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_result_for_each_statement_is_a_success() {
        let (input, flags) = (SqlInput::Command, &Flags::default());
        let statements = &input.statements("DELETE FROM a; DELETE FROM b");
        let request = Request::new(&Parts { statements, input, flags, is_plain: false }, vec![String::new(); 2]);
        for response in [json!({ "results": [{}] }), json!({ "error": "leadership lost" }), json!(null)] {
            assert!(request.results(response).is_err());
        }
        assert!(request.results(json!({ "results": [{}, {}] })).is_ok());
    }
}
