//! Exported charts in Helm 3 and 4: `cargo test --workspace --test tools -- helm`.
//!
//! `$HELM` and `$HELM3` name the programs. Installing also needs an API server.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use rqchart::internal::{bundle, chart, chart::archive, export, objects};
use rqchart::{Chart, Document, Rendered, Renderer, plan};
use rqchart_core::plan::Sources;
use rqchart_core::release::{KubeVersion, Release};
use rqchart_tests::api_server::ApiServer;
use rqchart_tests::programs;
use rqchart_tests::skip::or_skip;
use serde::Deserialize as _;
use serde_json::{Value, json};

use crate::documented::write_file;
use crate::registries::servers::Registry;

const DOCS: &str = include_str!("../../docs/helm.md");

/// Returns the versions of Helm on this machine.
pub fn helms() -> Vec<PathBuf> {
    [("HELM", "helm"), ("HELM3", "helm3")]
        .into_iter()
        .filter_map(|(key, name)| or_skip(programs::find(key, name)))
        .collect()
}

/// Runs Helm and returns its output, or its error message.
fn run(mut helm: Command, folder: &Path, arguments: &[&str]) -> Result<String, String> {
    let output = helm.args(arguments).current_dir(folder).output().unwrap();
    let text = |bytes: &[u8]| String::from_utf8_lossy(bytes).into_owned();
    if output.status.success() { Ok(text(&output.stdout)) } else { Err(text(&output.stdout) + &text(&output.stderr)) }
}

fn render(namespace: &str, values: &Value) -> Rendered {
    let chart = Chart::embedded();
    let release = Release::new("rqdb", namespace, chart.info().clone(), KubeVersion::DEFAULT).unwrap();
    let rendering = Renderer::new(chart).unwrap().run(rqchart::Operation::Render, values, &release).unwrap();
    assert!(!rendering.documents.is_empty(), "{:?}", rendering.findings);
    rendering
}

fn write<T: AsRef<[u8]>>(folder: &Path, files: impl IntoIterator<Item = (String, T)>) {
    files.into_iter().for_each(|(path, content)| write_file(folder, &path, content));
}

/// Writes the chart of a release into the folder `chart`, and returns its documents.
fn export(folder: &Path, namespace: &str, values: &Value) -> Vec<Document> {
    let Rendered { topology, documents, .. } = render(namespace, values);
    let _ = fs::remove_dir_all(folder.join("chart"));
    let files = export::helm::chart_files(&topology.unwrap(), &documents, Chart::embedded().info());
    write(&folder.join("chart"), files);
    documents
}

/// Reads manifests as Helm does, in an order that doesn't depend on file names.
fn read(text: &str) -> Vec<String> {
    let documents = serde_yaml::Deserializer::from_str(text).map(|document| Value::deserialize(document).unwrap());
    let mut objects: Vec<_> = documents.map(|object| format!("{object:#}")).collect();
    objects.sort();
    objects
}

#[test]
fn helm_renders_the_same_manifests() {
    let folder = tempfile::tempdir().unwrap();
    let texts = ["{{ .Values.a }}\n{{ fail `x` }}\n", "<no value>\n---\n# Source: a\n", "x\n---\ny\n"];
    let config_map = |(at, text): (usize, &&str)| json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": format!("text-{at}") }, "data": { "a": text } });
    let hostile: Vec<_> = texts.iter().enumerate().map(config_map).collect();
    let all = json!({
        "extraObjects": hostile,
        "services": { "perPod": { "enabled": true } },
        "metrics": { "exporter": { "enabled": true }, "dashboard": { "enabled": true }, "alerts": { "enabled": true } },
    });
    for helm in helms() {
        let run = |arguments: &[&str]| run(Command::new(&helm), folder.path(), arguments);
        for values in [json!({}), all.clone()] {
            let documents = export(folder.path(), "db", &values);
            write(folder.path(), [("chart/values.yaml".to_owned(), "replicas: 5 # for rqchart, not for Helm\n")]);
            let expected = bundle::stream(&documents.iter().collect::<Vec<_>>(), "rqlite");
            let rendered = run(&["template", "rqdb", "chart", "--namespace=db"]).unwrap();
            assert_eq!(read(&rendered), read(&expected), "{}", helm.display());
            if values == json!({}) {
                let added = |line: &&str| !line.starts_with("# Without this line, Helm 3");
                assert!(rendered.lines().filter(added).eq(expected.lines()), "{rendered}");
            }
            run(&["lint", "--strict", "chart"]).unwrap();
        }
    }
}

#[test]
fn helm_refuses_another_release_and_values() {
    let folder = tempfile::tempdir().unwrap();
    export(folder.path(), "db", &json!({}));
    for helm in helms() {
        for (arguments, expected) in [
            (["rqdb", "--namespace=other", "--set=global.a=1"], "only the release rqdb in the namespace db"),
            (["other", "--namespace=db", "--set=global.a=1"], "only the release rqdb in the namespace db"),
            (["rqdb", "--namespace=db", "--set=replicas=5"], "this chart has no values, but replicas is set"),
        ] {
            let error = run(Command::new(&helm), folder.path(), &[&["template", "chart"], &arguments[1..]].concat())
                .unwrap_err();
            assert!(error.contains("only the release"), "{error}");
            let error = run(
                Command::new(&helm),
                folder.path(),
                &[&["template", arguments[0], "chart"], &arguments[1..]].concat(),
            );
            assert!(error.as_ref().is_err_and(|error| error.contains(expected)), "{arguments:?}: {error:?}");
        }
    }
}

#[test]
fn a_parent_chart_turns_the_export_on_and_off() {
    let folder = tempfile::tempdir().unwrap();
    export(&folder.path().join("charts"), "db", &json!({}));
    let parent = "{apiVersion: v2, name: shop, version: 1.0.0, dependencies: [{name: rqlite, version: '*', condition: rqlite.enabled}]}";
    write_file(folder.path(), "Chart.yaml", parent);
    for helm in helms() {
        let template = |chart, value| {
            run(Command::new(&helm), folder.path(), &["template", "rqdb", chart, "-n=db", "--set", value])
        };
        assert!(template(".", "rqlite.enabled=true").unwrap().contains("kind: StatefulSet"));
        assert_eq!(template(".", "rqlite.enabled=false").unwrap().trim(), "");
        assert!(template("charts/chart", "enabled=false").unwrap_err().contains("only a parent chart"));
    }
}

#[test]
fn helm_says_what_the_charts_of_rqchart_are_for() {
    let folder = tempfile::tempdir().unwrap();
    write(&folder.path().join("chart"), chart::embedded_files().map(|(path, text)| (path.to_owned(), text)));
    write(folder.path(), [("chart.tgz".to_owned(), archive::pack(&Chart::embedded()))]);
    for helm in helms() {
        for arguments in [["lint", "chart"], ["lint", "chart.tgz"], ["template", "chart"], ["template", "chart.tgz"]] {
            // Versions that weren't built by the Helm project take themselves for Kubernetes 1.20.
            let error = run(Command::new(&helm), folder.path(), &[&arguments[..], &["--kube-version=1.34"]].concat())
                .unwrap_err();
            let expected =
                "): this chart is for rqchart, not for Helm. To get a chart for Helm, run “rqchart export helm\"";
            assert!(error.contains(expected), "{arguments:?}: {error}");
        }
    }
}

#[test]
fn releases_are_installed_upgraded_and_rolled_back_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let folder = tempfile::tempdir().unwrap();
    for (number, helm) in helms().iter().enumerate() {
        let namespace = format!("helm-test-{number}");
        let run = |arguments: &[&str]| {
            run(server.client(helm), folder.path(), &[arguments, &["--namespace", &namespace]].concat())
                .unwrap_or_else(|error| panic!("{error}"))
        };
        // No node has this label, so that no pod starts.
        let values = |replicas: u32| json!({ "replicas": replicas, "nodeSelector": { "example.com/none": "here" } });
        let differences = |replicas: u32| {
            let kinds = "statefulsets,services,configmaps,serviceaccounts,networkpolicies,poddisruptionbudgets";
            let selector = "--selector=app.kubernetes.io/instance=rqdb";
            let live = server.kubectl(&format!("get {kinds} {selector} --output=json --namespace={namespace}"), "");
            let live = objects::parse_text("kubectl", &live.unwrap()).unwrap();
            let rendered = objects::parse(&render(&namespace, &values(replicas)).documents).unwrap();
            plan::plan(&live, &rendered, &Sources::default()).objects
        };
        export(folder.path(), &namespace, &values(3));
        let notes = run(&["install", "rqdb", "chart", "--create-namespace"]);
        assert!(notes.contains(&format!("http://rqdb-client.{namespace}:4001")), "{notes}");
        assert_eq!(differences(3), []);
        // Steps of plans scale with kubectl, which then owns the field.
        let scale =
            || server.kubectl(&format!("scale statefulset/rqdb --replicas=4 --namespace={namespace}"), "").unwrap();
        let is_helm_3 = run(&["version", "--short"]).starts_with("v3");
        let run_documented = |verb: &str| {
            let lines = DOCS.lines().filter(|line| line.starts_with(&format!("helm {verb} ")));
            let mut lines = lines.filter_map(|line| line.split_once('#'));
            let (line, _) = lines.find(|(_, comment)| comment.contains("Helm 3") == is_helm_3).unwrap();
            let line = line.replace("deploy/rqdb", "chart").replace(" -n db", "").replace("rqdb 3", "rqdb 1");
            run(&line.split_whitespace().skip(1).collect::<Vec<_>>());
        };
        export(folder.path(), &namespace, &values(5));
        scale();
        run_documented("upgrade");
        assert_eq!(differences(5), []);
        scale();
        run_documented("rollback");
        assert_eq!(differences(3), []);
        assert!(run(&["history", "rqdb"]).contains("Rollback to 1"));
        run(&["uninstall", "rqdb"]);
        server.kubectl(&format!("delete namespace {namespace} --wait=false"), "").unwrap();
    }
}

#[test]
fn a_registry_keeps_a_package_unchanged() {
    let Some(registry) = Registry::crane() else { return };
    let (folder, address) = (tempfile::tempdir().unwrap(), &registry.host);
    let example = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/shop-chart");
    let mut package = programs::command("rqchart", folder.path());
    assert!(package.args(["package", "--chart", example]).status().unwrap().success());
    for (index, helm) in helms().into_iter().enumerate() {
        let (url, pulled) = (format!("oci://{address}/charts-{index}"), format!("pulled-{index}"));
        let helm = |arguments: &[&str]| run(programs::command(&helm, folder.path()), folder.path(), arguments).unwrap();
        fs::create_dir(folder.path().join(&pulled)).unwrap();
        helm(&["push", "shop-1.0.0.tgz", &url, "--plain-http"]);
        helm(&["pull", &format!("{url}/shop"), "--version", "1.0.0", "-d", &pulled, "--plain-http"]);
        let read = |name: &str| fs::read(folder.path().join(name).join("shop-1.0.0.tgz")).unwrap();
        assert!(read(&pulled) == read("."));
    }
}
