//! The charts that the page has loaded. A release names its chart, so an answer depends only on its request and on that chart.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::rc::Rc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart::Renderer;
use rqchart::internal::chart::{ChangedDefault, ChartDefaults};
use rqchart::internal::{KeyComments, chart::archive, input, key_comments, link};
use rqchart_core::internal::CUSTOM;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

thread_local! {
    /// By their ids. They keep their parsed templates, because parsing takes longer than rendering.
    static RENDERERS: RefCell<BTreeMap<Option<String>, Rc<Renderer>>> = RefCell::new([(None, Rc::new(Renderer::built_in()))].into());
}

/// Returns a loaded chart, or the built-in one.
pub(super) fn renderer(id: Option<&str>) -> Result<Rc<Renderer>, String> {
    let found = RENDERERS.with_borrow(|all| all.get(&id.map(str::to_owned)).cloned());
    found.ok_or_else(|| format!("the chart {} is missing", id.unwrap_or_default().replace('@', " ")))
}

/// The package of a chart.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct LoadRequest {
    /// Its bytes, as base64.
    archive: String,
}

/// A chart of the user's own. All of its texts are a stranger's input.
#[derive(Serialize, JsonSchema)]
pub(super) struct OwnChart {
    /// `NAME@VERSION`, by which releases name it.
    id: String,
    name: String,
    version: String,
    /// From its `Chart.yaml`, or empty text.
    description: String,
    /// Its `README.md`, or empty text.
    readme: String,
    /// Its default version of rqlite.
    rqlite: String,
    /// The JSON Schema of its own values, without references. Null if it has none.
    schema: Value,
    /// Its `values.yaml`.
    values: Value,
    /// The text of that file, for the examples in its comments.
    text: String,
    /// The comments in that file.
    comments: Vec<KeyComments>,
    /// What to keep for a comparison with a later version.
    defaults: ChartDefaults,
}

/// Loads a chart. It replaces one with the same name and version.
pub(super) fn load(request: &LoadRequest) -> Result<OwnChart, String> {
    let bytes = BASE64_STANDARD.decode(&request.archive).map_err(|error| error.to_string())?;
    let renderer = archive::unpack(&bytes).and_then(Renderer::new).map_err(|error| error.to_string())?;
    let (chart, info) = (renderer.chart(), renderer.chart().info().clone());
    let mut schema = chart.values_schema().map_err(|error| error.to_string())?;
    let defaults = renderer.merge(&[]);
    let text = if input::is_readable(&defaults) { chart.own_values() } else { None };
    let loaded = OwnChart {
        id: link::chart_id(chart),
        name: info.name,
        version: info.version,
        description: chart.description(),
        readme: chart.file("README.md").unwrap_or_default().to_owned(),
        rqlite: info.app_version,
        schema: schema["properties"][CUSTOM].take(),
        values: defaults.into_values(),
        text: text.unwrap_or_default().to_owned(),
        comments: text.map_or_default(key_comments),
        defaults: ChartDefaults::read(chart),
    };
    RENDERERS.with_borrow_mut(|all| all.insert(Some(loaded.id.clone()), Rc::new(renderer)));
    Ok(loaded)
}

/// Two versions of a chart, and the user's values.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct DefaultsRequest {
    /// The defaults of the version that the values were made for.
    from: ChartDefaults,
    /// The id of a loaded chart. Null for the built-in one.
    to: Option<String>,
    values: Value,
}

pub(super) fn changed_defaults(
    DefaultsRequest { from, to, values }: &DefaultsRequest,
) -> Result<Vec<ChangedDefault>, String> {
    Ok(ChartDefaults::read(renderer(to.as_deref())?.chart()).changes_since(from, values))
}
