use proptest::prelude::*;
use serde_json::json;

use super::super::function::{OWNER, Output, run};
use super::*;
use crate::objects::{self, documents};

const LIST: &str = "apiVersion: config.kubernetes.io/v1\nkind: ResourceList\n";
const CLUSTER: &str =
    "- apiVersion: rqchart.github.io/v1\n  kind: RqliteCluster\n  metadata: {name: rqdb, namespace: db}\n";
const FIRST: &str = "# first\n- apiVersion: v1 # one\n  kind: ConfigMap\n  metadata:\n    name:   a\n";
const LAST: &str = "# last\n- {apiVersion: v1, kind: ConfigMap, metadata: {name: b}}\n";

fn output(input: &str) -> Output {
    run(&Clusters::new(&renderer()), input).unwrap()
}

/// Runs the function and returns the items, each as `kind/name`.
fn items(input: &str) -> Vec<String> {
    let output = output(input);
    assert!(!output.findings.iter().any(Finding::is_error), "{input}\n{:?}", output.findings);
    let mut value = documents::read(&output.text).remove(0).unwrap().0;
    let items = value["items"].take();
    let name =
        |item: &Value| format!("{}/{}", item["kind"].as_str().unwrap(), item["metadata"]["name"].as_str().unwrap());
    items.as_array().unwrap().iter().map(name).collect()
}

/// The number of manifests of a cluster.
const SIZE: usize = 7;

#[test]
fn manifests_replace_the_object_and_other_items_stay() {
    let text = output(&format!("{LIST}items:\n{FIRST}{CLUSTER}{LAST}")).text;
    assert!(text.starts_with(&format!("{LIST}items:\n{FIRST}- ")) && text.ends_with(LAST), "{text}");
    assert!(!text.contains("RqliteCluster") && text.contains("- apiVersion: apps/v1\n  kind: StatefulSet\n"));
    assert!(!text.contains(OWNER), "the labels name the cluster");
    // The next run finds nothing to change.
    assert_eq!(output(&text).text, text);
}

#[test]
fn every_form_of_the_input_is_read() {
    let config = CLUSTER.replace("- ", "  ");
    let object = json!({ "apiVersion": API_VERSION, "kind": KIND, "metadata": { "name": "rqdb", "namespace": "db" } });
    let json = json!({ "apiVersion": "config.kubernetes.io/v1", "kind": "ResourceList", "items": [object] });
    for input in [
        format!("{LIST}items:\n{CLUSTER}"),
        format!("{LIST}items:\n{CLUSTER}").replace("/v1\nkind: R", "/v1beta1\nkind: R"),
        format!("{LIST}items:\n{CLUSTER}")
            .replace("\n- ", "\n  - ")
            .replace("\n  k", "\n    k")
            .replace("\n  m", "\n    m"),
        format!("{LIST}functionConfig:\n{config}items: []\n"),
        format!("{LIST}items: [] # none\nfunctionConfig:\n{config}"),
        format!("{LIST}items:\nfunctionConfig:\n{config}"),
        // As kustomize runs a generator.
        format!("{LIST}items:\n{CLUSTER}functionConfig:\n{config}")
            .replace("{name", "{annotations: {config.kubernetes.io/local-config: \"true\"}, name"),
        format!("apiVersion: v1\nkind: List\nitems:\n{CLUSTER}"),
        json.to_string(),
    ] {
        let items = items(&input);
        let local = usize::from(input.contains("local-config"));
        assert_eq!((items.len(), &*items[SIZE - 1 + local]), (SIZE + local, "StatefulSet/rqdb"), "{input}");
    }
    let plain = CLUSTER.replace("\n  ", "\n").replace("- ", "");
    assert_eq!(objects::parse_text("", &output(&plain).text).unwrap().len(), SIZE);
    let others = format!("{LIST}items: []\n");
    assert_eq!(output(&others).text, format!("{LIST}items: \n  []\n"));
}

#[test]
fn manifests_of_earlier_runs_disappear_and_no_others() {
    let extra = "  spec:\n    extraObjects:\n    - {apiVersion: v1, kind: Secret, metadata: {name: extra, labels: {app.kubernetes.io/managed-by: me}}}\n";
    let local = CLUSTER.replace("{name", "{annotations: {config.kubernetes.io/local-config: \"true\"}, name");
    let other = local.replace("rqdb", "other");
    let first =
        output(&format!("{LIST}items:\n{FIRST}{local}{extra}{other}{extra}").replacen("name: extra", "name: old", 1))
            .text;
    assert!(first.contains(&format!("{OWNER}: db/rqdb")));
    assert_eq!(items(&first).len(), 1 + 2 * (1 + SIZE + 1));
    let without_extra = first.replacen(extra.replace("extra,", "old,").as_str(), "", 1);
    assert_ne!(without_extra, first);
    let second = items(&without_extra);
    assert_eq!(second.len(), 1 + 2 * (1 + SIZE) + 1);
    assert!(second.contains(&"Secret/extra".to_owned()) && !second.contains(&"Secret/old".to_owned()), "{second:?}");
}

#[test]
fn new_manifests_stay_in_the_files_of_the_old_ones() {
    let first = output(&format!("{LIST}items:\n{CLUSTER}functionConfig:\n{}", CLUSTER.replace("- ", "  "))).text;
    let mark = "  annotations:\n      internal.config.kubernetes.io/path: sets.yaml\n";
    let moved =
        first.replace("kind: StatefulSet\n  metadata:\n  ", &format!("kind: StatefulSet\n  metadata:\n  {mark}  "));
    assert_ne!(moved, first);
    let second = output(&moved).text;
    assert!(second.contains("path: sets.yaml\n") && second.matches("kind: StatefulSet").count() == 1, "{second}");
}

#[test]
fn errors_are_results_and_leave_the_items_alone() {
    let service = "- apiVersion: v1\n  kind: Service\n  metadata: {name: rqdb-client, namespace: db}\n";
    let path =
        "{annotations: {internal.config.kubernetes.io/path: a.yaml, internal.config.kubernetes.io/index: \"2\"}, name";
    let wrong = CLUSTER.replace("{name", path) + "  spec: {replicas: 0}\n";
    for (items, config, code) in [
        (format!("{FIRST}{wrong}{LAST}"), "", "out-of-range"),
        (format!("{service}{CLUSTER}"), "", "duplicate-object"),
        (format!("{CLUSTER}{CLUSTER}"), "", "duplicate-object"),
        (
            FIRST.to_owned(),
            "functionConfig: {apiVersion: v1, kind: ConfigMap, metadata: {name: a}, data: {a: b}}\n",
            "invalid-value",
        ),
    ] {
        let input = format!("{LIST}items:\n{items}{config}");
        let output = output(&input);
        assert_eq!(output.findings[0].code.name(), code, "{:?}", output.findings);
        assert!(output.text.starts_with(&format!("{input}results:\n  - message: ")), "{}", output.text);
    }
    let output = output(&format!("{LIST}items:\n{wrong}"));
    let results = documents::read(&output.text).remove(0).unwrap().0["results"].take();
    let expected = json!([{
        "message": "0 is out of range (write a number from 1 to 999)",
        "severity": "error",
        "resourceRef": { "apiVersion": API_VERSION, "kind": KIND, "name": "rqdb", "namespace": "db" },
        "field": { "path": "spec.replicas" },
        "file": { "path": "a.yaml", "index": 2 },
        "tags": { "code": "out-of-range" },
    }]);
    assert_eq!(results, expected);
}

#[test]
fn results_can_be_added_to_every_list() {
    let list = format!("{LIST}items:\n{CLUSTER}  spec: {{replicas: 0}}\n");
    for text in [format!("{list}...\n"), list.lines().map(|line| format!("  {line}\n")).collect(), list.clone()] {
        let written = documents::read(&output(&text).text).remove(0).unwrap().0;
        assert_eq!(
            (&written["results"][0]["severity"], written["items"].as_array().unwrap().len()),
            (&json!("error"), 1)
        );
    }
}

#[test]
fn an_alias_keeps_its_value_when_its_anchor_goes() {
    let cluster = CLUSTER.replace("namespace: db", "namespace: &a db");
    for first in ["", "- {apiVersion: v1, kind: ConfigMap, metadata: {name: &a other}}\n"] {
        let list =
            format!("{LIST}items:\n{first}{cluster}- {{apiVersion: v1, kind: ConfigMap, metadata: {{name: *a}}}}\n");
        assert_eq!(items(&list).last().unwrap(), "ConfigMap/db");
    }
}

#[test]
fn items_that_are_no_objects_stay() {
    for item in ["{}", "null", "[]", "5", "\"a\\nb\\n\""] {
        let text = format!(r#"{{"kind": "ResourceList", "items": [{item}], "functionConfig": {{}}}}"#);
        let read = |text: &str| documents::read(text).remove(0).unwrap().0["items"].take();
        assert_eq!(read(&output(&text).text), read(&text), "{item}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(200))]

    /// Damages an input in a few places. The function must neither panic nor lose an item of others.
    #[test]
    fn no_input_is_too_broken(
        damage in proptest::collection::vec((any::<proptest::sample::Index>(), 0..4_usize, proptest::sample::select(SNIPPETS)), 1..4),
        has_config in any::<bool>(),
    ) {
        let config = if has_config { format!("functionConfig:\n{}", CLUSTER.replace("- ", "  ").replace("rqdb", "b")) } else { String::new() };
        let mut text: Vec<char> = format!("{LIST}items:\n{FIRST}{CLUSTER}  spec: {{replicas: 3}}\n{LAST}{config}").chars().collect();
        for (place, removed, inserted) in damage {
            let start = place.index(text.len());
            let end = (start + removed).min(text.len());
            text.splice(start..end, inserted.chars());
        }
        let text: String = text.into_iter().collect();
        let output = output(&text);
        // Whatever has been read as another item must still be there.
        if let Some(Ok((before, _))) = documents::read(&text).pop() {
            let after = documents::read(&output.text).pop().unwrap().unwrap_or_else(|finding| panic!("{text}\n{}\n{finding}", output.text)).0;
            let others = before["items"].as_array().into_iter().flatten().filter(|item| !is_cluster(item));
            for item in others.filter(|_| before["kind"] == "ResourceList") {
                prop_assert!(after["items"].as_array().is_some_and(|items| items.contains(item)), "{text}\n{item}\n{}", output.text);
            }
        }
    }
}

const SNIPPETS: &[&str] = &[
    "", "\n", "- ", "  ", "ä", "{", "}", "[]", ": ", "#", "\"", "'", "|", "&a ", "*a", "---\n", "\r\n", "\t", "!!x ",
    "? ", "\n...\n", "\u{feff}", "<<: ",
];
