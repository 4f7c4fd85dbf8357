//! Pods on their nodes, as the kubelet runs them: containers, probes, deletion.

use super::pod::{Disk, NEVER, Process, Timer};
use super::pods::Pods;
use super::recorder::EventKind;
use super::scenario::Action;
use super::world::World;

/// How long a container takes to stop or to restart, and the random part of a stop: of two pods that are deleted together,
/// either may be gone first.
const STOP: u64 = 1000;
const STOP_JITTER: u64 = 500;
/// How long a new name takes to appear in DNS.
const DNS: u64 = 300;
/// How long Kubernetes waits for a silent node before its pods count as not Ready.
const NODE_LOST: u64 = 40_000;
/// How long pods tolerate a node that is not Ready: the default `tolerationSeconds`.
const TOLERATION: u64 = 300_000;
/// The first delay of `CrashLoopBackOff`, which doubles with each crash, and the longest one.
const BACK_OFF: u64 = 10_000;
const MAX_BACK_OFF: u64 = 300_000;
/// For how long `alive.sh` gives a node time to join.
const JOINING: u64 = 60_000;
/// How long a node that removes itself waits for a leader.
const LEAVE_TIMEOUT: u64 = 10_000;
/// How long a controller takes to notice a change.
pub(super) const CONTROLLER_DELAY: u64 = 200;

impl World<'_> {
    /// Updates the timers of a pod's container, probes and DNS name.
    pub(super) fn settle_container(&mut self, pod: usize) {
        let set = &self.settings.sets[self.settings.pods[pod].set];
        let state = &self.pods[pod];
        let (terminating, frozen, powered) = (state.terminating, state.frozen, state.powered);
        let (in_dns, ready, joining, start_delay) = (state.in_dns, state.ready, state.joining, state.start_delay);
        let runs = state.process != Process::None;
        self.run_timer(pod, Timer::Start, !runs && powered && !terminating, start_delay);
        // A frozen process ignores the request to stop, so it is killed when its grace period is over.
        let stop = if frozen { set.stop_grace } else { STOP };
        self.run_random_timer(pod, Timer::Stop, terminating && powered, stop, STOP_JITTER);
        self.run_random_timer(pod, Timer::Dns, runs && !in_dns, DNS, self.dns_cache);
        let passes = self.answers(pod) && self.passes_readiness_probe(pod);
        self.run_timer(pod, Timer::Ready, passes && !ready && !terminating, set.ready_period);
        let delay = if powered { set.unready_after } else { NODE_LOST };
        self.run_timer(pod, Timer::Unready, !passes && ready, delay);
        let fails = runs && powered && !terminating && !self.passes_liveness_probe(pod);
        let delay = set.restart_after.unwrap_or_default() + if joining { JOINING } else { 0 } + stop;
        self.run_timer(pod, Timer::Restart, fails && set.restart_after.is_some(), delay);
        let is_gone = self.on_gone_nodes.contains(pod) && !self.pods[pod].stuck_terminating;
        self.run_timer(pod, Timer::Evict, is_gone, NODE_LOST + TOLERATION);
    }

    pub(super) fn evict_from_gone_node(&mut self, pod: usize) {
        self.pods[pod].stuck_terminating = true;
        self.note(pod, EventKind::StuckTerminating);
    }

    pub(super) fn set_ready(&mut self, pod: usize, ready: bool) {
        self.pods[pod].ready = ready;
        self.pods[pod].ready_since = self.now;
        self.note(pod, if ready { EventKind::Ready } else { EventKind::Unready });
        // A rolling update continues when the pod has been Ready for minReadySeconds.
        let set = self.settings.pods[pod].set;
        let min_ready = self.settings.sets[set].min_ready;
        self.controller_timers[set] = if ready { self.now + min_ready + CONTROLLER_DELAY } else { NEVER };
    }

    /// Kubernetes restarts a container whose liveness probe has failed.
    pub(super) fn restart_container(&mut self, pod: usize) {
        self.note(pod, EventKind::RestartedByProbe);
        self.stop_rqlited(pod);
        self.crash(pod);
    }

    /// The container exits, and Kubernetes restarts it after a back-off that grows with each crash.
    pub(super) fn crash(&mut self, pod: usize) {
        self.end_process(pod);
        let state = &mut self.pods[pod];
        let doublings = state.crashes.saturating_sub(1).min(5);
        state.start_delay = if state.crashes == 0 { STOP } else { (BACK_OFF << doublings).min(MAX_BACK_OFF) };
        state.crashes += 1;
    }

    /// Whatever runs in the pod ends without warning.
    pub(super) fn end_process(&mut self, pod: usize) {
        if self.pods[pod].frozen {
            // The next process isn't frozen.
            self.end_fault_of(Action::Freeze, Pods::one(pod));
        }
        let state = &mut self.pods[pod];
        state.process = Process::None;
        state.joining = false;
        state.frozen = false;
        state.leader = None;
        state.synced = false;
        state.ready &= !state.powered;
    }

    /// What rqlited does when it is asked to stop.
    fn stop_rqlited(&mut self, pod: usize) {
        if !self.runs_rqlited(pod) {
            return;
        }
        if self.behaviour.leaves_when_stopped {
            self.leave_cluster(pod);
        }
        if self.settings.steps_down {
            self.hand_over(pod);
        }
    }

    fn leave_cluster(&mut self, pod: usize) {
        if let Some(leader) = self.pods[pod].leader.filter(|leader| self.leads(*leader)) {
            let members = self.pods[leader].members().without(pod);
            if !members.is_empty() && self.change_members(leader, members) {
                self.note(pod, EventKind::Left);
            }
        }
    }

    /// Asks a pod to stop.
    pub(super) fn delete_pod(&mut self, pod: usize) {
        if self.pods[pod].exists && !self.pods[pod].terminating {
            self.pods[pod].terminating = true;
            self.pods[pod].terminating_since = self.now;
            self.note(pod, EventKind::Deleted);
        }
    }

    /// The container of a deleted pod stops.
    pub(super) fn stop_pod(&mut self, pod: usize) {
        let leaves = self.behaviour.leaves_when_stopped && self.runs_rqlited(pod);
        let has_time = self.now < self.pods[pod].terminating_since + LEAVE_TIMEOUT;
        if leaves && has_time && self.pods[pod].leader.is_none() {
            // It waits for a leader that can remove it.
            return self.run_timer(pod, Timer::Stop, true, STOP);
        }
        self.stop_rqlited(pod);
        self.remove_pod(pod);
    }

    /// Removes a pod at once, with all that runs in it.
    pub(super) fn remove_pod(&mut self, pod: usize) {
        self.end_process(pod);
        let id = &self.settings.pods[pod];
        let set = &self.settings.sets[id.set];
        let state = &mut self.pods[pod];
        state.exists = false;
        state.terminating = false;
        state.stuck_terminating = false;
        state.ready = false;
        state.in_dns = false;
        // These timers are about the member, which the cluster still has.
        let kept = [Timer::Election, Timer::LeaseEnd, Timer::CatchUp, Timer::Reap, Timer::Prune];
        for timer in Timer::ALL.into_iter().filter(|timer| !kept.contains(timer)) {
            self.stop_timer(pod, timer);
        }
        let scaled_in = id.ordinal >= self.replicas[id.set];
        if set.ephemeral || set.deletes_disks && scaled_in {
            self.lose_disk(pod);
        }
    }

    pub(super) fn lose_disk(&mut self, pod: usize) {
        if self.pods[pod].disk.used {
            self.note(pod, EventKind::DiskLost);
        }
        self.pods[pod].disk = Disk::default();
    }
}
