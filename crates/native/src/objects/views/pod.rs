//! Pods and pod templates.

use std::slice::Iter;

use rqchart_core::internal::plan::is_rqlite_image;
use serde_json::Value;

use super::{ContainerStatus, ContainerView, DATA_VOLUME, ObjectExt as _, PodView, VolumeView, items, named};
use crate::Manifest;

impl<'a> PodView<'a> {
    /// Returns the pod template of a workload, such as a CronJob. It is empty for other kinds.
    pub fn template_of(workload: &'a Manifest) -> Self {
        Self(workload.pod_template().unwrap_or(&Value::Null))
    }

    /// Returns the containers, without init containers.
    pub fn containers(self) -> impl Iterator<Item = ContainerView<'a>> {
        items(&self.spec()["containers"]).map(ContainerView)
    }

    pub fn init_containers(self) -> impl Iterator<Item = ContainerView<'a>> {
        items(&self.spec()["initContainers"]).map(ContainerView)
    }

    /// Returns the containers, and then the init containers.
    pub fn all_containers(self) -> impl Iterator<Item = ContainerView<'a>> {
        self.containers().chain(self.init_containers())
    }

    /// Returns a container that is no init container. It is empty if there is none with this name.
    pub fn container(self, name: &str) -> ContainerView<'a> {
        ContainerView(named(&self.spec()["containers"], name))
    }

    /// Returns the container that runs rqlited. It needn't be the first one: a service mesh can put its proxy before it.
    pub fn rqlite_container(self) -> ContainerView<'a> {
        let ours = self.containers().find(|container| container.runs_start_script());
        ours.or_else(|| self.containers().find(|container| is_rqlite_image(container.image())))
            .or_else(|| {
                self.containers().find(|container| container.mounts().any(|mount| mount["name"] == DATA_VOLUME))
            })
            .or_else(|| self.containers().next())
            .unwrap_or(ContainerView(&Value::Null))
    }

    /// Returns the status of the [container that runs rqlited](Self::rqlite_container).
    pub fn rqlite_status(self) -> ContainerStatus<'a> {
        self.container_status(self.rqlite_container().name())
    }

    pub fn volumes(self) -> Iter<'a, Value> {
        items(&self.spec()["volumes"])
    }

    /// Returns the volume with this name. It is empty if there is none.
    pub fn volume(self, name: &str) -> VolumeView<'a> {
        VolumeView(named(&self.spec()["volumes"], name))
    }

    /// Returns the PersistentVolumeClaims of its volumes.
    pub fn claim_names(self) -> impl Iterator<Item = &'a str> {
        self.volumes().map(VolumeView).filter_map(VolumeView::claim_name)
    }

    /// Returns the ServiceAccount, unless it is `default`, which every namespace has.
    pub fn service_account(self) -> Option<&'a str> {
        self.spec()["serviceAccountName"].as_str().filter(|name| !["", "default"].contains(name))
    }

    pub fn node_name(self) -> Option<&'a str> {
        self.spec()["nodeName"].as_str()
    }

    /// Returns the revision of the StatefulSet that the pod was created from.
    pub fn revision(self) -> Option<&'a str> {
        self.label("controller-revision-hash")
    }

    /// Returns the statuses of the init containers, and then of the containers.
    pub fn container_statuses(self) -> impl Iterator<Item = ContainerStatus<'a>> {
        let [init, main] = ["initContainerStatuses", "containerStatuses"].map(|key| items(&self.status()[key]));
        init.chain(main).map(ContainerStatus)
    }

    /// Returns the status of a container that is no init container. It is empty if there is none.
    pub fn container_status(self, name: &str) -> ContainerStatus<'a> {
        ContainerStatus(named(&self.status()["containerStatuses"], name))
    }
}
