//! Drills that change the number of pods.

use std::time::Duration;

use crate::drill::cluster::{Failure, Outcome};
use crate::drill::manifests::{Case, manifests};
use crate::drill::stage::Stage;

/// The limit until two more pods are Ready.
const SCALED: Duration = Duration::from_secs(90);
/// The limit for a removal, after the grace.
const REMOVAL: Duration = Duration::from_secs(30);

/// From three voters to five, with `kubectl scale`.
pub(super) fn scale_out_5(stage: &mut Stage) -> Outcome {
    stage.cluster.scale(5)?;
    stage.wait_all_ready("five after", 5, SCALED)?;
    stage.finish(5)
}

/// From three pods to seven. The last two are members without a vote.
pub(super) fn scale_out_7(stage: &mut Stage) -> Outcome {
    stage.cluster.scale(7)?;
    stage.wait_all_ready("seven after", 7, 2 * SCALED)?;
    stage.finish(7)
}

/// From five voters to three. The other two are removed as members, but keep their claims. Then back to five, with their old data.
pub(super) fn scale_in_3(stage: &mut Stage) -> Outcome {
    stage.cluster.scale(3)?;
    stage.wait_all_ready("three after", 3, SCALED)?;
    stage.wait_members("gone as members after", 3, stage.case.grace + REMOVAL)?;
    if stage.cluster.claims().len() != 5 {
        return Err(Failure::new(format!("claims: {:?}", stage.cluster.claims())));
    }
    stage.cluster.scale(5)?;
    stage.wait_all_ready("five again after", 5, SCALED)?;
    stage.finish(5)
}

/// With the pruning Deployment, a change of the values from 5 to 3 removes two members long before the grace ends.
pub(super) fn prune(stage: &mut Stage) -> Outcome {
    stage.cluster.apply(&manifests(&Case { replicas: 3, ..stage.case })?)?;
    stage.wait_all_ready("three after", 3, SCALED)?;
    stage.wait_members("pruned after", 3, stage.case.grace / 2)?;
    stage.cluster.apply(&manifests(&Case { replicas: 5, ..stage.case })?)?;
    stage.wait_all_ready("five again after", 5, SCALED)?;
    stage.finish(5)
}
