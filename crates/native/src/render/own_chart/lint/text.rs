//! Finds values whose exact text has an effect that the author doesn't expect.

use rqchart_core::internal::rules::elsewhere::JOINED_VALUE;
use saphyr_parser::ScalarStyle;

use super::{Remark, Scalar};
use crate::render::own_chart::tags::Part;

pub(super) fn check(scalar: &Scalar<'_>) -> Option<Remark> {
    (scalar.slot.style == ScalarStyle::Plain).then(|| lost_space(scalar).or_else(|| joined_numbers(scalar)))?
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
