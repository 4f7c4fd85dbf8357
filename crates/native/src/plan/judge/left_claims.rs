//! Judges an install on the PVCs of a deleted release. Their note becomes an old state without pods.

use rqchart_core::internal::plan::{Claim, Concern, ConsequenceKind, Hazard, Remedy, Set, SetRole};
use rqchart_core::internal::quorum::majority;

use super::hazards::compare_sqlite;
use crate::Manifest;
use crate::objects::image::Image;
use crate::objects::views::ObjectExt as _;
use crate::plan::read::left_claims::{Disk, LeftClaims, NOTE, Note};
use crate::plan::read::pods::Sqlite;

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

/// Judges the first install of some voters.
pub(super) fn judge(left: &LeftClaims<'_>, voters: &Set) -> Found {
    let namespace = voters.namespace.as_deref();
    let Some(object) = left.new.get(&(namespace, voters.name.as_str())) else { return Found::default() };
    if let Some(disks) = left.by_set.get(&(namespace, voters.name.as_str())) {
        return match current_note(disks) {
            Some(note) => with_note(voters, object, disks, note),
            None => Found { release: None, concerns: Vec::from_iter(without_note(voters, disks)) },
        };
    }
    let renamed = object.release().and_then(|release| left.noted.get(&(namespace, release)));
    let concern = renamed
        .and_then(|old| Some((old, left.by_set.get(&(namespace, *old))?)))
        .map(|(old, disks)| left_behind(voters, disks, &format!("they belong to a StatefulSet with the name {old}")));
    Found { release: None, concerns: Vec::from_iter(concern) }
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
    let Note { time, replicas, max_voters, headless_service, image, sqlite, .. } = note;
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
    let hazards = compare_sqlite(sqlite, &Sqlite::read(object.as_set().rqlite_container())).collect();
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
