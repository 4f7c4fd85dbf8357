//! Plays every combination of a number of faults.

use std::cmp::Reverse;

use schemars::JsonSchema;
use serde::Serialize;

use super::pods::Pods;
use super::scenario::{Action, Ends, Scenario, ScenarioStep};
use super::simulator::Simulator;
use super::steps::ResolvedStep;
use super::trace::{Verdict, seconds};
use super::verdict::{Expected, Judgement};
use super::world::World;

/// How long a fault lasts, in milliseconds: usually longer than `membership.grace`.
const DURATION: u64 = 150_000;
/// The time from one fault to the next, in milliseconds: none, during the recovery from the first fault, and after an
/// unreachable member was removed.
const DELAYS: [u64; 3] = [0, 2000, 120_000];
/// How many failed combinations are reported.
const MAX_FAILURES: usize = 10;
/// How often progress is reported, in runs.
const PROGRESS_INTERVAL: u64 = 256;

/// The results of all combinations of faults.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Search {
    /// The maximum number of faults in a combination.
    pub faults: u32,
    /// How many combinations were played.
    pub runs: u64,
    /// How often each verdict was reached, the best first. Failures that no cluster could avoid count as held.
    pub verdicts: Vec<(Verdict, u64)>,
    /// The worst failures, one of each kind and at most ten.
    pub worst: Vec<FailedCombination>,
}

/// A combination of faults that a cluster doesn't survive.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct FailedCombination {
    /// The faults, as a scenario that can be played again.
    pub scenario: Scenario,
    /// How the scenario ended.
    pub verdict: Verdict,
    /// The reason for the verdict.
    pub cause: Option<String>,
    /// How many combinations are of the same kind: the same faults in the same order with the same verdict, but of other pods or
    /// at other times.
    pub alike: u64,
}

/// The first of several failures of the same kind.
struct Failure {
    judgement: Judgement,
    steps: Vec<ResolvedStep>,
    /// How many failures are of this kind.
    count: u64,
}

impl Simulator {
    /// Plays every combination of up to so many faults: each pod is killed, frozen, cut off, without power or without its disk;
    /// all pods lose power; a rolling update replaces all pods. `progress` is called regularly with the number of finished
    /// runs and of all runs.
    ///
    /// A combination fails if it causes a split brain. As long as a majority of the voters keeps its disks, it also fails if
    /// it loses a row or leaves the cluster without a leader.
    pub fn search(&self, faults: u32, seed: u64, mut progress: impl FnMut(u64, u64)) -> Search {
        let kinds = self.possible_faults();
        let installed = self.installed(seed);
        let combinations = |size: u32| (kinds.len() as u64).pow(size) * (DELAYS.len() as u64).pow(size - 1);
        let total = (1..=faults).map(combinations).sum();
        let (mut runs, mut verdicts, mut failures) = (0, Vec::new(), Vec::new());
        for size in 1..=faults {
            let mut combination = Some(Combination::first(size as usize));
            while let Some(current) = combination {
                let steps = current.steps(&kinds);
                let judgement = self.judge(&installed, &steps);
                runs += 1;
                match verdicts.iter_mut().find(|(verdict, _)| *verdict == judgement.verdict) {
                    Some((_, count)) => *count += 1,
                    None => verdicts.push((judgement.verdict, 1)),
                }
                if judgement.verdict != Verdict::Held {
                    add_failure(&mut failures, judgement, steps);
                }
                if u64::is_multiple_of(runs, PROGRESS_INTERVAL) {
                    progress(runs, total);
                }
                combination = current.next(kinds.len());
            }
        }
        progress(runs, runs);
        verdicts.sort_unstable();
        failures.sort_by_key(|failure| Reverse(failure.judgement.verdict));
        failures.truncate(MAX_FAILURES);
        let worst = (1..).zip(failures).map(|(number, failure)| self.describe(number, failure)).collect();
        Search { faults, runs, verdicts, worst }
    }

    /// Returns each fault as a step at the time 0.
    fn possible_faults(&self) -> Vec<ResolvedStep> {
        let fault = |action, pods, duration| ResolvedStep { at: 0, action, pods, roles: 0, duration, scale: None };
        let pods: Pods = self.settings.installed_pods().collect();
        let of_pod = |pod| {
            [Action::Kill, Action::Freeze, Action::CutOff, Action::PowerCut, Action::LoseDisk]
                .map(|action| fault(action, Pods::one(pod), action.lasts().then_some(DURATION)))
        };
        let of_all = [fault(Action::PowerCut, pods, Some(5000)), fault(Action::Upgrade, pods, None)];
        pods.iter().flat_map(of_pod).chain(of_all).collect()
    }

    /// Plays a combination on an installed cluster, and judges it by what a cluster can survive.
    fn judge(&self, installed: &World<'_>, steps: &[ResolvedStep]) -> Judgement {
        let mut world = installed.clone();
        world.run(steps);
        let lost = steps.iter().filter(|step| step.action == Action::LoseDisk);
        let lost = lost.fold(Pods::NONE, |all, step| all | step.pods);
        let voters = Pods::below(self.settings.voters);
        // A single lost disk must be survived, even if it is the majority of a small cluster.
        let must_serve = steps.len() == 1 || (voters - lost).len() >= crate::quorum::majority(voters.len());
        // After one fault of one pod, writes may stop for an election. A second fault may hit the new leader.
        let longest_outage = (steps.len() == 1 && steps[0].pods.only().is_some()).then_some(10_000);
        let ends = if must_serve { Ends::Serving } else { Ends::Either };
        let mut judgement = world.judge(Expected { ends, longest_outage, keeps_quorum: false });
        if !must_serve && judgement.verdict == Verdict::Lost {
            judgement.verdict = Verdict::Held;
        }
        judgement
    }

    fn describe(&self, number: u32, Failure { judgement, steps, count }: Failure) -> FailedCombination {
        let pod = |step: &ResolvedStep| step.pods.only().map(|pod| self.settings.pods[pod].name.as_str());
        let text = |step: &ResolvedStep| {
            format!("{} {} at {}", step.action.name(), pod(step).unwrap_or("all"), seconds(step.at))
        };
        let scenario_step = |step: &ResolvedStep| {
            let seconds = |millis: u64| u32::try_from(millis / 1000).unwrap_or(u32::MAX);
            let scenario_step = ScenarioStep::new(seconds(step.at), step.action, pod(step));
            match step.duration {
                Some(duration) => scenario_step.lasting(seconds(duration)),
                None => scenario_step,
            }
        };
        let about = steps.iter().map(text).collect::<Vec<_>>().join(", ");
        let scenario = Scenario::new(format!("faults-{number}"), about, steps.iter().map(scenario_step).collect());
        FailedCombination { scenario, verdict: judgement.verdict, cause: judgement.cause, alike: count }
    }
}

/// Adds a failure, or counts it if there is one of its kind.
fn add_failure(failures: &mut Vec<Failure>, judgement: Judgement, steps: Vec<ResolvedStep>) {
    let same_kind = |failure: &&mut Failure| {
        let actions = failure.steps.iter().map(|step| step.action);
        failure.judgement.verdict == judgement.verdict && actions.eq(steps.iter().map(|step| step.action))
    };
    match failures.iter_mut().find(same_kind) {
        Some(failure) => failure.count += 1,
        None => failures.push(Failure { judgement, steps, count: 1 }),
    }
}

/// A combination of faults: indexes of the possible faults, and of the [`DELAYS`] between them.
struct Combination {
    faults: Vec<usize>,
    delays: Vec<usize>,
}

impl Combination {
    fn first(size: usize) -> Self {
        Self { faults: vec![0; size], delays: vec![0; size - 1] }
    }

    /// Returns the next combination. The indexes are the digits of a number, which is increased by 1.
    fn next(mut self, faults: usize) -> Option<Self> {
        let digits = self.faults.iter_mut().map(|digit| (digit, faults));
        for (digit, base) in digits.chain(self.delays.iter_mut().map(|digit| (digit, DELAYS.len()))) {
            *digit += 1;
            if *digit < base {
                return Some(self);
            }
            *digit = 0;
        }
        None
    }

    fn steps(&self, faults: &[ResolvedStep]) -> Vec<ResolvedStep> {
        let mut at = 0;
        let delays = std::iter::once(0).chain(self.delays.iter().map(|index| DELAYS[*index]));
        let step = |(index, delay): (&usize, u64)| {
            at += delay;
            ResolvedStep { at, ..faults[*index] }
        };
        self.faults.iter().zip(delays).map(step).collect()
    }
}
