//! Splits SQL into statements. rqlited would run a text with several of them, but answer only for one.

use super::tokens::{Token, tokens};

/// A statement without its semicolon. It never ends inside of a comment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Statement<'a> {
    pub text: &'a str,
    /// The line of its first word, from 1.
    pub line: usize,
}

/// Returns the statements. Empty ones and mere comments are left out.
pub fn statements(sql: &str) -> impl Iterator<Item = Statement<'_>> {
    let (mut rest, mut line, mut counted) = (tokens(sql), 1, 0);
    std::iter::from_fn(move || {
        let first = rest.find(|token| token.text != ";")?;
        line += sql[counted..first.start].matches('\n').count();
        counted = first.start;
        // The body of a trigger has semicolons of its own, and ends with `; END`.
        let (has_body, mut last) = (is_trigger(&sql[first.start..]), [Token::default(), first]);
        for token in rest.by_ref() {
            if token.text == ";" && (!has_body || last[0].text == ";" && last[1].is("end")) {
                return Some(Statement { text: &sql[first.start..token.start], line });
            }
            last = [last[1], token];
        }
        Some(Statement { text: &sql[first.start..last[1].end()], line })
    })
}

/// Whether the next line would begin a new statement.
pub fn is_complete(sql: &str) -> bool {
    let probe = format!("{sql}\nnext");
    statements(&probe).last() == Some(Statement { text: "next", line: probe.lines().count() })
}

fn is_trigger(sql: &str) -> bool {
    let mut words = tokens(sql).filter(|token| !token.is("explain query plan temp temporary"));
    ["create", "trigger"].iter().all(|keyword| words.next().is_some_and(|word| word.is(keyword)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_semicolons_between_statements_split() {
        let trigger = "CREATE TEMP TRIGGER t AFTER INSERT ON a BEGIN SELECT CASE WHEN 1 THEN 2 END; SELECT 3; END";
        for (sql, expected) in [
            ("\u{feff}select 1;;\r\nselect 'ä;''b' ;\n", &[(1, "select 1"), (2, "select 'ä;''b' ")][..]),
            ("-- a;\nselect [;], \";\", `;` /* ; */ from € -- end", &[(2, "select [;], \";\", `;` /* ; */ from €")]),
            (&format!("{trigger}; select 4"), &[(1, trigger), (1, "select 4")]),
            ("select 'open; select 2", &[(1, "select 'open; select 2")]),
            (" ; /* nothing", &[]),
        ] {
            assert_eq!(statements(sql).map(|it| (it.line, it.text)).collect::<Vec<_>>(), expected);
        }
    }

    #[test]
    fn a_statement_is_complete_with_its_semicolon() {
        assert!(["", "-- a", "SELECT 1; -- a\n"].into_iter().all(is_complete));
        let open = ["DELETE FROM t", "SELECT ';", "next; /* ;", "CREATE TRIGGER a INSERT ON b BEGIN SELECT 1;"];
        assert!(!open.into_iter().any(is_complete));
    }
}
