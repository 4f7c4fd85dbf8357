//! Simulates failures and operations on a resolved topology.
//!
//! In: a [`Topology`](crate::topology::Topology) and a [`Scenario`]. Out: a [`Trace`] with a [`Verdict`]. The same input gives the same output: there is
//! no clock, and all random numbers come from a seed. docs/simulator.md says what is modelled, and how it compares with real
//! clusters.
//!
//! # Example
//!
//! ```
//! # use rqchart_core::release::{ChartInfo, KubeVersion, Release};
//! # use rqchart_core::{topology::Topology, settings::Values};
//! use rqchart_core::simulate::{Action, Scenario, ScenarioStep, Verdict, play};
//! # let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
//! # let release = Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).unwrap();
//! # let topology = Topology::from_values(Values::default(), &release);
//! let steps = vec![ScenarioStep::new(0, Action::LoseDisk, ["rqdb-0"]), ScenarioStep::new(60, Action::Kill, ["rqdb-1"])];
//! let trace = play(&topology, &Scenario::new("two-faults", "", steps), 1);
//! assert_eq!((trace.verdict, trace.lost), (Verdict::Held, 0));
//! ```

// A simulation is a `World` that `run` changes, one event after the other. The rules are in `raft` (elections, members),
// `start` (how a pod joins), `kubelet` (containers), `kubernetes` (controllers) and `faults` (the scenario's steps).
mod behaviour;
mod builtin;
mod check;
mod faults;
mod kubelet;
mod kubernetes;
mod lint;
mod log;
mod pod;
mod pods;
mod probes;
mod raft;
mod random;
mod recorder;
mod report;
mod run;
mod scenario;
mod score;
mod search;
mod settings;
mod simulator;
mod start;
mod steps;
mod svg;
mod timeline;
mod trace;
mod verdict;
mod world;
mod writes;

pub use builtin::builtin;
pub use check::check;
pub use scenario::{Action, Ends, Scenario, ScenarioStep};
pub use search::{FailedCombination, Search};
pub use simulator::{Simulator, play};
pub use trace::{Event, PodState, State, Trace, Verdict};

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::behaviour::{Behaviour, EmptyDisks, Founding, Readiness};
    pub use super::builtin::permanent_faults;
    pub use super::check::{MAX_STEPS, read};
    pub use super::lint::single_faults;
    pub use super::scenario::PARTS;
    pub use super::score::{Score, Until};
    pub use super::settings::MAX_PODS;
    pub use super::trace::seconds;
}
