//! Asks whether the user may do what the steps need. The dry run shows that for the manifests.

use std::collections::BTreeSet;

use futures_util::future::try_join_all;
use k8s_openapi::api::authorization::v1::SelfSubjectAccessReview;
use rqchart_core::kinds;
use rqchart_core::plan::{Action, Condition};
use serde_json::json;

use super::FORBIDDEN;
use super::Findings;
use crate::act::apply::Change;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::is_deleted;
use crate::error::Result;

/// An API group, a resource and a verb.
type Right = (&'static str, String, &'static str);

impl Cluster {
    pub(super) async fn check_rights(&self, change: &Change) -> Result<Findings> {
        let needed = needed(change);
        let api = self.api.in_namespace(None);
        let reviews = try_join_all(needed.iter().map(|(group, path, verb)| {
            let (resource, subresource) = path.split_once('/').unwrap_or((path, ""));
            let attributes = json!({ "namespace": self.namespace(), "group": group, "resource": resource, "subresource": subresource, "verb": verb });
            let api = &api;
            async move { api.create::<SelfSubjectAccessReview>(&json!({ "spec": { "resourceAttributes": attributes } })).await }
        }));
        let mut found = Findings::default();
        for ((group, resource, verb), review) in needed.iter().zip(reviews.await?) {
            if review.object["status"]["allowed"] != true {
                let rule = format!("{{apiGroups: [{group:?}], resources: [{resource}], verbs: [{verb}]}}");
                found.add(FORBIDDEN, format!("add this rule to a Role in {}: {rule}", self.namespace()));
            }
        }
        Ok(found)
    }
}

fn needed(change: &Change) -> BTreeSet<Right> {
    let mut rights = BTreeSet::from([("", "pods/portforward".to_owned(), "get")]);
    rights.extend(["create", "patch"].map(|verb| ("coordination.k8s.io", "leases".to_owned(), verb)));
    rights.extend(["create", "patch"].into_iter().filter_map(|verb| on("Secret", verb)));
    if change.rescues && change.found.pods.iter().any(is_deleted) {
        rights.extend(on("Pod", "patch")); // to hand them to the new StatefulSet
    }
    rights.extend(change.leftovers.iter().filter_map(|object| on(&object.kind, "delete")));
    rights.extend(change.actions().flat_map(|action| for_action(action, change)));
    rights
}

fn on(kind: &str, verb: &'static str) -> Option<Right> {
    kinds::find(kind).map(|kind| (kind.group, kind.resource(), verb))
}

/// Returns what an action needs besides reading objects and forwarding ports.
#[allow(clippy::match_same_arms, reason = "a test checks that each variant is named")]
fn for_action(action: &Action, change: &Change) -> Vec<Right> {
    let (kinds, verb) = match action {
        Action::Check { condition, .. } | Action::Wait { condition, .. } => {
            return Vec::from_iter(for_condition(condition));
        }
        Action::Apply { .. } => {
            let applied = change.desired.objects.iter().filter_map(|object| on(&object.kind, "patch"));
            return applied.chain(on("Pod", "delete")).collect(); // pods for the way back
        }
        Action::Scale { .. } | Action::SetImage { .. } | Action::ForgetReplicas { .. } => {
            (vec!["StatefulSet"], "patch")
        }
        Action::Patch { objects, .. } => (objects.iter().map(|object| object.kind.as_str()).collect(), "patch"),
        Action::PatchClaims { .. } => (vec!["PersistentVolumeClaim"], "patch"),
        Action::Delete { objects, .. } => (objects.iter().map(|object| object.kind.as_str()).collect(), "delete"),
        Action::DeleteClaims { .. } => (vec!["PersistentVolumeClaim"], "delete"),
        Action::OrphanPods { .. } => (vec!["StatefulSet"], "delete"),
        Action::ReplacePod { .. } | Action::ReplacePods { claim: None, .. } => (vec!["Pod"], "delete"),
        Action::ReplacePods { .. } => (vec!["Pod", "PersistentVolumeClaim"], "delete"),
        Action::Confirm | Action::Stop | Action::RemoveMembers { .. } | Action::BackUp { .. } | Action::Load { .. } => {
            return Vec::new();
        }
        _ => return Vec::new(),
    };
    kinds.into_iter().filter_map(|kind| on(kind, verb)).collect()
}

#[allow(clippy::match_same_arms, reason = "a test checks that each variant is named")]
fn for_condition(condition: &Condition) -> Option<Right> {
    match condition {
        Condition::Answers { .. } => Some(("", "pods/exec".to_owned(), "get")),
        Condition::Accepted { .. }
        | Condition::Exported { .. }
        | Condition::StorageClass { .. }
        | Condition::Field { .. }
        | Condition::PodsReady { .. }
        | Condition::SetReady { .. }
        | Condition::RolledOut { .. }
        | Condition::Stable { .. }
        | Condition::BackupFits { .. }
        | Condition::NoNewerRows { .. }
        | Condition::DataFits { .. } => None,
        _ => None,
    }
}
