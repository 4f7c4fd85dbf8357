//! Writes a value as SQL from which each version of SQLite gets the same type and the same bits.

use rqchart_core::internal::diagnostic::printable;
use rusqlite::types::ValueRef;

/// A real number has 53 bits, so each integer up to this one converts exactly.
const LARGEST_EXACT: u64 = 1 << 53;
/// How many characters or bytes of a value people are shown.
const SHOWN: usize = 24;

/// Appends the expression for a value. It has no affinity, and nothing that can control a terminal.
pub(super) fn push(sql: &mut String, value: ValueRef<'_>) {
    match value {
        ValueRef::Null => sql.push_str("NULL"),
        ValueRef::Integer(number) => sql.push_str(&number.to_string()),
        ValueRef::Real(number) => sql.push_str(&real(number)),
        ValueRef::Blob(bytes) => push_blob(sql, bytes),
        ValueRef::Text(bytes) => match str::from_utf8(bytes) {
            Ok(text) if is_plain(text) => push_quoted(sql, text),
            // Unlike CAST, this gives the expression no affinity.
            _ => {
                sql.push_str("('' || ");
                push_blob(sql, bytes);
                sql.push(')');
            }
        },
    }
}

pub(super) fn of(value: ValueRef<'_>) -> String {
    let mut sql = String::new();
    push(&mut sql, value);
    sql
}

pub(super) fn text(text: &str) -> String {
    of(text.into())
}

fn is_plain(text: &str) -> bool {
    text.bytes().all(|byte| matches!(byte, b' '..=b'~')) || text.split(['\n', '\t']).all(|part| printable(part) == part)
}

fn push_quoted(sql: &mut String, text: &str) {
    sql.push('\'');
    sql.push_str(&text.replace('\'', "''"));
    sql.push('\'');
}

fn push_blob(sql: &mut String, bytes: &[u8]) {
    const DIGITS: &[u8; 16] = b"0123456789abcdef";
    sql.push_str("x'");
    sql.extend(
        bytes.iter().flat_map(|byte| [byte >> 4, byte & 15]).map(|digit| char::from(DIGITS[usize::from(digit)])),
    );
    sql.push('\'');
}

/// Some versions of SQLite round a decimal number to the wrong neighbour. So this uses only integers that convert exactly, and
/// operations whose result IEEE 754 defines.
fn real(number: f64) -> String {
    let sign = if number.is_sign_negative() { "-" } else { "" };
    if number.is_infinite() {
        return format!("{sign}9e999");
    }
    let decimal = number.abs().to_string();
    let (whole, fraction) = decimal.split_once('.').unwrap_or((&decimal, ""));
    let digits = format!("{whole}{fraction}").parse::<u64>().ok().filter(|digits| *digits <= LARGEST_EXACT);
    match (digits, fraction.len()) {
        (Some(digits), 0) => format!("{sign}{digits}.0"),
        (Some(digits), places @ ..=15) => format!("({sign}{digits} / 1{}.0)", "0".repeat(places)),
        _ => format!("({sign}{})", binary(number.abs())),
    }
}

/// Returns a positive number as its mantissa and powers of two.
fn binary(number: f64) -> String {
    let fraction = number.to_bits() & ((1 << 52) - 1);
    let (mantissa, exponent) = match (number.to_bits() >> 52).cast_signed() {
        0 => (fraction, -1074),
        biased => (fraction | 1 << 52, biased - 1075),
    };
    let operator = if exponent < 0 { '/' } else { '*' };
    let steps = exponent.unsigned_abs();
    let factors = std::iter::repeat_n(62, usize::try_from(steps / 62).expect("it is small")).chain([steps % 62]);
    factors.fold(format!("{mantissa} * 1.0"), |sql, bits| format!("{sql} {operator} {}", 1_u64 << bits))
}

/// Returns the beginning of a value, for people.
pub(super) fn shown(value: ValueRef<'_>) -> String {
    match value {
        ValueRef::Real(number) => format!("{number:?}"),
        ValueRef::Blob(bytes) if bytes.len() > SHOWN / 2 => format!("a blob of {} bytes", bytes.len()),
        ValueRef::Text(bytes) => {
            let text = String::from_utf8_lossy(bytes);
            let start: String = text.chars().take(SHOWN).collect();
            let rest = if start.len() < text.len() { "…" } else { "" };
            format!("'{}{rest}'", start.escape_debug())
        }
        other => of(other),
    }
}

#[cfg(test)]
mod tests {
    use super::super::workspace::differ;
    use super::*;

    #[test]
    fn sqlite_reads_each_value_back() {
        let database = rusqlite::Connection::open_in_memory().unwrap();
        let texts: [&[u8]; 7] = [b"", b"it's", b"a\rb\n", b"\0", b"a\0b", b"\xff\xc3", "é\u{202e}\u{9b}".as_bytes()];
        let mut reals = vec![0.0, 0.1, 19.99, 1e15, 1e22, 1e300, 5e-324, f64::MIN_POSITIVE, f64::MAX, f64::INFINITY];
        // The multiples of an odd number spread over all exponents.
        reals.extend(
            (0..5000_u64).map(|at| f64::from_bits(at.wrapping_mul(0x9e37_79b9_7f4a_7c15))).filter(|it| !it.is_nan()),
        );
        reals.extend((0..5000).map(|at| f64::from(at) / 7.0 + f64::from(at % 2) * 0.01));
        let mut values = vec![ValueRef::Null, ValueRef::Integer(i64::MIN), ValueRef::Integer(i64::MAX)];
        values.extend(texts.iter().flat_map(|bytes| [ValueRef::Text(bytes), ValueRef::Blob(bytes)]));
        values.extend(reals.iter().flat_map(|number| [ValueRef::Real(*number), ValueRef::Real(-number)]));
        for value in values {
            let sql = of(value);
            let differs = database.query_row(&format!("SELECT {sql}"), [], |row| Ok(differ(row.get_ref(0)?, value)));
            assert!(!differs.unwrap() && printable(&sql) == sql, "{value:?} as {sql}");
        }
        assert_eq!([19.99, -3.0].map(real), ["(1999 / 100.0)", "-3.0"]);
    }
}
