//! Decides how to run the input of a shell that isn't a terminal.
//!
//! A line needs no semicolon. But running each line alone would delete all rows for `DELETE FROM t`, and then reject the next line, `WHERE id = 1`.

use rqchart::internal::without_mark;
use rqchart_core::internal::sql::{statements, tokens};
use tokio::io::{AsyncBufReadExt as _, AsyncRead, BufReader};

use super::statement::{EXITS, is_dot_command, is_one_of};
use super::syntax::is_valid;
use crate::error::{Error, Result};

/// The commands of rqlite's shell that don't end it.
const COMMANDS: &str = ".backup .blobarray .boot .changes .consistency .dump .expvar .extensions .forcewrites .help .indexes \
    .leader .mode .nodes .output .read .ready .reap .remove .restore .schema .show .snapshot .status .stepdown .sysdump .tables .timer";

/// The input of a shell, from a pipe or a file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum PipedInput {
    /// Each line is a command or complete SQL, as rqlite's own shell needs it.
    Lines(Vec<u8>),
    /// Other input, for [`Release::run_script`](crate::Release::run_script).
    Sql(String),
}

impl PipedInput {
    /// Reads up to the end of the input, or up to a command that ends the shell.
    ///
    /// # Errors
    /// If the input can't be read, or is valid both line by line and as a whole, with different statements.
    pub async fn read(input: impl AsyncRead + Unpin) -> Result<Self> {
        let (mut input, mut bytes, mut has_whole_lines) = (BufReader::new(input), Vec::new(), true);
        loop {
            let start = bytes.len();
            let count = input.read_until(b'\n', &mut bytes).await.map_err(|it| Error::cannot("read the input", it))?;
            let line = String::from_utf8_lossy(&bytes[start..]);
            has_whole_lines = has_whole_lines && is_whole(&line);
            if count == 0 || has_whole_lines && is_one_of(&line, EXITS) {
                break;
            }
        }
        if has_whole_lines {
            return check_one_meaning(&String::from_utf8_lossy(&bytes)).map(|()| Self::Lines(bytes));
        }
        String::from_utf8(bytes).map(Self::Sql).map_err(|_| Error::refused("the input isn't UTF-8, so nothing has run"))
    }
}

pub(super) fn is_known_command(line: &str) -> bool {
    is_one_of(line, COMMANDS.split(' ').chain(EXITS))
}

/// Whether a line is a command or complete SQL. The shell reports an unknown dot command, and goes on.
fn is_whole(line: &str) -> bool {
    is_dot_command(without_mark(line)) || statements(line).all(|statement| is_valid(statement.text))
}

fn words(statement: &str) -> impl Iterator<Item = &str> {
    tokens(statement).map(|token| token.text)
}

/// Fails if the lines between two commands are also valid as one text, and then have other statements.
fn check_one_meaning(input: &str) -> Result<()> {
    let lines: Vec<_> = input.lines().zip(1_usize..).collect();
    for part in lines.split(|(line, _)| is_known_command(line)) {
        let text = part.iter().map(|(line, _)| *line).collect::<Vec<_>>().join("\n");
        let whole: Vec<_> = statements(&text).map(|statement| statement.text).collect();
        let by_line = part.iter().flat_map(|(line, number)| statements(line).map(move |it| (it.text, number)));
        let differs =
            |(index, (one, _)): &(usize, (&str, _))| whole.get(*index).is_none_or(|other| !words(one).eq(words(other)));
        if let Some((_, (_, number))) = by_line.enumerate().find(differs)
            && whole.iter().all(|statement| is_valid(statement))
        {
            let message = format!(
                "nothing has run, because the input has two meanings: line {number} is a statement by itself, but not \
                 together with the lines around it"
            );
            return Err(Error::refused(message)
                .and("End each statement with a semicolon. If a statement or a comment spans these lines, write it on one line"));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt as _;

    use super::*;

    fn read(input: &str) -> Result<PipedInput> {
        PipedInput::read(input.as_bytes()).now_or_never().unwrap()
    }

    #[test]
    fn whole_lines_go_to_the_shell() {
        for input in [
            "",
            "SELECT 1\nSELECT 2",
            "BEGIN;\r\nDELETE FROM t; DELETE FROM u -- all\r\n;\r\n\r\n-- done\r\nCOMMIT;\r\n",
            ".mode csv\n.headers on\nSELECT * FROM t\n.tables\nSELECT * FROM t\nquit\n",
            "ALTER TABLE t ADD COLUMN a TEXT\nUPDATE t SET a = ';'\n",
        ] {
            assert_eq!(read(input), Ok(PipedInput::Lines(input.into())), "{input}");
        }
        assert_eq!(read("SELECT 1\n.exit\nno SQL"), Ok(PipedInput::Lines("SELECT 1\n.exit\n".into())));
    }

    #[test]
    fn statements_may_span_lines() {
        for input in [
            "DELETE FROM t\nWHERE id = 1;\n",
            "DELETE FROM t\nWHRE id = 1;\n",
            "CREATE TRIGGER a AFTER INSERT ON t BEGIN\nDELETE FROM t;\nEND;\n",
            "/*\nDELETE FROM t;\n*/ SELECT 1",
            "INSERT INTO t VALUES ('a\n.exit\nb')",
        ] {
            assert_eq!(read(input), Ok(PipedInput::Sql(input.to_owned())), "{input}");
        }
    }

    #[test]
    fn input_with_two_meanings_is_refused() {
        for (input, line) in [
            ("SELECT 1;\nSELECT * FROM t\nVACUUM\n", "line 2 "),
            (".tables\n/* not now:\nDELETE FROM t; -- */\n", "line 3 "),
            ("DELETE FROM main\n.t WHERE id = 1", "line 1 "),
        ] {
            assert!(read(input).unwrap_err().to_string().contains(line), "{input}");
        }
    }
}
