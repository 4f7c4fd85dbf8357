//! Rules about volumes and their PersistentVolumeClaims (PVCs).

use crate::diagnostic::{Code, Finding, Report};
use crate::settings::{AccessMode, LabelCondition, LabelOperator, LabelSelector, RetentionPolicy};
use crate::topology::{Topology, contains_parent};

pub(super) fn ephemeral(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.voters.storage.ephemeral {
        let message = "a pod that is deleted or moved loses its data; if most voters do at once, all data is lost";
        findings.warning(Code::EphemeralStorage, "/storage/ephemeral", message);
    }
}

pub(super) fn size(topology: &Topology, findings: &mut Vec<Finding>) {
    for set in topology.sets() {
        if !set.storage.ephemeral && set.storage.size.millis() == 0 {
            let path = set.setting("/storage/size");
            findings.error(Code::InvalidQuantity, path, "the size can't be 0").hint("write it like \"10Gi\"");
        }
    }
}

pub(super) fn access_modes(topology: &Topology, findings: &mut Vec<Finding>) {
    for (path, modes) in [
        ("/storage/accessModes", &topology.voters.storage.access_modes),
        ("/backup/scheduled/volume/accessModes", &topology.settings.backup.scheduled.volume.access_modes),
    ] {
        if modes.len() > 1 && modes.contains(&AccessMode::ReadWriteOncePod) {
            let message = "ReadWriteOncePod can't be combined with other access modes";
            findings.error(Code::InvalidValue, path, message).hint("keep only one mode");
        }
    }
}

/// `ReadWriteMany` means a network file system, in nearly every StorageClass.
pub(super) fn network_file_system(topology: &Topology, findings: &mut Vec<Finding>) {
    for set in topology.sets().filter(|set| !set.storage.ephemeral) {
        if set.storage.access_modes.contains(&AccessMode::ReadWriteMany) {
            let message =
                "this asks for a network file system, where SQLite's locks don't hold and databases get damaged";
            let hint = "use ReadWriteOnce, with a StorageClass for disks";
            findings.warning(Code::InvalidValue, set.setting("/storage/accessModes"), message).hint(hint);
        }
    }
}

pub(super) fn local_volumes(topology: &Topology, findings: &mut Vec<Finding>) {
    let storage = &topology.voters.storage;
    let Some(local) = topology.settings.local_volumes.as_ref().filter(|_| !storage.ephemeral) else { return };
    let path = "/storage/localVolumes/pathPrefix";
    match &local.path_prefix {
        None => {
            let hint = "for new volumes, name a folder that survives a reboot, such as /var/lib/rqlite/pv. If the volumes exist \
                        already, write pathPrefix: /tmp/pv, where their data is";
            findings.error(Code::MissingKey, path, "the volumes need a folder on the nodes").hint(hint);
        }
        Some(prefix) if contains_parent(&format!("{prefix}0")) => {
            findings.error(Code::InvalidValue, path, "the path must not contain `..`");
        }
        Some(_) => {}
    }
    let (nodes, volumes) = (local.nodes.len(), topology.voters.members.len());
    if (1..volumes).contains(&nodes) {
        let message = format!("the list has {nodes} of the {volumes} nodes that the volumes need");
        findings
            .error(Code::MissingKey, "/storage/localVolumes/nodes", message)
            .hint("name one for each replica. A node may repeat");
    }
    if storage.storage_class_name.is_none() {
        let message = "without a StorageClass, PersistentVolumeClaims get the cluster's default one and never bind to localVolumes";
        let hint = "use a name that no provisioner has, such as local";
        findings.error(Code::MissingKey, "/storage/storageClassName", message).hint(hint);
    }
    if storage.claim.selector.as_ref().is_some_and(requires_other_labels) {
        let message = "the volumes of localVolumes have only the labels of matchLabels, so they don't match";
        findings.error(Code::Contradiction, "/storage/selector/matchExpressions", message).hint("use matchLabels");
    }
}

/// Whether an expression of a selector requires a label that isn't in its `matchLabels`.
fn requires_other_labels(selector: &LabelSelector) -> bool {
    selector.match_expressions.iter().any(|condition: &LabelCondition| {
        matches!(condition.operator, LabelOperator::In | LabelOperator::Exists)
            && !selector.match_labels.contains_key(&condition.key)
    })
}

/// A PVC binds to any volume that fits, also to one for a voter. That voter's pod then stays Pending.
pub(super) fn readers_on_local_volumes(topology: &Topology, findings: &mut Vec<Finding>) {
    let Some(readers) = &topology.readers else { return };
    let storage = &topology.voters.storage;
    let has_same_class = storage.storage_class_name == readers.storage.storage_class_name;
    if !storage.local_volumes.is_empty() && !readers.storage.ephemeral && has_same_class {
        let message = "readers could take these volumes, which are for the voters";
        let hint = "set readers.storage.ephemeral, or another readers.storage.storageClassName";
        findings.error(Code::Contradiction, "/storage/localVolumes", message).hint(hint);
    }
}

/// A snapshot contains the data of one member and the addresses of all members.
pub(super) fn data_source(topology: &Topology, findings: &mut Vec<Finding>) {
    const PATH: &str = "/storage/dataSourceRef";
    let storage = &topology.voters.storage;
    let Some(source) = &storage.claim.data_source_ref else { return };
    if storage.ephemeral {
        findings.error(Code::UnusedValue, PATH, "this has no effect with storage.ephemeral").hint("remove one of them");
        return;
    }
    if source.api_group.is_none() && source.kind.as_str() != "PersistentVolumeClaim" {
        let message = format!("a {} needs an apiGroup", source.kind);
        findings.error(Code::MissingKey, PATH, message).hint("write it like apiGroup: snapshot.storage.k8s.io");
    }
    let (release, namespace) = (&topology.release, &topology.namespace);
    let message = format!(
        "all volumes start with a copy of this data, which must come from the release {release:?} in the namespace {namespace:?}"
    );
    let hint = "load a backup to fill a new cluster; remove this setting when all pods are Ready";
    findings.warning(Code::CopiedVolumes, PATH, message).hint(hint);
}

pub(super) fn selector(topology: &Topology, findings: &mut Vec<Finding>) {
    if let Some(selector) = &topology.voters.storage.claim.selector {
        super::policy::conditions(selector, "/storage/selector/matchExpressions", findings);
    }
}

/// A pause deletes all pods.
pub(super) fn pause(topology: &Topology, findings: &mut Vec<Finding>) {
    let storage = &topology.voters.storage;
    if topology.paused && storage.ephemeral {
        let message = "the data is in the pods, so a pause deletes it";
        findings.warning(Code::EphemeralStorage, "/paused", message).hint("take a backup first");
    } else if topology.paused && storage.retention.when_scaled == RetentionPolicy::Delete {
        let hint = "first apply storage.retention.whenScaled: Retain";
        findings.error(Code::Contradiction, "/paused", "Kubernetes would delete the volumes with the pods").hint(hint);
    }
}
