//! Stands in for the StatefulSet controller and a kubelet, on an API server that has neither.

use std::hash::{BuildHasher as _, BuildHasherDefault, DefaultHasher};
use std::path::Path;
use std::sync::Mutex;

use rqchart::internal::views::{ObjectExt as _, PodView, StatefulSetView, items};
use serde_json::{Value, json};
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::UnixStream;

use super::mock::MockCluster;

const SETS: &str = "/apis/apps/v1/namespaces/default/statefulsets";
const PODS: &str = "/api/v1/namespaces/default/pods";
const CLAIMS: &str = "/api/v1/namespaces/default/persistentvolumeclaims";

/// Makes one step towards the only StatefulSet. An image with the tag `missing` can't be pulled.
///
/// `send` takes the method, the path and the body of a request. Returns `None` if nothing was to do.
pub async fn reconcile(
    send: impl AsyncFn(&str, &str, Value) -> Option<Value>,
    cluster: &Mutex<MockCluster>,
) -> Option<()> {
    let (sets, pods) = (send("GET", SETS, Value::Null).await?, send("GET", PODS, Value::Null).await?);
    let set = StatefulSetView(sets["items"].get(0)?);
    let pods: Vec<_> = items(&pods["items"]).map(PodView).collect();
    let revision = BuildHasherDefault::<DefaultHasher>::new().hash_one(set.template().json().to_string()).to_string();
    let wanted: Vec<_> = (0..set.replicas()).map(|ordinal| format!("{}-{ordinal}", set.name())).collect();
    let missing = wanted.iter().find(|name| pods.iter().all(|pod| pod.name() != *name));
    let ready = pods.iter().filter(|pod| pod.has_condition("Ready")).count();
    let is_updated = |pod: &&PodView<'_>| pod.revision() == Some(&revision);
    let surplus = pods.iter().rfind(|pod| pod.is_terminating() || !wanted.iter().any(|name| name == pod.name()));
    let outdated = pods.iter().skip(set.partition().unwrap_or(0) as usize).rfind(|pod| !is_updated(pod));
    if let Some(pod) = surplus.or(outdated.filter(|_| ready == wanted.len())) {
        cluster.lock().unwrap().stop(pod.name());
        if pod.claim_names().next().is_none() {
            cluster.lock().unwrap().delete_disk(pod.name());
        }
        send("DELETE", &format!("{PODS}/{}?gracePeriodSeconds=0", pod.name()), Value::Null).await.map(drop)
    } else if let Some(name) = missing {
        let mut pod = set.template().json().clone();
        pod["metadata"]["name"] = name.as_str().into();
        pod["metadata"]["labels"]["controller-revision-hash"] = revision.as_str().into();
        pod["metadata"]["labels"]["statefulset.kubernetes.io/pod-name"] = name.as_str().into();
        pod["spec"]["nodeName"] = "worker".into();
        if let Some(mut claim) = set.claim_template("data").map(|it| it.json().clone()) {
            claim["metadata"]["name"] = format!("data-{name}").into();
            claim["spec"]["volumeName"] = name.as_str().into();
            send("POST", CLAIMS, claim).await?;
            let volume = json!({ "name": "data", "persistentVolumeClaim": { "claimName": format!("data-{name}") } });
            pod["spec"]["volumes"].as_array_mut()?.push(volume);
        }
        send("POST", PODS, pod).await?;
        let runs =
            !set.rqlite_container().image().ends_with(":missing") && !cluster.lock().unwrap().down.contains(name);
        if runs {
            cluster.lock().unwrap().start(name);
        }
        let (phase, is_ready, state) = if runs {
            ("Running", "True", json!({ "running": {} }))
        } else {
            ("Pending", "False", json!({ "waiting": { "reason": "ImagePullBackOff" } }))
        };
        let containers = [json!({ "name": set.rqlite_container().name(), "ready": runs, "state": state })];
        let conditions = [json!({ "type": "Ready", "status": is_ready })];
        let status = json!({ "phase": phase, "conditions": conditions, "containerStatuses": containers });
        send("PATCH", &format!("{PODS}/{name}/status"), json!({ "status": status })).await.map(drop)
    } else {
        let status = json!({
            "observedGeneration": set.metadata()["generation"], "replicas": pods.len(), "readyReplicas": ready,
            "updatedReplicas": pods.iter().filter(is_updated).count(), "updateRevision": revision,
            "currentRevision": pods.first().map_or(Some(&*revision), |pod| pod.revision()),
        });
        let is_known =
            status.as_object()?.iter().all(|(key, value)| set.status().get(key).unwrap_or(&json!(0)) == value);
        let patch = (!is_known).then(|| json!({ "status": status }))?;
        send("PATCH", &format!("{SETS}/{}/status", set.name()), patch).await.map(drop)
    }
}

/// With HTTP/1.0, the answer has no chunks.
pub(super) async fn request(socket: &Path, method: &str, path: &str, body: &Value) -> Option<Value> {
    let body = if body.is_null() { String::new() } else { body.to_string() };
    let kind = if method == "PATCH" { "merge-patch+json" } else { "json" };
    let headers = format!("host: localhost\r\ncontent-type: application/{kind}\r\ncontent-length: {}", body.len());
    let (mut stream, mut answer) = (UnixStream::connect(socket).await.ok()?, String::new());
    stream.write_all(format!("{method} {path} HTTP/1.0\r\n{headers}\r\n\r\n{body}").as_bytes()).await.ok()?;
    stream.read_to_string(&mut answer).await.ok()?;
    answer.split_once("\r\n\r\n")?.1.parse().ok()
}
