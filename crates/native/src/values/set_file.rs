//! `--set-file a=PATH`: the caller reads the files, and their text takes the place of the paths.

use rqchart_core::diagnostic::Code;
use serde_json::Value;

use super::cursor::Cursor;
use super::findings::{Collector, ParseError};
use super::node::{Node, NodeKind};
use super::set::{Assignments, ValueSyntax};
use super::source::SourceSpan;
use super::text::abridge;
use crate::encoding::decode;

/// Returns the paths in an argument of `--set-file`, for the caller to read.
///
/// If the argument has a mistake, returns the paths before it. [`merge()`](super::merge()) reports the mistake.
pub fn set_file_paths(argument: &str) -> Vec<String> {
    let mut findings = Collector::default();
    let mut assignments = Assignments::new(Cursor::new(0, argument), ValueSyntax::Text);
    let mut paths = Vec::new();
    while let Some(Ok(mut assignment)) = assignments.next(&mut findings) {
        let texts = scalars(&mut assignment.value);
        paths.extend(texts.into_iter().filter_map(|(value, _)| value.as_str().map(str::to_owned)));
    }
    paths
}

/// Replaces the paths in a value by the text of their files, which `contents` has in the same order.
pub(super) fn insert_contents(
    value: &mut Node,
    pointer: &str,
    contents: &mut std::slice::Iter<'_, Vec<u8>>,
) -> Result<(), ParseError> {
    for (value, span) in scalars(value) {
        let error = |code, message| Err(ParseError::new(code, pointer, message, span));
        let path = value.as_str().unwrap_or_default();
        if path.is_empty() {
            return error(Code::SetSyntax, "the path of a file is missing here".to_owned());
        }
        let Some(bytes) = contents.next() else {
            return error(Code::SetSyntax, format!("{} was not read", abridge(path)));
        };
        // As in Helm, UTF-8 becomes the value byte for byte, with its byte order mark.
        let Ok(text) = str::from_utf8(bytes).map(Into::into).or_else(|_| decode(bytes)) else {
            return error(Code::InvalidUtf8, format!("{} is not UTF-8 text", abridge(path)));
        };
        *value = Value::from(text);
    }
    Ok(())
}

/// Returns a scalar, or those in a list, with their spans.
fn scalars(node: &mut Node) -> Vec<(&mut Value, SourceSpan)> {
    let span = node.span;
    match &mut node.kind {
        NodeKind::Scalar(value) => vec![(value, span)],
        NodeKind::List(items) => items.iter_mut().flat_map(scalars).collect(),
        NodeKind::Mapping(_) | NodeKind::Gap => Vec::new(),
    }
}
