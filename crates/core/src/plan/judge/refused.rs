//! What it means that Kubernetes refuses to change a field of a StatefulSet.

use crate::plan::model::change::{FieldChange, ObjectChange};
use crate::plan::model::field::{ChangedField, ClaimField};
use crate::plan::model::state::{DATABASE, Set};

/// A field of a StatefulSet that Kubernetes refuses to change.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum RefusedField {
    /// The headless Service, which is a part of the pods' addresses.
    Service,
    /// The labels that select the pods.
    Selector,
    /// The PVC of the database, which appears or disappears as a whole.
    DatabaseClaim,
    /// The size of this claim, which grows.
    LargerVolume(String),
    /// The VolumeAttributesClass of a claim.
    VolumeAttributes { claim: String, class: Option<String> },
    /// Something that existing PVCs can't change: the StorageClass, the access mode, a smaller size.
    OtherVolume,
    /// Any other field.
    Other,
}

impl RefusedField {
    pub(super) fn of(change: &FieldChange, old: &Set, new: &Set) -> Self {
        let moves_database = old.has_claims() != new.has_claims();
        match change.field() {
            ChangedField::ServiceName if old.is_rqlite() => Self::Service,
            ChangedField::Selector { .. } => Self::Selector,
            ChangedField::ClaimTemplates if moves_database => Self::DatabaseClaim,
            ChangedField::ClaimTemplate { name, field: ClaimField::Whole } if moves_database && name == DATABASE => {
                Self::DatabaseClaim
            }
            ChangedField::ClaimTemplate { name, field } if !change.fits_claims => Self::in_claim(name, field, old, new),
            _ => Self::Other,
        }
    }

    fn in_claim(claim: String, field: ClaimField, old: &Set, new: &Set) -> Self {
        match field {
            ClaimField::Size => match old.claim_size(&claim).zip(new.claim_size(&claim)) {
                Some((from, to)) if to.millis() > from.millis() => Self::LargerVolume(claim),
                Some(_) => Self::OtherVolume,
                None => Self::Other,
            },
            ClaimField::AttributesClass { to } => Self::VolumeAttributes { claim, class: to },
            ClaimField::StorageClass { .. } | ClaimField::VolumeMode | ClaimField::AccessModes => Self::OtherVolume,
            ClaimField::Whole | ClaimField::Other => Self::Other,
        }
    }
}

/// Whether a field belongs to a claim template.
pub(super) fn is_claim(change: &FieldChange) -> bool {
    matches!(change.field(), ChangedField::ClaimTemplates | ChangedField::ClaimTemplate { .. })
}

/// Whether a field belongs to the claim of the database.
pub(super) fn is_database_claim(change: &FieldChange) -> bool {
    matches!(change.field(), ChangedField::ClaimTemplate { name, .. } if name == DATABASE)
}

/// Whether the database gets other volumes, which start empty.
pub(super) fn replaces_disks(change: &ObjectChange, old: &Set, new: &Set) -> bool {
    old.is_rqlite()
        && change.refused_fields().any(|field| RefusedField::of(field, old, new) == RefusedField::OtherVolume)
}

/// Returns the ordinals of the pods whose disks can stay while others are replaced.
pub(super) fn kept_disks(change: &ObjectChange, old: &Set, new: &Set) -> Vec<u32> {
    let fields =
        || change.refused_fields().filter(|field| RefusedField::of(field, old, new) == RefusedField::OtherVolume);
    let fits = |ordinal: &u32| fields().all(|field| field.fitting_pods.contains(ordinal));
    (0..new.replicas.unwrap_or(0)).filter(fits).collect()
}
