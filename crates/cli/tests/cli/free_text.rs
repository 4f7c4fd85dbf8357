//! No report for people shows free text: a marker goes into each place for it, and each report is searched.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use crate::sample::sample_size;
use crate::workdir::Workdir;

/// Valid values, with `MARK` in each place.
const VALID: &str = r#"
extraEnv: [{ name: LOGIN, value: "MARK" }, { name: LINES, value: "a\nMARK\n" }]
extraArgs: ["-http-allow-origin=MARK", "-raft-log-level=INFO"]
extraContainers: [{ name: a, image: "a:1", command: [run, "MARK"], args: [-u, "MARK", "--as=MARK"], env: [{ name: B, value: "MARK" }] }]
lifecycle: { postStart: { httpGet: { port: 80, path: "/a?b=MARK", httpHeaders: [{ name: X-Login, value: "MARK" }] } } }
cdc: { endpoint: "https://example.com/changes?a=1&b=MARK" }
podAnnotations: { hook: "https://example.com/?code=MARK", checks: '{"login": "MARK"}', snippet: "login MARK;" }
backup: { scheduled: { schedule: "@daily", remote: { type: webdav, path: a, secretName: a, options: { url: "https://a.example", headers: "X-A,MARK" } } } }
extraObjects:
  - { apiVersion: v1, kind: ConfigMap, metadata: { name: more }, data: { LOGIN: "MARK", app.ini: "[a]\nlogin MARK\n", cluster.env: "A=MARK" } }
  - { apiVersion: v1, kind: ConfigMap, metadata: { name: web-scripts }, data: { start.sh: "login MARK" } }
  - { apiVersion: v1, kind: ConfigMap, metadata: { name: web-metrics }, data: { config.yml: "login: MARK" } }
patches: [{ kind: StatefulSet, json: [{ op: add, path: /spec/template/spec/containers/0/env/-, value: { name: C, value: "MARK" } }] }]
"#;

/// Values with a finding in or beside the marker.
const WRONG: &[&str] = &[
    r#"extraEnv: [{ name: A, value: "MARK", valu: "MARK" }, "A=MARK"]"#,
    r#"extraEnv: [{ name: A, value: "MARK" }, { name: A, value: "b" }]"#,
    r#"extraEnv: { A: "MARK" }"#,
    r#"extraEnvVars: [{ name: A, value: "MARK" }]"#,
    "extraEnv:\n- name: A\n  value: MARK: b\n",
    "extraEnv:\n- name: A\n  value: \"MARK\n",
    "extraEnv:\n- name: A\n  value: !MARK b\n",
    "extraEnv:\n- name: A\n  value: *MARK\n",
    "extraEnv:\n- name: A\n  value: aMARK\n  value: bMARK\n",
    r#"extraArgs: ["--login=MARK", "MARK", "--long=MARK and so much more text that the message has to cut it somewhere"]"#,
    r#"extraArgs: ["-login=MARK", "-raft-snap=MARK", "-join=MARK", "-raft-log-level=MARK"]"#,
    r#"extraContainers: [{ name: a, image: "a:1", args: "MARK", env: "MARK" }]"#,
    r#"cdc: { endpoint: "htps://example.com/?a=MARK" }"#,
    r#"cdc: { endpoint: "example.com/?a=MARK" }"#,
    r#"cdc: { endpoint: "https://MARK@example.com/" }"#,
    r#"backup: { scheduled: { schedule: "@daily", remote: { type: sftp, path: a, options: { usr: "MARK", port: "MARK" } } } }"#,
    r#"patches: [{ kind: StatefulSet, json: [{ op: test, path: /spec/template/spec/containers/0/args/0, value: "MARK" }] }]"#,
    r#"{ apiVersion: v1, kind: Pod, metadata: { name: a }, spec: { containers: [{ name: a, image: a, args: "MARK" }] } }"#,
    "apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - args:\n    - MARK: a: b\n",
    "apiVersion: rqchart.github.io/v1\nkind: RqliteCluster\nmetadata: { name: a, namespace: a }\nspec: { extraArgs: [\"MARK\"] }",
];

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(2), max_shrink_iters: 0, rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn no_report_has_the_marker(word in "[a-z]{4}[A-Z0-9]{4}", end in "[-+/_.]{1,2}[a-z]") {
        assert_hidden(&word, &end);
    }
}

/// Messages hide a plain word only in quotes.
#[test]
fn no_report_has_a_plain_word() {
    assert_hidden("pearwood", "");
}

fn assert_hidden(word: &str, end: &str) {
    let workdir = Workdir::new();
    let write =
        |name: &str, text: &str, more: &str| workdir.write(name, text.replace("MARK", &format!("{word}{end}{more}")));
    write("none.yaml", "{}", "");
    write("old.yaml", VALID, "");
    write("new.yaml", VALID, "x");
    WRONG.iter().enumerate().for_each(|(index, text)| write(&format!("wrong/{index}.yaml"), text, ""));
    let plans = [
        "none.yaml old.yaml",
        "old.yaml new.yaml",
        "old.yaml new.yaml -o markdown",
        "old.yaml none.yaml -o markdown",
        "wrong/18.yaml none.yaml",
    ];
    let lints = ["text", "github", "gitlab", "sarif", "junit"].map(|format| format!("lint wrong/*.yaml -o {format}"));
    for line in plans.map(|sides| format!("plan {sides}")).into_iter().chain(lints) {
        let report = workdir.run(&format!("rqchart {line}")).to_string();
        let leaks: Vec<_> = report.lines().filter(|line| line.contains(word)).collect();
        assert!(leaks.is_empty() && report.contains("***"), "{line}: {leaks:#?}\n{report}");
    }
    assert!(!workdir.run("rqchart fn < wrong/19.yaml >/dev/null").failure(1).contains(word));
    for flag in ["--show-values", "-o json"] {
        assert!(workdir.run(&format!("rqchart plan old.yaml new.yaml {flag}")).stdout().contains(word));
        assert!(workdir.run(&format!("rqchart lint wrong/0.yaml {flag}")).to_string().contains(word));
    }
}

#[test]
fn recognized_secrets_are_hidden_also_on_request() {
    let workdir = Workdir::with_values(
        "extraEnv:\n- { name: DB_PASS, value: quince }\n- { name: DSN, value: 'host=a password=quince port=1' }\n\
         - { name: ODBC, value: 'Uid=a;Pwd=quince;' }\n- { name: HOOK, value: 'https://a.example/?a=1&token=quince' }\n\
         - { name: BYPASS, value: shown }\n",
    );
    workdir.write("none.yaml", "{}");
    for flag in ["--show-values", "-o json"] {
        let plan = workdir.run(&format!("rqchart plan none.yaml values.yaml {flag}")).to_string();
        assert!(!plan.contains("quince") && plan.contains("BYPASS") && plan.contains("DB_PASS"), "{plan}");
    }
    let findings = workdir.run("rqchart lint -o json --set-literal 'cdc.endpoint=htps://a.example/?a=1&token=quince'");
    assert!(findings.code == 1 && !findings.stdout().contains("quince"), "{findings}");
    // A script must carry the value to work.
    let plan = "rqchart plan none.yaml none.yaml --set 'extraEnv[0].name=DB_PASS,extraEnv[0].value=quince'";
    assert!(workdir.run(&format!("{plan} -o script")).stdout().contains("quince"));
    assert!(!workdir.run(&format!("{plan} -o markdown")).stdout().contains("quince"));
}

#[test]
fn counts_times_and_paths_of_the_chart_are_shown() {
    let values = "--preset users-and-tls --set replicas=5,membership.grace=10m";
    let plan = Workdir::with_values("{}").run(&format!("rqchart plan values.yaml values.yaml {values}")).to_string();
    assert!(plan.contains("VOTERS=5") && plan.contains("timeout=10m") && plan.contains("-auth=/etc/"), "{plan}");
}

#[test]
fn no_reading_of_an_ambiguous_number_is_shown() {
    let run = Workdir::with_values("extraEnv: [{ name: PIN, value: 012345 }]").run("rqchart lint values.yaml");
    assert!(!["12345", "5349"].iter().any(|number| run.failure(1).contains(number)), "{run}");
}

#[test]
fn names_are_not_hidden() {
    let workdir = Workdir::new();
    let object =
        "{ apiVersion: v1, kind: ConfigMap, metadata: { name: shop-web }, data: { A: shop, B: web }, datum: {} }";
    workdir.write("values.yaml", format!("extraObjects:\n- {object}\n- {object}\n"));
    let run = workdir.run("rqchart lint shop -f values.yaml").to_string();
    assert!(run.contains("ConfigMap shop-web: ") && !run.contains("A: shop"), "{run}");
}

#[test]
fn the_first_annotation_of_a_pod_is_hidden_too() {
    let workdir = Workdir::new();
    for (name, metadata) in [
        ("none", "{}"),
        ("labels", "{ labels: { a: b } }"),
        ("new", r#"{ labels: { a: b }, annotations: { checks: '{"login": "pear"}' } }"#),
    ] {
        let pod = format!(
            "{{ metadata: {metadata}, spec: {{ restartPolicy: Never, containers: [{{ name: a, image: 'a:1' }}] }} }}"
        );
        let job =
            format!("{{ apiVersion: batch/v1, kind: Job, metadata: {{ name: a }}, spec: {{ template: {pod} }} }}");
        workdir.write(&format!("{name}.yaml"), format!("extraObjects: [{job}]"));
    }
    for old in ["none", "labels"] {
        let report = workdir.run(&format!("rqchart plan {old}.yaml new.yaml")).to_string();
        assert!(report.contains("checks") && !report.contains("pear"), "{report}");
    }
}
