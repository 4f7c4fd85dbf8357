//! Reads the disks and the memory of the backup job.

use rqchart::Manifest;
use rqchart::internal::views::{ContainerView, ObjectExt, PodView};
use rqchart_core::capacity::{Limit, Resource};

#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct JobRoom {
    /// The job's local disk.
    pub(crate) disk: Resource,
    pub(crate) disk_request: Option<u64>,
    pub(crate) limits: Vec<Limit>,
    /// The StorageClass of the volume for backups.
    pub(crate) volume_class: Option<String>,
}

impl JobRoom {
    /// A claim that the release didn't create sets no limit: it can have other files, and no setting changes its size.
    pub(super) fn read(cron_job: &Manifest, claim: Option<&Manifest>) -> Option<Self> {
        let pod = PodView::template_of(cron_job);
        let (container, uploads) = (pod.containers().next()?, !pod.upload_container().json().is_null());
        let bytes = |millis: Option<u128>| u64::try_from(millis? / 1000).ok();
        let claim = claim.filter(|claim| claim.name == cron_job.name).map(ObjectExt::as_claim);
        let disk = Resource::JobDisk { uploads };
        let sizes = [
            (disk, bytes(container.limit_millis("ephemeral-storage"))),
            (Resource::JobMemory { uploads }, bytes(container.limit_millis("memory"))),
            (
                Resource::BackupVolume { keep: keep(container) },
                claim.and_then(|it| Some(it.capacity().or(it.requested_size())?.bytes())),
            ),
        ];
        let disk_request = bytes(container.request_millis("ephemeral-storage"));
        Some(Self {
            disk,
            disk_request,
            limits: sizes
                .into_iter()
                .filter_map(|(resource, size)| Some(Limit::new(resource, size?).with_request(disk_request)))
                .collect(),
            volume_class: claim.and_then(|claim| claim.storage_class().map(str::to_owned)),
        })
    }
}

/// Returns `backup.scheduled.keep`.
pub(super) fn keep(container: ContainerView<'_>) -> u64 {
    container.variable("KEEP").value().and_then(|keep| keep.parse().ok()).unwrap_or(1)
}
