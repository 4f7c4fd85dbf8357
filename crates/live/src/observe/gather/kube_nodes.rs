//! Reads the nodes of Kubernetes, and finds out which of them can run each pod and reach each volume.

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::{Node, PersistentVolume};
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;

use crate::connect::release::Release;
use crate::error::Result;
use crate::observe::observation::{Health, KubeNode, Observation, Reach, SeenPod};
use crate::observe::scheduler::{ZONE, allowed_nodes, node_of, reaches, zone_of};

const PRESSURES: [&str; 3] = ["DiskPressure", "MemoryPressure", "PIDPressure"];

impl Release {
    pub(super) async fn read_nodes(&self) -> Result<Vec<Manifest>> {
        self.api.list::<Node>("").await
    }

    pub(super) async fn read_volumes(&self, seen: &Observation) -> Result<Vec<Manifest>> {
        let claims = seen.pods.iter().flat_map(SeenPod::claims);
        let names: Vec<_> = claims.filter_map(|claim| claim.volume.as_deref()).collect();
        let volumes = try_join_all(names.into_iter().map(|name| self.api.get::<PersistentVolume>(name))).await?;
        Ok(volumes.into_iter().flatten().collect())
    }
}

pub(super) fn add(seen: &mut Observation, sets: &[Manifest], nodes: &[Manifest], volumes: &[Manifest]) {
    let node = |name: &str| nodes.iter().find(|node| node.name == name);
    (seen.knows_kube_nodes, seen.kube_nodes) = (true, nodes.iter().map(read_kube_node).collect());
    let placed: Vec<_> = seen
        .pods
        .iter()
        .filter_map(|pod| Some((pod.name.clone(), pod.set.clone(), node(pod.node.as_ref()?)?)))
        .collect();
    for pod in &mut seen.pods {
        for claim in pod.claim.iter_mut().chain(&mut pod.other_claims) {
            if let Some(volume) = volumes.iter().find(|volume| Some(&volume.name) == claim.volume.as_ref()) {
                claim.reach = read_reach(volume, nodes, pod.node.as_deref());
            }
        }
        let set = sets.iter().find(|set| set.name == pod.set).expect("pods are found by their set");
        let others: Vec<_> = placed
            .iter()
            .filter(|(name, set, _)| *set == pod.set && *name != pod.name)
            .map(|(.., node)| *node)
            .collect();
        let allowed = allowed_nodes(set.as_set().template(), nodes, &others);
        pod.allowed_nodes = allowed.into_iter().map(|node| node.name.clone()).collect();
        let Some(name) = pod.home().map(str::to_owned) else { continue };
        match seen.kube_nodes.iter().find(|node| node.name == name) {
            Some(node) => pod.zone = pod.zone.take().or_else(|| node.zone.clone()),
            None => seen.kube_nodes.push(KubeNode { name, health: Health::Gone, ..KubeNode::default() }),
        }
    }
}

/// Adds the nodes that are down, as far as the pods show that.
pub(super) fn infer(seen: &mut Observation) {
    for pod in seen.pods.iter().filter(|pod| pod.has_lost_its_kubelet && pod.state.is_none()) {
        let name = pod.node.clone().filter(|name| seen.kube_nodes.iter().all(|known| known.name != *name));
        seen.kube_nodes.extend(name.map(|name| KubeNode { name, health: Health::SeemsDown, ..KubeNode::default() }));
    }
}

fn read_kube_node(node: &Manifest) -> KubeNode {
    KubeNode {
        name: node.name.clone(),
        zone: node.label(ZONE).map(str::to_owned),
        health: if node.has_condition("Ready") { Health::Ready } else { Health::NotReady },
        is_cordoned: node.spec()["unschedulable"] == true,
        pressure: PRESSURES.into_iter().find(|name| node.has_condition(name)),
    }
}

/// A volume is local only if its affinity names one node. It isn't local just because its zone has only one.
fn read_reach(volume: &Manifest, nodes: &[Manifest], node_of_pod: Option<&str>) -> Reach {
    let names: Vec<_> = nodes.iter().filter(|node| reaches(node, volume)).map(|node| node.name.clone()).collect();
    match (node_of(volume), names.as_slice()) {
        (Some(_), [node]) => Reach::Local(node.clone()),
        // A label can differ from the name of its node.
        (Some(label), []) => Reach::Local(node_of_pod.unwrap_or(label).to_owned()),
        _ => Reach::Network { nodes: names, zone: zone_of(volume).map(str::to_owned) },
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::observe::scheduler::HOSTNAME;

    #[test]
    fn only_a_volume_that_names_one_node_is_local() {
        let node = |name: &str, zone: &str| {
            let labels = json!({ HOSTNAME: format!("host-{name}"), ZONE: zone, "example.com/node": name });
            manifest(json!({ "metadata": { "name": name, "labels": labels } }))
        };
        let nodes = [node("x", "a"), node("y", "b")];
        let network = |nodes: &[&str], zone: Option<&str>| Reach::Network {
            nodes: nodes.iter().map(ToString::to_string).collect(),
            zone: zone.map(str::to_owned),
        };
        for (key, values, expected) in [
            (HOSTNAME, &["host-x"][..], Reach::Local("x".to_owned())),
            (HOSTNAME, &["gone"], Reach::Local("gone".to_owned())),
            ("example.com/node", &["y"], Reach::Local("y".to_owned())),
            (HOSTNAME, &["host-x", "gone"], network(&["x"], None)),
            (ZONE, &["a"], network(&["x"], Some("a"))),
            (ZONE, &["c"], network(&[], Some("c"))),
        ] {
            let terms = json!([{ "matchExpressions": [{ "key": key, "operator": "In", "values": values }] }]);
            let volume =
                manifest(json!({ "spec": { "nodeAffinity": { "required": { "nodeSelectorTerms": terms } } } }));
            assert_eq!(read_reach(&volume, &nodes, None), expected, "{key} {values:?}");
        }
        assert_eq!(read_reach(&manifest(json!({})), &nodes, Some("x")), network(&["x", "y"], None));
    }
}
