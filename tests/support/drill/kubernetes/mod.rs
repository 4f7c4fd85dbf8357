//! A real Kubernetes cluster: the one of `$KUBECONFIG`.
//!
//! Each drill has its own namespace with the `restricted` pod security standard, and deletes it at the end. Most actions use kubectl;
//! what happens many times a second uses one `kubectl proxy` (`api`). Power cuts, frozen pods and cut networks need access to the node
//! (`node`); without `$RQCHART_NODE_SHELL` such drills are skipped.
//!
//! The cluster needs a default storage class, rqlite's image, and pod addresses that are reachable from here.

pub mod api;
mod kubectl;
mod logs;
mod node;
mod pods;
pub mod program;
mod scheduling;

use std::collections::BTreeSet;
use std::env;
use std::net::IpAddr;
use std::sync::{Arc, Mutex, MutexGuard, OnceLock};
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use super::cluster::{Claim, Cluster, Delete, Eviction, Failure, Log, Outcome, Pod, SetRole};
use super::credentials::Credentials;
use super::variant::Access;
use crate::programs;

use api::{Api, Proxy};
use kubectl::Kubectl;
use logs::Logs;
use node::NodeShell;
use pods::{PodWatch, Replica};
use scheduling::HeldPods;

/// Must be 1: consent to cause failures in the cluster of `$KUBECONFIG`.
const CONSENT: &str = "RQCHART_CLUSTER_TESTS";
/// 1 if nodes can pull older versions of rqlite.
const OLDER_IMAGES: &str = "RQCHART_OLDER_IMAGES";

/// Drills with failures that Kubernetes' API cannot cause.
const NEED_NODE_SHELL: &[&str] = &[
    "join_rule",
    "frozen",
    "cut_off",
    "lagging_and_empty",
    "disk_lost_leader_silent",
    "two_disks_lost",
    "killed_while_loading",
    "power_cut",
];

/// Returns why a drill cannot run here.
pub fn missing(drill: &str) -> Option<String> {
    if let Some(reason) = missing_cluster() {
        return Some(reason);
    }
    if drill == "begins_with_a_backup" {
        return Some("pods of a real cluster cannot reach the S3 server of the test program".to_owned());
    }
    if drill == "upgrade" && env::var_os(OLDER_IMAGES).is_none_or(|value| value != "1") {
        return Some(format!("set {OLDER_IMAGES}=1 if nodes can pull older versions of rqlite"));
    }
    if NEED_NODE_SHELL.contains(&drill) { missing_node_shell() } else { None }
}

/// Returns why no test can run here.
pub fn missing_cluster() -> Option<String> {
    if env::var_os(CONSENT).is_none_or(|value| value != "1") || env::var_os("KUBECONFIG").is_none() {
        return Some(format!("no cluster to test on; set {CONSENT}=1 and KUBECONFIG"));
    }
    programs::on_path("kubectl").is_none().then(|| "kubectl is not on PATH".to_owned())
}

/// Returns why tests that need access to the node cannot run here.
pub fn missing_node_shell() -> Option<String> {
    NodeShell::find().is_none().then(|| format!("no access to the node; set {}", node::SHELL))
}

/// One namespace of a real cluster, for one of its StatefulSets. It is deleted when the last `Kubernetes` of it is dropped.
pub struct Kubernetes {
    shared: Arc<Shared>,
    role: SetRole,
}

struct Shared {
    kubectl: Kubectl,
    api: Api,
    watch: PodWatch,
    logs: Arc<Logs>,
    held: HeldPods,
    node: Option<NodeShell>,
    /// The names of the StatefulSets, once they are applied.
    sets: [(SetRole, OnceLock<String>); 2],
    /// Containers that a power cut killed. The API server shows them as Ready until the kubelet runs again.
    dead_containers: Mutex<BTreeSet<String>>,
    /// The nodes on which this drill has cut the power.
    nodes_off: Mutex<BTreeSet<String>>,
    credentials: Option<Credentials>,
    /// Dropped first, so that the threads end.
    proxy: Option<Proxy>,
}

impl Kubernetes {
    /// Creates an empty namespace. Deletes the namespace of an earlier run first.
    ///
    /// # Errors
    /// When the API server refuses something.
    pub fn create(name: &str, access: Access) -> Outcome<Self> {
        let namespace = format!("rqchart-drill-{}", name.replace("::", "-").replace('_', "-"));
        let credentials = Credentials::for_access(access, &namespace)?;
        let kubectl = Kubectl { namespace: namespace.clone() };
        kubectl.run(&["delete", "namespace", &namespace, "--ignore-not-found", "--timeout=90s"])?;
        let labels = json!({ "pod-security.kubernetes.io/enforce": "restricted" });
        let object =
            json!({ "apiVersion": "v1", "kind": "Namespace", "metadata": { "name": namespace, "labels": labels } });
        kubectl.run_with_input(&["create", "--filename=-"], &object.to_string())?;
        let held = HeldPods::install(&kubectl)?;
        let (proxy, api) = Proxy::start()?;
        let logs = Arc::new(Logs::new(api));
        let collector = Arc::clone(&logs);
        let watch = PodWatch::start(api, &namespace, move |pod| collector.follow_pod(pod));
        let shared = Shared {
            kubectl,
            api,
            watch,
            logs,
            held,
            node: NodeShell::find(),
            sets: [SetRole::Voters, SetRole::Readers].map(|role| (role, OnceLock::new())),
            dead_containers: Mutex::default(),
            nodes_off: Mutex::default(),
            credentials,
            proxy: Some(proxy),
        };
        Ok(Self { shared: Arc::new(shared), role: SetRole::Voters })
    }

    fn set(&self) -> Outcome<&str> {
        let set = self.shared.sets.iter().find(|(role, _)| *role == self.role).and_then(|(_, name)| name.get());
        set.map(String::as_str).ok_or_else(|| Failure::new("there is no StatefulSet"))
    }

    /// Returns the pods of the StatefulSet.
    fn replicas(&self) -> Vec<Replica> {
        let Ok(set) = self.set() else { return Vec::new() };
        let mut replicas = self.shared.watch.replicas();
        replicas.retain(|replica| replica.name == format!("{set}-{}", replica.pod.ordinal));
        replicas
    }

    fn replica(&self, ordinal: u32) -> Outcome<Replica> {
        let found = self.replicas().into_iter().find(|replica| replica.pod.ordinal == ordinal);
        found.ok_or_else(|| Failure::new(format!("there is no pod {ordinal}")))
    }

    fn node(&self) -> Outcome<&NodeShell> {
        let hint = || Failure::new(format!("set {}, and add this drill to NEED_NODE_SHELL", node::SHELL));
        self.shared.node.as_ref().ok_or_else(hint)
    }

    /// Lists the namespace's objects of one kind.
    fn list(&self, kind: &str) -> Outcome<Vec<Value>> {
        let mut list = self.shared.api.get(&format!("/api/v1/namespaces/{}/{kind}", self.shared.kubectl.namespace))?;
        Ok(list["items"].as_array_mut().map_or_default(std::mem::take))
    }

    /// Returns the claims of the StatefulSet that are not being deleted, each with its ordinal.
    fn claims_of_set(&self) -> Outcome<Vec<(u32, Claim)>> {
        let infix = format!("-{}-", self.set()?);
        let read = |claim: Value| {
            let name = claim["metadata"]["name"].as_str()?.to_owned();
            let ordinal = name.rsplit_once(&infix)?.1.parse().ok()?;
            let stays = claim["metadata"].get("deletionTimestamp").is_none();
            stays.then(|| (ordinal, Claim { name, bound: claim["status"]["phase"] == "Bound" }))
        };
        Ok(self.list("persistentvolumeclaims")?.into_iter().filter_map(read).collect())
    }

    /// Sends SIGKILL, then deletes the pod.
    ///
    /// Kubernetes sends SIGTERM even with `--grace-period=0`, and rqlited would hand over leadership. If the pod is gone before the
    /// deletion, that is fine: drills wait for the next one by its uid.
    fn delete_now(&self, replica: &Replica) -> Outcome {
        let is_off = replica.node.as_ref().is_some_and(|node| self.shared.nodes_off().contains(node));
        if let (Some(node), false) = (&self.shared.node, is_off) {
            node.kill(replica)?;
        }
        self.shared
            .kubectl
            .run(&["delete", "pod", &replica.name, "--ignore-not-found", "--grace-period=0", "--force", "--wait=false"])
            .map(drop)
    }

    /// Deletes the pod until its successor is held. The API server needs a moment to see the annotation.
    fn delete_until_held(&self, ordinal: u32) -> Outcome {
        self.delete_now(&self.replica(ordinal)?)?;
        let begin = Instant::now();
        while begin.elapsed() < Duration::from_secs(2) {
            match self.replica(ordinal) {
                Ok(replica) if replica.is_held => return Ok(()),
                Ok(replica) if replica.node.is_some() => self.delete_now(&replica)?,
                // With `OrderedReady`, no pod is created while an earlier one is missing.
                _ => sleep(Duration::from_millis(50)),
            }
        }
        Ok(())
    }

    /// Returns Kubernetes' events and pods, to find the cause of a failure.
    fn events(&self) -> Option<Log> {
        let text = self.shared.kubectl.run(&["get", "events", "--sort-by=.lastTimestamp", "--output=wide"]).ok()?;
        let pods = self.shared.kubectl.run(&["get", "pods", "--output=wide"]).unwrap_or_default();
        Some(Log { name: "kubernetes".to_owned(), text: format!("{pods}\n{text}") })
    }
}

impl Cluster for Kubernetes {
    fn apply(&self, manifests: &[Value]) -> Outcome {
        let mut items = manifests.to_vec();
        for object in &mut items {
            if object["metadata"].get("namespace").is_some() {
                object["metadata"]["namespace"] = json!(self.shared.kubectl.namespace);
            }
            let sets =
                self.shared.sets.iter().filter(|(role, _)| object["kind"] == "StatefulSet" && role.matches(object));
            for (_, name) in sets {
                name.get_or_init(|| object["metadata"]["name"].as_str().unwrap_or_default().to_owned());
            }
        }
        let list = json!({ "apiVersion": "v1", "kind": "List", "items": items });
        self.shared.kubectl.run_with_input(&["apply", "--filename=-"], &list.to_string()).map(drop)
    }

    fn scale(&self, replicas: u32) -> Outcome {
        self.shared.kubectl.run(&["scale", "statefulset", self.set()?, &format!("--replicas={replicas}")]).map(drop)
    }

    fn rolling_restart(&self) -> Outcome {
        self.shared.kubectl.run(&["rollout", "restart", "statefulset", self.set()?]).map(drop)
    }

    fn pods(&self) -> Vec<Pod> {
        let dead_containers = self.shared.dead_containers.lock().expect("no thread panics while it holds the lock");
        let mut pods = Vec::new();
        for Replica { mut pod, containers, .. } in self.replicas() {
            let alive = !containers.iter().any(|id| dead_containers.contains(id));
            (pod.running, pod.ready) = (pod.running && alive, pod.ready && alive);
            pods.push(pod);
        }
        pods
    }

    fn claims(&self) -> Vec<Claim> {
        self.claims_of_set().unwrap_or_default().into_iter().map(|(_, claim)| claim).collect()
    }

    fn delete_pod(&self, ordinal: u32, how: Delete) -> Outcome {
        let replica = self.replica(ordinal)?;
        match how {
            Delete::Gracefully => self
                .shared
                .kubectl
                .run(&["delete", "pod", &replica.name, "--wait=false", "--ignore-not-found"])
                .map(drop),
            Delete::Now => self.delete_now(&replica),
        }
    }

    fn evict(&self, ordinal: u32) -> Outcome<Eviction> {
        let (name, namespace) = (self.replica(ordinal)?.name, &self.shared.kubectl.namespace);
        let metadata = json!({ "name": name, "namespace": namespace });
        let order = json!({ "apiVersion": "policy/v1", "kind": "Eviction", "metadata": metadata });
        let response = self.shared.api.post(&format!("/api/v1/namespaces/{namespace}/pods/{name}/eviction"), &order)?;
        match response.status {
            200 | 201 => Ok(Eviction::Accepted),
            429 => Ok(Eviction::Refused),
            other => Err(Failure::new(format!("eviction of {name}: {other} {}", response.body))),
        }
    }

    fn set_node_down(&self, ordinal: u32, down: bool) -> Outcome {
        let name = format!("{}-{ordinal}", self.set()?);
        self.shared.held.set(&name, down)?;
        match (down, self.replica(ordinal)) {
            (true, _) => self.delete_until_held(ordinal),
            // The scheduler would try again only after its backoff.
            (false, Ok(replica)) if replica.is_held => self.delete_now(&replica),
            (false, _) => Ok(()),
        }
    }

    fn freeze(&self, ordinal: u32, frozen: bool) -> Outcome {
        self.node()?.freeze(&self.replica(ordinal)?, frozen)
    }

    fn cut_off(&self, ordinal: u32, cut: bool) -> Outcome {
        self.node()?.cut_off(&self.replica(ordinal)?, cut)
    }

    fn power_off(&self) -> Outcome {
        let node = self.node()?;
        let replicas = self.shared.watch.replicas();
        let nodes = replicas.iter().filter_map(|replica| replica.node.clone()).collect();
        self.shared.nodes_off().clone_from(&nodes);
        let uids: Vec<_> = replicas.iter().map(|replica| replica.pod.uid.as_str()).collect();
        let result = node.power_off(&nodes, &uids);
        let containers = replicas.iter().flat_map(|replica| replica.containers.iter().cloned());
        self.shared.dead_containers.lock().expect("no thread panics while it holds the lock").extend(containers);
        result
    }

    fn power_on(&self) -> Outcome {
        self.shared.power_on()
    }

    fn lose_disk(&self, ordinal: u32) -> Outcome {
        let claims = self.claims_of_set()?;
        let names: Vec<_> =
            claims.iter().filter(|(o, _)| *o == ordinal).map(|(_, claim)| claim.name.as_str()).collect();
        if names.is_empty() {
            return Err(Failure::new(format!("ordinal {ordinal} has no claim to lose")));
        }
        // Kubernetes keeps a claim in use until its pod is gone. The next pod gets a new one.
        self.shared.kubectl.run(&[&["delete", "pvc", "--wait=false"], names.as_slice()].concat())?;
        match self.replica(ordinal) {
            Ok(replica) => self.delete_now(&replica),
            Err(_) => Ok(()),
        }
    }

    fn exec(&self, ordinal: u32, command: &[&str]) -> Outcome<String> {
        let name = self.replica(ordinal)?.name;
        self.shared.kubectl.run(&[&["exec", &name, "--"], command].concat())
    }

    fn logs(&self) -> Vec<Log> {
        self.shared.logs.all().into_iter().chain(self.events()).collect()
    }

    fn readers(&self) -> Arc<dyn Cluster> {
        Arc::new(Self { shared: Arc::clone(&self.shared), role: SetRole::Readers })
    }

    fn credentials(&self) -> Option<&Credentials> {
        self.shared.credentials.as_ref()
    }

    fn test_address(&self) -> Option<IpAddr> {
        None
    }
}

impl Shared {
    fn nodes_off(&self) -> MutexGuard<'_, BTreeSet<String>> {
        self.nodes_off.lock().expect("no thread panics while it holds the lock")
    }

    fn power_on(&self) -> Outcome {
        let nodes = std::mem::take(&mut *self.nodes_off());
        self.node.as_ref().map_or(Ok(()), |shell| shell.power_on(&nodes))
    }
}

impl Drop for Shared {
    fn drop(&mut self) {
        // If one of these fails, the next run deletes the namespace.
        let _ = self.power_on();
        let _ = self.kubectl.run(&["delete", "namespace", &self.kubectl.namespace, "--wait=false"]);
        drop(self.proxy.take());
        self.watch.join();
        self.logs.join();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::drill::drills::DRILLS;

    #[test]
    fn drills_that_need_the_node_shell_exist() {
        let unknown = NEED_NODE_SHELL.iter().find(|name| DRILLS.iter().all(|drill| drill.name != **name));
        assert_eq!(unknown, None);
    }
}
