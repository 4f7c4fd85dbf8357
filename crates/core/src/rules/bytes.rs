//! Rules about sizes in bytes.

use crate::diagnostic::{Code, Correction, Finding};
use crate::settings::Quantity;
use crate::topology::Topology;

/// The smallest plausible size, in thousandths of a byte: 1 KiB. In smaller sizes the unit is missing.
pub(super) const MIN_SIZE_MILLIS: u128 = 1024 * 1000;

/// Finds sizes with a missing or wrong unit, such as `1500m`, which means 1.5 bytes, instead of `1500M`.
pub(super) fn units(topology: &Topology, findings: &mut Vec<Finding>) {
    // The path is a function, because nearly every size is right.
    let mut check = |path: &dyn Fn() -> String, size: &Quantity| {
        let millis = size.millis();
        let finding = if millis == 0 {
            return; // Other rules report this where a size is needed.
        } else if size.as_str().ends_with('m') {
            Finding::error(Code::InvalidQuantity, path(), format!("{size} means thousandths of a byte"))
        } else if millis < MIN_SIZE_MILLIS {
            Finding::error(Code::InvalidQuantity, path(), format!("{size} is less than 1 KiB"))
        } else if !millis.is_multiple_of(1000) {
            // Kubernetes rounds it up and shows a warning.
            Finding::warning(Code::InvalidQuantity, path(), format!("{size} is not a whole number of bytes"))
        } else {
            return;
        };
        let correction = Correction::Value(meant_size(&finding.path, size).into());
        findings.push(finding.with_correction(correction));
    };
    let settings = &topology.settings;
    let mut resources = Vec::new();
    for set in topology.sets() {
        check(&|| set.setting("/storage/size"), &set.storage.size);
        resources.push((set.setting("/resources"), set.pod.resources.amounts()));
    }
    resources.push(("/backup/scheduled/resources".to_owned(), settings.backup.scheduled.resources.amounts()));
    resources.push(("/metrics/exporter/resources".to_owned(), settings.metrics.exporter.resources.amounts()));
    for (group, amounts) in resources {
        for (resource, request, limit) in amounts.into_iter().filter(|(resource, ..)| *resource != "cpu") {
            for (list, amount) in [("requests", request), ("limits", limit)] {
                if let Some(amount) = amount {
                    check(&|| format!("{group}/{list}/{resource}"), amount);
                }
            }
        }
    }
    check(&|| "/backup/scheduled/volume/size".to_owned(), &settings.backup.scheduled.volume.size);
    check(&|| "/metrics/alerts/thresholds/walSize".to_owned(), &settings.metrics.alerts.thresholds.wal_size);
    if let Some(size) = &settings.raft.snapshot_wal_size {
        check(&|| "/rqlite/raft/snapshotWalSize".to_owned(), size);
    }
}

/// Returns a size with the unit that is usual for its setting, and with whole bytes.
fn meant_size(path: &str, size: &Quantity) -> String {
    let (text, millis) = (size.as_str(), size.millis());
    let is_wal = path.ends_with("/walSize") || path.ends_with("/snapshotWalSize");
    let is_small = text.ends_with('m') || is_wal || !path.ends_with("/size") && millis >= 64_000;
    let number = text.trim_end_matches(char::is_alphabetic);
    let with_unit = format!("{number}{}", if is_small { "Mi" } else { "Gi" }).parse::<Quantity>().ok();
    let meant = with_unit.as_ref().filter(|_| text.ends_with('m') || millis < MIN_SIZE_MILLIS).unwrap_or(size);
    if meant.millis() >= MIN_SIZE_MILLIS && meant.millis().is_multiple_of(1000) {
        meant.to_string()
    } else {
        format!("{}Mi", meant.millis().div_ceil(1000 << 20))
    }
}
