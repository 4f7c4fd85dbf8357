//! Finds who else manages the objects of a cluster. Helm, Argo CD and Flux have steps of their own; all others are only named.

use std::collections::{BTreeSet, HashMap};

use rqchart_core::internal::plan::{Context, GitOps, HelmRelease};
use serde_json::Value;

use crate::Manifest;
use crate::objects::Identity;
use crate::objects::views::{ObjectExt as _, entries, field_of};

/// The old objects as they were read, with the marks of their owners.
pub(crate) struct Owners<'a>(HashMap<Identity<'a>, &'a Manifest>);

impl<'a> Owners<'a> {
    /// `namespace` is that of objects without one.
    pub(crate) fn new(read: &'a [Manifest], namespace: Option<&'a str>) -> Self {
        Self(read.iter().map(|object| (object.identity(namespace), object)).collect())
    }

    /// Adds the owners of a StatefulSet, unless an earlier one has had some.
    pub(crate) fn add(&self, set: &Manifest, context: &mut Context) {
        let Some(read) = self.0.get(&set.identity(None)).filter(|read| read.is_kind("StatefulSet")) else { return };
        context.helm = context.helm.take().or_else(|| helm_release(read));
        context.gitops = context.gitops.take().or_else(|| gitops(read).filter(|_| read.is_live()));
    }

    /// Returns the [`pruning_tool`] of an object that is in a cluster.
    pub(crate) fn pruning_tool(&self, manifest: &Manifest) -> Option<String> {
        pruning_tool(self.0.get(&manifest.identity(None)).filter(|read| read.is_live())?)
    }

    /// Returns the names of an object's other managers. Those of single fields count only if it is applied.
    pub(crate) fn others(&self, manifest: &Manifest, is_applied: bool) -> Option<String> {
        let live = self.0.get(&manifest.identity(None)).filter(|it| gitops(it).is_none() && !has_helm_mark(it))?;
        let managers = live.managed_fields().filter_map(|entry| {
            let is_taken = is_applied && sets_any(&manifest.object, &entry["fieldsV1"]);
            // kubectl stands for a person, who won't undo the change.
            let is_tool = |name: &&str| !(name.starts_with("kubectl") || name.starts_with("rqchart"));
            entry["manager"].as_str().filter(is_tool).filter(|_| is_taken).map(str::to_owned)
        });
        let owners = live
            .owner_references()
            .filter_map(|owner| Some(format!("{}/{}", owner["kind"].as_str()?, owner["name"].as_str()?)));
        let names = Vec::from_iter(managers.chain(owners).collect::<BTreeSet<_>>()).join(", ");
        (!names.is_empty()).then_some(names)
    }
}

/// Returns the Helm release that owns an object, if that is a StatefulSet from a cluster.
pub fn helm_release(object: &Manifest) -> Option<HelmRelease> {
    let name = object.annotation("meta.helm.sh/release-name").filter(|_| object.is_kind("StatefulSet"))?;
    Some(HelmRelease::new(name, object.annotation("meta.helm.sh/release-namespace").or(object.namespace.as_deref())?))
}

/// Returns whether Helm has installed an object.
pub fn has_helm_mark(object: &Manifest) -> bool {
    object.annotation("meta.helm.sh/release-name").is_some()
}

/// Returns the name of the tool that manages an object, and that deletes the objects which are no longer rendered.
pub(super) fn pruning_tool(object: &Manifest) -> Option<String> {
    gitops(object).map(|tool| tool.to_string()).or_else(|| has_helm_mark(object).then(|| "Helm".to_owned()))
}

/// Returns the controller whose marks an object has.
pub fn gitops(object: &Manifest) -> Option<GitOps> {
    let flux = [("helm", "helmrelease"), ("kustomize", "kustomization")].into_iter().find_map(|(tool, kind)| {
        let text = |key: &str| object.label(&format!("{tool}.toolkit.fluxcd.io/{key}")).map(str::to_owned);
        Some(GitOps::Flux { kind, name: text("name")?, namespace: text("namespace")? })
    });
    let tracked = object.annotation("argocd.argoproj.io/tracking-id").and_then(|id| id.split(':').next());
    let application = tracked.or(object.label("argocd.argoproj.io/instance")).map(str::to_owned);
    // With tracking by the label app.kubernetes.io/instance, only this shows Argo CD.
    let is_argo_cd = object.managed_fields().any(is_of_argo_cd);
    flux.or((application.is_some() || is_argo_cd).then_some(GitOps::ArgoCd(application)))
}

/// Returns whether Helm, Argo CD or Flux has applied an object. Their labels don't show that, because `kubectl expose` copies labels.
pub(super) fn was_applied_by_tool(object: &Manifest) -> bool {
    has_helm_mark(object)
        || object.annotation("argocd.argoproj.io/tracking-id").is_some()
        || object.managed_fields().any(|entry| is_of_argo_cd(entry) || entry["manager"] == "kustomize-controller")
}

/// Returns whether an entry of `managedFields` belongs to Helm, Argo CD or Flux.
pub fn is_of_owner(entry: &Value) -> bool {
    let metadata = &entry["fieldsV1"]["f:metadata"];
    let has_mark =
        |mark: &&str| ["f:labels", "f:annotations"].iter().any(|map| metadata[map][format!("f:{mark}")].is_object());
    is_of_argo_cd(entry) || super::defaults::TOOL_MARKS.iter().any(has_mark)
}

fn is_of_argo_cd(entry: &Value) -> bool {
    entry["manager"].as_str().is_some_and(|name| name.starts_with("argocd-"))
}

/// Returns whether a value sets one of the fields, which are in the format `FieldsV1`.
fn sets_any(value: &Value, fields: &Value) -> bool {
    entries(fields).iter().any(|(key, inner)| {
        field_of(value, key).is_some_and(|value| entries(inner).is_empty() || sets_any(value, inner))
    })
}

#[cfg(test)]
mod tests {
    use rqchart_core::plan::{ConsequenceKind, Fate};
    use serde_json::json;

    use super::*;
    use crate::plan::{Plan, PlanVerdict, Sources, plan};
    use crate::{Target, render};

    /// Plans a change of a release whose objects are in a cluster, after an edit of each.
    fn plan_live(values: &str, edit: impl Fn(&mut Value)) -> Plan {
        let [mut old, new] = ["", values].map(|values| render(values, &Target::default()).unwrap().objects());
        for manifest in &mut old {
            manifest.object["metadata"]["uid"] = json!("1");
            edit(&mut manifest.object);
        }
        plan(&old, &new, &Sources::default())
    }

    fn others(plan: &Plan) -> String {
        plan.consequences.iter().filter(|it| it.id == ConsequenceKind::OtherManager).map(|it| &*it.message).collect()
    }

    #[test]
    fn a_release_with_owner_references_is_no_first_install() {
        let owned =
            |object: &mut Value| object["metadata"]["ownerReferences"] = json!([{ "kind": "Database", "name": "a" }]);
        let plan = plan_live("image: {tag: 9.4.5}", owned);
        assert_eq!(plan.consequences[0].id, ConsequenceKind::DowngradeImpossible);
        assert!(others(&plan).contains("Database/a"));
        assert_eq!(plan_live("", owned).consequences, []);
        assert!(plan_live("replicas: 1", owned).objects.iter().any(|it| it.change == Fate::Removed));
    }

    #[test]
    fn only_a_manager_of_fields_that_the_manifests_set_is_named() {
        let entry = |manager: &str, fields: Value| {
            let pod = json!({ "f:spec": { "f:containers": { r#"k:{"name":"rqlite"}"#: fields } } });
            json!({ "manager": manager, "operation": "Update", "fieldsV1": { "f:spec": { "f:template": pod } } })
        };
        let variable = json!({ "f:env": { ".": {}, r#"k:{"name":"RELOAD"}"#: { "f:name": {} } } });
        let entries = json!([entry("Terraform", json!({ "f:image": {} })), entry("Reloader", variable)]);
        let plan = plan_live("revision: a", |object| object["metadata"]["managedFields"] = entries.clone());
        assert!(others(&plan).contains("managed by Terraform. "), "{}", others(&plan));
        assert_eq!(plan.verdict, PlanVerdict::Safe);
    }

    #[test]
    fn argo_cd_is_paused_once_and_gets_its_sync_back() {
        let tracked = |object: &mut Value| {
            object["metadata"]["annotations"]["argocd.argoproj.io/tracking-id"] = json!("shop:apps/StatefulSet:db/a");
        };
        for values in ["storage: {size: 20Gi}", "replicas: 1"] {
            let steps = plan_live(values, tracked).steps;
            assert_eq!(steps.iter().filter(|step| step.text.contains("--sync-policy none")).count(), 1);
            assert!(steps.last().unwrap().text.contains("argocd app set shop --sync-policy automated"));
        }
        assert!(others(&plan_live("revision: a", tracked)).contains("enough to commit"));
    }

    #[test]
    fn a_new_stateful_set_lacks_the_annotation_of_rollout_restart_so_pods_restart() {
        let restarted = |object: &mut Value| {
            if let Some(pod) = object.pointer_mut("/spec/template/metadata") {
                pod["annotations"]["kubectl.kubernetes.io/restartedAt"] = json!("2026-01-01T00:00:00Z");
            }
        };
        assert_eq!(plan_live("storage: {size: 20Gi}", restarted).restarts.len(), 3);
        assert_eq!(plan_live("replicas: 5", restarted).restarts, []);
    }
}
