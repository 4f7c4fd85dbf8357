//! Random changes to a JSON document.

use proptest::prelude::*;
use proptest::sample::Index;
use rqchart_core::internal::diagnostic;
use serde_json::{Value, json};

/// A change of one value in a document.
#[derive(Debug, Clone)]
pub(crate) struct Mutation {
    at: Index,
    change: Change,
}

#[derive(Debug, Clone)]
enum Change {
    Replace(Value),
    /// Replaces the value by a copy of another part of the document.
    Copy(Index),
    IntoList,
    IntoMap(String),
    AddKey(String),
    RemoveKey(Index),
    Append(char),
    Multiply(f64),
}

/// Generates a random change.
pub(crate) fn mutation() -> impl Strategy<Value = Mutation> {
    let unusual = prop::sample::select(vec![
        json!(null),
        json!(false),
        json!(0),
        json!(-1),
        json!(3.0),
        json!(0.5),
        json!(1e19),
        json!(u64::MAX),
        json!(""),
        json!("x"),
        json!("a: b"),
        json!([]),
        json!({}),
        json!([{}]),
    ]);
    let key = prop::sample::select(vec!["", "x", "name", "global", "example.com/team", "a~b"]).prop_map(str::to_owned);
    let change = prop_oneof![
        unusual.prop_map(Change::Replace),
        any::<Index>().prop_map(Change::Copy),
        Just(Change::IntoList),
        key.clone().prop_map(Change::IntoMap),
        key.prop_map(Change::AddKey),
        any::<Index>().prop_map(Change::RemoveKey),
        any::<char>().prop_map(Change::Append),
        prop::sample::select(vec![-1.0, 0.5, 1.0, 10.0, 1e30]).prop_map(Change::Multiply),
    ];
    (any::<Index>(), change).prop_map(|(at, change)| Mutation { at, change })
}

impl Mutation {
    /// Applies the change, if it is possible for the type of the value.
    pub(crate) fn apply(&self, document: &mut Value) {
        let pointers = pointers(document);
        let other = match &self.change {
            Change::Copy(from) => document.pointer(&pointers[from.index(pointers.len())]).cloned(),
            _ => None,
        };
        let value = document
            .pointer_mut(&pointers[self.at.index(pointers.len())])
            .expect("the pointer comes from this document");
        match (&self.change, &mut *value) {
            (Change::Replace(unusual), _) => *value = unusual.clone(),
            (Change::Copy(_), _) => *value = other.expect("the pointer comes from this document"),
            (Change::IntoList, _) => *value = json!([value.take()]),
            (Change::IntoMap(key), _) => *value = json!({ key: value.take() }),
            (Change::AddKey(key), Value::Object(map)) => _ = map.insert(key.clone(), json!("x")),
            (Change::RemoveKey(which), Value::Object(map)) if !map.is_empty() => {
                let key = map.keys().nth(which.index(map.len())).cloned().expect("the index is less than the length");
                map.shift_remove(&key);
            }
            (Change::Append(c), Value::String(text)) => text.push(*c),
            (Change::Multiply(factor), Value::Number(number)) => {
                *value = json!(number.as_f64().expect("a number can be converted to a float") * factor);
            }
            _ => {}
        }
    }
}

/// Returns the JSON pointers of all values in a document.
fn pointers(document: &Value) -> Vec<String> {
    fn walk(value: &Value, at: &str, pointers: &mut Vec<String>) {
        pointers.push(at.to_owned());
        match value {
            Value::Object(map) => {
                for (key, value) in map {
                    walk(value, &diagnostic::pointer(at, key), pointers);
                }
            }
            Value::Array(list) => {
                for (index, value) in list.iter().enumerate() {
                    walk(value, &format!("{at}/{index}"), pointers);
                }
            }
            _ => {}
        }
    }
    let mut found = Vec::new();
    walk(document, "", &mut found);
    found
}
