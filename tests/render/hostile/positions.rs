//! Puts hostile texts into each position of a chart's own template, without the filter `yaml`.

use std::sync::LazyLock;

use proptest::prelude::*;
use proptest::strategy::ValueTree as _;
use proptest::test_runner::TestRunner;
use rqchart::{Chart, Operation, Renderer};
use rqchart_tests::sample::sample;
use rqchart_tests::skip::skip;
use serde_json::{Value, json};

use super::readers::{READERS, pyyaml};
use super::texts::{Kind, random, texts};

/// The YAML after a key, and its value as JSON. `@` is the text. `l` is a list with it, and `m` a mapping.
const POSITIONS: &[(&str, &str)] = &[
    ("{{ v }}", r#""@""#),
    ("{{ v }} # é {{ v }} {{ m }}", r#""@""#),
    ("{{ v }}\n      # a deep comment", r#""@""#),
    ("\n  {{ v }}", r#""@""#),
    ("a{{ v }}:{{ v }} é", r#""a@:@ é""#),
    ("{{ v }}\n  {{ v }}", r#""@ @""#),
    ("\"{{ v }}\" # \"é\" {{ v }}", r#""@""#),
    ("\"\\\"\\t{{ v }}\n  b\"", r#""\"\t@ b""#),
    ("'''{{ v }}''' # 'a'", r#""'@'""#),
    ("[&a {{ v }}, *a]", r#"["@", "@"]"#),
    ("\n- &b {{ m }}\n- *b\n- &c # a\n  |-\n  {{ v }}\n- *c", r#"[{"k@": "@"}, {"k@": "@"}, "@", "@"]"#),
    ("!!str {{ v }}", r#""@""#),
    ("|\n  a {{ v }};\n    {{ v }}", r#""a @;\n  @\n""#),
    ("|- # a | {{ v }}\n\n  {{ v }}", r#""\n@""#),
    ("|-\n      {{ v }}\n    # a comment", r#""@""#),
    ("|+\n  {{ v }}\n", r#""@\n\n""#),
    ("|2\n    # {{ v }}", r#""  # @\n""#),
    (">-\n  a\n  {{ v }}\n\n  b", r#""a @\nb""#),
    (
        "\n-\n- |\n  {{ v }}\n- |-\n  {{ v }}\n- - {{ v }}\n  - a: {{ v }}\n    b: c",
        r#"[null, "@\n", "@", ["@", {"a": "@", "b": "c"}]]"#,
    ),
    ("[ # é\n  {{ v }}, -a={{ v }}, \"{{ v }}\", {{ l }}, {{ m }}]", r#"["@", "-a=@", "@", ["@"], {"k@": "@"}]"#),
    ("&d { {{ v }}: {{ l }} }", r#"{"@": ["@"]}"#),
    (r#"{"{{ v }}":"{{ v }}"}"#, r#"{"@": "@"}"#),
    ("\n  {{ v }}: {{ v }}", r#"{"@": "@"}"#),
    ("\n  - a/{{ v }}: {{ l }}", r#"[{"a/@": ["@"]}]"#),
    ("\n  ? {{ v }}\n  : {{ m }}", r#"{"@": {"k@": "@"}}"#),
    ("{{ m }} # a", r#"{"k@": "@"}"#),
    ("{{ l }}\n        # a deep comment", r#"["@"]"#),
    ("\n  {{ m }} # a", r#"{"k@": "@"}"#),
    ("\n  - {{ m }}\n  - {{ l }}\n  - {{ [] }}", r#"[{"k@": "@"}, ["@"], []]"#),
    (r#"{{ {...m, "a": [v, 1, none]} }}"#, r#"{"k@": "@", "a": ["@", 1, null]}"#),
    ("[{{ v | yaml }}, {{ v }}]", r#"["@", "@"]"#),
    ("\n  {% filter trim | indent(width=2) %}{% include '_part.tera' %}{% endfilter %}", r#"{"a": "@", "b": ["@"]}"#),
    ("\n  {{ <pair v /> | indent(width=2) }}", r#"{"a": "@", "b": 1}"#),
    ("{{ <pair v={v} /> ~ '' }}", r#""a: @\nb: 1""#),
    ("{{ text }}", r#""a: @\nb: 1""#),
    ("\n  {{ text | indent(width=2) }}", r#"{"a": "@", "b": 1}"#),
    (
        r#"[{{ text == "a: " ~ v ~ "\nb: 1" }}, {{ text | length - v | length }}, {{ text[3:-5] }}]"#,
        r#"[true, 8, "@"]"#,
    ),
    ("{% filter str %}[{{ v }}]{% endfilter %}", r#""[@]""#),
    ("{% <both v> %}{{ v }}{% </both> %}", r#"["@", true]"#),
    ("{{ [fixed, v] | join(sep=': ') }}", r#""x: @""#),
    ("{{ fixed | replace(from='x', to=v) }}", r#""@""#),
    ("'{% raw %}endraw %} {{ v }}{% endraw %}{#} {{ v }} #}{{ v }}'", r#""endraw %} {{ v }}@""#),
];

const HEAD: &str = "{% component pair(v) %}a: {{ v }}\nb: 1{% endcomponent %}
{% component both(v) %}[{{ body }}, {{ body | sha256sum == v | sha256sum }}]{% endcomponent %}
{% set v = custom.text %}{% set l = [v] %}{% set m = custom.map %}
{% set text %}a: {{ v }}\nb: 1{% endset %}{% set fixed %}x{% endset %}
# {{ v }}
apiVersion: example.com/v1
kind: Positions
metadata: { name: a, namespace: {{ namespace }} }
";

/// Texts that look like rqchart's own markers, and texts for literal blocks.
const MORE_TEXTS: [&str; 6] =
    ["\u{fffe}0\u{ffff}", "\\ufffe1\\uffff", "rqchart-config-checksum", "é\n\t😀", "#a\n\t\n\u{a0}b\n", "a\n\n\n  b"];

static RENDERER: LazyLock<Renderer> = LazyLock::new(|| {
    let fields: Vec<_> = POSITIONS.iter().enumerate().map(|(at, (yaml, _))| format!("p{at}: {yaml}\n")).collect();
    let template = HEAD.to_owned() + &fields.concat();
    let files = [
        ("Chart.yaml", "{ name: shop, version: 1.0.0, extends: rqlite }"),
        ("custom.schema.json", "{}"),
        ("templates/_part.tera", "\na: {{ v }}\nb: {{ l }}\n"),
        ("templates/app.yaml.tera", &template),
    ];
    Renderer::new(Chart::from_files(files.map(|(path, text)| (path.to_owned(), text.to_owned()))).unwrap()).unwrap()
});

fn render(text: &str) -> String {
    let values = json!({ "custom": { "text": text, "map": { format!("k{text}"): text } } });
    let rendered = RENDERER.run(Operation::Render, &values, &crate::release("a", "b"));
    let mut rendered = rendered.unwrap_or_else(|error| panic!("{text:?}: {error}"));
    assert_eq!(rendered.findings, [], "{text:?}");
    rendered.documents.retain(|document| document.template == "templates/app.yaml");
    assert_eq!(rendered.documents.len(), 1, "{text:?}");
    rendered.documents.remove(0).text
}

fn assert_unchanged(text: &str, object: &Value, reader: &str) {
    let quoted = Value::from(text).to_string();
    assert_eq!(object.as_object().unwrap().len(), POSITIONS.len() + 3, "{reader}: {text:?}");
    for (at, (yaml, expected)) in POSITIONS.iter().enumerate() {
        let expected: Value = expected.replace('@', &quoted[1..quoted.len() - 1]).parse().unwrap();
        assert_eq!(object[format!("p{at}")], expected, "{reader}: {text:?} in {yaml:?}");
    }
}

/// Each text with its document. The random texts have a fixed seed.
static RENDERED: LazyLock<Vec<(String, String)>> = LazyLock::new(|| {
    let mut runner = TestRunner::deterministic();
    let generated = (0..runner.config().cases).map(|_| random().new_tree(&mut runner).unwrap().current());
    let all = texts(Kind::Field).iter().cloned().chain(MORE_TEXTS.map(str::to_owned)).chain(generated);
    sample(all).map(|text| (text.clone(), render(&text))).collect()
});

#[test]
fn readers_of_yaml_1_2_get_each_text_back() {
    for (text, document) in RENDERED.iter() {
        for (name, read) in READERS {
            assert_unchanged(text, &read(document).unwrap_or_else(|error| panic!("{name}: {error}\n{document}")), name);
        }
    }
}

#[test]
fn a_reader_of_yaml_1_1_gets_each_text_back() {
    let Some(objects) = pyyaml(&RENDERED.iter().map(|(_, document)| document).collect()) else {
        skip("PyYAML is not installed (pip install pyyaml)");
        return;
    };
    assert_eq!(objects.len(), RENDERED.len());
    for ((text, _), object) in RENDERED.iter().zip(&objects) {
        assert_unchanged(text, object, "PyYAML");
    }
}
