//! The shell for a person: collects lines up to a semicolon, and a transaction up to its end.

use rqchart_core::internal::sql;
use rqchart_live::internal::{PodEndpoint, SqlConsole, SqlInput};

use super::editor::{Editor, Typed};
use super::screen::Screen;
use crate::failure::Failure;
use crate::report;

pub(super) async fn run(
    console: &mut SqlConsole<PodEndpoint>,
    prompt: &str,
    screen: &mut Screen,
) -> Result<(), Failure> {
    let (mut editor, mut pending, mut has_explained) = (Editor::new()?, String::new(), false);
    'session: loop {
        let is_in_transaction = !pending.is_empty() && sql::is_complete(&pending);
        if is_in_transaction && !std::mem::replace(&mut has_explained, true) {
            report::note("the transaction runs when you end it with COMMIT or ROLLBACK. Its results appear then");
        }
        let more = if is_in_transaction { "transaction> " } else { "...> " };
        let prompt = if pending.is_empty() { prompt.to_owned() } else { format!("{more:>0$}", prompt.len()) };
        let typed;
        let read = tokio::task::spawn_blocking(move || (editor.read(&prompt), editor));
        (typed, editor) = read.await.expect("it returns its errors");
        let text = match typed {
            Typed::Text(text) => text,
            Typed::Cancel => {
                pending.clear();
                continue;
            }
            Typed::End => break,
        };
        for line in text.split('\n') {
            let is_command = SqlInput::is_dot_command(line) && sql::is_complete(&pending);
            if is_command && SqlInput::is_exit(line) {
                break 'session;
            }
            let Some(entry) = (if is_command { Some(line.to_owned()) } else { add_line(&mut pending, line) }) else {
                continue;
            };
            let has_succeeded = console.run(&entry, SqlInput::Terminal, screen).await.unwrap_or_else(|error| {
                report::failure(&error.into());
                false
            });
            if !has_succeeded {
                if text.trim().len() > entry.len() {
                    report::note("the rest of the pasted text hasn't run");
                }
                break;
            }
        }
    }
    if !pending.is_empty() {
        report::warning("the last input hasn't run, because its semicolon or its COMMIT is missing");
    }
    Ok(())
}

/// Adds a line, and takes all lines if they can run now.
fn add_line(pending: &mut String, line: &str) -> Option<String> {
    pending.extend([line, "\n"]);
    (sql::is_complete(pending) && !SqlInput::Terminal.has_open_transaction(pending)).then(|| std::mem::take(pending))
}

#[cfg(test)]
mod tests {
    #[test]
    fn a_statement_waits_for_its_semicolon_and_a_transaction_for_its_end() {
        let mut pending = String::new();
        let lines = ["DELETE FROM t", "WHERE a;", "BEGIN;", "SELECT 1;", "END;", "SELECT ';"];
        let entries: Vec<_> = lines.iter().filter_map(|line| super::add_line(&mut pending, line)).collect();
        assert_eq!(entries, ["DELETE FROM t\nWHERE a;\n", "BEGIN;\nSELECT 1;\nEND;\n"]);
    }
}
