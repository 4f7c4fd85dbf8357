//! The one place where the bytes of a user's file become text.

use std::borrow::Cow;

use encoding_rs::{Encoding, UTF_8, UTF_16LE};

/// Bytes that are no text.
#[derive(Debug)]
pub struct InvalidText {
    /// The text, with U+FFFD for each invalid sequence.
    pub lossy: String,
    /// Where the first invalid sequence is in `lossy`.
    pub(crate) offset: usize,
}

/// Decodes UTF-8, or UTF-16 with a byte order mark, as Windows programs save it. The text has no mark. UTF-8 is borrowed.
///
/// `UTF_8.decode` does the same, but links the decoders and tables of all encodings. They would add 110 KB to the page's download.
///
/// # Errors
///
/// If a sequence is invalid in that encoding.
pub fn decode(bytes: &[u8]) -> Result<Cow<'_, str>, InvalidText> {
    let (encoding, mark_length) = Encoding::for_bom(bytes).unwrap_or((UTF_8, 0));
    let bytes = &bytes[mark_length..];
    if encoding == UTF_8 {
        let lossy = || String::from_utf8_lossy(bytes).into_owned();
        return str::from_utf8(bytes)
            .map(Cow::from)
            .map_err(|error| InvalidText { lossy: lossy(), offset: error.valid_up_to() });
    }
    let unit = if encoding == UTF_16LE { u16::from_le_bytes } else { u16::from_be_bytes };
    // Half a unit at the end is as invalid as half a surrogate pair.
    let units: Vec<_> = bytes.chunks(2).map(|pair| pair.try_into().map_or(0xD800, unit)).collect();
    String::from_utf16(&units).map(Cow::from).map_err(|_| InvalidText {
        lossy: String::from_utf16_lossy(&units),
        offset: char::decode_utf16(units).map_while(Result::ok).map(char::len_utf8).sum(),
    })
}

/// Decodes a file in which invalid bytes do no harm.
pub fn decode_lossy(bytes: &[u8]) -> Cow<'_, str> {
    decode(bytes).unwrap_or_else(|invalid| invalid.lossy.into())
}

/// Removes the byte order mark from a text that the caller has decoded. `fs::read_to_string` keeps it.
pub fn without_mark(text: &str) -> &str {
    text.trim_start_matches('\u{feff}')
}
