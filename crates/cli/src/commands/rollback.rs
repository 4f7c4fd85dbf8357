//! `rqchart rollback`: returns to the manifests of an earlier revision.

use clap::Args;

use crate::failure::Failure;
use crate::live::ConnectionArgs;
use crate::live::change::{ChangeArgs, EXIT_CODES};
use crate::verdict::Verdict;

#[derive(Debug, Args)]
#[command(after_help = EXIT_CODES)]
pub(crate) struct RollbackArgs {
    /// Name of the release [default: the only one in the namespace]
    #[arg(value_name = "RELEASE")]
    release: Option<String>,
    /// Number from rqchart history [default: the last successful revision before the current one; with --application, the last working version]
    #[arg(value_name = "REVISION")]
    revision: Option<u32>,
    /// Take only the application back, to the last version that has worked before the newest attempt to change it. Leave the whole database as it is
    #[arg(long)]
    application: bool,
    #[command(flatten)]
    change: ChangeArgs,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub(crate) fn run(args: &RollbackArgs) -> Result<Verdict, Failure> {
    // The name of a release begins with a letter.
    let (release, revision) = match (args.release.as_ref().map(|name| name.parse()), args.revision) {
        (Some(Ok(number)), None) => (None, Some(number)),
        _ => (args.release.as_deref(), args.revision),
    };
    let revision = revision.filter(|number| *number > 0); // Helm's number for the previous one
    args.connection.run(async |cluster| {
        let release = crate::live::release_name(&cluster, release).await?;
        let desired = if args.application {
            Box::pin(cluster.earlier_application(&release, revision)).await?
        } else {
            Box::pin(cluster.earlier_state(&release, revision)).await?
        };
        Box::pin(args.change.make(&cluster, &desired, false, None)).await
    })
}
