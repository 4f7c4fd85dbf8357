//! The stages for a chart that was made of files: it can have values of its own, and its files can have mistakes.

mod checksum;
mod custom;
mod files;
mod functions;
mod helm;
mod includes;
mod lint;
mod misplaced;
mod notes;
mod output;
mod syntax;
mod tags;
mod trace;
mod variables;
mod writing;

use std::borrow::Cow;
use std::cell::LazyCell;
use std::sync::Arc;

use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::{CUSTOM, CustomSchema};
use serde_json::{Value, json};

use super::templates::{self, Templates};
use super::{Job, Operation, Renderer, SplitValues, Stages, check};
use crate::chart::{CUSTOM_SCHEMA, Chart, condition, embedded_file};
use crate::findings::has_error;
use crate::values::Merged;
use crate::{Document, Error, document, objects};
use includes::{Fault, WrongInclude};
use trace::Trace;
use writing::rewrite::Rewriting;

/// What is known about a chart before any release.
pub(super) struct OwnChart {
    schema: Option<Arc<CustomSchema>>,
    includes: Vec<WrongInclude>,
    /// The error if its own values name a chart.
    names_chart: Option<Finding>,
    /// The warnings of every operation.
    warnings: Vec<Finding>,
    /// `template` has no such warnings, because pipelines that have pinned a chart must keep working with `--strict`.
    lint_warnings: Vec<Finding>,
    rewriting: Arc<Rewriting>,
    /// Whether `template` must look for the quotes of the filter `yaml` too.
    may_quote_in_text: bool,
}

impl OwnChart {
    pub(super) fn prepare(chart: &Chart) -> Result<(Self, Templates), Error> {
        let (rewriting, templates) = writing::parse(chart, functions::engine)?;
        let schema = chart.custom_schema()?;
        for (name, text) in chart.templates() {
            let Some((path, schema)) = condition::find(text).zip(schema.as_ref()) else { continue };
            let mut keys = path.split('.');
            if keys.next() == Some(CUSTOM) && !schema.allows(keys) {
                return Err(templates::unknown_condition(name, path));
            }
        }
        let own = Self {
            schema: schema.map(Arc::new),
            includes: includes::find(chart),
            names_chart: files::named_chart(chart),
            warnings: files::dependencies(chart).into_iter().collect(),
            lint_warnings: [
                Vec::from_iter(files::outdated_scripts(chart)),
                files::ignored_fields(chart),
                files::unused(chart),
                files::conditions(chart),
                Vec::from_iter(rewriting.shared.is_none().then(|| files::unreached_throw(chart)).flatten()),
            ]
            .concat(),
            may_quote_in_text: lint::can_be_an_error(&rewriting, chart),
            rewriting,
        };
        Ok((own, templates))
    }

    fn check_documents(
        &self,
        job: Job<'_>,
        operation: Operation,
        documents: &[Document],
        earlier: &[Finding],
    ) -> Vec<Finding> {
        let chart = &job.renderer.chart;
        let trace = LazyCell::new(|| Trace::record(job, &self.rewriting));
        let mut manifests = Vec::new();
        let mut findings = Vec::new();
        for document in documents {
            let explain = |error| output::explain_invalid(error, document, chart, &self.includes, (*trace).as_ref());
            match objects::parse(std::slice::from_ref(document)) {
                Ok(parsed) => manifests.extend(parsed),
                Err(errors) => findings.extend(errors.into_iter().map(explain)),
            }
        }
        if findings.is_empty() {
            let with_derived = job.derived_values.get().map(|derived| json!([job.custom, derived]));
            findings =
                check::findings(&manifests, job.topology, with_derived.as_ref().unwrap_or(job.custom), operation);
            for object in manifests.iter().zip(documents) {
                output::locate_missing_namespace(&mut findings, object, || (*trace).as_ref());
                findings.extend(output::check_fields(object, chart, operation, earlier, || (*trace).as_ref()));
            }
            let is_reported = |it: &&WrongInclude| operation == Operation::Lint || it.fault == Fault::Indentation;
            findings.extend(self.includes.iter().filter(is_reported).map(WrongInclude::warning));
        }
        findings
    }
}

impl Stages for OwnChart {
    fn split<'v>(&self, renderer: &Renderer, values: &'v Value) -> Result<SplitValues<'v>, Error> {
        let mut findings = Vec::from_iter(self.names_chart.clone());
        let Some(schema) = self.schema.clone() else {
            return Ok(SplitValues { findings, ..SplitValues::only_settings(values) });
        };
        let mut settings = values.clone();
        let custom = settings.as_object_mut().and_then(|map| map.shift_remove(CUSTOM)).unwrap_or_default();
        let result = renderer.templates.limited(move || schema.read(custom)).unwrap_or_else(|_| {
            Err("checking the values with it needs more time or memory than a chart may take".to_owned())
        });
        let (custom, mistakes) = result.map_err(|reason| Error::Chart { file: CUSTOM_SCHEMA.to_owned(), reason })?;
        findings.extend(mistakes);
        Ok(SplitValues { settings: Cow::Owned(settings), custom, findings })
    }

    fn render(&self, job: Job<'_>) -> Result<Vec<Document>, Error> {
        let mut documents = writing::render(job, &self.rewriting)?;
        if job.renderer.chart.extends_built_in() {
            // As with `extraObjects`, the database's objects come first in each kind. Readers take the first StatefulSet for it.
            documents.sort_by_cached_key(|document| embedded_file(&format!("{}.tera", document.template)).is_none());
            document::sort(&mut documents);
        }
        Ok(documents)
    }

    fn check(&self, job: Job<'_>, operation: Operation, documents: &[Document], earlier: &[Finding]) -> Vec<Finding> {
        let is_lint = operation == Operation::Lint;
        let mut in_expressions = Vec::new();
        if is_lint || self.may_quote_in_text {
            in_expressions = lint::findings(job, &self.rewriting, self.schema.as_deref());
        }
        // The other checks would only find its effects.
        if has_error(&in_expressions) {
            in_expressions.retain(|finding| finding.is_error() || is_lint);
            return in_expressions;
        }
        if is_lint {
            lint::add_slower_checks(&mut in_expressions, job, &self.rewriting, self.schema.as_deref(), documents);
        }
        let mut findings = self.check_documents(job, operation, documents, earlier);
        // A warning can be the cause of an error.
        if is_lint || has_error(&findings) {
            findings.extend(in_expressions);
        }
        let lint_warnings = if is_lint { &self.lint_warnings[..] } else { &[] };
        findings.extend(self.warnings.iter().chain(lint_warnings).cloned().map(Finding::without_values));
        findings
    }

    fn lint_values(&self, chart: &Chart, values: &Merged<'_>) -> Vec<Finding> {
        self.schema.as_ref().map_or_else(Vec::new, |schema| lint::values::findings(values, chart, schema))
    }

    fn explain_failure(&self, chart: &Chart, values: &Merged<'_>, reason: &str) -> Option<String> {
        writing::locate_failed_value(values, reason)
            .or_else(|| lint::values::keys_without_values(values, chart, reason))
    }

    fn suggest_own_values(&self, mistakes: &mut [Finding], values: &Value) {
        if let Some(schema) = &self.schema {
            misplaced::correct(mistakes, values, schema);
        }
    }

    fn complete(&self, job: Job<'_>, documents: &mut [Document]) {
        checksum::complete(documents, checksum::marker(job));
    }

    fn notes(&self, job: Job<'_>) -> Result<Option<String>, Box<Finding>> {
        notes::render(job, &self.rewriting)
    }
}
