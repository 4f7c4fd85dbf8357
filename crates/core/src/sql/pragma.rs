//! Reads a PRAGMA statement.

use super::tokens::{Token, tokens};

/// The name of a pragma and the first word of its argument, both in lower case.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Pragma {
    pub name: String,
    pub value: Option<String>,
}

impl Pragma {
    /// Returns `None` for another kind of statement.
    pub fn parse(statement: &str) -> Option<Self> {
        let mut words = tokens(statement);
        words.next().filter(|word| word.is("pragma"))?;
        let words: Vec<_> = words.filter(|word| word.text != "+").collect();
        let at = if Token::at(&words, 1).text == "." { 2 } else { 0 };
        let word = |index: usize| Some(words.get(index)?.name().to_ascii_lowercase());
        Some(Self { name: word(at)?, value: word(at + 2) })
    }

    /// Whether it says how the file is written. rqlite decides that itself.
    pub fn sets_storage(&self) -> bool {
        self.name == "wal_checkpoint"
            || self.value.is_some() && matches!(&*self.name, "journal_mode" | "synchronous" | "wal_autocheckpoint")
    }

    /// Returns its argument as a boolean.
    pub fn is_on(&self) -> bool {
        let value = self.value.as_deref().unwrap_or_default();
        matches!(value, "on" | "yes" | "true") || value.parse::<u32>().is_ok_and(|number| number > 0)
    }
}
