//! Bytes of a values file → text.

use rqchart_core::diagnostic::{Code, Finding, Location};

use super::source::{Source, SourceSpan, saturating_u32};

/// The most bytes of an undecodable line that are shown.
const MAX_SHOWN: usize = 200;

/// Decodes UTF-8, with or without a byte order mark.
pub(super) fn decode(bytes: &[u8]) -> Option<&str> {
    std::str::from_utf8(strip_mark(bytes)).ok()
}

fn strip_mark(bytes: &[u8]) -> &[u8] {
    bytes.strip_prefix(b"\xEF\xBB\xBF").unwrap_or(bytes)
}

/// Returns the finding about a file that isn't UTF-8, located at its first invalid byte.
pub(super) fn invalid_utf8(name: &str, bytes: &[u8]) -> Finding {
    let bytes = strip_mark(bytes);
    let valid = std::str::from_utf8(bytes).map_or_else(|error| error.valid_up_to(), str::len);
    let (before, rest) = bytes.split_at(valid);
    let before = String::from_utf8_lossy(before);
    let line_start = before.rfind(['\n', '\r']).map_or(0, |offset| offset + 1);
    let rest = rest.split(|byte| matches!(byte, b'\n' | b'\r')).next().unwrap_or_default();
    let line = format!("{}{}", &before[line_start..], String::from_utf8_lossy(&rest[..rest.len().min(MAX_SHOWN)]));
    let column = saturating_u32(before[line_start..].chars().count() + 1);
    // Located in this line alone, because the whole file is no text.
    let span = SourceSpan { source: 0, line: 1, column, length: 1 };
    let number = before.replace("\r\n", "\n").matches(['\n', '\r']).count() + 1;
    let location = Location { line: number, ..Source::new(name.to_owned(), &line).location(span) };
    let is_utf16 = bytes.starts_with(b"\xFF\xFE") || bytes.starts_with(b"\xFE\xFF");
    let (message, hint) = if is_utf16 {
        ("the file is UTF-16 text", "save it as UTF-8; in PowerShell, with Out-File -Encoding utf8")
    } else {
        ("the file is not UTF-8 text", "save it as UTF-8")
    };
    Finding::error(Code::InvalidUtf8, "", message).with_hint(hint).with_location(location)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_first_invalid_byte_is_located() {
        let locate = |bytes: &[u8]| {
            assert_eq!(decode(bytes), None);
            let location = invalid_utf8("f", bytes).location.expect("the finding has a location");
            (location.line, location.column, location.text)
        };
        assert_eq!(locate(b"a: 1\r\nb: \xC3\xA4\xFFx\nc: \xFF"), (2, 5, "b: ä\u{fffd}x".to_owned()));
        assert_eq!(locate(b"\xEF\xBB\xBF\xFF"), (1, 1, "\u{fffd}".to_owned()));
        assert_eq!(locate(b"a\rb\r\xC3"), (3, 1, "\u{fffd}".to_owned()));
    }

    #[test]
    fn utf16_is_recognised() {
        for bytes in [&b"\xFF\xFEa\0:\0"[..], b"\xFE\xFF\0a"] {
            assert_eq!(invalid_utf8("f", bytes).message, "the file is UTF-16 text");
        }
    }
}
