//! Applies the manifests with server-side apply.

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use rqchart::Manifest;
use rqchart::internal::ownership::Standing;
use rqchart::internal::views::{ObjectExt as _, ObjectView, entries, named};
use rqchart::plan::LAST_APPLIED;
use serde_json::{Value, json};

use crate::act::apply::run::Run;
use crate::act::apply::{during_repair, others, takeover};
use crate::connect::gate::is_for_clients;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::{MANAGER, Objects, of_kind, reference};
use crate::error::{Error, Result};
use crate::observe::parts::was_applied_as;

/// Kubernetes allows 256 KiB for all annotations of an object.
const MAX_ANNOTATION: usize = 128 << 10;

impl Run<'_> {
    pub(super) async fn apply(&self) -> Result<()> {
        let mut objects = self.objects();
        for set in objects.iter_mut().filter(|it| it.kind == "StatefulSet" && self.journal.works_during_outage) {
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
        let guard = self.guard_with_neighbours().await?;
        let (sets, gate) = (self.databases(), self.cluster.gate(self.release));
        let closure = match self.closure() {
            Some(reason) => gate.services_if_closable(&sets).await?.map(|_| reason),
            None => None,
        };
        for object in &objects {
            // An apply replaces the whole selector of a Service.
            let mut sent = for_server(object);
            if let Some(reason) = closure.filter(|_| is_for_clients(object, &sets)) {
                gate.close_in(&mut sent, reason);
            }
            let applied = self.cluster.options.retry(|| self.apply_object(&guard, object, &sent)).await;
            applied.map_err(|error| error.after(&reference(object)))?;
        }
        Ok(())
    }

    fn kept(&self, object: &Manifest) -> Option<&Value> {
        self.journal.kept.iter().find(|kept| object.kind == "StatefulSet" && ObjectView(kept).name() == object.name)
    }

    async fn apply_object(&self, guard: &Guard, object: &Manifest, sent: &Value) -> Result<()> {
        // Its CustomResourceDefinition may have been applied a moment ago.
        let objects =
            self.cluster.api.like(object).await?.ok_or_else(|| Error::failed("the cluster doesn't have this kind"))?;
        let live = objects.get(&object.name).await?;
        let is_foreign = |live: &&Manifest| matches!(guard.ownership.judge(live), Standing::Foreign(_));
        if live.as_ref().filter(is_foreign).is_some_and(|live| others::has_same_content(live, object)) {
            return Ok(());
        }
        if let Some(kept) = self.kept(object) {
            create_as_before(guard, &objects, object, kept).await?;
        }
        if object.kind == "Service" {
            reset_ports(guard, &objects, object).await?;
        }
        if live.is_some() {
            takeover::take(guard, &objects, &object.name).await?;
        }
        let applied = guard.apply(&objects, MANAGER, sent).await?;
        if live.is_none() || guard.ownership.judge(&applied.object) == Standing::Own {
            guard.mark(&applied).await?;
        }
        Ok(())
    }
}

/// Gives the ports of a Service their numbers again. An apply would add a port beside one that somebody has renumbered, and
/// Kubernetes refuses two with one name.
async fn reset_ports(guard: &Guard, services: &Objects, new: &Manifest) -> Result<()> {
    let Some(live) = guard.adopt(services, &new.name).await? else { return Ok(()) };
    let Some(ports) = renumbered_ports(&live.object, new) else { return Ok(()) };
    live.patch(&json!({ "spec": { "ports": ports } })).await
}

/// Returns the ports of a Service with the numbers that were applied, if somebody has changed one.
pub(in crate::act::apply) fn renumbered_ports(live: &Manifest, new: &Manifest) -> Option<Value> {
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

/// Returns an object as it is sent.
pub(in crate::act::apply) fn for_server(manifest: &Manifest) -> Value {
    let mut object = manifest.object.clone();
    if manifest.kind == "Secret" {
        // The server would keep a key that is removed from `stringData`.
        let texts = object.as_object_mut().and_then(|map| map.shift_remove("stringData")).unwrap_or_default();
        for (key, text) in entries(&texts) {
            object["data"][key] = STANDARD.encode(text.as_str().unwrap_or_default()).into();
        }
    } else if let Some(text) = Some(format!("{object}\n")).filter(|text| text.len() <= MAX_ANNOTATION) {
        // With this, `kubectl apply` and the steps of `plan` can go on from here.
        object["metadata"]["annotations"][LAST_APPLIED] = text.into();
    }
    object
}
