//! Finds expressions that render, but not as their author expects.
//!
//! The templates are rendered again, with a placeholder for each scalar. The YAML parser then says where each value stands.

mod entries;
mod helm_meaning;
mod inner_files;
mod loops;
mod names;
mod quotes;
mod text;
mod unfilled;
mod unknown_names;
pub(super) mod values;

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::sync::Arc;

use rqchart_core::diagnostic::{Code, Finding, Rule, Severity};
use rqchart_core::internal::CustomSchema;

use super::tags::Part;
use super::writing::Pass;
use super::writing::placeholders::{Purpose, Recording, Written};
use super::writing::rewrite::Rewriting;
use super::writing::slots::{self, Slot};
use crate::render::Job;
use crate::render::split::split;
use crate::{Chart, Document};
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
        let mut finding = warning(&rewriting.part(self.site, chart), self.rule, &self.message, &self.hint);
        finding.severity = self.severity;
        finding
    }
}

fn warning(part: &Part<'_>, rule: &'static Rule, message: &str, hint: &str) -> Finding {
    let warning = Finding::warning(Code::InvalidManifest, "", message).with_hint(hint);
    warning.with_location(part.location()).with_rule(rule).without_values()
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
    let Some(pass) = own_pass(job, rewriting) else { return Vec::new() };
    let templates = job.renderer.templates.clone();
    let shared = Arc::clone(rewriting);
    let inspect = move || {
        let drafts = pass.run(&templates.engine(), Purpose::Inspect);
        let mut remarks = check_scalars(&drafts.texts, &drafts.recording, &shared, &pass.chart);
        remarks.extend(helm_meaning::check_operands(&drafts.recording));
        (remarks, drafts.recording.missing)
    };
    let (mut remarks, missing) = job.renderer.templates.limited(inspect).unwrap_or_default();
    remarks.extend(names::check(&missing, job, rewriting, schema));
    let (errors, warnings): (Vec<_>, Vec<_>) = remarks.into_iter().partition(|it| it.severity == Severity::Error);
    let first = errors.into_iter().chain(warnings).take(MAX_FINDINGS);
    first.map(|remark| remark.locate(rewriting, &job.renderer.chart)).collect()
}

/// Adds the warnings that only `lint` needs. A line that has a finding about a name or a file gets no second one.
pub(super) fn add_slower_checks(
    findings: &mut Vec<Finding>,
    job: Job<'_>,
    rewriting: &Arc<Rewriting>,
    schema: Option<&CustomSchema>,
    documents: &[Document],
) {
    let chart = &job.renderer.chart;
    let mut more = inner_files::check(job, rewriting, documents);
    more.extend(unknown_names::check(job, rewriting, schema));
    let line = |finding: &Finding| finding.location.as_ref().map(|at| (at.source.clone(), at.line));
    let known: BTreeSet<_> = findings.iter().map(line).collect();
    findings.extend(more.into_iter().filter(|finding| !known.contains(&line(finding))));
    findings.extend(helm_meaning::check_comments(chart));
    findings.extend(loops::check(chart));
    findings.extend(unfilled::check(job, rewriting));
}

/// Returns a pass over the chart's own templates.
fn own_pass(job: Job<'_>, rewriting: &Rewriting) -> Option<Pass> {
    let mut pass = Pass::new(job, rewriting).ok()?;
    pass.names.retain(|name| pass.chart.is_own_template(name));
    Some(pass)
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
        for remark in quotes::check(&scalar).into_iter().chain(text::check(&scalar)).chain(helm_meaning::check(&scalar))
        {
            if remarks.get(&remark.site).is_none_or(|known| known.severity != Severity::Error) {
                remarks.insert(remark.site, remark);
            }
        }
    }
    remarks.into_values().collect()
}
