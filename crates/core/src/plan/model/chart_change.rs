//! The charts of the two sides of a plan.

use std::fmt;

use schemars::JsonSchema;
use serde::Serialize;

/// How a plan names the chart that rqchart contains.
pub const BUILT_IN_CHART: &str = "the built-in chart";

/// A change of a release's chart. If both sides have the same name and version, the content differs.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[non_exhaustive]
pub struct ChartChange {
    /// The old chart, such as `shop 1.0.0` or `the built-in chart`. `None` if the release is new, or if its chart isn't known.
    pub from: Option<String>,
    /// The new chart.
    pub to: String,
}

impl ChartChange {
    /// Describes a change between two charts that differ.
    pub fn new(from: Option<String>, to: String) -> Self {
        Self { from, to }
    }
}

/// Writes `shop 1.0.0 → shop 1.1.0`.
impl fmt::Display for ChartChange {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.from {
            None => f.write_str(&self.to),
            Some(from) if *from == self.to => write!(f, "{from}, with the same version but other content"),
            Some(from) => write!(f, "{from} → {}", self.to),
        }
    }
}
