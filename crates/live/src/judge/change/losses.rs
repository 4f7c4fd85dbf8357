//! Refuses a run that takes a protection or the application away. A forgotten file or flag looks just like that.

use rqchart::internal::views::{ObjectExt as _, items};
use rqchart::{Manifest, Target};
use rqchart_core::plan::{Consequence, ConsequenceKind, Plan};
use serde_json::json;

use super::{Obstacle, Request, chart, prerendered};
use crate::judge::damage::closes_port;
use crate::observe::revision::{RevisionStatus, applied_revisions, last_success};

/// Returns an obstacle for each loss that the user hasn't asked for in another way.
pub(super) fn find(request: &Request<'_>, plan: &Plan) -> Vec<Obstacle> {
    let Request { desired, facts, .. } = request;
    if desired.intent.is_only_for_application() || undoes_failure(request) {
        return Vec::new();
    }
    let target = Target::new(&desired.release, &facts.namespace);
    // These name the cause of a lost application. They also count if it has no workload.
    let dropped = [chart::check_dropped(&facts.history, desired, &target), prerendered::check_dropped(facts, desired)];
    let dropped: Vec<_> = dropped.into_iter().flatten().collect();
    let needs_consent = |consequence: &&Consequence| match consequence.id {
        ConsequenceKind::AutomaticBackupsRemoved => desired.values["backup"]["suspendAutomatic"] != true,
        ConsequenceKind::NetworkPolicyRemoved => !restores_policy(request, consequence),
        // A chart's templates may leave its workloads out for a pause.
        ConsequenceKind::ApplicationRemoved if desired.is_paused() && desired.chart.is_some() => false,
        ConsequenceKind::ApplicationRemoved | ConsequenceKind::ApplicationReplaced => dropped.is_empty(),
        kind => kind.is_loss(),
    };
    let obstacle = |Consequence { id, object, message, .. }: &Consequence| {
        Obstacle::new(id.name(), format!("{}: {message}", object.as_ref().unwrap_or(&desired.release)))
    };
    let losses: Vec<_> = plan.consequences.iter().filter(needs_consent).map(obstacle).collect();
    [losses, dropped].concat()
}

/// Whether it is a rollback to the revision that the release had before its last runs failed.
fn undoes_failure(Request { desired, facts, .. }: &Request<'_>) -> bool {
    let Some(working) = last_success(&facts.history) else { return false };
    let mut later = facts.history.iter().filter(|revision| revision.number > working.number);
    desired.intent.rollback_to() == Some(working.number) && later.any(|it| it.status != RevisionStatus::Reverted)
}

/// Whether a consequence only gives the NetworkPolicy the rules of the last revision, as `status` advises.
///
/// That run may have kept the limit to the namespace until its pods ask for passwords. Or somebody has closed a port since.
fn restores_policy(Request { facts, .. }: &Request<'_>, consequence: &Consequence) -> bool {
    let is_subject = |it: &&Manifest| consequence.object == Some(it.reference().to_string());
    let Some((new, last)) = facts.planned.iter().find(is_subject).zip(applied_revisions(&facts.history).next_back())
    else {
        return false;
    };
    let admits_namespace =
        |live: &Manifest| items(&live.spec()["ingress"][0]["from"]).any(|it| *it == json!({ "podSelector": {} }));
    last.objects().iter().find(is_subject).is_some_and(|stored| stored.spec() == new.spec())
        && facts.found.find(new).is_some_and(|live| admits_namespace(live) || closes_port(live))
}
