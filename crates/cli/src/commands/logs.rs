//! `rqchart logs`: the logs of all pods of a release, by time.

use std::time::Duration;

use clap::Args;
use rqchart_core::internal::diagnostic::printable;
use rqchart_live::internal::{LogLine, LogOptions};

use crate::failure::Failure;
use crate::live::{ClusterArgs, parse_seconds};
use crate::verdict::Verdict;
use crate::{output, report};

const TAIL: u32 = 1000;

#[derive(Debug, Args)]
#[command(after_help = "If a log can't be read, it prints the others, and the exit code is 2.")]
pub(crate) struct LogsArgs {
    /// Number of recent lines to print for each container [default: 1000, or all with --since]
    #[arg(long, value_name = "LINES")]
    tail: Option<u32>,
    /// Print only lines that are newer than this: seconds, or a duration such as 90s or 5m
    #[arg(long, value_name = "TIME", value_parser = parse_seconds)]
    since: Option<u32>,
    /// Print the logs from before each container's last restart
    #[arg(short, long)]
    previous: bool,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) fn run(args: &LogsArgs) -> Result<Verdict, Failure> {
    let options = LogOptions {
        tail: args.tail.or(args.since.is_none().then_some(TAIL)),
        since: args.since.map(|seconds| Duration::from_secs(seconds.into())),
        previous: args.previous,
    };
    args.cluster.run_on_release(async |release| {
        let logs = release.logs(&options).await?;
        let width = logs.lines.iter().map(|line| line.source.len()).max().unwrap_or(0);
        let line = |LogLine { time, source, text, .. }: &LogLine| {
            printable(&format!("{time:.3} {source:width$} {text}")) + "\n"
        };
        output::print(&logs.lines.iter().map(line).collect::<String>())?;
        if !logs.errors.is_empty() {
            return Err(Failure::list(&logs.errors.iter().map(ToString::to_string).collect::<Vec<_>>()));
        }
        if logs.lines.is_empty() {
            report::note("no container has such lines; rqchart status shows the pods");
        }
        Ok(Verdict::Fine)
    })
}
