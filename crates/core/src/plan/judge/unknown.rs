//! Rules about changes whose consequences the plan can't see. It must not call them safe.

use crate::plan::HasKind as _;
use crate::plan::draft::Draft;
use crate::plan::model::change::{Fate, ObjectChange};
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::field::ChangedField;
use crate::plan::model::state::Set;

/// Kinds from which rqchart, Flux, Argo CD, K3s or kustomize make manifests.
const UNRENDERED: [&str; 6] =
    ["RqliteCluster", "HelmRelease", "Kustomization", "Application", "ApplicationSet", "HelmChart"];

/// Objects that stand for manifests.
pub(super) fn unrendered(draft: &mut Draft<'_>) {
    let changes =
        |object: &&ObjectChange| object.change == Fate::Removed || !object.touches_only(ChangedField::is_metadata);
    for object in draft.objects.iter().filter(|object| UNRENDERED.contains(&object.known_kind())).filter(changes) {
        let message = "it stands for manifests that the plan can't see, so it is unknown whether a cluster loses data";
        draft.add_for(ConsequenceKind::UnrenderedChange, object, message.to_owned());
        draft.stop(&format!("replace {} by its rendered manifests", object.reference()));
    }
}

/// StatefulSets that run rqlite, but aren't from this chart.
pub(super) fn foreign_clusters(draft: &mut Draft<'_>) {
    if draft.makes_new_cluster() {
        return; // the steps copy the rows
    }
    let may_run_rqlite = |set: &Set| !set.is_rqlite() && set.image.contains("rqlite") && !draft.is_application(set);
    let foreign: Vec<_> = draft.old.sets.iter().filter(|set| set.is_foreign_rqlite() || may_run_rqlite(set)).collect();
    for set in foreign {
        if draft.new.find(set).is_none() || draft.touches(set, ChangedField::is_in_spec) {
            let message =
                "this rqlite cluster was not made by this chart, so it is unknown whether it keeps its quorum and data";
            draft.add_for_set(ConsequenceKind::UnknownCluster, set, message.to_owned());
            draft.stop(&format!("change StatefulSet/{} as its own chart describes", set.name));
        }
    }
}
