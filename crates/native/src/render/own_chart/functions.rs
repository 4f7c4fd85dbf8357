//! The filters and functions that only the templates in a chart of your own have.

mod data;
mod tpl;

use std::collections::BTreeMap;
use std::sync::Arc;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart_core::internal::diagnostic::closest;
use tera::{Error, Kwargs, State, Tera, TeraResult, Value};

use super::checksum;
use super::writing::placeholders::{Origin, Recording};
use crate::Chart;
use crate::chart::FILES;
use crate::render::filter;

pub(super) fn engine(chart: &Chart) -> Tera {
    let mut engine = filter::engine();
    engine.register_filter("yaml", yaml);
    engine.register_filter("sha256sum", |value: &Value, _: Kwargs, _: &State| {
        text("sha256sum", value).map(checksum::sha256)
    });
    engine.register_filter("b64enc", |value: &Value, _: Kwargs, _: &State| {
        text("b64enc", value).map(|text| BASE64_STANDARD.encode(text))
    });
    engine.register_filter("b64dec", data::b64dec);
    engine.register_filter("toJson", |value: &Value, _: Kwargs, _: &State| to_json(value));
    engine.register_filter("fromJson", |text: &str, _: Kwargs, _: &State| data::from_json(text));
    engine.register_filter("fromYaml", |text: &str, _: Kwargs, _: &State| data::from_yaml(text));
    engine.register_filter("merge", |value: &Value, arguments: Kwargs, _: &State| data::merge(value, &arguments));
    engine.register_filter("tpl", |value: &Value, arguments: Kwargs, state: &State| {
        tpl::filter(value, &arguments, state)
    });
    engine.register_filter("urlencode", tera_contrib::urlencode::urlencode);
    engine.register_filter("urlencode_strict", tera_contrib::urlencode::urlencode_strict);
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

/// Returns the input of a filter that takes only text.
fn text<'v>(filter: &str, value: &'v Value) -> TeraResult<&'v str> {
    let conversion = match value {
        _ if value.is_undefined() || value.is_none() => r#"this value is null or undefined: write (VALUE or "")"#,
        _ if value.is_map() || value.is_array() => "write VALUE | yaml(indent=0, lead=false)",
        _ => "write VALUE | str",
    };
    value.as_str().ok_or_else(|| Error::message(format!("{filter} takes text: {conversion} | {filter}")))
}

/// A loop can nest a value deeply enough to exhaust the stack.
fn check_depth(depth: usize) -> TeraResult<()> {
    const MAX_DEPTH: usize = 200;
    if depth > MAX_DEPTH { Err(Error::message(format!("this value has more than {MAX_DEPTH} levels"))) } else { Ok(()) }
}

fn yaml(value: &Value, arguments: Kwargs, state: &State) -> TeraResult<Value> {
    let result = filter::yaml(value, arguments, state)?;
    if let Some(text) =
        result.as_str().filter(|text| text.contains('\n') || !value.is_string() && value.len() > Some(0))
    {
        Recording::note_origin(text, |_| Some(Origin::Yaml(value.clone())));
    }
    Ok(result)
}

/// Keys are sorted, as in Helm.
fn to_json(value: &Value) -> TeraResult<String> {
    if value.is_undefined() {
        return Err(Error::message("undefined value"));
    }
    let mut json = serde_json::to_value(value).map_err(Error::message)?;
    json.sort_all_objects();
    let text = json.to_string();
    Recording::note_origin(&text, |_| Some(Origin::Json));
    Ok(text)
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
