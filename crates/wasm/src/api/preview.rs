//! The preview: findings, manifests and picture of a text of values.

use rqchart::values::{self, Merged};
use rqchart::{Document, Operation, Rendered, input};
use rqchart_core::diagnostic::{self, Correction, Diagnostic, Severity};
use rqchart_core::features::{self, Line};
use rqchart_core::picture::Picture;
use rqchart_core::summary::Summary;
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::RENDERER;
use super::request::ReleaseTarget;
use super::sizes::Capacity;

/// Name of the text in findings.
pub(super) const FILE: &str = "values.yaml";

/// The result for a release and a text of values.
#[derive(Serialize, JsonSchema)]
pub(super) struct Preview {
    /// All findings, in the order of the text. Findings without a position come last.
    findings: Vec<Finding>,
    /// The values as JSON. Null if the text can't be parsed.
    values: Value,
    /// The manifests, in the order in which they are applied. Empty if there are errors.
    files: Vec<File>,
    /// The cluster to draw. Null if the values are invalid.
    topology: Option<Picture>,
    /// The cluster in words and numbers.
    summary: Option<Summary>,
    /// What the release gets from each of its features. Empty if the values are invalid.
    features: Vec<Line>,
    /// How large the database may grow. Null if the values are invalid.
    capacity: Option<Capacity>,
}

/// One finding.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct Finding {
    /// The stable code, such as `even-voters`. `About` explains it.
    code: &'static str,
    severity: Level,
    /// JSON pointer to the setting. Empty for the whole text or the release.
    path: String,
    /// The mistake, in one sentence without a full stop.
    message: String,
    /// How to correct it.
    #[serde(skip_serializing_if = "Option::is_none")]
    hint: Option<String>,
    /// The correction that the hint proposes.
    #[serde(skip_serializing_if = "Option::is_none")]
    correction: Option<Correction>,
    /// The built-in scenario that shows the problem.
    #[serde(skip_serializing_if = "Option::is_none")]
    scenario: Option<&'static str>,
    /// The line in the text, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    line: Option<usize>,
    /// The column in characters, from 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    column: Option<usize>,
    /// The number of characters to mark, at least 1.
    #[serde(skip_serializing_if = "Option::is_none")]
    length: Option<usize>,
}

#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "lowercase")]
enum Level {
    Warning,
    Error,
}

/// One rendered document.
#[derive(Serialize, JsonSchema)]
pub(super) struct File {
    /// Its template, such as `templates/statefulset.yaml`, or its entry in extraObjects.
    template: String,
    kind: String,
    name: String,
    /// Absent for cluster-scoped kinds.
    #[serde(skip_serializing_if = "Option::is_none")]
    namespace: Option<String>,
    text: String,
}

/// Renders a text of values.
pub(super) fn render(release: &ReleaseTarget, text: &str) -> Result<Rendered, String> {
    render_merged(release, &values::file(FILE, text.as_bytes()))
}

fn render_merged(release: &ReleaseTarget, values: &Merged<'_>) -> Result<Rendered, String> {
    let input = rqchart::Input { renderer: &RENDERER, target: &release.clone().into(), values };
    input.run(Operation::Render).map_err(|error| error.to_string())
}

impl Preview {
    /// Renders a text that was parsed before.
    pub(super) fn of(release: &ReleaseTarget, merged: &Merged<'_>) -> Result<Self, String> {
        let rendered = render_merged(release, merged)?;
        Ok(Self {
            findings: rendered.findings.into_iter().map(Finding::from).collect(),
            values: if input::is_readable(merged) { merged.values().clone() } else { Value::Null },
            topology: rendered.topology.as_deref().map(Picture::of),
            summary: rendered.topology.as_deref().map(Summary::of),
            features: rendered.topology.as_deref().map(features::describe).unwrap_or_default(),
            capacity: rendered.topology.as_deref().and_then(Capacity::of),
            files: rendered.documents.into_iter().map(File::from).collect(),
        })
    }
}

impl From<Diagnostic> for Finding {
    fn from(finding: Diagnostic) -> Self {
        diagnostic::Finding::from(finding).into()
    }
}

impl From<diagnostic::Finding> for Finding {
    fn from(diagnostic::Finding { diagnostic: finding, correction, scenario, .. }: diagnostic::Finding) -> Self {
        let at = finding.location.as_ref();
        Self {
            code: finding.code.name(),
            severity: match finding.severity {
                Severity::Warning => Level::Warning,
                Severity::Error => Level::Error,
            },
            correction,
            scenario,
            line: at.map(|at| at.line),
            column: at.map(|at| at.column),
            length: at.map(|at| at.length),
            path: finding.path,
            message: finding.message,
            hint: finding.hint,
        }
    }
}

impl From<Document> for File {
    fn from(document: Document) -> Self {
        Self {
            kind: document.kind().to_owned(),
            name: document.name().to_owned(),
            namespace: Some(document.namespace()).filter(|namespace| !namespace.is_empty()).map(ToOwned::to_owned),
            template: document.template,
            text: document.text,
        }
    }
}
