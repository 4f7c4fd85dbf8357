//! YAML text → the events of the parser for values and templates, which follows YAML 1.2.

use saphyr_parser::{Event, Parser, ScanError, Span, StrInput};

/// Parses a text, one event at a time.
pub fn events(text: &str) -> Events<'_> {
    Events(Parser::new_from_str(text))
}

/// The iterator of [`events`]. Unlike the parser, it isn't generic.
pub struct Events<'t>(Parser<'t, StrInput<'t>>);

impl<'t> Iterator for Events<'t> {
    type Item = Result<(Event<'t>, Span), ScanError>;

    fn next(&mut self) -> Option<Self::Item> {
        self.0.next()
    }
}

/// Returns the offset of the first ASCII control character that YAML forbids.
pub fn find_control_character(text: &str) -> Option<usize> {
    text.bytes().position(|byte| matches!(byte, 0..=8 | 11 | 12 | 14..=31 | 127))
}
