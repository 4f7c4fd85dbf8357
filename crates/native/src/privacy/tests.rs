use rqchart_core::internal::schema::Setting;
use serde_json::json;

use super::*;
use crate::values;

fn chart_with(values: &str, schema: &Value) -> Chart {
    let files = [
        ("Chart.yaml", "{name: shop, version: 1.0.0, extends: rqlite}".to_owned()),
        ("values.yaml", values.to_owned()),
        ("custom.schema.json", schema.to_string()),
    ];
    Chart::from_files(files.map(|(path, text)| (path.into(), text))).unwrap()
}

/// Returns the paths of the values that aren't public. A secret has a `!`.
fn private(text: &str, chart: Option<&Chart>) -> String {
    let values = values::file("", text.as_bytes()).into_values();
    let line = |it: Private| format!("{}{}", it.path, if it.is_secret { "!" } else { "" });
    find(&values, chart).into_iter().map(line).collect::<Vec<_>>().join(" ")
}

/// Collects the settings that take free text: any text, or keys that the schema doesn't list.
fn collect_free(setting: Setting<'_>, path: &str, found: &mut BTreeSet<String>) {
    if setting.accepts("array") {
        return collect_free(setting.child("0").unwrap(), path, found);
    }
    let entries = setting.child("any key");
    let is_text = setting.accepts("string") || setting.kind() == "anything";
    let is_public = setting.alternatives().iter().any(|value| value.is_string() && setting.is_public(value));
    let is_open = setting.accepts("object") && !setting.is_closed() && entries.is_none();
    if is_open || is_text && !is_public && !setting.is_secret() {
        found.insert(path.trim_start_matches('.').to_owned());
    }
    if let Some(entry) = entries {
        collect_free(entry, path, found);
    }
    setting.names().for_each(|name| collect_free(setting.child(name).unwrap(), &format!("{path}.{name}"), found));
}

/// A new setting appears here unless it has a form of `settings/public.rs`.
#[test]
fn these_settings_are_free_text() {
    let mut found = BTreeSet::new();
    collect_free(Reference::built_in().root(), "", &mut found);
    let is_shown = |path: &String| !path.starts_with("readers.") && !path.ends_with("nnotations");
    assert!(found.contains("podAnnotations") && found.contains("ingress.annotations"));
    insta::assert_snapshot!(found.into_iter().filter(is_shown).collect::<Vec<_>>().join("\n"), @"
    affinity
    backup.scheduled.remote.options
    backup.scheduled.remote.path
    cdc.endpoint
    cdc.serviceId
    cdc.tableFilter
    extraArgs
    extraContainers
    extraEnv.value
    extraEnv.valueFrom
    extraInitContainers
    extraObjects
    extraObjects.metadata
    extraVolumeClaimTemplates.spec
    extraVolumeMounts.subPath
    extraVolumeMounts.subPathExpr
    extraVolumes
    global
    initSql.text
    lifecycle.postStart
    lifecycle.preStop
    livenessProbe.handler
    metrics.alerts.alertLabels
    metrics.alerts.extraRules
    metrics.alerts.runbookUrl
    metrics.podMonitor.metricRelabelings
    metrics.podMonitor.relabelings
    patches.json.value
    patches.merge
    podSecurityContext.appArmorProfile.localhostProfile
    podSecurityContext.seccompProfile.localhostProfile
    podSecurityContext.sysctls.value
    readinessProbe.handler
    rqlite.http.allowOrigin
    securityContext.appArmorProfile.localhostProfile
    securityContext.capabilities.add
    securityContext.capabilities.drop
    securityContext.seccompProfile.localhostProfile
    startupProbe.handler
    ");
}

#[test]
fn only_what_the_schema_knows_is_public() {
    for (text, expected) in [
        ("{replicas: 5, image: {tag: 10.2.7, pullPolicy: Always}, labels: {a: b}, paused: true}", ""),
        ("{ingress: {hosts: [{host: a.test}]}, tolerations: [{key: a}], auth: {existingSecret: a}}", ""),
        ("securityContext: {capabilities: {drop: [ALL]}}", ""),
        ("{replicas: pear, storage: {size: pear}, formation: pear}", "/replicas /storage/size /formation"),
        (
            "{extraEnv: [{name: A, value: 1}], extraArgs: [-a], podAnnotations: {a: b}}",
            "/extraEnv /extraArgs /podAnnotations/a",
        ),
        ("extraEnv: [{name: STRIPE_KEY, value: a}, {name: B, value: b}]", "/extraEnv /extraEnv/0/value!"),
        (
            "{initSql: {text: a}, cdc: {endpoint: 'https://a.test/pear', rowIdsOnly: true}}",
            "/initSql/text /cdc/endpoint",
        ),
        ("extraVolumes: [{name: a, secret: {secretName: b, defaultMode: 256, items: [{key: c}]}}]", "/extraVolumes"),
        ("auth: {generat: true, users: [{username: a, password: 1}]}", "/auth/generat /auth/users/0/password!"),
        ("{port: 1, env: {STRIPE_KEY: a, B: b}}", "/port /env /env/STRIPE_KEY!"),
        ("{config: {ldap: {bindPw: a}}, custom: {a: 1}}", "/config /config/ldap/bindPw! /custom"),
    ] {
        assert_eq!(private(text, None), expected, "{text}");
    }
}

#[test]
fn a_chart_says_which_of_its_values_are_secrets() {
    let (marked, public) = (json!({ "writeOnly": true }), json!({ "writeOnly": false }));
    let fields = json!({
        "code": { "anyOf": [marked, { "type": "null" }] }, "logins": marked, "csrfToken": public, "hosts": public,
        "mode": { "oneOf": [{ "const": "a" }] },
    });
    let example = "  #   login: |\n  #     -----BEGIN PRIVATE KEY-----\n";
    let chart = chart_with(
        &format!("custom:\n  token: {{ lifetime: 1h }}\n  app: {{}}\n{example}"),
        &json!({ "properties": fields }),
    );
    for (custom, expected) in [
        ("{port: 1, mode: a, csrfToken: a, hosts: [a], ports: [1], isOn: true, note: ''}", ""),
        (
            "{mode: b, existingSecret: a, accessCode: 1, topologyKey: a}",
            "/mode /existingSecret /accessCode /topologyKey",
        ),
        ("{code: 1, logins: {a: b}, adminPin: 1, tls: {key: a}}", "/code! /logins/a! /adminPin /tls/key!"),
        ("{csrfToken: 'x://a:b@c', secrets: {a: b}, apiKeys: [a]}", "/csrfToken! /secrets/a! /apiKeys/0!"),
        ("{app: {login: a}, login: a}", "/app/login! /login"),
        (r#"{one: "a: b\npassword: c", two: "a: b\npassword: $C"}"#, "/one! /two"),
        ("{token: {lifetime: 2h}, args: [--password, a]}", "/token/lifetime /args /args/1!"),
    ] {
        assert_eq!(private(&format!("custom: {custom}"), Some(&chart)).replace("/custom", ""), expected, "{custom}");
    }
}

fn concealed(text: &str) -> (String, String) {
    let Concealed { text, values, omitted } = conceal(text, None).unwrap();
    assert_eq!(*values::file("", text.as_bytes()).values(), values);
    (text, omitted.join(" "))
}

#[test]
fn concealing_keeps_comments_and_layout() {
    for (text, expected, omitted) in [
        (
            "# Mine\nauth:\n    probePassword: pear # old\n    users:\n    - password: pear\n      username: a # Ada\n",
            "# Mine\nauth:\n    users:\n    - username: a # Ada\n",
            "/auth/probePassword /auth/users/0/password",
        ),
        (
            "\u{feff}auth:\r\n  probePassword: pear\r\na: 1 # b\r\n",
            "\u{feff}auth: {}\r\na: 1 # b\r\n",
            "/auth/probePassword",
        ),
        ("a:\n- token: pear\n  pw: pear\n  b: 1 # c\n  d: 2\n", "a:\n- b: 1 # c\n  d: 2\n", "/a/0/token /a/0/pw"),
        ("extraArgs: [-password=pear, -a, -token=pear] # b", "extraArgs: [-a] # b", "/extraArgs/0 /extraArgs/2"),
        (r#"{"a": {"token": "pear"}, "b": 1, "pw": "pear"}"#, r#"{"a": {}, "b": 1}"#, "/a/token /pw"),
        ("a: |\n  -----BEGIN PRIVATE KEY-----\n  pear\n  -----END PRIVATE KEY-----\n# b\nc: 1\n", "# b\nc: 1\n", "/a"),
        (
            "extraObjects:\n- kind: Secret # a\n  stringData:\n    b: pear\n",
            "extraObjects:\n- kind: Secret # a\n",
            "/extraObjects/0/stringData",
        ),
    ] {
        assert_eq!(concealed(text), (expected.to_owned(), omitted.to_owned()), "{text}");
    }
}

#[test]
fn comments_with_secrets_go() {
    for comment in [
        "# password: pear",
        "# The old password: pear",
        "  # - { username: a, password: pear }",
        "# - { name: API_TOKEN, value: pear }",
        "# https://a:pear@b.test",
        "# -----BEGIN PRIVATE KEY-----\n# pear\n# -----END PRIVATE KEY-----",
        "# stringData:\n#   a: pear",
        "# token: |\n#   pear",
        "# - name: API_TOKEN\n#   value: pear",
    ] {
        let (text, omitted) = concealed(&format!("a: 1 # token: pear\n{comment}\n# Mine\nb: 2\n"));
        assert!(!text.contains("pear") && text.starts_with("a: 1\n") && text.ends_with("# Mine\nb: 2\n"), "{text}");
        assert_eq!(omitted, "");
    }
}

#[test]
fn no_copy_of_a_secret_stays() {
    for text in [
        "a: &a pear\nauth: { probePassword: *a }\n",
        "auth: { probePassword: &a pear }\na: *a\n",
        "a: &a { password: pear, b: 1 }\nc: { <<: *a }\n",
        "a: { <<: { password: pear }, password: null }\n",
        "auth: { probePassword: pear }\nauth: {}\n",
        "password: pear\n---\npassword: null\n",
    ] {
        assert!(!concealed(text).0.contains("pear"), "{text}");
    }
}

#[test]
fn a_text_without_secrets_stays_as_it_is() {
    let own = ["", "# a", "a: &a  b\nc: *a", "extraEnv: [{name: A,   value: b}]\n---\n{}", "auth: {probePassword: ''}"];
    for text in crate::chart::examples().map(|(_, text)| text).chain(own) {
        assert_eq!(concealed(text), (text.to_owned(), String::new()));
    }
    assert_eq!(conceal("a: [", None), None);
    let text = "custom: { password: changeme }";
    assert_eq!(conceal(text, Some(&chart_with(text, &json!({})))).unwrap().text, text);
}

/// A pass over the text for each secret would take many minutes.
#[test]
fn many_secrets_are_removed_at_once() {
    let entries = |line: fn(usize) -> String| (0..20_000).map(line).collect::<String>();
    let lines = entries(|at| format!("  a{at}_token: pear\n  b{at}: 1 # pw: pear\n"));
    let one_line = entries(|at| format!("a{at}_token: pear, b{at}: 1, "));
    for text in [format!("# Mine\na:\n{lines}"), format!("# Mine\na: {{{one_line}}}")] {
        let text = concealed(&text).0;
        assert!(text.starts_with("# Mine") && !text.contains("pear"));
    }
}
