//! Data that never changes while the page is open.

use std::collections::BTreeMap;

use rqchart::internal::chart::archive;
use rqchart::internal::chart::examples;
use rqchart::values;
use rqchart_core::diagnostic::Code;
use rqchart_core::internal::BACKUP_TOLERANCE;
use rqchart_core::internal::features::{FEATURES, Feature};
use rqchart_core::internal::schema::{self, GROUPS, Reference};
use schemars::JsonSchema;
use serde::Serialize;
use serde_json::Value;

use super::preview::{FILE, Preview};
use super::request::chart;

const NEW_CLUSTER: &str = "formation: parallel\n";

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
    /// The disks for backups may be too small for the volumes by this factor without a warning.
    backup_tolerance: u64,
    /// The chart's examples.
    examples: Vec<Example>,
    /// The causes of findings, by code.
    because: BTreeMap<&'static str, &'static str>,
    /// The preview of the new cluster that the page begins with.
    preview: Preview,
}

#[derive(Serialize, JsonSchema)]
struct Group {
    id: &'static str,
    title: &'static str,
}

/// An example of a values file.
#[derive(Serialize, JsonSchema)]
struct Example {
    name: &'static str,
    /// Its purpose, in one line.
    about: &'static str,
    text: &'static str,
    /// The values in that text.
    values: Value,
}

pub(super) fn about() -> About {
    let example = |(name, text): (&'static str, &'static str)| {
        let about = text.lines().next().unwrap_or_default().trim_start_matches("# ");
        Example { name, about, text, values: values::file(FILE, text.as_bytes()).into_values() }
    };
    About {
        version: env!("CARGO_PKG_VERSION"),
        chart: &chart().name,
        archive: archive::file_name(&rqchart::Chart::embedded()),
        rqlite: &chart().app_version,
        schema: schema::document(),
        defaults: Reference::built_in().defaults(),
        groups: GROUPS.iter().map(|(id, title)| Group { id, title }).collect(),
        features: FEATURES,
        backup_tolerance: BACKUP_TOLERANCE,
        examples: examples().map(example).collect(),
        because: Code::ALL.iter().map(|code| (code.name(), code.cause())).collect(),
        preview: Preview::of(
            &rqchart::Target::default().into(),
            NEW_CLUSTER,
            &values::file(FILE, NEW_CLUSTER.as_bytes()),
        )
        .expect("the built-in chart renders its defaults"),
    }
}
