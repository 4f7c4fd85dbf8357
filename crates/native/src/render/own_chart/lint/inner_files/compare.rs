//! Compares a rendered file with the [intended](super::intended) one, and finds the value that makes them differ.

use std::mem::discriminant;

use rqchart_core::internal::rules::elsewhere::VALUE_IN_FILE;
use rqchart_yaml::scanner;
use saphyr_parser::{Event, ScalarStyle};

use super::intended::{File, Intended, Placed, Role, exact_text};
use crate::encoding::without_mark;
use crate::render::own_chart::lint::Remark;
use crate::render::own_chart::writing::placeholders::{Origin, Recording, START, Written, is_word, needs_quotes};
use crate::render::own_chart::writing::slots::{Slot, layout};

pub(super) fn check(file: &File<'_>, recording: &Recording) -> Option<Remark> {
    if !file.draft.contains(START) {
        return None;
    }
    let comparison = Comparison { file, recording, intended: Intended::new(file, recording, false) };
    if !is_yaml(&comparison.intended.text) {
        return comparison.invalid_lines();
    }
    let changed = comparison.changed_value().or_else(|| comparison.broken_json());
    let changed = changed.or_else(|| comparison.refused_by_libyaml());
    changed.map(changed_remark).or_else(|| comparison.forbidden_character())
}

struct Comparison<'a> {
    file: &'a File<'a>,
    recording: &'a Recording,
    intended: Intended<'a>,
}

impl Comparison<'_> {
    /// Reads both files side by side. Scalars without a value aren't compared, because a hash of a draft is another one.
    fn changed_value(&self) -> Option<&Placed<'_>> {
        let mut actual = scanner::events(self.file.actual).map_while(Result::ok).map(|(event, _)| event);
        for (event, span) in scanner::events(&self.intended.text).map_while(Result::ok) {
            match (&event, actual.next()) {
                (Event::Scalar(draft, style, ..), Some(Event::Scalar(found, found_style, ..))) => {
                    let values: Vec<_> = self.recording.find(draft).into_iter().map(|(_, written)| written).collect();
                    let is_changed = !values.is_empty() && !self.has_arrived((draft, *style), (&found, found_style));
                    if is_changed && values.iter().all(|written| self.is_in_file(written)) {
                        let cause = values.iter().find(|written| !is_harmless(written)).unwrap_or(&values[0]);
                        return self.placed(cause);
                    }
                }
                (_, Some(found)) if discriminant(&event) == discriminant(&found) => {}
                _ => {
                    return self
                        .suspects()
                        .rfind(|placed| placed.line <= span.start.line())
                        .or_else(|| self.suspects().next());
                }
            }
        }
        None
    }

    fn has_arrived(&self, (draft, style): (&str, ScalarStyle), (found, found_style): (&str, ScalarStyle)) -> bool {
        let expected = exact_text(draft, self.recording);
        match style {
            // The block's indicator decides about its last line break.
            ScalarStyle::Literal => expected.trim_end_matches('\n') == found.trim_end_matches('\n'),
            ScalarStyle::Folded => expected.split_whitespace().eq(found.split_whitespace()),
            _ => expected == found && (found_style != ScalarStyle::Plain || !self.needs_quotes(found)),
        }
    }

    /// Whether the reader of the file changes a text without quotes.
    fn needs_quotes(&self, text: &str) -> bool {
        if self.file.is_json { text.parse::<serde_json::Value>().is_err() } else { needs_quotes(text) }
    }

    /// Whether the file has a value's text. If not, a later filter has changed it, or has got a placeholder instead of it.
    fn is_in_file(&self, written: &Written) -> bool {
        let text = written.value.as_str().unwrap_or_default();
        let is_yaml = matches!(self.recording.origins.get(text), Some(Origin::Yaml(_)));
        is_yaml || self.file.actual.contains(&self.recording.exact_text(text).0)
    }

    /// Returns the values that can change the structure.
    fn suspects(&self) -> impl DoubleEndedIterator<Item = &Placed<'_>> {
        self.intended.values.iter().filter(|placed| match placed.role {
            Role::Data => !is_harmless(placed.written) && self.is_in_file(placed.written),
            Role::Lines(column) => {
                column > 0 && placed.written.value.as_str().is_some_and(|text| text.contains(['\n', '\r', START]))
            }
            Role::Entries => true,
            Role::Json => false,
        })
    }

    /// JSON allows less than YAML, such as no tab in quotes.
    fn broken_json(&self) -> Option<&Placed<'_>> {
        let is_json = |text: &str| text.parse::<serde_json::Value>().is_ok();
        let with_digits = || self.recording.replace(&self.intended.text, &mut |_, _| Some("1".to_owned()));
        let has_control =
            |placed: &&Placed<'_>| placed.written.value.as_str().is_some_and(|text| text.contains(char::is_control));
        let is_broken = self.file.is_json && !is_json(self.file.actual) && is_json(&with_digits());
        is_broken.then(|| self.suspects().find(has_control).or_else(|| self.suspects().next()))?
    }

    /// Most applications read YAML as libyaml does. It refuses a tab at the start of a block, and some text without quotes in brackets.
    fn refused_by_libyaml(&self) -> Option<&Placed<'_>> {
        let refused = |slot: &Slot| {
            let is_in_brackets = slot.is_in_flow && slot.style == ScalarStyle::Plain;
            self.recording.find(&slot.text).into_iter().find_map(|(bytes, written)| {
                let text = exact_text(&slot.text[bytes.clone()], self.recording);
                let starts_with = |first| bytes.start == 0 && text.trim_start_matches('\n').starts_with(first);
                let is_refused =
                    is_in_brackets && (text.contains('?') || starts_with(':')) || slot.is_block() && starts_with('\t');
                (is_refused && self.is_in_file(written)).then_some(written)
            })
        };
        self.placed(layout(&self.intended.text).slots.iter().find_map(refused)?)
    }

    fn placed(&self, written: &Written) -> Option<&Placed<'_>> {
        self.intended.values.iter().find(|placed| std::ptr::eq(placed.written, written))
    }

    /// Other readers of YAML refuse these characters, or take them for a line break. JSON has no escape for most of them.
    fn forbidden_character(&self) -> Option<Remark> {
        let is_forbidden =
            |c: char| c.is_control() && !"\t\n\r".contains(c) || "\u{2028}\u{2029}\u{feff}\u{fffe}\u{ffff}".contains(c);
        let character = without_mark(self.file.actual).chars().find(|c| is_forbidden(*c) && !self.file.is_json)?;
        let has_it = |placed: &&Placed<'_>| {
            let own_text = self
                .recording
                .replace(placed.written.value.as_str().unwrap_or_default(), &mut |_, _| Some(String::new()));
            own_text.contains(character)
        };
        let message = format!(
            "this value has the character U+{:04X}, for which a file of YAML needs an escape",
            u32::from(character)
        );
        let site = self.intended.values.iter().find(has_it)?.site;
        Some(Remark::warning(
            site,
            &VALUE_IN_FILE,
            &message,
            "remove the character, or write the whole value as {{ VALUE | yaml }}",
        ))
    }

    /// A whole file from the values may be a template for the application, so it needn't be YAML.
    fn invalid_lines(&self) -> Option<Remark> {
        let lines = self
            .intended
            .values
            .iter()
            .rfind(|placed| matches!(placed.role, Role::Lines(_)) && !is_harmless(placed.written))?;
        let rest = Intended::new(self.file, self.recording, true).text;
        let message = "the file isn't valid with the lines of this value";
        let hint = "correct these lines. If the value is data, write it after a key, as {{ VALUE | toJson }}";
        let is_cause = !rest.trim().is_empty() && is_yaml(&rest) && !is_yaml(self.file.actual);
        is_cause.then(|| Remark::warning(lines.site, &VALUE_IN_FILE, message, hint))
    }
}

fn is_yaml(text: &str) -> bool {
    scanner::events(text).all(|event| event.is_ok())
}

fn is_harmless(written: &Written) -> bool {
    written.value.as_str().is_some_and(is_word)
}

fn changed_remark(placed: &Placed<'_>) -> Remark {
    let (message, hint) = match placed.role {
        Role::Lines(column) => (
            "only the first line of this value is indented, so its other lines move to another place in the file",
            format!("write {{{{ VALUE | indent(width={column}) }}}}"),
        ),
        Role::Entries => (
            "the filter `yaml` indents these entries for another place in the file",
            "set indent to the column that the entries need in the template, or write {{ VALUE | toJson }} after a key".to_owned(),
        ),
        Role::Data | Role::Json => (
            "the file's own YAML or JSON needs quotes or escapes for this value, so its reader gets something else",
            "write the whole value as {{ VALUE | toJson }} after its key, without quotes or a block. That is valid YAML too".to_owned(),
        ),
    };
    Remark::warning(placed.site, &VALUE_IN_FILE, message, &hint)
}
