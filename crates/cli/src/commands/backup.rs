//! `rqchart backup`: a copy of a running database, or the scheduled copies.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use rqchart_core::diagnostic::printable;

use crate::failure::Failure;
use crate::live::{self, ClusterArgs, text};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("task").required(true), after_help = "Example: rqchart backup rqdb -n db -o rqdb.sqlite")]
pub(crate) struct BackupArgs {
    /// New file for a copy of the leader's database; it appears only if the copy is good
    #[arg(short, long, value_name = "FILE", group = "task")]
    output: Option<PathBuf>,
    /// If there is no leader, save the newest data that a pod or its volume has, and say what may be missing
    #[arg(long, conflicts_with_all = ["job", "list"])]
    without_leader: bool,
    /// Run the job of backup.scheduled now, and follow its log
    #[arg(long, group = "task")]
    job: bool,
    /// List the copies of backup.scheduled
    #[arg(long, group = "task")]
    list: bool,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) fn run(args: &BackupArgs) -> Result<Verdict, Failure> {
    if args.output.as_ref().is_some_and(|file| file.as_os_str() == "-") {
        return Err(Failure::new(
            "a copy is checked before it appears, so it can't go to standard output: name a file",
        ));
    }
    args.cluster.run(async |cluster| {
        if args.job {
            live::name_cluster(&cluster);
        }
        let release = cluster.release(args.cluster.release.as_deref()).await?;
        let result = if let Some(file) = &args.output {
            let (content, source, gaps) = if args.without_leader {
                let copy = release.back_up_newest(file).await?;
                (copy.content, format!(" It comes from {}.", copy.pod), copy.gaps)
            } else {
                (release.back_up(file).await?, String::new(), Vec::new())
            };
            live::end_bar();
            for gap in &gaps {
                report::warning(gap);
            }
            if content.tables.is_empty() {
                report::warning("the database has no table");
            }
            let rows = content.tables.iter().map(|(name, table)| [name.clone(), table.rows.to_string()]);
            format!(
                "{} is good: {}.{source}\n\n{}",
                file.display(),
                text::content(&content),
                text::table(["TABLE", "ROWS"], rows)
            )
        } else if args.job {
            // The job goes on if nobody reads its log.
            release.run_backup_job(|line| _ = output::print(&format!("{}\n", printable(line)))).await?;
            "The job has succeeded.".to_owned()
        } else {
            let copies = release.scheduled_copies().await?;
            text::table(["COPY", "SIZE"], copies.into_iter().map(|copy| [copy.name, text::size(copy.bytes)]))
        };
        output::print(&report::printable_lines(&result))?;
        Ok(Verdict::Fine)
    })
}
