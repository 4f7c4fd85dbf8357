//! Finds the part of a template that has written a line of the output. Tera doesn't record that.
//!
//! The templates are rendered a second time, with a mark in front of each part. A mark is a placeholder without a value.

use tera::{Kwargs, State, TeraResult, Value};

use super::tags::{self, Part, PartKind};
use super::writing::placeholders::{Purpose, Recording};
use super::writing::rewrite::{Insertion, Rewriting};
use super::writing::{Filled, Pass, fill};
use crate::Document;
use crate::render::Job;
use crate::render::split::split;
use crate::render::templates::{self, MAX_OUTPUT};

/// The function that the templates call with the index of a part.
const MARK: &str = "rqchart_mark";

/// What one template has written, with those that it includes.
struct Record {
    name: String,
    /// The output with its placeholders, but without the marks.
    output: String,
    /// Where in the output each part begins, with the index of that part.
    marks: Vec<(usize, usize)>,
    /// Each document before and after it has got its values.
    documents: Vec<(String, Filled)>,
}

/// The origins of all output of a release.
pub(super) struct Trace<'c> {
    parts: Vec<Part<'c>>,
    records: Vec<Record>,
}

impl<'c> Trace<'c> {
    /// Renders the templates. Returns `None` if that exceeds a limit, or the calls break a template.
    pub(super) fn record(job: Job<'c>, rewriting: &Rewriting) -> Option<Self> {
        let mut parts = Vec::new();
        let with_marks =
            |(name, text)| (String::from(name), rewriting.apply(name, text, marks(name, text, &mut parts)));
        let marked: Vec<_> = job.renderer.chart.templates().map(with_marks).collect();
        let pass = Pass::new(job, rewriting).ok()?;
        let mut engine = job.renderer.templates.engine().clone();
        let render = move || {
            engine.register_function(MARK, mark);
            engine.add_raw_templates(marked).ok()?;
            let drafts = pass.run(&engine, Purpose::Render);
            let record = |(name, text): &(String, String)| Record::new(name, text, &drafts.recording, &pass);
            Some(drafts.texts.iter().map(record).collect())
        };
        Some(Self { parts, records: job.renderer.templates.limited(render).ok()?? })
    }

    /// Returns the part that has begun a line of a document, counted from 1. If that part is in a template that is included without a
    /// filter, also returns the `include`.
    pub(super) fn origin(&self, document: &Document, line: usize) -> Option<(&Part<'c>, Option<&Part<'c>>)> {
        let mut records = self.records.iter().filter(|it| templates::source_name(&it.name) == document.template);
        let (record, offset) = records.find_map(|record| Some((record, record.offset(document, line)?)))?;
        let earlier = &record.marks[..record.marks.partition_point(|(start, _)| *start <= offset)];
        let mut earlier = earlier.iter().rev().filter_map(|(_, index)| self.parts.get(*index));
        let part = earlier.next()?;
        let outer = earlier.find(|it| it.name == record.name);
        Some((part, outer.filter(|it| part.name != record.name && it.included().is_some())))
    }
}

impl Record {
    fn new(name: &str, marked: &str, recording: &Recording, pass: &Pass) -> Self {
        let mut marks = Vec::new();
        let mut removed = 0;
        let output = recording.replace(marked, &mut |bytes, written| {
            written.value.is_undefined().then(|| {
                marks.push((bytes.start - removed, written.site));
                removed += bytes.len();
                String::new()
            })
        });
        let drafts = split(&output, pass.chart.is_own_template(name));
        let documents = drafts.iter().map(|draft| (draft.clone(), fill(draft, recording, MAX_OUTPUT))).collect();
        Self { name: name.to_owned(), output, marks, documents }
    }

    /// Returns where the content of a document's line begins in the output. Most of its lines have lost the spaces at their ends.
    fn offset(&self, document: &Document, line: usize) -> Option<usize> {
        let (draft, filled) = self.documents.iter().find(|(_, filled)| filled.text == document.text)?;
        let line = filled.line_in_draft(line, draft).clamp(1, draft.lines().count().max(1));
        let trim = |text: &str| text.lines().flat_map(|line| [line.trim_end_matches(' '), "\n"]).collect::<String>();
        let trimmed = trim(&self.output);
        let first = trimmed[..trimmed.find(&trim(draft))?].matches('\n').count();
        let start: usize = self.output.split_inclusive('\n').take(first + line - 1).map(str::len).sum();
        Some(self.output.len() - self.output[start..].trim_start_matches([' ', '\t']).len())
    }
}

/// Returns a call of [`MARK`] for each part that writes, and adds these parts to a list.
fn marks<'c>(name: &'c str, text: &'c str, parts: &mut Vec<Part<'c>>) -> Vec<Insertion> {
    // In `filter trim`, a mark would keep the whitespace at the start of the included text.
    let is_plain_include = |part: &Part<'_>| part.included().is_some() && !part.surroundings().0.contains("filter ");
    let mut insertions = Vec::new();
    for part in tags::parts(name, text).into_iter().filter(|it| it.kind != PartKind::Statement || is_plain_include(it))
    {
        let trim = if part.trims_before() { "-" } else { "" };
        insertions.push((part.bytes.start, format!("{{{{{trim} {MARK}(part={}) }}}}", parts.len())));
        parts.push(part);
    }
    insertions
}

#[expect(clippy::needless_pass_by_value, reason = "the engine defines the signature")]
fn mark(arguments: Kwargs, _: &State) -> TeraResult<Value> {
    let part = arguments.must_get::<usize>("part")?;
    Ok(Recording::with_current(|recording| recording.add(part, Value::undefined())).unwrap_or_else(Value::none))
}
