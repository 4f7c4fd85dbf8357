//! Rules about objects that are not StatefulSets.

use crate::plan::draft::{Draft, Phase};
use crate::plan::model::action::Action;
use crate::plan::model::change::{Fate, Hazard, ObjectChange};
use crate::plan::model::consequence::ConsequenceKind;
use crate::plan::model::field::ChangedField;
use crate::plan::model::role::ObjectRole;

/// Objects with fields that Kubernetes refuses to change.
pub(super) fn refused(draft: &mut Draft<'_>) {
    let is_refused = |object: &&ObjectChange| object.change == Fate::Replaced && !object.is_kind("StatefulSet");
    for object in draft.objects.iter().filter(is_refused) {
        let fields: Vec<_> = object.refused_fields().map(|field| field.path.as_str()).collect();
        let (reference, fields) = (object.reference(), fields.join(", "));
        if object.holds_data() {
            let message = format!(
                "Kubernetes refuses to change {fields}. Leave it unchanged, or move the data: create a claim with another name, copy \
                 the data, and then delete the old claim"
            );
            draft.add_for(ConsequenceKind::VolumeReplaced, object, message);
            draft.stop(&format!("move the data of {reference} first, or leave its {fields} unchanged"));
            continue;
        }
        let gap = if object.is_kind("Service") { ". Its name doesn't work until it is created again" } else { "" };
        draft.add_for(ConsequenceKind::ObjectReplaced, object, format!("Kubernetes refuses to change {fields}{gap}"));
        let when = if object.is_kind("Job") { " when it has ended" } else { "" };
        draft.step(
            Phase::Delete,
            format!("Delete {reference}{when}. The next step creates it again"),
            vec![delete([object])],
        );
    }
}

/// Deleted Services, whose DNS names stop working.
pub(super) fn services(draft: &mut Draft<'_>) {
    if draft.makes_new_cluster() {
        return; // the new cluster has other names in any case
    }
    for object in draft.objects.iter().filter(|object| object.is_kind("Service") && object.change == Fate::Removed) {
        let is_headless =
            |set: &crate::plan::model::state::Set| set.service == object.name && set.namespace == object.namespace;
        if draft.old.sets.iter().any(is_headless) {
            continue; // another rule reports it with its StatefulSet
        }
        let name = match &object.namespace {
            Some(namespace) => format!("{}.{namespace}", object.name),
            None => object.name.clone(),
        };
        draft.add_for(ConsequenceKind::ServiceGone, object, format!("clients can't resolve {name} any more"));
        let text = format!("Switch the clients of {name} to another address before the Service is deleted");
        // Helm deletes it in the upgrade; otherwise the clients can switch to a Service that the change adds.
        draft.confirm(if draft.helm().is_some() { Phase::Prepare } else { Phase::Switch }, &text);
    }
}

/// Other ports of Services.
pub(super) fn ports(draft: &mut Draft<'_>) {
    let is_port = |field: &ChangedField| matches!(field, ChangedField::PortNumber { .. });
    for object in draft.objects.iter().filter(|object| object.is_kind("Service") && object.change == Fate::Changed) {
        let Some(ChangedField::PortNumber { from, to }) = object.changed_fields().find(is_port) else { continue };
        draft.add_for(ConsequenceKind::PortChange, object, format!("its port changes from {from} to {to}"));
        let text = format!("Prepare the clients of {}: its port will be {to}", object.name);
        draft.confirm(Phase::Prepare, &text);
    }
}

/// An autoscaler that sets the number of pods from now on.
pub(super) fn autoscaler(draft: &mut Draft<'_>) {
    for (old, new) in draft.common_sets() {
        if old.voting() > 0 && old.replicas.is_some() && new.replicas.is_none() {
            let message = "an autoscaler can delete more voters at once than the quorum can lose";
            draft.add_for_set(ConsequenceKind::UnsupportedChange, new, message.to_owned());
            draft.stop("let the autoscaler scale readers instead");
            continue;
        }
        let Some(count) = old.replicas.filter(|count| *count > 1 && new.replicas.is_none()) else { continue };
        let pods = if old.is_rqlite() { "readers" } else { "pods" };
        let message = format!(
            "the manifest no longer has spec.replicas. kubectl apply would set it to 1, and delete {} of {count} {pods} until the \
             autoscaler changes it",
            count - 1
        );
        draft.add_for_set(ConsequenceKind::AutoscalerTakesOver, new, message);
        if draft.helm().is_none() {
            let text =
                "Remove spec.replicas from the manifest that was applied last, so that kubectl apply doesn't change it";
            draft.step(Phase::Claims, text, vec![Action::ForgetReplicas { set: new.object() }]);
        }
    }
}

/// Other scripts, which are in a ConfigMap and not in the pod template.
pub(super) fn scripts(draft: &mut Draft<'_>) {
    let is_changed = |object: &&ObjectChange| object.change == Fate::Changed && object.touches(ChangedField::is_script);
    for object in draft.objects_with(ObjectRole::Scripts).into_iter().filter(is_changed) {
        let message = "the pods' scripts change. Probes use the new ones within two minutes, and start.sh is used when a pod starts next";
        draft.add_for(ConsequenceKind::ScriptsChange, object, message.to_owned());
    }
}

/// Objects that are no longer rendered.
pub(super) fn removed(draft: &mut Draft<'_>) {
    let mut others = Vec::new();
    for object in draft.objects.iter().filter(|object| object.change == Fate::Removed) {
        if object.holds_data() {
            let message = "it is no longer rendered. The steps don't delete it, because it may hold data".to_owned();
            draft.add_for(ConsequenceKind::VolumeLeft, object, message);
        } else if object.holds_objects() {
            let message = "it is no longer rendered. Helm, and Argo CD with pruning, delete it with all of its objects";
            draft.add_for(ConsequenceKind::ContentsDeleted, object, message.to_owned());
            draft.keep(object);
        } else if object.hazards.contains(&Hazard::Kept) {
            let message = "it is no longer rendered, but stays, because it has helm.sh/resource-policy: keep";
            draft.add_for(ConsequenceKind::ObjectKept, object, message.to_owned());
        } else if !object.hazards.contains(&Hazard::StillUsed) {
            others.push(object);
        }
    }
    if others.is_empty() || draft.makes_new_cluster() {
        return; // the old cluster is deleted as a whole, after its data was copied
    }
    let names: Vec<_> = others.iter().map(|object| object.reference()).collect();
    let message = format!(
        "no longer rendered: {}. kubectl apply keeps them; Helm, and Argo CD with pruning, delete them",
        names.join(", ")
    );
    draft.add(ConsequenceKind::ObjectsRemoved, message);
    let mut actions = Vec::new();
    while let Some(&first) = others.first() {
        actions.push(delete(others.extract_if(.., |object| object.namespace == first.namespace)));
    }
    draft.step(Phase::CleanUp, "Delete the objects that are no longer rendered", actions);
}

fn delete<'o>(objects: impl IntoIterator<Item = &'o ObjectChange>) -> Action {
    Action::Delete { objects: objects.into_iter().map(ObjectChange::object).collect() }
}
