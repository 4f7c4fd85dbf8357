//! Properties of the simulator that hold for random clusters and scenarios.

use std::collections::BTreeMap;

use proptest::prelude::*;
use rqchart_core::internal::simulate::{
    Action, Ends, Scenario, ScenarioStep, Simulator, Trace, Verdict, single_faults,
};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::topology::Topology;
use rqchart_core::{rules, schema};
use rqchart_tests::sample::sample_size;
use rqchart_tests::version;
use serde_json::{Value, json};

fn topology(values: &Value) -> Topology {
    let release = Release::new("rqdb", "default", version::chart(), KubeVersion::DEFAULT).unwrap();
    Topology::from_values(schema::read(values).unwrap(), &release)
}

/// Random values for the settings that influence the outcome.
fn values() -> impl Strategy<Value = Value> {
    let some = |choices: Vec<Value>| prop::sample::select(choices);
    let budget = some(vec![json!({}), Value::Null, json!({ "maxUnavailable": 0 }), json!({ "minAvailable": 2 })]);
    let probe = || some(vec![json!({}), json!({}), json!({}), Value::Null]);
    let spread = some(vec![json!({}), json!({ "host": "none" }), json!({ "zone": "none" }), json!({ "host": "hard" })]);
    let grace = some(vec![json!("90s"), json!("5m"), json!("70s"), Value::Null]);
    let update = some(vec![json!({}), json!({ "partition": 2 }), json!({ "type": "OnDelete" })]);
    let sizes = (1..8_u32, 1..8_u32, 0..3_u32, any::<bool>(), any::<bool>());
    (sizes, budget, (probe(), probe()), spread, grace, update).prop_map(
        |((replicas, max_voters, readers, parallel, ephemeral), budget, (ready, live), spread, grace, update)| {
            json!({
                "replicas": replicas, "maxVoters": max_voters, "readers": { "replicas": readers },
                "formation": if parallel { "parallel" } else { "ordered" },
                "storage": { "ephemeral": ephemeral && replicas > 5 }, "podDisruptionBudget": budget,
                "readinessProbe": ready, "livenessProbe": live, "antiAffinity": spread,
                "membership": { "grace": grace }, "updateStrategy": update, "auth": { "existingSecret": "users" },
            })
        },
    )
}

/// Random faults and operations, of single voters or of all pods.
fn steps(replicas: u32) -> impl Strategy<Value = Vec<ScenarioStep>> {
    // Most steps are close together, and the most dangerous ones are frequent: one pod lags, all stop, and a disk is lost.
    let what = prop_oneof![
        2 => prop::sample::select(Action::ALL.to_vec()),
        3 => prop::sample::select(vec![Action::Freeze, Action::CutOff, Action::PowerCut, Action::LoseDisk]),
    ];
    let at = prop_oneof![3 => 0..20_u32, 1 => 0..300_u32];
    let one = (at, what, 0..replicas, prop_oneof![2 => 1..15_u32, 1 => 1..200_u32], 1..9_u32);
    let step = move |(at, what, pod, time, size): (u32, Action, u32, u32, u32)| {
        let step = match what {
            Action::Scale => ScenarioStep::scale(at, size),
            // A recovery may lose rows.
            Action::Upgrade | Action::Recover => ScenarioStep::to_all(at, Action::Upgrade),
            Action::SlowDns | Action::Quiet => ScenarioStep::to_all(at, what),
            Action::PowerCut if pod % 2 == 0 => ScenarioStep::to_all(at, what),
            _ => ScenarioStep::new(at, what, [format!("rqdb-{pod}")]),
        };
        if what.lasts() || what == Action::SlowDns { step.lasting(time) } else { step }
    };
    prop::collection::vec(one.prop_map(step), 1..8)
}

/// The leaders of each term.
fn leaders(trace: &Trace) -> BTreeMap<String, Vec<String>> {
    let mut leaders: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for event in trace.events.iter().filter(|event| event.text.starts_with("becomes the leader in term")) {
        let term = event.text.split(',').next().unwrap_or_default().to_owned();
        leaders.entry(term).or_default().push(event.pod.clone().unwrap_or_default());
    }
    leaders
}

fn disks_lost(steps: &[ScenarioStep]) -> usize {
    let mut lost: Vec<_> = steps.iter().filter(|step| step.what == Action::LoseDisk).map(|step| &step.which).collect();
    lost.sort();
    lost.dedup();
    lost.len()
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(384), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn each_term_has_one_leader_and_no_row_is_lost_while_a_majority_keeps_its_disks(
        replicas in 1..8_u32,
        parallel in any::<bool>(),
        seed in any::<u64>(),
        steps in steps(7),
    ) {
        let formation = if parallel { "parallel" } else { "ordered" };
        let topology = topology(&json!({ "replicas": replicas, "formation": formation }));
        let scenario = Scenario::new("random", "", steps.clone()).ending(Ends::Either);
        let simulator = Simulator::of(&topology);
        let trace = simulator.play(&scenario, seed);
        prop_assert!(!trace.cut_short);
        prop_assert_eq!(&trace, &simulator.play(&scenario, seed), "the same input has another outcome");
        for (term, pods) in leaders(&trace) {
            prop_assert!(trace.foundings > 1 || pods.len() == 1, "{}: {:?}\n{}", term, pods, trace.timeline());
        }
        if disks_lost(&steps) <= topology.cluster.tolerated_losses as usize {
            prop_assert_eq!((trace.lost, trace.foundings), (0, 1), "{}", trace.timeline());
        }
    }

    #[test]
    fn power_is_back_when_the_last_power_cut_ends(
        cuts in prop::collection::vec((0..3_usize, 0..120_u64, 1..60_u64), 1..20),
        seed in any::<u64>(),
    ) {
        let step = |(pod, at, time): &(usize, u64, u64)| {
            let seconds = |time: u64| u32::try_from(time).unwrap();
            ScenarioStep::new(seconds(*at), Action::PowerCut, [format!("rqdb-{pod}")]).lasting(seconds(*time))
        };
        let scenario = Scenario::new("random", "", cuts.iter().map(step).collect()).ending(Ends::Either);
        let trace = Simulator::of(&topology(&json!({}))).play(&scenario, seed);
        for pod in 0..3 {
            let of_pod = || cuts.iter().filter(|(of, ..)| *of == pod);
            let dark = |second: u64| of_pod().any(|(_, at, time)| (*at..at + time).contains(&second));
            let back: Vec<_> = (1..=180).filter(|second| dark(second - 1) && !dark(*second)).collect();
            let name = format!("rqdb-{pod}");
            let ends = trace.events.iter().filter(|event| event.text == "powerCut ends" && event.pod.as_ref() == Some(&name));
            prop_assert_eq!(ends.map(|event| event.at / 1000).collect::<Vec<_>>(), back, "{}", trace.timeline());
        }
    }

    #[test]
    fn values_without_findings_survive_any_single_fault(values in values(), seed in any::<u64>()) {
        let topology = topology(&values);
        let simulator = Simulator::of(&topology);
        let silent = rules::findings(&topology).is_empty() && single_faults(&simulator).is_empty();
        let search = simulator.search(1, seed, |_, _| {});
        let bad = search.worst.iter().find(|found| found.verdict > Verdict::Degraded);
        if let (true, Some(found)) = (silent, bad) {
            prop_assert!(false, "{values}: {found:?}");
        }
    }
}
