//! Prepares the user's words for a message.

/// Returns the candidate whose spelling is closest to a word, if one is close enough for a suggestion.
pub fn closest<'a>(word: &str, candidates: impl Iterator<Item = &'a str>) -> Option<&'a str> {
    let similarity = |candidate: &str| strsim::jaro_winkler(&word.to_lowercase(), &candidate.to_lowercase());
    let (best, score) = candidates.map(|c| (c, similarity(c))).max_by(|a, b| a.1.total_cmp(&b.1))?;
    (score > 0.85).then_some(best) // lower scores give wrong suggestions, such as "size" for "sides"
}

/// Replaces control characters and those that change the writing direction, so that the text of a values file or a chart
/// can't control a terminal, add lines to a log or look like other text.
///
/// ```
/// # use rqchart_core::internal::diagnostic::printable;
/// assert_eq!(printable("a\tb\nc\u{1b}[31m"), "a b\u{fffd}c\u{fffd}[31m");
/// ```
#[must_use]
pub fn printable(text: &str) -> String {
    let is_unsafe = |c: char| c.is_control() || matches!(c, '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}');
    text.chars()
        .map(|c| match c {
            '\t' => ' ',
            c if is_unsafe(c) => '\u{fffd}',
            c => c,
        })
        .collect()
}

/// Makes each line of a text [`printable`].
#[must_use]
pub fn printable_lines(text: &str) -> String {
    text.lines().map(|line| printable(line) + "\n").collect()
}
