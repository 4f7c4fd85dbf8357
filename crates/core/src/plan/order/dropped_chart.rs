//! Judges a change of the chart, which the manifests alone don't show.

use crate::plan::{BUILT_IN_CHART, ChartChange, Consequence, ConsequenceKind, Plan, Step};

impl Plan {
    /// Records a change of the chart. A return to the built-in one needs a confirmation, because a lost line of the values causes that.
    #[doc(hidden)]
    pub fn set_chart(&mut self, chart: Option<ChartChange>) {
        let id = ConsequenceKind::ApplicationRemoved;
        let is_new = !self.objects.is_empty() && self.consequences.iter().all(|it| it.id != id);
        let dropped = chart.as_ref().filter(|it| is_new && it.to == BUILT_IN_CHART);
        if let Some(old) = dropped.and_then(|it| it.from.as_ref()) {
            let message =
                format!("the release no longer has the chart {old}, so it loses that chart's objects and values");
            self.steps.insert(0, Step::manual(&format!("Make sure that this is intended: {message}")));
            self.consequences.insert(0, Consequence { id, verdict: id.verdict(), object: None, message });
            self.verdict = self.verdict.max(id.verdict());
        }
        self.chart = chart;
    }
}
