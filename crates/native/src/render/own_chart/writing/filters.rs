//! The filters that [rewriting](super::rewrite) adds to templates.
//!
//! Tera calls a value *safe* if it writes that value as it is: a number, a boolean, null, or the output of `yaml` or of a template.

use std::sync::Arc;

use rqchart_core::diagnostic::closest;
use rqchart_yaml::scanner;
use saphyr_parser::Event;
use tera::value::Key;
use tera::{Error, Kwargs, State, Tera, TeraResult, Value};

use super::mistake::{Missing, Mistake};
use super::placeholders::{Purpose, Recording};
use super::rewrite::{MIXING_FILTERS, PREFIX, Rewriting};
use crate::render::templates::{MAX_OUTPUT, too_large};

/// A call of a filter that knows its site.
struct Call<'a> {
    value: &'a Value,
    site: usize,
    state: &'a State<'a>,
    rewriting: &'a Rewriting,
}

type SiteFilter = fn(&Call<'_>, &mut Recording) -> Value;

pub(super) fn register(engine: &mut Tera, rewriting: &Arc<Rewriting>) {
    let filters: [(&str, SiteFilter); 3] = [("value", write_value), ("operand", probe_operand), ("entry", probe_entry)];
    for (name, filter) in filters {
        let rewriting = Arc::clone(rewriting);
        engine.register_filter(format!("{PREFIX}{name}"), move |value: &Value, arguments: Kwargs, state: &State| {
            let site = arguments.must_get::<usize>("at")?;
            if site >= rewriting.sites.len() {
                return Err(Error::message("templates can't call this filter"));
            }
            let call = Call { value, site, state, rewriting: &rewriting };
            record(value, &|recording| filter(&call, recording))
        });
    }
    engine.register_filter(format!("{PREFIX}text"), |value: &Value, _: Kwargs, _: &State| {
        record(value, &|recording| to_text(value, recording))
    });
    for name in MIXING_FILTERS {
        let filter = move |value: &Value, arguments: Kwargs, state: &State| mix(name, value, &arguments, state);
        engine.register_filter(format!("{PREFIX}{name}"), filter);
    }
}

/// Runs a filter within the limit of the output. Without a recording, the value passes unchanged.
fn record(value: &Value, filter: &dyn Fn(&mut Recording) -> Value) -> TeraResult<Value> {
    let limited = |recording: &mut Recording| {
        let result = filter(recording);
        let size = recording.size.max(result.as_str().map_or(0, str::len));
        if size > MAX_OUTPUT { Err(Error::message(too_large())) } else { Ok(result) }
    };
    Recording::with_current(limited).unwrap_or_else(|| Ok(value.clone()))
}

/// Returns a placeholder, unless the value is safe.
fn write_value(call: &Call<'_>, recording: &mut Recording) -> Value {
    let Call { value, site, .. } = *call;
    if value.is_undefined() && !call.is_entry_of_mapping() {
        recording.mistakes.entry(site).or_insert_with(|| Mistake::Undefined(call.missing()));
        return recording.add(site, "".into());
    }
    if value.is_undefined() || value.is_none() {
        probe_operand(call, recording);
        return Value::none();
    }
    let is_inspected = recording.purpose == Purpose::Inspect && (value.is_number() || call.is_scalar_of_yaml_filter());
    if value.is_safe() && !is_inspected { value.clone() } else { recording.add(site, value.clone()) }
}

/// Notes a value that becomes empty text.
fn probe_operand(call: &Call<'_>, recording: &mut Recording) -> Value {
    if recording.purpose == Purpose::Inspect && (call.value.is_undefined() || call.value.is_none()) {
        recording.missing.entry(call.site).or_insert_with(|| call.missing());
    }
    call.value.clone()
}

/// Notes a missing value in a list or mapping, where null is an ordinary value.
fn probe_entry(call: &Call<'_>, recording: &mut Recording) -> Value {
    if call.value.is_none() { Value::none() } else { probe_operand(call, recording) }
}

/// Turns the output of a template into ordinary text, so that hashes, comparisons and other filters see its values.
fn to_text(value: &Value, recording: &mut Recording) -> Value {
    let (Some(output), true) = (value.as_str(), value.is_safe()) else { return value.clone() };
    let stays_safe = recording.find(output).iter().all(|(_, written)| written.value.is_safe());
    let (text, mistakes) = recording.exact_text(output);
    recording.mistakes.extend(mistakes);
    if stays_safe { Value::safe_string(&text) } else { text.into() }
}

/// Calls one of Tera's filters. If that would escape a part of its input, all of the input counts as ordinary text.
fn mix(name: &str, value: &Value, arguments: &Kwargs, state: &State) -> TeraResult<Value> {
    state.call_filter(name, value, arguments.clone()).or_else(|_| {
        let arguments = arguments.iter().map(|(key, value)| (key.clone(), without_safety(value))).collect();
        let name = if name == "escape" { "escape_html" } else { name };
        state.call_filter(name, &without_safety(value), Kwargs::new(Arc::new(arguments)))
    })
}

fn without_safety(value: &Value) -> Value {
    let ordinary = |value: &Value| value.as_str().map_or_else(|| value.clone(), Value::normal_string);
    match value.as_array() {
        Some(items) => items.iter().map(ordinary).collect::<Vec<_>>().into(),
        None => ordinary(value),
    }
}

impl Call<'_> {
    fn path(&self) -> &str {
        self.rewriting.sites[self.site].path.as_deref().unwrap_or_default()
    }

    fn lookup(&self, path: &str) -> Option<Value> {
        let mut keys = path.split('.');
        let root = self.state.get::<Value>(keys.next()?).ok()??;
        keys.try_fold(root, |value, key| value.as_map()?.get(&Key::from(key.to_owned())).cloned())
    }

    /// Tera writes nothing for a key that exists, but has an undefined value.
    fn is_entry_of_mapping(&self) -> bool {
        self.lookup(self.path()).is_some()
    }

    fn missing(&self) -> Missing {
        let is_null = self.value.is_none();
        Missing { is_null, similar: if is_null { None } else { self.similar_path() } }
    }

    fn similar_path(&self) -> Option<String> {
        let Some((parent, key)) = self.path().rsplit_once('.') else {
            let defined = self.rewriting.variables.iter().filter(|name| self.lookup(name).is_some());
            let own_value = Some(format!("custom.{}", self.path())).filter(|path| self.lookup(path).is_some());
            return own_value.or_else(|| closest(self.path(), defined.map(String::as_str)).map(str::to_owned));
        };
        let fields = self.lookup(parent)?;
        let others = fields.as_map()?.keys().filter_map(|name| name.as_str()).filter(|name| *name != key);
        Some(format!("{parent}.{}", closest(key, others)?))
    }

    fn is_scalar_of_yaml_filter(&self) -> bool {
        let is_collection = |text: &str| {
            let mut events = scanner::events(text).map_while(Result::ok).take(3);
            events.any(|(event, _)| matches!(event, Event::MappingStart(..) | Event::SequenceStart(..)))
        };
        let is_filtered = self.rewriting.sites[self.site].last_filter == "yaml";
        is_filtered && self.value.as_str().is_some_and(|text| !is_collection(text))
    }
}
