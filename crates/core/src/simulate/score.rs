//! The result of a simulation in a few figures, and what a person must do.

use schemars::JsonSchema;
use serde::Serialize;

use super::scenario::{Action, Scenario, ScenarioStep};
use super::simulator::Simulator;
use super::trace::{Trace, Verdict};

/// Outages and faults up to this many milliseconds are too short for a person to act.
const SHORT: u64 = 10_000;

/// How a run has ended.
#[derive(Debug, Clone, Copy, Serialize, JsonSchema)]
pub struct Score {
    verdict: Verdict,
    /// The longest time without writes, in milliseconds. The time until a first installation has finished doesn't count.
    outage: u64,
    /// Whether clients can write at the end.
    writes: bool,
    /// The event that ends a long outage. Null if the cluster ends it by itself, or never.
    pub until: Option<Until>,
    /// What a person must do; `RELEASE` stands for the name and the namespace. Null if the cluster needs no help.
    pub repair: Option<&'static str>,
}

/// An event without which writes wouldn't resume. The scenario chooses its time, and so the length of the outage.
#[derive(Debug, Clone, Copy, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Until {
    /// Somebody recovers the quorum.
    Recovery,
    /// Somebody scales the StatefulSet up again.
    ScaleUp,
    /// A machine, its network or a frozen pod returns.
    Return,
}

impl Score {
    /// Judges the run of a scenario.
    pub fn of(simulator: &Simulator, scenario: &Scenario, trace: &Trace) -> Self {
        let first_write = trace.states.iter().find(|state| state.writes).map(|state| state.from);
        let is_installation = scenario.from_nothing && first_write == Some(trace.longest_outage);
        let outage = if is_installation { 0 } else { trace.longest_outage };
        let writes = trace.ends_with_writes();
        let is_needed = |event: &Until| {
            let steps: Vec<_> = scenario.steps.iter().filter_map(|step| event.remove_from(step)).collect();
            steps != scenario.steps
                && !simulator.play(&Scenario { steps, ..scenario.clone() }, trace.seed).ends_with_writes()
        };
        let events = [Until::Recovery, Until::ScaleUp, Until::Return];
        let until = if writes && outage > SHORT { events.into_iter().find(is_needed) } else { None };
        Self {
            verdict: trace.verdict,
            outage,
            writes,
            until,
            repair: repair(trace.verdict, writes, until, &scenario.steps),
        }
    }
}

fn repair(verdict: Verdict, writes: bool, until: Option<Until>, steps: &[ScenarioStep]) -> Option<&'static str> {
    const INSPECT: &str = "Run `rqchart status RELEASE`, and follow its advice.";
    let has = |action| steps.iter().any(|step| step.what == action);
    let cuts: Vec<_> = steps.iter().filter(|step| matches!(step.what, Action::PowerCut | Action::CutOff)).collect();
    let is_gone = cuts.iter().any(|step| step.time.is_none()) && !has(Action::Restore);
    let waits_for_return = matches!(until, Some(Until::Return));
    Some(match verdict {
        Verdict::Lost => {
            "Restore a backup with `rqchart restore RELEASE --from FILE`. Rows that are newer than the backup are gone."
        }
        Verdict::Led | Verdict::Split => INSPECT,
        _ if matches!(until, Some(Until::ScaleUp)) => "Scale the StatefulSet up again.",
        _ if waits_for_return && cuts.is_empty() && has(Action::Drain) => {
            "Finish the maintenance, and run `kubectl uncordon NODE`."
        }
        _ if waits_for_return && cuts.is_empty() => "Delete the pod that hangs, so that it starts again.",
        _ if waits_for_return || is_gone && verdict != Verdict::Held => {
            "Start or reconnect the machine. If it is gone for good, run `rqchart recover RELEASE --lost-node NODE`. If the only \
             copy was on its local disk, restore a backup."
        }
        _ if until.is_some() || !writes => "Run `rqchart recover RELEASE`. It shows what may be lost, and asks first.",
        Verdict::Degraded | Verdict::Stuck => INSPECT,
        Verdict::Held | Verdict::Interrupted => return None,
    })
}

impl Until {
    /// Returns the length of the outage, in words.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Recovery => "until recovered",
            Self::ScaleUp => "until scaled up",
            Self::Return => "until it returns",
        }
    }

    /// Returns a step without this event, or `None` if the step is the event.
    fn remove_from(self, step: &ScenarioStep) -> Option<ScenarioStep> {
        let is_long = step.time.as_ref().is_some_and(|time| time.as_millis() > SHORT);
        match (self, step.what) {
            (Self::Recovery, Action::Recover) | (Self::Return, Action::Restore) => None,
            (Self::ScaleUp, Action::Scale) if step.replicas != Some(0) => None,
            (Self::Return, Action::PowerCut | Action::CutOff | Action::Freeze | Action::Drain) if is_long => {
                Some(ScenarioStep { time: None, ..step.clone() })
            }
            _ => Some(step.clone()),
        }
    }
}
