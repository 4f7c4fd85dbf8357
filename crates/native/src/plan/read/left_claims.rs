//! The PersistentVolumeClaims (PVCs) that a deleted release has left. They still hold its rows and its members, so an install on them is a change.
//!
//! `rqchart delete` writes a note on them.

use std::collections::HashMap;

use rqchart_core::internal::plan::SetRole;
use serde::{Deserialize, Serialize};

use super::normalize::split_ordinal;
use super::pods::Sqlite;
use super::sets;
use crate::Manifest;
use crate::objects::by_identity;
use crate::objects::views::ObjectExt as _;
use crate::releases::members::Members;

/// The annotation with the note.
pub const NOTE: &str = "rqchart/deleted-release";

/// What the data on a claim needs from a release that starts on it. Its JSON is a stored format.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Note {
    /// When the release was deleted, as Kubernetes writes times.
    pub(crate) time: String,
    pub(crate) replicas: u32,
    pub(crate) max_voters: u32,
    pub(crate) headless_service: String,
    pub(crate) image: String,
    /// The Secrets with the users and with the certificate for nodes.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) secrets: Vec<String>,
    #[serde(flatten)]
    pub(crate) sqlite: Sqlite,
}

/// Returns the name of each claim with the voters' data, and its note. `objects` are those of the release that is deleted.
pub fn notes(objects: &[Manifest], time: &str) -> Vec<(String, String)> {
    let (members, mut notes) = (Members::read(objects), Vec::new());
    for (object, set) in objects.iter().filter(|object| object.is_kind("StatefulSet")).zip(sets::read(objects).sets) {
        let SetRole::Voters { max_voters } = set.role else { continue };
        let Some(replicas) = members.count(object).filter(|_| set.has_claims()) else { continue };
        let sqlite = Sqlite::read(object.as_set().rqlite_container());
        let secrets = ["auth", "node-tls"].map(|volume| object.as_set().template().volume(volume).secret_name());
        let note = Note {
            secrets: secrets.into_iter().flatten().map(str::to_owned).collect(),
            time: time.to_owned(),
            replicas,
            max_voters,
            headless_service: set.service,
            image: set.image,
            sqlite,
        };
        let text = serde_json::to_string(&note).expect("a note is JSON");
        notes.extend(
            (0..replicas).map(|ordinal| {
                (crate::objects::views::data_claim_name(&format!("{}-{ordinal}", set.name)), text.clone())
            }),
        );
    }
    notes
}

/// Returns whether a claim has a note.
pub fn has_note(claim: &Manifest) -> bool {
    claim.is_kind("PersistentVolumeClaim") && claim.annotation(NOTE).is_some()
}

/// Returns whether the pods on some claims have used a Secret. That is `None` if no claim has a note.
pub fn have_used(claims: &[Manifest], secret: &str) -> Option<bool> {
    let notes = claims.iter().filter_map(read_note);
    notes.map(|note| note.secrets.iter().any(|name| name == secret)).max()
}

fn read_note(claim: &Manifest) -> Option<Note> {
    serde_json::from_str(claim.annotation(NOTE)?).ok()
}

/// A claim of a database that may have data.
pub(crate) struct Disk<'a> {
    pub(crate) claim: &'a Manifest,
    pub(crate) ordinal: u32,
    pub(crate) note: Option<Note>,
}

/// The claims of databases whose StatefulSet doesn't exist.
#[derive(Default)]
pub(crate) struct LeftClaims<'a> {
    /// By the namespace and the name of that StatefulSet.
    pub(crate) by_set: HashMap<(Option<&'a str>, &'a str), Vec<Disk<'a>>>,
    /// The StatefulSet whose claims have a note, by the namespace and the name of its release.
    pub(crate) noted: HashMap<(Option<&'a str>, &'a str), &'a str>,
    /// The new StatefulSets, by their namespaces and names.
    pub(crate) new: HashMap<(Option<&'a str>, &'a str), &'a Manifest>,
}

impl<'a> LeftClaims<'a> {
    /// `old` are the objects as they were read, and `namespace` is that of those without one.
    pub(crate) fn read(old: &'a [Manifest], namespace: Option<&'a str>, new: &'a [Manifest]) -> Self {
        let (mut left, applied) = (Self::default(), by_identity(new));
        let place = |object: &'a Manifest| object.namespace.as_deref().or(namespace);
        for claim in old.iter().filter(|it| may_have_data(it) && !applied.contains_key(&it.identity(namespace))) {
            let Some((set, ordinal)) = claim.name.strip_prefix("data-").and_then(split_ordinal) else { continue };
            let note = read_note(claim);
            if let Some(release) = claim.release().filter(|_| note.is_some()) {
                left.noted.insert((place(claim), release), set);
            }
            left.by_set.entry((place(claim), set)).or_default().push(Disk { claim, ordinal, note });
        }
        for set in old.iter().filter(|object| object.is_kind("StatefulSet")) {
            left.by_set.remove(&(place(set), set.name.as_str()));
        }
        left.by_set.values_mut().for_each(|disks| disks.sort_by_key(|disk| disk.ordinal));
        left.new =
            new.iter().filter(|it| it.is_kind("StatefulSet")).map(|set| ((place(set), &*set.name), set)).collect();
        left
    }
}

fn may_have_data(claim: &Manifest) -> bool {
    claim.is_kind("PersistentVolumeClaim") && claim.is_live() && !claim.as_claim().awaits_new_volume()
}
