//! Names the value for which `tpl` has failed. The filter itself only gets a text, and doesn't know where that comes from.

use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::{dotted, pointer_keys, printable};

use crate::Error;
use crate::render::own_chart::custom;
use crate::values::Merged;

/// A text that `tpl` can't fill in.
pub(crate) struct FailedText {
    pub(crate) text: String,
    /// The offset of the `{{` of its wrong tag.
    pub(crate) offset: usize,
}

/// Adds the name of the value to the error of `tpl`, if a value or its key has that text.
pub(super) fn add_name(error: Error, failed: &FailedText, values: &serde_json::Value) -> Error {
    let Error::Template { reason } = &error else { return error };
    let rest = &failed.text[failed.offset..];
    let tag = rest.split_inclusive(['}', '\n']).next().unwrap_or(rest).trim_end();
    // A template may have joined the value with others.
    let is_source = |text: &str| text.lines().any(|line| line.contains(tag) && failed.text.contains(line.trim()));
    let mut best = (0, String::new());
    custom::visit(values, &mut |path, value| {
        let (key, text) = (pointer_keys(path).last().unwrap_or_default(), value.as_str().unwrap_or_default());
        if is_source(text) || is_source(&key) {
            // Several values can have the same text. The reason quotes the template, which may name one of their parents.
            let name = dotted(path);
            let ends = name.match_indices(['.', '[']).map(|(end, _)| end).chain([name.len()]);
            let quoted = ends.filter(|end| *end > CUSTOM.len() && reason.contains(&name[..*end])).count();
            let rank = 1 + 2 * quoted + usize::from(text == failed.text);
            if rank > best.0 {
                best = (rank, line(path));
            }
        }
    });
    Error::Template { reason: [reason, best.1.as_str()].concat() }
}

/// Returns the file and the line of the value that an error names.
pub(crate) fn locate(merged: &Merged<'_>, reason: &str) -> Option<String> {
    let mut found = None;
    custom::visit(&merged.values()[CUSTOM], &mut |path, _| {
        if let Some(at) = reason.ends_with(&line(path)).then(|| merged.locate(path)).flatten() {
            found = Some(format!("{}:{}:{}: tpl can't fill in this value", at.source, at.line, at.column));
        }
    });
    found
}

fn line(path: &str) -> String {
    format!("\nnote: the value is {}", printable(&dotted(path)))
}
