//! Writes JSON as YAML that every reader understands in the same way.
//!
//! Text has no quotes only if readers of YAML 1.1 and 1.2 agree that it is text.

use std::fmt::Write as _;

use memchr::memchr_iter;

use crate::tree::{Kind, Tree, Value};

/// The longest key that may have its `:` on the same line (YAML 1.2, section 7.4.3).
const MAX_KEY: usize = 1024;

/// Writes JSON as a YAML document, formatted like the rendered manifests. Ends with a line break.
pub fn document(object: &serde_json::Value) -> String {
    let tree = json_tree(object);
    let mut out = String::new();
    if tree.root().has_children() {
        write_block(&mut out, tree.root(), 0, false);
    } else {
        write_text(&mut out, tree.root(), 2);
    }
    out.push('\n');
    out
}

/// Writes a scalar, or an empty map or list, to stand after a key. Text of several lines becomes a literal block, indented to a
/// column.
pub(crate) fn scalar(value: &serde_json::Value, column: usize) -> String {
    let mut out = String::new();
    write_text(&mut out, json_tree(value).root(), column);
    out
}

fn json_tree(value: &serde_json::Value) -> Tree {
    Tree::new(value).expect("every JSON value can be written")
}

/// Writes text in double quotes.
pub(crate) fn quoted(text: &str) -> String {
    let mut out = String::new();
    write_quoted(&mut out, text);
    out
}

/// Writes a map or list as lines. The first one begins with a line break only if `lead` is set.
pub(crate) fn write_block(out: &mut String, value: Value<'_>, indent: usize, lead: bool) {
    let is_list = matches!(value.kind(), Kind::List);
    for (index, (key, child)) in value.children().enumerate() {
        if lead || index > 0 {
            new_line(out, indent);
        }
        if is_list {
            out.push_str("- ");
            write_value(out, child, indent + 2, false);
        } else {
            write_pair(out, key, child, indent);
        }
    }
}

fn new_line(out: &mut String, indent: usize) {
    // Copied in one piece, because a script has hundreds of lines. Manifests are rarely indented further.
    const LINE: &str = "\n                                        ";
    let copied = indent.min(LINE.len() - 1);
    out.push_str(&LINE[..=copied]);
    for _ in copied..indent {
        out.push(' ');
    }
}

fn write_pair(out: &mut String, key: &str, value: Value<'_>, indent: usize) {
    let start = out.len();
    write_string(out, key);
    if out.len() - start > MAX_KEY {
        out.insert_str(start, "? ");
        new_line(out, indent);
    }
    out.push_str(if value.has_children() { ":" } else { ": " });
    write_value(out, value, indent + 2, true);
}

/// Writes any value: a map or list as a block, everything else beside what stands before it.
fn write_value(out: &mut String, value: Value<'_>, indent: usize, lead: bool) {
    if value.has_children() {
        write_block(out, value, indent, lead);
    } else {
        write_text(out, value, indent);
    }
}

/// Writes a scalar. Text of several lines becomes a literal block if that keeps every character.
pub(crate) fn write_text(out: &mut String, value: Value<'_>, indent: usize) {
    match value.kind() {
        Kind::Text(text) if is_literal(text) => write_literal(out, text, indent),
        _ => write_scalar(out, value),
    }
}

fn write_literal(out: &mut String, text: &str, indent: usize) {
    out.push('|');
    out.reserve(text.len() * 9 / 8);
    let mut start = 0;
    for end in memchr_iter(b'\n', text.as_bytes()) {
        if start == end {
            out.push('\n');
        } else {
            new_line(out, indent);
            out.push_str(&text[start..end]);
        }
        start = end + 1;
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
        && memchr_iter(b'\n', text.as_bytes()).all(|end| !text[..end].ends_with(' '))
        // Unlike `all`, a fold is compiled to vector instructions. Scripts are most of the rendered text.
        && body.bytes().fold(true, |all, byte| all & matches!(byte, b' '..=b'~' | b'\n'))
}

/// Writes a scalar, or an empty map or list, on one line.
pub(crate) fn write_scalar(out: &mut String, value: Value<'_>) {
    match value.kind() {
        Kind::Null => out.push_str("null"),
        Kind::Bool(value) => out.push_str(if value { "true" } else { "false" }),
        Kind::Number(number) => out.push_str(number),
        Kind::Text(text) => write_string(out, text),
        Kind::List => out.push_str("[]"),
        Kind::Map => out.push_str("{}"),
    }
}

/// Writes text as a YAML scalar: without quotes if every reader takes it for this text, otherwise in double quotes.
///
/// ```
/// assert_eq!(rqchart::yaml_string("rqlite"), "rqlite");
/// assert_eq!(rqchart::yaml_string("no"), r#""no""#);
/// ```
pub fn yaml_string(text: &str) -> String {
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
    let plain = text.bytes().take_while(|byte| matches!(byte, b' '..=b'~') && !matches!(byte, b'"' | b'\\')).count();
    out.push_str(&text[..plain]);
    for c in text[plain..].chars() {
        match c {
            '"' => out.push_str("\\\""),
            '\\' => out.push_str("\\\\"),
            '\n' => out.push_str("\\n"),
            '\r' => out.push_str("\\r"),
            '\t' => out.push_str("\\t"),
            '\0'..='\x1f' | '\x7f'..='\u{9f}' | '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}' => {
                let _ = write!(out, "\\u{:04x}", u32::from(c));
            }
            _ => out.push(c),
        }
    }
    out.push('"');
}

/// The bytes that text without quotes may have. A table, because each key and value is looked up in it.
static IS_SAFE: [bool; 256] = {
    let (mut table, mut byte) = ([false; 256], 0_u8);
    while byte.is_ascii() {
        table[byte as usize] = byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'_' | b'/' | b'-');
        byte += 1;
    }
    table
};

/// Whether text needs no quotes.
fn is_plain(text: &str) -> bool {
    const WORDS: [&str; 9] = ["y", "n", "yes", "no", "on", "off", "true", "false", "null"];
    let is_word = || text.len() <= "false".len() && WORDS.iter().any(|word| word.eq_ignore_ascii_case(text));
    let is_safe = |all, byte| all & IS_SAFE[usize::from(byte)];
    text.as_bytes().first().is_some_and(u8::is_ascii_alphabetic) && text.bytes().fold(true, is_safe) && !is_word()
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
            assert!(yaml_string(text).starts_with('"'), "{text:?} has no quotes");
        }
        for text in SAFE {
            assert_eq!(yaml_string(text), *text);
        }
    }

    #[test]
    fn quoted_text_is_one_line_without_raw_control_characters_and_reads_back() {
        for text in AMBIGUOUS {
            let quoted = yaml_string(text);
            let raw = |c: char| c.is_control() || ('\u{2028}'..='\u{2029}').contains(&c) || c == '\u{feff}';
            assert!(!quoted.contains(raw), "{quoted:?}");
            assert_eq!(serde_yaml::from_str::<String>(&quoted).unwrap(), *text);
        }
    }

    #[test]
    fn slashes_are_not_escaped_because_some_readers_reject_that() {
        assert_eq!(yaml_string("a/b c\"\\"), r#""a/b c\"\\""#);
    }

    #[test]
    fn long_keys_can_be_read_back() {
        let keys = [1023, 1024, 1025, 5000].map(|length| "k".repeat(length));
        for key in keys.iter().flat_map(|key| [key.clone(), format!("{key} é"), format!("{key}\n")]) {
            for value in [serde_json::json!(1), serde_json::json!({ "a": [1] }), serde_json::json!("x\ny\n")] {
                for object in [serde_json::json!({ &key: value, "z": 1 }), serde_json::json!([{ &key: value, "z": 1 }])]
                {
                    let text = document(&serde_json::json!({ "a": object }));
                    let read = crate::values::file("t", text.as_bytes());
                    assert_eq!(read.diagnostics(), [], "{}", key.len());
                    assert_eq!(read.values()["a"], object);
                    assert_eq!(serde_yaml::from_str::<serde_json::Value>(&text).unwrap()["a"], object);
                }
            }
        }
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
