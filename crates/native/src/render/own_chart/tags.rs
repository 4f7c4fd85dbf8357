//! Finds the parts of a template's text. Tera's own lexer isn't public.
//!
//! Rendering adds filters to these parts, so the rules here must be those of Tera.

use std::ops::Range;

use rqchart_core::diagnostic::Location;

use crate::render::CHART_FILE;
use crate::values;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum PartKind {
    /// The text of one line between tags, without the spaces around it.
    Text,
    /// `{{ … }}`
    Expression,
    /// `{% … %}`
    Statement,
    /// `{# … #}`
    Comment,
}

/// A part of a template.
#[derive(Debug, Clone)]
pub(crate) struct Part<'c> {
    pub(super) kind: PartKind,
    /// The name of the template, and all of its text.
    pub(super) name: &'c str,
    pub(super) template: &'c str,
    pub(super) bytes: Range<usize>,
}

impl<'c> Part<'c> {
    /// The hint for [`removes_needed_space`](Self::removes_needed_space).
    pub(super) const KEEP_SPACE: &'static str = "write {{ without the dash";

    pub(super) const USE_RAW: &'static str = "if these braces are for another program, such as Prometheus, Grafana or a shell, put them between {% raw %} and {% endraw %}";

    /// Whether it begins as `${#list[@]}` does.
    pub(super) fn is_comment_of_shell(&self) -> bool {
        self.kind == PartKind::Comment && self.template[..self.bytes.start].ends_with('$')
    }

    pub(super) fn text(&self) -> &'c str {
        &self.template[self.bytes.clone()]
    }

    /// Returns a tag without its delimiters.
    pub(super) fn content(&self) -> &'c str {
        &self.template[self.content_bytes()]
    }

    pub(super) fn content_bytes(&self) -> Range<usize> {
        let text = self.text();
        let Some(inner) = text.get(2..text.len().saturating_sub(2)) else { return self.bytes.end..self.bytes.end };
        let rest = inner.strip_prefix('-').unwrap_or(inner).trim_start();
        let start = self.bytes.end - 2 - rest.len();
        start..start + rest.strip_suffix('-').unwrap_or(rest).trim_end().len()
    }

    pub(super) fn is_statement(&self) -> bool {
        self.kind == PartKind::Statement
    }

    /// Whether it removes the whitespace after a key or after the dash of a list.
    pub(super) fn removes_needed_space(&self) -> bool {
        let before = &self.template[..self.bytes.start];
        let follows_indicator = [":", " -", "\n-"].iter().any(|end| before.trim_end().ends_with(end));
        self.trims_before() && before.ends_with(char::is_whitespace) && follows_indicator
    }

    /// Whether its line has nothing else but a key or a dash.
    pub(super) fn is_whole_value(&self) -> bool {
        let (before, after) = self.surroundings();
        let key = before.trim_start_matches([' ', '-']);
        let is_simple_key = key.strip_suffix(": ").is_some_and(|key| !key.contains([' ', '"', '\'']));
        after.trim().is_empty() && (key.is_empty() || is_simple_key)
    }

    /// Whether it is a tag that removes the whitespace before it.
    pub(super) fn trims_before(&self) -> bool {
        self.kind != PartKind::Text && self.text()[2..].starts_with('-')
    }

    /// Returns the name of the template that it includes.
    pub(super) fn included(&self) -> Option<&'c str> {
        let name = self.content().strip_prefix("include ")?;
        self.is_statement().then(|| name.trim().trim_matches(['"', '\'', '`']))
    }

    /// Returns its line before it and after it.
    pub(super) fn surroundings(&self) -> (&'c str, &'c str) {
        let (before, after) = (&self.template[..self.bytes.start], &self.template[self.bytes.end..]);
        (before.rsplit('\n').next().unwrap_or_default(), after.split('\n').next().unwrap_or_default())
    }

    pub(super) fn location(&self) -> Location {
        values::locate_bytes(&format!("{CHART_FILE}templates/{}", self.name), self.template, self.bytes.clone())
    }
}

/// Returns the parts in their order, without comments and the content of `raw`.
pub(super) fn parts<'c>(name: &'c str, template: &'c str) -> Vec<Part<'c>> {
    let mut parts = parts_and_comments(name, template);
    parts.retain(|part| part.kind != PartKind::Comment);
    parts
}

pub(super) fn parts_and_comments<'c>(name: &'c str, template: &'c str) -> Vec<Part<'c>> {
    let (mut parts, mut at) = (Vec::new(), 0);
    let part = |kind, bytes| Part { kind, name, template, bytes };
    while at < template.len() {
        let rest = &template[at..];
        let length = match rest.get(..2) {
            Some("{#") => {
                let length = rest[2..].find("#}").map_or(rest.len(), |end| end + 4);
                parts.push(part(PartKind::Comment, at..at + length));
                length
            }
            Some("{{") => {
                let length = tag_length(rest, b"}}");
                parts.push(part(PartKind::Expression, at..at + length));
                length
            }
            Some("{%") => {
                let tag = part(PartKind::Statement, at..at + tag_length(rest, b"%}"));
                let length = if tag.content() == "raw" { raw_length(rest) } else { tag.bytes.len() };
                parts.push(tag);
                length
            }
            _ => {
                let is_end =
                    |(at, c): &(usize, char)| *c == '\n' || *c == '{' && rest[at + 1..].starts_with(['{', '%', '#']);
                let length = rest.char_indices().skip(1).find(is_end).map_or(rest.len(), |(end, _)| end);
                let text = rest[..length].trim_start();
                let start = at + length - text.len();
                parts.extend((!text.is_empty()).then(|| part(PartKind::Text, start..start + text.trim_end().len())));
                length
            }
        };
        at += length;
    }
    parts
}

/// Returns the length of the tag at the start of a text. Its end doesn't count inside of quotes.
fn tag_length(text: &str, end: &[u8]) -> usize {
    let bytes = text.as_bytes();
    let mut at = 2;
    while at < bytes.len() && !bytes[at..].starts_with(end) {
        at += if b"\"'`".contains(&bytes[at]) { string_length(&bytes[at..]) } else { 1 };
    }
    text.len().min(at + end.len())
}

/// Returns the length of a string with its quotes, which begins a text. A backslash escapes the next character.
pub(super) fn string_length(text: &[u8]) -> usize {
    let mut at = 1;
    while at < text.len() && text[at] != text[0] {
        at += if text[at] == b'\\' { 2 } else { 1 };
    }
    text.len().min(at + 1)
}

/// Returns the length of a text up to the end of its first `{% endraw %}`.
fn raw_length(text: &str) -> usize {
    let after_tag = |(start, _): (usize, &str)| {
        let rest = &text[start + 2..];
        let rest = rest.strip_prefix('-').unwrap_or(rest).trim_ascii_start();
        let rest = rest.strip_prefix("endraw")?.trim_ascii_start();
        rest.strip_prefix('-').unwrap_or(rest).strip_prefix("%}")
    };
    text.len() - text.match_indices("{%").find_map(after_tag).map_or(0, str::len)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn comments_raw_text_and_quotes_hide_tags() {
        let text = "a: {{ \"}}\" | yaml }}-ä\n  {# {{ b }} #}{% raw %}{{ c }}{% endraw %}\n  {%- include 'd' %} e \n";
        let found: Vec<_> = parts("t", text).iter().map(Part::text).collect();
        assert_eq!(found, ["a:", "{{ \"}}\" | yaml }}", "-ä", "{% raw %}", "{%- include 'd' %}", "e"]);
    }

    proptest! {
        #[test]
        fn any_text_can_be_read(text in "([{}%#\"\\\\ä \n\r-]|raw|endraw|\\{\\{|\\{%|%\\}){0,20}") {
            for part in parts("t", &text) {
                let _ = (part.included(), part.trims_before(), part.surroundings(), part.location());
            }
        }
    }
}
