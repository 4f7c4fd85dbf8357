//! Compares objects field by field.

use std::collections::HashMap;

use rqchart_core::internal::ChangedField;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::{Fate, FieldChange, ObjectChange};
use rqchart_core::release::KubeVersion;
use serde_json::{Map, Value};

pub(crate) use super::display::field_path;
use super::display::{abridged, is_built_in_file, shortened};
use super::immutable;
use crate::Manifest;
use crate::objects::hook::Hook;
use crate::objects::views::millis;
use crate::objects::{as_text, by_identity};
use crate::plan::read::defaults;
use crate::releases::roles::{ObjectRole, Roles};
use crate::values::free_text::Place;
use crate::values::secrets::{self, Search};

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

/// Label selectors. An empty one selects everything, and a missing one doesn't.
const SELECTORS: &[&str] = &["podSelector", "namespaceSelector", "labelSelector"];

/// The key of the [`Difference`] that stands for the order of a list's entries.
pub(crate) const ORDER: &str = "(order)";

/// An object that differs: the new manifest, or the old one of an object that is removed.
pub(crate) struct Changed<'a> {
    pub(crate) manifest: &'a Manifest,
    pub(crate) change: ObjectChange,
    /// The whole object with its real values, which `change` only shows.
    pub(crate) difference: Difference<'a>,
}

impl Changed<'_> {
    /// Whether the pod template of a Deployment or a similar workload changes.
    pub(crate) fn changes_pods(&self) -> bool {
        self.keys_in(&["spec"]).any(|key| key == "template")
    }

    /// Returns the keys that change in a ConfigMap or Secret.
    pub(crate) fn data_keys(&self) -> impl Iterator<Item = &str> {
        self.keys_in(&["data", "stringData", "binaryData"])
    }

    fn keys_in(&self, fields: &'static [&str]) -> impl Iterator<Item = &str> {
        let fields = self.difference.parts.iter().filter(|field| fields.contains(&&*field.key));
        fields.flat_map(|field| &field.parts).map(|part| &*part.key)
    }
}

/// A value that differs. An empty value counts as missing, except in a custom resource.
#[derive(Default)]
pub(crate) struct Difference<'a> {
    /// The last part of its path.
    pub(crate) key: String,
    pub(crate) old: Option<&'a Value>,
    pub(crate) new: Option<&'a Value>,
    /// The fields or entries in it that differ. Empty if it differs as a whole.
    pub(crate) parts: Vec<Self>,
}

impl<'a> Difference<'a> {
    pub(crate) fn new(key: String, old: Option<&'a Value>, new: Option<&'a Value>) -> Self {
        Self { key, old, new, parts: Vec::new() }
    }

    /// Returns the fields or entries of a value that is added or removed as a whole.
    pub(crate) fn split(&self) -> Vec<Self> {
        let parts: Vec<(String, &Value)> = match self.old.xor(self.new) {
            Some(Value::Object(map)) => map.iter().map(|(key, value)| (key.clone(), value)).collect(),
            Some(Value::Array(list)) => {
                let entries = ENTRY_KEYS.iter().find_map(|key| Entries::by_key(key, list));
                let entries = entries.unwrap_or_else(|| Entries::by_position(list));
                entries.keys.iter().map(|key| (entry_part(key), entries.values[key])).collect()
            }
            _ => Vec::new(),
        };
        let parts = parts.into_iter().filter(|(key, value)| !is_empty(std::slice::from_ref(key), value));
        parts.map(|(key, value)| Self::new(key, self.old.map(|_| value), self.new.map(|_| value))).collect()
    }
}

/// Returns the objects that differ, in the order of the new ones. Removed objects come last.
pub(crate) fn changed_objects<'a>([old_roles, new_roles]: &[Roles<'a>; 2], version: KubeVersion) -> Vec<Changed<'a>> {
    let [old, new] = [old_roles, new_roles].map(Roles::objects);
    let (existing, kept) = (by_identity(old), by_identity(new));
    // An object that the database stops using still concerns the database.
    let role = |manifest: &Manifest| {
        let roles = [new_roles.get(manifest), old_roles.get(manifest)];
        roles.into_iter().flatten().min_by_key(|role| (!role.is_built_in(), !role.is_database()))
    };
    let changed = |manifest: &'a Manifest, fate, difference| {
        let change = ObjectChange::new(manifest.reference(), role(manifest), fate);
        Changed { manifest, change, difference }
    };
    let mut changes: Vec<_> = new
        .iter()
        .filter_map(|new| {
            let namesake = existing.get(&new.identity(None));
            let Some(old) = namesake.and_then(|it| Hook(new).counterpart(it, old, new_roles.objects())) else {
                return Some(changed(new, Fate::Added, Difference { new: Some(&new.object), ..Difference::default() }));
            };
            let mut comparison = Comparison {
                old,
                new,
                role: new_roles.get(new),
                is_custom: new.is_custom_resource(),
                version,
                changes: Vec::new(),
            };
            let difference = comparison.compare(&mut Vec::new(), Some(&old.object), Some(&new.object))?;
            let fields = comparison.changes;
            let fate = if fields.iter().any(|field| field.refused) { Fate::Replaced } else { Fate::Changed };
            let mut changed = changed(new, fate, difference);
            changed.change.fields = fields;
            Some(changed)
        })
        .collect();
    for old in old.iter().filter(|manifest| !kept.contains_key(&manifest.identity(None))) {
        changes.push(changed(old, Fate::Removed, Difference { old: Some(&old.object), ..Difference::default() }));
    }
    // This Job has done its work after one run, and comes and goes without an effect.
    changes.retain(|changed| !changed.manifest.is_binder() || changed.change.change == Fate::Replaced);
    changes
}

struct Comparison<'a> {
    old: &'a Manifest,
    new: &'a Manifest,
    role: Option<ObjectRole>,
    is_custom: bool,
    /// The cluster's version of Kubernetes.
    version: KubeVersion,
    changes: Vec<FieldChange>,
}

/// The path of a field: keys, and entries of lists in brackets, such as `["spec", "containers", "[rqlite]"]`.
type Path = Vec<String>;

impl<'a> Comparison<'a> {
    fn compare(&mut self, path: &mut Path, old: Option<&'a Value>, new: Option<&'a Value>) -> Option<Difference<'a>> {
        let count = self.changes.len();
        // A mapping may differ from an empty one by empty fields only.
        let are_maps = old.zip(new).is_some_and(|(old, new)| old.is_object() && new.is_object());
        // The server stores a custom resource as it is, and `tls: {}` can turn a feature on.
        let is_literal = self.is_custom && path.first().is_some_and(|key| key != "metadata");
        let is_set = |value: &&Value| are_maps || if is_literal { !value.is_null() } else { !is_empty(path, value) };
        let is_near_root =
            |map: &Map<String, Value>| path.len() < 3 && !(is_literal && map.values().all(Value::is_null));
        let (old, new) = (old.filter(is_set), new.filter(is_set));
        let parts = match (old, new) {
            (None, None) => return None,
            (Some(Value::Object(old)), Some(Value::Object(new))) => self.compare_maps(path, Some(old), Some(new)),
            // A mapping near the root that is added or removed is listed field by field, because Kubernetes may refuse some.
            (Some(Value::Object(old)), None) if is_near_root(old) => self.compare_maps(path, Some(old), None),
            (None, Some(Value::Object(new))) if is_near_root(new) => self.compare_maps(path, None, Some(new)),
            (Some(Value::Array(old)), Some(Value::Array(new))) => self.compare_lists(path, old, new),
            (Some(old), Some(new)) if is_equal(path, old, new) => return None,
            (old, new) => {
                self.add_change(path, old, new);
                Vec::new()
            }
        };
        (self.changes.len() > count).then(|| Difference { key: String::new(), old, new, parts })
    }

    fn compare_part(
        &mut self,
        path: &mut Path,
        key: String,
        (old, new): (Option<&'a Value>, Option<&'a Value>),
    ) -> Option<Difference<'a>> {
        path.push(key);
        let difference = self.compare(path, old, new);
        let key = path.pop()?;
        Some(Difference { key, ..difference? })
    }

    fn compare_maps(
        &mut self,
        path: &mut Path,
        old: Option<&'a Map<String, Value>>,
        new: Option<&'a Map<String, Value>>,
    ) -> Vec<Difference<'a>> {
        let values = |key: &str| (old.and_then(|map| map.get(key)), new.and_then(|map| map.get(key)));
        let added = new.into_iter().flat_map(Map::keys).filter(|key| values(key).0.is_none());
        let keys = old.into_iter().flat_map(Map::keys).chain(added);
        keys.filter_map(|key| self.compare_part(path, key.clone(), values(key))).collect()
    }

    fn compare_lists(&mut self, path: &mut Path, old: &'a [Value], new: &'a [Value]) -> Vec<Difference<'a>> {
        if old.iter().chain(new).all(|value| !value.is_object() && !value.is_array()) {
            self.compare_scalar_lists(path, old, new);
            return Vec::new();
        }
        let by_key = ENTRY_KEYS.iter().find_map(|key| Some((Entries::by_key(key, old)?, Entries::by_key(key, new)?)));
        let (old, new) = by_key.unwrap_or_else(|| (Entries::by_position(old), Entries::by_position(new)));
        let values = |key: &str| (old.values.get(key).copied(), new.values.get(key).copied());
        let keys = old.keys.iter().chain(new.keys.iter().filter(|key| !old.values.contains_key(*key)));
        let mut parts: Vec<_> = keys.filter_map(|key| self.compare_part(path, entry_part(key), values(key))).collect();
        let (old, new) = (old.keys_in(&new), new.keys_in(&old));
        if old != new {
            if parts.is_empty() {
                self.add_order_change(path, &old, &new);
            }
            parts.push(Difference::new(ORDER.to_owned(), None, None));
        }
        parts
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
        let refused = self.is_refused(path, Some(&old.into()), Some(&new.into()));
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
            let shown = [from, to].map(|value| value.filter(|_| !is_hidden).cloned());
            self.push(path, "", &shown, recognize(path, from, to), refused);
        }
    }

    fn add_order_change(&mut self, path: &[String], old: &[Value], new: &[Value]) {
        let refused = self.is_refused(path, None, None);
        let is_hidden = !secret_entries(old).is_empty();
        let [old, new] = [old, new].map(Value::from);
        let field = recognize(path, Some(&old), Some(&new));
        self.push(path, ORDER, &[old, new].map(|list| (!is_hidden).then_some(list)), field, refused);
    }

    /// Adds a change of one field. Values that may be secrets are not shown.
    fn add_change(&mut self, path: &[String], old: Option<&Value>, new: Option<&Value>) {
        let refused = self.is_refused(path, old, new);
        let field = recognize(path, old, new);
        let (key, parents) = path.split_last().map_or(("", path), |(key, parents)| (key.as_str(), parents));
        let entry = parents.last().and_then(|part| entry_key(part));
        let without_secrets = |value: Option<&Value>| value.map(|value| secrets::strip_field(entry, key, value));
        let (old, new) = (without_secrets(old), without_secrets(new));
        let is_hidden = [&old, &new].contains(&&Some(None))
            || self.new.is_kind("Secret") && path.first().is_some_and(|part| part == "data" || part == "stringData");
        self.push(path, "", &[old, new].map(|value| value.flatten().filter(|_| !is_hidden)), field, refused);
    }

    /// Adds a change with the values that may be shown. `suffix` is empty or [`ORDER`].
    fn push(&mut self, path: &[String], suffix: &str, values: &[Option<Value>; 2], field: ChangedField, refused: bool) {
        let text = |value: &Value| match value {
            Value::Array(list) if suffix == ORDER => {
                list.iter().map(|it| abridged(&as_text(it))).collect::<Vec<_>>().join(", ")
            }
            _ => as_text(value),
        };
        let shown = |values: &[Option<Value>; 2]| shortened(values.each_ref().map(|value| value.as_ref().map(text)));
        let [from, to] = shown(values);
        let name = if suffix.is_empty() { field_path(path) } else { format!("{} {suffix}", field_path(path)) };
        let mut change = FieldChange::new(field, &name, from.as_deref(), to.as_deref());
        let place = match path {
            [data, key] if data == "data" && is_built_in_file(self.role, key) => Place::Other,
            _ => Place::in_manifest(self.new.known_kind(), path),
        };
        let masked = values.each_ref().map(|value| value.as_ref().map(|value| place.mask(value)));
        let has_only_names = suffix == ORDER && place == Place::Variables;
        if masked != *values && !has_only_names {
            change.masked = Some(shown(&masked).map(|text| text.filter(|text| !text.is_empty())));
        }
        self.changes.push(if refused { change.refused() } else { change });
    }

    fn is_refused(&self, path: &[String], old: Option<&Value>, new: Option<&Value>) -> bool {
        immutable::is_refused((self.old, self.new), &path.join("."), (old, new), self.version)
    }
}

/// Says what a field is, from its real values.
fn recognize(path: &[String], old: Option<&Value>, new: Option<&Value>) -> ChangedField {
    let keys: Vec<_> = path.iter().map(|part| entry_key(part).unwrap_or(part)).collect();
    ChangedField::read(&keys, old, new)
}

/// Returns the entries of a list that may be secrets.
fn secret_entries(list: &[Value]) -> Vec<&Value> {
    list.iter()
        .zip(secrets::are_secret(Search::Wide, list))
        .filter(|(_, is_secret)| *is_secret)
        .map(|(value, _)| value)
        .collect()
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

/// The entries of a list, by what identifies them.
struct Entries<'v> {
    /// In the order of the list.
    keys: Vec<String>,
    values: HashMap<String, &'v Value>,
}

impl<'v> Entries<'v> {
    /// Identifies entries by the value of a field. Returns `None` if an entry lacks the field or two have the same value.
    fn by_key(key: &str, list: &'v [Value]) -> Option<Self> {
        let keys = list.iter().map(|value| value.pointer(key).filter(|name| !name.is_object()).map(as_text));
        Some(Self::new(keys.collect::<Option<_>>()?, list)).filter(|entries| entries.values.len() == list.len())
    }

    fn by_position(list: &'v [Value]) -> Self {
        Self::new((0..list.len()).map(|at| at.to_string()).collect(), list)
    }

    fn new(keys: Vec<String>, list: &'v [Value]) -> Self {
        Self { values: keys.iter().cloned().zip(list).collect(), keys }
    }

    /// Returns the keys that another list has, too.
    fn keys_in(&self, other: &Self) -> Vec<Value> {
        self.keys.iter().filter(|key| other.values.contains_key(*key)).cloned().map(Value::String).collect()
    }
}

/// Returns the part of a path for an entry of a list.
fn entry_part(key: &str) -> String {
    format!("[{}]", abridged(key))
}

/// Returns the key of an [`entry_part`], or `None` for the key of a mapping.
fn entry_key(part: &str) -> Option<&str> {
    part.strip_prefix('[')?.strip_suffix(']')
}

/// Returns whether the value means the same to an API server as none.
fn is_empty(path: &[String], value: &Value) -> bool {
    if let [spec, templates, _, field @ ..] = path
        && (spec.as_str(), templates.as_str()) == ("spec", "volumeClaimTemplates")
        && defaults::is_default_of_claim_template(&field.join("."), value)
    {
        return true;
    }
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
        // An empty entry of a list can mean much: as a rule of a NetworkPolicy, it allows everything.
        Value::Object(map) => {
            map.is_empty() && !path.last().is_some_and(|key| key.starts_with('[') || SELECTORS.contains(&key.as_str()))
        }
        Value::Bool(true) | Value::Number(_) => false,
    }
}

/// Returns whether two values mean the same to Kubernetes: quantities such as `1000m` and `1` do.
fn is_equal(path: &[String], old: &Value, new: &Value) -> bool {
    const WITH_QUANTITIES: [&str; 5] = ["resources", "limits", "requests", "capacity", "sizeLimit"];
    let is_quantity = || path.iter().any(|part| WITH_QUANTITIES.contains(&part.as_str()));
    old == new || is_quantity() && millis(old).is_some_and(|old| Some(old) == millis(new))
}
