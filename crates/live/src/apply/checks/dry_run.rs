//! Lets the API server try the manifests, the changes of claims, and a pod of each StatefulSet.

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::{Namespace, PersistentVolumeClaim, Pod};
use rqchart::Manifest;
use rqchart_core::plan::{Action, Fate};
use rqchart_core::topology::OPTIONAL_APIS;
use serde_json::{Value, json};

use super::Findings;
use crate::apply::Change;
use crate::apply::actions::{for_server, has_other_appliers};
use crate::apply::sizes::needs_patch;
use crate::cluster::Cluster;
use crate::error::{Error, ErrorKind, Result};
use crate::kubernetes::{MANAGER, items, of_kind, ordinal, reference};

const REJECTED: &str = "rejected";

impl Cluster {
    pub(super) async fn check_dry_run(&self, change: &Change) -> Result<Findings> {
        let (mut found, name, objects) = (Findings::default(), self.namespace(), &change.desired.objects);
        let has_namespace = !matches!(self.api.get::<Namespace>(name).await, Ok(None));
        if !has_namespace && !change.options.create_namespace {
            found.add(
                "missing-namespace",
                format!("the namespace {name} doesn't exist: create it, or add --create-namespace"),
            );
        }
        let changed = objects.iter().filter(|object| change.fate(object).is_some()).collect::<Vec<_>>();
        for (object, result) in
            changed.iter().zip(try_join_all(changed.iter().map(|it| self.try_object(change, it, has_namespace))).await?)
        {
            if let Some(reason) = result {
                found.add(REJECTED, format!("{}: {reason}", reference(object)));
            }
        }
        for action in change.actions().collect::<Vec<_>>() {
            let Action::PatchClaims { pods, claim: template, patch, .. } = action else { continue };
            let prefix = format!("{template}-{}", pods.set.name);
            let is_patched = |claim: &&Manifest| ordinal(&prefix, &claim.name).is_some() && needs_patch(claim, patch);
            let Some(claim) = change.found.claims.iter().find(is_patched) else {
                continue;
            };
            if let Err(error) = self.api.all::<PersistentVolumeClaim>().dry_run().patch(&claim.name, patch).await {
                found.add(REJECTED, error.to_string());
            }
        }
        for set in of_kind(objects, "StatefulSet") {
            if has_namespace && change.fate(set).is_some() {
                let result = self.api.all::<Pod>().dry_run().create(&sample_pod(set)).await;
                if let Some(error) = result.err().filter(is_policy) {
                    found.add(REJECTED, format!("the pods of {}: {error}", reference(set)));
                }
            }
        }
        Ok(found)
    }

    /// Returns why the server refuses an object.
    async fn try_object(&self, change: &Change, object: &Manifest, has_namespace: bool) -> Result<Option<String>> {
        let all = &change.desired.objects;
        let Some(kind) = self.api.like(object).await? else {
            let is_defined = of_kind(all, "CustomResourceDefinition")
                .iter()
                .any(|it| it.text("/spec/names/kind") == Some(&object.kind));
            let from = OPTIONAL_APIS
                .iter()
                .find(|api| api.kind == object.kind)
                .map_or("its CustomResourceDefinition", |api| api.from);
            let version = object.text("/apiVersion").unwrap_or_default();
            return Ok(
                (!is_defined).then(|| format!("the cluster doesn't have this kind in {version}: install {from}"))
            );
        };
        let is_in_new_namespace =
            of_kind(all, "Namespace").iter().any(|it| object.namespace.as_ref() == Some(&it.name));
        if is_in_new_namespace || !has_namespace && !object.is_cluster_scoped() {
            return Ok(None);
        }
        let (kind, sent) = (kind.dry_run(), for_server(object));
        let mut result = kind.apply(MANAGER, &object.name, &sent).await;
        // The real apply comes after a deletion, a takeover or the removal of a partition. So only the object by itself must be valid.
        let is_prepared = change.fate(object) == Some(Fate::Replaced)
            || change.found.find(object).is_some_and(has_other_appliers)
            || object.kind == "StatefulSet" && change.actions().any(|action| matches!(action, Action::Patch { .. }));
        if is_prepared && result.as_ref().is_err_and(|error| error.kind() == ErrorKind::Refused) {
            // The server validates an object before it finds that it "already exists", or that its port is "already allocated".
            result = kind
                .create(&sent)
                .await
                .map(drop)
                .or_else(|it| if it.to_string().contains("already") { Ok(()) } else { Err(it) });
        }
        Ok(result.err().map(|error| error.to_string()))
    }
}

/// Admission controllers, such as that for Pod Security, only see pods.
fn sample_pod(set: &Manifest) -> Value {
    let mut pod = set.object["spec"]["template"].clone();
    pod["metadata"]["generateName"] = format!("{}-", set.name).into();
    let claims = items(&set.object["spec"]["volumeClaimTemplates"]).map(|template| &template["metadata"]["name"]);
    let claims = claims.map(|name| json!({ "name": name, "persistentVolumeClaim": { "claimName": name } }));
    pod["spec"]["volumes"] = items(&pod["spec"]["volumes"]).cloned().chain(claims).collect();
    // The release's own account may not exist yet.
    pod["spec"]["serviceAccountName"] = "default".into();
    pod
}

/// A missing right, a quota or a missing account says nothing about the real pods.
fn is_policy(error: &Error) -> bool {
    let text = error.to_string();
    error.kind() == ErrorKind::Refused
        || ["violates PodSecurity", "denied", "usage per"].iter().any(|part| text.contains(part))
}
