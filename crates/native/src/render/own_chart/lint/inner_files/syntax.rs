//! Finds rendered files that can't be parsed or that repeat a key, whatever the cause is.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::ops::Range;

use rqchart_core::internal::diagnostic::{Code, Finding, pointer, printable};
use rqchart_core::internal::rules::elsewhere::INVALID_FILE;
use rqchart_yaml::scanner;
use saphyr_parser::{Event, ScalarStyle};
use serde_json::Value;

use super::intended::EXTENSIONS;
use crate::encoding::without_mark;
use crate::render::Job;
use crate::render::own_chart::lint::MAX_FINDINGS;
use crate::render::own_chart::lint::entries::{self, Entry};
use crate::render::own_chart::trace::Trace;
use crate::render::own_chart::writing::rewrite::Rewriting;
use crate::{Document, values};

const FOR_YAML: &str = "check the indentation and the quotes there. An empty mapping or list is written as {} or [], so put \
    {% if VALUE %} around entries that follow other entries";
const FOR_JSON: &str = "check the commas, quotes and brackets, or write a whole mapping as {{ VALUE | toJson }}. If the file has \
    another format, give its key another ending";
const REPEATED: &str = "remove one of them: some readers refuse the file, and others take the last value. To let values override \
    keys, join two mappings with the filter merge";
/// The most signs of one line that are looked at. Each needs a pass over that line.
const MAX_SIGNS: usize = 100;

/// The first mistake in a file.
struct Fault {
    /// Its line in the file, from 1.
    line: usize,
    /// `None` for a syntax error.
    repeated_key: Option<String>,
}

/// `explained` has the texts of the files that have a warning about a value already.
pub(super) fn check(
    job: Job<'_>,
    rewriting: &Rewriting,
    documents: &[&Document],
    explained: &[String],
) -> Vec<Finding> {
    let trace = LazyCell::new(|| Trace::record(job, rewriting));
    let mut findings = Vec::new();
    for document in documents {
        for Entry { field, key, text } in entries::read(document) {
            if findings.len() >= MAX_FINDINGS || explained.contains(&text) {
                continue;
            }
            let Some(Fault { line, repeated_key }) = find_fault(&key, &text) else { continue };
            let (problem, hint) = match repeated_key {
                Some(repeated) => (format!("repeats the key `{repeated}`"), REPEATED),
                None if is_json(&key) => ("isn't valid JSON".to_owned(), FOR_JSON),
                None => ("isn't valid YAML".to_owned(), FOR_YAML),
            };
            let at = values::document("", &document.text).locate_key(&pointer(&pointer("", field), &key));
            let location =
                at.and_then(|at| (*trace).as_ref()?.origin(document, at.line)).map(|(part, _)| part.location());
            let template = if location.is_none() { format!(" ({})", document.template) } else { String::new() };
            let message = printable(&format!("line {line} of the rendered {key}{template} {problem}"));
            let warning = Finding::warning(Code::InvalidManifest, "", message).with_hint(hint).with_location(location);
            findings.push(warning.with_rule(&INVALID_FILE).without_values());
        }
    }
    findings
}

fn is_json(name: &str) -> bool {
    name.rsplit('.').next() == Some("json")
}

fn find_fault(name: &str, text: &str) -> Option<Fault> {
    let text = without_mark(text);
    if text.trim().is_empty() || !EXTENSIONS.iter().any(|extension| name.ends_with(extension)) {
        return None;
    }
    let mut blocks = Vec::new();
    let fault = if is_json(name) { find_in_json(text) } else { find_in_yaml(text, &mut blocks) }?;
    // Another program may render the file first, as Vault's agent, Traefik, Rails and `envsubst` do.
    let has_tag = |(number, line): (usize, &str)| {
        let has_statement = ["{{", "{%", "<%"].iter().any(|tag| begins_value(line, tag));
        has_statement && !blocks.iter().any(|lines| lines.contains(&number))
            || number == fault.line && fault.repeated_key.is_none() && begins_value(line, "$")
    };
    (!(1..=fault.line).zip(text.lines()).any(has_tag)).then_some(fault)
}

/// Whether a line has a sign where a key or a value without quotes begins.
fn begins_value(line: &str, sign: &str) -> bool {
    line.match_indices(sign).take(MAX_SIGNS).any(|(at, _)| {
        let before = line[..at].trim();
        let is_quoted = ['"', '\''].iter().any(|quote| before.matches(*quote).count() % 2 == 1);
        before.is_empty() || before.ends_with([':', '-', '[', ',']) && !is_quoted
    })
}

fn find_in_json(text: &str) -> Option<Fault> {
    if let Err(error) = text.parse::<Value>() {
        return Some(Fault { line: error.line(), repeated_key: None });
    }
    // The parser of YAML finds repeated keys, but refuses some tabs, and the escapes of surrogate pairs.
    let yaml = text.replace('\t', " ").replace("\\ud", "\\/ud").replace("\\uD", "\\/uD");
    find_in_yaml(&yaml, &mut Vec::new()).filter(|fault| fault.repeated_key.is_some())
}

/// `blocks` gets the line numbers of each block of text before the fault.
fn find_in_yaml(text: &str, blocks: &mut Vec<Range<usize>>) -> Option<Fault> {
    // For each open collection: its keys if it is a mapping, and whether a key comes next.
    let mut open: Vec<(Option<BTreeSet<String>>, bool)> = Vec::new();
    for event in scanner::events(text) {
        let (event, span) = match event {
            Ok(event) => event,
            Err(error) => {
                let line = error.marker().line().min(text.lines().count());
                return Some(Fault { line, repeated_key: None });
            }
        };
        if matches!(event, Event::MappingEnd | Event::SequenceEnd) {
            open.pop();
            continue;
        }
        if let Some((Some(keys), is_key)) = open.last_mut() {
            if let (Event::Scalar(key, ..), true) = (&event, *is_key)
                && !keys.insert(key.to_string())
            {
                return Some(Fault { line: span.start.line(), repeated_key: Some(key.to_string()) });
            }
            *is_key = !*is_key;
        }
        match event {
            Event::MappingStart(..) => open.push((Some(BTreeSet::new()), true)),
            Event::SequenceStart(..) => open.push((None, false)),
            Event::Scalar(_, ScalarStyle::Literal | ScalarStyle::Folded, ..) => {
                blocks.push(span.start.line()..span.end.line());
            }
            _ => {}
        }
    }
    None
}
