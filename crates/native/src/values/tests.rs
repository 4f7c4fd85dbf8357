//! Properties that hold for every input.

use proptest::collection::vec;
use proptest::prelude::*;
use rqchart_core::internal::diagnostic::pointer;
use serde_json::{Map, Value, json};

use super::set_file::set_file_paths;
use super::*;

fn file(text: &[u8]) -> Layer<'_> {
    Layer::File { name: "values.yaml", text }
}

#[test]
fn files_are_read_in_each_encoding_of_windows() {
    let text = "\u{feff}a: ä😀\r\nb: yes\r\n";
    let utf16 = |unit: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(unit).collect::<Vec<_>>();
    for bytes in [text.into(), utf16(u16::to_le_bytes), utf16(u16::to_be_bytes)] {
        for merged in [merge(&[file(&bytes)]), super::file("values.yaml", &bytes)] {
            assert_eq!(merged.values()["a"], "ä😀");
            let location = merged.findings()[0].location.clone().unwrap();
            assert_eq!((location.line, location.column, &*location.text), (2, 4, "b: yes"));
        }
    }
}

#[test]
fn set_file_converts_utf16_and_keeps_the_bytes_of_utf8() {
    let contents = [b"\xFF\xFEx\0".to_vec(), "\u{feff}x".into()];
    let merged = merge(&[Layer::SetFile { argument: "a=a,b=b", contents: &contents }]);
    assert_eq!(*merged.values(), json!({ "a": "x", "b": "\u{feff}x" }));
}

/// Text made of characters that are special in YAML or `--set`.
pub(super) fn syntax() -> impl Strategy<Value = String> {
    let pieces = [
        "a",
        "b",
        "1",
        "0",
        "yes",
        "~",
        " ",
        "  ",
        "\n",
        "\n  ",
        "\r\n",
        "\t",
        ":",
        ": ",
        "- ",
        "? ",
        "[",
        "]",
        "{",
        "}",
        ",",
        "=",
        ".",
        "\\",
        "\"",
        "'",
        "|\n",
        ">-\n",
        "&a ",
        "*a",
        "<<: ",
        "!!int ",
        "!x ",
        "#",
        " # ",
        "---\n",
        "...\n",
        "%YAML 1.2\n",
        "ä",
        "\u{feff}",
        "\u{2028}",
        "\0",
        "e",
        "-",
        "+",
        "_",
        "0x",
        "null",
        "[0]",
        "[2]",
    ];
    vec(proptest::sample::select(pieces.to_vec()), 0..24).prop_map(|pieces| pieces.concat())
}

/// JSON values of every type, with text that YAML can contain.
pub(super) fn any_json() -> impl Strategy<Value = Value> {
    let text = "[ -~äé😀]{0,8}";
    let leaf = prop_oneof![
        Just(Value::Null),
        any::<bool>().prop_map(Value::from),
        any::<i64>().prop_map(Value::from),
        (-1e9..1e9f64).prop_map(Value::from),
        text.prop_map(Value::from),
    ];
    leaf.prop_recursive(4, 24, 5, move |inner| {
        prop_oneof![
            vec(inner.clone(), 0..5).prop_map(Value::from),
            vec((text, inner), 0..5).prop_map(|entries| Value::Object(entries.into_iter().collect::<Map<_, _>>())),
        ]
    })
}

fn check(merged: &Merged<'_>) {
    assert!(merged.values().is_object());
    let mut pointers = vec![String::new()];
    collect_pointers(merged.values(), "", &mut pointers);
    for pointer in pointers {
        merged.locate(&pointer);
        merged.overridden(&pointer);
        assert!(pointer.is_empty() || merged.locate_key(&pointer).is_some(), "{pointer} has no location");
    }
    for location in merged.findings().iter().filter_map(|finding| finding.location.as_ref()) {
        assert!(location.line > 0 && location.length > 0 && location.text_start <= location.column, "{location:?}");
    }
}

fn collect_pointers(value: &Value, path: &str, pointers: &mut Vec<String>) {
    let children: Vec<(String, &Value)> = match value {
        Value::Object(map) => map.iter().map(|(key, value)| (pointer(path, key), value)).collect(),
        Value::Array(items) => {
            items.iter().enumerate().map(|(index, value)| (format!("{path}/{index}"), value)).collect()
        }
        _ => Vec::new(),
    };
    for (path, value) in children {
        collect_pointers(value, &path, pointers);
        pointers.push(path);
    }
}

proptest! {
    #[test]
    fn reading_any_bytes_does_not_panic(bytes in vec(any::<u8>(), 0..64)) {
        check(&merge(&[file(&bytes)]));
    }

    #[test]
    fn reading_any_text_does_not_panic(first in syntax(), second in syntax(), argument in syntax(), other in syntax()) {
        let contents: Vec<_> = set_file_paths(&argument).into_iter().map(String::into_bytes).collect();
        check(&merge(&[
            file(first.as_bytes()),
            file(second.as_bytes()),
            Layer::SetJson(&argument),
            Layer::Set(&argument),
            Layer::Set(&other),
            Layer::SetString(&other),
            Layer::SetFile { argument: &argument, contents: &contents },
            Layer::SetLiteral(&argument),
        ]));
    }

    #[test]
    fn json_is_read_as_itself(value in any_json()) {
        let object = json!({ "value": value });
        for text in [object.to_string(), serde_json::to_string_pretty(&object)?] {
            for layer in [file(text.as_bytes()), Layer::SetJson(&text)] {
                let merged = merge(&[layer]);
                prop_assert_eq!(merged.findings(), &[]);
                prop_assert_eq!(merged.values().to_string(), object.to_string());
                check(&merged);
            }
        }
    }

    #[test]
    fn repeating_a_layer_changes_nothing(value in any_json()) {
        let text = json!({ "value": value }).to_string();
        let once = merge(&[file(text.as_bytes())]);
        let twice = merge(&[file(text.as_bytes()), file(text.as_bytes())]);
        prop_assert_eq!(once.values(), twice.values());
        prop_assert_eq!(twice.findings(), &[]);
    }
}

#[test]
fn very_long_lines_are_read_and_their_excerpts_are_cut() {
    let long = "x".repeat(1_000_000);
    let texts = [format!("a: 1\nb: {long}\n"), format!("a: 1\nb: \"{long}\"\n"), format!("a: 1\nb: |\n  {long}\n")];
    for text in texts {
        let merged = merge(&[file(text.as_bytes())]);
        assert_eq!(merged.findings(), &[]);
        assert_eq!(merged.values()["b"].as_str().map(|text| text.trim_end().len()), Some(1_000_000));
        let location = merged.locate("/b").expect("every value has a location");
        assert!(location.text.chars().count() <= 200 && location.column < 5);
    }
}
