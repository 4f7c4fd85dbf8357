//! A serialized value as a tree that is quick to build: all nodes are in one list, and all text is in one string.
//!
//! Templates read a thousand small values for each release. Allocating each of them would take longer than rendering.

use std::fmt::{Display, Write as _};

use serde::Serialize;
use serde::ser::{self, Error as _, Impossible, Serializer};

type Error = serde_json::Error;

/// The nodes of a value, each followed by its descendants.
pub(crate) struct Tree {
    nodes: Vec<Node>,
    text: String,
    /// The key of the next node.
    key: Span,
}

struct Node {
    /// Empty for the entries of lists, and for the root.
    key: Span,
    content: Content,
    /// The index after the last descendant.
    end: usize,
}

/// A part of [`Tree::text`].
#[derive(Clone, Copy, Default)]
struct Span {
    start: usize,
    end: usize,
}

#[derive(Clone, Copy)]
enum Content {
    Null,
    Bool(bool),
    /// A number, as YAML writes it.
    Number(Span),
    Text(Span),
    List,
    Map,
}

/// A value in a tree.
#[derive(Clone, Copy)]
pub(crate) struct Value<'t> {
    tree: &'t Tree,
    index: usize,
}

/// What a value is. The children of lists and maps are in [`Value::children`].
pub(crate) enum Kind<'t> {
    Null,
    Bool(bool),
    /// A number, as YAML writes it.
    Number(&'t str),
    Text(&'t str),
    List,
    Map,
}

impl Tree {
    /// Serializes a value.
    ///
    /// # Errors
    ///
    /// If a map has a key that isn't text, or there are bytes.
    pub(crate) fn new(value: &impl Serialize) -> Result<Self, Error> {
        Self::with_capacity(0, 0, value)
    }

    /// Serializes a value with about this many nodes and bytes of text.
    pub(crate) fn with_capacity(nodes: usize, length: usize, value: &impl Serialize) -> Result<Self, Error> {
        let mut tree =
            Self { nodes: Vec::with_capacity(nodes), text: String::with_capacity(length), key: Span::default() };
        value.serialize(&mut tree)?;
        Ok(tree)
    }

    pub(crate) fn root(&self) -> Value<'_> {
        Value { tree: self, index: 0 }
    }

    fn push(&mut self, content: Content) {
        let (key, end) = (std::mem::take(&mut self.key), self.nodes.len() + 1);
        self.nodes.push(Node { key, content, end });
    }

    /// Adds text to the string.
    fn add(&mut self, text: impl Display) -> Span {
        let start = self.text.len();
        write!(self.text, "{text}").expect("writing to memory does not fail");
        Span { start, end: self.text.len() }
    }

    #[inline]
    fn add_str(&mut self, text: &str) -> Span {
        let start = self.text.len();
        self.text.push_str(text);
        Span { start, end: self.text.len() }
    }

    fn parent(&mut self, content: Content) -> Children<'_> {
        let parent = self.nodes.len();
        self.push(content);
        Children { tree: self, parent }
    }
}

impl<'t> Value<'t> {
    fn node(self) -> &'t Node {
        &self.tree.nodes[self.index]
    }

    #[inline]
    pub(crate) fn kind(self) -> Kind<'t> {
        let text = |span: Span| &self.tree.text[span.start..span.end];
        match self.node().content {
            Content::Null => Kind::Null,
            Content::Bool(value) => Kind::Bool(value),
            Content::Number(number) => Kind::Number(text(number)),
            Content::Text(span) => Kind::Text(text(span)),
            Content::List => Kind::List,
            Content::Map => Kind::Map,
        }
    }

    /// Returns the entries of a map with their keys, or those of a list with empty keys.
    pub(crate) fn children(self) -> impl Iterator<Item = (&'t str, Self)> {
        self.child_nodes().map(move |(key, child)| (&self.tree.text[key.start..key.end], child))
    }

    fn child_nodes(self) -> impl Iterator<Item = (Span, Self)> {
        let (tree, nodes) = (self.tree, &self.tree.nodes[..self.node().end]);
        let mut next = self.index + 1;
        std::iter::from_fn(move || {
            let node = nodes.get(next)?;
            let child = Self { tree, index: next };
            next = node.end;
            Some((node.key, child))
        })
    }

    /// Returns the value of a key.
    pub(crate) fn get(self, key: &str) -> Option<Self> {
        // Most keys have another length, so their text isn't read.
        let is_key =
            |Span { start, end }| end - start == key.len() && self.tree.text.as_bytes()[start..end] == *key.as_bytes();
        self.child_nodes().find(|(span, _)| is_key(*span)).map(|(_, value)| value)
    }

    /// Whether it is a map or list that isn't empty.
    pub(crate) fn has_children(self) -> bool {
        self.node().end > self.index + 1
    }

    /// Whether a template's `if` takes it for true, as Tera does: it isn't null, false, zero or empty.
    pub(crate) fn is_truthy(self) -> bool {
        match self.kind() {
            Kind::Null => false,
            Kind::Bool(value) => value,
            Kind::Number(number) => !matches!(number, "0" | "0.0" | "-0.0"),
            Kind::Text(text) => !text.is_empty(),
            Kind::List | Kind::Map => self.has_children(),
        }
    }
}

/// Returns a float with a point, and its exponent with a sign: without them YAML 1.1 reads text.
fn float(number: f64) -> String {
    let text = format!("{number:?}");
    match text.split_once('e') {
        None => text,
        Some((mantissa, exponent)) => {
            let point = if mantissa.contains('.') { "" } else { ".0" };
            let sign = if exponent.starts_with('-') { "" } else { "+" };
            [mantissa, point, "e", sign, exponent].concat()
        }
    }
}

macro_rules! numbers {
    ($($method:ident: $type:ty),*) => {$(
        fn $method(self, number: $type) -> Result<(), Error> {
            let text = self.add(number);
            self.push(Content::Number(text));
            Ok(())
        }
    )*};
}

impl<'t> Serializer for &'t mut Tree {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Children<'t>;
    type SerializeTuple = Children<'t>;
    type SerializeTupleStruct = Children<'t>;
    type SerializeTupleVariant = Impossible<(), Error>;
    type SerializeMap = Children<'t>;
    type SerializeStruct = Children<'t>;
    type SerializeStructVariant = Impossible<(), Error>;

    numbers! {
        serialize_i8: i8, serialize_i16: i16, serialize_i32: i32, serialize_i64: i64, serialize_i128: i128,
        serialize_u8: u8, serialize_u16: u16, serialize_u32: u32, serialize_u64: u64, serialize_u128: u128
    }

    fn serialize_f32(self, number: f32) -> Result<(), Error> {
        self.serialize_f64(number.into())
    }

    fn serialize_f64(self, number: f64) -> Result<(), Error> {
        let text = self.add_str(&float(number));
        self.push(Content::Number(text));
        Ok(())
    }

    fn serialize_bool(self, value: bool) -> Result<(), Error> {
        self.push(Content::Bool(value));
        Ok(())
    }

    fn serialize_char(self, value: char) -> Result<(), Error> {
        self.collect_str(&value)
    }

    fn serialize_str(self, text: &str) -> Result<(), Error> {
        let text = self.add_str(text);
        self.push(Content::Text(text));
        Ok(())
    }

    fn collect_str<T: Display + ?Sized>(self, value: &T) -> Result<(), Error> {
        let text = self.add(value);
        self.push(Content::Text(text));
        Ok(())
    }

    fn serialize_bytes(self, _: &[u8]) -> Result<(), Error> {
        Err(Error::custom("bytes cannot be written as YAML"))
    }

    fn serialize_none(self) -> Result<(), Error> {
        self.serialize_unit()
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_unit(self) -> Result<(), Error> {
        self.push(Content::Null);
        Ok(())
    }

    fn serialize_unit_struct(self, _: &'static str) -> Result<(), Error> {
        self.serialize_unit()
    }

    fn serialize_unit_variant(self, _: &'static str, _: u32, variant: &'static str) -> Result<(), Error> {
        self.serialize_str(variant)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &'static str, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result<(), Error> {
        let mut map = self.parent(Content::Map);
        ser::SerializeStruct::serialize_field(&mut map, variant, value)?;
        map.finish();
        Ok(())
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Children<'t>, Error> {
        Ok(self.parent(Content::List))
    }

    fn serialize_tuple(self, _: usize) -> Result<Children<'t>, Error> {
        Ok(self.parent(Content::List))
    }

    fn serialize_tuple_struct(self, _: &'static str, _: usize) -> Result<Children<'t>, Error> {
        Ok(self.parent(Content::List))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Children<'t>, Error> {
        Ok(self.parent(Content::Map))
    }

    fn serialize_struct(self, _: &'static str, _: usize) -> Result<Children<'t>, Error> {
        Ok(self.parent(Content::Map))
    }

    fn serialize_tuple_variant(
        self,
        name: &'static str,
        _: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Impossible<(), Error>, Error> {
        Err(Error::custom(name))
    }

    fn serialize_struct_variant(
        self,
        name: &'static str,
        _: u32,
        _: &'static str,
        _: usize,
    ) -> Result<Impossible<(), Error>, Error> {
        Err(Error::custom(name))
    }
}

/// Adds the children of a list or map.
pub(crate) struct Children<'t> {
    tree: &'t mut Tree,
    parent: usize,
}

impl Children<'_> {
    fn finish(self) {
        self.tree.nodes[self.parent].end = self.tree.nodes.len();
    }
}

impl ser::SerializeStruct for Children<'_> {
    type Ok = ();
    type Error = Error;

    #[inline] // the length of the key is then a constant
    fn serialize_field<T: Serialize + ?Sized>(&mut self, key: &'static str, value: &T) -> Result<(), Error> {
        self.tree.key = self.tree.add_str(key);
        value.serialize(&mut *self.tree)
    }

    fn end(self) -> Result<(), Error> {
        self.finish();
        Ok(())
    }
}

impl ser::SerializeMap for Children<'_> {
    type Ok = ();
    type Error = Error;

    fn serialize_key<T: Serialize + ?Sized>(&mut self, key: &T) -> Result<(), Error> {
        key.serialize(&mut *self.tree)?;
        let Some(Node { content: Content::Text(key), .. }) = self.tree.nodes.pop() else {
            return Err(Error::custom("a key is not text"));
        };
        self.tree.key = key;
        Ok(())
    }

    fn serialize_value<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
        value.serialize(&mut *self.tree)
    }

    fn end(self) -> Result<(), Error> {
        self.finish();
        Ok(())
    }
}

macro_rules! lists {
    ($($trait:ident: $method:ident),*) => {$(
        impl ser::$trait for Children<'_> {
            type Ok = ();
            type Error = Error;

            fn $method<T: Serialize + ?Sized>(&mut self, value: &T) -> Result<(), Error> {
                value.serialize(&mut *self.tree)
            }

            fn end(self) -> Result<(), Error> {
                self.finish();
                Ok(())
            }
        }
    )*};
}

lists! { SerializeSeq: serialize_element, SerializeTuple: serialize_element, SerializeTupleStruct: serialize_field }
