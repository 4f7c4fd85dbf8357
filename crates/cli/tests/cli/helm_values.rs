//! Values as the users of Helm write them: they mean the same, or a message that can be read says why not.

use insta::assert_snapshot;

use crate::expressions::with_data;
use crate::workdir::Workdir;

const LINT: &str = "rqchart lint --chart shop -f v.yaml";

fn lint(workdir: &Workdir, values: &str) -> String {
    workdir.write("v.yaml", values);
    workdir.session(&[LINT])
}

#[test]
fn lost_keys_and_digits_get_a_warning() {
    let workdir = with_data("a: {{ custom | toJson }}{{ custom.map?.tested or '' }}");
    workdir.run("rm shop/templates/app-config.yaml.tera").success();
    let sessions = [
        "custom:\n  # port: 2\n",
        "custom:\n---\ncustom: { port: 2 }\n",
        "custom:\n  map:\n    grpc:\n  tag: 1.10\n",
        "custom: { map: { a: null, tested: null }, prefix: null, tag: 1.0, port: &a 10, list: [null] }",
    ];
    assert_snapshot!(sessions.map(|values| lint(&workdir, values)).concat(), @r#"
    $ rqchart lint --chart shop -f v.yaml
    ! v.yaml:1:1: warning[invalid-value]: custom: this key has no value, so it removes all of the chart's defaults below it
    !  1 | custom:
    !    | ^^^^^^
    !   hint: to keep them, delete the key, or write {} after it
    !   rule: removed-defaults
    $ rqchart lint --chart shop -f v.yaml
    ! v.yaml:1:1: warning[invalid-value]: custom: this key has no value, so it removes all of the chart's defaults below it
    !  1 | custom:
    !    | ^^^^^^
    !   hint: to keep them, delete the key, or write {} after it
    !   rule: removed-defaults
    $ rqchart lint --chart shop -f v.yaml
    ! v.yaml:3:5: warning[invalid-value]: custom.map.grpc: this key has no value and overrides no default, so templates don't get it, unlike in Helm
    !  3 |     grpc:
    !    |     ^^^^
    !   hint: write {} or "" after it, or delete it. To pass null, give it "type": "null" in custom.schema.json
    !   rule: dropped-key
    ! v.yaml:4:8: warning[invalid-value]: custom.tag: YAML reads this as a number, so templates don't get all of its digits: 1.10 becomes 1.1
    !  4 |   tag: 1.10
    !    |        ^^^^
    !   hint: put it in quotes. If it is a number, leave out the digits that don't count
    !   rule: lost-digits
    $ rqchart lint --chart shop -f v.yaml
    "#);
    workdir.run("rqchart template --chart shop --strict --set custom=null").success();
}

#[test]
fn a_key_that_is_tested_through_a_variable_may_have_no_value() {
    let workdir = with_data("{% set port = custom.map %}a: a{% if port.nodePort %}b{% endif %}");
    assert!(!lint(&workdir, "custom: { map: { nodePort: null } }").contains("warning"));
}

#[test]
fn the_schema_can_say_that_null_or_a_number_is_meant() {
    let workdir = with_data("a: b");
    let schema = r#"{ "properties": { "a": { "type": "null" }, "b": { "default": 1 }, "c": { "type": "number" } } }"#;
    workdir.write("shop/custom.schema.json", schema);
    assert!(!lint(&workdir, "custom: { a: null, b: null, c: 0.50 }").contains("warning"));
}

#[test]
fn a_template_that_fails_without_its_defaults_names_the_cause() {
    let report = lint(&with_data("a: {{ custom.host }}"), "custom:\n");
    assert!(report.contains("is not defined") && report.contains("v.yaml:1:1: "), "{report}");
}

#[test]
fn ordinary_objects_are_accepted() {
    let workdir = Workdir::with_values(
        "extraVolumes: [{ name: a, configMap: { name: a, defaultMode: 0755, items: [{ key: a, path: a, mode: 0400 }] } }]
extraObjects:
  - apiVersion: rbac.authorization.k8s.io/v1
    kind: ClusterRole
    metadata:
      name: a
      namespace: other
      labels:
      annotations:
",
    );
    let run = workdir.run("rqchart template --strict -f values.yaml | tee all.yaml");
    assert!(run.success().contains("defaultMode: 493") && run.success().contains("mode: 256"), "{run}");
    assert_eq!(workdir.run("rqchart lint --strict all.yaml").code, 0);
}

#[test]
fn a_mode_is_ambiguous_outside_of_a_volume() {
    let report = lint(&with_data("a: b"), "custom: { secret: { defaultMode: 0755 } }");
    assert!(report.contains("error[ambiguous-scalar]"), "{report}");
    assert!(lint(&with_data("a: b"), "custom: { mode: 0755 }").contains("write 493 or 755"));
    assert!(lint(&with_data("mode: 0755"), "{}").contains("493 in YAML 1.1"));
}

#[test]
fn values_hide_no_word_of_rqchart() {
    let workdir = with_data("a: {{ custom.port }}\nb: x{{ release | yaml }}");
    workdir.write("shop/notes.md", "a");
    let plain = lint(&workdir, "{}");
    assert!(plain.contains("files/") && plain.contains("put it in quotes") && !plain.contains('*'), "{plain}");
    assert_eq!(lint(&workdir, "custom: { words: [/, ., a, it, text, quotes, files/, expected, yaml] }"), plain);
    assert_snapshot!(lint(&with_data("a: b"), "custom: { pin: 012345 }"), @"
    $ rqchart lint --chart shop -f v.yaml
    ! v.yaml:1:16: error[ambiguous-scalar]: custom.pin: YAML 1.1 and YAML 1.2 read this differently
    !  1 | custom: ***************
    !    |                ^^^^^^
    !   hint: put it in quotes if it is text. Otherwise write true, false, or a decimal number without a leading zero
    exit 1
    ");
}

#[test]
fn a_value_without_the_prefix_leads_to_the_chart_first() {
    assert_snapshot!(lint(&with_data("a: b"), "replicaCount: 2\ncustom: { replicaCount: 1 }"), @r#"
    $ rqchart lint --chart shop -f v.yaml
    ! v.yaml:1:1: error[unknown-key]: replicaCount: there is no setting "replicaCount" here
    !  1 | replicaCount: 2
    !    | ^^^^^^^^^^^^
    !   hint: did you mean "custom.replicaCount"? The chart's own values are below `custom:`. For the database, use replicas
    exit 1
    "#);
}

#[test]
fn the_nearest_alternative_names_the_mistake() {
    let workdir = with_data("a: b");
    let store = |kind: &str, key: &str| {
        serde_json::json!({
            "type": "object", "required": ["type", key], "additionalProperties": false,
            "properties": { "type": { "const": kind }, key: { "type": "string" } },
        })
    };
    let alternatives = serde_json::json!([{ "type": "boolean" }, store("disk", "path"), store("s3", "bucket")]);
    workdir.write(
        "shop/custom.schema.json",
        format!(r#"{{ "properties": {{ "store": {{ "oneOf": {alternatives} }} }} }}"#),
    );
    for (value, expected) in [
        ("{ type: s3, buckte: a }", r#"did you mean "bucket"?"#),
        ("{ type: s3, bucket: 1 }", "custom.store.bucket: expected text"),
        ("{ type: tape, path: a }", r#"write one of "disk", "s3""#),
        ("a", "expected true or false or a mapping"),
    ] {
        let report = lint(&workdir, &format!("custom: {{ store: {value} }}"));
        assert!(report.contains(expected), "{report}");
    }
}

#[test]
fn only_lint_warns_of_a_refused_patch_and_a_chart_may_not_expose_an_open_database() {
    let workdir = with_data("a: b");
    let ingress = "apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web, namespace: {{ namespace }} }
spec: { defaultBackend: { service: { name: {{ names.client }}, port: { name: http } } } }";
    workdir.write("shop/templates/app-config.yaml.tera", ingress);
    let values = "patches: [{ kind: StatefulSet, merge: { spec: { minReadySecond: 1 } } }]";
    let report = lint(&workdir, values);
    for expected in [
        "error[open-access]: Ingress web: it lets anyone who can reach it into the database, without a password (templates/app-config.yaml)",
        "warning[kubernetes-field]: patches[0]: StatefulSet rqlite: spec.minReadySecond: Kubernetes has no field",
    ] {
        assert!(report.contains(expected), "{report}");
    }
    assert_eq!(workdir.run("rqchart template --chart shop -f v.yaml").code, 1);
    workdir.run("rqchart template --strict --chart shop -f v.yaml --set auth.openTo=all").success();
    assert_snapshot!(lint(&workdir, "auth: { existingSecret: users }"), @"$ rqchart lint --chart shop -f v.yaml");
}
