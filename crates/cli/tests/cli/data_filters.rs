//! The filters that fill in, read and merge data.

use serde_json::json;

use crate::expressions::{rendered_data, with_data};

const LINT: &str = "rqchart lint --chart shop --strict";

#[test]
fn each_filter_has_its_result() {
    for (expression, expected) in [
        (r#""a#b@c/d é" | urlencode_strict"#, "a%23b%40c%2Fd%20%C3%A9"),
        (r#""a b/c" | urlencode"#, "a%20b/c"),
        (r#""w6lh\nYg==\n" | b64dec"#, "éab"),
        (r#"'{"a": [1, null]}' | fromJson | toJson"#, r#"{"a":[1,null]}"#),
        (r#""a: &x [no1, 2]\nb: *x" | fromYaml | toJson"#, r#"{"a":["no1",2],"b":["no1",2]}"#),
        (r#""" | fromYaml | toJson"#, "null"),
        (
            r#"{"a": {"b": 1, "c": [1]} } | merge(with={"a": {"c": [], "d": false} }) | toJson"#,
            r#"{"a":{"b":1,"c":[],"d":false}}"#,
        ),
        ("custom.prefix | merge(with=custom.map) | toJson", r#"{"a":"b"}"#),
        ("custom.port | str | b64enc", "ODA="),
    ] {
        assert_eq!(rendered_data(&with_data(&format!("a: {{{{ {expression} }}}}")), "")["a"], expected, "{expression}");
    }
}

#[test]
fn a_wrong_input_gets_a_hint_and_is_not_quoted() {
    for (expression, expected) in [
        ("custom.port | b64enc", "write VALUE | str | b64enc"),
        ("custom.map | sha256sum", "write VALUE | yaml(indent=0, lead=false) | sha256sum"),
        ("custom.host | b64dec", "isn't UTF-8 text in Base64"),
        ("custom.host | fromJson", "line 1 of this text isn't JSON"),
        (r#"("[" ~ custom.host) | fromYaml"#, "isn't YAML"),
        (r#""a: 1\n---\nb: 2" | fromYaml"#, "several documents"),
        ("[1] | merge(with=[2])", "[...first, ...second]"),
    ] {
        let run = with_data(&format!("a: {{{{ {expression} }}}}")).run(LINT);
        assert!(run.to_string().contains(expected) && run.code != 0, "{expression}: {run}");
        assert!(!run.to_string().contains("a.example"), "{run}");
    }
}

#[test]
fn tpl_fills_texts_and_keys_once() {
    let workdir = with_data("a: {{ custom.host | tpl(own=custom.greeting) }}\nb: {{ custom.map | tpl | toJson }}");
    let values = json!({ "custom": {
        "greeting": "{{ release }}",
        "host": r#"{{release}}.{{ namespace }} {{ chart.name }} {{ database.port }} {{ own }} {{ "{{ $a }}" }} {{`{{`}} {% if %}"#,
        "map": { "{{ names.fullname }}": [1, "{{ release }}"] },
    }});
    workdir.write("v.json", values.to_string());
    let expected = json!({
        "a": "rqdb.db shop 4001 {{ release }} {{ $a }} {{ {% if %}",
        "b": r#"{"a":"b","rqdb":[1,"rqdb"]}"#,
    });
    assert_eq!(rendered_data(&workdir, "rqdb -n db -f v.json"), expected);
}

#[test]
fn tpl_cannot_fetch_a_password() {
    let workdir = with_data("{% set secret = database.passwords.shop %}a: {{ custom.host | tpl }}");
    for (text, expected) in [
        ("{{ database.passwords.shop }}", "no variable database.passwords.shop"),
        ("{{ database }}", "can't write database"),
        ("{{ secret }}", "no variable secret"),
        ("{{ custom.greeting }}", "A template can pass more"),
        ("{{ access }}", "no variable access"),
        ("{{ __tera_context }}", "no variable __tera_context"),
        ("{{ database['passwords'] }}", "runs no filter or function"),
        ("{{ release | upper }}", "runs no filter or function"),
        ("{{ file(path='a') }}", "runs no filter or function"),
        ("{{ .Release.Name }}", "write release"),
        ("{{ relase }}", "did you mean release?"),
        ("{{ release", "aren't closed"),
    ] {
        let users = json!([{ "username": "shop", "password": "correct-horse-battery", "permissions": ["all"] }]);
        let auth =
            json!({ "users": users, "probePassword": "probe-horse-battery", "memberPassword": "member-horse-battery" });
        workdir.write("v.json", json!({ "auth": auth, "custom": { "host": text } }).to_string());
        let run = workdir.run("rqchart template --chart shop -f v.json");
        assert!(run.failure(2).contains(expected) && !run.to_string().contains("horse"), "{text}: {run}");
    }
}

#[test]
fn a_name_from_tpl_may_be_that_of_an_existing_secret() {
    let workdir = with_data("a: b");
    let pod = "apiVersion: v1
kind: Pod
metadata: { name: a, namespace: {{ namespace }} }
spec: { containers: [{ name: a, image: a:1, envFrom: [{ secretRef: { name: {{ custom.host | tpl }} } }] }] }";
    workdir.write("shop/templates/app-pod.yaml.tera", pod);
    workdir.write("v.yaml", r#"custom: { host: "{{ release }}-login" }"#);
    assert!(workdir.run("rqchart template --chart shop --strict -f v.yaml").success().contains("rqlite-login"));
}
