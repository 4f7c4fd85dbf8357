//! The cluster as data for a drawing. Serialize a [`Picture`] to get its JSON, which its JSON Schema describes.
//!
//! The nodes and zones are only an illustration, because the scheduler decides where pods run.
//! `patches` aren't considered.

mod places;

use schemars::JsonSchema;
use serde::Serialize;

use crate::settings::{EvictionPolicy, Formation, ServiceType, Spread};
use crate::topology::{self, Amount, HTTP_PORT, Member, Mount, Place, PodSet, RAFT_PORT, Role, ScheduleSpec, Topology};

use places::Places;

/// What a drawing of a cluster shows.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub struct Picture {
    /// The StatefulSets: the voters', then the reader pool if there is one.
    pub(crate) sets: Vec<Set>,
    /// All Services, including the headless ones.
    pub(crate) services: Vec<Service>,
    /// The disruption budget of the voters' set, or null.
    pub(crate) budget: Option<Budget>,
    /// How strongly the pods of the voters' set keep apart.
    pub(crate) spread: Separation,
    /// Whether clients must use TLS.
    pub(crate) tls: bool,
    /// Whether clients need a user and password.
    pub(crate) users: bool,
    /// Where backups go: rqlited's own, then those of the scheduled job.
    pub(crate) backups: Vec<Backup>,
    /// Whether no pod runs. Everything else shows the cluster as it is when they run again.
    pub(crate) is_paused: bool,
}

/// A place for backups.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Backup {
    /// The name of the bucket, folder or PVC.
    pub(crate) place: String,
    /// When a job makes backups, in cron's syntax; null if rqlited makes them whenever data has changed.
    pub(crate) schedule: Option<String>,
    /// The same in words, with the time zone.
    pub(crate) when: String,
    /// Whether none are made, because the release is paused or the schedule is suspended.
    pub(crate) is_paused: bool,
    /// Whether they are encrypted.
    pub(crate) is_encrypted: bool,
}

/// A StatefulSet.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Set {
    /// Which of the StatefulSets it is.
    pub(crate) role: SetRole,
    /// The StatefulSet's name.
    pub(crate) name: String,
    /// Whether pods start one after the other or all at once.
    pub(crate) formation: Formation,
    /// The pods by ordinal. With an autoscaler these are the pods that always exist.
    pub(crate) pods: Vec<Pod>,
    /// The disruption budget, or null.
    pub(crate) budget: Option<Budget>,
    /// How strongly the pods keep apart.
    pub(crate) spread: Separation,
}

/// One of the release's StatefulSets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) enum SetRole {
    /// The StatefulSet with the voters.
    Voters,
    /// The pool of read-only pods.
    Readers,
}

/// A pod.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Pod {
    /// The pod's name.
    pub(crate) name: String,
    /// The pod's number in its StatefulSet.
    pub(crate) ordinal: u32,
    /// The pod's role in the cluster.
    pub(crate) role: PodRole,
    /// Whether the pod is a seed: seeds start a new cluster together, and joining pods contact them.
    pub(crate) seed: bool,
    /// Whether the pod can start a new cluster: the first seed does, after all seeds have notified it.
    pub(crate) may_found: bool,
    /// The node on which the pod is drawn.
    pub(crate) node: String,
    /// The zone in which the pod is drawn.
    pub(crate) zone: String,
    /// The pod's volumes, the database's first.
    pub(crate) volumes: Vec<Volume>,
}

/// The role of a pod in the cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) enum PodRole {
    /// A voter.
    Voter,
    /// A read-only node in the StatefulSet of the voters.
    NonVoter,
    /// A read-only node in the reader pool.
    Reader,
}

/// A volume of a pod.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Volume {
    /// The name of the PersistentVolumeClaim, or that of the volume if it has no claim.
    pub(crate) name: String,
    /// The size as a Kubernetes quantity; null if a claim from values has no valid size.
    pub(crate) size: Option<String>,
    /// The StorageClass; null means the cluster's default, or that there is no claim.
    pub(crate) storage_class: Option<String>,
    /// Whether the volume is deleted with its pod.
    pub(crate) ephemeral: bool,
}

/// A Service.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Service {
    /// The Service's name. A Service for a single pod has the pod's name.
    pub(crate) name: String,
    /// The Service's type.
    #[serde(rename = "type")]
    pub(crate) kind: ServiceKind,
    /// The Service's ports.
    pub(crate) ports: Vec<Port>,
    /// The pods behind the Service.
    pub(crate) selects: Selects,
}

/// The type of a Service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) enum ServiceKind {
    /// Reachable inside the Kubernetes cluster.
    ClusterIP,
    /// Also reachable through a port of every node.
    NodePort,
    /// Also reachable through a load balancer.
    LoadBalancer,
    /// Gives each pod a DNS name.
    Headless,
}

/// A port of a Service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
pub(crate) struct Port {
    /// The port's name.
    pub(crate) name: &'static str,
    /// The port's number.
    pub(crate) port: i64,
}

/// The pods behind a Service.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Selects {
    /// All pods of the voters' set, including non-voters.
    Voters,
    /// All pods of the reader pool.
    Readers,
    /// The pod with the Service's name.
    Pod,
}

/// A disruption budget, with Kubernetes' field names.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Budget {
    /// How many pods may be unavailable.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) max_unavailable: Option<Amount>,
    /// How many pods must stay available.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) min_available: Option<Amount>,
    /// Whether pods that aren't Ready may be evicted in any case.
    pub(crate) unhealthy_pod_eviction_policy: EvictionPolicy,
}

/// How strongly pods keep apart: the stronger of anti-affinity and topology spread constraints.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Separation {
    /// Over nodes.
    pub(crate) host: Spread,
    /// Over zones.
    pub(crate) zone: Spread,
}

impl Picture {
    /// Describes a cluster for a drawing.
    ///
    /// # Example
    ///
    /// ```
    /// # use rqchart_core::release::{ChartInfo, KubeVersion, Release};
    /// # use rqchart_core::{picture::Picture, schema, topology::Topology};
    /// # let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
    /// # let release = Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).unwrap();
    /// let values = schema::read(&serde_json::json!({ "replicas": 3, "readers": { "replicas": 1 } })).unwrap();
    /// let picture = serde_json::json!(Picture::of(&Topology::from_values(values, &release)));
    /// let (voters, readers) = (&picture["sets"][0]["pods"], &picture["sets"][1]["pods"]);
    /// assert_eq!([&voters[0]["mayFound"], &voters[2]["seed"], &voters[2]["mayFound"]], [true, true, false]);
    /// assert_eq!([&voters[1]["zone"], &voters[1]["node"]], ["b", "b1"]);
    /// assert_eq!(voters[0]["volumes"][0]["name"], "data-rqdb-0");
    /// assert_eq!(readers[0]["role"], "reader");
    /// ```
    pub fn of(topology: &Topology) -> Self {
        let sets: Vec<_> = pod_sets(topology).map(|(role, set)| Set::new(role, set, &topology.names.volume)).collect();
        Self {
            budget: sets[0].budget.clone(),
            spread: sets[0].spread,
            services: services(topology),
            sets,
            tls: topology.access.https,
            users: topology.access.authenticates,
            backups: Backup::all(topology),
            is_paused: topology.paused,
        }
    }
}

impl Backup {
    /// Returns the places for the backups of a release: rqlited's own, then that of the scheduled job.
    pub(crate) fn all(topology: &Topology) -> Vec<Self> {
        let (backup, settings) = (&topology.backup, &topology.settings.backup.scheduled);
        // rqlited uses the first place only.
        let name = |place: &Place| match place {
            Place::S3(s3) => s3.bucket.to_string(),
            Place::Gcs(gcs) => gcs.bucket.to_string(),
            Place::File(file) => file.dir.to_string(),
        };
        let automatic = backup.uploads.first().map(|(_, place)| Self {
            place: name(place),
            schedule: None,
            when: "Automatic backup".to_owned(),
            is_paused: topology.paused,
            is_encrypted: false,
        });
        let scheduled = backup.scheduled.as_ref().and_then(|job| {
            let claim = |mount: &Mount| mount.source["persistentVolumeClaim"]["claimName"].as_str().map(str::to_owned);
            let remote = settings.remote.as_ref().map(|remote| format!("{} ({})", remote.path, remote.kind));
            Some(Self {
                place: job.copies.as_ref().map(name).or(remote).or_else(|| job.mounts.iter().find_map(claim))?,
                schedule: Some(job.spec.schedule.clone()),
                when: schedule_in_words(&job.spec),
                is_paused: topology.paused || job.spec.suspend,
                is_encrypted: settings.encryption.is_some(),
            })
        });
        automatic.into_iter().chain(scheduled).collect()
    }
}

fn schedule_in_words(ScheduleSpec { schedule, time_zone, .. }: &ScheduleSpec) -> String {
    let zone = time_zone.as_deref().unwrap_or("cluster time");
    let is_number = |field: &str| field.bytes().all(|byte| byte.is_ascii_digit());
    match schedule.replace('?', "*").split_whitespace().collect::<Vec<_>>()[..] {
        [minute, hour, "*", "*", "*"] if is_number(minute) && is_number(hour) => {
            format!("Daily backup, {hour}:{minute:0>2} {zone}")
        }
        _ => format!("Backup: {schedule}, {zone}"),
    }
}

fn pod_sets(topology: &Topology) -> impl Iterator<Item = (SetRole, &PodSet)> {
    let readers = topology.readers.iter().map(|set| (SetRole::Readers, set));
    std::iter::once((SetRole::Voters, &topology.voters)).chain(readers)
}

impl Set {
    fn new(role: SetRole, set: &PodSet, database_volume: &str) -> Self {
        let places = Places::of(set);
        let volumes: Vec<_> = set.storage.volumes(database_volume).collect();
        let pod = |(index, member): (usize, &Member)| {
            let (zone, node) = places.zone_and_node(index);
            let seed = member.role == Role::Seed;
            Pod {
                name: member.pod.clone(),
                ordinal: member.ordinal,
                role: match (role, member.role) {
                    (SetRole::Readers, _) => PodRole::Reader,
                    (SetRole::Voters, Role::NonVoter) => PodRole::NonVoter,
                    (SetRole::Voters, Role::Seed | Role::Voter) => PodRole::Voter,
                },
                seed,
                // The start script makes the other seeds wait for this one.
                may_found: seed && member.ordinal == 0,
                node,
                zone,
                volumes: volumes.iter().map(|volume| Volume::new(volume, &member.pod)).collect(),
            }
        };
        Self {
            role,
            name: set.name.clone(),
            formation: set.formation,
            pods: set.members.iter().enumerate().map(pod).collect(),
            budget: set.budget.as_ref().map(Budget::new),
            spread: places.separation,
        }
    }
}

impl Volume {
    fn new(volume: &topology::Volume<'_>, pod: &str) -> Self {
        let topology::Volume { name, size, storage_class_name, is_claimed } = volume;
        Self {
            name: if *is_claimed { format!("{name}-{pod}") } else { (*name).to_owned() },
            size: size.as_ref().map(ToString::to_string),
            storage_class: storage_class_name.filter(|_| *is_claimed).map(str::to_owned),
            ephemeral: !is_claimed,
        }
    }
}

impl Budget {
    fn new(budget: &topology::Budget) -> Self {
        let limit = |field| budget.limits.iter().find(|limit| limit.field == field).map(|limit| limit.pods.clone());
        Self {
            max_unavailable: limit("maxUnavailable"),
            min_available: limit("minAvailable"),
            unhealthy_pod_eviction_policy: budget.unhealthy_pod_eviction_policy,
        }
    }
}

fn services(topology: &Topology) -> Vec<Service> {
    let services = &topology.services;
    let client = services.client.iter().map(|service| client_service(service, Selects::Voters));
    let readers = services.readers.iter().map(|service| client_service(service, Selects::Readers));
    let per_pod = services.per_pod.iter().map(|per_pod| client_service(&per_pod.service, Selects::Pod));
    let headless = pod_sets(topology).map(|(role, set)| Service {
        name: set.headless.name.clone(),
        kind: ServiceKind::Headless,
        ports: vec![Port { name: "http", port: HTTP_PORT.into() }, Port { name: "raft", port: RAFT_PORT.into() }],
        selects: match role {
            SetRole::Voters => Selects::Voters,
            SetRole::Readers => Selects::Readers,
        },
    });
    client.chain(readers).chain(per_pod).chain(headless).collect()
}

fn client_service(service: &topology::Service, selects: Selects) -> Service {
    Service {
        name: service.name.clone(),
        kind: match service.spec.kind {
            ServiceType::ClusterIP => ServiceKind::ClusterIP,
            ServiceType::NodePort => ServiceKind::NodePort,
            ServiceType::LoadBalancer => ServiceKind::LoadBalancer,
        },
        ports: vec![Port { name: "http", port: service.port }],
        selects,
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use serde_json::{Value, json};

    use super::places::{HOST, ZONE};
    use super::*;
    use crate::topology::resolved;

    fn picture_of(values: &Value) -> Picture {
        Picture::of(&resolved(values))
    }

    fn places(pods: &[Pod]) -> Vec<(&str, &str)> {
        pods.iter().map(|pod| (pod.zone.as_str(), pod.node.as_str())).collect()
    }

    #[test]
    fn the_first_three_voters_are_seeds_and_only_pod_0_can_start_a_cluster() {
        for (replicas, seeds, voters) in [(1, 1, 1), (2, 2, 2), (3, 3, 3), (5, 3, 5), (7, 3, 5)] {
            let picture = picture_of(&json!({ "replicas": replicas, "maxVoters": 5 }));
            let pods = &picture.sets[0].pods;
            let count = |is: fn(&Pod) -> bool| pods.iter().filter(|pod| is(pod)).count();
            assert_eq!((pods.len(), count(|pod| pod.seed)), (replicas, seeds));
            assert_eq!(pods.iter().filter(|pod| pod.may_found).map(|pod| pod.ordinal).collect::<Vec<_>>(), [0]);
            assert_eq!(count(|pod| pod.role == PodRole::Voter), voters);
            assert_eq!(count(|pod| pod.role == PodRole::NonVoter), replicas - voters);
        }
    }

    #[test]
    fn the_json_keys_are_those_that_the_page_reads() {
        let picture = json!(picture_of(&json!({ "replicas": 1, "storage": { "storageClassName": "fast" } })));
        let spread = json!({ "host": "soft", "zone": "soft" });
        let volume = json!({ "name": "data-rqdb-0", "size": "10Gi", "storageClass": "fast", "ephemeral": false });
        assert_eq!(
            picture,
            json!({
                "sets": [{
                    "role": "voters", "name": "rqdb", "formation": "ordered", "budget": null, "spread": spread,
                    "pods": [{
                        "name": "rqdb-0", "ordinal": 0, "role": "voter", "seed": true, "mayFound": true,
                        "node": "a1", "zone": "a", "volumes": [volume],
                    }],
                }],
                "services": [
                    { "name": "rqdb-client", "type": "ClusterIP", "selects": "voters",
                      "ports": [{ "name": "http", "port": 4001 }] },
                    { "name": "rqdb-headless", "type": "Headless", "selects": "voters",
                      "ports": [{ "name": "http", "port": 4001 }, { "name": "raft", "port": 4002 }] },
                ],
                "budget": null,
                "spread": spread,
                "tls": false,
                "users": false,
                "backups": [],
                "isPaused": false,
            })
        );
    }

    #[test]
    fn readers_are_a_set_with_settings_of_their_own() {
        let picture = picture_of(&json!({
            "readers": {
                "autoscaling": { "minReplicas": 2, "maxReplicas": 9, "targetCPUUtilizationPercentage": 80 },
                "storage": { "ephemeral": true, "size": "1Gi" },
                "podDisruptionBudget": { "maxUnavailable": "25%" },
                "antiAffinity": { "host": "hard" }, "topologySpreadConstraints": [],
            },
        }));
        let [voters, readers] = &picture.sets[..] else { panic!("{picture:?}") };
        assert_eq!((readers.role, readers.formation, readers.pods.len()), (SetRole::Readers, Formation::Parallel, 2));
        assert!(readers.pods.iter().all(|pod| pod.role == PodRole::Reader && !pod.seed && !pod.may_found));
        assert_eq!(
            json!(readers.pods[1].volumes),
            json!([
                { "name": "data", "size": "1Gi", "storageClass": null, "ephemeral": true },
            ])
        );
        assert_eq!(readers.spread, Separation { host: Spread::Hard, zone: Spread::None });
        assert_eq!(places(&readers.pods), [("a", "a1"), ("a", "a2")]);
        assert_eq!(places(&voters.pods), [("a", "a1"), ("b", "b1"), ("c", "c1")]);
        assert_eq!(
            json!([voters.budget, readers.budget]),
            json!([
                { "maxUnavailable": 1, "unhealthyPodEvictionPolicy": "IfHealthyBudget" },
                { "maxUnavailable": "25%", "unhealthyPodEvictionPolicy": "AlwaysAllow" },
            ])
        );
        assert_eq!((&picture.budget, picture.spread), (&voters.budget, voters.spread));
    }

    #[test]
    fn extra_claims_are_drawn_as_far_as_they_are_valid() {
        let claim = |name: &str, spec: Value| json!({ "name": name, "spec": spec });
        let picture = picture_of(&json!({ "storage": { "ephemeral": true }, "extraVolumeClaimTemplates": [
            claim("logs", json!({ "storageClassName": "slow", "resources": { "requests": { "storage": "5G" } } })),
            claim("odd", json!({ "resources": { "requests": { "storage": "+1Gi" } } })),
            claim("none", json!({})),
        ] }));
        let volumes = |volume: &Volume| (volume.name.clone(), volume.size.clone(), volume.storage_class.clone());
        let text = |text: &str| Some(text.to_owned());
        assert_eq!(
            picture.sets[0].pods[1].volumes.iter().map(volumes).collect::<Vec<_>>(),
            [
                ("data".into(), text("10Gi"), None),
                ("logs-rqdb-1".into(), text("5G"), text("slow")),
                ("odd-rqdb-1".into(), None, None),
                ("none-rqdb-1".into(), None, None),
            ]
        );
    }

    #[test]
    fn pods_share_nodes_and_zones_if_nothing_keeps_them_apart() {
        let places = |anti_affinity: Value, spread: Value| {
            let values = json!({ "replicas": 5, "antiAffinity": anti_affinity, "topologySpreadConstraints": spread });
            let picture = picture_of(&values);
            let pods = &picture.sets[0].pods;
            let count = |place: fn(&Pod) -> &str| pods.iter().map(place).collect::<BTreeSet<_>>().len();
            (picture.spread, count(|pod| &pod.zone), count(|pod| &pod.node))
        };
        let (none, soft, hard) = (Spread::None, Spread::Soft, Spread::Hard);
        let separation = |host, zone| Separation { host, zone };
        let constraint = |key: &str, min: u32| json!([{ "topologyKey": key, "whenUnsatisfiable": "DoNotSchedule", "minDomains": min }]);
        assert_eq!(places(json!({ "host": "none" }), json!([])), (separation(none, none), 1, 1));
        assert_eq!(places(json!({ "host": "soft" }), json!([])), (separation(soft, none), 1, 5));
        assert_eq!(places(json!({ "host": "none", "zone": "soft" }), json!([])), (separation(none, soft), 3, 3));
        assert_eq!(places(json!({ "host": "soft", "zone": "soft" }), json!([])), (separation(soft, soft), 3, 5));
        assert_eq!(places(json!({ "host": "none", "zone": "hard" }), json!([])), (separation(none, hard), 5, 5));
        assert_eq!(places(json!({ "host": "none" }), constraint(ZONE, 4)), (separation(none, hard), 4, 4));
        assert_eq!(places(json!({ "host": "none" }), constraint(HOST, 1)), (separation(hard, none), 1, 5));
        assert_eq!(places(json!({ "host": "none" }), constraint("rack", 1)), (separation(none, none), 1, 1));
    }

    #[test]
    fn an_affinity_from_values_is_not_considered() {
        let picture = picture_of(&json!({ "affinity": {}, "topologySpreadConstraints": [] }));
        assert_eq!(picture.spread, Separation { host: Spread::None, zone: Spread::None });
    }

    #[test]
    fn each_service_names_the_pods_behind_it() {
        let picture = picture_of(&json!({
            "replicas": 2, "readers": { "replicas": 1 }, "podDisruptionBudget": null,
            "services": { "client": { "type": "LoadBalancer", "port": 80 }, "perPod": { "enabled": true } },
        }));
        let kinds: Vec<_> = picture.services.iter().map(|service| (service.kind, service.selects)).collect();
        assert_eq!(
            kinds,
            [
                (ServiceKind::LoadBalancer, Selects::Voters),
                (ServiceKind::ClusterIP, Selects::Readers),
                (ServiceKind::ClusterIP, Selects::Pod),
                (ServiceKind::ClusterIP, Selects::Pod),
                (ServiceKind::Headless, Selects::Voters),
                (ServiceKind::Headless, Selects::Readers),
            ]
        );
        assert_eq!(picture.services[0].ports, [Port { name: "http", port: 80 }]);
        assert_eq!(picture.services[3].name, "rqdb-1");
        assert_eq!(picture.budget, None);
    }

    #[test]
    fn backups_name_their_bucket_and_their_claim() {
        let picture = picture_of(&json!({ "backup": {
            "automatic": { "s3": { "bucket": "backups", "path": "rqdb/db.sqlite.gz" } },
            "scheduled": { "schedule": "@daily" },
        } }));
        let places: Vec<_> = picture.backups.iter().map(|it| (it.place.as_str(), it.schedule.as_deref())).collect();
        assert_eq!(places, [("backups", None), ("rqdb-backup", Some("@daily"))]);
        let scheduled =
            json!({ "schedule": "5 2 * * *", "s3": { "bucket": "copies" }, "encryption": { "secretName": "key" } });
        assert_eq!(
            json!(picture_of(&json!({ "backup": { "scheduled": scheduled }, "paused": true })).backups),
            json!([{
                "place": "copies", "schedule": "5 2 * * *", "when": "Daily backup, 2:05 cluster time", "isPaused": true, "isEncrypted": true,
            }])
        );
    }

    #[test]
    fn the_size_of_the_picture_grows_linearly_with_the_pods() {
        let size = |replicas: u32| {
            let values = json!({ "replicas": replicas, "antiAffinity": { "zone": "hard" }, "readers": { "replicas": replicas },
                "services": { "perPod": { "enabled": true } } });
            let picture = picture_of(&values);
            let zones: BTreeSet<_> = picture.sets[0].pods.iter().map(|pod| pod.zone.as_str()).collect();
            assert_eq!(zones.len(), replicas as usize);
            json!(picture).to_string().len()
        };
        assert!(size(300) < 3 * size(100) * 11 / 10);
    }
}
