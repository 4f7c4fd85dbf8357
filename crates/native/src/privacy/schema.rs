//! What the built-in schema or that of a chart says about the privacy of a value.

use rqchart_core::internal::schema::Setting;
use serde_json::Value;

use crate::values::secrets::has_login;

/// The schema of one value.
#[derive(Debug, Clone)]
pub(super) enum Schema<'a> {
    BuiltIn(Setting<'a>),
    /// A chart's own value, with all schemas that may apply to it. It can have none.
    Own(Vec<&'a Value>),
    /// An unknown key, or a part of a Kubernetes object.
    Unknown,
}

impl<'a> Schema<'a> {
    pub(super) fn own(schema: &'a Value) -> Self {
        Self::from_parts([schema])
    }

    fn from_parts(parts: impl IntoIterator<Item = &'a Value>) -> Self {
        let (mut open, mut all): (Vec<_>, _) = (parts.into_iter().collect(), Vec::new());
        while let Some(schema) = open.pop() {
            open.extend(["allOf", "anyOf", "oneOf"].iter().filter_map(|keyword| schema[keyword].as_array()).flatten());
            all.extend(schema.is_object().then_some(schema));
        }
        Self::Own(all)
    }

    /// Returns the schema of a key in this mapping.
    pub(super) fn child(&self, key: &str) -> Self {
        self.below(key, |schema| {
            if let Some(field) = schema["properties"].get(key) {
                return vec![field];
            }
            // The key may not match a pattern, so only the marks of secrets count.
            let patterns = schema["patternProperties"].as_object().into_iter().flat_map(|all| all.values());
            patterns.filter(|it| is_marked(it)).chain([&schema["additionalProperties"]]).collect()
        })
    }

    /// Returns the schema of the entries of this list.
    pub(super) fn item(&self) -> Self {
        self.below("0", |schema| vec![&schema["items"]])
    }

    fn below(&self, key: &str, parts: impl Fn(&'a Value) -> Vec<&'a Value>) -> Self {
        match self {
            Self::BuiltIn(setting) => setting.child(key).map_or(Self::Unknown, Self::BuiltIn),
            // The mark of a mapping or a list covers its content. So does `"writeOnly": false` for a list of texts.
            Self::Own(_) if self.is_marked() => self.clone(),
            Self::Own(all) => {
                let is_public_list =
                    |schema: &&&Value| key == "0" && is_unmarked(schema) && schema["items"]["properties"].is_null();
                Self::from_parts(all.iter().flat_map(|it| parts(it)).chain(all.iter().filter(is_public_list).copied()))
            }
            Self::Unknown => Self::Unknown,
        }
    }

    fn own_parts(&self) -> impl Iterator<Item = &'a Value> {
        if let Self::Own(all) = self { &all[..] } else { &[] }.iter().copied()
    }

    /// Whether it names a key among its fields.
    pub(super) fn has_field(&self, key: &str) -> bool {
        match self {
            Self::BuiltIn(setting) => setting.names().any(|name| name == key),
            _ => self.own_parts().any(|schema| schema["properties"].get(key).is_some()),
        }
    }

    /// Whether the chart's author says that the value is a secret.
    pub(super) fn is_marked(&self) -> bool {
        self.own_parts().any(is_marked)
    }

    /// Whether the schema says that a text or a number is no secret.
    pub(super) fn is_public(&self, value: &Value) -> bool {
        if let Self::BuiltIn(setting) = self {
            return setting.is_public(value) && !value.as_str().is_some_and(has_login);
        }
        let is_option = |schema: &Value| {
            schema["const"] == *value || schema["enum"].as_array().is_some_and(|all| all.contains(value))
        };
        !self.is_marked() && self.own_parts().any(|schema| is_unmarked(schema) || is_option(schema))
    }

    /// Returns the default in a chart's schema, or null.
    pub(super) fn default(&self) -> &'a Value {
        self.own_parts().find_map(|schema| schema.get("default")).unwrap_or(&Value::Null)
    }

    pub(super) fn is_built_in_default(&self, value: &Value) -> bool {
        matches!(self, Self::BuiltIn(setting) if setting.default() == value)
    }
}

fn is_marked(schema: &Value) -> bool {
    schema["writeOnly"] == true || schema["format"] == "password"
}

fn is_unmarked(schema: &Value) -> bool {
    schema["writeOnly"] == false
}
