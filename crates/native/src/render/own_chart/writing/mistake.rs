//! The reasons why the value of an expression can't be written.

use rqchart_core::internal::diagnostic::printable;
use rqchart_core::internal::manual::MANUAL;
use rqchart_yaml::writer::MAX_KEY;

use super::names::{Binding, Names};
use crate::Chart;
use crate::render::own_chart::tags::Part;
use crate::render::templates::{is_partial, too_large};

const JOIN_ENTRIES: &str =
    r#"to join entries, write {{ {...a, ...b, "key": value} }} or {{ [...a, ...b, item] }} after the key"#;

/// A value that is null or doesn't exist.
#[derive(Debug, Clone)]
pub(crate) struct Missing {
    pub(crate) is_null: bool,
    /// The path of a value with a similar name.
    pub(crate) similar: Option<String>,
}

impl Missing {
    pub(crate) fn hint(&self) -> String {
        match &self.similar {
            Some(similar) => format!("did you mean {}?", printable(similar)),
            None if self.is_null => r#"test it with {% if … %}, or write (… or "")"#.to_owned(),
            None => format!(
                r#"if the value is optional, test it with {{% if … %}}, or add | default(value=""). {MANUAL}/charts.md#variables lists all variables"#
            ),
        }
    }
}

#[derive(Debug, Clone)]
pub(crate) enum Mistake {
    Undefined(Missing),
    CollectionInText,
    /// A list or mapping has a line of its own, beside entries that the template writes.
    CollectionBesideEntries,
    /// The expression is a part of an anchor, an alias or a tag.
    NotInScalar,
    LongKey,
    TooLarge,
}

impl Mistake {
    /// Returns a message and a hint.
    pub(super) fn describe(&self, part: &Part<'_>, chart: &Chart) -> (String, String) {
        let (message, hint) = match self {
            Self::Undefined(missing) => {
                let hint = hint_for_name(part, chart).unwrap_or_else(|| missing.hint());
                return (format!("`{}` is not defined", part.content()), hint);
            }
            Self::TooLarge => (&*too_large(), "write fewer or smaller values"),
            Self::CollectionInText => ("a list or mapping can't be a part of a text or a key", &*text_hint(part)),
            Self::CollectionBesideEntries => (
                "a list or mapping must be the whole value of a key",
                &*format!("write it after its key, as in `labels: {{{{ chart.labels }}}}`; {JOIN_ENTRIES}"),
            ),
            Self::NotInScalar => (
                "a value can't be a part of an anchor or an alias",
                "if the & or * is text, put the whole text in quotes",
            ),
            Self::LongKey => (&*format!("this key is longer than {MAX_KEY} bytes"), "use a shorter key"),
        };
        (message.to_owned(), hint.to_owned())
    }
}

/// Returns the hint for a name that another file sets, or that is meant for Grafana.
fn hint_for_name(part: &Part<'_>, chart: &Chart) -> Option<String> {
    let name = part.content();
    let is_unspaced = part.text().len() == name.len() + "{{}}".len() && !name.contains('.');
    let raw = || is_unspaced.then(|| Part::USE_RAW.to_owned());
    let is_lost = |it: &Binding<'_>| it.name == name && it.is_set_in_loop && it.scope.end <= part.bytes.start;
    if Names::of(part.name, part.template).bindings.iter().any(is_lost) {
        return Some(hint_for_set_in_loop(name));
    }
    hint_for_foreign_name(name, part.name, chart).or_else(raw)
}

pub(crate) fn hint_for_set_in_loop(name: &str) -> String {
    format!(
        "to keep its value after the loop, write {{% set_global {name} = … %}} in the loop. Otherwise, use another name there"
    )
}

/// Returns a hint if a variable of a template is set only in an included file.
pub(crate) fn hint_for_foreign_name(name: &str, template: &str, chart: &Chart) -> Option<String> {
    let mut partials = chart.own_templates().filter(|(other, _)| is_partial(other) && *other != template);
    let (file, _) = partials.find(|(other, text)| text.contains(name) && Names::of(other, text).binds(name))?;
    Some(match file {
        super::reserved::SHARED_TEMPLATE => format!("write shared.{name}"),
        _ => format!(
            "{file} sets it, but its variables end with that file. Set it in templates/_shared.tera, and write shared.{name}"
        ),
    })
}

fn text_hint(part: &Part<'_>) -> String {
    let (before, after) = part.surroundings();
    if part.removes_needed_space() {
        Part::KEEP_SPACE.to_owned()
    } else if before.trim().is_empty() && after.trim().is_empty() {
        format!("in a block, add | yaml(indent={}, lead=false) or | toJson. Otherwise, {JOIN_ENTRIES}", before.len())
    } else {
        r#"remove the quotes and the text around it, or add | toJson or | join(sep=",")"#.to_owned()
    }
}
