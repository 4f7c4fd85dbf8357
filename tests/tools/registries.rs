//! Charts that Helm has pushed to real registries on loopback: `cargo test --workspace --test tools -- registries`.
//!
//! `$CRANE` and `$DOCKER_REGISTRY` name the registries.

pub mod servers;
mod site;

use std::fs;
use std::os::unix::fs::PermissionsExt as _;
use std::path::PathBuf;

use rqchart_tests::api_server::ApiServer;
use rqchart_tests::manual::{documented, yaml_with};
use rqchart_tests::programs;
use rqchart_tests::skip::or_skip;
use tempfile::TempDir;

use crate::documented::{command, write_file};
use servers::{Access, Distribution, LOGIN_BASE64, PASSWORD, Proxy, Registry};

/// A home folder with Helm and the chart `shop`.
struct User {
    home: TempDir,
    helm: PathBuf,
}

impl User {
    fn new() -> Option<Self> {
        let user = Self { home: tempfile::tempdir().unwrap(), helm: or_skip(programs::find("HELM", "helm"))? };
        user.expect("rqchart create shop --extend", 0, &[]);
        Some(user)
    }

    /// Runs a line of the shell, checks its exit code and parts of its output, and returns the output. No output has the password.
    #[track_caller]
    fn expect(&self, line: &str, code: i32, texts: &[&str]) -> String {
        let mut shell = command("sh".as_ref(), self.home.path());
        let is_setting =
            |name: &str| ["HELM_", "DOCKER_", "XDG_"].iter().any(|it| name.starts_with(it)) || name.ends_with("_PROXY");
        for (name, _) in std::env::vars().filter(|(name, _)| is_setting(&name.to_uppercase())) {
            shell.env_remove(name);
        }
        let script = format!("set -e; exec 2>&1; helm() {{ \"$PROGRAM\" \"$@\"; }}; {line}");
        let output = shell.env("PROGRAM", &self.helm).args(["-c", &script]).output().unwrap();
        let text = String::from_utf8(output.stdout).unwrap();
        assert!(
            output.status.code() == Some(code) && texts.iter().all(|part| text.contains(part)),
            "{line}: {}\n{text}",
            output.status
        );
        assert!(!text.contains(PASSWORD) && !text.contains(LOGIN_BASE64), "{line}\n{text}");
        text
    }

    fn write(&self, name: &str, text: &str) {
        write_file(self.home.path(), name, text);
    }

    /// Pushes a version of `shop`, and returns its digest.
    fn push(&self, version: &str, host: &str, flags: &str) -> String {
        let line =
            format!("helm push \"$(rqchart package --chart shop --version {version})\" oci://{host}/charts {flags}");
        let output = self.expect(&line, 0, &[]);
        output.split_once("Digest: ").unwrap().1.lines().next().unwrap().to_owned()
    }
}

#[test]
fn every_command_pulls_what_helm_has_pushed() {
    let Some((user, registry)) = User::new().zip(Registry::crane()) else { return };
    let chart = format!("oci://{}/charts/shop", registry.host);
    user.push("1.0.0+build.7", &registry.host, "--plain-http");
    user.write("shop/values.yaml", "replicas: 1\ncustom: {greeting: hi}\n");
    user.push("1.1.0", &registry.host, "--plain-http");
    user.write("db/shop.yaml", &format!("chart: {chart}:1.0.0+build.7"));
    let expected = user.expect("rqchart template shop --chart shop-1.0.0+build.7.tgz", 0, &[]);
    for arguments in [
        "-f db/shop.yaml".to_owned(),
        format!("{chart} --version 1.0.0+build.7"),
        format!("--chart {chart}:1.0.0_build.7"),
    ] {
        assert!(user.expect(&format!("rqchart template shop {arguments}"), 0, &[]) == expected, "{arguments}");
    }
    user.expect(&format!("rqchart show values {chart} --version 1.1.0"), 0, &["replicas: 1"]);
    user.expect(&format!("rqchart explain replicas --chart {chart}:1.1.0"), 0, &["1 in this chart"]);
    user.expect(&format!("rqchart schema --chart {chart}:1.1.0"), 0, &["greeting"]);
    user.expect(&format!("rqchart plan db/shop.yaml {chart}:1.1.0"), 4, &["shop 1.0.0+build.7 → shop 1.1.0"]);
    user.write("db/shop.yaml", &format!("replicas: 3\nchart: {chart}:1.0.1"));
    user.expect("rqchart lint db/shop.yaml", 1, &["db/shop.yaml:2", "It has these versions: 1.1.0, 1.0.0+build.7"]);
    user.expect(&format!("rqchart lint --chart oci://{}/charts:1.1.0", registry.host), 2, &["adds the chart's name"]);
}

#[test]
fn a_pin_outlives_its_tag_and_the_registry() {
    let Some((user, registry)) = User::new().zip(Registry::crane()) else { return };
    let chart = format!("oci://{}/charts/shop", registry.host);
    let digest = user.push("1.0.0", &registry.host, "--plain-http");
    let [tagged, pinned] =
        ["", &format!("@{digest}")].map(|pin| format!("rqchart template --chart {chart}:1.0.0{pin}"));
    let first = user.expect(&tagged, 0, &[]);
    user.write("shop/values.yaml", "replicas: 5\ncustom: {greeting: hi}\n");
    user.push("1.0.0", &registry.host, "--plain-http");
    user.expect(&tagged, 0, &["replicas: 5"]);
    assert_eq!(user.expect(&format!("XDG_CACHE_HOME=/dev/null {pinned}"), 0, &[]), first);
    user.expect(&pinned.replace(":1.0.0", ":1.1.0"), 2, &["has the version 1.0.0, not 1.1.0"]);
    drop(registry);
    assert_eq!(user.expect(&pinned, 0, &[]), first);
    user.expect(&tagged, 2, &["cannot reach"]);
}

#[test]
fn a_review_checks_a_new_pin_at_its_own_address() {
    let Some((user, registry)) = User::new().zip(Registry::crane()) else { return };
    let (digest, host) = (user.push("1.0.0", &registry.host, "--plain-http"), registry.host.clone());
    let pin = |path: &str| user.write("db/shop.yaml", &format!("chart: oci://{host}/{path}/shop:1.0.0@{digest}\n"));
    pin("charts");
    user.expect("rqchart lint db/shop.yaml --debug", 0, &["GET /v2/charts/shop/manifests/"]);
    user.expect("git init -q; git add db; git -c user.name=a -c user.email=a@example.com commit -qm a", 0, &[]);
    pin("prod");
    user.expect("rqchart review HEAD --fleet db", 1, &["the registry has no such digest"]);
    drop(registry);
    pin("charts");
    user.expect("rqchart review HEAD --fleet db", 0, &["No cluster changes"]);
}

#[test]
fn a_fleet_pulls_each_chart_once_through_a_proxy() {
    let Some((user, registry)) = User::new().zip(Registry::crane()) else { return };
    let proxy = Proxy::to(&registry.host);
    for number in 0..10 {
        user.push(&format!("1.{number}.0"), &registry.host, "--plain-http");
    }
    for number in 0..50 {
        user.write(
            &format!("db/a/r{number}.yaml"),
            &format!("chart: oci://registry.test/charts/shop:1.{}.0", number % 10),
        );
    }
    let line = format!("HTTP_PROXY={0} HTTPS_PROXY={0} rqchart template --fleet db", proxy.url);
    user.expect(&format!("{line} --plain-http | grep -c GREETING"), 0, &["50"]);
    // Each request has a connection of its own: one for the manifest, and one for the archive.
    assert_eq!(proxy.targets(), ["registry.test:80"; 20]);
    user.expect(&line, 2, &["db/a/r0.yaml:1: cannot pull", "add --plain-http"]);
    assert_eq!(proxy.targets().iter().filter(|target| target.ends_with(":80")).count(), 20);
}

#[test]
fn a_password_comes_from_helm_from_docker_or_from_a_helper() {
    let Some(user) = User::new() else { return };
    let Some(Distribution { registry, store: _store }) = Distribution::start(user.home.path(), Access::Password) else {
        return;
    };
    let host = &registry.host;
    let pull = format!("XDG_CACHE_HOME=/dev/null rqchart show chart oci://{host}/charts/shop:1.0.0");
    let trusting = format!("{pull} --ca-file ca.pem");
    user.expect(&pull, 2, &["invalid peer certificate", "--ca-file"]);
    user.expect(&trusting, 2, &["401", &format!("To log in, run: helm registry login {host}")]);

    user.expect(
        &format!("echo {PASSWORD} | helm registry login {host} -u ci --password-stdin --ca-file ca.pem"),
        0,
        &[],
    );
    user.push("1.0.0", host, "--ca-file ca.pem");
    user.expect(&trusting, 0, &["name: shop"]);
    user.expect(&format!("SSL_CERT_FILE=ca.pem {pull}"), 0, &["name: shop"]);
    user.expect(
        &format!("mv .config/helm/registry/config.json login.json; {trusting} --registry-config login.json"),
        0,
        &[],
    );
    user.expect(&format!("mkdir .docker; cp login.json .docker/config.json; {trusting}"), 0, &[]);

    user.write(".docker/config.json", &format!(r#"{{"credHelpers": {{"{host}": "test"}}}}"#));
    let with_helper = |script: &str, code, texts: &[&str]| {
        user.write(
            "bin/docker-credential-test",
            &format!("#!/bin/sh\n[ \"$1 $(cat)\" = 'get {host}' ] || exit\n{script}"),
        );
        fs::set_permissions(user.home.path().join("bin/docker-credential-test"), fs::Permissions::from_mode(0o755))
            .unwrap();
        user.expect(&format!("PATH=$PWD/bin:$PATH {trusting}"), code, texts);
    };
    with_helper(&format!(r#"echo '{{"Username": "ci", "Secret": "{PASSWORD}"}}'"#), 0, &["name: shop"]);
    with_helper(
        &format!(r#"echo '{{"Username": "cd", "Secret": "{PASSWORD}"}}'"#),
        2,
        &[".docker/config.json has expired"],
    );
    with_helper(&format!("echo {PASSWORD}; echo {PASSWORD} >&2; exit 1"), 2, &["docker-credential-test has failed"]);
    user.expect(&trusting, 2, &["docker-credential-test can't be started"]);
}

#[test]
fn only_the_token_service_gets_the_password_and_the_store_gets_nothing() {
    let Some(user) = User::new() else { return };
    let Some(Distribution { registry, store }) = Distribution::start(user.home.path(), Access::Tokens) else { return };
    let host = &registry.host;
    let pull = format!("rqchart show chart oci://{host}/charts/shop:1.0.0 --ca-file ca.pem");
    user.expect(&pull, 2, &["401", "To log in"]);
    user.expect(
        &format!("echo {PASSWORD} | helm registry login {host} -u ci --password-stdin --ca-file ca.pem"),
        0,
        &[],
    );
    user.push("1.0.0", host, "--ca-file ca.pem");
    store.take_requests();
    user.expect(&pull, 0, &["name: shop"]);
    let requests = store.take_requests();
    let [token, blob] = &requests[..] else { panic!("{requests:?}") };
    assert!(token.contains("scope=repository%3Acharts%2Fshop%3Apull") && token.contains(LOGIN_BASE64), "{token}");
    assert!(blob.contains("/blobs/sha256/") && !blob.to_lowercase().contains("authorization"), "{blob}");
    user.expect(&pull.replace("1.0.0", "2.0.0"), 2, &["It has these versions: 1.0.0"]);
}

#[test]
fn a_token_service_without_tls_gets_no_login_of_a_registry_with_tls() {
    let Some(user) = User::new() else { return };
    let Some(Distribution { registry, store }) = Distribution::start(user.home.path(), Access::TokensOverHttp) else {
        return;
    };
    user.write(
        ".docker/config.json",
        &format!(r#"{{"auths": {{"{}": {{"auth": "{LOGIN_BASE64}"}}}}}}"#, registry.host),
    );
    user.expect(
        &format!("rqchart lint --chart oci://{}/shop:1.0.0 --ca-file ca.pem", registry.host),
        2,
        &["the login wasn't sent"],
    );
    assert_eq!(store.take_requests(), [""; 0]);
}

#[test]
fn helm_refuses_a_package_without_templates() {
    let Some(user) = User::new() else { return };
    user.expect("rm -r shop/templates; rqchart package --chart shop", 0, &[]);
    for helm in crate::helm::helms() {
        user.expect(&format!("{} template a shop-0.1.0.tgz", helm.display()), 1, &["this chart is for rqchart"]);
    }
}

#[test]
fn the_manual_follows_a_package_to_its_review() {
    let Some((user, registry)) = User::new().zip(Registry::crane()) else { return };
    let local = |text: &str| text.replace("registry.example.com", &registry.host);
    let block = |heading: &str| local(&documented("packages.md", &format!("## {heading}\n"), "sh")[0]);
    let publish = block("Publish it").replace("helm push", "helm push --plain-http");
    user.expect(&publish, 0, &["Digest: "]);
    let shared = local(&yaml_with("packages.md", "# releases/values.yaml"));
    user.write("repo/releases/values.yaml", &shared);
    for file in ["dev/shop", "staging/shop", "prod/shop"] {
        user.write(&format!("repo/releases/{file}.yaml"), "{}");
    }
    user.expect(
        "cd repo; git init -q -b main; git add .; git -c user.name=a -c user.email=a@example.com commit -q -m a",
        0,
        &[],
    );
    user.write("shop/values.yaml", "replicas: 1\ncustom: {greeting: hi}\n");
    user.expect(&publish.replace("1.0.0", "1.1.0"), 0, &[]);
    user.write("repo/releases/staging/shop.yaml", &local(&yaml_with("packages.md", "# releases/staging/shop.yaml")));
    let review = format!("cd repo; {}", block("Review a new version"));
    user.expect(
        &review,
        4,
        &["`releases/staging/shop.yaml`", "Chart: `shop 1.0.0 → shop 1.1.0`", "Unchanged releases: 2 of 3"],
    );

    let scripts = concat!(env!("CARGO_MANIFEST_DIR"), "/../integrations");
    for job in ["gitlab-lint.sh", "github-lint.sh", "plan.sh main"] {
        let line = format!(
            "cd repo; export RQCHART_FLEET=releases RQCHART_FAIL_ON=dangerous RUNNER_TEMP=.. GITHUB_OUTPUT=../out; {scripts}/{job}"
        );
        user.expect(&line, 1, &["only from the registries that its owner has listed"]);
        let code = if job.starts_with("plan") { 4 } else { 0 };
        user.expect(&format!("export RQCHART_REGISTRIES={}/charts; {line}", registry.host), code, &[]);
    }
}

/// The release is paused, so that it needs no pods.
#[test]
fn a_revision_keeps_its_chart_and_knows_its_line() {
    let Some((user, registry)) = User::new().zip(Registry::crane()) else { return };
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let client = server.client("sh");
    let (_, kubeconfig) = client.get_envs().find(|(name, _)| *name == "KUBECONFIG").unwrap();
    let kubeconfig = kubeconfig.unwrap().display();
    let rqchart = |line: &str, code, texts: &[&str]| {
        user.expect(&format!("KUBECONFIG={kubeconfig} rqchart {line} -n named-chart"), code, texts)
    };
    let apply = "apply shop -f db/shop.yaml --yes --create-namespace --allow no-password,no-node,hard-anti-affinity,node-for-each-pod";
    let values = |line: &str| user.write("db/shop.yaml", &format!("{line}\npaused: true\nformation: parallel\n"));
    let digest = user.push("1.0.0", &registry.host, "--plain-http");
    let source = format!("oci://{}/charts/shop:1.0.0", registry.host);
    values(&format!("chart: {source}"));
    rqchart(apply, 0, &["Chart: shop 1.0.0\n", "revision 1"]);
    rqchart(apply, 0, &["revision 1"]);
    assert!(!rqchart("get values shop", 0, &["paused"]).contains("oci://"));
    drop(registry);

    let pinned = format!("{source}@{digest}");
    rqchart(
        "apply shop --reuse-values --set custom.greeting=b --yes",
        0,
        &["reusing the chart shop 1.0.0", "revision 2"],
    );
    values("");
    rqchart(apply, 1, &["[dropped-chart]", "\n  chart: ", &pinned]);
    rqchart(&format!("{apply} --dry-run"), 1, &["error[dropped-chart]: revision 2 has the chart", &pinned]);

    rqchart(&format!("{apply} --chart shop"), 0, &["Chart: shop 1.0.0 → shop 0.1.0", "revision 3"]);
    rqchart(apply, 1, &["\n  chart: \"../shop\"\n"]);
    rqchart(&format!("{apply} --allow dropped-chart"), 0, &["shop 0.1.0 → the built-in chart", "revision 4"]);
    rqchart("rollback shop 1 --yes", 0, &["revision 5"]);
    assert_eq!(rqchart("history shop -o json", 0, &[]).matches(&pinned).count(), 3);
}
