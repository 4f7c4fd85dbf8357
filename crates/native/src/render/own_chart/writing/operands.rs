//! Finds the operands among the tokens of a tag, at all depths of brackets.

use std::ops::Range;

use super::tokens::{Token, TokenKind, expects_operand};

/// A variable, a call, a literal or brackets, with its fields, indices and filters. All numbers are indices of tokens.
pub(super) struct Operand {
    pub(super) start: usize,
    /// The end of its variable, call, literal or brackets.
    pub(super) root_end: usize,
    /// The end of its fields and indices.
    pub(super) path_end: usize,
    /// The name and the arguments of each filter.
    pub(super) filters: Vec<Range<usize>>,
    pub(super) end: usize,
}

pub(super) fn operands(tokens: &[Token<'_>]) -> Vec<Operand> {
    (0..tokens.len()).filter(|at| begins_operand(tokens, *at)).map(|at| operand(tokens, at)).collect()
}

fn begins_operand(tokens: &[Token<'_>], at: usize) -> bool {
    let is_value = matches!(tokens[at].kind, TokenKind::Name | TokenKind::Literal | TokenKind::Open(_));
    let names_argument = text(tokens, at + 1) == "=";
    let names_component = at > 0 && tokens[at - 1].text == "<" && expects_operand(&tokens[..at - 1]);
    is_value && expects_operand(&tokens[..at]) && !names_argument && !names_component
}

fn operand(tokens: &[Token<'_>], start: usize) -> Operand {
    let root_end = if tokens[start].kind == TokenKind::Name { after_call(tokens, start) } else { after(tokens, start) };
    let path_end = after_path(tokens, root_end);
    let filters = if text(tokens, path_end) == "|" { filters(tokens, path_end + 1) } else { Vec::new() };
    let end = filters.last().map_or(path_end, |last| after_path(tokens, last.end));
    Operand { start, root_end, path_end, filters, end }
}

/// Returns the chain of filters that begins at a name.
pub(super) fn filters(tokens: &[Token<'_>], mut at: usize) -> Vec<Range<usize>> {
    let mut filters = Vec::new();
    while tokens.get(at).is_some_and(|token| token.kind == TokenKind::Filter) {
        let end = after_call(tokens, at);
        filters.push(at..end);
        at = after_path(tokens, end) + 1;
    }
    filters
}

/// Returns the text of a token, which is empty after the last one.
pub(super) fn text<'c>(tokens: &[Token<'c>], at: usize) -> &'c str {
    tokens.get(at).map_or("", |token| token.text)
}

/// Skips a token, or brackets with their content.
fn after(tokens: &[Token<'_>], at: usize) -> usize {
    if let TokenKind::Open(close) = tokens[at].kind { close + 1 } else { at + 1 }
}

fn after_call(tokens: &[Token<'_>], name: usize) -> usize {
    if text(tokens, name + 1) == "(" { after(tokens, name + 1) } else { name + 1 }
}

fn after_path(tokens: &[Token<'_>], mut at: usize) -> usize {
    while tokens.get(at).is_some_and(|it| it.kind == TokenKind::Field || [".", "?.", "[", "?["].contains(&it.text)) {
        at = after(tokens, at);
    }
    at
}
