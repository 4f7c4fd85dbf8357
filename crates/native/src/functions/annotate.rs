//! Adds annotations to rendered documents.

use rqchart_core::internal::diagnostic::pointer;
use rqchart_yaml::writer;
use serde_json::{Map, Value};

use crate::objects::views::{ObjectExt as _, ObjectView};
use crate::{Document, values};

/// Prefixes of the annotations with which tools find out where an object belongs.
const TOOLS: [&str; 2] = ["internal.config.kubernetes.io/", "postrenderer.helm.sh/"];
/// The same, as older tools write them.
const OLDER: [&str; 3] = ["config.kubernetes.io/path", "config.kubernetes.io/index", "config.k8s.io/id"];

/// Returns the annotations that a tool has added to an object for its own use. The tool removes them afterwards.
pub(super) fn tool_annotations(object: &Value) -> Map<String, Value> {
    let is_internal = |key: &str| TOOLS.iter().any(|prefix| key.starts_with(prefix)) || OLDER.contains(&key);
    let annotations = ObjectView(object).annotations().iter();
    annotations.filter(|(key, _)| is_internal(key)).map(|(key, value)| (key.clone(), value.clone())).collect()
}

/// Returns the text of a document with more annotations. Everything else stays byte for byte.
pub(super) fn annotated(document: &Document, annotations: &Map<String, Value>) -> String {
    let mut text = document.text.clone();
    for (key, value) in annotations {
        let path = pointer("/metadata/annotations", key);
        text = values::edit(&text, &path, Some(value)).unwrap_or_else(|_| {
            // An alias in a template of an edited chart can prevent the edit.
            let mut object = values::document(&document.template, &text).into_values();
            values::set_value(&mut object, &path, value);
            writer::document(&object)
        });
    }
    text
}
