//! Replaces `RqliteCluster` objects in a stream of manifests, such as Helm's, and leaves everything else byte for byte.

use rqchart_core::diagnostic::{Code, Finding};
use serde_json::Value;

use super::annotate::{annotated, tool_annotations};
use super::{Clusters, LoadChart, RenderedCluster};
use crate::objects::documents::{self, Part, parts};
use crate::objects::list_items;
use crate::objects::rqlite_cluster::{GROUP, is_cluster};
use crate::render::bundle;
use crate::{Document, Error};

/// The result of [`replace`].
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Replaced {
    /// The stream with the manifests of the clusters. Useless if there is an error among the findings.
    pub text: String,
    /// The clusters that were found.
    pub clusters: Vec<RenderedCluster>,
    /// The findings about all objects.
    pub findings: Vec<Finding>,
}

/// Replaces each `RqliteCluster` object in a stream by the manifests of its cluster.
///
/// `name` is that of the stream in findings. If Helm has written the name of a template before an object, findings have that
/// name, and count lines from there.
///
/// # Errors
///
/// If the chart is broken.
///
/// # Example
///
/// ```
/// use rqchart::cluster::{Clusters, stream};
/// use rqchart::{Chart, Renderer};
///
/// let renderer = Renderer::new(Chart::embedded())?;
/// let other = "---\n# Source: app/templates/map.yaml\n{kind:   ConfigMap}\n";
/// let cluster = "---\napiVersion: rqchart.github.io/v1\nkind: RqliteCluster\nmetadata: {name: rqdb, namespace: db}\n";
/// let replaced = stream::replace(&Clusters::new(&renderer), "<stdin>", &[other, cluster, other].concat())?;
/// assert!(replaced.text.starts_with(other) && replaced.text.ends_with(other));
/// assert!(replaced.text.contains("kind: StatefulSet") && !replaced.text.contains("RqliteCluster"));
/// # Ok::<(), rqchart::Error>(())
/// ```
pub fn replace(clusters: &Clusters<'_>, name: &str, text: &str) -> Result<Replaced, Error> {
    replace_with(clusters, name, text, &|_| Ok(Ok(clusters.renderer.clone())))
}

/// Does the same as [`replace`], with the charts that the objects name.
///
/// # Errors
///
/// If a chart is broken.
pub fn replace_with(clusters: &Clusters<'_>, name: &str, text: &str, load: &LoadChart<'_>) -> Result<Replaced, Error> {
    let mut replaced = Replaced { text: String::with_capacity(text.len()), clusters: Vec::new(), findings: Vec::new() };
    let mut copied = 0;
    // Escapes and the tag `!!binary` can spell the group, too.
    for part in parts(text).filter(|part| part.text.contains(GROUP) || part.text.contains(['\\', '!'])) {
        let Some(object) = cluster_object(part.text).transpose() else { continue };
        let (source, document) = with_source(name, &part);
        let Ok(object) = object else {
            // Read again, so that the finding has the line of its source.
            replaced.findings.extend(cluster_object(&document).err().map(|finding| named(*finding, &source)));
            continue;
        };
        let mut cluster = clusters.render_with(&source, &document, load)?;
        replaced.findings.append(&mut cluster.findings);
        replaced.findings.extend(duplicate(&replaced.clusters, &cluster));
        let annotations = tool_annotations(&object);
        let documents: Vec<_> = cluster
            .documents
            .iter()
            .map(|document| Document { text: annotated(document, &annotations), ..document.clone() })
            .collect();
        replaced.text.push_str(&text[copied..part.start]);
        replaced
            .text
            .push_str(&bundle::stream(&documents.iter().collect::<Vec<_>>(), &cluster.renderer.chart().info().name));
        copied = part.end;
        replaced.clusters.push(cluster);
    }
    replaced.text.push_str(&text[copied..]);
    Ok(replaced)
}

/// Returns the name of a part's source, and its text with the lines that findings count.
fn with_source(name: &str, part: &Part<'_>) -> (String, String) {
    const COMMENT: &str = "# Source: ";
    let mut lines = part.text.split_inclusive('\n').skip_while(|line| line.trim().is_empty());
    match lines.next().and_then(|line| line.strip_prefix(COMMENT)) {
        Some(source) => (source.trim_end().to_owned(), lines.collect()),
        None => (name.to_owned(), "\n".repeat(part.line - 1) + part.text),
    }
}

/// Returns the `RqliteCluster` object that a document consists of, if it is one.
fn cluster_object(document: &str) -> Result<Option<Value>, Box<Finding>> {
    let mut objects = Vec::new();
    for value in documents::read(document) {
        match value {
            Ok((object, _)) => objects.push(object),
            Err(finding) if document.contains(GROUP) => return Err(finding),
            Err(_) => return Ok(None), // the tool that reads the stream next reports it
        }
    }
    if objects.len() == 1 && is_cluster(&objects[0]) {
        return Ok(objects.pop());
    }
    if objects.into_iter().flat_map(list_items).any(|object| is_cluster(&object)) {
        let message = "an RqliteCluster is in a list or among other JSON objects";
        let finding = Finding::error(Code::InvalidManifest, "", message);
        return Err(Box::new(finding.with_hint("write it as a YAML document of its own, after a line with `---`")));
    }
    Ok(None)
}

/// Adds the name of the source to the location of a finding.
fn named(mut finding: Finding, source: &str) -> Finding {
    finding.location.iter_mut().for_each(|location| source.clone_into(&mut location.source));
    finding
}

/// Returns an error if an earlier cluster has the same name and namespace.
pub(super) fn duplicate<'c>(
    earlier: impl IntoIterator<Item = &'c RenderedCluster>,
    cluster: &RenderedCluster,
) -> Option<Finding> {
    let RenderedCluster { name, namespace, .. } = cluster;
    let is_same = |other: &RenderedCluster| !name.is_empty() && other.name == *name && other.namespace == *namespace;
    earlier.into_iter().any(is_same).then(|| {
        let message = format!("there are two clusters with the name {name:?} in the namespace {namespace:?}");
        Finding::error(Code::DuplicateObject, "/metadata/name", message).with_hint("rename one of them")
    })
}
