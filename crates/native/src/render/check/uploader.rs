//! Checks that an edited chart uploads the backups that the values send to a bucket.

use rqchart_core::diagnostic::{Code, Diagnostic};
use rqchart_core::topology::Topology;

use super::workloads::containers;
use crate::objects::{Manifest, text};

/// Warns if the backup job lacks its uploader, as in copies of the first release's chart. The job would succeed and keep nothing.
pub(super) fn check(manifests: &[Manifest], topology: &Topology) -> Option<Diagnostic> {
    topology.backup.scheduled.as_ref()?.uploader.as_ref()?;
    let jobs = manifests.iter().filter(|manifest| manifest.kind == "CronJob" && !manifest.is_extra());
    let mut containers = jobs.filter_map(Manifest::pod_template).flat_map(containers);
    if containers.any(|container| text(container, "/name") == Some("upload")) {
        return None;
    }
    let message = "the chart's backup job has no container \"upload\", so no backup reaches the bucket";
    let hint = "take templates/cronjob-backup.yaml.tera and scripts/ from a new copy of the chart (rqchart create)";
    Some(Diagnostic::warning(Code::InvalidManifest, "/backup/scheduled/s3", message).with_hint(hint))
}
