//! What identifies an object in a cluster. Manifests, references and changes all compare through this type.

use std::fmt;

use crate::kinds::{find, is_custom_group};
use crate::topology::OPTIONAL_APIS;

/// The kind of an object with its API group, in any version.
#[derive(Debug, Clone, Copy)]
pub struct GroupKind<'a> {
    /// Only a custom resource has one. A stored reference may lack it.
    pub group: Option<&'a str>,
    /// The name of the kind.
    pub name: &'a str,
}

impl<'a> GroupKind<'a> {
    /// Takes any API group. Kubernetes' own kinds have distinct names, also if they have moved to another group.
    pub fn new(group: &'a str, name: &'a str) -> Self {
        Self { group: is_custom_group(group).then_some(group), name }
    }

    /// Returns the name, or an empty text if the kind only shares its name with one that rqchart knows.
    pub fn known(self) -> &'a str {
        if self.group.is_some_and(|group| is_namesake(group, self.name)) { "" } else { self.name }
    }

    /// Whether both are the same. A kind without a group is any kind of that name, except a namesake of a known one.
    pub fn is(self, other: GroupKind<'_>) -> bool {
        self.name == other.name
            && match self.group.zip(other.group) {
                Some((one, other)) => one == other,
                None => self.known() == other.known(),
            }
    }

    /// Returns the name with which kubectl finds exactly this kind.
    pub fn resource(self) -> String {
        let name = self.name.to_lowercase();
        self.group.map_or_else(|| name.clone(), |group| format!("{name}.{group}"))
    }
}

/// An object, or something that names one.
pub trait HasKind {
    /// Returns the object's kind with its API group.
    fn group_kind(&self) -> GroupKind<'_>;

    /// Returns the kind, or an empty text if that only shares its name with one that rqchart knows. Rules ask this, and not `kind`.
    fn known_kind(&self) -> &str {
        self.group_kind().known()
    }
}

/// Writes the name. A namesake of a known kind also gets its group: `NetworkPolicy.projectcalico.org`.
impl fmt::Display for GroupKind<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.group.filter(|_| self.known() != self.name) {
            Some(group) => write!(f, "{}.{group}", self.name),
            None => f.write_str(self.name),
        }
    }
}

/// Returns whether a custom resource only shares its name with a kind that rqchart knows, as Calico's NetworkPolicy and Knative's
/// Service do.
fn is_namesake(group: &str, name: &str) -> bool {
    let optional = || OPTIONAL_APIS.iter().find(|api| api.kind == name)?.api_version.split('/').next();
    is_custom_group(group) && find(name).map(|kind| kind.group).or_else(optional).is_some_and(|known| known != group)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_kind_without_a_group_is_no_namesake() {
        let kind = GroupKind::new;
        for (one, other, expected) in [
            (kind("networking.k8s.io", "Ingress"), kind("extensions", "Ingress"), true),
            (kind("networking.k8s.io", "NetworkPolicy"), kind("projectcalico.org", "NetworkPolicy"), false),
            (kind("traefik.io", "IngressRoute"), kind("traefik.containo.us", "IngressRoute"), false),
            (kind("", "IngressRoute"), kind("traefik.io", "IngressRoute"), true),
            (kind("", "Certificate"), kind("cert-manager.io", "Certificate"), true),
            (kind("", "Certificate"), kind("acm.services.k8s.aws", "Certificate"), false),
        ] {
            assert_eq!([one.is(other), other.is(one)], [expected; 2], "{one:?} and {other:?}");
        }
    }
}
