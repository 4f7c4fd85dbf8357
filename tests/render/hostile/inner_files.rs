//! Puts hostile texts into files of YAML and JSON inside a ConfigMap or Secret. The file has the text unchanged, or `lint` warns.

use std::collections::BTreeSet;
use std::sync::LazyLock;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use rqchart::{Chart, Operation, Rendered, Renderer};
use rqchart_tests::sample::{is_quick, sample};
use serde_json::{Value, json};

use super::readers::READERS;
use super::texts::{Kind, random, texts};

/// Ways to write `{"a": {"b": TEXT}, "z": 1}`, as an entry of a ConfigMap's data. These get no warning, unless YAML forbids a character.
const RIGHT_WAYS: &[&str] = &[
    "f.yaml: |\n  a:\n    b: {{ v | toJson }}\n  z: 1",
    "f.yaml: |\n  a: {{ m | yaml(indent=6) }}\n  z: 1",
    "f.yaml: {{ {'a': m, 'z': 1} | yaml(indent=0, lead=false) | str }}",
    "f.json: |\n  {\"a\": {\"b\": {{ v | toJson }} }, \"z\": 1}",
    "f.json: {{ {'a': m, 'z': 1} | toJson }}",
];

/// These are right for only some texts.
const RISKY_WAYS: &[&str] = &[
    "f.yaml: |\n  a:\n    b: {{ v }}\n  z: 1",
    "f.yaml: |\n  a:\n    b: \"{{ v }}\"\n  z: 1",
    "f.yaml: |\n  a:\n    b: '{{ v }}'\n  z: 1",
    "f.yaml: |\n  a: { b: {{ v }} }\n  z: 1",
    "f.yaml: |\n  a:\n    b: |-\n      {{ v }}\n  z: 1",
    "f.yaml: |\n  a:\n    b: |-\n      {{ v | indent(width=4) }}\n  z: 1",
    "f.yaml: |\n  a:\n    b: {{ v | yaml }}\n  z: 1",
    "f.yaml: |\n  a:\n    b: {{ v | yaml(indent=8) }}\n  z: 1",
    "f.yaml: |\n  a: {{ m | yaml(indent=4) }}\n  z: 1",
    "f.yaml: |\n  {% filter indent(width=4) %}{% include 'PART' %}{% endfilter %}",
    "{% set text | str %}a:\n  b: {{ v }}\nz: 1{% endset %}f.yaml: {{ text }}",
    "{% set text | str %}{% include 'PART' %}{% endset %}f.yaml: {{ text }}",
    "{% set text | str %}a:\n  b: \"{{ v }}\"\nz: 1{% endset %}f.yaml: |\n  {{ text }}",
    "f.yaml: {{ 'a:\\n  b: ' ~ v ~ '\\nz: 1' }}",
    "f.yaml: {{ 'a:\\n  b: WORD\\nz: 1' | replace(from='WORD', to=v) }}",
    "f.yaml: {{ custom.file | tpl(v=v) }}",
    "f.json: |\n  {\"a\": {\"b\": \"{{ v }}\"}, \"z\": 1}",
    "{% set text | str %}{\"a\": {\"b\": \"{{ v }}\"}, \"z\": 1}{% endset %}f.json: {{ text }}",
    "f.yaml: {% filter b64enc %}{% include 'PART' %}{% endfilter %}",
];

const CERTIFICATE: &str = "-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----\n";

fn ways() -> impl Iterator<Item = (usize, &'static str)> {
    RIGHT_WAYS.iter().chain(RISKY_WAYS).copied().enumerate()
}

static RENDERER: LazyLock<Renderer> = LazyLock::new(|| {
    let mut files = vec![
        ("Chart.yaml".to_owned(), "{ name: shop, version: 1.0.0, extends: rqlite }".to_owned()),
        ("custom.schema.json".to_owned(), "{}".to_owned()),
    ];
    for (at, way) in ways() {
        let kind = if way.contains("b64enc") { "Secret" } else { "ConfigMap" };
        // A captured text isn't a part of the manifest, so it isn't indented.
        let (captured, entry) = way.split_at(way.rfind("f.").unwrap());
        let template = format!(
            "{{% set v = custom.text %}}{{% set m = {{'b': v}} %}}{captured}
apiVersion: v1\nkind: {kind}\nmetadata: {{ name: way-{at}, namespace: {{{{ namespace }}}} }}\ndata:\n  {}\n",
            entry.replace('\n', "\n  ")
        );
        let part = format!("_way-{at}.tera");
        files.push((format!("templates/way-{at}.yaml.tera"), template.replace("PART", &part)));
        files.extend(way.contains("PART").then(|| (format!("templates/{part}"), "a:\n  b: {{ v }}\nz: 1".to_owned())));
    }
    Renderer::new(Chart::from_files(files).unwrap()).unwrap()
});

fn run(operation: Operation, text: &str) -> Rendered {
    let values = json!({ "custom": { "text": text, "file": "a:\n  b: {{ v }}\nz: 1" } });
    RENDERER.run(operation, &values, &crate::release("a", "b")).unwrap_or_else(|error| panic!("{text:?}: {error}"))
}

/// Whether each reader gets the text from a way's file. A text such as `80` may become the number that is written like it.
fn has_arrived(rendered: &Rendered, (at, way): (usize, &str), text: &str) -> bool {
    // The author of such a block wants no last line break.
    let text = if way.contains("|-") { text.trim_end_matches('\n') } else { text };
    let document = rendered.documents.iter().find(|it| it.template == format!("templates/way-{at}.yaml")).unwrap();
    let object: Value = serde_yaml::from_str(&document.text).unwrap();
    let (name, file) = object["data"].as_object().unwrap().iter().next().unwrap();
    let mut file = file.as_str().unwrap().to_owned();
    if object["kind"] == "Secret" {
        file = String::from_utf8(BASE64_STANDARD.decode(file).unwrap()).unwrap();
    }
    let same_in_json = text.parse::<Value>().ok().filter(|value| !value.is_string() && value.to_string().eq(text));
    let is_expected = |read: Option<Value>| {
        same_in_json.iter().chain([&text.into()]).any(|b| read == Some(json!({ "a": { "b": b }, "z": 1 })))
    };
    if name == "f.json" {
        is_expected(file.parse().ok())
    } else {
        READERS.iter().all(|(_, read)| is_expected(read(&file).ok()))
    }
}

/// For these characters, the warning about `toJson` in a file of YAML advises the filter `yaml`.
fn needs_escape_that_json_lacks(character: char) -> bool {
    matches!(character, '\u{7f}'..='\u{9f}' | '\u{2028}' | '\u{2029}' | '\u{feff}' | '\u{fffe}' | '\u{ffff}')
}

#[test]
fn a_file_has_the_text_unchanged_or_lint_warns() {
    let mut runner = TestRunner::deterministic();
    let generated = (0..runner.config().cases).map(|_| random().new_tree(&mut runner).unwrap().current());
    let all = texts(Kind::Field).iter().cloned().chain([CERTIFICATE.to_owned(), "word".to_owned()]).chain(generated);
    let mut failures = Vec::new();
    let mut ever_warned = BTreeSet::new();
    for text in sample(all) {
        let linted = run(Operation::Lint, &text);
        for (at, way) in ways() {
            let mut sources = linted.findings.iter().filter_map(|finding| finding.location.as_ref());
            let is_warned = sources.any(|location| location.source.contains(&format!("way-{at}.")));
            let must_be_quiet = if text.contains(needs_escape_that_json_lacks) {
                way.contains("{{ v | yaml }}") || at < RIGHT_WAYS.len() && !way.contains("b: {{ v | toJson }}")
            } else {
                at < RIGHT_WAYS.len() || text == "word" && !way.contains("yaml(indent=4)")
            };
            ever_warned.extend(is_warned.then_some(at));
            if is_warned && must_be_quiet {
                failures.push(format!("a false warning for {text:?} in {way:?}"));
            } else if !is_warned && !has_arrived(&linted, (at, way), &text) {
                failures.push(format!("no warning for {text:?} in {way:?}"));
            }
        }
    }
    assert!(failures.is_empty(), "{}", failures.join("\n"));
    assert!(
        ever_warned.len() >= RISKY_WAYS.len() - 1 || is_quick(),
        "the texts aren't hostile enough: {ever_warned:?}"
    );
}
