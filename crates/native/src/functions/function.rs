//! The KRM function: renders the `RqliteCluster` objects of a `ResourceList`.
//!
//! The specification is `cmd/config/docs/api-conventions/functions-spec.md` of kustomize. Clusters are read from two places:
//!
//! - `functionConfig`: its manifests are added to the items.
//! - The items: manifests replace the object. An object with the annotation `config.kubernetes.io/local-config` stays, because
//!   it is a source file that no tool applies.
//!
//! Tools such as kpt write the result back into the files that are the next input, so the manifests of earlier runs are
//! replaced. Their labels name the cluster. Those without labels, such as `extraObjects`, get the annotation [`OWNER`].

use rqchart_core::diagnostic::{Code, Finding};
use serde_json::{Map, Value};

use super::annotate::{annotated, tool_annotations};
use super::resource_list::{Item, NewItem, ResourceList};
use super::results::{annotation, result};
use super::stream::duplicate;
use super::{API_VERSION, Clusters, KIND, LoadChart, RenderedCluster, is_cluster, stream};
use crate::objects::views::{ObjectExt as _, ObjectView};
use crate::{Error, Manifest, objects};

/// The annotation that names the cluster of a manifest, as `NAMESPACE/NAME`, if its labels don't.
pub const OWNER: &str = "rqchart.github.io/cluster";

/// The result of [`run`].
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Output {
    /// The text for standard output. With an error among the findings, the items are those of the input.
    pub text: String,
    /// The findings about all clusters, without free text. `results` in the text contains them, too.
    pub findings: Vec<Finding>,
}

/// Runs the function on a `ResourceList`, a `List`, or a stream of manifests.
///
/// # Errors
///
/// If the chart is broken.
///
/// # Example
///
/// ```
/// use rqchart::cluster::{Clusters, function};
/// use rqchart::{Chart, Renderer};
///
/// let renderer = Renderer::new(Chart::embedded())?;
/// let input = "\
/// apiVersion: config.kubernetes.io/v1
/// kind: ResourceList
/// items: []
/// functionConfig:
///   apiVersion: rqchart.github.io/v1
///   kind: RqliteCluster
///   metadata: {name: rqdb, namespace: db}
///   spec: {replicas: 5}
/// ";
/// let output = function::run(&Clusters::new(&renderer), input)?;
/// assert!(output.text.contains("\n  kind: StatefulSet\n") && output.findings.is_empty());
/// # Ok::<(), rqchart::Error>(())
/// ```
pub fn run(clusters: &Clusters<'_>, input: &str) -> Result<Output, Error> {
    run_with(clusters, input, &|_| Ok(Ok(clusters.renderer.clone())))
}

/// Does the same as [`run`], with the charts that the objects name.
///
/// # Errors
///
/// If a chart is broken.
pub fn run_with(clusters: &Clusters<'_>, input: &str, load: &LoadChart<'_>) -> Result<Output, Error> {
    let Some(list) = ResourceList::read(input) else {
        let replaced = stream::replace_with(clusters, "<stdin>", input, load)?;
        return Ok(Output { text: replaced.text, findings: replaced.findings.iter().map(Finding::masked).collect() });
    };
    let mut findings = Findings::default();
    let mut rendered: Vec<Rendered> = Vec::new();
    for (place, item) in cluster_objects(&list, &mut findings) {
        let source = place.map_or("functionConfig".to_owned(), |index| format!("items[{index}]"));
        let mut cluster =
            clusters.render_with(annotation(&item.object, "path").unwrap_or(&source), &item.text, load)?;
        let other = duplicate(rendered.iter().map(|rendered| &rendered.cluster), &cluster);
        findings.extend(cluster.findings.drain(..).map(|it| it.masked()).chain(other), &item.object);
        let owner = format!("{}/{}", cluster.namespace, cluster.name);
        rendered.push(Rendered { place, object: &item.object, owner, cluster });
    }
    let items = new_items(&list, &rendered, &mut findings);
    let (findings, results) = findings.0.into_iter().unzip::<_, _, Vec<_>, Vec<_>>();
    let has_error = findings.iter().any(Finding::is_error);
    let items = if has_error { (0..list.items.len()).map(NewItem::Kept).collect() } else { items };
    Ok(Output { text: list.write(&items, results), findings })
}

/// The findings, each with its entry of `results`.
#[derive(Default)]
struct Findings(Vec<(Finding, Value)>);

impl Findings {
    fn extend(&mut self, findings: impl IntoIterator<Item = Finding>, object: &Value) {
        self.0.extend(findings.into_iter().map(|finding| {
            let result = result(&finding, object);
            (finding, result)
        }));
    }
}

/// A cluster, and the object that describes it.
struct Rendered<'l> {
    /// The index of the object among the items. `None` for `functionConfig`.
    place: Option<usize>,
    object: &'l Value,
    /// The [`owner`] of its manifests.
    owner: String,
    cluster: RenderedCluster,
}

/// Returns the objects to render, with their index among the items.
fn cluster_objects<'l>(list: &'l ResourceList<'_>, findings: &mut Findings) -> Vec<(Option<usize>, &'l Item)> {
    let mut config = list.config.as_ref();
    // Without settings, it only says which function to run.
    let has_settings = |object: &Value| object["kind"] != "ConfigMap" || object["data"].is_object();
    if let Some(item) = config.take_if(|item| !is_cluster(&item.object)).filter(|item| has_settings(&item.object)) {
        let finding = Finding::error(Code::InvalidValue, "/kind", "the function has no settings of this kind");
        findings.extend([finding.with_hint(format!("write the object as {KIND} of {API_VERSION}"))], &item.object);
    }
    // kustomize also adds the functionConfig of a generator to the items.
    let is_config = |item: &Item| config.is_some_and(|config| is_same(&config.object, &item.object));
    let items = list.items.iter().enumerate().filter(|(_, item)| is_cluster(&item.object) && !is_config(item));
    config.map(|config| (None, config)).into_iter().chain(items.map(|(index, item)| (Some(index), item))).collect()
}

/// Returns whether two objects have the same name and namespace.
fn is_same(one: &Value, other: &Value) -> bool {
    ["/metadata/name", "/metadata/namespace"].iter().all(|path| one.pointer(path) == other.pointer(path))
}

/// Returns the items with the manifests of the clusters, and without those of earlier runs.
fn new_items(list: &ResourceList<'_>, rendered: &[Rendered<'_>], findings: &mut Findings) -> Vec<NewItem> {
    let owners: Vec<_> = list.items.iter().map(|item| owner(&item.object)).collect();
    let is_obsolete = |index: usize| {
        owners[index].as_ref().is_some_and(|owner| rendered.iter().any(|rendered| rendered.owner == *owner))
    };
    let is_replaced = |index: usize| {
        is_obsolete(index)
            || rendered.iter().any(|rendered| rendered.place == Some(index) && !is_local(rendered.object))
    };
    let existing: Vec<_> = list.items.iter().map(|item| objects::manifest("", item.object.clone()).ok()).collect();

    // The new items, each after the item with this index.
    let mut added: Vec<(usize, NewItem)> = Vec::new();
    for Rendered { place, object, owner, cluster } in rendered {
        let earlier = owners.iter().position(|earlier| earlier.as_ref() == Some(owner));
        let place = place.or(earlier).unwrap_or(list.items.len());
        let manifests = objects::parse(&cluster.documents).unwrap_or_default();
        for (document, manifest) in cluster.documents.iter().zip(&manifests) {
            let is_same = |other: &Manifest| other.identity(None) == manifest.identity(None);
            let same = existing.iter().position(|other| other.as_ref().is_some_and(is_same));
            if same.is_some_and(|index| !is_replaced(index)) {
                let Manifest { kind, name, .. } = manifest;
                let message = format!("{kind}/{name} is among the items already, and belongs to something else");
                let finding = Finding::error(Code::DuplicateObject, "", message);
                findings.extend([finding.with_hint("remove it, or rename the cluster")], object);
            }
            let mut annotations = same.map_or_else(Map::new, |index| tool_annotations(&list.items[index].object));
            if self::owner(&manifest.object).as_ref() != Some(owner) {
                annotations.insert(OWNER.to_owned(), owner.as_str().into());
            }
            added.push((place, NewItem::Added(annotated(document, &annotations))));
        }
    }
    added.sort_by_key(|(place, _)| *place);
    let mut added = added.into_iter().peekable();
    let mut items = Vec::new();
    for index in 0..=list.items.len() {
        if index < list.items.len() && !is_replaced(index) {
            items.push(NewItem::Kept(index));
        }
        while let Some((_, item)) = added.next_if(|(place, _)| *place == index) {
            items.push(item);
        }
    }
    items
}

/// Returns the cluster that an object was rendered for, as `NAMESPACE/NAME`.
fn owner(object: &Value) -> Option<String> {
    let object = ObjectView(object);
    if let Some(owner) = object.annotation(OWNER) {
        return Some(owner.to_owned());
    }
    object.label("app.kubernetes.io/managed-by").filter(|tool| *tool == "rqchart")?;
    Some(format!("{}/{}", object.metadata()["namespace"].as_str()?, object.label("app.kubernetes.io/instance")?))
}

/// Returns whether an object is only a source file, which no tool applies.
fn is_local(object: &Value) -> bool {
    let annotation = &object["metadata"]["annotations"]["config.kubernetes.io/local-config"];
    !annotation.is_null() && annotation != "false"
}
