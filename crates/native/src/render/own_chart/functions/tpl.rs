//! The filter `tpl`, which fills variables such as `{{ release }}` into a value.
//!
//! Values come from other people than the chart. So this isn't Tera: it runs nothing, and knows no variable with a password.

use rqchart_core::internal::diagnostic::closest;
use tera::value::{Key, Map};
use tera::{Error, Kwargs, State, TeraResult, Value};

use crate::render::own_chart::writing::FailedText;
use crate::render::own_chart::writing::placeholders::Recording;
use crate::render::own_chart::{helm, variables};
use crate::render::templates::{MAX_OUTPUT, too_large};

const PASS_MORE: &str = "A template can pass more variables, as in tpl(host=custom.host)";
const FOR_OTHERS: &str = r#"For braces that another program reads, write {{ "{{" }}"#;

pub(super) fn filter(value: &Value, arguments: &Kwargs, state: &State) -> TeraResult<Value> {
    // A component sees no variables of the release, and the notes have no recording.
    let recorded = Recording::with_current(|recording| recording.tpl_variables.clone());
    let mut variables = recorded.unwrap_or_else(|| variables::for_tpl(&|name| state.get(name).ok()?));
    variables.extend(arguments.iter().map(|(name, value)| (name.clone(), value.clone())));
    let filled = Filler { variables: variables.into(), size: 0 }.fill(value, 0)?;
    Recording::note_derived(&filled);
    Ok(filled)
}

struct Filler {
    variables: Value,
    /// The bytes of all texts so far.
    size: usize,
}

impl Filler {
    /// Fills the texts and the keys of a value.
    fn fill(&mut self, value: &Value, depth: usize) -> TeraResult<Value> {
        super::check_depth(depth)?;
        if let Some(items) = value.as_array() {
            return Ok(items.iter().map(|item| self.fill(item, depth + 1)).collect::<TeraResult<Vec<_>>>()?.into());
        }
        let Some(entries) = value.as_map() else {
            return value.as_str().map_or_else(|| Ok(value.clone()), |text| self.fill_text(text).map(Value::from));
        };
        let mut filled = Map::new();
        for (key, value) in entries {
            let key = key.as_str().map_or_else(|| Ok(key.clone()), |text| self.fill_text(text).map(Key::from))?;
            filled.insert(key, self.fill(value, depth + 1)?);
        }
        Ok(filled.into())
    }

    fn fill_text(&mut self, text: &str) -> TeraResult<String> {
        let (mut filled, mut rest) = (String::new(), text);
        while let Some((before, tag)) = rest.split_once("{{") {
            let (inserted, after) = self.read_tag(tag).inspect_err(|_| {
                let failed = FailedText { text: text.to_owned(), offset: text.len() - tag.len() - "{{".len() };
                Recording::with_current(|recording| recording.failed_text = Some(failed));
            })?;
            self.size += before.len() + inserted.len();
            if self.size > MAX_OUTPUT {
                return Err(Error::message(too_large()));
            }
            filled.extend([before, &inserted]);
            rest = after;
        }
        Ok(filled + rest)
    }

    /// Returns the text for the tag whose `{{` was just read, and what follows that tag.
    fn read_tag<'t>(&self, tag: &'t str) -> TeraResult<(String, &'t str)> {
        let tag = tag.trim_start();
        if let Some(quote) = tag.chars().next().filter(|first| ['"', '`'].contains(first))
            && let Some((text, rest)) = tag[1..].split_once(quote)
            && let Some(after) = rest.trim_start().strip_prefix("}}")
        {
            return Ok((text.to_owned(), after));
        }
        let unclosed = || Error::message(format!("the value for tpl has braces that aren't closed. {FOR_OTHERS}"));
        let (path, after) = tag.split_once("}}").ok_or_else(unclosed)?;
        Ok((self.look_up(path.trim_end())?, after))
    }

    fn look_up(&self, path: &str) -> TeraResult<String> {
        let is_name = |name: &str| !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || c == '_');
        if path.len() > 100 || !path.split('.').all(is_name) {
            let hint = match helm::variable_for(path) {
                Some(name) => format!("For {path}, write {name}"),
                None if helm::is_only_for_helm(path) => PASS_MORE.to_owned(),
                None => FOR_OTHERS.to_owned(),
            };
            return Err(Error::message(format!("tpl fills in only variables, and runs no filter or function. {hint}")));
        }
        match self.variables.get_from_path(path) {
            Some(value) if value.is_map() || value.is_array() || value.is_none() || value.is_undefined() => {
                Err(Error::message(format!("tpl can't write {path}, because it isn't text, a number or a boolean")))
            }
            Some(value) => Ok(Recording::protect_in_file(value.to_string())),
            None => Err(Error::message(format!("tpl has no variable {path}: {}", self.hint(path)))),
        }
    }

    fn hint(&self, path: &str) -> String {
        let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
        let fields = self.variables.get_from_path(parent).filter(|_| !parent.is_empty()).unwrap_or(&self.variables);
        let known: Vec<_> = fields.as_map().into_iter().flat_map(Map::keys).filter_map(Key::as_str).collect();
        match closest(key, known.iter().copied()) {
            Some(similar) => format!("did you mean {similar}?"),
            None => format!("there are {}. {PASS_MORE}", known.join(", ")),
        }
    }
}
