//! The problems of disks and PersistentVolumeClaims.

use rqchart_core::internal::Operation;
use rqchart_core::internal::plan::quoted;

use super::{Problem, ProblemKind, copies, kube_nodes};
use crate::connect::rqlite::NodeState;
use crate::judge::room;
use crate::observe::observation::{Fault, Observation, SeenPod};

/// Returns the problem of a disk that keeps its pod from running.
pub(super) fn cause(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let (name, commands) = (&pod.name, &seen.commands);
    match pod.fault.as_ref()? {
        Fault::FullDisk => Some(lack_of_room(seen, pod, format!("{name} has stopped because its disk is full"))),
        Fault::CannotOpenData(last_words) => Some(copies::cannot_open(seen, pod, last_words)),
        Fault::InitSql(reason) => {
            let next = format!("correct it, and run {}", commands.rqchart("apply", "-f VALUES"));
            Some(Problem::error(ProblemKind::InitSqlFailed, format!("the SQL of initSql fails: {reason}"), next))
        }
        _ => None,
    }
}

pub(super) fn no_room_for_snapshot(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let wal = pod.state.as_ref().map_or(0, |state| state.wal_bytes);
    let needed = Operation::Snapshot.needs(room::database_bytes(seen).saturating_add(wal));
    let free =
        pod.disk.map(|disk| disk.free_bytes).filter(|free| *free < needed && pod.fault != Some(Fault::FullDisk))?;
    let message = format!(
        "the disk of {} has {} MB free, but its next snapshot can need {} MB. A node stops when its disk is full",
        pod.name,
        free / 1_000_000,
        needed.div_ceil(1_000_000)
    );
    Some(lack_of_room(seen, pod, message))
}

fn lack_of_room(seen: &Observation, pod: &SeenPod, message: String) -> Problem {
    if room::shares_disk(seen, pod) {
        let message = format!(
            "{message}. It shares that disk, so a larger claim doesn't help: free space there, or move the pod"
        );
        return Problem::error(ProblemKind::DiskNearlyFull, message, kube_nodes::move_away(seen, pod));
    }
    let next = room::apply_command(seen, [room::larger_volumes(seen, pod, room::database_bytes(seen), 0)]);
    Problem::error(ProblemKind::DiskNearlyFull, message, next)
}

pub(super) fn deleted_claim(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let claim = pod.claim.as_ref().filter(|claim| claim.is_deleted && pod.unready.is_none())?;
    let message = format!("the PVC {} is deleted, so {} loses its disk when it stops", claim.name, pod.name);
    let (commands, file) = (&seen.commands, format!("{}.sqlite", seen.commands.release));
    let next = if seen.margin() > Some(0) {
        commands.rebuild(&pod.name)
    } else if seen.pods.len() == 1 {
        let restart = commands.kubectl(&format!("delete pod {}", pod.name));
        let wait = commands.kubectl(&format!("rollout status statefulset/{}", pod.set));
        let [save, load] = [("backup", "-o"), ("restore", "--from")]
            .map(|(verb, flag)| commands.rqchart(verb, &format!("{flag} {file}")));
        format!("{save} && {restart} && {wait} && {load}")
    } else {
        commands.rqchart("backup", &format!("--without-leader -o {file}"))
    };
    let keeps_disk = |id: &str| !seen.pod(id).is_some_and(SeenPod::is_losing_disk);
    let survives =
        |leader: &NodeState| leader.voters().filter(|voter| keeps_disk(&voter.id)).count() >= leader.majority();
    if pod.may_vote && seen.leader().is_some_and(|(_, leader)| !survives(leader)) {
        let message = format!("{message}. The other disks are too few for a quorum, so a restart can lose the data");
        return Some(Problem::error(ProblemKind::ClaimDeleted, message, next));
    }
    Some(Problem::warning(ProblemKind::ClaimDeleted, message, next))
}

pub(super) fn data_set_aside(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let folders: Vec<_> = pod.set_aside.iter().map(|folder| quoted(folder)).collect();
    let (name, folders) = (&pod.name, folders.join(" "));
    let message = format!("{name} has earlier data in {folders}, which may have rows that the cluster lacks");
    let exec = format!("{} -c {} --", seen.commands.kubectl(&format!("exec {name}")), seen.set_of(pod).container);
    let next = format!(
        "if you may need those rows, save them: {exec} tar -cf - {folders} >{name}.tar\nThen free their room: {exec} rm -r {folders}"
    );
    (!pod.set_aside.is_empty()).then(|| Problem::warning(ProblemKind::DataSetAside, message, next))
}

pub(super) fn small_claims(seen: &Observation) -> Option<Problem> {
    let claims = seen.pods.iter().filter_map(|pod| pod.claim.as_ref());
    let sizes = claims.filter_map(|claim| {
        claim.too_small.as_ref().map(|(size, wanted)| format!("{} has {size} of {wanted}", claim.name))
    });
    let sizes: Vec<_> = sizes.collect();
    let message = format!("PVCs are smaller than their template: {}", sizes.join(", "));
    let next = seen.commands.rqchart("apply", "--reuse-values");
    (!sizes.is_empty()).then(|| Problem::warning(ProblemKind::ClaimsTooSmall, message, next))
}
