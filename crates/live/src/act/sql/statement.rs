//! Splits an input into statements and dot commands, and says what kind each is.

use rqchart::internal::without_mark;
use rqchart_core::internal::sql::{self, Pragma, begins_with, has_word, tokens};

use super::flags;
use super::syntax::is_valid;
use crate::error::Error;

/// The commands that end a shell.
pub(super) const EXITS: [&str; 4] = [".exit", ".quit", "exit", "quit"];
/// The pragmas whose argument says what to read.
const READING: &str = "foreign_key_check foreign_key_list index_info index_list index_xinfo integrity_check quick_check table_info table_list table_xinfo";
/// The pragmas that write to the file, and not to the connection.
const WRITING: &str = "application_id auto_vacuum incremental_vacuum optimize schema_version user_version";

/// Where SQL comes from. That decides about semicolons and transactions. An error undoes its transaction, and ends the input.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SqlInput {
    /// Consecutive writes run in one transaction. The SQL can't begin a transaction itself.
    Command,
    /// The same, but it may also have transactions of its own.
    Script,
    /// Each line is a dot command or whole statements. It has the transactions of a script.
    Lines,
    /// One dot command, or statements. Only those between BEGIN and COMMIT run in one transaction.
    Terminal,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Kind {
    /// It returns rows, and changes nothing.
    Query,
    Write,
    Begin,
    Commit,
    Rollback,
    /// SAVEPOINT, RELEASE or ROLLBACK TO.
    Savepoint,
    /// It sets one of the [`flags`].
    Set(&'static str, bool),
    /// A pragma that would tune the connection of all clients.
    Skipped,
    /// It can't run. The text says why.
    Refused(&'static str),
    DotCommand,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct Statement<'a> {
    pub(super) text: &'a str,
    pub(super) line: usize,
    pub(super) kind: Kind,
}

impl Statement<'_> {
    pub(super) fn refuse(&self, reason: &str) -> Error {
        Error::refused(format!("nothing has run, because of line {}: {reason}", self.line))
    }
}

impl SqlInput {
    /// Whether it has dot commands.
    pub fn is_console(self) -> bool {
        matches!(self, Self::Lines | Self::Terminal)
    }

    pub(super) fn statements(self, text: &str) -> Vec<Statement<'_>> {
        let text = without_mark(text);
        let mut statements = Vec::new();
        let parts = if self == Self::Lines { text.lines().collect() } else { vec![text] };
        for (before, part) in parts.into_iter().enumerate() {
            if self.is_console() && is_dot_command(part) {
                statements.push(Statement { text: part.trim(), line: before + 1, kind: Kind::DotCommand });
            } else {
                statements.extend(sql::statements(part).map(|it| Statement {
                    text: it.text,
                    line: before + it.line,
                    kind: kind(it.text),
                }));
            }
        }
        statements
    }
}

pub(super) fn is_one_of<'a>(line: &str, commands: impl IntoIterator<Item = &'a str>) -> bool {
    let first = line.split_whitespace().next().unwrap_or_default();
    commands.into_iter().any(|command| command.eq_ignore_ascii_case(first))
}

pub(super) fn is_dot_command(line: &str) -> bool {
    line.trim().strip_prefix('.').is_some_and(|name| name.starts_with(char::is_alphabetic)) || is_one_of(line, EXITS)
}

fn kind(text: &str) -> Kind {
    let first = tokens(text).next().unwrap_or_default().text.to_ascii_lowercase();
    let kind = match first.as_str() {
        _ if text.contains('\0') => {
            Kind::Refused("SQLite would cut the statement at its NUL byte. Write char(0), or save the file as UTF-8")
        }
        "explain" if tokens(text).take(4).any(|it| it.is("pragma")) => {
            Kind::Refused("SQLite applies a pragma even with EXPLAIN. Remove EXPLAIN")
        }
        "select" | "values" | "explain" => Kind::Query,
        "with" if !has_word(text, "into update delete") => Kind::Query,
        "begin" => Kind::Begin,
        "commit" | "end" => Kind::Commit,
        "rollback" if !has_word(text, "to") => Kind::Rollback,
        "rollback" | "savepoint" | "release" => Kind::Savepoint,
        "attach" => Kind::Refused(
            "rqlite doesn't replicate an attached database. Print its tables with sqlite3 FILE .dump, and run that",
        ),
        _ => Pragma::parse(text).map_or(Kind::Write, |pragma| pragma_kind(&pragma)),
    };
    // These aren't sent as they are, so a statement behind a missing semicolon would vanish.
    let is_replaced = matches!(kind, Kind::Begin | Kind::Commit | Kind::Rollback | Kind::Set(..) | Kind::Skipped);
    if is_replaced && !is_valid(text) { Kind::Refused("syntax error. Is a semicolon missing?") } else { kind }
}

fn pragma_kind(pragma: &Pragma) -> Kind {
    match pragma.name.as_str() {
        _ if pragma.sets_storage() => Kind::Skipped,
        "optimize" | "incremental_vacuum" => Kind::Write,
        name if pragma.value.is_none() || begins_with(name, READING) => Kind::Query,
        name if begins_with(name, WRITING) => Kind::Write,
        "query_only" if pragma.is_on() => {
            Kind::Refused("rqlite doesn't allow PRAGMA query_only. Use --user with a user who may only query")
        }
        name => flags::find(name).map_or(Kind::Skipped, |flag| Kind::Set(flag, pragma.is_on())),
    }
}
