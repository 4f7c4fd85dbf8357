//! Lets the quick tier run a sample of a test's cases. All other tiers run each case.
//!
//! Tests of `crates/` that can't depend on this package include this file by its path.

/// Set by `cargo xtask test --quick`.
pub const QUICK: &str = "RQCHART_QUICK";

/// A prime, so that a sample of nested loops doesn't always hit the same inner case.
const STEP: u8 = 11;

/// Whether cases are left out. An assertion about all cases together doesn't hold then.
pub fn is_quick() -> bool {
    std::env::var_os(QUICK).is_some()
}

/// Returns all cases, or in the quick tier the first and then every eleventh.
pub fn sample<T>(cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(if is_quick() { STEP.into() } else { 1 })
}

/// Returns how many of some generated cases run.
pub fn sample_size(cases: u32) -> u32 {
    if is_quick() { cases.div_ceil(STEP.into()) } else { cases }
}
