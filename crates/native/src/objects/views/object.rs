//! The views of whole objects, and the fields that all of them have.

use std::slice::Iter;

use base64::prelude::{BASE64_STANDARD_NO_PAD, Engine as _};
use serde_json::Value;

use super::{Labels, entries, items};
use crate::Manifest;

/// An object of any kind that isn't in a [`Manifest`].
#[derive(Debug, Clone, Copy)]
pub struct ObjectView<'a>(pub &'a Value);

/// A pod, or a pod template, which has no status.
#[derive(Debug, Clone, Copy)]
pub struct PodView<'a>(pub &'a Value);

#[derive(Debug, Clone, Copy)]
pub struct StatefulSetView<'a>(pub &'a Value);

/// A PersistentVolumeClaim, or a StatefulSet's template for one.
#[derive(Debug, Clone, Copy)]
pub struct ClaimView<'a>(pub &'a Value);

/// Reads the metadata and the conditions of a [`Manifest`] or a view.
///
/// Plain JSON doesn't implement it: a volume or a container has a name, too, but not in `metadata`.
pub trait ObjectExt<'a>: Copy {
    fn json(self) -> &'a Value;

    fn metadata(self) -> &'a Value {
        &self.json()["metadata"]
    }

    fn spec(self) -> &'a Value {
        &self.json()["spec"]
    }

    fn status(self) -> &'a Value {
        &self.json()["status"]
    }

    /// Empty if there is none.
    fn name(self) -> &'a str {
        self.metadata()["name"].as_str().unwrap_or_default()
    }

    /// Empty unless the object comes from an API server.
    fn uid(self) -> &'a str {
        self.metadata()["uid"].as_str().unwrap_or_default()
    }

    fn resource_version(self) -> Option<&'a str> {
        self.metadata()["resourceVersion"].as_str()
    }

    /// Returns whether the object comes from an API server: only the server sets a UID and a resource version.
    fn is_live(self) -> bool {
        !self.uid().is_empty() || self.resource_version().is_some_and(|version| !version.is_empty())
    }

    /// These strings sort in the order of their times.
    fn creation_timestamp(self) -> Option<&'a str> {
        self.metadata()["creationTimestamp"].as_str()
    }

    /// Returns whether the object is deleted, but still exists.
    fn is_terminating(self) -> bool {
        self.metadata()["deletionTimestamp"].is_string()
    }

    fn labels(self) -> &'a Labels {
        entries(&self.metadata()["labels"])
    }

    fn label(self, key: &str) -> Option<&'a str> {
        self.metadata()["labels"][key].as_str()
    }

    fn annotations(self) -> &'a Labels {
        entries(&self.metadata()["annotations"])
    }

    fn annotation(self, key: &str) -> Option<&'a str> {
        self.metadata()["annotations"][key].as_str()
    }

    fn owner_references(self) -> Iter<'a, Value> {
        items(&self.metadata()["ownerReferences"])
    }

    fn managed_fields(self) -> Iter<'a, Value> {
        items(&self.metadata()["managedFields"])
    }

    fn conditions(self) -> Iter<'a, Value> {
        items(&self.status()["conditions"])
    }

    /// Returns the condition of a type, or null.
    fn condition(self, kind: &str) -> &'a Value {
        self.conditions().find(|condition| condition["type"] == kind).unwrap_or(&Value::Null)
    }

    /// Returns whether a condition, such as `Ready`, has the status `True`.
    fn has_condition(self, kind: &str) -> bool {
        self.condition(kind)["status"] == "True"
    }

    /// Returns `status.phase` of a pod, a claim or a volume.
    fn phase(self) -> Option<&'a str> {
        self.status()["phase"].as_str()
    }

    /// Returns the content of a key in a Secret or a ConfigMap. `None` if the key is missing, or its Base64 is broken.
    ///
    /// As in Kubernetes, `stringData` outranks `data`, and line breaks in Base64 don't count.
    #[expect(clippy::collapsible_str_replace, reason = "revisions are large, and read often")]
    fn data_entry(self, key: &str) -> Option<Vec<u8>> {
        let object = self.json();
        let (plain, encoded) =
            if object["kind"] == "ConfigMap" { ("data", "binaryData") } else { ("stringData", "data") };
        if let Some(text) = object[plain][key].as_str() {
            return Some(text.into());
        }
        // Kubernetes ignores line breaks. A search for one character is much faster than one for either.
        let text = object[encoded][key].as_str()?.replace('\n', "").replace('\r', "");
        BASE64_STANDARD_NO_PAD.decode(text.trim_end_matches('=')).ok()
    }

    fn as_pod(self) -> PodView<'a> {
        PodView(self.json())
    }

    fn as_set(self) -> StatefulSetView<'a> {
        StatefulSetView(self.json())
    }

    fn as_claim(self) -> ClaimView<'a> {
        ClaimView(self.json())
    }
}

impl<'a> ObjectExt<'a> for &'a Manifest {
    fn json(self) -> &'a Value {
        &self.object
    }
}

macro_rules! objects {
    ($($view:ident),*) => {$(
        impl<'a> ObjectExt<'a> for $view<'a> {
            fn json(self) -> &'a Value {
                self.0
            }
        }
    )*};
}

objects!(ObjectView, PodView, StatefulSetView, ClaimView);
