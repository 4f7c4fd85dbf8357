//! The release's Services.

use std::collections::BTreeMap;

use serde::Serialize;

use super::{Member, Metadata, Names, placeholder};
use crate::diagnostic::pointer;
use crate::settings::{
    Cidr, ClientService, Int, Ip, IpFamily, IpFamilyPolicy, PerPodServices, Port, QualifiedName, ServiceType,
    SessionAffinity, TrafficDistribution, TrafficPolicy, Values,
};

/// The port of rqlite's HTTP API in every pod.
pub const HTTP_PORT: u16 = 4001;
/// The port of Raft in every pod.
pub const RAFT_PORT: u16 = 4002;

/// The release's Services, except the headless ones, which belong to their pod sets.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Services {
    /// The Service for clients, if it is enabled.
    pub client: Option<Service>,
    /// The Service for clients of the reader pool, if there is one.
    pub readers: Option<Service>,
    /// The Services for single pods, if they are enabled.
    pub per_pod: Vec<PerPodService>,
    /// The settings with placeholders: the JSON pointer and the text of each.
    pub templates: Vec<(String, String)>,
}

/// A Service with which clients reach rqlite's HTTP API.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Service {
    /// The Service's name.
    #[serde(skip)] // part of its metadata
    pub name: String,
    /// The Service's port.
    pub port: i64,
    /// The port on every node; `None` lets Kubernetes choose one if the type needs it.
    pub node_port: Option<i64>,
    /// The `appProtocol` of the port.
    pub app_protocol: Option<String>,
    /// The other fields.
    pub spec: ServiceSpec,
    /// All of its labels.
    #[serde(skip)] // part of its metadata
    pub labels: BTreeMap<String, String>,
    /// All of its annotations.
    #[serde(skip)] // part of its metadata
    pub annotations: BTreeMap<String, String>,
}

/// The fields of a Service other than its selector and ports, with Kubernetes' names.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ServiceSpec {
    /// The Service's type.
    #[serde(rename = "type")]
    pub kind: ServiceType,
    /// The IP families.
    #[serde(flatten)]
    pub families: Families,
    /// The cluster IP; `None` lets Kubernetes choose one.
    #[serde(rename = "clusterIP", skip_serializing_if = "Option::is_none")]
    pub cluster_ip: Option<Ip>,
    /// More IP addresses at which nodes accept traffic for the Service.
    #[serde(rename = "externalIPs", skip_serializing_if = "Vec::is_empty")]
    pub external_ips: Vec<Ip>,
    /// Whether nodes forward external traffic to pods on other nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub external_traffic_policy: Option<TrafficPolicy>,
    /// Whether nodes forward internal traffic to pods on other nodes.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub internal_traffic_policy: Option<TrafficPolicy>,
    /// Which pods are preferred, such as those in the client's zone.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub traffic_distribution: Option<TrafficDistribution>,
    /// Whether all connections of a client go to the same pod.
    #[serde(skip_serializing_if = "is_none")]
    pub session_affinity: SessionAffinity,
    /// The settings of session affinity.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub session_affinity_config: Option<AffinityConfig>,
    /// The load balancer implementation.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub load_balancer_class: Option<QualifiedName>,
    /// The client addresses that the load balancer accepts.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub load_balancer_source_ranges: Vec<Cidr>,
    /// Whether a Service of type LoadBalancer also gets node ports.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub allocate_load_balancer_node_ports: Option<bool>,
    /// The node port at which load balancers check whether a node has a pod of the Service.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub health_check_node_port: Option<Port>,
    /// Whether the Service includes pods that aren't Ready.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub publish_not_ready_addresses: bool,
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde calls it with a reference")]
fn is_none(affinity: &SessionAffinity) -> bool {
    *affinity == SessionAffinity::None
}

/// The IP families of a Service, with Kubernetes' field names.
#[derive(Debug, Clone, Default, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Families {
    /// Whether the Service has one or two families.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub ip_family_policy: Option<IpFamilyPolicy>,
    /// The families; the first one is the primary.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub ip_families: Vec<IpFamily>,
}

/// Kubernetes' `sessionAffinityConfig`.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct AffinityConfig {
    /// The settings of affinity by client IP.
    #[serde(rename = "clientIP")]
    pub client_ip: ClientIpConfig,
}

/// The `clientIP` part of `sessionAffinityConfig`.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct ClientIpConfig {
    /// How long a client's connections go to the same pod, in seconds.
    pub timeout_seconds: Int<1, 86400>,
}

/// A headless Service, which gives the pods of a set their DNS names.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Headless {
    /// The Service's name.
    pub name: String,
    /// The IP families.
    #[serde(skip)]
    pub families: Families,
    /// All of its labels.
    #[serde(skip)] // part of its metadata
    pub labels: BTreeMap<String, String>,
    /// All of its annotations.
    #[serde(skip)] // part of its metadata
    pub annotations: BTreeMap<String, String>,
}

/// A Service for a single pod.
#[derive(Debug, Clone, PartialEq)]
pub struct PerPodService {
    /// The pod's name.
    pub pod: String,
    /// The Service.
    pub service: Service,
}

impl Services {
    pub(super) fn resolve(values: &Values, names: &Names, metadata: &Metadata, members: &[Member]) -> Self {
        let services = &values.services;
        let (client, readers) = (&services.client, &values.readers.service);
        let pods_with_service = members.iter().filter(|_| services.per_pod.enabled);
        Self {
            client: client.enabled.then(|| Service::for_clients(client, &names.client, metadata)),
            readers: (readers.enabled && values.readers.is_enabled())
                .then(|| Service::for_clients(readers, &names.readers_client, metadata)),
            per_pod: pods_with_service
                .map(|member| PerPodService::resolve(&services.per_pod, metadata, member))
                .collect(),
            templates: placeholder_settings(&services.per_pod),
        }
    }
}

impl Headless {
    pub(super) fn resolve(values: &Values, metadata: &Metadata, name: &str) -> Self {
        let headless = &values.services.headless;
        Self {
            name: name.to_owned(),
            families: Families::new(headless.ip_family_policy, &headless.ip_families),
            labels: metadata.labels_with(&headless.labels),
            annotations: metadata.annotations_with(&headless.annotations),
        }
    }
}

impl Families {
    fn new(policy: Option<IpFamilyPolicy>, families: &[IpFamily]) -> Self {
        Self { ip_family_policy: policy, ip_families: families.to_vec() }
    }
}

impl Service {
    fn for_clients(client: &ClientService, name: &str, metadata: &Metadata) -> Self {
        let timeout = client.session_affinity_timeout_seconds;
        Self {
            name: name.to_owned(),
            port: client.port.get(),
            node_port: client.node_port.map(Int::get),
            app_protocol: client.app_protocol.as_ref().map(ToString::to_string),
            spec: ServiceSpec {
                kind: client.kind,
                families: Families::new(client.ip_family_policy, &client.ip_families),
                cluster_ip: client.cluster_ip.clone(),
                external_ips: client.external_ips.clone(),
                external_traffic_policy: client.external_traffic_policy,
                internal_traffic_policy: client.internal_traffic_policy,
                traffic_distribution: client.traffic_distribution,
                session_affinity: client.session_affinity,
                session_affinity_config: timeout
                    .map(|timeout_seconds| AffinityConfig { client_ip: ClientIpConfig { timeout_seconds } }),
                load_balancer_class: client.load_balancer_class.clone(),
                load_balancer_source_ranges: client.load_balancer_source_ranges.clone(),
                allocate_load_balancer_node_ports: client.allocate_load_balancer_node_ports,
                health_check_node_port: client.health_check_node_port,
                publish_not_ready_addresses: false,
            },
            labels: metadata.labels_with(&client.labels),
            annotations: metadata.annotations_with(&client.annotations),
        }
    }
}

fn placeholder_settings(settings: &PerPodServices) -> Vec<(String, String)> {
    let annotations = settings.annotations.iter().filter(|_| settings.enabled);
    let pointer = |key: &QualifiedName| pointer("/services/perPod/annotations", key.as_str());
    annotations.map(|(key, text)| (pointer(key), text.clone())).collect()
}

impl PerPodService {
    fn resolve(per_pod: &PerPodServices, metadata: &Metadata, member: &Member) -> Self {
        let mut annotations = metadata.annotations.clone();
        let user_annotations = per_pod.annotations.iter();
        annotations.extend(user_annotations.map(|(key, text)| (key.to_string(), placeholder::filled(text, member))));
        let service = Service {
            // The Service has the pod's name, so clients reach the pod rqdb-1 at rqdb-1.
            name: member.pod.clone(),
            port: per_pod.port.get(),
            node_port: per_pod.first_node_port.map(|first| first.get() + i64::from(member.ordinal)),
            app_protocol: per_pod.app_protocol.as_ref().map(ToString::to_string),
            spec: ServiceSpec {
                kind: per_pod.kind,
                families: Families::new(per_pod.ip_family_policy, &per_pod.ip_families),
                external_traffic_policy: per_pod.external_traffic_policy,
                load_balancer_class: per_pod.load_balancer_class.clone(),
                load_balancer_source_ranges: per_pod.load_balancer_source_ranges.clone(),
                allocate_load_balancer_node_ports: per_pod.allocate_load_balancer_node_ports,
                publish_not_ready_addresses: per_pod.publish_not_ready_addresses,
                ..ServiceSpec::default()
            },
            labels: metadata.labels_with(&per_pod.labels),
            annotations,
        };
        Self { pod: member.pod.clone(), service }
    }
}
