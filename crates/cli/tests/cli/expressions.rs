//! Expressions without the filter `yaml`: their output, their mistakes, and the warnings of `lint`.

use insta::assert_snapshot;

use crate::extending_charts::shop;
use crate::workdir::Workdir;

const VALUES: &str = r#"custom: { greeting: hello, host: a.example, port: 80, tag: "1.10", sql: "a\nb\n", map: { a: b }, prefix: null }"#;
const LINT: &str = "rqchart lint --chart shop";
const TEMPLATE: &str = "rqchart template --chart shop --strict -s app.yaml";

/// Returns a chart with a ConfigMap. Its data begins in line 5.
pub(crate) fn with_data(data: &str) -> Workdir {
    let head = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: web, namespace: {{ namespace }} }\ndata:\n";
    let template = format!("{head}  {}\n", data.replace('\n', "\n  "));
    shop(&[("custom.schema.json", "{}"), ("values.yaml", VALUES), ("templates/app.yaml.tera", &template)])
}

/// Returns the `data` of that ConfigMap, which must render without a finding.
#[track_caller]
pub(crate) fn rendered_data(workdir: &Workdir, flags: &str) -> serde_json::Value {
    let run = workdir.run(&format!("{TEMPLATE} {flags}"));
    serde_yaml::from_str::<serde_json::Value>(run.success()).expect("the output is YAML")["data"].take()
}

#[test]
fn the_output_keeps_the_layout_of_its_template() {
    let workdir = with_data(
        r#"image: {{ custom.host }}/shop:{{ custom.tag }} # for {{ release }}
port: "{{ custom.port }}"
{{ custom.host }}: {{ custom.sql }}
site.conf: | # a file
  server_name {{ custom.host }};
encoded: {% filter b64enc %}{{ custom.host }}{% endfilter %}
html: {{ "<" | escape }}"#,
    );
    assert_snapshot!(workdir.session(&[TEMPLATE, LINT]), @r#"
    $ rqchart template --chart shop --strict -s app.yaml
    ---
    # Source: shop/templates/app.yaml
    apiVersion: v1
    kind: ConfigMap
    metadata: { name: web, namespace: default }
    data:
      image: "a.example/shop:1.10" # for rqlite
      port: "80"
      a.example: |
        a
        b
      site.conf: | # a file
        server_name a.example;
      encoded: YS5leGFtcGxl
      html: "&lt;"
    $ rqchart lint --chart shop
    "#);
}

#[test]
fn all_values_that_cannot_be_written_are_named_at_once() {
    let data = "a: é{{ custom.hots }} {{ relase }} {{ port }}\nb: x{{ custom.map }}\nc: |\n  {{ custom.map }}\nd: &{{ release }} a";
    let others = ["a: b\n{{ custom.map }}", "a:\n  {{- custom.map }}\nb: c", "a: *.{{ custom.host }}"];
    assert_snapshot!([data].iter().chain(&others).map(|data| with_data(data).session(&[TEMPLATE])).collect::<String>(), @r#"
    $ rqchart template --chart shop --strict -s app.yaml
    ! error: a template of the chart cannot be rendered
    ! error: `custom.hots` is not defined
    !  --> app.yaml.tera:5:7
    !   |
    ! 5 |   a: é{{ custom.hots }} {{ relase }} {{ port }}
    !   |       ^^^^^^^^^^^^^^^^^
    ! hint: did you mean custom.host?
    ! 
    ! error: `relase` is not defined
    !  --> app.yaml.tera:5:25
    !   |
    ! 5 |   a: é{{ custom.hots }} {{ relase }} {{ port }}
    !   |                         ^^^^^^^^^^^^
    ! hint: did you mean release?
    ! 
    ! error: `port` is not defined
    !  --> app.yaml.tera:5:38
    !   |
    ! 5 |   a: é{{ custom.hots }} {{ relase }} {{ port }}
    !   |                                      ^^^^^^^^^^
    ! hint: did you mean custom.port?
    ! 
    ! error: a list or mapping can't be a part of a text or a key
    !  --> app.yaml.tera:6:7
    !   |
    ! 6 |   b: x{{ custom.map }}
    !   |       ^^^^^^^^^^^^^^^^
    ! hint: remove the quotes and the text around it, or add | toJson or | join(sep=",")
    ! 
    ! error: a list or mapping can't be a part of a text or a key
    !  --> app.yaml.tera:8:5
    !   |
    ! 8 |     {{ custom.map }}
    !   |     ^^^^^^^^^^^^^^^^
    ! hint: in a block, add | yaml(indent=4, lead=false) or | toJson. Otherwise, to join entries, write {{ {...a, ...b, "key": value} }} or {{ [...a, ...b, item] }} after the key
    ! 
    ! error: a value can't be a part of an anchor or an alias
    !  --> app.yaml.tera:9:7
    !   |
    ! 9 |   d: &{{ release }} a
    !   |       ^^^^^^^^^^^^^
    ! hint: if the & or * is text, put the whole text in quotes
    exit 2
    $ rqchart template --chart shop --strict -s app.yaml
    ! error: a template of the chart cannot be rendered
    ! error: a list or mapping must be the whole value of a key
    !  --> app.yaml.tera:6:3
    !   |
    ! 6 |   {{ custom.map }}
    !   |   ^^^^^^^^^^^^^^^^
    ! hint: write it after its key, as in `labels: {{ chart.labels }}`; to join entries, write {{ {...a, ...b, "key": value} }} or {{ [...a, ...b, item] }} after the key
    exit 2
    $ rqchart template --chart shop --strict -s app.yaml
    ! error: a template of the chart cannot be rendered
    ! error: a list or mapping can't be a part of a text or a key
    !  --> app.yaml.tera:6:5
    !   |
    ! 6 |     {{- custom.map }}
    !   |     ^^^^^^^^^^^^^^^^^
    ! hint: write {{ without the dash
    exit 2
    $ rqchart template --chart shop --strict -s app.yaml
    ! the chart's templates/app.yaml.tera:5:3: error[invalid-manifest]: templates/app.yaml: line 5: while parsing node, found unknown anchor
    !  5 |   a: *.{{ custom.host }}
    !    |   ^^^^^
    !   note: it renders these lines, with *** for values
    !     2 | kind: ConfigMap
    !     3 | metadata: { name: web, namespace: *** }
    !     4 | data:
    !   > 5 |   a: ***
    !   hint: check the indentation of this line and the one before it. Text that begins with a sign such as *, or has `: `, needs quotes
    exit 1
    "#);
}

#[test]
fn an_error_of_the_engine_has_the_authors_columns_and_no_value() {
    let workdir = with_data("a: é{{ release }}{% include '_a.tera' %}");
    let session = |text| {
        workdir.write("shop/templates/_a.tera", text);
        workdir.session(&[TEMPLATE])
    };
    let mistakes =
        ["{{ release }}é{{ (custom.host ~ 1) | upper | int }}", "{{ throw(message='hello, not ' ~ custom.host) }}"];
    assert_snapshot!(mistakes.map(session).concat(), @"
    $ rqchart template --chart shop --strict -s app.yaml
    ! error: a template of the chart cannot be rendered
    ! error: The string `***` cannot be converted to an int in base 10
    !  --> _a.tera:1:46
    !   |
    ! 1 | {{ release }}é{{ (custom.host ~ 1) | upper | int }}
    !   |                                              ^^^
    ! 
    ! note: called from app.yaml.tera:5:31
    !   |
    ! 5 |   a: é{{ release }}{% include '_a.tera' %}
    !   |                               ^^^^^^^^^
    exit 2
    $ rqchart template --chart shop --strict -s app.yaml
    ! error: a template of the chart cannot be rendered
    ! error: hello, not *********
    !  --> _a.tera:1:4
    !   |
    ! 1 | {{ throw(message='hello, not ' ~ custom.host) }}
    !   |    ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
    ! 
    ! note: called from app.yaml.tera:5:31
    !   |
    ! 5 |   a: é{{ release }}{% include '_a.tera' %}
    !   |                               ^^^^^^^^^
    exit 2
    ");
}

#[test]
fn a_finding_has_its_line_after_values_of_several_lines() {
    let workdir =
        with_data("a: {{ custom.sql }}\n{% filter indent(width=2) %}{% include '_a.tera' %}{% endfilter %}\ne: 5");
    workdir.write("shop/templates/_a.tera", "b: |\n  {{ custom.sql }}\nc: {{ custom.map }}\nd: a");
    let report = workdir.run(LINT).to_string();
    assert!(report.contains("_a.tera:3:1: ") && report.contains("app.yaml.tera:7:3: "), "{report}");
}

#[test]
fn lint_warns_of_text_that_its_author_does_not_expect() {
    for (data, expected) in [
        ("a: {{ ('https://' ~ custom.hots) | yaml }}", "5:23: warning[invalid-manifest]: `custom.hots` is not defined"),
        ("a: {{ custom.prot | str }}", "did you mean custom.port?"),
        ("{% set a = relase ~ '-web' %}a: {{ a }}", "did you mean release?"),
        ("a: {{ [custom.host, custom.tga] | join }}", "missing-value"),
        ("a: {{ (custom.prefix or custom.hots) ~ 'a' }}", "missing-value"),
        ("a: {{ custom.prefx ~ 'a' }}", "did you mean custom.prefix?"),
        ("a: x-{{ database.users_secret }}", "is null"),
        ("{% set prefix = custom.prefx %}a: {{ prefix ~ 'a' }}", "`prefix` is not defined"),
        ("a.yaml: |\n  a: {{ custom.tag }}", "value-in-file"),
        ("a.json: |\n  [{{ custom.host }}]", "value-in-file"),
        ("a: {{ 1 }}.{{ 10 }}", "joined-value"),
        ("a: {{- release }}", "without the dash"),
        ("a.properties: |\n  url: {{ database.url | yaml }}", "quotes-in-text"),
        ("a: |\n  {{ custom.map | toJson | yaml }}", "quotes-in-text"),
        ("a.sql: |\n  {{ custom.sql | yaml(indent=4) }}", "adds a line `|`"),
        ("a.yaml: |\n  url: http://{{ custom.tag | yaml }}", "quotes-in-text"),
        ("a.yaml: |\n  a: {{ release }}\n  b: {{ 'x # y' }}", "7:8: warning"),
        ("a.json: |\n  {\"a\": \"{{ custom.sql }}\"}", "value-in-file"),
    ] {
        let workdir = with_data(data);
        let run = workdir.run(&format!("{LINT} --strict"));
        assert!(run.failure(1).contains(expected), "{data}: {run}");
        workdir.run(TEMPLATE).success();
    }
}

#[test]
fn lint_accepts_optional_values_and_encoded_files() {
    let workdir = with_data(
        r#"a: {{ custom.prefix ~ custom.other | default(value="") ~ custom?.more ~ "a" }}
a.yaml: |
  a: {{ custom.tag | yaml }}
  b: {{ custom.map | yaml(indent=6) }}
  c: {{ custom.sql | toJson }}
  d: http://{{ custom.host }}:{{ custom.port }}
a.json: |
  {"a": "{{ custom.host }}", "b": {{ custom.map | toJson }}}
a.sh: |
  curl {{ database.url | yaml }}"#,
    );
    assert_eq!(workdir.run(&format!("{LINT} --strict")).code, 0, "{}", workdir.run(LINT));
}

#[test]
fn a_condition_with_an_expression_leads_to_if() {
    let workdir = with_data("a: b");
    for condition in ["custom.host and custom.port", "not custom.host"] {
        workdir.write("shop/templates/b.yaml.tera", format!("{{#- when: {condition} -#}}\n"));
        let run = workdir.run(LINT);
        assert!(run.to_string().contains(&format!("write {{% if {condition} %}}")), "{run}");
    }
}

#[test]
fn a_value_like_the_marker_of_the_checksum_stays_text() {
    let workdir = with_data("a: {{ custom.host }}\nb: {{ config_checksum() }}");
    let run = workdir.run(&format!("{TEMPLATE} --set custom.host=rqchart-config-checksum"));
    assert!(run.success().contains("a: rqchart-config-checksum\n  b: sha256-"), "{run}");
}

#[test]
fn values_count_for_the_limit_of_the_output() {
    let workdir = with_data(
        "a: {% set a = 'a\\na' | indent(width=1000) %}{% set a = a | replace(from=' ', to=a) %}{% for i in range(end=99) %}{{ a }}{% endfor %}",
    );
    assert!(workdir.run(TEMPLATE).failure(2).contains("larger than 64 MiB"));
}

/// Rewriting must not change or refuse what Tera accepts.
#[test]
fn all_forms_of_expressions_keep_their_meaning() {
    let deep = format!("{{{{ {}1{} }}}}", "(".repeat(39), ")".repeat(39));
    let forms = r#"{{--1}} {{ 1 < 2 }} {{ custom.port is not odd }} {{ [k ~ v for k, v in custom.map] | length }}
  {%- set m = {"in": [1, 2], "b": custom.nothing} %} {{ m.in[1:][0] }}{{ m.b }} {{ m?["c"] or 3 }} {{ "a" not in m }}
  {%- set body = [{"a": 4}] %} {{ body[0].a }} {% filter upper %}a{% endfilter %} {% set t | trim %} b {% endset %}{{ t }}"#;
    for (text, expected) in [(forms, "-1 true true 1 2 3 true 4 A b"), (&deep, "1")] {
        let workdir = with_data("a: b");
        let head = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a, namespace: a }";
        workdir.run("rm shop/templates/app-config.yaml.tera").success();
        workdir.write("shop/templates/app.yaml.tera", format!("{head}\ndata:\n  a: '{text}'"));
        let run = workdir.run(TEMPLATE);
        assert!(run.success().ends_with(&format!("a: '{expected}'\n")), "{run}");
    }
}

#[test]
fn a_mapping_can_be_a_whole_object() {
    let workdir = with_data("a: b");
    let template = "{{ {'apiVersion': 'v1', 'kind': 'Namespace', 'metadata': {'name': release}} }}\n# the end";
    workdir.write("shop/templates/app.yaml.tera", template);
    assert!(workdir.run(TEMPLATE).failure(2).contains("write `} }`"));
    workdir.write("shop/templates/app.yaml.tera", template.replacen("}}", "} }", 1));
    assert!(workdir.run(TEMPLATE).success().contains("\nkind: Namespace\nmetadata:\n  name: rqlite\n"));
}

#[test]
fn a_value_cannot_bring_its_own_indentation() {
    let run = with_data("a: |\n{{ custom.sql | indent(first=true) }}\nb: c").run(TEMPLATE);
    assert!(run.failure(1).contains("tera:6:3: ") && run.failure(1).contains("like the text of its block"), "{run}");
}
