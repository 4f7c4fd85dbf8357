//! Decides which values may leave the page: in a link, or into the browser's storage.
//!
//! Each value is one of these:
//!
//! - *Public*: the schema says that it is no secret, such as a number, a choice, a name or a host.
//! - *A secret*: the schema, its name or its content says so.
//! - *Free text*: all other values, also those of unknown keys. Free text can be a password under any name.
//!
//! The same rules hold for the built-in settings and for a chart's own values.

mod comments;
mod conceal;
mod names;
mod schema;

use std::collections::BTreeSet;

use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::pointer;
use rqchart_core::internal::schema::Reference;
use serde_json::Value;

use crate::Chart;
use crate::values::secrets;
use names::Meaning;
use schema::Schema;

pub use conceal::{Concealed, conceal};

/// A value that isn't public.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Private {
    /// JSON pointer to the value.
    pub(crate) path: String,
    /// Otherwise it is free text. A free list or mapping can contain secrets, which follow it.
    pub(crate) is_secret: bool,
    /// Whether the chart has the same value there.
    pub(crate) is_default: bool,
    /// Whether the chart's values have this key.
    pub(crate) has_default: bool,
}

/// Returns the secrets and the free texts in values, in their order. The values needn't be valid.
///
/// A list with free text counts as one text, because lists aren't merged.
pub(crate) fn find(values: &Value, chart: Option<&Chart>) -> Vec<Private> {
    let own_schema = chart.and_then(|chart| chart.own_schema().ok()).unwrap_or_default();
    let defaults = chart.map_or_default(Chart::own_defaults);
    let recognized = secrets::find(values, Reference::built_in()).into_iter().collect();
    let private_keys = comments::private_key_names(chart.and_then(Chart::own_values).unwrap_or_default());
    let mut finder = Finder { recognized, private_keys, found: Vec::new() };
    let root = Place {
        value: values,
        schema: Schema::BuiltIn(Reference::built_in().root()),
        default: &defaults,
        path: String::new(),
        names: [""; 3],
        is_in_secret: false,
    };
    for (key, value) in values.as_object().into_iter().flatten() {
        let mut place = root.child(key, value);
        if key == CUSTOM && chart.is_some() {
            place.schema = Schema::own(&own_schema);
        }
        finder.visit(&place);
    }
    finder.found
}

/// Returns the JSON pointers of the secrets in values.
pub fn secret_paths(values: &Value) -> Vec<String> {
    find(values, None).into_iter().filter(|it| it.is_secret).map(|it| it.path).collect()
}

/// Removes the values at some JSON pointers below `path`. In a list, later entries move up.
///
/// A key in `gaps` becomes null if a later key stays. That keeps its place for a template that writes the keys in their order.
pub(crate) fn remove(value: &mut Value, path: &str, removed: &BTreeSet<&str>, gaps: &BTreeSet<&str>) {
    match value {
        Value::Object(map) => {
            let last = map.keys().rposition(|key| !removed.contains(&*pointer(path, key)));
            let mut positions = 0..;
            map.retain(|key, child| {
                let (path, is_before_last) = (pointer(path, key), positions.next() < last);
                if !removed.contains(&*path) {
                    remove(child, &path, removed, gaps);
                    return true;
                }
                *child = Value::Null;
                is_before_last && gaps.contains(&*path)
            });
        }
        Value::Array(items) => {
            let mut positions = 0_usize..;
            items.retain_mut(|item| {
                let path = format!("{path}/{}", positions.next().unwrap_or_default());
                remove(item, &path, removed, gaps);
                !removed.contains(&*path)
            });
        }
        _ => {}
    }
}

/// A value, and what the chart and the keys above it say about it.
struct Place<'a> {
    value: &'a Value,
    schema: Schema<'a>,
    default: &'a Value,
    path: String,
    /// The last keys that lead to it. The value of a variable has that variable's name as its key.
    names: [&'a str; 3],
    /// Whether it is part of a list or a mapping with the name of a secret, such as `tokens`.
    is_in_secret: bool,
}

impl<'a> Place<'a> {
    fn child(&self, key: &'a str, value: &'a Value) -> Self {
        let variable = ["name", "key"].iter().find_map(|name| self.value[name].as_str()).filter(|_| key == "value");
        let (schema, default) = (self.schema.child(key), &self.default[key]);
        // In a group such as `token: { lifetime: 1h }`, the chart names the keys.
        let is_entry = default.is_null() && !self.schema.has_field(key);
        Self {
            value,
            schema,
            default,
            path: pointer(&self.path, key),
            names: [self.names[1], self.names[2], variable.unwrap_or(key)],
            is_in_secret: is_entry && self.has_secret_name() && !names::is_reference_mapping(self.value),
        }
    }

    fn item(&self, index: usize, value: &'a Value) -> Self {
        Self {
            value,
            schema: self.schema.item(),
            default: &self.default[index],
            path: format!("{}/{index}", self.path),
            names: self.names,
            is_in_secret: self.is_in_secret,
        }
    }

    fn meaning(&self) -> Meaning {
        if self.is_in_secret { Meaning::Secret } else { names::meaning(&self.names) }
    }

    fn has_secret_name(&self) -> bool {
        self.meaning() == Meaning::Secret
    }

    fn private(&self, is_secret: bool) -> Private {
        let has_default = !self.default.is_null();
        let is_default = self.value == if has_default { self.default } else { self.schema.default() };
        Private { path: self.path.clone(), is_secret, is_default, has_default }
    }
}

struct Finder<'a> {
    /// The secrets that reports hide, too.
    recognized: BTreeSet<String>,
    /// The last keys of the values in which the chart expects a private key.
    private_keys: BTreeSet<[&'a str; 2]>,
    found: Vec<Private>,
}

impl Finder<'_> {
    fn visit(&mut self, place: &Place<'_>) {
        if self.is_secret(place) {
            return self.found.push(place.private(true));
        }
        let start = self.found.len();
        let is_free = match place.value {
            _ if place.schema.is_built_in_default(place.value) => false,
            Value::Object(map) => {
                map.iter().for_each(|(key, value)| self.visit(&place.child(key, value)));
                false
            }
            Value::Array(items) => {
                items.iter().enumerate().for_each(|(index, value)| self.visit(&place.item(index, value)));
                self.found[start..].iter().any(|it| !it.is_secret)
            }
            value => !is_blank(value) && !is_public(place),
        };
        if is_free || matches!(place.schema, Schema::Unknown) {
            let secrets: Vec<_> = self.found.drain(start..).filter(|it| it.is_secret).collect();
            self.found.push(place.private(false));
            self.found.extend(secrets);
        }
    }

    fn is_secret(&self, place: &Place<'_>) -> bool {
        let Place { value, schema, .. } = place;
        if is_blank(value) {
            return false;
        }
        let text = value.as_str();
        // The author of a chart knows better than a name. And `existingSecret` has the name of a Secret.
        let is_cleared = matches!(schema, Schema::Own(_))
            && (schema.is_public(value) || place.meaning() == Meaning::Reference)
            && text.is_some_and(|text| !secrets::contains_secret(text));
        if self.recognized.contains(&place.path) && !is_cleared
            || text.is_some_and(|text| has_secret_file(text, &place.path))
        {
            return true;
        }
        if value.is_object() || value.is_array() {
            return false;
        }
        schema.is_marked()
            || !schema.is_public(value)
                && (place.has_secret_name() || self.private_keys.iter().any(|keys| keys[..] == place.names[1..]))
    }
}

/// Whether a text is a private key, or a configuration file with a line such as `password: x`.
fn has_secret_file(text: &str, path: &str) -> bool {
    let is_file = text.contains('\n') && path != "/initSql/text";
    names::has_private_key(text) || is_file && text.lines().any(comments::has_secret_entry)
}

/// Whether a value says too little to be a secret.
fn is_blank(value: &Value) -> bool {
    match value {
        Value::Null | Value::Bool(_) => true,
        Value::Number(_) => false,
        Value::String(text) => text.is_empty(),
        Value::Array(items) => items.is_empty(),
        Value::Object(map) => map.is_empty(),
    }
}

/// Whether a text or a number is known to be no secret.
fn is_public(place: &Place<'_>) -> bool {
    let is_own_number = matches!(place.schema, Schema::Own(_)) && place.value.is_number();
    place.schema.is_public(place.value) || is_own_number && place.meaning() != Meaning::PossibleSecret
}

#[cfg(test)]
mod tests;
