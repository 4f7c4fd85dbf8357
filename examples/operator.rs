//! An operator: keeps rqlite clusters as their `RqliteCluster` resources describe them, and reports in their status.
//!
//! ```sh
//! kubectl apply -f examples/operator.yaml                               # the CRD, and a cluster
//! cargo run -p rqchart-examples --features operator --bin operator      # add NAMESPACE to watch only that one
//! kubectl wait rqlitecluster rqdb -n default --for=condition=Ready --timeout=5m
//! ```
//!
//! It runs the same preflight checks and steps as `rqchart apply`. It leaves a change to a person if it may lose data, deletes a
//! PersistentVolumeClaim or has a manual step. It sets no owner references and no finalizer, so a cluster whose resource is
//! deleted keeps running.
//!
//! Some changes begin with a backup, which is written to the current folder. In a pod, make that a persistent volume.

use std::env;
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use k8s_openapi::apimachinery::pkg::apis::meta::v1::{Condition, Time};
use kube::api::{Patch, PatchParams};
use kube::runtime::controller::Action;
use kube::runtime::{Controller, PredicateConfig, WatchStreamExt, predicates, reflector, watcher};
use kube::{Api, Client, CustomResource, ResourceExt};
use rqchart::Renderer;
use rqchart::rqchart_core::plan;
use rqchart::values::Layer;
use rqchart_live::{ApplyOptions, Change, Cluster, Desired, Options, Progress, Proposal, ReleaseState, Timestamp};
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use tokio::sync::Mutex;

/// The time between two checks of a cluster that is as it should be.
const RESYNC: Duration = Duration::from_mins(5);
/// The time until the next try after a problem that can end by itself.
const RETRY: Duration = Duration::from_mins(1);

/// The content of a values file. rqchart validates it, so one invalid or missing `spec` doesn't break the watch of all resources.
#[derive(CustomResource, Clone, Debug, Deserialize, Serialize)]
#[kube(group = "rqchart.github.io", version = "v1", kind = "RqliteCluster", namespaced)]
#[kube(status = "ClusterStatus", schema = "disabled")] // operator.yaml has the CRD
#[serde(transparent)]
struct Values(Option<Value>);

#[derive(Clone, Debug, Default, Deserialize, Serialize)]
#[serde(default, rename_all = "camelCase")]
struct ClusterStatus {
    observed_generation: Option<i64>,
    conditions: Vec<Condition>,
}

/// The reason of the condition `Ready`.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Reason {
    Healthy,
    Paused,
    Applying,
    Unhealthy,
    InvalidValues,
    /// A preflight check has failed, or the change needs a person.
    Blocked,
    /// The change has failed, and was undone. Only another `spec` is tried.
    Reverted,
    Error,
}

#[tokio::main(flavor = "current_thread")]
async fn main() -> kube::Result<()> {
    let client = Client::try_default().await?;
    let resources: Api<RqliteCluster> = match env::args().nth(1) {
        Some(namespace) => Api::namespaced(client.clone(), &namespace),
        None => Api::all(client.clone()),
    };
    // Writing the status doesn't change the generation, so it doesn't trigger another reconciliation.
    let (store, writer) = reflector::store();
    let changes = watcher(resources, watcher::Config::default())
        .default_backoff()
        .reflect(writer)
        .applied_objects()
        .predicate_filter(predicates::generation, PredicateConfig::default());
    Controller::for_stream(changes, store)
        .shutdown_on_signal()
        .run(reconcile, |_, _, _| Action::requeue(RETRY), Arc::new(client))
        .for_each(async |result| {
            if let Err(error) = result {
                eprintln!("{error:?}");
            }
        })
        .await;
    Ok(())
}

async fn reconcile(resource: Arc<RqliteCluster>, client: Arc<Client>) -> kube::Result<Action> {
    let mut resource = Arc::unwrap_or_clone(resource);
    if resource.metadata.deletion_timestamp.is_some() {
        return Ok(Action::await_change());
    }
    // Trying the same values again would restart pods again and again.
    if is_reverted(&resource) {
        return Ok(Action::await_change());
    }
    let (reason, message, can_retry) = match converge(&mut resource, &client).await {
        Ok((reason, message)) => (reason, message, true),
        Err(error) => {
            let message = error.findings().map_or_else(|| error.to_string(), ToString::to_string);
            (Reason::of(&error), message, error.can_retry())
        }
    };
    write_status(&mut resource, &client, reason, message).await?;
    Ok(match reason {
        Reason::InvalidValues | Reason::Reverted => Action::await_change(),
        Reason::Applying | Reason::Unhealthy | Reason::Blocked | Reason::Error if can_retry => Action::requeue(RETRY),
        _ => Action::requeue(RESYNC),
    })
}

impl Reason {
    fn of(error: &rqchart_live::Error) -> Self {
        if error.release_state() == Some(ReleaseState::Reverted) {
            Self::Reverted
        } else if !error.obstacles().is_empty() {
            Self::Blocked
        } else if error.findings().is_some() {
            Self::InvalidValues
        } else {
            Self::Error
        }
    }
}

/// Whether the status says that the change to the present `spec` was undone.
fn is_reverted(resource: &RqliteCluster) -> bool {
    let mut conditions = resource.status.iter().flat_map(|status| &status.conditions);
    conditions.any(|it| it.reason == "Reverted" && it.observed_generation == resource.metadata.generation)
}

/// Brings the release to the state of its resource, and returns the reason and the message for the status.
async fn converge(resource: &mut RqliteCluster, client: &Client) -> Result<(Reason, String), rqchart_live::Error> {
    let Some(values) = resource.spec.0.as_ref().map(Value::to_string) else {
        return Ok((Reason::InvalidValues, "The spec is missing. For the default values, write spec: {}".to_owned()));
    };
    let (name, cluster) = (resource.name_any(), connect(resource, client)?);
    let spec = Layer::File { name: "spec", text: values.as_bytes() };
    let desired = Desired::render(&Renderer::built_in(), &cluster.target(&name).await?, &[spec])?;
    // `allow` stays empty, so each risk of data loss is an obstacle. Nobody is here to confirm a manual step.
    let options = ApplyOptions::default().with_confirm(|_| false);

    // This also finishes a change in which the operator was killed.
    let resource = &Mutex::new(resource);
    let ask = |proposal| async move { approve(&proposal, &mut **resource.lock().await, client).await };
    match cluster.deploy_with(&desired, &options, ask).await? {
        ControlFlow::Continue(deployed) => health(&cluster, &name, deployed.revision.number).await,
        ControlFlow::Break(message) => Ok((Reason::Blocked, message)),
    }
}

/// Refuses a change that the operator must not make, and announces any other in the status.
async fn approve(proposal: &Proposal, resource: &mut RqliteCluster, client: &Client) -> ControlFlow<String> {
    let Proposal::Apply(change) = proposal else { return ControlFlow::Continue(()) };
    if let Some(message) = blocker(change) {
        return ControlFlow::Break(message);
    }
    if let count @ 1.. = change.plan.steps.len()
        && change.obstacles.is_empty()
    {
        // The change doesn't depend on this write. If the error lasts, the write of the result reports it.
        _ = write_status(resource, client, Reason::Applying, format!("The plan has {count} steps")).await;
    }
    ControlFlow::Continue(())
}

/// Returns a handle for the namespace of a resource, which shares the operator's connection and logs each step.
fn connect(resource: &RqliteCluster, client: &Client) -> Result<Cluster, rqchart_live::Error> {
    let label = label(resource);
    let mut options = Options::default().with_progress(move |progress| {
        if let Progress::Step(text) = progress {
            eprintln!("{} {label}: {}", if progress.is_warning() { "WARN" } else { "INFO" }, text.as_str());
        }
    });
    options.namespace = resource.namespace();
    Cluster::from_client(client.clone(), options)
}

/// Returns why the operator must not make a change.
fn blocker(change: &Change) -> Option<String> {
    if let Some(owner) = &change.owner {
        return Some(format!("{owner} manages this release"));
    }
    // With obstacles, `deploy_with` changes nothing, and its error has them.
    if !change.obstacles.is_empty() {
        return None;
    }
    let step = change.plan.steps.iter().find(|step| step.actions.iter().any(needs_person))?;
    Some(format!("This step needs a person, so run rqchart apply with the values of the spec: {}", step.text))
}

/// Whether an action is manual, replaces the data, or deletes a PersistentVolumeClaim.
fn needs_person(action: &plan::Action) -> bool {
    use plan::Action::{Confirm, Delete, DeleteClaims, Load, ReplacePods};
    match action {
        Confirm | Load { .. } | DeleteClaims { .. } | ReplacePods { claim: Some(_), .. } => true,
        Delete { objects, .. } => objects.iter().any(|object| object.kind == "PersistentVolumeClaim"),
        _ => false,
    }
}

async fn health(cluster: &Cluster, name: &str, revision: u32) -> Result<(Reason, String), rqchart_live::Error> {
    let status = cluster.release(Some(name)).await?.status().await?;
    let reason = match (status.is_paused, status.is_healthy) {
        (true, _) => Reason::Paused,
        (false, true) => Reason::Healthy,
        (false, false) => Reason::Unhealthy,
    };
    let problems: String = status.problems.iter().map(|problem| format!("\n{}", problem.message)).collect();
    Ok((reason, format!("Revision {revision} is applied{problems}")))
}

async fn write_status(
    resource: &mut RqliteCluster,
    client: &Client,
    reason: Reason,
    message: String,
) -> kube::Result<()> {
    eprintln!("{}: {reason:?}: {message}", label(resource));
    let is_ready = if reason == Reason::Healthy { "True" } else { "False" };
    let mut conditions = resource.status.iter().flat_map(|status| &status.conditions);
    let unchanged = conditions.find(|old| old.type_ == "Ready" && old.status == is_ready);
    let ready = Condition {
        type_: "Ready".to_owned(),
        status: is_ready.to_owned(),
        reason: format!("{reason:?}"),
        message,
        observed_generation: resource.metadata.generation,
        last_transition_time: unchanged.map_or_else(|| Time(Timestamp::now()), |old| old.last_transition_time.clone()),
    };
    let status = ClusterStatus { observed_generation: resource.metadata.generation, conditions: vec![ready] };
    let api: Api<RqliteCluster> = Api::namespaced(client.clone(), &resource.namespace().unwrap_or_default());
    let patch = Patch::Merge(json!({ "status": status }));
    resource.status = api.patch_status(&resource.name_any(), &PatchParams::default(), &patch).await?.status;
    Ok(())
}

/// Returns `namespace/name`, for the log.
fn label(resource: &RqliteCluster) -> String {
    format!("{}/{}", resource.namespace().unwrap_or_default(), resource.name_any())
}
