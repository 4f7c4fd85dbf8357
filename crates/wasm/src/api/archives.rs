//! Archives, with the same bytes as those of the CLI.
//!
//! These functions check nothing, because the page has rendered the values before.

use rqchart::Chart;
use rqchart::internal::{bundle, chart::archive};
use schemars::JsonSchema;
use serde::Deserialize;

use super::manifests::Entry;

/// The text of values.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct PackRequest {
    /// The text of `values.yaml`.
    text: String,
    /// The id of a loaded chart, which keeps its own values.
    #[serde(default)]
    chart: Option<String>,
}

/// The files for an archive.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ZipRequest {
    files: Vec<Entry>,
}

pub(super) fn pack(request: &PackRequest) -> Result<Vec<u8>, String> {
    Ok(match request.chart.as_deref() {
        None => archive::pack(&Chart::embedded().with_values(&request.text)),
        id => archive::pack(super::charts::renderer(id)?.chart()),
    })
}

pub(super) fn zip(request: &ZipRequest) -> Vec<u8> {
    let files: Vec<_> = request.files.iter().map(|file| (&file.path, &file.text)).collect();
    bundle::zip(&files)
}
