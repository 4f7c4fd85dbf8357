//! The names that rqchart gives a meaning in a chart's templates.

/// How the names of the added filters begin.
pub(super) const PREFIX: &str = "rqchart_";
/// The template whose variables all others read.
pub(crate) const SHARED_TEMPLATE: &str = "_shared.tera";
/// The variable that has them.
pub(crate) const SHARED_VARIABLE: &str = "shared";
