//! Looks up settings in the schema by their path, for documentation and forms.

use std::borrow::Cow;
use std::sync::OnceLock;

use serde_json::{Map, Value};

use super::{Effect, Setting, document};
use crate::diagnostic::pointer_keys;

/// A schema of values, in which settings can be looked up.
#[derive(Debug, Clone)]
pub struct Reference {
    schema: Cow<'static, Value>,
    defaults: Value,
    /// Other names for settings, each with the setting's path.
    other_names: Vec<(String, String)>,
}

impl Reference {
    /// Returns the built-in schema.
    pub fn built_in() -> &'static Self {
        static BUILT_IN: OnceLock<Reference> = OnceLock::new();
        BUILT_IN.get_or_init(|| Self::from_schema(Cow::Borrowed(document())))
    }

    /// Creates a reference from another schema of values.
    pub fn new(schema: Value) -> Self {
        Self::from_schema(Cow::Owned(schema))
    }

    fn from_schema(schema: Cow<'static, Value>) -> Self {
        let root = Setting::new(&schema, &schema, None);
        let defaults = root.filled(Some(&Value::Object(Map::new()))).unwrap_or_default();
        let mut other_names = Vec::new();
        root.collect_other_names("", &mut other_names);
        Self { schema, defaults, other_names }
    }

    /// Returns the defaults of all settings.
    pub fn defaults(&self) -> &Value {
        &self.defaults
    }

    /// Adds the defaults of all missing settings to valid values.
    ///
    /// ```
    /// # use rqchart_core::internal::schema::Reference;
    /// # use serde_json::json;
    /// let filled = Reference::built_in().filled(&json!({ "storage": { "size": "20Gi" }, "livenessProbe": null }));
    /// assert_eq!((&filled["replicas"], &filled["storage"]["ephemeral"]), (&json!(3), &json!(false)));
    /// assert_eq!(filled["livenessProbe"], json!(null));
    /// ```
    pub fn filled(&self, values: &Value) -> Value {
        self.root().filled(Some(&super::typed::without_global(values))).unwrap_or_default()
    }

    /// Finds a setting by its path, such as `storage.size`, `tolerations[0].key` or `labels["example.com/team"]`. The empty path
    /// means the top level.
    ///
    /// # Errors
    ///
    /// If there is no such setting: the names that exist at the level where the path is wrong.
    ///
    /// # Example
    ///
    /// ```
    /// # use rqchart_core::internal::schema::Reference;
    /// let reference = Reference::built_in();
    /// assert_eq!(reference.find("resources.requests.cpu").unwrap().default(), "100m");
    /// assert_eq!(reference.find(r#"labels["example.com/team"]"#).unwrap().kind(), "a label value");
    /// assert!(reference.find("storage.sise").unwrap_err().contains(&"size".to_owned()));
    /// ```
    pub fn find(&self, path: &str) -> Result<Setting<'_>, Vec<String>> {
        let mut setting = self.root();
        for key in keys(path) {
            let names = || setting.names().map(str::to_owned).collect::<Vec<_>>();
            setting = setting.child(&key).ok_or_else(names)?;
        }
        Ok(setting)
    }

    /// Returns the top level, which contains all settings.
    pub fn root(&self) -> Setting<'_> {
        Setting::new(&self.schema, &self.schema, Some(&self.defaults))
    }

    /// Returns the paths of the settings that have this other name, or a name below it: the name in another chart or an
    /// abbreviation.
    ///
    /// ```
    /// # use rqchart_core::internal::schema::Reference;
    /// let reference = Reference::built_in();
    /// assert_eq!(reference.known_as("replicaCount"), ["replicas"]);
    /// assert_eq!(reference.known_as("hpa"), ["readers.autoscaling"]);
    /// ```
    pub fn known_as(&self, name: &str) -> Vec<String> {
        let matches = |other: &str| {
            other.get(..name.len()).is_some_and(|start| start.eq_ignore_ascii_case(name))
                && matches!(other.as_bytes().get(name.len()), None | Some(b'.'))
        };
        let mut paths: Vec<_> =
            self.other_names.iter().filter(|(other, _)| matches(other)).map(|(_, path)| path.clone()).collect();
        paths.dedup();
        paths
    }

    /// Returns the effect of changing the setting at a JSON pointer. Fields without an effect have that of their parent.
    ///
    /// ```
    /// # use rqchart_core::internal::schema::{Effect, Reference};
    /// let reference = Reference::built_in();
    /// assert_eq!(reference.effect("/replicas"), Effect::None);
    /// assert_eq!(reference.effect("/storage/size"), Effect::Immutable);
    /// assert_eq!(reference.effect("/tolerations/0/key"), Effect::Roll);
    /// ```
    pub fn effect(&self, pointer: &str) -> Effect {
        let (mut setting, mut effect) = (self.root(), None);
        for key in pointer_keys(pointer) {
            let Some(child) = setting.child(&key) else { break };
            setting = child;
            effect = setting.effect().or(effect);
        }
        effect.unwrap_or(Effect::None)
    }
}

/// Splits a path, as [`dotted`](crate::diagnostic::dotted) writes it, into its keys.
fn keys(path: &str) -> Vec<String> {
    let (mut keys, mut rest) = (Vec::new(), path);
    while let Some(c) = rest.chars().next() {
        if c == '"' {
            // The key ends at the next quote that isn't escaped.
            let mut escaped = false;
            let end = rest[1..].find(|c| {
                let is_end = c == '"' && !escaped;
                escaped = c == '\\' && !escaped;
                is_end
            });
            let (quoted, after) = end.map_or((rest, ""), |end| rest.split_at(end + 2));
            keys.push(serde_json::from_str(quoted).unwrap_or_else(|_| quoted.to_owned()));
            rest = after;
        } else if matches!(c, '.' | '[' | ']') {
            rest = &rest[1..];
        } else {
            let (key, after) = rest.split_at(rest.find(['.', '[', ']']).unwrap_or(rest.len()));
            keys.push(key.to_owned());
            rest = after;
        }
    }
    keys
}
