//! The desired state of a release: rendered manifests, or those of an earlier revision.

use rqchart::internal::parts::take_hooks;
use rqchart::values::{Layer, merge};
use rqchart::{Application, Findings, Input, Manifest, Manifests, Operation, Rendered, Renderer, Target};
use rqchart_core::internal::features::Line;
use rqchart_core::internal::{features, remove_chart_key};
use rqchart_core::plan::Source;
use serde_json::Value;

use super::intent::{Intent, Part, Rollback};
use crate::error::{Error, Result};
use crate::observe::revision::application::KeptSize;
use crate::observe::revision::{OwnChart, Presets, Revision, application};

/// The desired state of a release. `Debug` doesn't show its values.
#[derive(Clone)]
pub struct Desired {
    pub(crate) release: String,
    pub(crate) values: Value,
    pub(crate) presets: Presets,
    pub(crate) objects: Vec<Manifest>,
    pub(crate) hooks: Vec<Manifest>,
    pub(crate) intent: Intent,
    pub(crate) chart: Option<OwnChart>,
    pub(crate) source: Source,
    /// The volumes that are larger than its revision says.
    pub(crate) kept_sizes: Vec<KeptSize>,
    features: Vec<Line>,
    warnings: Findings,
    notes: Option<String>,
}

impl std::fmt::Debug for Desired {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Desired").field("release", &self.release).finish_non_exhaustive()
    }
}

impl Desired {
    /// Renders and checks a release as `rqchart apply` does. Its revision stores the values and the chart.
    ///
    /// # Errors
    /// If the chart is broken, or the values are invalid. [`Error::findings`] says what is wrong with the values.
    ///
    /// # Example
    ///
    /// ```
    /// use rqchart::{Renderer, Target, values::Layer};
    /// use rqchart_live::Desired;
    ///
    /// let renderer = Renderer::built_in(); // or Renderer::new(Chart::load("charts/shop")?)?
    /// let desired = Desired::render(&renderer, &Target::new("rqdb", "db"), &[Layer::Set("replicas=4")])?;
    /// assert!(desired.warnings().to_string().contains("even-voters"));
    /// # Ok::<(), rqchart_live::Error>(())
    /// ```
    pub fn render(renderer: &Renderer, target: &Target, layers: &[Layer<'_>]) -> Result<Self> {
        Self::render_with(renderer, target, layers, &Application::default())
    }

    /// Does the same as [`render`](Self::render), and adds an application that another tool has rendered.
    ///
    /// # Errors
    /// As for that function, and if the application's manifests are invalid.
    ///
    /// # Example
    ///
    /// ```
    /// use rqchart::{Application, Renderer, Target};
    /// use rqchart_live::Desired;
    ///
    /// let output_of_helm = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: shop}\n";
    /// let application = Application::new("helm template", output_of_helm);
    /// let desired = Desired::render_with(&Renderer::built_in(), &Target::new("rqdb", "db"), &[], &application)?;
    /// assert!(desired.objects().iter().any(|object| object.name == "shop"));
    /// # Ok::<(), rqchart_live::Error>(())
    /// ```
    pub fn render_with(
        renderer: &Renderer,
        target: &Target,
        layers: &[Layer<'_>],
        application: &Application,
    ) -> Result<Self> {
        let input = Input { renderer, target, values: &renderer.merge(layers) };
        let rendered = input.run_with(Operation::Lint, application);
        let rendered = rendered.map_err(|error| Error::refused(error.to_string()))?;
        Self::from_rendered(&target.name, rendered, renderer, layers)
    }

    /// Takes the result of rendering some layers of values.
    #[doc(hidden)]
    pub fn from_rendered(
        release: &str,
        mut rendered: Rendered,
        renderer: &Renderer,
        layers: &[Layer<'_>],
    ) -> Result<Self> {
        let notes = rendered.notes.take();
        let manifests = rendered.into_manifests().map_err(Error::invalid_values)?;
        let desired = Self::from_manifests(release, &manifests, renderer.merge(layers).into_values());
        let chart = OwnChart::new(renderer.chart(), &desired.values, merge(layers).values());
        Ok(Self { chart, notes, ..desired })
    }

    /// Takes the manifests that were rendered for a release. Its revision stores the values, but no chart.
    pub(crate) fn from_manifests(release: &str, manifests: &Manifests, mut values: Value) -> Self {
        // The revision has the chart itself, and must work without its source.
        remove_chart_key(&mut values);
        Self {
            features: features::describe(&manifests.topology),
            warnings: manifests.warnings.clone(),
            ..Self::from_objects(release, manifests.objects(), values)
        }
    }

    pub(crate) fn from_objects(release: &str, mut objects: Vec<Manifest>, values: Value) -> Self {
        objects.retain(|object| !object.is_binder()); // nothing here waits for the PVC for backups
        Self {
            release: release.to_owned(),
            values,
            presets: Presets::Unknown,
            hooks: take_hooks(&mut objects),
            intent: Intent::Apply { forces_hooks: false },
            objects,
            chart: None,
            source: Source::Unknown,
            kept_sizes: Vec::new(),
            features: Vec::new(),
            warnings: Findings::default(),
            notes: None,
        }
    }

    pub(crate) fn for_rollback(release: &str, revision: &Revision) -> Self {
        let desired =
            Self::from_objects(release, [revision.objects(), revision.hooks()].concat(), revision.values.clone());
        let runs_hooks = !revision.hooks.is_empty();
        let rollback = Rollback { to: revision.number, part: Part::Release, runs_hooks, keeps_sizes: false };
        let kept_sizes = revision.application.kept_sizes.clone();
        let (chart, presets) = (revision.chart.own().cloned(), revision.presets.clone());
        Self { intent: Intent::Rollback(rollback), chart, presets, kept_sizes, ..desired }
    }

    /// Whether a revision has these values and manifests.
    pub(super) fn is_stored_in(&self, revision: &Revision) -> bool {
        let (objects, hooks) = revision.objects_and_hooks();
        let are_equal = |one: &[Manifest], other: &[Manifest]| {
            one.iter().map(|it| &it.object).eq(other.iter().map(|it| &it.object))
        };
        revision.values == self.values && are_equal(&objects, &self.objects) && are_equal(&hooks, &self.hooks)
    }

    pub(super) fn is_paused(&self) -> bool {
        self.objects.iter().any(Manifest::is_paused)
    }

    pub(crate) fn application_checksum(&self) -> String {
        application::checksum(&self.objects, &self.hooks)
    }

    /// Whether a revision has left this application to a later run, as a stored repair can.
    pub(crate) fn is_missing_after(&self, revision: &Revision) -> bool {
        !self.is_paused() && revision.application.applied.checksum != self.application_checksum()
    }

    /// Makes the hooks of an upgrade run although the application hasn't changed, as after the restore of an older backup. A rollback
    /// runs only its own hooks.
    #[must_use]
    #[doc(alias = "run-hooks")]
    pub fn with_upgrade_hooks(self) -> Self {
        if self.intent.is_rollback() { self } else { Self { intent: Intent::Apply { forces_hooks: true }, ..self } }
    }

    /// Says how a shell gets the same manifests, for the steps of another [owner](crate::Owner).
    #[must_use]
    #[doc(hidden)]
    pub fn with_source(self, source: Source) -> Self {
        Self { source, ..self }
    }

    /// Records where its own chart came from, as the key `chart` would say it. A later warning shows that line.
    #[must_use]
    #[doc(hidden)]
    pub fn with_chart_source(mut self, source: &str) -> Self {
        self.chart.iter_mut().for_each(|chart| chart.source = Some(source.to_owned()));
        self
    }

    /// Records which presets are among its values. A later warning names them.
    #[must_use]
    #[doc(hidden)]
    pub fn with_presets(self, presets: Presets) -> Self {
        Self { presets, ..self }
    }

    /// Returns the name of the release.
    pub fn release(&self) -> &str {
        &self.release
    }

    /// Returns the manifests, without hooks.
    pub fn objects(&self) -> &[Manifest] {
        &self.objects
    }

    /// Returns the manifests of the Helm hooks.
    pub fn hooks(&self) -> &[Manifest] {
        &self.hooks
    }

    /// Returns the warnings about its values. An earlier revision has none.
    pub fn warnings(&self) -> &Findings {
        &self.warnings
    }

    /// Returns the text of the chart's `NOTES.txt`, if [`render`](Self::render) has made it.
    pub fn notes(&self) -> Option<&str> {
        self.notes.as_deref()
    }

    /// Returns a line for each feature of the release. It is empty for an earlier revision.
    #[doc(hidden)]
    pub fn features(&self) -> &[Line] {
        &self.features
    }
}
