//! The variables of templates in a chart of your own: those of the built-in chart, and three more for an application.
//!
//! Users' templates refer to the fields by name, so a field cannot be renamed or removed.

use std::collections::BTreeMap;

use rqchart_core::internal::CUSTOM;
use rqchart_core::release::ChartInfo;
use rqchart_core::settings::Text;
use rqchart_core::topology::Topology;
use serde::Serialize;

use crate::Error;
use crate::render::{Job, context, templates};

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
    /// The name of the Secret in `auth.existingSecret`.
    users_secret: Option<&'a str>,
    /// The passwords of `auth.users`, by the user's name.
    passwords: BTreeMap<&'a str, &'a str>,
}

pub(super) fn build(Job { renderer, topology, custom, .. }: Job<'_>) -> Result<tera::Context, Error> {
    let mut variables = templates::variables(&context::build(topology, &renderer.chart))?;
    variables.insert("chart", &chart(renderer.chart.info(), topology));
    variables.insert("database", &database(topology));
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
        users_secret: auth.existing_secret.as_ref().map(Text::as_str),
        passwords: auth.users.iter().map(|user| (user.username.as_str(), user.password.as_str())).collect(),
    }
}
