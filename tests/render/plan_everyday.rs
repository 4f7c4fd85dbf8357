//! Tests that everyday changes are safe: a verdict that always warns is as useless as one that never does.

use rqchart::plan::PlanVerdict;
use serde_json::{Value, json};

use crate::plan_edited::{between, render};

/// The changes in `everyday.yaml` that aren't safe.
const NOT_SAFE: &[&str] =
    &["a lower memory limit", "larger volumes", "a priority class", "a user gets another password"];

#[test]
fn nine_of_ten_everyday_changes_are_safe() {
    let changes: Vec<Value> = serde_yaml::from_str(include_str!("everyday.yaml")).unwrap();
    let mut not_safe = Vec::new();
    for change in &changes {
        let manifests = |side: &str| {
            let groups = ["both", side].into_iter().filter_map(|key| change[key].as_object()).flatten();
            let values: serde_json::Map<_, _> = groups.map(|(key, value)| (key.clone(), value.clone())).collect();
            render("shop", &json!(values).to_string())
        };
        let (name, plan) = (change["name"].as_str().unwrap(), between(&manifests("old"), &manifests("new")));
        assert!(!plan.objects.is_empty(), "{name} changes nothing");
        assert!(plan.consequences.iter().all(|it| !it.id.is_loss()), "{name} needs --allow");
        if plan.verdict != PlanVerdict::Safe {
            println!("{name}: {:#?}", plan.consequences);
            not_safe.push(name);
        }
    }
    assert_eq!(changes.len(), 50);
    assert!(not_safe.len() <= 5, "{not_safe:#?}");
    assert_eq!(not_safe, NOT_SAFE);
}
