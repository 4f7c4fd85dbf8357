//! The metrics exporter: a sidecar container that turns rqlited's JSON status into Prometheus metrics.

use std::collections::BTreeMap;

use serde::Serialize;
use serde_json::{Map, Value, json};

use super::access::USERS_PATH;
use super::certificates::tls_mount;
use super::container::{MountPoint, cpu_limit, image_reference};
use super::metadata::checksum;
use super::{Access, HTTP_PORT, Mount, Names, PROBE_USER};
use crate::metrics::{METRICS, Metric, Source};
use crate::settings::{ContainerSecurity, ExporterResources, NetworkPeer, PullPolicy, Quantity, Values};

/// The folder with the exporter's configuration in its container.
const CONFIG_PATH: &str = "/etc/exporter";
/// The key of the Secret of users, and thus the file, with the password of [`PROBE_USER`].
const PASSWORD_FILE: &str = "probe-password";
/// The name of the exporter's port.
pub(super) const PORT_NAME: &str = "metrics";

/// The metrics exporter.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[non_exhaustive]
pub struct Exporter {
    /// The exporter's port.
    #[serde(skip)]
    pub port: i64,
    /// The modules of the exporter's configuration: one for each JSON answer of rqlited.
    pub modules: Value,
    /// Who may connect to the exporter; an empty list allows everyone.
    #[serde(skip)]
    pub scrapers: Vec<NetworkPeer>,
    /// The exporter's container.
    #[serde(skip)] // templates get all containers in one list
    pub container: SideCar,
    /// The volume with the exporter's configuration.
    #[serde(skip)] // templates get all volumes in one list
    pub volume: Mount,
    /// Annotations for the pods with the exporter.
    #[serde(skip)] // templates get all annotations of a pod in one map
    pub pod_annotations: BTreeMap<String, String>,
}

/// A sidecar container of the chart, with Kubernetes' field names.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct SideCar {
    name: String,
    image: String,
    image_pull_policy: PullPolicy,
    args: [String; 2],
    ports: Value,
    liveness_probe: Value,
    /// CPU and memory.
    pub resources: ExporterResources,
    security_context: ContainerSecurity,
    volume_mounts: Vec<Value>,
}

impl Exporter {
    /// Returns `None` if the exporter is disabled.
    pub(super) fn resolve(values: &Values, names: &Names, access: &Access) -> Option<Self> {
        let settings = Some(&values.metrics.exporter).filter(|exporter| exporter.enabled)?;
        let volume = Mount::read_only("metrics", CONFIG_PATH, json!({ "configMap": { "name": names.metrics } }));
        let port = settings.port.get();
        let modules = modules(access, &names.first_pod_address());
        // The exporter reads its configuration only at start, so pods restart when it changes.
        let checksum = checksum([modules.to_string().as_str()]);
        let mut pod_annotations = BTreeMap::from([("rqchart/metrics-checksum".to_owned(), checksum)]);
        if settings.scrape_annotations {
            pod_annotations.extend(scrape_annotations(port, access));
        }
        Some(Self {
            port,
            modules,
            scrapers: settings.scrapers.clone(),
            container: container(values, names, access, &volume),
            volume,
            pod_annotations,
        })
    }
}

fn container(values: &Values, names: &Names, access: &Access, config: &Mount) -> SideCar {
    let settings = &values.metrics.exporter;
    let image = &settings.image;
    let mut volume_mounts = vec![json!({ "name": config.name, "mountPath": config.path, "readOnly": true })];
    if access.authenticates {
        // Only one key of the Secret is mounted, so the exporter can't read the other passwords.
        let file = format!("{USERS_PATH}/{PASSWORD_FILE}");
        volume_mounts.push(json!({ "name": "auth", "mountPath": file, "subPath": PASSWORD_FILE, "readOnly": true }));
    }
    if let Some(MountPoint { volume, path }) = client_tls_mount(access) {
        volume_mounts.push(json!({ "name": volume, "mountPath": path, "readOnly": true }));
    }
    SideCar {
        name: names.exporter.clone(),
        image: image_reference(&image.registry, &image.repository, image.tag.as_str(), image.digest.as_ref()),
        image_pull_policy: image.pull_policy,
        args: [format!("--config.file={CONFIG_PATH}/config.yml"), format!("--web.listen-address=:{}", settings.port)],
        ports: json!([{ "name": PORT_NAME, "containerPort": settings.port }]),
        // There is no readiness probe: the database must stay reachable while its metrics are not.
        liveness_probe: json!({
            "httpGet": { "path": "/", "port": PORT_NAME }, "periodSeconds": 30, "timeoutSeconds": 5,
        }),
        resources: resources(values),
        security_context: ContainerSecurity::default(),
        volume_mounts,
    }
}

fn resources(values: &Values) -> ExporterResources {
    let mut resources = values.metrics.exporter.resources.clone();
    let ExporterResources { requests, limits } = &mut resources;
    limits.cpu = cpu_limit(values, limits.cpu.as_ref(), requests.cpu.as_ref(), &Quantity::known("100m"));
    resources
}

/// Returns the volume with the certificate for the HTTP API, if that uses TLS.
fn client_tls_mount(access: &Access) -> Option<MountPoint> {
    access.tls.sides().find(|side| side.name == "client").map(|side| tls_mount(&side))
}

/// Returns the exporter's modules: how to connect to rqlited, and which metrics to read from each answer.
fn modules(access: &Access, first_pod_address: &str) -> Value {
    let mut client = Map::from_iter([("follow_redirects".to_owned(), false.into())]);
    if access.authenticates {
        let password_file = format!("{USERS_PATH}/{PASSWORD_FILE}");
        client.insert("basic_auth".into(), json!({ "username": PROBE_USER, "password_file": password_file }));
    }
    if let Some(MountPoint { path, .. }) = client_tls_mount(access) {
        // The exporter connects to 127.0.0.1, which isn't in the certificate. All pods have the same certificate, so it
        // is always valid for the first pod's name.
        let mut tls = json!({ "ca_file": format!("{path}/ca.crt"), "server_name": first_pod_address });
        if access.is_mutual {
            tls["cert_file"] = format!("{path}/tls.crt").into();
            tls["key_file"] = format!("{path}/tls.key").into();
        }
        client.insert("tls_config".into(), tls);
    }
    let module = |source: Source| {
        let metrics: Vec<_> = METRICS.iter().filter(|metric| metric.source == source).map(metric_config).collect();
        (source.module().to_owned(), json!({ "http_client_config": client, "metrics": metrics }))
    };
    Source::ALL.into_iter().map(module).collect::<Map<_, _>>().into()
}

/// Returns a metric in the form of the exporter's configuration.
fn metric_config(metric: &Metric) -> Value {
    let json_path = |path: &str| if path.starts_with('.') { format!("{{ {path} }}") } else { path.to_owned() };
    let labels: Map<_, _> =
        metric.labels.iter().map(|(name, path)| ((*name).to_owned(), json_path(path).into())).collect();
    let mut config = json!({ "name": metric.name, "help": metric.help, "valuetype": metric.kind.name() });
    if let Some(each) = metric.each {
        // For a list, the exporter builds the metric's name from two parts, joined by `_`.
        let (prefix, suffix) = metric.name.rsplit_once('_').expect("the name of a metric contains `_`");
        config["name"] = prefix.into();
        config["type"] = "object".into();
        config["path"] = json_path(each).into();
        config["values"] = json!({ suffix: json_path(metric.value) });
    } else {
        config["path"] = json_path(metric.value).into();
    }
    if !labels.is_empty() {
        config["labels"] = labels.into();
    }
    config
}

/// Returns the URL that the exporter reads one of rqlited's answers from.
pub(super) fn target_url(source: Source, access: &Access) -> String {
    let scheme = if access.https { "https" } else { "http" };
    format!("{scheme}://127.0.0.1:{HTTP_PORT}{}", source.path())
}

/// Returns the annotations that common Prometheus configurations use to find pods.
fn scrape_annotations(port: i64, access: &Access) -> [(String, String); 5] {
    let source = Source::Status;
    let annotation = |name: &str, value: String| (format!("prometheus.io/{name}"), value);
    [
        annotation("scrape", "true".to_owned()),
        annotation("port", port.to_string()),
        annotation("path", "/probe".to_owned()),
        annotation("param_module", source.module().to_owned()),
        annotation("param_target", target_url(source, access)),
    ]
}
