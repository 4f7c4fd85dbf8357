//! Requests to the API server. Objects are [`Manifest`]s, as in the rest of rqchart.

mod exec;

use std::time::Duration;

use k8s_openapi::Resource;
use k8s_openapi::api::core::v1::Pod;
use kube::api::{DeleteParams, GetParams, ListParams, LogParams, Patch, PatchParams, PostParams};
use kube::core::Request;
use rqchart::Manifest;
use serde_json::Value;
use tokio::io::DuplexStream;

use crate::error::{Error, Result};

/// How long the API server may take for one request.
const TIMEOUT: Duration = Duration::from_secs(30);

/// The API server, for one namespace or for all.
#[derive(Clone)]
pub(crate) struct Api {
    client: kube::Client,
    namespace: Option<String>,
}

/// What a request needs in a Role.
struct Right {
    group: &'static str,
    resource: &'static str,
    verbs: &'static str,
}

impl Right {
    fn of<K: Resource>(verbs: &'static str) -> Self {
        Self { group: K::GROUP, resource: K::URL_PATH_SEGMENT, verbs }
    }

    /// A WebSocket begins with a GET request, and newer servers also ask for `create`.
    fn stream(resource: &'static str) -> Self {
        Self { group: "", resource, verbs: "get, create" }
    }
}

impl Api {
    /// Objects without a namespace need `None`.
    pub(crate) fn new(client: kube::Client, namespace: Option<&str>) -> Self {
        Self { client, namespace: namespace.map(str::to_owned) }
    }

    pub(crate) fn in_namespace(&self, namespace: Option<&str>) -> Self {
        Self::new(self.client.clone(), namespace)
    }

    pub(crate) async fn get<K: Resource>(&self, name: &str) -> Result<Option<Manifest>> {
        let request = self.path::<K>().get(name, &GetParams::default());
        Ok(self.send(Right::of::<K>("get"), request).await?.map(manifest::<K>))
    }

    /// Lists the objects that match a label selector. An empty one matches all.
    pub(crate) async fn list<K: Resource>(&self, selector: &str) -> Result<Vec<Manifest>> {
        let request = self.path::<K>().list(&ListParams::default().labels(selector));
        let mut list = self.send(Right::of::<K>("list"), request).await?.unwrap_or_default();
        let Some(Value::Array(items)) = list.get_mut("items").map(Value::take) else { return Ok(Vec::new()) };
        Ok(items.into_iter().map(manifest::<K>).collect())
    }

    pub(crate) async fn create<K: Resource>(&self, object: &Value) -> Result<Manifest> {
        let request = self.path::<K>().create(&PostParams::default(), object.to_string().into_bytes());
        let created = self.send(Right::of::<K>("create"), request).await?;
        created.map(manifest::<K>).ok_or_else(|| Error::failed("the namespace is gone"))
    }

    /// Applies a JSON merge patch.
    pub(crate) async fn patch<K: Resource>(&self, name: &str, patch: Value) -> Result<()> {
        let params = PatchParams { field_manager: Some("rqchart".to_owned()), ..PatchParams::default() };
        let request = self.path::<K>().patch(name, &params, &Patch::Merge(patch));
        let patched = self.send(Right::of::<K>("patch"), request).await?;
        patched.map(drop).ok_or_else(|| Error::failed(format!("{}/{name} is gone", K::KIND)))
    }

    /// Asks for a deletion, and doesn't wait for it. The object may be gone already.
    pub(crate) async fn delete<K: Resource>(&self, name: &str) -> Result<()> {
        let request = self.path::<K>().delete(name, &DeleteParams::background());
        self.send(Right::of::<K>("delete"), request).await.map(drop)
    }

    /// Returns the end of a container's log.
    pub(crate) async fn log(&self, pod: &str, container: &str) -> Result<String> {
        let params = LogParams { container: Some(container.to_owned()), tail_lines: Some(50), ..LogParams::default() };
        let right = Right { group: "", resource: "pods/log", verbs: "get" };
        self.call(right, self.pods().logs(pod, &params)).await
    }

    /// Connects to a port of a pod. The connection ends when the stream is dropped.
    pub(crate) async fn forward(&self, pod: &str, port: u16) -> Result<DuplexStream> {
        let mut forwarder = self.call(Right::stream("pods/portforward"), self.pods().portforward(pod, &[port])).await?;
        let stream = forwarder.take_stream(port).expect("this port was asked for");
        let error = forwarder.take_error(port).expect("this port was asked for");
        tokio::spawn(async move {
            // The kubelet reports a closed port this way, and leaves the stream open.
            error.await;
            forwarder.abort();
        });
        Ok(stream)
    }

    fn pods(&self) -> kube::Api<Pod> {
        kube::Api::namespaced(self.client.clone(), self.namespace.as_deref().unwrap_or_default())
    }

    fn path<K: Resource>(&self) -> Request {
        let root = if K::GROUP.is_empty() { "api" } else { "apis" };
        let namespace = self.namespace.as_ref().map_or_else(String::new, |name| format!("namespaces/{name}/"));
        Request::new(format!("/{root}/{}/{namespace}{}", K::API_VERSION, K::URL_PATH_SEGMENT))
    }

    /// Returns `None` if there is no such object.
    async fn send(
        &self,
        right: Right,
        request: Result<hyper::Request<Vec<u8>>, kube::core::request::Error>,
    ) -> Result<Option<Value>> {
        let send = async {
            match self.client.request(request.map_err(kube::Error::BuildRequest)?).await {
                Err(kube::Error::Api(status)) if status.code == 404 => Ok(None),
                answer => answer.map(Some),
            }
        };
        self.call(right, send).await
    }

    async fn call<T>(&self, right: Right, request: impl Future<Output = kube::Result<T>>) -> Result<T> {
        let Right { group, resource, verbs } = right;
        match tokio::time::timeout(TIMEOUT, request).await {
            Ok(Ok(answer)) => Ok(answer),
            // Admission controllers answer with the same code, and no Role helps against them.
            Ok(Err(kube::Error::Api(status))) if status.code == 403 && status.message.contains("\" cannot ") => {
                let role = self.namespace.as_ref().map_or("a ClusterRole".to_owned(), |it| format!("a Role in {it}"));
                let rule = format!("{{apiGroups: [{group:?}], resources: [{resource}], verbs: [{verbs}]}}");
                Err(Error::forbidden(format!("{}\nAdd this rule to {role}: {rule}", status.message)))
            }
            Ok(Err(kube::Error::Api(status))) if status.code == 401 => {
                Err(Error::forbidden("the API server doesn't accept the credentials of this context: log in again"))
            }
            Ok(Err(kube::Error::Api(status))) => Err(Error::failed(status.message)),
            Ok(Err(error)) => Err(Error::cannot("reach the API server", &error)),
            Err(_) => Err(Error::failed(format!("the API server gave no answer for {} s", TIMEOUT.as_secs()))),
        }
    }
}

/// The items of a list have no `kind`.
fn manifest<K: Resource>(object: Value) -> Manifest {
    let metadata = |key: &str| object["metadata"][key].as_str().map(str::to_owned);
    let (name, namespace) = (metadata("name").unwrap_or_default(), metadata("namespace"));
    Manifest { template: String::new(), path: String::new(), kind: K::KIND.to_owned(), name, namespace, object }
}

/// Returns the items of a list, or none if the value is no list.
pub(crate) fn items(value: &Value) -> impl Iterator<Item = &Value> {
    value.as_array().into_iter().flatten()
}

/// Returns the item of a list that has this `name`, or null.
pub(crate) fn named<'a>(list: &'a Value, name: &str) -> &'a Value {
    items(list).find(|item| item["name"] == name).unwrap_or(&Value::Null)
}
