//! An application that another tool has rendered, such as Helm or kustomize. Its manifests become a part of the release.

mod check;
mod read;

use std::fmt;

use rqchart_core::diagnostic::Finding;
use rqchart_yaml::writer;

use crate::findings::{has_error, limited, locate, sort_by_location};
use crate::{Document, Error, Input, Manifest, Operation, Rendered, Target, document, objects};

/// The folder in [`Document::template`] for these manifests.
pub const APPLICATION_FOLDER: &str = "application";

/// The manifests of an application, from any renderer. [`Input::run_with`] adds them to a release.
///
/// They are read as kubectl reads them. Each object gets the release's namespace if it has none, and the label
/// `rqchart/application-of`. `Debug` shows only the names of the files.
///
/// # Example
///
/// ```
/// use rqchart::{Application, Input, Operation, Renderer, Target};
///
/// let output_of_helm = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\n";
/// let application = Application::new("shop.yaml", output_of_helm);
///
/// let renderer = Renderer::built_in();
/// let input = Input { renderer: &renderer, target: &Target::new("rqdb", "prod"), values: &renderer.merge(&[]) };
/// let objects = input.run_with(Operation::Render, &application)?.into_manifests()?.objects();
/// assert!(objects.iter().any(|it| it.name == "shop" && it.namespace.as_deref() == Some("prod")));
/// # Ok::<(), Box<dyn std::error::Error>>(())
/// ```
#[derive(Clone, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Application {
    /// The name and the text of each file.
    files: Vec<(String, String)>,
}

impl Application {
    /// Takes the text of some manifests. `name` says where it comes from, for findings.
    pub fn new(name: &str, text: &str) -> Self {
        let mut application = Self::default();
        application.add(name, text);
        application
    }

    /// Adds the text of more manifests.
    pub fn add(&mut self, name: &str, text: &str) {
        self.files.push((name.to_owned(), read::without_pull_notes(text).into_owned()));
    }

    /// Returns whether it has no text.
    pub fn is_empty(&self) -> bool {
        self.files.is_empty()
    }

    /// Returns whether a text is meant as manifests, and not as values.
    #[doc(hidden)]
    pub fn accepts(text: &str) -> bool {
        // Most texts are values, and shouldn't be parsed twice.
        text.contains("apiVersion") && objects::documents::has_key(&read::without_pull_notes(text), &["apiVersion"])
    }

    /// Returns an object as a release has it, if it comes as a manifest.
    #[doc(hidden)]
    pub fn for_release(object: &Manifest, target: &Target) -> Manifest {
        read::for_release(object, target)
    }

    /// Takes those objects of a release that have come as manifests.
    #[doc(hidden)]
    pub fn from_release(name: &str, objects: &[Manifest]) -> Self {
        let objects = objects.iter().filter(|object| object.is_prerendered());
        let text: String = objects.map(|it| format!("---\n{}", writer::document(&it.object))).collect();
        if text.is_empty() { Self::default() } else { Self::new(name, &text) }
    }
}

impl fmt::Debug for Application {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.files.iter().map(|(name, _)| name)).finish()
    }
}

impl Input<'_> {
    /// Runs an operation as [`run`](Self::run) does, and adds the manifests of an application to the result.
    ///
    /// # Errors
    ///
    /// As for that function. Mistakes in the manifests are findings of the result.
    pub fn run_with(&self, operation: Operation, application: &Application) -> Result<Rendered, Error> {
        let mut rendered = self.run(operation)?;
        if application.is_empty() {
            return Ok(rendered);
        }
        let found = match read::run(application, self.target) {
            Ok(stream) => {
                let findings = check::run(&stream, &rendered, operation);
                rendered.documents.extend(stream.documents);
                document::sort(&mut rendered.documents);
                findings
            }
            Err(findings) => findings,
        };
        let mut findings = std::mem::take(&mut rendered.findings);
        let is_new =
            |finding: &Finding| finding.path.is_empty() || findings.iter().all(|it| it.message != finding.message);
        let found: Vec<_> = found.into_iter().filter(is_new).map(|finding| locate(finding, self.values)).collect();
        findings.extend(sort_by_location(found));
        let findings = limited(findings);
        Ok(if has_error(&findings) { Rendered::failed(findings) } else { Rendered { findings, ..rendered } })
    }
}

/// The objects of an application, ready for a release.
struct Stream<'a> {
    files: Vec<(&'a str, &'a str)>,
    /// Each has the name of its file as its template.
    manifests: Vec<Manifest>,
    /// The first line of each in that file.
    lines: Vec<usize>,
    /// The template of each, if a comment of Helm names it.
    templates: Vec<Option<&'a str>>,
    documents: Vec<Document>,
}
