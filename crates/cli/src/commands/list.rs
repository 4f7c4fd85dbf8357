//! `rqchart list`: the releases, as Kubernetes knows them.

use clap::{Args, ValueEnum};
use rqchart_live::ReleaseSummary;
use serde_json::json;

use crate::failure::Failure;
use crate::live::{ConnectionArgs, text};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(after_help = "It asks no pod. rqchart status says whether a release is healthy.")]
pub(crate) struct ListArgs {
    /// List the releases of all namespaces
    #[arg(short = 'A', long)]
    all_namespaces: bool,
    /// Print only the names
    #[arg(short = 'q', long)]
    short: bool,
    /// Leave out the head of the table
    #[arg(long)]
    no_headers: bool,
    /// Output format
    #[arg(short, long, value_enum, default_value_t = Format::Text)]
    output: Format,
    #[command(flatten)]
    connection: ConnectionArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// For reading
    #[value(alias = "table")]
    Text,
    /// For programs
    Json,
}

pub(crate) fn run(args: &ListArgs) -> Result<Verdict, Failure> {
    let mut connection = args.connection.strict();
    if args.all_namespaces {
        connection.namespace.get_or_insert_default(); // -A is the flag that decides
    }
    connection.run(async |cluster| {
        let releases = cluster.list(args.all_namespaces).await?;
        let names = || releases.iter().map(|release| &release.name);
        let head = ["NAME", "NAMESPACE", "REVISION", "UPDATED", "STATUS", "READY", "IMAGE", "MANAGED-BY"];
        let text = match (args.output, args.short) {
            (Format::Json, true) => report::json::indented(&names().collect::<Vec<_>>()),
            (Format::Json, false) => report::json::indented(&releases),
            (Format::Text, true) => names().map(|name| report::printable_lines(name)).collect(),
            (Format::Text, false) => {
                let table = text::table(head, releases.iter().map(row));
                table.split_inclusive('\n').skip(args.no_headers.into()).collect()
            }
        };
        output::print(&text).map(|()| Verdict::Fine)
    })
}

fn row(release: &ReleaseSummary) -> [String; 8] {
    let known = |value: Option<String>| value.unwrap_or_else(|| "-".to_owned());
    [
        release.name.clone(),
        release.namespace.clone(),
        known(release.revision.map(|number| number.to_string())),
        known(release.updated.map(|time| time.strftime("%FT%TZ").to_string())),
        known(json!(release.status).as_str().map(str::to_owned)),
        format!("{}/{}", release.ready_replicas, release.replicas),
        known(release.image.clone()),
        known(release.managed_by.clone()),
    ]
}
