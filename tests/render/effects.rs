//! Tests the annotation `effect` of each setting: whether a change restarts pods, or is forbidden by Kubernetes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use rqchart_core::internal::schema::{self, Dialect, Reference};
use rqchart_tests::sample::sample;
use serde_json::{Value, json};

use crate::{golden, objects};

/// A setting that has no settings below it.
pub(crate) struct Setting {
    /// Its JSON pointer.
    pub(crate) pointer: String,
    /// Its annotation.
    pub(crate) effect: String,
    /// Values that it may have.
    pub(crate) candidates: Vec<Value>,
    /// Other settings that its group requires, each with a value.
    required: Vec<(String, Value)>,
}

/// Returns all settings that have no settings below them.
pub(crate) fn settings() -> Vec<Setting> {
    fn candidates(of: schema::Setting<'_>, name: &str) -> Vec<Value> {
        of.child(name).map_or_else(Vec::new, |setting| setting.alternatives())
    }
    fn walk(schema: &Value, root: &Value, of: schema::Setting<'_>, at: &str, found: &mut Vec<Setting>) {
        let names = schema["required"].as_array().into_iter().flatten().filter_map(Value::as_str);
        let required = names.filter_map(|name| {
            let example = candidates(of, name).into_iter().next()?;
            Some((format!("{at}/{name}"), example))
        });
        let required: Vec<_> = required.collect();
        for (name, field) in schema["properties"].as_object().into_iter().flatten() {
            let target = resolve(field, root);
            let pointer = format!("{at}/{name}");
            if ["allowAnyScraper", "allowAutoVacuum"].contains(&name.as_str()) {
                continue; // it only accepts a risk, and changes no manifest
            }
            if target["properties"].is_object() {
                walk(target, root, of.child(name).unwrap(), &pointer, found);
            } else if let Some(effect) = field["x-rqchart"]["effect"].as_str() {
                let mut candidates = candidates(of, name);
                candidates.retain(|candidate| *candidate != field["default"]);
                let required = required.iter().filter(|(other, _)| *other != pointer).cloned().collect();
                found.push(Setting { pointer, effect: effect.to_owned(), candidates, required });
            }
        }
    }
    let (root, mut found) = (schema::generate(Dialect::Draft2020), Vec::new());
    walk(&root, &root, Reference::built_in().root(), "", &mut found);
    found
}

/// Follows a reference in the schema.
fn resolve<'a>(field: &'a Value, root: &'a Value) -> &'a Value {
    let either = field.pointer("/anyOf/0").or_else(|| field.pointer("/allOf/0")).unwrap_or(field);
    either["$ref"].as_str().map_or(either, |at| root.pointer(&at[1..]).unwrap())
}

fn set(values: &mut Value, pointer: &str, value: &Value) {
    let place = pointer.split('/').skip(1).fold(values, |place, key| &mut place[key]);
    *place = value.clone();
}

/// Returns values with which a setting has an effect.
pub(crate) fn base(pointer: &str) -> Value {
    if let Some((side, _)) = pointer.strip_prefix("/tls/").and_then(|rest| rest.split_once("/issuer/")) {
        return json!({ "tls": { side: { "issuer": { "name": "my-name" } } } });
    }
    // Without a password, a way in from outside needs this.
    let mut values = if pointer == "/auth/openTo" { json!({}) } else { json!({ "auth": { "openTo": "all" } }) };
    if pointer.starts_with("/readers/") {
        values["readers"] = json!({ "replicas": 1 });
    }
    values
}

impl Setting {
    /// Returns values with this setting and what it requires.
    pub(crate) fn alone(&self, value: &Value) -> Value {
        let mut values = base(&self.pointer);
        let required = self.required.iter().map(|(pointer, value)| (pointer, value));
        for (pointer, value) in required.chain([(&self.pointer, value)]) {
            set(&mut values, pointer, value);
        }
        values
    }
}

/// The pod template and the immutable fields of each StatefulSet. The key is whether it has the readers.
type Sets = BTreeMap<bool, (Value, Value)>;

/// Returns the StatefulSets with these values.
fn stateful_sets(values: &Value) -> Option<Sets> {
    let sets =
        objects(values)?.into_iter().filter(|manifest| manifest.kind == "StatefulSet").map(|manifest| manifest.object);
    let sets: Sets =
        sets.map(|set| (set["metadata"]["name"].as_str().unwrap().ends_with("-readers"), parts(&set))).collect();
    (!sets.is_empty()).then_some(sets)
}

/// Returns the pod template and the immutable fields.
fn parts(set: &Value) -> (Value, Value) {
    let (mut spec, name) = (set["spec"].clone(), set["metadata"]["name"].clone());
    let template = spec["template"].take();
    for mutable in [
        "replicas",
        "updateStrategy",
        "minReadySeconds",
        "persistentVolumeClaimRetentionPolicy",
        "revisionHistoryLimit",
        "template",
    ] {
        spec.as_object_mut().unwrap().remove(mutable);
    }
    (template, json!([name, spec]))
}

static CASES: LazyLock<Vec<Value>> = LazyLock::new(|| golden::cases().into_iter().map(|case| case.values).collect());

/// Returns the values of golden cases that have a setting, each with and without it.
pub(crate) fn in_golden_cases(pointer: &str) -> Vec<(Value, Value)> {
    let cases = CASES.iter().filter(|values| values.pointer(pointer).is_some());
    cases
        .map(|values| {
            let (parent, key) = pointer.rsplit_once('/').unwrap();
            let mut without = values.clone();
            without.pointer_mut(parent).and_then(Value::as_object_mut).unwrap().remove(key);
            (values.clone(), without)
        })
        .collect()
}

/// Returns whether a setting changes the pod template, and whether it changes immutable fields, for several values.
fn changes(setting: &Setting) -> Vec<(bool, bool)> {
    let differ = |with: &Value, without: &Value| {
        let (with, without) = (stateful_sets(with)?, stateful_sets(without)?);
        // Compare only StatefulSets that exist before and after.
        let both: Vec<_> = with.iter().filter_map(|(role, set)| Some((set, without.get(role)?))).collect();
        Some((both.iter().any(|((a, _), (b, _))| a != b), both.iter().any(|((_, a), (_, b))| a != b)))
    };
    let alone = setting.candidates.iter().filter_map(|value| differ(&setting.alone(value), &base(&setting.pointer)));
    let alone: Vec<_> = alone.collect();
    if alone.iter().any(|(template, fixed)| *template || *fixed) {
        return alone;
    }
    let others = in_golden_cases(&setting.pointer).into_iter().chain(with_other_settings(&setting.pointer));
    alone.into_iter().chain(others.filter_map(|(with, without)| differ(&with, &without))).collect()
}

/// Returns values with the other settings that a setting needs: after it has changed, and before.
pub(crate) fn with_other_settings(setting: &str) -> impl Iterator<Item = (Value, Value)> {
    with_others().into_iter().filter(move |(pointer, ..)| *pointer == setting).map(|(pointer, before, value)| {
        let mut after = before.clone();
        set(&mut after, pointer, &value);
        (after, before)
    })
}

/// Returns settings that need others: the pointer, values with all of them, and another value of the setting.
fn with_others() -> Vec<(&'static str, Value, Value)> {
    let users = json!({
        "auth": {
            "users": [{ "username": "app", "password": "a", "permissions": ["query"] }],
            "probePassword": "p", "memberPassword": "m", "backupPassword": "b",
        },
        "backup": { "scheduled": { "schedule": "@daily" } },
    });
    let claim = |size: &str| {
        let resources = json!({ "requests": { "storage": size } });
        json!([{ "name": "more", "spec": { "accessModes": ["ReadWriteOnce"], "resources": resources } }])
    };
    let route = json!({
        "auth": { "openTo": "all" },
        "gateway": { "tlsRoute": { "hostnames": ["a.example"], "parentRefs": [{ "name": "g" }] } },
        "tls": { "client": { "secretName": "client" } },
    });
    let profile =
        |context: &str, kind: &str| json!({ context: { kind: { "type": "Localhost", "localhostProfile": "a" } } });
    let object = |data: &str| json!([{ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "own" }, "data": { "a": data } }]);
    let patch = |seconds: u8| {
        let pods = json!({ "spec": { "template": { "spec": { "activeDeadlineSeconds": seconds } } } });
        json!([{ "kind": "StatefulSet", "merge": pods }])
    };
    let issuer = json!({ "name": "ca", "duration": "720h", "renewBefore": "240h" });
    let issued = json!({ "tls": { "node": { "issuer": issuer } } });
    let probe = |path: &str| json!({ "httpGet": { "path": path, "port": "http" } });
    let scaled = json!({ "readers": { "autoscaling": { "minReplicas": 2, "maxReplicas": 4, "targetCPUUtilizationPercentage": 70 } } });
    let alerts = json!({
        "metrics": { "exporter": { "enabled": true }, "alerts": { "enabled": true } },
        "backup": { "automatic": { "s3": { "bucket": "b", "path": "p" } } },
    });
    let per_pod = json!({ "auth": { "openTo": "all" }, "services": { "perPod": { "enabled": true } } });
    let remote = json!({ "type": "sftp", "path": "copies", "options": { "host": "a.example", "host_keys": "a" }, "secretName": "store" });
    let remote = json!({ "backup": { "scheduled": { "schedule": "@daily", "remote": remote } } });
    let local = json!({ "storage": { "storageClassName": "local", "localVolumes": { "pathPrefix": "/a" } } });
    vec![
        ("/storage/localVolumes/nodes", local.clone(), json!(["a", "b", "c"])),
        ("/storage/localVolumes/pathPrefix", local, json!("/b")),
        ("/backup/scheduled/remote/image/digest", remote.clone(), json!(format!("sha256:{}", "a".repeat(64)))),
        ("/backup/scheduled/remote/image/pullPolicy", remote.clone(), json!("Always")),
        ("/backup/scheduled/remote/image/registry", remote.clone(), json!("mirror.example.com")),
        ("/backup/scheduled/remote/image/repository", remote.clone(), json!("own/rclone")),
        ("/backup/scheduled/remote/image/tag", remote, json!("1.99.0")),
        ("/backup/suspendAutomatic", alerts.clone(), json!(true)),
        ("/initSql/key", json!({ "initSql": { "secretName": "schema" } }), json!("schema.sql")),
        ("/paused", json!({ "storage": { "ephemeral": true } }), json!(true)),
        ("/tls/node/mutual", issued.clone(), json!(false)),
        ("/clusterDomain", issued.clone(), json!("other.local")),
        ("/metrics/alerts/thresholds/backupAge", alerts.clone(), json!("48h")),
        ("/metrics/alerts/thresholds/restarts", alerts, json!(5)),
        ("/readers/autoscaling/minReplicas", scaled, json!(3)),
        ("/services/perPod/port", per_pod.clone(), json!(80)),
        ("/services/perPod/type", per_pod, json!("NodePort")),
        ("/auth/backupPassword", users.clone(), json!("other")),
        ("/auth/memberPassword", users.clone(), json!("other")),
        ("/auth/probePassword", users, json!("other")),
        ("/extraObjects", json!({ "extraObjects": object("1") }), object("2")),
        ("/extraVolumeClaimTemplates", json!({ "extraVolumeClaimTemplates": claim("1Gi") }), claim("2Gi")),
        ("/extraVolumes", json!({ "extraVolumes": [{ "name": "more", "emptyDir": {} }] }), json!([])),
        ("/gateway/tlsRoute/hostnames", route.clone(), json!(["b.example"])),
        ("/gateway/tlsRoute/parentRefs", route, json!([{ "name": "h" }])),
        (
            "/metrics/otlp/endpoint",
            json!({ "image": { "tag": "10.3.0" }, "metrics": { "otlp": { "endpoint": "a:4317" } } }),
            json!("b:4317"),
        ),
        ("/patches", json!({ "patches": patch(1) }), patch(2)),
        (
            "/podSecurityContext/appArmorProfile/localhostProfile",
            profile("podSecurityContext", "appArmorProfile"),
            json!("b"),
        ),
        (
            "/podSecurityContext/seccompProfile/localhostProfile",
            profile("podSecurityContext", "seccompProfile"),
            json!("b"),
        ),
        (
            "/securityContext/appArmorProfile/localhostProfile",
            profile("securityContext", "appArmorProfile"),
            json!("b"),
        ),
        ("/securityContext/seccompProfile/localhostProfile", profile("securityContext", "seccompProfile"), json!("b")),
        ("/startupProbe/handler", json!({ "startupProbe": { "handler": probe("/a") } }), probe("/b")),
        (
            "/tls/client/caSecretName",
            json!({ "tls": { "client": { "secretName": "client", "caSecretName": "a" } } }),
            json!("b"),
        ),
        ("/tls/node/issuer/duration", issued.clone(), json!("480h")),
        ("/tls/node/issuer/renewBefore", issued, json!("24h")),
    ]
}

#[test]
fn each_setting_has_the_effect_of_its_annotation() {
    let (mut wrong, mut untested) = (Vec::new(), BTreeSet::new());
    for setting in sample(settings()) {
        let changed = changes(&setting);
        let (rolls, replaces) = (changed.iter().any(|(t, _)| *t), changed.iter().any(|(_, f)| *f));
        let Setting { pointer, effect, .. } = setting;
        let right = match effect.as_str() {
            "none" => !rolls && !replaces,
            "roll" => rolls && !replaces,
            "immutable" => replaces,
            _ => true,
        };
        // An effect on data isn't visible in manifests.
        let is_shown = effect == "none" || effect == "data" || rolls || replaces;
        if changed.is_empty() || !is_shown {
            untested.insert(pointer);
        } else if !right {
            wrong.push(format!("{pointer} has effect {effect}, but: rolls {rolls}, replaces {replaces}"));
        }
    }
    assert_eq!(wrong, [""; 0]);
    assert_eq!(untested, BTreeSet::new(), "these settings have no test of their effect");
}
