use proptest::collection::vec;
use proptest::prelude::*;
use rqchart_core::internal::schema;
use serde_json::json;

use super::*;
use crate::values::{Layer, merge};

fn shared(values: &Value) -> Shared {
    share(&Target::default(), values).unwrap()
}

/// Makes a link for which the user has chosen all free texts.
fn shared_with_texts(values: &Value) -> Shared {
    let (_, texts) = Sharing::default().share(&Target::default(), values).unwrap();
    let chosen: Vec<_> = texts.into_iter().map(|text| text.path).collect();
    Sharing { chosen: &chosen, ..Sharing::default() }.share(&Target::default(), values).unwrap().0
}

fn values_of(link: &str) -> Value {
    Value::Object(open(link).unwrap().values)
}

#[test]
fn links_contain_no_defaults() {
    assert_eq!(shared(&json!({})).link, "v=1");
    assert_eq!(shared(&json!({ "replicas": 3, "storage": { "size": "10Gi" }, "labels": {} })).link, "v=1");
    let some = json!({ "replicas": 5, "storage": { "size": "10Gi", "ephemeral": true } });
    assert_eq!(values_of(&shared(&some).link), json!({ "replicas": 5, "storage": { "ephemeral": true } }));
    // null removes a default, so it stays. An empty group that changes nothing goes.
    let groups = json!({ "podDisruptionBudget": null, "readers": { "replicas": 1, "podDisruptionBudget": {} } });
    let short = json!({ "podDisruptionBudget": null, "readers": { "replicas": 1 } });
    assert_eq!(values_of(&shared(&groups).link), short);
    assert_eq!(values_of(&shared_with_texts(&json!({ "replicsa": 5 })).link), json!({ "replicsa": 5 }));
}

#[test]
fn equal_values_give_equal_links() {
    let link = |text: &str| shared(&serde_json::from_str(text).unwrap()).link;
    assert_eq!(
        link(r#"{ "replicas": 5, "labels": { "a": "b", "c": "d" } }"#),
        link(r#"{ "labels": { "c": "d", "a": "b" }, "replicas": 5 }"#)
    );
}

#[test]
fn a_link_that_a_browser_has_compressed_opens() {
    // Made by Chromium's `CompressionStream`. People keep such links.
    let link =
        "v=1,s=q1YqS8wpTS1WsqpWyklMSs0Bs0pSE3OVrJSKS_KLEtNTlXSUSjJTi5AEanWUilILcjKTE4HKTXXg4kCtxZlVQFrJyMA9U6m2thYA";
    let labels = json!({ "team": "storage", "tier": "storage" });
    assert_eq!(values_of(link), json!({ "labels": labels, "replicas": 5, "storage": { "size": "20Gi" } }));
}

#[test]
fn a_release_that_is_not_the_default_is_in_the_link() {
    let release = Target {
        name: "shop".into(),
        namespace: "databases".into(),
        kube_version: Some("1.34".into()),
        api_versions: vec!["apps/v1".into()],
    };
    let opened = open(&share(&release, &json!({})).unwrap().link).unwrap();
    assert_eq!(opened.release, Target { kube_version: None, ..release });
}

#[test]
fn secrets_are_left_out() {
    let user = json!({ "username": "app", "password": "hidden1", "permissions": ["all"] });
    let values = json!({
        "auth": { "users": [user], "probePassword": "hidden2", "memberPassword": "hidden3", "backupPassword": "hidden4", "existingSecret": "shown1" },
        "extraEnv": [{ "name": "API_TOKEN", "value": "hidden5" }, { "name": "TZ", "value": "shown2" }],
        "extraArgs": ["-raft-log-level=shown3", "-x-password=hidden6"],
        "cdc": { "endpoint": "https://app:hidden7@example.com/shown" },
        "extraObjects": [
            { "apiVersion": "v1", "kind": "Secret", "metadata": { "name": "shown4" }, "stringData": { "a": "hidden8" }, "data": { "b": "hidden9" } },
            { "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "shown5" }, "data": { "clientSecret": "hidden10", "secretName": "shown6", "key": "-----BEGIN RSA PRIVATE KEY-----\nhidden11" } },
        ],
        "patches": [{ "kind": "Service", "json": [{ "op": "add", "path": "/metadata/annotations/token", "value": "hidden12" }] }],
    });
    let shared = shared_with_texts(&values);
    let opened = open(&shared.link).unwrap();
    let text = opened.text();
    assert!(!text.contains("hidden"), "{text}");
    assert_eq!(opened.omitted, shared.omitted);
    let message = opened.finding(|_| false).unwrap().message;
    assert!(message.contains(": auth.users[0].password, auth.probePassword, "), "{message}");
    assert!(message.contains(", extraArgs (the whole list), "), "{message}");
    assert_eq!((opened.finding(|_| true), State::default().finding(|_| false)), (None, None));
    (1..=6).for_each(|number| assert!(text.contains(&format!("shown{number}")), "{number}: {text}"));
    assert_eq!(shared.omitted.len(), 12, "{:?}", shared.omitted);
    assert!(shared.omitted.contains(&"/extraArgs/1".to_owned()));
}

#[test]
fn free_text_is_left_out_unless_it_is_chosen() {
    let variables =
        [("SMTP_PASS", "a"), ("DSN", "host=a password=b"), ("URL", "https://a.example/?a=1&token=b"), ("A", "b")];
    let variables = variables.map(|(name, value)| json!({ "name": name, "value": value }));
    let values = json!({
        "replicas": 5, "extraEnv": variables, "initSql": { "text": "UPDATE t SET token=NULL" }, "config": { "port": 1 },
    });
    let (shared, texts) = Sharing::default().share(&Target::default(), &values).unwrap();
    assert_eq!(values_of(&shared.link), json!({ "replicas": 5 }));
    assert_eq!(shared.omitted, ["/extraEnv", "/initSql/text", "/config"]);
    assert_eq!((&texts[0].value[0], &texts[0].value[3]["value"]), (&json!({ "name": "SMTP_PASS" }), &json!("b")));
    assert_eq!(shared_with_texts(&values).omitted, [0, 1, 2].map(|index| format!("/extraEnv/{index}/value")));
}

#[test]
fn ordinary_values_fit_a_link() {
    for (name, text) in crate::chart::examples().filter(|(name, _)| ["production", "s3-backup"].contains(name)) {
        assert_eq!(shared(crate::values::file(name, text.as_bytes()).values()).omitted, [""; 0], "{name}");
    }
}

#[test]
fn the_schema_marks_secret_settings() {
    let reference = Reference::built_in();
    for path in ["auth.users[0].password", "auth.probePassword", "auth.memberPassword", "auth.backupPassword"] {
        assert!(reference.find(path).unwrap().is_secret(), "{path}");
    }
    for path in ["auth.existingSecret", "auth.users[0].username", "tls.client.secretName"] {
        assert!(!reference.find(path).unwrap().is_secret(), "{path}");
    }
}

#[test]
fn invalid_links_are_findings() {
    let link = |json: &str| {
        let mut encoder = DeflateEncoder::new(Vec::new(), Compression::best());
        encoder.write_all(json.as_bytes()).unwrap();
        format!("v=1,s={}", BASE64.encode(encoder.finish().unwrap()))
    };
    let valid = shared(&json!({ "replicas": 5 })).link;
    let deep = format!("{{\"values\":{{\"a\":{}{}}}}}", "[".repeat(1_000), "]".repeat(1_000));
    let message = |link: &str| open(link).unwrap_err().message;
    assert_eq!(open(&link("{}")), Ok(State::default()));
    insta::assert_snapshot!(
        [
            message(""),
            message("v=1x"),
            message("v=2,s=abc"),
            message(&format!("v=1,s={}", "a".repeat(MAX_LINK))),
            message(&valid[..valid.len() - 2]),
            message(&format!("{valid}ä")),
            message(&link(&" ".repeat(50 << 20))),
            message(&link(&deep)),
            message(&link("[]")),
            message(&link("{\"release\":[]}")),
            message(&link("{\"values\":{},\"more\":1}")),
            message(&link(&json!({ "release": { "name": "x".repeat(1_000) } }).to_string())),
        ]
        .join("\n"),
        @"
    a link begins with `v=1`
    a link begins with `v=1`
    the link has version 2, which this rqchart cannot read
    the link has more than 262144 characters
    the link is incomplete or was changed
    the link is incomplete or was changed
    the link contains more than 1048576 bytes
    the link is incomplete or was changed
    the link is incomplete or was changed
    the link is incomplete or was changed
    the link is incomplete or was changed
    the names in the link are too long
    "
    );
    for half in ["v=1,", "v=1,s", "v=1,bogus", "v=1,s=,x", &format!("{valid},")] {
        assert_eq!(open(half).unwrap_err().message, "the link is incomplete or was changed", "{half}");
    }
    assert_eq!(values_of("v=1"), json!({}));
    assert_eq!(values_of(&format!("https://example.com/page/#{valid}")), json!({ "replicas": 5 }));
    assert!(share(&Target::default(), &json!({ "image": { "pullSecrets": vec!["x".repeat(250); 5_000] } })).is_err());
}

#[test]
fn percent_encoded_links_are_opened() {
    let (plain, mine) = (shared(&json!({ "replicas": 5 })).link, json!({ "name": "mine" }));
    let link = with_scenario(&plain, &mine);
    let upper = link.replace('=', "%3D").replace(',', "%2C");
    for encoded in [upper.clone(), upper.replace("%3D", "%3d").replace("%2C", "%2c"), link.replace(',', "%2C")] {
        for link in [format!("https://example.com/page/?a=%2C#{encoded}"), encoded.clone()] {
            assert_eq!((open(&link), scenario(&link)), (open(&plain), Ok(Some(mine.clone()))), "{link}");
        }
        assert_eq!(with_scenario(&encoded, &mine), link);
    }
}

#[test]
fn a_new_scenario_replaces_the_old_one() {
    let plain = shared(&json!({ "replicas": 5 })).link;
    let (one, two) = (json!({ "name": "one" }), json!({ "name": "two", "steps": [] }));
    let link = with_scenario(&with_scenario(&plain, &one), &two);
    assert_eq!((open(&link), scenario(&link)), (open(&plain), Ok(Some(two))));
    assert_eq!(scenario(&plain), Ok(None));
    let message = |link: &str| scenario(link).unwrap_err().message;
    assert_eq!(message(&link[..link.len() - 2]), "the link is incomplete or was changed");
    assert_eq!(message("v=2,p=e30"), "the link has version 2, which this rqchart cannot read");
    let deep = format!("v=1,p={}", BASE64.encode("[".repeat(1_000)));
    assert_eq!(message(&deep), "the link is incomplete or was changed");
}

proptest! {
    #[test]
    fn opened_values_mean_the_same(
        labels in vec(("[a-z]{1,4}", "[ -~é\n]{0,12}"), 0..4), replicas in 1..9u8,
    ) {
        let labels: Map<_, _> = labels.into_iter().map(|(key, text)| (key, Value::from(text))).collect();
        let values = json!({ "replicas": replicas, "podAnnotations": labels });
        prop_assume!(crate::privacy::secret_paths(&values).is_empty());
        let text = open(&shared_with_texts(&values).link).unwrap().text();
        let merged = merge(&[Layer::File { name: "f", text: text.as_bytes() }]);
        prop_assert_eq!(merged.findings(), &[]);
        prop_assert_eq!(schema::read_if_valid(merged.values()), schema::read_if_valid(&values));
    }

    #[test]
    fn opening_any_text_does_not_panic(text in "(v=[0-9]{0,2})?,?([sp]=)?[A-Za-z0-9_-]{0,40}\\PC{0,4}") {
        let _ = (open(&text), scenario(&text));
    }
}

#[test]
fn a_link_names_its_chart_and_has_none_of_its_free_text() {
    let schema = r#"{"properties": {"mode": {"enum": ["a"]}, "code": {"writeOnly": true}}}"#;
    let files = [
        ("Chart.yaml", "{name: shop, version: 1.0.0+a, extends: rqlite}"),
        ("values.yaml", "{replicas: 5, custom: {}}"),
        ("custom.schema.json", schema),
    ];
    let shop = Chart::from_files(files.map(|(path, text)| (path.into(), text.into()))).unwrap();
    let custom = serde_json::json!({
        "mode": "a", "port": 8080, "ports": [1], "web": { "on": true, "dsn": "pear" }, "code": 4711, "apiToken": 1, "args": [1, "b"],
    });
    let values = serde_json::json!({ "replicas": 3, "custom": custom });
    let sharing = Sharing { chart: Some(&shop), ..Sharing::default() };
    let (shared, _) = sharing.share(&Target::default(), &values).unwrap();
    assert_eq!(shared.omitted, ["/custom/web/dsn", "/custom/code", "/custom/apiToken", "/custom/args"]);
    let link = mark_running(&shared.link);
    assert!(link.starts_with("v=1,running,c=shop@1.0.0+a,s="), "{link}");
    assert_eq!((chart(&link), chart("v=1")), (Ok(Some("shop@1.0.0+a".to_owned())), Ok(None)));
    let kept = serde_json::json!({ "mode": "a", "port": 8080, "ports": [1], "web": { "on": true } });
    assert_eq!(Value::from(open(&link).unwrap().values), serde_json::json!({ "replicas": 3, "custom": kept }));
    assert!(chart("v=1,c=a@$(b)").is_err());
}

fn chart_with(values: &str, schema: &Value) -> Chart {
    let files = [
        ("Chart.yaml", "{name: shop, version: 1.0.0, extends: rqlite}".to_owned()),
        ("values.yaml", values.to_owned()),
        ("custom.schema.json", schema.to_string()),
    ];
    Chart::from_files(files.map(|(path, text)| (path.into(), text))).unwrap()
}

/// Returns the chart's own values in a link as JSON, which shows their order, and the omitted ones.
fn linked(chart: &Chart, custom: &Value, chosen: &[&str]) -> (String, String) {
    let chosen: Vec<_> = chosen.iter().map(|path| format!("/custom/{path}")).collect();
    let sharing = Sharing { chart: Some(chart), chosen: &chosen, missing: &[] };
    let state = open(&sharing.share(&Target::default(), &json!({ "custom": custom })).unwrap().0.link).unwrap();
    (state.values["custom"].to_string(), state.omitted.join(" ").replace("/custom/", ""))
}

#[test]
fn a_link_has_the_chosen_texts_in_their_order_and_never_a_secret() {
    let chart =
        chart_with("custom: { tag: a, user: admin }", &json!({ "properties": { "code": { "writeOnly": true } } }));
    let custom = json!({
        "tag": "b", "user": "admin", "code": "pear", "url": "x://a:pear@b", "args": ["--password", "pear"],
        "vars": { "Z": "z", "P": "pear", "A": "a", "Q": "pear" },
        "env": [{ "name": "TZ", "value": "UTC" }, { "name": "API_KEY", "value": "pear" }],
    });
    let chosen = ["tag", "code", "url", "args", "vars/Z", "vars/A", "env"];
    let kept = json!({
        "tag": "b", "code": null, "url": null, "args": ["--password"], "vars": { "Z": "z", "P": null, "A": "a" },
        "env": [{ "name": "TZ", "value": "UTC" }, { "name": "API_KEY" }],
    });
    let omitted = "code url args/1 vars/P vars/Q env/1/value";
    assert_eq!(linked(&chart, &custom, &chosen), (kept.to_string(), omitted.to_owned()));
    let omitted = "tag code url args vars/Z vars/P vars/A vars/Q env";
    assert_eq!(linked(&chart, &custom, &[]), (r#"{"vars":{}}"#.to_owned(), omitted.to_owned()));
}

#[test]
fn without_a_choice_a_link_has_only_the_texts_that_the_schema_calls_public() {
    let public = json!({ "writeOnly": false });
    let entries = json!({ "items": { "properties": { "host": public } } });
    let schema =
        json!({ "properties": { "tag": public, "key": public, "hosts": public, "rules": entries, "mixed": entries } });
    let custom = json!({
        "tag": "b", "key": "-----BEGIN PRIVATE KEY-----", "hosts": ["a"], "rules": [{ "host": "a" }],
        "mixed": [{ "host": "a", "path": "/" }], "same": [{ "a": "b" }],
    });
    let kept = json!({ "tag": "b", "hosts": ["a"], "rules": [{ "host": "a" }] });
    let chart = chart_with("custom: { same: [{ a: b }] }", &schema);
    assert_eq!(linked(&chart, &custom, &[]), (kept.to_string(), "key mixed".to_owned()));
}

#[test]
fn values_that_are_still_missing_stay_missing_in_the_next_link() {
    let missing = ["/auth/probePassword".to_owned()];
    let (shared, _) =
        Sharing { missing: &missing, ..Sharing::default() }.share(&Target::default(), &json!({})).unwrap();
    assert_eq!(open(&shared.link).unwrap().omitted, missing);
}
