//! Data that never changes while the page is open.

use std::collections::BTreeMap;

use rqchart::chart::examples;
use rqchart::values;
use rqchart_core::capacity::Resource;
use rqchart_core::diagnostic::Code;
use rqchart_core::features::{FEATURES, Feature};
use rqchart_core::internal::BACKUP_TOLERANCE;
use rqchart_core::schema::{self, GROUPS, Reference};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::preview::{FILE, Preview};
use super::request::chart;

/// The data that the page has before the engine runs.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(super) struct About {
    /// The version of rqchart.
    version: &'static str,
    /// The chart's name, which starts the paths in archives.
    chart: &'static str,
    /// The chart's file name as a package.
    archive: String,
    /// The chart's default version of rqlite.
    rqlite: &'static str,
    /// The JSON Schema of values, with `x-rqchart` annotations.
    schema: &'static Value,
    /// The defaults of all settings, without null and empty lists.
    defaults: &'static Value,
    /// The groups of settings (`x-rqchart.group`), in the order of the form.
    groups: Vec<Group>,
    /// All features that a release can have.
    features: &'static [Feature],
    backup_sizes: BackupSizes,
    /// The chart's examples.
    examples: Vec<Example>,
    /// The causes of findings, by code.
    because: BTreeMap<&'static str, &'static str>,
    /// The preview of the first release that the page shows.
    preview: Preview,
}

#[derive(Serialize, JsonSchema)]
struct Group {
    id: &'static str,
    title: &'static str,
}

/// The room that scheduled backups need when the database has grown to its limit, in thousandths of `storage.size`.
#[derive(Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
struct BackupSizes {
    job: u64,
    job_with_store: u64,
    /// The volume for backups, without those that `keep` counts.
    volume: u64,
    kept_backup: u64,
    /// A size may be too small by this factor without a warning.
    tolerance: u64,
}

fn backup_sizes() -> BackupSizes {
    let database = Resource::Volume { has_backup: false }.largest_database(1000 << 30);
    let size = |resource: Resource| resource.size_for(database).div_ceil(1 << 30);
    let [job, job_with_store] = [false, true].map(|uploads| size(Resource::JobDisk { uploads }));
    let [volume, with_one] = [0, 1].map(|keep| size(Resource::BackupVolume { keep }));
    BackupSizes { job, job_with_store, volume, kept_backup: with_one - volume, tolerance: BACKUP_TOLERANCE }
}

/// An example of a values file.
#[derive(Serialize, JsonSchema)]
struct Example {
    name: &'static str,
    /// Its purpose, in one line.
    about: &'static str,
    text: &'static str,
}

pub(super) fn about() -> About {
    let example = |(name, text): (&'static str, &'static str)| {
        let about = text.lines().next().unwrap_or_default().trim_start_matches("# ");
        Example { name, about, text }
    };
    About {
        version: env!("CARGO_PKG_VERSION"),
        chart: &chart().name,
        archive: rqchart::archive::file_name(&rqchart::Chart::embedded()),
        rqlite: &chart().app_version,
        schema: schema::document(),
        defaults: Reference::built_in().defaults(),
        groups: GROUPS.iter().map(|(id, title)| Group { id, title }).collect(),
        features: FEATURES,
        backup_sizes: backup_sizes(),
        examples: examples().map(example).collect(),
        because: Code::ALL.iter().map(|code| (code.name(), code.cause())).collect(),
        preview: Preview::of(&rqchart::Target::default().into(), &values::file(FILE, b""))
            .expect("the built-in chart renders its defaults"),
    }
}
