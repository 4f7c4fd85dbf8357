//! The state of a simulated cluster, and what can be read from it directly.
//!
//! Nothing is polled, and there are no heartbeats. Everything that takes time is a [`Timer`] with a condition: a voter that
//! has had no leader for a second campaigns, a container whose probe has failed for 30 s restarts. After each event all
//! conditions are evaluated again. A timer starts when its condition becomes true, and stops when it becomes false. So the
//! cost of a run depends on how much happens in it, not on how long it lasts.

use super::behaviour::Behaviour;
use super::log::Entries;
use super::pod::{NEVER, Pod, Process, Timer};
use super::pods::Pods;
use super::random::Random;
use super::recorder::{EventKind, Recorder};
use super::scenario::Action;
use super::settings::Settings;

/// A simulated cluster. Times are in milliseconds since the scenario began.
#[derive(Debug, Clone)]
pub(super) struct World<'s> {
    pub(super) settings: &'s Settings,
    /// What scripts and probes do.
    pub(super) behaviour: Behaviour,
    pub(super) now: u64,
    pub(super) random: Random,
    pub(super) pods: Vec<Pod>,
    /// `spec.replicas` of each StatefulSet.
    pub(super) replicas: Vec<usize>,
    /// The current revision of each StatefulSet's pod template.
    pub(super) revisions: Vec<u32>,
    /// When the controller of each StatefulSet acts next.
    pub(super) controller_timers: Vec<u64>,
    /// For how long a DNS server may remember that a name doesn't exist.
    pub(super) dns_cache: u64,
    /// The pods that a drain has still to evict.
    pub(super) evicting: Pods,
    pub(super) eviction_timer: u64,
    /// A pod that a drain could not evict before it ended.
    pub(super) not_evicted: Option<usize>,
    /// The faults that haven't ended, in descending order of their ends.
    pub(super) faults: Vec<ActiveFault>,
    /// The pods whose nodes have lost their power for good.
    pub(super) on_gone_nodes: Pods,
    /// Whether clients have stopped writing.
    pub(super) quiet: bool,
    /// The rows whose writes were acknowledged.
    pub(super) acknowledged: Vec<Entries>,
    /// How many clusters were created.
    pub(super) clusters: u8,
    pub(super) recorder: Recorder,
}

/// A fault that hasn't ended, and the pods that it still affects.
#[derive(Debug, Clone, Copy)]
pub(super) struct ActiveFault {
    /// When it ends, or [`NEVER`].
    pub(super) until: u64,
    pub(super) action: Action,
    pub(super) pods: Pods,
}

impl<'s> World<'s> {
    /// A cluster before its installation.
    pub(super) fn new(settings: &'s Settings, seed: u64) -> Self {
        let sets = settings.sets.len();
        Self {
            settings,
            behaviour: settings.behaviour,
            now: 0,
            random: Random::new(seed),
            pods: vec![Pod::absent(); settings.pods.len()],
            replicas: settings.sets.iter().map(|set| set.replicas).collect(),
            revisions: vec![0; sets],
            controller_timers: vec![NEVER; sets],
            dns_cache: 0,
            evicting: Pods::NONE,
            eviction_timer: NEVER,
            not_evicted: None,
            faults: Vec::new(),
            on_gone_nodes: Pods::NONE,
            quiet: false,
            acknowledged: Vec::new(),
            clusters: 0,
            recorder: Recorder::default(),
        }
    }

    /// Sets the clock back to 0.
    pub(super) fn reset_clock(&mut self) {
        let passed = self.now;
        let shift = |time: &mut u64| {
            if *time != NEVER {
                *time = time.saturating_sub(passed);
            }
        };
        for pod in &mut self.pods {
            pod.timers.iter_mut().for_each(shift);
            pod.ready_since = 0;
            pod.process_started = 0;
            pod.leaderless_since = 0;
            pod.crashes = 0;
        }
        self.controller_timers.iter_mut().for_each(shift);
        shift(&mut self.eviction_timer);
        self.now = 0;
    }

    pub(super) fn name(&self, pod: usize) -> String {
        self.settings.pods[pod].name.clone()
    }

    /// Records something that happens to a pod now.
    pub(super) fn note(&mut self, pod: usize, kind: EventKind) {
        self.recorder.note(self.now, Some(pod), kind);
    }
}

/// Timers.
impl World<'_> {
    /// Starts a timer when its condition has become true, and stops it when the condition is false.
    pub(super) fn run_timer(&mut self, pod: usize, timer: Timer, condition: bool, delay: u64) {
        let end = &mut self.pods[pod].timers[timer as usize];
        if !condition {
            *end = NEVER;
        } else if *end == NEVER {
            *end = self.now + delay;
        }
    }

    /// Does the same as [`World::run_timer`], with a random delay of up to `jitter` on top.
    pub(super) fn run_random_timer(&mut self, pod: usize, timer: Timer, condition: bool, delay: u64, jitter: u64) {
        let starts = condition && !self.timer_runs(pod, timer);
        let extra = if starts { self.random.below(jitter + 1) } else { 0 };
        self.run_timer(pod, timer, condition, delay + extra);
    }

    pub(super) fn timer_runs(&self, pod: usize, timer: Timer) -> bool {
        self.pods[pod].timers[timer as usize] != NEVER
    }

    pub(super) fn stop_timer(&mut self, pod: usize, timer: Timer) {
        self.pods[pod].timers[timer as usize] = NEVER;
    }

    /// When the next timer ends.
    pub(super) fn next_timer(&self) -> u64 {
        let of_pods = self.pods.iter().flat_map(|pod| pod.timers).min().unwrap_or(NEVER);
        let of_controllers = self.controller_timers.iter().copied().min().unwrap_or(NEVER);
        of_pods.min(of_controllers).min(self.eviction_timer)
    }
}

/// Who runs, and who reaches whom.
impl World<'_> {
    /// Whether a process runs in the pod and isn't frozen.
    pub(super) fn is_alive(&self, pod: usize) -> bool {
        let pod = &self.pods[pod];
        pod.process != Process::None && pod.powered && !pod.frozen
    }

    /// Whether rqlited runs in the pod, with its Raft port open.
    pub(super) fn runs_rqlited(&self, pod: usize) -> bool {
        self.is_alive(pod) && self.pods[pod].start_mode().is_some()
    }

    /// Whether the pod answers HTTP requests. rqlited does, and the placeholder that the start script runs while the disk is
    /// empty. While the script decides about a disk with data, nothing answers.
    pub(super) fn answers(&self, pod: usize) -> bool {
        self.is_alive(pod) && (self.pods[pod].start_mode().is_some() || !self.pods[pod].disk.used)
    }

    /// Whether a pod that is alive gets answers from another one, or from itself.
    pub(super) fn reaches(&self, from: usize, to: usize) -> bool {
        let other = &self.pods[to];
        self.answers(to) && (from == to || other.in_dns && other.network == self.pods[from].network)
    }

    /// Whether the pod takes itself for the leader.
    pub(super) fn leads(&self, pod: usize) -> bool {
        self.pods[pod].leader == Some(pod) && self.runs_rqlited(pod)
    }
}

/// Faults that last.
impl World<'_> {
    /// The pods that a fault still affects.
    pub(super) fn affected(&self, action: Action) -> Pods {
        let same = self.faults.iter().filter(|fault| fault.action == action);
        same.fold(Pods::NONE, |all, fault| all | fault.pods)
    }

    /// Ends a fault for these pods before its time.
    pub(super) fn end_fault_of(&mut self, action: Action, pods: Pods) {
        for fault in self.faults.iter_mut().filter(|fault| fault.action == action) {
            fault.pods -= pods;
        }
    }
}
