//! Tests the drills' client and credentials with a real rqlited: `cargo test --workspace --test tools secured::`.
//!
//! With TLS on both ports and users, the right client is let in and others are not. Needs `rqlited` (`$RQLITED`).

use std::time::Duration;

use rqchart_tests::drill::credentials::{AUTH_SECRET, Credentials};
use rqchart_tests::drill::http::{Client, Request};
use rqchart_tests::drill::tls::Tls;
use rqchart_tests::rendered::secrets;
use rqchart_tests::rqlited::{Rqlited, TIMEOUT};
use serde_json::Value;

const WRITE: &str = r#"["CREATE TABLE t (id INTEGER PRIMARY KEY)"]"#;

/// The options for TLS on both ports, with client certificates, and for users.
const SECURED: [&str; 10] = [
    "-auth=@/users.json",
    "-http-cert=@/tls.crt",
    "-http-key=@/tls.key",
    "-http-ca-cert=@/ca.crt",
    "-http-verify-client",
    "-node-cert=@/tls.crt",
    "-node-key=@/tls.key",
    "-node-ca-cert=@/ca.crt",
    "-node-verify-client",
    "-node-verify-server-name=rqdb-client",
];

#[test]
fn only_a_client_with_a_certificate_and_a_user_is_let_in() {
    let credentials = Credentials::make("default").unwrap();
    let Some(node) = Rqlited::start(&secrets(&credentials), &SECURED) else { return };
    node.wait_ready(credentials.client());
    assert_eq!(node.status(credentials.client(), &Request::post("/db/execute", WRITE, TIMEOUT)), Some(200));

    let readyz = Request::get("/readyz", TIMEOUT);
    let (mutual, stranger) = (credentials.client_without_user().unwrap(), Tls::blind().unwrap());
    let other_credentials = Credentials::make("default").unwrap();
    assert_eq!(node.status(&mutual, &readyz), Some(401), "a certificate without a user");
    assert_eq!(node.status(&mutual.clone().as_user("drill", "wrong"), &readyz), Some(401), "a wrong password");
    assert_eq!(node.status(&Client::with_tls(stranger.clone()), &readyz), None, "no certificate");
    assert!(stranger.is_refused(node.address, TIMEOUT).unwrap());
    assert!(stranger.is_refused(node.raft, TIMEOUT).unwrap());
    assert_eq!(node.status(other_credentials.client(), &readyz), None, "another authority");
    // Go answers HTTP on an HTTPS port with 400.
    assert_eq!(node.status(&Client::PLAIN, &readyz), Some(400), "no TLS");
}

#[test]
fn the_charts_users_have_only_the_permissions_they_need() {
    let credentials = Credentials::make("default").unwrap();
    let Some(node) = Rqlited::start(&secrets(&credentials), &SECURED) else { return };
    node.wait_ready(credentials.client());
    let secrets = secrets(&credentials);
    let auth = secrets.iter().find(|secret| secret["metadata"]["name"] == AUTH_SECRET).unwrap();
    let user = |name: &str, key: &str| {
        let password = auth["stringData"][key].as_str().unwrap();
        credentials.client_without_user().unwrap().as_user(name, password)
    };
    let (probe, member) = (user("rqchart-probe", "probe-password"), user("rqchart-member", "member-password"));
    let (execute, remove) =
        (Request::post("/db/execute", WRITE, TIMEOUT), Request::post("/remove", r#"{"id": "x"}"#, TIMEOUT));
    for path in ["/readyz", "/status", "/nodes"] {
        assert_eq!(node.status(&probe, &Request::get(path, TIMEOUT)), Some(200), "{path}");
    }
    assert_eq!(node.status(&probe, &execute), Some(401));
    assert_eq!(node.status(&probe, &remove), Some(401));
    assert_eq!(node.status(&member, &execute), Some(401));
    // The user is allowed to remove members; only the method should be DELETE.
    assert_eq!(node.status(&member, &remove), Some(405));
}

#[test]
fn open_ports_are_noticed() {
    let credentials = Credentials::make("default").unwrap();
    let without_client_certificates = ["-node-cert=@/tls.crt", "-node-key=@/tls.key", "-node-ca-cert=@/ca.crt"];
    let Some(node) = Rqlited::start(&secrets(&credentials), &without_client_certificates) else { return };
    node.wait_ready(&Client::PLAIN);
    let stranger = Tls::blind().unwrap();
    let timeout = Duration::from_secs(1);
    assert!(!stranger.is_refused(node.address, timeout).unwrap(), "no TLS");
    assert!(!stranger.is_refused(node.raft, timeout).unwrap(), "TLS for everybody");
}

#[test]
fn the_kubelets_client_accepts_any_certificate() {
    let credentials = Credentials::make("default").unwrap();
    let Some(node) = Rqlited::start(&secrets(&credentials), &["-http-cert=@/tls.crt", "-http-key=@/tls.key"]) else {
        return;
    };
    node.wait_ready(&Client::with_tls(Tls::blind().unwrap()));
}

#[test]
fn certificates_name_the_pods_of_their_namespace() {
    let credentials = Credentials::make("default").unwrap();
    let Some(node) = Rqlited::start(&secrets(&credentials), &["-http-cert=@/tls.crt", "-http-key=@/tls.key"]) else {
        return;
    };
    let named = |name: &str| Client::with_tls(Tls::mutual(credentials.identity(), name).unwrap());
    node.wait_ready(&named("rqdb-2.rqdb-headless.default.svc.cluster.local"));
    let readyz = Request::get("/readyz", TIMEOUT);
    assert_eq!(node.status(&named("rqdb-client.default.svc.cluster.local"), &readyz), Some(200));
    assert_eq!(node.status(&named("rqdb-client.other.svc.cluster.local"), &readyz), None);
}

#[test]
fn both_forms_of_a_password_are_equal() {
    let auth = &Credentials::make("default").unwrap().secrets(&[]).unwrap()[0];
    let users: Value = serde_json::from_str(auth["stringData"]["users.json"].as_str().unwrap()).unwrap();
    for (user, key) in [(0, "probe-password"), (1, "member-password")] {
        assert_eq!(users[user]["password"], auth["stringData"][key]);
    }
}
