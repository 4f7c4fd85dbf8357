//! Compares the fields of Kubernetes' objects that `rqchart lint` knows with those of the API server.

use serde_json::Value;

use crate::drill::cluster::{Failure, Outcome};

use super::api::Proxy;

/// For each API group: pointers into our schema, and the server's types.
const TYPES: [(&str, &[(&str, &str)]); 2] = [
    (
        "api/v1",
        &[
            ("/Affinity", "io.k8s.api.core.v1.Affinity"),
            ("/Containers/items", "io.k8s.api.core.v1.Container"),
            ("/Volumes/items", "io.k8s.api.core.v1.Volume"),
            ("/Probe", "io.k8s.api.core.v1.Probe"),
            ("/Handler", "io.k8s.api.core.v1.LifecycleHandler"),
            ("/ClaimSpec", "io.k8s.api.core.v1.PersistentVolumeClaimSpec"),
        ],
    ),
    (
        "apis/autoscaling/v2",
        &[
            ("/Behavior", "io.k8s.api.autoscaling.v2.HorizontalPodAutoscalerBehavior"),
            ("/Metrics/items", "io.k8s.api.autoscaling.v2.MetricSpec"),
        ],
    ),
];

/// Compares our schema with the server's, wherever ours lists fields.
///
/// # Errors
/// When one of them has a field that the other lacks, with all such fields.
pub fn compare_with_server(schema: &Value) -> Outcome {
    let (_proxy, api) = Proxy::start()?;
    let mut different = Vec::new();
    for (group, pairs) in TYPES {
        let document = api.get(&format!("/openapi/v3/{group}"))?;
        for (ours, theirs) in pairs {
            let pair = (schema["properties"].pointer(ours), document.pointer(&format!("/components/schemas/{theirs}")));
            compare((schema, &document), pair, theirs, &mut different);
        }
    }
    if different.is_empty() { Ok(()) } else { Err(Failure::new(different.join("\n"))) }
}

fn compare(roots: (&Value, &Value), pair: (Option<&Value>, Option<&Value>), path: &str, different: &mut Vec<String>) {
    let (Some(ours), Some(theirs)) = pair else {
        different.push(format!("{path}: one side lacks this type"));
        return;
    };
    let (ours, theirs) = (resolve(roots.0, ours), resolve(roots.1, theirs));
    if let Some(fields) = ours.get("properties").and_then(Value::as_object) {
        let empty = serde_json::Map::new();
        let known = theirs.get("properties").and_then(Value::as_object).unwrap_or(&empty);
        let new = known.keys().filter(|field| !fields.contains_key(*field));
        different.extend(new.map(|field| format!("{path}.{field}: missing in our schema")));
        for (field, schema) in fields {
            compare(roots, (Some(schema), known.get(field)), &format!("{path}.{field}"), different);
        }
    }
    if let Some(entry) = ours.get("items") {
        compare(roots, (Some(entry), theirs.get("items")), &format!("{path}[]"), different);
    }
}

/// Follows references. The server wraps references that have a default.
fn resolve<'a>(root: &'a Value, schema: &'a Value) -> &'a Value {
    let reference = schema.get("$ref").or_else(|| schema.pointer("/allOf/0/$ref")).and_then(Value::as_str);
    reference.and_then(|at| root.pointer(&at[1..])).map_or(schema, |target| resolve(root, target))
}
