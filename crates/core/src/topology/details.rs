//! The parts of a topology that only rqchart's own crates read.

use serde_json::Value;

use super::access::Access;
use super::autoscaler::Autoscaler;
use super::backup::{Backup, Place};
use super::cdc::Cdc;
use super::container::Mount;
use super::metadata::Metadata;
use super::monitoring::Monitoring;
use super::names::Names;
use super::paths::lies_in;
use super::policy::NetworkPolicy;
use super::routes::{Gateway, Ingress};
use super::services::Services;
use super::sets::PodSet;
use crate::release::{ApiVersions, KubeVersion};
use crate::rqlited::Version;
use crate::settings::{self, Extension, InitSql, LocalVolumes, Metrics, Patch, Raft, Readers, Recovery, Restore};

/// The input of the templates and the rules. A topology dereferences to it, for reading only.
#[derive(Debug, Clone, PartialEq)]
pub struct TopologyDetails {
    /// The Kubernetes version that the manifests are for.
    pub kube_version: KubeVersion,
    /// The API versions that the Kubernetes cluster offers. Empty: assume that all are available.
    pub api_versions: ApiVersions,
    /// The labels and annotations that objects share.
    pub metadata: Metadata,
    /// The StatefulSet with the voters.
    pub voters: PodSet,
    /// The reader pool, if there is one.
    pub readers: Option<PodSet>,
    /// The autoscaler of the reader pool, if there is one.
    pub autoscaler: Option<Autoscaler>,
    /// Whether a Deployment removes members whose pods a scale-in deleted.
    pub prune: bool,
    /// The requested recovery after a majority of the voters' disks was lost.
    pub recovery: Option<Recovery>,
    /// How long a member may be unreachable before the leader removes it, in milliseconds; `None` means forever.
    pub grace_millis: Option<u64>,
    /// The same time for non-voters, in milliseconds; `None` means `grace_millis`.
    pub reader_grace_millis: Option<u64>,
    /// The version of rqlite according to the image's tag; `None` if the tag isn't a version.
    pub rqlite_version: Option<Version>,
    /// Users, passwords and TLS.
    pub access: Access,
    /// Backups, and the backup that a new cluster restores.
    pub backup: Backup,
    /// The configuration of change data capture, if it is enabled.
    pub cdc: Option<Cdc>,
    /// The objects for monitoring the cluster.
    pub monitoring: Monitoring,
    /// The Services.
    pub services: Services,
    /// The Ingress, if it has hosts.
    pub ingress: Option<Ingress>,
    /// The routes of the Gateway API.
    pub gateway: Gateway,
    /// Settings of routes that are not rendered, each with the setting that would render the route. Both are JSON pointers.
    pub unused_routes: Vec<(&'static str, &'static str)>,
    /// The NetworkPolicy, if it is enabled.
    pub network_policy: Option<NetworkPolicy>,
    /// The objects of `extraObjects`, as they are rendered.
    pub extra_objects: Vec<Value>,
    /// The patches to the rendered objects.
    pub patches: Vec<Patch>,
    /// Some values as they were set, for the rules.
    pub settings: Settings,
}

/// Values as they were set. The rules use them to find settings that have no effect.
#[derive(Debug, Clone, PartialEq)]
pub struct Settings {
    /// The settings of `readers`.
    pub readers: Readers,
    /// The settings of `backup`.
    pub backup: settings::Backup,
    /// The settings of `restore`.
    pub restore: Restore,
    /// The settings of `initSql`.
    pub init_sql: InitSql,
    /// The settings of `storage.localVolumes`.
    pub local_volumes: Option<LocalVolumes>,
    /// The settings of `rqlite.extensions`.
    pub extensions: Vec<Extension>,
    /// `rqlite.database.maxReadOnlyConnections`.
    pub(crate) read_connections: Option<i64>,
    /// `rqlite.database.allowAutoVacuum`.
    pub(crate) allow_auto_vacuum: bool,
    /// The settings of `rqlite.raft`.
    pub raft: Raft,
    /// The settings of `cdc`.
    pub cdc: settings::Cdc,
    /// The settings of `metrics`.
    pub metrics: Metrics,
    /// The settings of `image`.
    pub(crate) image: settings::Image,
}

impl TopologyDetails {
    /// Returns the setting of an upload that leaves the database's volume unencrypted, although scheduled backups are encrypted.
    pub(crate) fn plain_upload(&self) -> Option<&'static str> {
        let (setting, place) = self.backup.uploads.first()?;
        let stays = matches!(place, Place::File(file) if lies_in(file.dir.as_str(), self.voters.pod.data_path));
        (self.settings.backup.scheduled.encryption.is_some() && !stays).then_some(*setting)
    }

    /// Returns the pod sets: the voters', then the reader pool if there is one.
    pub fn sets(&self) -> impl Iterator<Item = &PodSet> {
        std::iter::once(&self.voters).chain(&self.readers)
    }

    /// Whether the manifests contain raw Kubernetes objects from values, which rqchart's schema doesn't check.
    pub fn has_foreign_parts(&self) -> bool {
        !(self.extra_objects.is_empty() && self.patches.is_empty())
            || self.autoscaler.as_ref().is_some_and(|autoscaler| autoscaler.is_foreign)
            || self.sets().any(|set| !set.storage.extra_claims.is_empty() || set.pod.has_foreign_parts())
    }

    /// Returns the sources of the chart's volumes that refer to objects outside the release, such as a `ConfigMap` with an
    /// extension. Volumes for users and certificates are missing here: see [`Access::existing_secrets`].
    pub fn foreign_sources(&self, names: &Names) -> Vec<&Value> {
        let rendered = [&names.scripts, &names.metrics, &names.cdc, &names.backup];
        let is_rendered = |mount: &Mount| {
            let name = mount.source.pointer("/configMap/name").and_then(Value::as_str);
            name.is_some_and(|name| rendered.iter().any(|rendered| *rendered == name) && !mount.is_extension())
        };
        let of_job = self.backup.scheduled.iter().flat_map(|job| &job.uploader).flat_map(|uploader| &uploader.secret);
        let mounts = self.voters.pod.mounts.iter().chain(of_job);
        let foreign = mounts.filter(|mount| !is_rendered(mount) && !self.access.mounts.contains(mount));
        foreign.map(|mount| &mount.source).collect()
    }
}
