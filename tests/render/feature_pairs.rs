//! Lints and imports each pair of features.

use rqchart::import::manifests::convert;
use rqchart::{Target, render};
use rqchart_core::diagnostic::{Diagnostic, dotted, is_within};
use rqchart_core::features::{FEATURES, Feature, pairs, sample_values};
use serde_json::Value;

use crate::release;

fn lint(values: &Value) -> Vec<Diagnostic> {
    crate::render(values, &release("rqdb", "default")).diagnostics.into_iter().filter(Diagnostic::is_error).collect()
}

fn features_of(values: &Value) -> Vec<&'static str> {
    let topology = render(values.clone(), &Target::default()).unwrap().topology;
    FEATURES.iter().filter(|feature| (feature.is_on)(&topology)).map(|feature| feature.name).collect()
}

/// Whether an error is at a setting of a feature, or names one of them in its text.
fn names(error: &Diagnostic, feature: &Feature) -> bool {
    let text = format!("{} {}", error.message, error.hint.as_deref().unwrap_or_default());
    let words: Vec<_> = text.split([' ', ',', ':']).collect();
    feature.sample.iter().any(|(setting, _)| {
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
        assert_eq!((lint(&values), features_of(&values)), (Vec::new(), vec![feature.name]));
    }
}

#[test]
fn lint_passes_with_both_features_or_names_both() {
    let mut wrong = Vec::new();
    for pair in pairs() {
        let (values, both) = (sample_values(pair), pair.map(|feature| feature.name));
        let errors = lint(&values);
        if errors.is_empty() && features_of(&values) != both {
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
    for pair in pairs().filter(|pair| lint(&sample_values(*pair)).is_empty()) {
        let mut old = sample_values(pair);
        let imported = convert(&render(old.clone(), &target).unwrap().objects(), None).unwrap();
        let mut new = imported.values;
        let mut is_same = text(&old) == text(&new);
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
