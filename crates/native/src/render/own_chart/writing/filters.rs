//! The filters that [rewriting](super::rewrite) adds to templates.
//!
//! Tera calls a value *safe* if it writes that value as it is: a number, a boolean, null, or the output of `yaml` or of a template.

use std::sync::Arc;

use rqchart_core::internal::diagnostic::closest;
use rqchart_yaml::scanner;
use saphyr_parser::Event;
use tera::value::Key;
use tera::{Error, Kwargs, State, Tera, TeraResult, Value};

use super::exponents;
use super::mistake::{Missing, Mistake};
use super::placeholders::{Oddity, Origin, Purpose, Recording, START};
use super::reserved::PREFIX;
use super::rewrite::{MIXING_FILTERS, Rewriting};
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
    let filters: [(&str, SiteFilter); 7] = [
        ("value", write_value),
        ("operand", probe_operand),
        ("entry", probe_entry),
        ("collection", fill_in_missing),
        ("spread", fill_in_null),
        ("loop", probe_loop),
        ("default", probe_default),
    ];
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
        let filter = move |value: &Value, arguments: Kwargs, state: &State| match name {
            "indent" => indent(value, &arguments, state),
            "replace" => mix(name, value, &protect_replacement(value, arguments), state),
            _ => mix(name, value, &arguments, state),
        };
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
        if let Some(empty) = recording.empty_keys.stand_in(call.path()) {
            return recording.add(site, empty);
        }
        recording.mistakes.entry(site).or_insert_with(|| Mistake::Undefined(call.missing()));
        return recording.add(site, "".into());
    }
    if value.is_undefined() || value.is_none() {
        probe_operand(call, recording);
        return Value::none();
    }
    let needs_placeholder = match recording.purpose {
        _ if !value.is_safe() => true,
        Purpose::Render => {
            let has_exponent = exponents::for_yaml(value).is_some();
            recording.has_exponents |= has_exponent;
            has_exponent
        }
        Purpose::Inspect => value.is_number() || call.is_scalar_of_yaml_filter(),
        Purpose::InspectFiles => match value.as_str().and_then(|text| recording.origins.get(text)) {
            // Outside of a file, entries can follow other entries. As a comment, their placeholder leaves that YAML valid.
            Some(Origin::Yaml(origin)) if !origin.is_string() => {
                return Value::safe_string(&format!("#{}", recording.add(site, value.clone())));
            }
            origin => matches!(origin, Some(Origin::Yaml(_))),
        },
    };
    if needs_placeholder { recording.add(site, value.clone()) } else { value.clone() }
}

/// Notes a value that becomes empty text. A text that is joined into a file gets a placeholder.
fn probe_operand(call: &Call<'_>, recording: &mut Recording) -> Value {
    let Call { value, site, rewriting, .. } = *call;
    match recording.purpose {
        Purpose::Inspect if value.is_undefined() || value.is_none() => {
            recording.missing.entry(site).or_insert_with(|| call.missing());
        }
        Purpose::InspectFiles if value.is_string() && !value.is_safe() && rewriting.sites[site].builds_file => {
            return recording.add(site, value.clone()).to_string().into();
        }
        _ => {}
    }
    value.clone()
}

/// Gives a filter an empty list or mapping for a key without entries.
fn fill_in_missing(call: &Call<'_>, recording: &mut Recording) -> Value {
    if call.value.is_undefined() { fill_in_null(call, recording) } else { call.value.clone() }
}

/// Does the same for a spread, which can't take null either.
fn fill_in_null(call: &Call<'_>, recording: &mut Recording) -> Value {
    let is_missing = call.value.is_undefined() || call.value.is_none();
    is_missing.then(|| recording.empty_keys.stand_in(call.path())).flatten().unwrap_or_else(|| call.value.clone())
}

fn probe_loop(call: &Call<'_>, recording: &mut Recording) -> Value {
    if call.value.as_str().is_some_and(|text| !text.is_empty()) {
        recording.oddities.insert(call.site, Oddity::LoopOverText);
    }
    fill_in_null(call, recording)
}

fn probe_default(call: &Call<'_>, recording: &mut Recording) -> Value {
    if call.value.is_none() {
        recording.oddities.insert(call.site, Oddity::NullBeforeDefault);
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
    if recording.purpose == Purpose::InspectFiles {
        return if stays_safe { value.clone() } else { output.into() };
    }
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

fn indent(value: &Value, arguments: &Kwargs, state: &State) -> TeraResult<Value> {
    let result = mix("indent", value, arguments, state)?;
    if let Some((input, text)) = value.as_str().zip(result.as_str()).filter(|(input, text)| input != text) {
        let unindented = || (!value.is_safe()).then(|| Origin::Unindented(input.to_owned()));
        Recording::note_origin(text, |recording| recording.origins.get(input).cloned().or_else(unindented));
    }
    Ok(result)
}

/// Lets the check of files see a value that replaces a word in a file.
fn protect_replacement(value: &Value, arguments: Kwargs) -> Kwargs {
    let text = |name| arguments.get::<&str>(name).ok().flatten().unwrap_or_default();
    let is_inspected = Recording::with_current(|recording| recording.purpose == Purpose::InspectFiles) == Some(true);
    let is_file = value.as_str().is_some_and(|text| text.contains(':')) && !value.is_safe();
    if !(is_inspected && is_file && text("from").contains(char::is_alphabetic)) || text("to").contains(START) {
        return arguments;
    }
    let to = Recording::protect_in_file(text("to").to_owned());
    Kwargs::new(Arc::new([("from".into(), text("from").into()), ("to".into(), to.into())].into_iter().collect()))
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
        let own_value = format!("custom.{}", self.path());
        if self.lookup(&own_value).is_some() {
            return Some(own_value);
        }
        let Some((parent, key)) = self.path().rsplit_once('.') else {
            let defined = self.rewriting.variables.iter().filter(|name| self.lookup(name).is_some());
            return closest(self.path(), defined.map(String::as_str)).map(str::to_owned);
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
