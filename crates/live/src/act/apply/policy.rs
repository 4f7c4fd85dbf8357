//! Keeps the NetworkPolicy from admitting everybody while a pod still asks for no password.
//!
//! A release that gets users admits more clients. Its policy would change at once, but its pods only with their restart.

use k8s_openapi::api::networking::v1::NetworkPolicy;
use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::topology::HTTP_PORT;
use serde_json::Value;

use super::run::Run;
use crate::connect::sent_object::for_server;
use crate::error::Result;

impl Run<'_> {
    /// Keeps the present clients in an object that is about to be applied, if it is such a policy.
    pub(super) async fn keep_clients(&self, object: &Manifest, sent: &mut Value) -> Result<()> {
        if let Some(clients) = self.present_clients(object).await?
            && self.has_open_pod().await?
        {
            sent["spec"]["ingress"][0]["from"] = clients;
        }
        Ok(())
    }

    /// Applies the whole policy after the pods have restarted.
    pub(super) async fn admit_new_clients(&self) -> Result<()> {
        for policy in self.objects() {
            if self.present_clients(&policy).await?.is_none() {
                continue;
            }
            if self.has_open_pod().await? {
                self.cluster.options.warn(&format!(
                    "{} admits no new clients yet, because a pod asks for no password. Apply again when all pods have restarted",
                    policy.reference()
                ));
                continue;
            }
            let (guard, sent) = (self.guard_with_neighbours().await?, for_server(&policy));
            self.cluster.options.retry(|| self.apply_object(&self.cluster.api, &guard, &policy, &sent)).await?;
        }
        Ok(())
    }

    /// Returns the clients that the cluster's policy lists, if an object replaces them by everybody and relies on passwords.
    async fn present_clients(&self, object: &Manifest) -> Result<Option<Value>> {
        let is_for_all = http_rule(object).is_some_and(|rule| rule["from"].is_null());
        if !is_for_all || !self.running_sets().iter().any(|set| set.as_set().template().has_users()) {
            return Ok(None);
        }
        let live = self.cluster.options.retry(|| self.cluster.api.get::<NetworkPolicy>(&object.name)).await?;
        Ok(live.as_ref().and_then(http_rule).and_then(|rule| rule.get("from")).cloned())
    }

    async fn has_open_pod(&self) -> Result<bool> {
        let sets = self.running_sets();
        let pods = self.cluster.options.retry(|| self.cluster.api.pods_of_sets(&sets)).await?;
        Ok(pods.iter().any(|pod| !pod.as_pod().has_users()))
    }
}

/// Returns the rule for the HTTP API, if an object is the chart's policy.
fn http_rule(object: &Manifest) -> Option<&Value> {
    let is_policy = object.is_kind("NetworkPolicy") && !object.is_extra() && !object.is_prerendered();
    Some(&object.spec()["ingress"][0]).filter(|rule| is_policy && rule["ports"][0]["port"] == HTTP_PORT)
}
