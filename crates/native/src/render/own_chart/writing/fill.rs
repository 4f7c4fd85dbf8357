//! Replaces the placeholders of a document by YAML for their values.

use std::ops::Range;

use rqchart_yaml::writer;
use saphyr_parser::ScalarStyle;
use serde_json::Value;

use super::mistake::Mistake;
use super::placeholders::{Recording, START, Written};
use super::slots::{self, Slot};
use crate::render::split::{has_content, indent};
use crate::values;

/// A document with its values.
#[derive(Default)]
pub(crate) struct Filled {
    pub(crate) text: String,
    /// The values that can't be written, by the indices of their sites.
    pub(super) mistakes: Vec<(usize, Mistake)>,
    /// The bytes of each value in the text, and those that it has replaced in the draft.
    edits: Vec<(Range<usize>, Range<usize>)>,
}

impl Filled {
    /// Returns the line of the draft from which a line of the text comes. Both count from 1.
    pub(crate) fn line_in_draft(&self, line: usize, draft: &str) -> usize {
        let offset: usize = self.text.split_inclusive('\n').take(line.saturating_sub(1)).map(str::len).sum();
        let breaks = |text: &str| text.matches('\n').count();
        match self.edits.iter().rfind(|(new, _)| new.start < offset) {
            None => line,
            Some((new, old)) if offset <= new.end => breaks(&draft[..old.start]) + 1,
            Some((new, old)) => breaks(&draft[..old.end]) + breaks(&self.text[new.end..offset]) + 1,
        }
    }
}

/// Fills a draft, which is a document with placeholders. More than `room` bytes are a mistake.
pub(crate) fn fill(draft: &str, recording: &Recording, room: usize) -> Filled {
    if !draft.contains(START) {
        return Filled { text: draft.to_owned(), ..Filled::default() };
    }
    let layout = slots::layout(draft);
    if !layout.is_valid {
        return without_values(draft, recording);
    }
    let mut filler = Filler { draft, recording, copied: 0, filled: Filled::default() };
    for property in layout.properties {
        filler.report(&draft[property], Mistake::NotInScalar);
    }
    for slot in &layout.slots {
        if filler.filled.text.len() <= room {
            filler.fill_slot(slot);
        }
    }
    if filler.filled.text.len() <= room {
        filler.copy_until(draft.len());
    }
    if filler.filled.text.len() > room {
        filler.report(draft, Mistake::TooLarge);
    }
    filler.filled
}

struct Filler<'a> {
    draft: &'a str,
    recording: &'a Recording,
    /// How much of the draft is done.
    copied: usize,
    filled: Filled,
}

impl Filler<'_> {
    /// Adds a mistake for the first placeholder of a text, if it has one.
    fn report(&mut self, text: &str, mistake: Mistake) {
        self.filled.mistakes.extend(self.recording.first_site(text).map(|site| (site, mistake)));
    }

    /// Copies the text between scalars, where only comments have placeholders.
    fn copy_until(&mut self, end: usize) {
        let text = self.recording.replace(&self.draft[self.copied..end], &mut |_, written| Some(comment_text(written)));
        self.filled.text.push_str(&text);
        self.copied = end;
    }

    fn fill_slot(&mut self, slot: &Slot) {
        let value = self.value(slot);
        let yaml = self.as_block(slot, &value).unwrap_or_else(|| in_one_line(slot, &value));
        if slot.is_key && yaml.len() > writer::MAX_KEY {
            self.report(&slot.text, Mistake::LongKey);
        }
        let (first_line, other_lines) = yaml.split_at(yaml.find('\n').unwrap_or(yaml.len()));
        self.copy_until(slot.head.start);
        if first_line.is_empty() {
            self.filled.text.truncate(self.filled.text.trim_end_matches(' ').len());
        }
        let start = self.filled.text.len();
        self.filled.text.push_str(first_line);
        self.copied = slot.head.end;
        if slot.is_block() || !other_lines.is_empty() {
            // A comment stays in the first line.
            self.copy_until(line_end(self.draft, slot.head.end));
            self.filled.text.push_str(other_lines);
            self.copied = self.copied.max(slot.end);
        }
        self.filled.edits.push((start..self.filled.text.len(), slot.head.start..self.copied));
    }

    /// Returns the typed value of an expression that stands alone, and otherwise the scalar's exact text.
    fn value(&mut self, slot: &Slot) -> Value {
        if let [(bytes, written)] = &self.recording.find(&slot.text)[..]
            && bytes.len() == slot.text.len()
            && slot.style == ScalarStyle::Plain
            && !slot.is_key
        {
            return to_json(written);
        }
        let (text, mistakes) = self.recording.exact_text(&slot.text);
        self.filled.mistakes.extend(mistakes);
        text.into()
    }

    /// Returns a value in several lines, if it needs them and its place allows them.
    fn as_block(&self, slot: &Slot, value: &Value) -> Option<String> {
        let has_lines = value.as_str().is_some_and(|text| slot.is_block() || text.trim_end().contains('\n'));
        if slot.is_key || slot.is_in_flow || !(has_lines || writer::has_children(value)) {
            return None;
        }
        let before = self.draft[..slot.head.start].rsplit('\n').next().unwrap_or_default();
        let key = before.trim_start_matches([' ', '-']);
        let follows_key = !key.is_empty();
        let column = before.len() - key.len() + if follows_key { 2 } else { 0 };
        // An indented comment after a literal block would become a part of its text.
        let mut later_lines = self.draft[line_end(self.draft, slot.end)..].lines();
        let next = later_lines.find(|line| !line.is_empty());
        if next.is_some_and(|line| indent(line) >= column.max(1)) {
            return None;
        }
        if let Some(text) = value.as_str() {
            return writer::exact_block(text, column.max(1));
        }
        let mut block = String::new();
        writer::write_block(&mut block, value, column, follows_key);
        Some(block)
    }
}

/// The quotes of the template stay, because `{"a":1}` needs them.
fn in_one_line(slot: &Slot, value: &Value) -> String {
    match value {
        Value::String(text) if slot.style != ScalarStyle::Plain => writer::quoted(text),
        _ => writer::flow(value),
    }
}

fn comment_text(written: &Written) -> String {
    match written.value.as_str().map(writer::quoted) {
        Some(quoted) => quoted[1..quoted.len() - 1].to_owned(),
        None => writer::flow(&to_json(written)),
    }
}

fn to_json(written: &Written) -> Value {
    serde_json::to_value(&written.value).expect("the keys of Tera are texts, whole numbers or booleans")
}

fn line_end(text: &str, from: usize) -> usize {
    text[from..].find(['\n', '\r']).map_or(text.len(), |length| from + length)
}

/// Returns a draft that isn't YAML with a word for each value, so that the check of the document reports the syntax error.
fn without_values(draft: &str, recording: &Recording) -> Filled {
    let mut count = 0;
    let text = recording.replace(draft, &mut |_, _| {
        count += 1;
        Some(format!("VALUE{count}"))
    });
    let mut mistakes = misplaced_collections(draft, recording);
    if values::document("", &text).findings().is_empty() {
        mistakes.extend(recording.first_site(draft).map(|site| (site, Mistake::NotInScalar)));
    }
    Filled { text, mistakes, edits: Vec::new() }
}

/// Finds the lists and mappings that cause a syntax error, as those of Helm's `{{- toYaml … }}` would.
fn misplaced_collections(draft: &str, recording: &Recording) -> Vec<(usize, Mistake)> {
    let lines: Vec<_> = draft.lines().filter(|line| has_content(line)).collect();
    let mut mistakes = Vec::new();
    for (number, line) in lines.iter().enumerate() {
        let mut neighbours = [lines[..number].last(), lines.get(number + 1)].into_iter().flatten();
        let has_siblings = neighbours.any(|other| indent(other) >= indent(line));
        for (bytes, written) in recording.find(line).into_iter().filter(|(_, written)| written.is_collection()) {
            if bytes.start == indent(line) && has_siblings {
                mistakes.push((written.site, Mistake::CollectionBesideEntries));
            } else if bytes.start > 0 && !line[..bytes.start].ends_with([' ', '[', ',']) {
                mistakes.push((written.site, Mistake::CollectionInText));
            }
        }
    }
    mistakes
}
