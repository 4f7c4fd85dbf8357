//! Scenarios: what happens to a cluster, and what is expected of it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use crate::settings::Duration;

/// What happens to a cluster, and what is expected of it.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Scenario {
    /// The scenario's name.
    pub name: String,
    /// What the scenario shows, in a sentence.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub about: String,
    /// Whether the scenario begins before the installation. Otherwise it begins when all pods are Ready.
    #[serde(default)]
    pub from_nothing: bool,
    /// What happens. Steps with the same time are done in this order.
    pub steps: Vec<ScenarioStep>,
    /// The expected state at the end.
    #[serde(default)]
    pub ends: Ends,
    /// The longest time without an acknowledged write that is allowed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub longest_outage: Option<Duration>,
    /// Whether a majority of the voters must be Ready at all times.
    #[serde(default)]
    pub keeps_quorum: bool,
}

/// One thing that happens in a scenario.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ScenarioStep {
    /// The time since the scenario began.
    pub at: Duration,
    /// What happens.
    #[doc(alias = "action")]
    pub what: Action,
    /// The names of pods, StatefulSets, nodes or zones, or `leader`, `follower` or `other`. Without a name, it happens to all pods.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub which: Vec<String>,
    /// How long it lasts. Without a time, it lasts until a `restore`.
    #[serde(default, rename = "for", skip_serializing_if = "Option::is_none")]
    pub time: Option<Duration>,
    /// The new number of pods, for `scale`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub replicas: Option<u32>,
}

/// What can happen in a scenario.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Action {
    /// A pod is deleted without a grace period.
    Kill,
    /// A pod is deleted with its grace period.
    Restart,
    /// rqlited crashes, and its container restarts in the same pod.
    Crash,
    /// rqlited is frozen: it answers nothing, but keeps its state.
    Freeze,
    /// A network partition: the pods only reach each other.
    CutOff,
    /// The nodes of the pods lose power: everything on them ends at once, and starts when the power is back.
    PowerCut,
    /// The volume is lost, together with its pod.
    LoseDisk,
    /// The nodes are drained: their pods are evicted as the disruption budget allows.
    Drain,
    /// Ends `freeze`, `cutOff`, `powerCut` and `drain`.
    Restore,
    /// The StatefulSet is scaled with `kubectl scale`.
    Scale,
    /// A rolling update replaces all pods.
    Upgrade,
    /// From now on, DNS finds the names of new pods only after this time.
    SlowDns,
    /// The clients stop writing.
    Quiet,
    /// An operator declares the data of this pod to be the truth (`membership.recovery`), and the pod restarts.
    Recover,
}

impl Action {
    /// All actions.
    pub const ALL: &[Self] = &[
        Self::Kill,
        Self::Restart,
        Self::Crash,
        Self::Freeze,
        Self::CutOff,
        Self::PowerCut,
        Self::LoseDisk,
        Self::Drain,
        Self::Restore,
        Self::Scale,
        Self::Upgrade,
        Self::SlowDns,
        Self::Quiet,
        Self::Recover,
    ];

    /// Returns the action's name in a scenario file.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Kill => "kill",
            Self::Restart => "restart",
            Self::Crash => "crash",
            Self::Freeze => "freeze",
            Self::CutOff => "cutOff",
            Self::PowerCut => "powerCut",
            Self::LoseDisk => "loseDisk",
            Self::Drain => "drain",
            Self::Restore => "restore",
            Self::Scale => "scale",
            Self::Upgrade => "upgrade",
            Self::SlowDns => "slowDns",
            Self::Quiet => "quiet",
            Self::Recover => "recover",
        }
    }

    /// Whether the action lasts for some time, which a step may set with `for`.
    pub const fn lasts(self) -> bool {
        matches!(self, Self::Freeze | Self::CutOff | Self::PowerCut | Self::Drain | Self::Quiet)
    }

    /// Whether a step may leave out the names of pods, and means all of them then.
    pub(crate) const fn can_be_general(self) -> bool {
        !matches!(self, Self::Kill | Self::Crash | Self::Freeze | Self::CutOff | Self::LoseDisk | Self::Recover)
    }

    /// Whether the action happens to single pods, and not to the whole cluster or its clients.
    pub(super) const fn concerns_pods(self) -> bool {
        !matches!(self, Self::Scale | Self::Upgrade | Self::SlowDns | Self::Quiet)
    }

    /// Whether processes or connections end without warning, so that writes may be in flight.
    pub(super) const fn is_abrupt(self) -> bool {
        matches!(self, Self::Kill | Self::Crash | Self::Freeze | Self::CutOff | Self::PowerCut | Self::LoseDisk)
    }
}

/// The expected state of the cluster at the end of a scenario. Lost rows and a split brain are never expected.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub enum Ends {
    /// There is a leader, and all pods are Ready members.
    #[default]
    Serving,
    /// There is no leader, but every row still exists: an operator has to decide.
    Waiting,
    /// Either of the two.
    Either,
}

/// Names for pods by their role when the scenario begins: the leader, the other voter with the highest ordinal, and the
/// remaining voter with the lowest one.
pub const PARTS: [&str; 3] = ["leader", "follower", "other"];

impl Scenario {
    /// Creates a scenario of an installed cluster, which is expected to serve at the end.
    pub fn new(name: impl Into<String>, about: impl Into<String>, steps: Vec<ScenarioStep>) -> Self {
        Self {
            name: name.into(),
            about: about.into(),
            from_nothing: false,
            steps,
            ends: Ends::Serving,
            longest_outage: None,
            keeps_quorum: false,
        }
    }

    /// Expects that a majority of the voters is Ready at all times.
    #[must_use]
    pub fn keeping_quorum(mut self) -> Self {
        self.keeps_quorum = true;
        self
    }

    /// Expects another state at the end.
    #[must_use]
    pub fn ending(mut self, ends: Ends) -> Self {
        self.ends = ends;
        self
    }

    /// Expects that writes never stop for longer than this.
    #[must_use]
    pub fn with_outage_at_most(mut self, seconds: u32) -> Self {
        self.longest_outage = Some(Duration::seconds(seconds));
        self
    }
}

impl ScenarioStep {
    /// Creates a step that happens to these pods, so many seconds after the beginning.
    pub fn new<S: Into<String>>(seconds: u32, what: Action, which: impl IntoIterator<Item = S>) -> Self {
        let which = which.into_iter().map(Into::into).collect();
        Self { at: Duration::seconds(seconds), what, which, time: None, replicas: None }
    }

    /// Creates a step that happens to all pods.
    pub fn to_all(seconds: u32, what: Action) -> Self {
        Self::new(seconds, what, [""; 0])
    }

    /// Sets how long the step lasts.
    #[must_use]
    pub fn lasting(mut self, seconds: u32) -> Self {
        self.time = Some(Duration::seconds(seconds));
        self
    }

    /// Creates a step that scales the voters' StatefulSet.
    pub fn scale(seconds: u32, replicas: u32) -> Self {
        Self { replicas: Some(replicas), ..Self::to_all(seconds, Action::Scale) }
    }
}
