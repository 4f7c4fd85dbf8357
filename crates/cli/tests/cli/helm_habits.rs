//! What users of Helm type, and what their pipelines feed the program. `tests/tools/helm_flags.rs` tries each flag.

use serde_json::json;

use crate::kubeconfig::{kubeconfig, start_server};
use crate::plan::with_kubectl;
use crate::workdir::Workdir;

/// Runs commands against a server without objects. Checks the exit code, a text, and that nothing prints `hidden`.
#[track_caller]
fn check(workdir: &Workdir, cases: &[(&str, i32, &str)]) {
    workdir.write("config", kubeconfig(&start_server(), &json!({ "token": "good" })));
    for (line, code, expected) in cases {
        let run = workdir.run(&format!("export KUBECONFIG=config; exec 2>&1; {line}"));
        assert!(run.code == *code && run.stdout().contains(expected) && !run.stdout().contains("hidden"), "{run}");
    }
}

#[test]
fn a_version_with_a_value_is_never_a_success() {
    let refusal = "--version chooses only a chart whose oci:// address";
    check(
        &Workdir::new(),
        &[
            ("rqchart apply rqdb --yes --version 2.0.0", 2, refusal),
            ("rqchart lint --version=2.0.0", 2, refusal),
            ("rqchart plan --version '' a b", 2, refusal),
            ("rqchart export helm --version 2.0.0 -d chart", 2, refusal),
            ("rqchart --version 2.0.0 apply rqdb", 2, refusal),
            ("rqchart upgrade rqdb --yes --version", 2, refusal),
            ("rqchart template rqdb --version", 0, "nothing else is done\nrqchart-template 0.1.0"),
            ("rqchart package --version 2.0.0", 0, "rqlite-2.0.0.tgz"),
            ("rqchart version --short", 0, "rqchart 0.1.0"),
        ],
    );
}

#[test]
fn flags_and_charts_work_or_are_refused_with_advice() {
    check(
        &Workdir::new(),
        &[
            (
                "rqchart install a --password hidden --kube-token=hidden",
                2,
                "helm registry login first\n       --kube-token: ",
            ),
            ("rqchart install a rqlite/rqlite", 2, "rqchart import helm"),
            ("rqchart install a https://a:hidden@example.com/b.tgz", 2, "reads no chart repository"),
            ("rqchart install a values.yaml", 2, "write -f values.yaml"),
            ("rqchart uninstall a --wait=false", 2, "always waits"),
            ("rqchart upgrade a --wait --atomic --timeout 5m0s", 2, "has no release a"),
            (
                "rqchart upgrade a --wait --wait --atomic --rollback-on-failure --no-hooks --no-hooks",
                2,
                "has no release a",
            ),
            ("rqchart uninstall a --no-hooks --no-hooks", 2, "has no release a"),
            ("rqchart template a --no-hooks --no-hooks", 0, "kind: StatefulSet"),
            ("rqchart upgrade a", 2, "has no release a. To install it, add --install"),
            ("rqchart uninstall a", 2, "has no release a"),
            ("rqchart uninstall a --ignore-not-found", 0, "has no release a"),
            ("rqchart -n db list -o json", 0, "[]"),
            ("rqchart repo add a b", 2, "Leave this command out"),
            ("rqchart package --version 7.0.0 && rqchart template a rqlite-7.0.0.tgz", 0, "rqlite-7.0.0\n"),
        ],
    );
}

#[test]
fn each_command_for_a_cluster_refuses_another_target_of_helm() {
    let commands = [
        "apply a --yes",
        "install a --yes",
        "upgrade a --yes",
        "rollback a 1 --yes",
        "delete a --yes",
        "uninstall a --yes",
        "restore a --from backup.sqlite --yes",
        "recover a --yes",
        "backup a --job",
        "shell a -c VACUUM",
        "test",
        "status a",
        "logs a",
        "list",
        "history a",
        "get values a",
        "get manifest a",
        "get hooks a",
        "users edit -r a --remove app --yes",
        "plan --from-cluster -r a values.yaml",
        "import manifests --from-cluster -r a",
    ];
    let conflicts = [
        ("HELM_NAMESPACE=db", "HELM_NAMESPACE is db, but rqchart ignores it and uses the namespace default"),
        ("HELM_KUBECONTEXT=staging", "HELM_KUBECONTEXT is staging, but rqchart ignores it and uses the context prod"),
    ];
    let workdir = Workdir::with_values("{}");
    workdir.write("backup.sqlite", "");
    workdir.write("config", kubeconfig(&start_server(), &json!({ "token": "good" })));
    let path = with_kubectl(&workdir, "[ \"$2\" = current-context ] && echo prod");
    for command in commands {
        let run = |variables: &str, flags: &str| {
            workdir.run(&format!("{path} KUBECONFIG=config {variables} rqchart {command} {flags} </dev/null"))
        };
        for (variable, conflict) in conflicts {
            let refusal = run(variable, "");
            let text = refusal.failure(2);
            assert!(text.contains(&format!("error: {conflict}")) && text.contains("nothing was done"), "{refusal}");
        }
        let decided = run("HELM_NAMESPACE=db HELM_KUBECONTEXT=staging", "-n default --context prod").to_string();
        assert!(!decided.contains("but rqchart ignores it") && !decided.contains("Usage:"), "{decided}");
    }
}

#[test]
fn variables_of_helm_only_matter_if_they_differ_and_no_flag_decides() {
    check(
        &Workdir::new(),
        &[
            ("HELM_KUBECONTEXT=staging rqchart list --kube-context prod", 0, "NAME"),
            ("HELM_KUBECONTEXT=prod HELM_NAMESPACE=default rqchart list", 0, "NAME"),
            ("HELM_NAMESPACE=db rqchart list -A", 0, "NAME"),
            ("HELM_NAMESPACE=db rqchart delete a -n ''", 2, "error: HELM_NAMESPACE is db"),
            ("HELM_KUBETOKEN=hidden rqchart apply a", 2, "error: HELM_KUBETOKEN is set"),
            ("HELM_NAMESPACE=db HELM_KUBECONTEXT=staging rqchart template", 0, "warning: HELM_NAMESPACE is db"),
            ("HELM_NAMESPACE=db rqchart export helm a -d chart", 0, "warning: HELM_NAMESPACE is db"),
        ],
    );
}

#[test]
fn debug_logs_each_request_without_credentials() {
    let request = "API server: GET /apis/apps/v1/namespaces/default/statefulsets: 404 after ";
    check(
        &Workdir::new(),
        &[("rqchart list --debug", 0, request), ("rqchart list --debug 2>&1 | grep -c good", 1, "0")],
    );
}

#[test]
fn an_empty_pipe_is_an_error_and_an_empty_file_a_note() {
    let workdir = Workdir::new();
    check(
        &workdir,
        &[
            ("false | rqchart template -f -", 2, "error: <stdin> is empty"),
            ("false | rqchart package -f -", 2, "error: <stdin> is empty"),
            ("echo {} >a; false | rqchart plan a -f -", 2, "error: <stdin> is empty"),
            ("mkfifo pipe; : >pipe & rqchart lint -f pipe", 2, "error: pipe is empty"),
            ("echo | rqchart template -f - --strict", 1, "warning[missing-key]: <stdin> is empty"),
            (": >empty; rqchart template -f - <empty", 0, "kind: StatefulSet"),
            (": >empty; rqchart lint -f empty --strict", 0, "note: empty is empty"),
        ],
    );
    workdir.run("echo '# nothing' | rqchart lint -f - && echo | rqchart lint -f - --allow empty-input").success();
}

/// Returns the first line of each finding for a password, and more values.
fn findings(password: &str, more: &str) -> Vec<String> {
    let users = json!([{ "username": "app", "password": password, "permissions": ["all"] }]);
    let auth = json!({ "users": users, "probePassword": "p", "memberPassword": "m" });
    let run = Workdir::with_values(format!("auth: {auth}\n{more}")).run("rqchart lint -f values.yaml 2>&1");
    assert!(!run.stdout().contains(password), "{run}");
    run.stdout()
        .lines()
        .filter_map(|line| Some(line.strip_prefix("values.yaml")?.split_once(' ')?.1.to_owned()))
        .collect()
}

#[test]
fn secrets_that_a_pipeline_has_not_replaced_are_named() {
    let about = |severity: &str, text: &str| [format!("{severity}[invalid-value]: auth.users[0].password: {text}")];
    for password in ["${DB_PASSWORD}", "x-{{ .Values.a }}", "$DB_PASSWORD", "<no value>", "$(cat a)"] {
        let expected = about("warning", "this secret looks like a placeholder, but rqchart uses it as it is");
        assert_eq!(findings(password, ""), expected);
    }
    let sops =
        "replicas: 'ENC[AES256_GCM,data:Mw==]'\nsops: {lastmodified: '2026-01-01', mac: 'ENC[AES256_GCM,data:a]'}";
    assert_eq!(
        findings("ENC[AES256_GCM,data:YQ==]", sops),
        about("error", "these values are still encrypted with SOPS")
    );
    assert_eq!(findings("ref+vault://db#/app", ""), about("error", "this is a reference of vals, and not its value"));
    // Kubernetes and later tools replace these.
    let later =
        "extraEnv: [{name: API_TOKEN, value: $(OTHER)}]\npodAnnotations: {a: 'ENC[AES256_GCM,data:a]', b: '${B}'}";
    assert_eq!(findings("a$B{c}$", later), [""; 0]);
}

#[test]
fn help_is_a_command_too() {
    let workdir = Workdir::new();
    for command in ["", "apply", "get values"] {
        let [word, flag] = [format!("help {command}"), format!("{command} --help")];
        assert_eq!(
            workdir.run(&format!("rqchart {word}")).success(),
            workdir.run(&format!("rqchart {flag}")).success()
        );
    }
}

#[test]
fn commands_of_other_tools_get_the_way_in_rqchart() {
    for (line, expected) in [
        ("diff upgrade rqdb -f values.yaml", "rqchart plan --from-cluster"),
        ("-n db scale rqdb --replicas 5", "--set replicas=5"),
        ("restart rqdb", "--set revision="),
        ("logs rqdb -f", "kubectl logs -f"),
        ("get notes rqdb", "rqchart status"),
    ] {
        let run = Workdir::new().run(&format!("rqchart {line}"));
        assert!(run.failure(2).contains(expected), "{run}");
    }
}

#[test]
fn values_of_the_official_chart_lead_to_the_import() {
    for (values, count) in
        [("replicaCount: 3\npersistence: {size: 1Gi}", 1), ("rqlite: {replicaCount: 3}", 1), ("replica: 3", 0)]
    {
        let run = Workdir::with_values(values).run("rqchart template -f values.yaml");
        assert_eq!(run.failure(1).matches("rqchart import helm values.yaml").count(), count, "{run}");
    }
}
