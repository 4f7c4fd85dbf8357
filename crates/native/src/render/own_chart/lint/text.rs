//! Finds values whose exact text has an effect that the author doesn't expect.

use std::ops::Range;

use rqchart_core::rules::elsewhere::{JOINED_VALUE, VALUE_IN_FILE};
use rqchart_yaml::scanner;
use saphyr_parser::{Event, ScalarStyle};

use super::{Remark, Scalar};
use crate::render::own_chart::tags::Part;
use crate::render::own_chart::writing::placeholders::Written;
use crate::values;

pub(super) fn check(scalar: &Scalar<'_>) -> Option<Remark> {
    if scalar.slot.style == ScalarStyle::Plain {
        lost_space(scalar).or_else(|| joined_numbers(scalar))
    } else if scalar.has_extension(&["yaml", "yml", "json"]) {
        changed_file(scalar)
    } else {
        None
    }
}

/// `key: {{- value }}` is the text `key:value`.
fn lost_space(scalar: &Scalar<'_>) -> Option<Remark> {
    let (_, written) = scalar.values.iter().find(|(_, written)| scalar.part(written).removes_needed_space())?;
    let message = "`{{-` removes the space before this value, so the key or dash becomes a part of its text";
    Some(Remark::warning(written.site, &JOINED_VALUE, message, Part::KEEP_SPACE))
}

/// `{{ 1 }}.{{ 10 }}` is the number 1.1.
fn joined_numbers(scalar: &Scalar<'_>) -> Option<Remark> {
    let (_, first) = scalar.values.first()?;
    let has_only_numbers = scalar.values.iter().all(|(_, written)| written.value.is_number());
    let is_fraction = || scalar.recording.exact_text(&scalar.slot.text).0.parse::<f64>().is_ok();
    let message = "YAML reads these digits as one number, so 1.10 would become 1.1";
    let hint = "put the whole value in quotes";
    (has_only_numbers && scalar.slot.text.contains('.') && is_fraction())
        .then(|| Remark::warning(first.site, &JOINED_VALUE, message, hint))
}

/// Finds the first value that a file of YAML or JSON doesn't keep as it is. Only the manifest around the file is protected.
fn changed_file(scalar: &Scalar<'_>) -> Option<Remark> {
    let recording = scalar.recording;
    let intended = recording.replace(&scalar.slot.text, &mut |bytes, written| {
        is_syntax(scalar, bytes, written).then(|| written.value.to_string())
    });
    let mut suspect = recording.first_site(&intended)?;
    let actual = recording.exact_text(&intended).0;
    let mut actual = scanner::events(&actual).map_while(Result::ok);
    let intended: Vec<_> = scanner::events(&intended).collect::<Result<_, _>>().ok()?;
    let is_kept = |(event, _): &(Event<'_>, _)| {
        let found = actual.next().map(|(event, _)| event);
        let Event::Scalar(text, style, ..) = event else { return found.as_ref() == Some(event) };
        let site = recording.first_site(text);
        suspect = site.unwrap_or(suspect);
        let exact = recording.exact_text(text).0;
        let is_misread = site.is_some() && *style == ScalarStyle::Plain && needs_quotes(&exact, scalar);
        !is_misread && matches!(found, Some(Event::Scalar(found, ..)) if found == exact)
    };
    let is_unchanged = intended.iter().all(is_kept);
    let message =
        "the file's own YAML or JSON needs quotes or escapes for this value, so its reader gets something else";
    let hint = "write the whole value as {{ VALUE | toJson }}, without quotes around it. That is valid YAML too";
    (!is_unchanged).then(|| Remark::warning(suspect, &VALUE_IN_FILE, message, hint))
}

/// Whether a value is meant as a piece of the file: it is encoded already, or it has its line to itself.
fn is_syntax(scalar: &Scalar<'_>, bytes: Range<usize>, written: &Written) -> bool {
    let before = scalar.slot.text[..bytes.start].trim_end_matches(' ');
    let after = &scalar.slot.text[bytes.end..];
    let has_own_line = (before.is_empty() || before.ends_with('\n')) && (after.is_empty() || after.starts_with('\n'));
    has_own_line || written.value.is_safe() || scalar.rewriting.sites[written.site].last_filter == "toJson"
}

/// Whether the reader of the file changes a text without quotes, such as `1.10` or `no`. The text `80` may be meant as a number.
fn needs_quotes(text: &str, scalar: &Scalar<'_>) -> bool {
    if scalar.has_extension(&["json"]) {
        return text.parse::<serde_json::Value>().is_err();
    }
    let entry = format!("key: {text}");
    let read = values::document("", &entry);
    let value = &read.values()["key"];
    let read_text = value.as_str().map_or_else(|| value.to_string(), str::to_owned);
    !read.diagnostics().is_empty() || read_text != text
}
