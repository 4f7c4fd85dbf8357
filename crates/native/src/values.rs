//! Reads values files and `--set` flags, merges them as Helm does, and edits the text of values files.
//!
//! In: [`Layer`]s of text. Out: [`Merged`], one JSON object whose values can be located in that text, with a [`Finding`]
//! for each mistake in the text. What the settings mean is not known here.
//!
//! Files win over each other from left to right. Flags win over files, in this order whatever the command line has:
//! `--set-json`, `--set`, `--set-string`, `--set-file`, `--set-literal`. All of this is as in Helm, except where Helm
//! guesses or loses data:
//!
//! - These are findings: a plain scalar that readers of YAML disagree about, such as `yes` or `012`; duplicate keys; unknown
//!   tags; keys that are not text; numbers of more than 64 bits. Whole numbers never become floats.
//! - A mapping can't replace another type of value, or be replaced by one, unless one of the two is null.
//! - A flag that Helm reads only in part (`a.b[0]`, `=x`, `a[5]=x` for a list of two) is a finding.
//! - Aliases can't repeat more than a million values, and nothing is nested more than 100 levels deep.

#![deny(clippy::disallowed_methods)]

mod convert;
mod cursor;
mod decode;
mod edit;
mod findings;
pub(crate) mod free_text;
mod json;
mod layer;
mod mask;
mod merge;
mod merged;
mod node;
mod scalar;
pub(crate) mod secrets;
mod set;
mod set_file;
mod source;
#[cfg(test)]
mod tests;
mod text;
mod yaml;
pub(crate) mod yaml_text;

use std::ops::Range;

use rqchart_core::diagnostic::{Code, Finding, Location};

pub(crate) use edit::{Outline, clear, comments, keep, remove_value, set_value};
pub use edit::{Refusal, edit};
#[cfg(feature = "package")]
pub(crate) use edit::{remove_all, remove_comments};
pub(crate) use findings::too_many_findings;
pub use layer::Layer;
pub use merged::Merged;

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::edit::{copy_then, edit_then, move_then, nest};
    pub use super::set_file::set_file_paths;
}
pub(crate) use text::quoted_length;

use crate::encoding::decode;
use cursor::Cursor;
use decode::invalid_utf8;
use findings::{Collector, ParseError};
use merge::Merger;
use set::{Assignments, ValueSyntax};
use source::{Source, SourceSpan, saturating_u32};

/// Merges layers. Their order matters only among layers of one kind.
///
/// # Example
///
/// ```
/// # use rqchart::values::{Layer, merge};
/// let file = Layer::File { name: "values.yaml", text: b"storage:\n  size: 1Gi\n" };
/// let merged = merge(&[Layer::Set("replicas=3,storage.size=10Gi"), file]);
/// assert!(merged.findings().is_empty());
/// assert_eq!(merged.values().to_string(), r#"{"storage":{"size":"10Gi"},"replicas":3}"#);
/// assert_eq!(merged.locate("/storage/size").unwrap().source, "--set");
/// assert_eq!(merged.overridden("/storage/size")[0].source, "values.yaml");
/// ```
pub fn merge<'a>(layers: &[Layer<'a>]) -> Merged<'a> {
    let mut layers = layer::with_names(layers);
    layers.sort_by_key(|(_, layer)| layer.rank());
    let with_source = |(name, layer): (String, Layer<'a>)| (Source::new(name, layer.text()), layer);
    let (sources, layers): (Vec<_>, Vec<_>) = layers.into_iter().map(with_source).unzip();
    merge_sources(sources, |merger, sources| {
        for (index, (source, layer)) in sources.iter().zip(layers).enumerate() {
            if let Err(error) = merge_layer(merger, saturating_u32(index), &source.text, layer) {
                merger.findings.add_error(error);
            }
        }
    })
}

/// Reads one values file, as [`merge()`] does. A program that has no flags needn't contain the code that reads them.
///
/// # Example
///
/// ```
/// let values = rqchart::values::file("values.yaml", b"replicas: yes\n");
/// assert_eq!(values.findings()[0].code.name(), "ambiguous-scalar");
/// ```
pub fn file<'a>(name: &str, text: &'a [u8]) -> Merged<'a> {
    let source = Source::new(name.to_owned(), decode(text).unwrap_or_default());
    merge_sources(vec![source], |merger, sources| merge_file(merger, 0, &sources[0].text, name, text))
}

/// Reads one YAML document, such as a rendered object. A second document is a finding and is not merged.
pub(crate) fn document<'a>(name: &str, text: &'a str) -> Merged<'a> {
    merge_sources(vec![Source::new(name.to_owned(), text)], |merger, _| {
        let mut documents = yaml::read(0, text, merger.findings).into_iter();
        if let Some(document) = documents.next() {
            merger.merge_document(document);
        }
        if let Some(second) = documents.next() {
            let finding = Finding::error(Code::UnsupportedYaml, "", "another document begins here");
            merger.findings.add(finding.with_hint("write `---` on a line of its own between documents"), second.span);
        }
    })
}

/// Runs `merge`, and locates its findings.
fn merge_sources<'a>(sources: Vec<Source<'a>>, merge: impl FnOnce(&mut Merger<'_, '_>, &[Source<'a>])) -> Merged<'a> {
    let mut findings = Collector::default();
    let mut merger = Merger::new(&sources, &mut findings);
    merge(&mut merger, &sources);
    merger.report_gaps();
    let Merger { mut root, removed, .. } = merger;
    let values = root.take_value();
    let findings = findings.locate(&sources);
    Merged { values, findings, root, removed, sources }
}

/// Merges one layer into the values so far. `text` is the layer's text, and `source` the index of its source.
fn merge_layer(merger: &mut Merger<'_, '_>, source: u32, text: &str, layer: Layer<'_>) -> Result<(), ParseError> {
    let cursor = Cursor::new(source, text);
    match layer {
        Layer::File { name, text: bytes } => {
            merge_file(merger, source, text, name, bytes);
            Ok(())
        }
        Layer::SetJson(argument) if argument.trim_start().starts_with('{') => merge_json_object(merger, cursor),
        Layer::SetJson(_) => assign(merger, cursor, ValueSyntax::Json, None),
        Layer::Set(_) => assign(merger, cursor, ValueSyntax::Typed, None),
        Layer::SetString(_) => assign(merger, cursor, ValueSyntax::Text, None),
        Layer::SetFile { contents, .. } => assign(merger, cursor, ValueSyntax::Text, Some(contents)),
        Layer::SetLiteral(_) => assign(merger, cursor, ValueSyntax::Literal, None),
    }
}

fn merge_file(merger: &mut Merger<'_, '_>, source: u32, text: &str, name: &str, bytes: &[u8]) {
    if let Err(invalid) = decode(bytes) {
        merger.findings.add_located(invalid_utf8(name, &invalid));
    }
    for document in yaml::read(source, text, merger.findings) {
        merger.merge_document(document);
    }
}

/// Merges the object of `--set-json '{…}'`.
fn merge_json_object(merger: &mut Merger<'_, '_>, mut cursor: Cursor<'_>) -> Result<(), ParseError> {
    cursor.skip_whitespace();
    let object = json::read(&mut cursor, merger.findings, String::new())?;
    cursor.skip_whitespace();
    if cursor.peek().is_some() {
        let message = "unexpected text after the JSON object";
        return Err(ParseError::new(Code::YamlSyntax, "", message, cursor.span(1)));
    }
    merger.merge_document(object);
    Ok(())
}

/// Applies the assignments of a flag, up to the first mistake. `contents` are the files of `--set-file`.
fn assign(
    merger: &mut Merger<'_, '_>,
    cursor: Cursor<'_>,
    syntax: ValueSyntax,
    contents: Option<&[Vec<u8>]>,
) -> Result<(), ParseError> {
    let mut assignments = Assignments::new(cursor, syntax);
    let mut contents = contents.map(<[_]>::iter);
    while let Some(assignment) = assignments.next(merger.findings) {
        let mut assignment = assignment?;
        if let Some(contents) = &mut contents {
            let pointer = set::path_pointer(&assignment.path);
            set_file::insert_contents(&mut assignment.value, &pointer, contents)?;
        }
        if !merger.assign(assignment) {
            break;
        }
    }
    Ok(())
}

/// Returns the location of some bytes in a text that has no values, such as a template.
pub(crate) fn locate_bytes(name: &str, text: &str, bytes: Range<usize>) -> Location {
    let before = &text[..bytes.start];
    let span = SourceSpan {
        source: 0,
        line: saturating_u32(before.matches('\n').count() + 1),
        column: saturating_u32(before.rsplit('\n').next().unwrap_or_default().chars().count() + 1),
        length: saturating_u32(text[bytes].chars().count()),
    };
    Source::new(name.to_owned(), text).location(span)
}
