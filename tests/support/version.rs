//! The default version of rqlite. Only `chart/Chart.yaml` has it.

use std::sync::LazyLock;

use rqchart::Chart;
use rqchart_core::release::ChartInfo;

static CHART: LazyLock<ChartInfo> = LazyLock::new(|| Chart::embedded().info().clone());

/// Returns the name and the versions of the built-in chart.
pub fn chart() -> ChartInfo {
    CHART.clone()
}

/// Returns the version of rqlite that the built-in chart runs.
pub fn rqlite() -> &'static str {
    &CHART.app_version
}

/// Returns its image, without the registry.
pub fn image() -> String {
    format!("rqlite/rqlite:{}", rqlite())
}

/// Replaces `@IMAGE@` in a text with [`image`].
pub fn with_image(text: &str) -> String {
    text.replace("@IMAGE@", &image())
}
