//! Finds Helm's records of a release that rqchart has taken over. With such a record, `helm uninstall` still deletes its objects.

use std::collections::BTreeSet;
use std::io::Read as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::read::GzDecoder;
use k8s_openapi::api::core::v1::Secret;
use rqchart::Manifest;
use rqchart::internal::objects::ManifestExt as _;
use rqchart::internal::objects::parse_text;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::{HelmRelease, quoted};
use serde::Deserialize;

use crate::connect::commands::Commands;
use crate::connect::kubernetes::runs_rqlite;
use crate::connect::release::Release;
use crate::observe::inventory::is_same;
use crate::observe::revision::{Revision, applied_by};

/// Selects the Secrets that Helm would uninstall a release with.
const CURRENT: &str = "owner=helm,status notin (superseded,uninstalled)";
const MAX_UNPACKED: u64 = 64 << 20;

/// A release of Helm that has objects of an rqchart release.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct HelmRecord {
    release: HelmRelease,
    has_database: bool,
}

impl HelmRecord {
    /// Returns the releases that Helm's marks on some objects name.
    pub(crate) fn from_marks(objects: &[Manifest]) -> Vec<Self> {
        let mark = |object: &Manifest| {
            let [name, namespace] =
                ["name", "namespace"].map(|it| object.annotation(&format!("meta.helm.sh/release-{it}")));
            Some((HelmRelease::new(name?, namespace.or(object.namespace.as_deref())?), runs_rqlite(object)))
        };
        Self::merged(objects.iter().filter_map(mark))
    }

    fn merged(found: impl Iterator<Item = (HelmRelease, bool)>) -> Vec<Self> {
        let mut records: Vec<Self> = Vec::new();
        for (release, has_database) in found {
            match records.iter_mut().find(|known| known.release == release) {
                Some(known) => known.has_database |= has_database,
                None => records.push(Self { release, has_database }),
            }
        }
        records
    }

    /// Says what the record can do.
    pub(crate) fn risk(&self) -> String {
        let (name, part) = (&self.release.name, if self.has_database { "database" } else { "application" });
        format!("Helm keeps its record of the release {name}, so helm uninstall {name} would delete the {part}")
    }

    /// Returns the command that deletes only the record.
    pub(crate) fn delete_command(&self, commands: &Commands) -> String {
        let selector = quoted(&format!("owner=helm,name={}", self.release.name));
        commands.kubectl_in(Some(&self.release.namespace), &format!("delete secret -l {selector}"))
    }
}

impl Release {
    /// Returns the records in the release's namespace that have some of its objects. Records that can't be read are left out.
    pub(crate) async fn helm_records(&self, history: &[Revision]) -> Vec<HelmRecord> {
        let Some(first) = history.first() else { return Vec::new() };
        let own = applied_by(history);
        // Records are large. Only an object that was taken over can be in one with an unknown name.
        let selector = if first.is_install && !own.iter().any(Manifest::is_prerendered) {
            let names: BTreeSet<_> = own.iter().filter_map(Manifest::release).chain([self.name()]).collect();
            format!("{CURRENT},name in ({})", Vec::from_iter(names).join(","))
        } else {
            CURRENT.to_owned()
        };
        let secrets = self.api.all::<Secret>().list_large(&selector).await.unwrap_or_default();
        let found = secrets.iter().filter_map(|secret| {
            let objects = recorded_objects(secret)?;
            let shared: Vec<_> = own.iter().filter(|it| objects.iter().any(|other| is_same(it, other))).collect();
            let release = HelmRelease::new(secret.label("name")?, self.namespace());
            (!shared.is_empty()).then(|| (release, shared.into_iter().any(runs_rqlite)))
        });
        HelmRecord::merged(found)
    }
}

/// Helm stores a release as JSON, compressed with gzip and encoded in base64. The Secret encodes that again.
fn recorded_objects(secret: &Manifest) -> Option<Vec<Manifest>> {
    #[derive(Deserialize)]
    struct Record {
        manifest: String,
    }
    let packed = STANDARD.decode(secret.data_entry("release")?).ok()?;
    let mut json = Vec::new();
    GzDecoder::new(packed.as_slice()).take(MAX_UNPACKED).read_to_end(&mut json).ok()?;
    let Record { manifest } = serde_json::from_slice(&json).ok()?;
    // Helm accepts an object twice, and one such mistake mustn't hide the others.
    Some(manifest.split("\n---").flat_map(|text| parse_text("", text).unwrap_or_default()).collect())
}
