//! `rqchart shell`: rqlite's shell in a running cluster.

use std::io::IsTerminal as _;
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};
use rqchart_live::{PipedInput, Release, SqlAnswer};
use serde_json::Value;

use crate::failure::Failure;
use crate::live::ClusterArgs;
use crate::verdict::Verdict;
use crate::{output, report};

/// The shell runs in the leader's pod, with its certificates. Without --user, it logs in as the user of the release's Secret who has the most permissions.
#[derive(Debug, Args)]
#[command(
    after_help = "With -c or -f, the exit code is 1 if a statement fails. Piped input runs as with -c, unless each of its lines is a dot command or a whole statement: then the exit code is 0 even if one fails."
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
    args.cluster.run_on_release(async |release| {
        if let Some(sql) = &script {
            return print(&release.run_script(sql).await?, args.output);
        }
        if let Some(sql) = &args.command {
            return print(&release.run_sql(sql).await?, args.output);
        }
        if !std::io::stdin().is_terminal() {
            return run_piped(&release).await;
        }
        let shell = release.prepare_shell().await?;
        let terminal = RawTerminal::enter();
        shell.run(tokio::io::stdin(), tokio::io::stdout(), terminal.as_ref().map(|terminal| terminal.size)).await?;
        Ok(Verdict::Fine)
    })
}

fn read_script(file: &Path) -> Result<String, Failure> {
    let text =
        if file == Path::new("-") { std::io::read_to_string(std::io::stdin()) } else { std::fs::read_to_string(file) };
    text.map_err(|error| Failure::new(format!("cannot read {}: {error}", file.display())))
}

async fn run_piped(release: &Release) -> Result<Verdict, Failure> {
    match PipedInput::read(tokio::io::stdin()).await? {
        PipedInput::Lines(lines) => {
            release.prepare_shell().await?.run(lines.as_slice(), tokio::io::stdout(), None).await?;
            Ok(Verdict::Fine)
        }
        PipedInput::Sql(sql) => {
            let answer = release.run_sql(&sql).await?;
            if answer.error.as_ref().is_some_and(|error| error.ends_with("syntax error")) {
                report::note(
                    "not each line is a whole statement, so the input runs as with -c: statements need semicolons, and dot commands don't work",
                );
            }
            print(&answer, Format::Text)
        }
    }
}

fn print(answer: &SqlAnswer, format: Format) -> Result<Verdict, Failure> {
    let line = |row: &Vec<Value>| row.iter().map(field).collect::<Vec<_>>().join("\t") + "\n";
    output::print(&match format {
        Format::Text => answer.results.iter().flat_map(|result| &result.rows).map(line).collect(),
        Format::Json => report::json::indented(answer),
    })?;
    answer.warnings.iter().for_each(|warning| report::warning(warning));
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

/// A terminal that passes each key on at once, until this is dropped.
struct RawTerminal {
    size: (u16, u16),
    #[cfg(unix)]
    before: rustix::termios::Termios,
}

#[cfg(unix)]
impl RawTerminal {
    /// Returns `None` unless the input and the output are a terminal.
    fn enter() -> Option<Self> {
        use rustix::termios::{OptionalActions, tcgetattr, tcgetwinsize, tcsetattr};
        let (before, size) = (tcgetattr(std::io::stdin()).ok()?, tcgetwinsize(std::io::stdout()).ok()?);
        let mut raw = before.clone();
        raw.make_raw();
        tcsetattr(std::io::stdin(), OptionalActions::Now, &raw).ok()?;
        Some(Self { size: (size.ws_col, size.ws_row), before })
    }
}

#[cfg(unix)]
impl Drop for RawTerminal {
    fn drop(&mut self) {
        _ = rustix::termios::tcsetattr(std::io::stdin(), rustix::termios::OptionalActions::Now, &self.before);
    }
}

/// Elsewhere the shell gets whole lines.
#[cfg(not(unix))]
impl RawTerminal {
    fn enter() -> Option<Self> {
        None
    }
}
