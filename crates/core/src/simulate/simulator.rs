//! The entry: plays scenarios on a cluster.

use serde::{Deserialize, Serialize};

use super::behaviour::Behaviour;
use super::scenario::Scenario;
use super::settings::Settings;
use super::steps;
use super::trace::{Trace, Verdict};
use super::verdict::Expected;
use super::world::World;
use crate::topology::Topology;

/// Plays a scenario on a cluster. For several scenarios, create a [`Simulator`] once.
pub fn play(topology: &Topology, scenario: &Scenario, seed: u64) -> Trace {
    Simulator::of(topology).play(scenario, seed)
}

/// Plays scenarios on a cluster.
///
/// It can be stored as JSON for programs that have no topology. Only the same version can read it again.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Simulator {
    pub(super) settings: Settings,
    /// What scripts and probes do after the installation.
    behaviour: Behaviour,
}

impl Simulator {
    /// Creates a simulator for a topology.
    pub fn of(topology: &Topology) -> Self {
        Self::behaving(topology, Behaviour::of(topology))
    }

    /// Plays a scenario and returns only the verdict, which is faster than [`Simulator::play`].
    pub fn verdict(&self, scenario: &Scenario, seed: u64) -> Verdict {
        self.verdict_from(self.start(scenario, seed), scenario)
    }

    /// Returns the verdict of a scenario that starts in this state.
    pub(super) fn verdict_from(&self, mut world: World<'_>, scenario: &Scenario) -> Verdict {
        world.run(&steps::resolve(scenario, &self.settings));
        world.judge(Expected::of(scenario)).verdict
    }

    /// Plays a scenario and returns everything that happened.
    pub fn play(&self, scenario: &Scenario, seed: u64) -> Trace {
        let mut world = self.start(scenario, seed);
        world.recorder.keeps_all = true;
        let complete = world.run(&steps::resolve(scenario, &self.settings));
        world.into_trace(&scenario.name, seed, Expected::of(scenario), complete)
    }

    /// The cluster at the beginning of a scenario.
    fn start(&self, scenario: &Scenario, seed: u64) -> World<'_> {
        if scenario.from_nothing {
            let mut world = World::new(&self.settings, seed);
            world.behaviour = self.behaviour;
            world
        } else {
            self.installed(seed)
        }
    }

    /// The cluster after its installation, when all pods are Ready.
    pub(super) fn installed(&self, seed: u64) -> World<'_> {
        let mut world = World::new(&self.settings, seed);
        world.run(&[]);
        world.behaviour = self.behaviour;
        world.reset_clock();
        world.recorder.clear();
        world
    }

    /// Creates a simulator whose scripts and probes behave differently after the installation.
    #[doc(hidden)]
    pub fn behaving(topology: &Topology, behaviour: Behaviour) -> Self {
        Self { settings: Settings::of(topology), behaviour }
    }
}

impl Expected {
    fn of(scenario: &Scenario) -> Self {
        Self {
            ends: scenario.ends,
            keeps_quorum: scenario.keeps_quorum,
            longest_outage: scenario.longest_outage.as_ref().map(crate::settings::Duration::as_millis),
        }
    }
}
