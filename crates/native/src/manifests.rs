//! The common case in one call: [`render()`] takes values and a target, and returns [`Manifests`] or what is wrong.

use std::fmt;
use std::sync::LazyLock;

use rqchart_core::diagnostic::Findings;
use rqchart_core::topology::Topology;

use crate::findings::has_error;
use crate::render::bundle;
use crate::values::Merged;
use crate::{Document, Input, Manifest, Operation, Rendered, Renderer, Target, objects};

/// Renders the manifests of a cluster with the built-in chart, as `rqchart template` does.
///
/// `values` are one of these:
///
/// | type | is |
/// | --- | --- |
/// | `&str` | the text of a values file |
/// | [`Value`](serde_json::Value) | the same as JSON |
/// | [`&Values`](rqchart_core::settings::Values) | the same as Rust structs |
/// | `&[Layer]` | several files and `--set` flags, merged as Helm does: see [`Layer`](crate::values::Layer) |
/// | [`Merged`] | the result of [`values::file`](crate::values::file()) or [`values::merge`](crate::values::merge()) |
///
/// The chart is prepared once for the whole program, and all threads share it. So call this function as often and from as many
/// threads as you like.
///
/// # Errors
///
/// Everything that is wrong with the values and the target, not only the first mistake. There are no manifests then.
///
/// # Example
///
/// ```
/// use rqchart::{Target, render};
///
/// let error = render("replicas: 3\nstorage:\n  siz: 20Gi\n", &Target::new("rqdb", "databases")).unwrap_err();
/// assert_eq!(
///     error.to_string(),
///     r#"values.yaml:3:3: error[unknown-key]: storage.siz: there is no setting "siz" here (did you mean "size"?)"#
/// );
/// ```
pub fn render<'a>(values: impl Into<Merged<'a>>, target: &Target) -> Result<Manifests, Findings> {
    static RENDERER: LazyLock<Renderer> = LazyLock::new(Renderer::built_in);
    let input = Input { renderer: &RENDERER, target, values: &values.into() };
    input.run(Operation::Render).expect("tests render the built-in chart").into_manifests()
}

/// The manifests of a cluster, ready to apply. [`render()`] returns them.
///
/// Printed, they are the YAML stream that `rqchart template` prints and `kubectl apply -f -` reads.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Manifests {
    /// What will probably cause trouble, although it can be rendered.
    pub warnings: Findings,
    /// The manifests as text, one for each object, in the order in which Helm installs kinds.
    pub documents: Vec<Document>,
    /// The cluster that they describe: its pods, addresses, roles and Services.
    pub topology: Box<Topology>,
}

impl Manifests {
    /// Parses the manifests. [`Manifest::object`] is the JSON, and [`Manifest::deserialize`] makes typed objects of it.
    ///
    /// # Panics
    ///
    /// If you have changed [`documents`](Self::documents) to something that is not a Kubernetes object.
    ///
    /// # Example
    ///
    /// ```
    /// let manifests = rqchart::render("replicas: 5", &rqchart::Target::default())?;
    /// let set = manifests.objects().into_iter().find(|manifest| manifest.kind == "StatefulSet").unwrap();
    /// assert_eq!((set.name.as_str(), &set.object["spec"]["replicas"]), ("rqlite", &5.into()));
    /// # Ok::<(), rqchart::Findings>(())
    /// ```
    pub fn objects(&self) -> Vec<Manifest> {
        objects::parse(&self.documents).expect("they were checked when they were rendered")
    }
}

impl fmt::Display for Manifests {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&bundle::stream(&self.documents.iter().collect::<Vec<_>>(), &self.topology.chart))
    }
}

impl Rendered {
    /// Returns the manifests, or all findings if there is an error among them.
    ///
    /// # Errors
    ///
    /// The findings, if the values are invalid. [`Renderer`] has an example.
    pub fn into_manifests(self) -> Result<Manifests, Findings> {
        let has_error = has_error(&self.findings);
        let warnings = self.findings.into_iter().collect();
        match self.topology {
            Some(topology) if !has_error => Ok(Manifests { warnings, documents: self.documents, topology }),
            _ => Err(warnings),
        }
    }
}
