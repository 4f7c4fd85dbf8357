//! Reads the workloads of a release's application, with their pods.

use futures_util::future::join_all;
use k8s_openapi::api::batch::v1::Job;
use k8s_openapi::api::core::v1::Pod;
use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::parts::{Parts, has_hook_annotation};
use rqchart::internal::plan::inventory::{pod_selector, selector};
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::HasKind as _;

use crate::connect::kubernetes::Api;
use crate::connect::release::Release;
use crate::error::{Error, Result};
use crate::observe::revision::application::{HookState, applied_application};
use crate::observe::revision::{Revision, RevisionStatus, last_open_hook};

/// The kinds that are searched if no revision names the workloads.
const KINDS: [(&str, &str); 4] =
    [("apps/v1", "Deployment"), ("apps/v1", "StatefulSet"), ("apps/v1", "DaemonSet"), ("batch/v1", "Job")];

/// A workload as the API server has it. A pod is its own only pod.
#[derive(Debug, Clone)]
pub(crate) struct SeenWorkload {
    pub(crate) object: Manifest,
    pub(crate) pods: Vec<Manifest>,
    /// Its newest event, if it lacks a pod.
    pub(crate) event: Option<Manifest>,
    pub(crate) time: Timestamp,
}

#[derive(Default)]
pub(crate) struct Workloads {
    pub(crate) seen: Vec<SeenWorkload>,
    pub(crate) unread: Vec<Error>,
}

impl SeenWorkload {
    /// Reads the workload of a manifest, if it exists. The newest Job stands for a CronJob.
    pub(crate) async fn read(api: &Api, manifest: &Manifest) -> Result<Option<Self>> {
        let api = api.in_namespace(manifest.namespace.as_deref().or(api.namespace()));
        let object = if manifest.is_kind("CronJob") {
            let jobs = api.list::<Job>("").await?.into_iter().filter(|job| is_owned_by(job, manifest));
            jobs.max_by(|one, other| one.creation_timestamp().cmp(&other.creation_timestamp()))
        } else {
            let Some(kind) = api.like(manifest).await? else { return Ok(None) };
            kind.get(&manifest.name).await?
        };
        match object {
            Some(object) => Self::with_pods(&api, object).await.map(Some),
            None => Ok(None),
        }
    }

    pub(crate) async fn with_pods(api: &Api, object: Manifest) -> Result<Self> {
        if object.is_custom_resource() {
            return Ok(Self { pods: Vec::new(), object, event: None, time: Timestamp::now() });
        }
        if object.is_kind("Pod") {
            return Ok(Self { pods: vec![object.clone()], object, event: None, time: Timestamp::now() });
        }
        let labels = if object.is_kind("Job") { format!("job-name={}", object.name) } else { pod_selector(&object) };
        let mut pods = api.in_namespace(object.namespace.as_deref()).list::<Pod>(&labels).await?;
        // The workloads of a chart often have the same labels.
        pods.retain(|pod| is_owned_by(pod, &object));
        let lacks_pod = match object.known_kind() {
            "Deployment" => false, // it has a condition for that
            "StatefulSet" => pods.len() < object.as_set().replicas() as usize,
            _ => pods.is_empty() && !object.has_condition("Complete"),
        };
        let event = if lacks_pod { newest_event(api, &object).await } else { None };
        Ok(Self { object, pods, event, time: Timestamp::now() })
    }
}

/// Returns the newest event of an object, if it can be read. A manifest stands for all objects that have had its name.
pub(crate) async fn newest_event(api: &Api, object: &Manifest) -> Option<Manifest> {
    let selector = format!("involvedObject.kind={},involvedObject.name={}", object.kind, object.name);
    let api = api.in_namespace(object.namespace.as_deref().or(api.namespace()));
    let mut events = api.events(&selector).await.ok()?;
    events.retain(|event| !object.is_live() || event.text("/involvedObject/uid") == Some(object.uid()));
    // The name of an event ends with the nanoseconds of its first occurrence.
    events.into_iter().max_by_key(|event| (event.text("/lastTimestamp").map(str::to_owned), event.name.clone()))
}

fn is_owned_by(object: &Manifest, workload: &Manifest) -> bool {
    object.owner_references().any(|owner| match (&*workload.kind, owner["name"].as_str().unwrap_or_default()) {
        ("Deployment", name) => {
            owner["kind"] == "ReplicaSet" && name.rsplit_once('-').is_some_and(|(start, _)| start == workload.name)
        }
        (kind, name) => {
            owner["kind"] == kind && name == workload.name && (!workload.is_live() || owner["uid"] == workload.uid())
        }
    })
}

impl Release {
    /// Reads the workloads and the unfinished hooks that some revisions name. Without any, they are found by `chart.labels`.
    pub(crate) async fn workloads(&self, history: &[Revision]) -> Workloads {
        let mut found = Workloads::default();
        let wanted =
            if history.is_empty() { self.labelled_workloads(&mut found.unread).await } else { named_by(history) };
        for result in join_all(wanted.iter().map(|manifest| SeenWorkload::read(&self.api, manifest))).await {
            match result {
                Ok(seen) => found.seen.extend(seen.filter(|it| !is_finished_hook(&it.object))),
                Err(error) if found.unread.contains(&error) => {}
                Err(error) => found.unread.push(error),
            }
        }
        found
    }

    async fn labelled_workloads(&self, unread: &mut Vec<Error>) -> Vec<Manifest> {
        let labels = format!("{},app.kubernetes.io/component=application", selector(self.name()));
        // Most releases have no application, and need no permission for its kinds.
        if self.api.list::<Pod>(&labels).await.unwrap_or_default().is_empty() {
            return Vec::new();
        }
        let list = async |(version, kind)| match self.api.kind(version, kind).await? {
            Some(objects) => objects.list(&labels).await,
            None => Ok(Vec::new()),
        };
        let (lists, errors): (Vec<_>, Vec<_>) = join_all(KINDS.map(list)).await.into_iter().partition(Result::is_ok);
        let found: Vec<_> = lists.into_iter().flatten().flatten().collect();
        unread.extend(errors.into_iter().find_map(Result::err).filter(|_| found.is_empty()));
        found
    }
}

fn named_by(history: &[Revision]) -> Vec<Manifest> {
    let objects = applied_application(history).or(history.last()).map_or_default(Revision::objects);
    let mut found: Vec<_> = Parts::read(&objects).application.into_iter().cloned().collect();
    found.retain(|it| it.is_kind("Pod") || it.pod_template().is_some());
    found.extend(last_open_hook(history).map(|(_, hook)| hook));
    // A hook that has failed in an earlier or a reverted revision says nothing about the release now.
    if let Some(last) = history.last().filter(|last| last.status != RevisionStatus::Reverted) {
        let hooks = last.hooks();
        let failed = last.application.hooks.iter().filter(|it| it.state == HookState::Failed);
        found.extend(failed.filter_map(|record| record.find(&hooks)).cloned());
    }
    found
}

fn is_finished_hook(object: &Manifest) -> bool {
    has_hook_annotation(object) && (object.has_condition("Complete") || object.phase() == Some("Succeeded"))
}
