//! The variables of templates in a chart of your own: those of the built-in chart, and more for an application.
//!
//! Users' templates refer to the fields by name, so a field cannot be renamed or removed.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::LazyLock;

use rqchart_core::internal::{CUSTOM, kinds};
use rqchart_core::release::{ApiVersions, ChartInfo, KubeVersion};
use rqchart_core::topology::Topology;
use serde::Serialize;
use tera::Value;
use tera::value::{Key, Map};

use crate::Error;
use crate::render::{Job, context, templates};

/// The API versions that each supported Kubernetes has, besides `v1`.
const BUILT_IN_APIS: &str = "admissionregistration.k8s.io/v1 apiextensions.k8s.io/v1 apiregistration.k8s.io/v1 apps/v1 \
    authentication.k8s.io/v1 authorization.k8s.io/v1 autoscaling/v1 autoscaling/v2 batch/v1 certificates.k8s.io/v1 \
    coordination.k8s.io/v1 discovery.k8s.io/v1 events.k8s.io/v1 networking.k8s.io/v1 node.k8s.io/v1 policy/v1 \
    rbac.authorization.k8s.io/v1 scheduling.k8s.io/v1 storage.k8s.io/v1";

/// The variable `chart`.
#[derive(Serialize)]
struct ChartVariable<'a> {
    name: &'a str,
    version: &'a str,
    /// The labels for the chart's own objects. By them, rqchart knows that an object belongs to the release.
    labels: BTreeMap<String, String>,
    /// The labels that select the chart's own pods, and none of the database.
    selector: BTreeMap<String, String>,
}

/// The variable `database`: how an application connects.
#[derive(Serialize)]
struct Database<'a> {
    /// These three are `None` without a Service for clients.
    url: Option<String>,
    host: Option<String>,
    port: Option<i64>,
    /// The name of the Secret of `auth.generate` or `auth.existingSecret`.
    users_secret: Option<&'a str>,
    /// The passwords of `auth.users`, by the user's name.
    passwords: BTreeMap<&'a str, &'a str>,
}

pub(super) fn build(Job { renderer, topology, custom, .. }: Job<'_>) -> Result<tera::Context, Error> {
    let mut variables = templates::variables(&context::build(topology, &renderer.chart))?;
    variables.insert("chart", &chart(renderer.chart.info(), topology));
    variables.insert("database", &database(topology));
    variables.insert_value("kubernetes", kubernetes(topology));
    if !custom.is_null() {
        variables.insert(CUSTOM, custom);
    }
    Ok(variables)
}

fn chart<'a>(info: &'a ChartInfo, topology: &Topology) -> ChartVariable<'a> {
    let mut selector = topology.metadata.selector("application");
    selector.insert("app.kubernetes.io/name".to_owned(), info.name.clone());
    let mut labels = topology.metadata.labels.clone();
    // These describe the database.
    labels.retain(|key, _| !["app.kubernetes.io/version", "helm.sh/chart"].contains(&key.as_str()));
    labels.extend(selector.clone());
    ChartVariable { name: &info.name, version: &info.version, labels, selector }
}

fn database(topology: &Topology) -> Database<'_> {
    let (service, auth) = (topology.services.client.as_ref(), &topology.access.auth);
    let host = service.map(|service| format!("{}.{}.svc", service.name, topology.namespace));
    let port = service.map(|service| service.port);
    let scheme = if topology.access.https { "https" } else { "http" };
    Database {
        url: host.as_ref().zip(port).map(|(host, port)| format!("{scheme}://{host}:{port}")),
        host,
        port,
        users_secret: topology.access.external_users.as_deref(),
        passwords: auth.users.iter().map(|user| (user.username.as_str(), user.password.as_str())).collect(),
    }
}

/// Returns the variable `kubernetes`.
fn kubernetes(topology: &Topology) -> Value {
    static WITHOUT_LIST: LazyLock<Value> = LazyLock::new(|| apis(&ApiVersions::default()));
    let version @ KubeVersion { major, minor } = topology.kube_version;
    let has_list = topology.api_versions.listed().next().is_some();
    let fields = [
        ("version", version.to_string().into()),
        ("major", major.into()),
        ("minor", minor.into()),
        ("apis", if has_list { apis(&topology.api_versions) } else { WITHOUT_LIST.clone() }),
    ];
    fields.into_iter().map(|(name, value)| (name.into(), value)).collect::<Map>().into()
}

/// As in Helm, an API of a CustomResourceDefinition is missing unless it is listed. A listed kind includes its version.
fn apis(listed: &ApiVersions) -> Value {
    let mut apis = BTreeSet::new();
    for version in BUILT_IN_APIS.split(' ').chain(["v1"]) {
        let group = version.split_once('/').map_or("", |(group, _)| group);
        let usual_kinds = kinds::all().filter(|kind| kind.group == group);
        apis.extend(usual_kinds.map(|kind| format!("{version}/{}", kind.name)).chain([version.to_owned()]));
    }
    for api in listed.listed() {
        let version = api.rsplit_once('/').filter(|(_, kind)| kind.starts_with(char::is_uppercase));
        apis.extend(version.map(|(version, _)| version).into_iter().chain([api]).map(str::to_owned));
    }
    apis.into_iter().map(Value::from).collect::<Vec<_>>().into()
}

/// Returns the variables that the filter `tpl` can fill in. None has a password.
pub(super) fn for_tpl(get: &dyn Fn(&str) -> Option<Value>) -> Map {
    let mut variables: Map = ["release", "namespace", "chart", "names", "database"]
        .into_iter()
        .filter_map(|name| Some((Key::from(name), get(name)?)))
        .collect();
    if let Some(database) = variables.get_mut(&Key::from("database")) {
        let field = |name: &'static str| Some((Key::from(name), database.get_from_path(name)?.clone()));
        *database = ["url", "host", "port"].into_iter().filter_map(field).collect::<Map>().into();
    }
    variables
}
