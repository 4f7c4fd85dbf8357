//! The template `_shared.tera`. It is rendered first, and all others read its variables below `shared`.

use std::collections::BTreeSet;

use tera::value::Map;
use tera::{Context, Kwargs, State, Tera, TeraResult, Value};

use super::names::Names;
use super::placeholders::Recording;
use super::reserved::{PREFIX, SHARED_TEMPLATE, SHARED_VARIABLE};
use crate::Chart;
use crate::render::templates::Output;

/// Returns the names that it sets. `None` if the chart doesn't read them, or has a variable `shared` of its own.
pub(super) fn names(chart: &Chart) -> Option<BTreeSet<String>> {
    let text = chart.file(&format!("templates/{SHARED_TEMPLATE}"))?;
    let users = chart.own_templates().chain(chart.notes()).filter(|(_, text)| text.contains(SHARED_VARIABLE));
    let users: Vec<_> = users.map(|(name, text)| Names::of(name, text)).collect();
    let is_read = users.iter().flat_map(|names| &names.read).any(|(_, path)| path[0] == SHARED_VARIABLE);
    let set = || Names::of(SHARED_TEMPLATE, text).bindings.iter().map(|binding| binding.name.to_owned()).collect();
    (is_read && !users.iter().any(|names| names.binds(SHARED_VARIABLE))).then(set)
}

/// Returns the tag for the end of the template, which passes its variables to the recording.
pub(super) fn export_tag(names: &BTreeSet<String>) -> String {
    let arguments: Vec<_> = names.iter().map(|name| format!("{name}={name}|{PREFIX}text")).collect();
    format!("{{{{ {PREFIX}export({}) }}}}", arguments.join(", "))
}

pub(super) fn register(engine: &mut Tera) {
    engine.register_function(format!("{PREFIX}export"), |arguments: Kwargs, _: &State| {
        let defined = arguments.iter().filter(|(_, value)| !value.is_undefined());
        let variables: Map = defined.map(|(name, value)| (name.clone(), value.clone())).collect();
        Recording::with_current(|recording| recording.shared = variables);
        Value::none()
    });
}

/// Returns the variables with `shared`. It needs a recording.
pub(super) fn add(engine: &Tera, variables: &Context) -> TeraResult<Context> {
    engine.render_to(SHARED_TEMPLATE, variables, &mut Output::default())?;
    let shared = Recording::with_current(|recording| std::mem::take(&mut recording.shared));
    let mut variables = variables.clone();
    variables.insert_value(SHARED_VARIABLE, shared.unwrap_or_default().into());
    Ok(variables)
}
