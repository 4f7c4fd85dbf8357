//! `rqchart list`: the releases, as Kubernetes knows them.

use clap::Args;
use rqchart_live::internal::ReleaseSummary;
use serde_json::json;

use crate::failure::Failure;
use crate::live::text::{self, Detail, cell};
use crate::live::{ConnectionArgs, Format};
use crate::report::Width;
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(after_help = "It contacts no pod. rqchart status says whether a release is healthy.")]
pub(crate) struct ListArgs {
    /// List the releases of all namespaces
    #[arg(short = 'A', long)]
    all_namespaces: bool,
    /// Print only the names
    #[arg(short = 'q', long)]
    short: bool,
    /// Leave out the header of the table
    #[arg(long)]
    no_headers: bool,
    /// Output format
    #[arg(short, long, value_enum, default_value_t = Format::Text)]
    output: Format,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub(crate) fn run(args: &ListArgs) -> Result<Verdict, Failure> {
    let mut connection = args.connection.clone();
    if args.all_namespaces {
        connection.namespace = Some("default".to_owned()); // -A is the flag that decides, so HELM_NAMESPACE doesn't matter
    }
    connection.run(async |cluster| {
        let releases = cluster.list(args.all_namespaces).await?;
        let names = || releases.iter().map(|release| &release.name);
        let head = [
            "NAME",
            "NAMESPACE",
            "REVISION",
            "UPDATED",
            "STATUS",
            "READY",
            "IMAGE",
            "MANAGED-BY",
            "CHART",
            "APP-VERSION",
        ];
        let text = match (args.output, args.short) {
            (Format::Json, true) => report::json::indented(&names().collect::<Vec<_>>()),
            (Format::Json, false) => report::json::indented(&releases),
            (Format::Text, true) => names().map(|name| report::printable_lines(name)).collect(),
            (Format::Text, false) => {
                let has_chart = releases.iter().any(|it| it.has_own_chart || it.application_chart.is_some());
                let has_version = releases.iter().any(|release| release.app_version.is_some());
                let table = Detail::fitting(Width::of_stdout(), |detail| {
                    let mut hidden = Vec::from_iter((!has_chart).then_some("CHART"));
                    hidden.extend((!has_version).then_some("APP-VERSION"));
                    hidden.extend((detail == Detail::Short && !args.all_namespaces).then_some("NAMESPACE"));
                    text::table_without(&hidden, head, releases.iter().map(|release| row(release, detail)))
                });
                table.split_inclusive('\n').skip(args.no_headers.into()).collect()
            }
        };
        output::print(&text).map(|()| Verdict::Fine)
    })
}

fn row(release: &ReleaseSummary, detail: Detail) -> [String; 10] {
    [
        release.name.clone(),
        release.namespace.clone(),
        cell(release.revision),
        cell(release.updated.map(|time| detail.time(time))),
        cell(json!(release.status).as_str()),
        format!("{}/{}", release.ready_replicas, release.replicas),
        cell(release.image.as_ref().map(|image| detail.image(image))),
        cell(release.managed_by.as_ref()),
        cell(release.application_chart.as_ref().or(release.chart.as_ref())),
        cell(release.app_version.as_ref()),
    ]
}
