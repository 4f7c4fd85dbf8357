//! The patterns in the tables of plans and imports.

/// Returns whether a text matches one of the alternatives in a pattern. Each can have `*` at its start or its end.
pub(crate) fn matches(pattern: &str, text: &str) -> bool {
    pattern.split('|').any(|word| match (word.strip_prefix('*'), word.strip_suffix('*')) {
        (Some(_), Some(_)) => text.contains(word.trim_matches('*')),
        (Some(end), None) => text.ends_with(end),
        (None, Some(start)) => text.starts_with(start),
        (None, None) => text == word,
    })
}
