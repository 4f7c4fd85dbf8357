//! Tests `catch-up.sh`, and the probes that wait for it.

use crate::pod::{GOROUTINES, HALFWAY, LEADER, Pod, fqdn, goroutines, nodes};
use crate::{Test, tests};

const HERE: &str = "127.0.0.1";
const SYNC: &str = "readyz?sync&timeout=3s";
const STORE: &str = "status?key=store";
const GATE: &str = "tmp/catching-up";
const IDLE: &[&str] = &["raft.(*Raft).runFSM"];
const APPLYING: &[&str] = &["store.(*Store).fsmApply", "raft.(*Raft).runFSM.func1", "raft.(*Raft).runFSM"];

pub fn tests() -> Vec<Test> {
    tests![
        the_log_is_applied_if_the_index_is_reached_or_nothing_is_left_to_apply,
        a_follower_waits_for_a_leader_that_it_can_ask,
        no_readiness_probe_succeeds_from_the_start_until_then,
        the_startup_probe_waits_unless_the_node_needs_a_restart,
    ]
}

fn store(fsm_index: u32, applied_index: u32, pending: u32) -> String {
    format!(
        r#"{{"db_applied_index":1,"fsm_index":{fsm_index},"raft":{{"applied_index":{applied_index},"commit_index":99,"fsm_pending":{pending}}}}}"#
    )
}

/// Returns `rqdb-1`, which knows that 20 entries are committed.
fn started(leader: &str) -> Pod {
    let script = "set -eu; . scripts/env.sh; . scripts/catch-up.sh; trap 'exit 3' TERM; await_log";
    let pod = Pod::new("rqdb-1").with_text("scripts/test.sh", script).with_file(GATE).rounds(2);
    let pod = pod.answers(HERE, SYNC, "ok").answers(HERE, "status?key=store.raft", r#"{"commit_index":20}"#);
    pod.answers(HERE, "nodes?ver=2&timeout=1s", &nodes(&[("rqdb-0", true), ("rqdb-1", true)], leader))
}

fn has_caught_up(pod: &Pod) -> bool {
    pod.run("test.sh", &[]);
    !pod.has(GATE)
}

fn the_log_is_applied_if_the_index_is_reached_or_nothing_is_left_to_apply() {
    for (case, state, stack, expected) in [
        ("behind under load", store(20, 99, 5), APPLYING, true),
        ("idle after an election", store(19, 20, 0), IDLE, true),
        ("in the last entry", store(18, 20, 0), APPLYING, false),
        ("between two batches", store(5, 20, 1), IDLE, false),
        ("before the first batch", store(0, 0, 0), IDLE, false),
        ("an earlier request still waits", store(20, 20, 0), HALFWAY, false),
    ] {
        let pod = started("rqdb-1").answers(HERE, STORE, &state).answers(HERE, GOROUTINES, &goroutines(&[stack]));
        assert_eq!(has_caught_up(&pod), expected, "{case}");
    }
    assert!(!has_caught_up(&started("").answers(HERE, STORE, &store(20, 20, 0)).answers(HERE, SYNC, "")));
}

fn a_follower_waits_for_a_leader_that_it_can_ask() {
    let (follower, leader) = (|| started("rqdb-0").answers(HERE, STORE, &store(20, 20, 0)), &fqdn("rqdb-0"));
    let behind = || follower().answers(leader, STORE, &store(5, 20, 1));
    assert!(!has_caught_up(&behind()));
    assert!(!has_caught_up(&follower().answers(leader, GOROUTINES, &goroutines(&[APPLYING]))));
    assert!(has_caught_up(&behind().answers_after(2, leader, STORE, &store(21, 21, 0))));
    assert!(has_caught_up(&follower()));
}

fn no_readiness_probe_succeeds_from_the_start_until_then() {
    let pod = Pod::new("rqdb-0").with_data().answers(HERE, SYNC, "ok").answers(HERE, "readyz?noleader", "ok");
    let results =
        || [&[][..], &["synced"], &["linger"]].map(|arguments| pod.run("ready.sh", arguments).status.success());
    assert_eq!(results(), [true; 3]);
    assert!(pod.run("start.sh", &[]).status.success());
    assert_eq!(results(), [false; 3]);
}

fn the_startup_probe_waits_unless_the_node_needs_a_restart() {
    let probe = |pod: Pod| (pod.run("ready.sh", &["answers", "caught-up"]).status.code(), pod.read("slept").len());
    let answering = || Pod::new("rqdb-1").answers(HERE, "readyz?noleader", "ok").rounds(99);
    let waiting = || answering().with_file(GATE).answers(HERE, LEADER, r#"{"addr":"","node_id":""}"#);
    assert_eq!(probe(Pod::new("rqdb-1")), (Some(1), 0));
    assert_eq!(probe(answering()), (Some(0), 0));
    assert_eq!(probe(waiting().with_text("round/7/uptime", "220.0 7\n")), (Some(1), 10));
    assert_eq!(probe(waiting().answers_after(1, HERE, "readyz?noleader", "")), (Some(0), 15));
}
