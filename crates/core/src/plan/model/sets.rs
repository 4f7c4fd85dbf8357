//! The actions and conditions for a StatefulSet and its pods.

use serde_json::{Value, json};

use super::action::{Action, Condition};
use super::state::{Set, Strategy};
use super::target::{Endpoint, ObjectRef, Pods};

impl Set {
    pub(crate) fn object(&self) -> ObjectRef {
        ObjectRef::new("StatefulSet", self.namespace.as_deref(), &self.name)
    }

    pub(crate) fn pod_object(&self, pod: String) -> ObjectRef {
        self.object().neighbor("Pod", pod)
    }

    pub(crate) fn claim_object(&self, claim: String) -> ObjectRef {
        self.object().neighbor("PersistentVolumeClaim", claim)
    }

    pub(crate) fn pods(&self) -> Pods {
        Pods { set: self.object(), count: self.replicas }
    }

    /// The cluster, reached through its first pod.
    pub(crate) fn endpoint(&self) -> Endpoint {
        Endpoint {
            set: self.object(),
            pod: self.pod(0),
            container: self.container.clone(),
            has_scripts: self.is_rqlite(),
            tls: self.clients.tls,
            authenticates: self.authenticates,
            has_no_extensions: false,
        }
    }

    pub(crate) fn scale(&self, replicas: u32) -> Action {
        Action::Scale { set: self.object(), replicas }
    }

    pub(crate) fn patch(&self, patch: Value) -> Action {
        Action::Patch { objects: vec![self.object()], patch }
    }

    /// Changes the lowest ordinal that is updated.
    pub(crate) fn set_partition(&self, partition: u32) -> Action {
        self.patch(json!({ "spec": { "updateStrategy": { "rollingUpdate": { "partition": partition } } } }))
    }

    /// Lets Kubernetes update all pods. A partition of 0 would stay, and make Kubernetes refuse a later change to `OnDelete`.
    pub(crate) fn remove_partition(&self) -> Action {
        self.patch(json!({ "spec": { "updateStrategy": { "rollingUpdate": null } } }))
    }

    /// Whether Kubernetes updates all pods by itself.
    pub(crate) fn updates_all_pods(&self) -> bool {
        self.strategy == Strategy::Rolling { partition: 0 }
    }

    /// Updates all pods, whatever the strategy is.
    pub(crate) fn finish_update(&self) -> Vec<Action> {
        match self.strategy {
            Strategy::Rolling { partition: 0 } => vec![self.wait_until_ready()],
            Strategy::Rolling { .. } => vec![self.remove_partition(), self.wait_until_ready()],
            Strategy::OnDelete => vec![self.replace_pods()],
        }
    }

    pub(crate) fn set_image(&self, image: &str) -> Action {
        Action::SetImage { set: self.object(), container: self.container.clone(), image: image.to_owned() }
    }

    /// Changes the image of all pods, and waits until they are replaced.
    pub(crate) fn update_image(&self, image: &str) -> Vec<Action> {
        [vec![self.set_image(image)], self.finish_update()].concat()
    }

    pub(crate) fn replace_pod(&self, pod: String) -> Action {
        Action::ReplacePod { pod: self.pod_object(pod) }
    }

    pub(crate) fn replace_pods(&self) -> Action {
        Action::ReplacePods { pods: self.pods(), upwards: false, claim: None, except: Vec::new() }
    }

    /// Replaces pods that lack a claim. Kubernetes stops at the lowest of them.
    pub(crate) fn replace_pods_upwards(&self) -> Action {
        Action::ReplacePods { pods: self.pods(), upwards: true, claim: None, except: Vec::new() }
    }

    pub(crate) fn remove_members(&self, members: Vec<String>) -> Action {
        Action::RemoveMembers { cluster: self.endpoint(), members }
    }

    /// Checks that the pods are Ready, except some.
    pub(crate) fn check_pods(&self, except: &[String]) -> Option<Action> {
        let Some(count) = self.replicas else {
            return except.is_empty().then(|| Condition::SetReady { pods: self.pods() }.check());
        };
        let pods = (0..count).map(|ordinal| self.pod(ordinal)).filter(|pod| !except.contains(pod));
        let pods: Vec<_> = pods.map(|pod| self.pod_object(pod)).collect();
        (!pods.is_empty()).then(|| Condition::PodsReady { pods }.check())
    }

    /// Checks that nobody has scaled the StatefulSet to another number.
    pub(crate) fn check_replicas(&self, replicas: u32) -> Action {
        Condition::field(self.object(), ".spec.replicas", &replicas).check()
    }

    /// Waits until exactly so many pods exist.
    pub(crate) fn wait_for_count(&self, pods: u32) -> Action {
        Condition::field(self.object(), ".status.replicas", &pods).wait()
    }

    /// Waits until all pods are Ready, whatever their revision is.
    pub(crate) fn wait_for_pods(&self) -> Action {
        Condition::SetReady { pods: self.pods() }.wait()
    }

    /// Waits until all pods are Ready, and updated as far as Kubernetes updates them.
    pub(crate) fn wait_until_ready(&self) -> Action {
        match self.strategy {
            // Kubernetes leaves `readyReplicas` out if it is 0.
            _ if self.replicas == Some(0) => self.wait_for_count(0),
            Strategy::Rolling { .. } => Condition::RolledOut { set: self.object() }.wait(),
            Strategy::OnDelete => self.wait_for_pods(),
        }
    }
}
