//! Writes JSON as YAML that every reader understands in the same way.
//!
//! Text has no quotes only if readers of YAML 1.1 and 1.2 agree that it is text.

use std::fmt::Write as _;

use serde_json::{Number, Value};

/// The longest key that may have its `:` on the same line (YAML 1.2, section 7.4.3).
pub const MAX_KEY: usize = 1024;

/// Writes JSON as a YAML document, formatted like the rendered manifests. Ends with a line break.
pub fn document(object: &Value) -> String {
    let mut out = String::new();
    if has_children(object) {
        write_block(&mut out, object, 0, false);
    } else {
        write_text(&mut out, object, 2);
    }
    out.push('\n');
    out
}

/// Writes a scalar, or an empty map or list, to stand after a key. Text of several lines becomes a literal block, indented to a
/// column.
pub fn scalar(value: &Value, column: usize) -> String {
    let mut out = String::new();
    write_text(&mut out, value, column);
    out
}

/// Whether a value is a map or list with entries.
pub fn has_children(value: &Value) -> bool {
    match value {
        Value::Array(entries) => !entries.is_empty(),
        Value::Object(map) => !map.is_empty(),
        _ => false,
    }
}

/// Writes text in double quotes.
pub fn quoted(text: &str) -> String {
    let mut out = String::new();
    write_quoted(&mut out, text);
    out
}

/// Writes a map or list as lines. The first one begins with a line break only if `lead` is set.
pub fn write_block(out: &mut String, value: &Value, indent: usize, lead: bool) {
    let start_entry = |out: &mut String, index| {
        if lead || index > 0 {
            new_line(out, indent);
        }
    };
    for (index, entry) in value.as_array().into_iter().flatten().enumerate() {
        start_entry(out, index);
        out.push_str("- ");
        write_value(out, entry, indent + 2, false);
    }
    for (index, (key, field)) in value.as_object().into_iter().flatten().enumerate() {
        start_entry(out, index);
        write_pair(out, key, field, indent);
    }
}

/// Writes any value in one line, with `[…]` and `{…}`.
pub fn flow(value: &Value) -> String {
    let mut out = String::new();
    write_flow(&mut out, value);
    out
}

fn write_flow(out: &mut String, value: &Value) {
    if !has_children(value) {
        return write_scalar(out, value);
    }
    for (index, entry) in value.as_array().into_iter().flatten().enumerate() {
        out.push_str(if index == 0 { "[" } else { ", " });
        write_flow(out, entry);
    }
    for (index, (key, field)) in value.as_object().into_iter().flatten().enumerate() {
        let key = string(key);
        out.push_str(if index == 0 { "{" } else { ", " });
        out.extend([if key.len() > MAX_KEY { "? " } else { "" }, &key, ": "]);
        write_flow(out, field);
    }
    out.push(if value.is_array() { ']' } else { '}' });
}

fn new_line(out: &mut String, indent: usize) {
    out.push('\n');
    for _ in 0..indent {
        out.push(' ');
    }
}

fn write_pair(out: &mut String, key: &str, value: &Value, indent: usize) {
    let start = out.len();
    write_string(out, key);
    if out.len() - start > MAX_KEY {
        out.insert_str(start, "? ");
        new_line(out, indent);
    }
    out.push_str(if has_children(value) { ":" } else { ": " });
    write_value(out, value, indent + 2, true);
}

/// Writes any value: a map or list as a block, everything else beside what stands before it.
fn write_value(out: &mut String, value: &Value, indent: usize, lead: bool) {
    if has_children(value) {
        write_block(out, value, indent, lead);
    } else {
        write_text(out, value, indent);
    }
}

/// Writes a scalar. Text of several lines becomes a literal block if that keeps every character.
pub fn write_text(out: &mut String, value: &Value, indent: usize) {
    match value {
        Value::String(text) if is_literal(text) => write_literal(out, text, indent),
        _ => write_scalar(out, value),
    }
}

/// Returns a literal block for lines that a person has typed. They may lack the last line break, and have letters beyond ASCII.
pub fn typed_block(text: &str, indent: usize) -> Option<String> {
    let body = text.strip_suffix('\n').unwrap_or(text);
    is_literal(&(body.replace(char::is_alphanumeric, "a") + "\n")).then(|| {
        let mut out = String::new();
        write_literal(&mut out, text, indent);
        out
    })
}

/// Returns a literal block for the text of a file, if that keeps every character. It may have a single line, and tabs.
pub fn exact_block(text: &str, indent: usize) -> Option<String> {
    let body = text.strip_suffix('\n').unwrap_or(text);
    let has_plain_ends = !body.is_empty() && body.trim() == body && !body.contains(" \n");
    let is_printable = body.chars().all(|c| matches!(c, '\n' | '\t') || !needs_escape(c));
    (has_plain_ends && is_printable).then(|| {
        let mut out = String::new();
        write_literal(&mut out, text, indent);
        out
    })
}

fn write_literal(out: &mut String, text: &str, indent: usize) {
    out.push_str(if text.ends_with('\n') { "|" } else { "|-" });
    for line in text.lines() {
        new_line(out, if line.is_empty() { 0 } else { indent });
        out.push_str(line);
    }
}

/// Whether a literal block (`|`) keeps every character of a text.
///
/// The text must be printable ASCII with one line break at its end. Its first line must not be empty or begin with a space,
/// because it shows the indentation. No line may end with a space, because rendering removes these.
fn is_literal(text: &str) -> bool {
    let Some(body) = text.strip_suffix('\n') else { return false };
    body.contains('\n')
        && !body.starts_with([' ', '\n'])
        && !body.ends_with('\n')
        && !text.contains(" \n")
        // Unlike `all`, a fold is compiled to vector instructions. Scripts are most of the rendered text.
        && body.bytes().fold(true, |all, byte| all & matches!(byte, b' '..=b'~' | b'\n'))
}

/// Writes a scalar, or an empty map or list, on one line.
pub fn write_scalar(out: &mut String, value: &Value) {
    match value {
        Value::Null => out.push_str("null"),
        Value::Bool(value) => out.push_str(if *value { "true" } else { "false" }),
        Value::Number(number) => out.push_str(&number_text(number)),
        Value::String(text) => write_string(out, text),
        Value::Array(_) => out.push_str("[]"),
        Value::Object(_) => out.push_str("{}"),
    }
}

/// Formats a number. A float gets a point, and its exponent a sign: without them YAML 1.1 reads text.
fn number_text(number: &Number) -> String {
    let Some(float) = number.as_f64().filter(|_| number.is_f64()) else { return number.to_string() };
    let text = format!("{float:?}");
    let Some((mantissa, exponent)) = text.split_once('e') else { return text };
    let point = if mantissa.contains('.') { "" } else { ".0" };
    let sign = if exponent.starts_with('-') { "" } else { "+" };
    [mantissa, point, "e", sign, exponent].concat()
}

/// Writes text as a YAML scalar: without quotes if every reader takes it for this text, otherwise in double quotes.
pub fn string(text: &str) -> String {
    let mut out = String::new();
    write_string(&mut out, text);
    out
}

fn write_string(out: &mut String, text: &str) {
    if is_plain(text) {
        out.push_str(text);
    } else {
        write_quoted(out, text);
    }
}

fn write_quoted(out: &mut String, text: &str) {
    out.push('"');
    for c in text.chars() {
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            _ if needs_escape(c) => {
                let _ = write!(out, "\\u{:04x}", u32::from(c));
            }
            _ => out.push(c),
        }
    }
    out.push('"');
}

/// Whether YAML forbids a character, or some reader takes it for a line break.
fn needs_escape(c: char) -> bool {
    matches!(c, '\0'..='\x1f' | '\x7f'..='\u{9f}' | '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

/// Whether text needs no quotes.
fn is_plain(text: &str) -> bool {
    const WORDS: [&str; 9] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"];
    text.starts_with(|first: char| first.is_ascii_alphabetic())
        && text.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'/' | b'-'))
        && !WORDS.iter().any(|word| word.eq_ignore_ascii_case(text))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Texts that some reader of YAML 1.1 or 1.2 rejects or misreads without quotes.
    const AMBIGUOUS: &[&str] = &[
        // Words and numbers
        "y",
        "N",
        "yes",
        "No",
        "ON",
        "off",
        "true",
        "FALSE",
        "null",
        "Null",
        "~",
        "",
        "=",
        "<<",
        "1_000",
        "0b1010_1010",
        "0_",
        ".1_0",
        "0x_1",
        "0O17",
        "0X1F",
        "0B1",
        "1e3_0",
        "1:20",
        "8:30",
        "22:22",
        "2024-01-01",
        "0777",
        "0o17",
        "1e3",
        ".5",
        ".inf",
        "-.INF",
        ".nan",
        "-1",
        "+1",
        "10.2.7",
        "10Gi",
        // Special characters
        "# x",
        "a #b",
        "a: b",
        "a:",
        "- a",
        "-",
        "?",
        "[a]",
        "{a}",
        "&a",
        "*a",
        "!a",
        "|",
        ">",
        "'a'",
        "\"",
        "%a",
        "@a",
        "`a",
        "---",
        "...",
        "a,b",
        "a\\b",
        "$(id)",
        "{{ a }}",
        // Spaces, line breaks, control characters, and characters that are not ASCII
        " ",
        " a",
        "a ",
        "a b",
        "a\n",
        "a\tb",
        "a\rb",
        "\0",
        "\x1b",
        "\x7f",
        "\u{85}",
        "\u{a0}",
        "\u{2028}",
        "\u{2029}",
        "\u{feff}",
        "\u{fffe}",
        "\u{ffff}",
        "é",
        "\u{1f600}",
    ];
    const SAFE: &[&str] =
        &["a", "rqlite", "e1", "x1e3", "inf", "nan", "None", "nulls", "yess", "a-b", "a.b_c/d", "a--", "Zone", "o17"];

    #[test]
    fn ambiguous_text_is_quoted() {
        for text in AMBIGUOUS {
            assert!(string(text).starts_with('"'), "{text:?} has no quotes");
        }
        for text in SAFE {
            assert_eq!(string(text), *text);
        }
    }

    #[test]
    fn quoted_text_is_one_line_without_raw_control_characters_and_reads_back() {
        for text in AMBIGUOUS {
            let quoted = string(text);
            let raw = |c: char| c.is_control() || ('\u{2028}'..='\u{2029}').contains(&c) || c == '\u{feff}';
            assert!(!quoted.contains(raw), "{quoted:?}");
            assert_eq!(serde_yaml::from_str::<String>(&quoted).unwrap(), *text);
        }
    }

    #[test]
    fn slashes_are_not_escaped_because_some_readers_reject_that() {
        assert_eq!(string("a/b c\"\\"), r#""a/b c\"\\""#);
    }

    #[test]
    fn literal_blocks_keep_every_character() {
        for text in ["a\nb\n", "a\n  b\n", "a\n\nb\n", "#!/bin/sh\nexit 0\n"] {
            assert!(is_literal(text), "{text:?}");
        }
        for text in
            ["a\n", "a\nb", "a\nb\n\n", "\na\nb\n", " a\nb\n", "a \nb\n", "a\tb\nc\n", "é\nb\n", "a\r\nb\n", "\n\n", ""]
        {
            assert!(!is_literal(text), "{text:?}");
        }
    }
}
