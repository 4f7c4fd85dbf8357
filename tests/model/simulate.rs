//! Checks the simulator with clusters and scenarios whose outcome is known.

use std::collections::BTreeSet;

use rqchart_core::internal::simulate::{
    Action, Behaviour, EmptyDisks, Ends, Founding, Readiness, Scenario, ScenarioStep, Simulator, Trace, Verdict,
    builtin, check, permanent_faults, read,
};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::schema;
use rqchart_core::topology::Topology;
use rqchart_tests::version;
use serde_json::{Value, json};

fn topology(values: &Value) -> Topology {
    let release = Release::new("rqdb", "default", version::chart(), KubeVersion::DEFAULT).unwrap();
    Topology::from_values(schema::read(values).unwrap(), &release)
}

fn describe(trace: &Trace) -> String {
    let events = trace
        .events
        .iter()
        .map(|event| format!("{:>8} {:8} {}\n", event.at, event.pod.as_deref().unwrap_or(""), event.text));
    format!(
        "{}{:?} {:?} lost {} outage {}\n",
        events.collect::<String>(),
        trace.verdict,
        trace.cause,
        trace.lost,
        trace.longest_outage
    )
}

fn failures(values: &Value) -> Vec<(String, Verdict, String)> {
    let topology = topology(values);
    let simulator = Simulator::of(&topology);
    let traces = builtin(&simulator).into_iter().map(|scenario| simulator.play(&scenario, 1));
    let bad = traces.filter(|trace| trace.verdict != Verdict::Held);
    bad.map(|trace| (trace.scenario.clone(), trace.verdict, describe(&trace))).collect()
}

#[test]
fn three_and_more_voters_survive_every_scenario() {
    for formation in ["ordered", "parallel"] {
        for replicas in [3, 5, 6, 7, 9] {
            let failures = failures(&json!({ "replicas": replicas, "formation": formation }));
            assert!(failures.is_empty(), "{formation} {replicas} {}\n{}", failures[0].0, failures[0].2);
        }
    }
}

#[test]
fn four_voters_can_lose_their_quorum_with_a_zone() {
    let failures = failures(&json!({ "replicas": 4 }));
    let failures: Vec<_> = failures.iter().map(|(scenario, verdict, _)| (scenario.as_str(), *verdict)).collect();
    assert_eq!(failures, [("zone-lost", Verdict::Interrupted)]);
}

#[test]
fn one_or_two_voters_fail_some_scenarios() {
    use Verdict::{Degraded, Interrupted, Lost, Stuck};
    for formation in ["ordered", "parallel"] {
        let failures = |replicas| {
            let failures = failures(&json!({ "replicas": replicas, "formation": formation }));
            failures.into_iter().map(|(scenario, verdict, _)| (scenario, verdict)).collect::<Vec<_>>()
        };
        let owned = |list: &[(&str, Verdict)]| {
            list.iter().map(|(name, verdict)| ((*name).to_owned(), *verdict)).collect::<Vec<_>>()
        };
        let one = [
            ("down-long", Interrupted),
            ("cut-off", Interrupted),
            ("node-lost", Interrupted),
            ("rolling-restart", Interrupted),
            ("drain", Interrupted),
            ("disk-lost", Lost),
            ("disk-lost-cold", Lost),
        ];
        assert_eq!(failures(1), owned(&one));
        let two = [
            ("down-long", Interrupted),
            ("cut-off", Interrupted),
            ("node-lost", Interrupted),
            ("zone-lost", Interrupted),
            ("frozen", Interrupted),
            ("rolling-restart", Interrupted),
            ("drain", Degraded),
            ("disk-lost", Stuck),
            ("disk-lost-cold", Stuck),
        ];
        assert_eq!(failures(2), owned(&two));
    }
}

/// Plays a scenario on a cluster with another behaviour, and on one of this chart.
fn compare(values: &Value, scenario: &Scenario, change: impl Fn(&mut Behaviour)) -> (Trace, Trace) {
    let topology = topology(values);
    let mut behaviour = Behaviour::of(&topology);
    change(&mut behaviour);
    let wrong = Simulator::behaving(&topology, behaviour).play(scenario, 1);
    (wrong, Simulator::of(&topology).play(scenario, 1))
}

fn builtin_scenario(values: &Value, name: &str) -> Scenario {
    builtin(&Simulator::of(&topology(values))).into_iter().find(|scenario| scenario.name == name).unwrap()
}

#[track_caller]
fn assert_fails((wrong, ours): &(Trace, Trace), verdict: Verdict, cause: &str) {
    assert_eq!(wrong.verdict, verdict, "{}", describe(wrong));
    assert!(wrong.cause.as_ref().is_some_and(|text| text.contains(cause)), "{}", describe(wrong));
    assert_eq!(ours.verdict, Verdict::Held, "{}", describe(ours));
}

#[test]
fn pod_0_without_join_creates_a_second_cluster_when_its_disk_is_lost() {
    let values = json!({});
    for name in ["disk-lost", "disk-lost-cold"] {
        let played = compare(&values, &builtin_scenario(&values, name), |behaviour| {
            behaviour.founding = Founding::FirstAlone;
            behaviour.empty_disks = EmptyDisks::Vote;
        });
        assert_fails(&played, Verdict::Split, "rqdb-0 started with an empty disk and created a second cluster");
    }
}

#[test]
fn pods_that_only_join_never_recover_in_an_ordered_formation() {
    let values = json!({});
    let played = compare(&values, &builtin_scenario(&values, "whole-restart"), |behaviour| {
        behaviour.founding = Founding::JoinOnly;
        behaviour.readiness = Readiness::Leader;
        behaviour.join_attempts = 5;
        behaviour.join_interval_millis = 3000;
    });
    assert_fails(&played, Verdict::Stuck, "rqdb-1 was not created, because rqdb-0 is not Ready and is crash-looping");
}

#[test]
fn a_readiness_probe_that_needs_a_leader_blocks_an_ordered_restart() {
    let values = json!({});
    let played = compare(&values, &builtin_scenario(&values, "whole-restart"), |behaviour| {
        behaviour.readiness = Readiness::Leader;
    });
    assert_fails(&played, Verdict::Stuck, "rqdb-1 was not created, because rqdb-0 is not Ready");
    let values = json!({ "formation": "parallel" });
    let (wrong, _) = compare(&values, &builtin_scenario(&values, "whole-restart"), |behaviour| {
        behaviour.readiness = Readiness::Leader;
    });
    assert_eq!(wrong.verdict, Verdict::Held, "{}", describe(&wrong));
}

#[test]
fn two_voters_are_stuck_when_one_disk_is_lost() {
    let two = Simulator::of(&topology(&json!({ "replicas": 2 })));
    let three = Simulator::of(&topology(&json!({})));
    let scenario = builtin_scenario(&json!({}), "disk-lost");
    assert_fails(
        &(two.play(&scenario, 1), three.play(&scenario, 1)),
        Verdict::Stuck,
        "2 of 2 voters are needed, but only 1 can vote",
    );
}

#[test]
fn a_member_that_is_removed_too_early_is_missing_for_the_quorum() {
    // Two pods lose power after each other, the first one for longer than the short grace. At the end, two of three disks are
    // still there.
    let scenario = Scenario::new(
        "two-power-cuts",
        "",
        vec![
            ScenarioStep::new(0, Action::PowerCut, ["follower"]).lasting(40),
            ScenarioStep::new(20, Action::LoseDisk, ["other"]),
            ScenarioStep::new(20, Action::PowerCut, ["other"]).lasting(600),
        ],
    );
    let play = |grace: &str| Simulator::of(&topology(&json!({ "membership": { "grace": grace } }))).play(&scenario, 1);
    assert_fails(&(play("10s"), play("90s")), Verdict::Stuck, "2 of 2 voters are needed, but only 1 can vote");
}

#[test]
fn nodes_that_leave_when_they_stop_destroy_the_cluster_in_a_drain() {
    let values = json!({ "podDisruptionBudget": null });
    let played = compare(&values, &builtin_scenario(&values, "drain"), |behaviour| {
        behaviour.founding = Founding::FirstAlone;
        behaviour.empty_disks = EmptyDisks::Vote;
        behaviour.readiness = Readiness::Running;
        behaviour.leaves_when_stopped = true;
    });
    assert_eq!(played.0.verdict, Verdict::Stuck, "{}", describe(&played.0));
}

#[test]
fn a_budget_of_two_pods_stops_writes_in_a_drain() {
    let scenario = builtin_scenario(&json!({}), "drain");
    let play = |pods: u32| {
        Simulator::of(&topology(&json!({ "podDisruptionBudget": { "maxUnavailable": pods } }))).play(&scenario, 1)
    };
    assert_fails(
        &(play(2), play(1)),
        Verdict::Interrupted,
        "only 1 of 3 voters were Ready for a time, but a quorum needs 2",
    );
}

#[test]
fn a_voter_with_an_empty_disk_elects_a_leader_without_all_rows() {
    let topology = topology(&json!({}));
    let mut behaviour = Behaviour::of(&topology);
    behaviour.empty_disks = EmptyDisks::Vote;
    let (wrong, ours) = (Simulator::behaving(&topology, behaviour), Simulator::of(&topology));
    for name in ["lagging-and-empty", "lagging-and-empty-leader"] {
        let scenario = builtin_scenario(&json!({}), name);
        // The seed decides who campaigns first, and wins.
        let worst = (0..20).map(|seed| wrong.play(&scenario, seed)).max_by_key(|trace| trace.verdict).unwrap();
        let best = (0..20).map(|seed| ours.play(&scenario, seed)).max_by_key(|trace| trace.verdict).unwrap();
        assert_fails(&(worst, best), Verdict::Lost, "did not have them and was elected with the vote of");
    }
}

#[test]
fn builtin_scenarios_and_simulators_can_be_stored_as_json() {
    for replicas in [1, 2, 3, 5, 9] {
        let topology = topology(&json!({ "replicas": replicas, "readers": { "replicas": 2 } }));
        let simulator = Simulator::of(&topology);
        for scenario in [builtin(&simulator), permanent_faults(&simulator)].concat() {
            assert_eq!(read(&json!(scenario), &simulator), Ok(scenario));
        }
        assert_eq!(serde_json::from_value::<Simulator>(json!(simulator)).unwrap(), simulator);
    }
}

#[test]
fn lost_readers_recover_without_an_outage() {
    let topology = topology(&json!({ "readers": { "replicas": 2 } }));
    for (action, pod) in
        [(Action::LoseDisk, "rqdb-readers-0"), (Action::PowerCut, "rqdb-readers-1"), (Action::Kill, "rqdb-readers-0")]
    {
        let step = ScenarioStep::new(0, action, [pod]);
        let step = if action == Action::PowerCut { step.lasting(150) } else { step };
        let trace = Simulator::of(&topology).play(&Scenario::new("reader", "", vec![step]).with_outage_at_most(1), 1);
        assert_eq!(trace.verdict, Verdict::Held, "{}", describe(&trace));
        let reader = trace.pods.iter().find(|state| state.name == pod).unwrap();
        assert!(reader.ready && reader.lacks == 0 && reader.non_voters.contains(&reader.name), "{reader:?}");
    }
}

/// All voters lose their disks at once.
fn voters_lost(more: Vec<ScenarioStep>) -> Scenario {
    let lost = ScenarioStep::new(5, Action::LoseDisk, ["rqdb-0", "rqdb-1", "rqdb-2"]);
    let steps = [ScenarioStep::to_all(0, Action::PowerCut).lasting(10), lost].into_iter().chain(more);
    Scenario::new("voters-lost", "", steps.collect()).ending(Ends::Waiting)
}

#[test]
fn no_new_cluster_is_created_while_a_silent_reader_has_the_last_copy() {
    let topology = topology(&json!({ "readers": { "replicas": 1 } }));
    let silent = ScenarioStep::new(60, Action::Freeze, ["rqdb-readers-0"]).lasting(4);
    let trace = Simulator::of(&topology).play(&voters_lost(vec![silent]), 1);
    assert_eq!(trace.foundings, 1, "{}", describe(&trace));
}

#[test]
fn at_most_a_hundred_pods_are_simulated() {
    let topology = topology(&json!({ "replicas": 300 }));
    let scenario = builtin_scenario(&json!({ "replicas": 300 }), "leader-kill");
    let trace = Simulator::of(&topology).play(&scenario, 1);
    assert_eq!((trace.verdict, trace.left_out), (Verdict::Held, 200), "{:?}", trace.cause);
}

/// A step from `at` on that lasts for `time`, in seconds.
fn lasting(at: u32, action: Action, which: &[&str], time: u32) -> ScenarioStep {
    ScenarioStep::new(at, action, which.iter().copied()).lasting(time)
}

fn play(values: &Value, steps: Vec<ScenarioStep>) -> Trace {
    Simulator::of(&topology(values)).play(&Scenario::new("mine", "", steps).ending(Ends::Either), 1)
}

/// When an action ended, in seconds, and for which pod.
fn ends(trace: &Trace, action: Action) -> Vec<(u64, Option<&str>)> {
    let text = format!("{} ends", action.name());
    trace
        .events
        .iter()
        .filter(|event| event.text == text)
        .map(|event| (event.at / 1000, event.pod.as_deref()))
        .collect()
}

#[test]
fn a_fault_ends_with_the_last_step_that_causes_it() {
    for action in Action::ALL.iter().copied().filter(|action| action.lasts()) {
        let (which, pod): (&[&str], _) =
            if action == Action::Quiet { (&[], None) } else { (&["rqdb-2"], Some("rqdb-2")) };
        for (first, second) in [(5, 30), (30, 5), (5, 5), (3, 30)] {
            let steps = vec![lasting(1, action, which, first), lasting(4, action, which, second)];
            let trace = play(&json!({ "livenessProbe": null }), steps);
            let last = (1 + first).max(4 + second).into();
            assert_eq!(ends(&trace, action), [(last, pod)], "{first} {second}\n{}", describe(&trace));
        }
    }
}

#[test]
fn a_short_power_cut_does_not_end_a_longer_one() {
    let pair = ["rqdb-0", "rqdb-1"];
    let long = lasting(3, Action::PowerCut, &pair, 600);
    for other in [lasting(1, Action::PowerCut, &pair, 5), lasting(10, Action::PowerCut, &["rqdb-1"], 5)] {
        let scenario = Scenario::new("mine", "", vec![other, long.clone()]).with_outage_at_most(60);
        let trace = Simulator::of(&topology(&json!({}))).play(&scenario, 1);
        assert_eq!(trace.verdict, Verdict::Interrupted, "{}", describe(&trace));
        assert!(trace.longest_outage > 600_000, "{}", describe(&trace));
    }
}

#[test]
fn a_frozen_pod_stays_frozen_until_the_last_step_ends() {
    for (second, end) in [(20, 25_000), (2, 21_000)] {
        let steps = vec![lasting(1, Action::Freeze, &["rqdb-2"], 20), lasting(5, Action::Freeze, &["rqdb-2"], second)];
        let trace = play(&json!({}), steps);
        let answers = |from| trace.states.iter().filter(move |state| (from..end).contains(&state.from));
        assert!(answers(1000).all(|state| !state.answering.contains(&"rqdb-2".to_owned())), "{}", describe(&trace));
        assert!(trace.pods.iter().all(|pod| pod.answers), "{}", describe(&trace));
    }
}

#[test]
fn a_new_process_is_not_frozen_by_an_earlier_step() {
    let steps = vec![
        lasting(1, Action::Freeze, &["rqdb-2"], 600),
        ScenarioStep::new(10, Action::Kill, ["rqdb-2"]),
        lasting(30, Action::Freeze, &["rqdb-2"], 5),
    ];
    let trace = play(&json!({}), steps);
    assert_eq!(ends(&trace, Action::Freeze), [(35, Some("rqdb-2"))], "{}", describe(&trace));
}

#[test]
fn of_two_pods_that_stop_together_either_may_lead_afterwards() {
    // The pod that stops last gets the lead. The other one lacks an entry, so it can't win an election.
    let values = json!({ "formation": "parallel", "replicas": 2 });
    let both = Scenario::new("mine", "", vec![ScenarioStep::new(1, Action::Restart, ["rqdb-0", "rqdb-1"])]);
    let simulator = Simulator::of(&topology(&values));
    let leads = |seed| simulator.play(&both, seed).states.last().and_then(|state| state.leader.clone());
    let leaders: BTreeSet<_> = (1..17).filter_map(leads).collect();
    assert_eq!(leaders, ["rqdb-0", "rqdb-1"].map(str::to_owned).into());
}

#[test]
fn writes_resume_when_the_last_quiet_step_ends() {
    let quiet = |steps: &[(u32, u32)]| {
        let steps = steps.iter().map(|(at, time)| lasting(*at, Action::Quiet, &[], *time)).collect();
        play(&json!({}), steps).acknowledged
    };
    assert_eq!(quiet(&[(1, 5), (3, 30)]), quiet(&[(1, 32)]));
    assert_eq!(quiet(&[(1, 32), (3, 5)]), quiet(&[(1, 32)]));
}

#[test]
fn restore_ends_faults_with_and_without_a_duration() {
    for action in [Action::Freeze, Action::CutOff, Action::PowerCut, Action::Drain] {
        let values = json!({ "livenessProbe": null });
        let steps = vec![ScenarioStep::new(1, action, ["rqdb-2"]), lasting(2, action, &["rqdb-2"], 5)];
        let trace = play(&values, steps.clone());
        assert_eq!(ends(&trace, action), [], "{}", describe(&trace));
        assert_eq!(
            trace.pods[2].answers && trace.pods[2].leader.is_some(),
            action == Action::Drain,
            "{}",
            describe(&trace)
        );
        let more = [
            lasting(5, action, &["rqdb-2"], 600),
            ScenarioStep::new(10, Action::Restore, ["rqdb-2"]),
            lasting(40, action, &["rqdb-2"], 5),
        ];
        let trace = play(&values, steps.into_iter().chain(more).collect());
        assert_eq!(ends(&trace, action), [(45, Some("rqdb-2"))], "{}", describe(&trace));
        assert!(trace.pods.iter().all(|pod| pod.leader.is_some()), "{}", describe(&trace));
    }
}

#[test]
fn a_network_cut_within_another_one_connects_no_pods() {
    let three = ["rqdb-0", "rqdb-1", "rqdb-2"];
    let inner = |which: &[&str]| {
        let steps = vec![lasting(1, Action::CutOff, &three, 60), lasting(10, Action::CutOff, which, 5)];
        play(&json!({ "replicas": 5 }), steps)
    };
    let quorum = |trace: &Trace, at: u64| trace.states.iter().rfind(|state| state.from <= at).unwrap().quorum;
    // Three of five pods are cut off, and still have a quorum. Without one of them they have none until the inner cut ends.
    let trace = inner(&["rqdb-2"]);
    assert_eq!([9, 14, 30].map(|at| quorum(&trace, at * 1000)), [true, false, true], "{}", describe(&trace));
    // The inner cut includes pod 3, but that is still separated from the others by the outer cut.
    let trace = inner(&["rqdb-0", "rqdb-1", "rqdb-3"]);
    assert_eq!([9, 14, 30].map(|at| quorum(&trace, at * 1000)), [true, false, true], "{}", describe(&trace));
}

#[test]
fn a_thousand_network_cuts_can_be_played() {
    let cuts = (0..1000).map(|index| ScenarioStep::new(index / 10, Action::CutOff, [format!("rqdb-{}", index % 5)]));
    let trace = play(&json!({ "replicas": 5 }), cuts.chain([ScenarioStep::to_all(200, Action::Restore)]).collect());
    assert!(trace.pods.iter().all(|pod| pod.ready && pod.leader.is_some()), "{}", describe(&trace));
}

#[test]
fn a_quorum_is_a_majority_of_the_present_voters() {
    let play = |values: Value, steps| {
        Simulator::of(&topology(&values)).play(&Scenario::new("mine", "", steps).keeping_quorum(), 1)
    };
    let fewer = |upgrade| {
        let steps = vec![ScenarioStep::scale(0, 3), ScenarioStep::to_all(upgrade, Action::Upgrade)];
        play(json!({ "replicas": 5, "formation": "parallel" }), steps)
    };
    // Until membership.grace is over, the two deleted pods count as voters.
    assert_fails(
        &(fewer(20), fewer(600)),
        Verdict::Interrupted,
        "only 2 of 5 voters were Ready for a time, but a quorum needs 3",
    );
    assert!(fewer(20).longest_outage > 1000);
    let cut = lasting(300, Action::PowerCut, &["rqdb-2", "rqdb-3", "rqdb-4"], 60);
    let more = play(json!({}), vec![ScenarioStep::scale(0, 5), cut.clone()]);
    let same = play(json!({ "replicas": 5 }), vec![cut]);
    for trace in [more, same] {
        assert_eq!(trace.verdict, Verdict::Interrupted, "{}", describe(&trace));
        assert_eq!(trace.cause.as_deref(), Some("only 2 of 5 voters were Ready for a time, but a quorum needs 3"));
    }
    // In an ordered formation, each new pod is Ready before the next one gets a vote.
    let grown = play(json!({ "maxVoters": 7, "formation": "ordered" }), vec![ScenarioStep::scale(0, 7)]);
    assert_eq!(grown.verdict, Verdict::Held, "{}", describe(&grown));
}

#[test]
fn the_reader_pool_has_its_own_limit_of_pods() {
    let scale = |which: &str, replicas: u32| {
        let mut step = ScenarioStep::scale(1, replicas);
        step.which = vec![which.to_owned()];
        step
    };
    let simulator = |replicas: u32, readers: u32| {
        Simulator::of(&topology(&json!({ "replicas": replicas, "readers": { "replicas": readers } })))
    };
    let findings = |simulator: &Simulator, steps: &[ScenarioStep]| {
        let findings = check(&Scenario::new("mine", "", steps.to_vec()), simulator);
        findings.into_iter().map(|finding| finding.message).collect::<Vec<_>>()
    };
    let many = simulator(3, 20);
    let fewer = [scale("rqdb-readers", 12)];
    assert_eq!(findings(&many, &fewer).len(), 0);
    let trace = many.play(&Scenario::new("mine", "", fewer.to_vec()), 1);
    let readers = trace.pods.iter().filter(|pod| pod.name.starts_with("rqdb-readers")).count();
    assert_eq!((trace.verdict, trace.pods.len(), readers), (Verdict::Held, 15, 12), "{}", describe(&trace));
    let few = simulator(3, 3);
    for (which, replicas, message) in [
        ("rqdb-readers", 9, Some("at most 7 pods of rqdb-readers are simulated")),
        ("rqdb-readers", 7, None),
        ("rqdb-readers-1", 9, Some("at most 7 pods of rqdb-readers are simulated")),
        ("rqdb", 9, None),
        ("rqdb", 10, Some("at most 9 pods of rqdb are simulated")),
    ] {
        assert_eq!(findings(&few, &[scale(which, replicas)]), Vec::from_iter(message), "{which} {replicas}");
    }
    // Both StatefulSets may be scaled at the same time. A hundred voters leave no room for readers.
    assert_eq!(findings(&few, &[ScenarioStep::scale(1, 5), scale("rqdb-readers", 4)]).len(), 0);
    assert_eq!(findings(&few, &[scale("rqdb-readers-0", 5), scale("rqdb-readers", 4)]).len(), 1);
    let full = simulator(100, 2);
    assert_eq!(findings(&full, &[scale("rqdb-readers", 3)]), ["at most 0 pods of rqdb-readers are simulated"]);
}

#[test]
fn a_node_that_is_gone_holds_up_other_pods_only_in_the_ordered_formation() {
    for (formation, replicas, verdict, cause) in [
        ("ordered", 3, Verdict::Stuck, "rqdb-1 was not created"),
        ("ordered", 5, Verdict::Degraded, "rqdb-1 was not created"),
        ("parallel", 3, Verdict::Degraded, "rqdb-0 has no power, and is stuck in Terminating"),
    ] {
        let simulator = Simulator::of(&topology(&json!({ "replicas": replicas, "formation": formation })));
        let trace = simulator.play(&permanent_faults(&simulator)[0], 1);
        assert_eq!((trace.verdict, trace.lost), (verdict, 0), "{}", describe(&trace));
        assert!(trace.cause.as_ref().unwrap().contains(cause), "{}", describe(&trace));
    }
}

#[test]
fn only_pods_whose_node_never_returns_are_stuck_in_terminating() {
    let steps = vec![
        ScenarioStep::new(0, Action::PowerCut, ["rqdb-0", "rqdb-1"]),
        ScenarioStep::new(0, Action::PowerCut, ["rqdb-2"]).lasting(600),
        ScenarioStep::new(600, Action::Restore, ["leader"]),
    ];
    let trace = Simulator::of(&topology(&json!({}))).play(&Scenario::new("gone", "", steps), 1);
    let stuck = trace.events.iter().filter(|event| event.text.starts_with("stuck in Terminating"));
    assert_eq!(stuck.map(|event| (event.at, event.pod.as_deref())).collect::<Vec<_>>(), [(340_000, Some("rqdb-1"))]);
}
