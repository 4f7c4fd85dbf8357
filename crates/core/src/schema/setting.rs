//! What the schema says about one setting.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::settings::has_public_form;

/// A setting, as the schema describes it.
#[derive(Debug, Clone, Copy)]
pub struct Setting<'a> {
    /// The whole schema, which references point into.
    root: &'a Value,
    /// The schema of the field. Its description takes precedence over that of the type.
    field: &'a Value,
    /// The schema of the field's type: references are resolved, and the alternative null is ignored.
    target: &'a Value,
    /// The default. `None` for entries of lists and maps, which are empty by default.
    default: Option<&'a Value>,
}

/// The effect of changing a setting in a running cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub enum Effect {
    /// No pod restarts.
    None,
    /// The pods restart one after the other.
    Roll,
    /// Kubernetes refuses the change.
    Immutable,
    /// Data may change or be lost.
    Data,
}

impl Effect {
    /// Describes the effect, as the end of a sentence that starts with "A change of it".
    pub fn in_words(self) -> &'static str {
        match self {
            Self::None => "restarts nothing",
            Self::Roll => "restarts the pods, one after the other",
            Self::Immutable => "Kubernetes refuses to change it in an existing StatefulSet: a plan shows the steps",
            Self::Data => "can change or delete data",
        }
    }
}

impl<'a> Setting<'a> {
    pub(super) fn new(root: &'a Value, field: &'a Value, default: Option<&'a Value>) -> Self {
        let mut target = field;
        loop {
            let alternative = ["anyOf", "allOf"].iter().find_map(|keyword| target.get(keyword)?.as_array());
            let inner = match (target.get("$ref").and_then(Value::as_str), alternative) {
                (Some(reference), _) => root.pointer(reference.trim_start_matches('#')),
                // Next to a type, allOf only contains another pattern.
                (None, Some(branches)) if target.get("type").is_none() => {
                    branches.iter().find(|branch| branch["type"] != "null")
                }
                (None, _) => None,
            };
            match inner {
                Some(inner) => target = inner,
                None => return Self { root, field, target, default },
            }
        }
    }

    /// Returns a part of the setting: a field, an entry of a list (by its index), or an entry of a map.
    pub fn child(&self, key: &str) -> Option<Self> {
        let property = || self.target.get("properties")?.get(key);
        let entry = || self.target.get("items").filter(|_| key.bytes().all(|byte| byte.is_ascii_digit()));
        let value = || self.target.get("patternProperties")?.as_object()?.values().next();
        let items = || Self::new(self.root, self.target.get("items")?, None).child(key).map(|setting| setting.field);
        property()
            .or_else(entry)
            .or_else(value)
            .or_else(items)
            .map(|field| Self::new(self.root, field, self.default.and_then(|default| default.get(key))))
    }

    /// Returns whether it is a mapping that accepts only the keys that it lists.
    pub fn is_closed(&self) -> bool {
        self.target.get("properties").is_some() && self.target.get("additionalProperties") == Some(&Value::Bool(false))
    }

    /// Returns whether this mapping must have a key.
    pub fn requires(&self, key: &str) -> bool {
        self.target["required"].as_array().is_some_and(|keys| keys.iter().any(|known| known == key))
    }

    fn get(&self, keyword: &str) -> Option<&'a Value> {
        self.field.get(keyword).or_else(|| self.target.get(keyword))
    }

    /// Returns what the setting does.
    pub fn description(&self) -> &'a str {
        self.get("description").and_then(Value::as_str).unwrap_or_default()
    }

    /// Returns the default.
    pub fn default(&self) -> &'a Value {
        // Neither null nor empty lists appear among the defaults, but the type tells which of them is meant.
        static NULL: Value = Value::Null;
        static EMPTY_LIST: Value = Value::Array(Vec::new());
        let is_list = self.target["type"] == "array" && !self.may_be_null();
        self.default.unwrap_or(if is_list { &EMPTY_LIST } else { &NULL })
    }

    fn fields(&self) -> Option<&'a Map<String, Value>> {
        self.target.get("properties").and_then(Value::as_object)
    }

    /// Collects the other names of all settings below this one, each with the setting's path.
    pub(super) fn collect_other_names(&self, path: &str, found: &mut Vec<(String, String)>) {
        for (key, _) in self.fields().into_iter().flatten() {
            let Some(child) = self.child(key) else { continue };
            let path = if path.is_empty() { key.clone() } else { format!("{path}.{key}") };
            found.extend(child.also().map(|name| (name.to_owned(), path.clone())));
            child.collect_other_names(&path, found);
        }
    }

    /// Adds all defaults to a value. Returns `None` if there is neither a value nor a default.
    pub(super) fn filled(&self, value: Option<&Value>) -> Option<Value> {
        let properties = self.fields();
        let Some(value) = value.or_else(|| self.get("default")) else {
            return properties.filter(|_| !self.may_be_null()).and_then(|_| self.filled(Some(&json!({}))));
        };
        match value {
            Value::Array(entries) => {
                let entry = |entry: &Value| {
                    self.child("0").map_or_else(|| Some(entry.clone()), |each| each.filled(Some(entry)))
                };
                Some(entries.iter().filter_map(entry).collect())
            }
            Value::Object(map) => {
                let named = properties.into_iter().flatten().map(|(name, _)| name);
                let keys =
                    named.chain(map.keys().filter(|key| properties.is_none_or(|named| !named.contains_key(*key))));
                let field = |key: &String| {
                    let filled = match self.child(key) {
                        Some(setting) => setting.filled(map.get(key)),
                        None => map.get(key).cloned(),
                    };
                    Some((key.clone(), filled?))
                };
                Some(Value::Object(keys.filter_map(field).collect()))
            }
            other => Some(other.clone()),
        }
    }

    /// Returns an example value.
    pub fn example(&self) -> Option<&'a Value> {
        self.get("examples")?.get(0)
    }

    /// Returns an annotation of `x-rqchart`, such as `unit` or `effect`.
    pub fn annotation(&self, key: &str) -> Option<&'a Value> {
        self.field.get("x-rqchart")?.get(key)
    }

    /// Returns other names of the setting: in other charts (`persistence`) or as an abbreviation (`PDB`).
    pub fn also(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.annotation("also").and_then(Value::as_array).into_iter().flatten().filter_map(Value::as_str)
    }

    /// Returns the effect of changing the setting. `None` if it has the effect of its parent.
    pub fn effect(&self) -> Option<Effect> {
        self.annotation("effect").and_then(|effect| Effect::deserialize(effect).ok())
    }

    /// Whether the value is a secret, which programs must never show.
    pub fn is_secret(&self) -> bool {
        self.get("writeOnly").is_some_and(|secret| *secret == json!(true))
    }

    /// Whether a text or a number is known to be no secret: it is a number, a choice, or text of a form such as a name.
    ///
    /// ```
    /// # use rqchart_core::internal::schema::Reference;
    /// let size = Reference::built_in().find("storage.size").unwrap();
    /// assert!(size.is_public(&"20Gi".into()) && !size.is_public(&"hunter2".into()));
    /// assert!(!Reference::built_in().find("initSql.text").unwrap().is_public(&"SELECT 1".into()));
    /// ```
    pub fn is_public(&self, value: &Value) -> bool {
        let text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
        value.is_number() && (self.accepts("integer") || self.accepts("number"))
            || self.options().any(|(word, _)| word == text)
            || self.target["x-form"].as_str().is_some_and(|form| has_public_form(form, &text))
    }

    /// Returns values to try, of every type that the setting accepts. Some may be invalid, and one may be the default.
    ///
    /// ```
    /// # use rqchart_core::internal::schema::Reference;
    /// # use serde_json::json;
    /// let reference = Reference::built_in();
    /// assert_eq!(reference.find("storage.ephemeral").unwrap().alternatives(), [json!(true), json!(false)]);
    /// ```
    pub fn alternatives(&self) -> Vec<Value> {
        let list = |value: &Value| value.as_array().cloned().unwrap_or_default();
        let schema = self.target;
        let mut found = [list(&schema["enum"]), list(&schema["examples"])].concat();
        let words = list(&schema["oneOf"]);
        found.extend(words.iter().map(|word| word["const"].clone()).filter(|value| !value.is_null()));
        let kinds = [list(&schema["type"]), vec![schema["type"].clone()]].concat();
        for kind in kinds.iter().filter_map(Value::as_str) {
            match kind {
                "boolean" => found.extend([json!(true), json!(false)]),
                "integer" | "number" => {
                    let min = schema["minimum"].as_i64().unwrap_or(0);
                    found.extend([min, min + 1, min + 4, min + 59].map(Value::from));
                }
                "string" => {
                    // The example may be the default, so add other texts.
                    let texts = found.iter().filter_map(Value::as_str);
                    let others: Vec<_> = texts.map(|text| [format!("{text}1"), format!("1{text}")]).collect();
                    found.extend(others.concat().into_iter().chain(["text".to_owned()]).map(Value::from));
                }
                "array" => {
                    let items = self.child("0").into_iter().flat_map(|item| item.alternatives());
                    found.extend(items.map(|item| json!([item])).chain([json!([])]));
                }
                "object" if schema["properties"].is_null() => found.push(json!({ "example.com/key": "value" })),
                _ => {}
            }
        }
        found
    }

    /// Returns the type of the setting in a few words, such as `a quantity, or null`.
    pub fn kind(&self) -> String {
        let form = self.target.get("x-form").and_then(Value::as_str);
        let kinds = match self.target.get("type") {
            Some(Value::String(kind)) => kind.clone(),
            Some(Value::Array(kinds)) => {
                let kinds: Vec<_> = kinds.iter().filter_map(Value::as_str).filter(|kind| *kind != "null").collect();
                kinds.join(" or ")
            }
            _ if self.options().next().is_some() => "one of the words below".to_owned(),
            _ => "anything".to_owned(),
        };
        let kind = form.map_or(kinds, str::to_owned);
        if self.may_be_null() { format!("{kind}, or null") } else { kind }
    }

    /// Whether the setting accepts values of a JSON type, such as `integer`.
    ///
    /// ```
    /// # use rqchart_core::internal::schema::Reference;
    /// let size = Reference::built_in().find("storage.size").unwrap();
    /// assert!(size.accepts("string") && size.accepts("number") && !size.accepts("array"));
    /// ```
    pub fn accepts(&self, json_type: &str) -> bool {
        let types = &self.target["type"];
        types == json_type || types.as_array().is_some_and(|types| types.iter().any(|known| known == json_type))
    }

    /// Whether the setting accepts null.
    pub fn may_be_null(&self) -> bool {
        let types = |schema: &Value| {
            schema["type"] == "null" || schema["type"].as_array().is_some_and(|t| t.contains(&"null".into()))
        };
        types(self.field) || self.field["anyOf"].as_array().is_some_and(|branches| branches.iter().any(types))
    }

    /// Returns the allowed range of a number, such as `1 to 999`.
    pub fn range(&self) -> Option<String> {
        let is_text = self.target.get("x-form").is_some();
        let (min, max) = (self.target.get("minimum")?, self.target.get("maximum")?);
        (!is_text).then(|| format!("{min} to {max}"))
    }

    /// Returns the allowed words, each with its meaning.
    pub fn options(&self) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a> {
        let text = |value: &'a Value, key: &str| value.get(key).and_then(Value::as_str);
        let branches = self.target.get("oneOf").and_then(Value::as_array).into_iter().flatten();
        let words = self.target.get("enum").and_then(Value::as_array).into_iter().flatten();
        branches
            .filter_map(move |branch| Some((text(branch, "const")?, text(branch, "description").unwrap_or_default())))
            .chain(words.filter_map(|word| Some((word.as_str()?, ""))))
    }

    /// Returns the settings inside this one, or inside each of its entries, with the first sentence about each.
    pub fn properties(&self) -> impl Iterator<Item = (&'a str, &'a str)> + use<'a> {
        let root = self.root;
        self.inner_fields()
            .map(move |(name, field)| (name.as_str(), first_sentence(Self::new(root, field, None).description())))
    }

    /// Returns the names of the settings inside this one, or inside each of its entries.
    pub fn names(&self) -> impl Iterator<Item = &'a str> + use<'a> {
        self.inner_fields().map(|(name, _)| name.as_str())
    }

    fn inner_fields(&self) -> impl Iterator<Item = (&'a String, &'a Value)> + use<'a> {
        let inner = match self.target.get("items") {
            Some(items) => Self::new(self.root, items, None).target,
            None => self.target,
        };
        inner.get("properties").and_then(Value::as_object).into_iter().flatten()
    }
}

pub(crate) fn first_sentence(text: &str) -> &str {
    text.split_inclusive(". ").next().unwrap_or(text).trim_end()
}
