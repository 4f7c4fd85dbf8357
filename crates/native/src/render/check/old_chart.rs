//! Finds settings that a copy of an older chart ignores. Its templates still render, so nothing else would notice.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::rules::elsewhere::OLD_CHART;
use rqchart_core::topology::Topology;

use crate::objects::Manifest;
use crate::objects::views::{ObjectExt as _, PodView};
use crate::releases::database_workloads::is_backup_job;

pub(super) fn check(manifests: &[Manifest], topology: &Topology) -> Vec<Finding> {
    let own: Vec<_> = manifests.iter().filter(|manifest| !manifest.is_extra()).collect();
    let findings = [
        uploader(&own, topology),
        issuer_group(&own, topology),
        pause(&own, topology),
        scripts(&own, topology),
        empty_class(&own, topology),
    ];
    findings.into_iter().flatten().map(|finding| finding.with_rule(&OLD_CHART)).collect()
}

fn update(files: &str) -> String {
    format!("take {files} from a new copy of the chart (rqchart create)")
}

/// Without its uploader, the backup job would succeed and keep nothing.
fn uploader(manifests: &[&Manifest], topology: &Topology) -> Option<Finding> {
    topology.backup.scheduled.as_ref()?.uploader.as_ref()?;
    let store = if topology.settings.backup.scheduled.s3.is_some() { "s3" } else { "remote" };
    let jobs = manifests.iter().filter(|manifest| is_backup_job(manifest));
    let mut containers = jobs.flat_map(|job| PodView::template_of(job).all_containers());
    if containers.any(|container| container.name() == "upload") {
        return None;
    }
    let message = "the chart's backup job has no container \"upload\", so no backup reaches the bucket";
    let hint = update("templates/cronjob-backup.yaml.tera and scripts/");
    Some(Finding::warning(Code::InvalidManifest, format!("/backup/scheduled/{store}"), message).with_hint(hint))
}

/// Without the field, a claim gets the cluster's default class, and so a new volume instead of the prepared one.
fn empty_class(manifests: &[&Manifest], topology: &Topology) -> Option<Finding> {
    let find = |kind: &str, name: &str| manifests.iter().find(|it| it.is_kind(kind) && it.name == name);
    let mut sets =
        topology.sets().filter(|it| !it.storage.ephemeral && it.storage.storage_class_name.as_deref() == Some(""));
    let of_set = sets.find_map(|set| {
        let claim = find("StatefulSet", &set.name)?.as_set().claim_templates().next()?;
        claim.storage_class().is_none().then(|| (set.setting("/storage/storageClassName"), "statefulset"))
    });
    let (path, template) = of_set.or_else(|| {
        topology
            .backup
            .scheduled
            .as_ref()?
            .claim
            .as_ref()?
            .storage_class_name
            .as_ref()
            .filter(|name| name.is_empty())?;
        let class = find("PersistentVolumeClaim", &topology.names.backup)?.as_claim().storage_class();
        class
            .is_none()
            .then(|| ("/backup/scheduled/volume/storageClassName".to_owned(), "persistentvolumeclaim-backup"))
    })?;
    let message = "the chart drops an empty StorageClass, so the claims would get the cluster's default";
    Some(
        Finding::error(Code::InvalidManifest, path, message)
            .with_hint(update(&format!("templates/{template}.yaml.tera"))),
    )
}

fn issuer_group(manifests: &[&Manifest], topology: &Topology) -> Option<Finding> {
    const DEFAULT: &str = "cert-manager.io";
    let has_default = |name: &str| {
        let mut all = manifests.iter().filter(|it| it.is_kind("Certificate") && it.name == name);
        all.any(|it| it.text("/spec/issuerRef/group") == Some(DEFAULT))
    };
    let mut certificates = topology.access.certificates.iter();
    let certificate = certificates.find(|it| it.issuer_group != DEFAULT && has_default(&it.name))?;
    let message =
        format!("the chart ignores the issuer's group, so nothing signs the Certificate {}", certificate.name);
    Some(Finding::error(Code::InvalidManifest, "/tls", message).with_hint(update("templates/certificates.yaml.tera")))
}

fn pause(manifests: &[&Manifest], topology: &Topology) -> Option<Finding> {
    let mut workloads =
        manifests.iter().filter(|it| topology.paused && ["StatefulSet", "Deployment"].contains(&it.known_kind()));
    let is_own = |name: &str| name == topology.names.prune || topology.sets().any(|set| set.name == name);
    let running = workloads.find(|it| is_own(&it.name) && it.as_set().replicas() != 0)?;
    let message = format!("the chart ignores this, so the pods of {} {} keep running", running.kind, running.name);
    let hint = update("templates/statefulset.yaml.tera and templates/deployment-prune.yaml.tera");
    Some(Finding::error(Code::InvalidManifest, "/paused", message).with_hint(hint))
}

/// An older `upload.sh` would upload unencrypted backups in spite of a key.
fn scripts(manifests: &[&Manifest], topology: &Topology) -> Option<Finding> {
    let files = manifests.iter().find(|it| it.is_kind("ConfigMap") && it.name == topology.names.scripts)?;
    let (scheduled, init_sql) = (&topology.settings.backup.scheduled, &topology.settings.init_sql);
    let lacks = |script: &str, name| !files.object["data"][script].as_str().is_some_and(|text| text.contains(name));
    let setup = if lacks("upload.sh", "/store.sh") { "upload.sh" } else { "store.sh" };
    let needs = [
        (scheduled.encryption.is_some(), "/backup/scheduled/encryption", "upload.sh", "ENCRYPTION_KEY"),
        (scheduled.remote.is_some(), "/backup/scheduled/remote", setup, "/etc/rqlite-remote"),
        (init_sql.sources() > 0, "/initSql", "start.sh", "init.sh"),
    ];
    let (_, path, script, _) = needs.into_iter().find(|(is_set, _, script, name)| *is_set && lacks(script, *name))?;
    let message = format!("the chart's {script} ignores this setting");
    Some(Finding::error(Code::InvalidManifest, path, message).with_hint(update("scripts/")))
}
