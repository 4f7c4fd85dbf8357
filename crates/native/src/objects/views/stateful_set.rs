//! StatefulSets.

use super::json::count;
use super::{ClaimView, ContainerView, ObjectExt as _, PodView, Selector, StatefulSetView, items};

impl<'a> StatefulSetView<'a> {
    /// Returns `spec.replicas`, which defaults to 1.
    pub fn replicas(self) -> u32 {
        self.explicit_replicas().unwrap_or(1)
    }

    /// Returns `None` if a manifest leaves the number to an autoscaler. Applying it keeps the present number.
    pub fn explicit_replicas(self) -> Option<u32> {
        count(&self.spec()["replicas"])
    }

    /// Returns `status.replicas`, which an API server writes also if it is 0.
    pub fn existing_replicas(self) -> Option<u32> {
        count(&self.status()["replicas"])
    }

    /// An API server omits this number if it is 0.
    pub fn ready_replicas(self) -> u32 {
        count(&self.status()["readyReplicas"]).unwrap_or(0)
    }

    pub fn first_ordinal(self) -> u32 {
        count(&self.spec()["ordinals"]["start"]).unwrap_or(0)
    }

    pub fn service_name(self) -> Option<&'a str> {
        self.spec()["serviceName"].as_str()
    }

    pub fn selector(self) -> Selector<'a> {
        Selector(&self.spec()["selector"])
    }

    pub fn template(self) -> PodView<'a> {
        PodView(&self.spec()["template"])
    }

    pub fn claim_templates(self) -> impl Iterator<Item = ClaimView<'a>> {
        items(&self.spec()["volumeClaimTemplates"]).map(ClaimView)
    }

    pub fn claim_template(self, name: &str) -> Option<ClaimView<'a>> {
        self.claim_templates().find(|template| template.name() == name)
    }

    /// Returns whether `podManagementPolicy` is `OrderedReady`, the default.
    pub fn is_ordered(self) -> bool {
        self.spec()["podManagementPolicy"] != "Parallel"
    }

    /// Whether Kubernetes deletes its PVCs at an event: `whenDeleted` or `whenScaled`.
    pub fn deletes_claims(self, event: &str) -> bool {
        self.spec()["persistentVolumeClaimRetentionPolicy"][event] == "Delete"
    }

    /// Returns whether the update strategy is `RollingUpdate`, the default.
    pub fn is_rolling(self) -> bool {
        self.spec()["updateStrategy"]["type"] != "OnDelete"
    }

    /// Returns the update strategy, if it is neither `RollingUpdate` nor `OnDelete`.
    pub fn unknown_strategy(self) -> Option<&'a str> {
        self.spec()["updateStrategy"]["type"].as_str().filter(|name| !["", "RollingUpdate", "OnDelete"].contains(name))
    }

    /// Returns the lowest ordinal that a rolling update replaces, if it is set.
    pub fn partition(self) -> Option<u32> {
        count(&self.spec()["updateStrategy"]["rollingUpdate"]["partition"])
    }

    pub fn update_revision(self) -> Option<&'a str> {
        self.status()["updateRevision"].as_str()
    }

    /// Returns whether the controller has seen the present spec.
    pub fn is_observed(self) -> bool {
        self.status()["observedGeneration"] == self.metadata()["generation"]
    }

    /// Returns the container that runs the start script, or else the one with rqlite's image or the database, or the first one.
    pub fn rqlite_container(self) -> ContainerView<'a> {
        self.template().rqlite_container()
    }
}
