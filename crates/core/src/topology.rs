//! The cluster that a set of values describes, with everything resolved.
//!
//! [`Topology::from_values`] takes valid [`Values`] and a [`Release`]. The [`Topology`] is the only source of names, addresses, roles,
//! ports and defaults for the rules, the templates, the simulator and the web page.

// The modules depend on each other in this order: names and metadata, then single subjects such as `access` or `backup`,
// then `shared` and the pod templates, then `sets`.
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
pub(crate) mod generated;
mod hooks;
mod init_sql;
pub(crate) mod limits;
mod members;
mod metadata;
mod monitoring;
mod names;
mod objects;
mod original_values;
mod otlp;
mod paths;
pub(crate) mod placeholder;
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

pub(crate) use arguments::RaftTuning;
pub(crate) use hooks::{PAUSE_SECONDS, mentions_pre_stop};
pub use members::{Cluster, Member, Role};
pub use names::Names;
pub(crate) use paths::{contains_parent, may_leave_folder};
pub(crate) use probes::ProbeCheck;

/// The items for rqchart's own crates.
pub(crate) mod internal {
    pub use super::access::{Access, BACKUP_USER, CDC_PERMISSION, MEMBER_USER, PROBE_USER, UsersSecret};
    pub use super::alerts::ALERTS;
    pub use super::apis::{OPTIONAL_APIS, OptionalApi};
    pub use super::arguments::{AUTO_OPTIMIZE, Argument, flag_name, is_never};
    pub use super::autoscaler::Autoscaler;
    pub use super::backup::{Backup, BackupClaim, Place, ScheduleSpec, Scheduled};
    pub use super::budget::{Amount, Budget, Limit};
    pub use super::cdc::Cdc;
    pub use super::certificates::Certificate;
    pub use super::container::{Mount, PodVolume, VolumeMount};
    pub use super::exporter::{Exporter, SideCar};
    pub use super::metadata::{Metadata, checksum};
    pub use super::monitoring::{Alerts, Dashboard, Monitoring, PodMonitor};
    pub use super::names::Component;
    pub use super::original_values::Settings;
    pub use super::paths::{lies_in, path_segments};
    pub use super::pod::{Conduct, Pod, Security, Surroundings};
    pub use super::policy::NetworkPolicy;
    pub use super::probes::{Probe, Probes};
    pub use super::routes::{Gateway, Ingress, IngressHost, Parent, Route};
    pub use super::scheduling::{PreferredPlace, Scheduling};
    pub use super::services::{
        AffinityConfig, ClientIpConfig, Families, HTTP_PORT, Headless, PerPodService, RAFT_PORT, Service, ServiceSpec,
        Services,
    };
    pub use super::sets::{PodSet, Rollout};
    pub use super::storage::{Claim, LocalVolume, Storage, Volume};
    pub use super::uploader::Uploader;
}
pub(crate) use internal::*;

use serde_json::Value;

use crate::capacity::Capacity;
use crate::release::{ApiVersions, KubeVersion, Release};
use crate::rqlited::Version;
use crate::settings::{self, Duration, Patch, Recovery, Values};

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
    /// The names of the objects.
    pub names: Names,
    /// The size of the cluster and its quorum.
    pub cluster: Cluster,
    /// Whether no pods run. Everything else describes the cluster as it is when they run again.
    pub paused: bool,
    /// The Kubernetes version that the manifests are for.
    #[doc(hidden)]
    pub kube_version: KubeVersion,
    /// The API versions that the Kubernetes cluster offers. Empty: assume that all are available.
    #[doc(hidden)]
    pub api_versions: ApiVersions,
    /// The labels and annotations that objects share.
    #[doc(hidden)]
    pub metadata: Metadata,
    /// The StatefulSet with the voters.
    #[doc(hidden)]
    pub voters: PodSet,
    /// The reader pool, if there is one.
    #[doc(hidden)]
    pub readers: Option<PodSet>,
    /// The autoscaler of the reader pool, if there is one.
    #[doc(hidden)]
    pub autoscaler: Option<Autoscaler>,
    /// Whether a Deployment removes members whose pods a scale-in deleted.
    #[doc(hidden)]
    pub prune: bool,
    /// The requested recovery after a majority of the voters' disks was lost.
    #[doc(hidden)]
    pub recovery: Option<Recovery>,
    /// How long a member may be unreachable before the leader removes it, in milliseconds; `None` means forever.
    #[doc(hidden)]
    pub grace_millis: Option<u64>,
    /// The same time for non-voters, in milliseconds; `None` means `grace_millis`.
    #[doc(hidden)]
    pub reader_grace_millis: Option<u64>,
    /// The version of rqlite according to the image's tag; `None` if the tag isn't a version.
    #[doc(hidden)]
    pub rqlite_version: Option<Version>,
    /// Users, passwords and TLS.
    #[doc(hidden)]
    pub access: Access,
    /// Backups, and the backup that a new cluster restores.
    #[doc(hidden)]
    pub backup: Backup,
    /// The configuration of change data capture, if it is enabled.
    #[doc(hidden)]
    pub cdc: Option<Cdc>,
    /// The objects for monitoring the cluster.
    #[doc(hidden)]
    pub monitoring: Monitoring,
    /// The Services.
    #[doc(hidden)]
    pub services: Services,
    /// The Ingress, if it has hosts.
    #[doc(hidden)]
    pub ingress: Option<Ingress>,
    /// The routes of the Gateway API.
    #[doc(hidden)]
    pub gateway: Gateway,
    /// Settings of routes that are not rendered, each with the setting that would render the route. Both are JSON pointers.
    #[doc(hidden)]
    pub unused_routes: Vec<(&'static str, &'static str)>,
    /// The NetworkPolicy, if it is enabled.
    #[doc(hidden)]
    pub network_policy: Option<NetworkPolicy>,
    /// The objects of `extraObjects`, as they are rendered.
    #[doc(hidden)]
    pub extra_objects: Vec<Value>,
    /// The patches to the rendered objects.
    #[doc(hidden)]
    pub patches: Vec<Patch>,
    /// Some values as they were set, for the rules.
    #[doc(hidden)]
    pub settings: Settings,
}

impl Topology {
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
    /// let members: Vec<_> = topology.members().collect();
    /// assert_eq!(members[0].address, "rqdb-0.rqdb-headless.default.svc.cluster.local");
    /// assert_eq!(members[2].role, Role::Seed);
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
            kube_version: release.kube_version,
            api_versions: release.api_versions.clone(),
            autoscaler: values.readers.autoscaling.as_ref().map(|settings| Autoscaler::resolve(settings, &names)),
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
            network_policy: NetworkPolicy::resolve(&values, &metadata, &access),
            extra_objects: objects::resolve(&values, release, &metadata),
            patches: values.patches,
            settings: Settings {
                local_volumes: values.storage.local_volumes,
                readers: values.readers,
                backup: values.backup,
                restore: values.restore,
                init_sql: values.init_sql,
                extensions: values.rqlite.extensions,
                read_connections: values.rqlite.database.max_read_only_connections.map(crate::settings::Int::get),
                allow_auto_vacuum: values.rqlite.database.allow_auto_vacuum,
                raft: values.rqlite.raft,
                cdc: values.cdc,
                metrics: values.metrics,
                image: values.image,
            },
            metadata,
            voters,
            readers,
            access,
            backup,
            cdc,
            chart: release.chart.name.clone(),
            release: release.name.to_string(),
            namespace: release.namespace.to_string(),
            names,
            cluster,
            paused: values.paused,
        }
    }

    /// Returns the pods: those of the voters' StatefulSet, then those of the reader pool.
    pub fn members(&self) -> impl Iterator<Item = &Member> {
        self.sets().flat_map(|set| &set.members)
    }

    /// Returns the setting of an upload that leaves the database's volume unencrypted, although scheduled backups are encrypted.
    pub(crate) fn plain_upload(&self) -> Option<&'static str> {
        let (setting, place) = self.backup.uploads.first()?;
        let stays = matches!(place, Place::File(file) if lies_in(file.dir.as_str(), self.voters.pod.data_path));
        (self.settings.backup.scheduled.encryption.is_some() && !stays).then_some(*setting)
    }

    /// Returns the pod sets: the voters', then the reader pool if there is one.
    #[doc(hidden)]
    pub fn sets(&self) -> impl Iterator<Item = &PodSet> {
        std::iter::once(&self.voters).chain(&self.readers)
    }

    /// Whether the manifests contain raw Kubernetes objects from values, which rqchart's schema doesn't check.
    #[doc(hidden)]
    pub fn has_foreign_parts(&self) -> bool {
        !(self.extra_objects.is_empty() && self.patches.is_empty())
            || self.autoscaler.as_ref().is_some_and(|autoscaler| autoscaler.is_foreign)
            || self.sets().any(|set| !set.storage.extra_claims.is_empty() || set.pod.has_foreign_parts())
    }

    /// Returns the sources of the chart's volumes that refer to objects outside the release, such as a `ConfigMap` with an
    /// extension. Volumes for users and certificates are missing here: see [`Access::existing_secrets`].
    #[doc(hidden)]
    pub fn foreign_sources(&self) -> Vec<&Value> {
        let names = &self.names;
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

/// Resolves values for the release `rqdb`, in tests.
#[cfg(test)]
pub(crate) fn resolved(values: &serde_json::Value) -> Topology {
    let values = crate::schema::read(values).unwrap_or_else(|findings| panic!("{values}: {findings:?}"));
    Topology::from_values(values, &crate::release::example())
}
