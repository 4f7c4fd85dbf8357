//! One YAML document → JSON, as kubectl converts it.
//!
//! kubectl uses `sigs.k8s.io/yaml`, which reads with `go.yaml.in/yaml/v2`. That library follows YAML 1.1: `yes` is true, and
//! `0444` is 292. The last of several equal keys wins, and `<<` replaces keys that were set before it.

mod syntax_error;

use std::collections::HashMap;

use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use rqchart_core::diagnostic::Finding;
use rqchart_yaml::manifest_parser::{self, Event, Scalar, Start};
use serde_json::{Map, Value};

use crate::values::yaml_text::{finding_in_line, kubectl_value};

/// The deepest nesting of values. It is `serde_json`'s limit, too.
const MAX_DEPTH: usize = 127;
/// The most values that the aliases of a file repeat.
const MAX_REPEATED: usize = 1_000_000;
/// The most values in one `[…]` or `{…}`. Two bytes of text can take a hundred bytes of memory there.
const MAX_IN_BRACKETS: usize = 1_000_000;

/// Reads a text with one document. Returns its value and its first line, or `None` if it contains nothing but comments.
///
/// `repeated` counts the values that the aliases of all documents of a file have repeated.
pub(super) fn read(text: &str, repeated: &mut usize) -> Result<Option<(Value, usize)>, Box<Finding>> {
    let mut builder = Builder::new(repeated);
    for event in manifest_parser::events(text) {
        let (event, position) = event.map_err(|error| syntax_error::finding(text, &error))?;
        builder.event(event, position.line).map_err(|message| finding_in_line(text, position.line, message))?;
    }
    Ok(builder.document)
}

/// Returns whether a document is a mapping with one of these keys; `None` if it is empty or broken. Stops reading at the first such
/// key, and keeps no values.
pub(super) fn has_key(text: &str, keys: &[&str]) -> Option<bool> {
    let mut events = manifest_parser::events(text);
    let is_mapping = match events.next()?.ok()?.0 {
        Event::Start(start) => start.is_mapping,
        Event::Scalar(root) => return (!scalar(root).ok()?.is_null()).then_some(false),
        Event::Alias(_) | Event::End => return None,
    };
    // The keys and values of the outermost collection that are complete, and how deep the parser is in the next one.
    let (mut complete, mut depth) = (0_usize, 0);
    loop {
        let is_key = is_mapping && depth == 0 && complete.is_multiple_of(2);
        match events.next()?.ok()?.0 {
            Event::Scalar(key) if is_key && keys.contains(&&*key.text) => return Some(true),
            Event::Start(_) if depth == MAX_DEPTH => return None,
            Event::Start(_) => depth += 1,
            Event::End if depth == 0 => return Some(false),
            Event::End => depth -= 1,
            Event::Scalar(_) | Event::Alias(_) => {}
        }
        complete += usize::from(depth == 0);
    }
}

/// Makes values of the parser's events.
struct Builder<'a> {
    /// The collections whose end is not read yet, outermost first, each with its start.
    open: Vec<(Collection, Start)>,
    anchors: HashMap<String, Value>,
    /// How many values the aliases have repeated.
    repeated: &'a mut usize,
    /// How many values the outermost open brackets have so far.
    in_brackets: usize,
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
        Self { open: Vec::new(), anchors: HashMap::new(), repeated, in_brackets: 0, line: 0, document: None }
    }

    fn event(&mut self, event: Event, line: usize) -> Result<(), String> {
        match self.open.last() {
            None if self.document.is_some() => {
                return Err("kubectl ignores what follows `...`; write `---` between documents".to_owned());
            }
            None => self.line = line,
            Some((_, start)) if !start.has_brackets => self.in_brackets = 0,
            Some(_) if event == Event::End => {}
            Some(_) if self.in_brackets == MAX_IN_BRACKETS => {
                return Err(format!("these brackets have more than {MAX_IN_BRACKETS} values"));
            }
            Some(_) => self.in_brackets += 1,
        }
        match event {
            Event::Scalar(Scalar { text, is_plain: true, tag: None, .. }) if text == "<<" && self.expects_key() => {
                self.set_key(Key::Merge);
            }
            Event::Scalar(mut found) => {
                let anchor = found.anchor.take();
                self.add(scalar(found)?, anchor)?;
            }
            Event::Start(start) => self.start(start)?,
            Event::End => match self.open.pop() {
                Some((Collection::List(list), start)) => self.add(Value::Array(list), start.anchor)?,
                Some((Collection::Mapping(map, _), start)) => self.add(Value::Object(map), start.anchor)?,
                None => {}
            },
            Event::Alias(anchor) => {
                let value = self.anchors.get(&anchor).ok_or(UNKNOWN_ANCHOR)?;
                let value = repeat(value, self.open.len(), self.repeated)?;
                self.add(value, None)?;
            }
        }
        Ok(())
    }

    fn start(&mut self, start: Start) -> Result<(), String> {
        check_depth(self.open.len() + 1)?;
        // From here on, the name stands for this collection, which no alias in it can repeat.
        if let Some(anchor) = &start.anchor {
            self.anchors.remove(anchor);
        }
        let collection =
            if start.is_mapping { Collection::Mapping(Map::new(), None) } else { Collection::List(Vec::new()) };
        self.open.push((collection, start));
        Ok(())
    }

    /// Adds a complete value: as a key, a value, a list element or the document.
    fn add(&mut self, value: Value, anchor: Option<String>) -> Result<(), String> {
        if let Some(anchor) = anchor {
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
}

const UNKNOWN_ANCHOR: &str =
    "no complete value before this alias has its anchor; put text that begins with `*` in quotes";

fn scalar(Scalar { text, is_plain, tag, .. }: Scalar) -> Result<Value, String> {
    let core_name = tag.as_deref().map(|tag| tag.strip_prefix("tag:yaml.org,2002:"));
    match core_name {
        None if !is_plain => Ok(Value::from(text)),
        Some(Some("binary")) => {
            let bytes = BASE64_STANDARD_NO_PAD.decode(text.trim_end_matches('=')).ok();
            let bytes = bytes.ok_or("a value of the type !!binary isn't valid Base64")?;
            Ok(Value::from(String::from_utf8_lossy(&bytes)))
        }
        None | Some(Some("null" | "bool" | "int" | "float" | "timestamp")) => {
            kubectl_value(&text).ok_or_else(|| format!("`{text}` is no number that JSON can hold"))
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

    /// YAML 1.2 forbids most of these. The right values are those of `sigs.k8s.io/yaml` 1.6.0.
    #[test]
    fn layouts_that_kubectl_accepts_are_read() {
        for (text, expected) in [
            ("  b: [\n    1,\n  ]\n", json!({ "b": [1] })),
            ("  b: {\nc: 1\n}\n", json!({ "b": { "c": 1 } })),
            ("  b: 'one\ntwo'\n", json!({ "b": "one two" })),
            ("  b: 'c'# d\n  e:\t1\n", json!({ "b": "c", "e": 1 })),
            ("  b: |\n    last line", json!({ "b": "last line\n" })),
            (r#"  ["it\'s", "\\'", 'b\', c\'d]"#, json!(["it's", "\\'", "b\\", "c\\'d"])),
            (r#"  [host:, {"b":[1]}, 'c:,', d:]"#, json!(["host:", { "b": [1] }, "c:,", "d:"])),
            (r#"  [Hi!, 'b!', "!<c>,\ufdd0", !!str 1]"#, json!(["Hi!", "b!", "!<c>,\u{fdd0}", "1"])),
        ] {
            assert_eq!(value(&format!("a:\n{text}")), json!({ "a": expected }), "{text}");
        }
        assert_eq!(value("！: 1"), json!({ "！": 1 }));
    }

    #[test]
    fn a_syntax_error_has_its_place_and_a_hint() {
        for (text, line, column, message) in [
            ("a: 1\nb\nc: 2\n", 2, 1, "this key has no `:`"),
            ("a: 1\nb: \"c\nd: 2\n", 2, 4, "this quote is never closed"),
            ("a: \"b\\", 1, 4, "this quote is never closed"),
            ("a: [b,\n  c\nd: 2\n", 1, 4, "this bracket is never closed"),
            ("a:\n    b: 1\n  c: 2\n", 3, 3, "this text doesn't fit"),
            ("a: b: c\n", 1, 5, "a value without quotes"),
            ("a:\n\tb: 1\n", 2, 1, "no key or value can begin"),
            ("a: b\n\tc: 1\n", 2, 1, "this line is indented with a tab"),
            ("a: \"C:\\dir\"\n", 1, 7, "this backslash"),
            ("a: 1\nb: \u{1b}[0m\n", 2, 4, "YAML can't contain"),
            ("a: *.example.com\n", 1, 4, "this is no valid name"),
            ("a: [!b, c]\n", 1, 5, "this is no valid tag"),
        ] {
            let finding = read(text).unwrap_err();
            let location = finding.location.as_ref().unwrap();
            assert_eq!((location.line, location.column), (line, column), "{text}");
            assert!(finding.message.starts_with(message) && finding.hint.is_some(), "{text}: {finding}");
        }
        assert!(read("a: &a 1\nb: &a [*a]\n").is_err());
    }

    #[test]
    fn only_keys_of_the_outermost_mapping_are_found() {
        for (text, expected) in [
            ("a: [{b: c}]\n? [d]\n: e\nkind: [", Some(true)),
            ("a: kind\nb: {kind: c}\n", Some(false)),
            ("[kind, a]", Some(false)),
            ("# kind: a\n", None),
            ("a: ]\nkind: b\n", None),
        ] {
            assert_eq!(has_key(text, &["kind"]), expected, "{text}");
        }
    }
}
