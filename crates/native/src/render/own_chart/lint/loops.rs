//! Finds a `set` in a loop whose variable is read after the loop. Tera drops the variable at the end of each iteration.

use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::rules::elsewhere::SET_IN_LOOP;

use super::{MAX_FINDINGS, warning};
use crate::Chart;
use crate::render::own_chart::tags::{Part, PartKind};
use crate::render::own_chart::writing::hint_for_set_in_loop;
use crate::render::own_chart::writing::names::{Binding, Names};
use crate::render::own_chart::writing::reserved::{SHARED_TEMPLATE, SHARED_VARIABLE};
use crate::render::own_chart::writing::rewrite::COMMON_VARIABLES;

pub(super) fn check(chart: &Chart) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (name, template) in chart.own_templates().chain(chart.notes()) {
        let names = Names::of(name, template);
        for set in names.bindings.iter().filter(|binding| binding.is_set_in_loop).take(MAX_FINDINGS) {
            let is_shared =
                name == SHARED_TEMPLATE && chart.templates_contain(&format!("{SHARED_VARIABLE}.{}", set.name));
            let is_lost = reads(&names, set.name).any(|at| is_lost_at(at, set, &names))
                || is_shared && is_lost_at(template.len(), set, &names);
            if is_lost && !is_shadow(set, &names, template) && findings.len() < MAX_FINDINGS {
                let part = Part { kind: PartKind::Statement, name, template, bytes: set.tag.clone() };
                let message =
                    format!("`{}` is read after this loop, but `set` changes it only for one iteration", set.name);
                findings.push(warning(&part, &SET_IN_LOOP, &message, &hint_for_set_in_loop(set.name)));
            }
        }
    }
    findings
}

/// Returns the offset of each place that reads a variable.
fn reads<'a>(names: &'a Names<'_>, name: &'a str) -> impl Iterator<Item = usize> {
    names.read.iter().filter(move |(_, path)| path[0] == name).map(|(part, _)| part.bytes.start)
}

/// Whether an offset is after the loop of a `set`, and nothing has defined the variable again.
fn is_lost_at(at: usize, set: &Binding<'_>, names: &Names<'_>) -> bool {
    let is_newer = |other: &Binding<'_>| other.name == set.name && other.scope.start > set.scope.start;
    at >= set.scope.end && !names.bindings.iter().any(|other| is_newer(other) && other.scope.contains(&at))
}

/// Whether each iteration hides an outer variable on purpose, as with `{% set labels = {...labels, "host": host} %}`. A sum is
/// meant to grow.
fn is_shadow(set: &Binding<'_>, names: &Names<'_>, template: &str) -> bool {
    let is_outer = |other: &Binding<'_>| {
        other.name == set.name && other.scope.start < set.scope.start && other.scope.end > set.scope.end
    };
    (COMMON_VARIABLES.contains(&set.name) || names.bindings.iter().any(is_outer))
        && !set.is_conditional
        && !template[set.tag.clone()].contains('+')
        && reads(names, set.name).any(|at| set.scope.contains(&at))
}
