//! Characters that YAML forbids, or that its versions read differently. They are looked for before parsing.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_yaml::scanner::find_control_character;

use crate::values::cursor::Cursor;
use crate::values::findings::{Collector, ParseError};
use crate::values::source::SourceSpan;

/// Returns an error for a control character: the parser would end the text at a NUL.
///
/// Adds a finding for characters that end a line in YAML 1.1, but not in YAML 1.2.
pub(super) fn check(source: u32, text: &str, findings: &mut Collector) -> Result<(), ParseError> {
    if let Some(offset) = find_control_character(text) {
        let code = text.as_bytes()[offset];
        let message = format!("YAML cannot contain the control character U+{code:04X}");
        return Err(ParseError::new(Code::YamlSyntax, "", message, span_at(source, text, offset))
            .with_hint(format!("write \\x{code:02x} in double quotes")));
    }
    if text.is_ascii() {
        return Ok(());
    }
    let is_line_end = |character: char| matches!(character, '\u{85}' | '\u{2028}' | '\u{2029}');
    if let Some((offset, character)) = text.char_indices().find(|(_, character)| is_line_end(*character)) {
        let code = u32::from(character);
        let message = format!("the character U+{code:04X} ends a line in YAML 1.1, but not in YAML 1.2");
        let finding = Finding::error(Code::AmbiguousScalar, "", message);
        let hint = format!("write \\u{code:04x} in double quotes, or a line break");
        findings.add(finding.with_hint(hint), span_at(source, text, offset));
    }
    Ok(())
}

/// Returns the span of the character at a byte offset.
fn span_at(source: u32, text: &str, offset: usize) -> SourceSpan {
    let mut cursor = Cursor::new(source, text);
    cursor.skip_bytes(offset);
    cursor.span(1)
}
