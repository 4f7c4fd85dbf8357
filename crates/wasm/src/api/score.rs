//! The result of a simulation in a few figures.

use rqchart_core::simulate::{Action, Scenario, Simulator, Step, Trace, Verdict};
use schemars::JsonSchema;
use serde::Serialize;

/// Outages and faults up to this many milliseconds are too short for a person to act.
const SHORT: u64 = 10_000;

/// How a run has ended.
#[derive(Clone, Copy, Serialize, JsonSchema)]
pub(super) struct Score {
    verdict: Verdict,
    /// The longest time without writes, in milliseconds. The time until a first installation has finished doesn't count.
    outage: u64,
    /// Whether clients can write at the end.
    writes: bool,
    /// The event that ends a long outage. Null if the cluster ends it by itself, or never.
    until: Option<Until>,
}

/// An event without which writes wouldn't resume. The scenario chooses its time, and so the length of the outage.
#[derive(Clone, Copy, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
enum Until {
    /// Somebody recovers the quorum.
    Recovery,
    /// Somebody scales the StatefulSet up again.
    ScaleUp,
    /// A machine, its network or a frozen pod returns.
    Return,
}

impl Score {
    pub(super) fn of(simulator: &Simulator, scenario: &Scenario, trace: &Trace) -> Self {
        let first_write = trace.states.iter().find(|state| state.writes).map(|state| state.from);
        let is_installation = scenario.from_nothing && first_write == Some(trace.longest_outage);
        let outage = if is_installation { 0 } else { trace.longest_outage };
        let writes = ends_with_writes(trace);
        let is_needed = |event: &Until| {
            let steps: Vec<_> = scenario.steps.iter().filter_map(|step| event.remove_from(step)).collect();
            steps != scenario.steps
                && !ends_with_writes(&simulator.play(&Scenario { steps, ..scenario.clone() }, trace.seed))
        };
        let events = [Until::Recovery, Until::ScaleUp, Until::Return];
        let until = if writes && outage > SHORT { events.into_iter().find(is_needed) } else { None };
        Self { verdict: trace.verdict, outage, writes, until }
    }
}

impl Until {
    /// Returns a step without this event, or `None` if the step is the event.
    fn remove_from(self, step: &Step) -> Option<Step> {
        let is_long = step.time.as_ref().is_some_and(|time| time.as_millis() > SHORT);
        match (self, step.what) {
            (Self::Recovery, Action::Recover) | (Self::Return, Action::Restore) => None,
            (Self::ScaleUp, Action::Scale) if step.replicas != Some(0) => None,
            (Self::Return, Action::PowerCut | Action::CutOff | Action::Freeze | Action::Drain) if is_long => {
                Some(Step { time: None, ..step.clone() })
            }
            _ => Some(step.clone()),
        }
    }
}

fn ends_with_writes(trace: &Trace) -> bool {
    trace.states.last().is_none_or(|state| state.writes)
}
