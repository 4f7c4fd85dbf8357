//! Prints findings and failures, for people and for programs.
//!
//! Each format is a function from findings to text, in a file of its own.

mod checked;
pub(crate) mod github;
pub(crate) mod gitlab;
pub(crate) mod json;
pub(crate) mod junit;
mod progress;
pub(crate) mod sarif;
mod text;
mod wrap;

use std::io::{self, Write};

use rqchart_core::diagnostic::Finding;

use crate::failure::Failure;
use text::{BLUE, RED, Style, YELLOW};

pub(crate) use checked::{Checked, Repository};
pub(crate) use progress::{Progress, clear_status, while_working};
#[cfg(feature = "live")]
pub(crate) use progress::{can_redraw, show_pods, show_waiting};
pub(crate) use rqchart_core::internal::diagnostic::printable_lines;
pub(crate) use wrap::Width;

/// Prints findings to standard error, with the line and a caret where there is one.
pub(crate) fn findings(findings: &[Finding]) {
    let findings: Vec<_> = findings.iter().map(Into::into).collect();
    print_text(&text::report(&findings, &Style::for_stderr()));
}

/// Prints the findings about several files to standard error.
pub(crate) fn findings_of_files(checked: &[Checked]) {
    print_text(&text::report(&checked::unique(checked), &Style::for_stderr()));
}

fn print_text(text: &str) {
    clear_status();
    // A closed standard error changes nothing about the result.
    let _ = io::stderr().lock().write_all(text.as_bytes());
}

/// Prints a finding about the release that a values file describes.
pub(crate) fn finding_of(file: &str, finding: &Finding) {
    print_text(&text::report(&[checked::Unique::of(file, finding)], &Style::for_stderr()));
}

fn print_labelled(colour: &str, label: &str, text: &str) {
    let style = Style::for_stderr();
    print_text(&style.width.wrap(&format!("{}: {}", style.paint(colour, label), printable_lines(text))));
}

/// Prints lines without a label, such as a step or clap's message about wrong arguments.
pub(crate) fn lines(text: &str) {
    print_text(&Width::of_stderr().wrap(&printable_lines(text)));
}

/// Prints why the command could not run.
pub(crate) fn failure(failure: &Failure) {
    print_labelled(RED, "error", &failure.to_string());
}

/// Prints an error that isn't about values.
#[cfg(feature = "live")]
pub(crate) fn error(id: &str, text: &str) {
    print_labelled(RED, &format!("error[{id}]"), text);
}

/// Prints a warning about the command's work, not about values.
pub(crate) fn warning(text: &str) {
    print_labelled(YELLOW, "warning", text);
}

pub(crate) fn note(text: &str) {
    print_labelled(BLUE, "note", text);
}
