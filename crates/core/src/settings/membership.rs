//! How a cluster forms, and how members leave it.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{Duration, Int, LabelValue};

/// The order in which pods start.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Formation {
    /// One after the other: each waits until the one before is Ready (OrderedReady).
    #[default]
    Ordered,
    /// All at once (Parallel), so a pod that is stuck doesn't hold up the others.
    Parallel,
}

/// How members whose pods are gone leave the cluster.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Membership {
    /// How long a member may be away before the leader removes it. It joins again by itself when it returns. The time must be longer than the restart of a node: without its members, a small cluster can't lose another one. null keeps members forever.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cluster", "effect": "roll", "unit": "duration", "flag": "-raft-reap-node-timeout", "docs": "https://rqlite.io/docs/clustering/general-guidelines/" }))]
    pub grace: Option<Duration>,
    /// Like grace, for members without a vote: readers, and pods beyond maxVoters. null means the same as grace. After a scale-in, readers leave the cluster after this time.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cluster", "effect": "roll", "unit": "duration", "flag": "-raft-reap-read-only-node-timeout", "docs": "https://rqlite.io/docs/clustering/read-only-nodes/" }))]
    pub reader_grace: Option<Duration>,
    /// After a scale-in, removes the members of deleted pods within about ten seconds. This renders a small Deployment that knows `replicas`, so always scale through these values: a member beyond `replicas` that doesn't answer is removed.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cluster", "effect": "none" }))]
    pub prune: bool,
    /// Disaster recovery: rebuilds the cluster from the data of one pod, after a majority of the voters' disks is lost for good. Rows that only the lost disks had are gone. `rqchart recover` does all this for you. By hand, apply this, then delete that pod: the recovery starts when it restarts, and the other pods join it. Remove the setting when all pods are Ready.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "cluster", "effect": "none", "docs": "https://rqlite.io/docs/clustering/general-guidelines/#recovering-a-cluster-that-has-permanently-lost-quorum", "also": ["useStaticPeers", "peers.json"] }))]
    pub recovery: Option<Recovery>,
}

/// A recovery after the loss of a majority of the disks.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Recovery {
    /// The number of the pod whose data is kept. It refuses the recovery while another pod knows a leader.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "cluster", "effect": "none" }))]
    pub survivor: Int<0, 30>,
    /// A name for this recovery that was never used before, such as its date. Each disk takes part in a recovery only once.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "cluster", "effect": "none" }), example = "2026-05-01")]
    pub attempt: LabelValue,
}

impl Default for Membership {
    fn default() -> Self {
        Self { grace: Some(Duration::known("5m")), reader_grace: None, prune: false, recovery: None }
    }
}
