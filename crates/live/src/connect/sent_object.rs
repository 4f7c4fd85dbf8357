//! The form in which a manifest is sent to the API server.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rqchart::Manifest;
use rqchart::internal::plan::{LAST_APPLIED, without_controller_fields};
use rqchart::internal::views::entries;
use serde_json::Value;

/// Kubernetes allows 256 KiB for all annotations of an object.
const MAX_ANNOTATION: usize = 128 << 10;

/// Returns an object as it is sent.
pub(crate) fn for_server(manifest: &Manifest) -> Value {
    let mut object = manifest.object.clone();
    if manifest.is_kind("Secret") {
        // The server would keep a key that is removed from `stringData`.
        let texts = object.as_object_mut().and_then(|map| map.shift_remove("stringData")).unwrap_or_default();
        for (key, text) in entries(&texts) {
            object["data"][key] = STANDARD.encode(text.as_str().unwrap_or_default()).into();
        }
    } else if let Some(text) = Some(format!("{object}\n")).filter(|text| text.len() <= MAX_ANNOTATION) {
        // With this, `kubectl apply` and the steps of `plan` can go on from here.
        object["metadata"]["annotations"][LAST_APPLIED] = text.into();
    }
    without_controller_fields(manifest, object)
}
