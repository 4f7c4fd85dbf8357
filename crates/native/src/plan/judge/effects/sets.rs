//! Judges StatefulSets, and the objects that scale and protect them.

use rqchart_core::internal::quorum::tolerated_losses;
use rqchart_core::plan::ConsequenceKind;
use rqchart_core::plan::ConsequenceKind::{
    BecomesEphemeral, DataLost, DisksStartEmpty, JoinWithChange, MembersStay, RetentionDeletes, RetentionKeeps,
    ScaleIn, ScaleInLosesQuorum, ScaleInWithRestart, ScaleOut, UnsupportedChange, WritePause,
};
use serde_json::Value;

use super::{Effect, Field, harmless_if, pods, rule, unprotected};
use crate::Manifest;
use crate::objects::views::{ContainerView, ObjectExt as _, PodView};

fn is_readers(field: &Field<'_>, set: &Manifest) -> bool {
    let mut voters = [&field.scope.old, &field.scope.new].into_iter().filter_map(|side| side.voters(set));
    voters.any(|voters| voters.name != set.name)
}

pub(super) fn replicas(field: &Field<'_>) -> Effect {
    // An autoscaler begins or ends to decide.
    if field.is_whole() && is_readers(field, field.manifest) {
        return Effect::Harmless;
    }
    match field.new.map(Value::as_u64) {
        Some(Some(0)) => rule![WritePause, DataLost, ScaleIn],
        Some(None) => Effect::Unknown,
        _ => rule![ScaleOut, ScaleIn, ScaleInLosesQuorum, ScaleInWithRestart, MembersStay, UnsupportedChange],
    }
}

/// Pods that start in order also wait this long for each other when they all start again.
pub(super) fn short_wait(field: &Field<'_>) -> Effect {
    let [old, new] = field.values().map(|seconds| seconds.as_u64().unwrap_or(0));
    harmless_if(new <= old.max(30))
}

pub(super) fn retention(field: &Field<'_>) -> Effect {
    match field.values().map(|policy| policy == "Delete") {
        _ if field.new.is_some_and(|policy| policy != "Retain" && policy != "Delete") => Effect::Unknown,
        _ if is_readers(field, field.manifest) => Effect::Harmless,
        [false, true] => rule![RetentionDeletes],
        [true, false] => rule![RetentionKeeps],
        _ => Effect::Harmless,
    }
}

pub(super) fn first_ordinal(field: &Field<'_>) -> Effect {
    if field.values().iter().all(|it| it.is_null() || **it == 0) { Effect::Harmless } else { rule![UnsupportedChange] }
}

/// The volume of the database, if it is stored in the pods.
pub(super) fn data_volume(field: &Field<'_>) -> Effect {
    if field.is_whole() {
        rule![BecomesEphemeral, DisksStartEmpty, DataLost, JoinWithChange]
    } else {
        pods::larger_folder(field)
    }
}

pub(super) fn scales_readers(field: &Field<'_>) -> Effect {
    let name = field.manifest.scale_target().unwrap_or_default();
    let set = field.new_object("StatefulSet", name).or_else(|| field.old_object("StatefulSet", name));
    if set.is_some_and(|set| is_readers(field, set)) { Effect::Harmless } else { rule![UnsupportedChange] }
}

/// A budget must let a drain evict a pod if the quorum can lose one, and never more than it can lose.
pub(super) fn budget(field: &Field<'_>) -> Effect {
    let [set] = field.selected_sets()[..] else { return Effect::Unknown };
    let (voting, replicas) = (field.scope.new.voting(set), field.scope.new.members.count(set).map(u64::from));
    let Some(away) = field.manifest.allowed_evictions(replicas) else { return Effect::Unknown };
    let tolerated = u64::from(tolerated_losses(voting));
    if voting > 1 && away > tolerated {
        return unprotected(format!(
            "a drain may evict {away} of {voting} voters at once, but the quorum can lose only {tolerated}"
        ));
    }
    harmless_if(away > 0 || voting == 2)
}

pub(super) fn no_budget(field: &Field<'_>) -> Effect {
    if field.selected_sets().iter().any(|set| field.scope.new.voting(set) > 1) {
        unprotected("without this disruption budget, a drain can evict all voters at once")
    } else {
        Effect::Harmless
    }
}

/// Returns the only container of a workload and the voters that it works for, if it runs a script with the voters' image.
pub(super) fn helper<'a>(field: &Field<'a>, script: &str) -> Option<(ContainerView<'a>, &'a Manifest)> {
    let [container] = field.pod().all_containers().collect::<Vec<_>>()[..] else { return None };
    let voters = field.new_object("StatefulSet", container.variable("NAME").value()?)?;
    let is_own = container.runs(script)
        && container.image() == voters.as_set().rqlite_container().image()
        && field.pod().scripts_volume() == PodView(voters.pod_template()?).scripts_volume();
    is_own.then_some((container, voters))
}

/// The pruner removes members from an ordinal on, so it must know the number of pods.
pub(super) fn pruner(field: &Field<'_>) -> Effect {
    if field.new_object("Deployment", &field.manifest.name).is_none() {
        let only_prunes = field.pod().all_containers().all(|container| container.runs("prune.sh"));
        return harmless_if(field.manifest.pod_template().is_some() && only_prunes);
    }
    harmless_if(helper(field, "prune.sh").is_some_and(|(container, voters)| {
        container.variable("REPLICAS").value().and_then(|count| count.parse().ok())
            == field.scope.new.members.count(voters).or(Some(1))
    }))
}

/// The pruner stops and starts with the voters.
pub(super) fn paused_pruner(field: &Field<'_>) -> Effect {
    harmless_if(
        helper(field, "prune.sh").is_some_and(|(_, voters)| *field.values()[1] == u8::from(!voters.is_paused())),
    )
}

/// A new PVC or PersistentVolume is empty, unless it has the name or the folder of one that exists.
pub(super) fn new_volume(field: &Field<'_>) -> Effect {
    let manifest = field.manifest;
    let is_taken = field.scope.is_claim_of_nodes(manifest.namespace.as_deref(), &manifest.name)
        || manifest.host_path().is_some_and(|path| field.scope.host_paths.contains(path));
    harmless_if(!is_taken && !manifest.has_claim_ref() && field.scope.old.users(manifest).is_empty())
}

/// Kubernetes lets a PersistentVolume get a node only once.
pub(super) fn pinned_volume(field: &Field<'_>) -> Effect {
    if field.old.is_some() {
        return rule![ConsequenceKind::VolumeReplaced];
    }
    let message = "it is pinned to a node. Unless its pod runs on that node now, the pod will get an empty folder";
    Effect::Loss(ConsequenceKind::StricterPlacement, message.to_owned())
}
