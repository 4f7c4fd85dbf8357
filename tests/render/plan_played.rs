//! Compares the predictions of plans with the simulator: which pods restart, and whether writes stop.
//!
//! A plan only has manifests and predicts by rules. The simulator plays the same change, with pods that take long to start.

use proptest::prelude::*;
use rqchart::Rendered;
use rqchart::internal::objects;
use rqchart::plan::plan;
use rqchart_core::internal::simulate::{Action, Behaviour, Ends, Scenario, ScenarioStep, Simulator, Trace};
use rqchart_core::plan::{ConsequenceKind, Plan, Sources};
use rqchart_tests::sample::sample_size;
use serde_json::{Value, json};

use crate::{release, render};

/// How many milliseconds each pod is away: longer than an election, but too short for a removal.
const AWAY: u64 = 30_000;

fn rendered(values: &Value) -> Rendered {
    render(values, &release("rqdb", "default"))
}

fn between(old: &Rendered, new: &Rendered) -> Plan {
    let objects = |side: &Rendered| objects::parse(&side.documents).unwrap();
    plan(&objects(old), &objects(new), &Sources::default())
}

/// Simulates a change.
fn simulate(old: &Rendered, steps: Vec<ScenarioStep>, seed: u64) -> Trace {
    let topology = old.topology.as_ref().unwrap();
    let mut slow = Behaviour::of(topology);
    slow.start_millis = AWAY;
    Simulator::behaving(topology, slow).play(&Scenario::new("change", "", steps).ending(Ends::Either), seed)
}

fn values(replicas: u32, max_voters: u32, parallel: bool) -> Value {
    let formation = if parallel { "parallel" } else { "ordered" };
    json!({ "replicas": replicas, "maxVoters": max_voters, "formation": formation })
}

fn with(values: &Value, pointer: &str, value: Value) -> Value {
    let mut values = values.clone();
    values[pointer] = value;
    values
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(24), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn pods_restart_and_writes_stop_as_predicted(
        (replicas, max_voters, readers, partition) in (1..8_u32, 1..8_u32, 0..3_u32, 0..3_u32),
        parallel in any::<bool>(),
        seed in any::<u64>(),
    ) {
        let mut values = values(replicas, max_voters, parallel);
        values["readers"] = json!({ "replicas": readers });
        values["updateStrategy"] = json!({ "partition": partition });
        let (old, new) = (rendered(&values), rendered(&with(&values, "revision", json!("a"))));
        let plan = between(&old, &new);
        let trace = simulate(&old, vec![ScenarioStep::to_all(0, Action::Upgrade)], seed);
        let name = &old.topology.as_ref().unwrap().voters.name;
        let own: Vec<_> = plan.restarts.iter().filter(|restart| !restart.pod.contains("readers")).collect();
        let mut gone: Vec<String> = Vec::new();
        for state in &trace.states {
            let absent = (0..replicas).map(|ordinal| format!("{name}-{ordinal}")).filter(|pod| !state.answering.contains(pod));
            gone.extend(absent.filter(|pod| gone.last() != Some(pod)).collect::<Vec<_>>());
        }
        prop_assert_eq!(own.iter().map(|restart| &restart.pod).collect::<Vec<_>>(), gone.iter().collect::<Vec<_>>());
        let voters = replicas.min(max_voters);
        for restart in own {
            let standing = restart.standing.unwrap();
            let meanwhile = || trace.states.iter().filter(|state| !state.answering.contains(&restart.pod));
            let up = |state: &rqchart_core::simulate::State| {
                (0..voters).filter(|ordinal| state.answering.contains(&format!("{name}-{ordinal}"))).count()
            };
            prop_assert_eq!(standing.voters, voters);
            prop_assert!(meanwhile().all(|state| up(state) == standing.up as usize), "{:?}\n{}", restart, trace.timeline());
            prop_assert_eq!(standing.writes, meanwhile().any(|state| state.writes), "{:?}\n{}", restart, trace.timeline());
        }
    }

    #[test]
    fn long_pauses_of_writes_are_predicted(
        (from, to, max_voters) in (1..8_u32, 1..8_u32, 1..8_u32),
        (parallel, restarts) in (any::<bool>(), any::<bool>()),
        seed in any::<u64>(),
    ) {
        prop_assume!(from != to || restarts);
        let values = values(from, max_voters, parallel);
        let mut target = with(&values, "replicas", json!(to));
        let mut steps = vec![ScenarioStep::scale(0, to)];
        if restarts {
            target["revision"] = json!("a");
            steps.push(ScenarioStep::to_all(0, Action::Upgrade));
        }
        let old = rendered(&values);
        let plan = between(&old, &rendered(&target));
        let trace = simulate(&old, steps, seed);
        let stops = |kind: &ConsequenceKind| plan.consequences.iter().any(|found| found.id == *kind);
        let stop = [ConsequenceKind::ScaleInLosesQuorum, ConsequenceKind::ScaleInWithRestart, ConsequenceKind::WritePause].iter().any(stops);
        let ids: Vec<_> = plan.consequences.iter().map(|found| found.id).collect();
        let stopped = trace.longest_outage > AWAY / 2 || trace.states.last().is_some_and(|state| !state.writes);
        prop_assert_eq!(stop, stopped, "{:?} {}\n{}", ids, target, trace.timeline());
    }
}
