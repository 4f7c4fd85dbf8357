//! Removes from live objects what their users didn't write, so that only real changes are differences.
//!
//! An API server adds a status, defaults and its own metadata to each object. Live objects come from `kubectl get`, or from
//! files with its output. Each object shows by its own metadata whether it is a live one.

use std::collections::{HashMap, HashSet};

use rqchart_core::internal::plan::HasKind as _;
use serde_json::{Map, Value, json};

use super::controller_fields::without_controller_fields;
use super::defaults;
use super::last_applied::{LAST_APPLIED, last_applied, managed_parts, restore_dropped, was_applied};
use super::owners::has_helm_mark;
use crate::Manifest;
use crate::objects::hook::Hook;
use crate::objects::views::{ObjectExt, ObjectView, StatefulSetView};
use crate::objects::{by_identity, with_object};
use crate::releases::running::is_database;

/// Annotations that kubectl, controllers and `rqchart apply` write.
const GENERATED_ANNOTATIONS: &[&str] = &[
    LAST_APPLIED,
    "rqchart/owner",
    "rqchart/hook-run",
    "deployment.kubernetes.io/revision",
    "pv.kubernetes.io/bind-completed",
    "pv.kubernetes.io/bound-by-controller",
];

/// The label that Helm sets on each object that it installs, whatever the manifest says.
const MANAGED_BY: &str = "/metadata/labels/app.kubernetes.io~1managed-by";

/// Returns the old objects in a form that can be compared with the new ones. `namespace` is that of objects without one.
///
/// Live objects lose all fields that neither the new object nor the last apply sets. So a field that somebody has patched
/// is not seen if the new object leaves it out.
pub(crate) fn normalize_old(old: &[Manifest], new: &[Manifest], namespace: Option<&str>) -> Vec<Manifest> {
    let releases: HashSet<_> =
        new.iter().chain(old.iter().filter(|it| it.is_kind("StatefulSet"))).filter_map(Manifest::release).collect();
    let (new_objects, new) = (new, by_identity(new));
    // Objects that only show the state of the cluster. They are not removed if the new objects lack them.
    let is_observation = |manifest: &Manifest| match manifest.known_kind() {
        "Pod" | "StorageClass" => true,
        "PersistentVolume" => manifest.release().is_none_or(|release| !releases.contains(release)),
        // A claim whose template or StatefulSet is gone.
        "PersistentVolumeClaim" => split_ordinal(&manifest.name).is_some() && !was_applied(manifest),
        _ => false,
    };
    let is_compared = |manifest: &&Manifest| {
        !(manifest.is_live() && is_observation(manifest)) || new.contains_key(&manifest.identity(namespace))
    };
    let normalized = |manifest: &Manifest| {
        let counterpart = new.get(&manifest.identity(namespace)).copied();
        let object = if manifest.is_live() {
            // Several hooks can have this name. The object in the cluster was made from the one with its events.
            let counterpart = counterpart.map(|it| Hook(manifest).counterpart(it, new_objects, &[]).unwrap_or(it));
            without_defaults(manifest, counterpart)
        } else {
            without_status(manifest.object.clone())
        };
        with_object(manifest, without_controller_fields(manifest, object), namespace)
    };
    let is_generated = generated(old);
    let is_written = |manifest: &&Manifest| !is_generated(manifest) || new.contains_key(&manifest.identity(namespace));
    old.iter().filter(is_written).filter(is_compared).map(normalized).collect()
}

/// Puts the fields of others back into the pods of a normalized StatefulSet, such as that of `kubectl rollout restart`.
pub(crate) fn restore_fields_of_others(set: &mut Manifest, live: &Manifest) {
    let Some((pod, known)) = live.pod_template().zip(set.pod_template()) else { return };
    let (metadata, parts) = (json!({ "metadata": pod["metadata"] }), managed_parts(live).collect::<Vec<_>>());
    let references: Vec<_> =
        parts.iter().map(|part| StatefulSetView(part).template().json()).chain([known, &metadata]).collect();
    set.object["spec"]["template"] = retain_fields(pod.clone(), &references);
}

/// Returns the new objects in a form that can be compared with the old ones. `namespace` is that of objects without one.
///
/// Live objects lose the server's metadata but keep its defaults, because applying the object would set them.
pub(crate) fn normalize_new(new: &[Manifest], namespace: Option<&str>) -> Vec<Manifest> {
    let normalized = |manifest: &Manifest| {
        let object = manifest.object.clone();
        let object = if manifest.is_live() { without_server_metadata(object) } else { without_status(object) };
        with_object(manifest, without_controller_fields(manifest, object), namespace)
    };
    let is_generated = generated(new);
    new.iter().filter(|manifest| !is_generated(manifest)).map(normalized).collect()
}

/// Returns a test for live objects that controllers have created from others, such as the PVCs of a StatefulSet.
pub fn generated(objects: &[Manifest]) -> impl Fn(&Manifest) -> bool {
    fn owner_kinds(manifest: &Manifest) -> impl Iterator<Item = Option<&str>> {
        manifest.owner_references().map(|owner| owner["kind"].as_str())
    }
    // An owner of the database has installed the release, as Crossplane or an operator does.
    let installers: HashSet<_> = objects.iter().filter(|set| is_database(set)).flat_map(owner_kinds).collect();
    let has_owner = move |manifest: &Manifest| owner_kinds(manifest).any(|kind| !installers.contains(&kind));
    // The claims of a StatefulSet have no owner unless they are deleted with it. Their names show where they belong.
    let prefixes: HashSet<String> =
        objects.iter().filter(|object| object.is_kind("StatefulSet")).flat_map(claim_prefixes).collect();
    let is_claim_of_set = move |manifest: &Manifest| {
        let prefix = split_ordinal(&manifest.name);
        manifest.is_kind("PersistentVolumeClaim") && prefix.is_some_and(|(prefix, _)| prefixes.contains(prefix))
    };
    move |manifest| manifest.is_live() && (has_owner(manifest) || is_claim_of_set(manifest))
}

/// Splits the name of a StatefulSet's pod or PVC: `data-rqdb-2` into `data-rqdb` and 2.
pub fn split_ordinal(name: &str) -> Option<(&str, u32)> {
    let (prefix, ordinal) = name.rsplit_once('-')?;
    Some((prefix, ordinal.parse().ok()?))
}

/// Returns the names of a StatefulSet's claims without the ordinal, such as `data-rqdb`.
pub fn claim_prefixes(set: &Manifest) -> Vec<String> {
    let names = set.as_set().claim_templates().map(ObjectExt::name).filter(|name| !name.is_empty());
    names.map(|name| format!("{name}-{}", set.name)).collect()
}

/// Returns a live object with only those fields that the new object or the last apply sets.
fn without_defaults(manifest: &Manifest, new: Option<&Manifest>) -> Value {
    let mut object = without_server_metadata(manifest.object.clone());
    if let Some(new) = new {
        if manifest.is_custom_resource() {
            restore_dropped(&mut object, manifest);
        }
        let applied = last_applied(manifest, new).into_iter().map(|part| without_controller_fields(manifest, part));
        let references: Vec<Value> = std::iter::once(new.object.clone()).chain(applied).map(with_data_keys).collect();
        object = retain_fields(object, &references.iter().collect::<Vec<_>>());
        // The last apply may have spelled out defaults, as after `kubectl get | kubectl apply`. The server fills them in again.
        if defaults::are_known(manifest) {
            let chosen = defaults::without(object.clone());
            object = retain_fields(object, &[&references[0], &chosen]);
        }
        let by_helm = object.pointer_mut(MANAGED_BY).filter(|_| has_helm_mark(manifest));
        if let Some((label, new)) = by_helm.zip(new.object.pointer(MANAGED_BY)) {
            label.clone_from(new);
        }
    }
    if manifest.is_kind("Secret") { with_string_data(object, new) } else { object }
}

/// Removes the status, which `kubectl apply` doesn't change.
fn without_status(mut object: Value) -> Value {
    if let Some(map) = object.as_object_mut() {
        map.remove("status");
    }
    object
}

/// Removes the status, and the metadata that servers and controllers write.
fn without_server_metadata(object: Value) -> Value {
    let mut object = without_status(object);
    if let Some(metadata) = object.get_mut("metadata").and_then(Value::as_object_mut) {
        metadata.retain(|key, _| ["name", "namespace", "labels", "annotations"].contains(&key.as_str()));
        if let Some(annotations) = metadata.get_mut("annotations").and_then(Value::as_object_mut) {
            annotations.retain(|key, _| !GENERATED_ANNOTATIONS.contains(&key.as_str()));
        }
    }
    let claims = object.pointer_mut("/spec/volumeClaimTemplates").and_then(Value::as_array_mut);
    for claim in claims.into_iter().flatten().filter_map(Value::as_object_mut) {
        claim.remove("status");
    }
    object
}

/// Removes the fields that none of the references has. A list entry that no reference has is kept whole, because a person must
/// have added it.
fn retain_fields(value: Value, references: &[&Value]) -> Value {
    match value {
        Value::Object(map) => {
            let kept = map.into_iter().filter_map(|(key, value)| {
                let inner: Vec<&Value> = references.iter().filter_map(|reference| reference.get(&key)).collect();
                (!inner.is_empty()).then(|| (key, retain_fields(value, &inner)))
            });
            Value::Object(kept.collect::<Map<_, _>>())
        }
        Value::Array(list) => {
            let references: Vec<_> = references.iter().filter_map(|reference| ListIndex::new(reference)).collect();
            let retained = |(position, entry): (usize, Value)| {
                let inner: Vec<_> = references.iter().filter_map(|list| list.find(&entry, position)).collect();
                if inner.is_empty() { entry } else { retain_fields(entry, &inner) }
            };
            Value::Array(list.into_iter().enumerate().map(retained).collect())
        }
        value => value,
    }
}

/// Fields that identify an entry of a list. The first that an entry has counts.
const ENTRY_KEYS: [&str; 5] = ["/mountPath", "/name", "/metadata/name", "/containerPort", "/port"];

/// A list whose entries can be found by what identifies them. Searching long lists for each entry would take too long.
struct ListIndex<'v> {
    list: &'v [Value],
    by_key: HashMap<(&'static str, String), &'v Value>,
}

impl<'v> ListIndex<'v> {
    fn new(list: &'v Value) -> Option<Self> {
        let list = list.as_array()?;
        let mut by_key = HashMap::new();
        for entry in list {
            for key in ENTRY_KEYS {
                if let Some(value) = entry.pointer(key) {
                    by_key.entry((key, value.to_string())).or_insert(entry);
                }
            }
        }
        Some(Self { list, by_key })
    }

    /// Returns the entry with the same identity as `entry`, or the one at the same position if nothing identifies it.
    fn find(&self, entry: &Value, position: usize) -> Option<&'v Value> {
        match ENTRY_KEYS.iter().find_map(|key| Some((*key, entry.pointer(key)?.to_string()))) {
            Some(identity) => self.by_key.get(&identity).copied(),
            None => self.list.get(position),
        }
    }
}

/// Moves the keys of a Secret's `stringData` to `data`, where the server keeps them. The values are left out.
fn with_data_keys(mut object: Value) -> Value {
    if object["kind"] == "Secret"
        && let Some(Value::Object(texts)) = object.as_object_mut().and_then(|map| map.remove("stringData"))
    {
        if !object["data"].is_object() {
            object["data"] = json!({});
        }
        for (key, _) in texts {
            object["data"][&key] = Value::Null;
        }
    }
    object
}

/// Decodes those entries of a Secret's `data` that the new object has in `stringData`, so that they can be compared.
fn with_string_data(mut object: Value, new: Option<&Manifest>) -> Value {
    let Some(new_texts) = new.and_then(|new| new.object["stringData"].as_object()) else { return object };
    if !object["data"].is_object() {
        return object;
    }
    let mut texts = Map::new();
    for key in new_texts.keys() {
        let decoded = ObjectView(&object).data_entry(key).and_then(|bytes| String::from_utf8(bytes).ok());
        let Some(encoded) = object["data"].as_object_mut().and_then(|data| data.remove(key)) else { continue };
        texts.insert(key.clone(), decoded.map_or(encoded, Value::from));
    }
    object["stringData"] = Value::Object(texts);
    object
}
