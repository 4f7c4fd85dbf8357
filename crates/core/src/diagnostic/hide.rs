//! Replaces the user's free text in findings by asterisks, and leaves rqchart's own words alone.

use std::cmp::Reverse;
use std::ops::Range;

use super::{Code, Finding};

impl Finding {
    pub(super) fn hide_in_lines(&mut self, texts: &[String]) {
        for location in self.location.iter_mut().chain(&mut self.overrides) {
            hide_texts(&mut location.text, texts);
        }
    }

    /// A message puts a value into quotes. So outside of quotes, a plain word or a sign is one of rqchart's own.
    pub(super) fn hide_in_sentences(&mut self, texts: &[String]) {
        let original = self.message.clone();
        for sentence in self.hint.iter_mut().chain([&mut self.message]) {
            hide_where(sentence, texts, &|sentence, place| {
                let text = &sentence[place.clone()];
                if text.len() < MIN_DISTINCT {
                    quotations(sentence).contains(place)
                } else if text.bytes().all(|byte| byte.is_ascii_alphabetic()) {
                    quotations(sentence).iter().any(|quotation| quotation.contains(&place.start))
                } else {
                    true
                }
            });
        }
        // This message also has the numbers that readers make of the text.
        if self.code == Code::AmbiguousScalar && self.message != original {
            "YAML 1.1 and YAML 1.2 read this differently".clone_into(&mut self.message);
            self.hint = Some("put it in quotes if it is text. Otherwise write true, false, or a decimal number without a leading zero".to_owned());
        }
    }
}

/// A shorter text, such as `/` or `v1`, is a part of many other texts.
const MIN_DISTINCT: usize = 4;

/// Replaces texts by as many asterisks, except where they are a part of a longer word.
pub fn hide_texts(shown: &mut String, texts: &[String]) {
    hide_where(shown, texts, &|_, _| true);
}

fn hide_where(shown: &mut String, texts: &[String], is_value: &dyn Fn(&str, &Range<usize>) -> bool) {
    let mut texts: Vec<_> = texts.iter().filter(|text| !text.is_empty()).collect();
    texts.sort_by_key(|text| Reverse(text.len()));
    let joins = |one: &str, next: &str| one.ends_with(char::is_alphanumeric) && next.starts_with(char::is_alphanumeric);
    for text in texts {
        let places = shown.rmatch_indices(text.as_str()).map(|(at, _)| at..at + text.len());
        let words = places.filter(|at| !joins(&shown[..at.start], text) && !joins(text, &shown[at.end..]));
        let values: Vec<_> = words.filter(|at| is_value(shown, at)).collect();
        for place in values {
            shown.replace_range(place, &"*".repeat(text.chars().count()));
        }
    }
}

/// Returns the texts between double quotes or backticks. A quotation that was cut goes on to the end.
fn quotations(sentence: &str) -> Vec<Range<usize>> {
    let mut found = Vec::new();
    let mut open = None;
    let mut bytes = sentence.bytes().enumerate();
    while let Some((at, byte)) = bytes.next() {
        match open {
            None if matches!(byte, b'"' | b'`') => open = Some((at + 1, byte)),
            Some((_, b'"')) if byte == b'\\' => _ = bytes.next(),
            Some((start, quote)) if byte == quote => {
                found.push(start..at);
                open = None;
            }
            _ => {}
        }
    }
    found.extend(open.map(|(start, _)| start..sentence.len()));
    found
}
