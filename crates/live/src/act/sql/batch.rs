//! Groups statements into requests. A node has one connection for the writes of all clients, so neither a transaction nor a pragma may outlast a request.

use super::split::{begins_with, has_word, words};
use crate::error::{Error, Result};

/// The first words of statements that may return rows, or that work in no transaction.
const ALONE: [&str; 6] = ["select", "values", "with", "pragma", "explain", "vacuum"];
const OF_TRANSACTIONS: [&str; 6] = ["begin", "commit", "end", "rollback", "savepoint", "release"];
/// The results of more statements may not fit into an answer.
const MAX_STATEMENTS: usize = 80_000;

/// The statements of one request.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Batch<'a> {
    /// The number of the first one, from 1.
    pub(super) first: usize,
    pub(super) statements: &'a [&'a str],
    pub(super) is_transaction: bool,
    /// The value of `PRAGMA foreign_keys` that the script has set before them.
    pub(super) foreign_keys: Option<bool>,
}

/// Whether a statement returns rows and changes nothing.
pub(super) fn is_query(statement: &str) -> bool {
    begins_with(statement, &["select", "values"])
        || begins_with(statement, &["with"]) && !has_word(statement, &["into", "update", "delete"])
}

/// Makes a transaction of writes that follow each other. `before` counts earlier statements.
fn group<'a>(statements: &'a [&'a str], before: usize, foreign_keys: Option<bool>) -> impl Iterator<Item = Batch<'a>> {
    let is_write = move |statement: &str| {
        !begins_with(statement, &ALONE)
            || foreign_keys.is_some() && begins_with(statement, &["with"]) && !is_query(statement)
    };
    let mut next = before + 1;
    statements.chunk_by(move |one, other| is_write(one) && is_write(other)).map(move |statements| {
        next += statements.len();
        let foreign_keys = foreign_keys.filter(|_| is_write(statements[0]));
        Batch { first: next - statements.len(), statements, is_transaction: statements.len() > 1, foreign_keys }
    })
}

/// Returns the requests for SQL that has no transactions of its own.
pub(super) fn for_command<'a>(statements: &'a [&'a str]) -> Result<Vec<Batch<'a>>> {
    if statements.iter().any(|statement| begins_with(statement, &OF_TRANSACTIONS)) {
        return Err(Error::refused(
            "leave out BEGIN, COMMIT and savepoints: writes that follow each other are one transaction",
        )
        .and("Or run the SQL with rqchart shell -f, which takes them"));
    }
    Ok(group(statements, 0, None).collect())
}

/// Returns the requests for a script, which may have transactions and `PRAGMA foreign_keys`.
pub(super) fn for_script<'a>(statements: &'a [&'a str]) -> Result<Vec<Batch<'a>>> {
    let (mut batches, mut foreign_keys, mut at) = (Vec::new(), None, 0);
    let is_special =
        |statement: &&str| begins_with(statement, &OF_TRANSACTIONS) || sets_foreign_keys(statement).is_some();
    while let Some(offset) = statements[at..].iter().position(is_special) {
        batches.extend(group(&statements[at..at + offset], at, foreign_keys));
        at += offset;
        if let Some(is_on) = sets_foreign_keys(statements[at]) {
            foreign_keys = Some(is_on);
        } else {
            let body = transaction_body(&statements[at..])
                .map_err(|reason| Error::refused(format!("nothing has run, because statement {} {reason}", at + 1)))?;
            batches.extend((!body.is_empty()).then_some(Batch {
                first: at + 2,
                statements: body,
                is_transaction: true,
                foreign_keys,
            }));
            at += body.len() + 1;
        }
        at += 1;
    }
    batches.extend(group(&statements[at..], at, foreign_keys));
    if batches.iter().any(|batch| batch.statements.len() > MAX_STATEMENTS) {
        return Err(Error::refused(format!(
            "nothing has run, because a transaction has more than {MAX_STATEMENTS} statements"
        ))
        .and(
            "Split it. For a dump, make a database with sqlite3 NEW.sqlite < FILE, and load that with rqchart restore",
        ));
    }
    Ok(batches)
}

/// Returns the statements between the first one and its COMMIT. An error completes a sentence about the first one.
fn transaction_body<'a>(statements: &'a [&'a str]) -> Result<&'a [&'a str], &'static str> {
    if !begins_with(statements[0], &["begin"]) {
        return Err("needs a BEGIN before it");
    }
    let is_end = |statement: &&str| {
        begins_with(statement, &["begin", "commit", "end"])
            || begins_with(statement, &["rollback"]) && !has_word(statement, &["to"])
    };
    let rest = &statements[1..];
    match rest.iter().position(is_end) {
        Some(end) if begins_with(rest[end], &["commit", "end"]) => Ok(&rest[..end]),
        Some(end) if begins_with(rest[end], &["rollback"]) => Err("begins a transaction that ends with ROLLBACK"),
        _ => Err("begins a transaction that has no COMMIT. Is the file cut off?"),
    }
}

/// Returns the value if a statement is `PRAGMA foreign_keys = VALUE`.
fn sets_foreign_keys(statement: &str) -> Option<bool> {
    let mut words = words(statement).map(|word| word.trim_matches(['\'', '"']).to_lowercase());
    words.next().filter(|word| word == "pragma")?;
    let value = words.skip_while(|word| word != "foreign_keys").nth(2)?;
    Some(["on", "yes", "true"].contains(&value.as_str()) || value.parse::<u64>().is_ok_and(|number| number > 0))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::act::sql::split::statements;

    /// Returns the first number, the length and the foreign keys of each request.
    fn requests(sql: &str) -> Result<Vec<(usize, usize, Option<bool>)>> {
        Ok(for_script(&statements(sql))?.iter().map(|it| (it.first, it.statements.len(), it.foreign_keys)).collect())
    }

    #[test]
    fn a_transaction_is_one_request() {
        let sql = "DROP TABLE a; PRAGMA foreign_keys=OFF; BEGIN; SAVEPOINT s; SELECT 1; ROLLBACK TO s; END;
            SELECT 2; pragma main.foreign_keys('on'); BEGIN; COMMIT; DELETE FROM b; DELETE FROM c";
        assert_eq!(requests(sql), Ok(vec![(1, 1, None), (4, 3, Some(false)), (8, 1, None), (12, 2, Some(true))]));
    }

    #[test]
    fn a_transaction_must_be_committed() {
        for (sql, reason) in [
            ("SELECT 1; BEGIN; DELETE FROM a", "statement 2 begins a transaction that has no COMMIT"),
            ("BEGIN; BEGIN; COMMIT", "has no COMMIT"),
            ("BEGIN; DELETE FROM a; ROLLBACK", "ends with ROLLBACK"),
            ("SAVEPOINT a; RELEASE a", "needs a BEGIN"),
        ] {
            assert!(requests(sql).unwrap_err().to_string().contains(reason), "{sql}");
        }
    }
}
