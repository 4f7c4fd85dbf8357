//! From an exported site to a cluster: a browser downloads the files, and the commands of Install run as the page shows them.

use std::fs;
use std::process::Command;

use rqchart_tests::api_server::ApiServer;
use rqchart_tests::programs;
use rqchart_tests::skip::{or_skip, skip};

use super::User;
use super::servers::Registry;
use crate::documented::{command, stdout};

const VISIT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../web/tests/visit-site.mjs");

/// Each tool, the words of the last command to run, and what follows that command.
///
/// The server has no nodes. It has no Argo CD and no Flux either, so kubectl applies the folder that they would read.
const TOOLS: [(&str, &str, &str); 5] = [
    ("rqchart", "rqchart apply", " --yes --allow no-node,hard-anti-affinity,node-for-each-pod"),
    ("kubectl", "kubectl apply", ""),
    ("Helm", "helm install", ""),
    ("Argo CD", "rqchart template", "; kubectl apply --server-side -f deploy/shop"),
    ("Flux", "rqchart template", "; kubectl apply --server-side -f deploy/shop"),
];

/// Exports the site of `shop`, and visits it. `None` if the test is skipped.
fn visit(user: &User, package: &str) -> Option<()> {
    let (home, node) = (user.home.path(), or_skip(programs::find("NODE", "node"))?);
    let mut export = command(&programs::rqchart_folder().join("rqchart"), home);
    export.args(["export", "page", "--chart", "shop-1.0.0.tgz", "-d", "site", "--package", package]);
    let exported = export.output().unwrap();
    if String::from_utf8_lossy(&exported.stderr).contains("built without the configurator's page") {
        skip("rqchart was built without the page (cargo xtask web)");
        return None;
    }
    stdout(&exported);
    let mut browser = Command::new(node);
    browser.arg(VISIT).arg(home.join("site")).arg(home).args(TOOLS.map(|(tool, ..)| tool));
    let output = stdout(&browser.output().unwrap());
    or_skip(output.trim().strip_prefix("skipped: ").map_or(Ok(()), |reason| Err(reason.to_owned())))
}

/// Returns the commands up to the one with some words, without the lines that wait for pods.
fn script(commands: &[String], last: &str) -> String {
    let end = commands.iter().position(|it| it.contains(last)).unwrap_or_else(|| panic!("no {last}: {commands:?}"));
    let lines = commands[..=end].iter().flat_map(|it| it.lines()).filter(|line| !line.contains("kubectl rollout"));
    lines.collect::<Vec<_>>().join("\n").trim_end_matches(" &&").to_owned()
}

/// The release is paused, so that it needs no pods.
#[test]
fn the_download_of_a_site_installs_the_chart_of_its_registry() {
    let Some((user, registry)) = User::new().zip(Registry::crane()) else { return };
    let Some(kubectl) = or_skip(programs::find("KUBECTL", "kubectl")) else { return };
    let package = format!("oci://{}/charts/shop:1.0.0", registry.host);
    user.push("1.0.0", &registry.host, "--plain-http");
    let Some(server) = visit(&user, &package).and_then(|()| or_skip(ApiServer::start_local())) else { return };
    user.expect("rm -r shop shop-1.0.0.tgz site", 0, &[]);
    let client = server.client("sh");
    let kubeconfig = client.get_envs().find(|(name, _)| *name == "KUBECONFIG").unwrap().1.unwrap().display();
    let setup = format!("export KUBECONFIG={kubeconfig}; kubectl() {{ '{}' \"$@\"; }}", kubectl.display());
    for (tool, last, rest) in TOOLS {
        let namespace = tool.to_lowercase().replace(' ', "-");
        let read = |name: &str| fs::read_to_string(user.home.path().join(&namespace).join(name)).unwrap();
        assert!(read("values.yaml").contains(&package), "{}", read("values.yaml"));
        let commands: Vec<String> = serde_json::from_str(&read("steps.json")).unwrap();
        user.expect(&format!("{setup}; cd {namespace}; {}{rest}", script(&commands, last)), 0, &[]);
        let get = |arguments: &str| server.kubectl(&format!("get -n {namespace} {arguments}"), "").unwrap();
        assert!(get("configmaps -o yaml").contains("from the page"), "{tool}");
        let voters = get("statefulset/shop -o yaml");
        for secret in ["shop-users", "shop-node-cert"] {
            assert!(voters.contains(&format!("secretName: {secret}\n")), "{tool}: {voters}");
            get(&format!("secret/{secret}"));
        }
    }
    user.expect(&format!("{setup}; rqchart history shop -n rqchart -o json"), 0, &[&package]);
}
