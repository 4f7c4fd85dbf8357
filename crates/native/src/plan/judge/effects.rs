//! Accounts for each difference in the objects of a running cluster. What [`table`] doesn't know has an unknown effect.
//!
//! The other modules have the functions that the table names. Each judges one field by its old and its new value.

mod backups;
mod files;
mod flags;
mod metadata;
mod network;
mod pods;
mod policies;
mod readers;
mod scripts;
mod secrets;
mod sets;
mod table;

use std::collections::HashSet;

use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Concern, ConsequenceKind, Hazard, Remedy};
use serde_json::Value;

use crate::Manifest;
use crate::objects::pattern::matches;
use crate::objects::views::{ObjectExt as _, PodView};
use crate::objects::{Identity, used_objects};
use crate::plan::compare::Changes;
use crate::plan::compare::fields::{Changed, Difference, field_path};
use crate::releases::roles::ObjectRole;
use crate::releases::scope::Scope;
use table::{Judge, Lookup};

/// How many fields a message names.
const MAX_NAMED: usize = 8;
/// The kinds whose selectors and references show all that they can reach.
const UNDERSTOOD: &str = "ConfigMap|CronJob|DaemonSet|Deployment|GRPCRoute|HTTPRoute|HorizontalPodAutoscaler|Ingress|Job|\
                          NetworkPolicy|Pod|PodDisruptionBudget|Service|ServiceAccount|StatefulSet";

/// What a difference does to a cluster.
#[derive(Clone)]
enum Effect {
    Harmless,
    /// A rule reports one of these consequences. If none does, the effect is unknown.
    Rule(&'static [ConsequenceKind]),
    Unknown,
    /// A consequence that a person must accept, with its message.
    Loss(ConsequenceKind, String),
    /// The same, and the change is tried on a canary pod first.
    Canary(ConsequenceKind, String),
    /// The sum of the effects of the fields in it.
    Parts,
}

/// Returns [`Effect::Rule`]. If the steps copy the rows into a new cluster, that explains every field.
macro_rules! rule {
    ($($kind:expr),*) => {{
        use rqchart_core::plan::ConsequenceKind as Kind;
        $crate::plan::judge::effects::Effect::Rule(&[
            $($kind,)* Kind::UnknownCluster, Kind::AddressesChange, Kind::DowngradeImpossible, Kind::UnsupportedVersion,
        ])
    }};
}
use rule;

fn harmless_if(condition: bool) -> Effect {
    if condition { Effect::Harmless } else { Effect::Unknown }
}

fn unprotected(message: impl Into<String>) -> Effect {
    Effect::Loss(ConsequenceKind::ProtectionRemoved, message.into())
}

/// A field that differs, or a whole object.
struct Field<'a> {
    /// The last part of its path.
    key: &'a str,
    old: Option<&'a Value>,
    new: Option<&'a Value>,
    /// The new object that it belongs to, or the old one if that is removed.
    manifest: &'a Manifest,
    /// What the change of that object is known to break.
    hazards: &'a [Hazard],
    scope: &'a Scope<'a>,
}

impl<'a> Field<'a> {
    fn old_text(&self) -> Option<&'a str> {
        self.old?.as_str()
    }

    fn new_text(&self) -> Option<&'a str> {
        self.new?.as_str()
    }

    /// Returns the old and the new value, with null for a missing one.
    fn values(&self) -> [&'a Value; 2] {
        [self.old, self.new].map(|value| value.unwrap_or(&Value::Null))
    }

    /// Returns whether it is added or removed as a whole.
    fn is_whole(&self) -> bool {
        self.old.is_none() || self.new.is_none()
    }

    /// Returns the pod template of its object.
    fn pod(&self) -> PodView<'a> {
        PodView::template_of(self.manifest)
    }

    /// Returns the new StatefulSets whose pods its object selects.
    fn selected_sets(&self) -> Vec<&'a Manifest> {
        self.scope.new.selected(self.manifest, self.manifest.pod_selector())
    }

    /// Returns the old version of its object.
    fn old_manifest(&self) -> Option<&'a Manifest> {
        self.old_object(&self.manifest.kind, &self.manifest.name)
    }

    /// Returns an old object in the same namespace.
    fn old_object(&self, kind: &str, name: &str) -> Option<&'a Manifest> {
        self.scope.old.find(self.manifest.namespace.as_deref(), kind, name)
    }

    /// Returns a new object in the same namespace.
    fn new_object(&self, kind: &str, name: &str) -> Option<&'a Manifest> {
        self.scope.new.find(self.manifest.namespace.as_deref(), kind, name)
    }
}

/// Returns a concern for each difference that isn't harmless, with the object that it is about.
pub(super) fn concerns<'a>(changes: &Changes<'a>) -> Vec<(&'a Manifest, Concern)> {
    let Changes { objects, scope, .. } = changes;
    let restarting = objects.iter().filter(|changed| changed.changes_pods());
    let restarting = &restarting.map(|changed| changed.manifest.identity(None)).collect();
    let mut concerns = Vec::new();
    let used = used_by_application(changes);
    let is_judged =
        |changed: &&Changed<'_>| scope.includes(changed.manifest) && !leaves_database_alone(changed, scope, &used);
    for changed in objects.iter().filter(is_judged) {
        let (path, open, losses, late) = Default::default();
        let mut effects = ObjectEffects { changed, scope, restarting, path, open, losses, late };
        effects.judge(&changed.difference, &[]);
        concerns.extend(effects.concerns().into_iter().map(|concern| (changed.manifest, concern)));
    }
    concerns
}

/// Whether an object is known to concern only the application. `extraObjects` have the labels of the database, so they are in its scope.
fn leaves_database_alone(
    Changed { manifest, change, .. }: &Changed<'_>,
    scope: &Scope<'_>,
    used: &HashSet<Identity<'_>>,
) -> bool {
    // A Secret that no pod uses may be for the database's Ingress or issuer.
    let is_understood = matches(UNDERSTOOD, manifest.known_kind()) || used.contains(&manifest.identity(None));
    is_understood
        && change.role().is_some_and(|role| !role.is_database())
        && !scope.versions(manifest).any(|it| scope.reaches_nodes(it))
}

fn used_by_application<'a>(changes: &Changes<'a>) -> HashSet<Identity<'a>> {
    let mut used = HashSet::new();
    for workload in changes.roles.iter().flat_map(|roles| roles.filter(|role| role == ObjectRole::Workload)) {
        used.extend(
            used_objects(workload.pod()).into_iter().map(|(kind, name)| workload.identity(None).neighbor(kind, name)),
        );
    }
    used
}

/// The effects of the differences in one object.
struct ObjectEffects<'a> {
    changed: &'a Changed<'a>,
    scope: &'a Scope<'a>,
    /// The workloads whose pod template changes.
    restarting: &'a HashSet<Identity<'a>>,
    /// The path of the field that is being judged.
    path: Vec<String>,
    /// The fields with an unknown effect, by the consequences that would explain them.
    open: Vec<(&'static [ConsequenceKind], Vec<Vec<String>>)>,
    /// Each with its remedy, unless a person only has to confirm it.
    losses: Vec<(ConsequenceKind, String, Option<Remedy>)>,
    /// The fields that running pods don't get.
    late: Vec<Vec<String>>,
}

impl ObjectEffects<'_> {
    /// Judges a difference. `place` is its path as the table writes it.
    fn judge(&mut self, difference: &Difference<'_>, place: &[&str]) {
        let Difference { key, old, new, parts } = difference;
        let (manifest, scope) = (self.changed.manifest, self.scope);
        let field = Field { key, old: *old, new: *new, manifest, hazards: self.changed.change.hazards(), scope };
        let effect = match table::find(manifest.known_kind(), place, &field) {
            Lookup::Entry(Judge::Always(effect)) => effect.clone(),
            Lookup::Entry(Judge::OneOf(words)) => {
                harmless_if(new.is_none() || field.new_text().is_some_and(|word| matches(words, word)))
            }
            Lookup::Entry(Judge::By(judge)) => judge(&field),
            Lookup::Entry(Judge::AtStart(judge)) => {
                if scope.sets_that_used(manifest).any(|set| !self.restarting.contains(&set.identity(None))) {
                    self.late.push(self.path.clone());
                }
                judge(&field)
            }
            Lookup::Missing if field.is_whole() => Effect::Unknown,
            Lookup::Below | Lookup::Missing => Effect::Parts,
        };
        match effect {
            Effect::Harmless => {}
            Effect::Rule(kinds) => self.add_open(kinds),
            Effect::Loss(kind, message) => self.add_loss((kind, message, None)),
            Effect::Canary(kind, message) => self.add_loss((kind, message, Some(Remedy::OnePodFirst))),
            Effect::Parts if place == ["rqlited", "args"] => match flags::split(difference) {
                Some(flags) => self.judge_parts(&flags, place),
                None => self.add_unknown(),
            },
            Effect::Parts if !parts.is_empty() => self.judge_parts(parts, place),
            Effect::Parts if field.is_whole() && old.or(*new).is_some_and(|it| it.is_object() || it.is_array()) => {
                self.judge_parts(&difference.split(), place);
            }
            Effect::Unknown | Effect::Parts => self.add_unknown(),
        }
    }

    fn judge_parts(&mut self, parts: &[Difference<'_>], place: &[&str]) {
        let manifest = self.changed.manifest;
        for part in parts {
            let is = |value: &Value| part.old.is_some() && part.new.is_some_and(|new| std::ptr::eq(new, value));
            let is_container = matches!(place, ["pod", "spec", "containers" | "initContainers"]);
            let inner = if manifest.pod_template().is_some_and(is) {
                vec!["pod"]
            } else if is_container && part.old.is_some() && part.new.is_some() {
                let is_rqlited =
                    self.scope.new.voters(manifest).is_some() && is(manifest.as_set().rqlite_container().json());
                vec![if is_rqlited { "rqlited" } else { "container" }]
            } else {
                [place, &[&part.key]].concat()
            };
            self.path.push(part.key.clone());
            self.judge(part, &inner);
            self.path.pop();
        }
    }

    fn add_loss(&mut self, loss: (ConsequenceKind, String, Option<Remedy>)) {
        if !self.losses.contains(&loss) {
            self.losses.push(loss);
        }
    }

    fn add_unknown(&mut self) {
        if let Effect::Rule(kinds) = rule![] {
            self.add_open(kinds);
        }
    }

    fn add_open(&mut self, kinds: &'static [ConsequenceKind]) {
        let path = self.path.clone();
        match self.open.iter_mut().find(|(known, _)| *known == kinds) {
            Some((_, paths)) => paths.push(path),
            None => self.open.push((kinds, vec![path])),
        }
    }

    fn concerns(self) -> Vec<Concern> {
        let object = self.changed.change.reference();
        let concern = |kind, message, remedy| Concern::new(kind, object.clone(), message, remedy);
        let losses = self.losses.into_iter().map(|(kind, message, remedy)| {
            let remedy = remedy.unwrap_or_else(|| Remedy::confirm_intent(&object, &message));
            concern(kind, message, remedy).leaving_disks_alone(kind.is_lost_protection())
        });
        let late = (!self.late.is_empty()).then(|| {
            let message = format!("pods get {} only when they start, and no pod restarts by itself", named(&self.late));
            concern(ConsequenceKind::RestartNeeded, message, Remedy::RestartPods)
        });
        let open = self.open.iter().map(|(kinds, paths)| {
            let message = match (self.changed.difference.old, self.changed.difference.new) {
                (None, _) => "rqchart can't tell the effect of adding it".to_owned(),
                (_, None) => "rqchart can't tell the effect of removing it".to_owned(),
                _ => format!("rqchart can't tell the effect of changing {}", named(paths)),
            };
            concern(ConsequenceKind::UnknownEffect, message, Remedy::OnePodFirst).unless(kinds).leaving_disks_alone(
                self.changed.manifest.is_kind("Certificate") || paths.iter().all(|it| is_about_access(it)),
            )
        });
        losses.chain(late).chain(open).collect()
    }
}

/// Returns whether a field is about users, certificates or labels.
fn is_about_access(path: &[String]) -> bool {
    let keys = "labels|users.json|*-password|rqchart/auth-checksum|auth|client-tls|node-tls|*-verify-*";
    path.iter().any(|key| matches(keys, key.trim_matches(['[', ']'])))
}

fn named(paths: &[Vec<String>]) -> String {
    let paths: Vec<_> = paths.iter().map(|path| field_path(path)).collect();
    match paths.split_at_checked(MAX_NAMED) {
        Some((first, rest)) if !rest.is_empty() => format!("{} and {} more", first.join(", "), rest.len()),
        _ => paths.join(", "),
    }
}
