//! Hides the differences that an apply wouldn't remove: what webhooks rewrite, and what controllers such as Reloader add.
//!
//! A difference is hidden only if the manifests haven't changed there since the last apply, and the server's dry run leaves it as it is.

use futures_util::future::try_join_all;
use rqchart::Manifest;
use rqchart::internal::plan::{LAST_APPLIED, plan_direct};
use rqchart::internal::views::{ObjectExt as _, StatefulSetView, named};
use rqchart_core::plan::Fate;
use rqchart_core::release::KubeVersion;
use serde_json::{Value, json};

use super::takeover::has_other_appliers;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::MANAGER;
use crate::connect::sent_object::for_server;
use crate::error::{Result, answered};
use crate::judge::change::differences::change_of;
use crate::observe::inventory::is_same;

/// The immutable fields for which a StatefulSet is replaced while its pods run.
const IMMUTABLE: [&str; 3] = ["volumeClaimTemplates", "podManagementPolicy", "serviceName"];

/// One value in the three objects that a live one is compared with.
#[derive(Clone, Copy)]
struct Versions<'a> {
    last_applied: &'a Value,
    new: &'a Value,
    dry_run: &'a Value,
}

impl Cluster {
    /// Changes the live objects for a plan. Returns what replaced StatefulSets must keep, so that their pods don't restart.
    pub(super) async fn hide_fields_of_others(
        &self,
        live: &mut [Manifest],
        new: &[Manifest],
        version: KubeVersion,
    ) -> Result<Vec<Value>> {
        let (changes, mut work) = (plan_direct(live, new, version).objects, Vec::new());
        for live in live.iter_mut().filter(|live| !live.is_kind("Secret")) {
            if let Some((fate, new)) = change_of(&changes, live).zip(new.iter().find(|new| is_same(new, live))) {
                let is_replaced = fate == Fate::Replaced && live.is_kind("StatefulSet");
                work.push(self.hide_in_object(live, new, is_replaced));
            }
        }
        Ok(try_join_all(work).await?.into_iter().flatten().collect())
    }

    async fn hide_in_object(&self, live: &mut Manifest, new: &Manifest, is_replaced: bool) -> Result<Option<Value>> {
        let annotation = live.annotation(LAST_APPLIED).and_then(|text| text.parse().ok());
        // The dry run keeps fields of kubectl that the real apply takes over and removes.
        let last_applied: Option<Value> =
            annotation.or_else(|| (!has_other_appliers(live)).then(|| new.object.clone()));
        let Some((last_applied, kind)) = last_applied.zip(self.api.like(new).await?) else { return Ok(None) };
        let mut sent = for_server(new);
        for field in IMMUTABLE.into_iter().filter(|_| is_replaced) {
            sent["spec"][field] = live.spec()[field].clone();
        }
        // The preflight checks report a refusal.
        let Ok(dry_run) = answered(kind.dry_run().apply(MANAGER, &new.name, &sent).await)? else { return Ok(None) };
        let versions = Versions { last_applied: &last_applied, new: &new.object, dry_run: &dry_run.object };
        let mut kept = None;
        if is_replaced {
            let pod = versions.map(|set| StatefulSetView(set).template().json());
            if !pod.is_unchanged(live.as_set().template().json()) {
                return Ok(None); // the pods restart anyway, and the plan shows what they lose
            }
            let template = std::mem::replace(&mut live.object["spec"]["template"], pod.new.clone());
            let mut metadata = live.metadata().clone();
            metadata["annotations"][LAST_APPLIED] = json!("");
            kept = Some(
                json!({ "metadata": metadata, "template": template, "spec": { "replicas": live.as_set().replicas() } }),
            );
        }
        versions.hide(&mut live.object);
        Ok(kept)
    }
}

impl<'a> Versions<'a> {
    fn map(self, part: impl Fn(&'a Value) -> &'a Value) -> Self {
        Self { last_applied: part(self.last_applied), new: part(self.new), dry_run: part(self.dry_run) }
    }

    fn is_unchanged(self, live: &Value) -> bool {
        self.last_applied == self.new && self.dry_run == live
    }

    /// Keeps the fields of a mapping that the new one lacks. The plan reads some of them, and compares none.
    fn hide(self, live: &mut Value) {
        match (live, self.new) {
            (Value::Object(live), Value::Object(new)) => {
                for key in new.keys() {
                    self.map(|it| &it[key]).hide(live.entry(key).or_insert(Value::Null));
                }
                live.retain(|_, value| !value.is_null());
            }
            (live, new) if self.is_unchanged(live) => live.clone_from(new),
            (Value::Array(entries), _) if have_unique_names(entries) => entries.retain_mut(|entry| {
                let name = entry["name"].as_str().unwrap_or_default().to_owned();
                self.map(|list| named(list, &name)).hide(entry);
                !entry.is_null()
            }),
            _ => {}
        }
    }
}

fn have_unique_names(entries: &[Value]) -> bool {
    entries.iter().filter_map(|entry| entry["name"].as_str()).collect::<std::collections::BTreeSet<_>>().len()
        == entries.len()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_differences_that_the_user_has_not_made_and_the_server_keeps_are_hidden() {
        let pod = |image: &str, cpu: u32, variables: &[&str]| {
            let env: Vec<_> = variables.iter().map(|name| json!({ "name": name })).collect();
            json!({ "containers": [{ "name": "a", "image": image, "cpu": cpu, "env": env }] })
        };
        let (last_applied, new) = (&pod("a", 1, &["REMOVED"]), &pod("a", 1, &[]));
        let mut live = pod("mirror/a", 2, &["REMOVED", "RELOAD"]);
        Versions { last_applied, new, dry_run: &pod("mirror/a", 1, &["REMOVED", "RELOAD"]) }.hide(&mut live);
        assert_eq!(live, pod("a", 2, &["REMOVED"]));
    }
}
