//! Warns while there is still time: the database or the Raft log is outgrowing the release.

use rqchart_core::internal::GROWTH;
use rqchart_core::internal::capacity::{Resource, WARNING_PERCENT, gibibytes, size_text};
use rqchart_core::internal::diagnostic::dotted;

use super::{Problem, ProblemKind, kube_nodes};
use crate::judge::room;
use crate::observe::observation::{Backups, Observation, SeenPod};

pub(super) fn find(seen: &Observation, backups: &Backups) -> impl Iterator<Item = Problem> {
    let log = seen.pods.iter().find_map(|pod| large_log(seen, pod));
    [log, large_database(seen, backups), small_job_request(seen, backups)].into_iter().flatten()
}

fn large_database(seen: &Observation, backups: &Backups) -> Option<Problem> {
    let (database, capacity) = (room::database_bytes(seen), room::capacity(seen, backups));
    let lowest = capacity.lowest().filter(|it| database > it.database_bytes / 100 * WARNING_PERCENT)?;
    let effect = match lowest.resource {
        Resource::Volume { .. } | Resource::PodDisk { .. } => "a recovery, a restore or a VACUUM",
        _ => "backups",
    };
    let message = |limit: &str| {
        let [database, fits] = [database, lowest.database_bytes].map(size_text);
        format!(
            "the database has {database}, and {limit} allows {fits}. Above that, {effect} can fail for lack of room"
        )
    };
    let is_lowest = |pod: &&SeenPod| room::volume_limit(seen, pod).as_ref() == Some(lowest);
    if let Some(pod) = seen.pods.iter().find(is_lowest).filter(|pod| !room::can_enlarge(seen, pod)) {
        let message = message(&format!("the disk that {} shares", pod.name)) + ". Free space there, or move the pod";
        return Some(Problem::warning(ProblemKind::DatabaseLarge, message, kube_nodes::move_away(seen, pod)));
    }
    let target = database.saturating_mul(GROWTH);
    let settings = capacity.settings_for(target).into_iter().filter_map(|(setting, size)| {
        match seen.pods.iter().find(|pod| room::setting(seen, pod, room::volume(pod)) == setting) {
            Some(pod) => room::can_enlarge(seen, pod).then(|| room::larger_volumes(seen, pod, target, 0)),
            None => Some((setting.to_owned(), size)),
        }
    });
    let next = room::apply_command(seen, settings);
    Some(Problem::warning(ProblemKind::DatabaseLarge, message(&dotted(&lowest.setting)), next))
}

/// A log beyond its share gets fewer entries. If that isn't possible, it may take half of the volume.
fn large_log(seen: &Observation, pod: &SeenPod) -> Option<Problem> {
    let (state, space) = pod.state.as_ref().zip(room::volume_room(seen, pod))?;
    let (log, share) = (state.log, room::volume(pod).largest_in(space, 0));
    let shortened = log.shortened(share).filter(|_| log.bytes > share);
    let peak = shortened.map_or(log.bytes, |(_, peak)| peak.max(log.bytes));
    let needs_volume = peak > space / 2;
    let threshold = shortened.map(|(it, _)| ("/rqlite/raft/snapshotThreshold".to_owned(), it.to_string()));
    let volumes = (needs_volume && room::can_enlarge(seen, pod))
        .then(|| room::larger_volumes(seen, pod, state.database_bytes, peak));
    let next = match (threshold, volumes) {
        (None, None) => needs_volume.then(|| kube_nodes::move_away(seen, pod))?,
        (threshold, volumes) => room::apply_command(seen, threshold.into_iter().chain(volumes)),
    };
    let [log, space, database] = [log.bytes, space, state.database_bytes].map(size_text);
    let message = format!(
        "the Raft log of {} takes {log} of {space}, beside a database of {database}. \
         rqlited limits the log by entries, so large writes can fill the volume",
        pod.name
    );
    Some(Problem::warning(ProblemKind::RaftLogLarge, message, next))
}

fn small_job_request(seen: &Observation, backups: &Backups) -> Option<Problem> {
    let (job, database) = (backups.room.as_ref()?, seen.leader()?.1.database_bytes);
    let (needed, target) = (job.disk.size_for(database), database.saturating_mul(GROWTH));
    let request = job.disk_request.filter(|request| needed > *request)?;
    let message = format!(
        "the backup job requests {}Mi of local disk, but its {} copies of the database need {}Mi",
        request >> 20,
        job.disk.copies(),
        needed.div_ceil(1 << 20)
    );
    let size = job.disk.size_for(target).div_ceil(1 << 30) << 30;
    // Kubernetes refuses a request above the limit.
    let limit = job.limits.iter().find(|it| it.resource == job.disk);
    let limit = limit.filter(|it| it.database_bytes < job.disk.largest_database(size)).map(|it| it.setting.clone());
    let settings = [job.disk.setting().replace("limits", "requests")].into_iter().chain(limit);
    let next = room::apply_command(seen, settings.map(|setting| (setting, gibibytes(size))));
    Some(Problem::warning(ProblemKind::BackupDisk, message, next))
}

#[cfg(test)]
mod tests {
    use rqchart_core::capacity::Limit;

    use super::*;
    use crate::judge::room::tests::filled;
    use crate::observe::job_room::JobRoom;

    fn advice(seen: &Observation, room: Option<JobRoom>) -> String {
        let line = |problem: Problem| {
            assert!(!problem.is_error);
            format!("{:?} {}", problem.id, problem.next.split(" --set ").skip(1).collect::<Vec<_>>().join(" "))
        };
        find(seen, &Backups { room, ..Backups::default() }).map(line).collect::<Vec<_>>().join("; ")
    }

    #[test]
    fn a_large_log_is_told_from_a_large_database() {
        let shortened = |seen: Observation| seen.with_state(&[0, 1, 2], |state| state.log.threshold = 512);
        for (seen, expected) in [
            (filled(100, 100, 900), ""),
            (filled(102, 1, 900), "DatabaseLarge storage.size=2Gi readers.storage.size=2Gi"),
            (filled(900, 1, 90_000), ""),
            (filled(10, 200, 900), "RaftLogLarge rqlite.raft.snapshotThreshold=512"),
            (shortened(filled(10, 200, 900)), ""),
            (shortened(filled(10, 500, 900)), "RaftLogLarge storage.size=2Gi"),
        ] {
            assert_eq!(advice(&seen, None), expected);
        }
    }

    #[test]
    fn the_advice_for_the_jobs_disk_raises_a_limit_that_is_too_low() {
        let disk = Resource::JobDisk { uploads: true };
        let advice = |request: u64, limit: u64| {
            let limits = vec![Limit::new(disk, limit << 30).with_request(Some(request << 30))];
            let room = JobRoom { disk, disk_request: Some(request << 30), limits, volume_class: None };
            advice(&filled(400, 0, 90_000), Some(room)).replace("backup.scheduled.resources.", "")
        };
        assert_eq!(advice(2, 4), "");
        assert_eq!(advice(2, 2), "DatabaseLarge requests.ephemeral-storage=4Gi limits.ephemeral-storage=4Gi");
        assert_eq!(advice(1, 4), "BackupDisk requests.ephemeral-storage=4Gi");
        assert_eq!(advice(1, 3), "BackupDisk requests.ephemeral-storage=4Gi limits.ephemeral-storage=4Gi");
    }
}
