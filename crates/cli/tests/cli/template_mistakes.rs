//! The usual mistakes in a chart's own templates. Each has its place, and a hint that works.

use insta::assert_snapshot;

use crate::extending_charts::shop;

const FILE: &str = "templates/app.yaml.tera";
const HEAD: &str = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: app\n  namespace: {{ namespace | yaml }}\n";
const TEMPLATE: &str = "rqchart template --chart shop -s app.yaml";

fn session(files: &[(&str, &str)]) -> String {
    shop(files).session(&[&format!("{TEMPLATE} >/dev/null")])
}

#[test]
fn each_value_without_the_filter_is_named() {
    let text = format!(
        "{HEAD}data:\n  a: {{{{ release }}}}\n  {{%- if false %}}{{{{ release }}}}{{% endif %}}\n  b: \"{{{{ release }}}}-app\"\n  {{% include \"_c.tera\" %}}\n"
    );
    assert_snapshot!(session(&[(FILE, &text), ("templates/_c.tera", "c: {{ custom.greeting | upper }}")]), @"");
}

#[test]
fn the_syntax_of_helm_is_translated() {
    let text = format!("{HEAD}data:\n  a: {{{{ .Values.image.tag | quote }}}}\n  b: {{{{ .Release.Name }}}}\n");
    assert_snapshot!(session(&[(FILE, &text)]), @"");
}

#[test]
fn an_include_with_the_wrong_indentation_is_named() {
    let with = |lines: &str| format!("{HEAD}data:\n{lines}\n");
    let part = ("templates/_data.tera", "a: b\nc: d\n");
    let mistakes =
        ["  {% include \"_data.tera\" %}", "{% include \"_data.tera\" %}", "  {% include \"_data.tera\" %}\n  e: f"];
    assert_snapshot!(mistakes.map(|lines| session(&[(FILE, &with(lines)), part])).concat(), @"");
    let corrected = with("  {% filter indent(width=2) %}{% include \"_data.tera\" %}{% endfilter %}\n  e: f");
    let run = shop(&[(FILE, &corrected), part]).run(TEMPLATE);
    assert!(run.success().replace("\n\n", "\n").ends_with("data:\n  a: b\n  c: d\n  e: f\n"), "{run}");
}

#[test]
fn text_that_is_not_yaml_shows_the_rendered_lines_without_values() {
    let first = format!("{HEAD}---\n{{% for i in range(end=2) %}}\n# {{{{ i | yaml }}}}\n{{% endfor %}}\n");
    let text = format!("{first}{HEAD}data:\n  a: {{{{ custom.greeting | yaml }}}}\n   b: c\n  d: e\n");
    let in_include = format!("{HEAD}data:\n  a: b\n{{% include \"_c.tera\" %}}\n");
    let sessions =
        [session(&[(FILE, &text)]), session(&[(FILE, &in_include), ("templates/_c.tera", "   c: d\n")])].concat();
    assert!(!sessions.contains("hello"), "{sessions}");
    assert_snapshot!(sessions, @"");
}

#[test]
fn pods_are_compared_with_the_schema_of_kubernetes() {
    let text = "apiVersion: batch/v1
kind: Job
metadata:
  name: app
  namespace: {{ namespace | yaml }}
  labels: {{ chart.labels | yaml(indent=4) }}
spec:
  template:
    spec:
      containers:
        - name: app
          image: app
          arg: [a]
          ports:
            - containerPort: {{ custom.greeting | yaml }}
      volumes:
        - { name: a, secret: { secretName: {{ custom.greeting | yaml }} } }
";
    assert_snapshot!(session(&[(FILE, text)]), @"");
}

#[test]
fn package_warns_of_a_chart_that_does_not_render() {
    let sessions =
        ["a: {{ release }}\n", "a: b\n"].map(|text| shop(&[(FILE, text)]).session(&["rqchart package --chart shop"]));
    assert_snapshot!(sessions.concat(), @"");
}
