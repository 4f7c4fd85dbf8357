//! Judges a new pool of readers. Its pods start and join if they are made like the voters, which run already.

use rqchart_core::plan::ConsequenceKind::ScaleOut;
use serde_json::Value;

use super::pods::{entries, has_enough_resources};
use super::{Effect, Field, metadata, rule};
use crate::objects::{list, rqlite_container, text};
use crate::plan::pattern::matches;
use crate::render::check::workloads::map;

pub(super) fn like_voters(field: &Field<'_>) -> Effect {
    let Some(voters) = field.scope.new.voters(field.manifest) else { return Effect::Unknown };
    let sets = [&voters.object, &field.manifest.object];
    let pod = &sets[1]["spec"]["template"]["spec"];
    let is_alike = has_same_pods(sets)
        && has_same_metadata(sets)
        && has_same_claims(sets)
        && fits_anywhere(pod)
        && has_issued_certificates(field, pod);
    if is_alike { rule![ScaleOut] } else { Effect::Unknown }
}

/// Returns whether two mappings are the same, apart from the keys that match a pattern.
fn are_same([first, second]: [&Value; 2], except: &str) -> bool {
    map(first, "").keys().chain(map(second, "").keys()).all(|key| matches(except, key) || first[key] == second[key])
}

/// Returns whether the voters have each entry of a list of the readers, apart from the one with a name.
fn are_known([voters, readers]: [&Value; 2], key: &str, except: &Value) -> bool {
    let known = entries(&voters[key]);
    list(&readers[key], "").all(|entry| known.contains(&entry.to_string()) || entry.get("name") == Some(except))
}

fn has_same_pods(sets: [&Value; 2]) -> bool {
    let (pods, containers) = (sets.map(|set| &set["spec"]["template"]["spec"]), sets.map(rqlite_container));
    are_same(pods, "affinity|topologySpreadConstraints|containers|volumes")
        && are_known(pods, "containers", &containers[1]["name"])
        && are_known(pods, "volumes", &"data".into())
        && are_same(containers, "args|env|resources|volumeMounts|readinessProbe")
        && ["args", "env", "volumeMounts"].iter().all(|key| are_known(containers, key, &Value::Null))
        && has_enough_resources(&containers[0]["resources"], &containers[1]["resources"])
}

fn has_same_metadata(sets: [&Value; 2]) -> bool {
    ["/spec/template/metadata/labels", "/spec/template/metadata/annotations"].iter().all(|pointer| {
        let [voters, readers] = sets.map(|set| map(set, pointer));
        readers.iter().all(|(key, value)| voters.get(key) == Some(value) || metadata::is_inert(key))
    })
}

/// Claims with a selector need volumes that somebody has made for them.
fn has_same_claims(sets: [&Value; 2]) -> bool {
    let claims = sets.map(|set| &set["spec"]["volumeClaimTemplates"][0]["spec"]);
    claims[1].is_null() || are_same(claims, "resources") && claims[1]["selector"].is_null()
}

fn fits_anywhere(pod: &Value) -> bool {
    map(pod, "/affinity").values().all(|affinity| map(affinity, "").keys().all(|key| key.starts_with("preferred")))
        && list(pod, "/topologySpreadConstraints").all(|it| it["whenUnsatisfiable"] == "ScheduleAnyway")
}

/// A certificate that isn't issued for the release may lack the names of the readers.
fn has_issued_certificates(field: &Field<'_>, pod: &Value) -> bool {
    let is_tls = |volume: &&Value| text(volume, "/name").is_some_and(|name| name.ends_with("-tls"));
    list(pod, "/volumes").filter(is_tls).all(|volume| {
        text(volume, "/secret/secretName").is_some_and(|name| field.new_object("Certificate", name).is_some())
    })
}
