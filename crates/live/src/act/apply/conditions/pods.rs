//! Waits for pods, and says why they don't come up.

use std::ops::ControlFlow::{Break, Continue};
use std::time::Duration;

use k8s_openapi::api::apps::v1::StatefulSet;
use k8s_openapi::api::core::v1::Pod;
use rqchart::Manifest;
use rqchart::internal::plan::{scripts_of, unready_reason};
use rqchart::internal::views::{ContainerStatus, ObjectExt as _, items};

use crate::act::apply::run::Run;
use crate::connect::kubernetes::{has_init_sql, ordinal, runs_rqlite};
use crate::connect::release::Release;
use crate::error::{Error, ErrorKind, Result};
use crate::judge::outage::dead_end;
use crate::judge::problems::{Problem, ProblemKind, certificates, first_cause};
use crate::judge::quorum::check_pods;
use crate::observe::gather::{Depth, LiveObservation};
use crate::observe::init_sql::InitLog;
use crate::observe::observation::{Fault, Observation, SeenPod};

/// How long a canary is watched. A liveness probe needs half a minute to restart a container.
const CANARY_TIME: Duration = Duration::from_mins(1);
/// After so many restarts of a container, a first install is given up. A kubelet takes a minute for them.
const MAX_RESTARTS: u64 = 3;

impl Run<'_> {
    /// Waits until the first pods of a StatefulSet, or all of them, are Ready members that have caught up.
    pub(in crate::act::apply) async fn wait_for_pods(
        &self,
        name: &str,
        count: Option<u32>,
        are_updated: bool,
    ) -> Result<()> {
        let check = || async {
            let (set, pods) = self.set_with_pods(name).await?;
            let count = count.unwrap_or(set.as_set().replicas());
            first_trouble(&set, &pods, count, are_updated).map_or(Ok(()), Err)?;
            if count == 0 || scripts_of(&set).is_none() {
                return Ok(());
            }
            check_pods(&self.observe(name).await?.seen, |pod| {
                ordinal(name, &pod.name).is_some_and(|ordinal| ordinal < count)
            })
        };
        self.wait_for_set(name, check).await
    }

    /// Waits until a StatefulSet has at most `count` pods.
    pub(in crate::act::apply) async fn wait_for_count(&self, name: &str, count: u32) -> Result<()> {
        let check = || async {
            let surplus =
                self.set_with_pods(name).await?.1.into_iter().find(|pod| ordinal(name, &pod.name) >= Some(count));
            surplus.map_or(Ok(()), |pod| Err(Error::failed(format!("{} hasn't stopped", pod.name))))
        };
        self.wait_for_set(name, check).await
    }

    /// Waits for a check. The time limit begins again with each pod that Kubernetes creates, updates or deletes.
    pub(super) async fn wait_for_set<F: Future<Output = Result<()>>>(
        &self,
        name: &str,
        check: impl Fn() -> F,
    ) -> Result<()> {
        let mut stages = Vec::new();
        loop {
            let attempt = || async {
                let error = match check().await {
                    Err(error) if error.is_retryable() => error,
                    result => return result.map(|()| Break(Ok(()))),
                };
                if self.init_sql_failure(name).await.is_some() || self.install_is_stuck(name).await {
                    return Ok(Break(Err(error)));
                }
                let set = self.cluster.api.get::<StatefulSet>(name).await?.map_or_default(|set| set.object);
                let stage =
                    ["observedGeneration", "replicas", "updatedReplicas"].map(|key| set["status"][key].as_u64());
                if stages.contains(&stage) { Err(error) } else { Ok(Continue(stage)) }
            };
            match self.cluster.options.retry(attempt).await {
                Ok(Break(Ok(()))) => return Ok(()),
                Ok(Continue(stage)) => stages.push(stage),
                Ok(Break(Err(error))) => return Err(self.with_causes(name, error.given_up()).await),
                Err(error) if error.kind() == ErrorKind::Failed => return Err(self.with_causes(name, error).await),
                Err(error) => return Err(error),
            }
        }
    }

    pub(in crate::act::apply) async fn wait_for_pod(&self, name: &str) -> Result<()> {
        match self.cluster.options.retry(|| self.check_pod(name)).await {
            Ok(_) => Ok(()),
            Err(error) => Err(self.with_causes(name.rsplit_once('-').unwrap_or_default().0, error).await),
        }
    }

    /// Returns a pod if it is Ready.
    pub(super) async fn check_pod(&self, name: &str) -> Result<Manifest> {
        let pod =
            self.cluster.api.get::<Pod>(name).await?.ok_or_else(|| Error::failed(format!("{name} doesn't exist")))?;
        unready(&pod).map_or(Ok(pod), Err)
    }

    /// Checks that no container of a canary pod restarts for a while.
    pub(super) async fn watch_canary(&self, name: &str) -> Result<()> {
        let options = &self.cluster.options;
        let starts = |pod: Manifest| {
            let counts = items(&pod.status()["containerStatuses"]).map(|it| ContainerStatus(it).restart_count());
            (pod.uid().to_owned(), counts.collect::<Vec<_>>())
        };
        let before = starts(options.retry(|| self.check_pod(name)).await?);
        tokio::time::sleep(CANARY_TIME.min(options.timeout / 10)).await;
        let after = starts(options.retry_for(CANARY_TIME / 4, || self.check_pod(name)).await?);
        if before == after { Ok(()) } else { Err(Error::failed(format!("{name} has restarted"))) }
    }

    pub(in crate::act::apply) async fn set_with_pods(&self, name: &str) -> Result<(Manifest, Vec<Manifest>)> {
        let set = self.cluster.api.require::<StatefulSet>(name).await?;
        let pods = self.cluster.api.pods_of(&set).await?;
        Ok((set, pods))
    }

    /// Returns `None` if the revision has no `initSql`.
    pub(in crate::act::apply) async fn init_log(&self, set: &str) -> Option<InitLog> {
        self.revision.objects.iter().find(|object| has_init_sql(object))?;
        Some(self.planned_release(set)?.init_log().await)
    }

    /// Returns the release of a StatefulSet as the manifests have it. That is enough to explain a wait, and saves a download of
    /// the scripts in each attempt.
    fn planned_release(&self, set: &str) -> Option<Release> {
        let mut objects = self.objects();
        let scripts = objects.iter().filter(|it| it.name == set && runs_rqlite(it)).find_map(scripts_of)?.to_owned();
        let config_map = objects.iter().find(|it| it.is_kind("ConfigMap") && it.name == scripts).cloned();
        objects.retain(|it| runs_rqlite(it) && scripts_of(it) == Some(&scripts));
        objects.extend(config_map);
        Release::new(&self.cluster.api, objects, scripts, &self.cluster.options)
    }

    async fn init_sql_failure(&self, set: &str) -> Option<String> {
        self.init_log(set).await?.failure()
    }

    async fn observe_at(&self, set: &str, depth: Depth) -> Option<Observation> {
        Some(Box::pin(self.release_of(set).await.ok()?.observe_at(depth)).await.ok()?.seen)
    }

    /// Whether no waiting helps a first install.
    async fn install_is_stuck(&self, set: &str) -> bool {
        if !self.journal.previous.is_empty() {
            return false;
        }
        let Some(release) = self.planned_release(set) else { return false };
        let Ok(LiveObservation { seen, .. }) = Box::pin(release.observe_at(Depth::Pods)).await else { return false };
        if dead_end(&seen).is_some() {
            return true;
        }
        let keeps_failing = |pod: &SeenPod| match pod.fault {
            Some(Fault::Restore(_) | Fault::Exits { container: None, .. }) => pod.restarts >= MAX_RESTARTS,
            _ => false,
        };
        seen.pods.iter().any(|pod| pod.restarts >= MAX_RESTARTS)
            && self.observe_at(set, Depth::Causes).await.is_some_and(|seen| seen.pods.iter().any(keeps_failing))
    }

    async fn certificate_error(&self, set: &str, seen: &Observation, pods: &[Manifest]) -> Option<Problem> {
        let tls = Box::pin(self.release_of(set).await.ok()?.certificates(pods, Some(seen))).await.ok()?;
        certificates::find(seen, &tls)
            .problems
            .into_iter()
            .find(|it| it.is_error && it.id != ProblemKind::CertificatePending)
    }

    /// Adds the first cause that `status` would report.
    pub(in crate::act::apply) async fn with_causes(&self, name: &str, mut error: Error) -> Error {
        let Ok((_, pods)) = self.set_with_pods(name).await else { return error };
        if let Some(trouble) = pods.iter().find_map(unready).filter(|trouble| !trouble.has_same_pod(&error)) {
            error = error.and(trouble.reason());
        }
        if let Some(reason) = self.init_sql_failure(name).await {
            return error.and(&format!("The SQL of initSql fails: {reason}\nCorrect it, and run this again"));
        }
        let Some(seen) = self.observe_at(name, Depth::Causes).await else { return error };
        let is_install = self.journal.previous.is_empty();
        if let Some(advice) = dead_end(&seen).filter(|_| is_install) {
            return error.and(&advice);
        }
        if let Some(Problem { message, next, .. }) = self.certificate_error(name, &seen, &pods).await {
            return error.and(&format!("Cause: {message}\nNext: {next}"));
        }
        if let Some(cause) = first_cause(&seen) {
            let error = error.and(&format!("Cause: {}", cause.message));
            // A change is reverted next, which outdates other advice.
            let is_useful =
                is_install || self.journal.kind.works_during_outage() || cause.id == ProblemKind::StartFailed;
            return if is_useful { error.and(&format!("Next: {}", cause.next)) } else { error };
        }
        let Some(pod) = pods.iter().find(|pod| is_install && unready(pod).is_some()) else { return error };
        error.and(&format!("Its log: {}", seen.log_command(&pod.name)))
    }
}

pub(in crate::act::apply) fn unready(pod: &Manifest) -> Option<Error> {
    unready_reason(pod, pod.as_pod().rqlite_container().name()).map(|reason| Error::unready(&pod.name, &reason))
}

/// Returns why Kubernetes doesn't have `count` Ready pods. With `are_updated`, those down to the partition need the newest template.
pub(in crate::act::apply) fn first_trouble(
    set: &Manifest,
    pods: &[Manifest],
    count: u32,
    are_updated: bool,
) -> Option<Error> {
    let view = set.as_set();
    if !view.is_observed() {
        return Some(Error::failed(format!("Kubernetes hasn't seen the change of {} yet", set.name)));
    }
    let pod = |wanted: u32| pods.iter().find(|pod| ordinal(&set.name, &pod.name) == Some(wanted));
    let is_outdated = |pod: &&Manifest| pod.as_pod().revision() != view.update_revision();
    let must_be_updated = (view.partition().unwrap_or(0)..count).rev().filter(|_| are_updated);
    // A pod that isn't Ready is the reason why others are missing or outdated.
    if let Some(trouble) = (0..count).filter_map(pod).find_map(unready) {
        return Some(trouble);
    }
    if let Some(ordinal) = (0..count).find(|ordinal| pod(*ordinal).is_none()) {
        return Some(Error::failed(format!("{}-{ordinal} doesn't exist", set.name)));
    }
    let outdated = must_be_updated.filter_map(pod).find(is_outdated)?;
    Some(Error::failed(format!("{} isn't updated", outdated.name)))
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn a_rollout_is_done_when_all_pods_down_to_the_partition_are_new_and_ready() {
        let trouble = |observed: u32, partition: u32, pods: &[(&str, &str)]| {
            let set = json!({
                "metadata": { "name": "a", "generation": 2 },
                "spec": { "updateStrategy": { "rollingUpdate": { "partition": partition } } },
                "status": { "observedGeneration": observed, "updateRevision": "new" },
            });
            let pod = |(ordinal, (revision, ready)): (usize, &(&str, &str))| {
                let metadata =
                    json!({ "name": format!("a-{ordinal}"), "labels": { "controller-revision-hash": revision } });
                manifest(
                    json!({ "metadata": metadata, "status": { "phase": "Pending", "conditions": [{ "type": "Ready", "status": ready }] } }),
                )
            };
            first_trouble(&manifest(set), &pods.iter().enumerate().map(pod).collect::<Vec<_>>(), 2, true)
                .map_or_else(String::new, |trouble| trouble.to_string())
        };
        let (old, new, broken) = (("old", "True"), ("new", "True"), ("new", "False"));
        assert_eq!([trouble(2, 0, &[new, new]), trouble(2, 1, &[old, new])], ["", ""]);
        assert_eq!(trouble(1, 0, &[new, new]), "Kubernetes hasn't seen the change of a yet");
        assert_eq!(trouble(2, 0, &[old, new]), "a-0 isn't updated");
        assert_eq!(trouble(2, 0, &[old, broken]), "a-1 isn't Ready: Pending");
        assert_eq!(trouble(2, 0, &[new]), "a-1 doesn't exist");
    }
}
