//! Templates that render, but not what their author means. Each gets a warning of `lint`, and what its hint says gets none.

use crate::expressions::with_data;
use crate::workdir::Workdir;

const LINT: &str = "rqchart lint --chart shop --strict";
const VALUES: &str = r#"custom:
  greeting: a
  auth: true
  empty: ""
  memory: 1024
  lines: "a: 1\nb: 2\n"
  password: "abc #1"
  map: { a: { b: c } }
  list: [{ name: a, note: null }]
  nothing: null
"#;
const SCHEMA: &str = r#"{ "additionalProperties": false, "properties": {
  "greeting": {}, "auth": {}, "empty": {}, "memory": {}, "lines": {}, "password": {}, "map": {}, "optional": {}, "nothing": { "type": "null" },
  "list": { "items": { "additionalProperties": false, "properties": { "name": {}, "note": { "type": "null" } } } }
} }"#;

fn chart(data: &str) -> Workdir {
    let workdir = with_data(data);
    workdir.write("shop/values.yaml", VALUES);
    workdir.write("shop/custom.schema.json", SCHEMA);
    workdir
}

/// Each case is a wrong template, a part of its warning, and the corrected template.
#[track_caller]
fn check(cases: &[[&str; 3]]) {
    for [wrong, warning, right] in cases {
        let workdir = chart(wrong);
        let run = workdir.run(LINT);
        assert!(run.failure(1).contains(warning), "{wrong}: {run}");
        assert_eq!(run.failure(1).matches("warning[").count(), 1, "{wrong}: {run}");
        workdir.run("rqchart template --chart shop --strict").success();
        chart(right).run(LINT).success();
    }
}

#[test]
fn a_value_changes_a_configuration_file() {
    check(&[
        [
            "a.yaml: |\n  server:\n    {{ custom.lines }}",
            "write {{ VALUE | indent(width=2) }}",
            "a.yaml: |\n  server:\n    {{ custom.lines | indent(width=2) }}",
        ],
        ["a.yaml: |\n  key: |\n    {{ custom.lines }}", "toJson", "a.yaml: |\n  key: {{ custom.lines | toJson }}"],
        [
            "{% set text | str %}a: {{ custom.password }}{% endset %}a.yml: {{ text }}",
            "needs quotes or escapes",
            "{% set text | str %}a: {{ custom.password | toJson }}{% endset %}a.yml: {{ text }}",
        ],
        [
            "a.yaml: |\n  a:\n    b: {{ custom.map | yaml(indent=6) }}",
            "the filter `yaml` indents these entries",
            "a.yaml: |\n  a:\n    b: {{ custom.map | yaml(indent=8) }}",
        ],
        ["a.yaml: {{ 'a: ' ~ custom.password }}", "value-in-file", "a.yaml: {{ 'a: ' ~ custom.password | toJson }}"],
    ]);
}

#[test]
fn a_name_can_never_be_defined() {
    check(&[
        [
            "a: a{% if custom.atuh %}b{% endif %}",
            "did you mean custom.auth?",
            "a: a{% if custom.optional %}b{% endif %}",
        ],
        [
            "a: a{% if auth %}b{% endif %}",
            "did you mean custom.auth?",
            "{% set auth = 1 %}a: a{% if auth %}b{% endif %}",
        ],
        [
            "a: a{% if false %}{{ database.hots }}{% endif %}",
            "did you mean database.host?",
            "a: a{{ custom.map.any or '' }}",
        ],
        ["a: {{ custom.memroy | default(value='a') }}", "did you mean custom.memory?", "a: a{{ ingress or '' }}"],
        [
            "a: a{% for it in custom.list %}{% if it.nmae %}b{% endif %}{% endfor %}",
            "did you mean it.name?",
            "a: a{% for it in custom.list %}{% if it.name and loop.first %}b{% endif %}{% endfor %}",
        ],
    ]);
}

#[test]
fn a_line_means_something_else_in_helm() {
    check(&[
        ["storageClassName: {{ custom.empty }}", "turns provisioning off", "storageClassName: \"{{ custom.empty }}\""],
        ["image: shop:{{ custom.empty }}", "the image's tag is empty", "image: shop:{{ custom.empty or 1 }}"],
        ["a: -Xmx{{ custom.memory / 2 }}m", "divide with //", "a: -Xmx{{ custom.memory // 2 }}m"],
        ["{% set half = custom.memory / 2 %}a: {{ half ~ 'm' }}", "512.0", "a: {{ (custom.memory / 2) | int ~ 'm' }}"],
        [
            "a: a{% for it in custom.password %}b{% endfor %}",
            "for each of its characters",
            "a: a{% for it in custom.password | split(pat=',') %}b{% endfor %}",
        ],
        ["a: '{{ custom.nothing | default(value=1) }}'", "keeps null", "a: '{{ custom.nothing or 1 }}'"],
        [
            "a: |-\n  {{ custom.lines }}",
            "keeps its last line break",
            "a: |-\n  {{ custom.lines | trim_end(pat=\"\\n\") }}",
        ],
        ["a: |\n  n=${#A[@]}\n  {# b #}", "{% raw %}", "a: |\n  {% raw %}n=${#A[@]}{% endraw %}\n  {# b #}"],
    ]);
}

#[test]
fn an_error_says_what_to_write() {
    for (data, expected) in [
        ("a: '{{ $labels.instance }} is down'", "{% raw %}"),
        ("a: '{{instance}}'", "{% raw %}"),
        ("a: |\n  n=${#A[@]}", "{% raw %}"),
        ("a: {% include '_name.tera' %}-config", "_name.tera ends with a line break"),
        ("a: {{ div .Values.memory 2 }}", "the operator //"),
        ("a: {{ tpl .Values.greeting . }}", "the filter tpl"),
    ] {
        let workdir = chart(data);
        workdir.write("shop/templates/_name.tera", "{{ release }}-web\n");
        let run = workdir.run(LINT);
        assert!(run.code != 0 && run.to_string().contains(expected), "{data}: {run}");
    }
}

#[test]
fn a_missing_namespace_has_its_line() {
    let workdir = chart("a: b");
    workdir.write("shop/templates/app.yaml.tera", "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: a\n");
    let run = workdir.run(LINT);
    assert!(
        run.failure(1).contains("app.yaml.tera:3:1: ") && run.failure(1).contains("namespace: {{ namespace }}"),
        "{run}"
    );
}
