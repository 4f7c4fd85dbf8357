//! Splits the code of a tag into tokens, as Tera's lexer does.

use std::ops::Range;

use crate::render::own_chart::tags::{Part, string_length};

const KEYWORDS: [&str; 9] = ["and", "or", "not", "in", "is", "if", "elif", "else", "for"];
const CONSTANTS: [&str; 7] = ["true", "True", "false", "False", "none", "None", "null"];
const LONG_SIGNS: [&str; 10] = ["//", "...", "?.", "?[", "==", "!=", "<=", ">=", "</", "/>"];

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum TokenKind {
    /// The name of a variable, a function or an argument.
    Name,
    /// A name after a dot.
    Field,
    Filter,
    /// The name of a test, after `is`.
    Test,
    /// A name that `for` or `set` defines.
    Binding,
    Literal,
    /// A keyword, an operator or a comma.
    Sign,
    /// An opening bracket, with the index of the closing one. A call of a component counts as brackets: `<name />`.
    Open(usize),
    Close,
}

#[derive(Debug, Clone)]
pub(super) struct Token<'c> {
    pub(super) kind: TokenKind,
    pub(super) text: &'c str,
    /// Its place in the template.
    pub(super) bytes: Range<usize>,
}

/// Returns the tokens of a tag, or `None` if its brackets don't match.
pub(super) fn tokens<'c>(tag: &Part<'c>) -> Option<Vec<Token<'c>>> {
    let mut tokens = Vec::<Token<'c>>::new();
    let mut open = Vec::new();
    let end = tag.content_bytes().end;
    let mut rest = tag.content();
    while !rest.is_empty() {
        let start = end - rest.len();
        let (text, after) = rest.split_at(token_length(rest));
        let kind = kind(text, &tokens, tag.is_statement());
        match kind {
            TokenKind::Open(_) => open.push(tokens.len()),
            TokenKind::Close => tokens[open.pop()?].kind = TokenKind::Open(tokens.len()),
            _ => {}
        }
        tokens.push(Token { kind, text, bytes: start..start + text.len() });
        rest = after.trim_start();
    }
    open.is_empty().then_some(tokens)
}

/// Whether an operand can begin after some tokens.
pub(super) fn expects_operand(before: &[Token<'_>]) -> bool {
    before.last().is_none_or(|last| matches!(last.kind, TokenKind::Sign | TokenKind::Open(_)))
}

fn token_length(code: &str) -> usize {
    let length_of = |belongs: fn(char) -> bool| code.find(|c| !belongs(c)).unwrap_or(code.len());
    match code.chars().next().unwrap_or_default() {
        '"' | '\'' | '`' => string_length(code.as_bytes()),
        '0'..='9' => length_of(|c| c.is_ascii_digit() || c == '.'),
        first if is_in_name(first) => length_of(is_in_name),
        first => LONG_SIGNS.iter().find(|sign| code.starts_with(**sign)).map_or(first.len_utf8(), |sign| sign.len()),
    }
}

fn is_in_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

fn kind(text: &str, before: &[Token<'_>], is_statement: bool) -> TokenKind {
    match text {
        _ if is_statement && before.is_empty() => TokenKind::Sign,
        "(" | "[" | "?[" | "{" => TokenKind::Open(0),
        "<" if expects_operand(before) => TokenKind::Open(0),
        ")" | "]" | "}" | "/>" => TokenKind::Close,
        _ if text.starts_with(|c: char| c.is_ascii_digit() || "\"'`".contains(c)) => TokenKind::Literal,
        _ if text.starts_with(is_in_name) => word_kind(text, before),
        _ => TokenKind::Sign,
    }
}

fn word_kind(word: &str, before: &[Token<'_>]) -> TokenKind {
    let sign = before.last().filter(|last| last.kind == TokenKind::Sign).map_or("", |last| last.text);
    let earlier = before.iter().nth_back(1);
    match sign {
        "." | "?." => TokenKind::Field,
        "|" | "filter" => TokenKind::Filter,
        "for" | "set" | "set_global" => TokenKind::Binding,
        "," if earlier.is_some_and(|it| it.kind == TokenKind::Binding) => TokenKind::Binding,
        _ if KEYWORDS.contains(&word) => TokenKind::Sign,
        "is" => TokenKind::Test,
        "not" if earlier.is_some_and(|it| it.text == "is") => TokenKind::Test,
        _ if CONSTANTS.contains(&word) => TokenKind::Literal,
        _ => TokenKind::Name,
    }
}
