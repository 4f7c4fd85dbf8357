//! Refuses `[…]` and `{…}` with too many entries before they exhaust memory.
//!
//! Where such a collection could be a key, the parser reads all of it before it reports the first entry, and needs a hundred times
//! the size of the text. So counting the values that it reports comes too late.

use std::cell::Cell;

use saphyr_parser::{Parser, Span};

use super::{source_span, syntax_error};
use crate::values::findings::ParseError;
use crate::values::node::MAX_NODES;

/// Each of these characters begins an entry.
pub(in crate::values) const ENTRIES: &[u8] = b"[{,";
/// Each of these begins a key or a value.
pub(in crate::values) const KEYS_AND_VALUES: &[u8] = b"[{,:";

/// When the parser has read so many marks without reporting anything, the rest of the collection is counted without it.
const SUSPICIOUS: usize = MAX_NODES / 10;
/// The limit for text in which that count goes wrong.
const MAX_UNREPORTED: usize = MAX_NODES * 3;

/// Returns an error if the parser would have to keep a collection with more than [`MAX_NODES`] of the `marks`.
pub(in crate::values) fn check(source: u32, text: &str, marks: &[u8]) -> Result<(), ParseError> {
    // The page limits the size of texts instead, which saves a second copy of the parser.
    if cfg!(rqchart_page) || text.len() <= MAX_NODES || !has_many(text, marks) {
        return Ok(());
    }
    let (unreported, last, is_refused) = (Cell::new(0), Cell::new(Span::default()), Cell::new(false));
    let (mut rest, mut skipped) = (text.chars(), 0);
    let characters = text.chars().take_while(|character| {
        if u8::try_from(*character).is_ok_and(|byte| marks.contains(&byte)) {
            match unreported.replace(unreported.get() + 1) {
                SUSPICIOUS => {
                    skipped += rest.by_ref().take(last.get().end.index().saturating_sub(skipped)).count();
                    is_refused.set(is_first_collection_too_large(rest.as_str(), marks));
                }
                MAX_UNREPORTED => is_refused.set(true),
                _ => {}
            }
        }
        !is_refused.get()
    });
    // The reader of values refuses the text before it gets further.
    let max_events = if marks == KEYS_AND_VALUES { 2 * MAX_NODES } else { usize::MAX };
    for (_, span) in Parser::new_from_iter(characters).map_while(Result::ok).take(max_events) {
        last.set(span);
        unreported.set(0);
        if is_refused.get() {
            break;
        }
    }
    if is_refused.get() { Err(syntax_error::too_many_values("", source_span(source, last.get()))) } else { Ok(()) }
}

/// Returns whether a text has more than [`MAX_NODES`] marks after its first bracket.
fn has_many(text: &str, marks: &[u8]) -> bool {
    let rest = memchr::memchr2(b'[', b'{', text.as_bytes()).map_or("", |start| &text[start..]);
    marks.iter().map(|mark| memchr::memchr_iter(*mark, rest.as_bytes()).count()).sum::<usize>() > MAX_NODES
}

/// Counts marks up to the bracket that closes the first one. Those in quotes, comments and empty collections don't count.
fn is_first_collection_too_large(text: &str, marks: &[u8]) -> bool {
    let (mut bytes, mut previous) = (text.bytes().peekable(), b' ');
    let (mut depth, mut count) = (0, 0);
    while let Some(byte) = bytes.next().filter(|_| count <= MAX_NODES) {
        match byte {
            b'#' if previous.is_ascii_whitespace() => _ = bytes.find(|next| *next == b'\n'),
            b'"' | b'\'' if !previous.is_ascii_alphanumeric() => {
                while let Some(next) = bytes.next().filter(|next| *next != byte) {
                    bytes.next_if(|_| next == b'\\' && byte == b'"');
                }
            }
            b'[' | b'{' => depth += 1,
            b']' | b'}' if depth <= 1 => return false,
            b']' | b'}' => depth -= 1,
            _ => {}
        }
        let is_in_word = byte == b':' && previous != b'"' && bytes.peek().is_some_and(u8::is_ascii_graphic);
        let is_empty = matches!(bytes.peek(), Some(b']' | b'}'));
        count += usize::from(depth > 0 && marks.contains(&byte) && !is_in_word && !is_empty);
        previous = if byte == b'#' && previous.is_ascii_whitespace() { b'\n' } else { byte };
    }
    count > MAX_NODES
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_entries_of_one_collection_count() {
        let (commas, entries) = (",".repeat(MAX_NODES + 1), "1,".repeat(2 * SUSPICIOUS));
        for (case, text, is_accepted) in [
            ("in quotes", format!("- [\"\\\"{commas}\", '{commas}']"), true),
            ("in a comment", format!("- [1, # {commas}\n  2]"), true),
            ("after the collection", format!("- [{entries}1]\n- a{commas}"), true),
            ("after another collection", format!("- [ééé]\n- [it's, {}1]", entries.repeat(6)), false),
        ] {
            assert_eq!(check(0, &text, ENTRIES).is_ok(), is_accepted, "{case}");
        }
    }
}
