//! Tests that the JSON Schema and the Rust types accept the same values.
//!
//! At run time, a generated validator checks the values before serde reads them. Editors and Helm use only the printed schema.
//! These tests compare the result with validators for both dialects of that schema. The test values are generated from it,
//! so they include each new setting.

use std::sync::LazyLock;

use jsonschema::Validator;
use proptest::prelude::*;
use rqchart_core::internal::schema::{self, Dialect};
use rqchart_tests::sample::{sample, sample_size};
use serde_json::{Value, json};

use crate::from_schema::{mutation, places, valid};

static SCHEMA: LazyLock<Value> = LazyLock::new(|| schema::generate(Dialect::Draft2020));
static VALIDATORS: LazyLock<[Validator; 2]> = LazyLock::new(|| {
    [Dialect::Draft2020, Dialect::Draft07]
        .map(|dialect| jsonschema::validator_for(&schema::generate(dialect)).expect("the schema compiles"))
});

/// Validates JSON with the types and both schemas, and checks that the findings name the right places.
fn disagreement(json: &Value) -> Result<(), String> {
    let [current, draft07] = VALIDATORS.each_ref().map(|validator| validator.is_valid(json));
    let serde = schema::read(json);
    if (current, draft07) != (serde.is_ok(), serde.is_ok()) {
        let serde = if serde.is_ok() { "accepts" } else { "refuses" };
        return Err(format!("serde {serde}, draft 2020 says {current}, draft 07 says {draft07}: {json}"));
    }
    let findings = serde.err().unwrap_or_default();
    let places: Vec<&str> = findings.iter().map(|finding| finding.path.as_str()).collect();
    if let Some(lost) = places.iter().find(|place| json.pointer(place).is_none()) {
        return Err(format!("a finding names {lost}, which is not in {json}"));
    }
    // The validator reports unknown keys and failed alternatives for the value that contains them.
    let errors: Vec<String> =
        VALIDATORS[0].iter_errors(json).map(|error| error.instance_path().as_str().to_owned()).collect();
    let is_below = |place: &str, other: &str| {
        place.strip_prefix(other).is_some_and(|rest| rest.is_empty() || rest.starts_with('/'))
    };
    if let Some(missed) = errors.iter().find(|error| !places.iter().any(|place| is_below(place, error))) {
        return Err(format!("no finding is about {missed:?} of {json}: {findings:?}"));
    }
    match places.iter().find(|place| !errors.iter().any(|error| is_below(place, error))) {
        Some(valid) => Err(format!("a finding is about {valid:?}, which is valid, in {json}: {findings:?}")),
        None => Ok(()),
    }
}

#[test]
fn schema_and_types_agree_on_unusual_values_for_each_setting() {
    let mut wrong = Vec::new();
    let places = places(&SCHEMA);
    assert!(places.len() > 150, "only {} places were found in the schema", places.len());
    for place in sample(&places) {
        wrong.extend(place.unusual_values().into_iter().filter_map(|value| disagreement(&place.document(value)).err()));
    }
    assert!(wrong.is_empty(), "{} disagreements\n{}", wrong.len(), wrong[..wrong.len().min(20)].join("\n"));
}

#[test]
fn the_key_global_is_only_valid_at_the_top_level() {
    for json in [json!({ "global": { "a": 1 } }), json!({ "global": null }), json!({ "storage": { "global": {} } })] {
        disagreement(&json).unwrap();
    }
    assert!(schema::read(&json!({ "global": { "a": 1 } })).is_ok());
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(400), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn values_generated_from_the_schema_are_accepted(json in valid(&SCHEMA)) {
        prop_assert_eq!(disagreement(&json), Ok(()));
        prop_assert!(schema::read(&json).is_ok(), "{:?} {}", schema::read(&json), json);
    }

    #[test]
    fn adding_the_defaults_does_not_change_the_meaning_of_values(json in valid(&SCHEMA)) {
        let filled = schema::Reference::built_in().filled(&json);
        prop_assert_eq!(schema::read_if_valid(&filled), schema::read_if_valid(&json), "{}", filled);
        prop_assert_eq!(schema::Reference::built_in().filled(&filled), filled);
    }

    #[test]
    fn typed_values_are_the_same_after_a_way_through_json(json in valid(&SCHEMA)) {
        let typed = schema::read(&json).unwrap();
        prop_assert_eq!(schema::read(&typed.to_json()), Ok(typed), "{}", json);
    }

    #[test]
    fn schema_and_types_agree_on_mutated_values(
        mut json in valid(&SCHEMA),
        mutations in prop::collection::vec(mutation(), 1..4),
    ) {
        for mutation in &mutations {
            mutation.apply(&mut json);
        }
        prop_assert_eq!(disagreement(&json), Ok(()));
    }
}
