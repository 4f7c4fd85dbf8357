//! Runs SQL and dot commands from a pipe or a terminal, and prints their results as rqlite's shell does.

use std::collections::BTreeMap;

use serde_json::Value;

use super::batch::has_open_transaction;
use super::endpoint::{PodTask, SqlEndpoint};
use super::piped::{PipedInput, is_known_command};
use super::request::missing_rows;
use super::session::{SqlPlan, SqlSession};
use super::statement::{EXITS, Kind, SqlInput, is_dot_command, is_one_of};
use super::table;
use crate::error::{Error, ErrorKind, Result};

/// The settings and their values, the default first.
const SETTINGS: [(&str, &[&str]); 6] = [
    ("blobarray", &["off", "on"]),
    ("changes", &["off", "on"]),
    ("consistency", &["weak", "none", "linearizable", "strong"]),
    ("forcewrites", &["off", "on"]),
    ("mode", &["column", "csv", "json", "line"]),
    ("timer", &["off", "on"]),
];
const STDOUT: &str = "stdout";

/// Where a console prints.
pub trait SqlScreen {
    /// Prints results.
    fn print(&mut self, text: &str);
    /// Prints a warning.
    fn warn(&mut self, text: &str);
    /// Shows the warnings of a plan, and returns whether it may run.
    fn allows(&mut self, plan: &SqlPlan<'_>) -> bool;
}

/// A session with dot commands.
#[derive(Debug)]
pub struct SqlConsole<E> {
    /// The session that runs its statements.
    pub session: SqlSession<E>,
    settings: BTreeMap<&'static str, String>,
    /// Whether a statement or a dot command has failed. That ends the input, also that of `.read`.
    has_failed: bool,
}

impl SqlInput {
    /// Whether a line is a command, if no statement has begun before it.
    pub fn is_dot_command(line: &str) -> bool {
        is_dot_command(line)
    }

    /// Whether a line ends a shell.
    pub fn is_exit(line: &str) -> bool {
        is_one_of(line, EXITS)
    }

    /// Whether some SQL begins a transaction, and doesn't end it.
    pub fn has_open_transaction(self, sql: &str) -> bool {
        has_open_transaction(&self.statements(sql))
    }
}

impl<E: SqlEndpoint> SqlConsole<E> {
    /// Creates a console with the default settings.
    pub fn new(endpoint: E) -> Self {
        let settings = SETTINGS.iter().map(|(name, values)| (*name, values[0])).chain([("output", STDOUT)]);
        Self {
            session: SqlSession::new(endpoint),
            settings: settings.map(|(name, it)| (name, it.to_owned())).collect(),
            has_failed: false,
        }
    }

    /// Judges and runs some input, up to its first failure. Returns whether all of it has succeeded.
    ///
    /// # Errors
    /// If the input is refused, or the pod doesn't answer.
    pub async fn run(&mut self, text: &str, input: SqlInput, screen: &mut impl SqlScreen) -> Result<bool> {
        self.has_failed = false;
        self.run_nested(text, input, screen, false).await.map(|()| !self.has_failed)
    }

    /// `is_nested` says that the input comes from a dot command.
    async fn run_nested(
        &mut self,
        text: &str,
        input: SqlInput,
        screen: &mut impl SqlScreen,
        is_nested: bool,
    ) -> Result<()> {
        let plan = self.session.plan(text, input).await?;
        if !screen.allows(&plan) {
            return Err(Error::refused("the SQL hasn't run, because of the warnings"));
        }
        for batch in &plan.batches {
            let statements = &plan.statements[batch.statements.clone()];
            let (first, last) = (statements[0].line, statements[statements.len() - 1].line);
            if self.has_failed {
                break;
            }
            let results = match self.session.run(&plan, batch).await {
                Ok(results) => results,
                Err(error) => {
                    let outcome = if error.kind() == ErrorKind::Refused { "hasn't run" } else { "may have run" };
                    print_error(error, screen)
                        .map_err(|error| error.and(&format!("Line {first} {outcome}, and later lines haven't")))?;
                    self.has_failed = true;
                    break;
                }
            };
            if let Some(index) = results.iter().position(|it| it["error"].is_string()).filter(|_| batch.is_atomic()) {
                self.print_result(&results[index], screen).await?;
                let lines = if first < last { format!(": lines {first} to {last}") } else { String::new() };
                screen.warn(&format!(
                    "line {} has failed, so its whole transaction is undone{lines}",
                    statements[index].line
                ));
                self.has_failed = true;
                break;
            }
            for (statement, result) in statements.iter().zip(&results) {
                if statement.kind == Kind::DotCommand {
                    if let Err(error) = Box::pin(self.command(statement.text, screen, is_nested)).await {
                        print_error(error, screen)?;
                        self.has_failed = true;
                    }
                    continue;
                }
                self.print_result(result, screen).await?;
                if let Some(warning) = missing_rows(statement, result) {
                    screen.warn(&warning);
                }
                self.has_failed |= result["error"].is_string();
            }
        }
        Ok(())
    }

    fn when_on(&self, setting: &str, text: &str) -> String {
        if self.settings[setting] == "on" { text.to_owned() } else { String::new() }
    }

    async fn print_result(&self, result: &Value, screen: &mut impl SqlScreen) -> Result<()> {
        let seconds = result["time"].as_f64().unwrap_or(0.0);
        let text = &if let Some(error) = result["error"].as_str() {
            format!("Error: {error}\n")
        } else if result["columns"].is_array() {
            table::format(result, &self.settings["mode"])
                + &self.when_on("timer", &format!("Run Time: {seconds:.6} seconds\n"))
        } else {
            let [rows, id] = ["rows_affected", "last_insert_id"].map(|field| result[field].as_i64().unwrap_or(0));
            let time = self.when_on("timer", &format!(" ({seconds:.6} sec)"));
            let id = self.when_on("changes", &format!("last insert ID: {id}\n"));
            format!("{rows} row{} affected{time}\n{id}", if rows > 1 { "s" } else { "" })
        };
        match self.settings["output"].as_str() {
            STDOUT => screen.print(text),
            file => drop(self.session.endpoint.in_pod(PodTask::Append { file, text }).await?),
        }
        Ok(())
    }

    async fn command(&mut self, line: &str, screen: &mut impl SqlScreen, is_nested: bool) -> Result<()> {
        let (name, argument) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
        let (name, argument) = (name.trim_start_matches('.').to_lowercase(), argument.trim());
        let mut query = None;
        match name.as_str() {
            "exit" | "quit" => {}
            "tables" => query = Some("SELECT name FROM sqlite_master WHERE type = 'table' ORDER BY 1"),
            "indexes" => query = Some("SELECT sql FROM sqlite_master WHERE type = 'index'"),
            "schema" => query = Some("SELECT sql FROM sqlite_master WHERE sql NOT NULL ORDER BY rowid"),
            "show" => self.settings.iter().for_each(|(name, value)| screen.print(&format!("  {name}: {value}\n"))),
            "output" => {
                let file = if argument.is_empty() { STDOUT } else { argument };
                if file != STDOUT {
                    self.session.endpoint.in_pod(PodTask::Create(file)).await?;
                }
                self.settings.insert("output", file.to_owned());
            }
            "read" if is_nested => return Err(Error::failed("a file of .read can't read another one")),
            "read" => {
                let text = self.session.endpoint.in_pod(PodTask::Read(argument)).await;
                let text = text.map_err(|error| {
                    error.and(".read takes a file in the pod. For a local one, use rqchart shell -f FILE")
                })?;
                match PipedInput::read(text.as_bytes()).await? {
                    PipedInput::Lines(lines) => {
                        self.run_nested(&String::from_utf8_lossy(&lines), SqlInput::Lines, screen, true).await?;
                    }
                    PipedInput::Sql(sql) => self.run_nested(&sql, SqlInput::Terminal, screen, true).await?,
                }
            }
            _ => match SETTINGS.iter().find(|(setting, _)| *setting == name) {
                Some((name, _)) if argument.is_empty() => screen.print(&format!("{}\n", self.settings[name])),
                Some((name, values)) if values.contains(&argument) => self.set(name, argument),
                Some((_, values)) => {
                    return Err(Error::failed(format!(
                        "invalid {name} '{argument}'. Use one of: {}",
                        values.join(", ")
                    )));
                }
                None if is_known_command(line) => {
                    let output = self.session.endpoint.in_pod(PodTask::Command(line)).await?;
                    self.has_failed |= output.lines().any(|line| line.starts_with("ERR! "));
                    screen.print(&output);
                }
                None => {
                    self.has_failed = true;
                    screen.print(&format!("Error: unknown command .{name}: see .help\n"));
                }
            },
        }
        let Some(query) = query else { return Ok(()) };
        let forces_writes = std::mem::take(&mut self.session.forces_writes);
        let result = self.run_nested(query, SqlInput::Lines, screen, true).await;
        self.session.forces_writes = forces_writes;
        result
    }

    fn set(&mut self, name: &'static str, value: &str) {
        self.settings.insert(name, value.to_owned());
        let (timer, blobs) = (self.when_on("timer", "&timings"), self.when_on("blobarray", "&blob_array"));
        self.session.parameters = format!("&level={}{timer}{blobs}", self.settings["consistency"]);
        self.session.forces_writes = self.settings["forcewrites"] == "on";
    }
}

/// Prints an error of the SQL or of a dot command, and returns any other.
fn print_error(error: Error, screen: &mut impl SqlScreen) -> Result<()> {
    if error.is_transport_error() || matches!(error.kind(), ErrorKind::NoAnswer | ErrorKind::Refused) {
        return Err(error);
    }
    screen.print(&format!("ERR! {error}\n"));
    Ok(())
}
