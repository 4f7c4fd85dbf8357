//! Applies the manifests with server-side apply.

use std::time::Duration;

use futures_util::FutureExt as _;
use futures_util::future::join_all;
use k8s_openapi::api::core::v1::Pod;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::ownership::Standing;
use rqchart::internal::parts::Parts;
use rqchart::internal::plan::LAST_APPLIED;
use rqchart::internal::views::{ObjectExt as _, ObjectView, named};
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::topology::OPTIONAL_APIS;
use rqchart_core::plan::ObjectRef;
use serde_json::{Value, json};

use crate::act::apply::run::Run;
use crate::act::apply::{lingering_fields, removed_fields, takeover};
use crate::connect::gate::is_for_clients;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::{Api, MANAGER, Objects, of_kind, reference, runs_rqlite};
use crate::connect::sent_object::for_server;
use crate::error::{Error, Result};
use crate::judge::change::{during_repair, others};
use crate::judge::workloads::is_paused_by_others;
use crate::observe::inventory;
use crate::observe::release_objects::was_applied_as;
use crate::observe::workloads::SeenWorkload;

/// How long the API server may take to use a changed CustomResourceDefinition.
const NEW_DEFINITION: Duration = Duration::from_secs(5);

impl Run<'_> {
    pub(super) async fn apply(&mut self, except: &[ObjectRef]) -> Result<()> {
        let mut objects = self.objects();
        objects.retain(|object| except.iter().all(|it| !object.is_named_by(it)));
        if self.journal.goes_back() {
            self.leave_out_missing_kinds(&objects).await?;
            objects.retain(|object| !self.journal.has_left_out(object));
        }
        for set in objects.iter_mut().filter(|it| it.is_kind("StatefulSet") && self.journal.kind.works_during_outage())
        {
            let live = self.set(&set.name).await?.map(|live| live.object);
            if let Some(old) = live.as_ref().or(self.kept(set)) {
                during_repair::keep_scaled_in(set, old);
            }
        }
        for set in of_kind(&objects, "StatefulSet") {
            let Some(live) = self.set(&set.name).await? else { continue };
            let count = set.as_set().explicit_replicas();
            if let Some(count) = count {
                self.wait_before_scale_in(&live, count).await?;
            }
            if live.annotation(LAST_APPLIED) != ObjectView(&for_server(set)).annotation(LAST_APPLIED) {
                self.wait_before_restart(&live, count).await?;
            }
        }
        // The objects are read all at once.
        let stage = self.cluster.stage();
        let (guard, _) = tokio::join!(self.guard_with_neighbours(), inventory::named(&stage.api, &objects));
        let guard = guard?;
        let (sets, gate) = (self.databases(), self.cluster.gate(self.release));
        let closure = match self.closure() {
            Some(reason) => gate.services_if_closable(&sets).await?.map(|_| reason),
            None => None,
        };
        let apply = async |object: &Manifest| {
            // An apply replaces the whole selector of a Service.
            let mut sent = for_server(object);
            if let Some(reason) = closure.filter(|_| is_for_clients(object, &sets)) {
                gate.close_in(&mut sent, reason);
            }
            self.keep_clients(object, &mut sent).await?;
            let applied = self.apply_with_retries(&stage.api, &guard, object, &sent).await;
            applied.map_err(|error| error.after(&reference(object)))
        };
        // Each request ends before a failure is reported, so none arrives during a revert.
        for group in objects.chunk_by(can_go_together) {
            let work: Vec<_> = group.iter().map(|object| apply(object).boxed()).collect();
            join_all(work).await.into_iter().collect::<Result<()>>()?;
        }
        for set in Parts::read(&self.objects()).application {
            if set.is_kind("StatefulSet") && objects.contains(set) {
                self.cluster.options.retry(|| self.replace_stuck_pods(&guard, set)).await?;
            }
        }
        Ok(())
    }

    /// The first try takes the live object from a `stage`.
    async fn apply_with_retries(&self, stage: &Api, guard: &Guard, object: &Manifest, sent: &Value) -> Result<()> {
        if self.apply_object(stage, guard, object, sent).await.is_ok() {
            return Ok(());
        }
        let apply = || self.cluster.options.retry(|| self.apply_object(&self.cluster.api, guard, object, sent));
        let applied = apply().await;
        if applied.is_err() && self.objects().iter().any(|it| defines(it, object)) {
            tokio::time::sleep(NEW_DEFINITION).await;
            return apply().await;
        }
        applied
    }

    async fn leave_out_missing_kinds(&mut self, objects: &[Manifest]) -> Result<()> {
        let (cluster, all) = (self.cluster, self.objects());
        for object in objects.iter().filter(|object| all.iter().all(|it| !defines(it, object))).collect::<Vec<_>>() {
            if cluster.options.retry(|| cluster.api.like(object)).await?.is_none() {
                self.leave_out(object, missing_kind(object));
            }
        }
        Ok(())
    }

    /// Lets a correction reach the pod at which a StatefulSet of the application has stopped.
    async fn replace_stuck_pods(&self, guard: &Guard, set: &Manifest) -> Result<()> {
        let Some(seen) = SeenWorkload::read(&self.cluster.api, set).await? else { return Ok(()) };
        // After a replacement, the pods have no owner until then.
        if !seen.object.as_set().is_observed() && !self.cluster.api.pods_of(&seen.object).await?.is_empty() {
            return Err(Error::failed(format!("Kubernetes hasn't seen the change of {} yet", reference(set))));
        }
        let pods = self.cluster.api.in_namespace(seen.object.namespace.as_deref()).all::<Pod>();
        for pod in seen.stuck_pods() {
            if let Some(owned) = guard.adopt(&pods, &pod.name).await?.filter(|it| it.object.uid() == pod.uid()) {
                self.cluster
                    .options
                    .step(&format!("  Restarting {}, which isn't Ready and has an earlier template", pod.name));
                owned.delete(DeleteParams::background()).await?;
            }
        }
        Ok(())
    }

    fn kept(&self, object: &Manifest) -> Option<&Value> {
        self.journal.kept.iter().find(|kept| object.is_kind("StatefulSet") && ObjectView(kept).name() == object.name)
    }

    /// `reader` reads the live object, and can be a stage.
    pub(in crate::act::apply) async fn apply_object(
        &self,
        reader: &Api,
        guard: &Guard,
        object: &Manifest,
        sent: &Value,
    ) -> Result<()> {
        // Its CustomResourceDefinition may have been applied a moment ago.
        let objects =
            self.cluster.api.like(object).await?.ok_or_else(|| Error::failed("the cluster doesn't have this kind"))?;
        let mut live = inventory::named(reader, std::slice::from_ref(object)).await?.pop();
        let is_new = live.is_none();
        let is_foreign = |live: &&Manifest| matches!(guard.ownership.judge(live), Standing::Foreign(_));
        if live.as_ref().filter(is_foreign).is_some_and(|live| others::differs_only_in_metadata(live, object)) {
            return Ok(());
        }
        if let Some(kept) = self.kept(object) {
            create_as_before(guard, &objects, object, kept).await?;
            // It has the field managers of its predecessor now.
            if !is_new {
                live = objects.get(&object.name).await?;
            }
        }
        if let Some(patch) = live.as_ref().and_then(|live| preparing_patch(live, object))
            && let Some(current) = guard.adopt(&objects, &object.name).await?
        {
            current.patch(&patch).await?;
        }
        if live.as_ref().is_some_and(takeover::is_needed) {
            takeover::take(guard, &objects, &object.name).await?;
        }
        // The takeover may have changed the managers, so the object is read again.
        if live.as_ref().is_some_and(|live| removed_fields::may_need_patch(live, object))
            && let Some(current) = guard.adopt(&objects, &object.name).await?
            && let Some(patch) = Box::pin(removed_fields::patch(&objects, &current.object, object)).await?
        {
            current.patch(&patch).await?;
        }
        let old_pods = live.as_ref().and_then(Manifest::pod_template).cloned();
        let removed = live.as_ref().map_or_default(|live| lingering_fields::find(live, object));
        let applied = guard.apply_over(live, &objects, MANAGER, &removed.clear_aliases(sent)).await?;
        if let Some(warning) = removed.check(&objects, &applied.object, sent).boxed().await? {
            self.cluster.options.warn(&warning);
        }
        let count = self.journal.replicas.iter().rfind(|(workload, _)| object.is_named_by(workload));
        if let Some((_, replicas)) = count.filter(|_| applied.object.metadata()["generation"] == 1) {
            applied.patch(&json!({ "spec": { "replicas": replicas } })).await?;
        }
        if self.journal.goes_back()
            && is_paused_by_others(&applied.object, &object.object)
            && applied.object.pod_template() != old_pods.as_ref()
        {
            self.cluster.options.step(&format!("  Resuming the rollout of {}", reference(object)));
            applied.patch(&json!({ "spec": { "paused": null } })).await?;
        }
        if is_new || guard.ownership.judge(&applied.object) == Standing::Own {
            guard.mark(&applied).await?;
        }
        Ok(())
    }
}

/// Whether two objects that follow each other can be applied at the same time.
fn can_go_together(one: &Manifest, other: &Manifest) -> bool {
    let is_independent = |object: &Manifest| match object.known_kind() {
        "ConfigMap" | "PodDisruptionBudget" | "Service" | "ServiceAccount" => true,
        // Kubernetes deletes a token whose ServiceAccount doesn't exist.
        "Secret" => object.object["type"] != "kubernetes.io/service-account-token",
        _ => false,
    };
    let is_independent = [one, other].map(is_independent);
    is_independent == [true, true] || is_independent == [false, false] && one.kind == other.kind
}

/// Says that the cluster lacks the kind of an object, and what to do.
pub(in crate::act::apply) fn missing_kind(object: &Manifest) -> String {
    let api = OPTIONAL_APIS.iter().find(|api| object.is_kind(api.kind));
    let source = api.map_or("its CustomResourceDefinition", |api| api.from);
    let version = object.text("/apiVersion").unwrap_or_default();
    format!("the cluster doesn't have this kind in {version}: install {source}")
}

/// Whether an object is the CustomResourceDefinition of another.
pub(in crate::act::apply) fn defines(definition: &Manifest, object: &Manifest) -> bool {
    definition.is_kind("CustomResourceDefinition")
        && definition.text("/spec/names/kind") == Some(&object.kind)
        && definition.text("/spec/group") == object.group_kind().group
}

/// Returns the patch without which Kubernetes would refuse the result of an apply.
pub(in crate::act::apply) fn preparing_patch(live: &Manifest, new: &Manifest) -> Option<Value> {
    let (field, strategy) = match new.known_kind() {
        // An apply would add a second port with the same name.
        "Service" => return Some(json!({ "spec": { "ports": renumbered_ports(live, new)? } })),
        "Deployment" => ("strategy", "Recreate"),
        "StatefulSet" if !runs_rqlite(new) => ("updateStrategy", "OnDelete"),
        _ => return None,
    };
    // An apply would keep the server's defaults for a rolling update.
    let keeps_defaults = new.spec()[field]["type"] == strategy && live.spec()[field]["rollingUpdate"].is_object();
    keeps_defaults.then(|| json!({ "spec": { field: { "type": strategy, "rollingUpdate": null } } }))
}

/// Returns the ports of a Service with the numbers that were applied, if somebody has changed one.
fn renumbered_ports(live: &Manifest, new: &Manifest) -> Option<Value> {
    let mut ports = live.spec()["ports"].clone();
    for port in ports.as_array_mut().filter(|_| was_applied_as(live, new) == Some(true))? {
        if let Some(number) = named(&new.spec()["ports"], port["name"].as_str()?).get("port") {
            port["port"] = number.clone();
        }
    }
    (ports != live.spec()["ports"]).then_some(ports)
}

/// Creates a StatefulSet with the pods, metadata and field managers of the one that it replaces. The next apply then keeps the
/// fields of others, as in an update.
async fn create_as_before(guard: &Guard, sets: &Objects, new: &Manifest, kept: &Value) -> Result<()> {
    let mut set = new.object.clone();
    set["spec"]["template"] = kept["template"].clone();
    for field in ["labels", "annotations", "ownerReferences"] {
        if let Some(value) = kept["metadata"].get(field) {
            set["metadata"][field] = value.clone();
        }
    }
    let created = guard.apply(sets, MANAGER, &set).await?;
    created.patch(&json!({ "metadata": { "managedFields": kept["metadata"]["managedFields"] } })).await
}
