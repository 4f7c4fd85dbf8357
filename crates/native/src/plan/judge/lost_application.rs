//! Finds the applications that keep none of their workloads.

use std::collections::{BTreeMap, HashSet};

use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Concern, ConsequenceKind, Fate};

use super::pruning::to_confirm;
use crate::Manifest;
use crate::plan::compare::Changes;
use crate::releases::roles::ObjectRole;

/// If the database goes too, these consequences say more.
const WORSE: &[ConsequenceKind] =
    &[ConsequenceKind::ClusterRemoved, ConsequenceKind::DataLeftBehind, ConsequenceKind::UnknownCluster];

/// Returns a concern for each such application, with its first workload.
pub(super) fn concerns<'a>(changes: &Changes<'a>) -> Vec<(&'a Manifest, Concern)> {
    let removed = changes.objects.iter().filter(|it| it.change.change == Fate::Removed);
    let removed: HashSet<_> = removed.map(|it| it.manifest.identity(None)).collect();
    let is_removed = |workload: &&Manifest| removed.contains(&workload.identity(None));
    let [old, new] =
        changes.roles.each_ref().map(|roles| by_release(roles.filter(|role| role == ObjectRole::Workload)));
    let mut concerns = Vec::new();
    for (release, workloads) in old {
        // Other tools overwrite labels, so only the old ones say whose workload stays.
        let prerendered: Vec<_> = workloads.iter().copied().filter(|it| it.is_prerendered()).collect();
        if !new.contains_key(&release) && workloads.iter().all(is_removed) {
            let message = "it is no longer rendered, and neither is any other workload of the application";
            concerns.push(concern(ConsequenceKind::ApplicationRemoved, workloads[0], message));
        } else if !prerendered.is_empty() && prerendered.iter().all(is_removed) {
            let message = "it is deleted, and the new manifests keep no other workload of the application";
            concerns.push(concern(ConsequenceKind::ApplicationReplaced, prerendered[0], message));
        }
    }
    concerns
}

/// Groups the lasting workloads by their namespace and their release.
fn by_release(workloads: Vec<&Manifest>) -> BTreeMap<(Option<&str>, Option<&str>), Vec<&Manifest>> {
    let mut releases = BTreeMap::<_, Vec<_>>::new();
    for workload in workloads.into_iter().filter(|it| !matches!(it.known_kind(), "Job" | "Pod")) {
        releases.entry((workload.namespace.as_deref(), workload.owning_release())).or_default().push(workload);
    }
    releases
}

fn concern<'a>(kind: ConsequenceKind, workload: &'a Manifest, message: &str) -> (&'a Manifest, Concern) {
    let effect = "all present workloads of the application are removed";
    (workload, to_confirm(kind, workload, message.to_owned(), effect).unless(WORSE))
}
