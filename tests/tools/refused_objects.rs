//! Changes one field of a valid object at a time, and compares `lint` with a real API server.
//!
//! `RQCHART_CHANGES` sets the number of changes. The seed is fixed.

use std::env;
use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use rqchart_core::internal::diagnostic::pointer;
use rqchart_core::internal::schema::lint_object;
use rqchart_tests::api_server::ApiServer;
use rqchart_tests::skip::or_skip;
use rqchart_tests::threads::in_parallel;
use serde_json::{Value, json};

/// Returns the JSON pointers of all fields and entries below a value.
fn places(value: &Value, path: &str) -> Vec<String> {
    let fields = value.as_object().into_iter().flatten().map(|(key, value)| (pointer(path, key), value));
    let entries = value.as_array().into_iter().flatten().enumerate().map(|(at, it)| (format!("{path}/{at}"), it));
    fields.chain(entries).flat_map(|(path, value)| [places(value, &path), vec![path]].concat()).collect()
}

/// Returns the object with each mistake that people make in one place, and a description.
fn changes(object: &Value, path: &str) -> Vec<(String, Value)> {
    let (old, (parent, key)) = (object.pointer(path).unwrap(), path.rsplit_once('/').unwrap());
    let key = key.replace("~1", "/");
    let values = match old {
        Value::String(text) => {
            json!([1, true, "", "Bad_Name", "two words", text.to_uppercase(), text.to_lowercase(), [text]])
        }
        Value::Number(number) => json!([number.to_string(), -1, 0, 1.5, 70000]),
        Value::Bool(value) => json!([value.to_string(), !value]),
        Value::Array(list) => json!([[], list[0]]),
        _ => json!([{}, [old], "text"]),
    };
    let changed = |description: String, change: &dyn Fn(&mut Value)| {
        let mut object = object.clone();
        change(&mut object);
        (format!("{} {path}: {description}", object["kind"]), object)
    };
    let values = values.as_array().unwrap().iter().chain([&Value::Null]);
    let mut all: Vec<_> =
        values.map(|new| changed(new.to_string(), &|it| *it.pointer_mut(path).unwrap() = new.clone())).collect();
    for new_key in [None, Some(format!("{key}s")), Some(key.replacen(|_| true, "_ ", 1))] {
        let rename = |object: &mut Value| {
            let map = object.pointer_mut(parent).unwrap().as_object_mut().unwrap();
            let value = map.shift_remove(&key);
            map.extend(new_key.clone().zip(value));
        };
        all.extend(
            object.pointer(parent).unwrap().is_object().then(|| changed(format!("renamed to {new_key:?}"), &rename)),
        );
    }
    all
}

fn create(server: &ApiServer, object: &Value) -> Result<String, String> {
    let [version, kind] = ["apiVersion", "kind"].map(|key| object[key].as_str().unwrap());
    let resource = format!("{}s", kind.to_lowercase()).replace("sss", "sses").replace("ys", "ies");
    let api = if version == "v1" { "api" } else { "apis" };
    let url = format!("/{api}/{version}/namespaces/default/{resource}?dryRun=All&fieldValidation=Strict");
    server.kubectl(&format!("create --raw={url} -f -"), &object.to_string())
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the environment sets the size of the test")]
fn lint_warns_only_of_objects_that_a_server_refuses() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let objects: Vec<Value> = serde_yaml::from_str(include_str!("valid_objects.yaml")).unwrap();
    let lint = |object: &Value| lint_object(object["kind"].as_str().unwrap(), object);
    let mut all = Vec::new();
    for object in &objects {
        assert_eq!((create(&server, object).err(), lint(object)), (None, Vec::new()), "{object}");
        // Other checks read these.
        let is_identity = |path: &String| ["/apiVersion", "/kind", "/metadata"].contains(&&**path);
        all.extend(places(object, "").iter().filter(|it| !is_identity(it)).flat_map(|path| changes(object, path)));
    }
    all.retain(|(_, object)| object["metadata"]["name"].as_str().is_some_and(|name| !name.is_empty()));
    all.sort_by_cached_key(|(description, _)| {
        let mut hasher = DefaultHasher::new();
        description.hash(&mut hasher);
        hasher.finish()
    });
    all.truncate(env::var("RQCHART_CHANGES").map_or(300, |count| count.parse().unwrap()));
    let results = in_parallel(&all, |(description, object)| (description, create(&server, object).err(), lint(object)));

    let wrong = results.iter().filter(|(_, refusal, warnings)| refusal.is_none() && !warnings.is_empty());
    let wrong: Vec<_> =
        wrong.map(|(description, _, warnings)| format!("{description}: {}", warnings[0].message)).collect();
    let refused: Vec<_> = results.iter().filter(|(_, refusal, _)| refusal.is_some()).collect();
    let missed: Vec<_> = refused.iter().filter(|(.., warnings)| warnings.is_empty()).map(|it| it.0).collect();
    println!(
        "{} changes, {} refused, and lint has missed these {}: {missed:#?}",
        all.len(),
        refused.len(),
        missed.len()
    );
    assert!(wrong.is_empty(), "lint warns of valid objects: {wrong:#?}");
    assert!(missed.len() * 100 < refused.len() * 15, "lint finds less than 85% of the refusals");
}
