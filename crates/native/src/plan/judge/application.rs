//! Judges the everyday changes of an application: its volumes, its configuration, its replicas and its routes.

use std::collections::{BTreeSet, HashMap, HashSet};

use rqchart_core::internal::plan::{Concern, ConsequenceKind, Fate, Remedy};

use crate::Manifest;
use crate::objects::views::{ObjectExt as _, PodView};
use crate::objects::{Identity, by_identity, keeps_running, reads_key, used_objects};
use crate::plan::compare::Changes;
use crate::plan::compare::fields::Changed;
use crate::plan::read::normalize::claim_prefixes;
use crate::releases::roles::ObjectRole;

const CLAIM: &str = "PersistentVolumeClaim";

/// The objects around the workloads of the application.
struct Application<'a, 'c> {
    old: HashMap<Identity<'a>, &'a Manifest>,
    new: HashMap<Identity<'a>, &'a Manifest>,
    changed: HashMap<Identity<'a>, &'c Changed<'a>>,
    /// The namespace and the name of each PVC that a workload mounts after the change.
    mounted: HashSet<(Option<&'a str>, String)>,
    /// The namespace, the kind and the name of each workload that has an autoscaler after the change.
    scaled: HashSet<(Option<&'a str>, &'a str, &'a str)>,
    /// The namespaces and releases that get a new workload, which may be an old one with another name.
    extended: HashSet<(Option<&'a str>, Option<&'a str>)>,
    /// Whether `rqchart apply` runs the steps.
    is_direct: bool,
}

/// Returns the concerns, each with the object that it is about. `generated` are those about Secrets that lose a generated value.
pub(super) fn concerns<'a>(changes: &Changes<'a>, generated: &[(&Manifest, Concern)]) -> Vec<(&'a Manifest, Concern)> {
    let mut concerns: Vec<_> = changes.objects.iter().filter_map(|it| Some((it.manifest, new_route(it)?))).collect();
    let [old, new] = changes.roles.each_ref().map(|roles| roles.filter(|role| role == ObjectRole::Workload));
    if old.is_empty() {
        return concerns;
    }
    let application = Application::read(changes, &new);
    for old in old.into_iter().filter(|workload| !workload.is_kind("Job")) {
        let new = application.new.get(&old.identity(None)).copied();
        let mut found = Vec::from_iter(application.abandoned_claims(old, new));
        if let Some(new) = new {
            found.extend(application.old_configuration(old, new, generated));
            found.extend(application.shared_claim(old, new));
            found.extend(application.reset_replicas(old, new));
        }
        concerns.extend(found.into_iter().map(|concern| (new.unwrap_or(old), concern)));
    }
    concerns
}

impl<'a, 'c> Application<'a, 'c> {
    fn read(changes: &'c Changes<'a>, workloads: &[&'a Manifest]) -> Self {
        let [old, new] = changes.sides.objects();
        let old = by_identity(old);
        let lasting = workloads.iter().copied().filter(|it| !it.is_kind("Job"));
        let added = lasting.clone().filter(|it| !old.contains_key(&it.identity(None)));
        let mounts = |it: &'a Manifest| claims(it).into_iter().map(|claim| (it.namespace.as_deref(), claim));
        let target = |it: &'a Manifest| Some((it.namespace.as_deref(), it.scale_target_kind(), it.scale_target()?));
        Self {
            extended: added.map(|it| (it.namespace.as_deref(), it.release())).collect(),
            mounted: lasting.flat_map(mounts).collect(),
            scaled: new.iter().filter_map(target).collect(),
            changed: changes.objects.iter().map(|it| (it.manifest.identity(None), it)).collect(),
            new: by_identity(new),
            old,
            is_direct: changes.sides.options.is_direct,
        }
    }

    fn changes_pods(&self, workload: &Manifest) -> bool {
        self.changed
            .get(&workload.identity(None))
            .is_some_and(|it| it.changes_pods() || it.change.change == Fate::Replaced)
    }

    /// A workload that is only removed leaves nothing behind that it would miss.
    fn abandoned_claims(&self, old: &'a Manifest, new: Option<&Manifest>) -> Option<Concern> {
        let namespace = old.namespace.as_deref();
        if new.is_none() && !self.extended.contains(&(namespace, old.release())) {
            return None;
        }
        let before = claims(old);
        let after = new.map_or_default(claims);
        let gets_others = !after.is_subset(&before);
        let is_left = |claim: &String| gets_others || !self.mounted.contains(&(namespace, claim.clone()));
        let left: Vec<_> = before.difference(&after).filter(|claim| is_left(claim)).cloned().collect();
        if left.is_empty() {
            return None;
        }
        let message = format!(
            "the new pods don't mount the PVC {}, so they lack its files. Copy them, or keep the old name. Helm, and Argo CD with \
             pruning, delete a PVC that is no longer rendered",
            left.join(" and ")
        );
        let mut concern = note(ConsequenceKind::ClaimAbandoned, old, message);
        // `apply` deletes no PVC, so a rollback brings the files back.
        if !self.is_direct {
            concern.remedy =
                Remedy::confirm_intent(&concern.object, &format!("it leaves the PVC {} behind", left.join(" and ")));
        }
        Some(concern)
    }

    fn old_configuration(
        &self,
        old: &Manifest,
        new: &'a Manifest,
        generated: &[(&Manifest, Concern)],
    ) -> Option<Concern> {
        if new.is_kind("CronJob") || self.changes_pods(new) || !keeps_running(old, new) {
            return None;
        }
        let changed_file = |(kind, name)| {
            let changed = self.changed.get(&new.identity(None).neighbor(kind, name))?;
            changed.data_keys().any(|key| reads_key(new.pod(), (kind, name), key)).then(|| changed.change.reference())
        };
        let files: BTreeSet<_> = used_objects(new.pod()).into_iter().filter_map(changed_file).collect();
        if files.is_empty() {
            return None;
        }
        let advice = if generated.iter().any(|(_, concern)| files.contains(&concern.object)) {
            "They get the new value when they start again"
        } else {
            "Restart them, or put a checksum into an annotation of the pods"
        };
        let files = Vec::from_iter(files).join(" and ");
        let message = format!("its pods don't restart, so they keep what they have read from {files}. {advice}");
        Some(note(ConsequenceKind::ConfigNotReloaded, new, message))
    }

    fn shared_claim(&self, old: &Manifest, new: &'a Manifest) -> Option<Concern> {
        if !(new.starts_new_pods_first() && self.changes_pods(new) && keeps_running(old, new)) {
            return None;
        }
        let before = claims(old);
        let (name, mode) = PodView(new.pod()).claim_names().filter(|name| before.contains(*name)).find_map(|name| {
            let identity = new.identity(None).neighbor(CLAIM, name);
            let claim = self.new.get(&identity).or(self.old.get(&identity))?;
            let modes: Vec<_> = claim.as_claim().access_modes().collect();
            modes.iter().all(|mode| mode.starts_with("ReadWriteOnce")).then_some((name, *modes.first()?))
        })?;
        let effect = if mode == "ReadWriteOncePod" {
            "It can't start then"
        } else {
            "On another node it can't start, and on the same node both use the files"
        };
        let message = format!(
            "a new pod is created while the old one has the {mode} PVC {name}. {effect}. Set strategy.type to Recreate"
        );
        Some(note(ConsequenceKind::RolloutSharesClaim, new, message))
    }

    /// The rules of core judge StatefulSets that a HorizontalPodAutoscaler takes over.
    fn reset_replicas(&self, old: &Manifest, new: &'a Manifest) -> Option<Concern> {
        let count = old.as_set().explicit_replicas().filter(|count| *count > 1)?;
        let is_scaled = self.scaled.contains(&(new.namespace.as_deref(), &new.kind, &new.name));
        if !is_scaled || new.as_set().explicit_replicas().is_some() {
            return None;
        }
        let message = format!(
            "an autoscaler takes over. rqchart apply keeps the {count} replicas, but with kubectl or Helm they first fall to 1"
        );
        let mut concern = note(ConsequenceKind::ScalesToOne, new, message);
        if self.is_direct {
            concern.remedy = Remedy::KeepReplicas(new.reference());
        }
        Some(if new.is_kind("StatefulSet") { concern.unless(&[ConsequenceKind::AutoscalerTakesOver]) } else { concern })
    }
}

/// A plan lists no fields of a new object, but a reviewer must see these.
fn new_route(Changed { manifest, change, .. }: &Changed<'_>) -> Option<Concern> {
    if change.change != Fate::Added || !change.is_application() {
        return None;
    }
    let hosts = manifest.route_hosts()?;
    let hosts = if hosts.is_empty() { "any host".to_owned() } else { hosts.join(", ") };
    Some(note(ConsequenceKind::NewRoute, manifest, format!("it publishes the application at {hosts}")))
}

fn note(kind: ConsequenceKind, object: &Manifest, message: String) -> Concern {
    Concern::new(kind, object.reference().to_string(), message, Remedy::None)
}

/// Returns the PVCs of a workload. Those of a claim template have one entry, such as `data-web-*`.
fn claims(workload: &Manifest) -> BTreeSet<String> {
    let from_templates = claim_prefixes(workload).into_iter().map(|prefix| format!("{prefix}-*"));
    PodView(workload.pod()).claim_names().map(str::to_owned).chain(from_templates).collect()
}
