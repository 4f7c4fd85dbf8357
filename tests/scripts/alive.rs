//! Tests `alive.sh`, the liveness probe.

use std::fs::File;
use std::time::{Duration, SystemTime};

use crate::pod::{GOROUTINES, HALFWAY, LEADER, Pod, fqdn, goroutines, nodes};
use crate::{Test, test, tests};

const NODES: &str = "nodes?nonvoters&ver=2&timeout=1s";

/// A pod without a leader; for each other pod that answers, its members and the leader it knows; and whether the pod is alive.
type Case = (&'static str, &'static str, &'static [(&'static str, &'static [&'static str], &'static str)], bool);

const CASES: &[Case] = &[
    ("nobody_answers", "rqdb-1", &[], true),
    ("others_have_no_data", "rqdb-1", &[("rqdb-0", &[], ""), ("rqdb-2", &[], "")], true),
    ("others_have_no_leader", "rqdb-1", &[("rqdb-0", &["rqdb-0", "rqdb-2"], "")], true),
    ("others_report_it_as_a_member", "rqdb-1", &[("rqdb-0", &["rqdb-0", "rqdb-1"], "rqdb-0")], true),
    ("others_report_it_as_their_last_member", "rqdb-4", &[("rqdb-0", &["rqdb-0", "rqdb-1", "rqdb-4"], "rqdb-1")], true),
    ("a_leader_does_not_report_it", "rqdb-1", &[("rqdb-0", &["rqdb-0", "rqdb-2"], "rqdb-0")], false),
    ("a_follower_does_not_report_it", "rqdb-1", &[("rqdb-0", &["rqdb-0", "rqdb-2"], "rqdb-2")], false),
    ("the_last_voter_does_not_report_it", "rqdb-0", &[("rqdb-4", &["rqdb-3", "rqdb-4"], "rqdb-3")], false),
    ("non_voters_are_not_asked", "rqdb-0", &[("rqdb-5", &["rqdb-3", "rqdb-4"], "rqdb-3")], true),
    ("a_reader_asks_the_voters", "rqdb-readers-0", &[("rqdb-0", &["rqdb-0"], "rqdb-0")], false),
    ("a_reader_that_is_a_member", "rqdb-readers-0", &[("rqdb-0", &["rqdb-0", "rqdb-readers-0"], "rqdb-0")], true),
    ("another_reader_is_a_member", "rqdb-readers-0", &[("rqdb-0", &["rqdb-0", "rqdb-readers-1"], "rqdb-0")], false),
    (
        "another_member_gets_the_database_first",
        "rqdb-2",
        &[("rqdb-0", &["rqdb-0", "rqdb-1"], "rqdb-0"), ("rqdb-1", &[], "")],
        true,
    ),
    ("an_empty_pod_is_no_member_either", "rqdb-2", &[("rqdb-0", &["rqdb-0"], "rqdb-0"), ("rqdb-1", &[], "")], false),
    ("a_non_voter_asks_too", "rqdb-7", &[("rqdb-0", &["rqdb-0"], "rqdb-0")], false),
    ("its_own_answer_is_ignored", "rqdb-1", &[("rqdb-1", &["rqdb-0"], "rqdb-0")], true),
    (
        "one_answer_without_it_is_enough",
        "rqdb-1",
        &[("rqdb-0", &["rqdb-0", "rqdb-1"], "rqdb-0"), ("rqdb-2", &["rqdb-0", "rqdb-2"], "rqdb-0")],
        false,
    ),
    (
        "nodes_without_a_leader_are_ignored",
        "rqdb-1",
        &[("rqdb-0", &["rqdb-0"], ""), ("rqdb-2", &["rqdb-0", "rqdb-2"], "rqdb-0")],
        false,
    ),
    ("ordinal_10_is_not_ordinal_1", "rqdb-1", &[("rqdb-0", &["rqdb-0", "rqdb-10"], "rqdb-0")], false),
    ("names_are_compared_as_a_whole", "rqdb-1", &[("rqdb-0", &["rqdb-0", "my-rqdb-1"], "rqdb-0")], false),
    ("names_may_have_dashes_and_digits", "my-db-2-1", &[("my-db-2-0", &["my-db-2-0"], "my-db-2-0")], false),
];

pub fn tests() -> Vec<Test> {
    let cases = CASES.iter().map(|case| (case.0, test(move || is_alive(case))));
    let others = tests![
        a_node_that_does_not_answer_is_not_alive,
        a_node_that_waits_with_an_empty_disk_is_alive,
        a_node_that_tries_to_join_is_alive,
        a_node_that_tries_to_join_for_a_minute_is_not_alive,
        a_node_that_knows_a_leader_has_joined,
        a_ready_node_is_not_asked_for_its_status,
        only_a_deadlock_among_waiting_requests_fails,
        each_request_has_a_time_limit,
        one_run_checks_a_working_node_until_it_fails,
    ];
    cases.chain(others).collect()
}

/// Returns a pod that answers and knows no leader.
fn leaderless(name: &str) -> Pod {
    let pod = Pod::new(name).answers("127.0.0.1", "readyz?noleader", "[+]node ok");
    pod.answers("127.0.0.1", LEADER, r#"{"addr":"","node_id":""}"#)
}

/// Returns such a pod beside a leader that has removed it as a member.
fn removed() -> Pod {
    leaderless("rqdb-1").answers(&fqdn("rqdb-0"), NODES, &nodes(&[("rqdb-0", true)], "rqdb-0"))
}

/// Runs `alive.sh` and returns its result.
fn alive(pod: &Pod) -> bool {
    let run = pod.run("alive.sh", &[]);
    assert_eq!(run.out, [""; 0]);
    match run.status.code() {
        Some(0) => true,
        Some(1) => false,
        _ => panic!("{run:?}"),
    }
}

fn is_alive((_, name, others, expected): &Case) {
    let mut pod = leaderless(name);
    for (other, members, leader) in *others {
        let members: Vec<_> = members.iter().map(|&id| (id, true)).collect();
        pod = pod.answers(&fqdn(other), NODES, &nodes(&members, leader));
    }
    assert_eq!(alive(&pod), *expected);
}

fn a_node_that_does_not_answer_is_not_alive() {
    assert!(!alive(&Pod::new("rqdb-1")));
    assert!(!alive(&Pod::new("rqdb-1").with_file("tmp/waiting/log").with_file("tmp/joining")));
}

fn a_node_that_waits_with_an_empty_disk_is_alive() {
    assert!(!alive(&removed()));
    assert!(alive(&removed().with_file("tmp/waiting/log")));
}

fn a_node_that_tries_to_join_is_alive() {
    let pod = removed().with_file("tmp/joining");
    assert!(alive(&pod));
    assert!(pod.has("tmp/joining"), "it has not joined yet");
}

fn a_node_that_tries_to_join_for_a_minute_is_not_alive() {
    for (seconds, expected) in [(30, true), (70, false)] {
        let pod = removed().with_file("tmp/joining");
        let then = SystemTime::now() - Duration::from_secs(seconds);
        File::options().append(true).open(pod.path("tmp/joining")).unwrap().set_modified(then).unwrap();
        assert_eq!(alive(&pod), expected, "{seconds} s");
    }
}

fn a_node_that_knows_a_leader_has_joined() {
    let knows = |pod: Pod| pod.answers("127.0.0.1", LEADER, r#"{"addr":"10.0.0.7:4002","node_id":"rqdb-0"}"#);
    let pod = knows(removed().with_file("tmp/joining"));
    assert!(alive(&pod));
    assert!(!pod.has("tmp/joining"), "from now on it may be removed");
    assert!(alive(&knows(removed())));
}

fn a_ready_node_is_not_asked_for_its_status() {
    let pod = removed().with_file("tmp/joining").answers("127.0.0.1", "readyz?timeout=1s", "[+]db ok");
    assert!(alive(&pod));
    assert!(!pod.has("tmp/joining") && !pod.read("log").contains("status"));
}

fn only_a_deadlock_among_waiting_requests_fails() {
    let idle: &[&str] = &["database/sql.(*DB).connectionOpener"];
    let waiting: &[&str] = &["database/sql.(*DB).conn", "v10/db.(*DB).pragmas", "v10/db.(*DB).Stats"];
    let statement: &[&str] = &["go-sqlite3._Cfunc__sqlite3_step_internal", "v10/db.(*DB).queryWithConn"];
    let opening: &[&str] = &["go-sqlite3.(*SQLiteDriver).Open", "database/sql.(*DB).conn", "v10/db.(*DB).txStatus"];
    for (stacks, code) in [
        (vec![waiting, HALFWAY, idle], 1),
        (vec![waiting, HALFWAY, statement], 0),
        (vec![statement, HALFWAY], 0),
        (vec![HALFWAY, opening], 0),
        (vec![waiting, idle], 0),
    ] {
        let pod = leaderless("rqdb-1").answers("127.0.0.1", GOROUTINES, &goroutines(&stacks));
        let run = pod.run("alive.sh", &[]);
        assert_eq!(run.status.code(), Some(code), "{stacks:?}");
        assert_eq!(run.out.concat().contains("deadlocked"), code == 1);
        assert!(!pod.read("log").contains("status"), "another request for the status would wait, too");
    }
}

fn each_request_has_a_time_limit() {
    let run = leaderless("rqdb-1").cluster(1, 3).run("alive.sh", &[]);
    assert_eq!(
        run.log,
        [
            "2 wget -q -O - http://127.0.0.1:4001/readyz?noleader".to_owned(),
            "2 wget -q -O - http://127.0.0.1:4001/readyz?timeout=1s".to_owned(),
            format!("1 wget -q -O - http://127.0.0.1:4001/{GOROUTINES}"),
            format!("2 wget -q -O - http://127.0.0.1:4001/{LEADER}"),
            format!("2 wget -q -O - http://{}:4001/{NODES}", fqdn("rqdb-0")),
            format!("2 wget -q -O - http://{}:4001/{NODES}", fqdn("rqdb-2")),
        ]
    );
}

fn one_run_checks_a_working_node_until_it_fails() {
    let working = || {
        let pod =
            leaderless("rqdb-1").answers("127.0.0.1", "readyz?timeout=1s", "ok").with_text("tmp/last-alive", "90\n");
        let tick = |pod: Pod, round: u32| {
            pod.with_text(&format!("round/{round}/uptime"), &format!("{}.5 7\n", 100 + 8 * round))
        };
        (1..=30).fold(pod, tick).rounds(30)
    };
    let fails_later = working().answers_after(4, "127.0.0.1", "readyz?timeout=1s", "");
    for (pod, arguments, sleeps) in
        [(working(), &["linger"][..], 15), (fails_later, &["linger"], 4), (working(), &[], 0)]
    {
        assert!(pod.run("alive.sh", arguments).status.success());
        assert_eq!(pod.read("slept").len(), sleeps);
    }
}
