//! `rqchart post-render`: a post-renderer for Helm.

use clap::Args;
use rqchart::internal::functions::stream;
use rqchart_core::internal::manual::MANUAL;

use crate::failure::Failure;
use crate::flags::PlaceArgs;
use crate::input::files;
use crate::release::cluster_objects;
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(
    after_help = format!("Reads manifests from standard input, and writes them to standard output with each RqliteCluster replaced by its manifests. An example is in {MANUAL}/functions.md")
)]
#[command(mut_arg("namespace", |arg| arg.help("Namespace of the Helm release; an object in another one is an error")))]
pub(crate) struct PostRenderArgs {
    /// Treat warnings as errors
    #[arg(long)]
    pub(crate) strict: bool,
    // After the others, because its heading applies to all arguments that follow.
    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

pub(crate) fn run(args: &PostRenderArgs) -> Result<Verdict, Failure> {
    let charts = cluster_objects::charts_in_working_directory();
    let input = files::read_text("-")?;
    let renderer = charts.flagged(&args.place.chart)?.renderer;
    let loader = cluster_objects::loader(&charts, &args.place.chart, "-");
    let clusters = cluster_objects::clusters(&renderer, &args.place)?;
    let replaced = stream::replace_with(&clusters, "<stdin>", &input, &loader)?;
    report::findings(&replaced.findings);
    let verdict = Verdict::from_findings(&replaced.findings, args.strict);
    if verdict == Verdict::Fine {
        output::print(&replaced.text)?;
    }
    Ok(verdict)
}
