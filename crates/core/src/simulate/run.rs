//! The loop that runs a simulation, one event after the other.

use super::pod::{NEVER, Timer};
use super::pods::Pods;
use super::recorder::{EventKind, Snapshot};
use super::scenario::Action;
use super::steps::ResolvedStep;
use super::world::World;

/// How many events a run has at most. Pods that crash forever stay far below it.
const MAX_EVENTS: u32 = 200_000;
/// How long a run waits after the last step for a timer to end.
const MAX_WAIT: u64 = 900_000;
/// For how long clients write after the last event.
const FINAL_WRITES: u64 = 2000;

impl World<'_> {
    /// Runs the steps, and what follows from them, until nothing happens any more. Returns false if there were too many
    /// events before that.
    pub(super) fn run(&mut self, steps: &[ResolvedStep]) -> bool {
        let roles = self.roles();
        let mut steps_left = steps.iter().peekable();
        let steps_end = steps.iter().map(|step| step.at + step.duration.unwrap_or_default()).max().unwrap_or_default();
        let deadline = self.now.max(steps_end) + MAX_WAIT;
        self.settle();
        for _ in 0..MAX_EVENTS {
            let next_step = steps_left.peek().map_or(NEVER, |step| step.at);
            let next_end = self.faults.last().map_or(NEVER, |fault| fault.until);
            let next = next_step.min(next_end).min(self.next_timer());
            if next > deadline {
                self.advance(self.now + FINAL_WRITES);
                self.record();
                return true;
            }
            self.advance(next);
            if let Some(step) = steps_left.next_if(|step| step.at == next) {
                self.perform(step, &roles);
                if step.action == Action::PowerCut && step.duration.is_none() {
                    let restores = steps_left.clone().filter(|later| later.action == Action::Restore);
                    self.on_gone_nodes |=
                        restores.fold(step.targets(&roles), |gone, later| gone - later.targets(&roles));
                }
            } else if next_end == next {
                self.end_next_fault();
            } else {
                self.apply_next_event();
            }
            self.settle();
        }
        false
    }

    /// Evaluates all conditions after an event, and records the new state.
    fn settle(&mut self) {
        self.settle_raft();
        for pod in 0..self.pods.len() {
            if self.pods[pod].exists {
                self.settle_container(pod);
                self.settle_start(pod);
            }
        }
        self.settle_controllers();
        self.record();
    }

    /// Applies the first event whose timer has ended.
    fn apply_next_event(&mut self) {
        let now = self.now;
        let take_ended = |timer: &mut u64| {
            let has_ended = *timer <= now;
            if has_ended {
                *timer = NEVER;
            }
            has_ended
        };
        if let Some(set) = self.controller_timers.iter_mut().position(take_ended) {
            return self.run_controller(set);
        }
        if take_ended(&mut self.eviction_timer) {
            return self.evict();
        }
        for pod in 0..self.pods.len() {
            for timer in Timer::ALL {
                if take_ended(&mut self.pods[pod].timers[timer as usize]) {
                    return self.apply(timer, pod);
                }
            }
        }
    }

    fn apply(&mut self, timer: Timer, pod: usize) {
        match timer {
            Timer::Start => self.start_container(pod),
            Timer::Stop => self.stop_pod(pod),
            Timer::StartRqlited => self.start_rqlited(pod),
            Timer::Join => self.join(pod),
            Timer::GiveUpJoining => self.give_up_joining(pod),
            Timer::Bootstrap => self.bootstrap(pod),
            Timer::Election => self.win_election(pod),
            Timer::LeaseEnd => self.step_down(pod),
            Timer::CatchUp => self.catch_up(pod),
            Timer::Dns => self.pods[pod].in_dns = true,
            Timer::Ready => self.set_ready(pod, true),
            Timer::Unready => self.set_ready(pod, false),
            Timer::Restart => self.restart_container(pod),
            Timer::Reap => self.remove_member(pod, EventKind::Reaped),
            Timer::Prune => self.remove_member(pod, EventKind::Pruned),
            Timer::Evict => self.evict_from_gone_node(pod),
        }
    }

    /// Records the present state.
    fn record(&mut self) {
        let leader = self.leader();
        let members = leader.map(|leader| self.pods[leader].members());
        let pods_that =
            |condition: &dyn Fn(usize) -> bool| (0..self.pods.len()).filter(|pod| condition(*pod)).collect::<Pods>();
        let ready = pods_that(&|pod| self.pods[pod].ready);
        let has_clients = |pod: usize| self.pods[pod].network.is_empty();
        let state = Snapshot {
            leader,
            term: leader.map_or(0, |leader| self.pods[leader].disk.term),
            quorum: leader.zip(members).is_some_and(|(leader, members)| self.can_commit(leader, members)),
            writes: leader.is_some_and(|leader| self.accepts_writes(leader)),
            reads: ready.iter().any(|pod| self.runs_rqlited(pod) && has_clients(pod)),
            pods: pods_that(&|pod| self.pods[pod].exists),
            answering: pods_that(&|pod| self.answers(pod) && has_clients(pod)),
            ready,
        };
        let is_unreachable = |pod: usize| !self.pods[pod].powered || !has_clients(pod);
        self.recorder.has_dead_endpoint |= state.writes && ready.iter().any(is_unreachable);
        self.recorder.note_state(self.now, state, members.map(|members| members.voters));
    }
}
