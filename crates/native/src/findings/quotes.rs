//! Finds the values that a finding shows: in its message, its hint, and its line of the input.

use std::collections::BTreeMap;

use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::{Code, Finding, Location, is_within};
use serde_json::Value;

use crate::values::Merged;
use crate::values::free_text::{FreeText, Place, in_unparsed_line, is_harmless};

/// Notes the free text that each finding shows, so that reports for people can hide it.
pub fn mark_free_text(findings: &mut [Finding], merged: &Merged<'_>) {
    if findings.is_empty() {
        return;
    }
    let all = Place::Other.find(merged.values());
    let by_text: BTreeMap<_, _> = all.values().map(|free| (free.text.as_str(), &free.parts)).collect();
    // A harmless value of the chart's own, or a null, may have replaced one that isn't harmless.
    let mask = merged.mask(&all.keys().cloned().chain([format!("/{CUSTOM}")]).collect::<Vec<_>>());
    let mut lines = BTreeMap::new();
    for finding in findings {
        let below = all.range(finding.path.clone()..).take_while(|(path, _)| path.starts_with(&finding.path));
        let below = below.filter(|(path, _)| is_within(path, &finding.path));
        let mut shown: Vec<_> = below.flat_map(|(_, free)| quoted_parts(finding, free)).collect();
        if let Some(at) = &finding.location {
            for text in mask.texts(at).into_iter().filter(|text| text != "null" && !is_harmless(text)) {
                let parts = by_text.get(text.trim_end().trim_matches(['"', '\'']));
                shown.extend(parts.map_or_else(|| vec![text.clone()], |parts| (*parts).clone()));
            }
            // The values lack what the reader has refused or replaced.
            if merged.findings().iter().any(|it| it.code == finding.code) {
                let text = || merged.texts().find(|(name, _)| *name == at.source).map_or("", |(_, text)| text);
                let lines: &Vec<_> = lines.entry(at.source.clone()).or_insert_with(|| text().lines().collect());
                shown.extend(in_line(at, lines));
            }
        }
        if finding.code == Code::AmbiguousScalar && is_file_mode(&finding.path) {
            finding.notes_mut().quotes_no_value = true;
        }
        finding.notes_mut().free_text = shown;
    }
}

/// The same for a finding about finished manifests, with the lines of its file.
pub(crate) fn mark_in_manifest(finding: &mut Finding, object: &BTreeMap<String, FreeText>, lines: &[&str]) {
    let quoted = object.values().flat_map(|free| quoted_parts(finding, free));
    finding.notes_mut().free_text = quoted.chain(finding.location.iter().flat_map(|at| in_line(at, lines))).collect();
    show_names(finding, &[]);
}

/// Keeps messages from hiding text that is a part of some names, or of that of the finding's object or template.
/// Quoted lines still hide it, because a password can equal a name.
pub(crate) fn show_names(finding: &mut Finding, names: &[&str]) {
    let notes = finding.notes_mut();
    let subject = notes.subject.as_deref();
    let is_in_name = |text: &mut String| names.iter().chain(&subject).any(|name| name.contains(&**text));
    notes.free_text_in_lines.extend(notes.free_text.extract_if(.., is_in_name));
}

/// Returns what may be free text in the line of a location, and its words, which a message about the syntax may quote.
fn in_line(at: &Location, lines: &[&str]) -> Vec<String> {
    /// Limits the search for the keys above a line.
    const MAX_ABOVE: usize = 1000;
    let above = || lines[..lines.len().min(at.line.saturating_sub(1))].iter().rev().take(MAX_ABOVE).copied();
    let is_cut_in_free_text =
        at.text_start > 1 && lines.get(at.line - 1).is_some_and(|line| in_unparsed_line(line, above()).is_some());
    let text = if is_cut_in_free_text { Some(at.text.as_str()) } else { in_unparsed_line(&at.text, above()) };
    let words = text.into_iter().flat_map(|text| text.split([' ', ',', '"', '\'', '{', '}', '[', ']', '*', '!', '&']));
    text.into_iter().chain(words.filter(|word| word.len() > 3)).map(str::to_owned).collect()
}

/// A mode is no secret, and only the hint has its decimal number.
fn is_file_mode(path: &str) -> bool {
    path.ends_with("Mode") || path.ends_with("/mode")
}

/// A finding about a whole object is compared with all values. Its hint has one of them only if its message has it too.
fn quoted_parts(finding: &Finding, free: &FreeText) -> Vec<String> {
    if finding.notes().quotes_no_value {
        return Vec::new();
    }
    let is_in_message = |part: &String| {
        let mut hidden = finding.clone();
        hidden.hide(std::slice::from_ref(part));
        hidden.message != finding.message
    };
    let parts = free.parts.iter().flat_map(|part| quotes(finding, part));
    parts.filter(|part| finding.path.starts_with('/') || is_in_message(part)).collect()
}

/// Returns the forms in which a message or hint has a text: as it is, escaped, or cut before a `…`.
pub(super) fn quotes(finding: &Finding, text: &str) -> Vec<String> {
    let escaped = [Value::from(text).to_string(), format!("{text:?}")];
    let forms = escaped.iter().map(|form| &form[1..form.len() - 1]).chain([text]);
    let mut found = Vec::new();
    for form in forms {
        for sentence in finding.hint.iter().chain([&finding.message]) {
            let cut = sentence.split_once('…').and_then(|(before, _)| {
                before.char_indices().map(|(at, _)| &before[at..]).find(|end| form.starts_with(end))
            });
            found.extend(Some(form).filter(|form| sentence.contains(form)).or(cut).map(str::to_owned));
        }
    }
    found.dedup();
    found
}
