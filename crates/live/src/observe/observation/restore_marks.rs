//! The annotations in which a restore records how far it has come.

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;

/// The annotation of a StatefulSet that `restore` has scaled in, while it still has its old data. Its value is the number of
/// replicas to return to.
pub(crate) const SCALED_IN_FROM: &str = "rqchart/scaled-in-from";
/// Replaces [`SCALED_IN_FROM`] before a restore loads or deletes data. From then on, only a restore may scale the cluster out.
pub(crate) const REPLICAS_BEFORE_RESTORE: &str = "rqchart/replicas-before-restore";

/// Returns the number of replicas that a StatefulSet remembers for the end of a restore.
pub(crate) fn replicas_before_restore(set: &Manifest) -> Option<u32> {
    set.annotation(REPLICAS_BEFORE_RESTORE).map_or_else(|| scaled_in_from(set), |replicas| replicas.parse().ok())
}

/// Returns the value of [`SCALED_IN_FROM`], unless somebody has scaled the StatefulSet out again.
pub(crate) fn scaled_in_from(set: &Manifest) -> Option<u32> {
    let before = set.annotation(SCALED_IN_FROM)?.parse().ok()?;
    let replicas = set.as_set().replicas();
    (replicas <= 1 && replicas < before).then_some(before)
}

/// Whether a restore may have loaded or deleted data, and hasn't finished.
pub(crate) fn has_begun_load(set: &Manifest) -> bool {
    set.annotation(REPLICAS_BEFORE_RESTORE).is_some()
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn a_scale_in_counts_until_somebody_scales_out_and_a_load_until_it_has_finished() {
        for (annotations, replicas, expected) in [
            (json!({}), 1, (None, false)),
            (json!({ SCALED_IN_FROM: "3" }), 1, (Some(3), false)),
            (json!({ SCALED_IN_FROM: "3" }), 5, (None, false)),
            (json!({ SCALED_IN_FROM: "1" }), 1, (None, false)),
            (json!({ REPLICAS_BEFORE_RESTORE: "3" }), 3, (Some(3), true)),
            (json!({ REPLICAS_BEFORE_RESTORE: "3", SCALED_IN_FROM: "5" }), 1, (Some(3), true)),
        ] {
            let set = manifest(json!({ "metadata": { "annotations": annotations }, "spec": { "replicas": replicas } }));
            assert_eq!((replicas_before_restore(&set), has_begun_load(&set)), expected, "{annotations}");
        }
    }
}
