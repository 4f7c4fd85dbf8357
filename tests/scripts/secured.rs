//! Tests the scripts' requests with users and certificates.

use std::os::unix::fs::MetadataExt as _;

use crate::pod::{CONFIGURATION, LEADER, Pod, fqdn};
use crate::start::{Way, expected, start};
use crate::{Test, tests};
use serde_json::{Value, json};

const CONNECTED: &str = "Connected to https://rqdb:4001 running version v10.2.7\nbye~\n";

pub fn tests() -> Vec<Test> {
    tests![
        each_request_has_a_user,
        certificates_are_sent_and_checked,
        with_certificates_it_uses_its_own_name,
        removals_have_another_user,
        the_placeholder_has_the_same_protection,
        each_user_follows_one_without_anything,
        answers_may_be_long,
        passwords_are_not_logged,
        prune_sends_users_too,
    ]
}

/// Returns the options of rqlite's shell in a line of the log.
fn options(line: &str) -> String {
    let (_, options) = line.split_once(" rqlite ").unwrap_or_else(|| panic!("{line:?} does not use the shell"));
    options.split_once(": .").unwrap().0.to_owned()
}

fn each_request_has_a_user() {
    let pod = Pod::new("rqdb-1").with_data().with_users();
    let (run, _) = start(&pod);
    for (line, ordinal) in run.log.iter().zip([0, 2, 3, 4]) {
        let host = fqdn(&format!("rqdb-{ordinal}"));
        assert_eq!(options(line), format!("-H {host} -p 4001 -u rqchart-probe:p w -P /{CONFIGURATION}&"));
        assert!(line.starts_with("4 "), "{line}");
    }
    assert_eq!(run.log.len(), 4);
}

fn certificates_are_sent_and_checked() {
    let pod = Pod::new("rqdb-1").with_data().with_certificates().members("rqdb-0", &["rqdb-0"]);
    let (run, started) = start(&pod);
    let folder = pod.path("etc/rqlite-tls/client");
    let folder = folder.to_str().unwrap();
    let shown = format!("-s https -c {folder}/ca.crt -d {folder}/tls.crt -k {folder}/tls.key");
    let asked = options(&run.log[0]);
    assert_eq!(asked, format!("-H {} -p 4001 {shown} -P /{CONFIGURATION}&", fqdn("rqdb-0")));
    // It also understands the answer.
    assert_eq!(started.arguments, expected(&pod, "rqdb-1", 3, &Way::Joins(&[0, 2]), &[]));
}

fn with_certificates_it_uses_its_own_name() {
    let answers = |host: &str| Pod::new("rqdb-1").with_certificates().answers(host, "readyz?noleader", "[+]node ok");
    let by_name = answers(&fqdn("rqdb-1")).answers(&fqdn("rqdb-1"), LEADER, r#"{"node_id":"rqdb-0"}"#);
    assert_eq!(by_name.run("ready.sh", &["answers"]).status.code(), Some(0));
    assert_eq!(by_name.run("alive.sh", &[]).status.code(), Some(0));
    assert_eq!(answers("127.0.0.1").run("ready.sh", &["answers"]).status.code(), Some(1));
}

fn removals_have_another_user() {
    let pod = Pod::new("rqdb-1").with_users().members("rqdb-0", &["rqdb-0", "rqdb-1"]);
    let pod = pod.answers(&fqdn("rqdb-0"), ".remove rqdb-1", CONNECTED);
    let (run, _) = start(&pod);
    let command = format!("15 rqlite -H {} -p 4001 -u rqchart-member:$m: .remove rqdb-1", fqdn("rqdb-0"));
    assert_eq!(run.removals(), [command]);
}

fn the_placeholder_has_the_same_protection() {
    const PROTECTION: [&str; 5] = [
        "-http-cert=/c",
        "-http-key=/k",
        "-http-ca-cert=/ca",
        "-http-verify-client=true",
        "-http-verify-common-name=two  words *",
    ];
    const OTHERS: [&str; 5] =
        ["-join-as=x", "-node-cert=/n", "-http-allow-origin=a b", "-raft-snap=1", "-auto-backup=/b"];
    let pod = Pod::new("rqdb-1");
    let flags: Vec<_> = OTHERS.iter().chain(&PROTECTION).chain(&["-auth=/dev/null"]).copied().collect();
    pod.run("start.sh", &flags);
    let arguments = pod.started("placeholder").unwrap().arguments;
    let kept = |flag: &&str| arguments.iter().any(|argument| argument == flag);
    assert_eq!(flags.iter().copied().filter(kept).collect::<Vec<_>>(), PROTECTION);
    assert!(arguments.contains(&format!("-auth={}", pod.path("tmp/users.json").display())), "{arguments:?}");
}

fn each_user_follows_one_without_anything() {
    let users = r#"[{"username": "a", "password": "{\"}\\", "perms": ["all"]},
        {"username": "b%s", "note": {"c": "é{"}},{}]"#;
    let pod = Pod::new("rqdb-1").with_data().with_users().with_text("etc/rqlite-auth/users.json", users);
    let flag = format!("-auth={}", pod.path("etc/rqlite-auth/users.json").display());
    let copies = [(); 2].map(|()| {
        pod.run("start.sh", &[&flag]);
        serde_json::from_str::<Vec<Value>>(&pod.read("tmp/users.json")).unwrap()
    });
    let original: Vec<Value> = serde_json::from_str(users).unwrap();
    let password = &copies[0][0]["password"];
    let nobody = json!({ "username": "", "password": password, "perms": [] });
    assert_eq!(copies[0], original.into_iter().flat_map(|user| [nobody.clone(), user]).collect::<Vec<_>>());
    assert!(password.as_str().unwrap().len() == 32 && *password != copies[1][0]["password"]);
    assert_eq!(pod.path("tmp/users.json").metadata().unwrap().mode() & 0o777, 0o600);
}

fn answers_may_be_long() {
    let members: Vec<String> = (0..400).map(|ordinal| format!("Nonvoter rqdb-{ordinal}")).collect();
    let members: Vec<&str> = members.iter().map(String::as_str).filter(|name| !name.ends_with("rqdb-1")).collect();
    let pod = Pod::new("rqdb-1").with_data().with_users().members("rqdb-0", &members);
    let (_, started) = start(&pod);
    assert_eq!(started.arguments, expected(&pod, "rqdb-1", 3, &Way::Joins(&[0, 2]), &[]));
}

fn passwords_are_not_logged() {
    let pod = Pod::new("rqdb-1").with_users().with_certificates().members("rqdb-0", &["rqdb-0"]).rounds(2);
    let run = pod.run("start.sh", &[&format!("-auth={}", pod.path("etc/rqlite-auth/users.json").display())]);
    let said = run.out.join("\n");
    assert!(!said.contains("p w") && !said.contains("$m"), "{said}");
    let environment = pod.started("placeholder").unwrap().environment.join("\n");
    assert!(!environment.contains("p w") && !environment.contains("$m"), "{environment}");
}

fn prune_sends_users_too() {
    let pod = Pod::outside("rqdb", "rqdb-prune-x").with_users().rounds(1).leader("rqdb-0", "rqdb-1");
    let run = pod.variable("NAME", "rqdb").variable("REPLICAS", "3").run("prune.sh", &[]);
    let asked = |host: &str, path| format!("-H {} -p 4001 -u rqchart-probe:p w -P /{path}&", fqdn(host));
    assert_eq!(options(&run.log[1]), asked("rqdb-0", LEADER));
    assert_eq!(options(&run.log[2]), asked("rqdb-1", "nodes?nonvoters&ver=2&timeout=2s"));
}
