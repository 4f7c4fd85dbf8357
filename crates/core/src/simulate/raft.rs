//! Raft as rqlite uses it: leaders and their followers, elections, members.
//!
//! An election is one event. A node campaigns only when it would win, because Raft asks for the votes before it starts a new
//! term, and all votes arrive at once. Heartbeats are a condition: a leader has contact with the members that it reaches.

use super::log::{Log, Members};
use super::pod::Timer;
use super::pods::Pods;
use super::recorder::EventKind;
use super::world::World;

/// How long a follower takes to receive the entries that it lacks.
const CATCH_UP: u64 = 100;
/// How long a follower takes to receive the whole database.
const SNAPSHOT: u64 = 2000;
/// How often a leader checks whether members are unreachable for too long.
const REAP_INTERVAL: u64 = 1000;
/// How long a leader waits for a node that accepts connections and doesn't answer.
const FROZEN_NODE_TIMEOUT: u64 = 10_000;
/// How long the Deployment of `membership.prune` needs: three checks, two seconds apart, and the removal.
const PRUNE: u64 = 8000;

/// What can be read from the state of the nodes.
impl World<'_> {
    /// The leader that clients write to, or else a node that takes itself for the leader.
    pub(super) fn leader(&self) -> Option<usize> {
        let leaders = || (0..self.pods.len()).filter(|pod| self.leads(*pod));
        let term = |pod: &usize| self.pods[*pod].disk.term;
        leaders().filter(|pod| self.accepts_writes(*pod)).max_by_key(term).or_else(|| leaders().max_by_key(term))
    }

    /// The leader, if a majority of the members follows it.
    pub(super) fn leader_with_quorum(&self) -> Option<usize> {
        self.leader().filter(|leader| self.can_commit(*leader, self.pods[*leader].members()))
    }

    /// Whether clients reach this pod, and it leads and can commit their writes.
    pub(super) fn accepts_writes(&self, pod: usize) -> bool {
        self.leads(pod) && self.pods[pod].network.is_empty() && self.can_commit(pod, self.pods[pod].members())
    }

    /// Whether a leader has a majority of these members for a new entry.
    pub(super) fn can_commit(&self, leader: usize, members: Members) -> bool {
        let receives = |pod: &usize| *pod == leader || self.is_synced_with(*pod, leader) && self.runs_rqlited(*pod);
        is_majority(members.voters.iter().filter(receives).count(), members)
    }

    /// Whether a follower has everything that this leader has.
    pub(super) fn is_synced_with(&self, pod: usize, leader: usize) -> bool {
        self.pods[pod].leader == Some(leader) && self.pods[pod].synced
    }

    /// Whether a member receives a leader's heartbeats and accepts them.
    fn has_contact(&self, leader: usize, pod: usize) -> bool {
        self.runs_rqlited(pod)
            && self.reaches(leader, pod)
            && self.pods[leader].members().contains(pod)
            && self.pods[pod].disk.term <= self.pods[leader].disk.term
    }

    fn has_followers_for_quorum(&self, leader: usize) -> bool {
        let members = self.pods[leader].members();
        let follows = |pod: &usize| *pod == leader || self.pods[*pod].leader == Some(leader);
        is_majority(members.voters.iter().filter(follows).count(), members)
    }

    /// The voters that would elect this pod. Besides Raft's rules, a node without any data elects anybody.
    fn supporters(&self, pod: usize) -> Pods {
        let position = self.pods[pod].disk.log.position();
        let supports = |voter: &usize| {
            let other = &self.pods[*voter];
            *voter == pod
                || self.runs_rqlited(*voter)
                    && self.reaches(pod, *voter)
                    && other.leader.is_none()
                    && (other.members().is_empty() || other.members().voters.contains(pod))
                    && other.disk.log.position() <= position
        };
        self.pods[pod].members().voters.iter().filter(supports).collect()
    }

    fn would_win(&self, pod: usize) -> bool {
        let members = self.pods[pod].members();
        self.runs_rqlited(pod) && members.voters.contains(pod) && self.supporters(pod).len() >= members.majority()
    }
}

fn is_majority(voters: usize, members: Members) -> bool {
    u32::try_from(voters).unwrap_or(u32::MAX) >= members.majority()
}

/// What follows from the state of the nodes.
impl World<'_> {
    /// Updates who follows whom, and the timers of all members.
    pub(super) fn settle_raft(&mut self) {
        self.depose_outdated_leaders();
        self.find_followers();
        self.lose_followers();
        let leader = self.leader_with_quorum();
        for pod in 0..self.pods.len() {
            self.settle_leadership(pod);
            self.settle_membership(pod, leader);
        }
    }

    /// A leader steps down when it hears of a newer term.
    fn depose_outdated_leaders(&mut self) {
        for leader in 0..self.pods.len() {
            if !self.leads(leader) {
                continue;
            }
            let members = self.pods[leader].members().all().iter();
            let reachable = members.filter(|pod| self.runs_rqlited(*pod) && self.reaches(leader, *pod));
            let newest = reachable.map(|pod| self.pods[pod].disk.term).max();
            if let Some(term) = newest.filter(|term| *term > self.pods[leader].disk.term) {
                self.pods[leader].disk.term = term;
                self.step_down(leader);
            }
        }
    }

    fn find_followers(&mut self) {
        for leader in 0..self.pods.len() {
            if !self.leads(leader) {
                continue;
            }
            for pod in (self.pods[leader].members().all() - Pods::one(leader)).iter() {
                if self.pods[pod].leader != Some(leader) && self.has_contact(leader, pod) {
                    self.follow(pod, leader);
                }
            }
        }
    }

    fn follow(&mut self, pod: usize, leader: usize) {
        if self.pods[pod].leader == Some(pod) {
            self.step_down(pod);
        }
        self.pods[pod].leader = Some(leader);
        self.pods[pod].disk.term = self.pods[leader].disk.term;
        self.pods[pod].synced = false;
        self.stop_timer(pod, Timer::CatchUp);
    }

    fn lose_followers(&mut self) {
        for pod in 0..self.pods.len() {
            if let Some(leader) = self.pods[pod].leader
                && leader != pod
                && !(self.leads(leader) && self.has_contact(leader, pod))
            {
                self.lose_leader(pod);
            }
        }
    }

    /// Updates the timers for elections and for catching up.
    fn settle_leadership(&mut self, pod: usize) {
        let (leads, follows) = (self.leads(pod), self.pods[pod].leader.filter(|leader| *leader != pod));
        let loses_quorum = leads && !self.has_followers_for_quorum(pod);
        self.run_timer(pod, Timer::LeaseEnd, loses_quorum, self.settings.lease);
        let lags_behind = follows.filter(|_| !self.pods[pod].synced);
        let delay = lags_behind.map_or(0, |leader| self.time_to_catch_up(pod, leader));
        self.run_timer(pod, Timer::CatchUp, lags_behind.is_some(), delay);
        let can_win = !leads && follows.is_none() && self.would_win(pod);
        let (heartbeat, election) = (self.settings.heartbeat, self.settings.election);
        // A node that has been without a leader for longer campaigns again and again, so its next attempt may come at any time.
        let campaigns = self.now > self.pods[pod].leaderless_since + heartbeat;
        let (delay, jitter) = if campaigns { (0, heartbeat + election) } else { (heartbeat, election) };
        self.run_random_timer(pod, Timer::Election, can_win, delay, jitter);
    }

    /// Updates the timers that remove an unreachable member.
    fn settle_membership(&mut self, pod: usize, leader: Option<usize>) {
        let leader = leader.filter(|leader| *leader != pod && !self.has_contact(*leader, pod));
        let members = leader.map_or_default(|leader| self.pods[leader].members());
        let unreachable = members.contains(pod);
        let grace = if members.voters.contains(pod) { self.settings.grace } else { self.settings.reader_grace };
        let frozen = self.pods[pod].frozen && self.pods[pod].powered;
        let delay = grace.unwrap_or_default() + if frozen { FROZEN_NODE_TIMEOUT } else { REAP_INTERVAL };
        self.run_timer(pod, Timer::Reap, unreachable && grace.is_some(), delay);
        let id = &self.settings.pods[pod];
        let surplus = id.set == 0 && id.ordinal >= self.settings.sets[0].replicas;
        self.run_timer(pod, Timer::Prune, self.settings.prunes && surplus && unreachable, PRUNE);
    }

    fn time_to_catch_up(&self, pod: usize, leader: usize) -> u64 {
        let last_index = |pod: usize| self.pods[pod].disk.log.last_index();
        let missing = last_index(leader).saturating_sub(last_index(pod));
        if missing > self.settings.snapshot_after { SNAPSHOT } else { CATCH_UP }
    }
}

/// What happens to nodes.
impl World<'_> {
    /// Creates a cluster with these members, whose log begins in this pod.
    pub(super) fn create_cluster(&mut self, pod: usize, members: Members) {
        let existing = (0..self.pods.len()).find(|other| *other != pod && !self.pods[*other].members().is_empty());
        let disk = &mut self.pods[pod].disk;
        disk.log = Log::bootstrapped(self.clusters, members);
        disk.term = disk.term.max(1);
        self.clusters += 1;
        self.note(pod, EventKind::Bootstrapped { beside: existing });
    }

    /// The node wins an election, in a term that none of the reachable voters has seen.
    pub(super) fn win_election(&mut self, pod: usize) {
        let supporters = self.supporters(pod);
        let voters = self.pods[pod].members().voters.iter();
        let reachable = voters.filter(|voter| self.runs_rqlited(*voter) && self.reaches(pod, *voter));
        let term = reachable.map(|voter| self.pods[voter].disk.term).max().unwrap_or_default() + 1;
        let empty_voter = (supporters - Pods::one(pod)).iter().find(|voter| self.pods[*voter].members().is_empty());
        for voter in supporters.iter() {
            self.pods[voter].disk.term = term;
        }
        self.pods[pod].leader = Some(pod);
        self.pods[pod].synced = true;
        let lacking = self.pods[pod].disk.log.lacks(&self.acknowledged);
        self.pods[pod].disk.log.append(term, 1);
        self.note(pod, EventKind::Elected { term, lacking, empty_voter: empty_voter.filter(|_| lacking > 0) });
        self.recorder.note_leader(self.pods[pod].disk.log.cluster(), term, pod);
        // A new leader doesn't know for how long members have been unreachable.
        for member in 0..self.pods.len() {
            self.stop_timer(member, Timer::Reap);
            self.stop_timer(member, Timer::Election);
        }
    }

    pub(super) fn step_down(&mut self, pod: usize) {
        self.note(pod, EventKind::SteppedDown);
        self.lose_leader(pod);
    }

    fn lose_leader(&mut self, pod: usize) {
        self.pods[pod].leader = None;
        self.pods[pod].synced = false;
        self.pods[pod].leaderless_since = self.now;
    }

    /// A leader that stops transfers its leadership to a follower.
    pub(super) fn hand_over(&mut self, leader: usize) {
        if !self.leads(leader) {
            return;
        }
        let voters = self.pods[leader].members().voters - Pods::one(leader);
        let followers: Pods = voters.iter().filter(|pod| self.is_synced_with(*pod, leader)).collect();
        self.step_down(leader);
        for pod in followers.iter() {
            self.pods[pod].leader = None;
        }
        if let Some(successor) = followers.iter().find(|pod| self.would_win(*pod)) {
            self.win_election(successor);
        }
    }

    /// The follower has received everything from its leader.
    pub(super) fn catch_up(&mut self, pod: usize) {
        let Some(leader) = self.pods[pod].leader else { return };
        self.pods[pod].disk.log = self.pods[leader].disk.log.clone();
        self.pods[pod].synced = true;
    }

    /// Changes the members if the leader can commit that. Returns whether it could.
    ///
    /// A removal needs a majority of the remaining voters. An addition is only tried by a leader that has a majority of the
    /// present ones, because the new voter counts from then on.
    pub(super) fn change_members(&mut self, leader: usize, members: Members) -> bool {
        let present = self.pods[leader].members();
        let is_removal = (members.voters - present.voters).is_empty();
        if !(self.leads(leader) && self.can_commit(leader, if is_removal { members } else { present })) {
            return false;
        }
        let term = self.pods[leader].disk.term;
        self.pods[leader].disk.log.change_members(term, members);
        for pod in 0..self.pods.len() {
            if pod != leader && self.is_synced_with(pod, leader) {
                self.pods[pod].disk.log.change_members(term, members);
            }
        }
        if !members.contains(leader) {
            self.step_down(leader);
        }
        true
    }

    /// The leader removes a member; `kind` says why.
    pub(super) fn remove_member(&mut self, pod: usize, kind: EventKind) {
        if let Some(leader) = self.leader() {
            let members = self.pods[leader].members().without(pod);
            if self.change_members(leader, members) {
                self.note(pod, kind);
            }
        }
    }
}
