//! Edited charts with mistakes.

use std::fs;

use insta::assert_snapshot;

use crate::sample::sample;
use crate::workdir::Workdir;

const TEMPLATE: &str = "rqchart template rqdb --chart chart";
const ACCOUNT: &str = "chart/templates/serviceaccount.yaml.tera";

/// Creates a copy of the chart and writes files into it.
fn edited(files: &[(&str, &str)]) -> Workdir {
    let workdir = Workdir::new();
    workdir.run("rqchart create chart").success();
    for (path, text) in files {
        workdir.write(path, text);
    }
    workdir
}

/// Returns the errors about an edited chart.
fn errors(code: i32, files: &[(&str, &str)]) -> String {
    let workdir = edited(files);
    let run = workdir.run(TEMPLATE);
    run.failure(code).to_owned()
}

#[test]
fn template_errors_name_file_and_line() {
    let mistakes = [
        "a: {{ replicas\n",
        "{% if true %}\na: b\n",
        "a: b\nc: {{ names.fulname | yaml }}\n",
        "a: {{ release_name }}\n",
        "a: {{ namespace | safe }}\n",
        "a: {{ names | yaml }}\n",
        "a: {{ namespace | nonsense }}\n",
        "{% include \"missing.tera\" %}\n",
        "{{ 1 / 0 }}\n",
    ];
    let said: Vec<_> = mistakes.iter().map(|text| errors(2, &[(ACCOUNT, text)])).collect();
    assert_snapshot!(said.join("\n"), @r#"
    error: a template of the chart cannot be rendered
    error: Unexpected end of input
     --> serviceaccount.yaml.tera:1:15
      |
    1 | a: {{ replicas
      |               ^

    error: a template of the chart cannot be rendered
    error: Unexpected end of input
     --> serviceaccount.yaml.tera:3:1
      |
    3 | 
      | ^

    error: a template of the chart cannot be rendered
    error: undefined value
     --> serviceaccount.yaml.tera:2:23
      |
    2 | c: {{ names.fulname | yaml }}
      |                       ^^^^

    error: a template of the chart cannot be rendered
    error: `release_name` is not defined
     --> serviceaccount.yaml.tera:1:4
      |
    1 | a: {{ release_name }}
      |    ^^^^^^^^^^^^^^^^^^
    hint: did you mean release?

    error: a template of the chart cannot be rendered
    error: `safe` would write the value unescaped: remove this filter
     --> serviceaccount.yaml.tera:1:19
      |
    1 | a: {{ namespace | safe }}
      |                   ^^^^

    error: a template of the chart cannot be rendered
    error: a map or list needs an indentation: remove this filter, or write yaml(indent=…)
     --> serviceaccount.yaml.tera:1:15
      |
    1 | a: {{ names | yaml }}
      |               ^^^^

    error: a template of the chart cannot be rendered
    error: Unknown filter `nonsense`
     --> serviceaccount.yaml.tera:1:19
      |
    1 | a: {{ namespace | nonsense }}
      |                   ^^^^^^^^
    hint: https://github.com/rqchart/rqchart/blob/main/docs/charts.md#filters-and-functions lists all

    error: a template of the chart cannot be rendered
    error: Unknown template `missing.tera`
     --> serviceaccount.yaml.tera:1:12
      |
    1 | {% include "missing.tera" %}
      |            ^^^^^^^^^^^^^^

    error: a template of the chart cannot be rendered
    error: Cannot divide by 0
     --> serviceaccount.yaml.tera:1:8
      |
    1 | {{ 1 / 0 }}
      |        ^
    "#);
}

#[test]
fn templates_that_include_each_other_are_refused() {
    let files = [
        (ACCOUNT, "{% include \"_a.tera\" %}\n"),
        ("chart/templates/_a.tera", "{% include \"_b.tera\" %}\n"),
        ("chart/templates/_b.tera", "{% include \"_a.tera\" %}\n"),
    ];
    assert_snapshot!(errors(2, &files), @r#"
    error: a template of the chart cannot be rendered
    Circular include detected for template '_a.tera'. Include chain: `["_a.tera", "_b.tera", "_a.tera"]`
    "#);
}

#[test]
fn documents_that_are_not_objects_are_findings() {
    let object = "apiVersion: v1\nkind: ServiceAccount\nmetadata: {name: rqdb, namespace: default}\n";
    let documents = [
        "a: [\n".to_owned(),
        "- a\n".to_owned(),
        format!("{object}kind: Secret\n"),
        object.replace("v1", "1"),
        object.replace(", namespace: default", ""),
        format!("{object}---\n{object}"),
        format!("{object}--- # another\n{object}"),
        format!("{object}--- !!map\n{object}"),
    ];
    let said: Vec<_> = documents.iter().map(|text| errors(1, &[(ACCOUNT, text)])).collect();
    assert_snapshot!(said.join("\n"), @"
    the chart's templates/serviceaccount.yaml.tera:1:1: error[invalid-manifest]: templates/serviceaccount.yaml: line 2: while parsing a node, did not find expected node content
     1 | a: [
       | ^^^^
      note: it renders these lines, with *** for values
      > 1 | a: [
      hint: check the indentation of this line and the one before it. Text that begins with a sign such as *, or has `: `, needs quotes

    the chart's templates/serviceaccount.yaml.tera:1:1: error[invalid-manifest]: templates/serviceaccount.yaml: line 1: the file holds a list, not a mapping
     1 | - a
       | ^^^
      note: it renders these lines, with *** for values
      > 1 | - a
      hint: write a Kubernetes object, with apiVersion, kind and metadata

    the chart's templates/serviceaccount.yaml.tera:4:1: error[invalid-manifest]: templates/serviceaccount.yaml: line 4: `kind` is set already in line 2
     4 | kind: Secret
       | ^^^^^^^^^^^^
      note: it renders these lines, with *** for values
        1 | apiVersion: v1
        2 | kind: ServiceAccount
        3 | metadata: {name: rqdb, namespace: default}
      > 4 | kind: Secret
      hint: remove one of them

    error[invalid-manifest]: templates/serviceaccount.yaml: apiVersion must be a string

    the chart's templates/serviceaccount.yaml.tera:3:1: error[invalid-manifest]: ServiceAccount rqdb: metadata.namespace is missing (templates/serviceaccount.yaml)
     3 | metadata: {name: rqdb}
       | ^^^^^^^^^^^^^^^^^^^^^^
      hint: add `namespace: {{ namespace }}` to the metadata

    error[duplicate-object]: ServiceAccount rqdb: is rendered twice (templates/serviceaccount.yaml)

    error[duplicate-object]: ServiceAccount rqdb: is rendered twice (templates/serviceaccount.yaml)

    the chart's templates/serviceaccount.yaml.tera:4:1: error[invalid-manifest]: templates/serviceaccount.yaml: line 4: another document begins here
     4 | --- !!map
       | ^^^^^^^^^
      note: it renders these lines, with *** for values
        1 | apiVersion: v1
        2 | kind: ServiceAccount
        3 | metadata: {name: rqdb, namespace: default}
      > 4 | --- !!map
        5 | apiVersion: v1
        6 | kind: ServiceAccount
        7 | metadata: {name: rqdb, namespace: default}
      hint: write `---` on a line of its own between documents
    ");
}

#[test]
fn an_invalid_chart_yaml_is_named() {
    let said = ["", "name: [", "name: a\nversion: b\n"]
        .map(|text| edited(&[("chart/Chart.yaml", text)]).session(&[TEMPLATE, "rqchart package --chart chart"]));
    assert_snapshot!(said.join("\n"), @"
    $ rqchart template rqdb --chart chart
    ! error: chart is not a chart: Chart.yaml: missing field `name`
    exit 2
    $ rqchart package --chart chart
    ! error: chart is not a chart: Chart.yaml: missing field `name`
    exit 2

    $ rqchart template rqdb --chart chart
    ! error: chart is not a chart: Chart.yaml: name: invalid type: sequence, expected a string at line 1 column 7
    exit 2
    $ rqchart package --chart chart
    ! error: chart is not a chart: Chart.yaml: name: invalid type: sequence, expected a string at line 1 column 7
    exit 2

    $ rqchart template rqdb --chart chart
    ! error: chart is not a chart: Chart.yaml: missing field `appVersion`
    exit 2
    $ rqchart package --chart chart
    ! error: chart is not a chart: Chart.yaml: missing field `appVersion`
    exit 2
    ");
}

#[test]
fn a_chart_without_its_files_is_refused() {
    let workdir = edited(&[]);
    assert_snapshot!(workdir.session(&[
        "rm -r chart/templates && rqchart template rqdb --chart chart",
        "rm chart/Chart.yaml && rqchart template rqdb --chart chart",
    ]), @"
    $ rm -r chart/templates && rqchart template rqdb --chart chart
    ! error: chart is not a chart: templates: the folder has no templates
    exit 2
    $ rm chart/Chart.yaml && rqchart template rqdb --chart chart
    ! error: chart is not a chart: Chart.yaml: the file is missing
    exit 2
    ");
}

#[test]
fn a_chart_name_cannot_escape_the_output_folder() {
    for (name, version) in [("../up", "1.0.0"), ("/up", "1.0.0"), ("", "1.0.0"), (".", "1.0.0"), ("a", "/../../up")] {
        let workdir =
            edited(&[("chart/Chart.yaml", &format!("name: {name:?}\nversion: {version:?}\nappVersion: '1'\n"))]);
        let before = workdir.listing(".");
        for command in ["template --output-dir out", "package -d out"] {
            let run = workdir.run(&format!("rqchart {command} --chart chart"));
            assert!(run.failure(2).starts_with("error: chart is not a chart: Chart.yaml: "), "{run}");
        }
        assert_eq!(workdir.listing("."), before);
    }
}

#[test]
fn a_file_that_is_not_text_is_named() {
    let workdir = edited(&[]);
    fs::write(workdir.path(ACCOUNT), b"a: \xff\n").unwrap();
    assert_snapshot!(workdir.session(&[TEMPLATE]), @"
    $ rqchart template rqdb --chart chart
    ! error: chart/templates/serviceaccount.yaml.tera is not UTF-8 text
    exit 2
    ");
}

#[test]
fn files_that_do_not_belong_to_a_chart_are_ignored() {
    let workdir = edited(&[("chart/templates/notes.txt", "{{"), ("chart/mine/a.tera", "{{")]);
    workdir.run("ln -s /nowhere chart/mine.yaml && mkfifo chart/templates/pipe").success();
    assert_eq!(workdir.run(TEMPLATE).success(), workdir.run("rqchart template rqdb").success());
}

#[test]
fn a_fifo_or_folder_instead_of_a_file_is_named() {
    for (line, said) in [
        (
            "ln -s ../../secret chart/templates/a.tera",
            "chart/templates/a.tera is a link that leads out of the chart's folder",
        ),
        (
            "mv chart/Chart.yaml . && ln -s ../Chart.yaml chart",
            "chart/Chart.yaml is a link that leads out of the chart's folder",
        ),
        (
            "mv chart/scripts . && ln -s ../scripts chart",
            "chart/scripts is a link that leads out of the chart's folder",
        ),
        ("ln -s nothing chart/scripts/a.sh", "cannot read chart/scripts/a.sh: No such file or directory"),
        ("mkfifo chart/templates/a.tera", "chart/templates/a.tera is not a file"),
        ("mkdir chart/templates/a.tera", "chart/templates/a.tera is not a file"),
    ] {
        let workdir = edited(&[("secret", "{{")]);
        workdir.run(line).success();
        assert_eq!(workdir.run(TEMPLATE).failure(2), format!("error: {said}\n"), "{line}");
    }
    let workdir = edited(&[]);
    workdir.run("ln -sf ../values.yaml chart/templates/_a.tera && tar -czf links.tgz chart").success();
    workdir.run(&format!("{TEMPLATE} >/dev/null")).success();
    let said = "links.tgz is not a chart: chart/templates/_a.tera is a link or device, not a file";
    assert_eq!(workdir.run("rqchart template --chart links.tgz").failure(2), format!("error: {said}\n"));
}

#[test]
fn a_missing_script_is_a_finding() {
    let workdir = edited(&[]);
    workdir.run("rm chart/scripts/start.sh").success();
    assert_snapshot!(workdir.session(&["rqchart lint rqdb --chart chart"]), @r#"
    $ rqchart lint rqdb --chart chart
    ! error[dangling-reference]: StatefulSet rqdb: the container rqlite runs /etc/rqlite/start.sh, but the ConfigMap "rqdb-scripts" has no "start.sh" (templates/statefulset.yaml)
    exit 1
    "#);
}

#[test]
fn an_unknown_template_condition_is_named() {
    for path in ["nope", "backup.nope", "backup.scheduled.nope", "sets.nope"] {
        let template = format!("{{#- when: {path} -#}}\na: b\n");
        let asked = if path == "backup.scheduled.nope" { "--preset s3-backup" } else { "" };
        let run = edited(&[(ACCOUNT, &template)]).run(&format!("{TEMPLATE} {asked}"));
        let said =
            format!("templates/serviceaccount.yaml.tera: `when: {path}` names a field that templates don't have\n");
        assert!(run.failure(2).ends_with(&said), "{run}");
    }
}

#[test]
fn a_huge_indentation_does_not_crash() {
    let said = errors(2, &[(ACCOUNT, "a: {{ [1] | yaml(indent=999999999999) }}\n")]);
    assert!(said.contains("indent must be at most 1000"), "{said}");
}

#[test]
fn chart_names_and_versions_must_fit_labels_and_images() {
    let long = "n".repeat(64);
    let said =
        [("A_b.+c", "1"), (&long, "1"), ("a-", "1"), ("a", ""), ("a", "latest build!\\nx")].map(|(name, app)| {
            errors(2, &[("chart/Chart.yaml", &format!("name: {name:?}\nversion: 1.0.0\nappVersion: \"{app}\"\n"))])
        });
    assert_snapshot!(said.concat(), @r#"
    error: chart is not a chart: Chart.yaml: the name "A_b.+c" is invalid: use 1 to 63 letters, digits, `-`, `_` and `.`, with a letter or digit at both ends
    error: chart is not a chart: Chart.yaml: the name "nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn" is invalid: use 1 to 63 letters, digits, `-`, `_` and `.`, with a letter or digit at both ends
    error: chart is not a chart: Chart.yaml: the name "a-" is invalid: use 1 to 63 letters, digits, `-`, `_` and `.`, with a letter or digit at both ends
    error: chart is not a chart: Chart.yaml: the appVersion "" is invalid: use the tag of an image, such as "10.2.7"
    error: chart is not a chart: Chart.yaml: the appVersion "latest build!\nx" is invalid: use the tag of an image, such as "10.2.7"
    "#);
}

#[test]
fn hostile_archives_write_nothing_and_fill_nothing() {
    let workdir = edited(&[("chart/templates/bomb.yaml.tera", &"x".repeat(9 << 20))]);
    workdir.run("tar -czf bomb.tgz chart && tar -czPf up.tgz --transform s,^,../../, chart/Chart.yaml").success();
    workdir.run("ln -s /etc/passwd chart/README && tar -cf plain.tar chart").success();
    let before = workdir.listing(".");
    assert_snapshot!(workdir.session(&[
        "rqchart template rqdb --chart bomb.tgz",
        "rqchart template rqdb --chart up.tgz",
        "rqchart template rqdb --chart plain.tar",
    ]), @"
    $ rqchart template rqdb --chart bomb.tgz
    ! error: bomb.tgz is not a chart: it unpacks to more than 8388608 bytes
    exit 2
    $ rqchart template rqdb --chart up.tgz
    ! error: up.tgz is not a chart: Chart.yaml: the file is missing
    exit 2
    $ rqchart template rqdb --chart plain.tar
    ! error: plain.tar is not a chart: it is not a gzipped tar archive: invalid gzip header
    exit 2
    ");
    assert_eq!(workdir.listing("."), before);
}

#[test]
fn a_template_that_loops_for_ever_is_stopped_and_leaves_no_files() {
    let many = "{% for i in range(end=99999) %}";
    let text = format!("{}{}", many.repeat(4), "{% endfor %}".repeat(4));
    let cluster = "{apiVersion: rqchart.github.io/v1, kind: RqliteCluster, metadata: {name: a}, spec: {}}";
    let workdir = edited(&[(ACCOUNT, &text), ("fleet/db/a.yaml", "replicas: 3"), ("cluster.yaml", cluster)]);
    let before = workdir.listing(".");
    for command in sample([
        "template rqdb",
        "template --fleet fleet --output-dir out",
        "lint fleet/db/a.yaml",
        "post-render <cluster.yaml",
    ]) {
        let run = workdir.run(&format!("rqchart {command} --chart chart"));
        let limit = if cfg!(target_os = "linux") { "more than 0.9 s" } else { "more than 10 s" };
        assert!([limit, "does one loop for ever?"].iter().all(|text| run.failure(2).contains(text)), "{run}");
        assert_eq!(workdir.listing("."), before);
    }
}

#[test]
#[cfg(target_os = "linux")]
fn a_template_that_takes_much_memory_is_stopped() {
    let text = r#"{% set a = "a" %}{% for i in range(end=31) %}{% set_global a = a ~ a %}{% endfor %}"#;
    let report = errors(2, &[(ACCOUNT, text)]);
    assert!(report.contains("more than 150 MiB of memory"), "{report}");
}

#[test]
fn a_template_needs_no_special_file_name() {
    let text = "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: mine, namespace: {{ namespace | yaml }} }\n";
    let workdir = edited(&[("chart/templates/mine.yaml", text)]);
    let run = workdir.run(&format!("{TEMPLATE} -s mine.yaml"));
    assert!(run.success().contains("name: mine, namespace: default"), "{run}");
}

#[test]
fn a_template_that_writes_without_end_is_stopped() {
    let text = format!("{{% for i in range(end=99999) %}}{}{{% endfor %}}", "# text\n".repeat(1000));
    let report = errors(2, &[(ACCOUNT, &text)]);
    assert!(report.contains("serviceaccount.yaml") && report.contains("larger than 64 MiB"), "{report}");
}
