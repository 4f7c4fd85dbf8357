//! The problems of disks and PersistentVolumeClaims.

use super::{Problem, ProblemKind, kube_nodes};
use crate::observe::observation::{Fault, Observation, SeenPod};

/// Room for the Raft log and the WAL until the next snapshot, and for the 4 MiB at which `space.sh` stops rqlited.
const RESERVE: u64 = 16 << 20;

/// Returns the problem of a disk that keeps its pod from running.
pub(super) fn cause(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let (name, commands) = (&pod.name, &seen.commands);
    match pod.fault.as_ref()? {
        Fault::FullDisk => Some(lack_of_room(seen, pod, format!("{name} has stopped because its disk is full"))),
        Fault::DamagedData => {
            let next = if seen.only_pod_if_damaged().is_some() {
                let file = format!("{name}-rescued.sqlite");
                let save = commands.rqchart("backup", &format!("--without-leader -o {file}"));
                format!("{save} && {}", commands.rqchart("restore", &format!("--from {file}")))
            } else {
                seen.leader().map(|_| commands.rqchart("recover", &format!("--rebuild {name}")))?
            };
            let message =
                format!("rqlited can't open the Raft log or the snapshots of {name}, and exits at every start");
            Some(Problem::error(ProblemKind::DataDamaged, message, next))
        }
        Fault::InitSql(reason) => {
            let next = format!("correct it, and run {}", commands.rqchart("apply", "-f VALUES"));
            Some(Problem::error(ProblemKind::InitSqlFailed, format!("the SQL of initSql fails: {reason}"), next))
        }
        Fault::NotAttached(_) => None,
    }
}

pub(super) fn no_room_for_snapshot(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let needed = needed_room(seen, pod);
    let free = pod.disk.map(|disk| disk.free_bytes).filter(|free| *free < needed && pod.fault.is_none())?;
    let message = format!(
        "the disk of {} has {} MB free, but its next snapshot can need {} MB. A node stops when its disk is full",
        pod.name,
        free / 1_000_000,
        needed.div_ceil(1_000_000)
    );
    Some(lack_of_room(seen, pod, message))
}

/// A full snapshot is a copy of the database, and the one before stays until it is complete.
fn needed_room(seen: &Observation, pod: &SeenPod) -> u64 {
    let database = seen.states().map(|(_, state)| state.database_bytes).max().unwrap_or(0);
    database.saturating_add(pod.state.as_ref().map_or(0, |state| state.wal_bytes)).saturating_add(RESERVE)
}

fn lack_of_room(seen: &Observation, pod: &SeenPod, message: String) -> Problem {
    let pods = || seen.pods.iter().filter(|other| other.set == pod.set);
    // A folder on a larger file system has no limit of its own.
    let measured = pod.disk.map(|disk| (disk, pod)).or_else(|| pods().find_map(|other| Some((other.disk?, other))));
    if measured.is_some_and(|(disk, pod)| pod.volume_bytes.is_none_or(|size| disk.total_bytes / 2 > size)) {
        let message = format!(
            "{message}. It shares that disk, so a larger claim doesn't help: free space there, or move the pod"
        );
        return Problem::error(ProblemKind::DiskNearlyFull, message, kube_nodes::move_away(seen, pod));
    }
    // A node that gets a snapshot from the leader has two new copies beside its old ones.
    let enough = |pod: &SeenPod| {
        let size = pod.volume_bytes.unwrap_or(0);
        size.saturating_add(size.max(needed_room(seen, pod).saturating_mul(3)))
    };
    let size = pods().map(enough).max().unwrap_or(0).div_ceil(1 << 30);
    let prefix = if pod.set == seen.sets[0].name { "" } else { "readers." };
    let next = seen.commands.rqchart("apply", &format!("--reuse-values --set {prefix}storage.size={size}Gi"));
    Problem::error(ProblemKind::DiskNearlyFull, message, next)
}

pub(super) fn deleted_claim(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let claim = pod.claim.as_ref().filter(|claim| claim.is_deleted && pod.unready.is_none())?;
    let message = format!("the PVC {} is deleted, so {} loses its disk when it stops", claim.name, pod.name);
    let next = if seen.margin() > Some(0) {
        seen.commands.rqchart("recover", &format!("--rebuild {}", pod.name))
    } else {
        seen.commands.rqchart("backup", &format!("--without-leader -o {}.sqlite", seen.commands.release))
    };
    Some(Problem::warning(ProblemKind::ClaimDeleted, message, next))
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
