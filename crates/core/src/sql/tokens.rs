//! Cuts SQL into tokens, by the rules of SQLite.

/// A word, a quoted text or one other character.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Token<'a> {
    pub text: &'a str,
    /// Its offset in bytes.
    pub start: usize,
    /// How many parentheses are around it.
    pub depth: usize,
}

impl Token<'_> {
    /// Returns a token of a list, or an empty one if the index is out of range.
    pub fn at(tokens: &[Self], index: usize) -> Self {
        tokens.get(index).copied().unwrap_or_default()
    }

    pub fn end(&self) -> usize {
        self.start + self.text.len()
    }

    /// Whether it is one of some keywords, which spaces separate.
    pub fn is(&self, keywords: &str) -> bool {
        keywords.as_bytes().split(|byte| *byte == b' ').any(|word| word.eq_ignore_ascii_case(self.text.as_bytes()))
    }

    /// Returns it without quotes.
    pub fn name(&self) -> String {
        let inner = || self.text.get(1..self.text.len() - 1).unwrap_or_default();
        match self.text.get(..1) {
            Some("[") => inner().to_owned(),
            Some(quote @ ("'" | "\"" | "`")) => inner().replace(&[quote, quote].concat(), quote),
            _ => self.text.to_owned(),
        }
    }
}

/// Returns the tokens, without white space and comments.
pub fn tokens(sql: &str) -> impl Iterator<Item = Token<'_>> {
    let (mut at, mut open) = (0, 0_usize);
    std::iter::from_fn(move || {
        while let Some(length) = blank_length(&sql[at..]) {
            at += length;
        }
        let text = &sql[at..at + token_length(&sql[at..])?];
        let token = Token { text, start: at, depth: open.saturating_sub(usize::from(text == ")")) };
        (at, open) = (token.end(), token.depth + usize::from(text == "("));
        Some(token)
    })
}

/// Whether the first word of a statement is one of some keywords.
pub fn begins_with(statement: &str, keywords: &str) -> bool {
    tokens(statement).next().is_some_and(|token| token.is(keywords))
}

/// Whether a statement has one of some keywords.
pub fn has_word(statement: &str, keywords: &str) -> bool {
    tokens(statement).any(|token| token.is(keywords))
}

fn length_through(text: &str, from: usize, close: &str) -> usize {
    text[from..].find(close).map_or(text.len(), |at| from + at + close.len())
}

fn blank_length(text: &str) -> Option<usize> {
    match text.as_bytes() {
        [b'-', b'-', ..] => Some(length_through(text, 2, "\n")),
        [b'/', b'*', ..] => Some(length_through(text, 2, "*/")),
        [0xef, 0xbb, 0xbf, ..] => Some(3), // a byte order mark
        [byte, ..] if byte.is_ascii_whitespace() => Some(1),
        _ => None,
    }
}

fn token_length(text: &str) -> Option<usize> {
    let is_letter = |byte: &u8| byte.is_ascii_alphanumeric() || matches!(byte, b'_' | b'$' | 0x80..);
    Some(match text.bytes().next()? {
        b'[' => length_through(text, 1, "]"),
        quote @ (b'\'' | b'"' | b'`') => {
            let mut end = 0;
            while text.as_bytes().get(end) == Some(&quote) {
                end = text[end + 1..].find(char::from(quote)).map_or(text.len(), |at| end + at + 2);
            }
            end
        }
        _ => text.bytes().take_while(is_letter).count().max(1),
    })
}
