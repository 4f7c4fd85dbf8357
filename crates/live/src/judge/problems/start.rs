//! Names the cause and the setting of a failed start, from the words of Kubernetes, start.sh or rqlited.

use super::{Problem, ProblemKind};
use crate::observe::observation::{Fault, Observation, SeenPod};

/// Texts of which a report has one, the cause, and what to do. The first row that matches counts.
/// A report also has the names of objects, so no text may be a possible part of a name.
type Row = (&'static [&'static str], &'static str, &'static str);

const IN_EVENTS: &[Row] = &[
    (
        &["ErrImage", "ImagePull", "InvalidImageName"],
        "its image can't be pulled",
        "correct the name of the image, or image.pullSecrets",
    ),
    (
        &["runAsNonRoot", "non-root policy"],
        "it would run as root",
        "correct runAsUser or runAsNonRoot in podSecurityContext",
    ),
    (
        &["CreateContainerConfigError"],
        "a variable has no value",
        "create the Secret, ConfigMap or key, or correct its name",
    ),
    (&["FailedMount"], "a volume can't be mounted", "create the source of that volume, or correct its name"),
    (&["ProvisioningFailed"], "it gets no volume", "correct storage.storageClassName or storage.size"),
    (
        &["FailedCreatePodSandBox"],
        "its node can't set it up",
        "repair the node's network plugin, or correct runtimeClassName",
    ),
    (
        &["exceeded quota", "failed quota", "status unknown for quota"],
        "a ResourceQuota refuses it",
        "raise the quota, or correct resources or storage.size",
    ),
    (
        &["PodSecurity"],
        "the namespace's Pod Security level refuses it",
        "correct securityContext or podSecurityContext",
    ),
    (&["FailedCreate"], "Kubernetes refuses to create it", "correct the setting that this names"),
];

const IN_LOGS: &[Row] = &[
    (
        &["flag provided but not defined", "invalid value", "invalid boolean"],
        "rqlited refuses a flag",
        "correct extraArgs, or image.tag",
    ),
    (
        &["credential store", "/etc/rqlite-auth"],
        "rqlited can't read its users",
        "correct users.json in the Secret of auth.existingSecret",
    ),
    (&["address already in use"], "its port is taken", "keep extraContainers off the ports 4001 and 4002"),
    (
        &["node mux", "Raft dialer", "cluster client", "/etc/rqlite-tls/node"],
        "rqlited can't load the certificate for nodes",
        "correct the Secret of tls.node",
    ),
    (
        &["HTTP server", "/etc/rqlite-tls/client"],
        "rqlited can't load the certificate for clients",
        "correct the Secret of tls.client",
    ),
    (&["CDC"], "change data capture doesn't start", "correct cdc"),
    (
        &["auto-backup ", "auto-backups:"],
        "automatic backups don't start",
        "correct backup.automatic or its credentials",
    ),
    (
        &[
            "load extension",
            "list extensions",
            "extension store",
            "extensions store",
            "extension path",
            "/extensions/",
            ".so:",
        ],
        "rqlited can't load an extension",
        "correct rqlite.extensions",
    ),
    (&["command-line flags", "fatal: "], "rqlited refuses its flags", "correct rqlite or extraArgs"),
    (
        &["clustering failure"],
        "it can't join the cluster",
        "check networkPolicy, tls.node and the password of rqchart-member",
    ),
    (&["rqlited: not found", "exec format error"], "its image can't run rqlited", "correct image"),
    (&["ead-only file system"], "a volume is read-only", "repair the disk, or correct extraVolumeMounts"),
];

const UNWRITABLE: (&str, &str) = (
    "its user may not write to its volume",
    "set podSecurityContext.fsGroup. If the provisioner ignores that, as for folders of a node, choose another \
     storage.storageClassName, or chown the folder to podSecurityContext.runAsUser",
);

pub(super) fn cause(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let apply = seen.commands.rqchart("apply", "-f VALUES");
    let (known, source, report) = match pod.fault.as_ref()? {
        Fault::Restore(reason) => {
            let message = format!("{} can't start from the backup of restore: {reason}", pod.name);
            let next = format!(
                "correct that. The pod tries again by itself. If the setting restore or another one changes, run {apply}"
            );
            return Some(Problem::error(ProblemKind::RestoreFailed, message, next));
        }
        Fault::Transfer(work) => {
            let message = format!("{} is {work}. The cluster starts after that", pod.name);
            return Some(Problem::error(ProblemKind::Downloading, message, seen.commands.rqchart("status", "--watch")));
        }
        Fault::Blocked(report) => (look_up(IN_EVENTS, report), "Kubernetes reports".to_owned(), report.clone()),
        Fault::Exits { container: Some(name), lines } => {
            let known = ("another container fails", "correct it in extraInitContainers, extraContainers or metrics");
            (Some(known), format!("The log of {name} ends with"), lines.join(" | "))
        }
        Fault::Exits { container: None, lines } => {
            let last = lines.last()?;
            let is_unwritable = last.contains("/rqlite/file") && last.to_lowercase().contains("permission denied");
            let known = if is_unwritable { Some(UNWRITABLE) } else { look_up(IN_LOGS, last) };
            (known, "Its log ends with".to_owned(), if known.is_some() { last.clone() } else { lines.join(" | ") })
        }
        _ => return None,
    };
    let (because, next) = match known {
        Some((cause, remedy)) => (format!(", because {cause}"), format!("{remedy}. Then run {apply}")),
        None => {
            (String::new(), format!("correct what that names. This shows more: {}", seen.commands.rqchart("logs", "")))
        }
    };
    Some(Problem::error(
        ProblemKind::StartFailed,
        format!("{} can't start{because}. {source}: {report}", pod.name),
        next,
    ))
}

fn look_up(table: &[Row], report: &str) -> Option<(&'static str, &'static str)> {
    let row = table.iter().find(|(texts, ..)| texts.iter().any(|text| report.contains(text)));
    row.map(|(_, cause, remedy)| (*cause, *remedy))
}
