//! `rqchart status`: whether a running cluster is healthy, and what is wrong.

use std::io::{self, IsTerminal as _};
use std::time::Duration;

use clap::Args;
use rqchart_live::{Cluster, Comparison, ErrorKind, ProblemKind, Release, Status};
use serde::Serialize;

use crate::failure::Failure;
use crate::live::{ClusterArgs, Format, status_text, text};
use crate::report::Width;
use crate::verdict::Verdict;
use crate::{output, report};

const WATCH_INTERVAL: Duration = Duration::from_secs(2);

#[derive(Debug, Args)]
#[command(after_help = "Exit codes: 0 healthy, 1 not healthy, damaged or rows differ, 2 could not run or compare.")]
pub(crate) struct StatusArgs {
    /// Also check the database of each pod for damage, and compare their rows; that downloads backups if their hashes differ
    #[arg(long)]
    rows: bool,
    /// Show the status again every two seconds, until Ctrl-C
    #[arg(short, long, conflicts_with = "rows")]
    watch: bool,
    /// Show the releases of all namespaces
    #[arg(short = 'A', long, conflicts_with_all = ["release", "namespace"])]
    all_namespaces: bool,
    /// Output format; JSON is an object, or with -A a list
    #[arg(short, long, value_enum, default_value_t = Format::Text)]
    output: Format,
    #[command(flatten)]
    cluster: ClusterArgs,
}

/// The output for one release.
#[derive(Serialize)]
struct Report {
    #[serde(flatten)]
    status: Status,
    #[serde(skip_serializing_if = "Option::is_none")]
    rows: Option<Comparison>,
}

pub(crate) fn run(args: &StatusArgs) -> Result<Verdict, Failure> {
    args.cluster.run(async |cluster| {
        if !args.watch {
            return show(args, &cluster, "").await;
        }
        let clear = if io::stdout().is_terminal() && args.output == Format::Text { "\x1b[H\x1b[J" } else { "" };
        show(args, &cluster, clear).await?;
        loop {
            tokio::time::sleep(WATCH_INTERVAL).await;
            // The API server may be away for a moment.
            if let Err(failure) = show(args, &cluster, clear).await {
                report::failure(&failure);
            }
        }
    })
}

/// Prints the status once. `before` is printed right before it.
async fn show(args: &StatusArgs, cluster: &Cluster, before: &str) -> Result<Verdict, Failure> {
    let (releases, remains) = find(args, cluster).await?;
    let mut reports: Vec<_> = remains.into_iter().map(|status| Report { status, rows: None }).collect();
    let mut failures = Vec::new();
    for release in &releases {
        if let Err(error) = examine(args, release, &mut reports).await {
            let prefix = args.all_namespaces.then(|| format!("{} in {}: ", release.name(), release.namespace()));
            failures.extend(format!("{}{error}", prefix.unwrap_or_default()).lines().map(str::to_owned));
        }
    }
    let screen = |Report { status, rows }: &Report| {
        status_text::screen(status) + &rows.as_ref().map_or_default(|rows| format!("\n{}", text::comparison(rows)))
    };
    let text = match args.output {
        Format::Text if releases.is_empty() && reports.is_empty() => "No namespace has a release.\n".to_owned(),
        Format::Text => Width::of_stdout().wrap(&reports.iter().map(screen).collect::<Vec<_>>().join("\n")),
        Format::Json if args.all_namespaces => report::json::indented(&reports),
        Format::Json => reports.iter().map(report::json::indented).collect(),
    };
    output::print(&format!("{before}{text}"))?;
    let comparisons = || reports.iter().filter_map(|report| report.rows.as_ref());
    if !failures.is_empty() {
        Err(Failure::list(&failures))
    } else if reports.iter().any(|report| !(report.status.is_healthy || report.status.is_paused))
        || comparisons().any(|rows| !rows.different.is_empty())
    {
        Ok(Verdict::Findings)
    } else if comparisons().any(|rows| !rows.not_compared.is_empty()) {
        Err(Failure::new("not all nodes could be compared"))
    } else {
        Ok(Verdict::Fine)
    }
}

/// Returns the releases to examine, and the status of those that have lost their StatefulSet.
async fn find(args: &StatusArgs, cluster: &Cluster) -> Result<(Vec<Release>, Vec<Status>), rqchart_live::Error> {
    if args.all_namespaces {
        return Ok((cluster.releases().await?, cluster.remains(true).await?));
    }
    let name = args.cluster.release.as_deref();
    match cluster.release(name).await {
        Err(error) if error.kind() == ErrorKind::Refused => {
            let mut remains = cluster.remains(false).await.unwrap_or_default();
            remains.retain(|status| name.is_none_or(|name| name == status.release));
            if remains.len() == 1 { Ok((Vec::new(), remains)) } else { Err(error) }
        }
        release => Ok((vec![release?], Vec::new())),
    }
}

/// Adds the report of a release, also if its rows can't be compared.
async fn examine(args: &StatusArgs, release: &Release, reports: &mut Vec<Report>) -> Result<(), rqchart_live::Error> {
    let mut status = release.status().await?;
    // Without a leader, there is nothing to compare, but disks may be damaged.
    let is_damaged = status.problems.iter().any(|problem| problem.id == ProblemKind::DataDamaged);
    let examines = args.rows && (status.leader.is_some() || is_damaged);
    if args.rows && !examines {
        report::note("the rows weren't compared, because that needs one leader");
    }
    let rows = if examines { Some(release.compare_rows().await) } else { None }.transpose();
    if let Ok(Some(rows)) = &rows {
        status.add_comparison(rows);
    }
    reports.push(Report { status, rows: rows.clone().unwrap_or_default() });
    rows.map(drop)
}
