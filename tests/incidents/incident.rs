//! The faults of one release in one round, and what must hold after them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::time::{Duration, Instant};

use rqchart_tests::advice::Problem;
use rqchart_tests::drill::Outcome;
use rqchart_tests::drill::http::{Client, Request};
use rqchart_tests::simulated::acts::Random;
use rqchart_tests::workload::checks::{self, SETTLING, eventually, require};

use crate::deck::{Card, Fate, NodeFault, PodFault, SPARE};
use crate::nodes::{self, Victim};
use crate::release::{Pod, Release};

/// The least time for which leaders are counted after a node has returned.
const WATCH: Duration = Duration::from_secs(5);

pub struct Incident<'a> {
    pub release: &'a Release,
    pub victims: &'a [Victim],
    fault: Option<PodFault>,
    /// The pods that `fault` hits.
    targets: Vec<Pod>,
    /// The pods before the faults.
    pods: Vec<Pod>,
    /// The claims before the faults.
    claims: BTreeMap<String, String>,
    /// The rows that every pod had before the faults.
    rows: BTreeSet<u64>,
}

impl<'a> Incident<'a> {
    /// Chooses the release's own fault, so that it has one or two in all.
    pub fn new(release: &'a Release, victims: &'a [Victim], card: Card, random: &mut Random) -> Outcome<Self> {
        let pods = release.pods()?;
        let (dealt, spare, ordinal) = (*random.choose(card.pods), *random.choose(SPARE), random.below(3) as usize);
        let fault = match pods.iter().filter(|pod| pod.is_on(victims)).count() {
            0 => dealt.or(Some(spare)),
            1 => dealt,
            _ => None,
        };
        let fault = if release.is_zonal { fault } else { fault.map(PodFault::for_local_volumes) };
        let count = match fault {
            None | Some(PodFault::TooManyRows) => 0,
            Some(PodFault::TwoPodsDeleted | PodFault::TwoDisksLost) => 2,
            Some(_) => 1,
        };
        // In the ordered formation, the next pod waits for the one on the node.
        let first = pods.iter().position(|pod| pod.is_on(victims)).unwrap_or(ordinal) + 1;
        let targets = pods.iter().cycle().skip(first).take(count).cloned().collect();
        let rows = release.writer.acknowledged();
        Ok(Self { release, victims, fault, targets, pods, claims: release.claims()?, rows })
    }

    /// Causes the release's own fault.
    pub fn strike(&self) -> Outcome {
        self.fault.map_or(Ok(()), |fault| self.release.strike(fault, &self.targets))
    }

    /// Returns the round's nodes that had a pod of the release.
    pub fn hits(&self) -> impl Iterator<Item = &Victim> {
        self.victims.iter().filter(|victim| self.pods.iter().any(|pod| pod.node == victim.node))
    }

    pub fn fills_disk(&self) -> bool {
        self.fault.is_some_and(PodFault::fills_disk)
    }

    fn is_crowded(&self) -> bool {
        self.hits().any(|victim| victim.fault == NodeFault::Crowded)
    }

    /// Whether a warning is about these faults.
    pub fn has_caused(&self, warning: &Problem) -> bool {
        match warning.id.as_str() {
            "claim-deleted" => true,
            "one-node" | "one-zone" => self.is_crowded(),
            _ => self.fills_disk() && warning.next.contains("storage.size="),
        }
    }

    /// Checks that the faults are over, without the program's help.
    pub fn check_repaired(&self) -> Outcome {
        let (release, pods) = (self.release, self.release.pods()?);
        checks::pods_are_ready(&release.namespace)?;
        require(pods.len() == self.pods.len(), || format!("there are {} pods", pods.len()))?;
        require(release.claims()?.keys().eq(self.claims.keys()), || "a claim is being deleted".to_owned())?;
        let nodes: BTreeSet<_> = pods.iter().map(|pod| &pod.node).collect();
        require(!self.is_crowded() || nodes.len() == pods.len(), || "two voters share a node".to_owned())?;
        require(!self.fills_disk() || release.has_grown()?, || "no disk has grown".to_owned())
    }

    /// Checks that no disk was deleted that could have returned.
    pub fn check_disks(&self) -> Outcome {
        let claims = self.release.claims()?;
        let deletes_claims =
            matches!(self.fault, Some(PodFault::ClaimDeleted | PodFault::DiskLost | PodFault::TwoDisksLost));
        let is_lost = |pod: &Pod| {
            (deletes_claims && self.targets.iter().any(|target| target.name == pod.name))
                || (!self.release.is_zonal && pod.is_on(self.hits().filter(|victim| victim.fate == Fate::Lost)))
        };
        let to_keep = self.pods.iter().filter(|pod| !is_lost(pod)).map(Pod::claim);
        let deleted: Vec<_> = to_keep.filter(|claim| claims.get(claim) != self.claims.get(claim)).collect();
        // The voter that moves away gets a new disk.
        require(deleted.len() <= usize::from(self.is_crowded()), || format!("{} was deleted", deleted.join(" and ")))
    }

    /// Forgets acknowledged rows that the leader lacks, and counts them. Rows that every pod had are still required.
    pub fn forget_lost_rows(&self) -> Outcome<usize> {
        let (client, mut present) = (self.release.client(), BTreeSet::new());
        eventually(SETTLING, || client.rows(client.service()?).map(|rows| present = checks::ids(&rows)))?;
        Ok(self.release.writer.forget(|id| !present.contains(&id) && !self.rows.contains(&id)))
    }

    /// Checks that there is no second leader after the nodes have returned, until their old pods have ended.
    pub fn watch_leaders(&self) -> Outcome {
        let is_old = |pod: &&Pod| pod.is_on(self.victims.iter().filter(|victim| victim.keeps_old_pods()));
        let old: Vec<_> = self.pods.iter().filter(is_old).collect();
        let (current, start) = (self.release.pods()?, Instant::now());
        let leaders = || current.iter().chain(old.iter().copied()).filter(|pod| leads(pod) == Some(true)).count();
        let mut has_second_leader = false;
        let ended = eventually(nodes::LIMIT, || {
            // Twice, because an election can fall between two requests.
            has_second_leader |= (0..2).all(|_| leaders() > 1);
            let is_over = start.elapsed() > WATCH && old.iter().all(|pod| leads(pod).is_none());
            require(is_over, || "the old pod still runs".to_owned())
        });
        require(!has_second_leader, || "two pods led after the node had returned".to_owned()).and(ended)
    }
}

/// Asks a pod whether it leads. Returns `None` without an answer.
pub fn leads(pod: &Pod) -> Option<bool> {
    let request = Request::get("/status?key=store.raft.state", Duration::from_secs(2));
    Some(Client::PLAIN.send(pod.address?, &request).ok()?.body.trim() == "\"Leader\"")
}

impl fmt::Display for Incident<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let shared = self.hits().map(|Victim { node, fault, fate, .. }| {
            format!("{node} {fault:?}{}, {fate:?}", ordinals(self.pods.iter().filter(|pod| pod.node == *node)))
        });
        let own = self.fault.map(|fault| format!("{fault:?}{}", ordinals(self.targets.iter())));
        write!(f, "{}: {}", self.release, shared.chain(own).collect::<Vec<_>>().join(" + "))
    }
}

fn ordinals<'a>(pods: impl Iterator<Item = &'a Pod>) -> String {
    pods.filter_map(|pod| pod.name.rsplit('-').next()).flat_map(|ordinal| [" #", ordinal]).collect()
}
