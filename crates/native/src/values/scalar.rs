//! Plain scalar → value, with a finding if readers of YAML disagree about it.
//!
//! A plain scalar has no quotes: `3`, `yes`, `10Gi`. Its value is that of the core schema of YAML 1.2. Other programs
//! read the same file by YAML 1.1: Helm and kubectl with a Go library (`go.yaml.in/yaml/v2`), Ansible with `PyYAML`. These
//! two differ as well, so a scalar is ambiguous if either of them reads something else than YAML 1.2 says.
//!
//! Dates are an exception: `PyYAML` makes date objects of them, but no setting is a date.

mod yaml11;

use rqchart_core::diagnostic::{Code, Finding};
use serde_json::Value;

use super::text::abridge;

pub(super) use yaml11::read_as_kubectl;

/// Reads a plain scalar. The finding, if any, has no path yet.
///
/// A number that JSON cannot hold is read as null, and has a finding.
pub(super) fn read(text: &str) -> (Value, Option<Finding>) {
    if is_certainly_text(text) {
        return (Value::from(text), None);
    }
    match core_schema(text) {
        Ok(value) => {
            let finding = ambiguity(text, &value);
            (value, finding)
        }
        Err(finding) => (Value::Null, Some(finding)),
    }
}

/// Whether the first character alone shows that every reader takes the scalar for text. This is so for most scalars.
fn is_certainly_text(text: &str) -> bool {
    text.bytes().next().is_some_and(|first| !b"0123456789+-.~nNyYtTfFoO=<".contains(&first))
}

/// Reads a scalar by the core schema of YAML 1.2.
#[expect(clippy::result_large_err, reason = "it is rare, and passed on at once")]
fn core_schema(text: &str) -> Result<Value, Finding> {
    match text {
        "" | "~" | "null" | "Null" | "NULL" => return Ok(Value::Null),
        "true" | "True" | "TRUE" => return Ok(Value::Bool(true)),
        "false" | "False" | "FALSE" => return Ok(Value::Bool(false)),
        _ => {}
    }
    for (prefix, radix) in [("0o", 8), ("0x", 16)] {
        if let Some(digits) = text.strip_prefix(prefix).filter(|rest| is_digits(rest, radix)) {
            return u64::from_str_radix(digits, radix).map(Value::from).map_err(|_| too_large(text));
        }
    }
    let magnitude = unsigned(text);
    if is_digits(magnitude, 10) {
        return integer(text).ok_or_else(|| too_large(text));
    }
    if is_float(magnitude) {
        return float(text).ok_or_else(|| too_large(text));
    }
    let is_infinite = matches!(magnitude, ".inf" | ".Inf" | ".INF");
    if is_infinite || matches!(text, ".nan" | ".NaN" | ".NAN") {
        return Err(invalid_number(text, "is not a finite number"));
    }
    Ok(Value::from(text))
}

/// Reads a decimal integer of up to 64 bits, with or without a sign.
pub(super) fn integer(text: &str) -> Option<Value> {
    let text = text.strip_prefix('+').unwrap_or(text);
    text.parse::<i64>().map(Value::from).or_else(|_| text.parse::<u64>().map(Value::from)).ok()
}

/// Reads a decimal fraction. `None` if it is too large for 64 bits.
pub(super) fn float(text: &str) -> Option<Value> {
    let number = text.parse().ok().and_then(serde_json::Number::from_f64)?;
    Some(Value::Number(number))
}

/// Returns the finding about a number that JSON cannot hold.
pub(super) fn too_large(text: &str) -> Finding {
    invalid_number(text, "is larger than a 64-bit number")
}

fn invalid_number(text: &str, problem: &str) -> Finding {
    let text = abridge(text);
    Finding::error(Code::InvalidValue, "", format!("`{text}` {problem}"))
        .with_hint(format!("write \"{text}\" if it is text"))
}

fn unsigned(text: &str) -> &str {
    text.strip_prefix(['-', '+']).unwrap_or(text)
}

fn is_digits(text: &str, radix: u32) -> bool {
    !text.is_empty() && text.chars().all(|c| c.is_digit(radix))
}

/// Whether an unsigned text is `(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?`.
fn is_float(text: &str) -> bool {
    let (mantissa, exponent) = match text.split_once(['e', 'E']) {
        Some((mantissa, exponent)) => (mantissa, Some(exponent)),
        None => (text, None),
    };
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let has_digits = if whole.is_empty() { is_digits(fraction, 10) } else { is_digits(whole, 10) };
    has_digits
        && (fraction.is_empty() || is_digits(fraction, 10))
        && exponent.is_none_or(|exponent| is_digits(unsigned(exponent), 10))
}

/// Returns a finding if a reader of YAML 1.1 reads something else than `value`.
fn ambiguity(text: &str, value: &Value) -> Option<Finding> {
    if matches!(text, "=" | "<<") {
        let message = format!("`{text}` is text in YAML 1.2 and a special value in YAML 1.1");
        return Some(Finding::error(Code::AmbiguousScalar, "", message).with_hint(format!("write \"{text}\"")));
    }
    let yaml11 = yaml11::read_differently(text, value)?;
    let mut clear: Vec<String> = [&yaml11, value].into_iter().filter(|value| !value.is_string()).map(written).collect();
    clear.dedup();
    let text = abridge(text);
    let message = format!("`{text}` is {} in YAML 1.2 and {} in YAML 1.1", describe(value), describe(&yaml11));
    let hint = format!("write {}, or \"{text}\" if it is text", clear.join(" or "));
    Some(Finding::error(Code::AmbiguousScalar, "", message).with_hint(hint))
}

/// Writes a value as a person would: whole numbers without a fraction.
fn written(value: &Value) -> String {
    match value.as_f64().filter(|number| value.is_f64() && number.fract() == 0.0 && number.abs() < 1e15) {
        Some(whole) => format!("{whole:.0}"),
        None => value.to_string(),
    }
}

fn describe(value: &Value) -> String {
    match value {
        Value::String(_) => "text".to_owned(),
        other => other.to_string(),
    }
}

#[cfg(test)]
mod tests;
