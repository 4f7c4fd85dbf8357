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
  none: {}
  ingress: { enabled: true }
"#;
const SCHEMA: &str = r#"{ "additionalProperties": false, "properties": {
  "greeting": {}, "auth": {}, "empty": {}, "memory": {}, "lines": {}, "password": {}, "map": {}, "optional": {}, "none": {}, "ingress": {},
  "nothing": { "type": "null" },
  "list": { "items": { "additionalProperties": false, "properties": { "name": {}, "note": { "type": "null" } } } }
} }"#;

fn chart(data: &str) -> Workdir {
    let workdir = with_data(data);
    workdir.write("shop/templates/app-config.yaml.tera", "");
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
fn a_configuration_file_is_invalid() {
    check(&[
        [
            "a.yaml: |\n  auth: true\n  {{ custom.none | yaml(indent=4, lead=false) }}",
            "of the rendered a.yaml isn't valid YAML",
            "a.yaml: |\n  auth: true\n  {% if custom.none %}{{ custom.none | yaml(indent=4, lead=false) }}{% endif %}",
        ],
        [
            "b: c\na.json: |\n  {\"a\": 1,\n  {% if custom.empty %}\"b\": 2{% endif %} }",
            "app.yaml.tera:6:3: warning[invalid-manifest]: line 2 of the rendered a.json isn't valid JSON",
            "a.json: |\n  {\"a\": 1\n  {% if custom.empty %}, \"b\": 2{% endif %} }",
        ],
        [
            "a.yml: |\n  server:\n    b: [b, b]\n    {{ custom.lines | indent(width=2) }}",
            "line 4 of the rendered a.yml repeats the key `b`",
            "a.yml: |\n  b: { b: b }\n  server:\n    {{ custom.lines | indent(width=2) }}\n  ---\n  b: b",
        ],
        [r#"a.json: '{"a": "\ud83d\ude00", "a": 2}'"#, "repeats the key `a`", r#"a.json: '[{"a": 1}, {"a": 2}]'"#],
        [
            "a.yaml: |\n  a: |\n    {% raw %}{{ $labels.pod }}{% endraw %}\n  a: b",
            "repeats the key `a`",
            "a.yaml: |\n  a: |\n    b\n  <% if c %>\n  a: b",
        ],
        ["a.json: {{ custom.greeting }}", "invalid-file", "a.json: {{ custom.empty }}"],
        [
            "a.yaml: |\n  a: {% raw %}'{{ $labels.pod }}'{% endraw %}\n   b: c",
            "invalid-file",
            "a.yaml: |\n  {% raw %}{{ if .A }}\n  a: 1\n  {{ else }}\n  a: 2\n  {{ end }}{% endraw %}\nb.json: '{\"port\": ${PORT}}'",
        ],
    ]);
}

#[test]
fn an_invalid_file_is_found_in_base64_and_after_a_patch() {
    let workdir = chart("a.json: '{}'");
    let head =
        "apiVersion: v1\nkind: Secret\nmetadata: { name: a, namespace: {{ namespace }}, annotations: { b.json: c } }";
    workdir.write("shop/templates/app-b.yaml.tera", format!("{head}\ndata:\n  c.json: {{{{ '[1,]' | b64enc }}}}\n"));
    workdir.write("v.yaml", "patches: [{ kind: ConfigMap, name: web, merge: { data: { a.json: '{' } } }]");
    let run = workdir.run(&format!("{LINT} -f v.yaml"));
    let report = run.failure(1);
    assert!(report.contains("app-b.yaml.tera:5:3") && report.contains("a.json (templates/app.yaml)"), "{run}");
    assert_eq!(report.matches("warning[").count(), 2, "{run}");
}

#[test]
fn a_value_changes_a_text_that_the_template_parses() {
    check(&[
        [
            "b: {{ 'b' | fromYaml }}\na: {{ 'a: {{ it }}' | tpl(it=custom.password) | fromYaml | toJson }}",
            "app.yaml.tera:6:6: warning[invalid-manifest]: a variable in this text needs quotes or escapes",
            "a: {{ 'a: {{ it }}' | tpl(it=custom.password | toJson) | fromYaml | toJson }}",
        ],
        [
            "{% set read = 'a: {{ it }}' | tpl(it='1.10') | fromYaml %}a: '{{ read.a }}'",
            "so fromYaml reads something else",
            "{% set read = 'a: {{ database.url }}/{{ it }}' | tpl(it='1.10') | fromYaml %}a: {{ read.a }}",
        ],
        [
            "{% set text | str %}a: {{ custom.password }}{% endset %}a: {{ text | fromYaml | toJson }}",
            "needs quotes or escapes",
            "{% set text | str %}{{ custom.map | yaml(indent=0, lead=false) }}{% endset %}a: {{ text | fromYaml | toJson }}",
        ],
    ]);
}

#[test]
fn a_variable_of_a_loop_is_read_after_it() {
    let with_loop = |body: &str, after: &str| {
        format!("{{% set n = 0 %}}a: a{{% for it in custom.list %}}{body}{{% endfor %}}{after}")
    };
    for (body, after) in [
        ("{% if it.name %}{% set n = 1 %}{% endif %}", "{{ n }}"),
        ("{% set n = n + 1 %}{{ n }}", "{% if n %}b{% endif %}"),
        ("{% set m = 1 %}", "{% if m %}b{% endif %}"),
        ("{% set n = 1 %}", "{% set n = n + 1 %}"),
        ("{% for other in [1] %}{% set n = 1 %}{% endfor %}{{ n }}", ""),
    ] {
        let right = with_loop(&body.replace("set ", "set_global "), after);
        check(&[[&with_loop(body, after), "set_global", &right]]);
    }
    for (body, after) in [
        ("{% set n = it.name %}{{ n }}", "{{ n }}"),
        ("{% set m = 1 %}{{ m }}", "{% for m in [1] %}{{ m }}{% endfor %}{{ [m for m in [1]] | first }}"),
        ("{% set m = 1 %}{{ m }}", "{% for it in [1] %}{% set m = 2 %}{{ m }}{% endfor %}{% set m = 3 %}{{ m }}"),
        ("{% if it.name %}{% set m = 1 %}{% else %}{% set m = 2 %}{% endif %}{{ m }}", ""),
        ("{% else %}{% set n = 1 %}", "{{ n }}"),
    ] {
        chart(&with_loop(body, after)).run(LINT).success();
    }
    let workdir = chart("a: a{{ shared.n }}");
    workdir.write("shop/templates/_shared.tera", "{% set n = 0 %}{% for it in [1] %}{% set n = it %}{% endfor %}");
    assert!(workdir.run(LINT).failure(1).contains("_shared.tera:1:35"));
}

#[test]
fn a_variable_of_the_database_lacks_a_field() {
    let condition = |path: &str| format!("a: a{{% if {path} %}}b{{% endif %}}");
    for (wrong, warning, right) in [
        ("ingress.enabled", "did you mean custom.ingress.enabled?", "custom.ingress.enabled"),
        ("ingress.className", "did you mean ingress.class_name?", "ingress?.class_name"),
        ("ingress.annotations", "write custom.ingress.annotations", "ingress.hosts"),
        ("backup.enabled", "backup has scheduled", "backup.scheduled"),
        ("monitoring.enabled", "unknown-name", "monitoring.alerts"),
        ("gateway.enabled", "unknown-name", "gateway.http_route"),
        ("certificates.enabled", "certificates has no fields", "sets[0].meta and meta.ingress"),
    ] {
        check(&[[&condition(wrong), warning, &condition(right)]]);
    }
    chart("{% set ingress = custom.ingress %}a: a{{ ingress.enabled }}").run(LINT).success();
    let workdir = chart("a: b");
    workdir.write("shop/templates/app-b.yaml.tera", "{#- when: ingress.enabled -#}\n");
    assert!(workdir.run(LINT).failure(1).contains("did you mean custom.ingress.enabled?"));
}

#[test]
fn each_field_of_a_variable_that_can_be_null_is_known() {
    let workdir = chart(
        "a: '{% for name, value in __tera_context %}{% if value is map %}{% for key in value | keys %} {{ name }}.{{ key }} or\
         {% endfor %}{% endif %}{% endfor %}'",
    );
    let flags = "--set cdc.endpoint=http://a,backup.scheduled.schedule=@daily,membership.prune=true,networkPolicy.enabled=true \
                 --set 'ingress.hosts[0].host=a.example.com,serviceAccount.create=true,auth.openTo=all'";
    let run = workdir.run(&format!("rqchart template --chart shop {flags} --show-only templates/app.yaml"));
    let object: serde_json::Value = serde_yaml::from_str(run.stdout()).unwrap_or_else(|_| panic!("{run}"));
    let fields = object["data"]["a"].as_str().unwrap_or_else(|| panic!("{run}"));
    for name in ["cdc", "copier", "ingress", "network_policy", "pruner", "service_account"] {
        assert!(fields.contains(&format!(" {name}.")), "{name}: {run}");
    }
    let data = format!("a: a{{% if false %}}{{{{ {fields} 1 }}}}{{% endif %}}");
    chart(&data).run(&format!("{LINT} --set serviceAccount.create=false")).success();
}

#[test]
fn a_variable_in_a_value_never_passes_tpl() {
    let lint = |data: &str, text: &str| {
        let workdir = chart(data);
        workdir.write("v.json", serde_json::json!({ "custom": { "greeting": text, "lines": text } }).to_string());
        workdir.run("rqchart template --chart shop --strict -f v.json").success();
        workdir.run(&format!("{LINT} -f v.json"))
    };
    for (data, text) in [
        ("a: {{ custom.greeting }}", "{{ release }}.example.com"),
        ("a: {{ custom.greeting }}\nb: {{ custom.lines | tpl }}", "{{database.url}}"),
        ("a: {{ custom.greeting | toJson }}\nb: {{ custom.lines | tpl(domain=1) }}", "a.{{ domain }}"),
        ("a: {{ custom.greeting }}", "{{ $labels.pod }} in {{ namespace }}"),
    ] {
        let run = lint(data, text);
        let report = run.failure(1);
        assert!(report.contains("v.json:1:") && report.contains("custom.greeting: the variable"), "{data}: {run}");
        assert_eq!(report.matches("warning[").count(), 1, "{data}: {run}");
    }
    for (data, text) in [
        ("a: {{ custom.greeting | tpl }}\nb: {{ custom.greeting | sha256sum }}", "{{ release }}"),
        ("a: {{ custom.greeting | tpl }}", r#"{{ "{{ release }}" }}"#),
        ("a: a{% if custom.empty %}{{ custom.greeting }}{% endif %}", "{{ release }}"),
        ("a: {{ custom.greeting }}", "{{ $labels.pod }} {{ .Name }} {{ user.name }}"),
        ("a: {{ custom.greeting }}", "{{ namespace }}/{{ pod }}"),
        ("a: {{ custom.greeting }}", r#"{"legendFormat": "{{ release }}"}"#),
    ] {
        lint(data, text).success();
    }
}

#[test]
fn a_check_in_the_shared_template_never_runs() {
    let with_shared = |data: &str, shared: &str| {
        let workdir = chart(data);
        workdir.write("shop/templates/_shared.tera", shared);
        workdir.run("rqchart template --chart shop --strict").success();
        workdir.run(LINT)
    };
    let shared = "{% set a = 'a' %}\n{% if not custom.auth %}{{ throw(message='no') }}{% endif %}";
    assert!(with_shared("a: b", shared).failure(1).contains("_shared.tera:2:25"));
    with_shared("a: {{ shared.a }}", shared).success();
    with_shared("a: b{% include '_shared.tera' %}", shared).success();
    with_shared("a: b", "{% component stop() %}{{ throw(message='no') }}{% endcomponent %}").success();
}

#[test]
fn the_syntax_of_helm_is_never_told_to_use_raw() {
    for (data, expected) in [
        ("{% for key, value in custom.map %}a: {{ $value }}{% endfor %}", "write {{ value }}, without the $"),
        ("a: {{ $host.name | quote }}", "write {{ host.name }}, without the $. Helm's quote isn't needed"),
        ("{{- $name := custom.greeting }}", "{% set name = VALUE %}"),
        ("{{- range $key, $value := custom.map }}{{ end }}", "for key, value in"),
        ("a: {{- toYaml . | nindent 4 }}", "templates have no dot"),
        ("{% if custom.auth %}a: b{{ end }}", "{% endif %}"),
        ("a: {{ required \"set it\" .Values.a }}", "\"minLength\": 1"),
    ] {
        let run = chart(data).run(LINT);
        assert!(run.failure(2).contains(expected) && !run.failure(2).contains("raw"), "{data}: {run}");
    }
}

#[test]
fn an_error_of_tpl_names_the_value() {
    for (data, map, expected) in [
        (
            "a: {{ custom.map | tpl | toJson }}",
            "rules:\n      - summary: '{{ $a }}'",
            ["v.yaml:5:18:", "map.rules[0].summary"],
        ),
        ("a: {{ ('a' ~ custom.map.b) | tpl }}", "b: '{{ relase }}'", ["v.yaml:4:8:", "custom.map.b"]),
        ("a: {{ custom.map | tpl | toJson }}", "'{{ b': c", ["v.yaml:4:", "custom.map[\"{{ b\"]"]),
    ] {
        let workdir = chart(data);
        workdir.write("v.yaml", format!("custom:\n  greeting: '{{{{ $a }}}}'\n  map:\n    {map}\n"));
        let run = workdir.run("rqchart template --chart shop -f v.yaml");
        assert!(expected.iter().all(|part| run.failure(2).contains(part)), "{data}: {run}");
    }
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
        ("a: {% for it in [1] %}{% set n = 1 %}{% endfor %}{{ n }}", "{% set_global n = … %}"),
        ("a: '{{ $value | humanize }}'", "{% raw %}"),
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
