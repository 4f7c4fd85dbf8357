//! Findings for reading: the line, a caret under the mistake, and a hint.

use std::io::{self, IsTerminal};

use rqchart_core::internal::diagnostic::printable;
use rqchart_core::internal::rules;

use super::checked::Unique;
use super::wrap::Width;

/// How many findings in a row are shown that differ only in their place.
const MAX_SAME: usize = 5;

/// Returns findings as text. Each names the file that it is about.
pub(super) fn report(findings: &[Unique<'_>], style: &Style) -> String {
    let mut text = String::new();
    let is_same = |one: &Unique<'_>, next: &Unique<'_>| {
        one.finding.code == next.finding.code && one.finding.message == next.finding.message && one.file == next.file
    };
    for group in findings.chunk_by(is_same) {
        text.extend(group.iter().take(MAX_SAME).map(|finding| describe(finding, style)));
        if let Some(more @ 1..) = group.len().checked_sub(MAX_SAME) {
            text.push_str(&style.remark("note", &format!("{more} more places have the same")));
        }
    }
    text
}

pub(super) const RED: &str = "31";
pub(super) const YELLOW: &str = "33";
pub(super) const BLUE: &str = "34";

/// Whether text has colours, and where its lines end.
pub(super) struct Style {
    colour: bool,
    pub(super) width: Width,
}

impl Style {
    pub(super) const PLAIN: Self = Self { colour: false, width: Width(None) };

    /// Colour only on a terminal that has it, and not where `NO_COLOR` is set (<https://no-color.org>).
    pub(super) fn for_stderr() -> Self {
        let refused = std::env::var_os("NO_COLOR").is_some_and(|value| !value.is_empty());
        let dumb = std::env::var_os("TERM").is_some_and(|value| value == "dumb");
        Self { colour: !refused && !dumb && io::stderr().is_terminal(), width: Width::of_stderr() }
    }

    pub(super) fn paint(&self, colour: &str, text: &str) -> String {
        if self.colour { format!("\x1b[1;{colour}m{text}\x1b[0m") } else { text.to_owned() }
    }

    /// Returns a line below a finding, such as its hint.
    fn remark(&self, label: &str, text: &str) -> String {
        self.width.wrap(&format!("  {}: {}\n", self.paint(BLUE, label), printable(text)))
    }
}

fn describe(unique: &Unique<'_>, style: &Style) -> String {
    let Unique { finding, file, .. } = unique;
    let finding = finding.masked();
    let colour = if finding.is_error() { RED } else { YELLOW };
    let kind = style.paint(colour, &format!("{}[{}]", finding.severity, finding.code));
    let path = printable(&finding.dotted_path());
    let path = if path.is_empty() { path } else { format!("{path}: ") };
    let message = printable(&finding.message);
    let headline = match &finding.location {
        Some(at) => format!("{}: {kind}: {path}{message}\n", printable(&at.to_string())),
        None => format!("{}{kind}: {path}{message}\n", file.map_or_else(String::new, |file| printable(file) + ": ")),
    };
    let mut text = style.width.wrap(&headline);
    if let Some(at) = &finding.location {
        let line = printable(&at.text);
        let number = at.line.to_string();
        let gutter = " ".repeat(number.len());
        let indent = " ".repeat(at.column - at.text_start);
        let caret = style.paint(colour, &"^".repeat(at.length.max(1)));
        let bar = style.paint(BLUE, "|");
        text.push_str(&format!(" {number} {bar} {line}\n {gutter} {bar} {indent}{caret}\n"));
    }
    if !finding.rendered_lines.is_empty() {
        text.push_str(&style.remark("note", "it renders these lines, with *** for values"));
        text.extend(finding.rendered_lines.iter().map(|line| format!("  {}\n", printable(line))));
    }
    for overridden in &finding.overrides {
        text.push_str(&style.remark("note", &format!("replaces {overridden}")));
    }
    if let Some(files) = unique.found_with() {
        text.push_str(&style.remark("note", &files));
    }
    if let Some(hint) = &finding.hint {
        text.push_str(&style.remark("hint", hint));
    }
    // `--allow CODE` would also hide the warnings of the other rules.
    let is_shared = || rules::all().filter(|rule| rule.codes.contains(&finding.code)).count() > 1;
    if let Some(rule) = finding.rule.filter(|_| !finding.is_error() && is_shared()) {
        text.push_str(&style.remark("rule", rule.id));
    }
    text
}
