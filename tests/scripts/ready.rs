//! Tests `ready.sh`, the readiness probe.

use crate::pod::{CONFIGURATION, GOROUTINES, HALFWAY, Pod, fqdn, goroutines, nodes};
use crate::{Test, test, tests};

/// A pod without a leader; the numbers of voters now and at most; the members that each answering pod reports; and whether the pod is
/// Ready.
type Case = (&'static str, &'static str, (u32, u32), &'static [(&'static str, &'static [&'static str])], bool);

const ONE: &[&str] = &["rqdb-0"];
const TWO: &[&str] = &["rqdb-0", "rqdb-1"];
const THREE: &[&str] = &["rqdb-0", "rqdb-1", "rqdb-2"];
const LAST: &[&str] = &["rqdb-1", "rqdb-2"];
const FOUR: &[&str] = &["rqdb-0", "rqdb-1", "rqdb-2", "rqdb-3"];
const FIVE: &[&str] = &["rqdb-0", "rqdb-1", "rqdb-2", "rqdb-3", "rqdb-4"];
const READERS: &[&str] = &["rqdb-0", "rqdb-1", "rqdb-2", "Nonvoter rqdb-3", "Nonvoter rqdb-4"];

/// Eleven voters.
const ELEVEN: &[&str] =
    &["rqdb-0", "rqdb-1", "rqdb-2", "rqdb-3", "rqdb-4", "rqdb-5", "rqdb-6", "rqdb-7", "rqdb-8", "rqdb-9", "rqdb-10"];

const CASES: &[Case] = &[
    // A new cluster needs all voters.
    ("the_first_seed_is_ready_so_that_the_second_starts", "rqdb-0", (3, 5), &[("rqdb-0", &[])], true),
    ("the_second_seed_is_ready_so_that_the_third_starts", "rqdb-1", (3, 5), &[("rqdb-0", &[]), ("rqdb-1", &[])], true),
    ("a_later_seed_is_missing", "rqdb-0", (3, 5), &[("rqdb-0", &[]), ("rqdb-1", &[])], true),
    (
        "all_seeds_are_up_without_a_leader",
        "rqdb-0",
        (3, 5),
        &[("rqdb-0", &[]), ("rqdb-1", &[]), ("rqdb-2", &[])],
        false,
    ),
    (
        "the_last_seed_is_ready_so_that_a_voter_with_data_starts",
        "rqdb-2",
        (5, 5),
        &[("rqdb-0", &[]), ("rqdb-1", &[]), ("rqdb-2", &[])],
        true,
    ),
    (
        "all_voters_are_up_without_a_leader",
        "rqdb-3",
        (5, 5),
        &[("rqdb-0", &[]), ("rqdb-1", &[]), ("rqdb-2", &[]), ("rqdb-3", &[]), ("rqdb-4", &[])],
        false,
    ),
    ("only_an_earlier_seed_is_missing", "rqdb-2", (3, 5), &[("rqdb-1", &[]), ("rqdb-2", &[])], false),
    ("only_the_seed_before_that_is_missing", "rqdb-2", (3, 5), &[("rqdb-0", &[]), ("rqdb-2", &[])], false),
    ("a_single_seed_waits_for_no_pod", "rqdb-0", (1, 5), &[("rqdb-0", &[])], false),
    ("the_last_of_two_seeds_waits_for_no_pod", "rqdb-1", (2, 5), &[("rqdb-1", &[])], false),
    ("a_voter_that_is_no_seed_waits_for_no_pod", "rqdb-3", (3, 5), &[("rqdb-3", &[])], false),
    ("a_node_without_any_answer_is_ready", "rqdb-0", (3, 5), &[], true),
    // A cluster that restarts needs a majority of its voters.
    ("one_of_two_is_too_few", "rqdb-0", (1, 5), &[("rqdb-0", TWO)], true),
    ("one_of_three_is_too_few", "rqdb-0", (3, 5), &[("rqdb-0", THREE)], true),
    ("two_of_three_are_enough", "rqdb-0", (3, 5), &[("rqdb-0", THREE), ("rqdb-1", THREE)], false),
    ("two_of_four_are_too_few", "rqdb-0", (3, 5), &[("rqdb-0", FOUR), ("rqdb-1", FOUR)], true),
    ("two_of_five_are_too_few", "rqdb-1", (3, 5), &[("rqdb-0", FIVE), ("rqdb-1", FIVE)], true),
    ("three_of_five_are_enough", "rqdb-2", (3, 5), &[("rqdb-0", FIVE), ("rqdb-1", FIVE), ("rqdb-2", FIVE)], false),
    ("a_single_node_is_enough", "rqdb-0", (1, 5), &[("rqdb-0", ONE)], false),
    ("only_earlier_voters_are_missing", "rqdb-4", (3, 5), &[("rqdb-3", FIVE), ("rqdb-4", FIVE)], false),
    ("the_last_voter_alone_waits_for_no_pod", "rqdb-2", (3, 5), &[("rqdb-2", THREE)], false),
    ("the_second_to_last_voter_alone_waits_for_the_last", "rqdb-1", (3, 5), &[("rqdb-1", THREE)], true),
    ("it_does_not_wait_for_non_voters", "rqdb-2", (3, 5), &[("rqdb-2", READERS)], false),
    ("non_voters_are_not_part_of_a_majority", "rqdb-1", (3, 5), &[("rqdb-0", READERS), ("rqdb-1", READERS)], false),
    (
        "a_pod_with_an_empty_disk_is_not_part_of_a_majority",
        "rqdb-1",
        (3, 5),
        &[("rqdb-0", &[]), ("rqdb-1", FIVE), ("rqdb-2", FIVE)],
        true,
    ),
    ("a_later_voter_without_data_is_up", "rqdb-3", (3, 5), &[("rqdb-3", FIVE), ("rqdb-4", &[])], false),
    ("a_pod_with_an_empty_disk_waits_too", "rqdb-1", (3, 5), &[("rqdb-0", FIVE), ("rqdb-1", &[])], true),
    // Some pods may know more members than others.
    ("the_first_pod_knows_more_voters", "rqdb-1", (3, 5), &[("rqdb-0", FIVE), ("rqdb-1", THREE)], true),
    ("the_last_pod_knows_more_voters", "rqdb-1", (3, 5), &[("rqdb-0", ONE), ("rqdb-1", FIVE)], true),
    // A pod that was removed while it was away still reports itself. That must not count for the majority of the others.
    ("two_remaining_voters_need_each_other", "rqdb-1", (3, 5), &[("rqdb-0", THREE), ("rqdb-1", LAST)], true),
    (
        "a_removed_member_is_ready_so_that_another_starts",
        "rqdb-0",
        (3, 5),
        &[("rqdb-0", THREE), ("rqdb-2", LAST)],
        true,
    ),
    (
        "the_last_of_two_remaining_voters",
        "rqdb-2",
        (3, 5),
        &[("rqdb-0", THREE), ("rqdb-1", LAST), ("rqdb-2", LAST)],
        false,
    ),
    (
        "ordinals_may_have_two_digits",
        "rqdb-0",
        (3, 11),
        &[
            ("rqdb-0", ELEVEN),
            ("rqdb-2", &[]),
            ("rqdb-3", &[]),
            ("rqdb-4", &[]),
            ("rqdb-5", &[]),
            ("rqdb-6", &[]),
            ("rqdb-7", &[]),
            ("rqdb-8", &[]),
            ("rqdb-9", &[]),
            ("rqdb-10", &[]),
        ],
        true,
    ),
    ("pods_beyond_the_voters_are_not_asked", "rqdb-0", (3, 5), &[("rqdb-0", THREE), ("rqdb-5", THREE)], true),
    (
        "names_may_have_dashes_and_digits",
        "my-db-2-0",
        (3, 5),
        &[("my-db-2-0", &["my-db-2-0", "my-db-2-1", "my-db-2-2"])],
        true,
    ),
];

pub fn tests() -> Vec<Test> {
    let cases = CASES.iter().map(|case| (case.0, test(move || is_ready(case))));
    cases
        .chain(tests![
            a_synced_node_is_ready,
            a_node_without_a_free_connection_stays_ready,
            with_synced_only_a_synced_node_is_ready,
            with_answers_any_answer_is_enough,
            a_node_that_does_not_answer_is_not_ready,
            each_request_has_a_time_limit,
            a_ready_pod_is_checked_for_20_seconds_by_one_probe,
            a_failed_check_is_left_to_the_next_probe,
            no_probe_lingers_if_that_could_delay_or_fail_it
        ])
        .collect()
}

/// Returns a pod that answers.
fn answering(name: &str) -> Pod {
    Pod::new(name).answers("127.0.0.1", "readyz?noleader", "[+]node ok")
}

/// Runs `ready.sh` and returns its result.
fn ready(pod: &Pod) -> bool {
    let run = pod.run("ready.sh", &[]);
    assert_eq!(run.out, [""; 0]);
    match run.status.code() {
        Some(0) => true,
        Some(1) => false,
        _ => panic!("{run:?}"),
    }
}

fn is_ready((_, name, (voters, max_voters), answers, expected): &Case) {
    let pod = answering(name).cluster(*voters, *max_voters);
    let pod = answers.iter().fold(pod, |pod, (other, members)| pod.members(other, members));
    assert_eq!(ready(&pod), *expected);
}

fn a_synced_node_is_ready() {
    let synced = Pod::new("rqdb-2").answers("127.0.0.1", "readyz?sync&timeout=3s", "[+]sync ok");
    assert!(ready(&synced));
}

/// Returns the exit code of `ready.sh` with an argument.
fn exit_code(pod: &Pod, word: &str) -> Option<i32> {
    pod.run("ready.sh", &[word]).status.code()
}

fn with_synced_only_a_synced_node_is_ready() {
    // Without the argument it would be Ready, so that the next pod starts.
    assert_eq!(exit_code(&answering("rqdb-0"), "synced"), Some(1));
    let synced = Pod::new("rqdb-0").answers("127.0.0.1", "readyz?sync&timeout=3s", "[+]sync ok");
    assert_eq!(exit_code(&synced, "synced"), Some(0));
}

fn a_node_without_a_free_connection_stays_ready() {
    for (was_in_sync, leader, end_of_query, stacks, code) in [
        ("yes", "rqdb-0", "101.25 7\n", vec![], 0),
        ("", "rqdb-0", "101.25 7\n", vec![], 1),
        ("yes", "", "101.25 7\n", vec![], 1),
        ("yes", "rqdb-0", "100.30 7\n", vec![], 1),
        ("yes", "rqdb-0", "101.25 7\n", vec![HALFWAY], 1),
    ] {
        let pod = answering("rqdb-2").with_text("tmp/in-sync", was_in_sync);
        let pod = pod.answers("127.0.0.1", GOROUTINES, &goroutines(&stacks));
        let pod = pod.answers("127.0.0.1", "nodes?ver=2&timeout=500ms", &nodes(&[("rqdb-0", true)], leader));
        let pod = pod.answers("127.0.0.1", "readyz?timeout=5s.uptime", end_of_query);
        assert_eq!((exit_code(&pod, "synced"), pod.read("tmp/in-sync").is_empty()), (Some(code), code == 1));
    }
}

fn with_answers_any_answer_is_enough() {
    assert_eq!(exit_code(&answering("rqdb-2"), "answers"), Some(0));
    assert_eq!(exit_code(&Pod::new("rqdb-2"), "answers"), Some(1));
}

fn a_node_that_does_not_answer_is_not_ready() {
    // It would be Ready if it answered.
    let others = Pod::new("rqdb-0").members("rqdb-0", THREE);
    assert!(!ready(&others));
}

fn each_request_has_a_time_limit() {
    let run = answering("rqdb-1").cluster(1, 2).run("ready.sh", &[]);
    assert_eq!(
        run.log,
        [
            "4 wget -q -O - http://127.0.0.1:4001/readyz?sync&timeout=3s".to_owned(),
            "2 wget -q -O - http://127.0.0.1:4001/readyz?noleader".to_owned(),
            format!("2 wget -q -O - http://{}:4001/{CONFIGURATION}", fqdn("rqdb-0")),
            format!("2 wget -q -O - http://{}:4001/{CONFIGURATION}", fqdn("rqdb-1")),
        ]
    );
}

const LINGERING: &str = "readyz?sync&timeout=1s";

/// Returns a pod that is in sync, and whose last probe has just succeeded. Each sleep takes 2 s.
fn ready_pod() -> Pod {
    let pod =
        Pod::new("rqdb-2").answers("127.0.0.1", "readyz?sync&timeout=3s", "ok").answers("127.0.0.1", LINGERING, "ok");
    let pod =
        (1..=30).fold(pod, |pod, n| pod.with_text(&format!("round/{n}/uptime"), &format!("{}.5 7\n", 100 + 2 * n)));
    assert_eq!(sleeps(&pod), 0, "a pod becomes Ready at once");
    pod.rounds(30)
}

/// Runs a probe that must succeed, and returns how often it has slept.
fn sleeps(pod: &Pod) -> usize {
    let before = pod.read("slept").len();
    assert!(pod.run("ready.sh", &["linger"]).status.success());
    pod.read("slept").len() - before
}

fn a_ready_pod_is_checked_for_20_seconds_by_one_probe() {
    let pod = ready_pod();
    assert_eq!([sleeps(&pod), sleeps(&pod)], [10, 10]);
    assert_eq!(pod.read("log").matches(LINGERING).count(), 20);
}

fn a_failed_check_is_left_to_the_next_probe() {
    let pod = ready_pod().answers_after(3, "127.0.0.1", LINGERING, "");
    assert_eq!([sleeps(&pod), sleeps(&pod)], [3, 0]);
    let pod = pod.answers("127.0.0.1", "readyz?sync&timeout=3s", "");
    assert_eq!(exit_code(&pod, "linger"), Some(1));
    assert_eq!(sleeps(&pod.answers("127.0.0.1", "readyz?sync&timeout=3s", "ok")), 0);
}

fn no_probe_lingers_if_that_could_delay_or_fail_it() {
    let was_killed = ready_pod().with_text("tmp/last-probe", "lingering\n");
    let after_a_gap = ready_pod().with_text("uptime", "104.0 7\n");
    let has_little_time = ready_pod();
    assert!(ready(&has_little_time) && !has_little_time.has("slept"));
    let has_restarted = ready_pod().with_data();
    assert!(has_restarted.run("start.sh", &[]).status.success());
    std::fs::remove_file(has_restarted.path("tmp/catching-up")).unwrap();
    assert_eq!([sleeps(&was_killed), sleeps(&was_killed)], [0, 0]);
    for pod in [after_a_gap, has_restarted] {
        assert_eq!(sleeps(&pod), 0);
    }
}
