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
    assert_snapshot!(workdir.session(&["rqchart template --chart shop -f values.yaml --set custom.theme=light -s all | sed -n '/^all/,$p'"]), @"
    $ rqchart template --chart shop -f values.yaml --set custom.theme=light -s all | sed -n '/^all/,$p'
    all:
      greeting: hello
      flags:
        c: d
        e: f
      theme: light
      port: 80
    ");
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
    assert_snapshot!(session, @r#"
    $ rqchart lint --chart shop -f values.yaml --set custom.greeting=null,custom.flags.a=47114
    ! the chart's values.yaml:1:9: error[missing-key]: custom: the key "greeting" is missing
    !  1 | custom: {greeting: *****, flags: {a: *, c: *}}
    !    |         ^
    !   hint: set custom.greeting
    ! --set:1:37: error[wrong-type]: custom.flags.a: expected text, got a number
    !  1 | custom.greeting=null,custom.flags.a=*****
    !    |                                     ^^^^^
    !   note: replaces the chart's values.yaml:1:38
    !   hint: put it in quotes, or use --set-string
    ! values.yaml:2:3: error[unknown-key]: custom.greting: the chart has no value "greting" here
    !  2 |   greting: *******
    !    |   ^^^^^^^
    !   hint: did you mean "greeting"?
    ! values.yaml:3:9: error[out-of-range]: custom.port: the number is out of range
    !  3 |   port: *****
    !    |         ^^^^^
    !   hint: write 65535 or less
    ! values.yaml:4:10: error[invalid-value]: custom.theme: this value is not allowed
    !  4 |   theme: *******
    !    |          ^^^^^^^
    !   hint: write one of "dark", "light"
    ! values.yaml:5:12: error[invalid-value]: custom.licence: this value does not match "^[0-9]+$"
    !  5 |   licence: *******
    !    |            ^^^^^^^
    !   hint: write it like "123"
    ! values.yaml:6:11: error[out-of-range]: replicas: 0 is out of range
    !  6 | replicas: 0
    !    |           ^
    !   hint: write a number from 1 to 999
    exit 1
    $ rqchart lint --chart shop -f broken.yaml
    ! broken.yaml:2:19: error[yaml-syntax]: mapping values are not allowed in this context
    !  2 |   *******************
    !    |                   ^
    !   hint: put text that contains `: ` in quotes, or indent it as the line above
    exit 1
    "#);
    assert!(workdir.run("rqchart lint --chart shop -f values.yaml --show-values").failure(1).contains("hunter3"));
}

#[test]
fn without_a_schema_the_key_is_an_error() {
    let workdir = shop(&[]);
    assert_snapshot!(workdir.session(&[
        "rqchart template --set custom.replicas=2",
        "rm shop/custom.schema.json; rqchart template --chart shop",
        "rqchart explain custom.image",
    ]), @r#"
    $ rqchart template --set custom.replicas=2
    ! --set:1:1: error[unknown-key]: custom: there is no setting "custom" here
    !  1 | custom.replicas=2
    !    | ^^^^^^
    !   hint: only a chart with a custom.schema.json has such values: add that file, or name the chart with the key `chart` or with --chart
    exit 1
    $ rm shop/custom.schema.json; rqchart template --chart shop
    ! the chart's values.yaml:5:1: error[unknown-key]: custom: there is no setting "custom" here
    !  5 | custom:
    !    | ^^^^^^
    !   hint: only a chart with a custom.schema.json has such values: add that file, or name the chart with the key `chart` or with --chart
    exit 1
    $ rqchart explain custom.image
    ! error: only a chart with a custom.schema.json has values below custom: name it with --chart
    exit 2
    "#);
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
    ]), @r#"
    $ rqchart explain custom --chart shop
    custom

    type      anything

    Settings in it
      greeting                       Says hello.
      port                           Where the shop listens.
      theme
      licence
      flags
    $ rqchart explain custom.greeting --chart shop
    custom.greeting

    Says hello.

    type      string
    default   "hello"
    $ rqchart explain shop listens --chart shop
    custom.port

    Where the shop listens.

    type      integer
    default   80
    range     1 to 65535
    $ rqchart explain custom.thema --chart shop
    ! error: there is no setting "custom.thema"; there are greeting, port, theme, licence, flags
    exit 2
    $ rqchart package --chart shop -f wrong.yaml
    ! wrong.yaml:1:17: error[invalid-value]: custom.theme: this value is not allowed
    !  1 | custom: {theme: 1}
    !    |                 ^
    !   hint: write one of "dark", "light"
    exit 1
    $ rqchart package --chart shop -f open.yaml
    ./shop-0.1.0.tgz
    ! warning: the chart is packed, but doesn't render with its own values:
    ! the chart's values.yaml:1:9: warning[missing-key]: custom: the key "greeting" is missing
    !  1 | custom: {theme: ****}
    !    |         ^
    !   hint: set custom.greeting
    "#);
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
    assert_snapshot!(schemas.iter().map(error).collect::<String>(), @r##"
    error: the chart's custom.schema.json: the $ref "other.json" leads out of this file, and rqchart loads nothing: copy that schema to $defs, and write "#/$defs/NAME"
    error: the chart's custom.schema.json: the $ref "#/$defs/a" names no schema in this file: write it like "#/$defs/NAME"
    error: the chart's custom.schema.json: it has more than 50 levels, or a $ref that leads back to itself
    error: the chart's custom.schema.json: $dynamicRef isn't supported: use $ref
    error: the chart's custom.schema.json: with its references, it is larger than 1 MiB
    error: the chart's custom.schema.json: it is larger than 256 KiB
    error: the chart's custom.schema.json: it is not a valid schema at /properties/a/minimum: "one" is not of type "number"
    error: the chart's custom.schema.json: it is not JSON: key must be a string at line 1 column 2
    error: the chart's custom.schema.json: it must be an object, such as {"type": "object", "properties": {}}
    "##);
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
