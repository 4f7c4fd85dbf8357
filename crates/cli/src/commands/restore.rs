//! `rqchart restore`: replaces the data of a running cluster with a backup.

use std::path::{Path, PathBuf};

use clap::{ArgGroup, Args};

use crate::failure::Failure;
use crate::live::{self, ClusterArgs, RiskArgs, text};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(group = ArgGroup::new("source").required(true))]
#[command(
    after_help = "Clients can't connect during the restore. If the command is interrupted, run it again. Until the backup is uploaded, you can give the restore up instead: rqchart status says how."
)]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct RestoreArgs {
    /// SQLite file to restore; it may be compressed with gzip
    #[arg(long, value_name = "FILE", group = "source")]
    from: Option<PathBuf>,
    /// Scheduled backup to restore: a name from rqchart backup --list, RELEASE.NAMESPACE for the newest backup of another
    /// release, or latest
    #[arg(long, value_name = "BACKUP", group = "source")]
    from_copy: Option<String>,
    /// Save the current data to this new file first [default: a file with a timestamp, in the current folder]
    #[arg(long, value_name = "FILE")]
    save_as: Option<PathBuf>,
    /// If no leader answers, or the disks are beyond repair, delete all pods and their disks, and start a new cluster from the backup
    #[arg(long)]
    start_over: bool,
    /// Refuse if clients have changed the database since the backup was taken. The steps of a plan use this
    #[arg(long, requires = "from", conflicts_with_all = ["from_copy", "start_over", "save_as"])]
    if_unchanged: bool,
    /// Only make the check of --if-unchanged
    #[arg(long, requires = "if_unchanged")]
    dry_run: bool,
    /// Don't ask for confirmation
    #[arg(short, long)]
    yes: bool,
    #[command(flatten)]
    risks: RiskArgs,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) fn run(args: &RestoreArgs) -> Result<Verdict, Failure> {
    if let Some(file) = args.from.as_ref().filter(|_| args.if_unchanged) {
        return restore_if_unchanged(args, file);
    }
    let source = live::backup_source(args.from.as_deref(), args.from_copy.as_deref());
    args.cluster.allowing(&args.risks).change_release(async |release| {
        let restore = if args.start_over { release.prepare_start_over(source).await? } else { release.prepare_restore(source).await? };
        let default = || release.name_for_saved(Path::new(""), &format!("{}-before-restore", release.name()));
        let save_as = args.save_as.clone().unwrap_or_else(default);
        let verdict = match (restore.content.is_intact(), restore.content.needs_extension()) {
            (false, _) => "readable",
            (true, true) => "intact, but needs an extension",
            (true, false) => "good",
        };
        let mut lines = vec![
            format!("{} is {verdict}: {}.", restore.name, text::content(&restore.content)),
            format!(
                "It replaces ALL data of {} in {} ({}). That data is saved in {} first.",
                release.name(),
                release.namespace(),
                match (restore.starts_empty, restore.starts_over) {
                    (true, _) => "which rqlited can't open".to_owned(),
                    (_, true) => "which has no leader, or is beyond repair".to_owned(),
                    _ => text::size(restore.replaced_bytes),
                },
                save_as.display()
            ),
            "Clients are kept away until it has ended, so their requests fail. If they go on writing over open connections, the pods restart.".to_owned(),
            transfers(restore.content.bytes, restore.replaced_bytes, restore.pods_to_download),
        ];
        if restore.starts_over {
            lines.push("All disks are saved as archives. Then all pods and their disks are DELETED, and a new cluster starts.".to_owned());
        }
        if restore.scales_in {
            lines.push("The backup is too large for the Raft log, so the cluster is scaled to one pod and back. Pause Argo CD or Flux.".to_owned());
        }
        if restore.starts_empty {
            lines.push("The pod's disk is saved as an archive, and its files are moved aside. It starts empty, and loads the backup.".to_owned());
        }
        if restore.content.tables.is_empty() {
            report::warning("the backup has no table");
        }
        restore.content.warnings().iter().for_each(|warning| report::warning(warning));
        output::print_prose(&lines.join("\n"))?;
        let migration = release.migration_command().await?;
        live::confirm(args.yes).await?;
        let saved = release.restore(&restore, &save_as).await?;
        live::end_bar();
        let mut done = "Restored: each node has the rows of the backup.".to_owned();
        if saved.bytes > 0 {
            let remark = if saved.is_intact() { "" } else { " That file hasn't passed its check, so more rows may be in it." };
            done.push_str(&format!(" The earlier data is in {}: {}.{remark}", save_as.display(), text::content(&saved)));
        }
        if let Some(command) = migration {
            done.push_str("\nNo hook has run. If the backup is older than the application's last migration, ");
            done.push_str(&format!("run the hooks of an upgrade:\n  {command}"));
        }
        output::print_prose(&done).map(|()| Verdict::Fine)
    })
}

fn restore_if_unchanged(args: &RestoreArgs, file: &Path) -> Result<Verdict, Failure> {
    args.cluster.change_release(async |release| {
        let result = if args.dry_run {
            release.check_unchanged(file).await?;
            "No client has changed the database since the backup."
        } else {
            let name = release.name();
            output::print_prose(&format!(
                "{} replaces the data of {name}, unless clients have changed that since.",
                file.display()
            ))?;
            live::confirm(args.yes).await?;
            release.restore_if_unchanged(file).await?;
            "Restored: each node has the rows of the backup."
        };
        live::end_bar();
        output::print_prose(result).map(|()| Verdict::Fine)
    })
}

/// Describes the data that passes through this machine while clients wait. An upload's speed can't be known before it.
fn transfers(backup_bytes: u64, replaced_bytes: u64, pods_to_download: u64) -> String {
    const BYTES_PER_SECOND: u64 = 40_000_000 / 8;
    let downloaded = replaced_bytes.saturating_add(backup_bytes.saturating_mul(pods_to_download));
    let time = match downloaded.saturating_add(backup_bytes).div_ceil(BYTES_PER_SECOND) {
        seconds @ ..120 => format!("{seconds} s"),
        seconds => format!("{} minutes", seconds.div_ceil(60)),
    };
    let [upload, download] = [backup_bytes, downloaded].map(text::size);
    let mut text = format!(
        "Meanwhile, this machine uploads {upload} and downloads {download}. At 40 Mbit/s and without compression, that alone takes {time}."
    );
    if pods_to_download > 0 {
        text.push_str("\nWith the RBAC permission pods/exec, the pods could be compared without a download from each.");
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_time_includes_each_copy_that_passes() {
        assert!(transfers(55_000_000, 45_000_000, 0).ends_with("takes 20 s."));
        assert!(
            transfers(1_000_000_000, 1_000_000_000, 3)
                .contains("takes 17 minutes.\nWith the RBAC permission pods/exec")
        );
    }
}
