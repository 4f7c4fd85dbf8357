//! The reasons why the value of an expression can't be written.

use rqchart_core::diagnostic::printable;
use rqchart_core::manual::MANUAL;
use rqchart_yaml::writer::MAX_KEY;

use crate::render::own_chart::tags::Part;
use crate::render::templates::too_large;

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
    pub(super) fn describe(&self, part: &Part<'_>) -> (String, String) {
        let (message, hint) = match self {
            Self::Undefined(missing) => return (format!("`{}` is not defined", part.content()), missing.hint()),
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
