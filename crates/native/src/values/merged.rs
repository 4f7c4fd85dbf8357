//! The result of merging: values that can be located in their sources.

use rqchart_core::diagnostic::{Finding, Location};
use serde_json::Value;

use super::mask::SecretMask;
use super::node::{self, Node};
use super::source::{Source, SourceSpan, locate};

/// Merged values. Each can be located in the text that it comes from.
#[derive(Debug, Clone)]
pub struct Merged<'a> {
    pub(super) values: Value,
    pub(super) findings: Vec<Finding>,
    /// The spans of the values. The values themselves were moved out of it.
    pub(super) root: Node,
    pub(super) removed: Vec<(String, SourceSpan)>,
    pub(super) sources: Vec<Source<'a>>,
}

impl Merged<'_> {
    /// Returns the values. They are always an object, with its keys in the order in which they first appear.
    ///
    /// Nulls are kept, because they remove the default of a setting.
    pub fn values(&self) -> &Value {
        &self.values
    }

    /// Returns the values alone.
    pub fn into_values(self) -> Value {
        self.values
    }

    pub(crate) fn into_owned(self) -> Merged<'static> {
        let Self { values, findings, root, removed, sources } = self;
        Merged { values, findings, root, removed, sources: sources.into_iter().map(Source::into_owned).collect() }
    }

    /// Returns the name and the text of each layer.
    pub(crate) fn texts(&self) -> impl Iterator<Item = (&str, &str)> {
        self.sources.iter().map(|source| (&*source.name, &*source.text))
    }

    /// Returns the findings about the text, in the order of the layers.
    pub fn findings(&self) -> &[Finding] {
        &self.findings
    }

    /// Returns where the value at a JSON pointer was written.
    ///
    /// If there is no such value, this is the key of its nearest ancestor that exists.
    pub fn locate(&self, pointer: &str) -> Option<Location> {
        let found = node::find(&self.root, pointer);
        let span = if found.is_exact { found.node.span } else { found.key_span.unwrap_or(found.node.span) };
        locate(&self.sources, span)
    }

    /// Returns where the key at a JSON pointer was written. For a list element, returns where the element was written.
    ///
    /// If there is no such key, this is that of its nearest ancestor that exists.
    pub fn locate_key(&self, pointer: &str) -> Option<Location> {
        let found = node::find(&self.root, pointer);
        locate(&self.sources, found.key_span.unwrap_or(found.node.span))
    }

    /// Returns where the values were written that the value at a JSON pointer replaced, the latest first.
    pub fn overridden(&self, pointer: &str) -> Vec<Location> {
        let found = node::find(&self.root, pointer);
        let spans = if found.is_exact { found.node.overridden.as_slice() } else { &[] };
        spans.iter().rev().filter_map(|span| locate(&self.sources, *span)).collect()
    }

    /// Whether the value at a JSON pointer has replaced another one.
    pub(crate) fn overrides(&self, pointer: &str) -> bool {
        let found = node::find(&self.root, pointer);
        found.is_exact && !found.node.overridden.is_empty()
    }

    pub(crate) fn is_from_first_layer(&self, pointer: &str) -> bool {
        node::find(&self.root, pointer).node.span.source == 0
    }

    /// Returns the JSON pointer of each mapping of the first layer that a null has removed, and the location of that null.
    pub(crate) fn removed_from_first_layer(&self) -> impl Iterator<Item = (&str, Location)> {
        self.removed.iter().filter_map(|(path, span)| Some((path.as_str(), locate(&self.sources, *span)?)))
    }

    /// Returns a scalar as it was written, if that has more than some number of characters.
    pub(crate) fn text_if_longer(&self, pointer: &str, length: usize) -> Option<String> {
        let span = Some(node::find(&self.root, pointer).node.span).filter(|span| span.length as usize > length)?;
        let at = locate(&self.sources, span)?;
        Some(at.text.chars().skip(at.column - at.text_start).take(at.length).collect())
    }

    /// Returns a mask that hides the values at JSON pointers, and the values that they replaced.
    pub(crate) fn mask(&self, pointers: &[String]) -> SecretMask<'_> {
        let mut spans = Vec::new();
        for found in pointers.iter().map(|pointer| node::find(&self.root, pointer)).filter(|found| found.is_exact) {
            found.node.collect_scalar_spans(&mut spans);
        }
        SecretMask::new(&self.sources, spans)
    }
}
