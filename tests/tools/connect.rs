//! The commands and programs that the page shows for connecting, against real rqlited processes.

mod program;
mod service;

use std::process::Command;
use std::{fs, thread};

use rqchart::internal::{connect, users};
use rqchart::{Manifest, Target};
use rqchart_core::settings::Auth;
use rqchart_tests::drill::credentials::{CLIENT_SERVICE, Credentials};
use rqchart_tests::drill::http::{Client, Request};
use rqchart_tests::rqlited::{Rqlited, TIMEOUT, wait};
use rqchart_tests::skip::or_skip;
use rqchart_tests::workload::namespace::certificate;
use rustix::process::Signal;
use serde_json::{Value, json};

use program::{GO, JAVASCRIPT, Language, PYTHON, Program};
use service::Service;

const PASSWORD: &str = r#"s3cret/@#?%41 "it's" $HOME \n"#;
const WITH_USERS: &str = "auth: {existingSecret: people}";
const ROWS: &str = "[[tea]]";

fn render(values: &str) -> Vec<Manifest> {
    rqchart::render(values, &Target::new("rqdb", "db")).unwrap().objects()
}

/// Returns the Secret with the users. The application has only the permissions for SQL.
fn secret(url: &str, password: &str) -> Value {
    let app = json!({ "username": "app", "password": password, "permissions": ["execute", "query"] });
    let auth = json!({ "users": [app], "anonymous": ["ready", "status"], "probePassword": "p", "memberPassword": "m" });
    let auth: Auth = serde_json::from_value(auth).unwrap();
    let mut secret = users::secret("people", None, &auth);
    users::add_client_keys(&mut secret, &auth, Some(url));
    secret
}

fn start_voters(count: usize) -> Option<Vec<Rqlited>> {
    let mut nodes = Vec::<Rqlited>::new();
    for _ in 0..count {
        let join = nodes.first().map(|first| format!("-join={}", first.raft));
        let options: Vec<_> =
            ["-auth=@/users.json", "-join-as=rqchart-member"].into_iter().chain(join.as_deref()).collect();
        let node = Rqlited::start(&[secret("", PASSWORD)], &options)?;
        node.wait_ready(&Client::PLAIN);
        nodes.push(node);
    }
    Some(nodes)
}

/// Waits until exactly one node leads. Returns it, and a follower.
fn leader_and_follower(nodes: &[Rqlited]) -> (&Rqlited, &Rqlited) {
    let leads = |index: &usize| {
        let status = Client::PLAIN.send(nodes[*index].address, &Request::get("/status", TIMEOUT));
        status.is_ok_and(|status| status.body.contains(r#""state":"Leader""#))
    };
    let mut leaders = Vec::new();
    let has_one_leader = || {
        leaders = (0..nodes.len()).filter(leads).collect();
        leaders.len() == 1
    };
    wait("led by one node", has_one_leader, || nodes[0].log());
    (&nodes[leaders[0]], &nodes[(leaders[0] + 1) % nodes.len()])
}

fn survives_errors(language: Language) {
    let Some(nodes) = or_skip(language.find()).and_then(|_| start_voters(3)) else { return };
    let manifests = render(WITH_USERS);
    let edited = |edits: &[_]| Program::new(language, &manifests, edits);
    let (as_shown, not_idempotent) = (edited(&[]), edited(&[language.not_idempotent]));
    // Returns the number of connections.
    let run = |program: &Program, nodes: &[&Rqlited], password: &str, (code, text): (i32, &str)| {
        let service = Service::start(&nodes.iter().map(|node| node.address).collect::<Vec<_>>());
        program.expect(&secret(&service.url, password), code, text);
        service.connections()
    };

    let (_, follower) = leader_and_follower(&nodes);
    for (edit, result) in [
        (("INTO example", "INTO missing"), (1, "no such table: missing")),
        // This would fail if the failed transaction had left its table.
        (("IF NOT EXISTS ", ""), (0, ROWS)),
        (("SELECT name", "SELEKT name"), (1, "syntax error")),
        (("id = ?", "id < ?"), (0, "[]")),
    ] {
        let connections = run(&edited(&[edit]), &[follower], PASSWORD, result);
        assert!(connections < 10, "{edit:?} is retried");
    }
    assert_eq!(run(&as_shown, &[follower], "s3cret/wrong", (1, "401 unauthorized")), 1);

    let (leader, follower) = leader_and_follower(&nodes);
    leader.signal(Signal::STOP);
    thread::scope(|scope| {
        scope.spawn(|| run(&as_shown, &[follower], PASSWORD, (0, ROWS)));
        scope.spawn(|| run(&as_shown, &[leader, follower], PASSWORD, (0, ROWS)));
        scope.spawn(|| run(&as_shown, &[leader], PASSWORD, (1, "timeout")));
        assert_eq!(run(&not_idempotent, &[leader, follower], PASSWORD, (1, "timeout")), 1);
    });
    leader.signal(Signal::CONT);

    let (leader, follower) = leader_and_follower(&nodes);
    leader.signal(Signal::KILL);
    thread::scope(|scope| {
        scope.spawn(|| run(&as_shown, &[follower], PASSWORD, (0, ROWS)));
        run(&as_shown, &[leader, follower], PASSWORD, (0, ROWS));
    });
}

#[test]
fn python_survives_errors() {
    survives_errors(PYTHON);
}

#[test]
fn javascript_survives_errors() {
    survives_errors(JAVASCRIPT);
}

#[test]
fn go_survives_errors() {
    survives_errors(GO);
}

#[test]
fn programs_connect_with_tls() {
    let credentials = Credentials::make("db").unwrap();
    let mut wanted = certificate("tls");
    wanted["spec"]["dnsNames"] = json!(["localhost", CLIENT_SERVICE]);
    let tls = [credentials.issue(&wanted, false).unwrap()];
    for (is_mutual, languages) in [(false, &[PYTHON, JAVASCRIPT, GO][..]), (true, &[PYTHON])] {
        let verify = format!("-http-verify-client={is_mutual}");
        let options = ["-http-cert=@/tls.crt", "-http-key=@/tls.key", "-http-ca-cert=@/ca.crt", &verify];
        let Some(node) = Rqlited::start(&tls, &options) else { return };
        node.wait_ready(credentials.client());
        let manifests = render(&format!("tls: {{client: {{secretName: tls, mutual: {is_mutual}}}}}"));
        for language in languages.iter().filter(|language| or_skip(language.find()).is_some()) {
            let program = Program::new(*language, &manifests, &[]);
            for file in ["ca.crt", "tls.crt", "tls.key"] {
                fs::copy(node.folder().join(file), program.folder.path().join(file)).unwrap();
            }
            program.expect(&secret(&format!("https://localhost:{}", node.address.port()), PASSWORD), 0, ROWS);
        }
    }
}

#[test]
fn curl_reads_a_row_and_fails_with_a_wrong_password() {
    let Some(nodes) = start_voters(1) else { return };
    // The first line forwards a port in Kubernetes. Without a password, curl asks for it.
    let text = connect::snippets_for(&render(WITH_USERS), Some("app")).remove(0).text;
    let line = text.lines().last().unwrap().replace("localhost:4001", &nodes[0].address.to_string());
    let line = line.replace("--user app", r#"--user "app:$PASSWORD""#);
    let run = |password| Command::new("sh").args(["-c", &line]).env("PASSWORD", password).output().unwrap();
    let answer: Value = serde_json::from_slice(&run(PASSWORD).stdout).unwrap();
    assert_eq!(answer["results"][0]["values"], json!([[1]]));
    assert!(!run("wrong").status.success());
}
