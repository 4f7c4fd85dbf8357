//! Values that leave the page: in a link with their release and a scenario, or into the browser's storage.

use rqchart::internal::link::{self, FreeText, Shared, Sharing, State};
use rqchart::internal::{self, Concealed};
use rqchart_core::diagnostic::Finding;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::changes::values;
use super::request::{Input, ReleaseTarget};

/// A release and its values, for a link.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct ShareRequest {
    release: ReleaseTarget,
    /// The text of `values.yaml`.
    text: String,
    /// Whether the release runs already.
    #[serde(default)]
    running: bool,
    /// The free texts that the user has chosen for the link, as JSON pointers.
    #[serde(default)]
    chosen: Vec<String>,
    /// The values that an earlier link has left out, and that nobody has entered since.
    #[serde(default)]
    missing: Vec<String>,
}

/// A link, and the texts that the user can choose for it.
#[derive(Serialize, JsonSchema)]
pub(super) struct Offer {
    pub(super) shared: Shared,
    texts: Vec<FreeText>,
}

/// A link to open.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct OpenRequest {
    /// The link, or an address that ends with `#` and the link.
    link: String,
}

/// The content of a link.
#[derive(Serialize, JsonSchema)]
pub(super) struct Opened {
    release: ReleaseTarget,
    /// Its values, as the text of `values.yaml`.
    text: String,
    /// The same as JSON.
    values: Value,
    /// The values that the link leaves out, as JSON pointers.
    omitted: Vec<String>,
    /// Whether the release runs already.
    running: bool,
}

pub(super) fn offer(request: &ShareRequest) -> Result<Offer, String> {
    let ShareRequest { release, text, running, chosen, missing } = request;
    let values = values(text).ok_or("the values cannot be read")?;
    let renderer = release.renderer()?;
    let sharing = Sharing { chart: release.chart.as_ref().map(|_| renderer.chart()), chosen, missing };
    let (mut shared, texts) = sharing.share(&release.clone().into(), &values).map_err(|finding| finding.message)?;
    if *running {
        shared.link = link::mark_running(&shared.link);
    }
    Ok(Offer { shared, texts })
}

pub(super) fn conceal(Input { release, text }: &Input) -> Option<Concealed> {
    // Without its chart, only the names and the contents of values show which are secrets.
    let renderer = release.chart.as_ref().and_then(|_| release.renderer().ok());
    internal::conceal(text, renderer.as_ref().map(|renderer| renderer.chart()))
}

pub(super) fn open(request: &OpenRequest) -> Result<Opened, String> {
    let message = |finding: Finding| match finding.hint {
        Some(hint) => format!("{}: {hint}", finding.message),
        None => finding.message,
    };
    let state = link::open(&request.link).map_err(|finding| message(*finding))?;
    let text = state.text();
    let State { release, values, omitted } = state;
    let running = link::is_running(&request.link);
    let chart = link::chart(&request.link).map_err(|finding| message(*finding))?;
    Ok(Opened { release: ReleaseTarget { chart, ..release.into() }, text, values: values.into(), omitted, running })
}

/// A link, and a scenario to add to it.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct AttachRequest {
    link: String,
    /// The scenario, as YAML.
    text: String,
}

/// A link.
#[derive(Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Link {
    link: String,
}

pub(super) fn attach(request: &AttachRequest) -> Link {
    let merged = rqchart::values::file(super::simulations::FILE, request.text.as_bytes());
    Link { link: link::with_scenario(&request.link, merged.values()) }
}

/// Returns the scenario of a link, which `play` checks. Null if the link has none.
pub(super) fn attached(request: &Link) -> Result<Option<String>, String> {
    let scenario = link::scenario(&request.link).map_err(|finding| finding.message)?;
    Ok(scenario.as_ref().map(rqchart::internal::yaml_document))
}
