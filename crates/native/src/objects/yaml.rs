//! One YAML document → JSON, as kubectl converts it.
//!
//! kubectl uses `sigs.k8s.io/yaml`, which reads with `go.yaml.in/yaml/v2`. That library follows YAML 1.1: `yes` is true, and
//! `0444` is 292. The last of several equal keys wins, and `<<` replaces keys that were set before it.

use std::collections::HashMap;

use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use rqchart_core::diagnostic::Finding;
use rqchart_yaml::scanner;
use saphyr_parser::{Event, ScalarStyle, Tag};
use serde_json::{Map, Value};

use crate::values::yaml_text::{self, core_tag, kubectl_value};

/// The deepest nesting of values. It is `serde_json`'s limit, too.
const MAX_DEPTH: usize = 127;
/// The most values that the aliases of a file repeat.
const MAX_REPEATED: usize = 1_000_000;

/// Reads a text with one document. Returns its value and its first line, or `None` if it contains nothing but comments.
///
/// `repeated` counts the values that the aliases of all documents of a file have repeated.
pub(super) fn read(text: &str, repeated: &mut usize) -> Result<Option<(Value, usize)>, Box<Finding>> {
    yaml_text::check_brackets(text)?;
    let mut builder = Builder::new(repeated);
    build(&mut builder, text, |_| false)?;
    Ok(builder.document)
}

/// Returns whether a document is a mapping with one of these keys; `None` if it is empty. Stops reading at the first such key.
pub(super) fn has_key(text: &str, keys: &[&str], repeated: &mut usize) -> Result<Option<bool>, Box<Finding>> {
    if yaml_text::check_brackets(text).is_err() {
        return Ok(Some(true)); // too large for values, but it may be the JSON of a whole cluster
    }
    let mut builder = Builder::new(repeated);
    let is_found = build(&mut builder, text, |builder| builder.outer_key().is_some_and(|key| keys.contains(&key)))?;
    Ok(if is_found { Some(true) } else { builder.document.map(|_| false) })
}

/// Reads a text until `is_enough`, and returns whether it was.
fn build(builder: &mut Builder, text: &str, is_enough: impl Fn(&Builder) -> bool) -> Result<bool, Box<Finding>> {
    for event in scanner::events(text) {
        let (event, span) = event.map_err(|error| yaml_text::syntax_finding(text, &error))?;
        let line = span.start.line();
        builder.event(event, line).map_err(|message| yaml_text::finding_in_line(text, line, message))?;
        if is_enough(builder) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Makes values of the parser's events.
struct Builder<'a> {
    /// The collections whose end is not read yet, outermost first, each with its anchor. 0 stands for no anchor.
    open: Vec<(Collection, usize)>,
    anchors: HashMap<usize, Value>,
    /// How many values the aliases have repeated.
    repeated: &'a mut usize,
    /// The line of the outermost value.
    line: usize,
    document: Option<(Value, usize)>,
}

enum Collection {
    List(Vec<Value>),
    Mapping(Map<String, Value>, Option<Key>),
}

/// The key whose value comes next.
enum Key {
    Name(String),
    /// A plain `<<`.
    Merge,
}

impl<'a> Builder<'a> {
    fn new(repeated: &'a mut usize) -> Self {
        Self { open: Vec::new(), anchors: HashMap::new(), repeated, line: 0, document: None }
    }

    fn event(&mut self, event: Event<'_>, line: usize) -> Result<(), String> {
        if self.open.is_empty()
            && matches!(event, Event::Scalar(..) | Event::SequenceStart(..) | Event::MappingStart(..))
        {
            if self.document.is_some() {
                return Err("kubectl ignores what follows `...`; write `---` between documents".to_owned());
            }
            self.line = line;
        }
        match event {
            Event::Scalar(text, style, anchor, tag) => {
                let is_plain = style == ScalarStyle::Plain;
                if is_plain && tag.is_none() && text == "<<" && self.expects_key() {
                    self.set_key(Key::Merge);
                    return Ok(());
                }
                self.add(scalar(&text, is_plain, tag.as_deref())?, anchor)?;
            }
            Event::SequenceStart(anchor, _) => self.start(Collection::List(Vec::new()), anchor)?,
            Event::MappingStart(anchor, _) => self.start(Collection::Mapping(Map::new(), None), anchor)?,
            Event::SequenceEnd | Event::MappingEnd => match self.open.pop() {
                Some((Collection::List(list), anchor)) => self.add(Value::Array(list), anchor)?,
                Some((Collection::Mapping(map, _), anchor)) => self.add(Value::Object(map), anchor)?,
                None => {}
            },
            Event::Alias(anchor) => {
                let value = self.anchors.get(&anchor).ok_or("this alias refers to a value that contains it")?;
                let value = repeat(value, self.open.len(), self.repeated)?;
                self.add(value, 0)?;
            }
            Event::Nothing | Event::StreamStart | Event::StreamEnd | Event::DocumentStart(_) | Event::DocumentEnd => {}
        }
        Ok(())
    }

    fn start(&mut self, collection: Collection, anchor: usize) -> Result<(), String> {
        check_depth(self.open.len() + 1)?;
        self.open.push((collection, anchor));
        Ok(())
    }

    /// Adds a complete value: as a key, a value, a list element or the document.
    fn add(&mut self, value: Value, anchor: usize) -> Result<(), String> {
        if anchor > 0 {
            self.anchors.insert(anchor, repeat(&value, 0, self.repeated)?);
        }
        if self.expects_key() {
            self.set_key(Key::Name(key(value)?));
            return Ok(());
        }
        match self.open.last_mut() {
            None => self.document = (!value.is_null()).then_some((value, self.line)),
            Some((Collection::List(list), _)) => list.push(value),
            Some((Collection::Mapping(map, key), _)) => match key.take() {
                Some(Key::Name(name)) => _ = map.insert(name, value),
                Some(Key::Merge) => merge(map, value)?,
                None => {}
            },
        }
        Ok(())
    }

    fn expects_key(&self) -> bool {
        matches!(self.open.last(), Some((Collection::Mapping(_, None), _)))
    }

    fn set_key(&mut self, next: Key) {
        if let Some((Collection::Mapping(_, key), _)) = self.open.last_mut() {
            *key = Some(next);
        }
    }

    /// The present key of the outermost mapping.
    fn outer_key(&self) -> Option<&str> {
        match self.open.as_slice() {
            [(Collection::Mapping(_, Some(Key::Name(name))), _)] => Some(name),
            _ => None,
        }
    }
}

fn scalar(text: &str, is_plain: bool, tag: Option<&Tag>) -> Result<Value, String> {
    let name = tag.map(core_tag);
    match name {
        None if !is_plain => Ok(Value::from(text)),
        Some(Some("binary")) => {
            let bytes = BASE64_STANDARD_NO_PAD.decode(text.trim_end_matches('=')).ok();
            let bytes = bytes.ok_or("a value of the type !!binary isn't valid Base64")?;
            Ok(Value::from(String::from_utf8_lossy(&bytes)))
        }
        None | Some(Some("null" | "bool" | "int" | "float" | "timestamp")) => {
            kubectl_value(text).ok_or_else(|| format!("`{text}` is no number that JSON can hold"))
        }
        Some(Some(_) | None) => Ok(Value::from(text)),
    }
}

/// Returns a key as text, in the way in which kubectl converts it.
fn key(value: Value) -> Result<String, String> {
    match value {
        Value::String(text) => Ok(text),
        Value::Number(_) | Value::Bool(_) => Ok(value.to_string()),
        Value::Null => Err("a key must not be null; put it in quotes if it is text".to_owned()),
        Value::Array(_) | Value::Object(_) => Err("a key must be text, not a list or a mapping".to_owned()),
    }
}

/// Adds what `<<` refers to: a mapping, or a list of mappings of which earlier ones win.
fn merge(map: &mut Map<String, Value>, value: Value) -> Result<(), String> {
    match value {
        Value::Object(merged) => map.extend(merged),
        Value::Array(list) => list.into_iter().rev().try_for_each(|value| match value {
            Value::Object(merged) => {
                map.extend(merged);
                Ok(())
            }
            _ => Err(NOT_MERGEABLE),
        })?,
        _ => return Err(NOT_MERGEABLE.to_owned()),
    }
    Ok(())
}
const NOT_MERGEABLE: &str = "`<<` needs a mapping or a list of mappings";

fn check_depth(depth: usize) -> Result<(), String> {
    if depth <= MAX_DEPTH { Ok(()) } else { Err(format!("the manifest is nested more than {MAX_DEPTH} levels deep")) }
}

/// Copies the value of an anchor to a place of some depth, if the limits allow it.
fn repeat(value: &Value, depth: usize, repeated: &mut usize) -> Result<Value, String> {
    *repeated += count(value, depth)?;
    if *repeated <= MAX_REPEATED {
        Ok(value.clone())
    } else {
        Err(format!("the aliases repeat more than {MAX_REPEATED} values"))
    }
}

/// Returns the number of values in a value. What takes as much memory counts too: a key, a hash table, and each 64 bytes of text.
fn count(value: &Value, depth: usize) -> Result<usize, String> {
    if value.is_array() || value.is_object() {
        check_depth(depth + 1)?;
    }
    let length = |text: &str| 1 + text.len() / 64;
    match value {
        Value::Array(list) => list.iter().try_fold(1, |sum, item| Ok(sum + count(item, depth + 1)?)),
        Value::Object(map) => {
            map.iter().try_fold(3, |sum, (key, item)| Ok(sum + length(key) + count(item, depth + 1)?))
        }
        Value::String(text) => Ok(length(text)),
        _ => Ok(1),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn read(text: &str) -> Result<Option<(Value, usize)>, Box<Finding>> {
        super::read(text, &mut 0)
    }

    fn value(text: &str) -> Value {
        read(text).unwrap_or_else(|finding| panic!("{text}: {}", finding.message)).unwrap().0
    }

    /// The right values are those of `sigs.k8s.io/yaml` 1.6.0 (`YAMLToJSON`).
    #[test]
    fn scalars_have_the_values_that_kubectl_reads() {
        for (text, expected) in [
            ("05", json!(5)),
            ("5.0", json!(5)),
            ("1e3", json!(1000)),
            ("0444", json!(292)),
            ("0o444", json!(292)),
            ("0x10", json!(16)),
            ("0b11", json!(3)),
            ("1_000", json!(1000)),
            ("08", json!(8)),
            ("-7", json!(-7)),
            ("+7", json!(7)),
            (".5", json!(0.5)),
            ("1:20", json!("1:20")),
            ("2026-12-20", json!("2026-12-20")),
            ("1.2.3", json!("1.2.3")),
            ("10Gi", json!("10Gi")),
            ("yes", json!(true)),
            ("Off", json!(false)),
            ("n", json!(false)),
            ("yEs", json!("yEs")),
            ("~", json!(null)),
            ("'05'", json!("05")),
            ("!!str 05", json!("05")),
            ("!!float 5", json!(5)),
            ("!!binary YQ==", json!("a")),
            ("!Custom 5", json!("5")),
        ] {
            assert_eq!(value(&format!("a: {text}\n")), json!({ "a": expected }), "{text}");
        }
        assert!(read("a: .inf\n").is_err());
    }

    #[test]
    fn keys_become_text_and_the_last_one_wins() {
        assert_eq!(value("{1: a, yes: b, 0x10: c, a: 1, a: 2}"), json!({ "1": "a", "true": "b", "16": "c", "a": 2 }));
        assert!(read("~: a\n").is_err() && read("[a]: b\n").is_err());
    }

    #[test]
    fn a_merged_mapping_replaces_earlier_keys_only() {
        let text = "base: &b {x: 1, w: 1}\nother: &o {x: 2, z: 2}\nall: {x: 0, <<: [*b, *o], w: 9}\n";
        assert_eq!(value(text)["all"], json!({ "x": 1, "w": 9, "z": 2 }));
    }

    #[test]
    fn the_first_line_is_that_of_the_first_value() {
        assert_eq!(read("# a\n\nb: 1\n").unwrap().unwrap().1, 3);
        assert!(read("# a\n").unwrap().is_none() && read("").unwrap().is_none());
    }

    #[test]
    fn text_without_a_limit_is_refused() {
        assert!(read(&"[".repeat(10_000)).is_err());
        let levels: String = (1..30).map(|i| format!("a{i}: &a{i} [*a{0}, *a{0}]\n", i - 1)).collect();
        let finding = read(&format!("a0: &a0 [1, 1]\n{levels}")).unwrap_err();
        assert_eq!(finding.message, "the aliases repeat more than 1000000 values");
    }
}
