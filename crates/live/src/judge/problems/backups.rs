//! Describes why backups don't work. These are warnings, because the database itself does.

use super::{Problem, ProblemKind};
use crate::connect::commands::Commands;
use crate::observe::observation::{BackupFault, Backups};

pub(super) fn find(commands: &Commands, backups: &Backups) -> Vec<Problem> {
    let job = backups.cron_job.as_deref().unwrap_or_default();
    let suspended = backups.is_suspended.then(|| {
        let next = "set backup.scheduled.suspend to false".to_owned();
        Problem::warning(ProblemKind::BackupSuspended, format!("CronJob/{job} is suspended"), next)
    });
    backups.faults.iter().map(|fault| describe(commands, job, fault)).chain(suspended).collect()
}

fn describe(commands: &Commands, job: &str, fault: &BackupFault) -> Problem {
    let because = |cause: &Option<String>| cause.as_ref().map_or_else(String::new, |cause| format!(": {cause}"));
    let (id, message, next) = match fault {
        BackupFault::Claim { name, exists } => {
            let state = if *exists { "is being deleted" } else { "doesn't exist" };
            let message =
                format!("PersistentVolumeClaim/{name} {state}, so its backups are lost and no job can make new ones");
            let save = commands.rqchart("backup", &format!("-o {}.sqlite", commands.release));
            (ProblemKind::BackupClaimLost, message, format!("{save}, and see rqchart explain backup-claim-lost"))
        }
        BackupFault::Secret { name, keys, is_encryption_key } => {
            let state = if keys.is_empty() { "doesn't exist".to_owned() } else { format!("lacks {}", keys.join(", ")) };
            let (user, content) = if *is_encryption_key {
                ("the encryption of backups needs it", "the key of the earlier backups")
            } else {
                ("backups need it", "its earlier keys")
            };
            let verb = if keys.is_empty() { "create secret generic" } else { "edit secret" };
            let files = if keys.is_empty() { " --from-file=KEY=FILE" } else { "" };
            let next = format!("restore {content}: {}", commands.kubectl(&format!("{verb} {name}{files}")));
            (ProblemKind::BackupSecretMissing, format!("Secret/{name} {state}, and {user}"), next)
        }
        BackupFault::Job { cause } => {
            let message = format!("the last job of CronJob/{job} has failed{}", because(cause));
            (ProblemKind::BackupFailed, message, commands.rqchart("backup", "--job"))
        }
        BackupFault::Missed { since, running } => {
            let cause = running.as_ref().map(|name| format!("Job/{name} still runs"));
            let since = since.strftime("%F %R UTC");
            let message =
                format!("CronJob/{job} has missed its time, and started no job since {since}{}", because(&cause));
            let object = running.as_ref().map_or_else(|| format!("cronjob {job}"), |name| format!("job {name}"));
            (ProblemKind::BackupMissed, message, commands.kubectl(&format!("describe {object}")))
        }
        BackupFault::Upload { pod, count, cause } => {
            let message = match cause {
                Some(cause) => format!("{pod} can't upload its automatic backup to {cause}"),
                None => {
                    format!("{pod} has changes that aren't uploaded, and {count} of its automatic uploads have failed")
                }
            };
            let log = commands.kubectl(&format!("logs {pod}"));
            (ProblemKind::UploadFailed, message, format!("{log} | grep uploader"))
        }
    };
    Problem::warning(id, message, next)
}
