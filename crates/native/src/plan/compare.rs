//! Compares objects field by field.

mod display;

use rqchart_core::plan::{Fate, FieldChange, ObjectChange};
use rqchart_core::release::KubeVersion;
use rqchart_core::settings::Quantity;
use serde::Deserialize;
use serde_json::{Map, Value};

use super::immutable;
use crate::Manifest;
use crate::objects::by_identity;
use crate::values::secrets;
use display::{abridged, changed_lines, changed_part, field_path, full_text};

/// Fields that can identify the entries of a list. The first is used that all entries have, each with another value.
const ENTRY_KEYS: &[&str] =
    &["/mountPath", "/name", "/metadata/name", "/containerPort", "/port", "/topologyKey", "/ip", "/host"];

/// Fields that an API server leaves out if they are false or an empty text.
const OMITTED_IF_EMPTY: &[&str] = &[
    "env.value",
    "volumeMounts.subPath",
    "volumeMounts.readOnly",
    "spec.hostNetwork",
    "spec.hostPID",
    "spec.hostIPC",
    "containers.stdin",
    "containers.stdinOnce",
    "containers.tty",
];

/// An object that differs: the new manifest, or the old one of an object that is removed.
pub(super) struct Changed<'a> {
    pub(super) manifest: &'a Manifest,
    pub(super) change: ObjectChange,
}

/// Returns the objects that differ, in the order of the new ones. Removed objects come last.
pub(super) fn changed_objects<'a>(old: &'a [Manifest], new: &'a [Manifest], version: KubeVersion) -> Vec<Changed<'a>> {
    let (existing, kept) = (by_identity(old), by_identity(new));
    let changed = |manifest: &'a Manifest, fate| {
        let change = ObjectChange::new(&manifest.kind, manifest.namespace.as_deref(), &manifest.name, fate);
        Changed { manifest, change }
    };
    let mut changes: Vec<_> = new
        .iter()
        .filter_map(|manifest| {
            let Some(old) = existing.get(&manifest.identity(None)) else {
                return Some(changed(manifest, Fate::Added));
            };
            let fields = changed_fields(old, manifest, version);
            let fate = if fields.iter().any(|field| field.refused) { Fate::Replaced } else { Fate::Changed };
            (!fields.is_empty()).then(|| {
                let mut changed = changed(manifest, fate);
                changed.change.fields = fields;
                changed
            })
        })
        .collect();
    let removed = old.iter().filter(|manifest| !kept.contains_key(&manifest.identity(None)));
    changes.extend(removed.map(|manifest| changed(manifest, Fate::Removed)));
    changes
}

fn changed_fields(old: &Manifest, new: &Manifest, version: KubeVersion) -> Vec<FieldChange> {
    let mut comparison = Comparison { old, new, version, changes: Vec::new() };
    comparison.compare(&mut Vec::new(), Some(&old.object), Some(&new.object));
    comparison.changes
}

struct Comparison<'a> {
    old: &'a Manifest,
    new: &'a Manifest,
    /// The cluster's version of Kubernetes.
    version: KubeVersion,
    changes: Vec<FieldChange>,
}

/// The path of a field: keys, and entries of lists in brackets, such as `["spec", "containers", "[rqlite]"]`.
type Path = Vec<String>;

impl Comparison<'_> {
    fn compare(&mut self, path: &mut Path, old: Option<&Value>, new: Option<&Value>) {
        // Before the test for empty values: a mapping may differ from an empty one by empty fields only.
        if let (Some(Value::Object(old)), Some(Value::Object(new))) = (old, new) {
            self.compare_maps(path, old, new);
            return;
        }
        let is_set = |value: &&Value| !is_empty(path, value);
        match (old.filter(is_set), new.filter(is_set)) {
            (None, None) => {}
            // A mapping near the root that is added or removed is listed field by field, because Kubernetes may refuse some.
            (Some(Value::Object(old)), None) if path.len() < 3 => self.compare_maps(path, old, &Map::new()),
            (None, Some(Value::Object(new))) if path.len() < 3 => self.compare_maps(path, &Map::new(), new),
            (Some(Value::Array(old)), Some(Value::Array(new))) => self.compare_lists(path, old, new),
            (Some(old), Some(new)) if is_equal(path, old, new) => {}
            (old, new) => self.add_change(path, old, new),
        }
    }

    fn compare_maps(&mut self, path: &mut Path, old: &Map<String, Value>, new: &Map<String, Value>) {
        for key in old.keys().chain(new.keys().filter(|key| !old.contains_key(*key))) {
            path.push(key.clone());
            self.compare(path, old.get(key), new.get(key));
            path.pop();
        }
    }

    fn compare_lists(&mut self, path: &mut Path, old: &[Value], new: &[Value]) {
        if old.iter().chain(new).all(|value| !value.is_object() && !value.is_array()) {
            self.compare_scalar_lists(path, old, new);
            return;
        }
        let by_key = ENTRY_KEYS.iter().find_map(|key| Some((entries_by_key(key, old)?, entries_by_key(key, new)?)));
        let Some((old, new)) = by_key else {
            for at in 0..old.len().max(new.len()) {
                path.push(format!("[{at}]"));
                self.compare(path, old.get(at), new.get(at));
                path.pop();
            }
            return;
        };
        let count = self.changes.len();
        for key in old.keys().chain(new.keys().filter(|key| !old.contains_key(*key))) {
            path.push(format!("[{}]", abridged(key)));
            self.compare(path, old.get(key), new.get(key));
            path.pop();
        }
        let keys = |entries: &Map<_, _>| entries.keys().cloned().map(Value::String).collect::<Vec<_>>();
        let (old, new) = (keys(&old), keys(&new));
        if count == self.changes.len() && old != new {
            self.add_order_change(path, &old, &new);
        }
    }

    /// Compares lists of strings and numbers. A removed and an added entry are shown as one change if they set the same thing,
    /// such as `-a=1` and `-a=2`.
    fn compare_scalar_lists(&mut self, path: &[String], old: &[Value], new: &[Value]) {
        let (mut removed, mut added) = (Vec::from_iter(old), Vec::from_iter(new));
        added.retain(|value| take_first(&mut removed, |other| other == *value).is_none());
        if removed.is_empty() && added.is_empty() {
            if old != new {
                self.add_order_change(path, old, new);
            }
            return;
        }
        let refused = self.is_refused(path, Some(&Value::from(old.to_vec())), Some(&Value::from(new.to_vec())));
        let secrets = [secret_entries(old), secret_entries(new)].concat();
        let is_secret = |value: &Value| secrets.contains(&value);
        let mut pairs: Vec<(Option<&Value>, Option<&Value>)> = Vec::new();
        for value in removed {
            let replaces = |other: &Value| {
                let name = assigned_name(value);
                name == assigned_name(other) && (name.is_some() || is_secret(value) && is_secret(other))
            };
            let replacement = take_first(&mut added, replaces);
            pairs.push((Some(value), replacement));
        }
        pairs.extend(added.into_iter().map(|value| (None, Some(value))));
        for (from, to) in pairs {
            let is_hidden = from.is_some_and(is_secret) || to.is_some_and(is_secret);
            let shown = |value: Option<&Value>| value.filter(|_| !is_hidden).map(full_text);
            self.push(&field_path(path), (shown(from).as_deref(), shown(to).as_deref()), refused);
        }
    }

    fn add_order_change(&mut self, path: &[String], old: &[Value], new: &[Value]) {
        let refused = self.is_refused(path, None, None);
        let is_hidden = !secret_entries(old).is_empty();
        let shown = |list: &[Value]| {
            (!is_hidden).then(|| list.iter().map(|value| abridged(&full_text(value))).collect::<Vec<_>>().join(", "))
        };
        self.push(&format!("{} (order)", field_path(path)), (shown(old).as_deref(), shown(new).as_deref()), refused);
    }

    /// Adds a change of one field. Values that may be secrets are not shown.
    fn add_change(&mut self, path: &[String], old: Option<&Value>, new: Option<&Value>) {
        let refused = self.is_refused(path, old, new);
        let (key, parents) = path.split_last().map_or(("", path), |(key, parents)| (key.as_str(), parents));
        let entry = parents.last().and_then(|part| part.strip_prefix('[')?.strip_suffix(']'));
        let without_secrets = |value: Option<&Value>| value.map(|value| secrets::strip_field(entry, key, value));
        let (old, new) = (without_secrets(old), without_secrets(new));
        let is_hidden = [&old, &new].contains(&&Some(None))
            || self.new.kind == "Secret" && path.first().is_some_and(|part| part == "data" || part == "stringData");
        let shown = |value: Option<Option<Value>>| value.flatten().filter(|_| !is_hidden).as_ref().map(full_text);
        let (from, to) = (shown(old), shown(new));
        self.push(&field_path(path), (from.as_deref(), to.as_deref()), refused);
    }

    fn push(&mut self, path: &str, texts: (Option<&str>, Option<&str>), refused: bool) {
        let (from, to) = match texts {
            (Some(from), Some(to)) => {
                let has_lines = from.contains('\n') || to.contains('\n');
                let (from, to) = if has_lines { changed_lines(from, to) } else { changed_part(from, to) };
                (Some(from), Some(to))
            }
            (from, to) => (from.map(abridged), to.map(abridged)),
        };
        let change = FieldChange::new(path, from.as_deref(), to.as_deref());
        self.changes.push(if refused { change.refused() } else { change });
    }

    fn is_refused(&self, path: &[String], old: Option<&Value>, new: Option<&Value>) -> bool {
        immutable::is_refused((self.old, self.new), &path.join("."), (old, new), self.version)
    }
}

/// Returns the entries of a list that may be secrets.
fn secret_entries(list: &[Value]) -> Vec<&Value> {
    list.iter().zip(secrets::are_secret(list)).filter(|(_, is_secret)| *is_secret).map(|(value, _)| value).collect()
}

/// Removes the first matching value and returns it.
fn take_first<'v>(values: &mut Vec<&'v Value>, matches: impl Fn(&Value) -> bool) -> Option<&'v Value> {
    values.iter().position(|value| matches(value)).map(|at| values.remove(at))
}

/// Returns the name that a string assigns a value to: `-a` for `-a=1`. All texts of several lines count as one name, because a
/// list hardly has more than one of them, such as the script of `sh -c`.
fn assigned_name(value: &Value) -> Option<&str> {
    let text = value.as_str()?;
    if text.contains('\n') { Some("\n") } else { text.split_once('=').map(|(name, _)| name) }
}

/// Returns the entries of a list by the value of a field, or `None` if an entry lacks the field or two have the same value.
fn entries_by_key(key: &str, list: &[Value]) -> Option<Map<String, Value>> {
    let mut entries = Map::new();
    for value in list {
        let name = value.pointer(key).filter(|name| !name.is_object()).map(full_text)?;
        if entries.insert(name, value.clone()).is_some() {
            return None;
        }
    }
    Some(entries)
}

/// Returns whether an API server would leave the value out.
fn is_empty(path: &[String], value: &Value) -> bool {
    let is_omitted = || {
        let keys: Vec<_> = path.iter().filter(|part| !part.starts_with('[')).map(String::as_str).collect();
        let path = keys.join(".");
        path.starts_with("spec.") && OMITTED_IF_EMPTY.iter().any(|field| path.ends_with(field))
    };
    match value {
        Value::Null => true,
        Value::Bool(false) => is_omitted(),
        Value::String(text) => text.is_empty() && is_omitted(),
        Value::Array(list) => list.is_empty(),
        Value::Object(map) => map.is_empty(),
        Value::Bool(true) | Value::Number(_) => false,
    }
}

/// Returns whether two values mean the same to Kubernetes: quantities such as `1000m` and `1` do.
fn is_equal(path: &[String], old: &Value, new: &Value) -> bool {
    const WITH_QUANTITIES: [&str; 5] = ["resources", "limits", "requests", "capacity", "sizeLimit"];
    let is_quantity = || path.iter().any(|part| WITH_QUANTITIES.contains(&part.as_str()));
    let millis = |value: &Value| Quantity::deserialize(value).ok().map(|quantity| quantity.millis());
    old == new || is_quantity() && millis(old).is_some_and(|old| Some(old) == millis(new))
}
