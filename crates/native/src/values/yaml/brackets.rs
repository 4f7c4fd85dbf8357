//! Refuses `[…]` and `{…}` with too many entries before they exhaust memory.
//!
//! Where such a collection could be a key, the parser reads all of it before it reports the first entry, and needs a hundred times
//! the size of the text. So counting the values that it reports comes too late.

use std::cell::Cell;

use saphyr_parser::{Parser, Span};

use super::{source_span, syntax_error};
use crate::values::findings::ParseError;
use crate::values::node::MAX_NODES;

/// Returns an error if the parser reads more than [`MAX_NODES`] commas without reporting anything.
pub(in crate::values) fn check(source: u32, text: &str) -> Result<(), ParseError> {
    // The page limits the size of texts instead, which saves a second copy of the parser.
    if cfg!(rqchart_page) || text.len() <= MAX_NODES || memchr::memchr_iter(b',', text.as_bytes()).count() <= MAX_NODES
    {
        return Ok(());
    }
    let commas = Cell::new(0);
    let characters = text.chars().take_while(|character| {
        commas.set(commas.get() + usize::from(*character == ','));
        commas.get() <= MAX_NODES
    });
    let mut last = Span::default();
    for event in Parser::new_from_iter(characters) {
        last = event.as_ref().map_or(last, |(_, span)| *span);
        if commas.take() > MAX_NODES {
            return Err(syntax_error::too_many_values("", source_span(source, last)));
        }
        if event.is_err() {
            break;
        }
    }
    Ok(())
}
