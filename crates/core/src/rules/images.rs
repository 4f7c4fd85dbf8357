//! Rules about the names of images.

use crate::diagnostic::{Blocker, Code, Correction, Finding, Report};
use crate::rqlited::tag_without_prefix;
use crate::settings::{ExporterImage, UploaderImage};
use crate::topology::Topology;

/// The registry of images without one. Names in it contain no dot before the first slash.
const DOCKER_HUB: &str = "docker.io";

/// Finds repositories that begin with a registry, which is a setting of its own.
pub(super) fn registries(topology: &Topology, findings: &mut Vec<Finding>) {
    let exporter = &topology.settings.metrics.exporter;
    let exporter_image = format!("{}/{}", exporter.image.registry, exporter.image.repository);
    let is_used = topology.monitoring.exporter.is_some();
    let uploader = topology.backup.scheduled.as_ref().and_then(|job| job.uploader.as_ref());
    let (store, _) = uploader_image(topology);
    for (image, group) in [
        (topology.voters.pod.image.as_str(), "image"),
        (if is_used { exporter_image.as_str() } else { "" }, "metrics/exporter/image"),
        (uploader.map_or("", |uploader| &uploader.image), &store),
    ] {
        let Some((registry, repository)) = image.split_once('/') else { continue };
        let Some((first, rest)) = repository.split_once('/') else { continue };
        let is_registry = first.contains(['.', ':']) || first == "localhost";
        // Mirrors can have the names of other registries as folders.
        if is_registry && (first == registry || registry == DOCKER_HUB) {
            let name = rest.split([':', '@']).next().unwrap_or_default();
            let message = format!("the image would be {registry}/{first}/{name}, with two registries");
            let hint = format!("set registry to {first} and repository to {name}");
            findings.error(Code::InvalidValue, format!("/{group}/repository"), message).hint(hint);
        }
    }
}

/// Finds a digest beside a tag that has another one.
pub(super) fn digests(topology: &Topology, findings: &mut Vec<Finding>) {
    let (image, exporter) = (&topology.settings.image, &topology.settings.metrics.exporter.image);
    let (store, uploader) = uploader_image(topology);
    for (group, tag, digest) in [
        ("image", image.tag.as_ref(), image.digest.as_ref()),
        ("metrics/exporter/image", Some(&exporter.tag), exporter.digest.as_ref()),
        (&store, uploader.map(|it| &it.tag), uploader.and_then(|it| it.digest.as_ref())),
    ] {
        let in_tag = tag.and_then(|tag| tag.as_str().split_once('@'));
        if in_tag.zip(digest).is_some_and(|((_, in_tag), digest)| in_tag != digest.as_str()) {
            let message = "the tag has another digest";
            findings.error(Code::Contradiction, format!("/{group}/digest"), message).hint("keep one of them");
        }
    }
}

/// Finds the name of a release of rqlite where the tag of its image belongs.
pub(super) fn tag_prefix(topology: &Topology, findings: &mut Vec<Finding>) {
    if let Some(tag) = tag_without_prefix(topology.voters.pod.image.as_str()) {
        let message = "the tags of rqlite's images have no \"v\", so pods can't pull this one";
        let finding = Finding::warning(Code::InvalidValue, "/image/tag", message).blocking(Blocker::Probable);
        findings.push(finding.with_correction(Correction::Value(tag.into())));
    }
}

/// A cluster that needs a mirror for rqlite usually can't reach the public registries of the other images either.
pub(super) fn mirrors(topology: &Topology, findings: &mut Vec<Finding>) {
    const PUBLIC: [&str; 4] = [DOCKER_HUB, "ghcr.io", "quay.io", "public.ecr.aws"];
    let mirror = topology.settings.image.registry.as_str();
    if PUBLIC.contains(&mirror) {
        return;
    }
    let exporter = topology.monitoring.exporter.as_ref().map(|_| &topology.settings.metrics.exporter.image.registry);
    let (store, uploader) = uploader_image(topology);
    for (group, name, registry, default) in [
        ("metrics/exporter/image", "the exporter", exporter, ExporterImage::default().registry),
        (&store, "rclone", uploader.map(|image| &image.registry), UploaderImage::default().registry),
    ] {
        if registry == Some(&default) {
            let message = format!("rqlite comes from {mirror}, but {name} from the public registry {default}");
            let hint = format!("set it to {mirror}, if that has the image");
            findings.warning(Code::Contradiction, format!("/{group}/registry"), message).hint(hint);
        }
    }
}

/// Returns the path and the settings of the image that uploads scheduled backups.
fn uploader_image(topology: &Topology) -> (String, Option<&UploaderImage>) {
    let (store, image) = topology.settings.backup.scheduled.store().unzip();
    (format!("backup/scheduled/{}/image", store.unwrap_or_default()), image)
}
