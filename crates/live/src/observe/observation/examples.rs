//! Observations for the tests of decisions.

use super::*;
use crate::connect::rqlite::Member;

fn member(id: String, votes: bool) -> Member {
    Member { address: format!("{id}.db:4002"), id, votes }
}

/// Returns a healthy cluster that `a-0` leads.
pub(crate) fn healthy(voters: u32, readers: u32) -> Observation {
    let members = (0..voters).map(|ordinal| member(format!("a-{ordinal}"), true));
    let members: Vec<_> = members.chain((0..readers).map(|ordinal| member(format!("r-{ordinal}"), false))).collect();
    let pod = |member: &Member| SeenPod {
        name: member.id.clone(),
        set: member.id[..1].to_owned(),
        may_vote: member.votes,
        is_wanted: true,
        phase: Phase::Running,
        is_updated: true,
        node: Some(format!("node-of-{}", member.id)),
        has_volume: true,
        claim: Some(Claim { name: format!("data-{}", member.id), is_provisioned: true, ..Claim::default() }),
        state: Some(NodeState {
            version: "99.0.0".to_owned(),
            address: member.address.clone(),
            is_leader: member.id == "a-0",
            leader: Some(members[0].clone()),
            members: members.clone(),
            last_entry: (2, 100),
            commit_index: 100,
            applied_index: 100,
            ..NodeState::default()
        }),
        ..SeenPod::default()
    };
    let set = |name: &str, replicas| SeenSet {
        name: name.to_owned(),
        replicas,
        container: "rqlite".to_owned(),
        updates_all: true,
        has_claims: true,
        ..SeenSet::default()
    };
    Observation {
        sets: vec![set("a", voters), set("r", readers)],
        pods: members.iter().map(pod).collect(),
        commands: Commands { release: "a".to_owned(), flags: "-n db".to_owned() },
        ..Observation::default()
    }
}

/// Returns three voters on the nodes `n0` to `n2`.
pub(crate) fn spread() -> Observation {
    healthy(3, 0).on_nodes(&[0, 1, 2])
}

impl Observation {
    pub(crate) fn with(mut self, pods: &[usize], change: impl Fn(&mut SeenPod)) -> Self {
        for pod in pods {
            change(&mut self.pods[*pod]);
        }
        self
    }

    pub(crate) fn with_state(self, pods: &[usize], change: impl Fn(&mut NodeState)) -> Self {
        self.with(pods, |pod| change(pod.state.as_mut().unwrap()))
    }

    pub(crate) fn without_leader(mut self) -> Self {
        for state in self.pods.iter_mut().filter_map(|pod| pod.state.as_mut()) {
            (state.is_leader, state.leader) = (false, None);
        }
        self
    }

    pub(crate) fn with_empty_disks(self, pods: &[usize]) -> Self {
        self.with_state(pods, |state| *state = NodeState::default())
    }

    pub(crate) fn with_down(self, pods: &[usize], phase: Phase, reason: &str) -> Self {
        self.with(pods, |pod| (pod.phase, pod.unready, pod.state) = (phase, Some(reason.to_owned()), None))
    }

    /// Puts the pods of an ordered formation on some of the nodes `n0` to `n3`, with local disks. `n3` is in the zone of `n0`.
    pub(crate) fn on_nodes(mut self, numbers: &[usize]) -> Self {
        let node = |number| KubeNode {
            name: format!("n{number}"),
            zone: Some(format!("z{}", number % 3)),
            ..KubeNode::default()
        };
        (self.knows_kube_nodes, self.kube_nodes) = (true, (0..4).map(node).collect());
        self.sets[0].is_ordered = true;
        for (pod, number) in self.pods.iter_mut().zip(numbers) {
            let KubeNode { name, zone, .. } = node(*number);
            pod.claim.as_mut().unwrap().reach = Reach::Local(name.clone());
            (pod.node, pod.zone) = (Some(name), zone);
            pod.allowed_nodes = self.kube_nodes.iter().map(|node| node.name.clone()).collect();
        }
        self
    }

    pub(crate) fn with_zonal_disks(mut self) -> Self {
        for pod in &mut self.pods {
            let nodes = self.kube_nodes.iter().filter(|it| it.zone == pod.zone).map(|it| it.name.clone()).collect();
            pod.claim.as_mut().unwrap().reach = Reach::Network { nodes, zone: pod.zone.clone() };
        }
        self
    }

    pub(crate) fn with_dead_node(mut self, number: usize) -> Self {
        self.kube_nodes[number].health = Health::NotReady;
        let pods: Vec<_> =
            (0..self.pods.len()).filter(|at| self.pods[*at].node == Some(format!("n{number}"))).collect();
        self.with_down(&pods, Phase::Running, "not Ready")
    }

    pub(crate) fn with_cordon(mut self, number: usize) -> Self {
        self.kube_nodes[number].is_cordoned = true;
        for pod in &mut self.pods {
            pod.allowed_nodes.remove(&format!("n{number}"));
        }
        self
    }

    pub(crate) fn with_deleted(self, pods: &[usize]) -> Self {
        self.with_down(pods, Phase::Missing, "missing").with(pods, |pod| pod.node = None)
    }

    /// The volumes are in another namespace now.
    pub(crate) fn moved(mut self) -> Self {
        for state in self.pods.iter_mut().filter_map(|pod| pod.state.as_mut()) {
            state.address = state.address.replace(".db", ".other");
        }
        self.without_leader()
    }

    /// Only `a-0` is left, and the other claims are kept.
    pub(crate) fn scaled_to_one(mut self) -> Self {
        self.kept_claims = self.pods.drain(1..).map(|pod| pod.name).collect();
        self.sets[0].replicas = 1;
        self
    }
}
