//! Tests which members `prune.sh` removes.

use std::os::unix::process::ExitStatusExt as _;

use rustix::process::Signal;

use crate::pod::{LEADER, Pod, Run, fqdn, nodes};
use crate::{Test, test, tests};

const NODES: &str = "nodes?nonvoters&ver=2&timeout=2s";

/// The members that the leader reports in one round, each with whether it is reachable. Empty: the leader doesn't answer.
type Round = &'static [(&'static str, bool)];

/// The name and replicas of the StatefulSet, all rounds, and the removed members.
type Case = (&'static str, (&'static str, u32), &'static [Round], &'static [&'static str]);

const GONE: Round = &[("rqdb-0", true), ("rqdb-3", false)];
const BACK: Round = &[("rqdb-0", true), ("rqdb-3", true)];
const SILENT: Round = &[];
const BELOW: Round = &[("rqdb-0", false), ("rqdb-1", false), ("rqdb-2", false), ("rqdb-3", true)];
const FOREIGN: Round = &[
    ("other-7", false),
    ("rqdb", false),
    ("rqdb-", false),
    ("rqdb7", false),
    ("rqdb-x7", false),
    ("rqdb-7x", false),
    ("rqdb-7-old", false),
    ("rqdb-old-7", false),
    ("rqdb-readers-7", false),
    ("my-rqdb-7", false),
];
/// One member of each kind that stays, and one that must be removed.
const ALL_KINDS: Round =
    &[("other-7", false), ("rqdb-7x", false), ("rqdb-0", false), ("rqdb-4", true), ("rqdb-3", false)];
const TWO: Round = &[("rqdb-3", false), ("rqdb-2", true), ("rqdb-4", false)];
const DIGITS: Round = &[("rqdb-1", false), ("rqdb-10", true), ("rqdb-0", true)];
const MORE_DIGITS: Round = &[("rqdb-1", true), ("rqdb-10", false), ("rqdb-0", true)];
const THREE: Round = &[("rqdb-3", false)];
const THIRTY: Round = &[("rqdb-30", false)];
const BOTH: Round = &[("rqdb-30", false), ("rqdb-3", false)];
const DASHES: Round = &[("my-db-2-3", false), ("my-db-2", false), ("my-db-2-2", false)];
const PATTERN: Round = &[("rqdb-7", false), ("r-7", false)];

const CASES: &[Case] = &[
    ("two_rounds_are_not_enough", ("rqdb", 3), &[GONE, GONE], &[]),
    ("a_member_is_removed_after_three_rounds", ("rqdb", 3), &[GONE, GONE, GONE], &["rqdb-3"]),
    ("members_that_answer_stay", ("rqdb", 3), &[BACK, BACK, BACK, BACK], &[]),
    ("an_answer_resets_the_count", ("rqdb", 3), &[GONE, GONE, BACK, GONE, GONE], &[]),
    ("after_an_answer_three_more_rounds_are_needed", ("rqdb", 3), &[GONE, BACK, GONE, GONE, GONE], &["rqdb-3"]),
    ("a_failed_removal_is_repeated", ("rqdb", 3), &[GONE; 6], &["rqdb-3", "rqdb-3"]),
    ("a_failed_removal_is_not_repeated_at_once", ("rqdb", 3), &[GONE; 5], &["rqdb-3"]),
    ("a_silent_leader_is_asked_again", ("rqdb", 3), &[SILENT, SILENT, GONE, GONE, GONE], &["rqdb-3"]),
    ("rounds_without_an_answer_are_ignored", ("rqdb", 3), &[GONE, SILENT, SILENT, GONE], &[]),
    ("pods_below_replicas_are_never_removed", ("rqdb", 3), &[BELOW; 4], &[]),
    ("the_first_pod_beyond_replicas_is_removed", ("rqdb", 2), &[BELOW; 3], &["rqdb-2"]),
    ("other_members_are_never_removed", ("rqdb", 0), &[FOREIGN; 4], &[]),
    ("members_that_stay_do_not_hide_others", ("rqdb", 3), &[ALL_KINDS; 3], &["rqdb-3"]),
    ("two_members_are_removed_at_once", ("rqdb", 3), &[TWO; 3], &["rqdb-3", "rqdb-4"]),
    ("ordinal_1_is_not_ordinal_10", ("rqdb", 1), &[DIGITS; 3], &["rqdb-1"]),
    ("only_ordinal_10_is_removed", ("rqdb", 1), &[MORE_DIGITS; 3], &["rqdb-10"]),
    ("ordinals_are_compared_as_numbers", ("rqdb", 9), &[MORE_DIGITS; 3], &["rqdb-10"]),
    ("the_count_of_3_excludes_30", ("rqdb", 3), &[THREE, THREE, THIRTY], &[]),
    ("the_count_of_30_excludes_3", ("rqdb", 3), &[THIRTY, THIRTY, THREE], &[]),
    (
        "a_removal_keeps_the_counts_of_others",
        ("rqdb", 3),
        &[THREE, THREE, BOTH, THIRTY, THIRTY],
        &["rqdb-3", "rqdb-30"],
    ),
    ("names_may_have_dashes_and_digits", ("my-db-2", 3), &[DASHES; 3], &["my-db-2-3"]),
    ("names_are_not_patterns", ("r*", 3), &[PATTERN; 3], &[]),
];

pub fn tests() -> Vec<Test> {
    let cases = CASES.iter().map(|case| (case.0, test(move || removes(case))));
    let others = tests![
        the_leader_lists_and_removes_members,
        a_new_leader_is_asked_next,
        without_a_leader_nothing_happens,
        it_continues_after_a_failed_removal,
        counts_of_an_earlier_run_are_ignored,
        a_missing_number_is_an_error,
    ];
    cases.chain(others).collect()
}

/// Returns a pod of the Deployment. Pod 0 is the leader.
fn pruner(name: &str, replicas: u32) -> Pod {
    let replicas = replicas.to_string();
    let pod = Pod::outside(name, &format!("{name}-prune-x")).leader(&format!("{name}-0"), &format!("{name}-0"));
    pod.variable("REPLICAS", &replicas)
}

/// Runs `prune.sh` until it gets the signal. It never ends by itself.
fn prune(pod: &Pod) -> Run {
    let run = pod.run("prune.sh", &[]);
    assert_eq!(run.status.signal(), Some(Signal::TERM.as_raw()), "{run:?}");
    run
}

/// Checks which members are removed.
fn removes((_, (name, replicas), rounds, removed): &Case) {
    let leader = fqdn(&format!("{name}-0"));
    let mut pod = pruner(name, *replicas).rounds(rounds.len().try_into().unwrap());
    for (round, members) in (1..).zip(*rounds) {
        let answer = if members.is_empty() { String::new() } else { nodes(members, "rqdb-0") };
        pod = pod.answers_after(round, &leader, NODES, &answer);
    }
    let run = prune(&pod);
    let commands: Vec<_> = removed.iter().map(|id| format!("15 rqlite -H {leader} -p 4001: .remove {id}")).collect();
    assert_eq!(run.removals(), commands);
    let line = |id| format!("prune.sh: removing {id}, which is beyond {replicas} replicas and does not answer");
    assert_eq!(run.out, removed.iter().map(line).collect::<Vec<_>>());
}

fn the_leader_lists_and_removes_members() {
    let (follower, leader) = (fqdn("rqdb-1"), fqdn("rqdb-2"));
    let pod = pruner("rqdb", 3).leader("rqdb-0", "").leader("rqdb-1", "rqdb-2").rounds(3);
    let run = prune(&pod.answers(&leader, NODES, &nodes(GONE, "rqdb-2")));
    let asked = [&fqdn("rqdb-0"), &follower].map(|host| format!("2 wget -q -O - http://{host}:4001/{LEADER}"));
    let members = format!("10 wget -q -O - http://{leader}:4001/{NODES}");
    let round = ["sleep 2", &asked[0], &asked[1], &members];
    let removal = format!("15 rqlite -H {leader} -p 4001: .remove rqdb-3");
    assert_eq!(run.log, [&round[..], &round, &round, &[&removal, "sleep 2"]].concat());
}

fn a_new_leader_is_asked_next() {
    let pod = pruner("rqdb", 3).answers(&fqdn("rqdb-0"), NODES, &nodes(GONE, "rqdb-0")).rounds(3);
    let pod = pod.leader_after(2, "rqdb-0", "rqdb-1").answers(&fqdn("rqdb-1"), NODES, &nodes(GONE, "rqdb-1"));
    let removal = format!("15 rqlite -H {} -p 4001: .remove rqdb-3", fqdn("rqdb-1"));
    assert_eq!(prune(&pod).removals(), [removal]);
}

fn without_a_leader_nothing_happens() {
    let pod = pruner("rqdb", 3).leader("rqdb-0", "").answers(&fqdn("rqdb-0"), NODES, &nodes(GONE, "")).rounds(4);
    let run = prune(&pod);
    assert!(!run.log.iter().any(|line| line.contains(NODES)) && run.removals().is_empty(), "{run:?}");
    assert_eq!(run.out, [format!("prune.sh: no pod from {} on knows a leader", fqdn("rqdb-0"))], "it says so once");
}

fn it_continues_after_a_failed_removal() {
    let leader = fqdn("rqdb-0");
    let pod = pruner("rqdb", 3).rounds(6).answers(&leader, NODES, &nodes(GONE, "rqdb-0"));
    let run =
        prune(&pod.answers(&leader, ".remove rqdb-3", "ERR! no").answers(&leader, ".remove rqdb-3.status", "143"));
    assert_eq!(run.removals().len(), 2);
    assert!(!run.out.concat().contains("ERR"));
}

fn counts_of_an_earlier_run_are_ignored() {
    let pod = pruner("rqdb", 3).rounds(2).answers(&fqdn("rqdb-0"), NODES, &nodes(GONE, "rqdb-0"));
    std::fs::write(pod.path("tmp/away"), "rqdb-3\nrqdb-3\n").unwrap();
    assert_eq!(prune(&pod).removals().len(), 0);
}

fn a_missing_number_is_an_error() {
    let pod = Pod::outside("rqdb", "rqdb-prune-x").leader("rqdb-0", "rqdb-0").rounds(3);
    let pod = pod.answers(&fqdn("rqdb-0"), NODES, &nodes(GONE, "rqdb-0"));
    let run = pod.run_with_errors("prune.sh", &[]);
    assert_eq!(run.status.code(), Some(2), "{run:?}");
    assert!(pod.read("err").contains("REPLICAS"));
    assert_eq!(run.removals().len(), 0);
}
