//! Sends dry runs of the pods and PVCs that controllers will create. Most admission policies only see those.
//!
//! The request comes from the user and not from the controller, so a refusal can be wrong, and can be allowed.

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::{Namespace, PersistentVolumeClaim, Pod, ServiceAccount};
use rqchart::Manifest;
use rqchart::internal::views::{ClaimView, ObjectExt, PodView};
use rqchart_core::plan::Action;
use serde_json::{Value, json};

use super::Report;
use super::quota::Demand;
use crate::act::apply::optional;
use crate::act::templates::{new_claim, new_pod};
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::reference;
use crate::connect::refusal::Refusal;
use crate::error::{Error, ErrorKind, Result, answered};
use crate::judge::change::Change;
use crate::judge::change::Obstacle;
use crate::judge::change::ids::{QUOTA, REJECTED};

/// The UID of an owner that doesn't exist yet.
const NO_UID: &str = "00000000-0000-0000-0000-000000000000";

impl Cluster {
    pub(super) async fn check_admission(&self, change: &Change) -> Result<Report> {
        let (mut found, mut demand) = (Report::default(), Demand::default());
        let leftover_pods = self.api.pods_of_sets(&change.leftovers).await?;
        demand.subtract(&change.leftovers, &leftover_pods);
        let namespace = match optional("", self.api.get::<Namespace>(self.namespace()).await, &mut Vec::new())? {
            Some(None) => return Ok(found),
            namespace => namespace.flatten(),
        };
        let mut helpers = Vec::new();
        for object in
            change.desired.objects.iter().filter(|object| change.change_of(object).is_some()).collect::<Vec<_>>()
        {
            if object.is_kind("PersistentVolumeClaim") {
                demand.add_claim(object.as_claim(), change.found.find(object));
            } else if object.is_kind("StatefulSet") && object.pod_template().is_some() {
                self.try_claims(change, object, &mut demand, &mut found).await?;
                if change.starts_pods(object) {
                    self.try_pods(change, object, &mut demand, &mut found).await?;
                    found.warnings.extend(namespace.as_ref().and_then(|it| user_outside_range(it, object)));
                }
            } else if let Some(template) = object.pod_template().filter(|_| !object.is_extra()) {
                helpers.push(self.warn_of_pods(object, template));
            }
        }
        found.warnings.extend(try_join_all(helpers).await?.into_iter().flatten());
        self.check_quotas(&demand, &mut found).await?;
        for (message, _) in std::mem::take(&mut found.over_quota) {
            found.add(QUOTA, message);
        }
        Ok(found)
    }

    /// Returns a warning if a policy refuses the pods of a workload.
    async fn warn_of_pods(&self, workload: &Manifest, template: &Value) -> Result<Option<String>> {
        let refusal = self.try_pod(helper_pod(workload, template)).await?.err().filter(is_policy);
        Ok(refusal.map(|error| format!("the pods of {} won't start: {error}", reference(workload))))
    }

    async fn try_pods(&self, change: &Change, set: &Manifest, demand: &mut Demand, found: &mut Report) -> Result<()> {
        let mut pod = new_pod(set, set.as_set().template().json(), "sample", 0);
        pod["metadata"]["generateName"] = json!(format!("{}-", set.name));
        pod["metadata"]["ownerReferences"][0]["uid"] = json!(NO_UID);
        let result = self.try_pod(pod.clone()).await?;
        let live = change.found.find(set).map(|live| live.as_set().replicas());
        let count = set.as_set().explicit_replicas().or(live).unwrap_or(1);
        // The server's answer has the defaults of a LimitRange, and injected sidecars.
        demand.add_pods(set, result.as_ref().map_or(PodView(&pod), ObjectExt::as_pod), count, &change.found.pods);
        if let Err(error) = result {
            found.add_refusal(&format!("the pods of {}", reference(set)), &error, Some(count) > live);
        }
        Ok(())
    }

    /// The inner result is the server's verdict.
    async fn try_pod(&self, mut pod: Value) -> Result<Result<Manifest>> {
        if let Some(account) = PodView(&pod).service_account()
            && matches!(self.api.get::<ServiceAccount>(account).await, Ok(None))
        {
            pod["spec"]["serviceAccountName"] = json!("default"); // the release's own doesn't exist yet
        }
        answered(self.api.all::<Pod>().dry_run().create(&pod).await)
    }

    async fn try_claims(&self, change: &Change, set: &Manifest, demand: &mut Demand, found: &mut Report) -> Result<()> {
        let replaces_disks =
            change.actions().any(|action| matches!(action, Action::ReplacePods { claim: Some(_), .. }));
        for template in set.as_set().claim_templates().collect::<Vec<_>>() {
            let mut adds = false;
            for ordinal in 0..set.as_set().replicas() {
                let claim = new_claim(set, template.json(), &format!("{}-{ordinal}", set.name));
                let live = change.found.claims.iter().find(|live| ClaimView(&claim).name() == live.name);
                demand.add_claim(ClaimView(&claim), live);
                adds |= live.is_none();
            }
            if adds || replaces_disks {
                let claim = new_claim(set, template.json(), &format!("{}-0", set.name));
                if let Err(error) = answered(self.api.all::<PersistentVolumeClaim>().dry_run().create(&claim).await)? {
                    found.add_refusal(&format!("the PVCs of {}", reference(set)), &error, adds);
                }
            }
        }
        Ok(())
    }
}

impl Report {
    /// A full quota matters only for a change that `adds` such objects.
    fn add_refusal(&mut self, subject: &str, error: &Error, adds: bool) {
        let message = format!("{subject}: {error}");
        if error.kind() == ErrorKind::Forbidden {
            self.warnings.push(format!("policies weren't checked for {message}"));
        } else if is_policy(error) {
            let hints = [
                (Refusal::MissingResources, ". Set that in resources"),
                (Refusal::SecurityContext, ". On OpenShift, add --preset openshift"),
            ];
            let hint = hints.iter().find(|(refusal, _)| refusal.has_caused(error)).map_or("", |(_, hint)| hint);
            self.obstacles.push(Obstacle { id: REJECTED, message: message + hint, can_be_allowed: true });
        } else if adds && Refusal::Quota.has_caused(error) {
            self.over_quota.push((message, error.clone()));
        }
    }
}

/// Other checks count quotas, and look for ServiceAccounts and PriorityClasses. The server finds a taken name only after admission.
fn is_policy(error: &Error) -> bool {
    matches!(error.kind(), ErrorKind::Refused | ErrorKind::Failed)
        && !Refusal::Quota.has_caused(error)
        && !Refusal::MissingObject.has_caused(error)
}

/// Returns a pod of the backup job or the pruner.
fn helper_pod(object: &Manifest, template: &Value) -> Value {
    let (version, kind) = if object.is_kind("Deployment") { ("apps/v1", "ReplicaSet") } else { ("batch/v1", "Job") };
    let mut pod = template.clone();
    pod["metadata"]["generateName"] = json!(format!("{}-", object.name));
    pod["metadata"]["ownerReferences"] =
        json!([{ "apiVersion": version, "kind": kind, "name": object.name, "uid": NO_UID, "controller": true }]);
    pod
}

/// OpenShift also admits a pod that only its creator may run, so the dry run of an administrator proves nothing.
fn user_outside_range(namespace: &Manifest, set: &Manifest) -> Option<String> {
    let range = namespace.annotation("openshift.io/sa.scc.uid-range")?;
    let (first, second) = range.split_once(['/', '-'])?;
    let (first, second) = first.parse::<u64>().ok().zip(second.parse::<u64>().ok())?;
    let end = if range.contains('/') { first.saturating_add(second) } else { second.saturating_add(1) };
    let user = set.as_set().template().spec()["securityContext"]["runAsUser"].as_u64();
    let user = user.filter(|user| !(first..end).contains(user))?;
    Some(format!(
        "OpenShift refuses the pods of {}, which run as user {user}, unless their ServiceAccount may use an SCC such as nonroot-v2. Add \
         --preset openshift",
        reference(set)
    ))
}
