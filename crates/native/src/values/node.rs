//! Values that know where they were written.

use std::collections::HashMap;

use rqchart_core::internal::diagnostic::pointer_keys;
use serde_json::Value;

use super::source::SourceSpan;

/// How deep values may be nested.
pub(super) const MAX_DEPTH: usize = 100;
/// The most values in a file, including keys and those that its aliases repeat.
pub(super) const MAX_NODES: usize = 1_000_000;

/// A value, where it was written, and where the values that it replaced were written.
#[derive(Debug, Clone)]
pub(super) struct Node {
    pub kind: NodeKind,
    pub span: SourceSpan,
    /// The spans of the replaced values, oldest first.
    pub overridden: Vec<SourceSpan>,
}

#[derive(Debug, Clone)]
pub(super) enum NodeKind {
    /// Never an array or object.
    Scalar(Value),
    List(Vec<Node>),
    Mapping(Mapping),
    /// A list element that nothing has set, although a flag has set a later one.
    Gap,
}

/// A mapping that keeps its keys in the order in which they first appeared.
#[derive(Debug, Clone, Default)]
pub(super) struct Mapping {
    entries: Vec<(String, Entry)>,
    /// The position of each key in `entries`. Empty for small mappings, which are searched from the start. Not sorted, because
    /// long keys with the same beginning take long to compare.
    positions: HashMap<String, usize>,
}

/// The number of keys from which a mapping uses `positions`.
const MIN_INDEXED: usize = 16;

/// A key's value, and where the key was written.
#[derive(Debug, Clone)]
pub(super) struct Entry {
    pub key_span: SourceSpan,
    pub node: Node,
}

impl Mapping {
    fn position(&self, key: &str) -> Option<usize> {
        if self.positions.is_empty() {
            self.entries.iter().position(|(name, _)| name == key)
        } else {
            self.positions.get(key).copied()
        }
    }

    fn push(&mut self, name: String, entry: Entry) {
        // Many mappings have one or two keys, and a list would begin with room for four.
        self.entries.reserve_exact(usize::from(self.entries.len() < 2));
        self.entries.push((name, entry));
        let first_new = match self.entries.len() {
            0..MIN_INDEXED => return,
            MIN_INDEXED => 0,
            count => count - 1,
        };
        let new = self.entries.iter().enumerate().skip(first_new);
        self.positions.extend(new.map(|(position, (name, _))| (name.clone(), position)));
    }

    pub(super) fn get(&self, key: &str) -> Option<&Entry> {
        self.position(key).map(|position| &self.entries[position].1)
    }

    pub(super) fn get_mut(&mut self, key: &str) -> Option<&mut Entry> {
        self.position(key).map(|position| &mut self.entries[position].1)
    }

    /// Returns a key's entry. A new key is added with a [`NodeKind::Gap`].
    pub(super) fn get_or_add(&mut self, key: &str, span: SourceSpan) -> &mut Entry {
        let position = self.position(key).unwrap_or_else(|| {
            self.push(key.to_owned(), Entry { key_span: span, node: Node::new(NodeKind::Gap, span) });
            self.entries.len() - 1
        });
        &mut self.entries[position].1
    }

    /// Sets a key. An existing key keeps its position.
    pub(super) fn insert(&mut self, name: String, key_span: SourceSpan, node: Node) {
        let entry = Entry { key_span, node };
        match self.position(&name) {
            Some(position) => self.entries[position].1 = entry,
            None => self.push(name, entry),
        }
    }

    pub(super) fn into_entries(self) -> impl Iterator<Item = (String, Entry)> {
        self.entries.into_iter()
    }

    pub(super) fn entries(&self) -> &[(String, Entry)] {
        &self.entries
    }

    /// Returns the keys and their values, in order.
    pub(super) fn nodes(&self) -> impl Iterator<Item = (&String, &Node)> {
        self.entries.iter().map(|(key, entry)| (key, &entry.node))
    }

    fn take_value(&mut self) -> Value {
        let values = self.entries.iter_mut().map(|(key, entry)| (key.clone(), entry.node.take_value()));
        Value::Object(values.collect())
    }
}

impl Node {
    pub(super) fn new(kind: NodeKind, span: SourceSpan) -> Self {
        Self { kind, span, overridden: Vec::new() }
    }

    pub(super) fn scalar(value: impl Into<Value>, span: SourceSpan) -> Self {
        Self::new(NodeKind::Scalar(value.into()), span)
    }

    pub(super) fn is_mapping(&self) -> bool {
        matches!(self.kind, NodeKind::Mapping(_))
    }

    /// Whether the node is null or a gap, so that replacing it loses nothing.
    pub(super) fn is_null(&self) -> bool {
        matches!(self.kind, NodeKind::Gap | NodeKind::Scalar(Value::Null))
    }

    /// Returns the name of the value's type for messages.
    pub(super) fn type_name(&self) -> &'static str {
        match &self.kind {
            NodeKind::Mapping(_) => "a mapping",
            NodeKind::List(_) => "a list",
            NodeKind::Scalar(Value::String(_)) => "text",
            NodeKind::Scalar(Value::Number(_)) => "a number",
            NodeKind::Scalar(Value::Bool(_)) => "true or false",
            NodeKind::Scalar(_) | NodeKind::Gap => "null",
        }
    }

    /// Returns the node's size and depth, which limit how often aliases may repeat it.
    ///
    /// The size is the number of nodes; each 64 bytes of text count as one more.
    pub(super) fn size_and_depth(&self) -> (usize, usize) {
        let add = |(size, depth): (usize, usize), (key_length, node): (usize, &Self)| {
            let (node_size, node_depth) = node.size_and_depth();
            (size + key_length / 64 + node_size, depth.max(node_depth + 1))
        };
        match &self.kind {
            NodeKind::Scalar(Value::String(text)) => (1 + text.len() / 64, 0),
            NodeKind::Scalar(_) | NodeKind::Gap => (1, 0),
            NodeKind::List(items) => items.iter().map(|node| (0, node)).fold((1, 1), add),
            NodeKind::Mapping(mapping) => mapping.nodes().map(|(key, node)| (key.len(), node)).fold((1, 1), add),
        }
    }

    /// Adds the spans of all scalars in the node, and of all values that they replaced.
    pub(super) fn collect_scalar_spans(&self, spans: &mut Vec<SourceSpan>) {
        spans.extend(&self.overridden);
        match &self.kind {
            NodeKind::Scalar(_) => spans.push(self.span),
            NodeKind::List(items) => items.iter().for_each(|node| node.collect_scalar_spans(spans)),
            NodeKind::Mapping(mapping) => mapping.nodes().for_each(|(_, node)| node.collect_scalar_spans(spans)),
            NodeKind::Gap => {}
        }
    }

    /// Moves the value out and keeps the spans, so that large texts aren't held twice.
    pub(super) fn take_value(&mut self) -> Value {
        match &mut self.kind {
            NodeKind::Scalar(value) => value.take(),
            NodeKind::List(items) => Value::Array(items.iter_mut().map(Self::take_value).collect()),
            NodeKind::Mapping(mapping) => mapping.take_value(),
            NodeKind::Gap => Value::Null,
        }
    }
}

/// The result of [`find`].
#[derive(Debug, Clone, Copy)]
pub(super) struct Found<'n> {
    /// Whether the pointer's value exists. Otherwise `node` is its nearest ancestor that does.
    pub is_exact: bool,
    pub node: &'n Node,
    /// Where the node's key was written; `None` for list elements and the root.
    pub key_span: Option<SourceSpan>,
}

/// Finds the value at a JSON pointer, or its nearest existing ancestor.
pub(super) fn find<'n>(root: &'n Node, pointer: &str) -> Found<'n> {
    let mut found = Found { is_exact: true, node: root, key_span: None };
    for key in pointer_keys(pointer) {
        let child = match &found.node.kind {
            NodeKind::Mapping(mapping) => mapping.get(&key).map(|entry| (&entry.node, Some(entry.key_span))),
            NodeKind::List(items) => {
                key.parse().ok().and_then(|index: usize| items.get(index)).map(|node| (node, None))
            }
            NodeKind::Scalar(_) | NodeKind::Gap => None,
        };
        match child {
            Some((node, key_span)) => (found.node, found.key_span) = (node, key_span),
            None => return Found { is_exact: false, ..found },
        }
    }
    found
}
