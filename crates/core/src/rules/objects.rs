//! Rules about patches and extra objects.

use crate::diagnostic::{Code, Finding, Report};
use crate::kinds;
use crate::settings::{DnsLabel, DnsName, JsonOp, JsonOperation};
use crate::topology::Topology;

/// Checks the names of extra objects. The schema accepts more, because kinds such as `Role` can have nearly any name.
pub(super) fn names(topology: &Topology, findings: &mut Vec<Finding>) {
    for (index, object) in topology.extra_objects.iter().enumerate() {
        let [version, kind, name] = [&object["apiVersion"], &object["kind"], &object["metadata"]["name"]]
            .map(|it| it.as_str().unwrap_or_default());
        let group = version.split_once('/').map_or("", |(group, _)| group);
        let Some(known) = kinds::find(kind).filter(|known| known.group == group) else { continue };
        let (is_valid, hint) = match kind {
            "Namespace" | "Service" | "StatefulSet" => {
                (DnsLabel::new(name).is_some(), "use at most 63 lower-case letters, digits and dashes")
            }
            "PodDisruptionBudget" => continue,
            _ if known.in_chart || known.pod_template.is_some() || group.is_empty() => {
                (DnsName::new(name).is_some(), "use lower-case letters, digits, dashes and dots")
            }
            _ => continue,
        };
        if !is_valid {
            let message = format!("{name:?} is not a valid name for the kind {kind}");
            findings.error(Code::InvalidName, format!("/extraObjects/{index}/metadata/name"), message).hint(hint);
        }
    }
}

/// Checks the form of patches. Whether they fit the rendered objects is checked when they are applied.
pub(super) fn patches(topology: &Topology, findings: &mut Vec<Finding>) {
    for (index, patch) in topology.patches.iter().enumerate() {
        let path = format!("/patches/{index}");
        match (&patch.merge, &patch.json) {
            (None, None) => {
                let hint = "write it like merge: {metadata: {labels: {team: storage}}}";
                findings.error(Code::MissingKey, path, "a patch needs merge or json").hint(hint);
            }
            (Some(_), Some(_)) => {
                let message = "merge can't be combined with json";
                findings.error(Code::InvalidValue, path, message).hint("split it into two patches");
            }
            (None, Some(operations)) => {
                for (number, operation) in operations.iter().enumerate() {
                    json_operation(operation, &format!("{path}/json/{number}"), findings);
                }
            }
            (Some(_), None) => {}
        }
    }
}

fn json_operation(operation: &JsonOperation, path: &str, findings: &mut Vec<Finding>) {
    let (takes_value, takes_from) = match operation.op {
        JsonOp::Add | JsonOp::Replace | JsonOp::Test => (true, false),
        JsonOp::Move | JsonOp::Copy => (false, true),
        JsonOp::Remove => (false, false),
    };
    let name = format!("{:?}", operation.op).to_lowercase();
    for (key, is_needed, is_set) in
        [("value", takes_value, operation.value.is_some()), ("from", takes_from, operation.from.is_some())]
    {
        findings.push(match (is_needed, is_set) {
            (true, false) => Finding::error(Code::MissingKey, path, format!("the operation {name} needs {key}")),
            (false, true) => {
                let message = format!("the operation {name} takes no {key}");
                Finding::error(Code::UnusedValue, format!("{path}/{key}"), message)
            }
            (true, true) | (false, false) => continue,
        });
    }
}
