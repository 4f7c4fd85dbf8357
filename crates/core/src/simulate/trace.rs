//! The result of a simulation.

use schemars::JsonSchema;
use serde::Serialize;

/// The result of a simulation: what happened, and how it ended.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Trace {
    /// The scenario's name.
    pub scenario: String,
    /// The seed of the random numbers.
    pub seed: u64,
    /// How the scenario ended.
    pub verdict: Verdict,
    /// The reason for the verdict, unless it is held.
    pub cause: Option<String>,
    /// How long it took until nothing happened any more, in milliseconds.
    pub lasts: u64,
    /// The longest time without an acknowledged write, in milliseconds.
    pub longest_outage: u64,
    /// How many rows were acknowledged.
    pub acknowledged: u64,
    /// How many acknowledged rows were lost.
    pub lost: u64,
    /// How many clusters were created. More than one is a split brain.
    #[doc(alias = "bootstraps")]
    pub foundings: u32,
    /// What happened, in order.
    pub events: Vec<Event>,
    /// The state of the cluster before the first step.
    pub before: State,
    /// The state of the cluster after each change.
    pub states: Vec<State>,
    /// The pods at the end.
    pub pods: Vec<PodState>,
    /// How many pods of a large cluster were not simulated. They have no vote.
    pub left_out: usize,
    /// Whether the simulation stopped early because of too many events. How the scenario ends is unknown then.
    pub cut_short: bool,
    /// Failures that clients see although the cluster takes writes. They don't affect the verdict.
    pub note: Option<String>,
}

/// How a scenario ended, from the best to the worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Verdict {
    /// As expected.
    Held,
    /// Writes stopped for longer than allowed.
    Interrupted,
    /// The cluster accepts writes, but some pods aren't Ready members.
    Degraded,
    /// There is no leader, and the cluster doesn't recover by itself.
    Stuck,
    /// A leader was elected although data may be missing. An operator should have decided.
    Led,
    /// Acknowledged rows were lost.
    Lost,
    /// A split brain: there was a second cluster, or a second leader in one term.
    #[doc(alias = "split brain")]
    Split,
}

impl Trace {
    /// Whether writes have stopped for good. [`longest_outage`](Self::longest_outage) then ends only because the run does.
    pub fn ends_without_writes(&self) -> bool {
        !self.cut_short && !self.ends_with_writes()
    }

    pub(super) fn ends_with_writes(&self) -> bool {
        self.states.last().is_none_or(|state| state.writes)
    }
}

impl Verdict {
    /// Returns the verdict as text.
    pub const fn in_words(self) -> &'static str {
        match self {
            Self::Held => "held",
            Self::Interrupted => "interrupted",
            Self::Degraded => "degraded",
            Self::Stuck => "stuck",
            Self::Led => "led",
            Self::Lost => "rows lost",
            Self::Split => "split",
        }
    }
}

/// Something that happened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Event {
    /// The time since the scenario began, in milliseconds.
    pub at: u64,
    /// The pod that it happened to; null if it concerns several pods.
    pub pod: Option<String>,
    /// Whether it is a step of the scenario, and not a consequence of one.
    pub step: bool,
    /// What happened.
    pub text: String,
}

/// The state of the cluster during some time.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct State {
    /// When the state began, in milliseconds.
    pub from: u64,
    /// The leader.
    pub leader: Option<String>,
    /// The leader's term; 0 without a leader.
    pub term: u32,
    /// Whether a majority of the members follows the leader.
    pub quorum: bool,
    /// Whether writes are acknowledged.
    pub writes: bool,
    /// Whether a Ready pod answers reads that need no leader.
    pub reads: bool,
    /// The pods that exist.
    pub pods: Vec<String>,
    /// The pods that answer requests.
    pub answering: Vec<String>,
    /// The pods that are Ready.
    pub ready: Vec<String>,
}

/// A pod at the end of a simulation.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct PodState {
    /// The pod's name.
    pub name: String,
    /// Whether the pod is Ready.
    pub ready: bool,
    /// Whether the pod answers requests.
    pub answers: bool,
    /// The leader that the pod follows, or its own name.
    pub leader: Option<String>,
    /// The voters, as far as the pod knows.
    pub voters: Vec<String>,
    /// The members without a vote, as far as the pod knows.
    pub non_voters: Vec<String>,
    /// How many acknowledged rows the pod lacks.
    pub lacks: u64,
}

/// Formats a time in milliseconds as seconds: `1.5 s`.
pub fn seconds(millis: u64) -> String {
    format!("{}.{} s", millis / 1000, millis % 1000 / 100)
}
