//! `rqchart show`: parts of a chart.

use clap::{Args, Subcommand};
use rqchart::internal::chart;

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::input::sources::example;
use crate::verdict::Verdict;
use crate::{input, output, report};

#[derive(Debug, Args)]
pub(crate) struct ShowArgs {
    #[command(subcommand)]
    pub(crate) part: Part,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Part {
    /// All settings with their defaults, or the values.yaml of a chart of your own
    Values(ChartArgs),
    /// The chart's name and versions (Chart.yaml)
    Chart(ChartArgs),
    /// The chart's README
    Readme(ChartArgs),
    /// The list of examples, or one example
    Examples {
        /// The example to print
        name: Option<String>,
    },
}

pub(crate) fn run(args: &ShowArgs) -> Result<Verdict, Failure> {
    let text = match &args.part {
        Part::Values(args) => file(args, "values.yaml")?,
        Part::Chart(args) => file(args, "Chart.yaml")?,
        Part::Readme(args) => file(args, "README.md")?,
        Part::Examples { name: None } => list(),
        Part::Examples { name: Some(name) } => example(name)?.to_owned(),
    };
    output::print(&text)?;
    Ok(Verdict::Fine)
}

fn file(args: &ChartArgs, path: &str) -> Result<String, Failure> {
    let chart = input::chart::load(args)?;
    if chart.file(path).is_none() {
        report::note(&format!("the chart has no {path}"));
    }
    if path == "values.yaml" && chart.extends_built_in() {
        report::note("the chart also takes the settings of the database. Without --chart, this command lists them");
    }
    Ok(chart.file(path).unwrap_or_default().to_owned())
}

fn list() -> String {
    chart::examples().map(|(name, text)| format!("{name:<24}{}\n", about(text))).collect()
}

/// Returns the first line of an example, which says what it is for.
pub(super) fn about(text: &str) -> &str {
    text.lines().next().unwrap_or_default().trim_start_matches("# ")
}
