//! Whether pods with the new configuration can join a cluster that still has the old one.

use crate::plan::draft::Draft;
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::state::Set;

/// Why a pod with the new configuration can't join nodes with the old one; `None` if it can. TLS between nodes isn't checked,
/// because all pods stop when it is turned on or off.
pub(crate) fn join_problem(draft: &Draft<'_>, old: &Set, new: &Set) -> Option<(ConsequenceKind, String)> {
    if draft.actual.is_ever_stopped() {
        None // no pod has the old configuration when the new ones start
    } else if is_major_change(old, new) {
        let why = format!("a pod with {} can't join before all pods have that version", new.image);
        Some((ConsequenceKind::ScaleWithUpgrade, why))
    } else if old.clients.tls != new.clients.tls {
        // start.sh asks the other nodes with the protocol that its own node uses.
        let protocol = if new.clients.tls { "HTTPS" } else { "HTTP" };
        let why =
            format!("a new pod asks the others over {protocol}, which pods with the old configuration don't answer");
        Some((ConsequenceKind::JoinWithChange, why))
    } else if old.authenticates && !new.authenticates {
        let why = "a new pod has no user for the others, which still ask for one".to_owned();
        Some((ConsequenceKind::JoinWithChange, why))
    } else if old.authenticates && may_change_passwords(draft, old) {
        let why = "a new pod may have another probe or member password, which the others refuse".to_owned();
        Some((ConsequenceKind::JoinWithChange, why))
    } else {
        None
    }
}

/// Whether the passwords with which pods ask each other change, or come from another Secret.
fn may_change_passwords(draft: &Draft<'_>, set: &Set) -> bool {
    ["probe-password", "member-password"].iter().any(|key| draft.changed_secret(key).is_some())
        || draft.touches(set, |field| field.is_in_volume("auth"))
}

fn is_major_change(old: &Set, new: &Set) -> bool {
    !old.has_same_image(new) && old.version.zip(new.version).is_some_and(|(old, new)| old.major != new.major)
}

/// How many pods exist when the new manifests are applied. Pods that could not join afterwards are added before; surplus pods
/// aren't counted, because they are deleted.
pub(crate) fn pods_before_apply(draft: &Draft<'_>, old: &Set, new: &Set) -> Option<u32> {
    let (from, to) = old.replicas.zip(new.replicas)?;
    Some(if join_problem(draft, old, new).is_some() { to } else { from.min(to) })
}
