//! Turns values into Kubernetes documents. [`Renderer`] runs every stage: schema, topology, rules, templates, patches,
//! checks.

mod binder;
pub mod bundle;
pub mod check;
pub mod context;
mod filter;
mod own_chart;
mod patch;
mod split;
mod templates;

use std::borrow::Cow;
use std::cell::OnceCell;
use std::fmt;
use std::panic::{RefUnwindSafe, UnwindSafe};
use std::sync::Arc;

use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::diagnostic::MAX_FINDINGS;
use rqchart_core::internal::simulate::{self, Simulator};
use rqchart_core::internal::{CHART_KEY, remove_chart_key, schema};
use rqchart_core::release::{ChartInfo, Release};
use rqchart_core::rules;
use rqchart_core::settings::Values;
use rqchart_core::topology::Topology;
use rqchart_yaml::writer;
use serde_json::Value;

use crate::chart::{Chart, reference};
use crate::document::{self, Document};
use crate::findings::has_error;
use crate::values::Merged;
use crate::{Error, objects};

pub use templates::TemplateJob;

/// How the name of a chart's file begins in the location of a finding.
pub const CHART_FILE: &str = "the chart's ";

/// What to do with values.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[non_exhaustive]
pub enum Operation {
    /// Renders the documents, as `rqchart template` does.
    ///
    /// They are parsed and checked against each other if the chart was edited, or if the values contain Kubernetes objects or
    /// patches. The built-in chart with typed values needs no check at run time, because the project's tests run it.
    Render,
    /// Renders them, always checks them, and simulates single faults of the cluster, as `rqchart lint` does.
    Lint,
}

/// The result of an [`Operation`] on values, which may be invalid. [`Rendered::into_manifests`] returns manifests or an error.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Rendered {
    /// The cluster that the values describe; `None` if the values are invalid.
    pub topology: Option<Box<Topology>>,
    /// The documents, in the order in which Helm installs kinds. Empty if there is an error among the findings.
    pub documents: Vec<Document>,
    /// The findings of every stage.
    pub findings: Vec<Finding>,
    /// The text of the chart's `templates/NOTES.txt`. Only [`Operation::Lint`] renders it.
    pub notes: Option<String>,
}

impl Rendered {
    /// Returns the result for invalid values: findings and no documents.
    pub fn failed(findings: Vec<Finding>) -> Self {
        Self { topology: None, documents: Vec::new(), findings, notes: None }
    }
}

/// The stages that differ between the built-in chart and one that was made of files.
///
/// They are behind a trait so that a program that never calls [`Renderer::new`] doesn't contain the code for other charts.
trait Stages: Send + Sync {
    /// Separates the chart's own values from the settings, and validates them.
    fn split<'v>(&self, renderer: &Renderer, values: &'v Value) -> Result<SplitValues<'v>, Error>;

    /// Renders the templates, in the order in which Helm installs kinds.
    fn render(&self, job: Job<'_>) -> Result<Vec<Document>, Error>;

    /// Checks the documents and the chart's files. `earlier` are the findings of the stages before.
    fn check(&self, job: Job<'_>, operation: Operation, documents: &[Document], earlier: &[Finding]) -> Vec<Finding>;

    /// Checks how the chart's own values are written. The findings have their locations.
    fn lint_values(&self, _chart: &Chart, _values: &Merged<'_>) -> Vec<Finding> {
        Vec::new()
    }

    /// Returns the lines of the values that have made a template fail.
    fn explain_failure(&self, _chart: &Chart, _values: &Merged<'_>, _reason: &str) -> Option<String> {
        None
    }

    /// Corrects the hints for unknown settings that are values of the chart.
    fn suggest_own_values(&self, _mistakes: &mut [Finding], _values: &Value) {}

    /// Fills in the parts of documents that depend on other documents.
    fn complete(&self, _job: Job<'_>, _documents: &mut [Document]) {}

    /// Renders the notes, or returns the warning that says why it can't.
    fn notes(&self, _job: Job<'_>) -> Result<Option<String>, Box<Finding>> {
        Ok(None)
    }
}

/// Values in their two parts.
struct SplitValues<'v> {
    settings: Cow<'v, Value>,
    /// The chart's own values, with their defaults. Null if it can't have any.
    custom: Value,
    /// The findings about them.
    findings: Vec<Finding>,
}

impl<'v> SplitValues<'v> {
    fn only_settings(values: &'v Value) -> Self {
        Self { settings: Cow::Borrowed(values), custom: Value::Null, findings: Vec::new() }
    }
}

/// All that the templates need for one release.
#[derive(Clone, Copy)]
struct Job<'a> {
    renderer: &'a Renderer,
    topology: &'a Topology,
    custom: &'a Value,
    /// All values, as they were merged. Templates don't get them.
    values: &'a Value,
    /// What `config_checksum()` writes. Each pass needs it, and choosing it reads all values and files.
    checksum_marker: &'a OnceCell<String>,
    /// What `tpl`, `fromJson` and `fromYaml` have made of values. It can name objects that exist, as the values can.
    derived_values: &'a OnceCell<Vec<Value>>,
}

struct BuiltIn;

impl Stages for BuiltIn {
    fn split<'v>(&self, _: &Renderer, values: &'v Value) -> Result<SplitValues<'v>, Error> {
        Ok(SplitValues::only_settings(values))
    }

    fn render(&self, Job { renderer, topology, .. }: Job<'_>) -> Result<Vec<Document>, Error> {
        renderer
            .templates
            .render_built_in(&renderer.chart, &templates::variables(&context::build(topology, &renderer.chart))?)
    }

    fn check(&self, job: Job<'_>, operation: Operation, documents: &[Document], _: &[Finding]) -> Vec<Finding> {
        if operation != Operation::Lint && !job.topology.has_foreign_parts() {
            return Vec::new();
        }
        match objects::parse(documents) {
            Ok(manifests) => check::findings(&manifests, job.topology, job.custom, operation),
            Err(findings) => findings,
        }
    }
}

/// A chart that is ready to render. [`render()`](crate::render()) has one for the built-in chart; create one for your own.
///
/// Create it once, and share it among threads.
///
/// # Example
///
/// ```
/// use std::thread;
///
/// use rqchart::values::Layer;
/// use rqchart::{Chart, Input, Operation, Renderer, Target};
///
/// let chart = Chart::embedded().with_values("replicas: 5"); // or Chart::from_files
/// let renderer = &Renderer::new(chart)?;
/// let render = |name| {
///     let values = renderer.merge(&[Layer::Set("storage.size=20Gi")]);
///     Input { renderer, target: &Target::new(name, "databases"), values: &values }.run(Operation::Render)
/// };
/// thread::scope(|scope| {
///     let threads = ["orders", "users"].map(|name| scope.spawn(move || render(name)));
///     for thread in threads {
///         let manifests = thread.join().unwrap()?.into_manifests()?;
///         assert!(manifests.to_string().contains("replicas: 5"));
///     }
///     Ok::<(), Box<dyn std::error::Error>>(())
/// })?;
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone)]
pub struct Renderer {
    chart: Arc<Chart>,
    templates: templates::Templates,
    stages: Arc<dyn Stages>,
}

// Rendering changes nothing in a renderer, so a panic elsewhere leaves it intact.
impl UnwindSafe for Renderer {}
impl RefUnwindSafe for Renderer {}

/// Names the chart, without the text of its files.
impl fmt::Debug for Renderer {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Renderer").field("chart", self.chart.info()).finish_non_exhaustive()
    }
}

impl Renderer {
    /// Prepares a chart for rendering.
    ///
    /// A chart of your own overrides the key `chart` of the values, as `--chart` does. The built-in chart refuses values that name another.
    ///
    /// # Errors
    ///
    /// When a template of an edited chart has a syntax error, or uses a filter, component or template that does not
    /// exist. When the schema of its own values can't be read.
    pub fn new(chart: Chart) -> Result<Self, Error> {
        if chart.is_built_in() {
            return Ok(Self { chart: chart.into(), templates: templates::Templates::new(), stages: Arc::new(BuiltIn) });
        }
        let (stages, templates) = own_chart::OwnChart::prepare(&chart)?;
        Ok(Self { chart: chart.into(), templates, stages: Arc::new(stages) })
    }

    /// Prepares the built-in chart. A program that never calls [`new`](Self::new) is smaller, because it lacks the code for other charts.
    pub fn built_in() -> Self {
        Self { chart: Chart::embedded().into(), templates: templates::Templates::new(), stages: Arc::new(BuiltIn) }
    }

    /// Returns the chart that it renders.
    pub fn chart(&self) -> &Chart {
        &self.chart
    }

    /// Runs an operation on merged values. [`Input::run`](crate::Input::run) also locates the findings in their text.
    ///
    /// # Errors
    ///
    /// When a template uses a field that the context doesn't have, or writes a list or mapping into a text. Mistakes
    /// in values are not errors here but findings of the result.
    pub fn run(&self, operation: Operation, values: &Value, release: &Release) -> Result<Rendered, Error> {
        let SplitValues { settings, custom, mut findings } = self.split(values)?;
        let topology = match schema::read(&settings) {
            Ok(typed) => Box::new(self.resolve(typed, release)),
            Err(mut mistakes) => {
                self.stages.suggest_own_values(&mut mistakes, values);
                findings.extend(self.with_other_findings(mistakes, &settings, release));
                return Ok(Rendered::failed(findings));
            }
        };
        findings.extend(rules::findings(&topology));
        findings.extend(schema::check_parts(&settings));
        findings.extend(schema::lint_version(&settings, release.kube_version));
        let job = Job {
            renderer: self,
            topology: &topology,
            custom: &custom,
            values,
            checksum_marker: &OnceCell::new(),
            derived_values: &OnceCell::new(),
        };
        let mut documents = if has_error(&findings) { Vec::new() } else { self.stages.render(job)? };
        if !(documents.is_empty() || topology.patches.is_empty()) {
            findings.extend(patch::apply(&mut documents, &topology));
        }
        if !has_error(&findings) {
            binder::complete(&mut documents);
            add_extra_objects(&mut documents, &topology);
            if !documents.is_empty() {
                findings.extend(self.stages.check(job, operation, &documents, &findings));
            }
        }
        if has_error(&findings) {
            documents.clear();
        }
        self.stages.complete(job, &mut documents);
        let mut notes = None;
        if operation == Operation::Lint && !documents.is_empty() {
            notes = self.stages.notes(job).map_err(|warning| findings.push(*warning)).unwrap_or_default();
            findings.extend(simulate::single_faults(&Simulator::of(&topology)));
        }
        Ok(Rendered { topology: Some(topology), documents, findings, notes })
    }

    /// Separates the settings from the chart's own values, and from the key that names the chart.
    fn split<'v>(&self, values: &'v Value) -> Result<SplitValues<'v>, Error> {
        let mut split = self.stages.split(self, values)?;
        if let Some(named) = values.get(CHART_KEY) {
            split.findings.extend(reference::check(named, self.chart.is_built_in()));
            remove_chart_key(split.settings.to_mut());
        }
        Ok(split)
    }

    /// Returns the warnings of `lint` that need the text of the values.
    pub(crate) fn lint_values(&self, values: &Merged<'_>) -> Vec<Finding> {
        self.stages.lint_values(&self.chart, values)
    }

    /// Returns the lines of the values that have made a template fail.
    pub(crate) fn explain_failure(&self, values: &Merged<'_>, reason: &str) -> Option<String> {
        self.stages.explain_failure(&self.chart, values, reason)
    }

    /// Resolves the settings. A chart that extends the built-in one gives the database the labels of that one. They are in its
    /// selectors, so another name would stop all pods.
    fn resolve(&self, values: Values, release: &Release) -> Topology {
        let Some(base) = self.chart.base_info() else { return Topology::from_values(values, release) };
        let mut of_base = release.clone();
        of_base.chart = ChartInfo { app_version: release.chart.app_version.clone(), ..base.clone() };
        let mut topology = Topology::from_values(values, &of_base);
        topology.chart.clone_from(&release.chart.name);
        topology
    }

    /// Returns the topology and the chart's own values, unless a schema refuses the values.
    pub(crate) fn resolve_if_valid(
        &self,
        values: &Value,
        release: &Release,
    ) -> Result<Option<(Topology, Value)>, Error> {
        let SplitValues { settings, custom, findings } = self.split(values)?;
        let typed = schema::read_if_valid(&settings).filter(|_| findings.is_empty());
        Ok(typed.map(|typed| (self.resolve(typed, release), custom)))
    }

    /// Renders values as [`render_topology`](Self::render_topology) does. Returns `None` if a schema refuses them.
    pub(crate) fn render_if_valid(&self, values: &Value, release: &Release) -> Result<Option<Vec<Document>>, Error> {
        let resolved = self.resolve_if_valid(values, release)?;
        resolved.map(|(topology, custom)| self.render_topology(&topology, &custom, values)).transpose()
    }

    /// Renders a topology without judging it: rules are skipped, and findings of patches are ignored.
    pub(crate) fn render_topology(
        &self,
        topology: &Topology,
        custom: &Value,
        values: &Value,
    ) -> Result<Vec<Document>, Error> {
        let job = Job {
            renderer: self,
            topology,
            custom,
            values,
            checksum_marker: &OnceCell::new(),
            derived_values: &OnceCell::new(),
        };
        let mut documents = self.stages.render(job)?;
        if !topology.patches.is_empty() {
            patch::apply(&mut documents, topology);
        }
        binder::complete(&mut documents);
        add_extra_objects(&mut documents, topology);
        self.stages.complete(job, &mut documents);
        Ok(documents)
    }

    /// Adds the findings about settings that have no mistake themselves, so that users can correct everything at once.
    fn with_other_findings(&self, mut findings: Vec<Finding>, values: &Value, release: &Release) -> Vec<Finding> {
        if findings.len() <= MAX_FINDINGS
            && let Some(mut part) = schema::PartlyValid::new(values)
        {
            let topology = self.resolve(std::mem::take(&mut part.values), release);
            findings.extend(rules::findings(&topology).into_iter().filter(|finding| part.supports(finding)));
        }
        findings
    }

    /// Lets a function run the templates of an edited chart, to limit their time and memory. The built-in ones need no limits.
    #[must_use]
    #[doc(hidden)]
    pub fn with_runner(mut self, runner: fn(TemplateJob) -> Result<Vec<Document>, Error>) -> Self {
        self.templates.runner = runner;
        self
    }

    /// Returns what the schemas alone find in values: that of the settings, and that of the chart's own values.
    ///
    /// # Errors
    ///
    /// If the chart's own schema is invalid.
    #[doc(hidden)]
    pub fn validate(&self, values: &Value) -> Result<Vec<Finding>, Error> {
        let SplitValues { settings, mut findings, .. } = self.split(values)?;
        findings.extend(schema::read(&settings).err().unwrap_or_default());
        Ok(findings)
    }
}

/// Adds the objects of `extraObjects` where Helm installs their kinds.
fn add_extra_objects(documents: &mut Vec<Document>, topology: &Topology) {
    if topology.extra_objects.is_empty() {
        return;
    }
    documents.extend(topology.extra_objects.iter().enumerate().map(|(index, object)| Document {
        template: format!("extraObjects/{index}.yaml"),
        path: format!("/extraObjects/{index}"),
        text: writer::document(object),
    }));
    document::sort(documents);
}
