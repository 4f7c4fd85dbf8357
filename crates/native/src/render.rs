//! Turns values into Kubernetes documents. [`Renderer`] runs every stage: schema, topology, rules, templates, patches,
//! checks.

mod binder;
pub mod bundle;
pub mod check;
pub(crate) mod cluster_env;
pub mod context;
mod filter;
mod patch;
pub(crate) mod rendered_release;
mod templates;

use std::fmt;
use std::panic::{RefUnwindSafe, UnwindSafe};

use rqchart_core::diagnostic::Finding;
use rqchart_core::release::Release;
use rqchart_core::simulate::{self, Simulator};
use rqchart_core::topology::Topology;
use rqchart_core::{rules, schema};
use serde_json::Value;

use crate::chart::Chart;
use crate::document::{self, Document};
use crate::findings::has_error;
use crate::{Error, objects, yaml_writer};

pub use templates::TemplateJob;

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
}

impl Rendered {
    /// Returns the result for invalid values: findings and no documents.
    pub fn failed(findings: Vec<Finding>) -> Self {
        Self { topology: None, documents: Vec::new(), findings }
    }

    /// Parses the documents and checks the objects against each other. An error removes all documents.
    fn check(&mut self) {
        let Some(topology) = self.topology.as_deref().filter(|_| !self.documents.is_empty()) else { return };
        match objects::parse(&self.documents) {
            Ok(manifests) => self.findings.extend(check::findings(&manifests, topology)),
            Err(findings) => self.findings.extend(findings.into_iter().map(Finding::from)),
        }
        if has_error(&self.findings) {
            self.documents.clear();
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
    chart: Chart,
    templates: templates::Templates,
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
    /// # Errors
    ///
    /// When a template of an edited chart has a syntax error, or uses a filter, component or template that does not
    /// exist.
    pub fn new(chart: Chart) -> Result<Self, Error> {
        Ok(Self { templates: templates::Templates::parse(&chart)?, chart })
    }

    /// Lets a function run the templates of an edited chart, to limit their time and memory. The built-in ones need no limits.
    #[doc(hidden)] // for the program
    #[must_use]
    pub fn with_runner(mut self, runner: fn(TemplateJob) -> Result<Vec<Document>, Error>) -> Self {
        if !self.chart.is_built_in() {
            self.templates.runner = runner;
        }
        self
    }

    /// Returns the chart that it renders.
    pub fn chart(&self) -> &Chart {
        &self.chart
    }

    /// Runs an operation on merged values. [`Input::run`](crate::Input::run) also locates the findings in their text.
    ///
    /// # Errors
    ///
    /// When a template uses a field that the context doesn't have, or writes a value without the filter `yaml`. Mistakes
    /// in values are not errors here but findings of the result.
    pub fn run(&self, operation: Operation, values: &Value, release: &Release) -> Result<Rendered, Error> {
        let mut rendered = self.render_unchecked(values, release)?;
        let has_foreign_parts = rendered.topology.as_deref().is_some_and(Topology::has_foreign_parts);
        if operation == Operation::Lint || has_foreign_parts || !self.chart.is_built_in() {
            rendered.check();
        }
        let is_simulated = operation == Operation::Lint && !rendered.documents.is_empty();
        if let Some(topology) = rendered.topology.as_deref().filter(|_| is_simulated) {
            rendered.findings.extend(simulate::single_faults(&Simulator::of(topology)));
        }
        Ok(rendered)
    }

    fn render_unchecked(&self, values: &Value, release: &Release) -> Result<Rendered, Error> {
        let typed = match schema::read(values) {
            Ok(typed) => typed,
            Err(findings) => return Ok(Rendered::failed(with_other_findings(findings, values, release))),
        };
        let topology = Box::new(Topology::from_values(typed, release));
        let mut findings = rules::findings(&topology);
        findings.extend(schema::check_parts(values));
        findings.extend(schema::lint_version(values, release.kube_version).into_iter().map(Finding::from));
        let mut documents = if has_error(&findings) { Vec::new() } else { self.render_templates(&topology)? };
        if !(documents.is_empty() || topology.patches.is_empty()) {
            findings.extend(patch::apply(&mut documents, &topology));
        }
        if has_error(&findings) {
            documents.clear();
        } else {
            binder::complete(&mut documents);
            add_extra_objects(&mut documents, &topology);
        }
        Ok(Rendered { topology: Some(topology), documents, findings })
    }

    /// Renders a topology without judging it: rules are skipped, and findings of patches are ignored.
    pub(crate) fn render_topology(&self, topology: &Topology) -> Result<Vec<Document>, Error> {
        let mut documents = self.render_templates(topology)?;
        if !topology.patches.is_empty() {
            patch::apply(&mut documents, topology);
        }
        binder::complete(&mut documents);
        add_extra_objects(&mut documents, topology);
        Ok(documents)
    }

    /// Renders the chart's templates, in the order in which Helm installs kinds.
    fn render_templates(&self, topology: &Topology) -> Result<Vec<Document>, Error> {
        self.templates.render(&self.chart, &context::build(topology, &self.chart))
    }
}

/// Adds the findings about settings that have no mistake themselves, so that users can correct everything at once.
fn with_other_findings(mut findings: Vec<Finding>, values: &Value, release: &Release) -> Vec<Finding> {
    if findings.len() <= rqchart_core::diagnostic::MAX_FINDINGS
        && let Some(mut part) = schema::PartlyValid::new(values)
    {
        let topology = Topology::from_values(std::mem::take(&mut part.values), release);
        findings.extend(rules::findings(&topology).into_iter().filter(|finding| part.supports(finding)));
    }
    findings
}

/// Adds the objects of `extraObjects` where Helm installs their kinds.
fn add_extra_objects(documents: &mut Vec<Document>, topology: &Topology) {
    if topology.extra_objects.is_empty() {
        return;
    }
    documents.extend(topology.extra_objects.iter().enumerate().map(|(index, object)| Document {
        template: format!("extraObjects/{index}.yaml"),
        path: format!("/extraObjects/{index}"),
        text: yaml_writer::document(object),
    }));
    document::sort(documents);
}
