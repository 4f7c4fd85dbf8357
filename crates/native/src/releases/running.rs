//! Releases that run in a cluster: which ones some objects belong to, and how kubectl reads all objects of one.

use rqchart_core::internal::kinds;
use rqchart_core::internal::plan::is_rqlite_image;
use rqchart_core::internal::topology::OPTIONAL_APIS;

use crate::Manifest;
use crate::objects::release_namespace;
use crate::objects::views::ObjectExt as _;

/// A release that runs in a cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RunningRelease {
    /// Its name.
    pub name: String,
    /// Its namespace, if the objects say it.
    pub namespace: Option<String>,
}

/// Returns the rqlite releases that the objects belong to, in their order.
pub fn running_releases(objects: &[Manifest]) -> Vec<RunningRelease> {
    let common_namespace = release_namespace(objects);
    let mut releases = Vec::new();
    for object in objects.iter().filter(|object| object.has_rqlite_label() || is_database(object)) {
        let Some(name) = object.release() else { continue };
        let namespace = object.namespace.as_deref().or(common_namespace);
        let release = RunningRelease { name: name.to_owned(), namespace: namespace.map(str::to_owned) };
        if !releases.contains(&release) {
            releases.push(release);
        }
    }
    releases
}

/// Returns the name of the ConfigMap with the chart's scripts, if a StatefulSet runs them. That marks a release, whatever its
/// labels are.
pub fn scripts_of(set: &Manifest) -> Option<&str> {
    let set = set.as_set();
    set.template().scripts_volume().config_map_name().filter(|_| set.rqlite_container().runs_start_script())
}

/// Returns whether an object is a StatefulSet of this chart or of the official one, which has only the label.
pub fn is_database(object: &Manifest) -> bool {
    // One of `extraObjects` has that label too, but doesn't select its pods by it.
    let selector = object.as_set().selector().match_labels();
    let is_official = || {
        let selects_rqlite =
            selector.is_empty() || selector.get("app.kubernetes.io/name").is_some_and(|name| name == "rqlite");
        let has_image = !object.is_from_chart() && is_rqlite_image(object.as_set().rqlite_container().image());
        object.has_rqlite_label() && !object.has_application_label() && (selects_rqlite || has_image)
    };
    object.is_kind("StatefulSet") && (scripts_of(object).is_some() || is_official())
}

/// Returns one call of kubectl that prints the objects and pods of a release, for a plan against the manifests `new`. Secrets are
/// only among them if the new manifests contain some. Kinds that need a CRD, such as Certificates, are not.
pub fn get_command(release: &str, namespace: &str, new: &[Manifest]) -> String {
    let is_wanted = |name: &str| name != "Secret" || new.iter().any(|manifest| manifest.kind == name);
    let kinds: Vec<_> = kinds::all()
        .filter(|kind| kind.in_chart && is_wanted(kind.name))
        .map(|kind| kind.name.to_lowercase())
        .collect();
    let kinds = kinds.join(",");
    let selection = format!("--namespace {namespace} --selector app.kubernetes.io/instance={release}");
    format!("kubectl get {selection} --show-managed-fields --output yaml {kinds},pod")
}

/// The last line of the output of [`get_all_command`].
pub const END_OF_OUTPUT: &str = "# rqchart: all kinds were read";

/// Returns a shell command like [`get_command`], which also prints the kinds that need a CRD. kubectl fails for a kind that the
/// cluster lacks, so the command asks for them first.
pub fn get_all_command(release: &str, namespace: &str, new: &[Manifest]) -> String {
    let names: Vec<_> = OPTIONAL_APIS
        .iter()
        .map(|api| format!("{}s.{}", api.kind.to_lowercase(), api.api_version.split('/').next().unwrap_or_default()))
        .collect();
    format!(
        "{}$(kubectl api-resources --output name | grep -Ex '{}' | sed 's/^/,/' | tr -d '\\n') && echo '{END_OF_OUTPUT}'",
        get_command(release, namespace, new),
        names.join("|")
    )
}

/// Returns a warning if objects of a running release have none of some kind that needs a CRD. Most commands leave those out.
pub fn unseen_kinds(objects: &[Manifest]) -> Option<String> {
    objects.iter().find(|set| set.is_live() && scripts_of(set).is_some())?;
    let unseen: Vec<_> =
        OPTIONAL_APIS.iter().map(|api| api.kind).filter(|kind| objects.iter().all(|it| it.kind != *kind)).collect();
    (!unseen.is_empty()).then(|| {
        format!(
            "The input has no object of these kinds, which most commands of kubectl leave out: {}. If the release has any, values \
             from this input lack their settings, and applying those values deletes them.",
            unseen.join(", ")
        )
    })
}
