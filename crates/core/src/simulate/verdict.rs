//! Judges how a simulation ended, and explains it.

use super::pod::Process;
use super::pods::Pods;
use super::recorder::EventKind;
use super::scenario::Ends;
use super::trace::{Verdict, seconds};
use super::world::World;

/// What a scenario expects. Times are in milliseconds.
#[derive(Debug, Clone, Copy)]
pub(super) struct Expected {
    pub(super) ends: Ends,
    pub(super) longest_outage: Option<u64>,
    pub(super) keeps_quorum: bool,
}

/// A verdict with its reason and its figures.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Judgement {
    pub(super) verdict: Verdict,
    pub(super) cause: Option<String>,
    pub(super) longest_outage: u64,
    /// How many acknowledged rows are lost.
    pub(super) lost: u64,
}

impl World<'_> {
    /// Compares the state of a cluster in which nothing happens any more with what is expected.
    pub(super) fn judge(&self, expected: Expected) -> Judgement {
        let lost = self.lost_rows();
        let (verdict, cause) = self
            .split_brain()
            .or_else(|| (lost > 0).then(|| (Verdict::Lost, self.why_lost(lost))))
            .or_else(|| self.wrong_end(expected.ends))
            .or_else(|| self.interruption(expected))
            .map_or((Verdict::Held, None), |(verdict, cause)| (verdict, Some(cause)));
        Judgement { verdict, cause, longest_outage: self.recorder.longest_outage(self.now), lost }
    }

    fn split_brain(&self) -> Option<(Verdict, String)> {
        let second_cluster = self.recorder.causes.iter().find_map(|(pod, kind)| match kind {
            EventKind::Bootstrapped { beside: Some(other) } => Some((*pod, *other)),
            _ => None,
        });
        let cause = if let Some((pod, other)) = second_cluster {
            let (pod, other) = (self.name(pod), self.name(other));
            format!("{pod} started with an empty disk and created a second cluster, although {other} had data")
        } else if self.recorder.two_leaders_in_term {
            "two pods were the leader in the same term, because a voter lost its disk and voted twice".to_owned()
        } else {
            return None;
        };
        Some((Verdict::Split, cause))
    }

    /// How many acknowledged rows the leader lacks. Without a leader: how many the best disk lacks.
    fn lost_rows(&self) -> u64 {
        if self.acknowledged.is_empty() {
            return 0;
        }
        let lacks = |pod: usize| self.pods[pod].disk.log.lacks(&self.acknowledged);
        match self.leader_with_quorum() {
            Some(leader) => lacks(leader),
            None => (0..self.pods.len()).map(lacks).min().unwrap_or_default(),
        }
    }

    fn why_lost(&self, lost: u64) -> String {
        let recovered = self.recorder.causes.iter().find(|(_, kind)| *kind == EventKind::Recovered);
        let elected = self.recorder.causes.iter().rev().find_map(|(pod, kind)| match kind {
            EventKind::Elected { empty_voter, .. } => Some((*pod, *empty_voter)),
            _ => None,
        });
        let why = match (recovered, elected) {
            (Some((pod, _)), _) => format!("{} did not have them and was made the only member", self.name(*pod)),
            (None, Some((pod, Some(voter)))) => {
                let (pod, voter) = (self.name(pod), self.name(voter));
                format!("{pod} did not have them and was elected with the vote of {voter}, whose disk was empty")
            }
            (None, Some((pod, None))) => format!("the leader {} does not have them", self.name(pod)),
            (None, None) => "no disk has them any more".to_owned(),
        };
        format!("{lost} acknowledged rows are lost: {why}")
    }

    /// The difference between the expected state and the present one.
    fn wrong_end(&self, expected: Ends) -> Option<(Verdict, String)> {
        match (self.leader_with_quorum(), expected) {
            (None, Ends::Serving) => Some((Verdict::Stuck, format!("there is no leader: {}", self.why_stuck()))),
            (None, Ends::Waiting) => None,
            (Some(leader), Ends::Waiting) => {
                let leader = self.name(leader);
                Some((Verdict::Led, format!("{leader} became the leader, although an operator should have decided")))
            }
            (leader, Ends::Serving | Ends::Either) => {
                let problem = leader.and_then(|leader| self.problem(leader)).or_else(|| {
                    let pod = self.name(self.not_evicted?);
                    Some(format!("{pod} was not evicted, because the disruption budget never allowed it"))
                })?;
                Some((Verdict::Degraded, problem))
            }
        }
    }

    /// The first problem of a cluster that has a leader.
    fn problem(&self, leader: usize) -> Option<String> {
        let members = self.pods[leader].members();
        let wanted = |set: usize| {
            let settings = &self.settings.sets[set];
            settings.first..settings.first + self.replicas[set].min(settings.room)
        };
        let pods: Pods = (0..self.settings.sets.len()).flat_map(wanted).collect();
        // The harm that a node does to the pods of other nodes comes first, because it is less obvious.
        for pod in (pods - self.on_gone_nodes).iter().chain((pods & self.on_gone_nodes).iter()) {
            let (state, votes) = (&self.pods[pod], self.settings.votes(pod));
            let problem = if !state.exists {
                format!("was not created{}", self.why_not_created(pod).unwrap_or_default())
            } else if state.stuck_terminating {
                "has no power, and is stuck in Terminating until a person gives up its node".to_owned()
            } else if !state.powered {
                "has no power".to_owned()
            } else if state.frozen {
                "is frozen".to_owned()
            } else if !members.contains(pod) {
                "runs but is not a member, and nothing makes it join again".to_owned()
            } else if votes && !members.voters.contains(pod) {
                "should vote, but is a member without a vote".to_owned()
            } else if !votes && members.voters.contains(pod) {
                "should not vote, but does".to_owned()
            } else if !state.ready {
                "is not Ready".to_owned()
            } else {
                continue;
            };
            return Some(format!("{} {problem}", self.name(pod)));
        }
        let gone = members.all().iter().find(|pod| !self.pods[*pod].exists)?;
        Some(format!("{} does not exist any more, but is still a member", self.name(gone)))
    }

    /// Why the StatefulSet controller doesn't create a pod, as the end of a sentence.
    fn why_not_created(&self, pod: usize) -> Option<String> {
        let set = &self.settings.sets[self.settings.pods[pod].set];
        let earlier = (set.first..pod).find(|earlier| set.ordered && !self.pods[*earlier].ready)?;
        if self.on_gone_nodes.contains(earlier) {
            return Some(format!(
                ", because the ordered formation waits for {}, whose node is gone",
                self.name(earlier)
            ));
        }
        let crashes = if self.pods[earlier].crashes > 0 { " and is crash-looping" } else { "" };
        Some(format!(", because {} is not Ready{crashes}", self.name(earlier)))
    }

    fn why_stuck(&self) -> String {
        let missing = self.settings.installed_pods().find(|pod| self.settings.votes(*pod) && !self.pods[*pod].exists);
        if let Some((pod, why)) = missing.and_then(|pod| Some((pod, self.why_not_created(pod)?))) {
            return format!("{} was not created{why}", self.name(pod));
        }
        let newest = (0..self.pods.len()).max_by_key(|pod| self.pods[*pod].disk.log.position());
        let members = newest.map_or_default(|pod| self.pods[pod].members());
        if members.is_empty() {
            return "no cluster was created".to_owned();
        }
        let can_vote = |pod: &usize| self.runs_rqlited(*pod) && !self.pods[*pod].members().is_empty();
        let others = members.voters.iter().filter(|pod| !can_vote(pod));
        let others = others.map(|pod| format!("{} {}", self.name(pod), self.why_no_vote(pod)));
        format!(
            "{} of {} voters are needed, but only {} can vote; {}",
            members.majority(),
            members.voters.len(),
            members.voters.iter().filter(can_vote).count(),
            others.collect::<Vec<_>>().join(", ")
        )
    }

    fn why_no_vote(&self, pod: usize) -> &'static str {
        let state = &self.pods[pod];
        match state.process {
            _ if !state.exists => "does not exist",
            _ if !state.powered => "has no power",
            Process::None => "is crash-looping",
            Process::StartScript if !state.disk.used => {
                "has an empty disk, so it can't vote before it has joined a leader"
            }
            Process::StartScript | Process::Rqlited(_) if state.frozen => "is frozen",
            Process::StartScript | Process::Rqlited(_) => "has an empty disk",
        }
    }

    /// Whether writes or the quorum were interrupted for longer than allowed.
    fn interruption(&self, expected: Expected) -> Option<(Verdict, String)> {
        let outage = self.recorder.longest_outage(self.now);
        let limit = expected.longest_outage.filter(|limit| outage > *limit && self.leader_with_quorum().is_some());
        let cause = if let Some(limit) = limit {
            format!("no write was acknowledged for {} (limit: {})", seconds(outage), seconds(limit))
        } else {
            let (ready, voters) = self.recorder.fewest_ready.filter(|_| expected.keeps_quorum)?;
            let majority = crate::quorum::majority(voters);
            format!("only {ready} of {voters} voters were Ready for a time, but a quorum needs {majority}")
        };
        Some((Verdict::Interrupted, cause))
    }
}
