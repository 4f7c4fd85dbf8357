//! Rules about StatefulSets that Kubernetes refuses to change, most of all their volumes.

use serde_json::{Value, json};

use super::joining::{join_problem, pods_before_apply};
use super::refused::{RefusedField, is_claim, is_database_claim, kept_disks};
use crate::capacity::volume::{REPAIR_COPIES, usable};
use crate::plan::draft::{Draft, Method, Phase};
use crate::plan::model::action::{Action, Condition};
use crate::plan::model::change::FieldChange;
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::field::{ChangedField, ClaimField};
use crate::plan::model::state::{DATABASE, Set, SetRole};
use crate::quorum::tolerated_losses;

/// Fields that Kubernetes refuses to change.
pub(super) fn refused_fields(draft: &mut Draft<'_>) {
    for (old, new) in draft.common_sets() {
        let Some(change) = draft.change_of(old) else { continue };
        if draft.makes_new_cluster() && old.is_rqlite() {
            continue;
        }
        database_claim(draft, old, new);
        let (mut other_volumes, mut others) = (Vec::new(), Vec::new());
        for field in change.refused_fields() {
            match RefusedField::of(field, old, new) {
                RefusedField::Service | RefusedField::DatabaseClaim => {} // other rules report these
                RefusedField::Selector => selector(draft, old, field),
                RefusedField::LargerVolume(claim) => larger_volumes(draft, old, new, &claim),
                RefusedField::VolumeAttributes { claim, class } => volume_attributes(draft, (old, new), &claim, class),
                RefusedField::OtherVolume => other_volumes.push(field),
                RefusedField::Other => others.push(field),
            }
        }
        if !other_volumes.is_empty() {
            replace_volumes(draft, old, new, &other_volumes);
        }
        if !others.is_empty() {
            let claims = others.iter().any(|field| is_claim(field));
            let claims = if claims { ". Existing claims don't change" } else { "" };
            let paths: Vec<_> = others.iter().map(|field| field.path.as_str()).collect();
            let message = format!("Kubernetes refuses to change {}{claims}", paths.join(", "));
            draft.add_for_set(ConsequenceKind::ImmutableField, old, message);
            draft.require(Method::ReplaceSets);
        }
    }
}

fn selector(draft: &mut Draft<'_>, old: &Set, field: &FieldChange) {
    let message = format!(
        "Kubernetes refuses to change {}, and a new StatefulSet would not adopt running pods with other labels",
        field.path
    );
    draft.add_for_set(ConsequenceKind::SelectorChange, old, message);
    draft.require(Method::StopPods);
}

/// The database moves from the pods to claims, or back.
fn database_claim<'a>(draft: &mut Draft<'a>, old: &'a Set, new: &'a Set) {
    if old.has_claims() == new.has_claims() || !old.is_rqlite() {
        return;
    }
    draft.require(Method::ReplaceSets);
    let voters = new.voting();
    if voters == 0 || draft.actual.has_lost_data() {
        let message = match voters {
            0 => "the readers start with empty disks, and get all data from the leader again",
            _ => "the pods start with new volumes. Their data was lost when they stopped",
        };
        return draft.add_for_set(ConsequenceKind::DisksStartEmpty, old, message.to_owned());
    }
    draft.back_up(old);
    if cannot_rejoin(draft, old, new) {
        return;
    }
    let survives = tolerated_losses(voters) > 0;
    if !new.has_claims() {
        let message = "from now on, data is stored in the pods. A deleted pod loses its disk, and if most voters are deleted at once, all \
             data is lost. The old volumes are kept";
        draft.add_for_set(ConsequenceKind::BecomesEphemeral, old, message.to_owned());
    } else if survives {
        let message =
            "the pods restart with empty volumes, one after the other. Each gets all data before it votes again";
        draft.add_for_set(ConsequenceKind::DisksStartEmpty, old, message.to_owned());
    }
    if !survives {
        let message = "each voter restarts with an empty disk, and too few others have the data".to_owned();
        draft.add_for_set(ConsequenceKind::DataLost, old, message);
        start_again(draft, new);
    }
}

/// Loads the backup into a cluster that starts without data. That needs all pods empty at once: a pod that still has data keeps
/// the others from starting a new cluster.
fn start_again<'a>(draft: &mut Draft<'a>, new: &'a Set) {
    if new.replicas != Some(1) || draft.new.sets.len() > 1 {
        draft.require(Method::StopPods);
    }
    draft.restore(new);
}

/// Adds a consequence if pods that restart with empty disks can't join the others. Returns whether it did.
fn cannot_rejoin(draft: &mut Draft<'_>, old: &Set, new: &Set) -> bool {
    let Some((_, why)) = join_problem(draft, old, new).filter(|_| tolerated_losses(new.voting()) > 0) else {
        return false;
    };
    let message = format!("each pod restarts with an empty disk, but {why}. The first pod would never become Ready");
    draft.add_for_set(ConsequenceKind::JoinWithChange, old, message);
    draft.require(Method::NewCluster);
    true
}

fn larger_volumes(draft: &mut Draft<'_>, old: &Set, new: &Set, claim: &str) {
    let size = |set: &Set| set.claim_size(claim).map_or_else(String::new, ToString::to_string);
    let (from, to) = (size(old), size(new));
    let message = format!("each pod's {claim} volume grows from {from} to {to}{}", no_restart(draft, old));
    draft.add_for_set(ConsequenceKind::VolumeExpansion, old, message);
    let patch = json!({ "spec": { "resources": { "requests": { "storage": to } } } });
    let text = "Enlarge the existing claims. Their StorageClass must have allowVolumeExpansion: true";
    patch_claims(draft, (old, new), claim, patch, text);
}

fn volume_attributes(draft: &mut Draft<'_>, (old, new): (&Set, &Set), claim: &str, class: Option<String>) {
    let message = format!("each pod's {claim} volume gets another VolumeAttributesClass{}", no_restart(draft, old));
    draft.add_for_set(ConsequenceKind::VolumeAttributes, old, message);
    if let Some(class) = class {
        let patch = json!({ "spec": { "volumeAttributesClassName": class } });
        patch_claims(draft, (old, new), claim, patch, "Change the existing claims");
    }
    draft.require(Method::ReplaceSets);
}

fn no_restart(draft: &Draft<'_>, set: &Set) -> &'static str {
    if draft.changes_pods(set) { "" } else { ". No pod restarts for that" }
}

/// Changes the claim of each pod.
fn patch_claims(draft: &mut Draft<'_>, (old, new): (&Set, &Set), claim: &str, patch: Value, text: &str) {
    // A scale-in may keep claims, which a later scale-out uses again.
    let kept = if old.deletes_when_scaled || new.deletes_when_scaled { None } else { old.replicas };
    let pods = pods_before_apply(draft, old, new).map(|pods| pods.max(kept.unwrap_or(0)));
    let action = Action::PatchClaims { pods: old.with_replicas(pods).pods(), claim: claim.to_owned(), patch };
    draft.step(Phase::Claims, text, vec![action]);
    draft.require(Method::ReplaceSets);
}

/// Volumes with fields that existing claims can't change.
fn replace_volumes<'a>(draft: &mut Draft<'a>, old: &'a Set, new: &Set, fields: &[&FieldChange]) {
    let value = |value: &Option<String>| value.clone().unwrap_or_else(|| "the default".to_owned());
    let change = |field: &&FieldChange| format!("{} from {} to {}", field.path, value(&field.from), value(&field.to));
    let changes: Vec<_> = fields.iter().map(change).collect();
    let has_database = old.is_rqlite() && fields.iter().all(|field| is_database_claim(field));
    let has_too_few_voters = new.voting() > 0 && tolerated_losses(new.voting()) == 0;
    let (changes, deletes_disks) = (changes.join(", "), has_database && !has_too_few_voters);
    let except = draft.change_of(old).map_or_default(|change| kept_disks(change, old, new));
    let message = if deletes_disks {
        let kept: Vec<_> = except.iter().map(|ordinal| new.pod(*ordinal)).collect();
        let pods =
            if kept.is_empty() { "every pod".to_owned() } else { format!("every pod except {}", kept.join(", ")) };
        format!(
            "the steps delete the disk of {pods}, one after the other, because existing claims can't change {changes}"
        )
    } else {
        format!("{changes}. Only new claims get that; existing ones don't change")
    };
    draft.add_for_set(ConsequenceKind::VolumeChange, old, message);
    draft.require(Method::ReplaceSets);
    if !has_database {
        return;
    }
    draft.back_up(old);
    check_class(draft, fields);
    if has_too_few_voters {
        let text = "To replace the existing volumes, load the backup into a release with another name: this cluster has too few voters \
             to replace one disk after the other";
        return draft.step(Phase::Reminder, text, vec![Action::Stop]);
    }
    check_room(draft, old, new);
    let action = Action::ReplacePods { pods: new.pods(), upwards: false, claim: Some(DATABASE.to_owned()), except };
    let text = "Delete the disks one after the other. Each pod restarts with an empty disk, and gets all data before it votes again";
    draft.step(Phase::Restart, text, vec![action]);
}

/// Adds a check that the data fits on smaller disks.
fn check_room(draft: &mut Draft<'_>, old: &Set, new: &Set) {
    let sizes = old.claim_size(DATABASE).zip(new.claim_size(DATABASE));
    let Some(((_, size), voters)) = sizes.filter(|(from, to)| to.millis() < from.millis()).zip(draft.old.voters())
    else {
        return;
    };
    draft.back_up(voters);
    let bytes = usable(size.bytes()) / REPAIR_COPIES;
    let text = format!(
        "Check that the backup has at most {} MB: a disk of {size} must hold it {REPAIR_COPIES} times during a repair",
        bytes / 1_000_000
    );
    draft.step(Phase::Prepare, text, vec![Condition::DataFits { backup: voters.object(), bytes }.check()]);
}

/// Adds a check that the new StorageClass exists, unless the manifests bring its volumes.
fn check_class(draft: &mut Draft<'_>, fields: &[&FieldChange]) {
    let class = fields.iter().find_map(|change| match change.field() {
        ChangedField::ClaimTemplate { field: ClaimField::StorageClass { to }, .. } => to,
        _ => None,
    });
    let has_volumes = draft.objects.iter().any(|object| object.is_kind("PersistentVolume"));
    if let Some(name) = class.filter(|name| !name.is_empty() && !has_volumes) {
        let text = format!("Check that the StorageClass {name} exists");
        draft.step(Phase::Check, text, vec![Condition::StorageClass { name }.check()]);
    }
}

/// Volumes that are deleted automatically.
pub(super) fn retention(draft: &mut Draft<'_>) {
    for (old, new) in draft.common_sets() {
        if old.role == SetRole::Readers {
            continue; // the voters have all data
        }
        let settings = [
            (old.deletes_with_set, new.deletes_with_set, "with the StatefulSet"),
            (old.deletes_when_scaled, new.deletes_when_scaled, "with the pods of a scale-in"),
        ];
        let changed_to = |value: bool, separator: &str| {
            let changed = settings.iter().filter(|(old, new, _)| old != new && *new == value);
            changed.map(|(.., when)| *when).collect::<Vec<_>>().join(separator)
        };
        let (deleted, kept) = (changed_to(true, " and "), changed_to(false, " or "));
        if !deleted.is_empty() {
            let message = format!("from now on, volumes are deleted {deleted}");
            draft.add_for_set(ConsequenceKind::RetentionDeletes, old, message);
            draft.back_up(old);
        }
        if !kept.is_empty() {
            let message = format!("volumes are no longer deleted {kept}");
            draft.add_for_set(ConsequenceKind::RetentionKeeps, old, message);
        }
    }
}

/// Restarts of pods that store data in themselves, before or after the change.
pub(super) fn ephemeral(draft: &mut Draft<'_>) {
    if draft.makes_new_cluster() || draft.has(ConsequenceKind::DataLost) || draft.actual.has_lost_data() {
        return;
    }
    for (old, new) in draft.common_sets() {
        if old.has_claims() && new.has_claims() || new.voting() == 0 {
            continue;
        }
        let message = if draft.method == Method::StopPods {
            draft.remove_consequence(ConsequenceKind::DisksStartEmpty); // no pod is left to copy the data from
            if old.has_claims() {
                "all voters start at once without their claims, so the database is empty"
            } else {
                "all voters stop at once, and their data is stored in the pods (storage.ephemeral)"
            }
        } else {
            let restarts = !old.has_claims() && !new.has_claims() && draft.changes_pods(old);
            if !restarts || cannot_rejoin(draft, old, new) || tolerated_losses(new.voting()) > 0 {
                continue;
            }
            "too few voters stay up for a quorum, and their data is stored in the pods (storage.ephemeral)"
        };
        draft.add_for_set(ConsequenceKind::DataLost, old, message.to_owned());
        draft.back_up(old);
        start_again(draft, new);
    }
}
