//! How large the database may grow, and the sizes that a database needs. All factors are those of `rqchart_core::capacity`.

use rqchart_core::internal::capacity::{self, Limit, Resource, WARNING_PERCENT, size_text};
use rqchart_core::internal::schema::PartlyValid;
use rqchart_core::internal::{GROWTH, volume_parts};
use rqchart_core::topology::Topology;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::request::chart;

/// How large the database of a release may grow.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct Capacity {
    /// The largest database, in bytes.
    bytes: u64,
    /// The same as a text, such as `1.4 GB`.
    text: String,
    /// The size of a database above which `rqchart status` warns.
    warning_bytes: u64,
    /// JSON pointer to the setting that limits it.
    setting: String,
    /// The size of a voter's volume, such as `10Gi`.
    volume: String,
    /// The largest database that this volume alone allows.
    volume_bytes: u64,
    /// What this volume holds.
    parts: Vec<VolumePart>,
}

#[derive(Serialize, JsonSchema)]
struct VolumePart {
    name: &'static str,
    /// Its size, in copies of the database.
    copies: u64,
}

impl Capacity {
    pub(super) fn of(topology: &Topology) -> Option<Self> {
        let capacity = capacity::Capacity::of(topology);
        let (lowest, volume) = (capacity.lowest()?, capacity.limits.first()?);
        let parts = volume_parts(volume.resource.copies()).into_iter().filter(|(_, copies)| *copies > 0);
        Some(Self {
            bytes: lowest.database_bytes,
            text: size_text(lowest.database_bytes),
            warning_bytes: lowest.database_bytes / 100 * WARNING_PERCENT,
            setting: lowest.setting.clone(),
            volume: topology.voters.storage.size.to_string(),
            volume_bytes: volume.database_bytes,
            parts: parts.map(|(name, copies)| VolumePart { name, copies }).collect(),
        })
    }
}

/// Values, and the database that they are for.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct SizesRequest {
    /// Settings with a mistake count as their defaults.
    values: Value,
    /// The present size of the database in bytes, or 0 if it is unknown.
    database: u64,
}

/// The bytes that one setting needs. 0 if it needs none.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct NeededSize {
    /// JSON pointer to the setting.
    setting: String,
    /// For the database of the request, with room to grow.
    for_database: u64,
    /// For the largest database that the voters' volumes allow.
    for_volume: u64,
}

pub(super) fn sizes(request: &SizesRequest) -> Option<Vec<NeededSize>> {
    let release = rqchart::Target::default().check(chart()).ok()?;
    let topology = Topology::from_values(PartlyValid::new(&request.values)?.values, &release);
    let limits = capacity::Capacity::of(&topology).limits;
    let largest = limits.first()?.database_bytes;
    let mut sizes: Vec<NeededSize> = Vec::new();
    let mut add = |setting: String, for_database: u64, for_volume: u64| {
        // Readers can share a setting with the voters.
        if let Some(size) = sizes.iter_mut().find(|size| size.setting == setting) {
            (size.for_database, size.for_volume) =
                (size.for_database.max(for_database), size.for_volume.max(for_volume));
        } else {
            sizes.push(NeededSize { setting, for_database, for_volume });
        }
    };
    for Limit { resource, setting, .. } in limits.into_iter().filter(|limit| limit.resource.copies() > 0) {
        let size_for = |database| if database == 0 { 0 } else { resource.size_for(database) };
        if matches!(resource, Resource::JobDisk { .. }) {
            // A request that no node can meet stops all backups, so it has only a small margin.
            let database = request.database.saturating_mul(100) / WARNING_PERCENT;
            add(setting.replace("limits", "requests"), size_for(database), 0);
        }
        let for_volume = if matches!(resource, Resource::Volume { .. }) { 0 } else { size_for(largest) };
        add(setting, size_for(request.database.saturating_mul(GROWTH)), for_volume);
    }
    Some(sizes)
}
