//! Runs SQL. Each way of `shell` has the same stages:
//!
//! 1. `statement` splits the input, and `batch` groups its statements into requests.
//! 2. `judge` refuses or warns of what can't be replicated.
//! 3. `session` runs each batch: `pin` gives time and chance one value, and `request` words it for rqlited.
//! 4. `answer` collects the results, or `console` prints them.

mod answer;
mod batch;
mod console;
mod endpoint;
mod flags;
mod judge;
mod mirror;
mod pin;
mod piped;
mod repetition;
mod request;
mod session;
mod statement;
mod stored;
mod syntax;
mod table;

use crate::connect::release::Release;
use crate::error::{Error, Result};

pub use answer::{SqlAnswer, StatementResult};
pub use console::{SqlConsole, SqlScreen};
pub use endpoint::{PodEndpoint, PodTask, SqlEndpoint};
pub(super) use flags::FOREIGN_KEYS;
pub(super) use judge::random_hazards;
pub(super) use mirror::{Mirror, Reach};
pub use piped::PipedInput;
pub(super) use request::{EXECUTE, NESTED};
pub use session::{SqlPlan, SqlSession};
pub(super) use session::{counted_bytes, largest_request};
pub use statement::SqlInput;

/// How to run SQL. The default runs it despite warnings, except those that need `random-values` in [`Options::allow`](crate::Options::allow).
#[derive(Debug, Clone, Default)]
#[non_exhaustive]
pub struct SqlOptions {
    /// Whether nothing runs if the result may differ from that of SQLite, or between the nodes, or if a statement can crash them.
    pub strict: bool,
}

impl Release {
    /// Runs statements, which semicolons separate, up to the first one that fails. The user is that of the options, or the one of the
    /// Secret with the most permissions.
    ///
    /// Consecutive writes run in one transaction. A statement that begins with SELECT, WITH, VALUES, PRAGMA, EXPLAIN or VACUUM ends it.
    /// A pragma such as `foreign_keys` holds only for this SQL. A single `COMMIT` or `ROLLBACK` ends a transaction that another client has left open.
    ///
    /// # Errors
    /// If there is no statement or no leader, a statement can't be replicated, a transaction is too large, or an answer doesn't arrive within
    /// [`Options::timeout`](crate::Options::timeout). No write is repeated. A statement that fails is no error, but a part of the answer.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(release: rqchart_live::Release) -> Result<(), rqchart_live::Error> {
    /// let answer = release.run_sql("SELECT count(*) FROM orders").await?;
    /// match answer.error {
    ///     Some(error) => println!("{error}"),
    ///     None => println!("{} orders", answer.results[0].rows[0][0]),
    /// }
    /// # Ok(())
    /// # }
    /// ```
    pub async fn run_sql(&self, sql: &str) -> Result<SqlAnswer> {
        self.run_sql_with(sql, &SqlOptions::default()).await
    }

    /// Like [`run_sql`](Self::run_sql), with options.
    ///
    /// # Errors
    /// As for [`run_sql`](Self::run_sql). If [`strict`](SqlOptions::strict) refuses the SQL, the message has the warnings.
    pub async fn run_sql_with(&self, sql: &str, options: &SqlOptions) -> Result<SqlAnswer> {
        self.run_input(sql, SqlInput::Command, options).await
    }

    /// Like [`run_sql`](Self::run_sql), for a migration or a dump, which may have `BEGIN` and `COMMIT`.
    ///
    /// These two and `PRAGMA foreign_keys` have no result. In a transaction, a query returns no rows unless it is a pragma.
    ///
    /// # Errors
    /// As for [`run_sql`](Self::run_sql). Nothing runs if a transaction isn't committed.
    pub async fn run_script(&self, sql: &str) -> Result<SqlAnswer> {
        self.run_script_with(sql, &SqlOptions::default()).await
    }

    /// Like [`run_script`](Self::run_script), with options.
    ///
    /// # Errors
    /// As for [`run_script`](Self::run_script) and [`run_sql_with`](Self::run_sql_with).
    pub async fn run_script_with(&self, sql: &str, options: &SqlOptions) -> Result<SqlAnswer> {
        self.run_input(sql, SqlInput::Script, options).await
    }

    async fn run_input(&self, sql: &str, input: SqlInput, options: &SqlOptions) -> Result<SqlAnswer> {
        let mut session = SqlSession::new(self.sql_endpoint(input).await?);
        let plan = session.plan(sql, input).await?;
        if options.strict && plan.is_doubtful() {
            return Err(Error::refused("nothing has run, because of these warnings:").and(&plan.warnings().join("\n")));
        }
        Box::pin(session.answer(&plan)).await
    }
}
