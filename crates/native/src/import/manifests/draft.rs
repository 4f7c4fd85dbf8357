//! Values while they are proposed, and helpers for reading objects.

use rqchart_core::internal::diagnostic::{Finding, Findings, pointer_keys};
use rqchart_core::internal::schema::{Reference, Setting};
use serde_json::{Map, Value, json};

use crate::objects::image::Image;
use crate::objects::views::{ContainerView, ObjectExt as _, PodView, entries};
use crate::releases::roles::{ObjectRole, Roles};
use crate::{Manifest, Manifests, Target};

/// How often errors are removed from a proposal before it is given up.
const MAX_ROUNDS: usize = 20;

#[derive(Clone)]
pub(super) struct Draft(pub(super) Value);

impl Draft {
    pub(super) fn new() -> Self {
        Self(json!({}))
    }

    /// Sets a setting such as `storage.size`, unless the value is null. Keys that the setting doesn't have are left out.
    pub(super) fn set(&mut self, path: &str, value: impl Into<Value>) {
        let value = value.into();
        if !value.is_null() {
            self.put(path, known_part(Reference::built_in().find(path).ok(), value));
        }
    }

    pub(super) fn get(&self, path: &str) -> &Value {
        path.split('.').fold(&self.0, |place, key| &place[key])
    }

    /// Sets a setting to exactly this value, also to null.
    pub(super) fn put(&mut self, path: &str, value: Value) {
        *path.split('.').fold(&mut self.0, |place, key| &mut place[key]) = value;
    }

    /// Copies fields to the settings with the same names in a group. `keys` are separated by spaces.
    pub(super) fn copy(&mut self, group: &str, source: &Value, keys: &str) {
        for key in keys.split(' ') {
            self.set(format!("{group}.{key}").trim_start_matches('.'), source[key].clone());
        }
    }

    /// Sets a mapping, with null for each default that it lacks.
    pub(super) fn set_whole(&mut self, path: &str, value: &Value) {
        let defaults = path.split('.').fold(Reference::built_in().defaults(), |defaults, key| &defaults[key]);
        self.set(path, with_nulls(value, defaults));
    }

    pub(super) fn set_image(&mut self, group: &str, container: ContainerView<'_>) {
        let Image { repository, tag, digest } = Image::parse(container.image());
        let (registry, repository) = repository.split_once('/').unwrap_or(("docker.io", repository));
        let image = json!({ "registry": registry, "repository": repository, "tag": tag, "digest": digest, "pullPolicy": container.json()["imagePullPolicy"] });
        self.copy(group, &image, "registry repository tag digest pullPolicy");
    }

    /// Sets the labels and annotations of a group to those of an object that `common` lacks.
    pub(super) fn set_metadata(&mut self, group: &str, object: &Manifest, common: &Manifest) {
        for key in ["labels", "annotations"] {
            let path = format!("{group}.{key}");
            if Reference::built_in().find(&path).is_ok() {
                self.set(&path, without(&object.metadata()[key], &common.metadata()[key]));
            }
        }
    }

    pub(super) fn render(&self, target: &Target) -> Result<Manifests, Findings> {
        crate::render(self.0.clone(), target)
    }

    /// Removes the values that have errors, and renders the rest.
    pub(super) fn render_valid(&mut self, target: &Target) -> Result<Manifests, Findings> {
        for _ in 0..MAX_ROUNDS {
            let findings = match self.render(target) {
                Ok(manifests) => return Ok(manifests),
                Err(findings) => findings,
            };
            let errors: Vec<&Finding> = findings.iter().filter(|finding| finding.is_error()).collect();
            // From the end, so that the entries of a list keep their places.
            let before = self.0.clone();
            let mut paths: Vec<_> = errors.iter().map(|error| error.path.as_str()).collect();
            paths.dedup();
            paths.into_iter().rev().for_each(|path| remove_nearest(&mut self.0, path));
            if self.0 == before {
                return Err(findings);
            }
        }
        self.render(target)
    }
}

/// Removes the value at a JSON pointer.
pub(super) fn remove(values: &mut Value, path: &str) -> Option<Value> {
    let ((parent, _), key) = (path.rsplit_once('/')?, pointer_keys(path).last()?);
    match values.pointer_mut(parent)? {
        Value::Object(map) => map.shift_remove(&key),
        Value::Array(list) => key.parse().ok().filter(|index| *index < list.len()).map(|index| list.remove(index)),
        _ => None,
    }
}

fn remove_nearest(values: &mut Value, path: &str) {
    if let (None, Some((parent, _))) = (remove(values, path), path.rsplit_once('/')) {
        remove_nearest(values, parent);
    }
}

/// Removes the keys that a setting doesn't have, such as the selector of a spread constraint.
fn known_part(setting: Option<Setting<'_>>, value: Value) -> Value {
    let Some(setting) = setting else { return value };
    match value {
        Value::Object(map) if setting.is_closed() => {
            let known = map
                .into_iter()
                .filter_map(|(key, value)| setting.child(&key).map(|child| (key, known_part(Some(child), value))));
            known.collect::<Map<_, _>>().into()
        }
        Value::Array(list) => list.into_iter().map(|entry| known_part(setting.child("0"), entry)).collect(),
        value => value,
    }
}

fn with_nulls(value: &Value, defaults: &Value) -> Value {
    let mut value = if value.is_null() { json!({}) } else { value.clone() };
    if let Some((map, defaults)) = value.as_object_mut().zip(defaults.as_object()) {
        for (key, default) in defaults.iter().filter(|(_, default)| !default.is_null()) {
            let actual = map.get(key).unwrap_or(&Value::Null);
            let complete = match default {
                Value::Object(_)
                    if actual.is_object() || ["requests", "limits", "capabilities"].contains(&key.as_str()) =>
                {
                    with_nulls(actual, default)
                }
                Value::Array(_) if actual.is_null() => json!([]),
                _ => actual.clone(),
            };
            map.insert(key.clone(), complete);
        }
    }
    value
}

/// Returns the entries of a mapping that another one doesn't have with the same value.
pub(super) fn without(map: &Value, other: &Value) -> Value {
    except(map, |key| other[key] == map[key])
}

pub(super) fn except(map: &Value, is_left_out: impl Fn(&str) -> bool) -> Value {
    let kept = entries(map).iter().filter(|(key, _)| !is_left_out(key));
    kept.map(|(key, value)| (key.clone(), value.clone())).collect()
}

/// Returns a text, or null if it is empty.
pub(super) fn filled(text: &Value) -> Value {
    if text == "" { Value::Null } else { text.clone() }
}

/// The objects of a release that this chart has rendered.
#[derive(Clone, Copy)]
pub(super) struct Source<'a> {
    pub(super) objects: &'a [Manifest],
    pub(super) voters: &'a Manifest,
    pub(super) roles: &'a Roles<'a>,
}

impl<'a> Source<'a> {
    /// Returns the built-in object whose name is that of the voters with an ending.
    pub(super) fn find(&self, kind: &str, ending: &str) -> Option<&'a Manifest> {
        self.roles
            .filter(ObjectRole::is_built_in)
            .into_iter()
            .find(|it| it.is_kind(kind) && it.name.strip_prefix(&self.voters.name) == Some(ending))
    }

    pub(super) fn pod(&self) -> PodView<'a> {
        self.voters.as_set().template()
    }

    pub(super) fn container(&self) -> ContainerView<'a> {
        self.voters.as_set().rqlite_container()
    }

    pub(super) fn volume(&self, name: &str) -> &'a Value {
        self.pod().volume(name).json()
    }

    /// Returns a JSON file of a ConfigMap, or null.
    pub(super) fn file(&self, ending: &str, name: &str) -> Value {
        self.find("ConfigMap", ending)
            .and_then(|map| map.object["data"][name].as_str()?.parse().ok())
            .unwrap_or_default()
    }
}
