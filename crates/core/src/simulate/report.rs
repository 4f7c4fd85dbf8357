//! Turns the end of a simulation into a [`Trace`], with names instead of indexes.

use super::pods::Pods;
use super::recorder::{EventKind, Snapshot};
use super::trace::{Event, PodState, State, Trace};
use super::verdict::{Expected, Judgement};
use super::world::World;

const DEAD_ENDPOINT: &str =
    "Some requests also fail for about 50 s: a Service sends them to a dead or cut-off node until Kubernetes notices.";

impl World<'_> {
    /// Judges the simulation and returns everything that was recorded. `complete` is false if there were too many events.
    pub(super) fn into_trace(self, scenario: &str, seed: u64, expected: Expected, complete: bool) -> Trace {
        let Judgement { verdict, cause, longest_outage, lost } = self.judge(expected);
        let event = |(at, pod, kind): &(u64, Option<usize>, EventKind)| Event {
            at: *at,
            pod: pod.map(|pod| self.name(pod)),
            step: matches!(kind, EventKind::ScenarioStep(_) | EventKind::StepEnded(_)),
            text: kind.in_words(&|pod| self.name(pod)),
        };
        let existing = (0..self.pods.len()).filter(|pod| self.pods[*pod].exists);
        Trace {
            scenario: scenario.to_owned(),
            seed,
            verdict,
            cause,
            lasts: self.now,
            longest_outage,
            acknowledged: self.acknowledged.iter().map(super::log::Entries::count).sum(),
            lost,
            foundings: u32::from(self.clusters),
            events: self.recorder.events.iter().map(event).collect(),
            before: self.state(0, &self.recorder.before),
            states: self.recorder.snapshots.iter().map(|(from, snapshot)| self.state(*from, snapshot)).collect(),
            pods: existing.map(|pod| self.pod_state(pod)).collect(),
            left_out: self.settings.left_out,
            cut_short: !complete,
            note: self.recorder.has_dead_endpoint.then(|| DEAD_ENDPOINT.to_owned()),
        }
    }

    fn names(&self, pods: Pods) -> Vec<String> {
        pods.iter().map(|pod| self.name(pod)).collect()
    }

    fn state(&self, from: u64, snapshot: &Snapshot) -> State {
        State {
            from,
            leader: snapshot.leader.map(|pod| self.name(pod)),
            term: snapshot.term,
            quorum: snapshot.quorum,
            writes: snapshot.writes,
            reads: snapshot.reads,
            pods: self.names(snapshot.pods),
            answering: self.names(snapshot.answering),
            ready: self.names(snapshot.ready),
        }
    }

    fn pod_state(&self, pod: usize) -> PodState {
        let state = &self.pods[pod];
        let members = state.members();
        PodState {
            name: self.name(pod),
            ready: state.ready,
            answers: self.answers(pod),
            leader: state.leader.map(|leader| self.name(leader)),
            voters: self.names(members.voters),
            non_voters: self.names(members.non_voters),
            lacks: state.disk.log.lacks(&self.acknowledged),
        }
    }
}
