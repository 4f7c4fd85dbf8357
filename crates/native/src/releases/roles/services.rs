//! Recognizes the Services of a database by the pods that they select.

use std::collections::{BTreeMap, HashMap};

use rqchart_core::internal::ObjectRole;

use crate::Manifest;
use crate::objects::views::{Labels, ObjectExt as _, entries, has_labels};
use crate::objects::workloads::{ADDED_TO_PODS, Workloads, pod_labels};
use crate::releases::database_workloads::COMPONENT;

const NAME: &str = "app.kubernetes.io/name";
/// The label that `rqchart-live` adds to a selector while it keeps clients away.
const CLOSED: &str = "rqchart/closed";

/// Returns the Services of the databases. If one is there twice, the later role counts.
///
/// `known_role` has the roles of the StatefulSets, and of the Services that these or the scripts name.
pub(super) fn find<'a>(
    objects: &'a [Manifest],
    namespace: Option<&'a str>,
    known_role: impl Fn(&'a Manifest) -> Option<ObjectRole>,
) -> Vec<(&'a Manifest, ObjectRole)> {
    let namespace_of = |object: &'a Manifest| object.namespace.as_deref().or(namespace);
    let mut sets = HashMap::<_, Workloads<'_>>::new();
    for set in objects.iter().filter(|it| it.is_kind("StatefulSet") && known_role(it).is_some()) {
        sets.entry(namespace_of(set)).or_default().add(set);
    }

    let mut found = Vec::new();
    let mut candidates = BTreeMap::<_, Vec<_>>::new();
    for service in objects.iter().filter(|object| object.is_kind("Service")) {
        let selector = entries(&service.spec()["selector"]);
        let selected = sets.get(&namespace_of(service)).map_or_default(|sets| selected_sets(sets, selector));
        let leads_to_pods = !selected.is_empty() || is_built_in_selector(service, selector);
        if leads_to_pods && service.has_database_labels() && known_role(service).is_none() {
            found.push((service, ObjectRole::OtherService));
        }
        let is_for_one_pod = ADDED_TO_PODS.iter().any(|label| selector.contains_key(*label));
        if !is_for_one_pod && service.spec()["clusterIP"] != "None" && selector.contains_key(COMPONENT) {
            for voters in selected.into_iter().filter(|set| known_role(set) == Some(ObjectRole::Voters)) {
                candidates.entry((namespace_of(voters), &voters.name)).or_default().push(service);
            }
        }
    }

    // Older scripts don't name the Service for clients, and a user can replace it by one of their own.
    for ((_, voters), services) in candidates {
        let default_name = format!("{voters}-client");
        let rank = |it: &&'a Manifest| (known_role(it).is_none(), !it.has_database_labels(), it.name != default_name);
        found.extend(services.into_iter().min_by_key(rank).map(|service| (service, ObjectRole::ClientService)));
    }
    found
}

fn selected_sets<'a>(sets: &Workloads<'a>, selector: &Labels) -> Vec<&'a Manifest> {
    let mut selector = selector.clone();
    selector.retain(|key, _| key != CLOSED && !ADDED_TO_PODS.contains(&key.as_str()));
    let candidates = if selector.is_empty() { &[] } else { sets.candidates(&selector) };
    candidates.iter().copied().filter(|set| has_labels(pod_labels(set), &selector)).collect()
}

/// Whether an object has the selector that the chart writes for voters or readers. Their StatefulSet needn't be known.
pub(super) fn is_built_in_selector(object: &Manifest, selector: &Labels) -> bool {
    let label = |key| selector.get(key).and_then(|value| value.as_str());
    matches!(label(COMPONENT), Some("database" | "reader")) && label(NAME) == object.label(NAME)
}
