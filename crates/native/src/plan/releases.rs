//! Plans each release by itself, because a folder of manifests can have many.

use std::cmp::Reverse;
use std::collections::{HashMap, HashSet};

use rqchart_core::plan::{Concern, Context, Fate, Plan, PlanVerdict, Set, SetRole, Source, Sources, State, Step};

use super::compare::Changed;
use super::left_claims::{DeletedRelease, LeftClaims};
use super::members::Members;
use super::owners::Owners;
use super::state;
use crate::Manifest;
use crate::objects::{Identity, by_identity};
use crate::render::rendered_release::RenderedRelease;

/// A namespace, and a value of the label `app.kubernetes.io/instance`.
type Instance<'a> = (Option<&'a str>, Option<&'a str>);

/// What identifies a release: its label, and the name of its voters if several clusters have that label.
type ReleaseName<'a> = (Instance<'a>, Option<String>);

/// Facts about all releases that their states don't contain.
pub(super) struct Facts<'a> {
    pub(super) owners: Owners<'a>,
    /// The old and the new members.
    pub(super) members: [Members<'a>; 2],
    pub(super) left: LeftClaims<'a>,
    /// See [`Context::is_direct`].
    pub(super) is_direct: bool,
}

/// The part of a change that belongs to one release.
#[derive(Default)]
struct ReleaseChange<'a> {
    old: State,
    new: State,
    changes: Vec<Changed<'a>>,
    context: Context,
}

/// Plans the changes. Each concern comes with the object that it is about. `sources` says how the new objects of a release are applied.
pub(super) fn plan<'a>(
    old: &'a [Manifest],
    new: &'a [Manifest],
    changes: Vec<Changed<'a>>,
    concerns: Vec<(&'a Manifest, Concern)>,
    facts: &Facts<'_>,
    sources: impl Fn(&[&Manifest]) -> Sources,
) -> Plan {
    let (old_state, new_state) = (state::read(old), state::read(new));
    if clusters(&old_state).max(clusters(&new_state)) < 2 {
        let sources = sources(&applied(&changes));
        let mut context = Context::default();
        context.concerns = concerns.into_iter().map(|(_, concern)| concern).collect();
        for object in old {
            facts.owners.add(object, &mut context);
        }
        return ReleaseChange { old: old_state, new: new_state, changes, context }.plan(facts, &sources);
    }
    let objects = changes.iter().map(|changed| changed.change.clone()).collect();
    let mut plan = rqchart_core::plan::plan(&State::default(), &State::default(), Vec::new(), &Sources::default());
    let mut consequences = Vec::new();
    // What the steps of the releases so far apply.
    let (mut applied_files, mut is_all_applied) = (HashSet::new(), false);
    let mut is_applied_early = false;
    let releases = split((old, old_state), (new, new_state), changes, concerns, &facts.owners);
    for (((namespace, label), voters), release) in releases {
        if release.changes.is_empty() && release.context.concerns.is_empty() {
            continue;
        }
        let objects = applied(&release.changes);
        let sources = sources(&objects);
        let mut part = release.plan(facts, &sources);
        let files = objects.iter().map(|object| object.template.as_str());
        is_applied_early |= part.verdict > PlanVerdict::Safe
            && files.clone().any(|file| is_all_applied || applied_files.contains(file));
        is_all_applied |= objects.is_empty() || !matches!(sources.new, Source::Files(_));
        applied_files.extend(files);
        let prefix = match (namespace, voters.as_deref().or(label)) {
            (Some(namespace), Some(name)) => format!("{name} in {namespace}: "),
            (None, Some(name)) => format!("{name}: "),
            (_, None) => String::new(),
        };
        part.consequences.iter_mut().for_each(|consequence| consequence.message.insert_str(0, &prefix));
        part.steps.iter_mut().for_each(|step| step.text.insert_str(0, &prefix));
        plan.verdict = plan.verdict.max(part.verdict);
        consequences.append(&mut part.consequences);
        plan.restarts.append(&mut part.restarts);
        plan.steps.append(&mut part.steps);
    }
    if is_applied_early {
        let text = "Don't go on: the steps of one release would also apply another, before its own steps. Change one release at a \
                    time, and plan again";
        plan.steps.insert(0, Step::stop(text));
    }
    consequences.sort_by_key(|consequence| Reverse((consequence.verdict, consequence.id.is_lost_protection())));
    plan.consequences = consequences;
    plan.objects = objects;
    plan
}

impl ReleaseChange<'_> {
    fn plan(mut self, facts: &Facts<'_>, sources: &Sources) -> Plan {
        self.context.is_direct = facts.is_direct;
        self.context.old_members = facts.members[0].without_pods(&self.old);
        self.context.new_members = facts.members[1].without_pods(&self.new);
        self.add_left_claims(&facts.left);
        let changes = self.changes.into_iter().map(|changed| changed.change).collect();
        rqchart_core::plan::plan_with(&self.old, &self.new, changes, sources, &self.context)
    }

    /// Builds the old state of a first install from the PVCs that it finds.
    fn add_left_claims(&mut self, left: &LeftClaims<'_>) {
        let is_voters = |set: &&Set| matches!(set.role, SetRole::Voters { .. });
        let Some(new) = self.new.sets.iter().find(is_voters).filter(|_| self.old.sets.is_empty()) else { return };
        let found = left.judge(new);
        self.context.concerns.extend(found.concerns);
        let Some(DeletedRelease { voters, replicas, settings, hazards }) = found.release else { return };
        let is_new_set = |it: &&mut Changed<'_>| it.change.kind == "StatefulSet" && it.change.name == voters.name;
        if let Some(set) = self.changes.iter_mut().find(is_new_set) {
            set.change.hazards.extend(hazards);
        }
        self.context.old_members.insert(voters.name.clone(), replicas);
        self.context.earlier_settings = Some(settings);
        self.old.sets.push(voters);
    }
}

/// Returns the new objects that differ.
fn applied<'a>(changes: &[Changed<'a>]) -> Vec<&'a Manifest> {
    changes.iter().filter(|changed| changed.change.change != Fate::Removed).map(|changed| changed.manifest).collect()
}

/// Returns the number of rqlite clusters.
fn clusters(state: &State) -> usize {
    state.sets.iter().filter(|set| matches!(set.role, SetRole::Voters { .. })).count()
}

/// Sorts StatefulSets and changes into releases.
fn split<'a>(
    (old, old_state): (&'a [Manifest], State),
    (new, new_state): (&'a [Manifest], State),
    changes: Vec<Changed<'a>>,
    concerns: Vec<(&'a Manifest, Concern)>,
    owners: &Owners<'_>,
) -> Vec<(ReleaseName<'a>, ReleaseChange<'a>)> {
    let names = Names::new(old, new);
    let (mut releases, mut positions) = (Vec::new(), HashMap::new());
    let mut position = |manifest: &'a Manifest, releases: &mut Vec<(ReleaseName<'a>, ReleaseChange<'a>)>| {
        let name = names.release(manifest);
        *positions.entry(name.clone()).or_insert_with(|| {
            releases.push((name, ReleaseChange::default()));
            releases.len() - 1
        })
    };
    let is_set = |manifest: &&Manifest| manifest.kind == "StatefulSet";
    for (manifest, set) in new.iter().filter(is_set).zip(new_state.sets) {
        let at = position(manifest, &mut releases);
        releases[at].1.new.sets.push(set);
    }
    for (manifest, set) in old.iter().filter(is_set).zip(old_state.sets) {
        let at = position(manifest, &mut releases);
        let release = &mut releases[at].1;
        release.old.sets.push(set);
        owners.add(manifest, &mut release.context);
    }
    for changed in changes {
        let at = position(changed.manifest, &mut releases);
        releases[at].1.changes.push(changed);
    }
    for (manifest, concern) in concerns {
        let at = position(manifest, &mut releases);
        releases[at].1.context.concerns.push(concern);
    }
    releases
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
            for map in objects.iter().filter(|object| object.kind == "ConfigMap") {
                names.clusters.entry(names.instance(map)).or_default()[side].extend(RenderedRelease::find(map));
            }
        }
        names
    }

    /// An old object has the label of the new one, because other tools overwrite labels.
    fn instance(&self, object: &'a Manifest) -> Instance<'a> {
        let object = self.new.get(&object.identity(None)).copied().unwrap_or(object);
        (object.namespace.as_deref(), object.release())
    }

    fn release(&self, object: &'a Manifest) -> ReleaseName<'a> {
        let instance = self.instance(object);
        let shared = self.clusters.get(&instance).filter(|sides| sides.iter().any(|clusters| clusters.len() > 1));
        let owners = shared.into_iter().flatten().flatten().filter(|cluster| cluster.names(&object.name));
        (instance, owners.map(RenderedRelease::voters).max_by_key(String::len))
    }
}
