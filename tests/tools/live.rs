//! The commands for a running cluster, as far as they need only an API server. `tests/live` has those that need pods.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::process::Command;

use rqchart::internal::chart::archive;
use rqchart::{Target, render};
use rqchart_tests::api_server::ApiServer;
use rqchart_tests::programs::{self, rqchart_folder};
use rqchart_tests::skip::or_skip;
use serde_json::{Value, json};

use crate::documented::stdout;

#[test]
fn releases_are_found_with_the_habits_of_kubectl_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let folder = tempfile::tempdir().unwrap();
    let expect = |arguments: &str, code: i32, texts: &[&str]| {
        let mut command = server.client(rqchart_folder().join("rqchart"));
        let output = command.args(arguments.split(' ')).current_dir(folder.path()).output().unwrap();
        let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
        let is_expected = output.status.code() == Some(code) && texts.iter().all(|part| text.contains(part));
        assert!(is_expected, "{arguments}: {}\n{text}", output.status);
    };
    // Without pods, this also works on a real cluster.
    let install = |name: &str, values: &str| {
        let manifests = render(values, &Target::new(name, "found")).unwrap().to_string();
        server.kubectl("create -f -", &manifests.replace("\n  replicas: 3\n", "\n  replicas: 0\n")).unwrap();
    };
    server.kubectl("create namespace found", "").unwrap();
    install("shop", "{nameOverride: other}");
    expect("status -n found", 1, &["shop in found is NOT healthy", "[stopped]"]);
    expect("status -n kube-public", 2, &["kube-public has no release", "shop -n found"]);
    expect("status shoq -n found", 2, &["has no release shoq", "shop -n found"]);
    expect("status -n ../found", 2, &["can't be the name of a namespace"]);
    expect("status -A -o json", 1, &[r#""release": "shop""#, r#""isHealthy": false"#]);
    expect("backup -n found --job", 2, &["set backup.scheduled.schedule"]);
    expect("recover -n found --yes", 2, &["shop is stopped", "kubectl scale"]);
    expect("shell -n found --user ada:hunter2", 2, &["--user takes only a name"]);
    fs::write(folder.path().join("empty"), "").unwrap();
    expect("restore -n found --from empty --yes", 2, &["shop is stopped"]);
    install("blog", "");
    expect("status -n found", 2, &["several releases", "blog -n found", "shop -n found"]);

    // Another context has the namespace, and a plugin that prints the token of a user without rights.
    server.kubectl("create serviceaccount person -n found", "").unwrap();
    let status = json!({ "token": server.kubectl("create token person -n found", "").unwrap() });
    let version = "client.authentication.k8s.io/v1";
    let credential = json!({ "apiVersion": version, "kind": "ExecCredential", "status": status });
    let plugin = folder.path().join("plugin");
    fs::write(&plugin, format!("#!/bin/sh\necho '{credential}'\n")).unwrap();
    fs::set_permissions(&plugin, fs::Permissions::from_mode(0o700)).unwrap();
    let mut config: Value =
        server.kubectl("config view --raw --flatten --minify -o json", "").unwrap().parse().unwrap();
    let exec = json!({ "apiVersion": version, "command": plugin, "interactiveMode": "Never" });
    config["users"].as_array_mut().unwrap().push(json!({ "name": "person", "user": { "exec": exec } }));
    let context = json!({ "cluster": config["clusters"][0]["name"], "user": "person", "namespace": "found" });
    config["contexts"].as_array_mut().unwrap().push(json!({ "name": "limited", "context": context }));
    fs::write(folder.path().join("config"), config.to_string()).unwrap();
    let rule = r#"Add this rule to a Role in found: {apiGroups: ["apps"], resources: [statefulsets], verbs: [list]}"#;
    expect("status --kubeconfig config --context limited", 2, &["found:person", rule]);
    expect("status blog -n found --kubeconfig config", 1, &["--replicas=NUMBER -n found --kubeconfig config"]);
    expect("status --kubeconfig config --context none", 2, &["cannot use the kubeconfig"]);
    server.kubectl("delete namespace found --wait=false", "").unwrap();
}

/// A folder stands for the bucket.
#[test]
fn copies_in_a_bucket_are_listed_and_read_with_rclone() {
    list_and_read(&rqchart::Chart::embedded());
    // Running releases can have these scripts, which lack store.sh.
    for commit in ["06189c1", "2432175", "dab6869"] {
        let archive = format!("{}/../crates/cli/released_charts/{commit}.tgz", env!("CARGO_MANIFEST_DIR"));
        list_and_read(&archive::unpack(&fs::read(archive).unwrap()).unwrap());
    }
}

fn list_and_read(chart: &rqchart::Chart) {
    let Some(rclone) = or_skip(programs::find("RCLONE", "rclone")) else { return };
    let bucket = tempfile::tempdir().unwrap();
    let own = "rqdb.db-20260102T020000Z.sqlite.gz";
    let (other_namespace, longer_name) =
        ("rqdb.other-20260102T020000Z.sqlite.gz", "rqdb.db-2-20260102T020000Z.sqlite.gz");
    for name in [own, other_namespace, longer_name, "notes"] {
        fs::write(bucket.path().join(name), "rows").unwrap();
    }
    let programs = tempfile::tempdir().unwrap();
    std::os::unix::fs::symlink(rclone.canonicalize().unwrap(), programs.path().join("rclone")).unwrap();
    let scripts = tempfile::tempdir().unwrap();
    chart.scripts().for_each(|(name, text)| fs::write(scripts.path().join(name), text).unwrap());
    let path = format!("{}:{}", programs.path().display(), std::env::var("PATH").unwrap());
    let run = |arguments: &[&str]| {
        let script = include_str!("../../crates/live/src/observe/scheduled/copies.sh");
        let mut shell = Command::new("sh");
        shell.args(["-c", script]).arg(scripts.path().join("x")).args(arguments);
        shell.env("PATH", &path).env("NAME", "rqdb").env("NAMESPACE", "db").env("FOLDER", bucket.path());
        stdout(&shell.output().unwrap())
    };
    run(&["keep", own]);
    assert!(bucket.path().join(format!("{own}.rqchart-keep")).is_file());
    // The list has the copies of all releases, and its first line says which are those of this one.
    let list = format!("rqdb.db\n4;{own}\n4;{longer_name}\n4;{other_namespace}\n");
    let lines =
        |text: &str| (text.lines().next().map(str::to_owned), text.lines().map(str::to_owned).collect::<BTreeSet<_>>());
    assert_eq!((lines(&run(&["list"])), run(&["read", own])), (lines(&list), "rows".to_owned()));
}
