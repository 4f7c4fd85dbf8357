//! The preview: findings, manifests and picture of a text of values.

use rqchart::internal::input;
use rqchart::internal::objects;
use rqchart::internal::parts::Parts;
use rqchart::internal::views::PodView;
use rqchart::values::{Layer, Merged};
use rqchart::{Document, Manifest, Operation, Rendered, Renderer};
use rqchart_core::diagnostic::{self, Code, Correction, Finding, Severity};
use rqchart_core::internal::CUSTOM;
use rqchart_core::internal::diagnostic::Blocker;
use rqchart_core::internal::features::{self, Line};
use rqchart_core::internal::is_entrance;
use rqchart_core::internal::rules::exposes_database;
use rqchart_core::picture::Picture;
use rqchart_core::summary::Summary;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::request::{Input, ReleaseTarget};
use super::sizes::Capacity;
use super::written_value;

/// Name of the text in findings.
pub(super) const FILE: &str = "values.yaml";

/// The result for a release and a text of values.
#[derive(Serialize, JsonSchema)]
pub(super) struct Preview {
    /// All findings, in the order of the text. Findings without a position come last.
    findings: Vec<PageFinding>,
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
#[schemars(rename = "Finding")]
pub(super) struct PageFinding {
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
    /// Set if the warning says that Kubernetes refuses an object, or that a pod starts in no cluster.
    #[serde(skip_serializing_if = "Option::is_none")]
    blocker: Option<Blocker>,
    /// The built-in scenario that shows the problem.
    #[serde(skip_serializing_if = "Option::is_none")]
    scenario: Option<&'static str>,
    /// The file and line of the chart, if the mistake is there.
    #[serde(skip_serializing_if = "Option::is_none")]
    in_chart: Option<String>,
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

/// Reads a text of values, over those of the chart.
pub(super) fn merge<'a>(renderer: &'a Renderer, text: &'a str) -> Merged<'a> {
    renderer.merge(&[Layer::File { name: FILE, text: text.as_bytes() }])
}

/// Returns the values that the page shows, and may write back. `None` if the text has syntax errors.
///
/// A number that the CLI refuses, such as `0022`, is the text that was typed. So the page never turns it into 22.
pub(super) fn shown_values(merged: &Merged<'_>) -> Option<Value> {
    let mut shown = input::is_readable(merged).then(|| merged.values().clone())?;
    for finding in merged.findings().iter().filter(|it| matches!(it.code, Code::AmbiguousScalar | Code::InvalidValue)) {
        if let Some(value @ (Value::Number(_) | Value::Null)) = shown.pointer_mut(&finding.path)
            && let Some(at) = merged.locate(&finding.path).filter(|at| finding.location.as_ref() == Some(at))
        {
            let typed = at.text.chars().skip(at.column.saturating_sub(at.text_start)).take(at.length);
            *value = typed.collect::<String>().into();
        }
    }
    Some(shown)
}

/// Renders a text of values.
pub(super) fn render(release: &ReleaseTarget, text: &str) -> Result<Rendered, String> {
    run(release, text, Operation::Render)
}

pub(super) fn run(release: &ReleaseTarget, text: &str, operation: Operation) -> Result<Rendered, String> {
    let renderer = release.renderer()?;
    run_merged(&renderer, release, &merge(&renderer, text), operation)
}

fn run_merged(
    renderer: &Renderer,
    release: &ReleaseTarget,
    values: &Merged<'_>,
    operation: Operation,
) -> Result<Rendered, String> {
    let input = rqchart::Input { renderer, target: &release.clone().into(), values };
    let mut rendered = input.run(operation).map_err(|error| error.to_string())?;
    written_value::add_paths(&mut rendered.findings, &rendered.documents, &values.values()[CUSTOM]);
    Ok(rendered)
}

/// Returns the result for a missing or broken chart. That must not hide the values.
fn failed(reason: String) -> Rendered {
    Rendered::failed(vec![Finding::error(Code::InvalidManifest, "", reason)])
}

impl Preview {
    /// Renders a text. `merged` is that text alone.
    pub(super) fn of(release: &ReleaseTarget, text: &str, merged: &Merged<'_>) -> Result<Self, String> {
        let rendered = match release.chart {
            None => run_merged(&*release.renderer()?, release, merged, Operation::Render)?,
            Some(_) => render(release, text).unwrap_or_else(failed),
        };
        Ok(Self {
            findings: rendered.findings.into_iter().map(PageFinding::from).collect(),
            values: shown_values(merged).unwrap_or_default(),
            topology: rendered.topology.as_deref().map(Picture::of),
            summary: rendered.topology.as_deref().map(Summary::of),
            features: rendered.topology.as_deref().map_or_default(features::describe),
            capacity: rendered.topology.as_deref().and_then(Capacity::of),
            files: rendered.documents.into_iter().map(File::from).collect(),
        })
    }
}

/// What `rqchart lint` adds to a preview.
#[derive(Serialize, JsonSchema)]
pub(super) struct Linted {
    /// Such as those about single faults, and about a chart's files.
    findings: Vec<PageFinding>,
    /// The chart's notes.
    notes: Option<String>,
    entrances: Vec<Entrance>,
    /// Those of the application.
    workloads: Vec<Workload>,
}

/// An object with pods.
#[derive(Serialize, JsonSchema)]
struct Workload {
    kind: String,
    name: String,
    /// Null if it doesn't say, as a `CronJob` or beside an autoscaler.
    replicas: Option<u64>,
    /// That of its first container.
    image: String,
}

fn workloads(objects: &[Manifest]) -> Vec<Workload> {
    let workload = |object: &Manifest| {
        let image = PodView::template_of(object).containers().next()?.image().to_owned();
        let replicas = object.object["spec"]["replicas"].as_u64();
        Some(Workload { kind: object.kind.clone(), name: object.name.clone(), replicas, image })
    };
    Parts::read(objects).application.into_iter().filter_map(workload).collect()
}

/// An object through which clients outside of Kubernetes connect.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct Entrance {
    kind: String,
    name: String,
    leads_to_database: bool,
}

fn entrances(rendered: &Rendered, objects: Vec<Manifest>) -> Vec<Entrance> {
    let Some(topology) = &rendered.topology else { return Vec::new() };
    let entrance = |it: Manifest| Entrance {
        leads_to_database: exposes_database(&it.object, topology),
        kind: it.kind,
        name: it.name,
    };
    objects.into_iter().filter(|it| is_entrance(&it.object)).map(entrance).collect()
}

pub(super) fn lint(Input { release, text }: &Input) -> Result<Linted, String> {
    let known = render(release, text)?.findings;
    let linted = run(release, text, Operation::Lint)?;
    let objects = objects::parse(&linted.documents).unwrap_or_default();
    let workloads = workloads(&objects);
    let entrances = entrances(&linted, objects);
    let Rendered { findings, notes, .. } = linted;
    let added = findings.into_iter().filter(|finding| !known.iter().any(|it| is_same(it, finding)));
    Ok(Linted { findings: added.map(PageFinding::from).collect(), notes, entrances, workloads })
}

/// Values to try.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct TrialRequest {
    release: ReleaseTarget,
    text: String,
    /// Whether the slower checks of `rqchart lint` run, too.
    lint: bool,
}

/// The result for values that were tried.
#[derive(Serialize, JsonSchema)]
pub(super) struct Trial {
    findings: Vec<PageFinding>,
    /// Empty if there are errors.
    files: Vec<File>,
}

pub(super) fn trial(TrialRequest { release, text, lint }: &TrialRequest) -> Trial {
    let rendered = run(release, text, if *lint { Operation::Lint } else { Operation::Render }).unwrap_or_else(failed);
    Trial {
        findings: rendered.findings.into_iter().map(PageFinding::from).collect(),
        files: rendered.documents.into_iter().map(File::from).collect(),
    }
}

/// Whether two findings say the same about the same place.
fn is_same(one: &Finding, other: &Finding) -> bool {
    one.location == other.location && one.to_string() == other.to_string()
}

impl From<Finding> for PageFinding {
    fn from(finding: Finding) -> Self {
        let is_in_chart = |at: &&diagnostic::Location| at.source.starts_with(rqchart::internal::CHART_FILE);
        let at = finding.location.as_ref().filter(|at| !is_in_chart(at));
        let is_for_author = at.is_none();
        Self {
            in_chart: finding.location.as_ref().filter(is_in_chart).map(|at| format!("{}:{}", at.source, at.line)),
            code: finding.code.name(),
            blocker: finding.notes().blocker,
            severity: match finding.severity {
                Severity::Warning => Level::Warning,
                Severity::Error => Level::Error,
            },
            correction: finding.correction,
            scenario: finding.scenario,
            line: at.map(|at| at.line),
            column: at.map(|at| at.column),
            length: at.map(|at| at.length),
            path: finding.path,
            message: finding.message,
            hint: finding.hint.and_then(|hint| super::hints::for_page(&hint, is_for_author)),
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
