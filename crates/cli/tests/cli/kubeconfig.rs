//! Which server the commands for a cluster reach, and with which credentials.

use std::io::{BufRead as _, BufReader, Write as _};
use std::net::TcpListener;

use serde_json::{Value, json};

use crate::workdir::Workdir;

/// What `delete` says if the server has accepted it.
const ACCEPTED: &str = "the namespace default has no release a";
const DELETE: &str = "rqchart delete a";

/// Starts a server without objects, which wants the token `good`. It also acts as a proxy for itself. Returns its URL.
pub(crate) fn start_server() -> String {
    let listener = TcpListener::bind("127.0.0.1:0").expect("a port is free");
    let url = format!("http://{}", listener.local_addr().expect("it is bound"));
    std::thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            std::thread::spawn(move || {
                let mut status = 401;
                for line in BufReader::new(&stream).lines().map_while(Result::ok) {
                    match line.as_str() {
                        "authorization: Bearer good" => status = 404,
                        line if line.starts_with("CONNECT api.invalid") => status = 200,
                        "" => {
                            let answer = format!(
                                "HTTP/1.1 {} X\r\ncontent-length: 0\r\n\r\n",
                                std::mem::replace(&mut status, 401)
                            );
                            _ = (&stream).write_all(answer.as_bytes());
                        }
                        _ => {}
                    }
                }
            });
        }
    });
    url
}

pub(crate) fn kubeconfig(server: &str, user: &Value) -> String {
    let file = json!({
        "current-context": "prod",
        "contexts": [{ "name": "prod", "context": { "cluster": "a", "user": "a", "namespace": "" } }],
        "clusters": [{ "name": "a", "cluster": { "server": server, "insecure-skip-tls-verify": true } }],
        "users": [{ "name": "a", "user": user }],
    });
    file.to_string()
}

#[test]
fn files_are_merged_as_by_kubectl_and_the_cluster_is_named() {
    let (workdir, server) = (Workdir::new(), start_server());
    workdir.write("good", kubeconfig(&server, &json!({ "token": "good" })));
    workdir.write("remote", kubeconfig("http://api.invalid", &json!({ "token": "good" })));
    workdir.write("no-scheme", kubeconfig("localhost:6443", &json!({})));
    workdir.write("cut", b"\xff\xfea");
    workdir.write("empty", "current-context: ''");
    workdir.write("broken", "users: [{name: a, user: {token: hidden}");
    for (variables, expected) in [
        ("KUBECONFIG=missing:empty:good", &*format!("using the context prod at {server}, namespace default")),
        ("KUBECONFIG=missing:empty:good", ACCEPTED),
        (&format!("KUBECONFIG=remote NO_PROXY=, HTTP_PROXY={server}"), ACCEPTED),
        ("KUBECONFIG=missing", "there is no file missing. Correct or unset $KUBECONFIG"),
        ("KUBECONFIG=good:broken", "cannot use the kubeconfig: broken"),
        ("KUBECONFIG=cut", "cut is not UTF-8 text"),
        ("KUBECONFIG=empty", "it has no current context"),
        ("KUBECONFIG=no-scheme", "must be a URL such as"),
    ] {
        let run = workdir.run(&format!("env {variables} {DELETE}")).to_string();
        assert!(run.contains(expected) && !run.contains("hidden"), "{run}");
    }
}

#[test]
fn each_kind_of_user_logs_in_and_gets_new_credentials() {
    let (workdir, server) = (Workdir::new(), start_server());
    let plugin = |script: &str| json!({ "exec": { "command": "sh", "args": ["-c", script] } });
    let oidc = |token: &str| json!({ "auth-provider": { "name": "oidc", "config": { "id-token": token } } });
    workdir.write("token", "good\n");
    workdir.write("renewed", kubeconfig(&server, &oidc("good")));
    workdir.write("renew", "#!/bin/sh\ncp renewed config");
    assert_eq!(workdir.run("install renew kubectl").code, 0);
    for (user, expected) in [
        (json!({ "tokenFile": "token", "token": "old", "client-certificate": "" }), ACCEPTED),
        (plugin(r#"echo "{\"status\": {\"token\": \"$(cat next || echo old)\"}}"; cp token next"#), ACCEPTED),
        (oidc("old"), ACCEPTED),
        (json!({ "token": "hidden" }), "log in again"),
        (json!({ "token": "hidden\nhidden" }), "its token has a line break"),
        (plugin("echo hidden; false"), "its exec plugin sh has failed"),
        (json!({ "exec": { "command": "no-login" } }), "cannot run no-login, the exec plugin"),
        (json!({ "exec": { "command": "no-login", "installHint": "Get it from the wiki" } }), "Get it from the wiki"),
    ] {
        workdir.write("config", kubeconfig(&server, &user));
        let run = workdir.run(&format!("PATH=$PWD:$PATH {DELETE} --kubeconfig ./config")).to_string();
        assert!(run.contains(expected) && !run.contains("hidden"), "{user}: {run}");
    }
}
