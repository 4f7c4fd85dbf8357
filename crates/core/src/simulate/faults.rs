//! What the steps of a scenario do to a cluster.
//!
//! Some faults last until their time is over, or until a `restore`. If several of them do the same to a pod, it is over for the
//! pod when the last one ends.

use super::pod::{NEVER, Process};
use super::pods::Pods;
use super::recorder::EventKind;
use super::scenario::{Action, PARTS};
use super::steps::ResolvedStep;
use super::world::{ActiveFault, World};

/// How long a container takes to start after a power cut.
const POWER_ON: u64 = 2000;
/// A step that concerns more pods than this is recorded once for all of them.
const MAX_EVENTS_OF_STEP: u32 = 8;

impl World<'_> {
    /// The pods that have each of the [`PARTS`] now.
    pub(super) fn roles(&self) -> [Pods; PARTS.len()] {
        let Some(leader) = self.leader() else { return [Pods::NONE; PARTS.len()] };
        let one = |pod: Option<usize>| pod.map_or_default(Pods::one);
        let others = self.pods[leader].members().voters - Pods::one(leader);
        let follower = one(others.iter().last());
        [Pods::one(leader), follower, one((others - follower).iter().next())]
    }

    /// Does what a step says. `roles` are the pods that had each role when the scenario began.
    pub(super) fn perform(&mut self, step: &ResolvedStep, roles: &[Pods; PARTS.len()]) {
        let pods = step.targets(roles);
        self.note_step(step.action, pods);
        if step.action.is_abrupt() {
            self.interrupt_writes();
        }
        match step.action {
            Action::Kill => self.for_existing(pods, Self::remove_pod),
            Action::Restart => self.for_existing(pods, Self::delete_pod),
            Action::Crash => self.for_existing(pods, |world, pod| {
                if world.pods[pod].process != Process::None {
                    world.crash(pod);
                }
            }),
            Action::Freeze => self.for_existing(pods, |world, pod| world.pods[pod].frozen |= world.is_alive(pod)),
            Action::CutOff => {} // see `update_networks`
            Action::PowerCut => pods.iter().for_each(|pod| {
                self.pods[pod].powered = false;
                self.end_process(pod);
            }),
            Action::LoseDisk => pods.iter().for_each(|pod| self.lose_volume(pod)),
            Action::Drain => {
                self.evicting |= pods.iter().filter(|pod| self.pods[*pod].exists).collect();
                pods.iter().for_each(|pod| self.pods[pod].cordoned = true);
            }
            Action::Restore => self.restore(pods),
            Action::Scale => {
                if let Some((set, replicas)) = step.scale {
                    self.replicas[set] = replicas;
                }
            }
            Action::Upgrade => self.revisions.iter_mut().for_each(|revision| *revision += 1),
            Action::SlowDns => self.dns_cache = step.duration.unwrap_or_default(),
            Action::Quiet => self.quiet = true,
            Action::Recover => pods.iter().for_each(|pod| self.request_recovery(pod)),
        }
        if step.action.lasts() {
            self.begin_fault(step.action, pods, step.duration);
        }
    }

    /// Records a step: once for each pod, or once for all of them.
    fn note_step(&mut self, action: Action, pods: Pods) {
        let existing: Pods = pods.iter().filter(|pod| self.pods[*pod].exists).collect();
        let kind = EventKind::ScenarioStep(action);
        if !action.concerns_pods() || existing.is_empty() {
            self.recorder.note(self.now, pods.only(), kind);
        } else if pods.len() > MAX_EVENTS_OF_STEP {
            self.recorder.note(self.now, None, kind);
        } else {
            existing.iter().for_each(|pod| self.note(pod, kind));
        }
    }

    fn for_existing(&mut self, pods: Pods, action: impl Fn(&mut Self, usize)) {
        for pod in pods.iter() {
            if self.pods[pod].exists {
                action(self, pod);
            }
        }
    }

    /// The PVC is deleted together with its pod, unless the node of the pod has no power.
    fn lose_volume(&mut self, pod: usize) {
        if self.pods[pod].exists && self.pods[pod].powered {
            self.remove_pod(pod);
        } else {
            self.end_process(pod);
        }
        self.lose_disk(pod);
    }

    /// `membership.recovery` names this pod, which takes effect at its next start.
    fn request_recovery(&mut self, pod: usize) {
        let has_leader = |other: usize| self.runs_rqlited(other) && self.pods[other].leader.is_some();
        if (0..self.pods.len()).any(has_leader) || !self.pods[pod].disk.used {
            return self.note(pod, EventKind::RecoveryRefused);
        }
        self.pods[pod].disk.recovers = true;
        if self.pods[pod].exists {
            self.remove_pod(pod);
        }
    }
}

/// Faults that last.
impl World<'_> {
    /// Remembers when a fault ends; without a duration that is at the next `restore`.
    fn begin_fault(&mut self, action: Action, pods: Pods, duration: Option<u64>) {
        let until = duration.map_or(NEVER, |duration| self.now + duration);
        // Where nothing ran, nothing was frozen.
        let affected = |pod: &usize| action != Action::Freeze || self.pods[*pod].frozen;
        let pods = pods.iter().filter(affected).collect();
        let index = self.faults.partition_point(|other| other.until > until);
        self.faults.insert(index, ActiveFault { until, action, pods });
        if action == Action::CutOff {
            self.update_networks();
        }
    }

    /// The time of the next fault is over.
    pub(super) fn end_next_fault(&mut self) {
        let Some(ActiveFault { action, pods, .. }) = self.faults.pop() else { return };
        let recovered = pods - self.affected(action);
        if !recovered.is_empty() {
            self.recorder.note(self.now, recovered.only(), EventKind::StepEnded(action));
        }
        self.undo(action, recovered);
    }

    /// Ends every fault of these pods.
    fn restore(&mut self, pods: Pods) {
        for action in Action::ALL.iter().copied().filter(|action| action.lasts() && *action != Action::Quiet) {
            self.end_fault_of(action, pods);
            self.undo(action, pods);
        }
    }

    /// Brings pods back into the state before a fault.
    fn undo(&mut self, action: Action, pods: Pods) {
        match action {
            Action::Freeze => pods.iter().for_each(|pod| self.unfreeze(pod)),
            Action::CutOff => self.update_networks(),
            Action::PowerCut => pods.iter().for_each(|pod| self.power_on(pod)),
            Action::Drain => {
                self.not_evicted = self.not_evicted.or((self.evicting & pods).iter().next());
                self.evicting -= pods;
                pods.iter().for_each(|pod| self.pods[pod].cordoned = false);
            }
            Action::Quiet => self.quiet = !self.affected(action).is_empty(),
            _ => debug_assert!(!action.lasts()),
        }
    }

    fn unfreeze(&mut self, pod: usize) {
        if self.pods[pod].frozen && self.pods[pod].leader == Some(pod) {
            self.step_down(pod); // its lease is over
        }
        self.pods[pod].frozen = false;
    }

    fn power_on(&mut self, pod: usize) {
        let state = &mut self.pods[pod];
        if !state.powered {
            state.powered = true;
            state.in_dns = false;
            state.ready = false;
            state.crashes = 0;
            state.start_delay = POWER_ON;
        }
    }

    /// Divides the network. Two pods reach each other when they are on the same side of every cut, so a cut within another one
    /// separates more pods and connects none.
    fn update_networks(&mut self) {
        let cuts: Vec<Pods> =
            self.faults.iter().filter(|fault| fault.action == Action::CutOff).map(|fault| fault.pods).collect();
        let cut_off = self.affected(Action::CutOff);
        for pod in 0..self.pods.len() {
            let side = |cut: &Pods| if cut.contains(pod) { *cut } else { Pods::ALL - *cut };
            self.pods[pod].network = if cut_off.contains(pod) {
                cuts.iter().map(side).fold(Pods::ALL, |all, side| all & side)
            } else {
                Pods::NONE
            };
        }
    }
}
