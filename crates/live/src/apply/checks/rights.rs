//! Asks whether the user may do what the steps need. The dry run shows that for the manifests.

use std::collections::BTreeSet;

use futures_util::future::try_join_all;
use k8s_openapi::api::authorization::v1::SelfSubjectAccessReview;
use rqchart_core::kinds;
use rqchart_core::plan::{Action, Condition};
use serde_json::json;

use super::Findings;
use crate::apply::Change;
use crate::cluster::Cluster;
use crate::error::Result;
use crate::kubernetes::is_deleted;

/// An API group, a resource and a verb.
type Right = (&'static str, String, &'static str);

impl Cluster {
    pub(super) async fn check_rights(&self, change: &Change) -> Result<Findings> {
        let needed = needed(change);
        let api = self.api.in_namespace(None);
        let reviews = try_join_all(needed.iter().map(|(group, path, verb)| {
            let (resource, subresource) = path.split_once('/').unwrap_or((path, ""));
            let wish = json!({ "namespace": self.namespace(), "group": group, "resource": resource, "subresource": subresource, "verb": verb });
            let api = &api;
            async move { api.create::<SelfSubjectAccessReview>(&json!({ "spec": { "resourceAttributes": wish } })).await }
        }));
        let mut found = Findings::default();
        for ((group, resource, verb), review) in needed.iter().zip(reviews.await?) {
            if review.object["status"]["allowed"] != true {
                let rule = format!("{{apiGroups: [{group:?}], resources: [{resource}], verbs: [{verb}]}}");
                found.add("forbidden", format!("add this rule to a Role in {}: {rule}", self.namespace()));
            }
        }
        Ok(found)
    }
}

fn needed(change: &Change) -> BTreeSet<Right> {
    let on = |kind: &str, verb| kinds::find(kind).map(|kind| (kind.group, kind.resource(), verb));
    let mut rights = BTreeSet::from([("", "pods/portforward".to_owned(), "get")]);
    rights.extend(["create", "patch"].map(|verb| ("coordination.k8s.io", "leases".to_owned(), verb)));
    rights.extend(["create", "patch"].into_iter().filter_map(|verb| on("Secret", verb)));
    if change.rescues && change.found.pods.iter().any(is_deleted) {
        rights.extend(on("Pod", "patch")); // to hand them to the new StatefulSet
    }
    rights.extend(change.leftovers.iter().filter_map(|object| on(&object.kind, "delete")));
    for action in change.actions() {
        match action {
            Action::Apply { .. } => {
                rights.extend(change.desired.objects.iter().filter_map(|object| on(&object.kind, "patch")));
                rights.extend(on("Pod", "delete")); // for the way back
            }
            Action::Delete { objects, .. } => {
                rights.extend(objects.iter().filter_map(|object| on(&object.kind, "delete")));
            }
            Action::OrphanPods { .. } => rights.extend(on("StatefulSet", "delete")),
            Action::ReplacePod { .. } | Action::ReplacePods { claim: None, .. } => rights.extend(on("Pod", "delete")),
            Action::DeleteClaims { .. } | Action::ReplacePods { .. } => {
                rights.extend(on("PersistentVolumeClaim", "delete"));
            }
            Action::Wait { condition: Condition::Answers { .. }, .. } => {
                rights.insert(("", "pods/exec".to_owned(), "get"));
            }
            _ => {}
        }
    }
    rights
}
