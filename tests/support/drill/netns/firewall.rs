//! Enforces network policies with nftables, in the network namespace of each pod.
//!
//! As in Kubernetes, a policy isolates the pods that it selects, rules only add allowed connections, answers are always allowed, and
//! so is traffic from the pod's node. Peers are pods with labels; policies with other peers are refused.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::net::IpAddr;
use std::path::PathBuf;
use std::process::Command;

use serde::Deserialize;

use super::objects::Objects;
use super::pod::PodHandle;
use super::sandbox::must;
use crate::drill::cluster::Outcome;

type Labels = BTreeMap<String, String>;

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Spec {
    pod_selector: Selector,
    policy_types: Vec<Direction>,
    ingress: Vec<Rule>,
    egress: Vec<Rule>,
}

#[derive(Deserialize, PartialEq, Clone, Copy)]
enum Direction {
    Ingress,
    Egress,
}

/// An empty list allows all ports, or all peers.
#[derive(Deserialize, Default)]
#[serde(default, deny_unknown_fields)]
struct Rule {
    ports: Vec<Port>,
    #[serde(alias = "from", alias = "to")]
    peers: Vec<Peer>,
}

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct Port {
    port: u16,
    protocol: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Peer {
    pod_selector: Selector,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
struct Selector {
    #[serde(default)]
    match_labels: Labels,
}

impl Selector {
    fn selects(&self, pod: &Endpoint<'_>) -> bool {
        self.match_labels.iter().all(|(key, value)| pod.labels.get(key) == Some(value))
    }
}

/// A pod that has a network.
struct Endpoint<'a> {
    labels: &'a Labels,
    address: IpAddr,
    namespace: String,
}

/// The firewalls of all pods of a cluster.
pub(super) struct Firewalls {
    nft: PathBuf,
    node: IpAddr,
    /// The rules in each network namespace.
    loaded: BTreeMap<String, String>,
}

impl Firewalls {
    pub(super) fn new(nft: PathBuf, node: IpAddr) -> Self {
        Self { nft, node, loaded: BTreeMap::new() }
    }

    /// Loads the rules of each pod, if they have changed.
    pub(super) fn update<'a>(&mut self, objects: &Objects, pods: impl Iterator<Item = &'a PodHandle>) -> Outcome {
        let policies = objects.of_kind("NetworkPolicy").map(|policy| Spec::deserialize(&policy["spec"]));
        let policies = policies.collect::<Result<Vec<_>, _>>()?;
        let endpoint = |pod: &'a PodHandle| {
            let state = pod.state();
            let link = state.link.as_ref()?;
            Some(Endpoint { labels: &pod.blueprint().labels, address: link.address, namespace: link.namespace.clone() })
        };
        let pods: Vec<_> = pods.filter_map(endpoint).collect();
        for pod in &pods {
            let chains = [Direction::Ingress, Direction::Egress].map(|way| self.chain(way, pod, &policies, &pods));
            let rules = format!("flush ruleset\ntable ip policies {{\n{}}}\n", chains.concat());
            if self.loaded.get(&pod.namespace) != Some(&rules) {
                must(Command::new("ip").args(["netns", "exec", &pod.namespace]).arg(&self.nft).arg(&rules))?;
                self.loaded.insert(pod.namespace.clone(), rules);
            }
        }
        Ok(())
    }

    /// Returns a pod's chain for one direction, or an empty text if no policy isolates it.
    fn chain(&self, direction: Direction, pod: &Endpoint<'_>, policies: &[Spec], pods: &[Endpoint<'_>]) -> String {
        let isolates = |policy: &&Spec| policy.pod_selector.selects(pod) && policy.policy_types.contains(&direction);
        let policies: Vec<_> = policies.iter().filter(isolates).collect();
        if policies.is_empty() {
            return String::new();
        }
        let (hook, peer, always) = match direction {
            Direction::Ingress => ("input", "saddr", format!("iif lo accept\nip saddr {} accept", self.node)),
            Direction::Egress => ("output", "daddr", "oif lo accept".to_owned()),
        };
        let mut chain = format!(
            "chain {hook} {{\ntype filter hook {hook} priority 0; policy drop;\nct state established,related accept\n{always}\n"
        );
        for rule in
            policies.iter().flat_map(|it| if direction == Direction::Ingress { &it.ingress } else { &it.egress })
        {
            let peers = pods.iter().filter(|pod| rule.peers.iter().any(|peer| peer.pod_selector.selects(pod)));
            let peers = peers.map(|pod| format!("ip {peer} {}", pod.address));
            for peer in peers.chain(rule.peers.is_empty().then(String::new)) {
                let ports = rule.ports.iter().map(|Port { port, protocol }| {
                    format!("{} dport {port}", protocol.as_deref().unwrap_or("TCP").to_lowercase())
                });
                for port in ports.chain(rule.ports.is_empty().then(String::new)) {
                    let _ = writeln!(chain, "{peer} {port} accept");
                }
            }
        }
        chain + "}\n"
    }
}
