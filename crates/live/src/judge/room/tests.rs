use super::*;
use crate::observe::observation::Disk;
use crate::observe::observation::examples::healthy;

const MB: u64 = 1_000_000;

/// Returns two voters and a reader with claims of 1,000 MB, each with a database, its snapshot and a log. Sizes are in MB.
pub(crate) fn filled(database: u64, log: u64, disk: u64) -> Observation {
    let used = (2 * database + log) * MB;
    let mut seen = healthy(2, 1).with_state(&[0, 1, 2], |state| {
        (state.database_bytes, state.folder_bytes) = (database * MB, used);
        (state.log.bytes, state.log.last_index, state.log.threshold) = (log * MB, 2000, 8192);
    });
    seen.sets.truncate(1);
    seen.sets[0].has_claims = true;
    seen.sets.push(crate::observe::observation::SeenSet { name: "readers".to_owned(), ..seen.sets[0].clone() });
    seen.pods[2].set = "readers".to_owned();
    seen.with(&[0, 1, 2], |pod| {
        pod.disk = Some(Disk { total_bytes: disk * MB, free_bytes: disk * MB - used });
        (pod.volume_bytes, pod.node) = (Some(1000 * MB), Some(pod.name.clone()));
    })
}

#[test]
fn only_work_that_is_measured_not_to_fit_is_refused() {
    let results = |seen: &Observation| {
        [check_vacuum(seen), check_recovery(seen, "a-1", "a-1"), check_restore(seen, database_bytes(seen), true)]
    };
    assert_eq!(results(&filled(220, 0, 900)), [Ok(()), Ok(()), Ok(())]);
    assert_eq!(results(&filled(400, 0, 90_000)), [Ok(()), Ok(()), Ok(())]);
    assert_eq!(results(&filled(400, 0, 900).with(&[0, 1, 2], |pod| pod.disk = None)), [Ok(()), Ok(()), Ok(())]);
    let [vacuum, recovery, restore] = results(&filled(400, 0, 900)).map(|it| it.unwrap_err().to_string());
    assert!(vacuum.ends_with("--set storage.size=3Gi --set readers.storage.size=3Gi"), "{vacuum}");
    assert!(recovery.starts_with("a-1 has 100 MB of free disk space, but the recovery needs 804 MB"), "{recovery}");
    assert!(restore.contains("this backup needs 404 MB"), "{restore}");
}

#[test]
fn a_vacuum_needs_room_for_the_used_pages_on_the_volume_and_in_tmp() {
    let seen = filled(400, 0, 900).with_state(&[0, 1, 2], |state| state.unused_bytes = 360 * MB);
    assert_eq!(check_vacuum(&seen), Ok(()));
    let error = check_vacuum(&seen.with(&[1], |pod| pod.local_disk_limit = Some(30 * MB))).unwrap_err();
    assert!(error.to_string().ends_with("--set resources.limits.ephemeral-storage=1Gi"), "{error}");
}

#[test]
fn a_local_volume_is_limited_by_its_disk_and_an_empty_dir_by_its_size() {
    let fits = |seen: &Observation| capacity(seen, &Backups::default()).lowest().unwrap().database_bytes / MB;
    let mut seen = filled(0, 0, 21_000);
    assert_eq!([fits(&seen), fits(&seen.clone().with(&[0, 1, 2], |pod| pod.node = None))], [2997, 997]);
    seen.sets[1].has_claims = false;
    assert_eq!(fits(&seen), 140);
}
