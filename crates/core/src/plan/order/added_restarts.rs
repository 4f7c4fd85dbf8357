//! Restarts that no difference of the manifests asks for. Only `rqchart-live` can see their cause, inside the pods.

use crate::plan::{Consequence, ConsequenceKind, KubeContext, Plan, Restart, Set, Step};
use crate::quorum::tolerated_losses;

impl Plan {
    /// Adds last steps that restart some pods one after the other. `reason` follows "because".
    #[doc(hidden)]
    pub fn add_restarts(&mut self, set: &Set, ordinals: &[u32], reason: &str) {
        let pods: Vec<_> = ordinals.iter().map(|ordinal| set.pod(*ordinal)).collect();
        let (id, writes) = match (ordinals.iter().any(|ordinal| set.votes(*ordinal)), tolerated_losses(set.voting())) {
            (false, _) => (ConsequenceKind::RollingRestart, ""),
            (true, 0) => (ConsequenceKind::WritePause, ". Too few voters stay up, so writes fail each time"),
            (true, _) => {
                (ConsequenceKind::RollingRestart, ". When the leader restarts, writes fail for about two seconds")
            }
        };
        let message = format!("{} must restart, because {reason}{writes}", pods.join(", "));
        let object = Some(format!("StatefulSet/{}", set.name));
        self.consequences.push(Consequence { id, verdict: id.verdict(), object, message });
        for (pod, ordinal) in pods.into_iter().zip(ordinals) {
            let mut step = Step::new(format!("Restart {pod}"), vec![set.replace_pod(pod.clone())]);
            step.use_context(KubeContext::CURRENT);
            self.steps.push(step);
            self.restarts.push(Restart { pod, votes: set.votes(*ordinal), standing: None });
        }
    }
}
