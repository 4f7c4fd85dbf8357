//! `rqchart shell`: runs SQL in a cluster.

mod editor;
mod screen;
mod terminal;

use std::fs::File;
use std::io::{self, IsTerminal as _, Read as _};
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use rqchart_live::internal::{PipedInput, SqlConsole, SqlInput, SqlScreen as _, SqlSession};
use rqchart_live::{Release, SqlAnswer};
use serde_json::Value;

use crate::failure::Failure;
use crate::input::files;
use crate::live::{ClusterArgs, RiskArgs};
use crate::verdict::Verdict;
use crate::{output, report};
use screen::Screen;

// SQL runs on the leader. Without --user, the shell logs in as the user of the release's Secret who has the most permissions.
#[derive(Debug, Args)]
#[command(
    after_help = "The first failure ends the input of -c, -f or a pipe. Its transaction is rolled back, and the exit code is 1."
)]
pub(crate) struct ShellArgs {
    /// Run this SQL, and print only its rows. It stops at the first statement that fails
    #[arg(short, long, value_name = "SQL", allow_hyphen_values = true, group = "sql")]
    command: Option<String>,
    /// Like -c, for a migration or a dump, which may have BEGIN and COMMIT; - reads standard input
    #[arg(short, long, value_name = "FILE", group = "sql")]
    file: Option<PathBuf>,
    /// Output format of -c and -f
    #[arg(short, long, value_enum, default_value_t = Format::Text, requires = "sql")]
    output: Format,
    /// Run nothing if the result may differ from that of SQLite, or between the nodes
    #[arg(long)]
    strict: bool,
    /// Has no effect: the shell always stops at the first failure
    #[arg(long = "bail", hide = true)]
    _bail: bool,
    #[command(flatten)]
    risks: RiskArgs,
    #[command(flatten)]
    cluster: ClusterArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// A line for each row, with tabs between its values
    Text,
    /// The columns and rows of each statement
    Json,
}

pub(crate) fn run(args: &ShellArgs) -> Result<Verdict, Failure> {
    let script = args.file.as_deref().map(read_script).transpose()?;
    args.cluster.allowing(&args.risks).run_on_release(async |release| {
        let (sql, input) = match (script, &args.command) {
            (Some(sql), _) => (sql, SqlInput::Script),
            (None, Some(sql)) => (sql.clone(), SqlInput::Command),
            (None, None) if io::stdin().is_terminal() => (String::new(), SqlInput::Terminal),
            (None, None) => read_pipe().await?,
        };
        let screen = Screen { is_strict: args.strict, is_terminal: input == SqlInput::Terminal, ..Screen::default() };
        if input.is_console() {
            Box::pin(run_console(&release, &sql, input, screen)).await
        } else {
            Box::pin(run_to_first_error(&release, &sql, input, screen, args)).await
        }
    })
}

fn read_script(file: &Path) -> Result<String, Failure> {
    let mut bytes = Vec::new();
    let result = if file == Path::new("-") {
        io::stdin().read_to_end(&mut bytes)
    } else {
        File::open(file).and_then(|mut file| file.read_to_end(&mut bytes))
    };
    result.map_err(|error| Failure::new(format!("cannot read {}: {error}", file.display())))?;
    files::to_text(&file.to_string_lossy(), &bytes)
}

async fn read_pipe() -> Result<(String, SqlInput), Failure> {
    match PipedInput::read(tokio::io::stdin()).await? {
        PipedInput::Sql(sql) => Ok((sql, SqlInput::Script)),
        PipedInput::Lines(lines) => {
            let lines = String::from_utf8(lines).map_err(|_| Failure::new("the input isn't UTF-8, so nothing has run"));
            Ok((lines?, SqlInput::Lines))
        }
    }
}

async fn run_console(release: &Release, lines: &str, input: SqlInput, mut screen: Screen) -> Result<Verdict, Failure> {
    let endpoint = release.sql_endpoint(input).await?;
    let (greeting, prompt) = endpoint.greeting_and_prompt();
    let mut console = SqlConsole::new(endpoint);
    let result = if screen.is_terminal {
        output::print_prose(&format!("{greeting}End each statement with a semicolon."))?;
        terminal::run(&mut console, &prompt, &mut screen).await.map(|()| true)
    } else {
        console.run(lines, input, &mut screen).await.map_err(Failure::from)
    };
    let closed = console.session.close().await;
    let has_succeeded = result?;
    closed?;
    if !has_succeeded {
        report::failure(&Failure::new("the input has stopped at its first failure"));
    }
    screen.failure.map_or(Ok(if has_succeeded { Verdict::Fine } else { Verdict::Findings }), Err)
}

async fn run_to_first_error(
    release: &Release,
    sql: &str,
    input: SqlInput,
    mut screen: Screen,
    args: &ShellArgs,
) -> Result<Verdict, Failure> {
    let mut session = SqlSession::new(release.sql_endpoint(input).await?);
    let plan = session.plan(sql, input).await?;
    if !screen.allows(&plan) {
        return Err(Failure::new("nothing has run, because of the warnings and --strict"));
    }
    let answer = session.answer(&plan).await?;
    let is_piped = args.command.is_none() && args.file.is_none();
    if is_piped && answer.error.as_ref().is_some_and(|error| error.ends_with("syntax error")) {
        report::note(
            "not each line is a whole statement, so the input runs as with -f: statements need semicolons, and dot commands don't work",
        );
    }
    print(&answer, args.output, plan.warnings().len())
}

/// `shown` counts the warnings that were printed before the SQL ran.
fn print(answer: &SqlAnswer, format: Format, shown: usize) -> Result<Verdict, Failure> {
    let line = |row: &Vec<Value>| row.iter().map(field).collect::<Vec<_>>().join("\t") + "\n";
    output::print(&match format {
        Format::Text => answer.results.iter().flat_map(|result| &result.rows).map(line).collect(),
        Format::Json => report::json::indented(answer),
    })?;
    answer.warnings.iter().skip(shown).for_each(|warning| report::warning(warning));
    let Some(error) = &answer.error else { return Ok(Verdict::Fine) };
    report::failure(&Failure::new(error));
    Ok(Verdict::Findings)
}

/// Returns a value without tabs and line breaks. NULL is empty.
fn field(value: &Value) -> String {
    let escape = |c: char| if c == '\\' || c.is_control() { c.escape_default().to_string() } else { c.to_string() };
    match value {
        Value::Null => String::new(),
        Value::String(text) => text.chars().map(escape).collect(),
        other => other.to_string(),
    }
}
