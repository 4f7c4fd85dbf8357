//! Refuses patches to fields that the chart and the pods' scripts rely on.
//!
//! The scripts find the other members by fixed names and numbers. If a patch changes one, the result is split brain,
//! lost members or lost rows, often only when pods restart much later. So it is an error and not a warning. Whatever users
//! may want to change there has a setting.

mod container;

use std::collections::BTreeSet;

use rqchart_core::internal::diagnostic::{Code, Finding, Severity, is_within};
use rqchart_core::settings::{Patch, Text};
use rqchart_core::topology::Topology;
use serde_json::Value;

use crate::objects::views::{ObjectExt as _, StatefulSetView, entries, text};
use container::RqliteContainer;

/// A field that patches can't change: its JSON pointer, the reason, and the hint.
type FixedField = (&'static str, &'static str, &'static str);

const ANY_OBJECT: &[FixedField] = &[
    ("/apiVersion", "it would be another object", "add that object to extraObjects"),
    ("/kind", "it would be another object", "add that object to extraObjects"),
    ("/metadata/name", "other objects refer to it by name", "set fullnameOverride or the object's own name setting"),
    ("/metadata/namespace", "the whole release is in one namespace", "choose it with --namespace"),
];

const STATEFUL_SET: &[FixedField] = &[
    ("/spec/serviceName", "the members' DNS names contain it", "set services.headless.name"),
    ("/spec/selector", "Services and disruption budgets select the same pods", "set nameOverride"),
    ("/spec/replicas", "the scripts use the same number", "set replicas, or readers.replicas"),
    ("/spec/ordinals", "the scripts count the pods from 0", "remove it from the patch"),
    ("/spec/podManagementPolicy", "probes and scripts depend on it", "set formation"),
    ("/spec/template/spec/hostNetwork", "pods take their name from their own host name", "set services.perPod"),
    ("/spec/template/spec/subdomain", "the members' DNS names contain it", "set services.headless.name"),
];

const HEADLESS_SERVICE: &[FixedField] = &[
    ("/spec/clusterIP", "pods have DNS names only if it is None", "use services.client for another type of Service"),
    ("/spec/publishNotReadyAddresses", "nodes find each other before they are Ready", "remove it from the patch"),
    ("/spec/selector", "the members' DNS names depend on it", "set nameOverride"),
];

const POD_SERVICE: &[FixedField] =
    &[("/spec/selector", "clients reach one certain pod by it", "use services.client for a Service of all pods")];

const DISRUPTION_BUDGET: &[FixedField] = &[
    ("/spec/selector", "it protects the quorum of one StatefulSet", "set nameOverride"),
    ("/spec/maxUnavailable", "it is how many pods the quorum can spare", "set podDisruptionBudget"),
    ("/spec/minAvailable", "it is how many pods the quorum needs", "set podDisruptionBudget"),
];

const SCRIPTS: &[FixedField] = &[(
    "/data",
    "the scripts decide which pods start a new cluster and which join",
    "edit them in your own chart: rqchart create",
)];

const PRUNER: &[FixedField] = &[
    ("/spec/replicas", "two pods could work with different numbers of replicas", "set membership.prune"),
    ("/spec/strategy", "two pods could work with different numbers of replicas", "set membership.prune"),
    ("/spec/selector", "Kubernetes refuses to change it", "set nameOverride"),
];

const CONTAINERS: &str = "/spec/template/spec/containers";
const VOLUMES: &str = "/spec/template/spec/volumes";
const CLAIMS: &str = "/spec/volumeClaimTemplates";

/// A change that breaks the cluster.
struct Violation {
    severity: Severity,
    /// JSON pointer to the changed part of the object.
    field: &'static str,
    message: String,
    hint: Option<String>,
}

impl Violation {
    fn new(field: &'static str, message: impl Into<String>) -> Self {
        Self { severity: Severity::Error, field, message: message.into(), hint: None }
    }

    fn with_hint(self, hint: impl Into<String>) -> Self {
        Self { hint: Some(hint.into()), ..self }
    }
}

/// Compares an object before and after a patch. `patch_path` is the JSON pointer to the patch in the values.
pub(super) fn check(
    before: &Value,
    after: &Value,
    patch: &Patch,
    patch_path: &str,
    topology: &Topology,
) -> Vec<Finding> {
    let (kind, name) = (text(before, "/kind").unwrap_or_default(), StatefulSetView(before).name());
    let set = topology.sets().find(|set| kind == "StatefulSet" && name == set.name);
    let is_pruner = kind == "Deployment" && name == topology.names.prune;

    let fields = ANY_OBJECT.iter().chain(fixed_fields(kind, name, topology));
    let changed = fields.filter(|(field, ..)| before.pointer(field) != after.pointer(field));
    let mut violations: Vec<_> = changed
        .map(|(field, reason, hint)| {
            let message = format!("a patch can't change {}: {reason}", field[1..].replace('/', "."));
            Violation::new(field, message).with_hint(*hint)
        })
        .collect();
    // A Deployment has its pod template in the same place.
    let (before, after) = (StatefulSetView(before), StatefulSetView(after));
    if let Some(set) = set {
        let container = RqliteContainer::new(before, topology);
        container.compare(&RqliteContainer::new(after, topology), set, topology, &mut violations);
        violations.extend(check_data_volume(before, after, &topology.names.volume));
    }
    if is_pruner {
        violations.extend(check_pruner(before, after));
    }
    if set.is_some() || is_pruner {
        violations.extend(check_scripts_volume(before, after, topology));
    }
    let finding = |Violation { severity, field, message, hint }| {
        let mut finding = Finding::error(Code::PatchIdentity, source_path(patch, patch_path, field), message);
        finding.severity = severity;
        finding.hint = hint;
        finding.about(kind, name)
    };
    violations.into_iter().map(finding).collect()
}

/// Returns the fixed fields of the chart's object with this kind and name.
fn fixed_fields(kind: &str, name: &str, topology: &Topology) -> &'static [FixedField] {
    match kind {
        "StatefulSet" if topology.sets().any(|set| name == set.name) => STATEFUL_SET,
        "Service" if topology.sets().any(|set| name == set.headless.name) => HEADLESS_SERVICE,
        "Service" if topology.services.per_pod.iter().any(|each| name == each.service.name) => POD_SERVICE,
        "PodDisruptionBudget" if topology.sets().any(|set| name == set.name) => DISRUPTION_BUDGET,
        "ConfigMap" if name == topology.names.scripts => SCRIPTS,
        "Deployment" if name == topology.names.prune => PRUNER,
        _ => &[],
    }
}

/// Checks that the scripts of a StatefulSet's pods, or of the pruner, still come from the chart's ConfigMap.
fn check_scripts_volume(
    before: StatefulSetView<'_>,
    after: StatefulSetView<'_>,
    topology: &Topology,
) -> Option<Violation> {
    let pod = &topology.voters.pod;
    let name = &*pod.mounts.iter().find(|mount| mount.path == pod.scripts_path)?.name;
    (before.template().volume(name) != after.template().volume(name)).then(|| {
        let message = format!(
            "a patch can't change the volume {name:?}: its scripts decide which pods start a new cluster and which join"
        );
        Violation::new(VOLUMES, message).with_hint("edit them in your own chart: rqchart create")
    })
}

/// Checks that the database is still on the same type of volume.
fn check_data_volume(before: StatefulSetView<'_>, after: StatefulSetView<'_>, name: &str) -> Option<Violation> {
    // The keys say where the volume comes from. Their values, such as a size limit, may change.
    let volume_type =
        |set: StatefulSetView<'_>| entries(set.template().volume(name).json()).keys().cloned().collect::<BTreeSet<_>>();
    match (before.claim_template(name).is_some(), after.claim_template(name).is_some()) {
        (true, false) => {
            let message = format!(
                "the volume {name:?} loses its PersistentVolumeClaim: the database would be deleted with its pod"
            );
            Some(Violation::new(CLAIMS, message).with_hint("set storage.ephemeral"))
        }
        (false, true) => {
            let message = format!(
                "the volume {name:?} gets a PersistentVolumeClaim, but the storage of this release is ephemeral"
            );
            Some(Violation::new(CLAIMS, message).with_hint("set storage.ephemeral"))
        }
        _ if volume_type(before) != volume_type(after) => {
            let message =
                format!("a patch can't change the type of the volume {name:?}: each pod has its own database");
            Some(Violation::new(VOLUMES, message).with_hint("set storage.ephemeral, or other settings of storage"))
        }
        _ => None,
    }
}

/// Checks that the pruner still removes the right members.
fn check_pruner(before: StatefulSetView<'_>, after: StatefulSetView<'_>) -> Vec<Violation> {
    const NAME: &str = "prune";
    let mut violations = Vec::new();
    let (before, after) = (before.template().container(NAME), after.template().container(NAME));
    if ["command", "args", "volumeMounts"].iter().any(|key| before.json()[key] != after.json()[key]) {
        let message = format!("the container {NAME:?} must run its script as it is, which knows the members to remove");
        violations.push(Violation::new(CONTAINERS, message).with_hint("set membership.prune"));
    }
    let changed = before.env().find(|variable| !after.env().any(|other| other == *variable));
    if let Some(variable) = changed.and_then(|variable| text(variable, "/name")) {
        let message = format!(
            "a patch can't change {variable} of the container {NAME:?}: it would remove members that still exist"
        );
        violations.push(Violation::new(CONTAINERS, message).with_hint("set replicas"));
    }
    violations
}

/// Returns the JSON pointer, in the values, to the part of a patch that changes a field of the object.
fn source_path(patch: &Patch, patch_path: &str, field: &str) -> String {
    if let Some(merge) = &patch.merge {
        // As deep as the merge patch goes towards the field.
        let merge = Value::Object(merge.clone());
        let mut path = field;
        while !path.is_empty() && merge.pointer(path).is_none() {
            path = path.rsplit_once('/').map_or("", |(parent, _)| parent);
        }
        return format!("{patch_path}/merge{path}");
    }
    let operation = patch.json.iter().flatten().position(|operation| {
        let paths = std::iter::once(&operation.path).chain(&operation.from);
        paths.map(Text::as_str).any(|path| is_within(field, path) || is_within(path, field))
    });
    operation.map_or_else(|| patch_path.to_owned(), |index| format!("{patch_path}/json/{index}"))
}
