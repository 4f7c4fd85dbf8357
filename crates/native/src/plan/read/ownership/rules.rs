//! The rules for one object. The strongest evidence comes first: a StatefulSet that runs, another tool, a mark, a creator, and then labels.

use std::collections::{BTreeMap, BTreeSet};

use rqchart_core::internal::plan::HasKind as _;

use super::database::Database;
use super::{Neighbour, OWNER, Ownership, REVISION_OF, Standing, is_same, tool};
use crate::Manifest;
use crate::generated_secrets::GENERATED_FOR;
use crate::objects::used_objects;
use crate::objects::views::ObjectExt as _;
use crate::plan::read::inventory::{is_claim_of, ownership, was_applied_by_rqchart};
use crate::plan::read::left_claims::has_note;
use crate::plan::read::normalize::split_ordinal;
use crate::plan::read::owners::{gitops, has_helm_mark};
use crate::releases::parts::is_kept;
use crate::releases::roles::Roles;

pub(super) const NAME: &str = "app.kubernetes.io/name";
pub(super) const MANAGED_BY: &str = "app.kubernetes.io/managed-by";

impl Ownership {
    /// Judges an object as the API server has it.
    pub fn judge(&self, object: &Manifest) -> Standing {
        let role = || Roles::read(&[&self.applied, &self.live, std::slice::from_ref(object)].concat()).get(object);
        match self.judge_owner(object) {
            Standing::Own if is_kept(object, role) => {
                Standing::Shared("it has helm.sh/resource-policy: keep".to_owned())
            }
            Standing::Own => self.other_user(object).map_or(Standing::Own, Standing::Shared),
            standing => standing,
        }
    }

    /// Returns whether the pods of the release use an object, such as the Secret with its users.
    pub fn is_used_by_own_pods(&self, object: &Manifest) -> bool {
        self.is_inside(object) && self.own_sets().any(|set| uses(set, object))
    }

    fn judge_owner(&self, object: &Manifest) -> Standing {
        let by_set = self.judge_by_set(object);
        if let Some(standing) = by_set.or_else(|| self.judge_by_tool(object)).or_else(|| self.judge_by_mark(object)) {
            return standing;
        }
        let own_label = object.label(REVISION_OF).or(object.label(GENERATED_FOR));
        if let Some(release) = own_label.filter(|_| object.is_kind("Secret") && self.is_inside(object)) {
            return if release == self.release { Standing::Own } else { belongs_to(&format!("the release {release}")) };
        }
        if let Some(release) = object.application_of().filter(|_| self.is_inside(object)) {
            return if release == self.release { Standing::Own } else { belongs_to(&format!("the release {release}")) };
        }
        if self.was_created_by_own(object) {
            return Standing::Own;
        }
        match self.judge_by_labels(object) {
            Standing::Own => self.judge_by_neighbours(object),
            standing => standing,
        }
    }

    /// Judges a database's StatefulSet and scripts, and the pods and PVCs that any StatefulSet names.
    fn judge_by_set(&self, object: &Manifest) -> Option<Standing> {
        if !self.is_inside(object) {
            return None;
        }
        let is_named_by = |set: &&Manifest| match object.known_kind() {
            "Pod" => split_ordinal(&object.name).is_some_and(|(name, _)| name == set.name),
            "PersistentVolumeClaim" => is_claim_of(set, object),
            _ => false,
        };
        if let Some(set) = self.live_sets().find(is_named_by) {
            let reason = format!("StatefulSet/{}{} uses it", set.name, self.of_release(set));
            return Some(if self.judge_owner(set).is_part() { Standing::Own } else { Standing::Foreign(reason) });
        }
        // A new release may take over the PVCs that another has left. An old one has no right to them any more.
        let is_given_up = object.annotation(OWNER).is_some() && !self.has_mark(object);
        let mut sets = self.desired.iter().chain(self.applied.iter().filter(|_| !is_given_up));
        if sets.any(|set| set.is_kind("StatefulSet") && self.is_inside(set) && is_named_by(&set)) {
            return Some(Standing::Own);
        }
        let database = Database::of(object, &self.live)?;
        let is_own = self.own.iter().any(|own| own.is_same(&database)) || self.is_expected(&database);
        Some(if is_own { Standing::Own } else { belongs_to(&database.title(&self.release)) })
    }

    fn judge_by_mark(&self, object: &Manifest) -> Option<Standing> {
        let mark = object.annotation(OWNER)?;
        if !self.has_mark(object) {
            let (namespace, release) =
                mark.split_once('/').unwrap_or((object.namespace.as_deref().unwrap_or(""), mark));
            return Some(belongs_to(&self.title(namespace, release)));
        }
        // kubectl keeps the mark when it applies the object for another release. A PVC keeps its first labels anyway.
        let is_taken =
            object.is_from_chart() && !self.has_own_label(object) && !object.is_kind("PersistentVolumeClaim");
        Some(match object.release().filter(|_| is_taken) {
            Some(other) => Standing::Shared(format!("the release {other} has applied it, too")),
            None => Standing::Own,
        })
    }

    /// Whether a Job, a pod or a certificate's Secret comes from an object of the release.
    fn was_created_by_own(&self, object: &Manifest) -> bool {
        let owners = object.owner_references().filter_map(|it| it["kind"].as_str().zip(it["name"].as_str()));
        let certificate = object.annotation("cert-manager.io/certificate-name").map(|name| ("Certificate", name));
        let is_own = |(kind, name): (&str, &str)| {
            self.expected().chain(self.own_sets()).filter(|it| self.is_inside(it)).any(|it| {
                let is_its_job = || split_ordinal(name).is_some_and(|(cron_job, _)| cron_job == it.name);
                it.is_kind(kind) && it.name == name || (&*it.kind, kind) == ("CronJob", "Job") && is_its_job()
            })
        };
        self.is_inside(object) && owners.chain(certificate).any(is_own)
    }

    fn judge_by_labels(&self, object: &Manifest) -> Standing {
        let manifests: Vec<_> = self.expected().filter(|it| is_same(it, object)).collect();
        let Some(label) = object.release() else { return self.judge_unlabelled(object, &manifests) };
        if !self.has_own_label(object) {
            let kind = if object.is_from_chart() || object.has_rqlite_label() { "release" } else { "application" };
            return belongs_to(&format!("the {kind} {label}"));
        }
        // Helm overwrites the second label, and it stays so after a takeover until the object is applied.
        let is_from_own_helm_release = has_helm_mark(object) && self.own_sets().any(|set| tool(set) == tool(object));
        let has_labels_of = |manifest: &&Manifest| {
            let may_differ = manifest.has_rqlite_label() || is_from_own_helm_release || was_applied_by_rqchart(object);
            manifest.label(NAME) == object.label(NAME)
                && (manifest.label(MANAGED_BY) == object.label(MANAGED_BY) || may_differ)
        };
        let is_like_own_set = || ownership(&self.own_sets().cloned().collect::<Vec<_>>())(object);
        let has_mark_of_chart =
            object.is_from_chart() || has_note(object) || object.is_binder() || self.has_all_labels(object);
        if !(has_mark_of_chart || manifests.iter().any(has_labels_of) || is_like_own_set()) {
            return belongs_to(&format!("another application with the instance label {label}"));
        }
        // Among twins, the object belongs to the one whose names it fits best.
        let own_fit = self.own.iter().map(|it| it.fit(object)).max().unwrap_or(Some(0));
        let twins = self.others.iter().filter(|it| it.label.as_deref() == Some(label) && self.is_inside(object));
        match twins.max_by_key(|twin| twin.fit(object)).filter(|_| manifests.is_empty()) {
            Some(twin) if twin.fit(object) >= own_fit => belongs_to(&twin.title(&self.release)),
            _ => Standing::Own,
        }
    }

    fn judge_unlabelled(&self, object: &Manifest, manifests: &[&Manifest]) -> Standing {
        let has_tool = gitops(object).is_some() || has_helm_mark(object);
        // A template or a patch can leave the labels out.
        let needs_no_label = manifests.iter().any(|it| it.release().is_none());
        let was_applied = self.applied.iter().any(|it| is_same(it, object))
            && (needs_no_label || object.managed_fields().any(|entry| entry["manager"] == "rqchart"));
        let controller = object.owner_references().find(|owner| owner["controller"] == true);
        if was_applied || needs_no_label && has_tool && self.own_sets().any(|set| tool(set) == tool(object)) {
            Standing::Own
        } else if let Some((kind, name)) = controller.and_then(|it| it["kind"].as_str().zip(it["name"].as_str())) {
            belongs_to(&format!("{kind}/{name}"))
        } else if has_tool {
            belongs_to("an application that Helm, Argo CD or Flux manages")
        } else {
            Standing::Unowned
        }
    }

    /// Judges an object whose labels match, but could be those of another release too.
    fn judge_by_neighbours(&self, object: &Manifest) -> Standing {
        if !self.lacks_mark(object) {
            return Standing::Own;
        }
        let may_own = |it: &&Neighbour| match &it.applied {
            Some(applied) => applied.iter().any(|manifest| is_same(manifest, object)),
            None => !self.is_inside(object),
        };
        let neighbour = self.neighbours.iter().filter(may_own).max_by_key(|it| it.is_original);
        let reason = match (neighbour, self.claim_in_other_namespace(object)) {
            (Some(Neighbour { title, is_original: true, .. }), _) => return belongs_to(title),
            (Some(Neighbour { title, applied: Some(_), .. }), _) => format!("{title} has applied it"),
            (_, Some(reason)) => reason,
            (Some(Neighbour { title, .. }), _) => format!("it may belong to {title}"),
            (None, None) => return Standing::Own,
        };
        if self.may_have_applied(object) { Standing::Shared(reason) } else { Standing::Foreign(reason) }
    }

    /// Returns who else needs an object of this release.
    fn other_user(&self, object: &Manifest) -> Option<String> {
        if object.is_kind("PersistentVolume") {
            let is_bound = |it: &&Manifest| {
                it.is_kind("PersistentVolumeClaim") && it.as_claim().volume_name() == Some(&object.name)
            };
            if let Some(claim) = self.live.iter().find(is_bound).filter(|claim| self.judge(claim) != Standing::Own) {
                return Some(format!("the PVC {} is bound to it", claim.name));
            }
            if let Some(reason) = self.claim_in_other_namespace(object).filter(|_| object.phase() == Some("Bound")) {
                return Some(reason);
            }
        }
        if let Some(user) = self.users_of(object).find(|it| !self.is_own_workload(it)) {
            return Some(format!("{}/{}{} uses it", user.kind, user.name, self.of_release(user)));
        }
        let has_applied =
            |it: &&Neighbour| !it.is_original && it.applied.iter().flatten().any(|it| is_same(it, object));
        self.neighbours.iter().find(has_applied).map(|it| format!("{} has applied it, too", it.title))
    }

    /// Returns the workloads and pods that need an object.
    fn users_of(&self, object: &Manifest) -> impl Iterator<Item = &Manifest> {
        let users = self.users.get_or_init(|| {
            let mut users = BTreeMap::<_, BTreeSet<_>>::new();
            for (index, workload) in self.live.iter().enumerate() {
                for (_, name) in needed_objects(workload) {
                    users.entry(name.to_owned()).or_default().insert(index);
                }
            }
            users
        });
        let indexes = users.get(&object.name).filter(|_| self.is_inside(object));
        indexes.into_iter().flatten().map(|index| &self.live[*index]).filter(|workload| uses(workload, object))
    }

    fn is_own_workload(&self, workload: &Manifest) -> bool {
        // The pods of Jobs and Deployments have only the labels that select them.
        let is_like = |own: &Manifest| own.label(NAME) == workload.label(NAME);
        let is_own_pod = workload.is_kind("Pod")
            && self.has_own_label(workload)
            && (workload.has_rqlite_label() || self.expected().chain(self.own_sets()).any(is_like));
        is_own_pod || self.judge_owner(workload).is_part()
    }

    fn claim_in_other_namespace(&self, volume: &Manifest) -> Option<String> {
        let namespace = volume.text("/spec/claimRef/namespace").filter(|it| *it != self.namespace)?;
        Some(format!("it is the volume of the PVC {} in {namespace}", volume.text("/spec/claimRef/name")?))
    }

    fn has_own_label(&self, object: &Manifest) -> bool {
        object.release().is_some_and(|label| {
            self.labels().contains(&label)
                || self.expected().any(|it| is_same(it, object) && it.release() == Some(label))
        })
    }

    fn of_release(&self, workload: &Manifest) -> String {
        let release = workload.release().filter(|name| *name != self.release && workload.is_from_chart());
        release.map_or_else(String::new, |name| format!(" of the release {name}"))
    }
}

fn belongs_to(owner: &str) -> Standing {
    Standing::Foreign(format!("it belongs to {owner}"))
}

/// Whether the pods of a workload, or a pod, need an object of their namespace.
fn uses(workload: &Manifest, object: &Manifest) -> bool {
    needed_objects(workload).contains(&(object.known_kind(), &object.name))
}

/// Returns the kind and the name of each object that the pods of a workload, or a pod, need.
fn needed_objects(workload: &Manifest) -> Vec<(&str, &str)> {
    let pod = workload.pod_template().or((workload.is_kind("Pod")).then_some(&workload.object));
    let service = workload.as_set().service_name().map(|name| ("Service", name));
    pod.map_or_default(|pod| used_objects(pod).into_iter().chain(service).collect())
}
