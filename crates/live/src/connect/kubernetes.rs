//! Requests to the API server. Objects are [`Manifest`]s, as in the rest of rqchart.

mod calls;
mod events;
mod exec;
mod objects;
mod output;
mod ports;
mod socket;
mod stage;
#[cfg(test)]
pub(crate) mod tests;
mod watchdog;

use std::sync::Arc;

use futures_util::future::try_join_all;
use hyper::upgrade::Upgraded;
use hyper_util::rt::TokioIo;
use k8s_openapi::Resource;
use k8s_openapi::api::authorization::v1::SelfSubjectAccessReview;
use k8s_openapi::api::core::v1::Pod;
use kube::api::LogParams;
use rqchart::Manifest;
use rqchart::internal::parts::{ObjectRole, database_workload};
use rqchart::internal::plan::inventory::pod_selector;
use rqchart::internal::plan::scripts_of;
use rqchart::internal::views::ObjectExt as _;
use serde_json::{Value, json};
use tokio_tungstenite::WebSocketStream;

use crate::connect::connection::Connection;
use crate::error::{Error, Result};
use calls::{Built, RbacRule, Tries, logged};

pub(crate) use objects::{MANAGER, Objects, manifest};
pub(crate) use ports::{NotForwarded, Tunnel};

/// The API server, for one namespace or for all.
#[derive(Clone)]
pub(crate) struct Api {
    pub(crate) connection: Arc<Connection>,
    namespace: Option<String>,
    stage: Option<Arc<stage::Stage>>,
}

impl Api {
    /// Objects without a namespace need `None`.
    pub(crate) fn new(connection: Arc<Connection>, namespace: Option<&str>) -> Self {
        Self { connection, namespace: namespace.map(str::to_owned), stage: None }
    }

    pub(crate) fn in_namespace(&self, namespace: Option<&str>) -> Self {
        Self { namespace: namespace.map(str::to_owned), ..self.clone() }
    }

    pub(crate) fn namespace(&self) -> Option<&str> {
        self.namespace.as_deref()
    }

    pub(crate) async fn get<K: Resource>(&self, name: &str) -> Result<Option<Manifest>> {
        self.all::<K>().get(name).await
    }

    /// Like [`get`](Self::get), for an object that should exist.
    pub(crate) async fn require<K: Resource>(&self, name: &str) -> Result<Manifest> {
        self.get::<K>(name).await?.ok_or_else(|| Error::failed(format!("{}/{name} is gone", K::KIND)))
    }

    /// Lists the objects that match a label selector. An empty one matches all.
    pub(crate) async fn list<K: Resource>(&self, selector: &str) -> Result<Vec<Manifest>> {
        self.all::<K>().list(selector).await
    }

    pub(crate) async fn create<K: Resource>(&self, object: &Value) -> Result<Manifest> {
        self.all::<K>().create(object).await
    }

    /// Asks whether the user has an RBAC permission. The resource can have a subresource: `pods/exec`.
    pub(crate) async fn is_allowed(&self, group: &str, resource: &str, verb: &str) -> Result<bool> {
        let (resource, subresource) = resource.split_once('/').unwrap_or((resource, ""));
        let attributes = json!({
            "namespace": self.namespace, "group": group, "resource": resource, "subresource": subresource, "verb": verb,
        });
        let review = json!({ "spec": { "resourceAttributes": attributes } });
        Ok(self.in_namespace(None).create::<SelfSubjectAccessReview>(&review).await?.status()["allowed"] == true)
    }

    /// Lists the pods that a StatefulSet selects.
    pub(crate) async fn pods_of(&self, set: &Manifest) -> Result<Vec<Manifest>> {
        let mut pods = self.list::<Pod>(&pod_selector(set)).await?;
        pods.retain(|pod| ordinal(&set.name, &pod.name).is_some());
        Ok(pods)
    }

    /// Lists the pods of the StatefulSets among some objects.
    pub(crate) async fn pods_of_sets(&self, objects: &[Manifest]) -> Result<Vec<Manifest>> {
        let lists: Vec<_> = of_kind(objects, "StatefulSet").into_iter().map(|set| self.pods_of(set)).collect();
        Ok(try_join_all(lists).await?.concat())
    }

    /// Returns the version of Kubernetes: `v1.34.2`.
    pub(crate) async fn version(&self) -> Result<String> {
        let rule = RbacRule { group: "", resource: "/version", verbs: "get" };
        let version =
            self.discover(rule, "/version", |answer| answer["gitVersion"].as_str().map(str::to_owned)).await?;
        version.ok_or_else(|| Error::failed("the server has no /version, so it isn't Kubernetes. Check its URL"))
    }

    /// Returns a container's log so far, up to a megabyte.
    pub(crate) async fn log(&self, pod: &str, container: &str) -> Result<String> {
        self.read_log(pod, container, LogParams::default()).await
    }

    /// Returns enough lines to see why rqlited has exited, also before the stacks of all its goroutines.
    pub(crate) async fn end_of_log(&self, (pod, container): (&str, &str)) -> Result<String> {
        self.read_log(pod, container, LogParams { tail_lines: Some(5000), ..LogParams::default() }).await
    }

    /// The same, but only from the last seconds.
    pub(crate) async fn recent_log(&self, (pod, container): (&str, &str), seconds: i64) -> Result<String> {
        let params = LogParams { tail_lines: Some(5000), since_seconds: Some(seconds), ..LogParams::default() };
        self.read_log(pod, container, params).await
    }

    /// Returns the last lines of the log of a container, or of its `previous` one. They may have up to 16 MiB.
    pub(crate) async fn last_lines(
        &self,
        (pod, container): (&str, &str),
        previous: bool,
        lines: i64,
    ) -> Result<String> {
        let (container, limit_bytes) = (Some(container.to_owned()), Some(16 << 20));
        self.log_with(
            pod,
            &LogParams { container, previous, tail_lines: Some(lines), limit_bytes, ..LogParams::default() },
        )
        .await
    }

    async fn read_log(&self, pod: &str, container: &str, lines: LogParams) -> Result<String> {
        let params = LogParams { container: Some(container.to_owned()), limit_bytes: Some(1 << 20), ..lines };
        self.log_with(pod, &params).await
    }

    pub(crate) async fn log_with(&self, pod: &str, params: &LogParams) -> Result<String> {
        let rule = RbacRule { group: "", resource: "pods/log", verbs: "get" };
        let request = self.all::<Pod>().path().logs(pod, params);
        self.call((rule, Tries::Two), request, |client, request| async move {
            logged(request, |it| client.request_text(it)).await
        })
        .await
    }

    async fn upgrade(
        &self,
        resource: &str,
        tries: Tries,
        request: Built,
    ) -> Result<WebSocketStream<TokioIo<Upgraded>>> {
        // A WebSocket begins with a GET request, and newer servers also ask for `create`.
        let rule = RbacRule { group: "", resource, verbs: "get, create" };
        let connect = |client: kube::Client, request| async move { logged(request, |it| client.connect(it)).await };
        Ok(self.call((rule, tries), request, connect).await?.into_stream())
    }
}

/// Returns the ordinal of a StatefulSet's pod, if that is one.
pub(crate) fn ordinal(set: &str, pod: &str) -> Option<u32> {
    pod.strip_prefix(set)?.strip_prefix('-')?.parse().ok()
}

/// Whether an object is a StatefulSet that runs rqlite with the chart's scripts.
pub(crate) fn runs_rqlite(object: &Manifest) -> bool {
    object.is_kind("StatefulSet") && scripts_of(object).is_some()
}

/// Whether a StatefulSet is the pool of readers.
pub(crate) fn is_readers(set: &Manifest) -> bool {
    database_workload(set) == Some(ObjectRole::Readers)
}

/// Whether an object is the ConfigMap with the scripts of a release that has `initSql`.
pub(crate) fn has_init_sql(object: &Value) -> bool {
    object["kind"] == "ConfigMap" && ["init.sh", "cluster.env"].iter().all(|file| object["data"][file].is_string())
}

/// Returns a reference to a StatefulSet. It doesn't block a deletion, which needs another permission in some clusters.
pub(crate) fn owner_reference(set: &Manifest, controls: bool) -> Value {
    json!({ "apiVersion": "apps/v1", "kind": "StatefulSet", "name": set.name, "uid": set.uid(), "controller": controls })
}

/// Whether the first owner of an object is exactly this one, and not an earlier object with its name.
pub(crate) fn has_owner(object: &Manifest, owner: &Manifest) -> bool {
    object.metadata()["ownerReferences"][0]["uid"] == owner.uid()
}

/// Returns the objects of one kind.
pub(crate) fn of_kind<'a>(objects: &'a [Manifest], kind: &str) -> Vec<&'a Manifest> {
    objects.iter().filter(|object| object.is_kind(kind)).collect()
}

/// Returns `Kind/name`.
pub(crate) fn reference(object: &Manifest) -> String {
    object.reference().to_string()
}
