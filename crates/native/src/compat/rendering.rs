//! [`Rendering`], which has [`Diagnostic`]s where [`Rendered`] has findings, and the functions that return it.

#![expect(deprecated)]

use rqchart_core::diagnostic::{Diagnostic, Finding, Findings};
use rqchart_core::release::{ChartInfo, Release};
use rqchart_core::topology::Topology;
use serde_json::Value;

use crate::values::Merged;
use crate::{Document, Error, Input, Manifests, Operation, Rendered, Renderer, input};

/// Superseded by [`Rendered`], whose findings also have their rules and corrections.
#[deprecated(note = "use `Rendered`")]
#[derive(Debug, Clone)]
pub struct Rendering {
    /// Superseded by [`Rendered::topology`].
    pub topology: Option<Box<Topology>>,
    /// Superseded by [`Rendered::documents`].
    pub documents: Vec<Document>,
    /// Superseded by [`Rendered::findings`].
    pub diagnostics: Vec<Diagnostic>,
}

impl Rendering {
    /// Superseded by [`Rendered::failed`].
    pub fn failed(diagnostics: Vec<Diagnostic>) -> Self {
        Self { topology: None, documents: Vec::new(), diagnostics }
    }

    /// Superseded by [`Rendered::into_manifests`].
    ///
    /// # Errors
    ///
    /// The findings, if the values are invalid.
    pub fn into_manifests(self) -> Result<Manifests, Findings> {
        self.widen().into_manifests()
    }

    fn narrow(Rendered { topology, documents, findings, .. }: Rendered) -> Self {
        Self { topology, documents, diagnostics: findings.into_iter().map(Into::into).collect() }
    }

    fn widen(self) -> Rendered {
        let findings = self.diagnostics.into_iter().map(Finding::from).collect();
        Rendered { topology: self.topology, documents: self.documents, findings, notes: None, chart: None }
    }
}

#[expect(clippy::missing_errors_doc, reason = "`run` has them")]
impl Renderer {
    /// Superseded by [`Renderer::run`] with [`Operation::Render`], whose findings also have their rules and corrections.
    #[deprecated(note = "use `Renderer::run` with `Operation::Render`")]
    pub fn render(&self, values: &Value, release: &Release) -> Result<Rendering, Error> {
        self.run(Operation::Render, values, release).map(Rendering::narrow)
    }

    /// Superseded by [`Renderer::run`] with [`Operation::Lint`], whose findings also have their rules and corrections.
    #[deprecated(note = "use `Renderer::run` with `Operation::Lint`")]
    pub fn lint(&self, values: &Value, release: &Release) -> Result<Rendering, Error> {
        self.run(Operation::Lint, values, release).map(Rendering::narrow)
    }
}

#[expect(clippy::missing_errors_doc, reason = "`run` has them")]
impl Input<'_> {
    /// Superseded by [`Input::run`] with [`Operation::Render`], whose findings also have their rules and corrections.
    #[deprecated(note = "use `Input::run` with `Operation::Render`")]
    pub fn render(&self) -> Result<Rendering, Error> {
        self.run(Operation::Render).map(Rendering::narrow)
    }

    /// Superseded by [`Input::run`] with [`Operation::Lint`], whose findings also have their rules and corrections.
    #[deprecated(note = "use `Input::run` with `Operation::Lint`")]
    pub fn lint(&self) -> Result<Rendering, Error> {
        self.run(Operation::Lint).map(Rendering::narrow)
    }
}

/// The same as [`input::run`].
///
/// # Errors
///
/// Those of `operation`.
#[deprecated(note = "use `Input::run`")]
pub fn render(
    merged: &Merged<'_>,
    release: Result<Release, Vec<Diagnostic>>,
    chart: &ChartInfo,
    operation: impl FnOnce(&Value, &Release) -> Result<Rendering, Error>,
) -> Result<Rendering, Error> {
    let widened = |values: &Value, release: &Release| operation(values, release).map(Rendering::widen);
    input::run(merged, release, chart, widened).map(Rendering::narrow)
}
