//! Keeps the present sizes of volumes in earlier manifests. Kubernetes can't shrink a volume, so it would have to be replaced.

use std::fmt;

use rqchart::Manifest;
use rqchart::internal::parts::{ObjectRole, Roles};
use rqchart::internal::views::{ObjectExt as _, ObjectView, millis};
use rqchart_core::internal::plan::HasKind as _;
use serde_json::Value;

use crate::connect::kubernetes::manifest;
use crate::observe::inventory::is_same;
use crate::observe::revision::application::KeptSize;

const REQUEST: &str = "/spec/resources/requests/storage";

impl fmt::Display for KeptSize {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let [earlier, present] = [&self.earlier, &self.present].map(|size| size.to_string().replace('"', ""));
        write!(
            f,
            "{} keeps its storage of {present} instead of {earlier}, because going back shrinks no volume",
            self.object
        )
    }
}

/// Raises the sizes in some manifests to those of the `present` objects.
pub(crate) fn keep_sizes(objects: &mut [Manifest], present: &[Manifest]) -> Vec<KeptSize> {
    let mut kept = Vec::new();
    for object in objects {
        for other in present {
            if is_same(other, object) {
                kept.extend(raise(object, other));
            }
        }
    }
    kept
}

/// Raises the sizes that some manifests still have as before, although an earlier run has kept larger ones.
pub(super) fn keep_again(objects: &mut [Manifest], earlier: &[KeptSize]) -> Vec<KeptSize> {
    let mut kept = Vec::new();
    for size in earlier {
        for object in objects.iter_mut().filter(|it| it.is_named_by(&size.object)) {
            for (_, pointer) in size_pointers(object) {
                if let Some(own) = object.object.pointer_mut(&pointer).filter(|own| **own == size.earlier) {
                    own.clone_from(&size.present);
                    kept.push(size.clone());
                }
            }
        }
    }
    kept
}

fn raise(object: &mut Manifest, present: &Manifest) -> Vec<KeptSize> {
    let (reference, present_sizes) = (object.reference(), size_pointers(present));
    let mut kept = Vec::new();
    for (name, pointer) in size_pointers(object) {
        let other = present_sizes.iter().find(|(other, _)| *other == name);
        let size = other.and_then(|(_, pointer)| present.object.pointer(pointer));
        let Some((own, size)) = object.object.pointer_mut(&pointer).zip(size) else { continue };
        if millis(own) < millis(size) {
            let earlier = std::mem::replace(own, size.clone());
            kept.push(KeptSize { object: reference.clone(), earlier, present: size.clone() });
        }
    }
    kept
}

/// Returns the name of each volume of an object, and the JSON pointer of its size.
fn size_pointers(object: &Manifest) -> Vec<(String, String)> {
    match object.known_kind() {
        "PersistentVolumeClaim" => vec![(String::new(), REQUEST.to_owned())],
        "PersistentVolume" => vec![(String::new(), "/spec/capacity/storage".to_owned())],
        "StatefulSet" => {
            let templates = object.as_set().claim_templates().enumerate();
            templates
                .map(|(index, it)| (it.name().to_owned(), format!("/spec/volumeClaimTemplates/{index}{REQUEST}")))
                .collect()
        }
        _ => Vec::new(),
    }
}

/// Writes the kept sizes of some manifests into the settings that have rendered them.
pub(super) fn note_in_values(values: &mut Value, objects: &[Manifest], kept: &[KeptSize]) {
    let roles = Roles::read(objects);
    let is_kept = |object: &Manifest| kept.iter().any(|it| object.is_named_by(&it.object));
    let size_of = |set: &Manifest| set.as_set().data_claim_template()?.json().pointer(REQUEST).cloned();
    let [voters, readers] = [ObjectRole::Voters, ObjectRole::Readers].map(|role| roles.find(role));
    if let Some(size) = voters.filter(|set| is_kept(set)).and_then(size_of) {
        set(values, &["storage", "size"], size);
    }
    // Without a size of their own, readers have that of the voters.
    let needs_own_size = |set: &&Manifest| {
        let has_own = values.pointer("/readers/storage/size").is_some_and(|size| !size.is_null());
        if has_own { is_kept(set) } else { size_of(set) != voters.and_then(size_of) }
    };
    if let Some(size) = readers.filter(needs_own_size).and_then(size_of) {
        set(values, &["readers", "storage", "size"], size);
    }
    let built_in = roles.filter(ObjectRole::is_built_in);
    let backups = built_in.into_iter().find(|it| it.is_kind("PersistentVolumeClaim") && is_kept(it));
    if let Some(size) = backups.and_then(|claim| claim.object.pointer(REQUEST)) {
        set(values, &["backup", "scheduled", "volume", "size"], size.clone());
    }
    for extra in values.get_mut("extraObjects").and_then(Value::as_array_mut).into_iter().flatten() {
        let is_its = |it: &&Manifest| extra["kind"] == it.kind && ObjectView(extra).name() == it.name && is_kept(it);
        if let Some(rendered) = objects.iter().find(is_its) {
            let mut object = manifest(extra.take());
            raise(&mut object, rendered);
            *extra = object.object;
        }
    }
}

fn set(values: &mut Value, keys: &[&str], size: Value) {
    let place =
        keys.iter().try_fold(values, |parent, key| (parent.is_object() || parent.is_null()).then(|| &mut parent[key]));
    if let Some(place) = place {
        *place = size;
    }
}

#[cfg(test)]
mod tests {
    use rqchart::internal::plan;
    use rqchart::{Target, render};
    use serde_json::json;

    use super::*;

    fn objects(values: &Value) -> Vec<Manifest> {
        render(&values.to_string(), &Target::default()).unwrap().objects()
    }

    fn values(voters: &str, readers: Option<&str>, others: &str) -> Value {
        let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": others } } });
        let claim =
            json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "a" }, "spec": spec });
        json!({
            "storage": { "size": voters },
            "readers": { "replicas": 1, "storage": { "ephemeral": false, "size": readers } },
            "backup": { "scheduled": { "schedule": "@daily", "volume": { "size": others } } },
            "extraObjects": [claim],
        })
    }

    #[test]
    fn the_values_render_the_kept_sizes() {
        for (mut earlier, present, count) in [
            (values("1Gi", None, "1Gi"), values("2Gi", None, "3Gi"), 4),
            (values("1Gi", None, "1Gi"), values("2Gi", Some("1Gi"), "1Gi"), 1),
            (values("1Gi", Some("1Gi"), "1Gi"), values("1Gi", Some("5Gi"), "1024Mi"), 1),
            (values("2Gi", None, "2Gi"), values("1Gi", None, "1Gi"), 0),
        ] {
            let mut manifests = objects(&earlier);
            let kept = keep_sizes(&mut manifests, &objects(&present));
            note_in_values(&mut earlier, &manifests, &kept);
            assert_eq!(kept.len(), count, "{present}");
            assert!(plan::differences(&objects(&earlier), &manifests).is_empty(), "{earlier}");
        }
    }
}
