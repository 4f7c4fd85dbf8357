//! Rules about changes that Kubernetes accepts, but that break what the pods rely on.

use super::change::{Hazard, ObjectChange};
use super::consequence::ConsequenceKind;
use super::draft::{Draft, Phase};
use super::state::Set;

pub(super) fn hazards(draft: &mut Draft<'_>) {
    for object in draft.objects {
        for hazard in &object.hazards {
            report(draft, object, *hazard);
        }
    }
}

fn report(draft: &mut Draft<'_>, object: &ObjectChange, hazard: Hazard) {
    let message = match hazard {
        Hazard::StillUsed => return still_used(draft, object),
        Hazard::OtherUser => return other_user(draft, object),
        Hazard::ParallelRestarts if draft.new.voters().is_none_or(|voters| voters.name != object.name) => return,
        Hazard::ParallelRestarts if draft.new.voters().is_some_and(Set::has_claims) => {
            let message = "maxUnavailable lets several voters restart at once, so writes may stop";
            return draft.add_for(ConsequenceKind::WritePause, object, message.to_owned());
        }
        Hazard::ParallelRestarts => "maxUnavailable lets several voters restart at once, and each loses its data",
        Hazard::PodNames => "ordinals or hostNetwork give the pods other names, which the cluster doesn't know",
        Hazard::DataMount => "the database's volume is mounted differently, so pods start without their data, or fail",
        Hazard::StartScript => "start.sh no longer decides whether a pod starts a new cluster or joins one",
        Hazard::Addresses => "the headless Service no longer publishes all pods, so members don't find each other",
    };
    draft.add_for(ConsequenceKind::UnsupportedChange, object, message.to_owned());
    draft.stop(&format!("remove the unsupported change of {}", object.reference()));
}

fn still_used(draft: &mut Draft<'_>, object: &ObjectChange) {
    let message = "it is no longer rendered, but pods still use it. Helm, and Argo CD with pruning, delete it";
    draft.add_for(ConsequenceKind::StillUsed, object, message.to_owned());
    draft.keep(object);
}

fn other_user(draft: &mut Draft<'_>, object: &ObjectChange) {
    let message =
        "runAsUser changes, and the new user can't write to the existing files. The first pod that restarts crashes";
    draft.add_for(ConsequenceKind::UserChange, object, message.to_owned());
    let text =
        "In the new podSecurityContext, set an fsGroup and fsGroupChangePolicy: Always, until all pods have restarted";
    draft.step(Phase::Prepare, text, Vec::new());
}
