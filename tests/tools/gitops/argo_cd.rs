//! Argo CD, without its user interface.

use std::env;

use rqchart_tests::manual::yaml_with;
use rqchart_tests::programs;
use rqchart_tests::rqlited::reserve_port;
use rqchart_tests::skip::or_skip;

use super::site::{Site, controller};

/// The controller needs these objects. They come from Argo CD's installation and from its API server, which doesn't run here.
const SETTINGS: &str = r#"
apiVersion: v1
kind: ConfigMap
metadata: { name: argocd-cm, namespace: argocd, labels: { app.kubernetes.io/part-of: argocd } }
---
apiVersion: v1
kind: Secret
metadata: { name: argocd-secret, namespace: argocd, labels: { app.kubernetes.io/part-of: argocd } }
stringData: { server.secretkey: unused }
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: { name: default, namespace: argocd }
spec:
  sourceRepos: ["*"]
  destinations: [{ server: "*", namespace: "*" }]
  clusterResourceWhitelist: [{ group: "*", kind: "*" }]
"#;

#[test]
#[ignore = "needs a whole cluster: cargo xtask drills --kubernetes"]
fn argo_cd_deploys_a_release_and_keeps_its_data() {
    let Some(argocd) = or_skip(controller("ARGOCD", "argocd", "applications.argoproj.io")) else { return };
    let Some(redis_server) = or_skip(programs::find("REDIS_SERVER", "redis-server")) else { return };
    let Some(busybox) = or_skip(programs::busybox()) else { return };
    let site = Site::new(&busybox, &["--set", "initSql.text=CREATE TABLE first AS SELECT 7"]);
    site.apply(SETTINGS);

    let (redis, repo_server) = (reserve_port(), reserve_port());
    let _redis =
        site.start(&redis_server, "redis", &format!("--bind 127.0.0.1 --port {} --save ''", redis.port()), &[]);
    // Argo CD's image has this script, which checks signatures. The commits here have none.
    site.shell("printf '#!/bin/sh\\n' >git-verify-wrapper.sh && chmod +x git-verify-wrapper.sh");
    let folder = site.folder().display().to_string();
    let path = format!("{folder}:{}:{}", programs::rqchart_folder().display(), env::var("PATH").unwrap_or_default());
    let start = |name, arguments: &str| {
        let variables = [
            ("ARGOCD_BINARY_NAME", name),
            // Makes the cluster of the kubeconfig known as https://kubernetes.default.svc.
            ("ARGOCD_FAKE_IN_CLUSTER", "true"),
            ("ARGOCD_GPG_ENABLED", "false"),
            ("ARGOCD_PLUGINSOCKFILEPATH", &folder),
            ("TMPDIR", &folder),
            ("PATH", &path),
        ];
        site.start(&argocd, name, arguments, &variables)
    };
    let component = |name, arguments: &str| {
        start(name, &format!("--redis {redis} --metrics-port {} {arguments}", reserve_port().port()))
    };
    // Argo CD 3.5 needs this flag to run without TLS, and 3.4 refuses it.
    let help = site.shell(&format!("ARGOCD_BINARY_NAME=argocd-repo-server {} --help", argocd.display()));
    let no_ca = if help.contains("--client-ca-path") { "--client-ca-path ''" } else { "" };
    let arguments = format!("--address 127.0.0.1 --metrics-address 127.0.0.1 --disable-tls {no_ca}");
    let _server = component("argocd-repo-server", &format!("--port {} {arguments}", repo_server.port()));
    let arguments = format!("--repo-server {repo_server} --repo-server-plaintext --namespace argocd");
    let _controller = component("argocd-application-controller", &arguments);

    let plugin = concat!(env!("CARGO_MANIFEST_DIR"), "/../examples/argocd-plugin");
    let _plugin = start("argocd-cmp-server", &format!("--config-dir-path '{plugin}'"));

    site.apply_example("argocd.yaml");
    let wait = |condition: &str| {
        site.shell(&format!("kubectl -n argocd wait application/rqdb --timeout=5m --for='jsonpath={condition}'"));
    };
    wait("{.status.sync.status}=Synced");
    wait("{.status.health.status}=Healthy");
    let rqchart = programs::rqchart_folder().join("rqchart");
    assert_eq!(site.shell(&format!("{} shell -n db -c 'SELECT * FROM first'", rqchart.display())), "7\n");
    // Compare again, now that the API server has added its defaults. Argo CD removes the annotation when it has done so.
    site.shell("kubectl -n argocd annotate application/rqdb argocd.argoproj.io/refresh=hard");
    site.shell("until [ -z \"$(kubectl -n argocd get application/rqdb -o jsonpath='{.metadata.annotations.argocd\\.argoproj\\.io/refresh}')\" ]; do sleep 1; done");
    assert_eq!(site.shell("kubectl -n argocd get application/rqdb -o jsonpath='{.status.sync.status}'"), "Synced");

    let finalizer = r#"{"metadata": {"finalizers": ["resources-finalizer.argocd.argoproj.io"]}}"#;
    site.shell(&format!("kubectl -n argocd patch application/rqdb --type merge -p '{finalizer}'"));
    site.shell("kubectl -n argocd delete application/rqdb --timeout=5m");
    assert_eq!(site.shell("kubectl -n db get statefulsets -o name"), "");
    assert_eq!(site.shell("kubectl -n db get pvc -o name").lines().count(), 3);

    // Now the plugin renders the manifests.
    site.apply_from_repository(&yaml_with("functions.md", "kind: Application"));
    wait("{.status.sync.status}=OutOfSync");
    site.shell(r#"kubectl -n argocd patch application/rqdb --type merge -p '{"operation": {"sync": {}}}'"#);
    wait("{.status.sync.status}=Synced");
    assert_eq!(site.shell("kubectl -n db get statefulset/rqdb -o jsonpath='{.spec.replicas}'"), "5");
    site.shell("kubectl -n argocd delete application/rqdb --timeout=5m");
}
