//! Checks the texts that a template builds and then parses itself, as in `VALUE | tpl | fromYaml`.

use rqchart_core::diagnostic::Finding;

use super::compare;
use super::intended::File;
use crate::Chart;
use crate::render::own_chart::lint::{MAX_FINDINGS, warning};
use crate::render::own_chart::tags::{self, Part, PartKind};
use crate::render::own_chart::writing::placeholders::{Parsed, Recording};
use crate::render::own_chart::writing::rewrite::Rewriting;

pub(super) const FILTERS: [&str; 2] = ["fromYaml", "fromJson"];

pub(super) fn check(recording: &Recording, rewriting: &Rewriting, chart: &Chart) -> Vec<Finding> {
    let mut findings = Vec::<Finding>::new();
    for parsed @ Parsed { draft, text, is_json, .. } in &recording.parsed {
        let file = File { draft, actual: text, is_json: *is_json, site: None };
        let Some(remark) = compare::check(&file, recording) else { continue };
        let finding = if remark.site == Recording::NO_SITE {
            let filter = FILTERS[usize::from(*is_json)];
            let Some(part) = find_call(filter, recording.site_after(parsed), rewriting, chart) else { continue };
            let message = format!("a variable in this text needs quotes or escapes, so {filter} reads something else");
            let hint = "pass it as in tpl(NAME=VALUE | toJson), and write {{ NAME }} as a whole value, without quotes";
            warning(&part, remark.rule, &message, hint)
        } else {
            remark.locate(rewriting, chart)
        };
        if findings.len() < MAX_FINDINGS && findings.iter().all(|known| known.location != finding.location) {
            findings.push(finding);
        }
    }
    findings
}

/// Returns the tag that has called a filter. Filters don't know their place, so this is the last such tag up to the expression that
/// was written next, or else the first one in the chart.
fn find_call<'c>(filter: &str, next: Option<usize>, rewriting: &'c Rewriting, chart: &'c Chart) -> Option<Part<'c>> {
    let next = next.map(|site| rewriting.part(site, chart));
    let mut call = None;
    for (name, text) in chart.own_templates() {
        for part in tags::parts(name, text) {
            let is_before = next.as_ref().is_some_and(|next| next.name == name && part.bytes.start <= next.bytes.start);
            if part.kind != PartKind::Text && part.text().contains(filter) && (is_before || call.is_none()) {
                call = Some(part);
            }
        }
    }
    call
}
