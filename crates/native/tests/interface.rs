//! What programs can rely on: the same result for each kind of input, one error with all mistakes, and threads.

use std::fmt::Debug;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::thread;

use proptest::prelude::*;
use rqchart::internal::chart;
use rqchart::values::{Layer, Merged};
use rqchart::{
    Chart, Document, Error, Finding, Findings, Input, Manifest, Manifests, Rendered, Renderer, Target, render,
};
use rqchart_core::diagnostic::Correction;
use rqchart_core::plan::Plan;
use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::settings::Values;
use rqchart_core::simulate::{Scenario, Simulator, Trace};
use rqchart_core::topology::Topology;
use rqchart_core::{schema, summary::Summary};
use serde_json::{Value, json};

/// Compiles only if a program can share, copy and log the type.
fn is_shareable<T: Debug + Clone + Send + Sync>() {}

fn is_unwind_safe<T: UnwindSafe + RefUnwindSafe>() {}

#[test]
fn types_can_be_shared_copied_and_logged() {
    is_shareable::<(Chart, Renderer, Input<'_>, Target, Merged<'_>, Layer<'_>)>();
    is_shareable::<(Manifests, Manifest, Document, Rendered, Findings, Finding, Error)>();
    is_shareable::<(Values, Release, KubeVersion, Topology, Plan, Summary)>();
    is_shareable::<(Simulator, Scenario, Trace)>();
    is_unwind_safe::<Findings>();
}

#[test]
fn text_json_and_typed_values_give_the_same_manifests() {
    let target = Target::new("rqdb", "db");
    for (name, text) in chart::examples() {
        let expected = render(text, &target).unwrap_or_else(|findings| panic!("{name}: {findings}"));
        let values = Merged::from(text).into_values();
        let typed = schema::read(&values).unwrap();
        let others = [
            render(&[Layer::File { name: "a.yaml", text: text.as_bytes() }], &target),
            render(values, &target),
            render(&typed, &target),
        ];
        for other in others {
            assert!(other.unwrap().to_string() == expected.to_string(), "{name}"); // assert_eq would print all of it
        }
        assert_eq!(expected.objects().len(), expected.documents.len());
    }
}

#[test]
fn an_error_has_every_mistake_of_the_values_and_the_target() {
    let target = Target { kube_version: Some("new".to_owned()), ..Target::new("RQ", "db") };
    let findings = render("replicas: 0\nstorage: {siz: 1Gi}\n", &target).unwrap_err();
    let lines: Vec<_> = findings.to_string().lines().map(str::to_owned).collect();
    assert_eq!(
        lines,
        [
            "values.yaml:1:11: error[out-of-range]: replicas: 0 is out of range (write a number from 1 to 999)",
            "values.yaml:2:11: error[unknown-key]: storage.siz: there is no setting \"siz\" here (did you mean \"size\"?)",
            "error[invalid-value]: \"new\" is not a version of Kubernetes (write one such as 1.34)",
            "error[invalid-name]: the release name \"RQ\" is not a DNS label that starts with a letter (use at most 63 \
             lower-case letters, digits and dashes)",
        ]
    );
}

#[test]
fn warnings_come_with_the_manifests() {
    let manifests = render("replicas: 4", &Target::default()).unwrap();
    assert_eq!(manifests.warnings[0].code.name(), "even-voters");
}

#[test]
fn errors_and_warnings_keep_their_rule_and_correction() {
    let rule = |findings: &Findings| findings.details()[0].rule.map(|rule| rule.id);
    assert_eq!(rule(&render("replicas: 4", &Target::default()).unwrap().warnings), Some("voter-count"));
    assert_eq!(rule(&render("membership: {grace: 0s}", &Target::default()).unwrap_err()), Some("grace-time"));

    let errors = render("storage: {siz: 1Gi}", &Target::default()).unwrap_err();
    assert_eq!(errors.details()[0].correction, Some(Correction::Key("size".into())));

    assert_eq!(json!(errors)[0]["correction"], json!({ "key": "size" }));
    assert_eq!(json!(render("replicas: 4", &Target::default()).unwrap().warnings)[0]["rule"], "voter-count");
}

#[test]
fn json_that_cannot_be_values_is_an_error() {
    for values in [json!(null), json!(5), json!([]), json!("replicas: 3"), json!({ "": { "~/": [null] } })] {
        assert!(render(values.clone(), &Target::default()).is_err(), "{values}");
    }
    let nested = (0..10_000).fold(json!(1), |value, _| Value::Array(vec![value]));
    let values = Value::Object([("extraObjects".to_owned(), nested)].into_iter().collect());
    assert_eq!(render(values, &Target::default()).unwrap_err()[0].code.name(), "yaml-limit");
    assert!(render(Value::Object(serde_json::Map::new()), &Target::default()).is_ok());
}

#[test]
fn threads_render_the_same() {
    let expected = render("replicas: 5", &Target::default()).unwrap().to_string();
    thread::scope(|scope| {
        let threads = [(); 4].map(|()| scope.spawn(|| render("replicas: 5", &Target::default()).unwrap().to_string()));
        for thread in threads {
            assert_eq!(thread.join().unwrap(), expected);
        }
    });
}

/// Values files with a few random changes: some are valid, some have mistakes, and some aren't YAML.
fn changed_examples() -> impl Strategy<Value = String> {
    let texts: Vec<_> = chart::examples().map(|(_, text)| text).collect();
    let piece = prop_oneof![
        any::<char>().prop_map(String::from),
        prop::sample::select(vec![
            "\n", "  ", ": ", "- ", "{", "}", "&a ", "*a", "null", "0", "-1", "1e999", "\"", "|\n", "---\n"
        ])
        .prop_map(str::to_owned),
    ];
    let change = (any::<prop::sample::Index>(), 0..4_usize, piece);
    (prop::sample::select(texts), prop::collection::vec(change, 1..4)).prop_map(|(text, changes)| {
        let mut text: Vec<char> = text.chars().collect();
        for (index, removed, piece) in changes {
            let start = index.index(text.len());
            let end = text.len().min(start + removed);
            text.splice(start..end, piece.chars());
        }
        text.into_iter().collect()
    })
}

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn any_text_gives_objects_or_mistakes(text in changed_examples()) {
        match render(&text, &Target::default()) {
            Ok(manifests) => prop_assert!(!manifests.objects().is_empty()),
            Err(findings) => prop_assert!(findings.iter().any(Finding::is_error)),
        }
    }
}
