//! Checks that the objects exist that the manifests use, with their keys.

use futures_util::future::join_all;
use rqchart::Manifest;
use rqchart::internal::parts::{Hook, Parts, is_workload, uses};
use rqchart::internal::plan::inventory::api_version;
use rqchart::internal::requirements::{self, Requirement};
use rqchart::internal::views::{ObjectExt as _, PodView};
use rqchart_core::internal::kinds;
use rqchart_core::internal::plan::HasKind as _;
use serde_json::Value;

use super::Report;
use crate::act::apply::optional;
use crate::connect::cluster::Cluster;
use crate::error::Result;
use crate::judge::change::Change;
use crate::judge::change::ids::MISSING_OBJECT;
use crate::observe::release_objects::stub;

/// Without one of these, no pod starts. The plan checks StorageClasses.
const KINDS: [&str; 8] = [
    "Secret",
    "ConfigMap",
    "ServiceAccount",
    "PersistentVolumeClaim",
    "PriorityClass",
    "RuntimeClass",
    "Issuer",
    "ClusterIssuer",
];

impl Cluster {
    pub(super) async fn check_requirements(&self, change: &Change) -> Result<Report> {
        // The certificate of an Ingress is often issued only after the Ingress exists.
        let mut objects: Vec<_> = change.desired.objects.iter().chain(change.hooks()).cloned().collect();
        objects.retain(|object| !object.is_kind("Ingress"));
        if change.kind.leaves_database() {
            let database = Parts::read(&change.desired.objects).database;
            objects.retain(|object| KINDS.contains(&object.known_kind()) || !database.contains(&object));
        }
        // A cluster that has started doesn't need its `initSql`.
        if change.found.all().iter().any(|it| ["StatefulSet", "PersistentVolumeClaim"].contains(&it.known_kind())) {
            let volumes = objects
                .iter_mut()
                .filter_map(|it| it.object.pointer_mut("/spec/template/spec/volumes")?.as_array_mut());
            volumes.for_each(|volumes| volumes.retain(|volume| volume["name"] != requirements::FIRST_SQL_VOLUME));
        }
        let mut needed = requirements::find(&objects);
        needed.retain(|requirement| KINDS.contains(&requirement.kind.as_str()) && !change.plan.objects.is_empty());
        // The decision creates these, or has refused the change.
        needed.retain(|requirement| !requirement.is_generated || change.kind.leaves_database());
        let read = join_all(needed.iter().map(|Requirement { kind, name, .. }| async move {
            let version = kinds::find(kind).map_or_else(|| "cert-manager.io/v1".to_owned(), api_version);
            let Some(objects) = self.api.kind(&version, kind).await? else { return Ok(None) };
            objects.get(name).await
        }));
        let mut found = Report::default();
        for (requirement, object) in needed.iter().zip(read.await) {
            let object = optional(&format!("{} objects", requirement.kind), object, &mut found.warnings)?;
            if let Some(message) = object.and_then(|object| describe_missing(requirement, object.as_ref())) {
                match possible_creator(change, &stub(&requirement.kind, &requirement.name)) {
                    Some(creator) => found.warnings.push(format!("unless {creator} creates it: {message}")),
                    None => found.add(MISSING_OBJECT, message),
                }
            }
        }
        Ok(found)
    }
}

/// Names a hook or a custom resource that may create a Secret or a ConfigMap which the database doesn't need.
fn possible_creator(change: &Change, object: &Manifest) -> Option<String> {
    let desired = &change.desired;
    let is_for_database = Parts::read(&desired.objects).database.iter().any(|it| uses(it, object));
    if is_for_database || !["Secret", "ConfigMap"].contains(&object.known_kind()) {
        return None;
    }
    let has_bindings = desired.objects.iter().chain(&desired.hooks).any(|it| it.kind.ends_with("RoleBinding"));
    let has_account =
        |hook: &Manifest| PodView(hook.pod_template().unwrap_or(&hook.object)).service_account().is_some();
    let mut earlier = change.hooks().into_iter().take_while(|hook| !uses(hook, object));
    let hook = earlier.find(|hook| Hook(hook).runs() && (has_bindings || has_account(hook)));
    // An ExternalSecret or a SealedSecret gives its own name to the Secret, unless its spec has another one.
    let names_it = |it: &&Manifest| {
        it.is_custom_resource() && !is_workload(it) && (it.name == object.name || has_text(it.spec(), &object.name))
    };
    let resource = desired.objects.iter().chain(change.hooks()).find(names_it).filter(|_| object.is_kind("Secret"));
    hook.map(|hook| format!("the hook {}", hook.reference())).or(resource.map(|it| it.reference().to_string()))
}

fn has_text(value: &Value, text: &str) -> bool {
    match value {
        Value::Object(map) => map.values().any(|inner| has_text(inner, text)),
        Value::Array(list) => list.iter().any(|inner| has_text(inner, text)),
        other => other == text,
    }
}

fn describe_missing(requirement: &Requirement, object: Option<&Manifest>) -> Option<String> {
    let Requirement { kind, name, purpose, keys, command, .. } = requirement;
    let Some(Manifest { object, .. }) = object else {
        let create = command
            .as_ref()
            .map_or_else(|| "Create it, or correct its name".to_owned(), |it| format!("To create it: {it}"));
        return Some(format!("{kind}/{name} doesn't exist, and is needed for {purpose}. {create}"));
    };
    // A Secret for a registry has one of two keys.
    let is_missing = |key: &&String| {
        *key != ".dockerconfigjson" && object["data"][*key].is_null() && object["binaryData"][*key].is_null()
    };
    let missing: Vec<_> = keys.iter().filter(is_missing).map(String::as_str).collect();
    (!missing.is_empty())
        .then(|| format!("{kind}/{name} lacks these keys: {}. It is needed for {purpose}", missing.join(", ")))
}
