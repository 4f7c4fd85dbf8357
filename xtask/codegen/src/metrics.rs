//! The table of metrics in docs/monitoring.md.

use rqchart_core::internal::metrics::METRICS;

pub(super) fn table() -> String {
    let mut table = String::new();
    for group in METRICS.chunk_by(|one, next| one.source.path() == next.source.path()) {
        table.push_str(&format!("\n| from `{}` | type | meaning |\n| --- | --- | --- |\n", group[0].source.path()));
        for metric in group {
            let labels: Vec<_> = metric.labels.iter().map(|(name, _)| *name).collect();
            let labels = if labels.is_empty() { String::new() } else { format!("{{{}}}", labels.join(",")) };
            table.push_str(&format!("| `{}{labels}` | {} | {} |\n", metric.name, metric.kind.name(), metric.help));
        }
    }
    table
}
