use proptest::collection::vec;
use proptest::prelude::*;
use serde_json::json;

use super::super::tests::{any_json, syntax};
use super::*;

fn set(text: &str, path: &str, value: &Value) -> String {
    edit(text, path, Some(value)).unwrap_or_else(|refusal| panic!("{path} of {text:?}: {refusal}"))
}

fn removed(text: &str, path: &str) -> String {
    edit(text, path, None).unwrap_or_else(|refusal| panic!("{path} of {text:?}: {refusal}"))
}

#[test]
fn a_setting_is_added_to_its_mapping() {
    let cases = [
        ("", "/a", "a: 1\n"),
        ("# c\n", "/a", "# c\na: 1\n"),
        ("# c", "/a", "# c\na: 1"),
        ("# c\r\n", "/a/b", "# c\r\na:\r\n  b: 1\r\n"),
        ("---\n# c\n", "/a", "---\n# c\na: 1\n"),
        ("~\n", "/a", "a: 1\n"),
        ("{}\n", "/a/b", "a:\n  b: 1\n"),
        ("b: 2\n\n# end\n", "/a", "b: 2\na: 1\n\n# end\n"),
        ("b: 2", "/a", "b: 2\na: 1"),
        ("b:\n    c: 2\nd: 3\n", "/b/a", "b:\n    c: 2\n    a: 1\nd: 3\n"),
        ("b:\n    c: 2\nd: 3\n", "/a/b", "b:\n    c: 2\nd: 3\na:\n    b: 1\n"),
        ("b: # all\nd: 3\n", "/b/a", "b: # all\n  a: 1\nd: 3\n"),
        ("b: {} # none\n", "/b/a", "b: # none\n  a: 1\n"),
        ("b: { c: 2 }\n", "/b/a", "b: { c: 2, a: 1 }\n"),
        ("b: {c: {}}\n", "/b/c/a", "b: {c: {a: 1}}\n"),
        ("{\n  \"b\": 2\n}\n", "/a", "{\n  \"b\": 2,\n  \"a\": 1\n}\n"),
        ("b: |\n  x\n\n# c\n", "/a", "b: |\n  x\na: 1\n\n# c\n"),
        ("b: |+\n  x\n\n", "/a", "b: |+\n  x\n\na: 1\n"),
        ("b: 'x\n  y' # c\n", "/a", "b: 'x\n  y' # c\na: 1\n"),
        ("- - b: 2\n", "/x", ""),
        ("l:\n- 5\n# c\n", "/l/1", "l:\n- 5\n- 1\n# c\n"),
        ("l:\n  - x: 5\n", "/l/0/a", "l:\n  - x: 5\n    a: 1\n"),
        ("l:\n  - x: 5\n", "/l/1/a/b", "l:\n  - x: 5\n  - a:\n      b: 1\n"),
        ("l: []\n", "/l/0/a", "l:\n  - a: 1\n"),
        ("l: [5, ]\n", "/l/1", "l: [5, 1, ]\n"),
        ("", "/l/0/a", "l:\n  - a: 1\n"),
        ("\u{feff}b: 2\n", "/a", "\u{feff}b: 2\na: 1\n"),
        ("ä: ö # ü\nb: {ö: ä} # ü\n", "/b/a", "ä: ö # ü\nb: {ö: ä, a: 1} # ü\n"),
    ];
    for (text, path, new) in cases {
        let result = edit(text, path, Some(&json!(1)));
        assert_eq!(result.as_deref().unwrap_or_default(), new, "{path} of {text:?}: {result:?}");
    }
}

#[test]
fn a_value_is_replaced_in_place() {
    let cases = [
        ("a: 1 # c\n", json!(2), "a: 2 # c\n"),
        ("a: # c\n", json!("x"), "a: x # c\n"),
        ("a: \"9.1\" # c\nb: 'ä''' # ü\n", json!("9.2"), "a: \"9.2\" # c\nb: 'ä''' # ü\n"),
        ("'a' : '1' # c\n", json!(2), "'a' : 2 # c\n"),
        ("a: [\"x\" # c\n  ]\n", json!(["y"]), "a: [\"y\" # c\n  ]\n"),
        ("a:", json!("no"), "a: \"no\""),
        ("a:\n  one\n  two\nb: 1\n", json!(2), "a: 2\nb: 1\n"),
        ("a: one\n  two # c\n", json!(2), "a: 2 # c\n"),
        ("a: &x !!str 5\n", json!(2), "a: 2\n"),
        ("\"a\" : 1\n", json!(2), "\"a\" : 2\n"),
        ("a: {b: 1} # c\n", json!([1, "y"]), "a: # c\n  - 1\n  - \"y\"\n"),
        ("a: 1 # c\n", json!({ "b": { "c": 1 }, "d": [] }), "a: # c\n  b:\n    c: 1\n  d: []\n"),
        ("a:\n  # one\n  b: 1\n  # two\n  c: 2\nd: 3\n", json!("x"), "a: x\n  # one\n  # two\nd: 3\n"),
        ("a:\n  # one\n  b: 1 # two\n  # three\n  c: 2\n", json!({ "b": 5 }), "a:\n  # one\n  b: 5 # two\n  # three\n"),
        ("a: [1, 2, 3]\n", json!([1, 5]), "a: [1, 5]\n"),
        ("a:\n- 1 # c\n- 2\n- 3\n", json!([5, 2]), "a:\n- 5 # c\n- 2\n"),
        ("a: | # c\n  x\nb: 1\n", json!("x\ny\n"), "a: | # c\n  x\n  y\nb: 1\n"),
        ("a: | # c\n  x\nb: 1\n", json!(1), "a: 1 # c\nb: 1\n"),
        ("a: |\r\n  x\r\n\r\nb: 1\r\n", json!({ "c": 1 }), "a:\r\n  c: 1\r\n\r\nb: 1\r\n"),
        ("a: 1 # c\n", json!("x\ny\n"), "a: \"x\\ny\\n\" # c\n"),
        ("a: 1\n", json!("x\ny\n"), "a: |\n  x\n  y\n"),
        ("a: 1\n", json!("ü\ny"), "a: |-\n  ü\n  y\n"),
        ("a: | # c\n  x\nb: 1\n", json!("x\ny"), "a: |- # c\n  x\n  y\nb: 1\n"),
        ("a:\n  - b: 1\n    # c\n    d: 2\n", json!(null), "a: null\n    # c\n"),
    ];
    for (text, value, new) in cases {
        let result = edit(text, "/a", Some(&value));
        assert_eq!(result.as_deref().unwrap_or_default(), new, "{text:?}: {result:?}");
    }
    assert_eq!(set("a:\n- - 1\n  - 2\n", "/a/0", &json!({ "b": 1 })), "a:\n- b: 1\n");
    assert_eq!(set("a: 1\n", "/a/b", &json!(2)), "a:\n  b: 2\n");
    assert_eq!(set("a: 1\na: 2\n", "/a", &json!(3)), "a: 1\na: 3\n");
    assert_eq!(set("a:\n  b: # one\r    # two\rc: 1\r", "/c", &json!(3)), "a:\n  b: # one\r    # two\rc: 3\r");
    assert_eq!(set("a: &x {b: 1}\nc: *x\n", "/c", &json!(3)), "a: &x {b: 1}\nc: 3\n");
}

#[test]
fn removing_a_setting_also_removes_empty_mappings_but_no_comments() {
    let cases = [
        ("a: 1\n", "/a", ""),
        ("# c\na: 1 # gone\nb: 2\n", "/a", "# c\nb: 2\n"),
        ("x: 1\na:\n  b:\n    # c\n    d: 1\n", "/a/b/d", "x: 1\n    # c\n"),
        ("x: |\n  t\na:\n    # c\n    d: 1\n", "/a/d", "x: |\n  t\n# c\n"),
        ("a:\n  b: 1\n  c: 2\n", "/a/b", "a:\n  c: 2\n"),
        ("a: {b: 1}\nc: 2\n", "/a/b", "c: 2\n"),
        ("a: {b: 1, c: 2}\n", "/a/b", "a: {c: 2}\n"),
        ("a: {b: 1, c: 2,}\n", "/a/c", "a: {b: 1,}\n"),
        ("a: [ 1, 2 ]\n", "/a/1", "a: [ 1 ]\n"),
        ("a: [ 1 ]\n", "/a/0", "a: []\n"),
        ("{a: 1}\n", "/a", "{}\n"),
        ("{\n  a: 1, # one\n  b: 2\n}\n", "/a", "{\n   # one\n  b: 2\n}\n"),
        ("{\n  \"a\": 1,\n  \"b\": 2\n}\n", "/b", "{\n  \"a\": 1\n}\n"),
        ("a:\n  - b: 1\n    c: 2\n", "/a/0/b", "a:\n  - c: 2\n"),
        ("a:\n  - b: 1\n    # c\n    c: 2\n", "/a/0/b", "a:\n  -\n    # c\n    c: 2\n"),
        ("a:\n  - b: 1\n    c: 2\n", "/a/0/c", "a:\n  - b: 1\n"),
        ("a:\n  - b: 1\n", "/a/0/b", "a:\n  - {}\n"),
        ("a:\n  - 1\n  # c\n  - 2\n", "/a/0", "a:\n  # c\n  - 2\n"),
        ("a:\n  - 1\n", "/a/0", "a: []\n"),
        ("a:\n- - 1\n  - 2\n", "/a/0/0", "a:\n- - 2\n"),
        ("b: 1\na: 2", "/a", "b: 1"),
        ("b: 1\r\na: 2\r\n", "/a", "b: 1\r\n"),
        ("a: 1\n", "/b/c", "a: 1\n"),
    ];
    for (text, path, new) in cases {
        assert_eq!(removed(text, path), new, "{path} of {text:?}");
    }
}

#[test]
fn refused_edits_have_a_reason() {
    let refused =
        |text: &str, path: &str, value: Option<Value>| edit(text, path, value.as_ref()).unwrap_err().to_string();
    insta::assert_snapshot!(
        [
            refused("a: &x {b: 1}\nc: *x\n", "/c/b", Some(json!(2))),
            refused("a: &x {b: 1}\nc: *x\n", "/a/b", Some(json!(2))),
            refused("a: &x {b: 1}\nc: {<<: *x}\n", "/c/b", None),
            refused("a: 1\n---\nb: 1\n", "/a", Some(json!(2))),
            refused("a: [1\n", "/a", Some(json!(2))),
            refused("- 1\n", "/a", Some(json!(2))),
            refused("a: [1]\n", "/a/5", Some(json!(2))),
            refused("a: 1\n", "", Some(json!(2))),
        ]
        .join("\n"),
        @"
    c is a YAML alias (`*name`): edit the value that it repeats
    a.b cannot be edited on its own, for example because an alias repeats it: edit the text instead
    c.b comes from a merge key (`<<`): edit the merged mapping
    the file has several YAML documents: edit the text instead
    the text cannot be read: line 2: while parsing a flow sequence, expected ',' or ']'
    the text cannot be read: line 1: the file holds a list, not a mapping
    a is a list of length 1: it has no index `5`
    the values must be a mapping
    "
    );
}

#[test]
fn the_empty_pointer_means_all_values() {
    let text = "# one\na: 1\nb:\n  # two\n  c: 2\n";
    assert_eq!(set(text, "", &json!({ "b": { "c": 3 }, "d": 4 })), "# one\nb:\n  # two\n  c: 3\nd: 4\n");
    assert_eq!(removed(text, ""), "# one\n  # two\n");
}

/// A value, and how its text is written.
#[derive(Debug, Clone)]
enum Layout {
    Scalar(Value, u8),
    Map(Vec<(String, Layout)>, bool, bool),
    List(Vec<Layout>, bool, bool),
}

fn layout() -> impl Strategy<Value = Layout> {
    let scalar = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        (0..100u8).prop_map(Value::from),
        "[a-z]{1,4}".prop_map(|text| Value::from(format!("t{text}"))),
        Just(json!("one\n\n two\n")),
    ];
    let leaf = (scalar, any::<u8>()).prop_map(|(value, style)| Layout::Scalar(value, style));
    leaf.prop_recursive(4, 24, 4, |inner| {
        let entries = vec(("[a-e]|x y|\"q", inner.clone()), 0..4).prop_map(|mut entries| {
            entries.sort_by(|(a, _), (b, _)| a.cmp(b));
            entries.dedup_by(|(a, _), (b, _)| a == b);
            entries
        });
        prop_oneof![
            (entries, any::<bool>(), any::<bool>()).prop_map(|(entries, flow, note)| Layout::Map(entries, flow, note)),
            (vec(inner, 0..4), any::<bool>(), any::<bool>())
                .prop_map(|(items, flow, note)| Layout::List(items, flow, note)),
        ]
    })
}

impl Layout {
    fn value(&self) -> Value {
        match self {
            Self::Scalar(value, _) => value.clone(),
            Self::Map(entries, ..) => entries.iter().map(|(key, layout)| (key.clone(), layout.value())).collect(),
            Self::List(items, ..) => items.iter().map(Self::value).collect(),
        }
    }

    /// Writes the text after a key or dash whose line begins in a column.
    fn write(&self, out: &mut String, column: usize) {
        let pad = " ".repeat(column + 2);
        let note = if self.is_noted() { format!("{pad}# note: {column}\n") } else { String::new() };
        match self {
            Self::Scalar(Value::String(text), style) if text.ends_with('\n') => {
                if style % 2 == 0 {
                    out.push_str(&format!(" {}\n", escape_text(text)));
                } else {
                    out.push_str(" | # block\n");
                    for line in text.lines() {
                        out.push_str(&format!("{}{line}\n", if line.is_empty() { "" } else { &pad }));
                    }
                }
            }
            Self::Scalar(value, style) => {
                let text = match (value, style % 4) {
                    (Value::Null, 0) => String::new(),
                    (Value::String(text), 0) => format!(" {text} # aside"),
                    (Value::String(text), 1) => format!(" '{text}' # aside"),
                    (Value::String(text), 2) => format!("\n{pad}{text}"),
                    (value, 3) => format!(" # above\n{pad}{value} # beside"),
                    (value, _) => format!(" {value}"),
                };
                out.push_str(&format!("{text}\n"));
            }
            Self::Map(entries, false, _) if !entries.is_empty() => {
                out.push_str(&format!("\n{note}"));
                for (key, layout) in entries {
                    out.push_str(&format!("{pad}{}:", escape_text(key)));
                    layout.write(out, column + 2);
                }
            }
            Self::List(items, false, _) if !items.is_empty() => {
                out.push_str(&format!("\n{note}"));
                for layout in items {
                    out.push_str(&format!("{pad}-"));
                    layout.write(out, column + 2);
                }
            }
            other => out.push_str(&format!(" {}\n", format::inline(&other.value(), false))),
        }
    }

    fn is_noted(&self) -> bool {
        matches!(self, Self::Map(_, _, true) | Self::List(_, _, true))
    }
}

fn escape_text(text: &str) -> String {
    format::inline(&Value::from(text), false)
}

/// A values file: groups, with comments between them.
fn document() -> impl Strategy<Value = String> {
    (vec(("[a-e]", layout(), any::<bool>()), 0..4), any::<bool>(), any::<bool>()).prop_map(
        |(mut groups, crlf, ended)| {
            groups.sort_by(|(a, ..), (b, ..)| a.cmp(b));
            groups.dedup_by(|(a, ..), (b, ..)| a == b);
            let mut out = String::new();
            for (key, layout, note) in groups {
                if note {
                    out.push_str("\n# group\n");
                }
                out.push_str(&format!("{key}:"));
                layout.write(&mut out, 0);
            }
            let out = if ended { out } else { out.trim_end_matches('\n').to_owned() };
            if crlf { out.replace('\n', "\r\n") } else { out }
        },
    )
}

/// The keys of a value that may or may not exist. Each number chooses an existing key or a new one.
fn choose_keys(values: &Value, choices: &[u8]) -> Vec<String> {
    let mut keys = Vec::new();
    let mut at = Some(values);
    for choice in choices {
        let key = match at {
            Some(Value::Array(items)) => (*choice as usize % (items.len() + 1)).to_string(),
            Some(Value::Object(map)) if *choice as usize % (map.len() + 1) < map.len() => {
                map.keys().nth(*choice as usize % (map.len() + 1)).cloned().unwrap_or_default()
            }
            _ => format!("new{}", choice % 3),
        };
        at = at.and_then(|at| at.get(&key).or_else(|| at.get(key.parse::<usize>().ok()?)));
        keys.push(key);
    }
    keys
}

fn comment_lines(text: &str) -> Vec<&str> {
    text.lines().map(str::trim).filter(|line| line.starts_with("# ")).collect()
}

proptest! {
    #[test]
    fn only_the_edited_setting_changes(
        text in document(), choices in vec(any::<u8>(), 1..4), value in any_json(), is_set in any::<bool>(),
    ) {
        let old = read("", &text).unwrap();
        prop_assert!(old.findings().is_empty(), "{}", text);
        let old = old.into_values();
        let keys = choose_keys(&old, &choices);
        let path = change::path(&keys);
        let mut wanted = old.clone();
        let new = if is_set {
            change::set(&mut wanted, &keys, &value).unwrap();
            edit(&text, &path, Some(&value))
        } else {
            change::remove(&mut wanted, &keys);
            edit(&text, &path, None)
        };
        prop_assert!(new.is_ok(), "{:?} {:?}\n{}", path, new, text);
        let new = new.unwrap();
        prop_assert_eq!(read("", &new).unwrap().into_values(), wanted);
        let mut comments = comment_lines(&new).into_iter();
        for comment in comment_lines(&text) {
            prop_assert!(comments.any(|kept| kept == comment), "{} of\n{}\nbecame\n{}", path, text, new);
        }
    }

    #[test]
    fn removing_an_added_setting_restores_the_text(
        text in document(), choices in vec(any::<u8>(), 0..3), value in any_json(),
    ) {
        let old = read("", &text).unwrap().into_values();
        let mut keys = choose_keys(&old, &choices);
        keys.push("added".to_owned());
        // A scalar that the setting replaced, or an empty mapping, is not restored.
        let is_group = |value: Option<&Value>| value.is_none_or(|value| value.as_object().is_some_and(|map| !map.is_empty()));
        if !(1..keys.len()).all(|count| is_group(old.pointer(&change::path(&keys[..count])))) {
            return Ok(());
        }
        let path = change::path(&keys);
        let more = edit(&text, &path, Some(&value)).unwrap();
        prop_assert_eq!(edit(&more, &path, None).unwrap(), text);
    }

    #[test]
    fn editing_any_text_does_not_panic(text in syntax(), choices in vec(any::<u8>(), 0..4), value in any_json()) {
        if let Ok(old) = read("", &text) {
            let path = change::path(&choose_keys(old.values(), &choices));
            let _ = edit(&text, &path, Some(&value));
            let _ = edit(&text, &path, None);
            let _ = move_then("", &text, &path, "0", |_, _| ());
            let _ = copy_then("", &text, "/copy", (&text, &path), |_, _| ());
            let _ = copy_then("", &text, &path, ("a: [1]", "/a"), |_, _| ());
            let _ = nest(&text, &change::keys(&path), "a");
        }
    }

    #[test]
    fn moved_entries_keep_all_their_text(
        text in document(), choices in vec(any::<u8>(), 2..4), from in any::<usize>(),
    ) {
        let old = read("", &text).unwrap().into_values();
        let mut keys = choose_keys(&old, &choices);
        let to = keys.pop().unwrap_or_default();
        let Some(whole) = old.pointer(&change::path(&keys)) else { return Ok(()) };
        let (from, to) = match whole {
            Value::Array(items) if to != items.len().to_string() => ((from % items.len()).to_string(), to),
            Value::Object(map) if !map.is_empty() => (map.keys().nth(from % map.len()).cloned().unwrap(), "new".to_owned()),
            _ => return Ok(()),
        };
        keys.push(to.clone());
        let new = move_then("", &text, &change::path(&keys), &from, |text, _| text.to_owned()).unwrap();
        let back = change::path(&[&keys[..keys.len() - 1], std::slice::from_ref(&from)].concat());
        let same = move_then("", &new, &back, &to, |text, merged| (text.to_owned(), merged.values().clone())).unwrap();
        prop_assert_eq!(&same.1, &old, "{}\nbecame\n{}", text, new);
        let words = |text: &str| {
            let mut words: Vec<_> = text.split_whitespace().map(ToOwned::to_owned).collect();
            words.sort();
            words
        };
        prop_assert_eq!(words(&same.0), words(&text), "{}\nbecame\n{}", text, new);
    }

    #[test]
    fn any_key_of_a_document_can_be_nested(text in document(), choices in vec(any::<u8>(), 1..2)) {
        let keys = choose_keys(read("", &text).unwrap().values(), &choices);
        let nested = nest(&text, &keys, "below");
        prop_assert!(nested.is_ok(), "{:?} of\n{}", keys, text);
    }

    #[test]
    fn edit_then_passes_the_values_of_the_new_text(
        text in document(), choices in vec(any::<u8>(), 1..4), value in any_json(),
    ) {
        let path = change::path(&choose_keys(read("", &text).unwrap().values(), &choices));
        edit_then("values.yaml", &text, &path, Some(&value), |new, merged| {
            let read = file("values.yaml", new.as_bytes());
            prop_assert_eq!(new, &edit(&text, &path, Some(&value)).unwrap());
            prop_assert_eq!(merged.values(), read.values());
            prop_assert_eq!(merged.locate(&path), read.locate(&path));
            Ok(())
        }).unwrap()?;
    }
}

#[test]
fn entries_move_with_their_text() {
    let moved = |text: &str, path: &str, from: &str| {
        move_then("t", text, path, from, |text, _| text.to_owned()).map_err(|refusal| refusal.to_string())
    };
    let cases = [
        // Lists: to /l/1 from 0.
        (
            "l:\n  # one\n  - a: 1.0 # x\n    b: |\n      t\n\n  # two\n  - 12345678901234567890\n",
            "/l/1",
            "0",
            "l:\n  # two\n  - 12345678901234567890\n\n  # one\n  - a: 1.0 # x\n    b: |\n      t\n",
        ),
        ("l:\n- a\n  # of a\n- b", "/l/0", "1", "l:\n- b\n  # of a\n- a"),
        ("l: [a, {b: 'c'}, \"d\"] # e\n", "/l/0", "2", "l: [\"d\", a, {b: 'c'}] # e\n"),
        ("l:\r\n  - a # 1\r\n  - b\r\nm: 1\r\n", "/l/1", "0", "l:\r\n  - b\r\n  - a # 1\r\nm: 1\r\n"),
        // Names.
        ("m:\n  a: x # one\n  b: y\n", "/m/2024", "a", "m:\n  \"2024\": x # one\n  b: y\n"),
        ("m: {\"a\":1, \"b\" : [2]}\n", "/m/c", "a", "m: {\"c\":1, \"b\" : [2]}\n"),
        ("m: {\"a\":1, \"b\" : [2]}\n", "/m/c", "b", "m: {\"a\":1, \"c\" : [2]}\n"),
        ("m:\n  ? a\n  : x\n  b: y\n", "/m/c", "a", "m:\n  c: x\n  b: y\n"),
        ("m:\n  '': x\n  ? b\n  : y\n", "/m/a", "", "m:\n  a: x\n  ? b\n  : y\n"),
        ("\u{feff}m: { ä: 1 } # ü\n", "/m/ö", "ä", "\u{feff}m: { \"ö\": 1 } # ü\n"),
        // An entry of a merge key, which has no text here.
        ("x: &x { a: 1 }\nm: { <<: *x, b: 2 }\n", "/m/c", "a", "x: &x { a: 1 }\nm:\n  b: 2\n  c: 1\n"),
    ];
    for (text, path, from, expected) in cases {
        assert_eq!(moved(text, path, from).as_deref(), Ok(expected), "{text}");
    }
    assert_eq!(moved("m: {a: 1, b: 2}", "/m/b", "a").unwrap_err(), "m.b exists already");
    assert_eq!(moved("l: [1]", "/l/1", "0").unwrap_err(), "there is no entry to move to l[1]");
    assert_eq!(moved("l: [1]", "/k/1", "0").unwrap_err(), "there is no entry to move to k[1]");
}

#[test]
fn removed_text_takes_no_comments_with_it() {
    let text = "a:\n  - 1\n  - |\n    text\n  -\n    # stays\n    - 2\n";
    assert_eq!(edit(text, "/a", Some(&json!([1]))).unwrap(), "a:\n  - 1\n    # stays\n");
}
