//! The PersistentVolumeClaims (PVCs) that a deleted release has left. They still hold its rows and its members, so an install on them is a change.
//!
//! `rqchart delete` writes a note on them. A plan makes an old state without pods from it.

use std::collections::HashMap;

use rqchart_core::plan::{Claim, Concern, ConsequenceKind, Hazard, Remedy, Set, SetRole};
use rqchart_core::quorum::majority;
use serde::{Deserialize, Serialize};

use super::hazards::Sqlite;
use super::live::split_ordinal;
use super::members::Members;
use super::state;
use crate::Manifest;
use crate::image::Image;
use crate::objects::by_identity;
use crate::objects::views::ObjectExt as _;

/// The annotation with the note.
pub const NOTE: &str = "rqchart/deleted-release";

/// What the data on a claim needs from a release that starts on it. Its JSON is a stored format.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Note {
    /// When the release was deleted, as Kubernetes writes times.
    time: String,
    replicas: u32,
    max_voters: u32,
    headless_service: String,
    image: String,
    #[serde(flatten)]
    sqlite: Sqlite,
}

/// Returns the name of each claim with the voters' data, and its note. `objects` are those of the release that is deleted.
pub fn notes(objects: &[Manifest], time: &str) -> Vec<(String, String)> {
    let (members, mut notes) = (Members::read(objects), Vec::new());
    for (object, set) in objects.iter().filter(|object| object.kind == "StatefulSet").zip(state::read(objects).sets) {
        let SetRole::Voters { max_voters } = set.role else { continue };
        let Some(replicas) = members.count(object).filter(|_| set.has_claims()) else { continue };
        let sqlite = Sqlite::read(object.as_set().rqlite_container());
        let note = Note {
            time: time.to_owned(),
            replicas,
            max_voters,
            headless_service: set.service,
            image: set.image,
            sqlite,
        };
        let text = serde_json::to_string(&note).expect("a note is JSON");
        notes.extend((0..replicas).map(|ordinal| (format!("data-{}-{ordinal}", set.name), text.clone())));
    }
    notes
}

/// Returns whether a claim has a note.
pub fn has_note(claim: &Manifest) -> bool {
    claim.kind == "PersistentVolumeClaim" && claim.annotation(NOTE).is_some()
}

/// A claim of a database that may have data.
struct Disk<'a> {
    claim: &'a Manifest,
    ordinal: u32,
    note: Option<Note>,
}

/// The claims of databases whose StatefulSet doesn't exist.
#[derive(Default)]
pub(super) struct LeftClaims<'a> {
    /// By the namespace and the name of that StatefulSet.
    by_set: HashMap<(Option<&'a str>, &'a str), Vec<Disk<'a>>>,
    /// The StatefulSet whose claims have a note, by the namespace and the name of its release.
    noted: HashMap<(Option<&'a str>, &'a str), &'a str>,
    /// The new StatefulSets, by their namespaces and names.
    new: HashMap<(Option<&'a str>, &'a str), &'a Manifest>,
}

/// What an install finds on the claims.
#[derive(Default)]
pub(super) struct Found {
    pub(super) release: Option<DeletedRelease>,
    pub(super) concerns: Vec<Concern>,
}

/// The release that has left the claims.
pub(super) struct DeletedRelease {
    /// Its voters, without pods.
    pub(super) voters: Set,
    /// How many pods they had.
    pub(super) replicas: u32,
    /// Its settings, as text for messages.
    pub(super) settings: String,
    /// What the new voters break.
    pub(super) hazards: Vec<Hazard>,
}

impl<'a> LeftClaims<'a> {
    /// `old` are the objects as they were read, and `namespace` is that of those without one.
    pub(super) fn read(old: &'a [Manifest], namespace: Option<&'a str>, new: &'a [Manifest]) -> Self {
        let (mut left, applied) = (Self::default(), by_identity(new));
        let place = |object: &'a Manifest| object.namespace.as_deref().or(namespace);
        for claim in old.iter().filter(|it| may_have_data(it) && !applied.contains_key(&it.identity(namespace))) {
            let Some((set, ordinal)) = claim.name.strip_prefix("data-").and_then(split_ordinal) else { continue };
            let note: Option<Note> = claim.annotation(NOTE).and_then(|text| serde_json::from_str(text).ok());
            if let Some(release) = claim.release().filter(|_| note.is_some()) {
                left.noted.insert((place(claim), release), set);
            }
            left.by_set.entry((place(claim), set)).or_default().push(Disk { claim, ordinal, note });
        }
        for set in old.iter().filter(|object| object.kind == "StatefulSet") {
            left.by_set.remove(&(place(set), set.name.as_str()));
        }
        left.by_set.values_mut().for_each(|disks| disks.sort_by_key(|disk| disk.ordinal));
        left.new =
            new.iter().filter(|it| it.kind == "StatefulSet").map(|set| ((place(set), &*set.name), set)).collect();
        left
    }

    /// Judges the first install of some voters.
    pub(super) fn judge(&self, voters: &Set) -> Found {
        let this: &LeftClaims<'_> = self;
        let namespace = voters.namespace.as_deref();
        let Some(object) = this.new.get(&(namespace, voters.name.as_str())) else { return Found::default() };
        if let Some(disks) = this.by_set.get(&(namespace, voters.name.as_str())) {
            return match current_note(disks) {
                Some(note) => with_note(voters, object, disks, note),
                None => Found { release: None, concerns: Vec::from_iter(without_note(voters, disks)) },
            };
        }
        let renamed = object.release().and_then(|release| this.noted.get(&(namespace, release)));
        let concern = renamed.and_then(|old| Some((old, this.by_set.get(&(namespace, *old))?))).map(|(old, disks)| {
            left_behind(voters, disks, &format!("they belong to a StatefulSet with the name {old}"))
        });
        Found { release: None, concerns: Vec::from_iter(concern) }
    }
}

fn may_have_data(claim: &Manifest) -> bool {
    claim.kind == "PersistentVolumeClaim" && claim.is_live() && !claim.as_claim().awaits_new_volume()
}

/// Returns the newest note, unless a later claim shows that a release has run since.
fn current_note<'d>(disks: &'d [Disk<'_>]) -> Option<&'d Note> {
    let note = disks.iter().filter_map(|disk| disk.note.as_ref()).max_by_key(|note| &note.time)?;
    let is_later = |disk: &Disk<'_>| disk.claim.creation_timestamp() > Some(&note.time);
    (note.replicas > 0 && note.replicas <= MAX_REPLICAS && !disks.iter().any(is_later)).then_some(note)
}

/// A note can be edited, and a plan has a step for each member.
const MAX_REPLICAS: u32 = 1000;

fn with_note(new: &Set, object: &Manifest, disks: &[Disk<'_>], note: &Note) -> Found {
    let Note { time, replicas, max_voters, headless_service, image, sqlite } = note;
    let voters = Set {
        role: SetRole::Voters { max_voters: *max_voters },
        replicas: Some(0),
        service: headless_service.clone(),
        claims: vec![Claim { name: "data".to_owned(), size: None }],
        version: Image::parse(image).version(),
        image: image.clone(),
        recovery: None,
        ..new.clone()
    };
    let noted: Vec<_> = disks.iter().filter(|disk| disk.note.is_some()).map(|disk| disk.claim.name.clone()).collect();
    let message = format!(
        "the release was deleted at {time}, and its data is on {}. If another tool has run it since, first remove their annotation {NOTE}",
        noted.join(", ")
    );
    let remedy = Remedy::RemoveAnnotation { claims: noted, key: NOTE.to_owned() };
    let mut concerns = vec![concern(ConsequenceKind::ClaimsReused, new, message, remedy)];
    let voting = *replicas.min(max_voters);
    let left = disks.iter().filter(|disk| disk.ordinal < voting).count();
    if left < majority(voting) as usize {
        let message = format!(
            "only {left} of {voting} voters still have their PVC, which is no quorum. There is no leader until you run rqchart recover"
        );
        let remedy = Remedy::confirm_intent(&reference(new), &message);
        concerns.push(concern(ConsequenceKind::NoQuorum, new, message, remedy));
    }
    let settings = format!(
        "{replicas} replicas with claims, maxVoters {max_voters}, the headless Service {headless_service}, the image {image}, {sqlite}"
    );
    let hazards = sqlite.hazards(&Sqlite::read(object.as_set().rqlite_container())).collect();
    Found { release: Some(DeletedRelease { voters, replicas: *replicas, settings, hazards }), concerns }
}

fn without_note(new: &Set, disks: &[Disk<'_>]) -> Option<Concern> {
    if !new.has_claims() {
        return Some(left_behind(new, disks, "storage.ephemeral is set"));
    }
    // A paused release gets its pods later.
    let pods = new.replicas.filter(|pods| *pods > 0).unwrap_or(u32::MAX);
    disks.iter().find(|disk| disk.ordinal < pods)?;
    let message = format!(
        "it starts with the data on {}. No note says how many voters, which headless Service, which version of rqlite and which \
         rqlite.foreignKeys that data had. With too few voters or another Service, no leader is elected",
        names(disks)
    );
    let question =
        "Make sure that the claims are empty, or that these values agree with the release that has left them";
    Some(concern(ConsequenceKind::UnknownClaims, new, message, Remedy::Confirm(question.to_owned())))
}

fn left_behind(new: &Set, disks: &[Disk<'_>], reason: &str) -> Concern {
    let message = format!("it starts without the data on {}, because {reason}", names(disks));
    let remedy = Remedy::confirm_intent(&reference(new), &message);
    concern(ConsequenceKind::DataLeftBehind, new, message, remedy)
}

fn concern(kind: ConsequenceKind, set: &Set, message: String, remedy: Remedy) -> Concern {
    Concern::new(kind, reference(set), message, remedy)
}

fn reference(set: &Set) -> String {
    format!("StatefulSet/{}", set.name)
}

fn names(disks: &[Disk<'_>]) -> String {
    disks.iter().map(|disk| disk.claim.name.as_str()).collect::<Vec<_>>().join(", ")
}
