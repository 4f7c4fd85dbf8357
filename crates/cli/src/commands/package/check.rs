//! Checks a chart before it is packed.

use rqchart::internal::chart::NamedChart;
use rqchart::internal::input;
use rqchart::{Chart, Finding, Input, Operation, Rendered, Target, values};
use rqchart_core::internal::diagnostic::{Code, Severity, is_within};
use rqchart_core::internal::rules::elsewhere::CHART_REFERENCE;
use rqchart_core::schema;

use crate::failure::Failure;
use crate::input::chart::parse_version;
use crate::render::watchdog;
use crate::report;

/// Returns the findings about values for a chart. The schemas alone judge them: a release may add what the rules would miss.
pub(super) fn values(chart: &Chart, name: &str, text: &str) -> Result<Vec<Finding>, Failure> {
    let (merged, renderer) = (values::file(name, text.as_bytes()), watchdog::renderer(chart.clone()));
    let rendered = input::run(&merged, Target::default().check(chart.info()), chart.info(), |values, _| {
        // A broken chart gets its warning later.
        let findings = renderer.and_then(|renderer| renderer.validate(values));
        let mut findings = findings.unwrap_or_else(|_| schema::read(values).err().unwrap_or_default());
        findings.retain(|finding| !is_left_to_users(finding) && !finding.has_id(CHART_REFERENCE.id));
        findings.extend(NamedChart::refuse_in_chart(&merged));
        Ok(Rendered::failed(findings))
    })?;
    Ok(rendered.findings)
}

/// Whether it is about one of the chart's own values that each release must set.
fn is_left_to_users(finding: &Finding) -> bool {
    finding.code == Code::MissingKey && is_within(&finding.path, "/custom")
}

/// Warns if a chart doesn't render with its own values, and of mistakes in its files. It is packed anyway, because a release may add
/// the values that are missing.
pub(crate) fn warn(chart: &Chart) {
    let rendered = watchdog::renderer(chart.clone()).and_then(|renderer| {
        Input { renderer: &renderer, target: &Target::default(), values: &renderer.merge(&[]) }.run(Operation::Lint)
    });
    let mut findings = match rendered {
        Ok(rendered) => rendered.findings,
        Err(error) => return report::warning(&format!("the chart is packed, but doesn't render: {error}")),
    };
    // Warnings about settings are for the release that has them.
    findings.retain(|finding| finding.is_error() || finding.path.is_empty());
    if input::has_error(&findings) {
        report::warning("the chart is packed, but doesn't render with its own values:");
    }
    for finding in &mut findings {
        finding.severity = Severity::Warning;
    }
    report::findings(&findings);
}

pub(super) fn warn_of_version(version: &str) {
    if let Err(advice) = parse_version(version) {
        report::warning(&format!("Helm refuses the version {version}, or doesn't find it in a registry: {advice}"));
    }
}

pub(super) fn warn_of_app_version(version: &str) {
    report::warning(&format!(
        "--app-version is the version of rqlite, so the database gets the image rqlite/rqlite:{version}. If it is the version of your \
         application, leave the flag out, and put the tag into the chart's values below `custom`"
    ));
}
