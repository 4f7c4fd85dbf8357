//! Reads the events that can explain the state of an object.

use k8s_openapi::api::core::v1::Event;
use kube::api::ListParams;
use rqchart::Manifest;

use super::Api;
use crate::error::Result;

impl Api {
    /// Lists the events that match a field selector. An empty one matches all.
    pub(crate) async fn events(&self, selector: &str) -> Result<Vec<Manifest>> {
        let mut events = self.all::<Event>().list_with(&ListParams::default().fields(selector)).await?;
        events.retain(|event| !is_effect_of_deletion(event));
        Ok(events)
    }
}

/// The scheduler warns once more when a waiting pod is deleted. That newest event would hide why the pod has waited.
fn is_effect_of_deletion(event: &Manifest) -> bool {
    event.object["message"].as_str().is_some_and(|message| message.starts_with("skip schedule deleting pod"))
}
