//! Checks that the user has the RBAC permissions that the steps need. The dry run checks those for the manifests.

use std::collections::BTreeSet;

use futures_util::future::try_join_all;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt;
use rqchart_core::internal::kinds;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::{Action, Condition};

use super::Report;
use crate::connect::cluster::Cluster;
use crate::error::Result;
use crate::judge::change::Change;
use crate::judge::change::ids::FORBIDDEN;

/// A permission in the release's namespace.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
pub(in crate::act::apply) struct ResourceAttributes {
    group: &'static str,
    /// With its subresource, as in a Role: `pods/exec`.
    resource: String,
    verb: &'static str,
}

impl ResourceAttributes {
    fn new(group: &'static str, resource: &str, verb: &'static str) -> Self {
        Self { group, resource: resource.to_owned(), verb }
    }

    fn for_kind(kind: &str, verb: &'static str) -> Option<Self> {
        kinds::find(kind).map(|kind| Self { group: kind.group, resource: kind.resource(), verb })
    }
}

impl Cluster {
    /// Asks for the permissions that each change of objects needs. Call this on a stage, which keeps the answers.
    pub(in crate::act::apply) async fn review_permissions_ahead(&self) {
        let mut needed = basic_permissions();
        let kinds = ["StatefulSet", "Service", "ConfigMap", "ServiceAccount"];
        needed.extend(kinds.into_iter().filter_map(|kind| ResourceAttributes::for_kind(kind, "patch")));
        needed.insert(ResourceAttributes::new("", "pods", "delete"));
        _ = try_join_all(needed.iter().map(|it| self.api.is_allowed(it.group, &it.resource, it.verb))).await;
    }

    pub(super) async fn check_rbac(&self, change: &Change) -> Result<Report> {
        let needed = permissions(change);
        let reviews = try_join_all(needed.iter().map(|it| self.api.is_allowed(it.group, &it.resource, it.verb)));
        let mut found = Report::default();
        for (ResourceAttributes { group, resource, verb }, is_allowed) in needed.iter().zip(reviews.await?) {
            if !is_allowed {
                let rule = format!("{{apiGroups: [{group:?}], resources: [{resource}], verbs: [{verb}]}}");
                found.add(FORBIDDEN, format!("add this RBAC rule to a Role in {}: {rule}", self.namespace()));
            }
        }
        Ok(found)
    }
}

fn basic_permissions() -> BTreeSet<ResourceAttributes> {
    let mut needed = BTreeSet::from([ResourceAttributes::new("", "pods/portforward", "get")]);
    for verb in ["create", "patch"] {
        needed.insert(ResourceAttributes::new("coordination.k8s.io", "leases", verb));
        needed.insert(ResourceAttributes::new("", "secrets", verb));
    }
    needed
}

fn permissions(change: &Change) -> BTreeSet<ResourceAttributes> {
    let mut needed = basic_permissions();
    if change.kind.works_during_outage() && change.found.pods.iter().any(ObjectExt::is_terminating) {
        needed.insert(ResourceAttributes::new("", "pods", "patch")); // so that the new StatefulSet adopts them
    }
    needed.extend(
        change.leftovers.iter().filter_map(|object| ResourceAttributes::for_kind(object.known_kind(), "delete")),
    );
    needed.extend(change.actions().filter_map(|action| action_permissions(action, &change.desired.objects)).flatten());
    needed
}

/// Returns the permissions that an action needs besides reading objects and forwarding ports. `None` for an unknown action.
pub(in crate::act::apply) fn action_permissions(
    action: &Action,
    manifests: &[Manifest],
) -> Option<Vec<ResourceAttributes>> {
    let (kinds, verb) = match action {
        Action::Check { condition, .. } | Action::Wait { condition, .. } => return condition_permissions(condition),
        Action::Apply { .. } => {
            let applied =
                manifests.iter().filter_map(|object| ResourceAttributes::for_kind(object.known_kind(), "patch"));
            return Some(applied.chain([ResourceAttributes::new("", "pods", "delete")]).collect()); // for a revert
        }
        Action::Scale { set, .. } | Action::SetImage { set, .. } | Action::ForgetReplicas { set, .. } => {
            (vec![set.kind.as_str()], "patch")
        }
        Action::Patch { objects, .. } => {
            (objects.iter().map(rqchart_core::plan::ObjectRef::known_kind).collect(), "patch")
        }
        Action::PatchClaims { .. } => (vec!["PersistentVolumeClaim"], "patch"),
        Action::Delete { objects, .. } => {
            (objects.iter().map(rqchart_core::plan::ObjectRef::known_kind).collect(), "delete")
        }
        Action::DeleteClaims { .. } => (vec!["PersistentVolumeClaim"], "delete"),
        Action::OrphanPods { .. } => (vec!["StatefulSet"], "delete"),
        Action::ReplacePod { .. } | Action::ReplacePods { claim: None, .. } => (vec!["Pod"], "delete"),
        Action::ReplacePods { .. } => (vec!["Pod", "PersistentVolumeClaim"], "delete"),
        Action::RunHook { hook, .. } => {
            let write = if matches!(hook.known_kind(), "Job" | "Pod") { "create" } else { "patch" };
            let verbs = ["get", write, "delete"].into_iter();
            return Some(verbs.filter_map(|verb| ResourceAttributes::for_kind(hook.known_kind(), verb)).collect());
        }
        Action::StartTemporary { .. } => {
            let verbs = ["create", "patch", "delete"].into_iter();
            return Some(verbs.filter_map(|verb| ResourceAttributes::for_kind("Deployment", verb)).collect());
        }
        Action::Confirm
        | Action::Stop
        | Action::CleanUpHooks { .. }
        | Action::RemoveMembers { .. }
        | Action::BackUp { .. }
        | Action::Load { .. } => return Some(Vec::new()),
        _ => return None,
    };
    Some(kinds.into_iter().filter_map(|kind| ResourceAttributes::for_kind(kind, verb)).collect())
}

fn condition_permissions(condition: &Condition) -> Option<Vec<ResourceAttributes>> {
    match condition {
        Condition::Answers { .. } => Some(vec![ResourceAttributes::new("", "pods/exec", "get")]),
        Condition::Accepted { .. }
        | Condition::Exported { .. }
        | Condition::StorageClass { .. }
        | Condition::Field { .. }
        | Condition::PodsReady { .. }
        | Condition::SetReady { .. }
        | Condition::RolledOut { .. }
        | Condition::Stable { .. }
        | Condition::WorkloadsReady { .. }
        | Condition::NoNewerRows { .. }
        | Condition::DataFits { .. } => Some(Vec::new()),
        _ => None,
    }
}
