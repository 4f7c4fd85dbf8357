//! The finding about a values file that is no text.

use rqchart_core::diagnostic::{Code, Finding};

use super::source::{Source, SourceSpan, saturating_u32};
use crate::encoding::InvalidText;

/// Returns the finding, located at the first invalid byte.
pub(super) fn invalid_utf8(name: &str, text: &InvalidText) -> Finding {
    let before = text.lossy[..text.offset].replace("\r\n", "\n");
    let line = saturating_u32(before.matches(['\n', '\r']).count() + 1);
    let column = saturating_u32(before.rsplit(['\n', '\r']).next().unwrap_or_default().chars().count() + 1);
    let location =
        Source::new(name.to_owned(), &text.lossy).location(SourceSpan { source: 0, line, column, length: 1 });
    let finding = Finding::error(Code::InvalidUtf8, "", "the file is not UTF-8 text");
    finding.with_hint("save it as UTF-8").with_location(location)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::encoding::decode;

    #[test]
    fn the_first_invalid_byte_is_located() {
        let locate = |bytes: &[u8]| {
            let location = invalid_utf8("f", &decode(bytes).unwrap_err()).location.expect("the finding has a location");
            (location.line, location.column, location.text)
        };
        assert_eq!(locate(b"a: 1\r\nb: \xC3\xA4\xFFx\nc: \xFF"), (2, 5, "b: ä\u{fffd}x".to_owned()));
        assert_eq!(locate(b"\xEF\xBB\xBF\xFF"), (1, 1, "\u{fffd}".to_owned()));
        assert_eq!(locate(b"a\rb\r\xC3"), (3, 1, "\u{fffd}".to_owned()));
        assert_eq!(locate(b"\xFF\xFE\n\0\xE4\0\0\xDCx\0"), (2, 2, "ä\u{fffd}x".to_owned()));
        assert_eq!(locate(b"\xFE\xFF\0a\0"), (1, 2, "a\u{fffd}".to_owned()));
    }
}
