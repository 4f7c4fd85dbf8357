//! Adds restarts to a plan for the pods that have started with older users or credentials.

use std::collections::BTreeSet;

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::ChangedField;
use rqchart_core::plan::{Action, Plan};

use crate::connect::kubernetes::ordinal;
use crate::observe::start_files::OutdatedFile;

pub(super) fn add_restarts(plan: &mut Plan, mut files: Vec<OutdatedFile>, new: &[Manifest]) {
    files.retain(|file| new.iter().any(|set| set.is_kind("StatefulSet") && keeps_running(plan, set, &file.pod)));
    // A restart would also bring the other changed files.
    let left: Vec<_> =
        files.iter().filter(|file| file.is_held || file.needs_care).map(|file| file.pod.clone()).collect();
    files.retain(|file| !left.contains(&file.pod));
    // Voters without claims need the steps of a new `revision`.
    for set in rqchart::internal::plan::state(new).sets.iter().filter(|set| set.has_claims() || set.voting() == 0) {
        let own = files.iter().filter_map(|file| Some((ordinal(&set.name, &file.pod)?, file.source.as_str())));
        let (ordinals, sources): (BTreeSet<_>, BTreeSet<_>) = own.unzip();
        if !ordinals.is_empty() {
            let reason = format!("rqlited has started with an older {}", Vec::from_iter(sources).join(" and "));
            plan.add_restarts(set, &ordinals.into_iter().rev().collect::<Vec<_>>(), &reason);
        }
    }
}

/// Whether a pod belongs to a new StatefulSet, and no step restarts or deletes it.
fn keeps_running(plan: &Plan, set: &Manifest, pod: &str) -> bool {
    let restarts = |action: &Action| match action {
        Action::ReplacePods { pods, except, .. } => pods.set.name == set.name && except.is_empty(),
        Action::ReplacePod { pod: other, .. } => other.name == pod,
        _ => false,
    };
    // A plan doesn't list the pods of an autoscaler.
    let mut changes = plan.objects.iter().filter(|it| set.is_changed_by(it));
    ordinal(&set.name, pod).is_some_and(|ordinal| ordinal < set.as_set().explicit_replicas().unwrap_or(u32::MAX))
        && !changes.any(|change| change.touches(ChangedField::is_in_pod))
        && plan.restarts.iter().all(|restart| restart.pod != pod)
        && !plan.steps.iter().flat_map(|step| &step.actions).any(restarts)
}
