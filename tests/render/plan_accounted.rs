//! Tests that a plan accounts for every difference: what isn't known to be harmless isn't safe.

use std::collections::BTreeSet;
use std::path::Path;

use rqchart::Manifest;
use rqchart::internal::chart::archive;
use rqchart::internal::objects;
use rqchart::plan::{Plan, PlanVerdict, Sources, plan};
use rqchart_tests::sample::sample;
use serde::Deserialize;
use serde_json::{Value, json};

use crate::plan_edited::render;

/// A change in `changes.yaml`.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Change {
    /// The consequences that aren't safe, or `safe`.
    is: String,
    /// A part of one of their messages.
    #[serde(default)]
    says: String,
    /// Values of both sides, and those that are merged into them for one side.
    both: Option<Value>,
    old: Option<Value>,
    new: Option<Value>,
    /// Edits of the new manifests: an object, a JSON pointer and a value. Null removes a field, and `-` appends to a list.
    #[serde(default)]
    edit: Vec<(String, String, Value)>,
    /// Objects that only the new manifests have.
    #[serde(default)]
    add: Vec<Value>,
}

fn changes() -> Vec<Change> {
    let cases = serde_yaml::from_str::<Value>(include_str!("changes.yaml")).unwrap()["changes"].take();
    serde_json::from_value(cases).unwrap()
}

/// Returns the ids that the changes and the test of released scripts expect.
pub(crate) fn ids() -> Vec<String> {
    changes().into_iter().map(|change| change.is).chain(["older-scripts".to_owned()]).collect()
}

fn merge(values: &mut Value, more: &Value) {
    match more.as_object().filter(|_| values.is_object()) {
        Some(more) => more.iter().for_each(|(key, value)| merge(&mut values[key], value)),
        None => values.clone_from(more),
    }
}

fn manifests(values: [&Option<Value>; 2]) -> Vec<Manifest> {
    let mut merged = json!({});
    values.into_iter().flatten().for_each(|values| merge(&mut merged, values));
    objects::parse_text("all.yaml", &render("a", &merged.to_string())).unwrap()
}

fn edit(objects: &mut [Manifest], (object, pointer, value): &(String, String, Value)) {
    let manifest = objects.iter_mut().find(|it| format!("{}/{}", it.kind, it.name) == *object).expect(object);
    let pointer = pointer.replace("RQLITED", "POD/containers/0").replace("POD", "/spec/template/spec");
    let (parent, key) = pointer.rsplit_once('/').unwrap();
    match (manifest.object.pointer_mut(parent).expect(parent), key.replace("~1", "/")) {
        (Value::Array(list), key) if key == "-" => list.push(value.clone()),
        (Value::Array(list), key) if value.is_null() => drop(list.remove(key.parse().unwrap())),
        (Value::Array(list), key) => list[key.parse::<usize>().unwrap()] = value.clone(),
        (Value::Object(map), key) if value.is_null() => drop(map.remove(&key).unwrap()),
        (parent, key) => parent[key] = value.clone(),
    }
}

/// Returns the ids of the consequences that aren't safe, in the order of the alphabet.
pub(crate) fn warnings<'a>(plans: impl IntoIterator<Item = &'a Plan>) -> String {
    let consequences = plans.into_iter().flat_map(|plan| &plan.consequences);
    let ids: BTreeSet<_> = consequences.filter(|it| it.verdict > PlanVerdict::Safe).map(|it| it.id.name()).collect();
    if ids.is_empty() { "safe".to_owned() } else { Vec::from_iter(ids).join(" ") }
}

fn between(old: &[Manifest], new: &[Manifest]) -> Plan {
    plan(old, new, &Sources::default())
}

#[test]
fn each_change_has_its_warnings() {
    let mut wrong = Vec::new();
    for change in sample(changes()) {
        let (old, mut new) = (manifests([&change.both, &change.old]), manifests([&change.both, &change.new]));
        change.edit.iter().for_each(|it| edit(&mut new, it));
        new.extend(change.add.iter().flat_map(|object| objects::parse_text("more.yaml", &object.to_string()).unwrap()));
        let plan = between(&old, &new);
        let messages: Vec<_> = plan.consequences.iter().map(|it| it.message.as_str()).collect();
        let is_said = change.says.is_empty() || messages.iter().any(|message| message.contains(&change.says));
        if plan.objects.is_empty()
            || warnings([&plan]) != change.is
            || !is_said
            || messages.concat().contains("hunter2")
        {
            let input = json!([change.old, change.new, change.edit, change.add]);
            wrong.push(format!("{input}\n  is {}, not {}: {messages:?}", warnings([&plan]), change.is));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Each answer of the page's quick start, alone and after each other one.
#[test]
fn the_effect_of_each_answer_of_the_quick_start_is_known() {
    let s3 = |more: &str| {
        format!(
            "{{backup: {{scheduled: {{schedule: 0 2 * * *, s3: {{bucket: one, folder: a, credentialsSecret: {{name: a}}{more}}}}}}}}}"
        )
    };
    let volume = |more: &str| format!("{{backup: {{scheduled: {{schedule: 0 2 * * *{more}}}}}}}");
    let host = |name: &str| {
        format!(
            "{{auth: {{openTo: all}}, ingress: {{hosts: [{{host: {name}.example}}], tls: [{{secretName: {name}}}]}}}}"
        )
    };
    let balancer = |ranges: &str, secret: &str| {
        format!(
            "{{auth: {{openTo: all}}, services: {{client: {{type: LoadBalancer, loadBalancerSourceRanges: [{ranges}]}}}}, tls: {{client: {{secretName: {secret}}}}}}}"
        )
    };
    let limited = host("a")
        .replace("{hosts", "{annotations: {nginx.ingress.kubernetes.io/whitelist-source-range: 10.0.0.0/8}, hosts");
    let questions: [Vec<String>; 4] = [
        ["{replicas: 1}", "{replicas: 5}", "{storage: {size: 5Gi}}", "{storage: {size: 20Gi}}"]
            .map(str::to_owned)
            .to_vec(),
        vec!["{auth: {existingSecret: a}}".to_owned(), "{auth: {existingSecret: b}}".to_owned()],
        vec![
            volume(""),
            volume(", keep: 3, timeZone: Europe/Paris"),
            volume(", volume: {size: 20Gi}, resources: {limits: {ephemeral-storage: 100Gi}}"),
            s3(""),
            s3(", region: eu-west-1, endpoint: 'https://s3.example'").replace("one", "two"),
        ],
        vec![host("a"), host("b"), limited, balancer("10.0.0.0/8", "a"), balancer("10.0.0.0/8, 192.0.2.0/24", "b")],
    ];
    let parse = |text: &str| serde_yaml::from_str::<Value>(text).ok();
    let mut unknown = BTreeSet::new();
    for (index, answers) in questions.iter().enumerate() {
        let others = questions.iter().enumerate().filter(|(other, _)| *other != index).flat_map(|(_, answers)| answers);
        for both in sample(others.map(String::as_str).chain(["{}"])) {
            let states = answers.iter().map(String::as_str).chain(["{}"]);
            let states: Vec<_> = states.map(|answer| manifests([&parse(both), &parse(answer)])).collect();
            for plan in states.iter().flat_map(|old| states.iter().map(|new| between(old, new))) {
                let open = plan.consequences.into_iter().filter(|it| it.id.name() == "unknown-effect");
                unknown.extend(open.map(|it| format!("{}: {}", it.object.unwrap_or_default(), it.message)));
            }
        }
    }
    assert!(unknown.is_empty(), "{unknown:#?}");
}

/// Returns the manifests as an API server has them, if Secrets can't be read.
fn on_a_server(objects: &[Manifest]) -> Vec<Manifest> {
    let mut objects: Vec<_> = objects.iter().filter(|it| it.kind != "Secret").cloned().collect();
    for manifest in &mut objects {
        manifest.object["metadata"]["uid"] = "1".into();
        let rules = manifest.object.pointer_mut("/spec/ingress").and_then(Value::as_array_mut);
        rules.into_iter().flatten().for_each(|rule| rule["ports"][0]["protocol"] = "TCP".into());
    }
    objects
}

#[test]
fn users_that_cannot_be_read_are_harmless_only_while_they_stay() {
    let users = |password: &str, more: Value| {
        let user = json!({ "username": "app", "password": password, "permissions": ["all"] });
        let auth = json!({ "auth": { "users": [user], "probePassword": "p", "memberPassword": "m" } });
        manifests([&Some(auth), &Some(more)])
    };
    let old = on_a_server(&users("a", json!({})));
    assert_eq!(warnings([&between(&old, &users("a", json!({ "readers": { "replicas": 1 } })))]), "safe");
    let mut new = users("b", json!({}));
    assert_eq!(warnings([&between(&old, &new)]), "unknown-effect");
    new.retain(|manifest| manifest.kind != "Secret");
    assert_eq!(warnings([&between(&old, &new)]), "unknown-effect");
}

#[test]
fn a_finding_counts_only_if_it_is_new() {
    let selects_nothing = ("Service/a-client".to_owned(), "/spec/selector/tier".to_owned(), json!("db"));
    let [mut old, mut new] = ["a", "b"].map(|revision| manifests([&Some(json!({ "revision": revision })), &None]));
    edit(&mut new, &selects_nothing);
    for old in [&old, &on_a_server(&old), &Vec::new()] {
        let plan = between(old, &new);
        assert!(warnings([&plan]).starts_with("new-warning"), "{plan:#?}");
    }
    edit(&mut old, &selects_nothing);
    assert_eq!(warnings([&between(&old, &new), &between(&on_a_server(&old), &new)]), "safe");
}

/// Returns the default manifests with the scripts of a released chart.
fn with_scripts_of(commit: &str) -> Vec<Manifest> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("../crates/cli/released_charts/{commit}.tgz"));
    let chart = archive::unpack(&std::fs::read(path).unwrap()).unwrap();
    let mut objects = manifests([&None, &None]);
    let files = &mut objects.iter_mut().find(|it| it.name == "a-scripts").unwrap().object["data"];
    files.as_object_mut().unwrap().retain(|name, _| name == "cluster.env");
    chart.scripts().for_each(|(name, text)| files[name] = text.into());
    objects
}

#[test]
fn the_scripts_of_the_newest_release_are_known() {
    let (own, released) = (manifests([&None, &None]), with_scripts_of("dab6869"));
    assert_eq!(warnings([&between(&with_scripts_of("f7bfeea"), &released), &between(&released, &own)]), "safe");
    assert_eq!(warnings([&between(&released, &with_scripts_of("f7bfeea"))]), "older-scripts");
}

#[test]
fn the_scripts_of_one_version_are_known_and_a_mixture_is_not() {
    let own = manifests([&None, &None]);
    for (commit, other) in [
        ("1b64549", "c343ead"),
        ("06189c1", "c343ead"),
        ("c343ead", "06189c1"),
        ("2432175", "c343ead"),
        ("1810a04", "2432175"),
        ("f7bfeea", "1810a04"),
    ] {
        let other = with_scripts_of(other);
        let start = other.iter().find_map(|it| it.object["data"].get("start.sh")).unwrap();
        let mut released = with_scripts_of(commit);
        assert_eq!(warnings([&between(&released, &own)]), "safe", "{commit}");
        assert_eq!(warnings([&between(&own, &released)]), "older-scripts", "{commit}");
        let is_older = ["c343ead", "2432175", "1810a04", "f7bfeea"].contains(&commit);
        assert_eq!(
            warnings([&between(&released, &other)]),
            if is_older { "older-scripts" } else { "safe" },
            "{commit}"
        );
        // The first two versions had no hook yet.
        let mut without_hook = released.clone();
        edit(&mut without_hook, &("StatefulSet/a".to_owned(), "RQLITED/lifecycle".to_owned(), Value::Null));
        assert_eq!(warnings([&between(&without_hook, &own)]), "safe", "{commit}");
        edit(&mut released, &("ConfigMap/a-scripts".to_owned(), "/data/start.sh".to_owned(), start.clone()));
        assert_eq!(warnings([&between(&own, &released)]), "unknown-effect", "{commit}");
    }
}
