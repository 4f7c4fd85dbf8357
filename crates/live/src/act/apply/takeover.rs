//! Takes objects over from `kubectl apply`, and from Helm, Argo CD or Flux.

use futures_util::future::try_join_all;
use rqchart::Manifest;
use rqchart::internal::ownership::{OWNER, Ownership};
use rqchart::internal::plan::inventory::is_claim_of;
use rqchart::internal::plan::{TOOL_MARKS, is_of_owner};
use rqchart::internal::views::{ObjectExt as _, ObjectView, entries};
use serde_json::{Value, json};

use super::run::Run;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::{MANAGER, Objects, ordinal, runs_rqlite};
use crate::error::Result;
use crate::observe::inventory::{Inventory, is_same};
use crate::observe::owner::Owner;
use crate::observe::revision::RevisionStatus;
use crate::observe::take_over::TakeOver;

/// The field managers of `kubectl apply`, client-side and server-side.
const KUBECTL: [&str; 3] = ["kubectl-client-side-apply", "kubectl-last-applied", "kubectl"];

impl Run<'_> {
    /// Takes the objects of the run from Helm, Argo CD or Flux. Its revision is stored first, so an interruption loses no way back.
    pub(super) async fn take_over(&mut self) -> Result<()> {
        if !self.journal.takes_over {
            return Ok(());
        }
        self.save_revision().await.map_err(|error| error.and("Nothing was changed"))?;
        if let Err(error) = self.take_objects().await {
            let result = "No step has run. Correct the cause, and run the command again";
            return Err(self.end_after(error.after("the take-over has failed"), RevisionStatus::Failed, result).await);
        }
        self.journal.takes_over = false;
        Ok(())
    }

    async fn take_objects(&self) -> Result<()> {
        let guard = Guard::with(&self.cluster.api, self.guard().await?.ownership.with_take_over());
        let mut objects = self.objects();
        let removed: Vec<_> =
            self.journal.previous().into_iter().filter(|old| objects.iter().all(|it| !is_same(it, old))).collect();
        objects.extend(removed);
        // The marks of the database show which other objects have the same owner, so they go last.
        let (sets, others): (Vec<_>, Vec<_>) = objects.into_iter().partition(runs_rqlite);
        for group in [others, sets] {
            let take_one = async |object: &Manifest| match self.cluster.api.like(object).await? {
                Some(kind) => take(&guard, &kind, &object.name).await,
                None => Ok(()),
            };
            let work: Vec<_> = group.iter().map(|object| self.cluster.options.retry(|| take_one(object))).collect();
            try_join_all(work).await?;
        }
        Ok(())
    }
}

/// Takes an object over, if it exists and isn't ours yet.
pub(super) async fn take(guard: &Guard, objects: &Objects, name: &str) -> Result<()> {
    match guard.adopt(objects, name).await?.filter(|it| is_needed(&it.object)) {
        Some(live) => live.patch(&patch_for(&guard.ownership, &live.object)).await,
        None => Ok(()),
    }
}

pub(super) fn is_needed(live: &Manifest) -> bool {
    has_other_appliers(live) || Owner::of(live).is_some()
}

/// Makes an inventory look as it will after a take-over. `applied` are the manifests of earlier revisions.
pub(super) fn forget_owner(found: &mut Inventory, take_over: &TakeOver, applied: &[Manifest]) {
    found.owner = None;
    let is_left = |live: &mut Manifest| take_over.left.iter().any(|it| is_same(it, live));
    for left in found.objects.extract_if(.., is_left).collect::<Vec<_>>() {
        found.claims.retain(|claim| !is_claim_of(&left, claim));
        found.pods.retain(|pod| !left.is_kind("StatefulSet") || ordinal(&left.name, &pod.name).is_none());
        found.returned.extend(applied.iter().any(|old| is_same(old, &left)).then_some(left));
    }
    for live in found.objects.iter_mut().filter(|live| take_over.taken.iter().any(|it| is_same(it, live))) {
        let mut changes = patch_for(&found.ownership, live)["metadata"].take();
        // Until the take-over, a dry run keeps these fields, as it keeps those of kubectl.
        let managers = &mut changes["managedFields"];
        managers.as_array_mut().and_then(|all| all.last_mut()).expect("it has ours")["manager"] = json!("kubectl");
        let metadata = &mut live.object["metadata"];
        metadata["managedFields"] = managers.take();
        for field in ["labels", "annotations"] {
            let mut map = entries(&metadata[field]).clone();
            map.extend(entries(&changes[field]).clone());
            map.retain(|_, value| !value.is_null());
            metadata[field] = map.into();
        }
    }
}

/// Like [`patch`]. An object of the application also gets the release's mark, because it may have no labels.
fn patch_for(ownership: &Ownership, live: &Manifest) -> Value {
    let mut patch = patch(&live.object);
    if ownership.takes(live) {
        patch["metadata"]["annotations"][OWNER] = ownership.mark(live).into();
    }
    patch
}

fn is_kubectl_apply(entry: &Value) -> bool {
    // `kubectl rollout undo` puts back the pod template of an earlier apply.
    let is_undo = entry["fieldsV1"]["f:spec"]["f:template"].is_object();
    entry["subresource"].is_null()
        && KUBECTL.iter().any(|name| entry["manager"] == *name)
        && (entry["manager"] != "kubectl" || entry["operation"] == "Apply" || is_undo)
}

pub(super) fn has_other_appliers(live: &Manifest) -> bool {
    live.managed_fields().any(|entry| is_kubectl_apply(entry) || is_of_owner(entry) && entry["manager"] != MANAGER)
}

/// Returns the patch that makes the fields of kubectl and of earlier owners ours, and removes their marks.
///
/// The server removes a field only if its last manager leaves it out.
fn patch(live: &Value) -> Value {
    let is_ours = |entry: &&Value| {
        is_kubectl_apply(entry) || is_of_owner(entry) || entry["manager"] == MANAGER && entry["operation"] == "Apply"
    };
    let (ours, mut entries): (Vec<_>, Vec<_>) = ObjectView(live).managed_fields().partition(is_ours);
    let mut fields = json!({});
    for entry in ours {
        add_fields(&mut fields, &entry["fieldsV1"]);
    }
    let entry = own_entry(live, &fields);
    entries.push(&entry);
    let marks: Value = TOOL_MARKS.iter().map(|mark| (*mark, Value::Null)).collect();
    let version = ObjectView(live).resource_version();
    json!({ "metadata": { "resourceVersion": version, "managedFields": entries, "labels": marks, "annotations": marks } })
}

/// Returns rqchart's entry of `managedFields`.
pub(super) fn own_entry(live: &Value, fields: &Value) -> Value {
    json!({ "manager": MANAGER, "operation": "Apply", "apiVersion": live["apiVersion"], "fieldsType": "FieldsV1", "fieldsV1": fields })
}

pub(super) fn add_fields(all: &mut Value, more: &Value) {
    for (key, inner) in entries(more) {
        if !all[key].is_object() {
            all[key] = json!({});
        }
        add_fields(&mut all[key], inner);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_template_of_kubectl_rollout_undo_is_taken_over_and_a_restart_is_not() {
        let entry = |manager| json!({ "manager": manager, "operation": "Update", "fieldsV1": { "f:spec": { "f:template": {} } } });
        assert!(is_kubectl_apply(&entry("kubectl")) && !is_kubectl_apply(&entry("kubectl-rollout")));
    }

    #[test]
    fn only_the_fields_of_kubectl_apply_are_taken_over() {
        let entry = |manager: &str, operation: &str, field: &str| json!({ "manager": manager, "operation": operation, "fieldsV1": { "f:spec": { field: {} } } });
        let entries = [
            entry("kubectl-client-side-apply", "Update", "f:a"),
            entry("kubectl-edit", "Update", "f:b"),
            entry(MANAGER, "Apply", "f:c"),
        ];
        let patch = patch(&json!({ "metadata": { "managedFields": entries } }));
        let [theirs, ours] = patch["metadata"]["managedFields"].as_array().unwrap().as_slice() else {
            panic!("{patch}")
        };
        assert_eq!((theirs, &ours["fieldsV1"]), (&entries[1], &json!({ "f:spec": { "f:a": {}, "f:c": {} } })));
    }
}
