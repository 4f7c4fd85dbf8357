//! The problem of pods whose query planners have different statistics.

use super::{Problem, ProblemKind};
use crate::observe::observation::Observation;
use crate::observe::statistics::REMOVAL;

impl Problem {
    pub(crate) fn statistics_differ(seen: &Observation) -> Self {
        let message = "the pods have different statistics from PRAGMA optimize. So they can choose different indexes, and a write \
                       without ORDER BY can give them different rows";
        let mut next = seen.commands.rqchart("shell", &format!("-c '{REMOVAL}'"));
        if seen.states().any(|(pod, _)| pod.optimizes) {
            next = format!(
                "pods still optimize by themselves. Apply the manifests of this rqchart without \
                 rqlite.database.autoOptimizeInterval. After the last restart, run {next}"
            );
        }
        Self::error(ProblemKind::StatisticsDiffer, message.to_owned(), next)
    }
}
