//! Merges layers of values, as Helm does.
//!
//! In: documents and assignments, the ones that win last. Out: one mapping in which every value knows its span and the
//! spans of the values that it replaced.

use rqchart_core::internal::diagnostic::{Code, Finding, pointer};
use serde_json::Value;

use super::findings::Collector;
use super::node::{Mapping, Node, NodeKind};
use super::set::{Assignment, PathKey, PathPart, path_pointer};
use super::source::{Source, SourceSpan};

/// The most list elements that flags may leave unset, in all lists together. It bounds the memory for `a[65536][65536]=x`.
const MAX_GAPS: usize = 65_536;

/// The values merged so far.
pub(super) struct Merger<'m, 'a> {
    pub sources: &'m [Source<'a>],
    pub findings: &'m mut Collector,
    pub root: Node,
    /// The JSON pointer of each mapping of the first layer that a null has removed, and the span of that null.
    pub removed: Vec<(String, SourceSpan)>,
    gaps: usize,
}

impl<'m, 'a> Merger<'m, 'a> {
    pub(super) fn new(sources: &'m [Source<'a>], findings: &'m mut Collector) -> Self {
        // The empty root is in no source. The first document gives it a span.
        let span = SourceSpan { source: u32::MAX, line: 1, column: 1, length: 1 };
        Self {
            sources,
            findings,
            root: Node::new(NodeKind::Mapping(Mapping::default()), span),
            removed: Vec::new(),
            gaps: 0,
        }
    }

    /// Merges a document into the values: mappings are merged key by key, everything else replaces the old value.
    pub(super) fn merge_document(&mut self, document: Node) {
        let mut root = std::mem::replace(&mut self.root, Node::scalar(Value::Null, document.span));
        if root.span.source == u32::MAX {
            root.span = document.span;
        }
        self.merge_node(&mut root, document, &mut String::new());
        self.root = root;
    }

    fn merge_node(&mut self, old: &mut Node, new: Node, path: &mut String) {
        let (NodeKind::Mapping(mapping), NodeKind::Mapping(_)) = (&mut old.kind, &new.kind) else {
            return self.replace(old, new, path);
        };
        let NodeKind::Mapping(new) = new.kind else { return };
        if mapping.entries().is_empty() {
            *mapping = new; // saves indexing the first file's keys again
            return;
        }
        for (name, entry) in new.into_entries() {
            let Some(old) = mapping.get_mut(&name) else {
                mapping.insert(name, entry.key_span, entry.node);
                continue;
            };
            let parent = path.len();
            *path = pointer(path, &name);
            if !(old.node.is_mapping() && entry.node.is_mapping()) {
                old.key_span = entry.key_span;
            }
            self.merge_node(&mut old.node, entry.node, path);
            path.truncate(parent);
        }
    }

    /// Replaces a value. If only one of the two is a mapping, that is probably a mistake, so it is a finding.
    fn replace(&mut self, old: &mut Node, mut new: Node, path: &str) {
        if old.is_mapping() != new.is_mapping() && !old.is_null() && !new.is_null() {
            self.report_clash(old, &new, path);
        }
        let has_entries = matches!(&old.kind, NodeKind::Mapping(mapping) if !mapping.entries().is_empty());
        if new.is_null() && has_entries && old.span.source == 0 {
            self.removed.push((path.to_owned(), new.span));
        }
        if !matches!(old.kind, NodeKind::Gap) {
            new.overridden = std::mem::take(&mut old.overridden);
            new.overridden.push(old.span);
        }
        *old = new;
    }

    fn report_clash(&mut self, old: &Node, new: &Node, path: &str) {
        let origin = self.describe(old.span);
        let message = format!("{} would replace {} from {origin}", new.type_name(), old.type_name());
        let finding = Finding::error(Code::ScalarOverMap, path, message);
        self.findings.add(finding.with_hint("change one of them, or set it to null in a layer between them"), new.span);
    }

    /// Writes a span for a message: `values.yaml:3:5`.
    fn describe(&self, span: SourceSpan) -> String {
        let name = self.sources.get(span.source as usize).map_or("", |source| &source.name);
        format!("{name}:{}:{}", span.line, span.column)
    }

    /// Applies an assignment of a flag. Returns false if its path clashes with the values.
    pub(super) fn assign(&mut self, assignment: Assignment) -> bool {
        let Assignment { path, value } = assignment;
        let mut root = std::mem::replace(&mut self.root, Node::scalar(Value::Null, value.span));
        let mut target = Some(&mut root);
        for depth in 0..path.len() {
            target = target.and_then(|node| self.child(node, &path, depth));
        }
        let is_reached = target.is_some();
        if let Some(node) = target {
            self.replace(node, value, &path_pointer(&path));
        }
        self.root = root;
        is_reached
    }

    /// Returns the child of a node that `path[depth]` names. Adds what is missing.
    fn child<'n>(&mut self, node: &'n mut Node, path: &[PathPart], depth: usize) -> Option<&'n mut Node> {
        let (parents, part) = (&path[..depth], &path[depth]);
        match &part.key {
            PathKey::Name(name) => {
                self.ensure_collection(node, NodeKind::Mapping(Mapping::default()), parents)?;
                let NodeKind::Mapping(mapping) = &mut node.kind else { return None };
                let entry = mapping.get_or_add(name, part.span);
                if depth + 1 == path.len() {
                    entry.key_span = part.span;
                }
                Some(&mut entry.node)
            }
            PathKey::Index(index) => {
                self.ensure_collection(node, NodeKind::List(Vec::new()), parents)?;
                let NodeKind::List(items) = &mut node.kind else { return None };
                let missing = (index + 1).saturating_sub(items.len());
                self.gaps += missing.saturating_sub(1);
                if self.gaps > MAX_GAPS {
                    let path = path_pointer(&path[..=depth]);
                    let hint = "start at the first index that is not set yet";
                    self.report_gap(path, "elements before this index are not set", hint, part.span);
                    return None;
                }
                items.extend(std::iter::repeat_n(Node::new(NodeKind::Gap, part.span), missing));
                items.get_mut(*index)
            }
        }
    }

    /// Makes a node an empty collection, if it is null. `None`, and a finding, if it is of another type.
    fn ensure_collection(&mut self, node: &mut Node, kind: NodeKind, path: &[PathPart]) -> Option<()> {
        if std::mem::discriminant(&node.kind) == std::mem::discriminant(&kind) {
            return Some(());
        }
        let span = path.last().map_or(node.span, |part| part.span);
        let new = Node::new(kind, span);
        let path = path_pointer(path);
        if node.is_null() {
            self.replace(node, new, &path);
            return Some(());
        }
        if node.is_mapping() || new.is_mapping() {
            self.report_clash(node, &new, &path);
        } else {
            let message = format!("the value is {} from {}, not a list", node.type_name(), self.describe(node.span));
            let finding = Finding::error(Code::ListReplaced, path, message);
            self.findings.add(finding.with_hint("set the whole list, such as list={a,b}"), span);
        }
        None
    }

    fn report_gap(&mut self, path: String, message: &str, hint: &str, span: SourceSpan) {
        self.findings.add(Finding::error(Code::ListReplaced, path, message).with_hint(hint), span);
    }

    /// Reports the list elements that nothing has set: one finding for each index that left them out.
    pub(super) fn report_gaps(&mut self) {
        if self.gaps == 0 {
            return;
        }
        let mut gaps = Vec::new();
        collect_gaps(&self.root, &mut String::new(), &mut gaps);
        for (path, span) in gaps {
            let hint = "set all elements before this index too, or the whole list";
            self.report_gap(path, "this list element is never set", hint, span);
        }
    }
}

/// Finds the first gap that each index has left, with its JSON pointer.
fn collect_gaps(node: &Node, path: &mut String, gaps: &mut Vec<(String, SourceSpan)>) {
    let parent = path.len();
    let mut visit = |key: &str, node: &Node| {
        *path = pointer(path, key);
        collect_gaps(node, path, gaps);
        path.truncate(parent);
    };
    match &node.kind {
        NodeKind::Mapping(mapping) => mapping.nodes().for_each(|(key, node)| visit(key, node)),
        NodeKind::List(items) => items.iter().enumerate().for_each(|(index, node)| visit(&index.to_string(), node)),
        NodeKind::Gap if gaps.last().is_none_or(|(_, span)| *span != node.span) => {
            gaps.push((path.clone(), node.span));
        }
        NodeKind::Gap | NodeKind::Scalar(_) => {}
    }
}

#[cfg(test)]
mod tests;
