//! Kubernetes nodes. Their type is `KubeNode`, because a `Node` is one rqlited.

use super::{Observation, SeenPod};

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct KubeNode {
    pub(crate) name: String,
    pub(crate) zone: Option<String>,
    pub(crate) health: Health,
    pub(crate) is_cordoned: bool,
    /// A condition under which its kubelet evicts pods, such as `DiskPressure`.
    pub(crate) pressure: Option<&'static str>,
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(crate) enum Health {
    #[default]
    Ready,
    NotReady,
    /// A pod or a volume names it, but it has no Node object.
    Gone,
    /// Nodes can't be read, but a pod has the marks of a node that isn't Ready.
    SeemsDown,
}

/// The nodes that can use a volume.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) enum Reach {
    /// The claim has no volume yet, or that wasn't read.
    #[default]
    Unknown,
    /// The disk is a part of this node.
    Local(String),
    /// The disk outlives its node.
    Network { nodes: Vec<String>, zone: Option<String> },
}

impl KubeNode {
    pub(crate) fn is_down(&self) -> bool {
        self.health != Health::Ready
    }

    /// Whether a pod should be started on it.
    pub(crate) fn is_usable(&self) -> bool {
        !self.is_down() && !self.is_cordoned && self.pressure.is_none()
    }

    /// Returns a sentence about its state.
    pub(crate) fn describe(&self) -> String {
        let state = match (self.health, self.pressure) {
            (Health::NotReady, _) => "is NotReady",
            (Health::Gone, _) => "is gone from the cluster",
            (Health::SeemsDown, _) => "seems to be down",
            (Health::Ready, _) if self.is_cordoned => "is cordoned",
            (Health::Ready, Some(pressure)) => &format!("has {pressure}"),
            (Health::Ready, None) => "is Ready",
        };
        format!("the node {} {state}", self.name)
    }
}

impl Reach {
    pub(crate) fn includes(&self, node: &str) -> bool {
        match self {
            Self::Unknown => true,
            Self::Local(name) => name == node,
            Self::Network { nodes, .. } => nodes.iter().any(|name| name == node),
        }
    }

    pub(crate) fn local(&self) -> Option<&str> {
        if let Self::Local(node) = self { Some(node) } else { None }
    }
}

impl SeenPod {
    /// Returns the node that it is on, or else the one that a volume binds it to.
    pub(crate) fn home(&self) -> Option<&str> {
        self.node.as_deref().or_else(|| self.claims().find_map(|claim| claim.reach.local()))
    }
}

impl Observation {
    pub(crate) fn kube_node(&self, name: &str) -> Option<&KubeNode> {
        self.kube_nodes.iter().find(|node| node.name == name)
    }

    pub(crate) fn home_of(&self, pod: &SeenPod) -> Option<&KubeNode> {
        self.kube_node(pod.home()?)
    }

    /// Returns the node of a pod that doesn't answer, if it is down.
    pub(crate) fn dead_home_of(&self, pod: &SeenPod) -> Option<&KubeNode> {
        self.home_of(pod).filter(|node| node.is_down() && pod.state.is_none())
    }
}
