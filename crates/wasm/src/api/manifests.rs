//! The manifests as files to download, with the same text as the CLI prints.

use rqchart::internal::bundle;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::preview::render;
use super::request::Input;

/// A release's manifests.
#[derive(Serialize, JsonSchema)]
pub(super) struct Manifests {
    /// All documents in one text, as `rqchart template` prints them.
    stream: String,
    /// `values.yaml`, one file for each template, and a `Kustomization` that lists them, as `rqchart template --output-dir` writes them.
    files: Vec<Entry>,
}

/// A file of an archive.
#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Entry {
    pub(super) path: String,
    pub(super) text: String,
}

pub(super) fn manifests(input: &Input) -> Result<Manifests, String> {
    let rendering = render(&input.release, &input.text)?;
    let errors: Vec<_> =
        rendering.findings.iter().filter(|finding| finding.is_error()).map(ToString::to_string).collect();
    if !errors.is_empty() {
        return Err(errors.join("\n"));
    }
    let documents: Vec<_> = rendering.documents.iter().collect();
    let values = Entry { path: super::preview::FILE.to_owned(), text: input.text.clone() };
    let chart = input.release.renderer()?.chart().info().name.clone();
    let prefix = format!("{chart}/");
    let rendered = bundle::files(&documents, &chart);
    let kustomization = Entry {
        path: format!("{prefix}{}", bundle::KUSTOMIZATION),
        text: bundle::kustomization(rendered.iter().filter_map(|(path, _)| path.strip_prefix(&prefix))),
    };
    let rendered = rendered.into_iter().map(|(path, text)| Entry { path, text });
    Ok(Manifests {
        stream: bundle::stream(&documents, &chart),
        files: [values, kustomization].into_iter().chain(rendered).collect(),
    })
}
