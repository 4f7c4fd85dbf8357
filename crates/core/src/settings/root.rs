//! The top level of the values.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::access::Tls;
use super::backup::Backup;
use super::{
    Annotations, AntiAffinity, Auth, Cdc, ClaimTemplate, Container, ContainerSecurity, DisruptionBudget, DnsConfig,
    DnsName, DnsPolicy, EnvFrom, EnvVar, ExtraObject, Flag, Formation, Gateway, HostAlias, Image, Ingress, InitSql,
    Int, LabelValue, Labels, Lifecycle, Membership, Metrics, NamedObject, NetworkPolicy, Object, Patch, PodSecurity,
    Probe, Readers, ReadinessGate, Resources, Restore, Rqlite, Seconds, ServiceAccount, ServiceName, Services, Storage,
    TerminationMessagePolicy, Toleration, TopologySpread, UpdateStrategy, VolumeMount,
};

/// Values of the rqlite chart.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Values {
    /// Number of pods. Use 3 or 5: the cluster works as long as more than half of its voters run. Pods beyond maxVoters hold all data and serve reads, but don't vote. If the leader fails, the other voters elect a new one within seconds (failover). Scale up or down with `rqchart apply`, which keeps the quorum.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "cluster", "effect": "none", "unit": "pods", "docs": "https://rqlite.io/docs/clustering/general-guidelines/", "also": ["replicaCount", "HA", "high availability"] }))]
    pub replicas: Int<1, 999>,
    /// How many pods vote, counted from pod 0. Voters elect the leader and confirm writes. Use an odd number: 5 voters survive the loss of any 2. A pod changes its role only when it joins the cluster again.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cluster", "effect": "none", "unit": "pods", "flag": "-raft-non-voter", "docs": "https://rqlite.io/docs/clustering/read-only-nodes/" }))]
    pub max_voters: Int<1, 31>,
    /// The order in which pods start.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "cluster", "effect": "immutable" }))]
    pub formation: Formation,
    /// Stops all pods and scheduled backups, and silences the alerts. Volumes and members stay, and false starts the pods again. With ephemeral storage, all data is lost.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cluster", "effect": "data", "also": ["hibernate", "suspend", "stop"] }))]
    pub paused: bool,
    /// How members whose pods are gone leave the cluster.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "cluster", "effect": "roll" }))]
    pub membership: Membership,
    /// A pool of read-only pods: a second StatefulSet without votes, with its own size, volumes and Service.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "readers", "effect": "none", "docs": "https://rqlite.io/docs/clustering/read-only-nodes/", "also": ["readonly", "read replicas"] }))]
    pub readers: Readers,
    /// Settings of rqlited, the database server.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "rqlite", "effect": "roll", "docs": "https://rqlite.io/docs/guides/config/" }))]
    pub rqlite: Rqlite,
    /// Authentication: the users of the HTTP API. Without users, everyone who can reach the API has full access.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll", "docs": "https://rqlite.io/docs/guides/security/" }))]
    pub auth: Auth,
    /// TLS for the traffic with clients and between nodes.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "access", "effect": "roll", "docs": "https://rqlite.io/docs/guides/security/", "also": ["config.tls", "mTLS", "SSL"] }))]
    pub tls: Tls,
    /// Metrics for Prometheus, alerts and a dashboard.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "monitoring", "effect": "roll" }))]
    pub metrics: Metrics,
    /// Sends every change of a row to an HTTP endpoint, at least once (change data capture). The leader sends; all voters keep unsent changes on their disks.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "cdc", "effect": "roll", "docs": "https://rqlite.io/docs/guides/cdc/" }))]
    pub cdc: Cdc,
    /// Change this text to restart the pods one after the other, for example after you changed a Secret that they read.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "pods", "effect": "roll" }))]
    pub revision: Option<LabelValue>,
    /// The container image of rqlite.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "image", "effect": "roll" }))]
    pub image: Image,
    /// The volumes that hold the database: one PersistentVolumeClaim (PVC) for each pod.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "storage", "effect": "immutable", "also": ["persistence", "PVC"] }))]
    pub storage: Storage,
    /// Backups of the database, made by rqlited itself or by a scheduled job.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "backup", "effect": "roll", "docs": "https://rqlite.io/docs/guides/backup/" }))]
    pub backup: Backup,
    /// Loads a backup into a new cluster. An existing cluster is never changed. Pod 0 restarts until it finds the backup, so for the first install it must exist.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "roll", "docs": "https://rqlite.io/docs/guides/backup/", "also": ["config.backup.autoRestore"] }))]
    pub restore: Restore,
    /// SQL that runs once, before a new cluster starts: the schema and first rows. It never runs on a cluster that has data or restores a backup. If it fails, nothing of it is kept, and the cluster waits until you correct it.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "backup", "effect": "none", "also": ["initdb", "bootstrap", "seed", "schema"] }))]
    pub init_sql: InitSql,
    /// CPU and memory of each rqlite container.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "pods", "effect": "roll" }))]
    pub resources: Resources,
    /// The Kubernetes Services of the pods.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none" }))]
    pub services: Services,
    /// An Ingress to the client Service. It is rendered if it has hosts.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none" }))]
    pub ingress: Ingress,
    /// Gateway API routes to the client Service. The cluster needs the CRDs of the Gateway API.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub gateway: Gateway,
    /// Which traffic to and from the pods is allowed. It has an effect only if the cluster's network plugin enforces NetworkPolicies.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none" }))]
    pub network_policy: NetworkPolicy,
    /// The DNS domain of the Kubernetes cluster. It is needed for rendered addresses; the pods detect it by themselves.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub cluster_domain: DnsName,
    /// Whether pods run on separate nodes and in separate zones.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "scheduling", "effect": "roll" }))]
    pub anti_affinity: AntiAffinity,
    /// Spreads the pods of this release evenly over zones or nodes. By default over zones, if possible.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "scheduling", "effect": "roll" }))]
    pub topology_spread_constraints: Vec<TopologySpread>,
    /// Labels that a node must have to run the pods.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "scheduling", "effect": "roll" }))]
    pub node_selector: Labels,
    /// Taints that the pods tolerate.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "scheduling", "effect": "roll" }))]
    pub tolerations: Vec<Toleration>,
    /// A Kubernetes affinity. It replaces the one that antiAffinity generates.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "scheduling", "effect": "roll" }))]
    pub affinity: Option<Object>,
    /// The PriorityClass of the pods.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "scheduling", "effect": "roll" }))]
    pub priority_class_name: Option<DnsName>,
    /// The scheduler that places the pods. null means Kubernetes' default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "scheduling", "effect": "roll" }))]
    pub scheduler_name: Option<DnsName>,
    /// The RuntimeClass of the pods, for example for a sandbox. null means the node's default runtime.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "scheduling", "effect": "roll" }))]
    pub runtime_class_name: Option<DnsName>,
    /// Extra entries for /etc/hosts in the pods.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "roll" }))]
    pub host_aliases: Vec<HostAlias>,
    /// How pods resolve DNS names. The cluster's members find each other by name.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "roll" }))]
    pub dns_policy: DnsPolicy,
    /// Extra settings for the pods' DNS resolver.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "roll" }))]
    pub dns_config: DnsConfig,
    /// Limits evictions: how many pods a node drain, for example, can evict at once. null renders no PodDisruptionBudget.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "scheduling", "effect": "none", "also": ["PDB"] }))]
    pub pod_disruption_budget: Option<DisruptionBudget>,
    /// Gives a container time to start before livenessProbe applies. null renders no probe.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll" }))]
    pub startup_probe: Option<Probe>,
    /// Restarts a container that doesn't answer, or that runs without being a member of the cluster. null renders no probe.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll" }))]
    pub liveness_probe: Option<Probe>,
    /// Keeps clients away from a pod that knows no leader or lacks data. null renders no probe.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll" }))]
    pub readiness_probe: Option<Probe>,
    /// Extra conditions that must be true before a pod is Ready. Other programs set them on the pod. With `formation: ordered`, the next pod waits for them too.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll" }))]
    pub readiness_gates: Vec<ReadinessGate>,
    /// How long a pod may take to stop before it is killed. rqlited uses this time to hand over leadership and store a snapshot, so a large database needs more.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "pods", "effect": "roll", "unit": "s" }))]
    pub termination_grace_period_seconds: Seconds,
    /// What Kubernetes runs after the rqlite container has started and before it stops.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll" }))]
    pub lifecycle: Lifecycle,
    /// What `kubectl describe` shows about an rqlite container that has exited.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll" }))]
    pub termination_message_policy: TerminationMessagePolicy,
    /// How pods are replaced after a change that needs a restart. The default is a rolling update.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "pods", "effect": "none" }))]
    pub update_strategy: UpdateStrategy,
    /// How long a pod must be Ready before the next one is replaced.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "none", "unit": "s" }))]
    pub min_ready_seconds: Seconds,
    /// How many old versions of the pods' template are kept for `kubectl rollout undo`. null means 10, Kubernetes' default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "none" }))]
    pub revision_history_limit: Option<Int<0, 1000>>,
    /// Whether the containers of a pod can see and signal each other's processes.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub share_process_namespace: bool,
    /// false gives each pod its own user namespace, so its users aren't users of the node. The node and its file systems must support that.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub host_users: bool,
    /// Security settings of the pods. The defaults meet the restricted Pod Security Standard.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub pod_security_context: PodSecurity,
    /// Security settings of the rqlite container. The defaults meet the restricted Pod Security Standard.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "security", "effect": "roll" }))]
    pub security_context: ContainerSecurity,
    /// The ServiceAccount of the pods. rqlite doesn't use the Kubernetes API, so it needs no RBAC permissions.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "security", "effect": "roll" }))]
    pub service_account: ServiceAccount,
    /// Labels for every object.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "metadata", "effect": "roll" }))]
    pub labels: Labels,
    /// Annotations for every object.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "metadata", "effect": "none" }))]
    pub annotations: Annotations,
    /// Extra labels for the pods.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "metadata", "effect": "roll" }))]
    pub pod_labels: Labels,
    /// Extra annotations for the pods.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "metadata", "effect": "roll" }))]
    pub pod_annotations: Annotations,
    /// Extra command line flags for rqlited, one per entry, such as `-raft-log-level=INFO`. rqchart itself sets the flags for identity and membership, and most others have a setting.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "pods", "effect": "roll", "docs": "https://rqlite.io/docs/guides/config/" }))]
    pub extra_args: Vec<Flag>,
    /// Extra environment variables for the rqlite container.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll" }))]
    pub extra_env: Vec<EnvVar>,
    /// ConfigMaps and Secrets whose keys all become environment variables of the rqlite container. extraEnv takes precedence.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll" }))]
    pub extra_env_from: Vec<EnvFrom>,
    /// Extra volumes for the pods.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll", "also": ["extraFiles"] }))]
    pub extra_volumes: Vec<NamedObject>,
    /// Extra volumes that each pod gets for itself. storage.retention applies to them too.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "immutable" }))]
    pub extra_volume_claim_templates: Vec<ClaimTemplate>,
    /// Extra volume mounts for the rqlite container.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll" }))]
    pub extra_volume_mounts: Vec<VolumeMount>,
    /// Extra containers in the same pod (sidecars).
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll", "also": ["sidecars"] }))]
    pub extra_containers: Vec<Container>,
    /// Extra containers that run before rqlite starts. One with `restartPolicy: Always` keeps running beside rqlite and stops after it.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "roll" }))]
    pub extra_init_containers: Vec<Container>,
    /// Extra Kubernetes objects, rendered and checked with the others. They get the release's namespace, labels and annotations unless they set their own.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "objects", "effect": "none" }))]
    pub extra_objects: Vec<ExtraObject>,
    /// Changes to rendered objects, for fields that have no setting. They are applied last and in this order, but not to extraObjects. Fields that decide who the cluster's members are can't be changed; all others are checked as usual.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "objects", "effect": "roll", "docs": "https://kubernetes.io/docs/tasks/manage-kubernetes-objects/update-api-object-kubectl-patch/" }))]
    pub patches: Vec<Patch>,
    /// The value of the label app.kubernetes.io/name. null means the chart's name.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "metadata", "effect": "immutable" }))]
    pub name_override: Option<LabelValue>,
    /// The name of the StatefulSet, and the start of all other names. null means the release's name.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "metadata", "effect": "immutable" }))]
    pub fullname_override: Option<ServiceName>,
}

impl Default for Values {
    fn default() -> Self {
        Self {
            replicas: Int::known::<3>(),
            max_voters: Int::known::<5>(),
            formation: Formation::default(),
            paused: false,
            membership: Membership::default(),
            readers: Readers::default(),
            rqlite: Rqlite::default(),
            auth: Auth::default(),
            tls: Tls::default(),
            metrics: Metrics::default(),
            cdc: Cdc::default(),
            revision: None,
            image: Image::default(),
            storage: Storage::default(),
            backup: Backup::default(),
            restore: Restore::default(),
            init_sql: InitSql::default(),
            resources: Resources::default(),
            services: Services::default(),
            ingress: Ingress::default(),
            gateway: Gateway::default(),
            network_policy: NetworkPolicy::default(),
            cluster_domain: DnsName::known("cluster.local"),
            anti_affinity: AntiAffinity::default(),
            topology_spread_constraints: TopologySpread::over_zones(),
            node_selector: Labels::new(),
            tolerations: Vec::new(),
            affinity: None,
            priority_class_name: None,
            scheduler_name: None,
            runtime_class_name: None,
            host_aliases: Vec::new(),
            dns_policy: DnsPolicy::default(),
            dns_config: DnsConfig::default(),
            pod_disruption_budget: Some(DisruptionBudget::default()),
            startup_probe: Some(Probe::default()),
            liveness_probe: Some(Probe::default()),
            readiness_probe: Some(Probe::default()),
            readiness_gates: Vec::new(),
            termination_grace_period_seconds: Int::known::<90>(),
            lifecycle: Lifecycle::default(),
            termination_message_policy: TerminationMessagePolicy::default(),
            update_strategy: UpdateStrategy::default(),
            min_ready_seconds: Int::known::<0>(),
            revision_history_limit: None,
            share_process_namespace: false,
            host_users: true,
            pod_security_context: PodSecurity::default(),
            security_context: ContainerSecurity::default(),
            service_account: ServiceAccount::default(),
            labels: Labels::new(),
            annotations: Annotations::new(),
            pod_labels: Labels::new(),
            pod_annotations: Annotations::new(),
            extra_args: Vec::new(),
            extra_env: Vec::new(),
            extra_env_from: Vec::new(),
            extra_volumes: Vec::new(),
            extra_volume_claim_templates: Vec::new(),
            extra_volume_mounts: Vec::new(),
            extra_containers: Vec::new(),
            extra_init_containers: Vec::new(),
            extra_objects: Vec::new(),
            patches: Vec::new(),
            name_override: None,
            fullname_override: None,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::schema;
    use serde_json::{Value, json};

    /// Collects the JSON pointers of all mappings in the defaults.
    fn groups(defaults: &Value, at: &str, found: &mut Vec<String>) {
        for (key, value) in defaults.as_object().into_iter().flatten() {
            if value.is_object() {
                let pointer = format!("{at}/{key}");
                groups(value, &pointer, found);
                found.push(pointer);
            }
        }
    }

    fn read(values: &Value) -> Value {
        serde_json::to_value(schema::read(values).unwrap_or_else(|findings| panic!("{values}: {findings:?}"))).unwrap()
    }

    #[test]
    fn an_empty_group_is_the_default_one() {
        let defaults = read(&json!({}));
        let mut found = Vec::new();
        groups(&defaults, "", &mut found);
        assert!(found.len() > 40, "only {found:?}");
        let lost = found.into_iter().filter(|pointer| {
            let mut values = json!({});
            let place = pointer.split('/').skip(1).fold(&mut values, |place, key| &mut place[key]);
            *place = json!({});
            read(&values) != defaults
        });
        assert_eq!(lost.collect::<Vec<_>>(), [""; 0]);
    }
}
