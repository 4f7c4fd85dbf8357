//! Renders objects of kind `RqliteCluster`, for tools that process manifests.
//!
//! Such an object contains a release and its values. It exists only in the input of these tools, never in a cluster:
//!
//! ```yaml
//! apiVersion: rqchart.github.io/v1
//! kind: RqliteCluster
//! metadata: { name: rqdb, namespace: db }
//! spec: { replicas: 5, storage: { size: 20Gi } }
//! ```
//!
//! [`Clusters::render`] turns one object into manifests. [`stream`] replaces the objects in a stream of manifests, and
//! [`function`] those in the `ResourceList` of a KRM function. [`parameters`] describes settings to Argo CD and reads them back.

mod annotate;
pub mod function;
mod object;
pub mod parameters;
mod resource_list;
mod results;
pub mod stream;

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::CHART_KEY;
use serde_json::Value;

use crate::chart::{NamedChart, reference};
use crate::findings::{has_error, is_readable};
use crate::values::{self, Layer};
use crate::{Document, Error, Input, Operation, Renderer, Target};
use object::{Envelope, ObjectText};

pub use crate::objects::rqlite_cluster::{API_VERSION, KIND, is_cluster};

/// Renders `RqliteCluster` objects, with what a tool knows about their release.
///
/// # Example
///
/// ```
/// use rqchart::cluster::Clusters;
/// use rqchart::{Chart, Renderer};
///
/// let renderer = Renderer::new(Chart::embedded())?;
/// let text = "apiVersion: rqchart.github.io/v1\nkind: RqliteCluster\nmetadata: {name: rqdb}\nspec: {replicas: 0}\n";
/// let clusters = Clusters { namespace: Some("db".to_owned()), ..Clusters::new(&renderer) };
/// let rendered = clusters.render("rqdb.yaml", text)?;
/// assert_eq!(rendered.findings[0].to_string(), "error[out-of-range]: spec.replicas: 0 is out of range (write a number from 1 to 999)");
///
/// let rendered = clusters.render("rqdb.yaml", &text.replace('0', "3"))?;
/// assert_eq!((rendered.documents[0].namespace(), rendered.documents.len()), ("db", 7));
/// # Ok::<(), rqchart::Error>(())
/// ```
#[derive(Debug, Clone)]
pub struct Clusters<'a> {
    /// The chart, ready to render.
    pub renderer: &'a Renderer,
    /// The name of a cluster whose object has none.
    pub name: Option<String>,
    /// The namespace of a cluster whose object has none.
    pub namespace: Option<String>,
    /// Whether an object may name another namespace than [`namespace`](Self::namespace).
    pub allows_other_namespaces: bool,
    /// The version of Kubernetes, as in [`Target`].
    pub kube_version: Option<String>,
    /// The API versions that the cluster offers, as in [`Target`].
    pub api_versions: Vec<String>,
    /// Values that win over those in the objects, as YAML or JSON.
    pub parameters: Option<String>,
}

/// Prepares the chart that an object names. The inner error is a mistake in the object.
pub type LoadChart<'a> = dyn Fn(&NamedChart) -> Result<Result<Renderer, Box<Finding>>, Error> + 'a;

/// The result of [`Clusters::render`].
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct RenderedCluster {
    /// The cluster's name. Empty if it is missing.
    pub name: String,
    /// The cluster's namespace. Empty if it is missing.
    pub namespace: String,
    /// The values in the object, with the parameters.
    pub values: Value,
    /// The manifests. Empty if there is an error among the findings.
    pub documents: Vec<Document>,
    /// The findings. Their paths begin at the root of the object: `/spec/replicas`.
    pub findings: Vec<Finding>,
    renderer: Renderer,
}

impl RenderedCluster {
    /// Returns the renderer of its chart.
    pub fn renderer(&self) -> &Renderer {
        &self.renderer
    }

    fn unreadable(findings: Vec<Finding>, renderer: &Renderer) -> Self {
        Self {
            name: String::new(),
            namespace: String::new(),
            values: Value::Null,
            documents: Vec::new(),
            findings,
            renderer: renderer.clone(),
        }
    }
}

impl<'a> Clusters<'a> {
    /// Renders clusters about whose release nothing is known.
    pub fn new(renderer: &'a Renderer) -> Self {
        Self {
            renderer,
            name: None,
            namespace: None,
            allows_other_namespaces: false,
            kube_version: None,
            api_versions: Vec::new(),
            parameters: None,
        }
    }

    /// Renders the cluster of an object.
    ///
    /// `text` is one YAML document with the object, and `source` its name in findings. This loads no chart: see [`Renderer::new`].
    ///
    /// # Errors
    ///
    /// If the chart is broken, as for [`Renderer::run`].
    pub fn render(&self, source: &str, text: &str) -> Result<RenderedCluster, Error> {
        self.render_with(source, text, &|_| Ok(Ok(self.renderer.clone())))
    }

    fn render_with(&self, source: &str, text: &str, load: &LoadChart<'_>) -> Result<RenderedCluster, Error> {
        let object_text = match ObjectText::split(source, text) {
            Ok(object_text) => object_text,
            Err(findings) => return Ok(RenderedCluster::unreadable(findings, self.renderer)),
        };
        let object = Envelope::read(source, &object_text);
        let name = object.name().map(str::to_owned).or_else(|| self.name.clone());
        let namespace = object.namespace().map(str::to_owned).or_else(|| self.namespace.clone());
        let place = self.check_place(&object, name.as_deref(), namespace.as_deref());
        let mut findings: Vec<_> = object.check().into_iter().chain(place).collect();

        let default = Target::default();
        let target = Target {
            // Without a name, the values are checked for a placeholder, so that one run reports all mistakes.
            name: name.clone().unwrap_or(default.name),
            namespace: namespace.clone().unwrap_or(default.namespace),
            kube_version: self.kube_version.clone(),
            api_versions: self.api_versions.clone(),
        };
        let parameters = self.parameters.iter().map(|text| Layer::File { name: "parameters", text: text.as_bytes() });
        let spec = Layer::File { name: source, text: object_text.spec.as_bytes() };
        let chart = match self.named_chart(spec) {
            Ok(Some(named)) => load(&named)?,
            Ok(None) => Ok(self.renderer.clone()),
            Err(mistake) => Err(mistake),
        };
        let renderer = chart.as_ref().unwrap_or(self.renderer);
        let values = renderer.merge(&[spec].into_iter().chain(parameters).collect::<Vec<_>>());
        let input = Input { renderer, target: &target, values: &values };
        let mut rendered = match &chart {
            Ok(_) => input.run(Operation::Render)?,
            Err(mistake) => input.without_chart(mistake),
        };
        let is_spec_readable = is_readable(&values);
        for finding in rendered.findings.iter_mut().filter(|finding| !(finding.path.is_empty() && is_spec_readable)) {
            finding.path.insert_str(0, "/spec");
        }
        findings.append(&mut rendered.findings);
        Ok(RenderedCluster {
            name: name.unwrap_or_default(),
            namespace: namespace.unwrap_or_default(),
            values: values.into_values(),
            documents: if has_error(&findings) { Vec::new() } else { rendered.documents },
            findings,
            renderer: renderer.clone(),
        })
    }

    /// Returns the chart that an object names. Parameters aren't in git, so they can't choose one.
    fn named_chart(&self, spec: Layer<'_>) -> Result<Option<NamedChart>, Box<Finding>> {
        let has_key = |text: &String| values::file("", text.as_bytes()).values().get(CHART_KEY).is_some();
        if self.parameters.as_ref().is_some_and(has_key) {
            let hint = format!("remove the parameter, and write the key into the spec of the {KIND}");
            return Err(reference::mistake("a parameter can't name the chart", &hint).into());
        }
        NamedChart::find_in(&[spec])
    }

    /// Checks that the name and the namespace are known, and that the namespace is that of the release.
    fn check_place(&self, object: &Envelope<'_>, name: Option<&str>, namespace: Option<&str>) -> Vec<Finding> {
        let mut findings = Vec::new();
        if name.is_none() {
            let finding = Finding::error(Code::MissingKey, "/metadata/name", "the cluster has no name");
            findings.push(object.locate(finding.with_hint("set metadata.name")));
        }
        match (namespace, &self.namespace) {
            (None, _) => {
                let message = "the namespace is unknown, but the manifests contain addresses with it";
                let finding = Finding::error(Code::MissingKey, "/metadata/namespace", message);
                findings.push(object.locate(finding.with_hint("set metadata.namespace")));
            }
            (Some(own), Some(release)) if own != release && !self.allows_other_namespaces => {
                let message = format!("the cluster is in the namespace {own:?}, but the release is in {release:?}");
                let finding = Finding::error(Code::Contradiction, "/metadata/namespace", message);
                findings.push(object.locate(finding.with_hint(format!("write {release}, or remove the namespace"))));
            }
            _ => {}
        }
        findings
    }
}

#[cfg(test)]
mod tests;
