//! Reads the nodes and the volumes of a release, and finds the pods that can't run because of a node.

use std::collections::BTreeSet;
use std::time::Duration;

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::{Node, PersistentVolume, PersistentVolumeClaim};
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt, PodView, items};
use tokio::time::{Instant, sleep};

use super::optional;
use crate::connect::cluster::Cluster;
use crate::error::{Error, Result, permitted};
use crate::observe::scheduler::{has_lost_its_kubelet, misfit, node_of, reaches};

/// How long a step waits for a node that is down. It may only be rebooting.
const NODE_TIMEOUT: Duration = Duration::from_mins(1);

#[derive(Default)]
pub(super) struct Infrastructure {
    /// `None` without the RBAC permission to list them.
    pub(super) nodes: Option<Vec<Manifest>>,
    pub(super) volumes: Vec<Manifest>,
}

/// A pod that can't run because of a node.
#[derive(Debug)]
pub(super) struct StrandedPod {
    pub(super) pod: String,
    /// A sentence that names the pod and the node.
    pub(super) message: String,
    /// Whether Kubernetes or an autoscaler may soon find another node for it.
    pub(super) may_move: bool,
}

impl Infrastructure {
    pub(super) fn node(&self, name: &str) -> Option<&Manifest> {
        self.nodes.iter().flatten().find(|node| node.name == name)
    }

    pub(super) fn volume_of(&self, claim: &str) -> Option<&Manifest> {
        self.volumes.iter().find(|volume| volume.text("/spec/claimRef/name") == Some(claim))
    }

    pub(super) fn stranded(&self, pods: &[Manifest]) -> Vec<StrandedPod> {
        let examine = |pod: &Manifest| {
            let (reason, may_move) = match pod.as_pod().node_name() {
                Some(node) => self.trouble_on(pod, node)?,
                None => self.trouble_with_volume(pod)?,
            };
            Some(StrandedPod { pod: pod.name.clone(), message: format!("{} {reason}", pod.name), may_move })
        };
        pods.iter().filter_map(examine).collect()
    }

    fn trouble_on(&self, pod: &Manifest, name: &str) -> Option<(String, bool)> {
        let (state, may_move) = match self.node(name) {
            Some(node) if !node.has_condition("Ready") => ("is NotReady", false),
            None if self.nodes.is_some() => ("is gone", true),
            None if has_lost_its_kubelet(pod) => ("seems to be down", false),
            _ => return None,
        };
        Some((format!("is on the node {name}, which {state}"), may_move))
    }

    fn trouble_with_volume(&self, pod: &Manifest) -> Option<(String, bool)> {
        let nodes = self.nodes.as_ref()?;
        pod.as_pod().claim_names().filter_map(|claim| self.volume_of(claim)).find_map(|volume| {
            let near: Vec<_> = nodes.iter().filter(|node| reaches(node, volume)).collect();
            if near.iter().any(|node| can_run(node, pod)) {
                return None;
            }
            let is_local = node_of(volume).is_some();
            Some(match near.iter().find(|node| !node.has_condition("Ready")) {
                Some(node) => (format!("has its volume at the node {}, which is NotReady", node.name), !is_local),
                None => (
                    format!("has its volume at {}, where no node takes it", location(volume)),
                    !(is_local && near.is_empty()),
                ),
            })
        })
    }
}

/// Whether a pod could start on a node now.
pub(super) fn can_run(node: &Manifest, pod: &Manifest) -> bool {
    node.has_condition("Ready") && misfit(pod.as_pod(), node).is_none()
}

/// Returns the nodes or zones that a volume belongs to: `topology.kubernetes.io/zone=a`.
pub(super) fn location(volume: &Manifest) -> String {
    let terms = items(&volume.spec()["nodeAffinity"]["required"]["nodeSelectorTerms"]);
    let rules = terms.flat_map(|term| items(&term["matchExpressions"]).chain(items(&term["matchFields"])));
    let labels = rules.flat_map(|rule| {
        items(&rule["values"]).filter_map(|value| Some(format!("{}={}", rule["key"].as_str()?, value.as_str()?)))
    });
    let text = labels.collect::<Vec<_>>().join(", ");
    if text.is_empty() { "any node".to_owned() } else { text }
}

impl Cluster {
    /// Reads the nodes, and the volumes of some PVCs. A missing RBAC permission becomes a warning.
    pub(super) async fn infrastructure(
        &self,
        claims: &[Manifest],
        warnings: &mut Vec<String>,
    ) -> Result<Infrastructure> {
        let names: Vec<_> = claims.iter().filter_map(|claim| claim.as_claim().volume_name()).collect();
        let volumes = try_join_all(names.iter().map(|name| self.api.get::<PersistentVolume>(name)));
        let (nodes, volumes) = tokio::join!(self.api.list::<Node>(""), volumes);
        let Some(nodes) = optional("nodes", nodes, warnings)? else { return Ok(Infrastructure::default()) };
        let volumes = optional("the zones and nodes of volumes", volumes, warnings)?.unwrap_or_default();
        Ok(Infrastructure { nodes: Some(nodes), volumes: volumes.into_iter().flatten().collect() })
    }

    /// Reads only the nodes and volumes that can explain why some pods aren't Ready.
    pub(super) async fn infrastructure_of_unready(&self, pods: &[Manifest]) -> Result<Infrastructure> {
        if pods.iter().all(|pod| pod.has_condition("Ready")) {
            return Ok(Infrastructure::default());
        }
        // Only a pod without a node depends on all of them.
        if let Some(names) = pods.iter().map(|pod| pod.as_pod().node_name()).collect::<Option<BTreeSet<_>>>() {
            let kind = self.api.all::<Node>();
            let reads: Vec<_> = names.into_iter().map(|name| kind.list_one(name)).collect();
            let nodes = permitted(try_join_all(reads).await)?.map(|found| found.into_iter().flatten().collect());
            return Ok(Infrastructure { nodes, volumes: Vec::new() });
        }
        let names: Vec<_> = pods
            .iter()
            .map(ObjectExt::as_pod)
            .filter(|pod| pod.node_name().is_none())
            .flat_map(PodView::claim_names)
            .collect();
        let claims = try_join_all(names.iter().map(|name| self.api.get::<PersistentVolumeClaim>(name))).await?;
        let claims: Vec<_> = claims.into_iter().flatten().collect();
        self.infrastructure(&claims, &mut Vec::new()).await
    }

    /// Does work that waits for the pods of some StatefulSets, and gives it up if the node of one stays down.
    pub(super) async fn while_nodes_are_up(
        &self,
        release: &str,
        sets: &[Manifest],
        work: impl Future<Output = Result<()>>,
    ) -> Result<()> {
        let watch = async {
            let (timeout, mut last_healthy) = (NODE_TIMEOUT.min(self.options.timeout / 2), Instant::now());
            loop {
                sleep(timeout / 6).await;
                match self.first_on_dead_node(sets).await {
                    Ok(Some(pod)) if last_healthy.elapsed() >= timeout => return pod.message,
                    Ok(None) => last_healthy = Instant::now(),
                    _ => {}
                }
            }
        };
        tokio::select! {
            result = work => result,
            message = Box::pin(watch) => {
                Err(Error::failed(format!("{message}. See {}", self.commands(release).rqchart("status", ""))))
            }
        }
    }

    async fn first_on_dead_node(&self, sets: &[Manifest]) -> Result<Option<StrandedPod>> {
        let pods = self.api.pods_of_sets(sets).await?;
        Ok(self.infrastructure_of_unready(&pods).await?.stranded(&pods).into_iter().find(|pod| !pod.may_move))
    }
}

#[cfg(test)]
pub(super) mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::observe::scheduler::{HOSTNAME, ZONE};

    /// Returns the Ready nodes n0, n1, … in some zones, and for the first pods a volume with a label of nodes.
    pub(in crate::act::apply) fn example(zones: &[&str], volumes: &[(&str, &str)]) -> Infrastructure {
        let node = |(at, zone)| {
            let metadata = json!({ "name": format!("n{at}"), "labels": { HOSTNAME: format!("n{at}"), ZONE: zone } });
            manifest(
                json!({ "metadata": metadata, "status": { "conditions": [{ "type": "Ready", "status": "True" }] } }),
            )
        };
        let volume = |(at, (key, value)): (usize, &(&str, &str))| {
            let terms = json!([{ "matchExpressions": [{ "key": key, "operator": "In", "values": [value] }] }]);
            let claim = json!({ "name": format!("data-rqlite-{at}") });
            manifest(
                json!({ "spec": { "claimRef": claim, "nodeAffinity": { "required": { "nodeSelectorTerms": terms } } } }),
            )
        };
        let nodes = Some(zones.iter().enumerate().map(node).collect());
        Infrastructure { nodes, volumes: volumes.iter().enumerate().map(volume).collect() }
    }

    #[test]
    fn a_pod_is_stranded_by_its_node_or_by_that_of_its_volume() {
        for (node, volume, expected) in [
            (Some("n1"), (ZONE, "a"), None),
            (Some("n0"), (ZONE, "a"), Some(("n0, which is NotReady", false))),
            (Some("n9"), (ZONE, "a"), Some(("n9, which is gone", true))),
            (None, (ZONE, "a"), None),
            (None, (ZONE, "b"), Some(("zone=b", true))),
            (None, (HOSTNAME, "n0"), Some(("the node n0", false))),
            (None, (HOSTNAME, "n9"), Some(("hostname=n9", false))),
        ] {
            let mut infra = example(&["a", "a"], &[volume]);
            infra.nodes.as_mut().unwrap()[0].object["status"]["conditions"][0]["status"] = "Unknown".into();
            let volumes = json!([{ "persistentVolumeClaim": { "claimName": "data-rqlite-0" } }]);
            let found = infra.stranded(&[manifest(json!({ "spec": { "nodeName": node, "volumes": volumes } }))]).pop();
            assert_eq!(found.as_ref().map(|it| it.may_move), expected.map(|it| it.1), "{node:?} {volume:?}");
            assert!(found.zip(expected).is_none_or(|(found, (text, _))| found.message.contains(text)));
        }
    }
}
