//! Reads the entries of ConfigMaps and Secrets.

use std::slice::from_ref;

use base64::prelude::{BASE64_STANDARD, Engine as _};

use crate::{Document, objects};

/// An entry with text.
pub(super) struct Entry {
    /// `data`, `stringData` or `binaryData`.
    pub(super) field: &'static str,
    pub(super) key: String,
    /// Its text, without Base64.
    pub(super) text: String,
}

/// Returns no entries for other kinds.
pub(super) fn read(document: &Document) -> Vec<Entry> {
    let mut entries = Vec::new();
    for manifest in objects::parse(from_ref(document)).unwrap_or_default() {
        let (plain, encoded) = match manifest.kind.as_str() {
            "ConfigMap" => ("data", "binaryData"),
            "Secret" => ("stringData", "data"),
            _ => continue,
        };
        for field in [plain, encoded] {
            for (key, value) in manifest.object[field].as_object().into_iter().flatten() {
                let text =
                    value.as_str().and_then(|text| if field == plain { Some(text.to_owned()) } else { decode(text) });
                entries.extend(text.map(|text| Entry { field, key: key.clone(), text }));
            }
        }
    }
    entries
}

/// Returns `None` unless this is UTF-8 text in Base64.
pub(super) fn decode(base64: &str) -> Option<String> {
    String::from_utf8(BASE64_STANDARD.decode(base64.trim().replace('\n', "")).ok()?).ok()
}
