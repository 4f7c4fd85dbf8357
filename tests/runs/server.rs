//! An API server in memory, for the namespace `default`. Its controllers finish their work before it answers.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use futures_util::FutureExt as _;
use http_body_util::{BodyExt as _, Empty};
use hyper::body::Bytes;
use hyper::{Request, Response};
use hyper_util::rt::TokioIo;
use rqchart::internal::views::{ClaimView, ObjectExt as _, ObjectView, PodView, entries};
use rqchart_live::Timestamp;
use rqchart_live::kube::Client;
use rqchart_live::kube::client::Body;
use rqchart_tests::proxy::{MockCluster, controller, sockets};
use serde_json::{Value, json};
use tokio::io::AsyncReadExt as _;

use crate::workloads::{LOG, Workloads};

pub const CLAIMS: &str = "persistentvolumeclaims";

/// The resource and the name of an object.
type Key = (String, String);
type Observer = Box<dyn Fn(&Server) + Send + Sync>;

#[derive(Clone, Default)]
struct Objects {
    live: BTreeMap<Key, Arc<Value>>,
    /// The last server-side apply of each.
    applied: BTreeMap<Key, Arc<Value>>,
    version: u64,
}

#[derive(Default)]
pub struct Server {
    objects: Mutex<Objects>,
    pub pods: Mutex<MockCluster>,
    pub workloads: Mutex<Workloads>,
    /// Is called after each change, except those of the Lease.
    pub observer: Mutex<Option<Observer>>,
    /// The requests of its clients, such as `GET /version`. A request for metadata has the verb `METADATA`.
    pub requests: Mutex<Vec<String>>,
    /// How long each answer takes.
    pub latency: Mutex<Duration>,
}

impl Server {
    pub fn new(pods: MockCluster) -> Arc<Self> {
        let server = Self { pods: pods.into(), ..Self::default() };
        let status = json!({
            "conditions": [{ "type": "Ready", "status": "True" }],
            "allocatable": { "cpu": "8", "memory": "32Gi", "ephemeral-storage": "100Gi", "pods": "99" },
        });
        let node = json!({ "name": "worker", "labels": { "kubernetes.io/os": "linux" } });
        let class =
            json!({ "name": "standard", "annotations": { "storageclass.kubernetes.io/is-default-class": "true" } });
        server.create("nodes", json!({ "metadata": node, "status": status }));
        server.create("storageclasses", json!({ "metadata": class, "allowVolumeExpansion": true }));
        server.create("namespaces", json!({ "metadata": { "name": "default" } }));
        server.into()
    }

    /// Returns a copy without the observer.
    pub fn fork(&self) -> Arc<Self> {
        let (objects, pods) = (self.objects.lock().unwrap().clone(), self.pods.lock().unwrap().clone());
        let workloads = self.workloads.lock().unwrap().clone().into();
        Self { objects: objects.into(), pods: pods.into(), workloads, ..Self::default() }.into()
    }

    /// Returns the state without its Lease, as it is some time after a run was killed.
    pub fn to_json(&self) -> Value {
        let objects = self.objects.lock().unwrap();
        let [live, applied] = [&objects.live, &objects.applied].map(|all| {
            all.iter().filter(|(key, _)| key.0 != "leases").map(|(key, object)| (key, &**object)).collect::<Vec<_>>()
        });
        json!([live, applied, objects.version, self.pods, self.workloads.lock().unwrap().events])
    }

    pub fn from_json(state: Value) -> Arc<Self> {
        let (live, applied, version, pods, events) = serde_json::from_value(state).unwrap();
        let share = |all: Vec<(Key, Value)>| all.into_iter().map(|(key, object)| (key, Arc::new(object))).collect();
        let objects = Objects { live: share(live), applied: share(applied), version }.into();
        let workloads = Workloads { events, ..Workloads::default() }.into();
        Self { objects, pods, workloads, ..Self::default() }.into()
    }

    pub fn get(&self, resource: &str, name: &str) -> Option<Arc<Value>> {
        self.objects.lock().unwrap().live.get(&(resource.to_owned(), name.to_owned())).cloned()
    }

    pub fn list(&self, resource: &str) -> Vec<Arc<Value>> {
        let objects = self.objects.lock().unwrap();
        objects.live.iter().filter(|(key, _)| key.0 == resource).map(|(_, object)| Arc::clone(object)).collect()
    }

    /// Returns the versions of the objects that decide how a run goes on.
    pub fn versions(&self) -> Vec<Value> {
        let objects = ["statefulsets", "deployments", "secrets", "jobs", CLAIMS]
            .into_iter()
            .flat_map(|resource| self.list(resource));
        objects.chain(self.get("services", "rqdb-client")).map(|it| it["metadata"]["resourceVersion"].clone()).collect()
    }

    pub fn has_same_pods(&self, other: &Self) -> bool {
        *self.pods.lock().unwrap() == *other.pods.lock().unwrap()
    }

    /// Returns why the Service for clients is closed.
    pub fn closure(&self) -> Option<String> {
        self.get("services", "rqdb-client")?["spec"]["selector"]["rqchart/closed"].as_str().map(str::to_owned)
    }

    /// Returns the database that the Service for clients leads to.
    pub fn database_of_clients(&self) -> Option<Vec<u8>> {
        self.get("services", "rqdb-client").filter(|_| self.closure().is_none())?;
        self.pods.lock().unwrap().database().cloned()
    }

    /// Lets exactly these pods of the database be unable to start.
    pub fn keep_down(&self, names: &[&str]) {
        let names: BTreeSet<_> = names.iter().map(|name| (*name).to_owned()).collect();
        let before = std::mem::replace(&mut self.pods.lock().unwrap().down, names.clone());
        for name in before.symmetric_difference(&names).filter(|name| self.get("pods", name).is_some()) {
            self.delete(&format!("pods/{name}"));
        }
    }

    /// Returns the name and the UID of each PVC.
    pub fn volumes(&self) -> BTreeSet<String> {
        self.list(CLAIMS).iter().map(|it| format!("{} {}", ObjectView(it).name(), ObjectView(it).uid())).collect()
    }

    pub fn create(&self, resource: &str, object: Value) {
        self.send("POST", &format!("/api/v1/namespaces/default/{resource}"), object);
    }

    /// Applies a JSON merge patch to `RESOURCE/NAME`.
    pub fn patch(&self, object: &str, patch: Value) {
        assert_eq!(self.send("PATCH", &format!("/api/v1/namespaces/default/{object}"), patch).0, 200, "{object}");
    }

    pub fn delete(&self, object: &str) {
        assert_eq!(
            self.send("DELETE", &format!("/api/v1/namespaces/default/{object}"), Value::Null).0,
            200,
            "{object}"
        );
    }

    pub fn client(self: &Arc<Self>) -> Client {
        let server = Arc::clone(self);
        let service = tower::service_fn(move |request: Request<Body>| {
            let server = Arc::clone(&server);
            async move {
                let (head, body) = request.into_parts();
                let wants_metadata =
                    head.headers.get("accept").is_some_and(|it| it.to_str().unwrap().contains("Metadata"));
                let verb = if wants_metadata { "METADATA" } else { head.method.as_str() };
                server.requests.lock().unwrap().push(format!("{verb} {}", head.uri));
                let latency = *server.latency.lock().unwrap();
                if !latency.is_zero() {
                    tokio::time::sleep(latency).await;
                }
                if head.headers.contains_key("upgrade") {
                    return Ok(server.upgrade(Request::from_parts(head, Empty::new())).await);
                }
                tokio::task::yield_now().await; // a run can be dropped before each request
                let body = serde_json::from_slice(&body.collect().await.unwrap().to_bytes()).unwrap_or_default();
                let (code, mut answer) = server.send(head.method.as_str(), &head.uri.to_string(), body);
                if wants_metadata {
                    for item in answer["items"].as_array_mut().into_iter().flatten() {
                        *item = json!({ "metadata": item["metadata"] });
                    }
                }
                let text = answer.as_str().map_or_else(|| answer.to_string(), str::to_owned);
                Response::builder().status(code).body(Body::from(text.into_bytes()))
            }
        });
        Client::new(service, "default")
    }

    /// Only a connection of hyper can turn into a WebSocket.
    async fn upgrade(self: Arc<Self>, request: Request<Empty<Bytes>>) -> Response<Body> {
        let (near, mut far) = tokio::io::duplex(1 << 16);
        tokio::spawn(async move {
            let mut head = Vec::new();
            while !head.ends_with(b"\r\n\r\n") {
                far.read_buf(&mut head).await.ok().filter(|count| *count > 0)?;
            }
            sockets::serve(&String::from_utf8_lossy(&head), far, &self.pods).await
        });
        let (mut sender, connection) = hyper::client::conn::http1::handshake(TokioIo::new(near)).await.unwrap();
        tokio::spawn(connection.with_upgrades());
        sender.send_request(request).await.unwrap().map(|_| Body::empty())
    }

    fn send(&self, method: &str, url: &str, body: Value) -> (u16, Value) {
        let (code, answer) = self.answer(method, url, body);
        url.split_once("job-name%3D").inspect(|(_, job)| self.end_job(job));
        if code != 200 {
            let message = format!("{method} {url}: {code}");
            let reason = if code == 409 { "AlreadyExists" } else { "" };
            return (code, json!({ "kind": "Status", "code": code, "reason": reason, "message": message }));
        }
        if method != "GET" && !["dryRun", "/leases", "reviews"].iter().any(|it| url.contains(it)) {
            self.run_controllers();
            self.observer.lock().unwrap().iter().for_each(|observe| observe(self));
        }
        (code, answer)
    }

    pub(super) fn answer(&self, method: &str, url: &str, body: Value) -> (u16, Value) {
        let (path, query) = url.split_once('?').unwrap_or((url, ""));
        let parts: Vec<_> = path.split('/').skip(if path.starts_with("/apis/") { 4 } else { 3 }).collect();
        let (resource, name) = match parts[..] {
            [] if path == "/version" => return (200, json!({ "gitVersion": "v1.34.0" })),
            [.., "migrate-of-job", "log"] => return (200, LOG.into()),
            [.., "log"] => return (404, Value::Null),
            ["selfsubjectaccessreviews"] => return (200, json!({ "status": { "allowed": true } })),
            ["namespaces", _, resource, name, ..] | [resource, name] => (resource, name),
            ["namespaces", _, resource] | [resource] => {
                (resource, body["metadata"]["name"].as_str().unwrap_or_default())
            }
            _ => return (404, Value::Null),
        };
        let (key, is_apply) = ((resource.to_owned(), name.to_owned()), query.contains("force=true"));
        let old = self.get(resource, name);
        let mut objects = self.objects.lock().unwrap();
        let mut new = match (method, &old) {
            ("GET", _) if name.is_empty() => {
                let all = objects.live.iter().filter(|(key, it)| key.0 == resource && is_selected(it, query));
                let items: Value = all.map(|(_, it)| (**it).clone()).collect();
                return (200, Value::from_iter([("items", items)]));
            }
            ("GET", Some(old)) => return (200, (**old).clone()),
            ("POST", Some(_)) => return (409, Value::Null),
            ("POST", None) => body,
            ("PATCH", Some(old)) if is_refused(resource, old, &body) => return (422, Value::Null),
            ("PATCH", _) if is_apply => {
                let mut new = old.as_deref().cloned().unwrap_or_default();
                objects.applied.get(&key).inspect(|last| remove_fields(&mut new, last));
                if !query.contains("dryRun") {
                    objects.applied.insert(key.clone(), body.clone().into());
                }
                new.pointer_mut("/spec/selector").map(Value::take); // it is replaced as a whole
                merged(new, body)
            }
            ("PATCH", Some(old)) => merged((**old).clone(), body),
            ("DELETE", Some(old)) if waits_for_deletion(resource, old) && query != "gracePeriodSeconds=0" => {
                merged((**old).clone(), json!({ "metadata": { "deletionTimestamp": "2100-01-01T00:00:00Z" } }))
            }
            ("DELETE", Some(old)) => {
                self.note_deletion(
                    old,
                    objects.live.get(&("pods".to_owned(), format!("{name}-of-job"))).map(Arc::as_ref),
                );
                if resource == "statefulsets" && body["propagationPolicy"] != "Orphan" {
                    objects.live.retain(|key, _| key.0 != "pods" || !self.stop_if_of(name, &key.1));
                }
                objects.live.retain(|it, _| *it != key && *it != ("pods".to_owned(), format!("{name}-of-job")));
                objects.applied.remove(&key);
                return (200, json!({}));
            }
            _ => return (404, Value::Null),
        };
        objects.version += 1;
        complete(&mut new, resource, old.as_deref(), objects.version);
        if !query.contains("dryRun") {
            objects.live.insert(key, new.clone().into());
        }
        (200, new)
    }

    /// Stops a pod if it belongs to a StatefulSet.
    fn stop_if_of(&self, set: &str, pod: &str) -> bool {
        let is_own = pod.rsplit_once('-').is_some_and(|(prefix, _)| prefix == set);
        if is_own {
            self.pods.lock().unwrap().stop(pod);
        }
        is_own
    }

    fn run_controllers(&self) {
        let send = async |method: &str, path: &str, body: Value| Some(self.answer(method, path, body).1);
        let mut pods = self.list("pods");
        self.run_workloads();
        loop {
            // The controller takes all pods for those of its StatefulSet.
            let of_set = async |method: &str, path: &str, body: Value| {
                let is_list = method == "GET" && path.ends_with("/pods");
                let selector = if is_list { "?labelSelector=controller-revision-hash" } else { "" };
                send(method, &format!("{path}{selector}"), body).await
            };
            for claim in self.list(CLAIMS).iter().map(|it| ObjectView(it)).filter(|it| it.is_terminating()) {
                if pods.iter().all(|pod| PodView(pod).claim_names().all(|it| it != claim.name())) {
                    self.objects.lock().unwrap().live.remove(&(CLAIMS.to_owned(), claim.name().to_owned()));
                    self.pods.lock().unwrap().delete_disk(claim.name().trim_start_matches("data-"));
                }
            }
            if controller::reconcile(of_set, &self.pods).now_or_never().flatten().is_none() {
                return;
            }
            pods = self.list("pods");
        }
    }
}

fn waits_for_deletion(resource: &str, object: &Value) -> bool {
    ["pods", CLAIMS].contains(&resource) || object["metadata"]["finalizers"].is_array()
}

/// Whether a patch changes the selector of a Deployment, or shrinks a PVC.
fn is_refused(resource: &str, old: &Value, patch: &Value) -> bool {
    let size = |claim| ClaimView(claim).requested_size().map(|size| size.millis());
    match resource {
        "deployments" => patch["spec"]["selector"].is_object() && patch["spec"]["selector"] != old["spec"]["selector"],
        CLAIMS => size(patch).is_some() && size(patch) < size(old),
        _ => false,
    }
}

/// Adds the fields that a server sets.
fn complete(object: &mut Value, resource: &str, old: Option<&Value>, version: u64) {
    let generation =
        old.map_or(1, |old| old["metadata"]["generation"].as_u64().unwrap() + u64::from(old["spec"] != object["spec"]));
    let metadata = &mut object["metadata"];
    (metadata["resourceVersion"], metadata["generation"]) = (version.to_string().into(), generation.into());
    if old.is_none() {
        (metadata["uid"], metadata["creationTimestamp"]) = (version.to_string().into(), json!(Timestamp::now()));
    }
    if !["nodes", "storageclasses", "namespaces"].contains(&resource) {
        metadata["namespace"] = "default".into();
    }
    if resource == CLAIMS {
        object["spec"]["storageClassName"] = "standard".into();
        object["status"] = json!({ "phase": "Bound", "capacity": object["spec"]["resources"]["requests"] });
    }
    if let Some((_, kind)) = [("pods", "Pod"), (CLAIMS, "PersistentVolumeClaim")].iter().find(|it| it.0 == resource) {
        (object["apiVersion"], object["kind"]) = (json!("v1"), json!(kind));
    }
}

fn is_selected(object: &Value, query: &str) -> bool {
    let selector = query.split('&').find_map(|field| field.strip_prefix("labelSelector=")).unwrap_or_default();
    let selector = selector.replace("%2F", "/");
    // Only the search for Helm's records has sets, and they come last.
    let selector = selector.split("%2Cstatus+notin").next().unwrap_or_default();
    selector.split("%2C").filter(|it| !it.is_empty()).all(|label| match label.split_once("%3D") {
        Some((key, value)) => match key.strip_suffix("%21") {
            Some(key) => ObjectView(object).label(key) != Some(value),
            None => ObjectView(object).label(key) == Some(value),
        },
        None => ObjectView(object).label(label).is_some(),
    })
}

/// Applies a JSON merge patch.
fn merged(mut object: Value, patch: Value) -> Value {
    let Value::Object(patch) = patch else { return patch };
    let mut fields = object.as_object_mut().map_or_default(std::mem::take);
    for (key, value) in patch {
        let field = fields.entry(key).or_insert(Value::Null);
        *field = merged(field.take(), value);
    }
    fields.retain(|_, value| !value.is_null());
    fields.into()
}

/// Removes the fields of an earlier apply.
fn remove_fields(object: &mut Value, applied: &Value) {
    let Some(fields) = object.as_object_mut() else { return };
    fields.retain(|key, value| {
        let Some(old) = entries(applied).get(key) else { return true };
        remove_fields(value, old);
        !entries(value).is_empty()
    });
}
