//! Credentials that need more than a kubeconfig: those of a pod, and an old kind of certificate.

use std::fs;
use std::path::Path;
use std::process::Command;

use rqchart_tests::api_server::ApiServer;
use rqchart_tests::programs;
use rqchart_tests::skip::or_skip;
use serde_json::Value;

/// What `history` says if the server has accepted it.
const ACCEPTED: &str = "the namespace runner has no release a";

/// Gives a command the files of a service account, in a mount namespace of its own.
const AS_POD: &str = r#"unshare -rm sh -ec 'mount -t tmpfs none /var/run; folder=/var/run/secrets/kubernetes.io/serviceaccount
    mkdir -p $folder; cp token ca.crt $folder; printf runner >$folder/namespace; exec "$@"' sh"#;

/// Writes `config` and `ca.crt` for a server, and the `token` of an administrator. Returns the server's URL.
fn write_credentials(server: &ApiServer, folder: &Path) -> String {
    let config = server.kubectl("config view --raw --flatten --minify -o json", "").unwrap();
    fs::write(folder.join("config"), &config).unwrap();
    let cluster = &config.parse::<Value>().unwrap()["clusters"][0]["cluster"];
    run(folder, &format!("echo {} | base64 -d >ca.crt", cluster["certificate-authority-data"]));
    server.kubectl("create namespace runner", "").unwrap();
    server.kubectl("create serviceaccount job -n runner", "").unwrap();
    server
        .kubectl("create rolebinding job -n runner --clusterrole cluster-admin --serviceaccount runner:job", "")
        .unwrap();
    fs::write(folder.join("token"), server.kubectl("create token job -n runner", "").unwrap()).unwrap();
    cluster["server"].as_str().unwrap().to_owned()
}

fn run(folder: &Path, line: &str) -> String {
    let mut command = programs::command("sh", folder);
    let output = command.args(["-ec", line]).env("HOME", folder).env_remove("KUBECONFIG").output().unwrap();
    String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned()
}

fn can_mount() -> Result<(), String> {
    let works = Command::new("unshare").args(["-rm", "true"]).output().is_ok_and(|output| output.status.success());
    if works { Ok(()) } else { Err("this does not work here: unshare -rm".to_owned()) }
}

#[test]
fn a_pod_uses_its_own_cluster_only_without_any_kubeconfig_on_an_api_server() {
    let needs = || can_mount().and(programs::find("OPENSSL", "openssl"));
    let Some((server, openssl)) = or_skip(needs().and_then(|openssl| Ok((ApiServer::start()?, openssl)))) else {
        return;
    };
    let folder = tempfile::tempdir().unwrap();
    let (folder, url) = (folder.path(), write_credentials(&server, folder.path()));
    let (host, port) = url.trim_start_matches("https://").rsplit_once(':').unwrap();
    fs::write(folder.join("broken"), "users: [").unwrap();
    fs::write(folder.join("empty"), "").unwrap();
    for (variable, expected) in [
        ("", ACCEPTED),
        ("KUBECONFIG=missing", "there is no file missing"),
        ("KUBECONFIG=broken", "cannot use the kubeconfig"),
        ("KUBECONFIG=empty", "it has no current context"),
    ] {
        let pod = format!("KUBERNETES_SERVICE_HOST={host} KUBERNETES_SERVICE_PORT={port} {variable} {AS_POD}");
        let output = run(folder, &format!("{pod} rqchart history a"));
        assert!(output.contains(expected), "{variable}: {output}");
    }

    // MicroK8s makes client certificates of X.509 version 1. This server doesn't know the CA, and takes the token.
    let (openssl, key) = (openssl.display(), "-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -keyout key");
    let made =
        run(folder, &format!("{openssl} req {key} -subj /CN=a | {openssl} x509 -req -signkey key -out old.crt -text"));
    let certificate = fs::read_to_string(folder.join("old.crt")).unwrap_or(made);
    if or_skip(certificate.contains("Version: 1").then_some(()).ok_or("openssl can't make X.509 version 1".into()))
        .is_some()
    {
        let mut config: Value = fs::read_to_string(folder.join("config")).unwrap().parse().unwrap();
        config["users"][0]["user"] =
            serde_json::json!({ "client-certificate": "old.crt", "client-key": "key", "tokenFile": "token" });
        fs::write(folder.join("config"), config.to_string()).unwrap();
        let output = run(folder, "rqchart history a -n runner --kubeconfig config");
        assert!(output.contains(ACCEPTED), "{output}");
    }
    server.kubectl("delete namespace runner --wait=false", "").unwrap();
}
