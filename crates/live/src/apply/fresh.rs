//! Starts a first install over if none of its claims has ever got a volume. It has no data, and a claim's class can't change.

use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use kube::api::{DeleteParams, Preconditions};
use rqchart::Manifest;
use rqchart_core::plan::{Fate, ObjectChange};

use crate::cluster::Cluster;
use crate::error::{Error, Result};
use crate::inventory::Inventory;
use crate::kubernetes::{named, of_kind, uid};
use crate::revision::{Revision, last_success};

/// Takes the objects out of the inventory that are deleted before the install, and returns them.
pub(super) fn take_leftovers(found: &mut Inventory, history: &[Revision], changes: &[ObjectChange]) -> Vec<Manifest> {
    let fate = |object: &Manifest| super::fate(changes, object);
    let sets = of_kind(&found.objects, "StatefulSet");
    let needs_claim = |set: &&Manifest| {
        rqchart::plan::scripts_of(set).is_some()
            && named(&set.object["spec"]["template"]["spec"]["volumes"], "data").is_null()
    };
    let has_never_run = last_success(history).is_none()
        && sets.iter().all(needs_claim)
        && found.claims.iter().all(is_unbound)
        && found.pods.iter().all(|pod| pod.text("/status/phase") == Some("Pending"));
    // Without a StatefulSet, an earlier run was interrupted between the deletions.
    let is_corrected = if sets.is_empty() { !history.is_empty() } else { sets.iter().any(|set| fate(set).is_some()) };
    if !(has_never_run && is_corrected) || found.owner.is_some() {
        return Vec::new();
    }
    let is_leftover = |object: &mut Manifest| {
        object.kind == "StatefulSet" || is_unbound(object) && fate(object) == Some(Fate::Replaced)
    };
    found.pods.clear();
    // Only Kubernetes gives a claim this label. A person may have prepared others.
    let claims = found.claims.extract_if(.., |claim| claim.has_rqlite_label());
    found.objects.extract_if(.., is_leftover).chain(claims).collect()
}

/// Whether a claim has no volume, and asks for no data.
fn is_unbound(claim: &Manifest) -> bool {
    claim.kind == "PersistentVolumeClaim"
        && claim.text("/status/phase") == Some("Pending")
        && ["volumeName", "dataSource", "dataSourceRef"].iter().all(|field| claim.object["spec"][field].is_null())
}

impl Cluster {
    pub(super) async fn delete_leftovers(&self, leftovers: &[Manifest]) -> Result<()> {
        let (sets, claims): (Vec<_>, Vec<_>) =
            leftovers.iter().cloned().partition(|object| object.kind == "StatefulSet");
        self.delete_all(&sets, &DeleteParams::foreground()).await?;
        let all = self.api.all::<PersistentVolumeClaim>();
        for claim in &claims {
            let delete = || async {
                let Some(now) = all.get(&claim.name).await?.filter(|now| uid(now) == uid(claim)) else { return Ok(()) };
                if !is_unbound(&now) {
                    return Err(Error::refused(format!(
                        "{} has got a volume meanwhile, so it stays. Try again",
                        claim.name
                    )));
                }
                let unchanged = Preconditions {
                    resource_version: now.text("/metadata/resourceVersion").map(str::to_owned),
                    uid: None,
                };
                all.delete(&claim.name, DeleteParams::background().preconditions(unchanged)).await?;
                all.check_gone(claim).await
            };
            self.options.retry(delete).await?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::kubernetes::manifest;
    use crate::revision::{RevisionStatus, examples};

    #[test]
    fn nothing_is_deleted_if_the_release_may_have_data() {
        let count = |values: &str, spec: Value, status| {
            let objects = rqchart::render(values, &rqchart::Target::default()).unwrap().objects();
            let metadata = json!({ "labels": { "app.kubernetes.io/name": "rqlite" } });
            let claim = json!({ "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": spec, "status": { "phase": "Pending" } });
            let mut found = Inventory { objects, pods: Vec::new(), claims: vec![manifest(claim)], owner: None };
            let change = ObjectChange::new("StatefulSet", None, "rqlite", Fate::Replaced);
            take_leftovers(&mut found, &examples(&[status]), &[change]).len()
        };
        assert_eq!(count("", json!({}), RevisionStatus::Failed), 2);
        assert_eq!(count("", json!({}), RevisionStatus::Succeeded), 0);
        assert_eq!(count("", json!({ "volumeName": "a" }), RevisionStatus::Failed), 0);
        assert_eq!(count("", json!({ "dataSource": {} }), RevisionStatus::Failed), 0);
        assert_eq!(count("storage: {ephemeral: true}", json!({}), RevisionStatus::Failed), 0);
    }
}
