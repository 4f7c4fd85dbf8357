//! Finds the volume that has the database.

use serde_json::Value;

use crate::Manifest;
use crate::import::loss::{Harm, Loss};
use crate::import::manifests::draft::Draft;
use crate::objects::views::{ClaimView, ObjectExt as _, text};

const SIZE: &str = "/spec/resources/requests/storage";

/// Each part is null if the pods have none.
pub(super) struct Disk {
    pub(super) mount: Value,
    /// The entry in the pod's volumes.
    pub(super) volume: Value,
    /// The claim template, or the claim that the volume names.
    pub(super) claim: Value,
    /// Whether the old pods are meant to lose their data.
    is_ephemeral: bool,
    /// Why the new disk may not fit the old one.
    pub(super) doubt: Option<Loss>,
}

/// Whether a StatefulSet has made a PersistentVolumeClaim (PVC) from a template.
pub(super) fn is_made_from(claim: &Manifest, template: ClaimView<'_>, set: &Manifest) -> bool {
    let prefix = format!("{}-{}-", template.name(), set.name);
    claim.name.strip_prefix(&prefix).is_some_and(|ordinal| ordinal.parse::<u32>().is_ok())
}

impl Disk {
    /// `folder` is the data folder of rqlited. `claims` include those that Kubernetes has made.
    pub(super) fn find(set: &Manifest, folder: Option<&str>, others: &[Manifest], claims: &[&Manifest]) -> Self {
        let view = set.as_set();
        let template = |mount: &Value| view.claim_template(text(mount, "/name").unwrap_or_default());
        let volume = |mount: &Value| view.template().volume(text(mount, "/name").unwrap_or_default()).json();
        let is_disk = |mount: &&Value| {
            template(mount).is_some()
                || ["persistentVolumeClaim", "hostPath"].iter().any(|kind| volume(mount)[kind].is_object())
        };
        let path = |mount: &Value| format!("{}/", text(mount, "/mountPath").unwrap_or_default().trim_end_matches('/'));
        let mounts = || view.rqlite_container().mounts();
        let mount = match folder {
            Some(folder) => {
                mounts().filter(|it| format!("{folder}/").starts_with(&path(it))).max_by_key(|it| path(it).len())
            }
            None => mounts().filter(is_disk).min_by_key(|it| !path(it).starts_with("/rqlite/")),
        };
        let (has_disk, mount) = (mounts().any(|mount| is_disk(&mount)), mount.unwrap_or(&Value::Null));
        let volume = if template(mount).is_some() { &Value::Null } else { volume(mount) };
        let name = text(volume, "/persistentVolumeClaim/claimName");
        let named = others.iter().find(|it| it.is_kind("PersistentVolumeClaim") && Some(&*it.name) == name);
        let mut claim = template(mount).map(|it| it.0).or(named.map(|it| &it.object)).cloned().unwrap_or_default();
        for made in claims.iter().filter(|made| template(mount).is_some_and(|it| is_made_from(made, it, set))) {
            add_later_changes(&mut claim, &made.object);
        }
        let doubt = match (folder, text(mount, "/name"), name) {
            (None, Some(name), _) => {
                Some(format!("the data folder isn't known, so the values assume the volume {name}"))
            }
            (Some(folder), None, _) => Some(format!(
                "no volume is mounted at the data folder {folder}, so the old pods lose their data when they restart"
            )),
            (_, _, Some(name)) if claim.is_null() => {
                Some(format!("PersistentVolumeClaim/{name} isn't among the objects. Set its size and StorageClass"))
            }
            _ => None,
        };
        Self {
            is_ephemeral: if mount.is_null() { !has_disk } else { volume["emptyDir"].is_object() },
            doubt: doubt.map(|meaning| Loss::new(Harm::Data, "storage", meaning)),
            mount: mount.clone(),
            volume: volume.clone(),
            claim,
        }
    }

    /// Sets the settings that the claim doesn't give.
    pub(super) fn read(&self, draft: &mut Draft) {
        draft.set("storage.ephemeral", self.is_ephemeral);
        draft.set("storage.size", self.volume["emptyDir"]["sizeLimit"].clone());
    }
}

/// A template can't change, so people enlarge and label the claims themselves.
fn add_later_changes(template: &mut Value, claim: &Value) {
    let size = |it: &Value| ClaimView(it).requested_size().map(|size| size.millis());
    let is_larger = size(claim) > size(template);
    if let Some((old, new)) = template.pointer_mut(SIZE).zip(claim.pointer(SIZE)).filter(|_| is_larger) {
        old.clone_from(new);
    }
    let mut labels = ClaimView(template).labels().clone();
    labels.extend(ClaimView(claim).labels().clone());
    if let Some(metadata) = template["metadata"].as_object_mut() {
        metadata.insert("labels".to_owned(), labels.into());
    }
}
