//! The one runner of SQL. It stands in for a connection of SQLite, which rqlite has only one of for all clients.

use k8s_openapi::jiff::Timestamp;
use rqchart_core::internal::largest_transaction;
use rqchart_core::internal::sql::{self, begins_with};
use serde_json::{Value, json};

use super::batch::{self, Batch};
use super::endpoint::SqlEndpoint;
use super::flags::{DEFER_FOREIGN_KEYS, FOREIGN_KEYS, Flags, OF_QUERIES};
use super::judge::{Facts, Judgement, first_change, judge};
use super::pin::{self, Edit};
use super::request::{EXECUTE, Parts, QUERY, Request, reads_last_write};
use super::statement::{Kind, SqlInput, Statement};
use crate::error::{Error, ErrorKind, Obstacle, Result};
use crate::judge::change::ids::RANDOM_VALUES;
use crate::observe::schema;

/// The memory that is assumed for pods without a limit.
const USUAL_MEMORY: u64 = 1 << 30;
/// What a statement counts besides its text.
const STATEMENT_BYTES: u64 = 200;

/// SQL that was judged, and can run.
#[derive(Debug)]
pub struct SqlPlan<'a> {
    pub(super) input: SqlInput,
    pub(super) statements: Vec<Statement<'a>>,
    pub(super) batches: Vec<Batch>,
    judgement: Judgement,
}

impl SqlPlan<'_> {
    /// Returns the warnings about its statements.
    pub fn warnings(&self) -> &[String] {
        &self.judgement.warnings
    }

    /// Whether a warning says that the result may not be that of SQLite.
    pub fn is_doubtful(&self) -> bool {
        self.judgement.is_doubtful
    }
}

/// Runs SQL, and remembers its pragmas and temporary tables.
#[derive(Debug)]
pub struct SqlSession<E> {
    pub(super) endpoint: E,
    /// More parameters for each request, each after a `&`.
    pub(super) parameters: String,
    /// Whether single statements go to [`EXECUTE`], also queries.
    pub(super) forces_writes: bool,
    flags: Flags,
    has_written: bool,
    /// The statements that drop its temporary objects.
    cleanup: Vec<String>,
}

impl<E: SqlEndpoint> SqlSession<E> {
    /// Creates a session in which no pragma is set.
    pub fn new(endpoint: E) -> Self {
        let flags = Flags { release_checks_foreign_keys: endpoint.checks_foreign_keys(), changed: Vec::new() };
        Self {
            endpoint,
            parameters: String::new(),
            forces_writes: false,
            flags,
            has_written: false,
            cleanup: Vec::new(),
        }
    }

    /// Splits and judges SQL. Changes nothing.
    ///
    /// # Errors
    /// If a statement can't be replicated or has random values that aren't allowed, or a transaction has no end or is too large.
    pub async fn plan<'a>(&mut self, sql: &'a str, input: SqlInput) -> Result<SqlPlan<'a>> {
        let statements = input.statements(sql);
        if statements.is_empty() && !input.is_console() {
            return Err(Error::refused("there is no SQL statement"));
        }
        statements
            .iter()
            .try_for_each(|it| if let Kind::Refused(reason) = it.kind { Err(it.refuse(reason)) } else { Ok(()) })?;
        let batches = batch::group(&statements, input)?;
        batches.iter().try_for_each(|batch| self.check_size(&statements[batch.statements.clone()]))?;
        let writes = statements.iter().any(|statement| statement.kind == Kind::Write);
        let definitions = if writes { self.query(schema::DEFINITIONS, "none").await? } else { Value::Null };
        let facts = Facts {
            definitions: schema::definitions(&definitions["values"]),
            flags: self.flags.turned_on().collect(),
            has_large_stacks: self.endpoint.has_large_stacks(),
            has_open_transaction: first_change(&statements).is_some() && self.endpoint.has_open_transaction().await,
        };
        let mut judgement = judge(&statements, &facts)?;
        if !judgement.random_values.is_empty() && !self.endpoint.allows_random_values() {
            let message = format!("nothing has run, because of {}", judgement.random_values.join("\nand of "));
            return Err(Obstacle::new(RANDOM_VALUES, message).into());
        }
        for Batch { statements: range } in &batches {
            let warning = self.check_blobs(&statements[range.clone()], &judgement.edits[range.clone()])?;
            judgement.is_doubtful |= warning.is_some();
            judgement.warnings.extend(warning);
        }
        Ok(SqlPlan { input, statements, batches, judgement })
    }

    /// Checks the size of a request with the random blobs that its edits write into it.
    fn check_blobs(&self, statements: &[Statement<'_>], edits: &[Vec<Edit>]) -> Result<Option<String>> {
        let blobs = edits.iter().flatten().map(Edit::blob_bytes).fold(0, u64::saturating_add);
        // A literal has two digits for each byte.
        let (bytes, limit) =
            (blobs.saturating_mul(2).saturating_add(request_bytes(statements)), largest_request(&self.endpoint));
        if bytes <= limit {
            return Ok(None);
        }
        let reason = format!(
            "with the values of randomblob() its transaction takes {} MB, but more than {} MB can make the pods run out of \
             memory. Write smaller blobs, in several transactions",
            bytes.div_ceil(1_000_000),
            limit / 1_000_000
        );
        // The limit has a margin of a third: a statement of 100 MB has taken more than 1 GiB.
        if bytes > limit + limit / 2 && self.endpoint.memory_limit().is_some() {
            return Err(statements[0].refuse(&reason));
        }
        Ok(Some(format!("line {}: {reason}", statements[0].line)))
    }

    fn check_size(&self, statements: &[Statement<'_>]) -> Result<()> {
        let (bytes, limit) = (request_bytes(statements), largest_request(&self.endpoint));
        if bytes <= limit {
            return Ok(());
        }
        let [size, limit] = [bytes.div_ceil(1_000_000), limit / 1_000_000];
        let reason = format!(
            "its transaction takes {size} MB, and the pods' memory allows {limit} MB. Split it with BEGIN and COMMIT"
        );
        let restore = self.endpoint.restore_command();
        Err(statements[0]
            .refuse(&reason)
            .and(&format!("Or replace ALL data by a dump: sqlite3 NEW.sqlite < FILE && {restore} --from NEW.sqlite")))
    }

    /// Returns the result of a query of rqchart's own, or null if the user may not read.
    pub(super) async fn query(&mut self, query: &str, level: &str) -> Result<Value> {
        match self.endpoint.post(&format!("{QUERY}?noparse&level={level}"), "query", &[query.to_owned()]).await {
            Err(error) if error.is_missing_permission() => Ok(Value::Null),
            response => Ok(response?.pointer_mut("/results/0").map_or_default(Value::take)),
        }
    }

    /// Runs a batch, and returns the result of each statement. After an error of the kind `Refused` or `Forbidden`, it hasn't run.
    pub(super) async fn run(&mut self, plan: &SqlPlan<'_>, batch: &Batch) -> Result<Vec<Value>> {
        let (statements, edits) =
            (&plan.statements[batch.statements.clone()], &plan.judgement.edits[batch.statements.clone()]);
        if let [Statement { kind: kind @ (Kind::Set(..) | Kind::Skipped | Kind::DotCommand), .. }] = statements {
            let mut resets_flag = false;
            if let Kind::Set(flag, is_on) = *kind {
                self.flags.change(flag, is_on);
                // Another client may have changed the flag on the shared connection. With a command, a person undoes that.
                resets_flag = plan.input == SqlInput::Command
                    && is_on == self.flags.is_on_in_release(flag)
                    && !OF_QUERIES.contains(&flag);
            }
            if !resets_flag {
                return Ok(vec![json!({})]);
            }
        }
        if begins_with(statements[0].text, "vacuum") {
            self.endpoint.check_room_for_vacuum().await?;
        }
        let now = if edits.iter().flatten().any(Edit::needs_time) { self.now().await? } else { String::new() };
        let texts = statements
            .iter()
            .zip(edits)
            .map(|(statement, edits)| pin::apply(statement.text, edits, &now))
            .collect::<Result<_>>()?;
        let parts = Parts {
            statements,
            input: plan.input,
            flags: &self.flags,
            is_plain: statements.len() == 1 && self.is_plain(&statements[0]),
        };
        let request = Request::new(&parts, texts);
        let mut results = request.results(self.send(&request).await?)?;
        for (statement, result) in statements.iter().zip(&mut results).filter(|(_, result)| result["error"].is_null()) {
            match statement.kind {
                Kind::Set(flag, is_on) if flag != FOREIGN_KEYS => self.flags.change(flag, is_on),
                Kind::Write => self.cleanup.extend(drop_if_temporary(statement.text)),
                _ => {}
            }
            self.has_written |= statement.kind == Kind::Write;
            // For other statements, rqlited repeats the number of the last write.
            if let Some(count) = result
                .get_mut("rows_affected")
                .filter(|_| !begins_with(statement.text, "insert replace update delete with"))
            {
                *count = 0.into();
            }
        }
        self.flags.change(DEFER_FOREIGN_KEYS, false);
        Ok(results)
    }

    /// Whether a statement needs neither the flags nor help to reach the connection for writes.
    pub(super) fn is_plain(&self, statement: &Statement<'_>) -> bool {
        let matters = |flag: &&str| OF_QUERIES.contains(flag) || statement.text.to_ascii_lowercase().contains(flag);
        match statement.kind {
            Kind::Query => {
                !(self.flags.changed.iter().any(matters) || self.has_written && reads_last_write(statement.text))
            }
            kind => kind == Kind::Write && self.flags.changed.is_empty() && !begins_with(statement.text, "pragma"),
        }
    }

    async fn send(&mut self, request: &Request) -> Result<Value> {
        if request.texts.is_empty() {
            return Ok(Value::Null);
        }
        let url = |path| format!("{path}?{}{}", request.parameters, self.parameters);
        let path = if self.forces_writes && request.is_plain { EXECUTE } else { request.path };
        match self.endpoint.post(&url(path), "execute", &request.texts).await {
            Err(error) if error.kind() == ErrorKind::Forbidden && request.is_plain => {
                self.endpoint.post(&url(QUERY), "query", &request.texts).await
            }
            response => response,
        }
    }

    /// Returns the time of the node, which other clients get too. For a user who may not read, it is that of this machine.
    async fn now(&mut self) -> Result<String> {
        let result = self.query("SELECT strftime('%Y-%m-%dT%H:%M:%fZ')", "none").await?;
        let time = result["values"][0][0].as_str().and_then(|text| text.parse().ok());
        Ok(format!("{:.3}", time.unwrap_or_else(Timestamp::now)))
    }

    /// Drops its temporary objects, which all clients would see.
    ///
    /// # Errors
    /// If the cluster doesn't answer.
    pub async fn close(&mut self) -> Result<()> {
        let texts: Vec<_> = self.cleanup.drain(..).rev().collect();
        if !texts.is_empty() {
            let response = self.endpoint.post(&format!("{EXECUTE}?noparse"), "execute", &texts).await;
            response.map_err(|error| error.after("the SQL has run, but its temporary tables are still there"))?;
        }
        Ok(())
    }
}

/// Returns the size of the largest transaction that the nodes have memory for.
pub(crate) fn largest_request(endpoint: &impl SqlEndpoint) -> u64 {
    largest_transaction(endpoint.memory_limit().unwrap_or(USUAL_MEMORY))
}

/// Returns how much a statement of some length counts towards the [`largest_request`].
pub(crate) fn counted_bytes(length: usize) -> u64 {
    length as u64 + STATEMENT_BYTES
}

fn request_bytes(statements: &[Statement<'_>]) -> u64 {
    statements.iter().map(|statement| counted_bytes(statement.text.len())).sum()
}

fn drop_if_temporary(statement: &str) -> Option<String> {
    let tokens: Vec<_> = sql::tokens(statement).take(10).collect();
    let (kind, name) = sql::created(&tokens)?;
    let is_temporary = tokens[..name].iter().any(|token| token.is("temp temporary \"temp\""));
    is_temporary.then(|| format!("DROP {} IF EXISTS temp.{}", kind.text, tokens[name].text))
}
