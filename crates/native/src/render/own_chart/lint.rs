//! Finds expressions that render, but not as their author expects.
//!
//! The templates are rendered again, with a placeholder for each scalar. The YAML parser then says where each value stands.

mod names;
mod quotes;
mod text;
pub(super) mod values;

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use rqchart_core::diagnostic::{Code, Diagnostic, Finding, Rule, Severity};
use rqchart_core::internal::CustomSchema;

use super::tags::Part;
use super::writing::Pass;
use super::writing::placeholders::{Purpose, Recording, Written};
use super::writing::rewrite::Rewriting;
use super::writing::slots::{self, Slot};
use crate::Chart;
use crate::render::Job;
use crate::render::split::split;
pub(super) use quotes::can_be_an_error;

/// The most findings. Each needs a pass over its template.
const MAX_FINDINGS: usize = 100;

/// A finding about an expression, before it has its location.
struct Remark {
    site: usize,
    rule: &'static Rule,
    severity: Severity,
    message: String,
    hint: String,
}

impl Remark {
    fn warning(site: usize, rule: &'static Rule, message: &str, hint: &str) -> Self {
        Self { site, rule, severity: Severity::Warning, message: message.to_owned(), hint: hint.to_owned() }
    }

    fn locate(self, rewriting: &Rewriting, chart: &Chart) -> Finding {
        let location = rewriting.part(self.site, chart).location();
        let mut finding = Diagnostic::warning(Code::InvalidManifest, "", self.message).with_hint(self.hint);
        finding.severity = self.severity;
        Finding::from(finding.with_location(location)).with_rule(self.rule).without_values()
    }
}

/// A scalar of the output, with its values.
struct Scalar<'a> {
    slot: &'a Slot,
    is_in_valid_document: bool,
    /// The placeholders in its text.
    values: Vec<(Range<usize>, &'a Written)>,
    recording: &'a Recording,
    rewriting: &'a Rewriting,
    chart: &'a Chart,
}

impl Scalar<'_> {
    fn part(&self, written: &Written) -> Part<'_> {
        self.rewriting.part(written.site, self.chart)
    }

    /// Whether its key ends like the name of a file.
    fn has_extension(&self, extensions: &[&str]) -> bool {
        let extension = self.slot.field.as_ref().and_then(|key| key.rsplit_once('.'));
        extension.is_some_and(|(_, extension)| extensions.contains(&extension))
    }
}

pub(super) fn findings(job: Job<'_>, rewriting: &Arc<Rewriting>, schema: Option<&CustomSchema>) -> Vec<Finding> {
    let Ok(mut pass) = Pass::new(job) else { return Vec::new() };
    pass.names.retain(|name| pass.chart.is_own_template(name));
    let templates = job.renderer.templates.clone();
    let shared = Arc::clone(rewriting);
    let inspect = move || {
        let drafts = pass.run(&templates.engine(), Purpose::Inspect);
        let remarks = check_scalars(&drafts.texts, &drafts.recording, &shared, &pass.chart);
        (remarks, drafts.recording.missing)
    };
    let (mut remarks, missing) = job.renderer.templates.limited(inspect).unwrap_or_default();
    remarks.extend(names::check(&missing, job, rewriting, schema));
    let (errors, warnings): (Vec<_>, Vec<_>) = remarks.into_iter().partition(|it| it.severity == Severity::Error);
    let first = errors.into_iter().chain(warnings).take(MAX_FINDINGS);
    first.map(|remark| remark.locate(rewriting, &job.renderer.chart)).collect()
}

/// Returns at most one remark for each expression.
fn check_scalars(
    texts: &[(String, String)],
    recording: &Recording,
    rewriting: &Rewriting,
    chart: &Chart,
) -> Vec<Remark> {
    let mut remarks = BTreeMap::<usize, Remark>::new();
    let documents = texts.iter().flat_map(|(_, text)| split(text, true));
    let layouts: Vec<_> = documents.map(|document| slots::layout(&document)).collect();
    for (slot, is_in_valid_document) in layouts.iter().flat_map(|it| it.slots.iter().map(|slot| (slot, it.is_valid))) {
        let scalar =
            Scalar { slot, is_in_valid_document, values: recording.find(&slot.text), recording, rewriting, chart };
        for remark in quotes::check(&scalar).into_iter().chain(text::check(&scalar)) {
            if remarks.get(&remark.site).is_none_or(|known| known.severity != Severity::Error) {
                remarks.insert(remark.site, remark);
            }
        }
    }
    remarks.into_values().collect()
}
