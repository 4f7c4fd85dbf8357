//! Which objects of a cluster belong to a release, and which others its plan needs.
//!
//! These are pure queries. The CLI fetches the objects with kubectl, and `rqchart-live` through the API.

use std::cell::LazyCell;
use std::collections::{HashMap, HashSet};

use rqchart_core::internal::kinds;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::{GitOps, quoted};
use rqchart_core::internal::topology::OPTIONAL_APIS;
use serde_json::Value;

use super::normalize::{claim_prefixes, split_ordinal};
use super::owners::{gitops, has_helm_mark, was_applied_by_tool};
use crate::Manifest;
use crate::objects::views::ObjectExt as _;
use crate::objects::{APPLICATION_LABEL, Identity};
use crate::releases::rendered_release::RenderedRelease;
use crate::releases::roles::{ObjectRole, RenderedNames, Roles};
use crate::releases::running::{is_database, scripts_of};

/// Returns the kinds to list, each with its API version: those that the chart can render, and those of `expected`.
pub fn kinds(expected: &[Manifest]) -> Vec<(String, &str)> {
    let built_in = kinds::all().filter(|kind| kind.in_chart).map(|kind| (api_version(kind), kind.name));
    let optional = OPTIONAL_APIS.iter().map(|api| (api.api_version.to_owned(), api.kind));
    let mut all: Vec<_> = built_in.chain(optional).collect();
    for object in expected.iter().filter(|object| !kinds::find(object.known_kind()).is_some_and(|kind| kind.in_chart)) {
        let kind = (object.text("/apiVersion").unwrap_or_default().to_owned(), object.kind.as_str());
        if !all.contains(&kind) {
            all.push(kind);
        }
    }
    all
}

/// Returns the `apiVersion` of a built-in kind.
pub fn api_version(kind: &kinds::ObjectKind) -> String {
    match kind.group {
        "" => "v1".to_owned(),
        "autoscaling" => "autoscaling/v2".to_owned(),
        group => format!("{group}/v1"),
    }
}

/// Returns the label selector for the objects of a release. Other tools overwrite labels, so also look for the expected names.
pub fn selector(release: &str) -> String {
    format!("app.kubernetes.io/instance={release}")
}

/// Returns the label selector for the objects that a release has got as manifests.
pub fn application_selector(release: &str) -> String {
    format!("{APPLICATION_LABEL}={release}")
}

/// Returns the label selector for the pods of a StatefulSet.
pub fn pod_selector(set: &Manifest) -> String {
    let labels = set.as_set().selector().match_labels().iter();
    labels.filter_map(|(key, value)| Some(format!("{key}={}", value.as_str()?))).collect::<Vec<_>>().join(",")
}

/// Returns the kind and name of the objects that a ConfigMap with the scripts names: StatefulSets, and the Service for clients.
pub fn named_by_scripts(config_map: &Manifest) -> Vec<(&'static str, String)> {
    let Some(release) = RenderedRelease::find(config_map) else { return Vec::new() };
    let sets = [release.voters()].into_iter().chain(release.readers()).map(|name| ("StatefulSet", name));
    sets.chain(release.env.client.map(|name| ("Service", release.affixes.added_to(name)))).collect()
}

/// Returns whether a PVC has the name of one that a StatefulSet creates.
pub fn is_claim_of(set: &Manifest, claim: &Manifest) -> bool {
    split_ordinal(&claim.name).is_some_and(|(prefix, _)| claim_prefixes(set).iter().any(|known| known == prefix))
}

/// Returns a test for whether an object with the label of a release belongs to it. The user's application can have that label, and
/// so can a release in another namespace. Their objects must not be deleted.
pub fn ownership(objects: &[Manifest]) -> impl Fn(&Manifest) -> bool {
    // Helm and others overwrite the label that marks the chart's objects. Then the objects must look like their StatefulSet.
    let mut relabelled = HashMap::<_, Vec<_>>::new();
    for set in objects.iter().filter(|set| is_database(set) && !set.is_from_chart()) {
        relabelled.entry(set.release()).or_default().push(marks(set));
    }
    let homes: HashSet<_> = objects.iter().filter_map(|it| it.release().zip(it.namespace.as_deref())).collect();
    move |object| {
        let claimed_from = object.release().zip(object.text("/spec/claimRef/namespace"));
        let is_like_set = || {
            let marks = marks(object);
            let is_distinct = object.has_rqlite_label() || marks.1.is_some() || marks.2;
            is_distinct && relabelled.get(&object.release()).is_some_and(|sets| sets.contains(&marks))
        };
        let is_disk = object.is_kind("PersistentVolumeClaim")
            && object.has_rqlite_label()
            && split_ordinal(&object.name).is_some();
        let is_own_application = object.is_prerendered() && object.application_of() == object.release();
        claimed_from.is_none_or(|place| homes.contains(&place))
            && (object.is_from_chart() || is_own_application || is_database(object) || is_disk || is_like_set())
    }
}

/// Returns an object's name label, its controller, and whether Helm has installed it.
fn marks(object: &Manifest) -> (Option<&str>, Option<GitOps>, bool) {
    (object.label("app.kubernetes.io/name"), gitops(object), has_helm_mark(object))
}

/// Returns a test for live objects that have nothing but labels to show that they were rendered. `objects` must include the database.
///
/// Hooks, controllers and `kubectl expose` create objects with the same labels. After `kubectl apply`, only its name shows that an
/// object comes from a built-in template.
pub fn only_labelled(objects: &[Manifest]) -> impl Fn(&Manifest) -> bool {
    let roles = LazyCell::new(|| Roles::read(objects));
    let names = LazyCell::new(|| RenderedNames::read(objects));
    move |object| {
        if was_applied_by_rqchart(object) || was_applied_by_tool(object) {
            return false;
        }
        let Some(role) = roles.get(object) else { return false };
        match role {
            // Their content shows which database they are, or their name has a checksum.
            ObjectRole::Voters
            | ObjectRole::Readers
            | ObjectRole::OtherDatabase
            | ObjectRole::Scripts
            | ObjectRole::Binder => false,
            _ if !role.is_built_in() => true,
            // Volumes have rules of their own, and the official chart has other names.
            _ if object.kind.starts_with("PersistentVolume") || is_of_official_chart(object, &roles) => false,
            _ => !names.contains(object),
        }
    }
}

/// rqchart also patches objects of others, but sets no labels then.
pub(super) fn was_applied_by_rqchart(object: &Manifest) -> bool {
    let is_apply =
        |entry: &Value| entry["operation"] == "Apply" || entry["fieldsV1"]["f:metadata"]["f:labels"].is_object();
    object.managed_fields().any(|entry| entry["manager"] == "rqchart" && is_apply(entry))
}

fn is_of_official_chart(object: &Manifest, roles: &Roles<'_>) -> bool {
    let sets = roles.filter(|role| role == ObjectRole::OtherDatabase);
    !object.is_from_chart() && sets.iter().any(|set| set.release() == object.release())
}

/// Why an object that is [`only_labelled`] stays. The command that deletes it follows.
pub const ONLY_LABELLED: &str =
    "it has the release's labels, but nothing shows that it was rendered. If nobody needs it:";

/// Returns the arguments with which kubectl deletes an object, without its namespace.
pub fn delete_arguments(object: &Manifest) -> String {
    format!("delete {} {}", quoted(&object.group_kind().resource()), quoted(&object.name))
}

/// The objects from a cluster that have the label of a release of this chart, but that a plan must not delete.
#[derive(Default)]
pub(crate) struct Protected<'a> {
    /// They belong to somebody else.
    pub(crate) unowned: HashSet<Identity<'a>>,
    pub(crate) only_labelled: HashSet<Identity<'a>>,
}

pub(super) fn protected_objects<'a>(
    old: &'a [Manifest],
    new: &[Manifest],
    namespace: Option<&'a str>,
) -> Protected<'a> {
    let with_sets: HashSet<_> = old.iter().filter(|it| it.is_kind("StatefulSet")).map(Manifest::release).collect();
    let installed = new.iter().filter(|set| !with_sets.contains(&set.release()));
    let sets = old.iter().filter(|set| set.is_live()).chain(installed).filter(|set| scripts_of(set).is_some());
    let releases: HashSet<_> = sets.filter_map(Manifest::release).collect();
    let is_own = ownership(old);
    let labelled = old.iter().filter(|it| it.is_live() && it.release().is_some_and(|name| releases.contains(name)));
    let is_only_labelled = only_labelled(old);
    let mut found = Protected::default();
    for object in labelled {
        if !is_own(object) {
            found.unowned.insert(object.identity(namespace));
        } else if is_only_labelled(object) {
            found.only_labelled.insert(object.identity(namespace));
        }
    }
    found
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::objects::manifest;
    use crate::plan::{Sources, plan};

    fn object(kind: &str, (name, manager): (&str, &str), annotations: &Value) -> Manifest {
        let labels = json!({ "app.kubernetes.io/instance": "rqlite", "app.kubernetes.io/name": name, "app.kubernetes.io/managed-by": manager });
        let metadata =
            json!({ "name": "a", "namespace": "default", "uid": "1", "labels": labels, "annotations": annotations });
        manifest("live", json!({ "apiVersion": "v1", "kind": kind, "metadata": metadata })).unwrap()
    }

    #[test]
    fn a_relabelled_object_needs_the_name_and_the_owner_of_the_database() {
        let helm = json!({ "meta.helm.sh/release-name": "shop" });
        let sets = [object("StatefulSet", ("rqlite", "Helm"), &helm)];
        let is_own = |name, annotations: &Value| ownership(&sets)(&object("Secret", (name, "Helm"), annotations));
        assert_eq!(
            [is_own("rqlite", &helm), is_own("shop", &helm), is_own("rqlite", &json!({}))],
            [true, false, false]
        );
    }

    #[test]
    fn a_volume_belongs_to_the_namespace_of_its_claim() {
        let sets = [object("StatefulSet", ("rqlite", "rqchart"), &json!({}))];
        let mut volume = object("PersistentVolume", ("rqlite", "rqchart"), &json!({}));
        for namespace in ["default", "other"] {
            volume.object["spec"]["claimRef"]["namespace"] = namespace.into();
            assert_eq!(ownership(&sets)(&volume), namespace == "default");
        }
    }

    /// Returns the objects that a plan removes, after `kubectl apply` of some values and a copy of one object.
    fn removed(old: &str, new: &str, (kind, name): (&str, &str), labels: &Value) -> Vec<String> {
        let [mut live, new] = [old, new].map(|it| crate::render(it, &crate::Target::default()).unwrap().objects());
        let mut copy = live.iter().find(|it| it.kind == kind && it.name == name).unwrap().object.clone();
        copy["metadata"]["name"] = "copy".into();
        copy["metadata"]["labels"].as_object_mut().unwrap().extend(labels.as_object().unwrap().clone());
        live.push(manifest("live", copy).unwrap());
        for object in &mut live {
            object.object["metadata"]["uid"] = "1".into();
        }
        let changes = plan(&live, &new, &Sources::default()).objects;
        let removed = changes.iter().filter(|it| it.change == rqchart_core::plan::Fate::Removed);
        removed.map(rqchart_core::plan::ObjectChange::reference).collect()
    }

    #[test]
    fn an_object_of_the_database_needs_a_name_that_the_chart_renders() {
        let all = include_str!("../../../../../tests/fixtures/golden/everything_is_set/values.yaml");
        let some =
            "{backup: {scheduled: {schedule: '@daily'}}, membership: {prune: true}, networkPolicy: {enabled: true}}";
        let flux = json!({ "kustomize.toolkit.fluxcd.io/name": "a", "kustomize.toolkit.fluxcd.io/namespace": "a" });
        for original in [
            ("Service", "rqlite-client"),
            ("Service", "rqlite-headless"),
            ("CronJob", "rqlite-backup"),
            ("Deployment", "rqlite-prune"),
            ("NetworkPolicy", "rqlite"),
            ("PodDisruptionBudget", "rqlite"),
        ] {
            for labels in [&json!({}), &flux] {
                assert_eq!(removed(some, some, original, labels), [""; 0], "{original:?}");
            }
        }
        let mut objects = crate::render(all, &crate::Target::default()).unwrap().objects();
        objects.retain(|it| !it.is_extra());
        let is_only_labelled = only_labelled(&objects);
        let unproven: Vec<_> = objects.iter().filter(|it| is_only_labelled(it)).map(Manifest::reference).collect();
        assert_eq!(unproven, []);
    }

    #[test]
    fn a_first_install_leaves_the_application_alone() {
        let new = crate::render("", &crate::Target::default()).unwrap().objects();
        let plan = plan(&[object("Service", ("shop", "kustomize"), &json!({}))], &new, &Sources::default());
        assert!(plan.objects.iter().all(|object| object.name != "a"));
    }
}
