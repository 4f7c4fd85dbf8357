//! Judges a new pool of readers. Its pods start and join if they are made like the voters, which run already.

use rqchart_core::plan::ConsequenceKind::ScaleOut;

use super::pods::has_enough_resources;
use super::{Effect, Field, metadata, rule};
use crate::objects::views::{ObjectExt as _, PodView, StatefulSetView, VolumeView};
use crate::plan::compare::readers::{has_same_claims, has_same_pods};
use crate::plan::read::scheduling::fits_anywhere;

pub(super) fn like_voters(field: &Field<'_>) -> Effect {
    let Some(voters) = field.scope.new.voters(field.manifest) else { return Effect::Unknown };
    let sets = [voters.as_set(), field.manifest.as_set()];
    let pod = sets[1].template();
    let is_alike = has_same_pods(sets)
        && has_enough_resources(sets.map(|set| set.rqlite_container().resources()))
        && has_same_metadata(sets)
        && has_same_claims(sets)
        && fits_anywhere(pod)
        && has_issued_certificates(field, pod);
    if is_alike { rule![ScaleOut] } else { Effect::Unknown }
}

fn has_same_metadata(sets: [StatefulSetView<'_>; 2]) -> bool {
    [sets.map(|set| set.template().labels()), sets.map(|set| set.template().annotations())].iter().all(
        |[voters, readers]| {
            readers.iter().all(|(key, value)| voters.get(key) == Some(value) || metadata::is_inert(key))
        },
    )
}

/// A certificate that isn't issued for the release may lack the names of the readers.
fn has_issued_certificates(field: &Field<'_>, pod: PodView<'_>) -> bool {
    let mut volumes = pod.volumes().map(VolumeView).filter(|volume| volume.name().ends_with("-tls"));
    volumes.all(|volume| volume.secret_name().is_some_and(|name| field.new_object("Certificate", name).is_some()))
}
