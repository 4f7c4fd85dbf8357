//! Hides single characters from `libyaml-safer` where it would read them differently from Go's parser.
//!
//! | text | Go's parser | `libyaml-safer` 0.3 |
//! | --- | --- | --- |
//! | `"it\'s"` | reads `it's` | refuses the escape |
//! | `[host:, b]` | reads `host:` | refuses the colon |
//! | `[!tag, b]` | takes the comma for a part of the tag | panics |
//!
//! Only the parser knows whether such text is in quotes, a comment or a block. So the character is replaced everywhere by a mask,
//! which means nothing in YAML, and each scalar gets the character back.

use std::borrow::Cow;

/// The characters that can be masked.
const MASKED: [char; 3] = ['\\', ':', '!'];

/// The mask for each of [`MASKED`], if a text needs any.
#[derive(Default)]
pub(super) struct Masks(Option<[char; 3]>);

impl Masks {
    /// Returns the masked text. `None` if it contains all characters that could be masks.
    pub(super) fn apply(text: &str) -> Option<(Cow<'_, str>, Self)> {
        let offsets = offsets(text.as_bytes());
        if offsets.is_empty() {
            return Some((Cow::Borrowed(text), Self(None)));
        }
        // Unicode reserves these noncharacters for the internal use of programs. An escape could write one, too.
        let lowercase = text.to_ascii_lowercase();
        let is_unused = |mask: &char| !text.contains(*mask) && !lowercase.contains(&format!("{:x}", u32::from(*mask)));
        let mut unused = ('\u{fdd0}'..='\u{fdef}').chain('\u{10fff0}'..='\u{10ffff}').filter(is_unused);
        let masks = [unused.next()?, unused.next()?, unused.next()?];
        let mut masked = String::with_capacity(text.len());
        let mut copied = 0;
        for offset in offsets {
            let index = MASKED.iter().position(|character| text[offset..].starts_with(*character))?;
            masked.push_str(&text[copied..offset]);
            masked.push(masks[index]);
            copied = offset + 1;
        }
        masked.push_str(&text[copied..]);
        Some((Cow::Owned(masked), Self(Some(masks))))
    }

    /// Returns whether a plain scalar is really a tag. Go's parser would read an empty value there, or swallow a comma.
    pub(super) fn begins_with_tag(&self, scalar: &str) -> bool {
        self.0.is_some_and(|[.., tag]| scalar.starts_with(tag))
    }

    /// Gives a scalar its characters back. In double quotes, the backslash is an escape and stays away.
    pub(super) fn restore(&self, scalar: String, has_escapes: bool) -> String {
        let Some(masks) = self.0.filter(|_| !scalar.is_ascii()) else { return scalar };
        let original = |character: char| match masks.iter().position(|mask| *mask == character) {
            Some(index) if has_escapes && MASKED[index] == '\\' => None,
            Some(index) => Some(MASKED[index]),
            None => Some(character),
        };
        scalar.chars().filter_map(original).collect()
    }
}

/// Returns the offsets of the characters to mask, in order.
fn offsets(text: &[u8]) -> Vec<usize> {
    let mut offsets = Vec::new();
    for (offset, byte) in text.iter().enumerate() {
        let before = &text[..offset];
        if *byte == b'\'' && suffix(before, |byte| byte == b'\\').len() % 2 == 1 {
            offsets.push(offset - 1);
        }
        if b",[]{}".contains(byte) && ends_with_word_and_colon(before) {
            offsets.push(offset - 1);
        }
        if *byte == b',' {
            offsets.extend(tag_marks(before));
        }
    }
    offsets.sort_unstable();
    offsets
}

/// After a quote, a bracket or a space, the colon separates a key from its value.
fn ends_with_word_and_colon(text: &[u8]) -> bool {
    matches!(text, [.., last, b':'] if !last.is_ascii_whitespace() && !b"\"',[]{}".contains(last))
}

/// Returns the offsets of the `!` that could begin a tag at the end of a text.
fn tag_marks(text: &[u8]) -> Vec<usize> {
    let is_in_tag = |byte: u8| byte.is_ascii_alphanumeric() || b"_-;/?:@&=+$.%!~*'()".contains(&byte);
    if let Some(verbatim) = text.strip_suffix(b">") {
        let start = verbatim.len() - suffix(verbatim, |byte| is_in_tag(byte) || b",[]".contains(&byte)).len();
        return if verbatim[..start].ends_with(b"!<") { vec![start - 2] } else { Vec::new() };
    }
    let start = text.len() - suffix(text, is_in_tag).len();
    (start..text.len()).filter(|offset| text[*offset] == b'!').collect()
}

/// Returns the longest end of a text whose bytes all pass a test.
fn suffix(text: &[u8], test: impl Fn(u8) -> bool) -> &[u8] {
    &text[text.iter().rposition(|byte| !test(*byte)).map_or(0, |last| last + 1)..]
}
