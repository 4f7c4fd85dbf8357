//! Describes why backups don't work. If no new backup is made, that is an error.

use rqchart_core::internal::capacity::{Resource, gibibytes};

use super::{Problem, ProblemKind};
use crate::connect::rqlite::SNAPSHOT_FAILED;
use crate::observe::observation::{BackupFault, Backups, FullVolume, Observation};
use crate::observe::scheduled::{held, same_names};

/// The highest value of `backup.scheduled.activeDeadlineSeconds`.
const MAX_DEADLINE: u64 = 604_800;

/// The problems with which backups fail or are overdue.
pub(super) const ERRORS: [ProblemKind; 7] = [
    ProblemKind::BackupClaimLost,
    ProblemKind::BackupSecretMissing,
    ProblemKind::BackupFailed,
    ProblemKind::BackupVolumeFull,
    ProblemKind::BackupMissed,
    ProblemKind::UploadFailed,
    ProblemKind::UploadsHeld,
];

pub(super) fn find(seen: &Observation, backups: &Backups) -> Vec<Problem> {
    let job = backups.cron_job.as_deref().unwrap_or_default();
    let suspended = backups.is_suspended.then(|| {
        let next = "set backup.scheduled.suspend to false".to_owned();
        Problem::warning(ProblemKind::BackupSuspended, format!("CronJob/{job} is suspended"), next)
    });
    backups.faults.iter().map(|fault| describe(seen, job, fault)).chain(suspended).collect()
}

fn describe(seen: &Observation, job: &str, fault: &BackupFault) -> Problem {
    let commands = &seen.commands;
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
        BackupFault::Full(volume) => {
            let message = format!(
                "PersistentVolumeClaim/{} is full. The job deletes old backups only after it has made a new one, so all further jobs fail",
                volume.name
            );
            (ProblemKind::BackupVolumeFull, message, make_room(seen, volume))
        }
        BackupFault::Deadline { seconds, has_run, .. } => {
            let message =
                format!("the last job of CronJob/{job} has failed: it didn't end within its deadline of {seconds} s");
            let longer = seconds.saturating_mul(4).min(MAX_DEADLINE);
            let apply = commands
                .rqchart("apply", &format!("--reuse-values --set backup.scheduled.activeDeadlineSeconds={longer}"));
            if *has_run {
                let again = commands.rqchart("backup", &format!("--job --timeout {longer}s"));
                (ProblemKind::BackupFailed, message, format!("{apply} && {again}"))
            } else {
                let message = format!(
                    "{message}. Its pod and its events are gone, so only another job shows whether the pod can start. If that is \
                     only slow, raise the deadline: {apply}"
                );
                (ProblemKind::BackupFailed, message, commands.rqchart("backup", "--job"))
            }
        }
        BackupFault::Held { name } => {
            let message =
                format!("{}. If you no longer need it: {}", held::message(name), held::let_go(commands, name));
            (ProblemKind::BackupHeld, message, format!("if rows are missing: {}", commands.restore_copy(name)))
        }
        BackupFault::SameNames { twin } => {
            let next = "give one of the releases another folder in backup.scheduled".to_owned();
            (ProblemKind::BackupNamesShared, same_names(job, twin), next)
        }
        BackupFault::Missed { since, running } => {
            let cause = running.as_ref().map(|name| format!("Job/{name} still runs"));
            let since = since.strftime("%F %R UTC");
            let message =
                format!("CronJob/{job} has missed its time, and started no job since {since}{}", because(&cause));
            let next = match running {
                Some(name) => format!("if it hangs: {}", commands.kubectl(&format!("delete job {name}"))),
                None => commands.rqchart("backup", "--job"),
            };
            (ProblemKind::BackupMissed, message, next)
        }
        BackupFault::Upload { pod, cause: Some(cause), .. } if is_prevented_by_clients(cause) => {
            let message = format!(
                "{pod} can't upload its automatic backup, because a long read or an open transaction prevents the snapshot before it. \
                 Give reads a time limit, or use backup.automatic.vacuum, which needs no snapshot"
            );
            let next = commands.rqchart("apply", "--reuse-values --set backup.automatic.vacuum=true");
            (ProblemKind::UploadFailed, message, next)
        }
        BackupFault::Upload { pod, count, cause } => {
            let message = match cause {
                Some(cause) => format!("{pod} can't upload its automatic backup to {cause}"),
                None => {
                    format!("{pod} has changes that aren't uploaded, and {count} of its automatic uploads have failed")
                }
            };
            let log = seen.log_command(pod);
            (ProblemKind::UploadFailed, message, format!("{log} | grep uploader"))
        }
    };
    Problem { is_error: ERRORS.contains(&id), ..Problem::warning(id, message, next) }
}

fn is_prevented_by_clients(cause: &str) -> bool {
    cause.contains(SNAPSHOT_FAILED)
        && ["checkpoint busy", "checkpoint did not", "inside a transaction"].iter().any(|it| cause.contains(it))
}

fn make_room(seen: &Observation, volume: &FullVolume) -> String {
    let commands = &seen.commands;
    let database =
        seen.states().map(|(_, state)| state.database_bytes.saturating_add(state.wal_bytes)).max().unwrap_or(0);
    // The volume may be full of files that the job never deletes.
    let size =
        gibibytes(volume.bytes.saturating_add(Resource::BackupVolume { keep: volume.keep }.size_for(database).max(1)));
    let job = commands.rqchart("backup", "--job");
    if volume.is_fixed {
        format!(
            "its StorageClass can't expand volumes. Free space on its disk, or name a new PVC of {size} in backup.scheduled.volume.existingClaim. Then: {job}"
        )
    } else if volume.is_applied {
        let apply = commands.rqchart("apply", &format!("--reuse-values --set backup.scheduled.volume.size={size}"));
        format!("{apply} && {job}")
    } else {
        let patch = serde_json::json!({ "spec": { "resources": { "requests": { "storage": size } } } });
        let patch = commands.kubectl(&format!("patch pvc {} -p '{patch}'", volume.name));
        format!("{patch} && {job} # also set this size in the values or the manifest of that PVC")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn a_full_volume_grows_by_the_way_that_manages_it() {
        for (is_applied, is_fixed, expected) in [
            (true, false, "--set backup.scheduled.volume.size=6Gi"),
            (false, false, r#"patch pvc b -p '{"spec":{"resources":{"requests":{"storage":"6Gi"}}}}'"#),
            (true, true, "can't expand volumes"),
        ] {
            let volume = FullVolume { name: "b".to_owned(), bytes: 5 << 30, keep: 2, is_applied, is_fixed };
            let advice = make_room(&healthy(1, 0), &volume);
            assert!(advice.contains(expected), "{advice}");
        }
    }
}
