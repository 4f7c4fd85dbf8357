//! Tests `start.sh` in a pod without data: it asks the other pods, runs a placeholder meanwhile, and then bootstraps or joins.

use std::fs;

use libtest_mimic::Completion;
use rustix::process::Signal;

use crate::pod::{CONFIGURATION, Pod, Run, fqdn, seeds};
use crate::start::{Way, expected, start};
use crate::{Test, test, tests};

const CONNECTED: &str = "Welcome to the rqlite CLI.\nConnected to http://rqdb:4001 running version v10.2.7\nbye~\n";
const REFUSED: &str = "Welcome to the rqlite CLI.\nConnected to http://rqdb:4001\nERR! server responded with: 503 Service Unavailable\nbye~\n";

/// The pods that answer, each with its members. A pod without members has no data.
type Answers = &'static [(&'static str, &'static [&'static str])];

/// A pod, the numbers of voters now and at most, the answers of others, and what the pod does (`None`: it waits).
type Case = (&'static str, &'static str, (u32, u32), Answers, Option<Way>);

const CASES: &[Case] = &[
    ("one_seed_bootstraps_alone", "rqdb-0", (1, 1), &[], Some(Way::Bootstraps(1))),
    ("one_seed_asks_other_voters_first", "rqdb-0", (1, 5), &[("rqdb-3", &[])], Some(Way::Bootstraps(1))),
    ("the_first_of_two_seeds_bootstraps", "rqdb-0", (2, 5), &[("rqdb-1", &[])], Some(Way::Bootstraps(2))),
    ("the_second_of_two_seeds_notifies", "rqdb-1", (2, 5), &[("rqdb-0", &[])], Some(Way::Notifies)),
    (
        "the_first_of_three_seeds_bootstraps",
        "rqdb-0",
        (3, 5),
        &[("rqdb-1", &[]), ("rqdb-2", &[])],
        Some(Way::Bootstraps(3)),
    ),
    ("the_last_seed_notifies", "rqdb-2", (3, 5), &[("rqdb-0", &[]), ("rqdb-1", &[])], Some(Way::Notifies)),
    ("names_may_have_digits", "my-db-2-0", (2, 5), &[("my-db-2-1", &[])], Some(Way::Bootstraps(2))),
    ("it_waits_for_a_silent_seed", "rqdb-0", (3, 5), &[("rqdb-1", &[])], None),
    ("it_waits_for_the_last_silent_seed", "rqdb-1", (3, 5), &[("rqdb-0", &[])], None),
    (
        "other_voters_do_not_replace_a_seed",
        "rqdb-0",
        (3, 5),
        &[("rqdb-1", &[]), ("rqdb-3", &[]), ("rqdb-4", &[])],
        None,
    ),
    ("a_voter_that_is_no_seed_does_not_count_itself", "rqdb-3", (3, 5), &[("rqdb-0", &[]), ("rqdb-1", &[])], None),
    (
        "a_voter_that_is_no_seed_does_not_bootstrap",
        "rqdb-3",
        (3, 5),
        &[("rqdb-0", &[]), ("rqdb-1", &[]), ("rqdb-2", &[]), ("rqdb-4", &[])],
        None,
    ),
    (
        "it_waits_for_a_silent_voter_that_may_have_data",
        "rqdb-0",
        (5, 5),
        &[("rqdb-1", &[]), ("rqdb-2", &[]), ("rqdb-3", &[])],
        None,
    ),
    (
        "the_seeds_bootstrap_if_no_voter_has_data",
        "rqdb-0",
        (5, 5),
        &[("rqdb-1", &[]), ("rqdb-2", &[]), ("rqdb-3", &[]), ("rqdb-4", &[])],
        Some(Way::Bootstraps(3)),
    ),
    (
        "a_voter_that_is_no_seed_notifies",
        "rqdb-4",
        (5, 5),
        &[("rqdb-0", &[]), ("rqdb-1", &[]), ("rqdb-2", &[]), ("rqdb-3", &[])],
        None,
    ),
    ("a_reader_waits_for_a_cluster", "rqdb-readers-0", (1, 1), &[("rqdb-0", &[])], None),
    (
        "unknown_readers_are_not_asked",
        "rqdb-0",
        (1, 1),
        &[("rqdb-readers-0", &["Nonvoter rqdb-readers-0"])],
        Some(Way::Bootstraps(1)),
    ),
    (
        "data_on_any_voter_prevents_a_bootstrap",
        "rqdb-0",
        (3, 5),
        &[("rqdb-1", &[]), ("rqdb-2", &[]), ("rqdb-4", &["rqdb-4"])],
        None,
    ),
];

/// The pods with data; the output and exit code of rqlite's shell for each pod; what the pod does; and the pods that were asked to
/// remove the old member.
type Removal =
    (&'static str, Answers, &'static [(&'static str, &'static str, &'static str)], Option<Way>, &'static [u32]);

const REMOVALS: &[Removal] = &[
    (
        "the_first_node_with_data_removes_the_old_member",
        &[("rqdb-0", &["rqdb-0", "rqdb-1"]), ("rqdb-2", &["rqdb-1"])],
        &[("rqdb-0", CONNECTED, "0"), ("rqdb-2", CONNECTED, "0")],
        Some(Way::Joins(&[0, 2])),
        &[0],
    ),
    (
        "a_node_that_never_knew_the_member_is_enough",
        &[("rqdb-3", &["rqdb-0", "rqdb-3"])],
        &[("rqdb-3", CONNECTED, "0")],
        Some(Way::Joins(&[3, 0, 2])),
        &[3],
    ),
    (
        "after_an_error_the_next_node_is_asked",
        &[("rqdb-0", &["rqdb-0"]), ("rqdb-2", &["rqdb-0"])],
        &[("rqdb-0", REFUSED, "0"), ("rqdb-2", CONNECTED, "0")],
        Some(Way::Joins(&[0, 2])),
        &[0, 2],
    ),
    (
        "a_shell_that_timed_out_is_a_failure",
        &[("rqdb-0", &["rqdb-0"]), ("rqdb-2", &["rqdb-0"])],
        &[("rqdb-0", CONNECTED, "143"), ("rqdb-2", CONNECTED, "0")],
        Some(Way::Joins(&[0, 2])),
        &[0, 2],
    ),
    (
        "a_shell_without_a_connection_is_a_failure",
        &[("rqdb-0", &["rqdb-0"]), ("rqdb-2", &["rqdb-0"])],
        &[("rqdb-0", "Welcome to the rqlite CLI.\n", "0"), ("rqdb-2", CONNECTED, "0")],
        Some(Way::Joins(&[0, 2])),
        &[0, 2],
    ),
    ("without_a_quorum_it_waits", &[("rqdb-0", &["rqdb-1"])], &[("rqdb-0", REFUSED, "0")], None, &[0, 0]),
    (
        "a_shell_without_an_answer_is_a_failure",
        &[("rqdb-0", &["rqdb-1"]), ("rqdb-2", &["rqdb-1"])],
        &[("rqdb-2", CONNECTED, "143")],
        None,
        &[0, 2, 0, 2],
    ),
];

pub fn tests() -> Vec<Test> {
    let cases = CASES.iter().map(|case| (case.0, test(move || decides(case))));
    let removals = REMOVALS.iter().map(|case| (case.0, test(move || asks_for_its_removal(case))));
    let others = tests![
        it_waits_until_the_last_seed_is_up,
        other_voters_join_the_cluster_of_the_seeds,
        it_joins_when_there_is_a_quorum_again,
        it_waits_while_another_cluster_has_it_as_a_member,
        it_waits_a_minute_for_such_a_node_that_falls_silent,
        a_removed_member_waits_before_it_gets_a_large_database,
        non_voters_join_without_a_vote,
        an_empty_file_is_no_data,
        without_data_there_is_no_recovery,
        other_answers_are_ignored,
        the_placeholder_cannot_join_or_bootstrap,
        the_placeholder_ends_before_rqlited_starts,
        errors_of_the_placeholder_are_printed,
        rqlited_replaces_the_shell,
        it_stops_at_once_on_sigterm,
        files_of_an_earlier_run_are_removed,
        a_reader_with_data_prevents_a_bootstrap,
        a_reader_that_had_data_must_report_that_it_has_none,
        empty_and_silent_readers_do_not_prevent_a_bootstrap,
        variables_of_the_container_do_not_add_readers,
        each_change_is_logged_once,
        only_a_joining_pod_is_marked,
        flags_are_kept_and_not_logged,
    ];
    let interrupted: Test = ("it_stops_at_once_on_sigint", Box::new(it_stops_at_once_on_sigint));
    cases.chain(removals).chain(others).chain([interrupted]).collect()
}

fn pod(name: &str, (voters, max_voters): (u32, u32), others: Answers) -> Pod {
    others.iter().fold(Pod::new(name).cluster(voters, max_voters), |pod, (other, members)| pod.members(other, members))
}

/// Returns `rqdb-1` with an empty disk.
fn second(others: Answers) -> Pod {
    pod("rqdb-1", (3, 5), others)
}

/// Runs `start.sh`, which must wait until it gets the signal.
fn waits(pod: &Pod) -> Run {
    let run = pod.run("start.sh", &[]);
    assert!(run.status.success(), "{run:?}");
    assert!(pod.started("rqlited").is_none(), "{run:?}");
    assert!(pod.started("placeholder").unwrap().has_ended(), "the placeholder still runs");
    run
}

/// Checks what the pod does without waiting.
fn decides((_, name, cluster, others, way): &Case) {
    let pod = pod(name, *cluster, others).rounds(1);
    let Some(way) = way else {
        waits(&pod);
        return;
    };
    let (run, started) = start(&pod);
    assert_eq!(started.arguments, expected(&pod, name, seeds(cluster.0), way, &[]));
    assert!(!run.log.iter().any(|line| line.starts_with("sleep")), "{run:?}");
    assert_eq!(run.out.last().unwrap(), "start.sh: bootstrap");
}

/// Checks that the old member is removed before the pod joins.
fn asks_for_its_removal((_, others, shells, way, asked): &Removal) {
    let mut pod = second(others).rounds(1);
    for (other, answer, status) in *shells {
        pod =
            pod.answers(&fqdn(other), ".remove rqdb-1", answer).answers(&fqdn(other), ".remove rqdb-1.status", status);
    }
    let run = match way {
        None => waits(&pod),
        Some(way) => {
            let (run, started) = start(&pod);
            assert_eq!(started.arguments, expected(&pod, "rqdb-1", 3, way, &[]));
            assert_eq!(run.out.last().unwrap(), "start.sh: join");
            run
        }
    };
    let command = |ordinal| format!("15 rqlite -H {} -p 4001: .remove rqdb-1", fqdn(&format!("rqdb-{ordinal}")));
    assert_eq!(run.removals(), asked.iter().map(command).collect::<Vec<_>>());
}

fn it_waits_until_the_last_seed_is_up() {
    let pod = second(&[("rqdb-0", &[])]).rounds(3).members_after(2, "rqdb-2", &[]);
    let (run, started) = start(&pod);
    assert_eq!(started.arguments, expected(&pod, "rqdb-1", 3, &Way::Notifies, &[]));
    assert_eq!(run.log.iter().filter(|line| *line == "sleep 1").count(), 2, "{run:?}");
}

fn other_voters_join_the_cluster_of_the_seeds() {
    let seeds: Answers = &[("rqdb-0", &[]), ("rqdb-1", &[]), ("rqdb-2", &[])];
    let pod = pod("rqdb-3", (3, 5), seeds).rounds(2).members_after(1, "rqdb-1", &["rqdb-0", "rqdb-1", "rqdb-2"]);
    let pod = pod.answers_after(1, &fqdn("rqdb-1"), ".remove rqdb-3", CONNECTED);
    assert_eq!(start(&pod).1.arguments, expected(&pod, "rqdb-3", 3, &Way::Joins(&[1, 0, 2]), &[]));
}

/// After a manual recovery of `rqdb-0` alone, `rqdb-2` still has the old members. Pods with empty disks could elect it.
fn it_waits_while_another_cluster_has_it_as_a_member() {
    let others: Answers = &[("rqdb-0", &["rqdb-0", "rqdb-1"]), ("rqdb-2", &["rqdb-0", "rqdb-1", "rqdb-2"])];
    let apart = format!("answers/{}:4001/apart", fqdn("rqdb-2"));
    let pod = second(others).answers(&fqdn("rqdb-0"), ".remove rqdb-1", CONNECTED).with_file(&apart).rounds(2);
    waits(&pod);
    // After `rqdb-2` was restarted and has the new members, it joins.
    let pod = second(others).answers(&fqdn("rqdb-0"), ".remove rqdb-1", CONNECTED).with_file(&apart).rounds(3);
    let pod = pod.members_after(2, "rqdb-2", &["rqdb-0", "rqdb-2"]);
    assert_eq!(start(&pod).1.arguments, expected(&pod, "rqdb-1", 3, &Way::Joins(&[0, 2]), &[]));
}

/// `rqdb-2` restarts to join the recovered cluster. Until it has, it asks its old members for votes.
fn it_waits_a_minute_for_such_a_node_that_falls_silent() {
    let pod = |rounds| {
        let pod = second(&[("rqdb-0", &["rqdb-0"]), ("rqdb-2", &["rqdb-0", "rqdb-1", "rqdb-2"])]).rounds(rounds);
        let pod = pod.with_file(&format!("answers/{}:4001/apart", fqdn("rqdb-2")));
        pod.answers(&fqdn("rqdb-0"), ".remove rqdb-1", CONNECTED).answers_after(1, &fqdn("rqdb-2"), CONFIGURATION, "")
    };
    waits(&pod(3));
    assert_eq!(start(&pod(70)).0.removals().len(), 62);
    // With this answer it restores its database, so it isn't dead.
    waits(&pod(63).answers_after(1, &fqdn("rqdb-2"), CONFIGURATION, "{}"));
}

fn it_joins_when_there_is_a_quorum_again() {
    let pod = second(&[("rqdb-0", &["rqdb-0", "rqdb-1"])]).rounds(3);
    let pod = pod.answers(&fqdn("rqdb-0"), ".remove rqdb-1", REFUSED);
    let pod = pod.answers_after(2, &fqdn("rqdb-0"), ".remove rqdb-1", CONNECTED);
    let (run, started) = start(&pod);
    assert_eq!(started.arguments, expected(&pod, "rqdb-1", 3, &Way::Joins(&[0, 2]), &[]));
    assert_eq!(run.removals().len(), 3);
}

/// The leader's last entries for the old member must not arrive during the snapshot for the new one.
fn a_removed_member_waits_before_it_gets_a_large_database() {
    let (member, new): (Answers, Answers) = (&[("rqdb-0", &["rqdb-0", "rqdb-1"])], &[("rqdb-0", &["rqdb-0"])]);
    for (others, bytes, pauses) in [(member, "10000000", 1), (member, "9999999", 0), (new, "10000000", 0)] {
        let pod = second(others).rounds(1).answers(&fqdn("rqdb-0"), ".remove rqdb-1", CONNECTED);
        let pod = pod.answers(&fqdn("rqdb-0"), "status?key=store.sqlite3.db_size", bytes);
        let (run, started) = start(&pod);
        assert_eq!(started.arguments, expected(&pod, "rqdb-1", 3, &Way::Joins(&[0, 2]), &[]));
        assert_eq!(run.log.iter().filter(|line| *line == "sleep 31").count(), pauses, "{run:?}");
    }
}

fn non_voters_join_without_a_vote() {
    for name in ["rqdb-10", "rqdb-readers-0"] {
        let others: Answers = &[("rqdb-1", &["rqdb-1"])];
        let pod = pod(name, (3, 5), others).answers(&fqdn("rqdb-1"), &format!(".remove {name}"), CONNECTED);
        assert_eq!(start(&pod).1.arguments, expected(&pod, name, 3, &Way::JoinsWithoutVote(&[1, 0, 2]), &[]));
    }
}

/// Returns the first of seven pods, with two readers. All voters have empty disks.
fn first_pod_with_readers() -> Pod {
    let voters: Answers = &[("rqdb-1", &[]), ("rqdb-2", &[]), ("rqdb-3", &[]), ("rqdb-4", &[])];
    pod("rqdb-0", (5, 5), voters).readers(7, 2)
}

fn a_reader_with_data_prevents_a_bootstrap() {
    for reader in ["rqdb-6", "rqdb-readers-1"] {
        let run = waits(&first_pod_with_readers().members(reader, &["rqdb-0", "Nonvoter rqdb-6"]).rounds(2));
        let line = format!("start.sh: no voter has data, but {} has: a person must decide", fqdn(reader));
        assert_eq!(run.out.iter().filter(|out| **out == line).count(), 1, "{run:?}");
    }
}

fn a_reader_that_had_data_must_report_that_it_has_none() {
    let reader = "rqdb-readers-1";
    let pod = || first_pod_with_readers().members(reader, &["rqdb-0", "Nonvoter rqdb-6"]);
    waits(&pod().answers_after(1, &fqdn(reader), CONFIGURATION, "").rounds(3));
    let pod = pod().members_after(1, reader, &[]).rounds(2);
    assert_eq!(start(&pod).1.arguments, expected(&pod, "rqdb-0", 3, &Way::Bootstraps(3), &[]));
}

fn empty_and_silent_readers_do_not_prevent_a_bootstrap() {
    let pod = first_pod_with_readers().members("rqdb-5", &[]).members("rqdb-readers-0", &[]);
    assert_eq!(start(&pod).1.arguments, expected(&pod, "rqdb-0", 3, &Way::Bootstraps(3), &[]));
}

fn variables_of_the_container_do_not_add_readers() {
    let reader = "rqdb-readers-0";
    let pod = second(&[("rqdb-0", &[]), ("rqdb-2", &[])]).members("rqdb-5", &["rqdb-5"]).members(reader, &["rqdb-5"]);
    let pod = pod.variable("REPLICAS", "6").variable("READERS", "1").variable("READER_SET", "rqdb-readers");
    let pod = pod.variable("READER_HEADLESS", "rqdb-readers-headless").rounds(1);
    assert_eq!(start(&pod).1.arguments, expected(&pod, "rqdb-1", 3, &Way::Notifies, &[]));
}

fn an_empty_file_is_no_data() {
    waits(&second(&[("rqdb-0", &[])]).with_file("data/raft.db"));
}

fn without_data_there_is_no_recovery() {
    waits(&second(&[("rqdb-0", &[])]).with_file("data/raft/peers.json"));
}

fn other_answers_are_ignored() {
    let pod = second(&[("rqdb-0", &[])]).answers(&fqdn("rqdb-2"), CONFIGURATION, "<html>not yet</html>");
    assert_eq!(waits(&pod).removals(), [""; 0]);
}

fn the_placeholder_cannot_join_or_bootstrap() {
    let pod = second(&[]);
    let run = waits(&pod);
    let placeholder = pod.started("placeholder").unwrap();
    assert_ne!(placeholder.pid, run.pid);
    assert_eq!(placeholder.leftovers, ["the folder of the placeholder"]);
    assert_eq!(
        placeholder.arguments,
        [
            "-node-id=rqdb-1-waiting",
            "-http-addr=0.0.0.0:4001",
            &format!("-http-adv-addr={}:4001", fqdn("rqdb-1")),
            "-raft-addr=127.0.0.1:4002",
            "-join=127.0.0.1:4002",
            "-bootstrap-expect=99",
            "-bootstrap-expect-timeout=87600h",
            pod.path("tmp/waiting/data").to_str().unwrap(),
        ]
    );
}

fn the_placeholder_ends_before_rqlited_starts() {
    let (_, started) = start(&second(&[("rqdb-0", &[]), ("rqdb-2", &[])]));
    assert_eq!(started.leftovers, [""; 0]);
}

fn errors_of_the_placeholder_are_printed() {
    let pod = second(&[("rqdb-0", &[])]).with_text("placeholder.complaint", "fatal: no such CA\n").rounds(500);
    let run = pod.run_with_errors("start.sh", &[]);
    assert_eq!(run.status.code(), Some(1), "{run:?}");
    assert_eq!(pod.read("err"), "start.sh: rqlited does not start here:\nfatal: no such CA\n");
    assert!(pod.started("rqlited").is_none(), "{run:?}");
}

fn rqlited_replaces_the_shell() {
    let (run, started) = start(&second(&[("rqdb-0", &[]), ("rqdb-2", &[])]));
    assert_eq!(started.pid, run.pid);
}

fn it_stops_at_once_on_sigterm() {
    stops_at_once(&second(&[]));
}

fn it_stops_at_once_on_sigint() -> Completion {
    // A shell can't trap a signal that was ignored when it started, as in background jobs.
    let status = fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:")).unwrap_or_default();
    if u64::from_str_radix(ignored.trim(), 16).is_ok_and(|signals| signals >> (Signal::INT.as_raw() - 1) & 1 == 1) {
        return Completion::ignored_with("SIGINT is ignored; run the test in the foreground");
    }
    stops_at_once(&second(&[]).stop_signal("INT"));
    Completion::Completed
}

/// Checks that the script ends at its first sleep.
fn stops_at_once(pod: &Pod) {
    let run = waits(pod);
    assert_eq!(run.log.last().unwrap(), "sleep 1");
    assert_eq!(run.log.iter().filter(|line| *line == "sleep 1").count(), 1);
}

fn files_of_an_earlier_run_are_removed() {
    let pod =
        second(&[("rqdb-0", &[]), ("rqdb-2", &[])]).with_file("tmp/waiting/data/raft.db").with_file("tmp/joining");
    assert_eq!(start(&pod).1.leftovers, [""; 0]);
    let pod = second(&[]).with_file("tmp/waiting/data/raft.db");
    waits(&pod);
    assert!(!pod.has("tmp/waiting/data/raft.db"), "the placeholder would be a member of something");
}

fn each_change_is_logged_once() {
    let pod = second(&[]).rounds(5).members_after(1, "rqdb-0", &[]);
    let pod = pod.members_after(3, "rqdb-2", &["rqdb-2"]).members_after(3, "rqdb-3", &["rqdb-2"]);
    let pod = pod.answers_after(5, &fqdn("rqdb-3"), ".remove rqdb-1", CONNECTED);
    let begin = "start.sh: no data here; nodes with data:";
    assert_eq!(
        start(&pod).0.out,
        [
            format!("{begin} none; voters without: 1 of 3"),
            format!("{begin} none; voters without: 2 of 3"),
            format!("{begin} {} {}; voters without: 2 of 3", fqdn("rqdb-2"), fqdn("rqdb-3")),
            "start.sh: join".to_owned(),
        ]
    );
}

fn only_a_joining_pod_is_marked() {
    let pod = second(&[("rqdb-0", &["rqdb-0"])]).answers(&fqdn("rqdb-0"), ".remove rqdb-1", CONNECTED);
    assert_eq!(start(&pod).1.leftovers, ["the mark of joining"]);
    let pod = second(&[("rqdb-0", &[]), ("rqdb-2", &[])]);
    assert_eq!(start(&pod).1.leftovers, [""; 0]);
}

fn flags_are_kept_and_not_logged() {
    let flags = ["-http-allow-origin=two words and s3cret", "-fk"];
    let pod = second(&[("rqdb-0", &["rqdb-0"])]).answers(&fqdn("rqdb-0"), ".remove rqdb-1", CONNECTED);
    let run = pod.run("start.sh", &flags);
    let started = pod.started("rqlited").unwrap();
    assert_eq!(started.arguments, expected(&pod, "rqdb-1", 3, &Way::Joins(&[0, 2]), &flags));
    assert!(!run.out.concat().contains("s3cret"));
    assert!(!pod.started("placeholder").unwrap().arguments.concat().contains("s3cret"));
}
