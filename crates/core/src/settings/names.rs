//! Checks names and quantities without regular expressions.
//!
//! Most values contain names, sometimes thousands of them, and these functions are faster and need no lock. They accept
//! exactly what the patterns in `forms.rs` accept; a test compares the two.

/// Whether a text has at most `max` bytes, starts and ends with bytes that `is_end` accepts, and has only these and `inner`
/// bytes in between.
fn is_part(text: &str, max: usize, is_end: fn(&u8) -> bool, inner: &[u8]) -> bool {
    let bytes = text.as_bytes();
    bytes.len() <= max
        && bytes.first().is_some_and(is_end)
        && bytes.last().is_some_and(is_end)
        && bytes.iter().all(|byte| is_end(byte) || inner.contains(byte))
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "has the signature of u8::is_ascii_alphanumeric")]
fn is_lowercase_or_digit(byte: &u8) -> bool {
    byte.is_ascii_lowercase() || byte.is_ascii_digit()
}

pub(super) fn is_dns_label(text: &str) -> bool {
    is_part(text, usize::MAX, is_lowercase_or_digit, b"-")
}

pub(super) fn is_service_name(text: &str) -> bool {
    is_dns_label(text) && text.starts_with(|first: char| first.is_ascii_lowercase())
}

pub(super) fn is_dns_name(text: &str) -> bool {
    text.split('.').all(is_dns_label)
}

pub(super) fn is_class_name(text: &str) -> bool {
    text.is_empty() || is_dns_name(text)
}

pub(super) fn is_label_value(text: &str) -> bool {
    text.is_empty() || is_part(text, usize::MAX, u8::is_ascii_alphanumeric, b"-_.")
}

pub(super) fn is_qualified_name(text: &str) -> bool {
    let (prefix, name) = text.split_once('/').map_or((None, text), |(prefix, name)| (Some(prefix), name));
    prefix.is_none_or(|prefix| prefix.len() <= 253 && is_dns_name(prefix))
        && is_part(name, 63, u8::is_ascii_alphanumeric, b"-_.")
}

pub(super) fn is_quantity(text: &str) -> bool {
    let is_digits = |text| is_part(text, usize::MAX, u8::is_ascii_digit, b"");
    let (number, unit) = text.split_at(text.bytes().take_while(|byte| byte.is_ascii_digit() || *byte == b'.').count());
    let is_unit = match unit.as_bytes() {
        [] => true,
        [prefix] => b"mkMGTPE".contains(prefix),
        [prefix, b'i'] => b"KMGTPE".contains(prefix),
        [b'e' | b'E', ..] => unit.len() <= 3 && is_digits(&unit[1..]),
        _ => false,
    };
    is_unit && number.contains(|c| c != '.') && number.matches('.').count() < 2
}
