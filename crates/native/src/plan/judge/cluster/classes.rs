//! StorageClasses that can't do what the change needs: make new volumes, or enlarge existing ones.

use std::cmp::Reverse;
use std::collections::{BTreeSet, HashMap, HashSet};

use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Concern, ConsequenceKind, Remedy};

use super::claims::is_smaller;
use super::{Observation, reference, sets, shortened};
use crate::Manifest;
use crate::objects::Identity;
use crate::objects::views::{ClaimView, ObjectExt};

/// The classes that the cluster has after the change.
struct Classes<'a> {
    by_name: HashMap<&'a str, &'a Manifest>,
    /// Their names, for messages.
    names: String,
    default: Option<&'a str>,
    /// The classes of PersistentVolumes; empty for those without one. A claim can bind them without a StorageClass.
    static_names: HashSet<&'a str>,
}

/// What the claims of an object need from their classes. `None` stands for the default class.
#[derive(Default)]
struct Needs<'a> {
    new_volumes: BTreeSet<Option<&'a str>>,
    expansion: BTreeSet<Option<&'a str>>,
}

/// Returns whether saved objects include the classes of their cluster. A search by label finds only those of the release itself.
pub(super) fn were_listed(observed: &Observation<'_>, new: &[Manifest]) -> bool {
    let releases: HashSet<_> = new.iter().filter_map(Manifest::release).collect();
    let is_foreign = |class: &Manifest| class.release().is_none_or(|release| !releases.contains(release));
    observed.objects.iter().any(|object| object.is_kind("StorageClass") && is_foreign(object))
}

/// Returns whether the plan for these manifests needs the StorageClasses of the cluster.
pub fn needs_classes(new: &[Manifest]) -> bool {
    requested_classes(new).next().is_some()
}

/// Returns whether it needs the volumes, too: a claim can bind one whose class is only a name.
pub fn needs_volumes(classes: &[Manifest], new: &[Manifest]) -> bool {
    let classes = Classes::new(&Vec::from_iter(classes), new);
    requested_classes(new).any(|class| classes.missing(class).is_some())
}

/// Returns the class that a new claim gets if it names none.
pub(super) fn default_class<'a>(observed: &Observation<'a>, new: &'a [Manifest]) -> Option<&'a str> {
    Classes::new(&observed.objects, new).default
}

/// Returns the class of each claim and claim template.
fn requested_classes(new: &[Manifest]) -> impl Iterator<Item = Option<&str>> {
    let claims = new.iter().filter(|it| it.is_kind("PersistentVolumeClaim")).map(ObjectExt::as_claim);
    claims.chain(sets(new).flat_map(|set| set.as_set().claim_templates())).map(ClaimView::storage_class)
}

/// `live` has the objects of the cluster by their identity.
pub(super) fn concerns<'a: 'c, 'c>(
    observed: &Observation<'c>,
    live: &HashMap<Identity<'c>, &'c Manifest>,
    new: &'a [Manifest],
) -> Vec<(&'a Manifest, Concern)> {
    let classes = Classes::new(&observed.objects, new);
    let mut concerns = Vec::new();
    for object in new {
        let old = live.get(&object.identity(None)).copied();
        let needs = match object.known_kind() {
            "StatefulSet" => needs_of_set(observed, old, object),
            "PersistentVolumeClaim" => needs_of_claim(old.map(ObjectExt::as_claim), object.as_claim()),
            _ => continue,
        };
        let missing = needs.new_volumes.into_iter().filter_map(|class| classes.missing(class));
        let fixed = needs.expansion.into_iter().filter_map(|class| classes.without_expansion(class));
        for (message, advice) in missing.chain(fixed) {
            let remedy = Remedy::Stop(advice.to_owned());
            concerns
                .push((object, Concern::new(ConsequenceKind::StorageClassUnfit, reference(object), message, remedy)));
        }
    }
    concerns
}

fn needs_of_set<'a>(observed: &Observation<'a>, old: Option<&'a Manifest>, new: &'a Manifest) -> Needs<'a> {
    let old_pods = old.map_or(0, |old| observed.disks(old));
    // Stopped pods keep their disks.
    let pods = match new.as_set().explicit_replicas() {
        None => old_pods.max(1),
        Some(0) => old_pods,
        Some(pods) => pods,
    };
    let mut needs = Needs::default();
    for template in new.as_set().claim_templates() {
        let old = old.and_then(|old| old.as_set().claim_template(template.name()));
        let claims: Vec<_> = observed.claims(new, template, pods).iter().map(|(_, claim)| claim.as_claim()).collect();
        let class = template.storage_class();
        let lacks_claims = u32::try_from(claims.len()).is_ok_and(|count| count < pods);
        let adds_claims = lacks_claims && (old.is_none() || pods > old_pods);
        // Going back to the class that the claims have needs no new volume.
        let has_class = !lacks_claims && claims.iter().all(|claim| claim.storage_class() == class);
        if adds_claims || old.is_some_and(|old| old.storage_class() != class) && !has_class {
            needs.new_volumes.insert(class);
        }
        let smaller = claims.iter().filter(|claim| is_smaller(**claim, template));
        needs.expansion.extend(smaller.map(|claim| Some(claim.storage_class().unwrap_or_default())));
        // Claims that weren't read are taken to be like their template.
        let unread = old.filter(|old| claims.is_empty() && old_pods > 0 && is_smaller(*old, template));
        needs.expansion.extend(unread.map(ClaimView::storage_class));
    }
    needs
}

fn needs_of_claim<'a>(old: Option<ClaimView<'a>>, new: ClaimView<'a>) -> Needs<'a> {
    let mut needs = Needs::default();
    let is_new = old.is_none_or(|old| new.storage_class().is_some() && new.storage_class() != old.storage_class());
    if is_new && new.volume_name().is_none() {
        needs.new_volumes.insert(new.storage_class());
    }
    let smaller = old.filter(|old| is_smaller(*old, new));
    needs.expansion.extend(smaller.map(|old| Some(old.storage_class().unwrap_or_default())));
    needs
}

impl<'a> Classes<'a> {
    fn new(old: &[&'a Manifest], new: &'a [Manifest]) -> Self {
        let all = |kind: &'static str| old.iter().copied().chain(new).filter(move |it| it.is_kind(kind));
        let by_name: HashMap<_, _> = all("StorageClass").map(|class| (class.name.as_str(), class)).collect();
        // Of several defaults, Kubernetes takes the newest. One that the change creates has no time yet.
        let rank = |class: &&'a Manifest| (!class.is_live(), class.creation_timestamp(), Reverse(class.name.as_str()));
        let default = by_name.values().copied().filter(|class| is_default(class)).max_by_key(rank);
        let default = default.map(|class| class.name.as_str());
        let static_names =
            all("PersistentVolume").map(|it| it.as_claim().storage_class().unwrap_or_default()).collect();
        let names: BTreeSet<_> = by_name.keys().copied().collect();
        let names = if names.is_empty() { "none".to_owned() } else { shortened(&Vec::from_iter(names).join(", ")) };
        Self { by_name, names, default, static_names }
    }

    /// Returns the message and the advice if new claims of a class get no volumes.
    fn missing(&self, class: Option<&str>) -> Option<(String, &'static str)> {
        let (problem, advice) = match class {
            // An empty name asks for a volume that was made by hand.
            Some("") => return None,
            Some(name) if self.by_name.contains_key(name) || self.static_names.contains(name) => return None,
            None if self.default.is_some() || self.static_names.contains("") => return None,
            Some(name) => (
                format!("there is no StorageClass {}, and the plan sees no volume of that class", shortened(name)),
                "correct storageClassName, or create the StorageClass",
            ),
            None => (
                "no StorageClass is named, and the cluster has no default".to_owned(),
                "set storageClassName, or make a StorageClass the default",
            ),
        };
        Some((format!("{problem}. New PVCs would stay Pending. StorageClasses in the cluster: {}", self.names), advice))
    }

    /// Returns the message and the advice if the claims of a class can't grow.
    fn without_expansion(&self, class: Option<&str>) -> Option<(String, &'static str)> {
        let name = class.or(self.default).unwrap_or_default();
        let why = match self.by_name.get(name) {
            Some(class) if class.allows_volume_expansion() => return None,
            Some(_) => format!("their StorageClass {} doesn't have allowVolumeExpansion: true", shortened(name)),
            None if name.is_empty() => "they have no StorageClass".to_owned(),
            None => format!("their StorageClass {} doesn't exist", shortened(name)),
        };
        let advice = "keep the size that the claims have, or first give them a StorageClass that can expand volumes";
        Some((format!("claims must grow, but {why}. Kubernetes refuses to enlarge them"), advice))
    }
}

fn is_default(class: &Manifest) -> bool {
    ["storageclass.kubernetes.io/is-default-class", "storageclass.beta.kubernetes.io/is-default-class"]
        .iter()
        .any(|key| class.annotation(key) == Some("true"))
}
