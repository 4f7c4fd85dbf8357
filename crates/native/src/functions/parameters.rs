//! Settings as parameters of an Argo CD plugin. Argo CD only knows text, so each value gets the type of its setting.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::schema::{Reference, Setting};
use serde::Deserialize;
use serde_json::{Map, Value, json};

use crate::objects::as_text;
use crate::values::set_value;

/// A parameter of an Application, as `ARGOCD_APP_PARAMETERS` lists it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Deserialize)]
pub struct Parameter {
    /// The path of a setting: `storage.size`.
    pub name: String,
    /// The value, if it is a single one.
    pub string: Option<String>,
    /// The values of a list.
    pub array: Option<Vec<String>>,
    /// The values of a mapping. Its keys can be paths below `name`.
    pub map: Option<serde_json::Map<String, Value>>,
}

/// Returns the announcement of the most important settings, for the page of an Application.
///
/// `values` are those of the Application's cluster, which are announced as defaults. Secrets are never announced.
pub fn announce(values: &Value) -> Value {
    let reference = Reference::built_in();
    let values = reference.filled(values);
    let mut announced = Vec::new();
    for Leaf { path, setting } in leaves(reference) {
        let is_list_of_mappings = setting.accepts("array") && setting.properties().next().is_some();
        if setting.annotation("level") != Some(&json!("essential")) || setting.is_secret() || is_list_of_mappings {
            continue;
        }
        let value = values.pointer(&pointer(&path)).unwrap_or(&Value::Null);
        let mut parameter = json!({ "name": path, "tooltip": setting.description() });
        match value {
            Value::Array(items) => {
                parameter["collectionType"] = json!("array");
                parameter["array"] = items.iter().map(text).collect();
            }
            Value::Object(map) => {
                parameter["collectionType"] = json!("map");
                parameter["map"] = map.iter().map(|(key, value)| (key.clone(), Value::from(text(value)))).collect();
            }
            value => parameter["string"] = text(value).into(),
        }
        announced.push(parameter);
    }
    announced.into()
}

/// Returns values as Argo CD writes them.
fn text(value: &Value) -> String {
    if value.is_null() { String::new() } else { as_text(value) }
}

/// Converts parameters to values, as JSON. Later parameters win. Unknown settings stay, so that validation reports them.
pub fn values(parameters: &[Parameter]) -> Value {
    let mut values = Value::Object(Map::new());
    for Parameter { name, string, array, map } in parameters {
        if let Some(text) = string {
            set(&mut values, name, text);
        }
        if let Some(items) = array {
            set_value(&mut values, &pointer(name), &json!([]));
            items.iter().enumerate().for_each(|(index, item)| set(&mut values, &format!("{name}.{index}"), item));
        }
        for (key, value) in map.iter().flatten() {
            // The keys of labels and annotations may contain dots.
            let is_free = Reference::built_in().find(name).is_ok_and(|setting| setting.properties().next().is_none());
            if is_free {
                let path = rqchart_core::internal::diagnostic::pointer(&pointer(name), key);
                set_value(&mut values, &path, &text(value).into());
            } else {
                set(&mut values, &format!("{name}.{key}"), &text(value));
            }
        }
    }
    values
}

fn set(values: &mut Value, path: &str, text: &str) {
    if let Some(value) = typed(path, text) {
        set_value(values, &pointer(path), &value);
    }
}

/// Returns text as a value of the type that a setting has. `None` for empty text where only other types are possible.
fn typed(path: &str, text: &str) -> Option<Value> {
    let setting = Reference::built_in().find(path).ok();
    let accepts = |kind: &str| setting.is_some_and(|setting| setting.accepts(kind));
    let is_word = setting.is_none_or(|setting| setting.options().next().is_some());
    let parsed = serde_json::from_str::<Value>(text).ok();
    match parsed {
        // Text such as `10` can be a version, but also a size or a port.
        Some(value) if accepts("string") || is_word => {
            Some(if value.is_number() && (accepts("number") || accepts("integer")) { value } else { text.into() })
        }
        Some(value) => Some(value),
        None if text.is_empty() && !accepts("string") => None,
        None => Some(text.into()),
    }
}

/// Returns the parameters that variables of an Application's `plugin.env` set, such as `STORAGE_SIZE` for `storage.size`, and
/// a warning for each variable that names no setting.
pub fn from_environment(variables: impl IntoIterator<Item = (String, String)>) -> (Vec<Parameter>, Vec<Finding>) {
    let (mut parameters, mut findings) = (Vec::new(), Vec::new());
    let leaves = leaves(Reference::built_in());
    for (variable, text) in variables {
        let names_setting = |leaf: &&Leaf<'_>| leaf.path.replace('.', "_").eq_ignore_ascii_case(&variable);
        if let Some(Leaf { path, .. }) = leaves.iter().find(names_setting) {
            parameters.push(Parameter { name: path.clone(), string: Some(text), ..Parameter::default() });
        } else {
            let message = format!("the variable {variable:?} of the Application names no setting");
            let finding = Finding::warning(Code::UnusedValue, "", message);
            findings.push(finding.with_hint("for storage.size, write STORAGE_SIZE"));
        }
    }
    (parameters, findings)
}

/// A setting without settings in it.
struct Leaf<'r> {
    path: String,
    setting: Setting<'r>,
}

fn leaves(reference: &Reference) -> Vec<Leaf<'_>> {
    fn collect<'r>(path: &str, setting: Setting<'r>, found: &mut Vec<Leaf<'r>>) {
        let mut names = setting.properties().map(|(name, _)| name).peekable();
        if names.peek().is_none() || setting.accepts("array") {
            found.push(Leaf { path: path.to_owned(), setting });
            return;
        }
        for name in names {
            let path = if path.is_empty() { name.to_owned() } else { format!("{path}.{name}") };
            if let Some(child) = setting.child(name) {
                collect(&path, child, found);
            }
        }
    }
    let mut found = Vec::new();
    collect("", reference.root(), &mut found);
    found
}

/// Converts a path such as `storage.size` to a JSON pointer.
fn pointer(path: &str) -> String {
    path.split('.').fold(String::new(), |parent, key| rqchart_core::internal::diagnostic::pointer(&parent, key))
}
