//! Renders values that are generated from the schema. `RQCHART_GENERATED=1000` makes that many.

#[expect(dead_code, unused_imports, reason = "only valid values are needed here")]
#[path = "../model/from_schema/mod.rs"]
mod from_schema;

use proptest::strategy::{Strategy as _, ValueTree as _};
use proptest::test_runner::TestRunner;
use rqchart::internal::objects;
use rqchart_core::internal::diagnostic::{Code, pointer_keys};
use rqchart_core::internal::schema;
use rqchart_core::internal::topology::OPTIONAL_APIS;
use rqchart_core::release::Release;
use rqchart_tests::cache::Cache;
use rqchart_tests::sample::{is_quick, sample_size};
use rqchart_tests::skip::skip;
use serde_json::{Value, json};

use crate::hostile::readers::{READERS, pyyaml};
use crate::{conformance, release, render};

/// Warnings that an API server may refuse, drop or round something.
const SERVER_WARNINGS: [Code; 4] =
    [Code::KubernetesField, Code::KubernetesTooOld, Code::InvalidValue, Code::InvalidQuantity];

/// Returns random values that render.
pub(crate) fn values(release: &Release) -> Vec<Value> {
    static GENERATED: Cache<Vec<Value>> = Cache::new();
    GENERATED.get(&format!("{release:?}").into(), || generate(release))
}

fn generate(release: &Release) -> Vec<Value> {
    let count = std::env::var("RQCHART_GENERATED").map_or(sample_size(60) as usize, |count| count.parse().unwrap());
    let (strategy, mut runner) = (from_schema::valid(schema::document()), TestRunner::default());
    let candidates = (0..count * 2).map(|number| {
        let mut values = strategy.new_tree(&mut runner).unwrap().current();
        if number % 4 > 0 {
            add_missing(&mut values, &features());
        }
        values
    });
    let values: Vec<_> = candidates.filter_map(|values| without_mistakes(values, release)).take(count).collect();
    assert_eq!(values.len(), count, "most values can be corrected");
    values
}

/// Returns values that turn on optional objects. By chance alone, a random setting is rarely rendered.
fn features() -> Value {
    let on = json!({ "enabled": true });
    json!({
        "metrics": { "exporter": on, "podMonitor": on, "alerts": on, "dashboard": on },
        "networkPolicy": on,
        "readers": { "replicas": 1 },
        "backup": { "scheduled": { "schedule": "0 3 * * *" } },
        "tls": { "client": { "issuer": { "name": "ca" } } },
        "ingress": { "hosts": [{ "host": "db.example.com" }] },
        "gateway": {
            "httpRoute": { "parentRefs": [{ "name": "web" }] },
            "tlsRoute": { "parentRefs": [{ "name": "tls" }], "hostnames": ["db.example.com"] },
        },
    })
}

fn add_missing(values: &mut Value, others: &Value) {
    let (Some(values), Some(others)) = (values.as_object_mut(), others.as_object()) else { return };
    for (key, other) in others {
        values.entry(key).and_modify(|value| add_missing(value, other)).or_insert_with(|| other.clone());
    }
}

/// Removes the settings that have errors, as a user might: random values nearly always contradict each other.
fn without_mistakes(mut values: Value, release: &Release) -> Option<Value> {
    // A random patch matches no object, and no server knows a random kind.
    values.as_object_mut()?.shift_remove("patches");
    let objects = values.get_mut("extraObjects").and_then(Value::as_array_mut).into_iter().flatten();
    for (object, kind) in objects.zip(["ConfigMap", "Secret", "ServiceAccount"].iter().cycle()) {
        let mut metadata = object["metadata"].take();
        metadata.as_object_mut()?.retain(|key, _| ["name", "labels", "annotations"].contains(&key.as_str()));
        *object = json!({ "apiVersion": "v1", "kind": kind, "metadata": metadata });
    }
    // An object for each of 999 pods adds nothing but time.
    if let Some(replicas) = values["replicas"].as_f64() {
        values["replicas"] = (1.0 + replicas % 9.0).into();
    }
    loop {
        let mut findings = render(&values, release).findings.into_iter();
        let Some(finding) = findings.find(|finding| finding.is_error() || SERVER_WARNINGS.contains(&finding.code))
        else {
            return Some(values);
        };
        remove(&mut values, &finding.path)?;
    }
}

/// Removes the value at a JSON pointer, or its nearest parent that is a setting.
fn remove(values: &mut Value, path: &str) -> Option<Value> {
    let ((parent, _), key) = (path.rsplit_once('/')?, pointer_keys(path).last()?);
    let removed = values.pointer_mut(parent).and_then(|parent| parent.as_object_mut()?.shift_remove(&key));
    removed.or_else(|| remove(values, parent))
}

#[test]
fn all_readers_get_the_same_objects_of_known_types() {
    let release = release("rqdb", "default");
    let (mut texts, mut expected, mut wrong) = (Vec::new(), Vec::new(), Vec::new());
    for values in values(&release) {
        let documents = render(&values, &release).documents;
        for (manifest, document) in objects::parse(&documents).unwrap().into_iter().zip(documents) {
            for (reader, read) in READERS {
                assert_eq!(read(&document.text).as_ref(), Ok(&manifest.object), "{reader}: {values}");
            }
            wrong.extend(
                conformance::mismatches(&manifest).iter().map(|it| format!("{} {it}\n  {values}", manifest.kind)),
            );
            texts.push(document.text);
            expected.push(manifest.object);
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
    for api in OPTIONAL_APIS {
        let is_rendered = expected.iter().any(|object| object["kind"] == api.kind);
        assert!(is_rendered || is_quick(), "no {} was rendered", api.kind);
    }
    let Some(read) = pyyaml(&texts.iter().collect()) else { return skip("PyYAML is not installed") };
    read.iter().zip(&expected).for_each(|(read, expected)| assert_eq!(read, expected));
}
