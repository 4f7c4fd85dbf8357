//! Operations that can be run on a cluster and in the simulator.

use std::collections::BTreeSet;
use std::thread::sleep;
use std::time::{Duration, Instant};

use rqchart_core::simulate::{Action, Ends, Scenario, ScenarioStep};

use crate::drill::cluster::{Cluster, Delete, Eviction, Outcome};
use crate::drill::manifests::MAX_VOTERS;
use crate::drill::stage::Stage;

/// The seconds between two operations in a scenario. The simulated cluster is at rest by then.
const INTERVAL: u32 = 1000;
/// How many seconds a drain lasts at most in a scenario.
const DRAIN_SECONDS: u32 = 900;
/// When a drain gives up: after this time without an eviction, or later with slow DNS. The cluster was at rest before, so a budget that
/// refuses for so long refuses forever.
const DRAIN_LIMIT: Duration = Duration::from_secs(30);

/// An operation. Numbers are ordinals, unless the description says otherwise.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Act {
    /// A pod is deleted without grace.
    Kill(u32),
    /// A pod is deleted with grace.
    Restart(u32),
    /// A pod loses its disk.
    LoseDisk(u32),
    /// A pod is frozen for four seconds.
    Freeze(u32),
    /// A pod's node goes away.
    Down(u32),
    /// The node comes back.
    Up(u32),
    /// A pod loses its network.
    Cut(u32),
    /// The pod gets its network back.
    Mend(u32),
    /// A pod is evicted, as soon as the budget allows.
    Drain(u32),
    /// All pods are evicted.
    DrainAll,
    /// The power of all pods fails for two seconds.
    PowerCut,
    /// `kubectl scale` to this number of pods.
    Scale(u32),
    /// `kubectl rollout restart`.
    Upgrade,
    /// The power fails, and this number of pods, from pod 0 on, lose their disks.
    Lost(u32),
    /// A reader is frozen for four seconds.
    FreezeReader(u32),
}

impl Act {
    /// Returns the pod that must exist for this operation.
    fn required_pod(self) -> Option<u32> {
        match self {
            Self::Kill(pod) | Self::Restart(pod) | Self::Freeze(pod) | Self::Cut(pod) | Self::Mend(pod) => Some(pod),
            _ => None,
        }
    }
}

/// The pods that are not reachable.
#[derive(Debug, Default)]
pub struct Away {
    /// Pods whose node is away.
    pub down: BTreeSet<u32>,
    /// Pods without a network. They can't be asked whether they lead.
    pub cut: BTreeSet<u32>,
}

impl Away {
    /// Returns the unreachable pods after these operations.
    pub fn after(acts: &[Act]) -> Self {
        let mut away = Self::default();
        for act in acts {
            match *act {
                Act::Down(ordinal) => away.down.insert(ordinal),
                Act::Up(ordinal) => away.down.remove(&ordinal),
                Act::Cut(ordinal) => away.cut.insert(ordinal),
                Act::Mend(ordinal) => away.cut.remove(&ordinal),
                _ => false,
            };
        }
        away
    }
}

/// Returns the operations as a scenario for the simulator.
pub fn scenario(acts: &[Act], dns_cache: Duration) -> Scenario {
    let pod = |ordinal: u32| [format!("rqdb-{ordinal}")];
    let step = |(index, act): (u32, &Act)| {
        let at = index * if matches!(acts[0], Act::Lost(_)) { 20 } else { INTERVAL };
        match *act {
            Act::Kill(ordinal) => ScenarioStep::new(at, Action::Kill, pod(ordinal)),
            Act::Restart(ordinal) => ScenarioStep::new(at, Action::Restart, pod(ordinal)),
            Act::LoseDisk(ordinal) => ScenarioStep::new(at, Action::LoseDisk, pod(ordinal)),
            Act::Freeze(ordinal) => ScenarioStep::new(at, Action::Freeze, pod(ordinal)).lasting(4),
            Act::Down(ordinal) => ScenarioStep::new(at, Action::PowerCut, pod(ordinal)),
            Act::Cut(ordinal) => ScenarioStep::new(at, Action::CutOff, pod(ordinal)),
            Act::Up(ordinal) | Act::Mend(ordinal) => ScenarioStep::new(at, Action::Restore, pod(ordinal)),
            Act::Drain(ordinal) => ScenarioStep::new(at, Action::Drain, pod(ordinal)).lasting(DRAIN_SECONDS),
            Act::DrainAll => ScenarioStep::to_all(at, Action::Drain).lasting(DRAIN_SECONDS),
            Act::PowerCut => ScenarioStep::to_all(at, Action::PowerCut).lasting(2),
            Act::Scale(replicas) => ScenarioStep::scale(at, replicas),
            Act::Upgrade => ScenarioStep::to_all(at, Action::Upgrade),
            Act::Lost(_) => ScenarioStep::to_all(at, Action::PowerCut).lasting(3),
            Act::FreezeReader(ordinal) => {
                ScenarioStep::new(at, Action::Freeze, [format!("rqdb-readers-{ordinal}")]).lasting(4)
            }
        }
    };
    let lost = (0..).zip(acts).filter_map(|(index, act)| match *act {
        Act::Lost(count) => Some(ScenarioStep::new(
            index * INTERVAL + 1,
            Action::LoseDisk,
            (0..count).map(|ordinal| format!("rqdb-{ordinal}")),
        )),
        // In a cluster of processes, a pod and its name disappear with the node.
        Act::Down(ordinal) => Some(ScenarioStep::new(index * INTERVAL, Action::Kill, pod(ordinal))),
        _ => None,
    });
    let seconds = u32::try_from(dns_cache.as_secs()).unwrap_or(u32::MAX);
    let dns = (seconds > 0).then(|| ScenarioStep::to_all(0, Action::SlowDns).lasting(seconds));
    let steps = dns.into_iter().chain((0..).zip(acts).map(step)).chain(lost).collect();
    Scenario::new("differential", "", steps).ending(Ends::Either)
}

/// Runs an operation on the cluster.
///
/// # Errors
/// When the cluster refuses it.
pub fn perform(stage: &Stage, act: Act) -> Outcome {
    let cluster = &stage.cluster;
    // With `OrderedReady`, the pod may be missing because an earlier one is not Ready. Then nothing happens, as in the simulator.
    if act.required_pod().is_some_and(|ordinal| cluster.pods().iter().all(|pod| pod.ordinal != ordinal)) {
        return Ok(());
    }
    match act {
        Act::Kill(ordinal) => cluster.delete_pod(ordinal, Delete::Now),
        Act::Restart(ordinal) => cluster.delete_pod(ordinal, Delete::Gracefully),
        Act::LoseDisk(ordinal) => cluster.lose_disk(ordinal),
        Act::Freeze(ordinal) => freeze(&**cluster, ordinal),
        Act::Down(ordinal) => cluster.set_node_down(ordinal, true),
        Act::Up(ordinal) => cluster.set_node_down(ordinal, false),
        Act::Cut(ordinal) => cluster.cut_off(ordinal, true),
        Act::Mend(ordinal) => cluster.cut_off(ordinal, false),
        Act::Drain(ordinal) => {
            drain(stage, vec![ordinal]);
            Ok(())
        }
        Act::DrainAll => {
            drain(stage, cluster.pods().iter().map(|pod| pod.ordinal).collect());
            Ok(())
        }
        Act::PowerCut => {
            cluster.power_off()?;
            sleep(Duration::from_secs(2));
            cluster.power_on()
        }
        Act::Scale(replicas) => cluster.scale(replicas),
        Act::Upgrade => cluster.rolling_restart(),
        Act::Lost(count) => {
            cluster.power_off()?;
            (0..count).try_for_each(|ordinal| cluster.lose_disk(ordinal))?;
            cluster.power_on()
        }
        Act::FreezeReader(ordinal) => freeze(&*stage.readers, ordinal),
    }
}

fn freeze(cluster: &dyn Cluster, ordinal: u32) -> Outcome {
    cluster.freeze(ordinal, true)?;
    sleep(Duration::from_secs(4));
    cluster.freeze(ordinal, false)
}

/// Evicts these pods, each as soon as the budget allows it.
fn drain(stage: &Stage, mut remaining: Vec<u32>) {
    let mut since = Instant::now();
    while !remaining.is_empty() && since.elapsed() < DRAIN_LIMIT + 3 * stage.dns_cache {
        let before = remaining.len();
        remaining.retain(|ordinal| matches!(stage.cluster.evict(*ordinal), Ok(Eviction::Refused)));
        if remaining.len() < before {
            since = Instant::now();
        }
        sleep(Duration::from_millis(250));
    }
}

/// A pseudo-random number generator (`SplitMix64`).
#[derive(Debug)]
pub struct Random(pub u64);

impl Random {
    /// Returns a number below `end`.
    ///
    /// # Panics
    /// When `end` is 0.
    pub fn below(&mut self, end: u32) -> u32 {
        self.0 = self.0.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mixed = (self.0 ^ (self.0 >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        let mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        u32::try_from((mixed ^ (mixed >> 31)) % u64::from(end)).expect("it is below `end`")
    }

    /// Returns one of some items.
    pub fn choose<'a, T>(&mut self, items: &'a [T]) -> &'a T {
        &items[self.below(u32::try_from(items.len()).unwrap_or(u32::MAX)) as usize]
    }

    /// Returns three to five random operations. `extra` adds drains and cut networks between them.
    pub fn acts(&mut self, replicas: u32, extra: &mut Self) -> Vec<Act> {
        let (mut size, mut down, mut acts) = (replicas, None, Vec::new());
        for _ in 0..3 + self.below(3) {
            let pod = self.below(size);
            let is_up = down != Some(pod);
            let act = match self.below(10) {
                0 if is_up => Act::Kill(pod),
                1 if is_up => Act::Restart(pod),
                2 | 3 if is_up => Act::LoseDisk(pod),
                4 if is_up => Act::Freeze(pod),
                5 if down.is_none() && size > 2 => {
                    down = Some(pod);
                    Act::Down(pod)
                }
                // While a node is away, the only operation is its return.
                _ if down.is_some() => Act::Up(down.take().unwrap_or_default()),
                6 => Act::PowerCut,
                7 | 8 => {
                    let out = size < MAX_VOTERS + 2 && self.below(2) == 0;
                    size = if out || size < 4 { size + 1 } else { size - 1 };
                    Act::Scale(size)
                }
                _ => Act::Upgrade,
            };
            acts.push(act);
            if down.is_none() && extra.below(4) == 0 {
                acts.extend(extra.drain_or_cut(size));
            }
        }
        acts
    }

    fn drain_or_cut(&mut self, size: u32) -> Vec<Act> {
        let pod = self.below(size);
        match self.below(4) {
            0 => vec![Act::Drain(pod)],
            1 => vec![Act::DrainAll],
            2 => vec![Act::Cut(pod), Act::Mend(pod)],
            // Something happens to another pod while the network is cut.
            _ => {
                let other = (pod + 1) % size;
                let act = [Act::Kill, Act::Restart, Act::LoseDisk, Act::Drain][self.below(4) as usize](other);
                vec![Act::Cut(pod), act, Act::Mend(pod)].into_iter().filter(|_| other != pod).collect()
            }
        }
    }
}
