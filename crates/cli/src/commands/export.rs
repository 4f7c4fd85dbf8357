//! `rqchart export`: a release or a chart in the format of another tool.

mod helm;
mod page;

use clap::{Args, Subcommand};

use crate::failure::Failure;
use crate::verdict::Verdict;

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    #[command(subcommand)]
    pub(crate) format: Format,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Format {
    /// Write a Helm chart that installs this release, for helm install and helm upgrade
    Helm(Box<helm::HelmArgs>),
    /// Write the web configurator for a chart, as a static site for the chart's users
    Page(page::PageArgs),
}

pub(crate) fn run(args: &ExportArgs) -> Result<Verdict, Failure> {
    match &args.format {
        Format::Helm(args) => helm::run(args),
        Format::Page(args) => page::run(args),
    }
}
