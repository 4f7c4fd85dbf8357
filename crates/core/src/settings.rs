//! The settings of the chart, as types.
//!
//! [`schema::read`](crate::schema::read) makes [`Values`] of JSON. A program can also set them itself.
//!
//! # Example
//!
//! ```
//! use rqchart_core::settings::{Int, Values};
//!
//! let mut values = Values::default();
//! values.replicas = Int::new(5).expect("it is in range");
//! values.storage.size = "20Gi".parse()?;
//! # Ok::<(), rqchart_core::diagnostic::Findings>(())
//! ```
//!
//! `rqchart::render(&values, &target)` renders them. [`Values::to_json`] writes them.
//!
//! Each struct can get new settings, so it is `#[non_exhaustive]`. Start with its default. Deserialize one that has required fields:
//!
//! ```
//! # let mut values = rqchart_core::settings::Values::default();
//! let variable = serde_json::json!({ "name": "TZ", "value": "UTC" });
//! values.extra_env.push(serde_json::from_value(variable)?);
//! # Ok::<(), serde_json::Error>(())
//! ```

// Users read the doc comments of the settings: they become the schema's descriptions, `values.yaml`, the README's table,
// `rqchart explain` and the page's help texts. The defaults are defined here and nowhere else.

mod access;
mod backup;
mod cdc;
mod container;
mod dns;
mod extensions;
mod forms;
mod image;
mod init_sql;
mod int;
mod membership;
mod metrics;
mod names;
mod objects;
mod pod;
mod policy;
mod public;
mod readers;
mod remote;
mod resources;
mod root;
mod routes;
mod rqlite;
mod scheduling;
mod security;
mod selector;
mod services;
mod storage;
mod text;
mod units;

use std::collections::BTreeMap;

pub(crate) use access::TlsSide;
pub use access::{Auth, ClientTls, Issuer, NodeTls, OpenTo, Permission, Tls, User};
pub use backup::{
    AutomaticBackup, Backup, BackupVolume, FileStore, Gcs, GcsCredentials, Restore, S3, S3Credentials, S3Folder,
    ScheduledBackup,
};
pub use cdc::{Cdc, CdcTls, EndpointSecret, RetryPolicy};
pub use container::{
    Container, EnvFrom, EnvSource, EnvVar, Lifecycle, MountPropagation, NamedObject, TerminationMessagePolicy,
    VolumeMount,
};
pub use dns::{DnsConfig, DnsOption, DnsPolicy, HostAlias};
pub use extensions::{BuiltinExtension, ConfigMapFile, Extension, ImageFile};
pub(crate) use forms::QualifiedNameForm;
pub use forms::{
    AbsolutePath, AddressTemplate, ApiVersion, Bucket, Cidr, ClassName, CommonName, ConfigKey, CronSchedule, Digest,
    DnsLabel, DnsName, Duration, Endpoint, EnvName, FileName, Flag, GroupVersion, HeaderValue, HostPattern, HostPort,
    ImageReference, Ip, JsonPointer, Kind, LabelValue, MetricLabel, MountPath, ObjectKey, ObjectName, Password,
    QualifiedName, Quantity, Region, Registry, Repository, ResolverOption, ResolverValue, SeLinuxPart, SearchDomain,
    SecretKey, ServiceName, Share, SysctlName, Tag, TaintKey, TimeZone, Url, UrlPath, Username,
};
pub use image::{ExporterImage, Image, PullPolicy, UploaderImage};
pub use init_sql::InitSql;
pub use int::{Id, Int, Port, RangeError, Seconds};
pub use membership::{Formation, Membership, Recovery};
pub use metrics::{AlertName, Alerts, Dashboard, Exporter, Metrics, Otlp, PodMonitor, Thresholds};
pub use objects::{ExtraMetadata, ExtraObject, JsonOp, JsonOperation, Patch};
pub use pod::{Object, Probe, ReadinessGate, Strategy, UpdateStrategy};
pub use policy::{Egress, EgressRule, IngressRule, IpBlock, NetworkPeer, NetworkPolicy, NetworkPort, Protocol};
pub(crate) use public::has_public_form;
pub use readers::{Autoscaling, Metric, MetricType, ReaderBudget, ReaderStorage, Readers};
pub use remote::{Encryption, Remote};
pub use resources::{
    ExporterLimits, ExporterRequests, ExporterResources, JobLimits, JobRequests, JobResources, Limits, Requests,
    Resources,
};
pub use root::Values;
pub use routes::{
    Gateway, HttpRoute, Ingress, IngressHost, IngressPath, IngressTls, ParentKind, ParentRef, PathType, RoutePath,
    RoutePathType, TlsRoute,
};
pub use rqlite::{ClusterTraffic, Database, Http, Profiles, Raft, RaftLogLevel, Rqlite, WriteQueue};
pub use scheduling::{
    AntiAffinity, DisruptionBudget, EvictionPolicy, NodePolicy, Spread, TaintEffect, Toleration, TolerationOperator,
    TopologySpread, WhenUnsatisfiable,
};
pub use security::{
    AppArmorProfile, AppArmorType, Capabilities, ChangePolicy, ContainerSecurity, GroupsPolicy, PodSecurity,
    SeLinuxOptions, SeccompProfile, SeccompType, ServiceAccount, Sysctl,
};
pub use selector::{LabelCondition, LabelOperator, LabelSelector};
pub use services::{
    ClientService, HeadlessService, IpFamily, IpFamilyPolicy, PerPodServices, ServiceType, Services, SessionAffinity,
    TrafficDistribution, TrafficPolicy,
};
pub use storage::{AccessMode, ClaimTemplate, DataSource, LocalVolumes, Retention, RetentionPolicy, Storage};
pub use text::{Form, Text};

/// Labels. Selectors can match them, so Kubernetes limits both keys and values.
pub type Labels = BTreeMap<QualifiedName, LabelValue>;
/// Annotations. Kubernetes limits the keys; values can be any text.
pub type Annotations = BTreeMap<QualifiedName, String>;
