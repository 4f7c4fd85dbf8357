//! Text of manifests → objects, split as kubectl splits it.
//!
//! Lines that begin with `---` separate documents. A document that begins with a brace can be a stream of JSON objects, such as
//! `jq '.items[]'` writes it.

use rqchart_core::diagnostic::Finding;
use serde_json::{Number, Value};

use super::yaml;
use crate::encoding::without_mark;
use crate::values::yaml_text::{finding_in_line, whole};

/// An object or another value in a text, and its first line, from 1.
pub(crate) type Located = (Value, usize);

/// The text between two separators.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Part<'t> {
    /// The text, from the end of the separator before it.
    pub text: &'t str,
    /// The offset of the separator before it. For the first part, that of the part itself.
    pub start: usize,
    /// The offset of the part's end, where the next separator begins.
    pub end: usize,
    /// The part's first line, from 1.
    pub line: usize,
}

/// Reads all values of a text. A document that can't be read is a finding, and doesn't hide those after it.
pub(crate) fn read(text: &str) -> Vec<Result<Located, Box<Finding>>> {
    read_lazily(text).collect()
}

/// Reads as [`read`] does, but each document only when it is asked for.
pub(super) fn read_lazily(text: &str) -> impl Iterator<Item = Result<Located, Box<Finding>>> {
    let mut repeated = 0;
    parts(text).flat_map(move |Part { text, line, .. }| {
        let mut values = read_part(text, &mut repeated);
        for value in &mut values {
            match value {
                Ok((_, at)) => *at += line - 1,
                Err(finding) => finding.location.iter_mut().for_each(|location| location.line += line - 1),
            }
        }
        values
    })
}

/// Returns whether the first document that isn't empty has one of these keys.
pub(crate) fn has_key(text: &str, keys: &[&str]) -> bool {
    // A broken document says nothing about the others.
    parts(text).find_map(|part| yaml::has_key(part.text, keys)).unwrap_or(false)
}

/// Splits a text at its separators.
pub(crate) fn parts(text: &str) -> impl Iterator<Item = Part<'_>> {
    let text_start = text.len() - without_mark(text).len(); // kubectl ignores a byte order mark, too
    let mut next = Some((text_start, text_start, 1));
    std::iter::from_fn(move || {
        let (start, content, line) = next?;
        let length = separator(&text[content..]);
        let end = length.map_or(text.len(), |length| content + length);
        let part = Part { text: &text[content..end], start, end, line };
        next = length.map(|_| (end, end + SEPARATOR.len(), line + line_breaks(part.text)));
        Some(part)
    })
}

const SEPARATOR: &str = "---";

/// Returns the offset of the next line that begins with a separator.
fn separator(text: &str) -> Option<usize> {
    let bytes = text.as_bytes();
    let is_separator = |at: &usize| {
        let before = at.checked_sub(1).map_or(b'\n', |before| bytes[before]);
        let after = bytes.get(at + SEPARATOR.len()).copied().unwrap_or(b'\n');
        matches!(before, b'\n' | b'\r') && after.is_ascii_whitespace()
    };
    memchr::memmem::find_iter(bytes, SEPARATOR).find(is_separator)
}

fn line_breaks(text: &str) -> usize {
    let bytes = text.as_bytes();
    let lone_returns = memchr::memchr_iter(b'\r', bytes).filter(|at| bytes.get(at + 1) != Some(&b'\n'));
    memchr::memchr_iter(b'\n', bytes).count() + lone_returns.count()
}

fn read_part(part: &str, repeated: &mut usize) -> Vec<Result<Located, Box<Finding>>> {
    if part.trim_start().starts_with('{') {
        let mut values = Vec::new();
        let error = read_json(part, &mut values);
        // As kubectl decides: after two objects it is JSON for certain. Otherwise it may be YAML with braces.
        if error.is_none() || values.len() > 1 {
            values.extend(error.map(Err));
            return values;
        }
    }
    yaml::read(part, repeated).transpose().into_iter().collect()
}

/// Adds the objects of a JSON stream, up to the first error.
fn read_json(part: &str, values: &mut Vec<Result<Located, Box<Finding>>>) -> Option<Box<Finding>> {
    let mut stream = serde_json::Deserializer::from_str(part).into_iter::<Value>();
    let (mut line, mut counted) = (1, 0);
    loop {
        let rest = &part[stream.byte_offset()..];
        let start = part.len() - rest.trim_start().len();
        match stream.next()? {
            Ok(mut value) => {
                line += line_breaks(&part[counted..start]);
                counted = start;
                with_whole_numbers(&mut value);
                values.push(Ok((value, line)));
            }
            Err(error) => {
                let message = error.to_string();
                let message = message.split(" at line ").next().unwrap_or_default();
                return Some(finding_in_line(part, error.line(), message.to_owned()));
            }
        }
    }
}

/// Writes numbers such as `5.0` as integers, as Kubernetes' encoder does.
fn with_whole_numbers(value: &mut Value) {
    match value {
        Value::Number(number) => {
            if let Some(whole) = whole(number) {
                *number = Number::from(whole);
            }
        }
        Value::Array(list) => list.iter_mut().for_each(with_whole_numbers),
        Value::Object(map) => map.values_mut().for_each(with_whole_numbers),
        Value::Null | Value::Bool(_) | Value::String(_) => {}
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn values(text: &str) -> Vec<Located> {
        read(text)
            .into_iter()
            .map(|value| value.unwrap_or_else(|finding| panic!("{text}: {}", finding.message)))
            .collect()
    }

    #[test]
    fn documents_are_separated_by_lines() {
        let expected = [(json!({ "a": "x --- y" }), 2), (json!({ "b": 1 }), 5)];
        for line_break in ["\n", "\r\n", "\r"] {
            let text = "---\na: x --- y\n---\n# nothing\nb: 1\n---\n".replace('\n', line_break);
            assert_eq!(values(&text), expected, "{text:?}");
        }
        assert_eq!(values("a: |\n  ---\n  b\n").len(), 1);
    }

    #[test]
    fn json_objects_may_follow_each_other() {
        let text = "{\"a\": 5.0}\n\n{\"a\": \"\\ud83d\\ude00\"} {\"a\": 3}\n---\n{a: 4}\n";
        let expected =
            [(json!({ "a": 5 }), 1), (json!({ "a": "😀" }), 3), (json!({ "a": 3 }), 3), (json!({ "a": 4 }), 5)];
        assert_eq!(values(text), expected);
    }

    #[test]
    fn a_broken_document_hides_no_other() {
        let found = read("a: 1\n---\nb: [\n---\nc: 1\n---\n{\"d\": 1}{\"d\": 2}\n{x\n");
        let errors: Vec<_> = found.iter().filter_map(|value| value.as_ref().err()?.location.as_ref()).collect();
        assert_eq!(errors.iter().map(|location| location.line).collect::<Vec<_>>(), [4, 8]);
        assert_eq!(found.len() - errors.len(), 4);
    }
}
