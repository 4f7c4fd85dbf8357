//! Tests the steps of plans without a cluster: their order, and that their commands are correct shell that notices failures.

use std::collections::BTreeSet;
use std::fs;
use std::io::Write as _;
use std::os::unix::fs::PermissionsExt as _;
use std::process::{Command, Stdio};

use rqchart::plan::{plan, text};
use rqchart_core::plan::{Plan, Source, Sources};
use rqchart_tests::programs;
use rqchart_tests::skip::skip;
use rqchart_tests::version;

use crate::plan::{CONSEQUENCES, read};

/// Old values, new values, and some texts of the steps, in order.
const STEPS: &[(&str, &str, &[&str])] = &[
    (
        "{}",
        "replicas: 5\ntls: {client: {secretName: a}}",
        &["kubectl scale -n default statefulset/shop --replicas=5", "kubectl apply"],
    ),
    (
        "storage: {ephemeral: true}",
        "storage: {ephemeral: true}\nmembership: {recovery: {survivor: 0, attempt: a}}",
        &["Don't go on: deleting the survivor's pod would delete its data"],
    ),
    (
        "{}",
        "revision: a\nmembership: {recovery: {survivor: 0, attempt: a}}",
        &["Don't go on: apply membership.recovery without"],
    ),
    // With the same labels, Services would select the pods of both releases.
    ("{}", "fullnameOverride: other", &["as a release with another name, and load the backup"]),
    (
        "replicas: 5",
        "storage: {storageClassName: fast}",
        &[
            "storageclass/fast",
            "--replicas=3",
            "shop-4 shop-3",
            "for i in $(seq 2 -1 0)",
            "readyReplicas}'=3",
            "kubectl delete -n default pvc/data-shop-",
        ],
    ),
    (
        "image: {tag: 8.43.4}\nupdateStrategy: {type: OnDelete}",
        "updateStrategy: {type: OnDelete}",
        &["rqlite:9.4.5", "for i in $(seq 2 -1 0)", "kubectl apply", "for i in $(seq 2 -1 0)"],
    ),
    (
        "image: {tag: 8.43.4}\nupdateStrategy: {partition: 2}",
        "updateStrategy: {partition: 2}",
        &["rqlite:9.4.5", r#"{"rollingUpdate":null}"#, "kubectl rollout status"],
    ),
    (
        "updateStrategy: {type: OnDelete}",
        "replicas: 5\nrevision: a\nupdateStrategy: {type: OnDelete}",
        &["for i in $(seq 4 -1 0)", "readyReplicas}'=5", "kubectl delete"],
    ),
    (
        "image: {tag: 9.4.5}\nupdateStrategy: {type: OnDelete}",
        "replicas: 5\nupdateStrategy: {type: OnDelete}",
        &["--replicas=5", "readyReplicas}'=5", "for i in $(seq 4 -1 0)"],
    ),
    (
        "tls: {node: {issuer: {name: a}}}",
        "tls: {node: {issuer: {name: b}}}",
        &[
            "--replicas=0",
            r#"kubectl patch -n default certificate.cert-manager.io/shop-node-tls --type=merge -p '{"spec":{"issuerRef":{"name":"b"}}}'"#,
            "kubectl wait -n default secret/shop-node-tls",
            "kubectl apply",
        ],
    ),
    (
        "image: {tag: 9.4.5}",
        "replicas: 5\nstorage: {size: 20Gi}",
        &[
            "--replicas=5",
            "membership.grace",
            "Upgrade shop-4 alone",
            r#"{"partition":4}"#,
            "@IMAGE@",
            r#"{"rollingUpdate":null}"#,
            "for i in $(seq 0 1 4); do kubectl patch -n default",
            "--cascade=orphan",
        ],
    ),
    (
        "readers: {autoscaling: {minReplicas: 2, maxReplicas: 6, targetCPUUtilizationPercentage: 50}}",
        "storage: {size: 20Gi}\nreaders: {autoscaling: {minReplicas: 2, maxReplicas: 6, targetCPUUtilizationPercentage: 50}}",
        &[
            "n=$(kubectl get -n default statefulset/shop-readers -o jsonpath='{.spec.replicas}') && (for i in $(seq 0 1 $((n - 1)))",
        ],
    ),
    (
        "readers: {replicas: 3}\nmembership: {grace: null}",
        "membership: {grace: null}",
        &["kubectl delete -n default", "statefulset/shop-readers", ".remove", "shop-readers-2"],
    ),
    (
        "replicas: 7\nmembership: {grace: null}",
        "membership: {grace: null}\nrevision: a",
        &["--replicas=3", ".remove", "shop-6 shop-5 shop-4 shop-3"],
    ),
    // Members are removed, and no step waits for the grace.
    (
        "replicas: 5",
        "replicas: 1",
        &[
            "--replicas=3",
            "x shop-4 shop-3",
            "--replicas=2",
            "x shop-2",
            "x shop-1",
            "--replicas=1",
            "kubectl apply -f",
        ],
    ),
    ("replicas: 5", "{}", &["kubectl apply -f", "{.status.replicas}'=3", "x shop-4 shop-3"]),
    // The manifests are tried before the StatefulSet is deleted, and a paused tool is resumed.
    ("{}", "formation: parallel", &["create --dry-run=server", "pause it", "--cascade=orphan", "resume it"]),
    // Kubernetes refuses a partition while the strategy is OnDelete.
    (
        "updateStrategy: {type: OnDelete}",
        "nodeSelector: {disk: ssd}",
        &["below shop-2\n       kubectl apply -f NEW", r#"{"partition":2}"#],
    ),
    // One of two pods can't start empty while the other has data.
    (
        "replicas: 2\nstorage: {ephemeral: true}",
        "replicas: 2\nstorage: {ephemeral: true}\nrevision: a",
        &["rqchart apply", "pause it", "--for-restore", "--replicas=0", "kubectl apply -f", "--if-unchanged --yes"],
    ),
    (
        "{}",
        "dnsConfig: {options: [{name: ndots, value: '1'}]}",
        &[
            "Back up",
            "kubectl apply -f",
            r#"{"partition":2}"#,
            "restartCount",
            "your clients",
            r#"{"rollingUpdate":null}"#,
        ],
    ),
];

#[test]
fn steps_have_the_right_order() {
    for (old, new, expected) in STEPS {
        let text_of_plan = text::plain(&plan(&read(old), &read(new), &Sources::default()));
        let mut rest = text_of_plan.split_once("Steps").map_or("", |(_, steps)| steps);
        for part in *expected {
            let Some((_, after)) = rest.split_once(&version::with_image(part)) else {
                panic!("{old:?} to {new:?}: {part} is missing in\n{text_of_plan}")
            };
            rest = after;
        }
    }
}

/// Returns the plans of all changes that the tests know.
fn plans() -> Vec<Plan> {
    let changes =
        CONSEQUENCES.iter().map(|(old, new, _)| (old, new)).chain(STEPS.iter().map(|(old, new, _)| (old, new)));
    let source = |file: &str| Source::Rqchart(format!("shop -f {file}"));
    let sources = Sources { old: source("old.yaml"), new: source("new.yaml") };
    changes.map(|(old, new)| plan(&read(old), &read(new), &sources)).collect()
}

#[test]
fn each_command_fails_if_kubectl_does() {
    let folder = tempfile::tempdir().unwrap();
    for (name, code) in [("kubectl", 1), ("rqchart", 0), ("sleep", 0)] {
        let file = folder.path().join(name);
        fs::write(&file, format!("#!/bin/sh\nexit {code}\n")).unwrap();
        fs::set_permissions(file, fs::Permissions::from_mode(0o755)).unwrap();
    }
    let commands: BTreeSet<_> =
        plans().into_iter().flat_map(|plan| plan.steps).flat_map(|step| step.commands).collect();
    assert!(commands.len() > 50);
    for command in commands.into_iter().filter(|command| command.contains("kubectl")) {
        // The line after it shows that the command didn't end the shell into which it was pasted.
        let line = format!("PATH=$PWD:$PATH\n{command}\necho \"code $?\"");
        let output = Command::new("sh").args(["-c", &line]).current_dir(folder.path()).output().unwrap();
        let output = String::from_utf8_lossy(&output.stdout);
        assert!(output.contains("code ") && !output.ends_with("code 0\n"), "{command}\n{output}");
    }
}

#[test]
fn shellcheck_finds_nothing_in_scripts() {
    let shellcheck = match programs::find("SHELLCHECK", "shellcheck") {
        Ok(program) => program,
        Err(reason) => return skip(&reason),
    };
    // One script has each distinct step of all plans.
    let mut plans = plans();
    let mut all = plans.pop().unwrap();
    let mut seen = BTreeSet::new();
    let steps = plans.into_iter().flat_map(|plan| plan.steps).filter(|step| !step.commands.is_empty());
    all.steps.extend(steps.filter(|step| seen.insert(step.commands.clone())));
    let mut child = Command::new(shellcheck).arg("-").stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().unwrap();
    child.stdin.take().unwrap().write_all(text::script(&all).as_bytes()).unwrap();
    let output = child.wait_with_output().unwrap();
    assert!(output.status.success(), "{}", String::from_utf8_lossy(&output.stdout));
}

/// An index of `account` doesn't fit its rows, because it claims another function than the one that it was written with.
#[test]
fn a_script_ignores_a_finding_only_if_an_extension_can_explain_it() {
    let extension = "rqlite: {extensions: [{builtin: icu}]}\n";
    for (values, claimed, is_refused) in
        [("replicas: 3\n", "lower", true), (extension, "lower", false), (extension, "trim", true)]
    {
        let plan = plan(&read(values), &read(&format!("{values}priorityClassName: a")), &Sources::default());
        let mut commands = plan.steps.iter().flat_map(|step| &step.commands);
        let check = commands.find_map(|command| command.split_once(".part); ")?.1.split_once("\" 2>&1"));
        let file = tempfile::NamedTempFile::new().unwrap();
        let open = || rusqlite::Connection::open(&file).unwrap();
        let sql = format!(
            "CREATE TABLE person (mail COLLATE NOCASE); CREATE TABLE account (code); CREATE INDEX i ON account (hex(code));
            INSERT INTO account VALUES ('a'); PRAGMA writable_schema = ON; UPDATE sqlite_schema SET sql = replace(sql, 'hex', '{claimed}')"
        );
        open().execute_batch(&sql).unwrap();
        assert_eq!(open().prepare(check.unwrap().0).unwrap().exists([]).unwrap(), is_refused, "{values} {claimed}");
    }
}
