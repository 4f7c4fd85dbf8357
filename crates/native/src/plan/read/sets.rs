//! Reads from manifests what a plan needs to know about the StatefulSets: members, volumes, rqlited's arguments.

use std::collections::{HashMap, HashSet};

use rqchart_core::internal::flag_value;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{Claim, Recovery, Set, SetRole, State, Strategy, Traffic, is_rqlite_image};

use crate::Manifest;
use crate::objects::command_line::CommandLine;
use crate::objects::image::Image;
use crate::objects::views::{ClaimView, ObjectExt as _, PodView};
use crate::releases::rendered_release::{Affixes, RenderedRelease};

/// Reads the state of a release from its objects, wherever they come from.
pub fn read(objects: &[Manifest]) -> State {
    let surroundings = Surroundings::read(objects);
    let sets = objects.iter().filter(|object| object.is_kind("StatefulSet")).map(|set| read_set(set, &surroundings));
    let mut sets: Vec<_> = sets.collect();
    // Only the leader removes members, and only a voter can lead. So the voters' settings hold for the readers.
    let mut graces = HashMap::new();
    for voters in sets.iter().filter(|set| matches!(set.role, SetRole::Voters { .. })) {
        let release = surroundings.release(voters.namespace.as_deref(), &voters.name);
        if let Some(readers) = release.and_then(RenderedRelease::readers) {
            let key = (voters.namespace.clone(), readers);
            graces.insert(key, (voters.grace.clone(), voters.reader_grace.clone()));
        }
    }
    for set in sets.iter_mut().filter(|set| set.role == SetRole::Readers) {
        let graces = graces.get(&(set.namespace.clone(), set.name.clone()));
        (set.grace, set.reader_grace) = graces.cloned().unwrap_or_default();
    }
    State { sets }
}

/// The name of a StatefulSet, with its namespace.
type SetName<'o> = (Option<&'o str>, String);

/// What other objects say about the StatefulSets.
struct Surroundings<'o> {
    objects: &'o [Manifest],
    releases: Vec<RenderedRelease<'o>>,
    /// The index of each StatefulSet's release. StatefulSets of other charts have none.
    release_of: HashMap<SetName<'o>, usize>,
    /// StatefulSets whose number of pods an autoscaler sets.
    scaled: HashSet<SetName<'o>>,
    /// StatefulSets whose members a Deployment removes after a scale-in.
    pruned: HashSet<SetName<'o>>,
}

impl<'o> Surroundings<'o> {
    fn read(objects: &'o [Manifest]) -> Self {
        let (mut releases, mut release_of) = (Vec::new(), HashMap::new());
        let (mut scaled, mut pruned) = (HashSet::new(), HashSet::new());
        for object in objects {
            let namespace = object.namespace.as_deref();
            match object.known_kind() {
                "ConfigMap" => {
                    if let Some(release) = RenderedRelease::find(object) {
                        for set in release.readers().into_iter().chain([release.voters()]) {
                            release_of.entry((namespace, set)).or_insert(releases.len());
                        }
                        releases.push(release);
                    }
                }
                "HorizontalPodAutoscaler" if object.text("/spec/scaleTargetRef/kind") == Some("StatefulSet") => {
                    scaled.extend(object.text("/spec/scaleTargetRef/name").map(|set| (namespace, set.to_owned())));
                }
                "Deployment" => pruned.extend(pruned_set(object).map(|set| (namespace, set))),
                _ => {}
            }
        }
        Self { objects, releases, release_of, scaled, pruned }
    }

    fn release(&self, namespace: Option<&str>, set: &str) -> Option<&RenderedRelease<'o>> {
        self.release_of.get(&(namespace, set.to_owned())).map(|index| &self.releases[*index])
    }
}

fn read_set(set: &Manifest, surroundings: &Surroundings<'_>) -> Set {
    let view = set.as_set();
    let name = (set.namespace.as_deref(), set.name.clone());
    let release = surroundings.release(name.0, &set.name);
    let role = match release {
        None => SetRole::Other,
        Some(release) if release.voters() == set.name => SetRole::Voters { max_voters: release.env.max_voters },
        Some(_) => SetRole::Readers,
    };
    let is_voters = matches!(role, SetRole::Voters { .. });
    let recovery = release.filter(|_| is_voters).and_then(|release| release.env.recovery.as_ref());
    let container = view.rqlite_container();
    let foreign_flags = release.is_none().then(|| {
        // Searching all objects for each StatefulSet of a large folder would take too long.
        let objects = if is_rqlite_image(container.image()) { surroundings.objects } else { &[] };
        CommandLine::read(&set.object, objects).flags
    });
    let arg = |name: &str| foreign_flags.as_ref().map_or_else(|| container.flag(name), |flags| flag_value(flags, name));
    let traffic = |side: &str| Traffic {
        tls: arg(&format!("{side}-cert")).is_some(),
        mutual: arg(&format!("{side}-verify-client")) == Some("true"),
    };
    let claim = |template: ClaimView<'_>| Claim { name: template.name().to_owned(), size: template.requested_size() };
    let labels = view.selector().match_labels().iter();
    let partition = view.partition().unwrap_or(0);
    Set {
        name: set.name.clone(),
        namespace: set.namespace.clone(),
        // An autoscaler replaces any number but 0.
        replicas: Some(view.replicas()).filter(|count| *count == 0 || !surroundings.scaled.contains(&name)),
        role,
        service: view.service_name().unwrap_or_default().to_owned(),
        selector: labels.filter_map(|(key, value)| Some((key.clone(), value.as_str()?.to_owned()))).collect(),
        strategy: if view.is_rolling() { Strategy::Rolling { partition } } else { Strategy::OnDelete },
        claims: view.claim_templates().map(claim).collect(),
        deletes_with_set: view.deletes_claims("whenDeleted"),
        deletes_when_scaled: view.deletes_claims("whenScaled"),
        container: container.name().to_owned(),
        image: container.image().to_owned(),
        version: Image::parse(container.image()).version(),
        grace: arg("raft-reap-node-timeout").map(str::to_owned),
        reader_grace: arg("raft-reap-read-only-node-timeout").map(str::to_owned),
        prunes: surroundings.pruned.contains(&name),
        recovery: recovery
            .map(|recovery| Recovery { survivor: recovery.survivor, attempt: recovery.attempt.to_owned() }),
        authenticates: arg("auth").is_some(),
        clients: traffic("http"),
        nodes: traffic("node"),
    }
}

/// Returns the StatefulSet whose members a Deployment removes after a scale-in. Other Deployments have none.
fn pruned_set(deployment: &Manifest) -> Option<String> {
    let mut containers = PodView(&deployment.spec()["template"]).containers();
    let container = containers.find(|container| container.command().any(|word| word.ends_with("/prune.sh")))?;
    let set = container.variable("NAME").value()?;
    Some(Affixes::find(&deployment.name, &format!("{set}-prune")).added_to(set))
}
