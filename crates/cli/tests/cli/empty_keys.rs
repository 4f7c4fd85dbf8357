//! Ordinary values that Tera has no use for: a key without entries, and a small fraction.

use serde_json::json;

use crate::expressions::{rendered_data, with_data};
use crate::workdir::Workdir;

fn with_empty_keys(data: &str) -> Workdir {
    let workdir = with_data(data);
    workdir.write("shop/values.yaml", "custom: { greeting: a, env: [a], resources: { a: b }, host: a }");
    workdir.write("v.yaml", "custom:\n  env:\n  resources:\n    # limits: { cpu: 1 }\n  host:\n");
    workdir
}

#[test]
fn a_key_without_entries_is_empty_where_a_template_needs_it() {
    let workdir = with_empty_keys(
        r#"loop: a{% for it in custom.env %}b{% endfor %}{% for key, value in custom.resources %}c{% endfor %}
spread: {{ [[...custom.env, 1], {...custom.resources, "c": 2}] | toJson }}
keys: "{{ custom.resources | keys | length }}"
"#,
    );
    assert_eq!(rendered_data(&workdir, "-f v.yaml"), json!({ "loop": "a", "spread": r#"[[1],{"c":2}]"#, "keys": "0" }));
    assert!(sampler(&workdir, "a: {{ custom.resources }}\nb: {{ custom.env }}").ends_with("a: {}\nb: []\n"));
}

/// Renders an object whose fields can have any type.
fn sampler(workdir: &Workdir, fields: &str) -> String {
    let head = "apiVersion: example.com/v1\nkind: Sampler\nmetadata: { name: a, namespace: {{ namespace }} }";
    workdir.write("shop/templates/app.yaml.tera", format!("{head}\n{fields}\n"));
    workdir.run("rqchart template --chart shop -f v.yaml -s app.yaml").success().to_owned()
}

#[test]
fn such_a_key_is_still_missing_for_a_test_a_default_and_a_hash() {
    let workdir = with_empty_keys(
        r#"a: "{{ custom.env is defined }} {{ custom.env | default(value=1) }} {{ custom.env or 2 }}"
b: {{ custom | toJson }}"#,
    );
    assert_eq!(rendered_data(&workdir, "-f v.yaml"), json!({ "a": "false 1 2", "b": r#"{"greeting":"a"}"# }));
}

#[test]
fn another_key_without_a_value_is_reported_at_its_line() {
    for (data, line) in
        [("a: {{ custom.host }}", "v.yaml:5:3: "), ("{% set all = custom.env %}a: {{ all | join }}", "v.yaml:2:3: ")]
    {
        let run = with_empty_keys(data).run("rqchart template --chart shop -f v.yaml");
        assert!(run.failure(2).contains(line) && run.failure(2).contains("give the key a value"), "{run}");
    }
}

#[test]
fn such_a_key_is_not_blamed_for_a_typo_in_another() {
    for typo in ["custom.greting", "custom.greeting.host", "custom.db.host", "custom.host or custom.greting"] {
        let data = format!("a: \"{{{{ custom.host | default(value=1) }}}} {{{{ {typo} }}}}\"");
        let run = with_empty_keys(&data).run("rqchart template --chart shop -f v.yaml");
        assert!(run.failure(2).contains("not defined") && !run.failure(2).contains("has no value"), "{run}");
    }
    let in_filter = with_empty_keys("a: {{ custom.host | default(value=1) }}\nb: {{ custom.greting | upper }}");
    assert!(!in_filter.run("rqchart template --chart shop -f v.yaml").failure(2).contains("has no value"));
}

#[test]
fn a_small_fraction_is_a_number_in_each_version_of_yaml() {
    let workdir = with_data("a: b");
    workdir.write("v.yaml", "custom: { rate: 0.00001 }");
    let output = sampler(
        &workdir,
        "a: {{ custom.rate }}\nb: [{{ custom.rate }}]\nc: \"{{ custom.rate }}\"\nd: x{{ custom.rate }}",
    );
    assert!(output.ends_with("a: 1.0e-5\nb: [1.0e-5]\nc: \"1e-5\"\nd: x1e-5\n"), "{output}");
}
