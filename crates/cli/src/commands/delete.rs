//! `rqchart delete`: deletes a release, and keeps its volumes unless told otherwise.

use clap::Args;
use rqchart_live::ErrorKind;

use crate::failure::Failure;
use crate::live::{self, ConnectionArgs};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(after_help = "If the command is interrupted, run it again.")]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub(crate) struct DeleteArgs {
    /// Name of the release
    #[arg(value_name = "RELEASE")]
    release: String,
    /// Also delete its PVCs, which hold the database and the scheduled backups. PVCs that other workloads own or use are kept
    #[arg(long)]
    delete_volumes: bool,
    /// Don't ask for confirmation
    #[arg(short, long)]
    yes: bool,
    /// Show what would be deleted, but change nothing
    #[arg(long)]
    dry_run: bool,
    /// Succeed if there is no such release
    #[arg(long)]
    ignore_not_found: bool,
    /// Run no Helm hooks
    #[arg(long, overrides_with = "no_hooks")]
    no_hooks: bool,
    #[command(flatten)]
    connection: ConnectionArgs,
}

pub(crate) fn run(args: &DeleteArgs) -> Result<Verdict, Failure> {
    args.connection.run(async |cluster| {
        live::name_cluster(&cluster);
        let deletion = if args.no_hooks {
            cluster.prepare_delete_without_hooks(&args.release, args.delete_volumes).await
        } else {
            cluster.prepare_delete(&args.release, args.delete_volumes).await
        };
        let deletion = match deletion {
            Err(error)
                if args.ignore_not_found
                    && error.kind() == ErrorKind::Refused
                    && !cluster.has_release(&args.release).await? =>
            {
                report::note(&error.to_string());
                return Ok(Verdict::Fine);
            }
            deletion => deletion?,
        };
        let list = |objects: &[String]| objects.iter().map(|object| format!("  {object}\n")).collect::<String>();
        let kept = if deletion.kept.is_empty() {
            "Nothing of it stays, and so no data.\n".to_owned()
        } else {
            format!("These stay:\n{}", list(&deletion.kept))
        };
        if deletion.is_ephemeral {
            report::warning("the database is stored in the pods (storage.ephemeral), so it is deleted with them");
        }
        let (name, namespace) = (&args.release, cluster.namespace());
        if !deletion.hooks.is_empty() {
            output::print_prose(&format!("These hooks run:\n{}", list(&deletion.hooks)))?;
        }
        let head = match &deletion.owner {
            Some(owner) => format!("{owner} manages {name} in {namespace} now. This removes rqchart's marks, and deletes only:"),
            None => format!("This deletes {name} in {namespace}:"),
        };
        output::print_prose(&format!("{head}\n{}{kept}", list(&deletion.deleted)))?;
        deletion.shared.iter().for_each(|sentence| report::note(sentence));
        if let Some(backup) = &deletion.awaited_backup {
            report::warning(&format!(
                "{name} has yet to load its first backup, and its job may have backed up the empty database. So install it again \
                 with --from-copy {backup}, and not with latest"
            ));
        }
        if let Some(refusal) = &deletion.refusal {
            return Err(Failure::list(&refusal.lines().map(str::to_owned).collect::<Vec<_>>()));
        }
        if args.dry_run {
            return Ok(Verdict::Fine);
        }
        live::confirm(args.yes).await?;
        cluster.delete(&deletion).await?;
        if let Some(owner) = &deletion.owner {
            return output::print_prose(&format!("{name} still runs, and only {owner} manages it.\n")).map(|()| Verdict::Fine);
        }
        let has_claims = deletion.kept.iter().any(|object| object.starts_with("PersistentVolumeClaim/"));
        let hint = if has_claims && !deletion.is_ephemeral && !args.delete_volumes {
            " Its PVCs stay: the same values bring the data back, and --delete-volumes deletes it."
        } else {
            ""
        };
        output::print_prose(&format!("Deleted {name}.{hint}\n")).map(|()| Verdict::Fine)
    })
}
