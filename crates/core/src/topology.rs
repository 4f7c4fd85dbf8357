//! The cluster that a set of values describes, with everything resolved.
//!
//! [`Topology::from_values`] takes valid [`Values`] and a [`Release`]. The resulting [`Topology`] is the only source of names,
//! addresses, roles, ports and defaults for the rules, the templates, the simulator and the web page. It also keeps some
//! values as they were set, in [`Settings`]; only the rules read these.
//!
//! The modules depend on each other in this order: names and metadata, then single subjects such as `access` or `backup`,
//! then `shared` and the pod templates, then `sets`.

pub(crate) mod access;
pub(crate) mod alerts;
mod apis;
pub(crate) mod arguments;
mod autoscaler;
mod backup;
mod backup_job;
mod budget;
mod cdc;
mod certificates;
mod container;
mod exporter;
mod extensions;
mod hooks;
mod init_sql;
pub(crate) mod limits;
mod members;
mod metadata;
mod monitoring;
mod names;
mod objects;
mod otlp;
mod paths;
pub mod placeholder;
mod pod;
mod policy;
pub(crate) mod probes;
mod readers;
mod routes;
mod scheduling;
mod services;
mod sets;
mod shared;
mod storage;
mod uploader;

use serde_json::Value;

pub use access::{Access, BACKUP_USER, CDC_PERMISSION, MEMBER_USER, PROBE_USER, UsersSecret};
pub use alerts::ALERTS;
pub use apis::{OPTIONAL_APIS, OptionalApi};
pub(crate) use arguments::RaftTuning;
pub use arguments::{Argument, flag_name};
pub use autoscaler::Autoscaler;
pub use backup::{Backup, BackupClaim, Place, ScheduleSpec, Scheduled};
pub use budget::{Amount, Budget, Limit};
pub use cdc::Cdc;
pub use certificates::Certificate;
pub use container::{Mount, PodVolume, VolumeMount};
pub use exporter::{Exporter, SideCar};
pub(crate) use hooks::{PAUSE_SECONDS, mentions_pre_stop};
pub use members::{Cluster, Member, Role};
pub use metadata::{Metadata, checksum};
pub use monitoring::{Alerts, Dashboard, Monitoring, PodMonitor};
pub use names::{Component, Names};
pub(crate) use paths::{contains_parent, may_leave_folder};
pub use paths::{lies_in, path_segments};
pub use pod::{Conduct, Pod, Security, Surroundings};
pub use policy::NetworkPolicy;
pub(crate) use probes::ProbeCheck;
pub use probes::{Probe, Probes};
pub use routes::{Gateway, Ingress, IngressHost, Parent, Route};
pub use scheduling::{PreferredPlace, Scheduling};
pub use services::{
    AffinityConfig, ClientIpConfig, Families, HTTP_PORT, Headless, PerPodService, RAFT_PORT, Service, ServiceSpec,
    Services,
};
pub use sets::{PodSet, Rollout};
pub use storage::{Claim, LocalVolume, Storage, Volume};
pub use uploader::Uploader;

pub use crate::kinds::is_cluster_scoped;

use crate::capacity::Capacity;
use crate::release::{ApiVersions, KubeVersion, Release};
use crate::rqlited::Version;
use crate::settings::{self, Duration, Extension, InitSql, Metrics, Patch, Raft, Readers, Recovery, Restore, Values};

use shared::SharedParts;

/// A resolved cluster.
///
/// Only [`Topology::from_values`] creates one, so its values are always valid.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Topology {
    /// The chart's name.
    pub chart: String,
    /// The release's name.
    pub release: String,
    /// The namespace of all objects.
    pub namespace: String,
    /// The Kubernetes version that the manifests are for.
    pub kube_version: KubeVersion,
    /// The API versions that the Kubernetes cluster offers. Empty: assume that all are available.
    pub api_versions: ApiVersions,
    /// The names of the objects.
    pub names: Names,
    /// The labels and annotations that objects share.
    pub metadata: Metadata,
    /// The size of the cluster and its quorum.
    pub cluster: Cluster,
    /// Whether no pods run. Everything else describes the cluster as it is when they run again.
    pub paused: bool,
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
#[non_exhaustive]
pub struct Settings {
    /// The settings of `readers`.
    pub readers: Readers,
    /// The settings of `backup`.
    pub backup: settings::Backup,
    /// The settings of `restore`.
    pub restore: Restore,
    /// The settings of `initSql`.
    pub init_sql: InitSql,
    /// The settings of `rqlite.extensions`.
    pub extensions: Vec<Extension>,
    /// `rqlite.database.maxReadOnlyConnections`.
    pub(crate) read_connections: Option<i64>,
    /// The settings of `rqlite.raft`.
    pub raft: Raft,
    /// The settings of `cdc`.
    pub cdc: settings::Cdc,
    /// The settings of `metrics`.
    pub metrics: Metrics,
    /// The settings of `image`.
    pub(crate) image: settings::Image,
}

impl Topology {
    /// Returns the setting of an upload that leaves the database's volume unencrypted, although scheduled backups are encrypted.
    pub(crate) fn plain_upload(&self) -> Option<&'static str> {
        let (setting, place) = self.backup.uploads.first()?;
        let stays = matches!(place, Place::File(file) if lies_in(file.dir.as_str(), self.voters.pod.data_path));
        (self.settings.backup.scheduled.encryption.is_some() && !stays).then_some(*setting)
    }

    /// Resolves values into a cluster.
    ///
    /// This cannot fail. [`rules::findings`](crate::rules::findings) reports what is wrong with the result.
    ///
    /// # Example
    ///
    /// ```
    /// use rqchart_core::release::{ChartInfo, KubeVersion, Release};
    /// use rqchart_core::topology::{Role, Topology};
    /// use rqchart_core::settings::Values;
    ///
    /// let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
    /// let release = Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).unwrap();
    /// let topology = Topology::from_values(Values::default(), &release);
    /// assert_eq!(topology.voters.members[0].address, "rqdb-0.rqdb-headless.default.svc.cluster.local");
    /// assert_eq!(topology.voters.members[2].role, Role::Seed);
    /// assert_eq!(topology.cluster.tolerated_losses, 1);
    /// ```
    pub fn from_values(mut values: Values, release: &Release) -> Self {
        if values.backup.suspend_automatic {
            values.backup.automatic = settings::AutomaticBackup::default();
        }
        let names = Names::resolve(&values, release);
        let metadata = Metadata::resolve(&values, release, &names);
        let cluster = Cluster::resolve(&values);
        let members = members::resolve(Component::Database, cluster.replicas, &cluster, &names);
        let access = Access::resolve(&values, &names, release, &members);
        let mut backup = Backup::resolve(&values, &names);
        let cdc = Cdc::resolve(&values, &names);
        let exporter = Exporter::resolve(&values, &names, &access);
        let parts = SharedParts {
            release,
            names: &names,
            metadata: &metadata,
            cluster: &cluster,
            access: &access,
            exporter: exporter.as_ref(),
            backup: Some(&backup),
            cdc: cdc.as_ref(),
        };
        let voters = PodSet::voters(&values, parts, members);
        let readers = PodSet::readers(&values, parts);
        backup.scheduled = backup_job::resolve(&values, release, &names, &voters);
        let capacity = || Capacity::of_parts([&voters].into_iter().chain(&readers), &backup);
        Self {
            chart: release.chart.name.clone(),
            release: release.name.to_string(),
            namespace: release.namespace.to_string(),
            kube_version: release.kube_version,
            api_versions: release.api_versions.clone(),
            autoscaler: values.readers.autoscaling.as_ref().map(|settings| Autoscaler::resolve(settings, &names)),
            paused: values.paused,
            prune: values.membership.prune,
            recovery: values.membership.recovery.clone(),
            grace_millis: values.membership.grace.as_ref().map(Duration::as_millis),
            reader_grace_millis: values.membership.reader_grace.as_ref().map(Duration::as_millis),
            rqlite_version: values.image.version(&release.chart.app_version),
            monitoring: Monitoring {
                exporter,
                pod_monitor: PodMonitor::resolve(&values, &metadata, &access),
                alerts: Alerts::resolve(&values, release, &names, &metadata, &voters.arguments, capacity),
                dashboard: Dashboard::resolve(&values, release, &names, &metadata),
            },
            services: Services::resolve(&values, &names, &metadata, &voters.members),
            ingress: Ingress::resolve(&values, &metadata, access.https),
            gateway: Gateway::resolve(&values, &metadata),
            unused_routes: routes::unused(&values),
            network_policy: NetworkPolicy::resolve(&values, &metadata),
            extra_objects: objects::resolve(&values, release, &metadata),
            patches: values.patches,
            settings: Settings {
                readers: values.readers,
                backup: values.backup,
                restore: values.restore,
                init_sql: values.init_sql,
                extensions: values.rqlite.extensions,
                read_connections: values.rqlite.database.max_read_only_connections.map(crate::settings::Int::get),
                raft: values.rqlite.raft,
                cdc: values.cdc,
                metrics: values.metrics,
                image: values.image,
            },
            names,
            metadata,
            cluster,
            voters,
            readers,
            access,
            backup,
            cdc,
        }
    }

    /// Returns the pod sets: the voters', then the reader pool if there is one.
    pub fn sets(&self) -> impl Iterator<Item = &PodSet> {
        std::iter::once(&self.voters).chain(&self.readers)
    }

    /// Returns the sources of the chart's volumes that refer to objects outside the release, such as a `ConfigMap` with an
    /// extension. Volumes for users and certificates are missing here: see [`Access::existing_secrets`].
    pub fn foreign_sources(&self) -> Vec<&Value> {
        let rendered = [&self.names.scripts, &self.names.metrics, &self.names.cdc, &self.names.backup];
        let is_rendered = |mount: &Mount| {
            let name = mount.source.pointer("/configMap/name").and_then(Value::as_str);
            name.is_some_and(|name| rendered.iter().any(|rendered| *rendered == name) && !mount.is_extension())
        };
        let of_job = self.backup.scheduled.iter().flat_map(|job| &job.uploader).flat_map(|uploader| &uploader.secret);
        let mounts = self.voters.pod.mounts.iter().chain(of_job);
        let foreign = mounts.filter(|mount| !is_rendered(mount) && !self.access.mounts.contains(mount));
        foreign.map(|mount| &mount.source).collect()
    }

    /// Whether the manifests contain raw Kubernetes objects from values, which rqchart's schema doesn't check.
    pub fn has_foreign_parts(&self) -> bool {
        !(self.extra_objects.is_empty() && self.patches.is_empty())
            || self.autoscaler.as_ref().is_some_and(|autoscaler| autoscaler.is_foreign)
            || self.sets().any(|set| !set.storage.extra_claims.is_empty() || set.pod.has_foreign_parts())
    }
}

/// Resolves values for the release `rqdb`, in tests.
#[cfg(test)]
pub(crate) fn resolved(values: &serde_json::Value) -> Topology {
    let values = crate::schema::read(values).unwrap_or_else(|findings| panic!("{values}: {findings:?}"));
    Topology::from_values(values, &crate::release::example())
}
