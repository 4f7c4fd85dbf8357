//! Whether Kubernetes refuses to change a field of an object that exists. [`kinds`] has the fields of each kind; here are those that
//! depend on values or on the version.

use rqchart_core::internal::kinds;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::release::KubeVersion;
use serde_json::Value;

use crate::Manifest;
use crate::objects::views::millis;

/// Fields that can change from this minor version of Kubernetes on.
const CHANGEABLE_SINCE: &[(&str, &str, u32)] = &[
    ("StatefulSet", "spec.revisionHistoryLimit", 33),
    ("PersistentVolumeClaim", "spec.volumeAttributesClassName", 34),
];

/// Returns whether some version of Kubernetes refuses to change the field at `path` from `from` to `to`.
pub(super) fn is_refused(
    (old, new): (&Manifest, &Manifest),
    path: &str,
    (from, to): (Option<&Value>, Option<&Value>),
    version: KubeVersion,
) -> bool {
    let is_below = |fields: &[&str]| {
        fields.iter().any(|field| path.strip_prefix(field).is_some_and(|rest| rest.is_empty() || rest.starts_with('.')))
    };
    let is_too_old = |(kind, field, minor): &(&str, &str, u32)| {
        new.is_kind(kind) && is_below(&[field]) && (version.major, version.minor) < (1, *minor)
    };
    kinds::find(new.known_kind()).is_some_and(|kind| is_below(kind.fixed_fields) && !is_below(kind.free_fields))
        || CHANGEABLE_SINCE.iter().any(is_too_old)
        || match new.known_kind() {
            "Service" => is_refused_for_service((old, new), path, from, to),
            "Secret" | "ConfigMap" => {
                old.object["immutable"] == true && is_below(&["data", "binaryData", "stringData", "immutable"])
            }
            "PersistentVolume" => is_below(&["spec.nodeAffinity"]) && old.pinned_node().is_some(),
            "PersistentVolumeClaim" if path == "spec.resources.requests.storage" => {
                from.and_then(millis).zip(to.and_then(millis)).is_none_or(|(from, to)| to < from)
            }
            _ => false,
        }
}

/// Addresses that Kubernetes has assigned can't change, nor can some fields of a load balancer.
fn is_refused_for_service(
    (old, new): (&Manifest, &Manifest),
    path: &str,
    from: Option<&Value>,
    to: Option<&Value>,
) -> bool {
    let has_type = |manifest: &Manifest, expected| manifest.text("/spec/type").unwrap_or("ClusterIP") == expected;
    if has_type(old, "ExternalName") || has_type(new, "ExternalName") {
        return false;
    }
    match path {
        // Without a value in the new object, Kubernetes keeps the old address. So a headless Service would stay one.
        "spec.clusterIP" => to.is_some() || from.is_some_and(|address| address == "None"),
        "spec.ipFamilies" => to.zip(from).is_some_and(|(to, from)| to[0] != from[0]),
        "spec.loadBalancerClass" => has_type(old, "LoadBalancer") && has_type(new, "LoadBalancer"),
        "spec.healthCheckNodePort" => from.is_some() && to.is_some(),
        _ => false,
    }
}
