//! Rules about backups, and about the backup that a new cluster restores.

use std::net::IpAddr;

use super::policy::blocked_egress;
use super::proxy;
use crate::capacity::volume::BACKUP_TOLERANCE;
use crate::capacity::{Capacity, Resource, gibibytes, size_text};
use crate::diagnostic::{Code, Finding, Report, dotted};
use crate::rqlited::Version;
use crate::settings::{AutomaticBackup, Restore, S3};
use crate::topology::{Place, Topology, contains_parent, lies_in};

/// The port of stores whose address contains none.
const HTTPS: i64 = 443;

/// rqlited uploads to one place and restores from one place.
pub(super) fn stores(topology: &Topology, findings: &mut Vec<Finding>) {
    let (backup, settings) = (&topology.backup, &topology.settings);
    let has_upload_settings = settings.backup.automatic != AutomaticBackup::default();
    let has_restore_settings = settings.restore != Restore::default();
    let upload_hint = "set one of s3, gcs and file. To turn uploads off, set backup.suspendAutomatic to true";
    for (group, places, has_settings, hint) in [
        ("/backup/automatic", &backup.uploads, has_upload_settings, upload_hint),
        ("/restore", &backup.begins_with, has_restore_settings, "set one of s3 and gcs"),
    ] {
        if places.is_empty() && has_settings {
            findings.error(Code::MissingKey, group, "these settings have no effect without a store").hint(hint);
        }
        for (setting, _) in places.iter().skip(1) {
            let message = format!("rqlited uses only one store, and {} is set, too", dotted(places[0].0));
            findings.error(Code::Contradiction, *setting, message).hint("keep one of them");
        }
    }
}

/// The first version that uploads into a folder (rqlite#2340). Older versions exit at start.
const FOLDER_UPLOADS: Version = Version { major: 9, minor: 1, patch: 0 };

pub(super) fn folder_support(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(version) = topology.rqlite_version.filter(|version| *version < FOLDER_UPLOADS) else { return };
    for (setting, _) in topology.backup.uploads.iter().filter(|(_, place)| matches!(place, Place::File(_))) {
        let message = format!("rqlited {version} can't write backups into a folder; {FOLDER_UPLOADS} can");
        findings.error(Code::UnknownFlag, *setting, message).hint("use s3 or gcs, or a newer image.tag");
    }
}

/// rqlited exits if one of these durations is 0.
pub(super) fn durations(topology: &Topology, findings: &mut Vec<Finding>) {
    let (backup, settings) = (&topology.backup, &topology.settings);
    for (is_used, duration, path) in [
        (!backup.uploads.is_empty(), &settings.backup.automatic.interval, "/backup/automatic/interval"),
        (!backup.begins_with.is_empty(), &settings.restore.timeout, "/restore/timeout"),
    ] {
        if is_used && duration.as_millis() == 0 {
            findings.error(Code::OutOfRange, path, "rqlited doesn't start with a duration of 0").hint("use 1s or more");
        }
    }
}

/// Without keys, S3 clients look for an AWS identity, which other stores don't know.
pub(super) fn credentials(topology: &Topology, findings: &mut Vec<Finding>) {
    let pod = &topology.voters.pod;
    let may_have_identity = !pod.service_account_annotations.is_empty()
        || !pod.create_service_account
        || !pod.conduct.env_from.is_empty()
        || pod.extra_env().iter().any(|variable| variable.name.as_str().starts_with("AWS_"));
    if may_have_identity {
        return;
    }
    for (setting, place) in topology.backup.places() {
        if let Place::S3(S3 { endpoint: Some(endpoint), credentials_secret: None, .. }) = place {
            let message = format!("there are no access keys for {endpoint}");
            let hint = "set it to a Secret with the keys, such as {name: s3-keys}";
            findings.warning(Code::MissingKey, format!("{setting}/credentialsSecret"), message).hint(hint);
        }
    }
}

/// By default, S3 clients ask `BUCKET.HOST`, a name that only stores with a DNS of their own have.
pub(super) fn path_style(topology: &Topology, findings: &mut Vec<Finding>) {
    for (setting, place) in topology.backup.places() {
        let Place::S3(S3 { endpoint: Some(endpoint), bucket, force_path_style: false, .. }) = place else { continue };
        let host = endpoint.parts().host.to_ascii_lowercase();
        let is_address = host.starts_with('[') || host.parse::<IpAddr>().is_ok();
        // The DNS of Kubernetes has no name for each bucket. A Service can be called `minio`, or `minio.storage` with its namespace.
        let is_service = host.split('.').count() < 3 || host.ends_with(".svc") || host.contains(".svc.");
        // Public stores, which have such names, use the standard ports.
        let is_private = endpoint.parts().port.is_some_and(|port| !["80", "443"].contains(&port));
        if is_address || is_service || is_private {
            let message = format!("the pods would look for the store at {bucket}.{host}, which probably doesn't exist");
            let hint = "set it to true, for MinIO and similar stores";
            findings.warning(Code::MissingKey, format!("{setting}/forcePathStyle"), message).hint(hint);
        }
    }
}

/// Google changes a header that rqlited's S3 client signs, and then refuses the signature. rclone has a setting for that.
pub(super) fn google_as_s3(topology: &Topology, findings: &mut Vec<Finding>) {
    for (setting, place) in topology.backup.uploads.iter().chain(&topology.backup.begins_with) {
        if matches!(place, Place::S3(S3 { endpoint: Some(endpoint), .. }) if endpoint.is_google()) {
            let message = "Google Cloud Storage may refuse the signatures of rqlited's S3 client";
            findings.warning(Code::InvalidValue, format!("{setting}/endpoint"), message).hint("use gcs instead of s3");
        }
    }
}

/// rqlited exits if it can't write into the folder for backups.
pub(super) fn folders(topology: &Topology, findings: &mut Vec<Finding>) {
    let pod = &topology.voters.pod;
    for (setting, place) in &topology.backup.uploads {
        let Place::File(file) = place else { continue };
        let (dir, path) = (file.dir.as_str(), format!("{setting}/dir"));
        let mut writable_mounts = pod.volume_mounts.iter().filter(|mount| !mount.read_only);
        let rqlited_folder = format!("{}/data", pod.data_path);
        let is_in = |folder: &str| lies_in(dir, folder);
        findings.push(if contains_parent(dir) {
            Finding::error(Code::InvalidValue, path, "the path must not contain `..`")
        } else if is_in(&rqlited_folder) {
            Finding::error(Code::ReservedName, path, format!("{rqlited_folder} belongs to rqlited"))
                .with_hint("use /rqlite/file/backups, which is on the same volume")
        } else if !is_in(pod.data_path) && !writable_mounts.any(|mount| is_in(mount.mount_path.as_str())) {
            let message = format!("{dir} is not on a volume that rqlited can write to");
            Finding::error(Code::DanglingReference, path, message)
                .with_hint("use a path of extraVolumeMounts, or /rqlite/file/backups")
        } else {
            continue;
        });
    }
}

/// Checks a cluster that restores the same object that it uploads.
pub(super) fn restored_upload(topology: &Topology, findings: &mut Vec<Finding>) {
    let backup = &topology.backup;
    let (Some((_, upload)), Some((setting, restored))) = (backup.uploads.first(), backup.begins_with.first()) else {
        return;
    };
    if !upload.is_same_as(restored) {
        return;
    }
    findings.push(if topology.settings.restore.continue_on_failure {
        let message = "if the download fails, the cluster starts empty and then overwrites this backup";
        Finding::error(Code::RestoreOwnBackup, "/restore/continueOnFailure", message)
            .with_hint("set it to false, or restore another object")
    } else if topology.settings.backup.automatic.timestamp {
        let message = "this object will never exist, because the names of uploads contain their time";
        Finding::error(Code::RestoreOwnBackup, *setting, message)
            .with_hint("use the full name of an upload, or set backup.automatic.timestamp to false")
    } else {
        let message = "the first install fails until a backup exists: pod 0 exits and retries";
        Finding::warning(Code::RestoreOwnBackup, *setting, message)
            .with_hint("if there is no backup yet, install without restore, and add it when there is one")
    });
}

/// Finds other settings that use the objects of the scheduled backups.
pub(super) fn scheduled_objects(topology: &Topology, findings: &mut Vec<Finding>) {
    let (backup, settings) = (&topology.backup, &topology.settings.backup.scheduled);
    let Some(Place::S3(scheduled)) = backup.scheduled.as_ref().and_then(|job| job.copies.as_ref()) else { return };
    let rest = |long: &S3, short: &S3| {
        let is_same_bucket = (&long.bucket, &long.endpoint) == (&short.bucket, &short.endpoint);
        long.path.as_str().strip_prefix(short.path.as_str()).filter(|_| is_same_bucket).map(str::to_owned)
    };
    for (setting, place) in &backup.begins_with {
        if let Place::S3(restored) = place
            && rest(restored, scheduled).is_some()
        {
            let message = format!("the backup job deletes this backup when there are {} newer ones", settings.keep);
            let hint = "remove restore when the cluster runs, or restore another object";
            findings.warning(Code::RestoreOwnBackup, format!("{setting}/path"), message).hint(hint);
        }
    }
    for (setting, place) in &backup.uploads {
        if let Place::S3(upload) = place
            && rest(scheduled, upload).is_some_and(|rest| rest.starts_with('/'))
        {
            let message = "backup.scheduled.s3 has a folder with this name, and many stores refuse to have both";
            let hint = "use a name inside the folder, such as rqlite/db.sqlite.gz";
            findings.warning(Code::NameClash, format!("{setting}/path"), message).hint(hint);
        }
    }
}

/// With a copy of the chart that has no `restore.sh`, pod 0 opens its port only after the download. The startup probe must wait for that.
pub(super) fn startup_probe(topology: &Topology, findings: &mut Vec<Finding>) {
    let probe = topology.voters.pod.probes.startup.as_ref();
    let Some((probe, download)) = probe.zip(topology.settings.restore.download_seconds()) else { return };
    let limit = probe.initial_delay_seconds + probe.period_seconds * probe.failure_threshold;
    if limit < download && !probe.is_foreign {
        let message = format!("the pod is restarted after {limit} s, but restore.timeout allows {download} s");
        findings.error(Code::Contradiction, "/startupProbe", message).hint("remove failureThreshold, or increase it");
    }
}

/// Finds the disks for backups that allow a much smaller database than the volumes do.
pub(super) fn room(topology: &Topology, findings: &mut Vec<Finding>) {
    let uploads = topology.backup.uploads.iter().any(|(_, place)| !matches!(place, Place::File(_)));
    let limits = Capacity::of_parts([&topology.voters].into_iter(), &topology.backup).limits;
    let database = limits[0].database_bytes;
    // Sizes without a unit have a finding of their own.
    for limit in limits.iter().filter(|limit| (1024..database / BACKUP_TOLERANCE).contains(&limit.database_bytes)) {
        let effect = match limit.resource {
            Resource::PodDisk { .. } if uploads => "the leader can be evicted during an upload",
            Resource::JobDisk { .. } => "the backup job is evicted",
            Resource::BackupVolume { .. } => "the backups fill their volume",
            _ => continue,
        };
        let [fits, grown] = [limit.database_bytes, database].map(size_text);
        let message = format!("the database can grow to {grown}, but above {fits} {effect}");
        let settings = limit.settings().map(dotted).collect::<Vec<_>>().join(" and ");
        let hint = format!("set {settings} to {} or more", gibibytes(limit.resource.size_for(database)));
        findings.warning(Code::InvalidQuantity, limit.resource.setting(), message).hint(hint);
    }
}

/// The network policy must allow connections to the stores.
pub(super) fn egress(topology: &Topology, findings: &mut Vec<Finding>) {
    for (setting, place) in topology.backup.places() {
        let (endpoint, needs_google) = match place {
            Place::S3(s3) => (s3.endpoint.as_ref(), false),
            // rqlited gets a token from Google also for other stores.
            Place::Gcs(gcs) => (gcs.endpoint.as_ref(), gcs.endpoint.is_some()),
            Place::File(_) => continue,
        };
        let store_port = endpoint.map_or(Some(HTTPS), |endpoint| endpoint.parts().port_number());
        let google_port = needs_google.then_some(Some(HTTPS));
        let mut ports = std::iter::once(store_port).chain(google_port);
        let blocked = |port| blocked_egress(topology, setting, std::iter::once(port).chain(proxy::ports(topology)));
        findings.extend(ports.find_map(blocked));
    }
    if topology.settings.backup.scheduled.remote.is_some() {
        findings.extend(blocked_egress(topology, "/backup/scheduled/remote", [None]));
    }
}

/// The backup job loads each backup into an rqlited, which exits if an extension is missing.
pub(super) fn extensions(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(job) = &topology.backup.scheduled else { return };
    let arguments = topology.voters.arguments.iter().filter(|argument| argument.flag() == "extensions-path");
    for argument in arguments {
        for path in argument.value().unwrap_or_default().split(',') {
            let Some(mount) = topology.voters.pod.extra_mount_with(path) else { continue };
            if job.extra_mounts.iter().any(|other| other.mount_path == mount.mount_path) {
                continue;
            }
            let volume = mount.name.as_str();
            let message = format!(
                "the backup job can't load {path}, because each pod has its own content in the volume {volume:?}"
            );
            let hint = "use configMap or image, or a volume that all pods share";
            findings.error(Code::DanglingReference, &argument.setting, message).hint(hint);
        }
    }
}
