//! Quoting for the shell.

/// Quotes a word for a POSIX shell if it needs that. Names come from manifests, which may contain anything.
///
/// ```
/// # use rqchart_core::internal::plan::quoted;
/// assert_eq!(quoted("new.yaml"), "new.yaml");
/// assert_eq!(quoted("a b; c"), "'a b; c'");
/// assert_eq!(quoted("it's"), r"'it'\''s'");
/// ```
pub fn quoted(word: &str) -> String {
    let is_plain = |c: char| c.is_ascii_alphanumeric() || "-_./:=@%+,".contains(c);
    if !word.is_empty() && word.chars().all(is_plain) {
        word.to_owned()
    } else {
        format!("'{}'", word.replace('\'', r"'\''"))
    }
}
