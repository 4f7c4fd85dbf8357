//! Changes of a claim template that need no other disks, because the PersistentVolumeClaims (PVCs) fit the new one already.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use rqchart_core::internal::{ChangedField, ClaimField};

use super::claims::is_smaller;
use super::classes::default_class;
use crate::objects::by_identity;
use crate::objects::views::{ClaimView, ObjectExt as _};
use crate::plan::compare::fields::Changed;
use crate::plan::read::Sides;

/// Notes for each changed field of a claim template which PVCs don't differ from the new template in it.
pub(in crate::plan::judge) fn mark_fitting_claims(sides: &Sides<'_>, objects: &mut [Changed<'_>]) {
    let old_objects = LazyCell::new(|| by_identity(&sides.old.objects));
    let default = LazyCell::new(|| default_class(&sides.cluster, &sides.new.objects));
    for Changed { manifest: set, change, .. } in objects.iter_mut().filter(|it| it.manifest.is_kind("StatefulSet")) {
        let Some(old_set) = old_objects.get(&set.identity(None)) else { continue };
        // Without a number, an autoscaler decides. Stopped pods keep their disks.
        let pods = set.as_set().explicit_replicas().filter(|pods| *pods > 0).unwrap_or(u32::MAX);
        for new in set.as_set().claim_templates() {
            let Some(old) = old_set.as_set().claim_template(new.name()) else { continue };
            let claims = sides.cluster.claims(set, new, pods);
            for change in &mut change.fields {
                let ChangedField::ClaimTemplate { name, field } = change.field() else { continue };
                // Growing volumes have steps of their own, which replace none.
                if name != new.name() || field == ClaimField::Size && is_smaller(old, new) {
                    continue;
                }
                let fitting = claims.iter().filter(|(_, claim)| fits(claim.as_claim(), new, &field, *default));
                let pods: Vec<_> = fitting.map(|(ordinal, _)| *ordinal).collect();
                // Claims that weren't read are taken to be like their template.
                let are_all =
                    if claims.is_empty() { fits(old, new, &field, *default) } else { pods.len() == claims.len() };
                change.set_fitting(pods, are_all);
            }
        }
    }
}

/// Returns whether a claim can stay, as far as one field of the template's `spec` goes.
fn fits(claim: ClaimView<'_>, template: ClaimView<'_>, field: &ClaimField, default_class: Option<&str>) -> bool {
    match field {
        ClaimField::StorageClass { .. } => claim.storage_class() == template.storage_class().or(default_class),
        ClaimField::VolumeMode => claim.volume_mode() == template.volume_mode(),
        ClaimField::AccessModes => claim.access_modes().collect::<BTreeSet<_>>() == template.access_modes().collect(),
        ClaimField::Size => claim.requested_size().is_some() && !is_smaller(template, claim), // a smaller one is enlarged
        _ => false,
    }
}
