//! Compares the fields of Kubernetes' objects that `rqchart lint` knows with those of the API server.

use rqchart_core::release::KubeVersion;
use rqchart_tests::api_server::ApiServer;
use rqchart_tests::skip::or_skip;
use serde_json::Value;

/// The fields that `lint` knows, and the version of Kubernetes that they are from.
const FIELDS: &str = include_str!("../../crates/schema/src/kubernetes.json");
const VERSION: KubeVersion = KubeVersion { major: 1, minor: 37 };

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

/// The paths of fields that only one side has.
#[derive(Default)]
struct Differences {
    only_ours: Vec<String>,
    only_theirs: Vec<String>,
}

/// Compares our schema with the server's, wherever ours lists fields. An older server may lack fields.
#[test]
fn lint_knows_the_fields_of_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let schema: Value = FIELDS.parse().unwrap();
    let mut differences = Differences::default();
    for (group, pairs) in TYPES {
        let document = server.get(&format!("/openapi/v3/{group}"));
        for (ours, theirs) in pairs {
            let pair = (schema["properties"].pointer(ours).unwrap(), &document["components"]["schemas"][theirs]);
            assert!(pair.1.is_object(), "the server has no type {theirs}");
            compare((&schema, &document), pair, theirs, &mut differences);
        }
    }
    assert_eq!(differences.only_theirs, [""; 0], "our schema lacks these fields");
    println!("the server lacks {:#?}", differences.only_ours);
    assert!(differences.only_ours.is_empty() || server.version() < VERSION);
}

fn compare(roots: (&Value, &Value), pair: (&Value, &Value), path: &str, differences: &mut Differences) {
    if pair.1.is_null() {
        return differences.only_ours.push(path.to_owned());
    }
    let (ours, theirs) = (resolve(roots.0, pair.0), resolve(roots.1, pair.1));
    if let Some(fields) = ours["properties"].as_object() {
        let known = theirs["properties"].as_object().into_iter().flat_map(|known| known.keys());
        let new = known.filter(|field| !fields.contains_key(*field));
        differences.only_theirs.extend(new.map(|field| format!("{path}.{field}")));
        for (field, schema) in fields {
            compare(roots, (schema, &theirs["properties"][field]), &format!("{path}.{field}"), differences);
        }
    }
    if let Some(entry) = ours.get("items") {
        compare(roots, (entry, &theirs["items"]), &format!("{path}[]"), differences);
    }
}

/// Follows references. The server wraps references that have a default.
fn resolve<'a>(root: &'a Value, schema: &'a Value) -> &'a Value {
    let reference = schema.get("$ref").or_else(|| schema.pointer("/allOf/0/$ref")).and_then(Value::as_str);
    reference.and_then(|at| root.pointer(&at[1..])).map_or(schema, |target| resolve(root, target))
}
