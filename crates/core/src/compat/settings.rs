//! The structs of [`latest`] with the fields of 06189c1 and c343ead. [`crate::settings`] exports them.
//!
//! A new field breaks programs that name all fields of a struct. So a struct gets a frozen copy here when it first grows, as do the
//! structs that contain it. Later fields need nothing here.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::frozen::Frozen;
#[allow(clippy::wildcard_imports, reason = "the structs name most types of settings")]
use crate::settings::*;

/// Derived code names the type of a deprecated field, and would get a warning for it.
pub(crate) type ReleasedIssuerKind = IssuerKind;

frozen! {
    latest, "use the struct in `settings::latest`";
    Values: Default {
        shared {
            replicas: Int<1, 999>, max_voters: Int<1, 31>, formation: Formation, membership: Membership,
            readers: Readers, rqlite: Rqlite, auth: Auth, metrics: Metrics, cdc: Cdc, revision: Option<LabelValue>,
            image: Image, storage: Storage, restore: Restore, resources: Resources, services: Services,
            ingress: Ingress, gateway: Gateway, network_policy: NetworkPolicy, cluster_domain: DnsName,
            anti_affinity: AntiAffinity, topology_spread_constraints: Vec<TopologySpread>, node_selector: Labels,
            tolerations: Vec<Toleration>, affinity: Option<Object>, priority_class_name: Option<DnsName>,
            scheduler_name: Option<DnsName>, runtime_class_name: Option<DnsName>, host_aliases: Vec<HostAlias>,
            dns_policy: DnsPolicy, dns_config: DnsConfig, pod_disruption_budget: Option<DisruptionBudget>,
            startup_probe: Option<Probe>, liveness_probe: Option<Probe>, readiness_probe: Option<Probe>,
            readiness_gates: Vec<ReadinessGate>, termination_grace_period_seconds: Seconds, lifecycle: Lifecycle,
            termination_message_policy: TerminationMessagePolicy, update_strategy: UpdateStrategy,
            min_ready_seconds: Seconds, revision_history_limit: Option<Int<0, 1000>>, share_process_namespace: bool,
            host_users: bool, pod_security_context: PodSecurity, security_context: ContainerSecurity,
            service_account: ServiceAccount, labels: Labels, annotations: Annotations, pod_labels: Labels,
            pod_annotations: Annotations, extra_args: Vec<Flag>, extra_env: Vec<EnvVar>, extra_env_from: Vec<EnvFrom>,
            extra_volumes: Vec<NamedObject>, extra_volume_claim_templates: Vec<ClaimTemplate>,
            extra_volume_mounts: Vec<VolumeMount>, extra_containers: Vec<Container>,
            extra_init_containers: Vec<Container>, extra_objects: Vec<ExtraObject>, patches: Vec<Patch>,
            name_override: Option<LabelValue>, fullname_override: Option<ServiceName>,
        }
        frozen { tls: Tls, backup: Backup }
    }
    Tls: Default {
        frozen { client: Option<ClientTls>, node: Option<NodeTls> }
    }
    ClientTls: Default {
        shared {
            secret_name: Option<DnsName>, ca_secret_name: Option<DnsName>, mutual: bool,
            common_name: Option<CommonName>,
        }
        frozen { issuer: Option<Issuer> }
    }
    NodeTls: Default {
        shared {
            secret_name: Option<DnsName>, ca_secret_name: Option<DnsName>, mutual: bool,
            common_name: Option<CommonName>, server_name: Option<DnsName>,
        }
        frozen { issuer: Option<Issuer> }
    }
    Issuer {
        shared {
            name: DnsName, extra_dns_names: Vec<HostPattern>, extra_ip_addresses: Vec<Ip>, duration: Option<Duration>,
            renew_before: Option<Duration>,
        }
        frozen { kind: IssuerKind }
        rest { latest::Issuer::new(DnsName::known("any")) }
    }
    Backup: Default {
        shared { automatic: AutomaticBackup }
        frozen { scheduled: ScheduledBackup }
    }
    ScheduledBackup: Default {
        shared {
            schedule: Option<CronSchedule>, time_zone: Option<TimeZone>, suspend: bool, keep: Int<1, 10000>,
            volume: BackupVolume, resources: JobResources, starting_deadline_seconds: Option<Int<10, 604_800>>,
            active_deadline_seconds: Int<60, 604_800>, successful_jobs_history_limit: Int<0, 100>,
            failed_jobs_history_limit: Int<0, 100>, s3: Option<S3Folder>,
        }
    }
}

thaw_into!(latest: Values, Tls, ClientTls, NodeTls, Issuer, Backup, ScheduledBackup);

/// There is no `From` in this direction, because it drops settings.
fn narrow<T: Frozen>(next: T::Successor) -> T {
    T::freeze(next)
}

impl Values {
    /// See [`latest::Values::to_json`].
    pub fn to_json(&self) -> serde_json::Value {
        self.clone().thaw().to_json()
    }
}

#[deprecated(note = "`settings::latest::Issuer` has any kind")]
#[expect(missing_docs)]
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
pub enum IssuerKind {
    #[default]
    Issuer,
    ClusterIssuer,
}

impl Frozen for IssuerKind {
    type Successor = Kind;

    fn freeze(kind: Kind) -> Self {
        if kind.as_str().ends_with("ClusterIssuer") { Self::ClusterIssuer } else { Self::Issuer }
    }

    fn thaw(self) -> Kind {
        Kind::known(match self {
            Self::Issuer => "Issuer",
            Self::ClusterIssuer => "ClusterIssuer",
        })
    }
}
