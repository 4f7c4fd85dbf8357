//! Says how often SQLite evaluates the expressions of a write. One fixed value can replace `random()` only where that is once.

use rqchart_core::internal::sql::{Token, written_table};

use super::mirror::Mirror;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Repetition {
    Once,
    /// It gives a value to each of several rows, if there are several.
    EachRow,
    /// It filters, groups or sorts rows.
    ChoosesRows,
}

/// Returns the repetition of each token.
pub(super) fn of_tokens(tokens: &[Token<'_>], mirror: &Mirror) -> Vec<Repetition> {
    // For the statement and each open parenthesis: the repetition around it, whether it has several rows, and that of its clause.
    let (mut outer, mut scope) = (Vec::new(), (Repetition::Once, has_many_rows(tokens, mirror), Repetition::EachRow));
    let mut has_many_values = false;
    let repetition = |(index, token): (usize, &Token<'_>)| {
        let (around, is_many, clause) = scope;
        let current = if is_many { around.max(clause) } else { around };
        match token.text {
            "(" => {
                outer.push(scope);
                let inner = &tokens[index + 1..];
                let length = || inner.iter().take_while(|it| it.depth > token.depth).count();
                let is_many = Token::at(inner, 0).is("select with values") && has_many_rows(&inner[..length()], mirror);
                scope = (current, is_many, Repetition::EachRow);
            }
            ")" => scope = outer.pop().unwrap_or(scope),
            "," => has_many_values |= token.depth == 0 && Token::at(tokens, index + 1).text == "(",
            _ if token.is("conflict") => scope.1 |= has_many_values,
            _ if token.is("where having by on") => scope.2 = Repetition::ChoosesRows,
            _ if token.is("select set join") => scope.2 = Repetition::EachRow,
            _ if token.is("limit") => scope.2 = Repetition::Once,
            _ => {}
        }
        current
    };
    tokens.iter().enumerate().map(repetition).collect()
}

/// Whether a statement or subquery may go through more than one row of a table.
fn has_many_rows(tokens: &[Token<'_>], mirror: &Mirror) -> bool {
    let own: Vec<_> = tokens.iter().filter(|token| token.depth == tokens[0].depth).copied().collect();
    let updated = written_table(&own).filter(|(verb, _)| verb.is("update")).map(|(_, table)| table);
    let read = (2..own.len()).filter(|index| own[index - 1].is("from") && !own[index - 2].is("distinct"));
    match updated.into_iter().chain(read).collect::<Vec<_>>()[..] {
        [] => false,
        [table] if updated.is_some() || Token::at(&own, table + 1).is("where") => {
            let condition = own[table..].split(|token| token.is("where returning on order limit")).nth(1);
            let fixed = fixed_columns(condition.unwrap_or_default());
            let is_fixed = |column: &String| fixed.iter().any(|other| other.eq_ignore_ascii_case(column));
            !mirror.keys(&own[table].name()).iter().any(|key| key.iter().all(is_fixed))
        }
        _ => true,
    }
}

/// Returns the columns that a condition compares with a literal.
fn fixed_columns(condition: &[Token<'_>]) -> Vec<String> {
    if condition.iter().any(|token| token.is("or between case")) {
        return Vec::new();
    }
    let column = |term: &[Token<'_>]| {
        let [column, equals, value] = (if Token::at(term, 1).text == "." { &term[2..] } else { term }) else {
            return None;
        };
        (equals.is("= is") && value.text.starts_with(|c: char| c == '\'' || c.is_ascii_digit())).then(|| column.name())
    };
    condition.split(|token| token.is("and")).filter_map(column).collect()
}
