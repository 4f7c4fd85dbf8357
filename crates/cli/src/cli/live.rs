//! The subcommands that need `rqchart-live`. Nearly all of them talk to a running cluster.

use crate::commands::{
    apply, backup, delete, history, list, logs, recover, restore, restore_rows, rollback, secrets, shell, status, test,
};
use crate::failure::Failure;
use crate::verdict::Verdict;

#[derive(Debug, clap::Subcommand)]
#[command(defer = true)]
pub(super) enum Command {
    /// Install or change a release: run the preflight checks, and then the safe steps
    Apply(apply::ApplyArgs),
    /// Install a new release; like apply, but fails if the release exists
    #[command(hide = true)]
    Install(apply::ApplyArgs),
    /// Change an existing release. If you give no values, it keeps the stored ones
    #[command(hide = true)]
    Upgrade(apply::UpgradeArgs),
    /// List the releases
    #[command(alias = "ls")]
    List(list::ListArgs),
    /// List the revisions of a release
    #[command(alias = "hist")]
    History(history::HistoryArgs),
    /// Print a part of a revision: its values or its manifests
    Get(history::GetArgs),
    /// Return to the manifests of an earlier revision; the rows stay as they are
    Rollback(rollback::RollbackArgs),
    /// Delete a release, and keep its volumes
    Delete(delete::DeleteArgs),
    /// Delete a release, and keep its volumes
    #[command(hide = true, aliases = ["un", "del"])]
    Uninstall(delete::DeleteArgs),
    /// Test values on your cluster: install a temporary release, cause failures, and scale it
    Test(test::TestArgs),
    /// Show whether a running cluster is healthy, who leads, and what is wrong
    Status(status::StatusArgs),
    /// Print the logs of all pods of a release, sorted by time
    Logs(logs::LogsArgs),
    /// Save a checked backup of a running database, or run or list its scheduled backups
    Backup(backup::BackupArgs),
    /// Replace the data of a running cluster with a backup
    Restore(restore::RestoreArgs),
    /// Compare a backup with the running database, and bring lost rows back; newer rows stay
    RestoreRows(restore_rows::RestoreRowsArgs),
    /// Repair a cluster that has lost its quorum or a Kubernetes node, or rebuild or move one pod
    Recover(recover::RecoverArgs),
    /// Open rqlite's shell in a running cluster
    Shell(shell::ShellArgs),
    /// Write the Secrets of auth.generate and tls.node.generate, for kubectl, Helm or GitOps
    Secrets(secrets::SecretsArgs),
}

impl Command {
    pub(super) fn run(self) -> Result<Verdict, Failure> {
        match self {
            Self::Apply(args) => apply::run(&args),
            Self::Install(args) => apply::install(&args),
            Self::Upgrade(args) => apply::upgrade(&args),
            Self::List(args) => list::run(&args),
            Self::Logs(args) => logs::run(&args),
            Self::History(args) => history::history(&args),
            Self::Get(args) => history::get(&args),
            Self::Rollback(args) => rollback::run(&args),
            Self::Delete(args) | Self::Uninstall(args) => delete::run(&args),
            Self::Test(args) => test::run(&args),
            Self::Status(args) => status::run(&args),
            Self::Backup(args) => backup::run(&args),
            Self::Restore(args) => restore::run(&args),
            Self::RestoreRows(args) => restore_rows::run(&args),
            Self::Recover(args) => recover::run(&args),
            Self::Shell(args) => shell::run(&args),
            Self::Secrets(args) => secrets::run(&args),
        }
    }
}
