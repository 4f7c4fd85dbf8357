//! Decides which replaced or renamed workloads can serve without a gap, and makes temporary copies of Deployments.

use rqchart_core::internal::Handover;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::topology::checksum;
use rqchart_core::plan::{ConsequenceKind, Fate, ObjectRef, Plan};
use serde_json::{Value, json};

use super::{ApplicationChange, find, selects};
use crate::Manifest;
use crate::objects::views::{ContainerView, ObjectExt as _, PodView};
use crate::objects::{keeps_running, with_object};
use crate::releases::parts::Parts;

/// Keeps the selector of a temporary Deployment from the pods of the real one.
const TEMPORARY: &str = "rqchart/temporary";
/// With the suffix of a copy and the hashes of its pods, a name fits into a host name.
const MAX_NAME: usize = 35;

impl ApplicationChange<'_> {
    /// Lets the old pods of each Deployment with a new selector serve until the new ones are ready. Returns the manifests of the
    /// temporary Deployments that the plan then starts.
    pub fn replace_without_gap(self, plan: &mut Plan) -> Vec<Manifest> {
        let [old, new] = [self.old, self.new].map(|side| Parts::read(side).application);
        let with_fate = |fate| {
            let changes = plan.objects.iter().filter(|change| change.change == fate);
            changes.filter_map(|change| find(&old, change).zip(find(&new, change))).collect::<Vec<_>>()
        };
        let (replaced, changed) = (with_fate(Fate::Replaced), with_fate(Fate::Changed));
        let mut handover = Handover::default();
        let mut copies = Vec::new();
        for (old, new) in replaced.into_iter().filter(|(old, new)| old.is_kind("Deployment") && keeps_running(old, new))
        {
            if let Some(reason) = self.conflict(old, new) {
                explain(plan, new, &format!("It stops until its new pods are ready, because {reason}"));
                continue;
            }
            explain(plan, new, "Its old pods serve until those of a temporary Deployment are ready");
            let copy = temporary_copy(old, new);
            handover.deployments.push((new.reference(), copy.reference()));
            copies.push(copy);
            let is_route = |(before, after): &&(&Manifest, &Manifest)| {
                after.route_hosts().is_some() || selects(before, old) || selects(after, new)
            };
            let mut routes: Vec<_> = changed.iter().filter(is_route).map(|(_, route)| route.reference()).collect();
            routes.retain(|route| !handover.routes.contains(route));
            handover.routes.extend(routes);
        }
        handover.objects = self.new.iter().map(Manifest::reference).collect();
        handover.add_to(plan);
        copies
    }

    /// Returns the removed workloads that can serve until the `awaited` ones are ready, because one of those is new.
    pub fn renamed_workloads(self, plan: &Plan, awaited: &[ObjectRef]) -> Vec<ObjectRef> {
        let [removed, added] = [(self.old, Fate::Removed), (self.new, Fate::Added)].map(|(side, fate)| {
            let application = Parts::read(side).application;
            let changes = plan.objects.iter().filter(|change| change.change == fate);
            let workloads = changes.filter_map(|change| find(&application, change));
            workloads
                .filter(|it| matches!(it.known_kind(), "Deployment" | "StatefulSet" | "DaemonSet"))
                .collect::<Vec<_>>()
        });
        let can_overlap = |old: &Manifest, new: &Manifest| {
            let shares_claim = |name: &str| PodView(old.pod()).claim_names().any(|it| it == name);
            let forbids_overlap = |it: &Manifest| it.is_kind("Deployment") && !it.starts_new_pods_first();
            let competes = PodView(new.pod()).claim_names().any(|name| shares_claim(name) && self.is_exclusive(name));
            !(forbids_overlap(new) || competes || has_host_port(old) && has_host_port(new))
        };
        let has_successor = added.iter().any(|new| awaited.iter().any(|it| new.is_named_by(it)));
        let can_stay = |old: &&Manifest| has_successor && added.iter().all(|new| can_overlap(old, new));
        removed.into_iter().filter(can_stay).map(Manifest::reference).collect()
    }

    /// Whether only one node can mount a PVC.
    fn is_exclusive(self, name: &str) -> bool {
        let mut claims = self.new.iter().chain(self.old).filter(|it| it.is_kind("PersistentVolumeClaim"));
        let claim = claims.find(|claim| claim.name == name);
        claim.is_some_and(|claim| claim.as_claim().access_modes().all(|mode| mode.starts_with("ReadWriteOnce")))
    }

    /// Returns why the old and the new pods can't run at the same time.
    fn conflict(self, old: &Manifest, new: &Manifest) -> Option<String> {
        if !new.starts_new_pods_first() {
            return Some("its strategy starts no new pod beside an old one".to_owned());
        }
        // The temporary pods also run beside the final ones.
        let claim = PodView(new.pod()).claim_names().find(|name| self.is_exclusive(name));
        let port = (has_host_port(old) && has_host_port(new)).then(|| "its pods need a port of their node".to_owned());
        claim.map(|name| format!("only one node can mount the PVC {name}")).or(port)
    }
}

fn has_host_port(workload: &Manifest) -> bool {
    let mut ports = PodView(workload.pod()).containers().flat_map(ContainerView::ports);
    PodView(workload.pod()).spec()["hostNetwork"] == true || ports.any(|port| port["hostPort"].is_number())
}

fn explain(plan: &mut Plan, deployment: &Manifest, sentence: &str) {
    let name = Some(deployment.reference().to_string());
    for consequence in &mut plan.consequences {
        if consequence.id == ConsequenceKind::ObjectReplaced && consequence.object == name {
            consequence.message = format!("{}. {sentence}", consequence.message);
        }
    }
}

/// Each selector gets a name of its own, because a revert may need a second copy beside the first.
fn temporary_copy(old: &Manifest, new: &Manifest) -> Manifest {
    let hash = checksum([new.name.as_str(), &new.spec()["selector"].to_string()]);
    let prefix: String = new.name.chars().take(MAX_NAME).collect();
    let name = format!("{}-next-{}", prefix.trim_end_matches(['.', '-']), &hash[..5]);
    let mut object = new.object.clone();
    object["metadata"]["name"] = name.as_str().into();
    // It must be deleted in any case.
    if let Some(annotations) = object["metadata"].get_mut("annotations").and_then(Value::as_object_mut) {
        annotations.shift_remove("helm.sh/resource-policy");
    }
    for (pointer, key) in [("/spec/selector", "matchLabels"), ("/spec/template/metadata", "labels")] {
        let Some(parent) = object.pointer_mut(pointer).and_then(Value::as_object_mut) else { continue };
        if let Some(labels) = parent.entry(key).or_insert_with(|| json!({})).as_object_mut() {
            labels.insert(TEMPORARY.to_owned(), name.as_str().into());
        }
    }
    // An autoscaler doesn't know the copy.
    if new.as_set().explicit_replicas().is_none() {
        object["spec"]["replicas"] = old.as_set().replicas().into();
    }
    let mut copy = with_object(new, object, None);
    copy.name = name;
    copy
}
