//! Reads the records in which Helm stores the revisions of its releases.

use std::collections::BTreeSet;
use std::io::Read as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use flate2::read::GzDecoder;
use k8s_openapi::api::core::v1::Secret;
use rqchart::Manifest;
use rqchart::internal::objects::parse_text;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::HelmRelease;
use serde::Deserialize;

use crate::connect::kubernetes::Api;
use crate::connect::release::Release;
use crate::observe::inventory::{is_same, named};
use crate::observe::revision::{Revision, applied_by};

/// Selects the Secrets that Helm would uninstall a release with.
const CURRENT: &str = "owner=helm,status notin (superseded,uninstalled)";
const MAX_UNPACKED: u64 = 64 << 20;

/// One revision of a Helm release.
#[derive(Debug, Clone)]
pub(crate) struct HelmRecord {
    pub(crate) release: HelmRelease,
    pub(crate) number: u32,
    /// Such as `deployed`, `failed` or `pending-upgrade`.
    pub(crate) status: String,
    /// As they were rendered, so they may lack their namespace. Empty if the record can't be read.
    pub(crate) objects: Vec<Manifest>,
    pub(crate) hooks: Vec<Manifest>,
}

/// A Helm release whose records have objects that rqchart has taken over. `helm uninstall` would still delete these.
#[derive(Debug, Clone)]
pub(crate) struct LeftRecord {
    pub(crate) release: HelmRelease,
    pub(crate) taken: Vec<Manifest>,
    /// The objects that Helm still manages with it.
    pub(crate) managed: Vec<Manifest>,
}

impl HelmRecord {
    /// Returns the records of a release that aren't superseded, the oldest first. There are none if they can't be listed.
    pub(crate) async fn of_release(api: &Api, release: &HelmRelease) -> Vec<Self> {
        Self::list(&api.in_namespace(Some(&release.namespace)), &format!("name={},{CURRENT}", release.name)).await
    }

    async fn list(api: &Api, selector: &str) -> Vec<Self> {
        let secrets = api.all::<Secret>().list_large(selector).await.unwrap_or_default();
        let mut records: Vec<_> = secrets.iter().filter_map(Self::read).collect();
        records.sort_by_key(|record| record.number);
        records
    }

    fn read(secret: &Manifest) -> Option<Self> {
        let Content { manifest, hooks } = Content::read(secret).unwrap_or_default();
        Some(Self {
            release: HelmRelease::new(secret.label("name")?, secret.namespace.as_deref()?),
            number: secret.label("version")?.parse().ok()?,
            status: secret.label("status")?.to_owned(),
            objects: parse(&manifest),
            hooks: hooks.iter().flatten().flat_map(|hook| parse(&hook.manifest)).collect(),
        })
    }

    /// Whether Helm is at work on it, or was killed meanwhile.
    pub(crate) fn is_pending(&self) -> bool {
        self.status.starts_with("pending-") || self.status == "uninstalling"
    }
}

/// Returns the Helm release that the annotations of an object name.
pub(crate) fn release_of(object: &Manifest) -> Option<HelmRelease> {
    let [name, namespace] = ["name", "namespace"].map(|it| object.annotation(&format!("meta.helm.sh/release-{it}")));
    Some(HelmRelease::new(name?, namespace.or(object.namespace.as_deref())?))
}

impl Release {
    /// Returns the Helm releases of the namespace that could delete objects of this release.
    pub(crate) async fn left_records(&self, history: &[Revision]) -> Vec<LeftRecord> {
        let Some(first) = history.first() else { return Vec::new() };
        let own = applied_by(history);
        // Records are large. Only an object that was taken over can be in one with an unknown name.
        let selector = if first.is_install && !own.iter().any(Manifest::is_prerendered) {
            let names: BTreeSet<_> = own.iter().filter_map(Manifest::release).chain([self.name()]).collect();
            format!("{CURRENT},name in ({})", Vec::from_iter(names).join(","))
        } else {
            CURRENT.to_owned()
        };
        let mut records = HelmRecord::list(&self.api, &selector).await;
        records.sort_by(|one, other| one.release.name.cmp(&other.release.name));
        let mut found = Vec::new();
        for records in records.chunk_by(|one, other| one.release == other.release) {
            found.extend(left_record(&self.api, records, &own).await);
        }
        found
    }
}

/// `records` are those of one release.
async fn left_record(api: &Api, records: &[HelmRecord], own: &[Manifest]) -> Option<LeftRecord> {
    let own_manifest = |object: &Manifest| own.iter().find(|it| is_same(it, object));
    let recorded = recorded_objects(records);
    // While Helm installs, it hasn't marked all of its objects yet.
    if records.iter().any(HelmRecord::is_pending) || recorded.iter().all(|it| own_manifest(it).is_none()) {
        return None;
    }
    let release = records[0].release.clone();
    let is_helms = |live: &Manifest| {
        release_of(live).as_ref() == Some(&release) && own_manifest(live).and_then(release_of).is_none()
    };
    let (managed, mut taken): (Vec<_>, Vec<_>) = named(api, &recorded).await.ok()?.into_iter().partition(is_helms);
    taken.retain(|live| own_manifest(live).is_some());
    (!taken.is_empty()).then_some(LeftRecord { release, taken, managed })
}

/// Returns each object of some records once. The Job that has bound the PVC for backups goes with its database, so it is left out.
pub(crate) fn recorded_objects(records: &[HelmRecord]) -> Vec<Manifest> {
    let mut objects: Vec<Manifest> = Vec::new();
    for object in records.iter().flat_map(|record| &record.objects).filter(|it| !it.is_binder()) {
        if objects.iter().all(|known| !is_same(known, object)) {
            objects.push(object.clone());
        }
    }
    objects
}

#[derive(Default, Deserialize)]
struct Content {
    #[serde(default)]
    manifest: String,
    hooks: Option<Vec<Content>>,
}

impl Content {
    /// Helm stores a release as JSON, compressed with gzip and encoded in base64. The Secret encodes that again.
    fn read(secret: &Manifest) -> Option<Self> {
        let packed = STANDARD.decode(secret.data_entry("release")?).ok()?;
        let mut json = Vec::new();
        GzDecoder::new(packed.as_slice()).take(MAX_UNPACKED).read_to_end(&mut json).ok()?;
        serde_json::from_slice(&json).ok()
    }
}

/// Helm accepts an object twice, and one such mistake mustn't hide the others.
fn parse(text: &str) -> Vec<Manifest> {
    text.split_inclusive('\n').collect::<Vec<_>>().split(is_separator).flat_map(parse_lines).collect()
}

fn is_separator(line: &&str) -> bool {
    line.trim_end() == "---"
}

fn parse_lines(lines: &[&str]) -> Vec<Manifest> {
    parse_text("", &lines.concat()).unwrap_or_default()
}
