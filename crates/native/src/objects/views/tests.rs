use serde_json::{Value, json};

use super::*;

fn node() -> Value {
    json!({ "metadata": { "name": "n", "labels": { "app": "db", "cores": "4" } } })
}

#[test]
fn requirements_match_as_in_kubernetes() {
    let node = node();
    for (key, operator, values, of_labels, of_nodes) in [
        ("app", "In", json!(["a", "db"]), true, true),
        ("app", "NotIn", json!(["db"]), false, false),
        ("other", "NotIn", json!(["db"]), true, true),
        ("app", "NotIn", json!([]), false, false),
        ("app", "Exists", Value::Null, true, true),
        ("app", "Exists", json!(["db"]), false, false),
        ("other", "DoesNotExist", Value::Null, true, true),
        ("cores", "Gt", json!(["3"]), false, true),
        ("cores", "Lt", json!(["4"]), false, false),
        ("app", "Equals", json!(["db"]), false, false),
    ] {
        let term = json!({ "matchExpressions": [{ "key": key, "operator": operator, "values": values }] });
        assert_eq!(Selector(&term).matches(ObjectView(&node).labels()), of_labels, "{term}");
        assert_eq!(
            NodeSelector(&json!({ "nodeSelectorTerms": [term] })).matches(ObjectView(&node)),
            of_nodes,
            "{term}"
        );
    }
}

#[test]
fn empty_and_missing_selectors_differ() {
    let node = node();
    let selects = |selector: Value| Selector(&selector).matches(ObjectView(&node).labels());
    assert!(selects(json!({})) && !selects(Value::Null));
    let allows = |selector: Value| NodeSelector(&selector).matches(ObjectView(&node));
    let by_name = json!({ "matchFields": [{ "key": "metadata.name", "operator": "In", "values": ["n"] }] });
    assert!(allows(Value::Null) && allows(json!({ "nodeSelectorTerms": [{}, by_name] })));
    assert!(!allows(json!({ "nodeSelectorTerms": [{}] })));
}

#[test]
fn a_stateful_set_has_the_defaults_of_kubernetes() {
    let json = json!({ "spec": { "podManagementPolicy": "" } });
    let set = StatefulSetView(&json);
    assert_eq!((set.replicas(), set.explicit_replicas(), set.ready_replicas()), (1, None, 0));
    assert!(set.is_ordered() && set.is_rolling());
}

#[test]
fn the_annotation_of_a_storage_class_wins() {
    let metadata = json!({ "annotations": { "volume.beta.kubernetes.io/storage-class": "a" } });
    let claim = json!({ "metadata": metadata, "spec": { "storageClassName": "b" } });
    assert_eq!(ClaimView(&claim).storage_class(), Some("a"));
}

#[test]
fn the_last_variable_wins_and_a_request_defaults_to_the_limit() {
    let env = json!([{ "name": "A", "value": "1" }, { "name": "A", "value": "2" }]);
    let container = json!({ "env": env, "resources": { "limits": { "cpu": 0.5 } } });
    assert_eq!(ContainerView(&container).variable("A").value(), Some("2"));
    assert_eq!(ContainerView(&container).request_millis("cpu"), Some(500));
}

#[test]
fn an_entry_of_a_secret_or_a_config_map_is_decoded() {
    for (object, expected) in [
        (json!({ "kind": "Secret", "data": { "a": "dGV4\ndA==" } }), Some("text")),
        (json!({ "kind": "Secret", "data": { "a": "b2xk" }, "stringData": { "a": "new" } }), Some("new")),
        (json!({ "kind": "Secret", "data": { "a": "no Base64!", "b": "b2xk" } }), None),
        (json!({ "kind": "ConfigMap", "data": { "a": "b2xk" } }), Some("b2xk")),
        (json!({ "kind": "ConfigMap", "binaryData": { "a": "b2xk" } }), Some("old")),
    ] {
        assert_eq!(ObjectView(&object).data_entry("a"), expected.map(Vec::from), "{object}");
    }
}
