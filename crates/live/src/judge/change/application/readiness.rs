//! Decides what a run records about the versions of the application before its first step.

use rqchart::Manifest;
use rqchart::internal::parts::Parts;
use rqchart::internal::plan::differences;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::ChangedField;
use rqchart_core::plan::{Fate, ObjectChange};

use crate::judge::change::Request;
use crate::judge::workloads::{State, has_readiness};
use crate::observe::revision::application::Applied;
use crate::observe::revision::versions::Versions;
use crate::observe::revision::way_back::WayBack;
use crate::observe::workloads::SeenWorkload;

/// `checksum` is that of the desired version.
pub(super) fn versions(request: &Request<'_>, applied: &Applied, checksum: &str) -> Versions {
    let Request { desired, facts, .. } = request;
    let mut versions = WayBack::read(&facts.history).versions;
    if let Some(is_ready) = is_ready(request).filter(|_| !applied.checksum.is_empty()) {
        versions.note_readiness(&applied.checksum, is_ready);
    }
    let Some(target) = facts.history.iter().find(|it| Some(it.number) == desired.intent.rollback_to()) else {
        return versions;
    };
    // With kept sizes, the desired version has another checksum than its revision.
    let wanted = [checksum, &target.application.applied.checksum];
    if !wanted.contains(&&*applied.checksum) && !applied.checksum.is_empty() {
        versions.give_up(&applied.checksum);
        versions.take_up(checksum);
    }
    versions
}

/// Returns the workloads that must be ready for a version to count as ready.
pub(crate) fn lasting_workloads(objects: &[Manifest]) -> Vec<&Manifest> {
    let mut workloads = Parts::read(objects).application;
    workloads.retain(|workload| has_readiness(workload) && !workload.is_kind("Job"));
    workloads
}

/// Returns whether the applied version is ready. `None` if its workloads say nothing about it.
fn is_ready(request: &Request<'_>) -> Option<bool> {
    let facts = request.facts;
    let (objects, _) = request.present_application()?.objects_and_hooks();
    if objects.iter().any(Manifest::is_paused) || Parts::read(&objects).application.is_empty() {
        return None;
    }
    let workloads: Vec<_> = lasting_workloads(&objects).into_iter().cloned().collect();
    let live: Vec<_> = workloads.iter().map(|it| facts.found.find(it).cloned()).collect::<Option<_>>()?;
    // A run may have stopped before it applied them, or somebody has undone their rollout.
    let has_other_pods = |it: &ObjectChange| it.change == Fate::Replaced || it.touches(ChangedField::is_in_pod);
    let is_stopped = |(live, new): (&Manifest, &Manifest)| live.as_set().replicas() == 0 && new.as_set().replicas() > 0;
    if differences(&live, &workloads).iter().any(has_other_pods) || live.iter().zip(&workloads).any(is_stopped) {
        return None;
    }
    let is_done =
        |object| SeenWorkload { object, pods: Vec::new(), event: None, time: facts.time }.state(false) == State::Done;
    if live.into_iter().all(is_done) {
        return Some(true);
    }
    // A good version isn't ready either while its database is down.
    let database = Parts::read(&facts.found.objects).database;
    database.iter().any(|set| set.status()["readyReplicas"].as_u64() > Some(0)).then_some(false)
}
