//! Changes single fields of objects.

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::PersistentVolumeClaim;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::{ObjectRef, Pods};
use serde_json::{Value, json};

use crate::act::apply::run::Run;
use crate::act::apply::volume_sizes::needs_patch;
use crate::error::{Error, Result};

impl Run<'_> {
    pub(super) async fn patch(&self, objects: &[ObjectRef], patch: &Value) -> Result<()> {
        for object in objects {
            let kind = self.kind_of(object).await?;
            self.cluster.options.retry(|| kind.patch(&object.name, patch)).await?;
        }
        Ok(())
    }

    pub(super) async fn patch_claims(&self, pods: &Pods, template: &str, patch: &Value) -> Result<()> {
        let claims = self.cluster.api.all::<PersistentVolumeClaim>();
        for ordinal in 0..self.count(pods).await? {
            let name = format!("{template}-{}-{ordinal}", pods.set.name);
            if self.get::<PersistentVolumeClaim>(&name).await?.is_some_and(|claim| needs_patch(&claim, patch)) {
                self.cluster.options.retry(|| claims.patch(&name, patch)).await?;
            }
        }
        Ok(())
    }

    pub(super) async fn set_image(&self, name: &str, container: &str, image: &str) -> Result<()> {
        let set = self.set(name).await?.ok_or_else(|| Error::failed(format!("StatefulSet/{name} is gone")))?;
        let pod = set.as_set().template();
        if pod.container(container).image() == image {
            return Ok(());
        }
        self.wait_before_restart(&set, None).await?;
        let mut containers = pod.spec()["containers"].clone();
        for entry in containers.as_array_mut().into_iter().flatten().filter(|entry| entry["name"] == container) {
            entry["image"] = image.into();
        }
        let patch = json!({ "spec": { "template": { "spec": { "containers": containers } } } });
        self.cluster.options.retry(|| self.cluster.api.patch::<StatefulSet>(name, patch.clone())).await
    }
}
