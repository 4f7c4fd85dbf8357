//! Finds the parts of a cluster that this chart hasn't rendered.

use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::is_rqlite_image;
use serde_json::Value;

use super::disk::Disk;
use crate::import::rename_data_volume;
use crate::objects::command_line::CommandLine;
use crate::objects::used_objects;
use crate::objects::views::{ObjectExt as _, Selector, has_labels, map};
use crate::objects::workloads::{pod_labels, policy_selects};
use crate::{Manifest, plan};

/// The old cluster. Its objects lack the fields that have Kubernetes' default.
pub(super) struct OldCluster {
    pub(super) voters: Pool,
    pub(super) readers: Option<Pool>,
    /// All other objects.
    pub(super) others: Vec<Manifest>,
}

/// A StatefulSet or a Deployment of rqlite.
pub(super) struct Pool {
    pub(super) set: Manifest,
    pub(super) replicas: u64,
    pub(super) line: CommandLine,
    pub(super) disk: Disk,
}

/// Whether an object is a StatefulSet or a Deployment of rqlite that this chart hasn't rendered.
pub(crate) fn is_foreign_database(object: &Manifest) -> bool {
    let has_image = is_rqlite_image(object.as_set().rqlite_container().image());
    match object.known_kind() {
        "StatefulSet" => (has_image || object.has_rqlite_label()) && plan::scripts_of(object).is_none(),
        // Deployments also use the image for its shell.
        "Deployment" => has_image && CommandLine::read(&object.object, &[]).starts > 0,
        _ => false,
    }
}

pub(crate) fn is_readers(set: &Manifest) -> bool {
    CommandLine::read(&set.object, &[]).is_always("raft-non-voter")
}

/// Whether an object selects the pods of a workload, scales it, or is used by it.
pub(crate) fn related(object: &Manifest, set: &Manifest) -> bool {
    let (spec, labels) = (object.spec(), pod_labels(set));
    let is_used = || set.pod_template().is_some_and(|pod| used_objects(pod).contains(&(&object.kind, &object.name)));
    match object.known_kind() {
        "Service" => spec["selector"].is_object() && has_labels(labels, map(spec, "/selector")),
        "PodDisruptionBudget" => Selector(&spec["selector"]).matches(labels),
        "NetworkPolicy" => policy_selects(&spec["podSelector"], set),
        "HorizontalPodAutoscaler" => {
            spec["scaleTargetRef"]["kind"] == set.kind && spec["scaleTargetRef"]["name"] == set.name
        }
        "PersistentVolumeClaim" => {
            is_used() || set.as_set().claim_templates().any(|it| super::disk::is_made_from(object, it, set))
        }
        _ => is_used(),
    }
}

impl OldCluster {
    pub(super) fn new(read: &[Manifest], plain: &[Manifest], voters: &Manifest) -> Self {
        let without_defaults = |it: &Manifest| match it.known_kind() {
            "ConfigMap" => it.clone(),
            _ => Manifest { object: plan::without_defaults(it.object.clone()), ..it.clone() },
        };
        let is_beside = |it: &&Manifest| it.namespace.is_none() || it.namespace == voters.namespace;
        let is_readers =
            |set: &&Manifest| is_foreign_database(set) && is_readers(set) && set.release() == voters.release();
        let readers = plain.iter().filter(is_beside).find(is_readers);
        let is_other = |it: &&Manifest| *it != voters && Some(*it) != readers && !it.is_kind("Pod");
        let others: Vec<_> = plain.iter().filter(is_beside).filter(is_other).map(without_defaults).collect();
        let claims: Vec<_> = read.iter().filter(is_beside).filter(|it| it.is_kind("PersistentVolumeClaim")).collect();
        let pool = |set: &Manifest| Pool::new(without_defaults(set), &others, &claims);
        Self { voters: pool(voters), readers: readers.map(pool), others }
    }
}

impl Pool {
    fn new(mut set: Manifest, others: &[Manifest], claims: &[&Manifest]) -> Self {
        let line = CommandLine::read(&set.object, others);
        let disk = Disk::find(&set, line.folder.as_deref(), others, claims);
        let autoscaler = others.iter().find(|it| it.is_kind("HorizontalPodAutoscaler") && related(it, &set));
        let fewest = autoscaler.and_then(|it| it.spec()["minReplicas"].as_u64());
        let replicas = set.spec()["replicas"].as_u64().max(fewest).unwrap_or(1);
        // Annotations can name the volume and the container, which have other names in the new pods.
        let container = set.as_set().rqlite_container().json()["name"].clone();
        if let Some(annotations) = set.object.pointer_mut("/spec/template/metadata/annotations") {
            rename_data_volume(annotations, disk.mount["name"].as_str().unwrap_or_default());
            let entries = annotations.as_object_mut().into_iter().flatten();
            for (_, value) in entries.filter(|(key, value)| key.ends_with("container") && **value == container) {
                *value = Value::from("rqlite");
            }
        }
        Self { set, replicas, line, disk }
    }
}
