//! Sorts the changes into releases, because a folder of manifests can have many.

use std::collections::HashMap;

use rqchart_core::internal::plan::{Concern, Context, Fate, ObjectChange, Set, SetRole, State};

use super::Judgement;
use super::left_claims::{self, DeletedRelease};
use crate::Manifest;
use crate::objects::views::ObjectExt as _;
use crate::objects::{Identity, by_identity};
use crate::plan::compare::Changes;
use crate::plan::read::left_claims::LeftClaims;
use crate::releases::members::Members;
use crate::releases::rendered_release::RenderedRelease;
use crate::releases::roles::ObjectRole;

/// A namespace, and a value of the label `app.kubernetes.io/instance`.
type Instance<'a> = (Option<&'a str>, Option<&'a str>);

/// What identifies a release: its label, and the name of its voters if several clusters have that label.
type ReleaseName<'a> = (Instance<'a>, Option<String>);

/// The part of a change that belongs to one release.
#[derive(Default)]
pub(crate) struct ReleaseChange<'a> {
    pub(crate) name: ReleaseName<'a>,
    pub(crate) old: State,
    pub(crate) new: State,
    pub(crate) changes: Vec<ObjectChange>,
    /// The new objects that differ.
    pub(crate) applied: Vec<&'a Manifest>,
    pub(crate) context: Context,
}

/// Each concern comes with the object that it is about.
pub(super) fn split<'a>(changes: Changes<'a>, concerns: Vec<(&'a Manifest, Concern)>) -> Judgement<'a> {
    let (sides, [old, new]) = (changes.sides, changes.sides.objects());
    let names = (clusters(&sides.old.state).max(clusters(&sides.new.state)) > 1).then(|| Names::new(old, new));
    let all = names.as_ref().map(|_| changes.objects.iter().map(|changed| changed.change.clone()).collect());
    let mut releases = Releases { names, positions: HashMap::new(), list: Vec::new() };
    let is_set = |manifest: &&Manifest| manifest.is_kind("StatefulSet");
    for (manifest, set) in new.iter().filter(is_set).zip(&sides.new.state.sets) {
        releases.find(manifest).new.sets.push(set.clone());
    }
    for (manifest, set) in old.iter().filter(is_set).zip(&sides.old.state.sets) {
        let release = releases.find(manifest);
        release.old.sets.push(set.clone());
        // Among other manifests, a StatefulSet without these labels may be a hand-written rqlite.
        let is_rendered = manifest.is_from_chart()
            || manifest.is_prerendered()
            || manifest.has_application_label()
            || manifest.as_set().template().label("app.kubernetes.io/component") == Some("application");
        if is_rendered && changes.roles[0].get(manifest) == Some(ObjectRole::Workload) {
            release.context.application_sets.insert(set.name.clone());
        }
        let container = manifest.as_set().rqlite_container();
        if container.runs_start_script() && container.flag("extensions-path").is_none() {
            release.context.sets_without_extensions.insert(set.name.clone());
        }
        sides.owners.add(manifest, &mut release.context);
    }
    for changed in changes.objects {
        let release = releases.find(changed.manifest);
        release.applied.extend((changed.change.change != Fate::Removed).then_some(changed.manifest));
        release.changes.push(changed.change);
    }
    for (manifest, concern) in concerns {
        releases.find(manifest).context.concerns.push(concern);
    }
    let mut releases = releases.list;
    releases.retain(|it| all.is_none() || !it.changes.is_empty() || !it.context.concerns.is_empty());
    let (members, left) = ([old, new].map(Members::read), sides.left_claims());
    for release in &mut releases {
        release.context.is_direct = sides.options.is_direct;
        release.context.is_application = sides.options.scope == crate::plan::Scope::Application;
        release.context.old_members = members[0].without_pods(&release.old);
        release.context.new_members = members[1].without_pods(&release.new);
        release.add_left_claims(&left);
    }
    match all {
        Some(all) => Judgement::Many(releases, all),
        None => Judgement::One(Box::new(releases.pop().unwrap_or_default())),
    }
}

impl ReleaseChange<'_> {
    /// Builds the old state of a first install from the PVCs that it finds.
    fn add_left_claims(&mut self, left: &LeftClaims<'_>) {
        let is_voters = |set: &&Set| matches!(set.role, SetRole::Voters { .. });
        let Some(new) = self.new.sets.iter().find(is_voters).filter(|_| self.old.sets.is_empty()) else { return };
        let found = left_claims::judge(left, new);
        self.context.concerns.extend(found.concerns);
        let Some(DeletedRelease { voters, replicas, settings, hazards }) = found.release else { return };
        let is_new_set = |it: &&mut ObjectChange| it.is_kind("StatefulSet") && it.name == voters.name;
        if let Some(set) = self.changes.iter_mut().find(is_new_set) {
            set.add_hazards(hazards);
        }
        self.context.old_members.insert(voters.name.clone(), replicas);
        self.context.earlier_settings = Some(settings);
        self.old.sets.push(voters);
    }
}

/// Returns the number of rqlite clusters.
fn clusters(state: &State) -> usize {
    state.sets.iter().filter(|set| matches!(set.role, SetRole::Voters { .. })).count()
}

struct Releases<'a> {
    /// `None` if all objects belong to one release.
    names: Option<Names<'a>>,
    positions: HashMap<ReleaseName<'a>, usize>,
    list: Vec<ReleaseChange<'a>>,
}

impl<'a> Releases<'a> {
    fn find(&mut self, object: &'a Manifest) -> &mut ReleaseChange<'a> {
        let name = self.names.as_ref().map_or_default(|names| names.release(object));
        let at = *self.positions.entry(name.clone()).or_insert_with(|| {
            self.list.push(ReleaseChange { name, ..ReleaseChange::default() });
            self.list.len() - 1
        });
        &mut self.list[at]
    }
}

/// Finds the release that an object belongs to.
struct Names<'a> {
    new: HashMap<Identity<'a>, &'a Manifest>,
    /// The clusters with each label, before and after. Argo CD and kustomize can give several of them the same label.
    clusters: HashMap<Instance<'a>, [Vec<RenderedRelease<'a>>; 2]>,
}

impl<'a> Names<'a> {
    fn new(old: &'a [Manifest], new: &'a [Manifest]) -> Self {
        let mut names = Self { new: by_identity(new), clusters: HashMap::new() };
        for (side, objects) in [old, new].into_iter().enumerate() {
            for map in objects.iter().filter(|object| object.is_kind("ConfigMap")) {
                names.clusters.entry(names.instance(map)).or_default()[side].extend(RenderedRelease::find(map));
            }
        }
        names
    }

    /// An old object has the label of the new one, because other tools overwrite labels.
    fn instance(&self, object: &'a Manifest) -> Instance<'a> {
        let object = self.new.get(&object.identity(None)).copied().unwrap_or(object);
        (object.namespace.as_deref(), object.owning_release())
    }

    fn release(&self, object: &'a Manifest) -> ReleaseName<'a> {
        let instance = self.instance(object);
        let shared = self.clusters.get(&instance).filter(|sides| sides.iter().any(|clusters| clusters.len() > 1));
        let owners = shared.into_iter().flatten().flatten().filter(|cluster| cluster.names(&object.name));
        (instance, owners.map(RenderedRelease::voters).max_by_key(String::len))
    }
}
