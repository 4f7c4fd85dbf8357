//! Waits for the volumes and the pods that can run, after a volume expansion or a change [during an outage](crate::judge::change).

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::{PersistentVolumeClaim, Pod};
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::views::{ClaimView, ObjectExt as _, data_claim_name};
use rqchart_core::plan::Action;
use serde_json::{Value, json};

use super::conditions::{first_trouble, unready};
use super::run::Run;
use super::stranded_pods::{Infrastructure, StrandedPod, can_run};
use crate::connect::kubernetes::{is_readers, ordinal, owner_reference};
use crate::error::{Error, Result};
use crate::judge::change::during_repair::next_repair;
use crate::judge::change::more_memory::awaits_memory;
use crate::judge::change::volume_sizes::{needs_patch, small_volumes};
use crate::judge::quorum::check_pods;
use crate::observe::observation::{Observation, SeenPod};

/// The problems that waiting can't solve.
#[derive(Default)]
struct Unresolved {
    pods: Vec<StrandedPod>,
    /// The repair that a person must run next.
    repair: Option<String>,
    /// Why the change hasn't reached its goal.
    failures: Vec<String>,
}

impl Run<'_> {
    /// Returns a sentence for each pod that can't run because of a node, and for a repair that has waited for room.
    pub(super) async fn final_wait(&mut self) -> Result<Vec<String>> {
        let enlarges = self.journal.actions().any(|action| match action {
            Action::Patch { patch, .. } | Action::PatchClaims { patch, .. } => {
                ClaimView(patch).requested_size().is_some()
            }
            _ => false,
        });
        if !(enlarges || self.journal.kind.works_during_outage()) {
            return Ok(Vec::new());
        }
        let options = &self.cluster.options;
        let originals = options.retry(|| self.uids()).await?;
        let Unresolved { pods, repair, failures } = options.retry(|| self.check_finished(&originals)).await?;
        // A stranded pod returns with its old template, and needs the objects that the remaining steps delete.
        if pods.is_empty() && failures.is_empty() {
            self.run_steps_until(self.journal.database_steps()).await?;
        }
        let pods: Vec<_> = pods.into_iter().map(|pod| pod.message).chain(repair).collect();
        if failures.is_empty() && (pods.is_empty() || self.options.accept_stranded_pods) {
            return Ok(pods);
        }
        Err(Error::failed([failures, pods].concat().join("\n")))
    }

    /// Fails while waiting can help. Only pods with the UIDs `originals` are restarted, so each at most once.
    async fn check_finished(&self, originals: &[String]) -> Result<Unresolved> {
        let (api, sets) = (&self.cluster.api, self.running_sets());
        let claims = api.list::<PersistentVolumeClaim>("").await?;
        let (mut rest, mut pending, mut starting) = (Unresolved::default(), None, None);
        let restarts_all = self.journal.kind.has_moved_volumes();
        for wanted in &sets {
            let (set, pods) = self.set_with_pods(&wanted.name).await?;
            self.adopt_terminating(&set, &pods).await?;
            let (infra, small) = (self.cluster.infrastructure_of_unready(&pods).await?, small_volumes(&set, &claims));
            let stranded = with_waiting(&set, &pods, infra.stranded(&pods));
            let is_stranded = |name: &str| stranded.iter().any(|it| it.pod == name);
            for volume in &small {
                // It may have been bound after the step that enlarged the others.
                let patch =
                    json!({ "spec": { "resources": { "requests": { "storage": volume.wanted.to_string() } } } });
                if needs_patch(volume.claim, &patch) {
                    self.guard().await?.patch::<PersistentVolumeClaim>(&volume.claim.name, &patch).await?;
                }
                if is_stranded(&volume.pod) {
                    rest.failures.push(volume.message());
                } else {
                    pending.get_or_insert(volume.message());
                }
            }
            for pod in &pods {
                let has_space = small.iter().all(|volume| volume.pod != pod.name);
                let is_outdated =
                    pod.as_pod().revision() != set.as_set().update_revision() && set.as_set().is_observed();
                let needs_update = (awaits_memory(&set, pod) || restarts_all && is_outdated) && !is_stranded(&pod.name);
                let may_restart = keeps_disk(pod, &claims) || needs_update && is_readers(&set);
                let is_original = originals.iter().any(|it| it == pod.uid()) && !pod.is_terminating();
                if has_space && may_restart && is_original && (needs_update || restart_helps(&set, pod, &pods, &infra))
                {
                    self.prepare_restart(&set, needs_update).await?;
                    let reason = if restarts_all { "" } else { ", which is crash-looping" };
                    self.cluster.options.step(&format!("  Restarting {}{reason}", pod.name));
                    self.guard().await?.delete::<Pod>(&pod.name, pod.uid(), DeleteParams::background()).await?;
                }
            }
            let count = if stranded.is_empty() { set.as_set().replicas() } else { 0 };
            let mut trouble = first_trouble(&set, &pods, count, set.as_set().is_rolling());
            if restarts_all {
                // They are Ready only after the recovery.
                trouble = None;
                pending = pending.or(first_to_restart(&set, &pods, count));
            }
            if trouble.is_none() && pending.is_none() && stranded.is_empty() {
                self.close_partition(&set, wanted).await?;
            }
            starting = starting.or(trouble);
            rest.pods.extend(stranded);
        }
        pending.map_or(Ok(()), |reason| Err(Error::failed(reason)))?;
        let Some(set) = sets.first() else { return Ok(rest) };
        let seen = self.observe(&set.name).await?.seen;
        if let Some(repair) = next_repair(&seen) {
            rest.repair = Some(repair);
        } else if check_members(&seen, &rest.pods)? {
            starting.map_or(Ok(()), Err)?;
        } else {
            rest.failures.push("too few voters can run for a quorum".to_owned());
        }
        Ok(rest)
    }

    /// A new StatefulSet doesn't adopt a pod in Terminating. It fails to create one with that name, and never gets to the next.
    async fn adopt_terminating(&self, set: &Manifest, pods: &[Manifest]) -> Result<()> {
        for pod in pods {
            if pod.is_terminating() && pod.owner_references().next().is_none() {
                let version = pod.resource_version();
                let patch = json!({ "metadata": { "resourceVersion": version, "ownerReferences": [owner_reference(set, true)] } });
                self.guard().await?.patch::<Pod>(&pod.name, &patch).await?;
            }
        }
        Ok(())
    }

    /// Fails until the controller would create a pod with the right template.
    ///
    /// Without a partition, Kubernetes gives the old template to a pod that is deleted before its turn.
    async fn prepare_restart(&self, set: &Manifest, needs_update: bool) -> Result<()> {
        let lacks_partition = needs_update && set.as_set().is_rolling() && set.as_set().partition().is_none();
        if lacks_partition {
            self.patch_rolling_update(set, json!({ "partition": 0 })).await?;
        }
        if lacks_partition || !set.as_set().is_observed() {
            return Err(Error::failed(format!("Kubernetes hasn't seen the change of StatefulSet/{} yet", set.name)));
        }
        Ok(())
    }

    /// Removes the partition of [`prepare_restart`](Self::prepare_restart) after the update. `wanted` is the manifest of the StatefulSet.
    async fn close_partition(&self, set: &Manifest, wanted: &Manifest) -> Result<()> {
        if set.as_set().partition() == Some(0) && wanted.spec()["updateStrategy"]["rollingUpdate"].is_null() {
            self.patch_rolling_update(set, Value::Null).await?;
        }
        Ok(())
    }

    async fn patch_rolling_update(&self, set: &Manifest, value: Value) -> Result<()> {
        let patch = json!({ "spec": { "updateStrategy": { "rollingUpdate": value } } });
        self.guard().await?.patch::<StatefulSet>(&set.name, &patch).await
    }
}

/// Adds the pods that an ordered StatefulSet doesn't create, because an earlier one is stranded.
fn with_waiting(set: &Manifest, pods: &[Manifest], mut stranded: Vec<StrandedPod>) -> Vec<StrandedPod> {
    let first =
        stranded.iter().filter_map(|it| ordinal(&set.name, &it.pod)).min().filter(|_| set.as_set().is_ordered());
    let Some(first) = first else { return stranded };
    for pod in (first..set.as_set().replicas()).map(|ordinal| format!("{}-{ordinal}", set.name)) {
        if pods.iter().all(|it| it.name != pod) {
            let message = format!("{pod} isn't created until {}-{first} is Ready", set.name);
            stranded.push(StrandedPod { pod, message, may_move: false });
        }
    }
    stranded
}

/// Returns why one of the first pods doesn't run with the newest template yet.
fn first_to_restart(set: &Manifest, pods: &[Manifest], count: u32) -> Option<String> {
    let view = set.as_set();
    let is_new = |pod: &Manifest| pod.as_pod().revision() == view.update_revision() && view.is_observed();
    let runs = |name: &String| pods.iter().any(|it| it.name == *name && is_new(it) && it.phase() == Some("Running"));
    let pod = (0..count).map(|ordinal| format!("{}-{ordinal}", set.name)).find(|name| !runs(name))?;
    Some(format!("{pod} doesn't run with the new manifests yet"))
}

fn keeps_disk(pod: &Manifest, claims: &[Manifest]) -> bool {
    let name = data_claim_name(&pod.name);
    pod.as_pod().claim_names().any(|it| it == name)
        && claims.iter().any(|claim| claim.name == name && !claim.is_terminating())
}

/// Whether rqlited waits for the end of a back-off, which takes up to five minutes, while a new pod would start at once.
fn restart_helps(set: &Manifest, pod: &Manifest, pods: &[Manifest], infra: &Infrastructure) -> bool {
    let rqlited = pod.as_pod().rqlite_status();
    let is_crash_looping = rqlited.waiting_reason() == Some("CrashLoopBackOff") || rqlited.is_terminated();
    let is_ready = |wanted| pods.iter().any(|it| ordinal(&set.name, &it.name) == Some(wanted) && unready(it).is_none());
    let has_turn = !set.as_set().is_ordered() || (0..ordinal(&set.name, &pod.name).unwrap_or(0)).all(is_ready);
    let node = pod.as_pod().node_name().and_then(|name| infra.node(name));
    is_crash_looping && has_turn && !pod.is_terminating() && node.is_none_or(|node| can_run(node, pod))
}

/// Checks that the other pods are working members. Returns false if they run, but are too few for a quorum.
fn check_members(seen: &Observation, stranded: &[StrandedPod]) -> Result<bool> {
    let is_placed = |pod: &SeenPod| stranded.iter().all(|it| it.pod != pod.name);
    let (able, unable): (Vec<_>, Vec<_>) =
        seen.pods.iter().filter(|pod| pod.is_wanted && pod.may_vote).partition(|pod| is_placed(pod));
    if seen.leader().is_some() || able.len() > unable.len() {
        return check_pods(seen, is_placed).map(|()| true);
    }
    let silent = able.iter().find(|pod| pod.state.is_none());
    silent.map_or(Ok(false), |pod| Err(Error::failed(format!("{} doesn't run: {}", pod.name, pod.trouble()))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::connect::kubernetes::manifest;
    use crate::observe::observation::Phase;
    use crate::observe::observation::examples::healthy;

    fn set(policy: &str) -> Manifest {
        manifest(json!({ "metadata": { "name": "a" }, "spec": { "replicas": 3, "podManagementPolicy": policy } }))
    }

    fn crashing(name: &str) -> Manifest {
        manifest(json!({
            "metadata": { "name": name },
            "spec": { "containers": [{ "name": "rqlite" }] },
            "status": { "containerStatuses": [{ "name": "rqlite", "state": { "waiting": { "reason": "CrashLoopBackOff" } } }] },
        }))
    }

    fn stranded(pods: &[&str]) -> Vec<StrandedPod> {
        pods.iter().map(|pod| StrandedPod { pod: (*pod).to_owned(), message: String::new(), may_move: false }).collect()
    }

    #[test]
    fn a_pod_is_restarted_or_awaited_only_if_kubernetes_would_create_it() {
        let pods = ["a-0", "a-1"].map(crashing);
        let restarts =
            |policy| pods.each_ref().map(|pod| restart_helps(&set(policy), pod, &pods, &Infrastructure::default()));
        assert_eq!(["OrderedReady", "Parallel"].map(restarts), [[true, false], [true, true]]);
        let last = |policy| with_waiting(&set(policy), &pods, stranded(&["a-0"])).pop().unwrap().pod;
        assert_eq!(["OrderedReady", "Parallel"].map(last), ["a-2", "a-0"]);
    }

    #[test]
    fn a_leader_is_awaited_only_if_enough_voters_can_run() {
        let one_down = healthy(3, 0).with_down(&[1], Phase::Failing, "");
        assert_eq!(check_members(&one_down, &stranded(&["a-1"])), Ok(true));
        assert!(check_members(&one_down, &[]).is_err());
        let two_down = one_down.with_down(&[2], Phase::Failing, "").without_leader();
        assert!(check_members(&two_down, &stranded(&["a-1"])).is_err());
        assert_eq!(check_members(&two_down, &stranded(&["a-1", "a-2"])), Ok(false));
    }
}
