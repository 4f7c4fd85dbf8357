//! `rqchart recover`: repairs a cluster without a quorum, or one node, and takes pods off Kubernetes nodes.

use std::path::Path;

use clap::Args;
use rqchart_live::{DiskState, Recovery};

use crate::failure::Failure;
use crate::live::{self, ClusterArgs, RiskArgs, status_text, text};
use crate::output;
use crate::verdict::Verdict;

// Without a flag, it starts the pods that wait behind one that is down. If most disks are lost or come from another namespace, the pod with the newest log becomes the only member, and the others join it. If a member can't catch up, another voter becomes the leader. A damaged pod starts from its stored snapshot, if that helps.
#[derive(Debug, Args)]
#[command(
    after_help = "If the command is interrupted, run it again. Exit codes: 0 repaired, 1 another pod is damaged or rows still differ, 2 refused or failed."
)]
pub(crate) struct RecoverArgs {
    /// Keep the data of this pod. It must have the newest Raft log [default: the first such pod]
    #[arg(long, value_name = "POD", group = "repair")]
    survivor: Option<String>,
    /// Replace the disk of one pod that is damaged, has other rows or doesn't start; the old disk is saved in the current folder
    #[arg(long, value_name = "POD", group = "repair")]
    rebuild: Option<String>,
    /// Give up a Kubernetes node that is off and won't return. The release's local disks on that node are lost. Can be repeated
    #[arg(long, value_name = "NODE", value_delimiter = ',', group = "repair")]
    lost_node: Vec<String>,
    /// Move a pod away from a working node. If its disk is bound to that node, the pod gets a new disk
    #[arg(long = "move", value_name = "POD", group = "repair")]
    move_pod: Option<String>,
    /// Don't ask for confirmation
    #[arg(short, long)]
    yes: bool,
    #[command(flatten)]
    risks: RiskArgs,
    #[command(flatten)]
    cluster: ClusterArgs,
}

pub(crate) fn run(args: &RecoverArgs) -> Result<Verdict, Failure> {
    args.cluster.allowing(&args.risks).change_release(async |release| {
        let recovery = match (&args.rebuild, &args.move_pod) {
            (Some(pod), _) => release.prepare_rebuild(pod).await?,
            (_, Some(pod)) => release.prepare_move(pod).await?,
            _ if !args.lost_node.is_empty() => release.prepare_node_loss(&args.lost_node).await?,
            _ => release.prepare_recovery(args.survivor.as_deref()).await?,
        };
        output::print_prose(&proposal(&recovery))?;
        live::confirm(args.yes).await?;
        let subject = match &args.rebuild {
            Some(pod) => format!("{pod}-before-rebuild"),
            None => format!("{}-before-recovery", release.name()),
        };
        let mut rows = release.recover(&recovery, &release.name_for_saved(Path::new(""), &subject)).await?;
        let status = if rows.not_compared.is_empty() { None } else { Some(release.status().await?) };
        let result = if let Some(mut status) = status.filter(|status| status.pods.iter().any(|pod| !pod.is_ready)) {
            status.add_comparison(&rows);
            rows.not_compared.retain(|it| status.pods.iter().any(|pod| pod.name == it.pod && pod.is_ready));
            let equal = text::comparison(&rows);
            format!("{equal}This repair is done, but not all pods are back.\n\n{}", status_text::screen(&status))
        } else {
            let (equal, problem) = (text::comparison(&rows), status_text::list(&Vec::from_iter(&rows.problem)));
            format!("All pods of {} are members again.\n{equal}{problem}", release.name())
        };
        output::print_prose(&result)?;
        let needs_repair = !rows.different.is_empty() || rows.problem.is_some_and(|problem| problem.is_error);
        Ok(if needs_repair { Verdict::Findings } else { Verdict::Fine })
    })
}

fn proposal(recovery: &Recovery) -> String {
    let row = |disk: &DiskState| match disk.last_entry {
        Some((term, index)) => [disk.pod.clone(), text::size(disk.database_bytes), term.to_string(), index.to_string()],
        None => [disk.pod.as_str(), if disk.answers { "none" } else { "unknown" }, "-", "-"].map(str::to_owned),
    };
    let table = text::table(["POD", "DATA", "TERM", "LAST INDEX"], recovery.disks.iter().map(row));
    let risks: String = recovery.risks.iter().map(|risk| format!("- {risk}\n")).collect();
    let notes: String = recovery.notes.iter().map(|note| format!("\n{note}\n")).collect();
    format!("{table}\n{}\n{risks}{notes}", recovery.summary)
}
