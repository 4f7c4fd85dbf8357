//! The types of [`settings`] with the fields of 1b64549. Their successors are frozen too, so this file never changes.
//!
//! [`Values`] keep the settings of 06189c1 that they have no field for in an entry of `annotations`, which is never rendered. A program
//! that replaces all annotations resets these settings.

use serde::{Deserialize, Serialize};

use super::frozen::Frozen;
use crate::settings;
pub use crate::settings::*;

frozen! {
    settings, "use the struct in `settings::latest`";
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
        shared { name: DnsName, kind: IssuerKind }
        rest { settings::Issuer::freeze(latest::Issuer::new(DnsName::known("any"))) }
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
            failed_jobs_history_limit: Int<0, 100>,
        }
    }
}

thaw_into!(settings: Tls, ClientTls, NodeTls, Issuer, Backup, ScheduledBackup);

macro_rules! freeze_from {
    ($($name:ident),*) => {$(
        impl From<settings::$name> for $name {
            fn from(next: settings::$name) -> Self {
                Self::freeze(next)
            }
        }
    )*};
}
freeze_from!(Tls, ClientTls, NodeTls, Issuer, Backup, ScheduledBackup);

/// Unlike [`Frozen::freeze`], this keeps the newer settings of [`Values`].
fn narrow<T: Frozen + From<T::Successor>>(next: T::Successor) -> T {
    next.into()
}

/// The key of the annotation with [`NewerSettings`].
const NEWER_SETTINGS: &str = "rqchart/newer-settings";

/// The parts of the settings that lose fields when they are frozen.
#[derive(PartialEq, Serialize, Deserialize)]
struct NewerSettings {
    client: Option<settings::Issuer>,
    node: Option<settings::Issuer>,
    s3: Option<S3Folder>,
}

impl NewerSettings {
    fn new(values: &settings::Values) -> Self {
        Self {
            client: values.tls.client.as_ref().and_then(|tls| tls.issuer.clone()),
            node: values.tls.node.as_ref().and_then(|tls| tls.issuer.clone()),
            s3: values.backup.scheduled.s3.clone(),
        }
    }

    /// Sets the newer fields. A program may have changed the others, so they stay.
    fn restore(self, values: &mut settings::Values) {
        let client = values.tls.client.as_mut().and_then(|tls| tls.issuer.as_mut());
        let node = values.tls.node.as_mut().and_then(|tls| tls.issuer.as_mut());
        for (issuer, saved) in [client.zip(self.client), node.zip(self.node)].into_iter().flatten() {
            *issuer = settings::Issuer { name: issuer.name.clone(), kind: issuer.kind, ..saved };
        }
        values.backup.scheduled.s3 = self.s3;
    }
}

impl From<settings::Values> for Values {
    fn from(current: settings::Values) -> Self {
        let newer = NewerSettings::new(&current);
        let mut values = Self::freeze(current);
        if newer != NewerSettings::new(&values.clone().thaw()) {
            let json = serde_json::to_string(&newer).expect("all keys are text");
            values.annotations.insert(QualifiedName::known(NEWER_SETTINGS), json);
        }
        values
    }
}

impl From<Values> for settings::Values {
    fn from(values: Values) -> Self {
        let (mut current, key) = (values.thaw(), QualifiedName::known(NEWER_SETTINGS));
        if let Some(Ok(newer)) = current.annotations.get(&key).map(|json| serde_json::from_str::<NewerSettings>(json)) {
            current.annotations.remove(&key);
            newer.restore(&mut current);
        }
        current
    }
}

impl Values {
    /// See [`settings::Values::to_json`].
    pub fn to_json(&self) -> serde_json::Value {
        settings::Values::from(self.clone()).to_json()
    }
}
