//! Groups statements into requests. A node has one connection for the writes of all clients, so no transaction may outlast a request.

use std::ops::Range;

use rqchart_core::internal::sql::{begins_with, tokens};

use super::flags::FOREIGN_KEYS;
use super::statement::{Kind, SqlInput, Statement};
use crate::error::Result;

/// The statements of one request.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Batch {
    pub(super) statements: Range<usize>,
}

impl Batch {
    /// Whether it has several statements. An error undoes them all.
    pub(super) fn is_atomic(&self) -> bool {
        self.statements.len() > 1
    }
}

pub(super) fn group(statements: &[Statement<'_>], input: SqlInput) -> Result<Vec<Batch>> {
    let (mut batches, mut at, mut has_set_keys) = (Vec::new(), 0, false);
    while let Some(first) = statements.get(at) {
        let rest = &statements[at..];
        has_set_keys |= input != SqlInput::Command && matches!(first.kind, Kind::Set(FOREIGN_KEYS, _));
        let alone = if has_set_keys { "pragma vacuum" } else { "pragma vacuum with" };
        let length = match first.kind {
            _ if input == SqlInput::Command && only_ends_transaction(statements) => 1,
            Kind::Begin | Kind::Commit | Kind::Rollback | Kind::Savepoint => checked_transaction(rest, input)?,
            _ if input == SqlInput::Terminal => 1,
            _ => rest.iter().take_while(|it| it.kind == Kind::Write && !begins_with(it.text, alone)).count().max(1),
        };
        batches.push(Batch { statements: at..at + length });
        at += length;
    }
    Ok(batches)
}

/// Whether an input is a single COMMIT or ROLLBACK. With that, a person ends a transaction that another client has left open.
pub(super) fn only_ends_transaction(statements: &[Statement<'_>]) -> bool {
    matches!(statements, [Statement { kind: Kind::Commit | Kind::Rollback, .. }])
}

/// Whether a transaction has begun, and not ended.
pub(super) fn has_open_transaction(mut statements: &[Statement<'_>]) -> bool {
    while let Some(start) = statements.iter().position(begins_transaction) {
        let Some(length) = transaction_length(&statements[start..]) else { return true };
        statements = &statements[start + length..];
    }
    false
}

fn begins_transaction(statement: &Statement<'_>) -> bool {
    statement.kind == Kind::Begin || begins_with(statement.text, "savepoint")
}

/// Returns the length of the transaction that the first statement begins, if the input may have it.
fn checked_transaction(statements: &[Statement<'_>], input: SqlInput) -> Result<usize> {
    let first = &statements[0];
    if input == SqlInput::Command {
        let reason = "leave out BEGIN, COMMIT and savepoints: consecutive writes already run in one transaction";
        return Err(first.refuse(reason).and("Or run the SQL with rqchart shell -f, which takes them"));
    }
    if !begins_transaction(first) {
        return if input.is_console() { Ok(1) } else { Err(first.refuse("it needs a BEGIN before it")) };
    }
    match transaction_length(statements).filter(|length| statements[1..*length].iter().all(|it| it.kind != Kind::Begin))
    {
        None => Err(first.refuse("it begins a transaction that has no COMMIT. Is the input cut off?")),
        // That is how sqlite3 ends the dump of a damaged database.
        Some(length) if input == SqlInput::Script && statements[length - 1].kind == Kind::Rollback => {
            Err(first.refuse("it begins a transaction that ends with ROLLBACK. Remove it, or write COMMIT"))
        }
        Some(length) => Ok(length),
    }
}

fn transaction_length(statements: &[Statement<'_>]) -> Option<usize> {
    let mut savepoints = Vec::new();
    let last = statements.iter().position(|statement| {
        if statement.kind == Kind::Savepoint {
            let name = tokens(statement.text).last().unwrap_or_default().name().to_ascii_lowercase();
            if begins_with(statement.text, "savepoint") {
                savepoints.push(name);
            } else if let Some(index) = savepoints.iter().rposition(|other| *other == name) {
                savepoints.truncate(index + usize::from(begins_with(statement.text, "rollback")));
            }
        }
        matches!(statement.kind, Kind::Commit | Kind::Rollback)
            || statements[0].kind != Kind::Begin && savepoints.is_empty()
    });
    Some(last? + 1)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn lengths(sql: &str, input: SqlInput) -> Result<Vec<usize>> {
        Ok(group(&input.statements(sql), input)?.iter().map(|batch| batch.statements.len()).collect())
    }

    #[test]
    fn a_transaction_is_one_request() {
        let sql = "DROP TABLE a; PRAGMA foreign_keys=OFF; BEGIN; SAVEPOINT s; SELECT 1; ROLLBACK TO s; END;
            SAVEPOINT a; SAVEPOINT b; RELEASE b; RELEASE \"A\"; DELETE FROM b; DELETE FROM c";
        assert_eq!(lengths(sql, SqlInput::Script), Ok(vec![1, 1, 5, 4, 2]));
        assert_eq!(lengths(sql, SqlInput::Terminal), Ok(vec![1, 1, 5, 4, 1, 1]));
        assert_eq!(lengths(sql, SqlInput::Lines), lengths(sql, SqlInput::Script));
        assert!(lengths(sql, SqlInput::Command).is_err());
        assert_eq!(lengths("COMMIT;", SqlInput::Command), Ok(vec![1]));
        assert!(lengths("DELETE FROM a; COMMIT", SqlInput::Command).is_err());
    }

    #[test]
    fn a_script_must_commit_its_transactions() {
        for (sql, reason) in [
            ("SELECT 1;\nBEGIN; DELETE FROM a", "line 2: it begins a transaction that has no COMMIT"),
            ("BEGIN; BEGIN; COMMIT", "has no COMMIT"),
            ("BEGIN; DELETE FROM a; ROLLBACK", "ends with ROLLBACK"),
            ("RELEASE a", "needs a BEGIN"),
        ] {
            assert!(lengths(sql, SqlInput::Script).unwrap_err().to_string().contains(reason), "{sql}");
        }
    }
}
