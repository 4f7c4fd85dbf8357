//! The values of a chart's own, below `custom`.

use insta::assert_snapshot;
use serde_json::{Map, Value, json};

use crate::extending_charts::shop;
use crate::workdir::Workdir;

const SCHEMA: &str = r##"{
  "$schema": "http://json-schema.org/draft-07/schema#",
  "additionalProperties": false,
  "required": ["greeting"],
  "definitions": { "port": { "type": "integer", "minimum": 1, "maximum": 65535 } },
  "properties": {
    "greeting": { "description": "Says hello.", "type": "string" },
    "port": { "$ref": "#/definitions/port", "description": "Where the shop listens.", "default": 80 },
    "theme": { "enum": ["dark", "light"] },
    "licence": { "type": "string", "pattern": "^[0-9]+$", "examples": ["123"] },
    "flags": { "additionalProperties": { "type": "string" } }
  }
}"##;
const ALL: &str =
    "apiVersion: v1\nkind: Secret\nmetadata: {name: all, namespace: default}\nall: {{ custom | yaml(indent=2) }}\n";

fn with_schema(schema: &str) -> Workdir {
    let values = "custom: {greeting: hello, flags: {a: b, c: d}}";
    shop(&[("custom.schema.json", schema), ("values.yaml", values), ("templates/all.tera", ALL)])
}

#[test]
fn they_are_merged_and_get_their_defaults() {
    let workdir = with_schema(SCHEMA);
    workdir.write("values.yaml", "custom: {theme: dark, flags: {a: null, e: f}}");
    assert_snapshot!(workdir.session(&["rqchart template --chart shop -f values.yaml --set custom.theme=light -s all | sed -n '/^all/,$p'"]), @"");
}

#[test]
fn all_mistakes_have_their_place_and_show_no_value() {
    let workdir = with_schema(SCHEMA);
    workdir.write(
        "values.yaml",
        "custom:\n  greting: hunter1\n  port: 70000\n  theme: hunter2\n  licence: hunter3\nreplicas: 0\n",
    );
    workdir.write("broken.yaml", "custom:\n  licence: hunter4: x\n");
    let session = workdir.session(&[
        "rqchart lint --chart shop -f values.yaml --set custom.greeting=null,custom.flags.a=47114",
        "rqchart lint --chart shop -f broken.yaml",
    ]);
    assert!(!session.contains("hunter") && !session.contains("hello"), "{session}");
    assert_snapshot!(session, @"");
    assert!(workdir.run("rqchart lint --chart shop -f values.yaml --show-values").failure(1).contains("hunter3"));
}

#[test]
fn without_a_schema_the_key_is_an_error() {
    let workdir = shop(&[]);
    assert_snapshot!(workdir.session(&[
        "rqchart template --set custom.replicas=2",
        "rm shop/custom.schema.json; rqchart template --chart shop",
        "rqchart explain custom.image",
    ]), @"");
}

#[test]
fn explain_schema_and_package_know_them() {
    let workdir = with_schema(SCHEMA);
    workdir.write("wrong.yaml", "custom: {theme: 1}");
    workdir.write("open.yaml", "custom: {theme: dark}");
    assert_snapshot!(workdir.session(&[
        "rqchart explain custom --chart shop",
        "rqchart explain custom.greeting --chart shop",
        "rqchart explain shop listens --chart shop",
        "rqchart explain custom.thema --chart shop",
        "rqchart package --chart shop -f wrong.yaml",
        "rqchart package --chart shop -f open.yaml",
    ]), @"");
    for flag in ["", "--draft07"] {
        let schema: Value = workdir.run(&format!("rqchart schema --chart shop {flag}")).success().parse().unwrap();
        let custom = &schema["properties"]["custom"];
        assert_eq!((&custom["properties"]["port"]["maximum"], &custom["required"]), (&json!(65535), &json!([])));
        assert!(schema["properties"]["replicas"].is_object());
    }
}

#[test]
fn a_schema_loads_nothing_and_has_limits() {
    let doubling: Map<_, _> = (0..14)
        .map(|at| (at.to_string(), json!({ "allOf": vec![json!({ "$ref": format!("#/$defs/{}", at + 1) }); 2] })))
        .chain([("14".to_owned(), json!({ "title": "x".repeat(100) }))])
        .collect();
    let schemas = [
        json!({ "$ref": "other.json" }).to_string(),
        json!({ "properties": { "a": { "$ref": "#/$defs/a" } } }).to_string(),
        json!({ "properties": { "a": { "$ref": "#" } } }).to_string(),
        json!({ "$dynamicRef": "#a" }).to_string(),
        json!({ "$ref": "#/$defs/0", "$defs": doubling }).to_string(),
        json!({ "title": "x".repeat(300_000) }).to_string(),
        json!({ "properties": { "a": { "minimum": "one" } } }).to_string(),
        "{,}".to_owned(),
        "[]".to_owned(),
    ];
    let error = |schema: &String| {
        let workdir = with_schema(schema);
        workdir.write("shop/other.json", "{}");
        workdir.run("rqchart template --chart shop").failure(2).to_owned()
    };
    assert_snapshot!(schemas.iter().map(error).collect::<String>(), @"");
}

#[test]
#[cfg(target_os = "linux")]
fn a_schema_that_takes_too_much_is_stopped() {
    let workdir = with_schema(
        &json!({ "properties": { "list": { "items": { "allOf": vec![json!({ "minimum": 5 }); 5000] } } } }).to_string(),
    );
    workdir.write("values.yaml", json!({ "custom": { "list": vec![1; 50_000] } }).to_string());
    let run = workdir.run("rqchart template --chart shop -f values.yaml");
    assert!(run.failure(2).contains("custom.schema.json: checking the values with it needs more"), "{run}");
}

#[test]
fn a_condition_can_name_an_optional_value_but_no_unknown_one() {
    let workdir = with_schema(SCHEMA);
    workdir.write("shop/templates/all.tera", format!("{{#- when: custom.theme -#}}\n{ALL}"));
    let is_rendered =
        |flags| workdir.run(&format!("rqchart template --chart shop {flags}")).success().contains("\nall:");
    assert_eq!(["", "--set custom.theme=dark"].map(is_rendered), [false, true]);
    workdir.write("shop/templates/all.tera", format!("{{#- when: custom.them -#}}\n{ALL}"));
    assert!(workdir.run("rqchart template --chart shop").failure(2).contains("`when: custom.them` names a field"));
}
