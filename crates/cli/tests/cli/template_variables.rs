//! The variables `shared` and `kubernetes`.

use serde_json::json;

use crate::expressions::{rendered_data, with_data};
use crate::workdir::Workdir;

fn with_shared(shared: &str, data: &str) -> Workdir {
    let workdir = with_data(data);
    workdir.run("rm shop/templates/app-config.yaml.tera").success();
    workdir.write("shop/templates/_shared.tera", shared);
    workdir
}

#[test]
fn each_template_reads_the_shared_variables() {
    let shared = r#"dropped
{% set name = release ~ "-web" %}
{% if custom.port > 1 %}{% set port = custom.port + 1 %}{% endif %}
{% if false %}{% set never = 1 %}{% endif %}
{% set file | str %}a: {{ custom.sql | toJson }}{% endset %}"#;
    let workdir = with_shared(
        shared,
        "a: {{ shared.name }}:{{ shared.port }}:{{ shared.never or 0 }}\na.yaml: {{ shared.file }}",
    );
    assert_eq!(rendered_data(&workdir, ""), json!({ "a": "rqlite-web:81:0", "a.yaml": r#"a: "a\nb\n""# }));
    workdir.run("rqchart lint --chart shop --strict").success();
}

#[test]
fn a_chart_keeps_its_own_variable_with_that_name() {
    let workdir = with_shared("{{ throw(message='not included') }}", "{% set shared = 'mine' %}a: {{ shared }}");
    assert_eq!(rendered_data(&workdir, "")["a"], "mine");
}

#[test]
fn mistakes_with_shared_names_lead_to_the_right_one() {
    for (shared, data, expected) in [
        ("{% set name = 'a' %}", "a: {{ name }}", "write shared.name"),
        ("{% set name = 'a' %}", "a: a{% if shared.nmae %}b{% endif %}", "did you mean shared.name?"),
        ("\n{% set name = custom.port | upper %}", "a: {{ shared.name }}", "_shared.tera:2:"),
    ] {
        let run = with_shared(shared, data).run("rqchart lint --chart shop --strict");
        assert!(run.code != 0 && run.to_string().contains(expected), "{data}: {run}");
    }
}

#[test]
fn templates_read_the_version_and_the_apis_of_the_flags() {
    let workdir = with_data(
        r#"version: {{ kubernetes.version }}/{{ kubernetes.major }}/{{ kubernetes.minor >= 30 }}
apis: "{% for api in ["v1", "apps/v1/Deployment", "a.example/v1", "a.example/v1/A", "a.example/v1/B"] %}{{ 1 if api in kubernetes.apis else 0 }}{% endfor %}""#,
    );
    let flags = "--kube-version v1.29.3-eks --api-versions a.example/v1/A";
    assert_eq!(rendered_data(&workdir, flags), json!({ "version": "1.29/1/false", "apis": "11110" }));
    let default = format!("{}/1/true", rqchart_core::release::KubeVersion::DEFAULT);
    assert_eq!(rendered_data(&workdir, ""), json!({ "version": default, "apis": "11000" }));
}
