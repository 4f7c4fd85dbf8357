//! Keeps the values that placeholders stand for.
//!
//! A placeholder is an index between two characters that YAML forbids, and that the filter `yaml` escapes. Only the output of
//! templates is searched for placeholders, and never a value.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;

use tera::Value;
use tera::value::Map;

use super::empty_keys::EmptyKeys;
use super::failed_value::FailedText;
use super::mistake::{Missing, Mistake};
use crate::render::templates::MAX_OUTPUT;
use crate::values;

pub(crate) const START: char = '\u{fffe}';
const END: char = '\u{ffff}';
/// How often a captured text can be a part of another.
pub(crate) const MAX_DEPTH: usize = 8;

thread_local! {
    /// Threads share the engine, so its filters can't have a state of their own.
    static CURRENT: RefCell<Option<Recording>> = const { RefCell::new(None) };
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Purpose {
    Render,
    /// Numbers and the scalars of the filter `yaml` get placeholders too, which show where they stand.
    Inspect,
    /// Values stay placeholders in captured and joined text too, which shows where they stand in a file of YAML or JSON.
    InspectFiles,
}

/// What a filter has made a text of. Only [`Purpose::InspectFiles`] notes it.
#[derive(Clone)]
pub(crate) enum Origin {
    /// The filter `yaml` has written this value in lines.
    Yaml(Value),
    Json,
    /// The filter `indent` has got this text.
    Unindented(String),
}

/// A text with values that `fromYaml` or `fromJson` has read. Only [`Purpose::InspectFiles`] notes it.
pub(crate) struct Parsed {
    /// The text with placeholders, and without them.
    pub(crate) draft: String,
    pub(crate) text: String,
    pub(crate) is_json: bool,
    /// How many placeholders the pass had by then.
    earlier_values: usize,
}

/// A value that Tera treats differently than Helm.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Oddity {
    LoopOverText,
    NullBeforeDefault,
}

/// The value of a placeholder.
pub(crate) struct Written {
    /// The index of its expression's site. For a mark of the trace, which has an undefined value, that of its part.
    pub(crate) site: usize,
    pub(crate) value: Value,
}

impl Written {
    pub(crate) fn is_collection(&self) -> bool {
        self.value.is_array() || self.value.is_map()
    }
}

/// All that the filters have noted in one pass. The keys are indices of sites.
pub(crate) struct Recording {
    pub(super) purpose: Purpose,
    pub(crate) checksum_marker: String,
    pub(super) mistakes: BTreeMap<usize, Mistake>,
    /// The values that have become empty text.
    pub(crate) missing: BTreeMap<usize, Missing>,
    pub(crate) oddities: BTreeMap<usize, Oddity>,
    /// The keys are the results of filters.
    pub(crate) origins: BTreeMap<String, Origin>,
    /// The results of `tpl`, `fromJson` and `fromYaml`.
    pub(super) derived: Vec<Value>,
    pub(crate) parsed: Vec<Parsed>,
    pub(crate) tpl_variables: Map,
    pub(crate) failed_text: Option<FailedText>,
    /// The variables that `_shared.tera` has set.
    pub(super) shared: Map,
    pub(super) empty_keys: EmptyKeys,
    pub(super) has_exponents: bool,
    values: Vec<Written>,
    /// The bytes of all texts among the values.
    pub(super) size: usize,
}

impl Recording {
    /// The site of a placeholder that a filter has put into another value. That value's site counts.
    pub(crate) const NO_SITE: usize = usize::MAX;

    pub(super) fn new(purpose: Purpose, checksum_marker: String, empty_keys: EmptyKeys, tpl_variables: Map) -> Self {
        Self {
            purpose,
            checksum_marker,
            mistakes: BTreeMap::new(),
            missing: BTreeMap::new(),
            oddities: BTreeMap::new(),
            origins: BTreeMap::new(),
            derived: Vec::new(),
            parsed: Vec::new(),
            tpl_variables,
            failed_text: None,
            shared: Map::new(),
            empty_keys,
            has_exponents: false,
            values: Vec::new(),
            size: 0,
        }
    }

    /// Makes it this thread's recording while a function runs.
    pub(super) fn during<T>(self, work: impl FnOnce() -> T) -> (T, Self) {
        CURRENT.set(Some(self));
        let result = work();
        (result, CURRENT.take().expect("passes aren't nested"))
    }

    /// Calls a function with this thread's recording. The notes of a chart are rendered without one.
    pub(crate) fn with_current<T>(work: impl FnOnce(&mut Self) -> T) -> Option<T> {
        CURRENT.with_borrow_mut(|current| current.as_mut().map(work))
    }

    /// Notes what a filter has made its result of, if the pass needs that.
    pub(crate) fn note_origin(result: &str, origin: impl FnOnce(&Self) -> Option<Origin>) {
        Self::with_current(|recording| {
            if let Some(origin) = (recording.purpose == Purpose::InspectFiles).then(|| origin(recording)).flatten() {
                recording.size += result.len();
                recording.origins.insert(result.to_owned(), origin);
            }
        });
    }

    pub(crate) fn note_derived(value: &Value) {
        Self::with_current(|recording| recording.derived.push(value.clone()));
    }

    /// Returns a text that a filter is about to put into another one, or its placeholder if the pass inspects files.
    pub(crate) fn protect_in_file(text: String) -> String {
        let placeholder = |recording: &mut Self| {
            let is_needed = recording.purpose == Purpose::InspectFiles && (!is_word(&text) || needs_quotes(&text));
            is_needed.then(|| recording.add(Self::NO_SITE, text.as_str().into()).to_string())
        };
        Self::with_current(placeholder).flatten().unwrap_or(text)
    }

    /// Notes a text that a filter is about to parse, if the pass inspects files. Then returns it without its placeholders.
    pub(crate) fn note_parsed(draft: &str, is_json: bool) -> Option<String> {
        let note = |recording: &mut Self| {
            (recording.purpose == Purpose::InspectFiles && draft.contains(START)).then_some(())?;
            let mut text = draft.to_owned();
            for _ in 0..MAX_DEPTH {
                text = recording.exact_text(&recording.without_comment_signs(&text)).0;
            }
            recording.size += text.len();
            let earlier_values = recording.values.len();
            recording.parsed.push(Parsed { draft: draft.to_owned(), text: text.clone(), is_json, earlier_values });
            Some(text)
        };
        Self::with_current(note).flatten()
    }

    /// Removes the `#` before each placeholder for the entries of the filter `yaml`.
    fn without_comment_signs(&self, draft: &str) -> String {
        let mut text = draft.to_owned();
        for (bytes, written) in self.find(draft).into_iter().rev() {
            let origin = written.value.as_str().and_then(|text| self.origins.get(text));
            if matches!(origin, Some(Origin::Yaml(value)) if !value.is_string()) && draft[..bytes.start].ends_with('#')
            {
                text.remove(bytes.start - 1);
            }
        }
        text
    }

    /// Returns the site of the first expression that was written after a text was parsed.
    pub(crate) fn site_after(&self, parsed: &Parsed) -> Option<usize> {
        self.values[parsed.earlier_values..].iter().map(|written| written.site).find(|site| *site != Self::NO_SITE)
    }

    /// Keeps a value, and returns its placeholder.
    pub(crate) fn add(&mut self, site: usize, value: Value) -> Value {
        let placeholder = format!("{START}{}{END}", self.values.len());
        self.size += value.as_str().map_or(0, str::len);
        self.values.push(Written { site, value });
        Value::safe_string(&placeholder)
    }

    /// Returns the placeholders in the output of a template: the bytes and the value of each.
    pub(crate) fn find(&self, output: &str) -> Vec<(Range<usize>, &Written)> {
        let placeholder = |(start, _): (usize, &str)| {
            let rest = &output[start + START.len_utf8()..];
            let (digits, rest) = rest.split_at(rest.find(|c: char| !c.is_ascii_digit())?);
            let end = output.len() - rest.strip_prefix(END)?.len();
            Some((start..end, self.values.get(digits.parse::<usize>().ok()?)?))
        };
        output.match_indices(START).filter_map(placeholder).collect()
    }

    /// Returns the site of the first placeholder in an output.
    pub(crate) fn first_site(&self, output: &str) -> Option<usize> {
        self.find(output).first().map(|(_, written)| written.site)
    }

    /// Replaces the placeholders for which a function returns a text. Stops when the result is longer than [`MAX_OUTPUT`].
    pub(crate) fn replace(
        &self,
        output: &str,
        replacement: &mut dyn FnMut(Range<usize>, &Written) -> Option<String>,
    ) -> String {
        let mut replaced = String::new();
        let mut copied = 0;
        for (bytes, written) in self.find(output) {
            let Some(text) = replacement(bytes.clone(), written) else { continue };
            replaced.extend([&output[copied..bytes.start], &text]);
            copied = bytes.end;
            if replaced.len() > MAX_OUTPUT {
                return replaced;
            }
        }
        replaced + &output[copied..]
    }

    /// Returns an output with the exact text of its values, and a mistake for each list or mapping.
    pub(crate) fn exact_text(&self, output: &str) -> (String, Vec<(usize, Mistake)>) {
        let mut mistakes = Vec::new();
        let text = self.replace(output, &mut |_, written| {
            if written.is_collection() {
                mistakes.push((written.site, Mistake::CollectionInText));
                return Some(String::new());
            }
            Some(written.value.to_string())
        });
        (text, mistakes)
    }
}

/// Whether a text can't change the structure of a file, wherever it stands.
pub(crate) fn is_word(text: &str) -> bool {
    text.starts_with(char::is_alphanumeric) && text.chars().all(|c| c.is_alphanumeric() || "._/-".contains(c))
}

/// Whether a reader of YAML changes a text without quotes, such as `1.10` or `no`. The text `80` may be meant as a number.
pub(crate) fn needs_quotes(text: &str) -> bool {
    let entry = format!("key: {text}");
    let read = values::document("", &entry);
    let value = &read.values()["key"];
    !read.findings().is_empty() || value.as_str().map_or_else(|| value.to_string(), str::to_owned) != text
}
