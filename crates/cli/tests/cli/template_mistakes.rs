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
fn the_syntax_of_helm_is_translated() {
    let text = format!("{HEAD}data:\n  a: {{{{ .Values.image.tag | quote }}}}\n  b: {{{{ .Release.Name }}}}\n");
    assert_snapshot!(session(&[(FILE, &text)]), @r#"
    $ rqchart template --chart shop -s app.yaml >/dev/null
    ! error: a template of the chart cannot be rendered
    ! error: this is the syntax of Helm, but the templates are written for Tera
    !  --> app.yaml.tera:7:6
    !   |
    ! 7 |   a: {{ .Values.image.tag | quote }}
    !   |      ^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^^
    ! hint: write "{{ custom.image.tag }}". The chart's own values are below the key custom, and custom.schema.json describes them
    ! 
    ! error: this is the syntax of Helm, but the templates are written for Tera
    !  --> app.yaml.tera:8:6
    !   |
    ! 8 |   b: {{ .Release.Name }}
    !   |      ^^^^^^^^^^^^^^^^^^^
    ! hint: write {{ release }}
    exit 2
    "#);
}

#[test]
fn an_include_with_the_wrong_indentation_is_named() {
    let with = |lines: &str| format!("{HEAD}data:\n{lines}\n");
    let part = ("templates/_data.tera", "a: b\nc: d\n");
    let mistakes =
        ["  {% include \"_data.tera\" %}", "{% include \"_data.tera\" %}", "  {% include \"_data.tera\" %}\n  e: f"];
    assert_snapshot!(mistakes.map(|lines| session(&[(FILE, &with(lines)), part])).concat(), @r#"
    $ rqchart template --chart shop -s app.yaml >/dev/null
    ! the chart's templates/app.yaml.tera:7:3: warning[invalid-manifest]: the lines of _data.tera don't get the indentation of this place
    !  7 |   {% include "_data.tera" %}
    !    |   ^^^^^^^^^^^^^^^^^^^^^^^^^^
    !   hint: begin the lines of _data.tera in the first column, and write here, after 2 spaces: {% filter indent(width=2) %}{% include "_data.tera" %}{% endfilter %}
    !   rule: include-indent
    $ rqchart template --chart shop -s app.yaml >/dev/null
    ! the chart's templates/app.yaml.tera:7:1: warning[invalid-manifest]: the lines of _data.tera don't get the indentation of this place
    !  7 | {% include "_data.tera" %}
    !    | ^^^^^^^^^^^^^^^^^^^^^^^^^^
    !   hint: begin the lines of _data.tera in the first column, and write here, after 2 spaces: {% filter indent(width=2) %}{% include "_data.tera" %}{% endfilter %}
    !   rule: include-indent
    $ rqchart template --chart shop -s app.yaml >/dev/null
    ! the chart's templates/app.yaml.tera:7:3: error[invalid-manifest]: templates/app.yaml: line 10: mapping values are not allowed in this context
    !  7 |   {% include "_data.tera" %}
    !    |   ^^^^^^^^^^^^^^^^^^^^^^^^^^
    !   note: it renders these lines, with *** for values
    !      7 |   a: b
    !      8 | c: d
    !      9 |
    !   > 10 |   e: f
    !   hint: begin the lines of _data.tera in the first column, and write here, after 2 spaces: {% filter indent(width=2) %}{% include "_data.tera" %}{% endfilter %}
    exit 1
    "#);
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
    assert_snapshot!(sessions, @r#"
    $ rqchart template --chart shop -s app.yaml >/dev/null
    ! the chart's templates/app.yaml.tera:17:4: error[invalid-manifest]: templates/app.yaml: line 12: mapping values are not allowed in this context
    !  17 |    b: c
    !     |    ^^^^
    !   note: it renders these lines, with *** for values
    !      9 |   namespace: ***
    !     10 | data:
    !     11 |   a: ***
    !   > 12 |    b: c
    !     13 |   d: e
    !   hint: check the indentation of this line and the one before it. Text that begins with a sign such as *, or has `: `, needs quotes
    exit 1
    $ rqchart template --chart shop -s app.yaml >/dev/null
    ! the chart's templates/_c.tera:1:4: error[invalid-manifest]: templates/app.yaml: line 8: mapping values are not allowed in this context
    !  1 |    c: d
    !    |    ^^^^
    !   note: it renders these lines, with *** for values
    !      5 |   namespace: ***
    !      6 | data:
    !      7 |   a: b
    !   >  8 |    c: d
    !   hint: line 8 of app.yaml.tera includes this. If its indentation is wrong, begin the lines of _c.tera in the first column, and write there, after N spaces: {% filter indent(width=N) %}{% include "_c.tera" %}{% endfilter %}
    exit 1
    "#);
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
    assert_snapshot!(session(&[(FILE, text)]), @r#"
    $ rqchart template --chart shop -s app.yaml >/dev/null
    ! the chart's templates/app.yaml.tera:13:11: warning[kubernetes-field]: Job app: spec.template.spec.containers[0].arg: Kubernetes has no field "arg" here
    !  13 |           arg: [a]
    !     |           ^^^^^^^^
    !   hint: did you mean "args"?
    ! the chart's templates/app.yaml.tera:15:13: warning[kubernetes-field]: Job app: spec.template.spec.containers[0].ports[0].containerPort: expected a whole number, got the text "*****"
    !  15 |             - containerPort: {{ custom.greeting | yaml }}
    !     |             ^^^^^^^^^^^^^^^^
    "#);
}

#[test]
fn package_warns_of_a_chart_that_does_not_render() {
    let sessions =
        ["a: {{ relase }}\n", "a: b\n"].map(|text| shop(&[(FILE, text)]).session(&["rqchart package --chart shop"]));
    assert_snapshot!(sessions.concat(), @"
    $ rqchart package --chart shop
    ./shop-0.1.0.tgz
    ! warning: the chart is packed, but doesn't render: a template of the chart cannot be rendered
    ! error: `relase` is not defined
    !  --> app.yaml.tera:1:4
    !   |
    ! 1 | a: {{ relase }}
    !   |    ^^^^^^^^^^^^
    ! hint: did you mean release?
    $ rqchart package --chart shop
    ./shop-0.1.0.tgz
    ! warning: the chart is packed, but doesn't render with its own values:
    ! warning[invalid-manifest]: templates/app.yaml: apiVersion is missing
    ");
}
