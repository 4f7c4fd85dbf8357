//! Checks what a chart's own templates have rendered, and names the place in the template for each mistake.

use std::collections::BTreeSet;

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::diagnostic::MAX_FINDINGS;
use rqchart_core::internal::schema;

use super::includes::{self, WrongInclude};
use super::tags::{Part, PartKind};
use super::trace::Trace;
use crate::chart::embedded_file;
use crate::findings::with_field;
use crate::render::check::object::NAMESPACE_FIELD;
use crate::render::split::indent;
use crate::{Chart, Document, Manifest, Operation, values};

/// How many rendered lines are shown before and after a fault.
const CONTEXT: usize = 3;
/// The most characters that are shown of each.
const MAX_SHOWN: usize = 120;
/// The characters that matter to YAML around a word.
const PUNCTUATION: [char; 9] = ['"', '\'', '{', '}', '[', ']', ',', ':', '\t'];

/// Adds the place in the template and the rendered lines to an error, if the document isn't valid YAML.
pub(super) fn explain_invalid(
    error: Finding,
    document: &Document,
    chart: &Chart,
    includes: &[WrongInclude],
    trace: Option<&Trace<'_>>,
) -> Finding {
    let mut finding = error;
    finding.notes_mut().subject = Some(document.template.clone());
    let read = values::document("", &document.text);
    let fault = read.findings().first().filter(|_| document.path.is_empty());
    let Some((fault, line)) = fault.and_then(|fault| Some((fault, fault.location.as_ref()?.line))) else {
        return finding;
    };
    finding.rendered_lines = excerpt(&document.text, line, chart);
    if let Some(include) = includes.iter().find(|include| include.template == document.template) {
        finding.location = Some(include.location.clone());
        return finding.with_hint(&include.hint);
    }
    let Some((part, include)) = trace.and_then(|trace| trace.origin(document, line)) else { return finding };
    // The parser notices a line without a key only in the next line.
    let previous = trace.and_then(|trace| trace.origin(document, line.saturating_sub(1))).map(|(part, _)| part);
    if fault.code == Code::YamlSyntax
        && let Some(part) = previous.into_iter().chain([part]).find(|it| is_stray_value(it))
    {
        finding.location = Some(part.location());
        return finding.with_hint(
            "a value can't add keys or indent itself: write it after a key, or indent it like the text of its block",
        );
    }
    finding.location = Some(part.location());
    finding.with_hint(match include {
        _ if fault.code == Code::NotAMapping => "write a Kubernetes object, with apiVersion, kind and metadata".to_owned(),
        _ if fault.code != Code::YamlSyntax && fault.hint.is_some() => fault.hint.clone().unwrap_or_default(),
        Some(include) => {
            let (at, hint) = (include.location(), includes::hint(part.name, "N").replace("here", "there"));
            format!("line {} of {} includes this. If its indentation is wrong, {hint}", at.line, include.name)
        }
        None => "check the indentation of this line and the one before it. Text that begins with a sign such as *, or has `: `, \
                 needs quotes"
            .to_owned(),
    })
}

/// Whether an expression has its own line outside of a block.
fn is_stray_value(part: &Part<'_>) -> bool {
    let (before, after) = part.surroundings();
    let is_alone = part.kind == PartKind::Expression && before.trim().is_empty() && after.trim().is_empty();
    let writes_lines = part.content().contains("yaml") || part.content().starts_with('<');
    let mut earlier = part.template[..part.bytes.start].lines().rev().map(str::trim_end);
    let parent = earlier.find(|line| !line.is_empty() && indent(line) < before.len());
    let is_in_block = parent.is_some_and(|line| line.trim_end_matches(['-', '+']).ends_with(['|', '>']));
    is_alone && !writes_lines && !is_in_block
}

/// Returns the lines around a fault, with their numbers. Values may be passwords, so only keys and the words of templates are shown.
fn excerpt(text: &str, fault: usize, chart: &Chart) -> Vec<String> {
    let is_delimiter = |c: char| c.is_whitespace() || PUNCTUATION.contains(&c);
    let own = chart.own_templates();
    let words = own.flat_map(|(_, text)| text.split(char::is_whitespace).chain(text.split(is_delimiter)));
    let public: BTreeSet<_> = words.map(|word| word.trim_matches(PUNCTUATION)).chain(["", "-", "|", "|-"]).collect();
    let masked = |line: &str| {
        let mut may_be_key = true;
        let word = |word: &str| {
            let (core, is_key) = (word.trim_matches(PUNCTUATION), may_be_key && word.ends_with(':'));
            may_be_key &= word.is_empty() || word == "-";
            if is_key || public.contains(core) { word.to_owned() } else { word.replacen(core, "***", 1) }
        };
        line.split(' ').map(word).collect::<Vec<_>>().join(" ").chars().take(MAX_SHOWN).collect::<String>()
    };
    let fault = fault.min(text.lines().count());
    let lines = (1..)
        .zip(text.lines())
        .skip(fault.saturating_sub(CONTEXT + 1))
        .take_while(|(number, _)| *number <= fault + CONTEXT);
    let width = (fault + CONTEXT).to_string().len();
    let numbered = |(number, line): (usize, &str)| {
        format!("{} {number:>width$} | {}", if number == fault { '>' } else { ' ' }, masked(line))
    };
    lines.map(numbered).collect()
}

/// Adds the line of the template to the error about an object without a namespace.
pub(super) fn locate_missing_namespace<'t>(
    findings: &mut [Finding],
    (manifest, document): (&Manifest, &Document),
    trace: impl Fn() -> Option<&'t Trace<'t>>,
) {
    if manifest.namespace.is_some() || manifest.is_cluster_scoped() || !document.path.is_empty() {
        return;
    }
    let is_its = |it: &&mut Finding| {
        it.notes().field.as_deref() == Some(NAMESPACE_FIELD)
            && it.notes().subject.as_ref() == Some(&manifest.name)
            && it.hint.is_none()
    };
    let Some(finding) = findings.iter_mut().find(is_its) else { return };
    let line = values::document("", &document.text).locate_key("/metadata").map(|at| at.line);
    finding.location = line.and_then(|line| trace()?.origin(document, line)).map(|(part, _)| part.location());
    finding.hint = Some("add `namespace: {{ namespace }}` to the metadata".to_owned());
}

/// Compares an object with Kubernetes' schema, unless its template is a built-in one.
///
/// `earlier` has the same findings about `extraContainers` and similar settings already.
pub(super) fn check_fields<'t>(
    (manifest, document): (&Manifest, &Document),
    chart: &Chart,
    operation: Operation,
    earlier: &[Finding],
    trace: impl Fn() -> Option<&'t Trace<'t>>,
) -> Vec<Finding> {
    let is_own = |path: &String| chart.file(path).is_some_and(|text| embedded_file(path) != Some(text));
    if ![format!("{}.tera", document.template), document.template.clone()].iter().any(is_own) {
        return Vec::new();
    }
    let lint = if operation == Operation::Lint { schema::lint_object } else { schema::lint_parts_of };
    let mut warnings = lint(&manifest.kind, &manifest.object);
    warnings.retain(|warning| !earlier.iter().any(|it| it.code == warning.code && it.message == warning.message));
    if warnings.is_empty() {
        return Vec::new();
    }
    let read = values::document("", &document.text);
    let located = |mut warning: Finding| {
        let line = read.locate_key(&warning.path).filter(|_| document.path.is_empty()).map(|at| at.line);
        let location = line.and_then(|line| trace()?.origin(document, line)).map(|(part, _)| part.location());
        warning.message = with_field(&warning);
        if location.is_none() {
            warning.message.push_str(&format!(" ({})", document.template));
        }
        warning.notes_mut().field = Some(std::mem::take(&mut warning.path));
        warning.with_location(location).about(&manifest.kind, &manifest.name)
    };
    warnings.into_iter().take(MAX_FINDINGS).map(located).collect()
}
