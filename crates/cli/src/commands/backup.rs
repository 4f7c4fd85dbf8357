//! `rqchart backup`: backs up a running database, or works with the scheduled backups.

use std::path::PathBuf;

use clap::{ArgGroup, Args};
use rqchart_core::internal::diagnostic::printable;

use crate::failure::Failure;
use crate::live::{ClusterArgs, text};
use crate::verdict::Verdict;
use crate::{live, output, report};

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("task").required(true), after_help = "Example: rqchart backup rqdb -n db -o rqdb.sqlite")]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct BackupArgs {
    /// Save a backup of the leader's database to this new file. The file is created only if the backup is intact
    #[arg(short, long, value_name = "FILE", group = "task")]
    output: Option<PathBuf>,
    /// If no leader answers, or its database is damaged or outvoted, save the newest intact data of any pod, snapshot or volume. The command says which rows may be missing
    #[arg(long, conflicts_with_all = ["job", "list", "let_go"])]
    without_leader: bool,
    /// Keep clients away until restore --if-unchanged has loaded this backup, and refuse if they go on writing. The steps of a plan use this
    #[arg(long, requires = "output", conflicts_with_all = ["without_leader", "from_copy", "job", "list", "let_go"])]
    for_restore: bool,
    /// Save this scheduled backup instead, decrypted and checked: a name from --list, RELEASE.NAMESPACE for the newest backup of
    /// another release, or latest. The database needn't run
    #[arg(long, value_name = "BACKUP", requires = "output", conflicts_with_all = ["without_leader", "job", "list", "let_go"])]
    from_copy: Option<String>,
    /// Run the job of backup.scheduled now, and follow its log. It leaves old backups to the next scheduled job
    #[arg(long, group = "task")]
    job: bool,
    /// List the backups of backup.scheduled
    #[arg(long, group = "task")]
    list: bool,
    /// Allow the job to delete a held backup. After a loss of data, the job holds the last backup from before the loss
    #[arg(long, value_name = "NAME", group = "task")]
    let_go: Option<String>,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) fn run(args: &BackupArgs) -> Result<Verdict, Failure> {
    if args.output.as_ref().is_some_and(|file| file.as_os_str() == "-") {
        return Err(Failure::new("a backup is verified first, so it can't go to standard output: name a file"));
    }
    args.cluster.run(async |cluster| {
        if args.job || args.for_restore || args.let_go.is_some() {
            live::name_cluster(&cluster);
        }
        let release = cluster.release(args.cluster.release.as_deref()).await?;
        let result = if let Some(file) = &args.output {
            let (content, source, gaps) = if let Some(copy) = args.from_copy.as_deref() {
                let saved = release.save_scheduled_copy((copy != "latest").then_some(copy), file).await?;
                (saved.content, format!(" It is the backup {}.", saved.name), Vec::new())
            } else if args.for_restore {
                (release.back_up_for_restore(file).await?, String::new(), Vec::new())
            } else if args.without_leader {
                let newest = release.back_up_newest(file).await?;
                (newest.content, format!(" It comes from {}.", newest.pod), newest.gaps)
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
            let verdict = if content.is_intact() { "good" } else { "saved" };
            let (content, table) = (text::content(&content), text::table(["TABLE", "ROWS"], rows));
            format!("{} is {verdict}: {content}.{source}\n\n{table}", file.display())
        } else if args.job {
            // The job goes on if nobody reads its log.
            release.run_backup_job(|line| _ = output::print(&format!("{}\n", printable(line)))).await?;
            "The job has succeeded.".to_owned()
        } else if let Some(name) = &args.let_go {
            release.let_backup_go(name).await?;
            format!("{name} is no longer held. The next job deletes it if it is beyond keep, and ends the warning of status.")
        } else {
            let backups = release.scheduled_copies().await?;
            text::table(["COPY", "SIZE"], backups.into_iter().map(|it| [it.name, text::size(it.bytes)]))
        };
        output::print_prose(&result).map(|()| Verdict::Fine)
    })
}
