//! `rqchart fn`: a KRM function for kustomize and kpt.

use clap::Args;
use rqchart::internal::functions::function;
use rqchart::internal::input;
use rqchart_core::internal::manual::MANUAL;

use crate::failure::Failure;
use crate::flags::PlaceArgs;
use crate::input::files;
use crate::release::cluster_objects;
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(
    after_help = format!("Reads a ResourceList from standard input, and writes it with the manifests of each RqliteCluster to standard output. Examples for kustomize and kpt are in {MANUAL}/functions.md")
)]
#[command(mut_arg("namespace", |arg| arg.help("Namespace of clusters whose object has none")))]
pub(crate) struct FunctionArgs {
    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

pub(crate) fn run(args: &FunctionArgs) -> Result<Verdict, Failure> {
    let charts = cluster_objects::charts_in_working_directory();
    let input = files::read_text("-")?;
    let renderer = charts.flagged(&args.place.chart)?.renderer;
    let loader = cluster_objects::loader(&charts, &args.place.chart, "-");
    let clusters = cluster_objects::clusters(&renderer, &args.place)?;
    let result = function::run_with(&clusters, &input, &loader)?;
    // kustomize doesn't show the findings in the list.
    report::findings(&result.findings);
    output::print(&result.text)?;
    Ok(if input::has_error(&result.findings) { Verdict::Findings } else { Verdict::Fine })
}
