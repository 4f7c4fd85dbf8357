//! The filters and functions that only the templates in a chart of your own have.

use std::collections::BTreeMap;
use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart_core::diagnostic::closest;
use tera::{Error, Kwargs, State, Tera, TeraResult, Value};

use super::checksum;
use super::writing::placeholders::Recording;
use crate::Chart;
use crate::chart::FILES;
use crate::render::filter;

pub(super) fn engine(chart: &Chart) -> Tera {
    let mut engine = filter::engine();
    engine.register_filter("sha256sum", |text: &str, _: Kwargs, _: &State| checksum::sha256(text));
    engine.register_filter("b64enc", |text: &str, _: Kwargs, _: &State| BASE64_STANDARD.encode(text));
    engine.register_filter("toJson", |value: &Value, _: Kwargs, _: &State| to_json(value));
    engine.register_function("config_checksum", |_: Kwargs, _: &State| {
        let marker = Recording::with_current(|recording| recording.checksum_marker.clone());
        Value::safe_string(marker.as_deref().unwrap_or(checksum::MARKER))
    });

    let below = |(path, text): (&str, &str)| Some((path.strip_prefix(FILES)?.to_owned(), text.to_owned()));
    let files = Arc::new(Files(chart.files().filter_map(below).collect()));
    let same = Arc::clone(&files);
    engine.register_function("file", move |arguments: Kwargs, _: &State| files.one(arguments.must_get("path")?));
    engine.register_function("files", move |arguments: Kwargs, _: &State| {
        same.below(arguments.get("folder")?.unwrap_or_default())
    });
    engine
}

/// Keys are sorted, as in Helm.
fn to_json(value: &Value) -> TeraResult<String> {
    if value.is_undefined() {
        return Err(Error::message("undefined value"));
    }
    let mut json = serde_json::to_value(value).map_err(Error::message)?;
    json.sort_all_objects();
    Ok(json.to_string())
}

/// The texts of the chart's files, by their paths below `files/`.
struct Files(BTreeMap<String, String>);

impl Files {
    fn one(&self, path: &str) -> TeraResult<String> {
        self.0.get(path).cloned().ok_or_else(|| self.missing(path))
    }

    /// Returns a mapping from the rest of each path to its text.
    fn below(&self, folder: &str) -> TeraResult<Value> {
        let prefix = if folder.is_empty() { String::new() } else { format!("{}/", folder.trim_end_matches('/')) };
        let found = self.0.iter().filter_map(|(path, text)| Some((path.strip_prefix(&prefix)?, text)));
        let found: BTreeMap<_, _> = found.collect();
        if found.is_empty() { Err(self.missing(&prefix)) } else { Value::try_from_serializable(&found) }
    }

    fn missing(&self, path: &str) -> Error {
        let hint = match closest(path, self.0.keys().map(String::as_str)) {
            _ if path.starts_with(FILES) => format!("leave out {FILES}"),
            Some(similar) => format!("did you mean {similar:?}?"),
            None => "only UTF-8 text in the chart's own folder can be read".to_owned(),
        };
        Error::message(format!("the chart has no {FILES}{path}: {hint}"))
    }
}
