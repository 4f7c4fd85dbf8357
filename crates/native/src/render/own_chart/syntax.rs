//! Explains the syntax of Helm, for which the engine's own error is of little help.

use std::collections::BTreeSet;

use rqchart_core::diagnostic::Location;
use rqchart_core::internal::manual::MANUAL;

use super::helm;
use super::tags::{self, Part, PartKind};
use crate::{Chart, Error};

/// The most mistakes that an error shows.
const MAX_SHOWN: usize = 20;

/// Returns a better error for templates that can't be parsed, if they have expressions or functions of Helm.
pub(super) fn explain(chart: &Chart, error: Error) -> Error {
    let mistakes: Vec<_> = chart.templates().flat_map(|(name, text)| helm::mistakes(name, text)).collect();
    if chart.is_helm_chart() || !mistakes.is_empty() && !chart.templates().any(|(name, _)| name.ends_with(".tera")) {
        return Error::Template { reason: crate::chart::helm::advice() };
    }
    let message = "this is the syntax of Helm, but the templates are written for Tera";
    // Alone, `{{ end }}` closes a statement that is half ported.
    let is_go = mistakes.iter().any(|(part, _)| !matches!(part.content(), "end" | "else"));
    let may_be_for_others = !mistakes.iter().any(|(part, _)| helm::is_certain(part)) && (is_go || has_dollar(chart));
    let raw_hint = if may_be_for_others { format!("\nhint: {}", Part::USE_RAW) } else { String::new() };
    match (report(mistakes.into_iter().map(|(part, hint)| (part, message.to_owned(), hint))), error) {
        (Some(Error::Template { reason }), _) => Error::Template { reason: reason + &raw_hint },
        (_, Error::Template { reason }) => Error::Template { reason: with_hints(reason) + &raw_hint },
        (_, error) => error,
    }
}

/// Returns a better error if a template has failed for an expression of Helm that the engine can parse. It takes
/// `{{ if .Values.debug }}` for a field of a variable `if`.
pub(super) fn explain_unknown_variable(chart: &Chart, error: Error) -> Error {
    let Error::Template { reason } = &error else { return error };
    let Some((variable, _)) = reason.strip_prefix("error: Variable `").and_then(|rest| rest.split_once('`')) else {
        return error;
    };
    let mut mistakes = chart.own_templates().flat_map(|(name, text)| helm::mistakes(name, text));
    if mistakes.any(|(part, _)| part.content().split(' ').next() == Some(variable)) {
        explain(chart, error)
    } else {
        error
    }
}

/// Whether a template has a variable of Prometheus, or the length of a shell's variable. Tera has no `$`.
fn has_dollar(chart: &Chart) -> bool {
    let is_foreign = |part: &Part<'_>| match part.kind {
        PartKind::Expression => part.content().split('"').step_by(2).any(|code| code.contains('$')),
        _ => part.is_comment_of_shell(),
    };
    chart.own_templates().any(|(name, text)| tags::parts_and_comments(name, text).iter().any(is_foreign))
}

/// Adds a hint for each filter or function that the engine doesn't know, and for nested mappings.
fn with_hints(reason: String) -> String {
    let names = ["Unknown filter `", "Unknown function `"].into_iter().flat_map(|start| reason.split(start).skip(1));
    let hint = |rest: &str| {
        let known = rest.split('`').next().and_then(helm::instead_of_function);
        format!("\nhint: {}", known.unwrap_or_else(|| format!("{MANUAL}/charts.md#filters-and-functions lists all")))
    };
    let mut hints: BTreeSet<_> = names.map(hint).collect();
    if reason.contains("Found `}}` but expected ,") {
        hints.insert("\nhint: `}}` ends the expression. If it closes a mapping, write `} }`".to_owned());
    }
    reason + &String::from_iter(hints)
}

/// Returns an error with the place, the message and the hint of each mistake, in the layout of the engine's own errors.
pub(super) fn report<'p>(mut mistakes: impl Iterator<Item = (Part<'p>, String, String)>) -> Option<Error> {
    let describe = |(part, message, hint): (Part<'_>, String, String)| {
        let Location { line, column, length, text, text_start, .. } = part.location();
        let (gutter, indent) = (" ".repeat(line.to_string().len()), " ".repeat(column - text_start));
        let (name, carets) = (part.name, "^".repeat(length));
        format!(
            "error: {message}\n{gutter}--> {name}:{line}:{column}\n{gutter} |\n{line} | {text}\n{gutter} | {indent}{carets}\nhint: {hint}"
        )
    };
    let mut described: Vec<_> = mistakes.by_ref().take(MAX_SHOWN).map(describe).collect();
    described.extend(Some(mistakes.count()).filter(|more| *more > 0).map(|more| format!("… and {more} more")));
    (!described.is_empty()).then(|| Error::Template { reason: described.join("\n\n") })
}
