//! The size of the cluster, and the role of each pod in it.

use serde::Serialize;

use super::Names;
use super::names::{Component, SetNames};
use crate::quorum;
use crate::settings::Values;

/// The highest number of seeds: the pods 0, 1 and 2 can start a new cluster together.
///
/// There is more than one seed, so that a new pod can join while any of them is up. The number is limited, because each
/// pod's command line lists the seeds and must not change when the StatefulSet is scaled.
const MAX_SEEDS: u32 = 3;

/// The size of the cluster and its quorum.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Cluster {
    /// The number of pods in the StatefulSet of the voters.
    pub replicas: u32,
    /// The highest number of voters. Pods with this ordinal or a higher one never vote, however many pods there are.
    pub max_voters: u32,
    /// The number of voters.
    pub voters: u32,
    /// The number of seeds: the pods, from ordinal 0, that start a new cluster together.
    pub seeds: u32,
    /// How many voters must agree on a write.
    pub majority: u32,
    /// How many voters may fail while the cluster still accepts writes.
    pub tolerated_losses: u32,
}

impl Cluster {
    pub(super) fn resolve(values: &Values) -> Self {
        let (replicas, max_voters) = (values.replicas.count(), values.max_voters.count());
        let voters = replicas.min(max_voters);
        Self {
            replicas,
            max_voters,
            voters,
            seeds: voters.min(MAX_SEEDS),
            majority: quorum::majority(voters),
            tolerated_losses: quorum::tolerated_losses(voters),
        }
    }

    fn role(&self, component: Component, ordinal: u32) -> Role {
        match component {
            Component::Database if ordinal < self.seeds => Role::Seed,
            Component::Database if ordinal < self.max_voters => Role::Voter,
            Component::Database | Component::Reader => Role::NonVoter,
        }
    }
}

/// The role of a pod in the Raft cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "camelCase")]
pub enum Role {
    /// A voter that starts a new cluster together with the other seeds. Joining pods contact the seeds.
    Seed,
    /// A voter that joins an existing cluster.
    Voter,
    /// A read-only node: it joins an existing cluster and holds all data, but has no vote.
    NonVoter,
}

/// A pod as a member of the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Member {
    /// The pod's number in its StatefulSet.
    pub ordinal: u32,
    /// The pod's name, which is also its Raft id.
    pub pod: String,
    /// The pod's DNS name, which other members connect to.
    pub address: String,
    /// The pod's role.
    pub role: Role,
    /// The name of the pod's PersistentVolumeClaim.
    #[doc(alias = "PVC")]
    pub claim: String,
}

/// Returns the first `count` pods of a StatefulSet, by ordinal.
pub(super) fn resolve(component: Component, count: u32, cluster: &Cluster, names: &Names) -> Vec<Member> {
    let SetNames { stateful_set, headless } = names.pod_set(component);
    let domain = format!("{headless}.{}", names.service_domain);
    let member = |ordinal| {
        let pod = format!("{stateful_set}-{ordinal}");
        Member {
            ordinal,
            address: format!("{pod}.{domain}"),
            role: cluster.role(component, ordinal),
            claim: format!("{}-{pod}", names.volume),
            pod,
        }
    };
    (0..count).map(member).collect()
}
