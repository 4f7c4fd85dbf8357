//! Refuses `[…]` and `{…}` with too many entries before they exhaust memory.
//!
//! Where such a collection could be a key, the parser reads all of it before it reports the first entry, and needs a hundred times
//! the size of the text. So counting the values that it reports comes too late.

use std::cell::Cell;

use saphyr_parser::{Event, Parser, Span};

use super::source_span;
use crate::values::findings::{ParseError, too_many_values};
use crate::values::node::MAX_NODES;

/// The characters that begin a key or a value.
const MARKS: &[u8] = b"[{,:";
/// When the parser has read so many marks without reporting anything, the rest of the collection is counted without it.
const SUSPICIOUS: usize = MAX_NODES / 10;
/// The limit for text in which that count goes wrong.
const MAX_UNREPORTED: usize = MAX_NODES * 3;

/// Returns an error if the parser would have to keep a collection with more than [`MAX_NODES`] marks.
pub(super) fn check(source: u32, text: &str) -> Result<(), ParseError> {
    if text.len() <= MAX_NODES || !has_many(text) {
        return Ok(());
    }
    let (unreported, last, is_refused) = (Cell::new(0), Cell::new(Span::default()), Cell::new(false));
    let (mut rest, mut skipped) = (text.chars(), 0);
    let characters = text.chars().take_while(|character| {
        if u8::try_from(*character).is_ok_and(|byte| MARKS.contains(&byte)) {
            match unreported.replace(unreported.get() + 1) {
                SUSPICIOUS => {
                    skipped += rest.by_ref().take(last.get().end.index().saturating_sub(skipped)).count();
                    is_refused.set(count_first_collection(rest.as_str()) > MAX_NODES);
                }
                MAX_UNREPORTED => is_refused.set(true),
                _ => {}
            }
        }
        !is_refused.get()
    });
    let mut nodes = 0;
    for (event, span) in Parser::new_from_iter(characters).map_while(Result::ok) {
        nodes += usize::from(is_node(&event));
        last.set(span);
        unreported.set(0);
        // The reader of values refuses the text before it gets further.
        if is_refused.get() || nodes > MAX_NODES {
            break;
        }
    }
    if is_refused.get() { Err(too_many_values("", source_span(source, last.get()))) } else { Ok(()) }
}

fn is_node(event: &Event<'_>) -> bool {
    matches!(event, Event::Scalar(..) | Event::SequenceStart(..) | Event::MappingStart(..))
}

/// Returns whether a text has more than [`MAX_NODES`] marks after its first bracket.
fn has_many(text: &str) -> bool {
    let rest = memchr::memchr2(b'[', b'{', text.as_bytes()).map_or("", |start| &text[start..]);
    MARKS.iter().map(|mark| memchr::memchr_iter(*mark, rest.as_bytes()).count()).sum::<usize>() > MAX_NODES
}

/// Counts marks up to the bracket that closes the first one. Those in quotes, comments and empty collections don't count.
fn count_first_collection(text: &str) -> usize {
    let (mut bytes, mut previous) = (text.bytes().peekable(), b' ');
    let (mut depth, mut count) = (0, 0);
    // In a scalar without quotes, a quote is a character like others.
    let mut is_in_plain = false;
    while let Some(byte) = bytes.next().filter(|_| count <= MAX_NODES) {
        match byte {
            b'#' if previous.is_ascii_whitespace() => _ = bytes.find(|next| *next == b'\n'),
            b'"' | b'\'' if !is_in_plain => {
                while let Some(next) = bytes.next().filter(|next| *next != byte) {
                    bytes.next_if(|_| next == b'\\' && byte == b'"');
                }
            }
            b'&' | b'!' if !is_in_plain => while bytes.next_if(|next| !b" \t\r\n,]}".contains(next)).is_some() {},
            b'[' | b'{' => depth += 1,
            b']' | b'}' if depth <= 1 => break,
            b']' | b'}' => depth -= 1,
            b':' | b'?' | b' ' | b'\t' | b'\r' | b'\n' => {}
            _ => is_in_plain = depth > 0,
        }
        let is_in_word = byte == b':' && is_in_plain && bytes.peek().is_some_and(u8::is_ascii_graphic);
        is_in_plain &= is_in_word || !b"[]{},:".contains(&byte);
        let is_empty = matches!(bytes.peek(), Some(b']' | b'}'));
        count += usize::from(depth > 0 && MARKS.contains(&byte) && !is_in_word && !is_empty);
        previous = if byte == b'#' && previous.is_ascii_whitespace() { b'\n' } else { byte };
    }
    count
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_count_agrees_with_the_parser() {
        let entries = [
            "a",
            "a 'b",
            "a \"b",
            "-'",
            "a#b",
            "a:'b",
            "a ? 'b",
            "'],'",
            "'a'',]'",
            "\"\\\",]\"",
            "'\\'",
            "&a '],'",
            "!!str '],'",
            "a &b",
            "a # ',]\n ",
            "[]",
            "[a]",
            "{a: '],'}",
            "{\"a\":\"],\"}",
            "{'a':'],'}",
            "{? '],': b}",
            "é",
        ];
        for (first, second) in entries.iter().flat_map(|first| entries.map(|second| (first, second))) {
            let text = format!("- [{first}, {second}, a]");
            let nodes = Parser::new_from_str(&text).map(|event| event.unwrap().0).filter(is_node).count();
            assert_eq!(count_first_collection(&text), nodes - 2, "{text}");
        }
    }

    #[test]
    fn only_entries_of_one_collection_count() {
        let (commas, entries) = (",".repeat(MAX_NODES + 1), "1,".repeat(2 * SUSPICIOUS));
        for (case, text, is_accepted) in [
            ("in quotes", format!("- [\"\\\"{commas}\", '{commas}']"), true),
            ("in a comment", format!("- [1, # {commas}\n  2]"), true),
            ("after the collection", format!("- [{entries}1]\n- a{commas}"), true),
            ("after another collection", format!("- [ééé]\n- [it's, {}1]", entries.repeat(6)), false),
        ] {
            assert_eq!(check(0, &text).is_ok(), is_accepted, "{case}");
        }
    }
}
