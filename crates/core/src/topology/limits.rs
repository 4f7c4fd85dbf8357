//! Reads the disks and memory that limit the database from a topology. `capacity` has their factors.

use super::{Backup, Place, PodSet, Scheduled, Topology, lies_in};
use crate::capacity::{Capacity, Limit, Resource};
use crate::settings::Quantity;

/// The name and the value of the variable with which `start.sh` gives rqlited's threads large stacks.
pub const LARGE_STACKS: (&str, &str) = ("RQCHART_THREAD_STACKS", "large");

impl Capacity {
    /// Returns the limits that follow from the settings.
    pub fn of(topology: &Topology) -> Self {
        Self::of_parts(topology.sets(), &topology.backup)
    }

    pub(crate) fn of_parts<'a>(sets: impl Iterator<Item = &'a PodSet>, backup: &Backup) -> Self {
        let is_local = |place: &Place| matches!(place, Place::File(file) if is_on_volume(file.dir.as_str()));
        let has_backup = backup.uploads.iter().any(|(_, place)| is_local(place));
        let pods = sets.enumerate().flat_map(|(index, set)| pod_limits(set, has_backup && index == 0));
        Self { limits: pods.chain(backup.scheduled.iter().flat_map(job_limits)).collect() }
    }
}

/// Whether a folder of a pod is on its volume.
pub fn is_on_volume(folder: &str) -> bool {
    lies_in(folder, "/rqlite/file")
}

fn pod_limits(set: &PodSet, has_backup: bool) -> impl Iterator<Item = Limit> {
    let local_disk = Resource::PodDisk { has_database: set.storage.ephemeral };
    let request = set.pod.resources.requests.ephemeral_storage.as_ref().map(Quantity::bytes);
    limits([
        (Resource::Volume { has_backup }, Some(&set.storage.size)),
        (local_disk, set.pod.resources.limits.ephemeral_storage.as_ref()),
    ])
    .map(move |limit| Limit { setting: set.setting(&limit.setting), ..limit }.with_request(request))
}

fn job_limits(job: &Scheduled) -> impl Iterator<Item = Limit> {
    let (uploads, keep) = (job.uploader.is_some(), job.keep.parse().unwrap_or(1));
    let request = job.resources.requests.ephemeral_storage.as_ref().map(Quantity::bytes);
    limits([
        (Resource::JobDisk { uploads }, job.resources.limits.ephemeral_storage.as_ref()),
        (Resource::JobMemory { uploads }, job.resources.limits.memory.as_ref()),
        (Resource::BackupVolume { keep }, job.claim.as_ref().map(|claim| &claim.size)),
    ])
    .map(move |limit| limit.with_request(request))
}

fn limits<const N: usize>(sizes: [(Resource, Option<&Quantity>); N]) -> impl Iterator<Item = Limit> {
    sizes.into_iter().filter_map(|(resource, size)| Some(Limit::new(resource, size?.bytes())))
}
