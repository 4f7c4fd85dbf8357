//! Stage 3: finds what the changes do, as far as that needs whole objects. The rules of core judge members, disks and restarts.
//!
//! It looks up no field in JSON: it asks the facts of `read`, the differences of `compare`, or a view.

mod application;
pub(super) mod cluster;
mod effects;
mod external_secrets;
pub(super) mod generated_secrets;
mod hazards;
mod left_claims;
mod lint;
mod lost_application;
mod moves;
mod pruning;
pub(super) mod releases;
mod shared_backups;

use rqchart_core::internal::plan::{Concern, ConsequenceKind, Fate, ObjectChange, Remedy, quoted};

use super::compare::Changes;
use super::compare::fields::Changed;
use super::read::inventory::{ONLY_LABELLED, delete_arguments};
use crate::Manifest;
use crate::objects::views::ObjectExt as _;
use crate::releases::running::is_database;
use releases::ReleaseChange;

pub(super) enum Judgement<'a> {
    One(Box<ReleaseChange<'a>>),
    /// The releases that change, and all changed objects in their order.
    Many(Vec<ReleaseChange<'a>>, Vec<ObjectChange>),
}

pub(super) fn run(mut changes: Changes<'_>) -> Judgement<'_> {
    let sides = changes.sides;
    let (hazards, shared_backups) = (hazards::find(&changes), shared_backups::find(sides));
    for (Changed { manifest, change, .. }, hazards) in changes.objects.iter_mut().zip(hazards) {
        change.stopped_at = sides.stopped_updates.get(&manifest.identity(None)).cloned();
        change.add_hazards(hazards.into_iter().chain(shared_backups.get(&manifest.identity(None)).copied()));
    }
    cluster::mark_fitting_claims(sides, &mut changes.objects);
    let mut concerns = cluster::concerns(sides);
    concerns.extend(moves::concerns(sides));
    concerns.extend(lint::concerns(&changes));
    concerns.extend(effects::concerns(&changes));
    concerns.extend(changes.objects.iter().filter_map(|Changed { manifest, change, .. }| {
        let names = sides.owners.others(manifest, change.change != Fate::Removed)?;
        let message = format!("it is also managed by {names}. Make the same change there, or it may be undone");
        Some((*manifest, Concern::new(ConsequenceKind::OtherManager, change.reference(), message, Remedy::None)))
    }));
    concerns.extend(changes.objects.iter().filter_map(job_runs));
    concerns.extend(changes.objects.iter().filter_map(unknown_strategy));
    let generated = generated_secrets::concerns(&changes);
    concerns.extend(application::concerns(&changes, &generated));
    concerns.extend(generated);
    concerns.extend(external_secrets::concerns(&changes));
    concerns.extend(pruning::concerns(&changes));
    concerns.extend(lost_application::concerns(&changes));
    concerns.extend(changes.only_labelled.iter().map(|object| (*object, stays(object))));
    releases::split(changes, concerns)
}

fn stays(object: &Manifest) -> Concern {
    let namespace = object.namespace.as_deref().map_or_else(String::new, |name| format!(" -n {}", quoted(name)));
    let message = format!("it stays, because {ONLY_LABELLED} kubectl {}{namespace}", delete_arguments(object));
    Concern::new(ConsequenceKind::OnlyLabelled, object.reference().to_string(), message, Remedy::None)
}

fn job_runs<'a>(Changed { manifest, change, .. }: &Changed<'a>) -> Option<(&'a Manifest, Concern)> {
    let message = match change.change {
        _ if !manifest.is_kind("Job") || manifest.is_binder() => return None,
        Fate::Added => "it doesn't exist, so it runs, even if it has run before",
        Fate::Replaced => "it is created again, so it runs again",
        Fate::Changed | Fate::Removed => return None,
    };
    Some((manifest, Concern::new(ConsequenceKind::JobRuns, change.reference(), message.to_owned(), Remedy::None)))
}

fn unknown_strategy<'a>(Changed { manifest, change, .. }: &Changed<'a>) -> Option<(&'a Manifest, Concern)> {
    let is_changed_set = manifest.is_kind("StatefulSet") && matches!(change.change, Fate::Changed | Fate::Replaced);
    let name = manifest.as_set().unknown_strategy().filter(|_| is_changed_set)?;
    let message = format!("rqchart doesn't know the updateStrategy {name:?}. Kubernetes may stop all pods at once");
    // The other steps for a database rely on the order of a rolling update.
    let remedy = if is_database(manifest) {
        Remedy::Stop("set updateStrategy.type to RollingUpdate".to_owned())
    } else {
        Remedy::confirm_intent(&change.reference(), &message)
    };
    Some((manifest, Concern::new(ConsequenceKind::UnknownStrategy, change.reference(), message, remedy)))
}
