//! Recognizes the chart's sidecar for metrics.

use rqchart_core::internal::topology::checksum;
use serde_json::{Value, json};

use crate::Manifest;
use crate::objects::pattern::matches;
use crate::objects::views::{ContainerView, text};
use crate::uploads::file_text;

pub(crate) const CONFIG_FILE: &str = "config.yml";
const CONFIG_FLAG: &str = "--config.file=/etc/exporter/config.yml";

pub(crate) fn is_exporter(container: ContainerView<'_>) -> bool {
    container.args().next() == Some(CONFIG_FLAG)
}

/// Returns the port of a container, if it is the exporter of the chart's defaults. Its resources may differ.
pub(crate) fn port_if_default(container: ContainerView<'_>) -> Option<u64> {
    let port = container.port_numbers().next()?;
    let expected = json!({
        "name": "metrics",
        "image": "quay.io/prometheuscommunity/json-exporter:v0.7.0",
        "imagePullPolicy": "IfNotPresent",
        "args": [CONFIG_FLAG, format!("--web.listen-address=:{port}")],
        "ports": [{ "name": "metrics", "containerPort": port }],
        "livenessProbe": { "httpGet": { "path": "/", "port": "metrics" }, "periodSeconds": 30, "timeoutSeconds": 5 },
        "securityContext": {
            "allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": { "drop": ["ALL"] },
        },
        "resources": container.0["resources"],
        "volumeMounts": container.0["volumeMounts"],
    });
    let is_read = |mount: &Value| {
        mount["readOnly"] == true && text(mount, "/name").is_some_and(|name| matches("metrics|auth|client-tls", name))
    };
    let has_config = container.mounts().any(|mount| mount["mountPath"] == "/etc/exporter");
    (*container.0 == expected && has_config && container.mounts().all(is_read)).then_some(port)
}

/// Returns the checksum that the chart gives to pods with this ConfigMap.
pub(crate) fn config_checksum(config_map: &Manifest) -> Option<String> {
    let config: Value = serde_yaml::from_str(&file_text(config_map, CONFIG_FILE)?).ok()?;
    Some(checksum([config["modules"].to_string().as_str()]))
}
