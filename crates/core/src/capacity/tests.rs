use serde_json::{Value, json};

use super::volume::RaftLog;
use super::*;
use crate::diagnostic::pointer_keys;
use crate::topology::resolved;

fn releases() -> [(Value, &'static str); 7] {
    let job = |settings: Value| {
        let mut values = json!({ "backup": { "scheduled": settings } });
        values["backup"]["scheduled"]["schedule"] = "@daily".into();
        values
    };
    let limits = |limits: Value| job(json!({ "s3": { "bucket": "abc" }, "resources": { "limits": limits } }));
    [
        (json!({}), "1.4 GB /storage/size"),
        (json!({ "storage": { "size": "100Gi" } }), "5.3 GB /resources/limits/ephemeral-storage"),
        (json!({ "readers": { "replicas": 1, "storage": { "size": "1Gi" } } }), "130 MB /readers/storage/size"),
        (json!({ "storage": { "ephemeral": true } }), "1.3 GB /resources/limits/ephemeral-storage"),
        (job(json!({ "keep": 18 })), "495 MB /backup/scheduled/volume/size"),
        (limits(json!({ "ephemeral-storage": "1G" })), "200 MB /backup/scheduled/resources/limits/ephemeral-storage"),
        (limits(json!({ "memory": "32Mi" })), "0 bytes /backup/scheduled/resources/limits/memory"),
    ]
}

#[test]
fn each_setting_can_be_the_limit() {
    for (values, expected) in releases() {
        let capacity = Capacity::of(&resolved(&values));
        let limit = capacity.lowest().unwrap();
        assert_eq!(format!("{} {}", size_text(limit.database_bytes), limit.setting), expected);
    }
}

#[test]
fn a_database_fits_with_the_settings_for_it() {
    for (mut values, _) in releases() {
        for database in [1, 130_000_000, 2_000_000_000, 1 << 40] {
            for (setting, size) in Capacity::of(&resolved(&values)).settings_for(database) {
                *pointer_keys(setting).fold(&mut values, |place, key| &mut place[key]) = size.into();
            }
            assert!(Capacity::of(&resolved(&values)).lowest().unwrap().database_bytes >= database, "{values}");
        }
    }
}

#[test]
fn a_request_that_equals_its_limit_grows_with_it() {
    let raised = |request: &str| {
        let resources =
            json!({ "requests": { "ephemeral-storage": request }, "limits": { "ephemeral-storage": "1Gi" } });
        let capacity = Capacity::of(&resolved(&json!({ "resources": resources })));
        capacity.settings_for(1 << 30).iter().map(|(setting, size)| format!("{setting}={size} ")).collect::<String>()
    };
    assert_eq!(raised("64Mi"), "/resources/limits/ephemeral-storage=2Gi ");
    assert_eq!(raised("1Gi"), "/resources/requests/ephemeral-storage=2Gi /resources/limits/ephemeral-storage=2Gi ");
}

#[test]
fn the_log_takes_room_from_the_database_only_beyond_its_share() {
    let fits = |log: u64| Resource::Volume { has_backup: false }.largest_in(716 << 20, log << 20) >> 20;
    assert_eq!([0, 100, 400, 900].map(fits), [100, 100, 50, 0]);
}

#[test]
fn the_log_is_shortened_no_more_than_needed() {
    let log = RaftLog { bytes: 60_000_000, last_index: 600, threshold: 8192 };
    assert_eq!(log.shortened(250_000_000), Some((1024, 230_400_000)));
    assert_eq!(log.shortened(40_000_000), Some((256, 57_600_000)));
    assert_eq!(
        [RaftLog { threshold: 256, ..log }, RaftLog { last_index: 9, ..log }].map(|it| it.shortened(1)),
        [None; 2]
    );
}

#[test]
fn the_table_in_the_manual_follows_from_the_model() {
    let page = include_str!("../../../../docs/sizing.md");
    for resource in [
        Resource::Volume { has_backup: false },
        Resource::PodDisk { has_database: false },
        Resource::JobDisk { uploads: false },
        Resource::JobDisk { uploads: true },
        Resource::BackupVolume { keep: 7 },
    ] {
        let sizes = [100, 1000, 10_000].map(|megabytes| gibibytes(resource.size_for(megabytes * 1_000_000)));
        let row = format!("| {} | {} |", resource.copies(), sizes.join(" | "));
        assert!(page.contains(&row), "{resource:?}: {row}");
    }
}
