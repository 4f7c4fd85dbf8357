//! Explains two mistakes for which the engine's own error is of little help: the syntax of Helm, and a missing filter `yaml`.

use rqchart_core::diagnostic::Location;
use rqchart_core::manual::MANUAL;

use super::tags::{self, Part, PartKind};
use super::trace::Trace;
use crate::render::filter::UNFILTERED;
use crate::{Chart, Error};

const FOR_HELM: &str =
    "this is a Helm chart; rqchart only renders charts that extend or copy its own (rqchart create --extend)";

/// The most mistakes that an error shows.
const MAX_SHOWN: usize = 20;

/// Returns an error about the expressions that are written for Helm, if there are any.
pub(super) fn explain_helm(chart: &Chart) -> Option<Error> {
    let parts = chart.templates().flat_map(|(name, text)| tags::parts(name, text));
    let expressions = parts.filter(|part| part.kind == PartKind::Expression);
    let mistakes: Vec<_> = expressions.filter_map(|part| Some((instead_of_helm(part.content())?, part))).collect();
    mistakes.first()?;
    if !chart.templates().any(|(name, _)| name.ends_with(".tera")) {
        return Some(Error::Template { reason: FOR_HELM.to_owned() });
    }
    report(
        "this is the syntax of Helm, but the templates are written for Tera",
        mistakes.iter().map(|(hint, part)| (part, hint.clone())),
    )
}

/// Returns what to write for an expression of Helm. `None` if it isn't one.
fn instead_of_helm(expression: &str) -> Option<String> {
    let words: Vec<_> = expression.split([' ', '(', ')', '|']).map(|word| word.trim_start_matches('$')).collect();
    let object = words.iter().find(|word| word.strip_prefix('.').is_some_and(|it| it.starts_with(char::is_uppercase)));
    if ["include ", "template "].iter().any(|start| expression.starts_with(start)) {
        return Some(r#"write {% include "_NAME.tera" %}, and put that text into templates/_NAME.tera"#.to_owned());
    }
    let (variable, note) = match *object? {
        ".Release.Name" => ("release".to_owned(), ""),
        ".Release.Namespace" => ("namespace".to_owned(), ""),
        ".Chart.Name" => ("chart.name".to_owned(), ""),
        ".Chart.Version" => ("chart.version".to_owned(), ""),
        other => match other.strip_prefix(".Values.") {
            Some(path) => (
                format!("custom.{}", path.trim_start_matches("custom.")),
                ". The chart's own values are below the key custom, and custom.schema.json describes them",
            ),
            None => {
                return Some(format!("templates have no {other}: see {MANUAL}/charts.md#variables"));
            }
        },
    };
    Some(match words[0] {
        "if" | "with" => format!("write {{% if {variable} %}} … {{% endif %}}{note}"),
        "range" => format!("write {{% for item in {variable} %}} … {{% endfor %}}{note}"),
        "toYaml" => format!("write {{{{ {variable} | yaml(indent=COLUMN) }}}}{note}"),
        _ => format!("write {{{{ {variable} | yaml }}}}{note}"),
    })
}

/// Returns an error about the expressions that lack the filter `yaml`, if there are any.
pub(super) fn explain_unfiltered(trace: &Trace<'_>) -> Option<Error> {
    report(UNFILTERED, trace.unfiltered().into_iter().map(|part| (part, with_filter(part))))
}

/// Returns what to write for such an expression. The filter may add quotes, so it must get all of a text at once.
fn with_filter(part: &Part<'_>) -> String {
    let ((before, after), content) = (part.surroundings(), part.content());
    let is_delimiter = |c: char| c.is_whitespace() || ",[]".contains(c);
    let [before, after] =
        [before.rsplit(is_delimiter).next(), after.split(is_delimiter).next()].map(Option::unwrap_or_default);
    let is_quoted = before.starts_with(['"', '\'']) || after.ends_with(['"', '\'']);
    let [before, after] = [before, after.trim_end_matches(':')].map(|text| text.trim_matches(['"', '\'']));
    let expression = if [before, after].iter().any(|text| text.contains(['{', '}'])) {
        return r#"join the parts of the text first, as in {{ (release ~ "-" ~ namespace) | yaml }}"#.to_owned();
    } else if !(before.is_empty() && after.is_empty()) {
        let [before, after] = [before, after].map(|text| (!text.is_empty()).then(|| format!("{text:?}")));
        format!("({})", [before, Some(content.to_owned()), after].into_iter().flatten().collect::<Vec<_>>().join(" ~ "))
    } else if content.contains(' ') {
        format!("({content})")
    } else {
        content.to_owned()
    };
    let quotes = if is_quoted { ", without quotes around it" } else { "" };
    format!("write {{{{ {expression} | yaml }}}}{quotes}")
}

/// Returns an error with the place and the hint of each mistake, in the layout of the engine's own errors.
fn report<'p>(message: &str, mistakes: impl Iterator<Item = (&'p Part<'p>, String)>) -> Option<Error> {
    let describe = |(part, hint): (&Part<'_>, String)| {
        let Location { line, column, length, text, text_start, .. } = part.location();
        let (gutter, indent) = (" ".repeat(line.to_string().len()), " ".repeat(column - text_start));
        let (name, carets) = (part.name, "^".repeat(length));
        format!(
            "error: {message}\n{gutter}--> {name}:{line}:{column}\n{gutter} |\n{line} | {text}\n{gutter} | {indent}{carets}\nhint: {hint}"
        )
    };
    let described: Vec<_> = mistakes.take(MAX_SHOWN).map(describe).collect();
    (!described.is_empty()).then(|| Error::Template { reason: described.join("\n\n") })
}
