//! The facts about a release that decide about its members, disks and restarts.

use std::collections::BTreeMap;

use crate::rqlited::Version;
use crate::settings::Quantity;

/// The old or the new state of a release.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct State {
    /// The StatefulSets.
    pub sets: Vec<Set>,
}

/// The role of a StatefulSet's pods in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SetRole {
    /// The first pods vote.
    Voters {
        /// The first ordinal that never votes.
        max_voters: u32,
    },
    /// No pod votes.
    Readers,
    /// Unknown: the StatefulSet was not made by this chart.
    Other,
}

/// How pods are updated.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Strategy {
    /// Kubernetes replaces the pods, from the highest ordinal down to the partition.
    Rolling {
        /// The lowest ordinal that is replaced.
        partition: u32,
    },
    /// Pods are replaced when somebody deletes them.
    OnDelete,
}

/// How a port is protected.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Traffic {
    /// Whether it uses TLS.
    pub tls: bool,
    /// Whether the other side must show a certificate, too.
    pub mutual: bool,
}

/// The facts about a StatefulSet.
#[derive(Debug, Clone, PartialEq)]
#[expect(clippy::struct_excessive_bools, reason = "each is a fact of its own")]
pub struct Set {
    /// The name, which is also the prefix of its pods' names.
    pub name: String,
    /// The namespace.
    pub namespace: Option<String>,
    /// The role of its pods in the cluster.
    pub role: SetRole,
    /// The number of pods; `None` if an autoscaler decides.
    pub replicas: Option<u32>,
    /// The headless Service, which is a part of the pods' addresses.
    pub service: String,
    /// The labels that select its pods.
    pub selector: BTreeMap<String, String>,
    /// How pods are updated.
    pub strategy: Strategy,
    /// The PVCs of each pod.
    pub claims: Vec<Claim>,
    /// Whether claims are deleted together with the StatefulSet.
    pub deletes_with_set: bool,
    /// Whether claims are deleted together with their pods in a scale-in.
    pub deletes_when_scaled: bool,
    /// The name of the container that runs rqlited.
    pub container: String,
    /// The image of that container.
    pub image: String,
    /// The version of rqlite, if the image's tag is one.
    pub version: Option<Version>,
    /// How long a voter may be unreachable before the leader removes it; `None` means forever.
    pub grace: Option<String>,
    /// The same for members without a vote.
    pub reader_grace: Option<String>,
    /// Whether a Deployment removes the members of deleted pods after a scale-in.
    pub prunes: bool,
    /// The recovery that `membership.recovery` asks for.
    pub recovery: Option<Recovery>,
    /// Whether clients must log in.
    pub authenticates: bool,
    /// The traffic with clients.
    pub clients: Traffic,
    /// The traffic between nodes.
    pub nodes: Traffic,
}

/// A recovery after the loss of most disks. The survivor becomes the only member when it starts, unless another pod knows a
/// leader.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Recovery {
    /// The ordinal of the survivor.
    pub survivor: u32,
    /// The name of this recovery. Each disk takes part in a recovery of one name only once.
    pub attempt: String,
}

/// A PersistentVolumeClaim (PVC) that each pod of a StatefulSet has.
#[derive(Debug, Clone, PartialEq)]
pub struct Claim {
    /// The name in the claim template.
    pub name: String,
    /// The requested size.
    pub size: Option<Quantity>,
}

/// The name of the claim template that holds the database.
pub(crate) const DATABASE: &str = "data";

/// Returns whether the name of an image is `rqlite`, in any registry.
pub fn is_rqlite_image(image: &str) -> bool {
    let reference = image.split('@').next().unwrap_or_default();
    reference.rsplit('/').next().and_then(|name| name.split(':').next()) == Some("rqlite")
}

impl Set {
    /// Creates the voters' StatefulSet as the default values do.
    pub fn voters(name: &str, namespace: &str, replicas: u32) -> Self {
        Self {
            name: name.to_owned(),
            namespace: Some(namespace.to_owned()),
            role: SetRole::Voters { max_voters: 5 },
            replicas: Some(replicas),
            service: format!("{name}-headless"),
            selector: BTreeMap::from([("app.kubernetes.io/instance".to_owned(), name.to_owned())]),
            strategy: Strategy::Rolling { partition: 0 },
            claims: vec![Claim { name: DATABASE.to_owned(), size: None }],
            deletes_with_set: false,
            deletes_when_scaled: false,
            container: "rqlite".to_owned(),
            image: String::new(),
            version: None,
            grace: Some("90s".to_owned()),
            reader_grace: Some("90s".to_owned()),
            prunes: false,
            recovery: None,
            authenticates: false,
            clients: Traffic::default(),
            nodes: Traffic::default(),
        }
    }

    /// Returns how many of its pods vote.
    pub fn voting(&self) -> u32 {
        match self.role {
            SetRole::Voters { max_voters } => self.replicas.unwrap_or(1).min(max_voters),
            SetRole::Readers | SetRole::Other => 0,
        }
    }

    pub(crate) fn votes(&self, ordinal: u32) -> bool {
        matches!(self.role, SetRole::Voters { max_voters } if ordinal < max_voters)
    }

    /// How long the pod with this ordinal may be unreachable before the leader removes it, and the setting for that.
    pub(crate) fn grace_of(&self, ordinal: u32) -> Option<(&str, &'static str)> {
        // Without a reader grace, members without a vote have the grace of the voters.
        if self.votes(ordinal) || self.grace == self.reader_grace {
            Some((self.grace.as_deref()?, "membership.grace"))
        } else {
            Some((self.reader_grace.as_deref()?, "membership.readerGrace"))
        }
    }

    /// Whether its pods are members of the cluster, as far as known.
    pub(crate) fn is_rqlite(&self) -> bool {
        self.role != SetRole::Other
    }

    /// Whether it has the voters of the official Helm chart.
    pub(crate) fn is_official(&self) -> bool {
        let component = self.selector.get("app.kubernetes.io/component");
        !self.is_rqlite() && component.is_some_and(|component| component == "voter")
    }

    /// Whether it runs rqlite, but isn't from this chart. The official chart's readers don't count.
    pub(crate) fn is_foreign_rqlite(&self) -> bool {
        let is_readers = self.selector.get("app.kubernetes.io/component").is_some_and(|it| it == "readonly");
        self.is_official() || !self.is_rqlite() && !is_readers && is_rqlite_image(&self.image)
    }

    pub(crate) fn with_replicas(&self, replicas: Option<u32>) -> Self {
        Self { replicas, ..self.clone() }
    }

    /// The name of the pod with this ordinal.
    pub(crate) fn pod(&self, ordinal: u32) -> String {
        format!("{}-{ordinal}", self.name)
    }

    /// Whether the database is in claims, and not in the pods.
    pub fn has_claims(&self) -> bool {
        self.claims.iter().any(|claim| claim.name == DATABASE)
    }

    /// Whether its pods have claims that those of `old` lack.
    pub(crate) fn has_more_claims(&self, old: &Self) -> bool {
        self.claims.iter().any(|claim| old.claims.iter().all(|known| known.name != claim.name))
    }

    pub(crate) fn claim_size(&self, name: &str) -> Option<&Quantity> {
        self.claims.iter().find(|claim| claim.name == name)?.size.as_ref()
    }

    /// Whether Services and budgets of one StatefulSet would select the pods of the other, too.
    pub(crate) fn shares_labels(&self, other: &Self) -> bool {
        self.namespace == other.namespace && self.selector == other.selector
    }

    pub(crate) fn is_same(&self, other: &Self) -> bool {
        self.name == other.name && self.namespace == other.namespace
    }

    /// Whether both run the same image. Only the digest counts, if both have one.
    pub(crate) fn has_same_image(&self, other: &Self) -> bool {
        let digest = |set: &'_ Self| set.image.split_once('@').map(|(_, digest)| digest.to_owned());
        self.image == other.image || digest(self).is_some_and(|own| Some(own) == digest(other))
    }

    /// The image with another version as its tag.
    pub(crate) fn image_with(&self, version: Version) -> String {
        let image = self.image.split('@').next().unwrap_or(&self.image);
        // A colon before a slash belongs to the port of a registry.
        let end = image.rfind(':').filter(|colon| !image[*colon..].contains('/')).unwrap_or(image.len());
        format!("{}:{version}", &image[..end])
    }
}

impl State {
    pub(crate) fn voters(&self) -> Option<&Set> {
        self.sets.iter().find(|set| matches!(set.role, SetRole::Voters { .. }))
    }

    /// The StatefulSet that the rows can be copied from: the voters, also those of another chart.
    pub(crate) fn source(&self) -> Option<&Set> {
        self.voters().or_else(|| self.sets.iter().find(|set| set.is_foreign_rqlite()))
    }

    /// Whether it has a StatefulSet with the same name and namespace that asks for pods.
    pub(crate) fn has_pods(&self, set: &Set) -> bool {
        self.find(set).is_some_and(|set| set.replicas != Some(0))
    }

    /// The StatefulSet with the same name and namespace.
    pub(crate) fn find(&self, set: &Set) -> Option<&Set> {
        self.sets.iter().find(|other| other.is_same(set))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_new_tag_replaces_the_old_one() {
        for (image, expected) in [
            ("docker.io/rqlite/rqlite:8.43.4", "docker.io/rqlite/rqlite:9.4.5"),
            ("localhost:5000/rqlite", "localhost:5000/rqlite:9.4.5"),
            ("rqlite/rqlite:8.43.4@sha256:00", "rqlite/rqlite:9.4.5"),
        ] {
            let set = Set { image: image.to_owned(), ..Set::voters("rqdb", "default", 3) };
            assert_eq!(set.image_with(Version { major: 9, minor: 4, patch: 5 }), expected);
        }
    }
}
