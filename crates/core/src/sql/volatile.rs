//! Finds the expressions whose value depends on the clock or on chance.

use super::tokens::Token;

const TIME_FUNCTIONS: &str = "date time datetime julianday unixepoch strftime timediff";

/// Why an expression has another value each time.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Volatile {
    Time,
    Random,
}

/// How a volatile expression is written.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Form {
    /// `random()` or `randomblob(N)`.
    Random,
    /// `CURRENT_TIMESTAMP`, `CURRENT_DATE` or `CURRENT_TIME`.
    Keyword,
    /// `'now'` in a date function.
    Now,
    /// The token before which a date function has left out `'now'`, as in `date()` and `unixepoch('subsec')`.
    Omitted,
}

/// A volatile expression, with the indexes of its first and last token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Call {
    pub form: Form,
    pub first: usize,
    pub last: usize,
}

/// Returns the volatile expressions of a statement, in their order.
pub fn calls(tokens: &[Token<'_>]) -> Vec<Call> {
    // For each open parenthesis: its index, and the commas in it so far.
    let (mut calls, mut open) = (Vec::new(), Vec::<(usize, usize)>::new());
    let back = |index: usize, count: usize| Token::at(tokens, index.wrapping_sub(count));
    for (index, token) in tokens.iter().enumerate() {
        let (before, after) = (back(index, 1), Token::at(tokens, index + 1));
        let (parenthesis, commas) = open.last().copied().unwrap_or_default();
        let function = back(parenthesis, 1);
        let is_column_list =
            || back(parenthesis, 2).is("into . as") && !function.is("values select") || function.is("set conflict");
        let mut add = |form, first| calls.push(Call { form, first, last: index });
        match token.text {
            "(" => open.push((index, 0)),
            "," => open.last_mut().into_iter().for_each(|(_, commas)| *commas += 1),
            ")" => {
                open.pop();
                let is_empty = before.text == "(";
                if function.is(if is_empty { "random" } else { "randomblob" }) {
                    add(Form::Random, parenthesis - 1);
                } else if commas == 0 && function.is(if is_empty { TIME_FUNCTIONS } else { "strftime" }) {
                    add(Form::Omitted, index);
                }
            }
            _ if token.is("'now' \"now\"") && before.is("( , then else") && after.is(") , when else end") => {
                let mut callers = open.iter().rev().map(|(index, _)| back(*index, 1));
                if callers.find(|name| !name.is("coalesce ifnull iif ( ,")).is_some_and(|it| it.is(TIME_FUNCTIONS)) {
                    add(Form::Now, index);
                }
            }
            _ if token.is("'subsec' 'subsecond'")
                && function.is(TIME_FUNCTIONS)
                && commas == usize::from(function.is("strftime")) =>
            {
                add(Form::Omitted, index);
            }
            _ if token.is("current_timestamp current_date current_time") => {
                let is_listed = before.is("( ,") && after.is(") ,") && is_column_list();
                if !(is_listed || before.is(". as") || before.is("set ,") && after.text == "=") {
                    add(Form::Keyword, index);
                }
            }
            _ => {}
        }
    }
    calls
}
