//! Completes the Kubernetes objects that users add with `extraObjects`.

use serde_json::{Map, Value};

use super::Metadata;
use crate::kinds;
use crate::release::Release;
use crate::settings::{ExtraObject, Values};

/// Returns the added objects with the namespace, labels and annotations of the release where they set none themselves.
pub(super) fn resolve(values: &Values, release: &Release, metadata: &Metadata) -> Vec<Value> {
    values.extra_objects.iter().map(|object| complete(object, release, metadata)).collect()
}

fn complete(object: &ExtraObject, release: &Release, release_metadata: &Metadata) -> Value {
    let ExtraObject { api_version, kind, metadata: own, fields } = object;
    let namespace = match &own.namespace {
        Some(namespace) => namespace.as_ref().map(ToString::to_string),
        None => (!kinds::is_cluster_scoped(kind.as_str())).then(|| release.namespace.to_string()),
    };
    let mut metadata = Map::from_iter([("name".to_owned(), own.name.as_str().into())]);
    metadata.extend(namespace.map(|namespace| ("namespace".to_owned(), namespace.into())));
    let labels = release_metadata.labels_with(&own.labels);
    let annotations = release_metadata.annotations_with(&own.annotations);
    for (key, entries) in [("labels", labels), ("annotations", annotations)] {
        if !entries.is_empty() {
            metadata.insert(key.to_owned(), entries.into_iter().collect());
        }
    }
    metadata.extend(own.fields.clone());
    let mut object = Map::from_iter([
        ("apiVersion".to_owned(), api_version.as_str().into()),
        ("kind".to_owned(), kind.as_str().into()),
        ("metadata".to_owned(), metadata.into()),
    ]);
    object.extend(fields.clone());
    object.into()
}
