//! Tests the rendered NetworkPolicies: in every golden case, pods of the cluster reach each other and DNS.

use std::collections::BTreeSet;

use k8s_openapi::api::core::v1::PodTemplateSpec;
use k8s_openapi::api::networking::v1::{NetworkPolicy, NetworkPolicyPeer, NetworkPolicyPort};
use k8s_openapi::apimachinery::pkg::apis::meta::v1::LabelSelector;
use k8s_openapi::apimachinery::pkg::util::intstr::IntOrString;
use rqchart::internal::objects;
use rqchart_tests::sample::sample;
use serde_json::json;

use crate::{golden, release, render};

/// A NetworkPolicy, and the pods of the same release, each with the kind of its owner.
struct Network {
    policy: NetworkPolicy,
    pods: Vec<(String, PodTemplateSpec)>,
}

impl Network {
    /// Returns `None` if there is no policy.
    fn read(documents: &[rqchart::Document]) -> Option<Self> {
        let manifests = objects::parse(documents).unwrap();
        let policy = manifests.iter().find(|manifest| manifest.kind == "NetworkPolicy")?;
        let pods = manifests.iter().filter_map(|manifest| {
            let template = manifest.pod_template()?;
            Some((manifest.kind.clone(), serde_json::from_value(template.clone()).unwrap()))
        });
        Some(Self { policy: serde_json::from_value(policy.object.clone()).unwrap(), pods: pods.collect() })
    }

    /// Returns the pods that a kind of owner makes.
    fn pods(&self, kind: &str) -> Vec<&PodTemplateSpec> {
        self.pods.iter().filter(|(owner, _)| owner == kind).map(|(_, pod)| pod).collect()
    }

    /// Whether a pod reaches a TCP port of another pod in the same namespace.
    fn reaches(&self, from: &PodTemplateSpec, to: &PodTemplateSpec, port: i32) -> bool {
        let spec = self.policy.spec.as_ref().unwrap();
        let mut egress = spec.egress.iter().flatten();
        let mut ingress = spec.ingress.iter().flatten();
        egress.any(|rule| is_peer(rule.to.as_deref(), Some(to)) && is_open(rule.ports.as_deref(), "TCP", port))
            && ingress
                .any(|rule| is_peer(rule.from.as_deref(), Some(from)) && is_open(rule.ports.as_deref(), "TCP", port))
    }

    /// Whether every client reaches a TCP port.
    fn is_open_to_all(&self, port: i32) -> bool {
        let mut ingress = self.policy.spec.as_ref().unwrap().ingress.iter().flatten();
        ingress.any(|rule| is_peer(rule.from.as_deref(), None) && is_open(rule.ports.as_deref(), "TCP", port))
    }

    /// Whether pods reach a port outside of the release.
    fn allows_egress(&self, protocol: &str, port: i32) -> bool {
        let mut egress = self.policy.spec.as_ref().unwrap().egress.iter().flatten();
        egress.any(|rule| is_peer(rule.to.as_deref(), None) && is_open(rule.ports.as_deref(), protocol, port))
    }
}

/// Whether peers include a pod of the policy's namespace, by its labels. Without a pod: whether they include everything.
fn is_peer(peers: Option<&[NetworkPolicyPeer]>, pod: Option<&PodTemplateSpec>) -> bool {
    let selects = |peer: &NetworkPolicyPeer| match (&peer.pod_selector, pod) {
        (Some(selector), Some(pod)) => {
            peer.namespace_selector.is_none() && shared(selector, pod) == labels(selector).count()
        }
        _ => false,
    };
    peers.is_none_or(|peers| peers.is_empty() || peers.iter().any(selects))
}

/// Whether ports include this one.
fn is_open(ports: Option<&[NetworkPolicyPort]>, protocol: &str, number: i32) -> bool {
    let includes = |port: &NetworkPolicyPort| {
        let same_protocol = port.protocol.as_deref().unwrap_or("TCP") == protocol;
        same_protocol && port.port.as_ref().is_none_or(|port| *port == IntOrString::Int(number))
    };
    ports.is_none_or(|ports| ports.is_empty() || ports.iter().any(includes))
}

fn labels(selector: &LabelSelector) -> impl Iterator<Item = (&String, &String)> {
    assert!(selector.match_expressions.is_none() || selector.match_labels.is_none());
    selector.match_labels.iter().flatten()
}

/// Counts the labels of a selector that a pod has.
fn shared(selector: &LabelSelector, pod: &PodTemplateSpec) -> usize {
    let own = pod.metadata.as_ref().unwrap().labels.as_ref().unwrap();
    labels(selector).filter(|(key, value)| own.get(*key) == Some(*value)).count()
}

#[test]
fn pods_of_the_cluster_reach_each_other() {
    let (mut helped, mut pools) = (BTreeSet::new(), 0);
    for case in sample(golden::cases()) {
        let Some(network) = Network::read(&case.render().documents) else { continue };
        let nodes = network.pods("StatefulSet");
        // Also readers: the leader sends them rows, and they forward writes to it.
        let mut pairs = nodes.iter().flat_map(|from| nodes.iter().map(move |to| (*from, *to)));
        let both = |(from, to)| [4001, 4002].iter().all(|port| network.reaches(from, to, *port));
        assert!(pairs.all(both), "{}", case.name);
        pools += usize::from(nodes.len() > 1);
        assert!(network.allows_egress("UDP", 53) && network.allows_egress("TCP", 53), "{}: no DNS", case.name);
        for helper in ["Deployment", "CronJob"] {
            for pod in network.pods(helper) {
                assert!(network.reaches(pod, nodes[0], 4001), "{}: {helper}", case.name);
                helped.insert(helper);
            }
        }
    }
    assert!(helped.len() == 2 && pools > 0);
}

#[test]
fn scrapers_reach_the_exporter() {
    let network = |scrapers: serde_json::Value| {
        let exporter = json!({ "enabled": true, "port": 9000, "scrapers": scrapers });
        let values = json!({ "metrics": { "exporter": exporter } });
        Network::read(&render(&values, &release("rqdb", "default")).documents).unwrap()
    };
    assert!(network(json!([])).is_open_to_all(9000));
    let limited = network(json!([{ "podSelector": { "matchLabels": { "app.kubernetes.io/component": "database" } } }]));
    assert!(!limited.is_open_to_all(9000));
    let node = limited.pods("StatefulSet")[0];
    assert!(limited.reaches(node, node, 9000));
    let without = Network::read(&render(&json!({}), &release("rqdb", "default")).documents).unwrap();
    assert!(!without.is_open_to_all(7979));
}

#[test]
fn the_policy_selects_all_pods_by_one_label() {
    for case in sample(golden::cases()) {
        let Some(network) = Network::read(&case.render().documents) else { continue };
        let selector = network.policy.spec.as_ref().unwrap().pod_selector.as_ref().unwrap();
        for (kind, pod) in &network.pods {
            assert_eq!((labels(selector).count(), shared(selector, pod)), (1, 1), "{}: {kind}", case.name);
        }
    }
}

#[test]
fn raft_is_never_open_and_http_only_without_listed_clients() {
    let network = |policy: serde_json::Value| {
        let values = json!({ "auth": { "generate": true }, "networkPolicy": policy });
        Network::read(&render(&values, &release("rqdb", "default")).documents)
    };
    let open = |policy| network(policy).map(|network| [4001, 4002].map(|port| network.is_open_to_all(port)));
    assert_eq!(open(json!({})), Some([true, false]));
    assert_eq!(open(json!({ "clients": [{ "podSelector": {} }] })), Some([false, false]));
    assert_eq!(open(json!({ "enabled": false })), None);
    let limited = network(json!({ "egress": { "allowAll": false } })).unwrap();
    assert!(limited.allows_egress("UDP", 5353) && !limited.allows_egress("TCP", 443));
}
