//! Text helpers that the readers and the editor of values share.

use std::borrow::Cow;

/// The most characters of the user's text that a message quotes.
const MAX_QUOTE: usize = 60;

/// Shortens text for a message.
pub(super) fn abridge(text: &str) -> Cow<'_, str> {
    match text.char_indices().nth(MAX_QUOTE) {
        Some((end, _)) => Cow::Owned(format!("{}…", &text[..end])),
        None => Cow::Borrowed(text),
    }
}

/// Returns how many characters the quoted scalar at the start of a text has, with both quotes.
///
/// `None` if the text doesn't start with a quote, or the quote isn't closed. The parser's span can't tell: it includes the
/// spaces and the comment after the scalar.
pub(crate) fn quoted_length(text: impl IntoIterator<Item = char>) -> Option<usize> {
    let mut characters = text.into_iter().enumerate().peekable();
    let (_, quote) = characters.next().filter(|(_, character)| matches!(character, '"' | '\''))?;
    while let Some((index, character)) = characters.next() {
        let is_escape = match quote {
            '"' => character == '\\',
            _ => character == quote && characters.peek().is_some_and(|(_, next)| *next == quote),
        };
        if is_escape {
            characters.next();
        } else if character == quote {
            return Some(index + 1);
        }
    }
    None
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_quoted_scalar_ends_with_its_quote() {
        let cases = [
            (r#""a" # "b""#, Some(3)),
            (r#""a\"b\\" c"#, Some(8)),
            ("'a''b' # 'c'", Some(6)),
            (r"'\' x", Some(3)),
            ("''", Some(2)),
            ("\"a", None),
            ("a", None),
            ("", None),
        ];
        for (text, length) in cases {
            assert_eq!(quoted_length(text.chars()), length, "{text}");
        }
    }
}
