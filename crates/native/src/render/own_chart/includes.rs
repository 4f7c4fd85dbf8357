//! Finds includes whose lines get the wrong indentation. Tera inserts the text as it is, so only its first line follows the spaces
//! before the tag. The result is often valid YAML, with the fields in another mapping. It also keeps the last line break.

use std::collections::BTreeMap;

use rqchart_core::diagnostic::{Code, Finding, Location};
use rqchart_core::internal::rules::elsewhere::INCLUDE_INDENT;

use super::tags::{self, Part};
use crate::Chart;
use crate::render::templates::source_name;

/// The most includes that are looked at. Each needs a pass over two templates.
const MAX_INCLUDES: usize = 200;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Fault {
    Indentation,
    /// The included file ends with a line break, and text follows the tag.
    LastLineBreak,
}

/// An include whose text doesn't fit its place.
pub(super) struct WrongInclude {
    pub(super) fault: Fault,
    /// [`Document::template`](crate::Document::template) of the template that has it.
    pub(super) template: String,
    pub(super) location: Location,
    pub(super) hint: String,
    included: String,
}

impl WrongInclude {
    pub(super) fn warning(&self) -> Finding {
        let message = match self.fault {
            Fault::Indentation => format!("the lines of {} don't get the indentation of this place", self.included),
            Fault::LastLineBreak => format!("the last line break of {} splits this line", self.included),
        };
        let warning = Finding::warning(Code::InvalidManifest, "", message).with_hint(&self.hint);
        warning.with_location(self.location.clone()).with_rule(&INCLUDE_INDENT).without_values()
    }
}

pub(super) fn find(chart: &Chart) -> Vec<WrongInclude> {
    let texts: BTreeMap<_, _> = chart.templates().collect();
    let parts = chart
        .templates()
        .filter(|(_, text)| text.contains("include "))
        .flat_map(|(name, text)| tags::parts(name, text));
    let includes = parts.filter_map(|part| Some((part.included()?, part))).take(MAX_INCLUDES);
    let wrong = |(included, part): (&str, Part<'_>)| {
        let text = texts.get(included)?;
        let (fault, hint) = match needed_indent(&part, text) {
            Some(width) => (Fault::Indentation, hint(included, &width.to_string())),
            None => splits_line(&part, text).then(|| (Fault::LastLineBreak, line_break_hint(included)))?,
        };
        Some(WrongInclude {
            fault,
            template: source_name(part.name),
            location: part.location(),
            hint,
            included: included.to_owned(),
        })
    };
    includes.filter_map(wrong).collect()
}

/// Returns how to include a template at a column.
pub(super) fn hint(included: &str, width: &str) -> String {
    format!(
        "begin the lines of {included} in the first column, and write here, after {width} spaces: \
         {{% filter indent(width={width}) %}}{{% include {included:?} %}}{{% endfilter %}}"
    )
}

fn splits_line(include: &Part<'_>, text: &str) -> bool {
    let (before, after) = include.surroundings();
    let is_trimmed = ["-%}", "-}}", "-#}"].iter().any(|end| text.trim_end().ends_with(end));
    let is_in_text = !before.trim().is_empty() && !after.trim().is_empty();
    let is_before_text = !["{%", "{#", "#"].iter().any(|start| after.trim_start().starts_with(start));
    text.ends_with('\n') && !is_trimmed && is_in_text && is_before_text
}

fn line_break_hint(included: &str) -> String {
    format!(
        "{included} ends with a line break: write {{% filter trim %}}{{% include {included:?} %}}{{% endfilter %}}. A name is easier \
         to set in _shared.tera, and to read as shared.NAME"
    )
}

/// Returns the indentation that the included text should have, if it gets another one.
fn needed_indent(include: &Part<'_>, text: &str) -> Option<usize> {
    let (before, _) = include.surroundings();
    if include.trims_before() || !before.trim().is_empty() {
        return None;
    }
    let indent = |line: &str| line.len() - line.trim_start().len();
    let has_content =
        |line: &&str| !line.trim().is_empty() && !["{%", "{#", "#"].iter().any(|it| line.trim_start().starts_with(it));
    let mut lines = text.lines().filter(has_content);
    let first = lines.next()?;
    let column = before.len() + indent(first);
    let above = include.template[..include.bytes.start].lines().rfind(|line| !line.trim().is_empty());
    // A list may begin in the column of its key.
    let is_outside =
        |key: &&str| column < indent(key) || column == indent(key) && !first.trim_start().starts_with("- ");
    let key = above.filter(|line| line.trim_end().ends_with(':') && has_content(line)).filter(is_outside);
    key.map(|key| indent(key) + 2)
        .or_else(|| (!before.is_empty() && lines.any(|line| indent(line) < column)).then_some(before.len()))
}
