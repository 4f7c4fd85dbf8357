//! `Action` and `Condition` are `non_exhaustive`, so the compiler can't demand an arm for a new variant. This test does.

use rqchart_core::internal::Storable as _;
use rqchart_core::plan::{Action, Condition};
use serde_json::{Value, json};

use super::{Run, UNKNOWN_ACTION};
use crate::act::apply::conditions::UNKNOWN_CONDITION;
use crate::act::apply::preflight::action_permissions;
use crate::observe::revision::{RevisionStatus, examples};
use crate::{ApplyOptions, Options};

/// Returns a value with only the fields that a schema requires.
fn sample(schema: &Value, root: &Value) -> Value {
    let field = |name: &str| (name.to_owned(), sample(&schema["properties"][name], root));
    match (schema["$ref"].as_str(), schema["type"].as_str()) {
        (Some(reference), _) => sample(root.pointer(&reference[1..]).unwrap(), root),
        _ if schema["const"].is_string() => schema["const"].clone(),
        _ if schema["oneOf"].is_array() => sample(&schema["oneOf"][0], root),
        (_, Some("object")) => {
            schema["required"].as_array().unwrap().iter().filter_map(Value::as_str).map(field).collect()
        }
        (_, Some("array")) => json!([]),
        (_, Some("boolean")) => json!(false),
        (_, Some("integer")) => json!(1),
        _ => json!("a"),
    }
}

/// Returns a value for each variant of an enum.
fn variants(schema: &schemars::Schema) -> Vec<Value> {
    let root = schema.as_value();
    root["oneOf"].as_array().unwrap().iter().map(|variant| sample(variant, root)).collect()
}

#[tokio::test]
async fn each_action_and_condition_is_run_and_has_its_rbac_permissions() {
    // The server forbids every request, so each action ends at once.
    let mut no_retries = Options::default();
    no_retries.timeout = std::time::Duration::ZERO;
    let cluster = crate::connect::kubernetes::tests::cluster(no_retries, |_, _, _| Some((403, Value::Null)));
    let options = ApplyOptions::default();
    let mut run = Run::new(&cluster, "a", &options, examples(&[RevisionStatus::Unfinished]).remove(0), Vec::new());
    let mut is_run = async |action: &Value| {
        let action = Action::load(serde_json::from_value(action.clone()).unwrap());
        assert!(action_permissions(&action, &[]).is_some(), "the RBAC permissions of {action:?} are unknown");
        let error = Box::pin(run.act(&action, "")).await.err().map_or_default(|error| error.to_string());
        !error.starts_with(UNKNOWN_ACTION) && !error.starts_with(UNKNOWN_CONDITION)
    };
    let mut actions = variants(&schemars::schema_for!(Action));
    // `Check` takes every condition, and `Wait` only some.
    actions.retain(|action| action["action"] != "wait");
    for condition in variants(&schemars::schema_for!(Condition)) {
        actions.push(json!({ "action": "check", "condition": condition }));
    }
    actions.push(json!({ "action": "wait", "condition": { "is": "stable", "pod": { "kind": "Pod", "name": "a" } } }));
    for action in &actions {
        assert!(is_run(action).await, "apply can't run {action}");
    }
    // These two reach the arms for unknown variants.
    assert!(!is_run(&json!({ "action": "apply", "manifests": { "isOld": true } })).await);
    assert!(!is_run(&json!({ "action": "wait", "condition": { "is": "storage-class", "name": "a" } })).await);
}
