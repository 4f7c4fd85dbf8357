//! From arguments to a rendering: read the files, merge the values, render.

pub(crate) mod cluster_objects;
pub(crate) mod parallel;
pub(crate) mod watchdog;

use rqchart::uploads::Upload;
use rqchart::values::Layer;
use rqchart::{Chart, Input, Renderer, Rendering, Target};
use rqchart_core::diagnostic::Diagnostic;

use crate::failure::Failure;
use crate::flags::{ReleaseArgs, ValueArgs};
use crate::input::chart;
use crate::input::content::File;
use crate::input::files::{self, display_name};
use crate::input::sources::Sources;

/// The operation to run on the values.
#[derive(Clone, Copy)]
pub(crate) enum Operation {
    /// [`Input::render`]
    Render,
    /// [`Input::lint`]
    Lint,
}

impl Operation {
    pub(crate) fn run(self, input: &Input<'_>) -> Result<Rendering, rqchart::Error> {
        match self {
            Self::Render => input.render(),
            Self::Lint => input.lint(),
        }
    }

    /// Runs it for one of several releases, and adds the places to which that release uploads its backups.
    pub(crate) fn run_with_uploads(
        self,
        input: &Input<'_>,
        uploads: &mut Vec<Upload>,
    ) -> Result<Rendering, rqchart::Error> {
        let rendering = self.run(input)?;
        uploads.extend(rendering.topology.iter().flat_map(|topology| Upload::from_values(topology, input.values)));
        Ok(rendering)
    }
}

/// Reads what the arguments name and runs an operation on it.
pub(crate) fn run(operation: Operation, release: &ReleaseArgs, values: &ValueArgs) -> Result<Rendering, Failure> {
    let chart = chart::load(release.place.chart.as_deref())?;
    let sources = Sources::read(values, &mut files::read)?;
    run_loaded(operation, release, chart, &sources)
}

/// Runs an operation on a chart and sources of values that were read.
pub(crate) fn run_loaded(
    operation: Operation,
    release: &ReleaseArgs,
    chart: Chart,
    sources: &Sources<'_>,
) -> Result<Rendering, Failure> {
    let renderer = watchdog::renderer(chart)?;
    run_prepared(release, &renderer, sources, &[], |input| operation.run(input))
}

/// Runs an operation with a renderer that several clusters can share. `files` are layers over the sources.
pub(crate) fn run_prepared(
    release: &ReleaseArgs,
    renderer: &Renderer,
    sources: &Sources<'_>,
    files: &[File],
    operation: impl FnOnce(&Input<'_>) -> Result<Rendering, rqchart::Error>,
) -> Result<Rendering, Failure> {
    let mut layers = sources.layers();
    layers.extend(files.iter().map(|(name, text)| Layer::File { name: display_name(name), text }));
    let values = renderer.merge(&layers);
    let link_finding = sources.link_finding(values.values());
    if let Some(finding) = link_finding.clone().filter(Diagnostic::is_error) {
        return Ok(Rendering::failed(values.diagnostics().iter().cloned().chain([finding]).collect()));
    }
    let target = release.over(sources.target());
    if let Err(findings) = target.versions() {
        return Err(Failure::findings(&findings));
    }
    let input = Input { renderer, target: &target, values: &values };
    let mut rendering = operation(&input)?;
    rendering.diagnostics.extend(link_finding);
    Ok(rendering)
}

impl ReleaseArgs {
    /// Lays the arguments over the release of a link.
    fn over(&self, link: Target) -> Target {
        let place = &self.place;
        Target {
            name: self.name.clone().unwrap_or(link.name),
            namespace: place.namespace.clone().unwrap_or(link.namespace),
            kube_version: place.kube_version.clone().or(link.kube_version),
            api_versions: if place.api_versions.is_empty() { link.api_versions } else { place.api_versions.clone() },
        }
    }
}
