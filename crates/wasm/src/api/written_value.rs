//! Guesses which of a chart's own values a template has written into a field, so that the page can lead to it.

use rqchart::Document;
use rqchart::internal::objects;
use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::{Finding, pointer};
use serde_json::Value;

/// Each guess reads all values, so only this many findings get one.
const MAX_FINDINGS: usize = 20;

/// Gives the findings about missing keys and about fields of rendered objects the path of their value.
pub(super) fn add_paths(findings: &mut [Finding], documents: &[Document], custom: &Value) {
    for finding in findings.iter_mut().filter(|it| it.notes().field.is_some()).take(MAX_FINDINGS) {
        if finding.notes().subject.is_none() {
            finding.path = finding.notes_mut().field.take().unwrap_or_default();
            continue;
        }
        let mut subjects = documents.iter().filter(|it| Some(it.name()) == finding.notes().subject.as_deref());
        let text = subjects.find_map(|document| {
            let parsed = objects::parse(std::slice::from_ref(document)).ok()?;
            Some(parsed.first()?.object.pointer(finding.notes().field.as_ref()?)?.as_str()?.to_owned())
        });
        let line = finding.location.as_ref().map_or("", |at| &at.text);
        finding.path = find(custom, line, &text.unwrap_or_default()).unwrap_or_default();
    }
}

/// Returns a JSON pointer: that of the only value that the template's line names, or else of the only one that equals the field.
fn find(custom: &Value, line: &str, field: &str) -> Option<String> {
    let words = line.split(|it: char| !(it.is_alphanumeric() || matches!(it, '.' | '_')));
    let paths = words.filter_map(|word| word.strip_prefix(CUSTOM)).map(|path| path.replace('.', "/"));
    let mut found: Vec<_> = paths.filter(|path| custom.pointer(path).is_some()).collect();
    if found.len() != 1 && !field.is_empty() {
        found.clear();
        collect_equal(custom, "", field, &mut found);
    }
    let [path] = &found[..] else { return None };
    Some(format!("/{CUSTOM}{path}"))
}

fn collect_equal(value: &Value, path: &str, field: &str, found: &mut Vec<String>) {
    match value {
        _ if value == field => found.push(path.to_owned()),
        Value::Object(map) => {
            for (key, child) in map {
                collect_equal(child, &pointer(path, key), field, found);
            }
        }
        Value::Array(items) => {
            for (index, item) in items.iter().enumerate() {
                collect_equal(item, &format!("{path}/{index}"), field, found);
            }
        }
        _ => {}
    }
}
