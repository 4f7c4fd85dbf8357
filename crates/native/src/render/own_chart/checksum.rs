//! Fills in `config_checksum()`: a hash of the rendered ConfigMaps and Secrets that a workload's pods use.
//!
//! Other templates, patches and `extraObjects` have a part in these, so the function itself only writes a marker.

use std::collections::BTreeMap;
use std::slice::from_ref;

use rqchart_core::internal::plan::HasKind as _;
use serde_json::{Value, json};
use sha2::{Digest as _, Sha256};

use crate::objects::{self, used_objects};
use crate::render::Job;
use crate::{Document, Manifest};

pub(super) const MARKER: &str = "rqchart-config-checksum";

/// Returns a marker that no value and no file of a release has. No text can contain its own hash.
pub(super) fn marker(job: Job<'_>) -> &str {
    job.checksum_marker.get_or_init(|| choose_marker(job))
}

fn choose_marker(job: Job<'_>) -> String {
    let files = job.renderer.chart.files().map(|(_, text)| text);
    let values = [job.values, job.custom].map(Value::to_string);
    let names = [&job.topology.release, &job.topology.namespace];
    let texts: Vec<_> = values.iter().chain(names).map(String::as_str).chain(files).collect();
    if texts.iter().any(|text| text.contains(MARKER)) {
        format!("rqchart-{}", &sha256(&texts.concat())[..32])
    } else {
        MARKER.to_owned()
    }
}

pub(super) fn complete(documents: &mut [Document], marker: &str) {
    if !documents.iter().any(|document| document.text.contains(marker)) {
        return;
    }
    let parse = |document: &Document| objects::parse(from_ref(document)).ok()?.pop();
    let manifests: Vec<_> = documents.iter().map(parse).collect();
    let configs = manifests.iter().flatten().filter(|it| matches!(it.known_kind(), "ConfigMap" | "Secret"));
    let hashes: BTreeMap<_, _> = configs.map(|it| ((&it.namespace, &*it.kind, &*it.name), content_hash(it))).collect();
    let marked = documents.iter_mut().zip(&manifests).filter(|(document, _)| document.text.contains(marker));
    for (document, workload) in marked {
        let Some(workload) = workload else { continue };
        let used = used_objects(workload.pod()).into_iter();
        let used = used.filter_map(|(kind, name)| hashes.get(&(&workload.namespace, kind, name)));
        // Without the prefix, it could look like a number.
        let checksum = format!("sha256-{}", sha256(&used.map(String::as_str).collect::<String>()));
        document.text = document.text.replace(marker, &checksum);
    }
}

fn content_hash(config: &Manifest) -> String {
    let mut content = json!(["data", "stringData", "binaryData"].map(|field| &config.object[field]));
    content.sort_all_objects();
    sha256(&content.to_string())
}

pub(super) fn sha256(text: &str) -> String {
    let digits = Sha256::digest(text).into_iter().flat_map(|byte| [byte >> 4, byte & 15]);
    digits.filter_map(|digit| char::from_digit(digit.into(), 16)).collect()
}
