//! Checks the text of the templates: they write through the filter `yaml`, loop over lists and test booleans, and nothing else.
//!
//! In an `if`, Tera takes a missing path for false, so a misspelt path renders nothing without an error. So each path of each template must
//! exist in the context.

mod parse;
mod walk;

use rqchart::Chart;
use rqchart::internal::context;
use rqchart_core::{schema, topology::Topology};
use serde_json::{Value, json};

use crate::{golden, release};
use parse::{Part, Token, parts};
use walk::Walk;

/// Returns the parts of each template.
fn templates() -> Vec<(String, Vec<Part>)> {
    Chart::embedded().templates().map(|(name, text)| (name.to_owned(), parts(name, text))).collect()
}

/// Whether an interpolation is `path | … | yaml(…)`, or a component with no filter but `indent`.
fn is_safe(tokens: &[Token]) -> bool {
    let filters: Vec<_> = tokens.windows(2).filter(|pair| pair[0].is("|")).filter_map(|pair| pair[1].path()).collect();
    if tokens[0].is("<") {
        return filters.iter().all(|filter| *filter == "indent");
    }
    let operators = tokens.iter().filter_map(Token::sign).filter(|sign| !["|", "(", ")", "=", ","].contains(sign));
    tokens[0].path().is_some() && operators.count() == 0 && filters.last() == Some(&"yaml")
}

#[test]
fn every_interpolation_goes_through_the_filter_yaml() {
    let mut count = 0;
    for (name, parts) in templates() {
        for part in &parts {
            if let Part::Interpolation(tokens) = part {
                assert!(is_safe(tokens), "{name}: {tokens:?}");
                count += 1;
            }
        }
    }
    assert!(count > 90, "only {count} interpolations were found");
}

#[test]
fn an_interpolation_without_the_filter_is_an_error() {
    for unsafe_text in [
        "{{ a }}",
        "{{ a.b | safe }}",
        "{{ a | yaml | upper }}",
        "{{ a ~ b | yaml }}",
        "{{ 'x' | yaml }}",
        "{{ <c /> | safe }}",
    ] {
        let parts = parts("test", unsafe_text);
        let [Part::Interpolation(tokens)] = parts.as_slice() else { panic!("{unsafe_text}") };
        assert!(!is_safe(tokens), "{unsafe_text}");
    }
}

#[test]
fn templates_only_loop_and_test_booleans() {
    let known = ["when", "if", "else", "endif", "for", "endfor", "set"];
    for (name, parts) in templates() {
        for tokens in parts.iter().filter_map(Part::statement) {
            let word = tokens[0].path().unwrap_or_default();
            assert!(known.contains(&word), "{name}: {tokens:?}");
            let decides = ["if", "elif"].contains(&word) && tokens.iter().any(|token| token.sign().is_some());
            assert!(!decides, "{name} has an operator: {tokens:?}");
        }
    }
}

/// Returns a context in which everything is set. Several golden cases are merged, because some settings exclude each other.
fn full_context() -> Value {
    let affinity = json!({ "antiAffinity": { "host": "soft", "zone": "hard" } });
    let names = [
        "everything_is_set",
        "users_and_certificates",
        "a_pool_of_readers",
        "backup_to_gcs_and_scheduled",
        "backup_to_s3_and_restore",
    ];
    let values = names.map(|name| golden::case(name).values);
    let contexts = values.into_iter().chain([affinity]).map(|values| {
        let topology = Topology::from_values(schema::read(&values).unwrap(), &release("rqdb", "default"));
        let chart = Chart::embedded();
        serde_json::to_value(context::build(&topology, &chart)).unwrap()
    });
    contexts.reduce(|full, more| fill(full, &more)).unwrap()
}

/// Fills the empty parts of a value from another one.
fn fill(value: Value, from: &Value) -> Value {
    match value {
        Value::Object(map) if !map.is_empty() => {
            map.into_iter().map(|(key, value)| (key.clone(), fill(value, &from[&key]))).collect()
        }
        Value::Array(list) if !list.is_empty() => {
            list.into_iter().enumerate().map(|(index, value)| fill(value, &from[index])).collect()
        }
        empty if is_empty(&empty) => from.clone(),
        other => other,
    }
}

fn is_empty(value: &Value) -> bool {
    match value {
        Value::Object(map) => map.is_empty(),
        Value::Array(list) => list.is_empty(),
        other => other.is_null(),
    }
}

#[test]
fn each_path_in_a_template_exists() {
    let templates = templates();
    let walk = Walk::through(&templates, &full_context());
    assert_eq!(walk.missing, Vec::<String>::new());
    assert!(walk.read.len() > 120, "only {} paths were found", walk.read.len());
}

/// Parts of the context that no template needs. The first three are for templates that users add to their own chart. The fourth exists
/// because two pods share one type. Copies of the first release's chart read the last.
const UNREAD: [&str; 5] = ["/release", "/namespace", "/names", "/copier/selector", "/backup/scheduled/resources"];

#[test]
fn each_part_of_the_context_is_used() {
    fn unread(walk: &Walk<'_>, value: &Value, at: &str) -> Vec<String> {
        if walk.written.contains(at) || UNREAD.contains(&at) {
            return vec![];
        }
        let below = |key: &str, value: &Value| unread(walk, value, &format!("{at}/{key}"));
        let inside = match value {
            Value::Object(map) if !map.is_empty() => map.iter().flat_map(|(key, value)| below(key, value)).collect(),
            Value::Array(list) if !list.is_empty() => below("*", &list[0]),
            _ if walk.read.contains(at) => vec![],
            _ => return vec![at.to_owned()],
        };
        // If no part is used, report the whole.
        let is_entered = walk.read.iter().any(|read| read.strip_prefix(at).is_some_and(|rest| rest.starts_with('/')));
        if is_entered || inside.is_empty() { inside } else { vec![at.to_owned()] }
    }
    let templates = templates();
    let context = full_context();
    assert_eq!(unread(&Walk::through(&templates, &context), &context, ""), Vec::<String>::new());
}

#[test]
fn a_misspelt_path_is_found_anywhere() {
    let context = json!({ "a": { "b": [{ "c": 1 }] }, "d": { "e": "x" } });
    let component =
        "{% component k(p: map) %}{{ p.e | yaml }}{% if p.f %}{% endif %}{% if d %}{% endif %}{% endcomponent k %}";
    let text = "{#- when: a.v -#}{% if a.x %}{% elif not a.y %}{% endif %}{% for v in a.b %}{{ v.c | yaml }}{{ v.z | yaml }}{% endfor %}\
        {{ v | yaml }}{% for w in a.w %}{% endfor %}{% set s = d %}{{ s.e | yaml }}{{ s.u | yaml }}{{ <k p={d} /> }}{{ <k p={d.t} /> }}";
    let templates = [("_k", component), ("t", text)].map(|(name, text)| (name.to_owned(), parts(name, text)));
    let walk = Walk::through(&templates, &context);
    let expected =
        ["t: a.v", "t: a.x", "t: a.y", "t: v.z", "t: v", "t: a.w", "t: s.u", "t: k: p.f", "t: k: d", "t: d.t"];
    assert_eq!(walk.missing[..10], expected);
}

#[test]
fn the_full_context_has_no_empty_part() {
    fn empty(value: &Value, at: &str) -> Vec<String> {
        match value {
            _ if is_empty(value) => vec![at.to_owned()],
            Value::Object(map) => map.iter().flat_map(|(key, value)| empty(value, &format!("{at}.{key}"))).collect(),
            Value::Array(list) => list.iter().take(1).flat_map(|value| empty(value, &format!("{at}[0]"))).collect(),
            _ => vec![],
        }
    }
    // `emptyDir: {}` is a user's field, not a part of the context.
    let empty: Vec<_> = empty(&full_context(), "").into_iter().filter(|at| !at.ends_with(".emptyDir")).collect();
    assert_eq!(empty, Vec::<String>::new());
}
