//! A store for backups in a pod.

use serde_json::json;

use super::checks::{ROLLOUT, eventually, is_ready, require};
use super::namespace::Namespace;
use crate::drill::Outcome;

/// The arguments for an S3 server. With an `ETag`, rclone would hash the whole object for each part of a download.
pub const S3: &str = "s3 --auth-key test-access,test-secret --etag-hash ''";

/// Starts a pod and a Service with this name, in which rclone serves the folder `/store` on port 9000. `serve` has rclone's
/// arguments. The folder `copies` exists.
pub fn serve(namespace: &Namespace, name: &str, serve: &str) -> Outcome {
    serve_with_room(namespace, name, serve, None)
}

/// The same, but it fails to write a file of more than so many bytes, as if it were full.
pub fn serve_with_room(namespace: &Namespace, name: &str, serve: &str, room: Option<u64>) -> Outcome {
    let limit = room.map_or_else(String::new, |bytes| format!("ulimit -f {}; ", bytes / 512));
    let image = "docker.io/rclone/rclone:".to_owned() + rqchart_core::settings::UploaderImage::default().tag.as_str();
    let security = json!({
        "runAsNonRoot": true, "runAsUser": 1000, "allowPrivilegeEscalation": false,
        "capabilities": { "drop": ["ALL"] }, "seccompProfile": { "type": "RuntimeDefault" },
    });
    let serve = format!(
        "{limit}mkdir -p /store/copies && exec rclone serve {serve} /store --addr :9000 --dir-cache-time 1s --cache-dir /store/.cache"
    );
    let container = json!({
        "name": "store", "image": image, "command": ["sh", "-c", serve], "securityContext": security,
        "volumeMounts": [{ "name": "store", "mountPath": "/store" }], "readinessProbe": { "tcpSocket": { "port": 9000 } },
    });
    let spec = json!({ "containers": [container], "volumes": [{ "name": "store", "emptyDir": {} }] });
    let metadata = json!({ "name": name, "labels": { "app": name } });
    let service = json!({ "selector": { "app": name }, "ports": [{ "port": 9000 }] });
    let objects = [("Pod", spec), ("Service", service)]
        .map(|(kind, spec)| json!({ "apiVersion": "v1", "kind": kind, "metadata": metadata, "spec": spec }));
    namespace.send("create", &objects)?;
    eventually(ROLLOUT, || {
        let is_up = namespace.list("pods")?.iter().any(|pod| pod["metadata"]["name"] == name && is_ready(pod));
        require(is_up, || format!("the store {name} isn't Ready"))
    })
}
