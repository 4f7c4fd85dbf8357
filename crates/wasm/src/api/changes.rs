//! Edits of the text, and the effects of settings: the lines that come from each, and the difference between two texts.

use rqchart::internal::diff::Difference;
use rqchart::internal::diff::origins::Origins;
use rqchart::internal::{diff, diff::origins, input, values};
use rqchart_core::diagnostic::Finding;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::preview::{FILE, Preview, merge, render, shown_values};
use super::request::{Input, ReleaseTarget};

/// A setting to write into the text or to remove from it.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct EditRequest {
    /// The release for the preview of the edited text. Absent if the text is a scenario.
    #[serde(default)]
    release: Option<ReleaseTarget>,
    text: String,
    /// JSON pointer to the setting.
    path: String,
    /// The new value. Absent: remove the setting.
    #[serde(default, deserialize_with = "present")]
    #[schemars(with = "Value")]
    value: Option<Value>,
    /// The old index or key, to move or rename an entry of the same list or map. Its text stays.
    #[serde(default)]
    from: Option<String>,
    /// Where the new value is written. It keeps its spelling and its comments, and so its findings.
    #[serde(default)]
    source: Option<ValueSource>,
}

/// A value in a text.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
struct ValueSource {
    /// A YAML mapping. Absent: the text that is edited.
    #[serde(default)]
    text: Option<String>,
    /// JSON pointer to the value.
    path: String,
}

/// Reads `null` as a value, unlike an absent field.
fn present<'de, D: serde::Deserializer<'de>>(deserializer: D) -> Result<Option<Value>, D::Error> {
    Value::deserialize(deserializer).map(Some)
}

/// The edited text, and its preview, which the page needs next.
#[derive(Serialize, JsonSchema)]
pub(super) struct Edited {
    text: String,
    preview: Option<Preview>,
}

pub(super) fn edit(request: &EditRequest) -> Result<Edited, String> {
    let EditRequest { release, text, path, value, from, source } = request;
    let with_preview = |text: &str, merged: &values::Merged<'_>| {
        let preview = release.as_ref().map(|release| Preview::of(release, text, merged)).transpose()?;
        Ok(Edited { text: text.to_owned(), preview })
    };
    let edited = match (from, source) {
        (Some(from), _) => values::move_then(FILE, text, path, from, with_preview),
        (None, Some(source)) => {
            values::copy_then(FILE, text, path, (source.text.as_ref().unwrap_or(text), &source.path), with_preview)
        }
        (None, None) => values::edit_then(FILE, text, path, value.as_ref(), with_preview),
    };
    edited.map_err(|refusal| refusal.to_string())?
}

/// Top-level keys of a text, and the top-level key that they move below.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct NestRequest {
    text: String,
    keys: Vec<String>,
    below: String,
}

pub(super) fn nest(NestRequest { text, keys, below }: &NestRequest) -> Result<String, String> {
    values::nest(text, keys, below).map_err(|refusal| refusal.to_string())
}

/// A setting to find in a text.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct LocateRequest {
    text: String,
    /// JSON pointer to the setting.
    path: String,
}

pub(super) fn locate(request: &LocateRequest) -> Option<usize> {
    let merged = values::file(FILE, request.text.as_bytes());
    merged.values().pointer(&request.path)?;
    merged.locate_key(&request.path).map(|place| place.line)
}

/// Two texts of values, for one release.
#[derive(Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct DiffRequest {
    pub(super) release: ReleaseTarget,
    pub(super) from: String,
    pub(super) to: String,
}

/// Returns the difference. Null if one of the texts is invalid.
pub(super) fn difference(request: &DiffRequest) -> Result<Option<Difference>, String> {
    let DiffRequest { release, from, to } = request;
    let (Some(old), Some(new), Ok(checked)) = (all_values(release, from), all_values(release, to), release.check())
    else {
        return Ok(None);
    };
    match diff::diff(&*release.renderer()?, &old, &new, &checked) {
        // A template can refuse values, too, for example to ask for a password.
        Err(_) if render(release, from).is_err() => Ok(None),
        result => result.map_err(|error| error.to_string()),
    }
}

/// Returns the warnings that only the new values have.
pub(super) fn new_warnings(request: &DiffRequest) -> Result<Vec<Finding>, String> {
    let old = render(&request.release, &request.from)?.findings;
    let mut new = render(&request.release, &request.to)?.findings;
    new.retain(|new| !new.is_error() && !old.iter().any(|old| (&old.path, &old.message) == (&new.path, &new.message)));
    Ok(new)
}

/// Returns the settings that write each line. Null if the values are invalid.
pub(super) fn origins(Input { release, text }: &Input) -> Result<Option<Origins>, String> {
    let (Some(values), Ok(checked)) = (all_values(release, text), release.check()) else { return Ok(None) };
    origins::origins(&*release.renderer()?, &values, &checked).map_err(|error| error.to_string())
}

/// Returns a text of values over those of the chart. `None` if it has syntax errors, or if the chart is missing.
pub(super) fn all_values(release: &ReleaseTarget, text: &str) -> Option<Value> {
    let renderer = release.renderer().ok()?;
    let merged = merge(&renderer, text);
    input::is_readable(&merged).then(|| merged.values().clone())
}

/// Parses a text of values. `None` if it has syntax errors.
pub(super) fn values(text: &str) -> Option<Value> {
    shown_values(&values::file(FILE, text.as_bytes()))
}
