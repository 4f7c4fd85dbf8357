//! Judges a new pool of readers. Its pods start and join if they are made like the voters, which run already.

use rqchart_core::plan::ConsequenceKind::ScaleOut;
use serde_json::Value;

use super::pods::{has_enough_resources, item_set};
use super::{Effect, Field, metadata, rule};
use crate::objects::pattern::matches;
use crate::objects::views::{ObjectExt, PodView, StatefulSetView, entries, items, text};

pub(super) fn like_voters(field: &Field<'_>) -> Effect {
    let Some(voters) = field.scope.new.voters(field.manifest) else { return Effect::Unknown };
    let sets = [voters.as_set(), field.manifest.as_set()];
    let pod = sets[1].template();
    let is_alike = has_same_pods(sets)
        && has_same_metadata(sets)
        && has_same_claims(sets)
        && fits_anywhere(pod)
        && has_issued_certificates(field, pod);
    if is_alike { rule![ScaleOut] } else { Effect::Unknown }
}

/// Returns whether two mappings are the same, apart from the keys that match a pattern.
fn are_same([first, second]: [&Value; 2], except: &str) -> bool {
    entries(first).keys().chain(entries(second).keys()).all(|key| matches(except, key) || first[key] == second[key])
}

/// Returns whether the voters have each entry of a list of the readers, apart from the one with a name.
fn are_known([voters, readers]: [&Value; 2], key: &str, except: &Value) -> bool {
    let known = item_set(&voters[key]);
    items(&readers[key]).all(|entry| known.contains(&entry.to_string()) || entry.get("name") == Some(except))
}

fn has_same_pods(sets: [StatefulSetView<'_>; 2]) -> bool {
    let (pods, containers) = (sets.map(|set| set.template().spec()), sets.map(|set| set.rqlite_container().json()));
    are_same(pods, "affinity|topologySpreadConstraints|containers|volumes")
        && are_known(pods, "containers", &containers[1]["name"])
        && are_known(pods, "volumes", &"data".into())
        && are_same(containers, "args|env|resources|volumeMounts|readinessProbe")
        && ["args", "env", "volumeMounts"].iter().all(|key| are_known(containers, key, &Value::Null))
        && has_enough_resources(&containers[0]["resources"], &containers[1]["resources"])
}

fn has_same_metadata(sets: [StatefulSetView<'_>; 2]) -> bool {
    [sets.map(|set| set.template().labels()), sets.map(|set| set.template().annotations())].iter().all(
        |[voters, readers]| {
            readers.iter().all(|(key, value)| voters.get(key) == Some(value) || metadata::is_inert(key))
        },
    )
}

/// Claims with a selector need volumes that somebody has made for them.
fn has_same_claims(sets: [StatefulSetView<'_>; 2]) -> bool {
    let claims = sets.map(|set| set.claim_templates().next().map_or(&Value::Null, ObjectExt::spec));
    claims[1].is_null() || are_same(claims, "resources") && claims[1]["selector"].is_null()
}

fn fits_anywhere(pod: PodView<'_>) -> bool {
    entries(&pod.spec()["affinity"]).values().all(|it| entries(it).keys().all(|key| key.starts_with("preferred")))
        && items(&pod.spec()["topologySpreadConstraints"]).all(|it| it["whenUnsatisfiable"] == "ScheduleAnyway")
}

/// A certificate that isn't issued for the release may lack the names of the readers.
fn has_issued_certificates(field: &Field<'_>, pod: PodView<'_>) -> bool {
    let is_tls = |volume: &&Value| text(volume, "/name").is_some_and(|name| name.ends_with("-tls"));
    pod.volumes().filter(is_tls).all(|volume| {
        text(volume, "/secret/secretName").is_some_and(|name| field.new_object("Certificate", name).is_some())
    })
}
