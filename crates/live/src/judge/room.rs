//! Asks core's model of capacity with the measured sizes: how large the database may grow, and whether an operation has room.

use rqchart_core::internal::capacity::{Capacity, Limit, Resource, gibibytes, size_text};
use rqchart_core::internal::diagnostic::dotted;
use rqchart_core::internal::{Operation, volume_size_with};

use crate::error::{Error, Result};
use crate::observe::observation::{Backups, Observation, SeenPod};

/// Returns the size of the largest database that a pod has reported.
pub(crate) fn database_bytes(seen: &Observation) -> u64 {
    seen.states().map(|(_, state)| state.database_bytes).max().unwrap_or(0)
}

/// Whether a pod's volume is a folder on a larger file system. If the pod wasn't measured, another one of its set tells that.
pub(crate) fn shares_disk(seen: &Observation, pod: &SeenPod) -> bool {
    let mut pods = [pod].into_iter().chain(seen.pods.iter().filter(|other| other.set == pod.set));
    let measured = pods.find_map(|pod| Some((pod.disk?, pod.volume_bytes)));
    measured.is_some_and(|(disk, size)| size.is_none_or(|size| disk.total_bytes / 2 > size))
}

/// Returns how much more a pod can write to its volume, and whether a larger `storage.size` raises that.
fn free_bytes(seen: &Observation, pod: &SeenPod) -> Option<(u64, bool)> {
    let free = pod.disk?.free_bytes;
    // The kubelet evicts a pod whose emptyDir has outgrown its size.
    let size = pod.volume_bytes.filter(|_| !seen.set_of(pod).has_claims);
    let left = size.map(|size| size.saturating_sub(used_bytes(pod))).filter(|left| *left < free);
    Some(left.map_or((free, !shares_disk(seen, pod)), |left| (left, true)))
}

fn used_bytes(pod: &SeenPod) -> u64 {
    pod.state.as_ref().map_or(0, |state| state.folder_bytes)
}

/// Whether a larger `storage.size` gives a pod more room.
pub(crate) fn can_enlarge(seen: &Observation, pod: &SeenPod) -> bool {
    free_bytes(seen, pod).is_none_or(|(_, can_enlarge)| can_enlarge)
}

/// Returns the room for rqlited's files on a pod's volume. Pods on the same node's disk get equal parts of it.
pub(crate) fn volume_room(seen: &Observation, pod: &SeenPod) -> Option<u64> {
    let (free, is_own) = free_bytes(seen, pod).filter(|_| pod.state.is_some())?;
    let pods = if is_own { 1 } else { seen.pods.iter().filter(|other| other.node == pod.node).count() };
    Some((free / pods as u64).saturating_add(used_bytes(pod)))
}

pub(crate) fn volume(pod: &SeenPod) -> Resource {
    Resource::Volume { has_backup: pod.state.as_ref().is_some_and(|state| state.uploads_to_volume) }
}

/// Returns the JSON pointer to the setting for a resource of a pod.
pub(crate) fn setting(seen: &Observation, pod: &SeenPod, resource: Resource) -> String {
    format!("{}{}", if pod.set == seen.sets[0].name { "" } else { "/readers" }, resource.setting())
}

fn pod_limit(seen: &Observation, pod: &SeenPod, resource: Resource, size: u64) -> Limit {
    let mut limit = Limit::new(resource, size);
    limit.setting = setting(seen, pod, resource);
    limit.with_request(pod.local_disk_request)
}

/// Returns the limit of a pod's volume, if that was measured.
pub(crate) fn volume_limit(seen: &Observation, pod: &SeenPod) -> Option<Limit> {
    let mut limit = pod_limit(seen, pod, volume(pod), 0);
    limit.database_bytes = limit.resource.largest_in(volume_room(seen, pod)?, pod.state.as_ref()?.log.bytes);
    Some(limit)
}

fn local_disk(seen: &Observation, pod: &SeenPod) -> Resource {
    Resource::PodDisk { has_database: !seen.set_of(pod).has_claims }
}

/// Returns the limits of a running release. If no disk of a StatefulSet was measured, the sizes of its claims count.
pub(crate) fn capacity(seen: &Observation, backups: &Backups) -> Capacity {
    let mut capacity = Capacity::default();
    for (pod, _) in seen.states() {
        let claimed = pod.volume_bytes.filter(|_| !shares_disk(seen, pod));
        capacity.limits.extend(volume_limit(seen, pod).or(claimed.map(|it| pod_limit(seen, pod, volume(pod), it))));
        capacity.limits.extend(pod.local_disk_limit.map(|size| pod_limit(seen, pod, local_disk(seen, pod), size)));
    }
    let Some(job) = &backups.room else { return capacity };
    // If a StorageClass doesn't enforce the size of the database's volume, it doesn't for the backups either.
    let has_class = |pod: &&SeenPod| pod.claim.as_ref().is_some_and(|claim| claim.class == job.volume_class);
    let is_enforced = !seen.pods.iter().filter(has_class).any(|pod| shares_disk(seen, pod));
    let counts = |limit: &&Limit| is_enforced || !matches!(limit.resource, Resource::BackupVolume { .. });
    capacity.limits.extend(job.limits.iter().filter(counts).cloned());
    capacity
}

/// Returns the setting and a size for the volumes of a pod's StatefulSet, at least twice as large as they are.
pub(crate) fn larger_volumes(seen: &Observation, pod: &SeenPod, database: u64, log: u64) -> (String, String) {
    let pods = seen.pods.iter().filter(|other| other.set == pod.set);
    let doubled = pods.filter_map(|pod| pod.volume_bytes).max().unwrap_or(0).saturating_mul(2);
    let log = pod.state.as_ref().map_or(log, |state| log.max(state.log.bytes));
    let size = volume(pod).size_for(database).saturating_add(log.saturating_sub(database).saturating_mul(2));
    (setting(seen, pod, volume(pod)), gibibytes(size.max(doubled)))
}

/// Returns the command that changes some settings, which are JSON pointers.
pub(crate) fn apply_command(seen: &Observation, settings: impl IntoIterator<Item = (String, String)>) -> String {
    let flags: String = settings.into_iter().map(|(key, value)| format!(" --set {}={value}", dotted(&key))).collect();
    seen.commands.rqchart("apply", &format!("--reuse-values{flags}"))
}

/// Refuses some work if a pod is measured to have less free room than it needs. `database` is the size after the work.
fn check(seen: &Observation, work: &str, database: u64, needs: impl Fn(&SeenPod) -> u64) -> Result<()> {
    let measured = seen.pods.iter().filter_map(|pod| Some((pod, free_bytes(seen, pod)?.0)));
    let mut full: Vec<_> = measured.filter(|(pod, free)| *free < needs(pod)).collect();
    full.dedup_by_key(|(pod, _)| pod.set.clone());
    let Some(&(pod, free)) = full.first() else { return Ok(()) };
    let advice = if can_enlarge(seen, pod) {
        let settings = full.iter().map(|(pod, _)| larger_volumes(seen, pod, database, 0));
        format!("Enlarge the volumes first: {}", apply_command(seen, settings))
    } else {
        "The pod shares that disk, so a larger claim doesn't help: free space on its node".to_owned()
    };
    let (free, needed) = (size_text(free), size_text(needs(pod)));
    Err(Error::refused(format!("{} has {free} of free disk space, but {work} needs {needed}", pod.name)).and(&advice))
}

/// `is_boot` is whether only the first pod loads the backup, and the others get a snapshot.
pub(crate) fn check_restore(seen: &Observation, backup: u64, is_boot: bool) -> Result<()> {
    check(seen, "this backup", backup, |pod| match is_boot {
        true if pod.name == seen.pods[0].name => Operation::Boot { replaced: database_bytes(seen) }.needs(backup),
        true => Operation::CatchUp.needs(backup),
        false => Operation::Load.needs(backup),
    })
}

/// Rows that are written with SQL pass through the Raft log, as a small backup does.
pub(crate) fn check_writes(seen: &Observation, bytes: u64) -> Result<()> {
    check(seen, "writing these rows", database_bytes(seen).saturating_add(bytes), |_| Operation::Load.needs(bytes))
}

/// If the new leader isn't the survivor, it first gets the survivor's snapshots and log.
pub(crate) fn check_recovery(seen: &Observation, survivor: &str, leader: &str) -> Result<()> {
    let Some(state) = seen.pod(survivor).and_then(|pod| pod.state.as_ref()) else { return Ok(()) };
    let database = state.database_bytes;
    let copied = state.folder_bytes.saturating_sub(database.saturating_add(state.wal_bytes));
    let needed = Operation::Recovery.needs(database).saturating_add(if survivor == leader { 0 } else { copied });
    check(seen, "the recovery", database, |pod| if pod.name == leader { needed } else { 0 })
}

/// Each pod runs a VACUUM, and runs it again at each start until it has succeeded.
pub(crate) fn check_vacuum(seen: &Observation) -> Result<()> {
    let used = seen.states().map(|(_, state)| state.database_bytes.saturating_sub(state.unused_bytes));
    let used = used.max().unwrap_or(0);
    check(seen, "a VACUUM", used, |_| Operation::Vacuum.needs(used))?;
    // SQLite builds the new database in /tmp.
    let Some(pod) = seen.pods.iter().find(|pod| pod.local_disk_limit.is_some_and(|limit| limit < used)) else {
        return Ok(());
    };
    let resource = local_disk(seen, pod);
    let limit = pod_limit(seen, pod, resource, pod.local_disk_limit.unwrap_or(0));
    let command = apply_command(seen, limit.settings().map(|it| (it.to_owned(), gibibytes(resource.size_for(used)))));
    let message = format!("a VACUUM writes {} to /tmp, so Kubernetes would evict {}", size_text(used), pod.name);
    Err(Error::refused(message).and(&format!("Raise its limit first: {command}")))
}

/// Returns the size that a new pod's volume should have, if the database can't arrive on one of the given size.
pub(crate) fn size_for_new_pod(database: u64, size: u64, is_claim: bool) -> Option<String> {
    let room = Operation::CatchUp.needs(database);
    // The file system's own part is an estimate, so only half of it counts for a refusal.
    let needed = if is_claim { room.midpoint(volume_size_with(room)) } else { room };
    (size < needed).then(|| gibibytes(Resource::Volume { has_backup: false }.size_for(database)))
}

#[cfg(test)]
pub(crate) mod tests;
