//! The data that templates see.
//!
//! In: a [`Topology`] and a [`Chart`]. Out: a [`Context`], which is serialized for the templates. Templates only loop over its lists and test its
//! booleans; every decision is made here or in the topology.
//!
//! Templates refer to the fields by name, also those in users' own charts. So a field cannot be renamed or removed.

mod affinity;
mod backup;
mod helpers;
mod metadata;
mod sets;

use std::borrow::Cow;
use std::collections::BTreeMap;

use rqchart_core::internal::topology::{self, HTTP_PORT, RAFT_PORT, Topology};
use rqchart_core::settings::{AccessMode, Quantity};
use serde::Serialize;

use crate::Chart;
use crate::releases::cluster_env::{self, ClusterEnv};
use backup::Backup;
use helpers::HelperPod;
use metadata::{MetadataBuilder, ObjectMeta, SingletonMeta};
use sets::{ClientService, HorizontalPodAutoscaler, PodDisruptionBudget, StatefulSet};

/// Everything that a template can use. Each field is a variable there.
#[derive(Debug, Serialize)]
pub struct Context<'a> {
    /// The name of the release.
    release: &'a str,
    namespace: &'a str,
    /// Whether no pods run.
    paused: bool,
    /// The names of the objects, volumes and containers.
    names: &'a topology::Names,
    /// The selector that matches all pods of the release.
    metadata: &'a topology::Metadata,
    access: &'a topology::Access,
    backup: Backup<'a>,
    cdc: Option<&'a topology::Cdc>,
    monitoring: &'a topology::Monitoring,
    ingress: Option<&'a topology::Ingress>,
    gateway: &'a topology::Gateway,
    network_policy: Option<&'a topology::NetworkPolicy>,
    /// Port numbers.
    ports: Ports,
    /// The voters, then the readers if there are any.
    sets: Vec<StatefulSet<'a>>,
    budgets: Vec<PodDisruptionBudget<'a>>,
    /// The Services for clients of these sets.
    clients: Vec<ClientService<'a>>,
    autoscalers: Vec<HorizontalPodAutoscaler<'a>>,
    service_account: Option<ServiceAccount<'a>>,
    /// The path of `start.sh` in the rqlite container.
    start_script: String,
    /// The pod that removes members after a scale-in.
    pruner: Option<HelperPod<'a>>,
    /// The pod that takes scheduled backups.
    copier: Option<HelperPod<'a>>,
    /// The number of replicas, as text for an environment variable.
    replicas_text: String,
    /// The files of the ConfigMap with the scripts.
    scripts: Vec<File<'a>>,
    /// The metadata of objects that exist at most once.
    meta: SingletonMeta<'a>,
    /// One Service for each pod, if `services.perPod` is enabled.
    per_pod: Vec<ClientService<'a>>,
    /// PersistentVolumes in folders of the nodes.
    local_volumes: Vec<LocalVolume<'a>>,
    certificates: Vec<Certificate<'a>>,
    /// The files of the ConfigMap with rqlited's backup configuration.
    backup_files: Vec<File<'a>>,
    /// The dashboard for Grafana, as JSON text.
    dashboard_text: Option<&'a str>,
}

type StringMap = BTreeMap<String, String>;

#[derive(Debug, Serialize)]
struct Ports {
    http: u16,
    raft: u16,
    /// The port of the Service for clients, if there is one.
    client: Option<i64>,
}

/// A file of a ConfigMap.
#[derive(Debug, Serialize)]
struct File<'a> {
    name: &'a str,
    text: Cow<'a, str>,
}

#[derive(Debug, Serialize)]
struct ServiceAccount<'a> {
    meta: ObjectMeta<'a>,
    automount_token: bool,
}

/// A PersistentVolume in a folder of a node.
#[derive(Debug, Serialize)]
struct LocalVolume<'a> {
    meta: ObjectMeta<'a>,
    path: &'a str,
    node: Option<&'a str>,
    size: &'a Quantity,
    access_modes: &'a [AccessMode],
    storage_class_name: Option<&'a str>,
}

/// A Certificate for cert-manager.
#[derive(Debug, Serialize)]
struct Certificate<'a> {
    meta: ObjectMeta<'a>,
    certificate: &'a topology::Certificate,
}

/// Builds the context for the templates of a chart.
pub fn build<'a>(topology: &'a Topology, chart: &'a Chart) -> Context<'a> {
    let metadata = MetadataBuilder::new(topology);
    let sets: Vec<_> = topology.sets().map(|set| StatefulSet::new(set, topology, &metadata)).collect();
    // In the order of the sets: the voters' Service, then the readers'.
    let clients = [&topology.services.client, &topology.services.readers].into_iter().zip(topology.sets());
    Context {
        release: &topology.release,
        namespace: &topology.namespace,
        paused: topology.paused,
        names: &topology.names,
        metadata: &topology.metadata,
        access: &topology.access,
        backup: Backup::new(&topology.backup),
        cdc: topology.cdc.as_ref(),
        monitoring: &topology.monitoring,
        ingress: topology.ingress.as_ref(),
        gateway: &topology.gateway,
        network_policy: topology.network_policy.as_ref(),
        ports: Ports {
            http: HTTP_PORT,
            raft: RAFT_PORT,
            client: topology.services.client.as_ref().map(|service| service.port),
        },
        budgets: topology.sets().filter_map(|set| PodDisruptionBudget::new(set, &metadata)).collect(),
        clients: clients
            .filter_map(|(service, set)| Some(ClientService::new(service.as_ref()?, set, &metadata)))
            .collect(),
        autoscalers: topology.autoscaler.iter().map(|it| HorizontalPodAutoscaler::new(it, &metadata)).collect(),
        service_account: service_account(topology, &metadata),
        start_script: script_path(topology, "start.sh"),
        pruner: topology.prune.then(|| HelperPod::pruner(topology)),
        copier: topology.backup.scheduled.as_ref().map(|job| HelperPod::copier(topology, job)),
        replicas_text: topology.cluster.replicas.to_string(),
        scripts: scripts(topology, chart),
        meta: SingletonMeta::new(&metadata),
        per_pod: topology.services.per_pod.iter().map(|it| ClientService::for_pod(it, topology, &metadata)).collect(),
        local_volumes: topology
            .voters
            .storage
            .local_volumes
            .iter()
            .map(|volume| local_volume(volume, topology, &metadata))
            .collect(),
        certificates: topology
            .access
            .certificates
            .iter()
            .map(|certificate| Certificate { meta: metadata.plain(&certificate.name), certificate })
            .collect(),
        backup_files: topology.backup.files.iter().map(|(name, text)| File { name, text: text.into() }).collect(),
        dashboard_text: topology.monitoring.dashboard.as_ref().map(|_| chart.dashboard()),
        sets,
    }
}

fn script_path(topology: &Topology, name: &str) -> String {
    format!("{}/{name}", topology.voters.pod.scripts_path)
}

/// Returns `cluster.env`, the chart's scripts that something runs in this release, and the SQL for the first start.
fn scripts<'a>(topology: &'a Topology, chart: &'a Chart) -> Vec<File<'a>> {
    let is_used = |name: &str| match name {
        "prune.sh" => topology.prune,
        "init.sh" => topology.settings.init_sql.sources() > 0,
        "backup.sh" | "rotate.sh" => topology.backup.scheduled.is_some(),
        "store.sh" | "upload.sh" => topology.backup.scheduled.as_ref().is_some_and(|job| job.uploader.is_some()),
        _ => true,
    };
    let env = File { name: cluster_env::FILE_NAME, text: ClusterEnv::from_topology(topology).to_string().into() };
    let scripts =
        chart.scripts().filter(|(name, _)| is_used(name)).map(|(name, text)| File { name, text: text.into() });
    let sql = topology.settings.init_sql.text.as_ref().map(|text| File { name: "init.sql", text: text.into() });
    std::iter::once(env).chain(scripts).chain(sql).collect()
}

fn service_account<'a>(topology: &'a Topology, metadata: &MetadataBuilder<'a>) -> Option<ServiceAccount<'a>> {
    let pod = &topology.voters.pod;
    let (labels, annotations) = (&topology.metadata.labels, &pod.service_account_annotations);
    let meta = metadata.build(&topology.names.service_account, labels, annotations);
    pod.create_service_account.then_some(ServiceAccount { meta, automount_token: pod.automount_token })
}

/// Adds the labels that the PVCs select, so that they bind to this volume. PersistentVolumes belong to no namespace.
fn local_volume<'a>(
    volume: &'a topology::LocalVolume,
    topology: &'a Topology,
    metadata: &MetadataBuilder<'a>,
) -> LocalVolume<'a> {
    let topology::Storage { size, access_modes, storage_class_name, claim, .. } = &topology.voters.storage;
    let mut labels = topology.metadata.labels.clone();
    let selected = claim.selector.iter().flat_map(|selector| &selector.match_labels);
    labels.extend(selected.map(|(key, value)| (key.to_string(), value.to_string())));
    LocalVolume {
        meta: metadata.plain(&volume.name).with_labels(labels).without_namespace(),
        path: &volume.path,
        node: volume.node.as_deref(),
        size,
        access_modes,
        storage_class_name: storage_class_name.as_deref(),
    }
}

#[cfg(test)]
mod tests {
    use rqchart_core::release::{KubeVersion, Release};
    use rqchart_core::schema;
    use serde_json::{Value, json};

    use super::*;

    fn context(values: &Value) -> Value {
        let chart = Chart::embedded();
        let release = Release::new("rqdb", "default", chart.info().clone(), KubeVersion::DEFAULT).unwrap();
        let topology = Topology::from_values(schema::read(values).unwrap(), &release);
        serde_json::to_value(build(&topology, &chart)).unwrap()
    }

    fn script_names(context: &Value) -> Vec<&str> {
        context["scripts"].as_array().unwrap().iter().map(|script| script["name"].as_str().unwrap()).collect()
    }

    #[test]
    fn formation_sets_the_pod_management_policy() {
        let policies = |values: Value| {
            let sets = context(&values)["sets"].take();
            sets.as_array().unwrap().iter().map(|set| set["pod_management_policy"].clone()).collect::<Vec<_>>()
        };
        assert_eq!(policies(json!({})), ["OrderedReady"]);
        assert_eq!(policies(json!({ "formation": "parallel" })), ["Parallel"]);
        assert_eq!(policies(json!({ "readers": { "replicas": 1 } })), ["OrderedReady", "Parallel"]);
    }

    #[test]
    fn a_script_is_included_only_if_something_runs_it() {
        let names = [
            "cluster.env",
            "alive.sh",
            "ask.sh",
            "backup.sh",
            "catch-up.sh",
            "draft.sh",
            "env.sh",
            "fetch.sh",
            "hold-uploads.sh",
            "linger.sh",
            "old-upload.sh",
            "owner.sh",
            "prune.sh",
            "ready.sh",
            "restore.sh",
            "resume-uploads.sh",
            "rotate.sh",
            "snapshots.sh",
            "space.sh",
            "start.sh",
            "users.sh",
        ];
        let both = json!({ "membership": { "prune": true }, "backup": { "scheduled": { "schedule": "@daily" } } });
        assert_eq!(script_names(&context(&both)), names);
        let without: Vec<_> =
            names.into_iter().filter(|name| !["backup.sh", "prune.sh", "rotate.sh"].contains(name)).collect();
        assert_eq!(script_names(&context(&json!({}))), without);
    }

    #[test]
    fn scaling_changes_the_file_for_the_scripts_and_not_the_pods() {
        let (three, seven) = (context(&json!({})), context(&json!({ "replicas": 7 })));
        assert_eq!(
            three["scripts"][0]["text"],
            "SEEDS=3\nVOTERS=3\nMAX_VOTERS=5\nSET=rqdb\nHEADLESS=rqdb-headless\nCLIENT_SERVICE=rqdb-client\n"
        );
        assert_eq!(three["sets"][0]["pod"], seven["sets"][0]["pod"]);
        assert_eq!(
            context(&json!({ "replicas": 1 }))["scripts"][0]["text"],
            "SEEDS=1\nVOTERS=1\nMAX_VOTERS=5\nSET=rqdb\nHEADLESS=rqdb-headless\nCLIENT_SERVICE=rqdb-client\n"
        );
        let names = "SET=rqdb\nHEADLESS=rqdb-headless\nCLIENT_SERVICE=rqdb-client\n";
        assert_eq!(seven["scripts"][0]["text"], format!("SEEDS=3\nVOTERS=5\nMAX_VOTERS=5\n{names}REPLICAS=7\n"));
        let pool = context(&json!({ "readers": { "replicas": 2 } }));
        let pool_lines = "READERS=2\nREADER_SET=rqdb-readers\nREADER_HEADLESS=rqdb-readers-headless\n";
        assert_eq!(pool["scripts"][0]["text"], format!("SEEDS=3\nVOTERS=3\nMAX_VOTERS=5\n{names}{pool_lines}"));
    }

    #[test]
    fn helper_pods_are_in_the_domain_of_the_voters() {
        let both = json!({
            "membership": { "prune": true }, "backup": { "scheduled": { "schedule": "@daily" } },
            "services": { "client": { "enabled": false } }, "readers": { "replicas": 2 }, "fullnameOverride": "db",
        });
        let context = context(&both);
        for helper in ["pruner", "copier"] {
            assert_eq!(context[helper]["spec"]["subdomain"], "db-headless");
        }
    }
}
