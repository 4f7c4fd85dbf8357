//! Lints and imports each pair of features.

use rqchart::internal::import::manifests::convert;
use rqchart::{Target, render};
use rqchart_core::internal::diagnostic::{Finding, dotted, is_within};
use rqchart_core::internal::features::{FEATURES, Feature, WITHOUT_FEATURE, describe, pairs, sample_values};
use rqchart_core::internal::schema;
use rqchart_tests::cache::Cache;
use rqchart_tests::sample::sample;
use serde_json::Value;

use crate::release;

fn lint(values: &Value) -> Vec<Finding> {
    static KNOWN: Cache<Vec<Finding>> = Cache::new();
    let findings = || crate::render(values, &release("rqdb", "default")).findings;
    KNOWN.get(values, || findings().into_iter().filter(Finding::is_error).collect())
}

fn features_of(values: &Value) -> Vec<&'static str> {
    let topology = render(values.clone(), &Target::default()).unwrap().topology;
    FEATURES.iter().filter(|feature| (feature.is_on)(&topology)).map(|feature| feature.name).collect()
}

/// Returns the names of some features and of those that they build on, in the order of the list.
fn names_of(features: &[&Feature]) -> Vec<&'static str> {
    let is_among = |name: &&str| features.iter().flat_map(|feature| feature.with_base()).any(|it| it.name == *name);
    FEATURES.iter().map(|feature| feature.name).filter(is_among).collect()
}

/// Whether an error is at a setting of a feature, or names one of them in its text.
fn names(error: &Finding, feature: &Feature) -> bool {
    let text = format!("{} {}", error.message, error.hint.as_deref().unwrap_or_default());
    let words: Vec<_> = text.split([' ', ',', ':']).collect();
    feature.with_base().flat_map(|feature| feature.sample).any(|(setting, _)| {
        // Within their group, settings have short names.
        let is_meant = |word: &&str| format!(".{}", dotted(setting)).ends_with(&format!(".{word}"));
        is_within(&error.path, setting)
            || setting.rsplit_once('/').unwrap().0 == error.path
            || words.iter().any(is_meant)
    })
}

#[test]
fn each_sample_turns_on_its_own_feature_and_no_other() {
    assert_eq!(features_of(&sample_values([])), [""; 0]);
    for feature in FEATURES {
        let values = sample_values([feature]);
        assert_eq!((lint(&values), features_of(&values)), (Vec::new(), names_of(&[feature])));
    }
}

#[test]
fn lint_passes_with_both_features_or_names_both() {
    let mut wrong = Vec::new();
    for pair in sample(pairs()) {
        let (values, both) = (sample_values(pair), pair.map(|feature| feature.name));
        let errors = lint(&values);
        if errors.is_empty() && features_of(&values) != names_of(&pair) {
            let mut warnings = render(values.clone(), &Target::default()).unwrap().warnings.to_string();
            warnings.retain(|letter| letter != '\n');
            wrong.extend((!warnings.contains("unused-value")).then(|| format!("{both:?}: one is ignored. {warnings}")));
        }
        let unclear = errors.iter().filter(|error| !pair.iter().all(|feature| names(error, feature)));
        wrong.extend(unclear.map(|error| format!("{both:?}: {error}")));
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// A pause hides settings, so paused values are also compared as they are after it.
#[test]
fn import_returns_values_with_the_same_bytes() {
    let target = Target::new("rqdb", "default");
    let text = |values: &Value| render(values.clone(), &target).unwrap().to_string();
    let mut wrong = Vec::new();
    for pair in sample(pairs()).filter(|pair| lint(&sample_values(*pair)).is_empty()) {
        let mut old = sample_values(pair);
        let manifests = render(old.clone(), &target).unwrap();
        let imported = convert(&manifests.objects(), None).unwrap();
        let mut new = imported.values;
        let mut is_same = manifests.to_string() == text(&new);
        if old["paused"] == true {
            (old["paused"], new["paused"]) = (false.into(), false.into());
            is_same &= text(&old) == text(&new);
        }
        if !is_same || !imported.differences.is_empty() {
            wrong.push(format!("{:?}: {new} {:?}", pair.map(|feature| feature.name), imported.differences));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

#[test]
fn each_top_level_setting_belongs_to_a_feature_or_needs_none() {
    let patterns: Vec<_> = WITHOUT_FEATURE.split_whitespace().collect();
    let matches =
        |pattern: &str, key: &str| pattern.strip_suffix('*').map_or(pattern == key, |start| key.starts_with(start));
    let keys: Vec<_> = schema::document()["properties"].as_object().unwrap().keys().collect();
    for key in &keys {
        let has_feature = FEATURES.iter().flat_map(|it| it.settings).any(|it| is_within(it, &format!("/{key}")));
        let is_listed = patterns.iter().any(|pattern| matches(pattern, key));
        assert!(
            has_feature != is_listed,
            "{key} must be among the settings of a feature or in WITHOUT_FEATURE, in core/src/features/table.rs"
        );
    }
    assert!(patterns.iter().all(|pattern| keys.iter().any(|key| matches(pattern, key))), "a listed setting is gone");
}

#[test]
fn each_feature_has_a_line_that_leads_to_a_setting() {
    for feature in FEATURES {
        let topology = render(sample_values([feature]), &Target::default()).unwrap().topology;
        let line = describe(&topology).into_iter().find(|line| line.feature == feature.name).unwrap();
        assert!(line.is_on && line.text.ends_with('.'), "{line:?}");
        for setting in feature.settings {
            assert!(schema::Reference::built_in().find(&dotted(setting)).is_ok(), "{setting}");
        }
    }
}

#[test]
fn an_upload_is_a_risk_if_it_is_the_only_backup_and_has_no_history() {
    let s3 = "s3: {bucket: copies, path: a}";
    for (backup, is_risk) in [
        (format!("automatic: {{{s3}}}"), true),
        (format!("automatic: {{{s3}, timestamp: true}}"), false),
        (format!("automatic: {{{s3}}}, scheduled: {{schedule: '@daily'}}"), false),
    ] {
        let manifests = rqchart::render(&format!("backup: {{{backup}}}"), &rqchart::Target::default()).unwrap();
        let line = describe(&manifests.topology).into_iter().find(|line| line.text.contains("not a history"));
        assert_eq!(line.map(|line| line.is_risk), is_risk.then_some(true), "{backup}");
    }
}
