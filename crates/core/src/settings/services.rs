//! The Kubernetes Services of the pods.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

use super::{AddressTemplate, Annotations, Cidr, Int, Ip, Labels, Port, QualifiedName, ServiceName};

/// The Kubernetes Services of the pods.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Services {
    /// The Service for clients. It reaches the pods that are Ready, and each of them takes reads and writes. Writes stop during a failover, so clients should retry. Make writes idempotent, because one can be applied twice.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none", "also": ["service"] }))]
    pub client: ClientService,
    /// The Service that gives each pod its DNS name. Nodes find each other by it, so it includes pods that aren't Ready.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "immutable" }))]
    pub headless: HeadlessService,
    /// One Service for each pod, to reach single nodes from outside.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub per_pod: PerPodServices,
}

/// A Service for clients, of all pods or of the readers.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ClientService {
    /// Renders the Service.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub enabled: bool,
    /// Its name. null means the fullname with `-client`, or `-readers` for the readers.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub name: Option<ServiceName>,
    /// From where the Service can be reached.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none" }))]
    #[serde(rename = "type")]
    pub kind: ServiceType,
    /// The port of rqlite's HTTP API.
    #[schemars(extend("x-rqchart" = { "level": "essential", "group": "network", "effect": "none" }))]
    pub port: Port,
    /// The port on every node, for NodePort and LoadBalancer. null lets Kubernetes choose.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub node_port: Option<Int<1, 65535>>,
    /// Whether traffic from outside can go to pods on other nodes. null means Kubernetes' default, Cluster.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub external_traffic_policy: Option<TrafficPolicy>,
    /// Whether traffic from inside the cluster can go to pods on other nodes. null means Kubernetes' default, Cluster. With Local, clients on a node without a pod get no answer.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub internal_traffic_policy: Option<TrafficPolicy>,
    /// Which pods Kubernetes prefers. null means no preference. `PreferClose` needs Kubernetes 1.31, the others 1.34.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub traffic_distribution: Option<TrafficDistribution>,
    /// Whether all connections of a client go to the same pod.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub session_affinity: SessionAffinity,
    /// How long connections of a client go to the same pod, for `ClientIP`. null means Kubernetes' default, three hours.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none", "unit": "s" }))]
    pub session_affinity_timeout_seconds: Option<Int<1, 86400>>,
    /// Whether the Service has IPv4 and IPv6, or only one of them. null means one.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub ip_family_policy: Option<IpFamilyPolicy>,
    /// The IP families, the main one first. Empty lets Kubernetes choose. Kubernetes refuses to change the first one.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub ip_families: Vec<IpFamily>,
    /// The IP address inside the cluster. null lets Kubernetes choose. Kubernetes refuses to change it.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    #[serde(rename = "clusterIP")]
    pub cluster_ip: Option<Ip>,
    /// Extra IP addresses of nodes that accept traffic for the Service. Your network must route them there.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    #[serde(rename = "externalIPs")]
    pub external_ips: Vec<Ip>,
    /// The load balancer implementation, for LoadBalancer. null means the cluster's default. Kubernetes refuses to change it.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub load_balancer_class: Option<QualifiedName>,
    /// IP ranges from which the load balancer accepts connections. Empty means all. Not every cloud supports this.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub load_balancer_source_ranges: Vec<Cidr>,
    /// Whether a LoadBalancer also gets a port on every node. null means yes. Load balancers that reach pods directly don't need it.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub allocate_load_balancer_node_ports: Option<bool>,
    /// The port on every node where load balancers check whether it has a pod, for LoadBalancer with externalTrafficPolicy Local. null lets Kubernetes choose.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub health_check_node_port: Option<Int<1, 65535>>,
    /// The protocol of the port, such as `http`, for load balancers and service meshes. null doesn't name one.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub app_protocol: Option<QualifiedName>,
    /// Labels of the Service.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub labels: Labels,
    /// Annotations of the Service, for example for a cloud's load balancer.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub annotations: Annotations,
}

impl Default for ClientService {
    fn default() -> Self {
        Self {
            enabled: true,
            name: None,
            kind: ServiceType::ClusterIP,
            port: Port::known::<4001>(),
            node_port: None,
            external_traffic_policy: None,
            internal_traffic_policy: None,
            traffic_distribution: None,
            session_affinity: SessionAffinity::None,
            session_affinity_timeout_seconds: None,
            ip_family_policy: None,
            ip_families: Vec::new(),
            cluster_ip: None,
            external_ips: Vec::new(),
            load_balancer_class: None,
            load_balancer_source_ranges: Vec::new(),
            allocate_load_balancer_node_ports: None,
            health_check_node_port: None,
            app_protocol: None,
            labels: Labels::new(),
            annotations: Annotations::new(),
        }
    }
}

/// The headless Service.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct HeadlessService {
    /// Its name, which is part of every node's address. null means the fullname with `-headless`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "immutable" }))]
    pub name: Option<ServiceName>,
    /// Whether the Service has IPv4 and IPv6, or only one of them. null means one.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub ip_family_policy: Option<IpFamilyPolicy>,
    /// The IP families, the main one first. Empty lets Kubernetes choose. Kubernetes refuses to change the first one.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub ip_families: Vec<IpFamily>,
    /// Labels of the Service.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub labels: Labels,
    /// Annotations of the Service.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub annotations: Annotations,
}

/// One Service for each pod.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct PerPodServices {
    /// Renders the Services.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub enabled: bool,
    /// From where the Services can be reached.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    #[serde(rename = "type")]
    pub kind: ServiceType,
    /// The port of rqlite's HTTP API.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub port: Port,
    /// The port on every node for pod 0, for NodePort and LoadBalancer. Each further pod has the next one. null lets Kubernetes choose.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub first_node_port: Option<Int<1, 65535>>,
    /// Whether traffic from outside can go to pods on other nodes. null means Kubernetes' default, Cluster.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub external_traffic_policy: Option<TrafficPolicy>,
    /// Whether the Service has IPv4 and IPv6, or only one of them. null means one.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub ip_family_policy: Option<IpFamilyPolicy>,
    /// The IP families, the main one first. Empty lets Kubernetes choose. Kubernetes refuses to change the first one.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub ip_families: Vec<IpFamily>,
    /// The load balancer implementation, for LoadBalancer. null means the cluster's default. Kubernetes refuses to change it.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub load_balancer_class: Option<QualifiedName>,
    /// IP ranges from which the load balancer accepts connections. Empty means all. Not every cloud supports this.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub load_balancer_source_ranges: Vec<Cidr>,
    /// Whether a LoadBalancer also gets a port on every node. null means yes. Load balancers that reach pods directly don't need it.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub allocate_load_balancer_node_ports: Option<bool>,
    /// The protocol of the port, such as `http`, for load balancers and service meshes. null doesn't name one.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub app_protocol: Option<QualifiedName>,
    /// Whether a pod can be reached while it isn't Ready, for example to find out why.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub publish_not_ready_addresses: bool,
    /// The address at which clients outside of Kubernetes reach a node. rqlite uses it in redirects and lists of nodes. `{ordinal}` and `{pod}` become the pod's number and name: `db-{ordinal}.example.com:4001`. null means the pod's address inside the cluster.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "roll", "flag": "-http-adv-addr" }))]
    pub advertise: Option<AddressTemplate>,
    /// Labels of the Services.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "network", "effect": "none" }))]
    pub labels: Labels,
    /// Annotations of the Services. `{ordinal}` and `{pod}` become the pod's number and name: `db-{ordinal}.example.com`.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "network", "effect": "none" }))]
    pub annotations: Annotations,
}

impl Default for PerPodServices {
    fn default() -> Self {
        Self {
            enabled: false,
            kind: ServiceType::ClusterIP,
            port: Port::known::<4001>(),
            first_node_port: None,
            external_traffic_policy: None,
            ip_family_policy: None,
            ip_families: Vec::new(),
            load_balancer_class: None,
            load_balancer_source_ranges: Vec::new(),
            allocate_load_balancer_node_ports: None,
            app_protocol: None,
            publish_not_ready_addresses: true,
            advertise: None,
            labels: Labels::new(),
            annotations: Annotations::new(),
        }
    }
}

/// From where a Service can be reached.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum ServiceType {
    /// From inside the cluster.
    #[default]
    ClusterIP,
    /// Also through a port on every node.
    NodePort,
    /// Also through a load balancer, which the cloud creates.
    LoadBalancer,
}

/// Whether traffic can go to pods on other nodes.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum TrafficPolicy {
    /// To any pod, but the client's IP address is lost.
    #[default]
    Cluster,
    /// Only to pods on the node that it reaches.
    Local,
}

/// Which pods Kubernetes prefers.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum TrafficDistribution {
    /// Those in the client's zone. This is the older name of `PreferSameZone`.
    #[default]
    PreferClose,
    /// Those in the client's zone.
    PreferSameZone,
    /// Those on the client's node, then those in its zone.
    PreferSameNode,
}

/// Whether all connections of a client go to the same pod.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum SessionAffinity {
    /// Each connection can go to any pod.
    #[default]
    None,
    /// Connections from one IP address go to the same pod.
    ClientIP,
}

/// An IP family.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum IpFamily {
    /// Addresses such as `192.0.2.10`.
    #[default]
    IPv4,
    /// Addresses such as `2001:db8::10`.
    IPv6,
}

/// Whether a Service has IPv4 and IPv6, or only one of them.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum IpFamilyPolicy {
    /// One of them.
    #[default]
    SingleStack,
    /// Both if the cluster has both, otherwise one.
    PreferDualStack,
    /// Both. A cluster with only one refuses the Service.
    RequireDualStack,
}
