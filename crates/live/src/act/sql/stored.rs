//! Finds the stored values where rqlite's answer has others.
//!
//! rqlite converts values by the declared type of their column: numbers to booleans, any text to a time, and blobs to text.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rqchart::internal::views::items;
use serde_json::Value;

/// What rqlite returns for a text that is no time.
const ZERO_TIME: &str = "0001-01-01T00:00:00Z";
/// rqlite takes large numbers for milliseconds, and converts them to nanoseconds. Larger ones overflow.
const MAX_MILLISECONDS: u64 = i64::MAX.unsigned_abs() / 1_000_000;

/// Whether a value looks as if its conversion may have lost something.
fn is_doubtful(value: &Value) -> bool {
    value.is_boolean()
        || value.as_str().is_some_and(|text| text == ZERO_TIME || text.contains(char::REPLACEMENT_CHARACTER))
}

/// Returns the indexes of the columns of a result that have doubtful values.
pub(super) fn doubtful_columns(result: &Value) -> Vec<usize> {
    (0..items(&result["columns"]).count())
        .filter(|index| items(&result["values"]).any(|row| is_doubtful(&row[index])))
        .collect()
}

/// Returns the indexes of the columns whose stored values are worth asking for.
pub(super) fn converted_columns(result: &Value) -> Vec<usize> {
    let doubtful = doubtful_columns(result);
    let is_time = |index: &usize| ["date", "datetime", "timestamp"].iter().any(|name| result["types"][index] == *name);
    (0..items(&result["columns"]).count()).filter(|index| doubtful.contains(index) || is_time(index)).collect()
}

/// Returns a query for the same rows, followed by the type and the bytes of each of some columns.
pub(super) fn query_with_bytes(query: &str, result: &Value, columns: &[usize]) -> String {
    let names: Vec<_> = (0..items(&result["columns"]).count()).map(|index| format!("c{index}")).collect();
    let bytes: Vec<_> = columns.iter().map(|index| format!("typeof(c{index}) || ':' || hex(c{index})")).collect();
    format!("WITH rqchart_rows({}) AS ({query}\n) SELECT *, {} FROM rqchart_rows", names.join(", "), bytes.join(", "))
}

/// Returns the rows of an answer to [`query_with_bytes`], with the stored value in place of each that has lost something.
pub(super) fn restore_rows(rows: &Value, columns: &[usize]) -> Option<Value> {
    let restore_row = |row: &Value| {
        let mut row = row.as_array()?.clone();
        let stored = row.split_off(row.len().checked_sub(columns.len())?);
        for (index, stored) in columns.iter().zip(stored) {
            restore(row.get_mut(*index)?, stored.as_str()?)?;
        }
        Some(Value::from(row))
    };
    items(rows).map(restore_row).collect()
}

fn restore(value: &mut Value, stored: &str) -> Option<()> {
    let (kind, hex) = stored.split_once(':')?;
    let byte = |at| u8::from_str_radix(hex.get(at..at + 2)?, 16).ok();
    let bytes: Vec<_> = (0..hex.len()).step_by(2).map(byte).collect::<Option<_>>()?;
    match (kind, str::from_utf8(&bytes)) {
        ("integer", Ok(digits)) => {
            let number: i64 = digits.parse().ok()?;
            let is_lost =
                if value.is_boolean() { !matches!(number, 0 | 1) } else { number.unsigned_abs() > MAX_MILLISECONDS };
            if is_lost {
                *value = number.into();
            }
        }
        ("text", Ok(text)) if *value == ZERO_TIME => *value = text.into(),
        (_, Err(_)) => *value = STANDARD.encode(&bytes).into(),
        _ => {}
    }
    Some(())
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_values_that_have_lost_something_are_replaced() {
        for (value, stored, expected) in [
            (json!(true), "integer:31", json!(true)),
            (json!(true), "integer:32", json!(2)),
            (json!(false), "integer:2D31", json!(-1)),
            (json!(ZERO_TIME), "text:736F6F6E", json!("soon")),
            (json!("1970-01-01T00:00:07Z"), "integer:37", json!("1970-01-01T00:00:07Z")),
            (json!("\u{fffd}"), "blob:FF", json!("/w==")),
            (json!("\u{fffd}"), "text:EFBFBD", json!("\u{fffd}")),
            (json!(null), "null:", json!(null)),
        ] {
            assert_eq!(restore_rows(&json!([[7, value, stored]]), &[1]), Some(json!([[7, expected]])), "{stored}");
        }
    }
}
