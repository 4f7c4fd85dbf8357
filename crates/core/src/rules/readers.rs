//! Rules about the reader pool.

use crate::diagnostic::{Code, Finding, Report};
use crate::settings::Readers;
use crate::topology::Topology;

const AUTOSCALING: &str = "/readers/autoscaling";

pub(super) fn unused(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.readers.is_none() && topology.settings.readers != Readers::default() {
        let message = "these settings have no effect, because there are no readers";
        findings.warning(Code::UnusedValue, "/readers", message).hint("set readers.replicas or readers.autoscaling");
    }
}

/// A fixed number would undo the autoscaler's changes whenever the manifests are applied.
pub(super) fn replicas(topology: &Topology, findings: &mut Vec<Finding>) {
    if topology.autoscaler.is_some() && topology.settings.readers.replicas.get() > 0 {
        let message = "replicas can't be combined with autoscaling";
        let hint = "set readers.autoscaling.minReplicas instead";
        findings.error(Code::Contradiction, "/readers/replicas", message).hint(hint);
    }
}

pub(super) fn autoscaling(topology: &Topology, findings: &mut Vec<Finding>) {
    let (Some(autoscaler), Some(set)) = (&topology.autoscaler, &topology.readers) else { return };
    let (min, max) = (autoscaler.min_replicas, autoscaler.max_replicas);
    if min > max {
        let message = format!("{max} is less than minReplicas, which is {min}");
        findings.error(Code::OutOfRange, format!("{AUTOSCALING}/maxReplicas"), message);
    }
    if autoscaler.metrics.is_empty() {
        let message = "the autoscaler needs a metric";
        findings.error(Code::MissingKey, AUTOSCALING, message).hint("write it like targetCPUUtilizationPercentage: 80");
    }
    // The user's metrics follow those of the shares.
    for (index, metric) in autoscaler.metrics.iter().skip(autoscaler.shares.len()).enumerate() {
        let kind = metric["type"].as_str().unwrap_or_default();
        let field: String =
            kind.chars().take(1).map(|first| first.to_ascii_lowercase()).chain(kind.chars().skip(1)).collect();
        if metric[&field].is_null() {
            let message = format!("a metric of the type {kind} needs the field {field:?}");
            let hint = format!("add {field}, with what to measure and its target");
            findings.error(Code::MissingKey, format!("{AUTOSCALING}/metrics/{index}"), message).hint(hint);
        }
    }
    for (resource, setting) in &autoscaler.shares {
        let amounts = set.pod.resources.amounts().into_iter().find(|(name, ..)| name == resource);
        // Kubernetes uses the limit where there is no request.
        let request = amounts.and_then(|(_, request, limit)| request.or(limit));
        if request.is_none_or(|request| request.millis() == 0) {
            let message = format!("this is a percentage of the {resource} request, and readers have none");
            let hint = format!("set readers.resources.requests.{resource}");
            findings.error(Code::MissingKey, format!("{AUTOSCALING}/{setting}"), message).hint(hint);
        }
    }
}
