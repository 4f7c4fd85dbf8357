//! Finds lines that render, but give another result than the same line in Helm.

use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::rules::elsewhere::HELM_MEANING;
use saphyr_parser::ScalarStyle;

use super::{MAX_FINDINGS, Remark, Scalar, warning};
use crate::Chart;
use crate::render::own_chart::tags::{self, Part};
use crate::render::own_chart::writing::placeholders::{Oddity, Recording, Written};

pub(super) fn check(scalar: &Scalar<'_>) -> Option<Remark> {
    let checks = [empty_storage_class, empty_tag, fraction, last_line_break];
    checks.into_iter().find_map(|check| check(scalar))
}

fn remark(written: &Written, message: &str, hint: &str) -> Remark {
    Remark::warning(written.site, &HELM_MEANING, message, hint)
}

/// Returns the value of an expression that stands alone.
fn whole_value<'s>(scalar: &Scalar<'s>) -> Option<&'s Written> {
    let [(bytes, written)] = &scalar.values[..] else { return None };
    (scalar.slot.style == ScalarStyle::Plain && bytes.len() == scalar.slot.text.len()).then_some(written)
}

fn empty_storage_class(scalar: &Scalar<'_>) -> Option<Remark> {
    let written = whole_value(scalar).filter(|_| scalar.slot.field.as_deref() == Some("storageClassName"))?;
    // An expression with a condition may choose the empty text on purpose.
    let is_variable = scalar.rewriting.sites[written.site].path.is_some();
    let message = "an empty storage class turns provisioning off, so the claim can wait forever. Helm would ask for the default class";
    let hint = "add `or none` to the expression. To turn provisioning off on purpose, put the expression in quotes";
    (is_variable && written.value.as_str() == Some("")).then(|| remark(written, message, hint))
}

fn empty_tag(scalar: &Scalar<'_>) -> Option<Remark> {
    let text = &scalar.slot.text;
    let (_, written) = scalar.values.iter().find(|(bytes, written)| {
        let is_tag =
            text[..bytes.start].ends_with(':') && text[bytes.end..].chars().next().is_none_or(|next| next == '@');
        is_tag && written.value.as_str() == Some("") && scalar.slot.field.as_deref() == Some("image")
    })?;
    let message = "the image's tag is empty, so no pod can start. Charts for Helm fall back to their appVersion";
    Some(remark(written, message, r#"write the tag into the chart's values.yaml, or write {{ VALUE or "1.2.3" }}"#))
}

/// Alone, 512.0 is the same number as 512.
fn fraction(scalar: &Scalar<'_>) -> Option<Remark> {
    let is_wrong = |number: &str, after: &str| {
        let has_unit = after.starts_with(char::is_alphabetic) && number.contains('.');
        number.parse::<f64>().is_ok() && (number.ends_with(".0") || has_unit)
    };
    let mut quotients = scalar.values.iter().filter(|(_, written)| scalar.rewriting.sites[written.site].divides);
    let (_, written) = quotients.find(|(bytes, written)| match written.value.as_str() {
        Some(text) => text.split(|c: char| !c.is_ascii_digit() && c != '.').any(|number| is_wrong(number, "")),
        None => whole_value(scalar).is_none() && is_wrong(&written.value.to_string(), &scalar.slot.text[bytes.end..]),
    })?;
    let message = "the operator / gives a fraction, such as 512.0, where Helm's div gives 512";
    Some(remark(written, message, "divide with //, or add | int"))
}

fn last_line_break(scalar: &Scalar<'_>) -> Option<Remark> {
    let (bytes, written) = scalar.values.last()?;
    let ends_block = scalar.slot.is_block() && bytes.end == scalar.slot.text.len();
    let message = "this value keeps its last line break, although the block has `-`. Helm would remove it";
    let hint = r#"add | trim_end(pat="\n"). To keep the line break, write the value after its key, without a block"#;
    (ends_block && written.value.as_str()?.ends_with('\n')).then(|| remark(written, message, hint))
}

/// Returns the remarks about values that a loop or `default` has got.
pub(super) fn check_operands(recording: &Recording) -> impl Iterator<Item = Remark> {
    recording.oddities.iter().map(|(site, oddity)| {
        let (message, hint) = match oddity {
            Oddity::LoopOverText => (
                "this value is text, so the loop runs for each of its characters. Helm would fail",
                r#"make the value a list, and give it "type": "array" in custom.schema.json. Or add | split(pat=",")"#,
            ),
            Oddity::NullBeforeDefault => (
                "this value is null, and the filter default keeps null. Helm's default replaces it",
                r#"write (VALUE or "x")"#,
            ),
        };
        Remark::warning(*site, &HELM_MEANING, message, hint)
    })
}

/// Finds each `${#list[@]}` that begins a comment.
pub(super) fn check_comments(chart: &Chart) -> Vec<Finding> {
    let templates = chart.own_templates().chain(chart.notes()).filter(|(_, text)| text.contains("${#"));
    let comments =
        templates.flat_map(|(name, text)| tags::parts_and_comments(name, text)).filter(Part::is_comment_of_shell);
    let message = "`{#` begins a comment of the template, so all text up to the next `#}` is dropped";
    let hint = "put the shell's text between {% raw %} and {% endraw %}, or read the script from files/";
    comments.take(MAX_FINDINGS).map(|comment| warning(&comment, &HELM_MEANING, message, hint)).collect()
}
