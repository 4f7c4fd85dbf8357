//! Replaces the time and chance in a write by literals, so that all nodes store the same. The rest of its text stays.
//!
//! rqlited can do that too. But it misses `CURRENT_TIMESTAMP`, also changes schemas, and drops the syntax that it doesn't know.

use std::ops::Range;

use rqchart_core::internal::sql::{Call, Form, Token, has_word};

use super::mirror::copies_rows;
use super::syntax::evaluate;
use crate::error::{Error, Result};

/// The replacement for a part of a statement.
#[derive(Debug)]
pub(super) struct Edit(Range<usize>, Replacement);

#[derive(Debug)]
enum Replacement {
    Text(String),
    /// The time between two texts.
    Time(&'static str, &'static str),
    RandomNumber,
    /// So many random bytes.
    RandomBlob(u64),
}

impl Edit {
    pub(super) fn needs_time(&self) -> bool {
        matches!(self.1, Replacement::Time(..))
    }

    /// Returns the size of the random blob that it writes into the statement.
    pub(super) fn blob_bytes(&self) -> u64 {
        if let Replacement::RandomBlob(bytes) = self.1 { bytes } else { 0 }
    }
}

/// Returns the edits for some calls of a statement, in order. `None` if the length of a random blob depends on the database.
pub(super) fn edits(text: &str, tokens: &[Token<'_>], calls: &[Call]) -> Option<Vec<Edit>> {
    let mut edits = Vec::new();
    for call in calls {
        let (first, last) = (tokens[call.first], tokens[call.last]);
        let replacement = match call.form {
            Form::Random if first.is("random") => Replacement::RandomNumber,
            Form::Random => {
                // SQLite takes an unknown name in double quotes for a text.
                let length = &text[tokens[call.first + 1].start..last.end()];
                if length.contains('"') || has_word(length, "from") {
                    return None;
                }
                Replacement::RandomBlob(
                    evaluate(&format!("max(1, ifnull(CAST({length} AS INTEGER), 1))")).ok()?.parse().ok()?,
                )
            }
            Form::Keyword if first.is("current_date") => Replacement::Time("date(", ")"),
            Form::Keyword if first.is("current_time") => Replacement::Time("time(", ")"),
            Form::Keyword => Replacement::Time("datetime(", ")"),
            Form::Now => Replacement::Time("", ""),
            Form::Omitted if first.text != ")" => Replacement::Time("", ", 'subsec'"),
            Form::Omitted => Replacement::Time(if tokens[call.first - 1].text == "(" { "" } else { ", " }, ")"),
        };
        edits.push(Edit(first.start..last.end(), replacement));
    }
    if copies_rows(tokens) {
        edits.extend(column_names(text, tokens, calls));
    }
    // rqlited returns the rows only if a space follows the word.
    let returning = tokens.iter().find(|token| token.is("returning") && !text[token.end()..].starts_with(' '));
    edits.extend(returning.map(|token| Edit(token.end()..token.end(), Replacement::Text(" ".to_owned()))));
    edits.sort_by_key(|edit| (edit.0.start, edit.0.end));
    Some(edits)
}

/// A new table's column without an alias is named after its expression. These edits keep that name.
fn column_names(text: &str, tokens: &[Token<'_>], calls: &[Call]) -> Vec<Edit> {
    let mut edits = Vec::new();
    for (index, select) in tokens.iter().enumerate().filter(|(_, token)| token.is("select")) {
        let is_own = |token: &Token<'_>, words| token.depth == select.depth && token.is(words);
        let rest = &tokens[index + 1 + usize::from(Token::at(tokens, index + 1).is("distinct all"))..];
        let ends = "from where group order limit union except intersect";
        let list = rest.split(|it| it.depth < select.depth || is_own(it, ends)).next().unwrap_or_default();
        for column in list.split(|token| is_own(token, ",")) {
            let Some((first, last)) = column.first().zip(column.last()) else { continue };
            let is_unnamed =
                column.len() == 1 || last.is(") end null") || column[column.len() - 2].is("+ - * / % | & < > = .");
            if is_unnamed && calls.iter().any(|call| (first.start..last.end()).contains(&tokens[call.first].start)) {
                let alias = format!(" AS \"{}\"", text[first.start..last.end()].replace('"', "\"\""));
                edits.push(Edit(last.end()..last.end(), Replacement::Text(alias)));
            }
        }
    }
    edits
}

/// Returns a statement with its edits. `now` is the time as SQLite writes it.
pub(super) fn apply(text: &str, edits: &[Edit], now: &str) -> Result<String> {
    let (mut result, mut at) = (String::new(), 0);
    for Edit(range, replacement) in edits {
        // An edit within the one before is already done.
        let Some(between) = text.get(at..range.start) else { continue };
        result.push_str(between);
        result.push_str(&match replacement {
            Replacement::Text(text) => text.clone(),
            Replacement::Time(before, after) => format!("{before}'{now}'{after}"),
            Replacement::RandomNumber => draw("random()")?,
            Replacement::RandomBlob(bytes) => draw(&format!("randomblob({bytes})"))?,
        });
        at = range.end;
    }
    Ok(result + &text[at..])
}

fn draw(call: &str) -> Result<String> {
    Ok(format!("({})", evaluate(call).map_err(|error| Error::refused(format!("{call}: {error}")))?))
}
