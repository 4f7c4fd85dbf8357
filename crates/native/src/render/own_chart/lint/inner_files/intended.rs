//! Writes a file as its author means it.
//!
//! A text on a line of its own is a piece of the file, so all of its lines get that line's indentation. So are the entries of the
//! filter `yaml`. Each other value is data, and stays a placeholder.

use rqchart_yaml::writer;

use crate::render::own_chart::writing::placeholders::{MAX_DEPTH, Origin, Recording, START, Written};
use crate::render::split::indent;
use crate::render::templates::MAX_OUTPUT;

pub(super) const EXTENSIONS: [&str; 3] = [".yaml", ".yml", ".json"];

pub(super) struct File<'a> {
    /// Its text with placeholders.
    pub(super) draft: &'a str,
    /// Its rendered text.
    pub(super) actual: &'a str,
    pub(super) is_json: bool,
    /// The expression that has encoded it.
    pub(super) site: Option<usize>,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Role {
    Data,
    /// The result of `toJson`.
    Json,
    /// Lines of text, which need this indentation.
    Lines(usize),
    /// The lines of the filter `yaml`.
    Entries,
}

/// A value in the file.
pub(super) struct Placed<'r> {
    pub(super) written: &'r Written,
    pub(super) site: usize,
    pub(super) role: Role,
    /// Its first line in the intended file, from 1.
    pub(super) line: usize,
}

pub(super) struct Intended<'r> {
    pub(super) text: String,
    pub(super) values: Vec<Placed<'r>>,
    recording: &'r Recording,
    actual: &'r str,
    /// Whether to leave out the users' own lines, which shows whether the rest is valid.
    skips_lines: bool,
    line: usize,
}

/// Where a draft is written.
#[derive(Clone, Copy)]
struct Place {
    indentation: usize,
    site: usize,
    depth: usize,
}

impl<'r> Intended<'r> {
    pub(super) fn new(file: &File<'r>, recording: &'r Recording, skips_lines: bool) -> Self {
        let (text, values) = Default::default();
        let mut intended = Self { text, values, recording, actual: file.actual, skips_lines, line: 1 };
        intended.write(file.draft, Place { indentation: 0, site: file.site.unwrap_or(Recording::NO_SITE), depth: 0 });
        intended
    }

    fn write(&mut self, draft: &str, place: Place) {
        let mut copied = 0;
        let has_room = place.depth < MAX_DEPTH && self.text.len() < MAX_OUTPUT;
        for (bytes, written) in self.recording.find(draft).into_iter().filter(|_| has_room) {
            self.push(&draft[copied..bytes.start], place.indentation);
            copied = bytes.end;
            let ends_line = draft[bytes.end..].trim_start_matches(' ').chars().next().is_none_or(|next| next == '\n');
            let site = if written.site == Recording::NO_SITE { place.site } else { written.site };
            self.write_value(written, &draft[bytes], ends_line, Place { site, depth: place.depth + 1, ..place });
        }
        self.push(&draft[copied..], place.indentation);
    }

    fn write_value(&mut self, written: &'r Written, placeholder: &str, ends_line: bool, place: Place) {
        let text = written.value.as_str().unwrap_or_default();
        let origin = self.recording.origins.get(text);
        let unindented = original_text(written, self.recording);
        let before = self.last_line();
        let has_own_line = before.trim().is_empty() && (ends_line || text.ends_with('\n')) && !self.is_in_block();
        // The filter `indent` can also indent the first line.
        let column = before.len() + indent(text).saturating_sub(indent(unindented));
        let role = match origin {
            Some(Origin::Yaml(value)) if !value.is_string() => Role::Entries,
            Some(Origin::Json) => Role::Json,
            _ if has_own_line => Role::Lines(column.saturating_sub(place.indentation)),
            _ => Role::Data,
        };
        self.values.push(Placed { written, site: place.site, role, line: self.line });
        match (role, origin) {
            (Role::Entries, Some(Origin::Yaml(value))) => self.write_entries(value, text),
            (Role::Json, _) => self.write(text, place),
            (Role::Lines(_), _) if self.skips_lines && !text.contains(START) => {}
            (Role::Lines(_), _) => {
                self.push(&" ".repeat(column - self.last_line().len()), 0);
                self.write(unindented, Place { indentation: column, ..place });
            }
            _ => self.text.push_str(placeholder),
        }
    }

    /// `written` is the filter's own result.
    fn write_entries(&mut self, value: &tera::Value, written: &str) {
        self.text.truncate(self.text.trim_end_matches('#').len());
        let before = self.last_line();
        let key = before.trim_start_matches([' ', '-']);
        let starts_line = written.starts_with('\n');
        let column = match key {
            // Only the filter's argument says where these lines belong.
            "" if starts_line && before.trim().is_empty() => {
                let first = written.lines().nth(1).unwrap_or_default().trim();
                self.actual.lines().find(|line| line.trim() == first).map_or(before.len(), indent)
            }
            "" => before.len(),
            _ => before.len() - key.len() + 2,
        };
        let mut block = String::new();
        writer::write_block(
            &mut block,
            &serde_json::to_value(value).unwrap_or_default(),
            column,
            starts_line || !key.is_empty(),
        );
        self.push(&block, 0);
    }

    /// Adds text, and indents each line after the first. A carriage return alone ends a line of YAML, too.
    fn push(&mut self, text: &str, indentation: usize) {
        let text = text.replace("\r\n", "\n").replace('\r', "\n");
        self.line += text.matches('\n').count();
        self.text.push_str(&text.replace('\n', &format!("\n{}", " ".repeat(indentation))));
    }

    fn last_line(&self) -> &str {
        self.text.rsplit('\n').next().unwrap_or_default()
    }

    /// Whether the last line belongs to a block such as `key: |`, where all text is data.
    fn is_in_block(&self) -> bool {
        let mut column = self.last_line().len();
        for line in self.text.rsplit('\n').skip(1).filter(|line| !line.trim().is_empty()) {
            if column == 0 {
                break;
            } else if indent(line) < column {
                let indicator =
                    line.split(" #").next().unwrap_or_default().split_whitespace().next_back().unwrap_or_default();
                if ["|", ">"].contains(&indicator.trim_end_matches(|c: char| c.is_ascii_digit() || "+-".contains(c))) {
                    return true;
                }
                column = indent(line);
            }
        }
        false
    }
}

/// Returns a value's text before `indent` or `yaml` has arranged its lines.
fn original_text<'r>(written: &'r Written, recording: &'r Recording) -> &'r str {
    let text = written.value.as_str().unwrap_or_default();
    match recording.origins.get(text) {
        Some(Origin::Unindented(text)) => text,
        Some(Origin::Yaml(value)) => value.as_str().unwrap_or(text),
        _ => text,
    }
}

/// Returns a scalar of a draft with the text of each value, also of those in captured text.
pub(super) fn exact_text(draft: &str, recording: &Recording) -> String {
    let mut text = draft.to_owned();
    for _ in (0..MAX_DEPTH).take_while(|_| draft.contains(START)) {
        text = recording.replace(&text, &mut |_, written| Some(original_text(written, recording).to_owned()));
    }
    text
}
