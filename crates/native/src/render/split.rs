//! Turns a template's output into the texts of its documents.

use memchr::{memchr, memchr_iter};

/// Splits an output at its `---` lines, and removes spaces at line ends. Parts with only comments are no documents.
///
/// Both are safe for values: the filter `yaml` never starts a line of text in the first column, and it quotes text with
/// spaces at a line end. Scripts are most of the output, so this searches for the few bytes to change instead of going
/// through all lines. With `has_own_text`, it does go through them, and block scalars keep their spaces.
pub(super) fn split(text: &str, has_own_text: bool) -> Vec<String> {
    let unix = memchr(b'\r', text.as_bytes()).map(|_| text.replace("\r\n", "\n"));
    let text = unix.as_deref().unwrap_or(text);
    let (mut parts, mut start) = (Vec::new(), separator_length(text).unwrap_or(0));
    for end in memchr_iter(b'\n', text.as_bytes()) {
        if let Some(length) = separator_length(&text[end + 1..]) {
            parts.push(&text[start..end]);
            start = end + 1 + length;
        }
    }
    parts.push(&text[start..]);
    parts.retain(|part| part.lines().any(has_content));
    parts.into_iter().map(without_empty_lines).map(if has_own_text { trim_outside_blocks } else { trim }).collect()
}

/// Returns the length of the separator line at the start of a text: `---`, then nothing but blanks and a comment.
fn separator_length(text: &str) -> Option<usize> {
    let rest = text.strip_prefix("---")?;
    let rest = &rest[..memchr(b'\n', rest.as_bytes()).unwrap_or(rest.len())];
    let content = rest.trim_start_matches([' ', '\t']);
    let is_comment = content.starts_with('#') && content.len() < rest.len();
    (content.is_empty() || is_comment).then_some("---".len() + rest.len())
}

/// Returns a text without the empty lines around it, and without its last line break.
fn without_empty_lines(text: &str) -> &str {
    let (blank, end) =
        (text.len() - text.trim_start_matches(['\n', ' ']).len(), text.trim_end_matches(['\n', ' ']).len());
    let start = text[..blank].rfind('\n').map_or(0, |at| at + 1);
    &text[start..text[end..].find('\n').map_or(text.len(), |at| end + at)]
}

fn trim(text: &str) -> String {
    let (mut out, mut copied) = (String::with_capacity(text.len() + 1), 0);
    for end in memchr_iter(b'\n', text.as_bytes()).filter(|end| text[..*end].ends_with(' ')) {
        out.push_str(text[copied..end].trim_end_matches(' '));
        copied = end;
    }
    out.push_str(text[copied..].trim_end_matches(' '));
    out.push('\n');
    out
}

/// A block scalar.
#[derive(Clone, Copy)]
struct Block {
    /// The column of its key or dash.
    parent: usize,
    /// That of its text, from its first line on.
    indent: Option<usize>,
}

fn trim_outside_blocks(text: &str) -> String {
    let (mut out, mut block) = (String::with_capacity(text.len() + 1), None::<Block>);
    let mut lines = text.split('\n').peekable();
    while let Some(line) = lines.next() {
        let (trimmed, column) = (line.trim_end_matches(' '), indent(line));
        let is_kept = match &mut block {
            Some(block) if trimmed.is_empty() => block.indent.is_some_and(|indent| line.len() > indent),
            Some(block) if column > block.parent => {
                block.indent.get_or_insert(column);
                // In `key: {{ mapping | yaml(indent=6) }}`, the space only precedes the filter's line break.
                let is_nested = |next: &&str| indent(next) > column || next.trim_start().starts_with("- ");
                !(trimmed.ends_with(':') && lines.peek().is_some_and(is_nested))
            }
            _ => {
                block = begun_block(trimmed);
                false
            }
        };
        out.push_str(if is_kept { line } else { trimmed });
        out.push('\n');
    }
    out
}

/// Whether a line has more than whitespace and a comment.
pub(super) fn has_content(line: &str) -> bool {
    !matches!(line.trim_start().chars().next(), None | Some('#'))
}

pub(super) fn indent(line: &str) -> usize {
    line.len() - line.trim_start_matches(' ').len()
}

/// Returns the block scalar that begins after a line, such as `script: |`.
fn begun_block(line: &str) -> Option<Block> {
    let code = line.split(" #").next()?.trim_end();
    let before =
        code.trim_end_matches(|c: char| c == '+' || c == '-' || c.is_ascii_digit()).strip_suffix(['|', '>'])?;
    let before = before.strip_suffix(' ')?.trim_end();
    let key = before.trim_start_matches([' ', '-']);
    let parent = if key.is_empty() { before.len().saturating_sub(1) } else { before.len() - key.len() };
    (key.is_empty() || !key.starts_with('#') && (key.ends_with(':') || key.contains(": &")))
        .then_some(Block { parent, indent: None })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn documents_are_split_at_every_separator_that_yaml_allows() {
        for separator in ["---", "---  ", "---\t", "--- # comment", "---\t# comment", "---\n---", "---\n# a\n\n---"] {
            let text = format!("{separator}\na: 1\n{separator}\nb: 1\n{separator}\n");
            assert_eq!(split(&text, false), ["a: 1\n", "b: 1\n"], "{separator:?}");
            assert_eq!(split(&format!("a: 1\n{separator}"), false), ["a: 1\n"], "{separator:?}");
        }
        for other in ["----", "---#", "--- a", " ---", "-----BEGIN"] {
            let text = format!("a: 1\n{other}\nb: 1\n");
            assert_eq!(split(&text, true), [text], "{other:?}");
        }
    }

    /// `_` is a space that stays, and `~` one that goes.
    #[test]
    fn only_block_scalars_keep_spaces_at_line_ends() {
        for text in [
            "a:~\n  b: |~\n    c=,_\n~~~~\n______\n    d\n  e: f~\n",
            "- a: >- # b\n    c__\n  d: e~\n- |\n  f:_\n  g_\n",
            "a: |\n~~~~\n  b:~\n    c: d\n",
            "a: |\nb: c |\n  d~\n# e: |\n  f: g~\n",
        ] {
            let expected = text.replace('_', " ").replace('~', "");
            assert_eq!(split(&text.replace(['_', '~'], " "), true), [expected], "{text}");
        }
    }
}
