//! The built-in scenarios, adapted to the size of the cluster.

use std::cmp::Reverse;

use super::scenario::{Action, Ends, Scenario, ScenarioStep};
use super::settings::{Place, Settings};
use super::simulator::Simulator;
use crate::quorum::{majority, tolerated_losses};

/// How many seconds writes may stop for a failover.
const ELECTION: u32 = 10;
/// How many seconds writes may stop when a leader hands over.
const HANDOVER: u32 = 5;

/// Returns the built-in scenarios that the cluster has enough pods for. The same are run on real clusters.
///
/// They expect a cluster that survives the loss of a voter. One with fewer than three voters fails some of them.
pub fn builtin(simulator: &Simulator) -> Vec<Scenario> {
    let layout = Layout::of(&simulator.settings);
    let groups = [layout.single_faults(), layout.scaling(), layout.restarts_of_all(), layout.lost_disks()];
    groups.into_iter().flatten().collect()
}

/// Returns the scenarios with a node that never returns, if the cluster has at least three voters.
///
/// Only a person can replace the pods of such a node, so the best verdict is [`Degraded`](super::Verdict::Degraded). That is why
/// [`builtin`] doesn't have them.
pub fn permanent_faults(simulator: &Simulator) -> Vec<Scenario> {
    let layout = Layout::of(&simulator.settings);
    let node = simulator.settings.nodes.iter().find(|node| node.pods.contains(&0));
    let Some(node) = node.filter(|_| layout.voters > 2) else { return Vec::new() };
    // After 90 s Kubernetes has noticed the node.
    let steps = vec![
        ScenarioStep::new(0, Action::PowerCut, [&node.name]),
        ScenarioStep::new(90, Action::Restart, [layout.pod(1)]),
    ];
    vec![Scenario::new("node-gone", "The node of pod 0 never returns. Then pod 1 is deleted.", steps)]
}

/// The size and placement of a cluster, which the scenarios are adapted to.
struct Layout<'a> {
    /// The name of the voters' StatefulSet.
    set: &'a str,
    replicas: u32,
    voters: u32,
    tolerated_losses: u32,
    /// A time in seconds after which the leader has removed an unreachable member.
    past_grace: u32,
    /// The node with the most voters.
    node: String,
    /// The zone with the most voters, if there are several zones.
    zone: Option<String>,
}

impl<'a> Layout<'a> {
    fn of(settings: &'a Settings) -> Self {
        let set = &settings.sets[0];
        let size = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
        let voters = |place: &&Place| place.pods.iter().filter(|pod| **pod < settings.voters).count();
        let fullest = |places: &[Place]| {
            let fullest = places.iter().min_by_key(|place| (Reverse(voters(place)), place.name.clone()));
            fullest.map(|place| place.name.clone())
        };
        let zones = settings.zones.iter().filter(|zone| voters(zone) > 0).count();
        Self {
            set: &set.name,
            replicas: size(set.replicas + settings.left_out),
            voters: size(settings.voters),
            tolerated_losses: tolerated_losses(size(settings.voters)),
            past_grace: settings.grace.map_or(90, |grace| size((grace / 1000) as usize)).saturating_add(60),
            node: fullest(&settings.nodes).unwrap_or_default(),
            zone: fullest(&settings.zones).filter(|_| zones > 1),
        }
    }

    fn pod(&self, ordinal: u32) -> String {
        format!("{}-{ordinal}", self.set)
    }

    fn single_faults(&self) -> Vec<Scenario> {
        let scenario =
            |name: &str, about: &str, step| Scenario::new(name, about, vec![step]).with_outage_at_most(ELECTION);
        let leader = |what| ScenarioStep::new(0, what, ["leader"]);
        let follower = |what| ScenarioStep::new(0, what, ["follower"]);
        let without_power = |place: &str| ScenarioStep::new(0, Action::PowerCut, [place]).lasting(self.past_grace);
        let initial = "The cluster is installed. Pod 0 creates it and is the first leader.";
        let mut list = vec![
            Scenario { from_nothing: true, ..Scenario::new("initial", initial, vec![]) },
            scenario(
                "leader-kill",
                if self.voters == 1 {
                    "The only voter is killed. Writes stop until it has started again."
                } else {
                    "The leader is killed. The failover to another pod takes seconds."
                },
                leader(Action::Kill),
            ),
            scenario(
                "leader-restart",
                "The leader is restarted. It hands over to a follower before it stops.",
                leader(Action::Restart),
            ),
            scenario(
                "down-long",
                "The leader's node has no power for longer than membership.grace.",
                leader(Action::PowerCut).lasting(self.past_grace),
            ),
            scenario(
                "cut-off",
                "The leader has no network for longer than membership.grace.",
                leader(Action::CutOff).lasting(self.past_grace),
            ),
            scenario(
                "node-lost",
                "The node with the most voters has no power for longer than membership.grace.",
                without_power(&self.node),
            ),
        ];
        if let Some(zone) = &self.zone {
            let about = "The zone with the most voters has no power for longer than membership.grace.";
            list.push(scenario("zone-lost", about, without_power(zone)));
        }
        if self.voters > 1 {
            list.push(scenario("follower-kill", "A follower is killed.", follower(Action::Kill)));
            let about = "A follower is frozen for longer than membership.grace.";
            list.push(scenario("frozen", about, follower(Action::Freeze).lasting(self.past_grace)));
        }
        if self.voters > 2 {
            let step = ScenarioStep::new(0, Action::PowerCut, ["leader", "follower"]).lasting(60);
            list.push(Scenario::new("two-down", "Two voters have no power for a minute.", vec![step]));
        }
        list
    }

    fn scaling(&self) -> Vec<Scenario> {
        let mut list: Vec<_> = [self.replicas + 2, self.replicas + 4]
            .map(|size| {
                let about = format!("The cluster is scaled to {size} pods. Those beyond maxVoters don't vote.");
                Scenario::new(format!("scale-out-{size}"), about, vec![ScenarioStep::scale(0, size)])
            })
            .into();
        if self.replicas > 3 {
            let size = self.replicas - self.tolerated_losses.clamp(1, 2);
            let about = format!(
                "The cluster is scaled to {size} pods and back. The leader removes the missing members, and they join again."
            );
            let steps = vec![ScenarioStep::scale(0, size), ScenarioStep::scale(self.past_grace + 60, self.replicas)];
            list.push(Scenario::new("scale-in", about, steps));
        }
        list
    }

    fn restarts_of_all(&self) -> Vec<Scenario> {
        let scale = vec![ScenarioStep::scale(0, 0), ScenarioStep::scale(60, self.replicas)];
        let power_cut = vec![ScenarioStep::to_all(0, Action::PowerCut).lasting(5)];
        let upgrade = vec![ScenarioStep::to_all(0, Action::Upgrade)];
        let drain = vec![ScenarioStep::new(0, Action::Drain, [self.set]).lasting(600)];
        let slow_dns =
            vec![ScenarioStep::to_all(0, Action::SlowDns).lasting(30), ScenarioStep::to_all(1, Action::Upgrade)];
        vec![
            Scenario::new("whole-restart", "The cluster is scaled to 0 pods and back.", scale),
            Scenario::new("power-cut", "All pods lose power, and get it back at the same time.", power_cut),
            Scenario::new("rolling-restart", "All pods are replaced, one after the other.", upgrade)
                .with_outage_at_most(HANDOVER)
                .keeping_quorum(),
            Scenario::new("drain", "All nodes are drained. The disruption budget keeps a quorum.", drain)
                .with_outage_at_most(HANDOVER)
                .keeping_quorum(),
            Scenario::new("slow-dns", "All pods are replaced while DNS finds new names only after 30 s.", slow_dns),
        ]
    }

    fn lost_disks(&self) -> Vec<Scenario> {
        let lose_first = |seconds| ScenarioStep::new(seconds, Action::LoseDisk, [self.pod(0)]);
        let cold = vec![ScenarioStep::scale(0, 0), lose_first(60), ScenarioStep::scale(60, self.replicas)];
        let mut list = vec![
            Scenario::new("disk-lost", "Pod 0 loses its disk while the others run.", vec![lose_first(0)])
                .with_outage_at_most(ELECTION),
            Scenario::new("disk-lost-cold", "Pod 0 loses its disk while no pod runs.", cold),
        ];
        if self.voters > 2 {
            for (name, empty) in [("lagging-and-empty", "other"), ("lagging-and-empty-leader", "leader")] {
                let steps = vec![
                    ScenarioStep::new(0, Action::Freeze, ["follower"]).lasting(4),
                    ScenarioStep::to_all(4, Action::PowerCut).lasting(5),
                    ScenarioStep::new(5, Action::LoseDisk, [empty]),
                ];
                let about = "A follower lags behind, the power fails, and a pod with the latest rows loses its disk.";
                list.push(Scenario::new(name, about, steps));
            }
        }
        if self.voters > 1 {
            let disks = majority(self.voters).min(self.voters - 1);
            // Clients don't write meanwhile, because rows that only the lost disks have can't survive.
            let steps = vec![
                ScenarioStep::to_all(0, Action::Quiet).lasting(30),
                ScenarioStep::to_all(5, Action::PowerCut).lasting(10),
                ScenarioStep::new(6, Action::LoseDisk, (0..disks).map(|ordinal| self.pod(ordinal))),
            ];
            let recover = ScenarioStep::new(120, Action::Recover, [self.pod(self.voters - 1)]);
            let recovery = steps.iter().cloned().chain([recover]).collect();
            let about = "Too many voters lose their disks for a quorum. An operator has to decide.";
            list.push(Scenario::new("majority-lost", about, steps).ending(Ends::Waiting));
            let about =
                "Too many voters lose their disks for a quorum. An operator names a survivor (membership.recovery).";
            list.push(Scenario::new("recovery", about, recovery));
        }
        list
    }
}
