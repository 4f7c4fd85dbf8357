//! Who gets in by default, and what the plan says about a release from before these defaults.

use serde_json::{Value, json};

use crate::workdir::Workdir;

/// Returns the peers of the HTTP port besides the release's own pods. Null stands for everybody.
fn clients(values: &str) -> Value {
    let run = Workdir::with_values(values).run("rqchart template -f values.yaml -s networkpolicy.yaml -o json");
    let list: Value = run.stdout().parse().unwrap_or_else(|_| panic!("{run}"));
    list["items"][0]["spec"]["ingress"][0]["from"].as_array().map(|peers| &peers[1..]).into()
}

#[test]
fn without_a_password_only_the_namespace_gets_in() {
    let (namespace, everybody) = (json!([{ "podSelector": {} }]), Value::Null);
    let listed = json!([{ "namespaceSelector": { "matchLabels": { "team": "shop" } } }]);
    let anonymous = |permission| format!("auth: {{anonymous: [{permission}], probePassword: p, memberPassword: m}}");
    for (values, expected) in [
        ("{}".to_owned(), &namespace),
        ("auth: {openTo: namespace}".to_owned(), &namespace),
        ("auth: {openTo: all}".to_owned(), &everybody),
        (anonymous("query"), &namespace),
        (anonymous("ready"), &everybody),
        ("auth: {generate: true}".to_owned(), &everybody),
        ("auth: {generate: true, openTo: namespace}".to_owned(), &namespace),
        (format!("{{auth: {{openTo: all}}, networkPolicy: {{clients: {listed}}}}}"), &listed),
        (format!("{{auth: {{openTo: namespace}}, networkPolicy: {{clients: {listed}}}}}"), &listed),
    ] {
        assert_eq!(clients(&values), *expected, "{values}");
    }
}

#[test]
fn a_way_in_from_outside_needs_a_password_or_open_to_all() {
    let workdir = Workdir::new();
    for entrance in [
        "services.client.type=NodePort",
        "services.perPod.enabled=true,services.perPod.type=LoadBalancer",
        "readers.replicas=1,readers.service.externalIPs[0]=192.0.2.1",
        "gateway.httpRoute.parentRefs[0].name=public",
    ] {
        let code = |auth| workdir.run(&format!("rqchart lint --set '{entrance},auth.{auth}'")).code;
        assert_eq!(
            ["openTo=null", "openTo=namespace", "openTo=all", "generate=true"].map(code),
            [1, 1, 0, 0],
            "{entrance}"
        );
    }
}

#[test]
fn an_example_with_generated_secrets_is_no_preset() {
    let run = Workdir::new().run("rqchart template --preset production");
    assert!(["--preset three-nodes", "show examples production"].iter().all(|it| run.failure(2).contains(it)), "{run}");
    for (name, text) in rqchart::internal::chart::examples() {
        let has_secrets =
            !rqchart::render(text, &rqchart::Target::default()).unwrap().topology.access.generated.is_empty();
        assert_eq!(rqchart::internal::chart::presets().all(|(preset, _)| preset != name), has_secrets, "{name}");
    }
}

#[test]
fn the_plan_says_who_is_locked_out_and_how_to_keep_them() {
    let workdir = Workdir::new();
    workdir.write("old.yaml", "{auth: {openTo: all}, tls: {node: {secretName: a, mutual: false}}}");
    workdir.write("new.yaml", "tls: {node: {secretName: a}}");
    let run = workdir.run("rqchart plan old.yaml new.yaml -r rqdb");
    let texts = [
        "[locked-out]",
        "auth: { openTo: all }",
        "[mutual-node-tls]",
        "tls: { node: { mutual: false } }",
        "[rolling-restart]",
    ];
    assert!(texts.iter().all(|text| run.stdout().contains(text)), "{run}");
    assert!(["Stop all pods", "unknown-effect"].iter().all(|text| !run.stdout().contains(text)), "{run}");
}

#[test]
fn an_import_keeps_who_gets_in() {
    let workdir = Workdir::new();
    for values in [
        json!({ "auth": { "openTo": "all" }, "tls": { "node": { "secretName": "a", "mutual": false } } }),
        json!({ "auth": { "existingSecret": "a", "openTo": "namespace" } }),
        json!({ "paused": true, "auth": { "generate": true }, "tls": { "node": { "generate": true } } }),
        json!({ "auth": { "existingSecret": "a" }, "metrics": { "exporter": { "enabled": true, "allowAnyScraper": true } } }),
    ] {
        workdir.write("values.yaml", values.to_string());
        let run = workdir.run("rqchart template -f values.yaml | rqchart import manifests -");
        assert_eq!(serde_yaml::from_str::<Value>(run.stdout()).unwrap(), values, "{run}");
    }
}

#[test]
fn only_the_owner_can_read_a_file_with_a_secret() {
    let workdir = Workdir::with_values(
        "auth: {users: [{username: a, password: b, permissions: [all]}], probePassword: p, memberPassword: m}",
    );
    let write = "rqchart template -f values.yaml --output-dir out && rqchart export helm -f values.yaml -d chart";
    let private = "find out chart -type f -perm 600 | sort";
    let expected = "chart/manifests/secret-auth.yaml\nout/rqlite/templates/secret-auth.yaml\n";
    assert_eq!(workdir.run(&format!("umask 022; {write} && {private}")).stdout(), expected);
    assert_eq!(workdir.run(&format!("chmod -R go+r out chart; {write} && {private}")).stdout(), expected);
}
