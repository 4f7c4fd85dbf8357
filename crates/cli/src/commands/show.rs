//! `rqchart show`: parts of the built-in chart.

use clap::{Args, Subcommand};
use rqchart::chart;

use crate::failure::Failure;
use crate::input::sources::example;
use crate::output;
use crate::verdict::Verdict;

#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    #[command(subcommand)]
    pub(crate) part: Part,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Part {
    /// All settings with their defaults
    Values,
    /// The chart's name and versions (Chart.yaml)
    Chart,
    /// The chart's README
    Readme,
    /// The list of examples, or one example
    Examples {
        /// The example to print
        name: Option<String>,
    },
}

pub(crate) fn run(args: &ShowArgs) -> Result<Verdict, Failure> {
    let text = match &args.part {
        Part::Values => file("values.yaml"),
        Part::Chart => file("Chart.yaml"),
        Part::Readme => file("README.md"),
        Part::Examples { name: None } => list(),
        Part::Examples { name: Some(name) } => example(name)?.to_owned(),
    };
    output::print(&text)?;
    Ok(Verdict::Fine)
}

fn file(path: &str) -> String {
    chart::embedded_file(path).expect("a test compares the embedded files with the folder").to_owned()
}

fn list() -> String {
    chart::examples().map(|(name, text)| format!("{name:<24}{}\n", about(text))).collect()
}

/// Returns the first line of an example, which says what it is for.
pub(super) fn about(text: &str) -> &str {
    text.lines().next().unwrap_or_default().trim_start_matches("# ")
}
