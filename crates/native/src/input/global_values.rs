//! Finds the keys below `global` that other charts follow. This chart ignores them.

use rqchart_core::internal::diagnostic::{Code, Finding, dotted};
use rqchart_core::internal::rules::elsewhere::GLOBAL_VALUES;
use rqchart_core::internal::schema::Reference;
use serde_json::Value;

/// Returns a warning for each, until the settings that replace it are set. A file can be shared with such charts.
pub(crate) fn check(values: &Value) -> Vec<Finding> {
    let Some(global) = values.get("global").and_then(Value::as_object) else { return Vec::new() };
    let image = global.get("image").and_then(Value::as_object).into_iter().flatten();
    let keys = global.keys().cloned().chain(image.map(|(key, _)| format!("image/{key}")));
    let defaults = Reference::built_in().defaults();
    let finding = |key: String| {
        let path = format!("/global/{key}");
        let value = values.pointer(&path).filter(|value| is_set(value))?;
        let mut settings = settings_for(&key, values);
        settings.retain(|setting| {
            let (own, default) = (values.pointer(setting), defaults.pointer(setting));
            own.or(default) != Some(value) && own.is_none_or(|own| Some(own) == default)
        });
        let names: Vec<_> = settings.iter().map(|setting| dotted(setting)).collect();
        let mut hint = format!("set {}", names.join(", "));
        if key.ends_with("egistry") {
            let lists = ["/extraContainers", "/extraInitContainers", "/rqlite/extensions"].into_iter();
            let has_image = |list: &Vec<Value>| list.iter().any(|entry| entry.get("image").is_some());
            let lists = lists.filter(|list| values.pointer(list).and_then(Value::as_array).is_some_and(has_image));
            hint.extend(lists.map(|list| format!(", and the images in {}", dotted(list))));
        }
        let warning = Finding::warning(Code::UnusedValue, path, "this chart ignores global values");
        (!names.is_empty()).then(|| warning.with_hint(hint).with_rule(&GLOBAL_VALUES))
    };
    keys.filter_map(finding).collect()
}

/// Returns the JSON pointers of the settings for a key, in all parts that the release has.
fn settings_for(key: &str, values: &Value) -> Vec<String> {
    let has = |path: &str| values.pointer(path).is_some_and(is_set);
    let stores = ["/backup/scheduled/s3", "/backup/scheduled/remote"].into_iter().filter(|store| has(store));
    let images = |field: &str| {
        let exporter = has("/metrics/exporter/enabled").then_some("/metrics/exporter");
        [""].into_iter().chain(exporter).chain(stores.clone()).map(|group| format!("{group}/image/{field}")).collect()
    };
    match key {
        "imageRegistry" | "registry" | "image/registry" => images("registry"),
        "imagePullPolicy" | "image/pullPolicy" => images("pullPolicy"),
        "imagePullSecrets" | "image/pullSecrets" => vec!["/image/pullSecrets".to_owned()],
        "storageClass" | "defaultStorageClass" | "storageClassName" => {
            let is_elsewhere = stores.clone().count() > 0 || has("/backup/scheduled/volume/existingClaim");
            let backups = (has("/backup/scheduled/schedule") && !is_elsewhere).then_some("/backup/scheduled/volume");
            let database = (!has("/storage/ephemeral")).then_some("/storage");
            database.into_iter().chain(backups).map(|group| format!("{group}/storageClassName")).collect()
        }
        "commonLabels" => vec!["/labels".to_owned()],
        "commonAnnotations" => vec!["/annotations".to_owned()],
        "clusterDomain" | "nodeSelector" | "tolerations" | "affinity" | "priorityClassName" | "labels"
        | "annotations" | "podLabels" | "podAnnotations" => vec![format!("/{key}")],
        _ => Vec::new(),
    }
}

fn is_set(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(false) => false,
        Value::String(text) => !text.is_empty(),
        Value::Array(list) => !list.is_empty(),
        Value::Object(map) => !map.is_empty(),
        Value::Bool(true) | Value::Number(_) => true,
    }
}
