//! The YAML of manifests → events, as the parser of kubectl and Helm reports them.
//!
//! Their parser, `go.yaml.in/yaml/v2`, is a port of libyaml, and so is `libyaml-safer`. Both accept more than YAML 1.2 does, such as
//! a closing bracket that isn't indented. `masks` covers the places where the two ports differ.

mod masks;

use std::borrow::Cow;
use std::io::{BufReader, Cursor};

use libyaml_safer::{Encoding, EventData, MappingStyle, Mark, Parser, ScalarStyle, SequenceStyle};

use masks::Masks;

/// A part of a document.
#[derive(Debug, PartialEq, Eq)]
pub enum Event {
    /// A key or value without parts.
    Scalar(Scalar),
    /// The start of a list or mapping.
    Start(Start),
    /// The end of the innermost list or mapping.
    End,
    /// The name of an anchor whose value is repeated here.
    Alias(String),
}

/// A key or value without parts.
#[derive(Debug, PartialEq, Eq)]
pub struct Scalar {
    /// The text, without quotes and escapes.
    pub text: String,
    /// Whether it is neither in quotes nor a block.
    pub is_plain: bool,
    /// The name of its anchor.
    pub anchor: Option<String>,
    /// The whole tag, such as `tag:yaml.org,2002:int` for `!!int`.
    pub tag: Option<String>,
}

/// The start of a list or mapping.
#[derive(Debug, PartialEq, Eq)]
pub struct Start {
    /// Whether it is a mapping.
    pub is_mapping: bool,
    /// Whether it is written with `[…]` or `{…}`.
    pub has_brackets: bool,
    /// The name of its anchor.
    pub anchor: Option<String>,
}

/// A place in a text. Both numbers count from 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Position {
    /// The line.
    pub line: usize,
    /// The character in that line.
    pub column: usize,
}

/// Text that the parser refuses.
#[derive(Debug, PartialEq, Eq)]
pub struct SyntaxError {
    /// The message of libyaml, such as `did not find expected key`.
    pub problem: &'static str,
    /// Where the parser has stopped.
    pub position: Position,
    /// Where the key, value or collection begins that the parser was reading.
    pub start: Position,
}

/// Parses a text, one event at a time. The events end after the first error.
pub fn events(text: &str) -> Events<'_> {
    let Some((mut masked, masks)) = Masks::apply(text) else {
        let error = error_at(Position { line: 1, column: 1 }, "found too many noncharacters of Unicode");
        return Events { text, masks: Masks::default(), state: State::Refused(error) };
    };
    // kubectl adds the last line break, too. Without it, the parser panics at the end of a block scalar or an escape.
    if !masked.ends_with('\n') {
        masked.to_mut().push('\n');
    }
    let bytes = match masked {
        Cow::Borrowed(text) => Cow::Borrowed(text.as_bytes()),
        Cow::Owned(text) => Cow::Owned(text.into_bytes()),
    };
    let mut parser = Box::new(Parser::new());
    parser.set_encoding(Encoding::Utf8);
    // The parser copies all that its reader offers, with four bytes for each character.
    parser.set_input(BufReader::new(Cursor::new(bytes)));
    Events { text, masks, state: State::Reading(parser) }
}

/// The iterator of [`events`]. Each event comes with the place where it begins.
pub struct Events<'t> {
    text: &'t str,
    masks: Masks,
    state: State<'t>,
}

type Reader<'t> = BufReader<Cursor<Cow<'t, [u8]>>>;

enum State<'t> {
    Reading(Box<Parser<Reader<'t>>>),
    Refused(SyntaxError),
    Ended,
}

impl Iterator for Events<'_> {
    type Item = Result<(Event, Position), SyntaxError>;

    fn next(&mut self) -> Option<Self::Item> {
        let mut parser = match std::mem::replace(&mut self.state, State::Ended) {
            State::Reading(parser) => parser,
            State::Refused(error) => return Some(Err(error)),
            State::Ended => return None,
        };
        loop {
            let event = match parser.parse() {
                Ok(event) => event,
                Err(error) => return Some(Err(self.syntax_error(&error))),
            };
            let position = position(event.start_mark);
            let event = match event.data {
                EventData::Scalar { anchor, tag, value, style, .. } => {
                    let is_plain = style == ScalarStyle::Plain;
                    if is_plain && self.masks.begins_with_tag(&value) {
                        return Some(Err(error_at(position, "did not find expected whitespace or line break")));
                    }
                    let text = self.masks.restore(value, style == ScalarStyle::DoubleQuoted);
                    Event::Scalar(Scalar { text, is_plain, anchor, tag })
                }
                EventData::SequenceStart { anchor, style, .. } => {
                    Event::Start(Start { is_mapping: false, has_brackets: style == SequenceStyle::Flow, anchor })
                }
                EventData::MappingStart { anchor, style, .. } => {
                    Event::Start(Start { is_mapping: true, has_brackets: style == MappingStyle::Flow, anchor })
                }
                EventData::SequenceEnd | EventData::MappingEnd => Event::End,
                EventData::Alias { anchor } => Event::Alias(anchor),
                EventData::StreamStart { .. } | EventData::DocumentStart { .. } | EventData::DocumentEnd { .. } => {
                    continue;
                }
                EventData::StreamEnd => return None,
            };
            self.state = State::Reading(parser);
            return Some(Ok((event, position)));
        }
    }
}

impl Events<'_> {
    fn syntax_error(&self, error: &libyaml_safer::Error) -> SyntaxError {
        // Only the error about a forbidden character has no position.
        let stop = error.problem_mark().map_or_else(|| first_forbidden_character(self.text), position);
        SyntaxError { problem: error.problem(), position: stop, start: error.context_mark().map_or(stop, position) }
    }
}

fn error_at(position: Position, problem: &'static str) -> SyntaxError {
    SyntaxError { problem, position, start: position }
}

fn position(mark: Mark) -> Position {
    let from_one = |index: u64| usize::try_from(index + 1).unwrap_or(usize::MAX);
    Position { line: from_one(mark.line), column: from_one(mark.column) }
}

fn first_forbidden_character(text: &str) -> Position {
    let is_forbidden = |character: char| match character {
        '\t' | '\n' | '\r' | '\u{85}' => false,
        '\u{fffe}' | '\u{ffff}' => true,
        _ => character.is_control(),
    };
    let before = &text[..text.find(is_forbidden).unwrap_or(0)];
    let last_line = before.rsplit('\n').next().unwrap_or_default();
    Position { line: before.matches('\n').count() + 1, column: last_line.chars().count() + 1 }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the first error of a text.
    fn error(text: &str) -> Option<SyntaxError> {
        events(text).find_map(Result::err)
    }

    #[test]
    fn a_forbidden_character_is_located() {
        for character in ['\0', '\u{1b}', '\u{7f}', '\u{9f}', '\u{ffff}'] {
            let error = error(&format!("a: 1\né: x{character}\n")).unwrap();
            assert_eq!(error.position, Position { line: 2, column: 5 }, "{character:?}");
        }
    }

    /// `libyaml-safer` alone panics for some of these texts. Each run has the same ones.
    #[test]
    fn no_text_makes_the_parser_panic() {
        const PIECES: &str = "[ ] { } , : :_ ? ?_ - -_ ! !! !a !< !<a> > | |+ >2 &a *a # ' \" \\ \\x \\u12 % %41 %YAML_1.1 %TAG_!_ --- ... \
                              a é _ __ \t \n \n_ \r \u{85} \u{2028} \u{feff} \u{fdd0} \u{ff01} \0 <<";
        let pieces: Vec<_> = PIECES.split(' ').map(|piece| piece.replace('_', " ")).collect();
        let mut state: u64 = 1;
        let mut random = |limit: usize| {
            state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1_442_695_040_888_963_407);
            usize::try_from(state >> 33).unwrap() % limit
        };
        for _ in 0..300_000 {
            let mut text = ["", "[", "{", "a: ", "- [a, {b: c}]\n- |\n  d\n- \"e\""][random(5)].to_owned();
            for _ in 0..=random(10) {
                let offset = if random(3) == 0 { text.floor_char_boundary(random(text.len() + 1)) } else { text.len() };
                text.insert_str(offset, &pieces[random(pieces.len())]);
            }
            assert!(std::panic::catch_unwind(|| events(&text).count()).is_ok(), "{text:?}");
        }
    }
}
