//! Factors and roundings of sizes, in bytes.

/// `status` and the alert warn when the database has reached this percentage of the size that fits.
pub const WARNING_PERCENT: u64 = 80;

/// Returns the memory that rqlited needs to answer a query for all rows of a database.
pub const fn memory_for_answer(database: u64) -> u64 {
    database.saturating_mul(10).saturating_add(128 << 20)
}

/// Rounds a size up to a quantity such as `3Gi`. Most providers of volumes have no smaller steps.
pub fn gibibytes(bytes: u64) -> String {
    format!("{}Gi", bytes.div_ceil(1 << 30).max(1))
}

/// Rounds a size down to a text with at least two digits, such as `1.4 GB`.
pub fn size_text(bytes: u64) -> String {
    let units = [(1_000_000_000_000, "TB"), (1_000_000_000, "GB"), (1_000_000, "MB"), (1000, "kB")];
    match units.into_iter().find(|(factor, _)| bytes >= *factor) {
        Some((factor, unit)) if bytes < 10 * factor => {
            format!("{}.{} {unit}", bytes / factor, bytes % factor * 10 / factor)
        }
        Some((factor, unit)) => format!("{} {unit}", bytes / factor),
        None => format!("{bytes} byte{}", if bytes == 1 { "" } else { "s" }),
    }
}
