//! The path from text to findings with their places: merged values → rendering → findings located in the text.

mod global_values;
mod unfinished_values;

use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::rules::elsewhere::REMOVED_DEFAULTS;
use rqchart_core::internal::simulate::{self, Scenario, Simulator};
use rqchart_core::release::{ChartInfo, Release};
use serde_json::Value;

use crate::chart::reference;
use crate::findings::{hide_secrets, limited, locate_all, mark_free_text, show_names, sort_by_location};
use crate::target::Target;
use crate::values::{self, Layer, Merged};
use crate::{Error, Operation, Rendered, Renderer};

pub use crate::findings::{has_error, is_readable, locate};

/// A chart, a release and layers of values: what one rendering needs.
///
/// # Example
///
/// ```
/// use rqchart::values::Layer;
/// use rqchart::{Chart, Input, Operation, Renderer, Target};
///
/// let renderer = Renderer::new(Chart::embedded())?;
/// let file = Layer::File { name: "values.yaml", text: b"replicas: 4\n" };
/// let values = renderer.merge(&[file, Layer::Set("storage.size=20Gi")]);
///
/// let rendered = Input { renderer: &renderer, target: &Target::default(), values: &values }.run(Operation::Render)?;
/// assert_eq!(rendered.documents.last().unwrap().kind(), "StatefulSet");
/// let finding = &rendered.findings[0];
/// assert_eq!((finding.code.name(), finding.location.as_ref().unwrap().column), ("even-voters", 11));
/// # Ok::<(), rqchart::Error>(())
/// ```
#[derive(Debug, Clone, Copy)]
pub struct Input<'a> {
    /// The chart, ready to render.
    pub renderer: &'a Renderer,
    /// The release, as the user wrote it.
    pub target: &'a Target,
    /// The values, merged by [`Renderer::merge`].
    pub values: &'a Merged<'a>,
}

impl Input<'_> {
    /// Runs an operation, as [`Renderer::run`] does, and locates each finding in the text of the values.
    ///
    /// # Errors
    ///
    /// As for [`Renderer::run`].
    pub fn run(&self, operation: Operation) -> Result<Rendered, Error> {
        let chart = self.renderer.chart().info();
        run(self.values, self.target.check(chart), chart, |values, release| {
            let warnings = || self.renderer.lint_values(self.values);
            let mut rendered =
                self.renderer.run(operation, values, release).map_err(|error| self.with_cause(error, &warnings()))?;
            if operation == Operation::Lint {
                rendered.findings.extend(warnings());
            }
            Ok(rendered)
        })
    }

    /// A template that fails without a default has no mistake itself, so its error names the key that has removed the default.
    fn with_cause(&self, error: Error, warnings: &[Finding]) -> Error {
        let Error::Template { reason } = &error else { return error };
        let removal = warnings.iter().find(|warning| warning.has_id(REMOVED_DEFAULTS.id));
        if let Some((cause, at)) = removal.and_then(|cause| Some((cause, cause.location.as_ref()?))) {
            return Error::Template { reason: format!("{reason}\n\n{}:{}:{}: {cause}", at.source, at.line, at.column) };
        }
        match self.renderer.explain_failure(self.values, reason) {
            Some(cause) => Error::Template { reason: format!("{cause}\n\n{reason}") },
            None => error,
        }
    }

    /// Returns the result for values whose chart can't be loaded: that error at its line, and the mistakes in the text.
    #[doc(hidden)]
    pub fn without_chart(&self, error: &Finding) -> Rendered {
        let chart = self.renderer.chart().info();
        run(self.values, self.target.check(chart), chart, |_, _| Ok(Rendered::failed(vec![error.clone()])))
            .expect("only the operation can fail")
    }
}

impl Renderer {
    /// Merges layers of values, over the values that the chart itself brings.
    pub fn merge<'a>(&'a self, layers: &[Layer<'a>]) -> Merged<'a> {
        let own = self.chart().own_values().map(|text| Layer::File { name: CHART_VALUES, text: text.as_bytes() });
        values::merge(&own.into_iter().chain(layers.iter().copied()).collect::<Vec<_>>())
    }
}

/// Name of the chart's own values in findings.
pub const CHART_VALUES: &str = "the chart's values.yaml";

/// Runs an operation on merged values, and locates its findings in their text. [`Input`] calls it.
///
/// An invalid release doesn't stop it: the values are judged for a placeholder, so that one run reports all mistakes.
///
/// # Errors
///
/// Those of `operation`.
pub fn run(
    merged: &Merged<'_>,
    release: Result<Release, Vec<Finding>>,
    chart: &ChartInfo,
    operation: impl FnOnce(&Value, &Release) -> Result<Rendered, Error>,
) -> Result<Rendered, Error> {
    let (release, release_findings) = match release {
        Ok(release) => (release, Vec::new()),
        Err(findings) => (placeholder(chart), findings),
    };
    let mut rendered =
        if is_readable(merged) { operation(merged.values(), &release)? } else { Rendered::failed(Vec::new()) };
    let mut findings = merged.findings().to_vec();
    // A value that is ambiguous as text has its finding already: judging its meaning would add a second one.
    let ambiguous: Vec<_> = findings.iter().map(|finding| (finding.path.clone(), finding.is_error())).collect();
    // A warning can't stand for an error, because nothing is rendered then.
    let is_known = |finding: &Finding| {
        ambiguous.iter().any(|(path, is_error)| *path == finding.path && (*is_error || !finding.is_error()))
    };
    let is_new = |finding: &Finding| finding.path.is_empty() || !is_known(finding);
    let found = release_findings.into_iter().chain(limited(std::mem::take(&mut rendered.findings)));
    let with_location = |finding: Finding| if finding.location.is_some() { finding } else { locate(finding, merged) };
    findings.extend(found.filter(is_new).map(with_location));
    findings.extend(global_values::check(merged.values()).into_iter().map(|finding| locate(finding, merged)));
    findings.extend(reference::check_empty(merged).map(|finding| locate(finding, merged)));
    unfinished_values::explain(&mut findings, merged);
    let mut findings = limited(findings);
    hide_secrets(&mut findings, merged);
    mark_free_text(&mut findings, merged);
    for finding in &mut findings {
        show_names(finding, &[release.name.as_str(), release.namespace.as_str()]);
    }
    if has_error(&findings) {
        rendered = Rendered::failed(Vec::new());
    }
    rendered.findings = sort_by_location(findings);
    Ok(rendered)
}

/// A valid release, to judge values without one.
fn placeholder(chart: &ChartInfo) -> Release {
    Target::default().check(chart).expect("the default target is valid")
}

/// Reads a scenario for a cluster. Its findings are located in the text; with an error among them there is no scenario.
pub fn scenario(merged: &Merged<'_>, simulator: &Simulator) -> (Option<Scenario>, Vec<Finding>) {
    let (scenario, findings) = match is_readable(merged).then(|| simulate::read(merged.values(), simulator)) {
        Some(Ok(scenario)) => (Some(scenario), Vec::new()),
        Some(Err(findings)) => (None, findings),
        None => (None, Vec::new()),
    };
    let findings = locate_all(findings, merged);
    (scenario.filter(|_| !findings.iter().any(Finding::is_error)), findings)
}
