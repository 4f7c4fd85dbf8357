//! Prepares an error of Tera for people: it quotes the author's text instead of the rewritten one, and shows no values.

use rqchart_core::internal::hide_texts;
use rqchart_core::internal::schema::Reference;
use tera::ErrorKind;

use super::rewrite::{Insertion, Rewriting};
use crate::render::Job;
use crate::render::templates::template_error;
use crate::values::free_text::Place;
use crate::values::secrets;
use crate::{Chart, Error};

/// The words before and after a value in Tera's messages. A filter may have changed the value, so a search wouldn't find it.
const AROUND_VALUES: [(&str, &str); 5] = [
    ("The string `", "` cannot"),
    ("The float ", " cannot"),
    ("Value `", "` is "),
    ("Number `", "` is "),
    ("Operand `", "` is "),
];

pub(crate) fn explain(error: &tera::Error, job: Job<'_>, rewriting: &Rewriting) -> Error {
    let ErrorKind::RenderingError(report) = error.kind() else { return template_error(error) };
    let text = error.to_string();
    let Some(places) = text.strip_prefix(&format!("error: {}\n", report.message())) else {
        return template_error(error);
    };
    let restore =
        |place: &str| original_place(place, &job.renderer.chart, rewriting).unwrap_or_else(|| place.to_owned());
    let places = places.split("\n\n").map(restore).collect::<Vec<_>>().join("\n\n");
    Error::Template { reason: format!("error: {}\n{places}", without_values(report.message(), &places, job)) }
}

/// Hides the values in a message. Words of the quoted template stay, such as those of `throw`.
fn without_values(message: &str, quoted_template: &str, job: Job<'_>) -> String {
    for (before, after) in AROUND_VALUES {
        if let Some((_, rest)) = message.strip_prefix(before).and_then(|rest| rest.rsplit_once(after)) {
            return format!("{before}***{after}{rest}");
        }
    }
    let mut message = message.to_owned();
    if message.starts_with("Field `") || message.starts_with("Variable `") {
        return message;
    }
    let secrets = secrets::find(job.values, Reference::built_in());
    let secrets = secrets.iter().filter_map(|pointer| job.values.pointer(pointer));
    let private = secrets.chain([job.custom]).flat_map(|value| Place::Free.find(value));
    let mut texts: Vec<_> = private.chain(Place::Other.find(job.values)).flat_map(|(_, free)| free.parts).collect();
    texts.retain(|text| text.contains(char::is_alphanumeric) && !quoted_template.contains(text));
    hide_texts(&mut message, &texts);
    message
}

/// Translates the four lines of a place in a report: `NAME:LINE:COLUMN`, an empty gutter, the template's line, and carets.
fn original_place(place: &str, chart: &Chart, rewriting: &Rewriting) -> Option<String> {
    let [title, gutter, _, carets] = place.lines().collect::<Vec<_>>()[..] else { return None };
    let (title, column) = title.rsplit_once(':')?;
    let (label, number) = title.rsplit_once(':')?;
    let (name, text) = chart.own_templates().find(|(name, _)| label.ends_with(&format!(" {name}")))?;
    let earlier_lines = text.split_inclusive('\n').take(number.parse::<usize>().ok()?.checked_sub(1)?);
    let offset: usize = earlier_lines.map(str::len).sum();
    let line = text[offset..].lines().next()?;
    let column = column.parse::<usize>().ok()?.checked_sub(1)?;
    let original = |column| original_column(column, line, offset, rewriting.insertions(name));
    let start = original(column);
    let end = original(column + carets.matches('^').count());
    let carets = " ".repeat(start) + &"^".repeat((end - start).max(1));
    Some(format!("{title}:{}\n{gutter}\n{number} | {line}\n{gutter} {carets}", start + 1))
}

/// Returns how many characters of a line stand before a column of the rewritten line. The line begins at `offset`.
fn original_column(column: usize, line: &str, offset: usize, insertions: &[Insertion]) -> usize {
    let mut insertions = insertions.iter().skip_while(|(at, _)| *at < offset).peekable();
    let mut width = 0;
    let is_before = |(index, _): &(usize, char)| {
        while let Some((_, added)) = insertions.next_if(|(at, _)| *at <= offset + index) {
            width += added.len();
        }
        width += 1;
        width <= column
    };
    line.char_indices().take_while(is_before).count()
}
