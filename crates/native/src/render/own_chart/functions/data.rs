//! The filters that read and merge data. No error quotes the input, which may be a password.

use tera::{Error, Kwargs, State, TeraResult, Value};

use crate::objects::documents;
use crate::render::own_chart::writing::placeholders::Recording;

pub(super) fn b64dec(text: &str, arguments: Kwargs, state: &State) -> TeraResult<String> {
    // Programs break long lines of Base64.
    let text = text.replace(['\r', '\n'], "");
    tera_contrib::base64::b64_decode(&text, arguments, state)
        .map_err(|_| Error::message("this isn't UTF-8 text in Base64"))
}

pub(super) fn from_json(text: &str) -> TeraResult<Value> {
    let inspected = Recording::note_parsed(text, true);
    let text = inspected.as_deref().unwrap_or(text);
    let invalid = |error: serde_json::Error| Error::message(format!("line {} of this text isn't JSON", error.line()));
    derived(&serde_json::from_str(text).map_err(invalid)?)
}

/// Reads one document as Kubernetes and Helm do.
pub(super) fn from_yaml(text: &str) -> TeraResult<Value> {
    let inspected = Recording::note_parsed(text, false);
    let text = inspected.as_deref().unwrap_or(text);
    let documents = documents::read(text).into_iter().collect::<Result<Vec<_>, _>>().map_err(|finding| {
        let line = finding.location.as_ref().map_or(1, |at| at.line);
        Error::message(format!("line {line} of this text isn't YAML"))
    })?;
    match &documents[..] {
        [] => Ok(Value::none()),
        [(value, _)] => derived(value),
        _ => Err(Error::message(r#"this text has several documents: split it first, with split(pat="\n---\n")"#)),
    }
}

fn derived(json: &serde_json::Value) -> TeraResult<Value> {
    let value = Value::try_from_serializable(json)?;
    Recording::note_derived(&value);
    Ok(value)
}

/// `a | merge(with=b)`: the entries of `b` win, and mappings are merged at each level. A missing mapping counts as empty.
pub(super) fn merge(value: &Value, arguments: &Kwargs) -> TeraResult<Value> {
    let other = arguments.must_get::<Value>("with")?;
    let mapping = |value: &Value| match value {
        _ if value.is_map() => Ok(value.clone()),
        _ if value.is_undefined() || value.is_none() => Ok(tera::value::Map::new().into()),
        _ => Err(Error::message("merge takes two mappings. To join lists, write [...first, ...second]")),
    };
    merged(&mapping(value)?, &mapping(&other)?, 0)
}

fn merged(base: &Value, over: &Value, depth: usize) -> TeraResult<Value> {
    let (Some(base), Some(over)) = (base.as_map(), over.as_map()) else { return Ok(over.clone()) };
    super::check_depth(depth)?;
    let mut result = base.clone();
    for (key, value) in over {
        let value = base.get(key).map_or_else(|| Ok(value.clone()), |earlier| merged(earlier, value, depth + 1))?;
        result.insert(key.clone(), value);
    }
    Ok(result.into())
}
