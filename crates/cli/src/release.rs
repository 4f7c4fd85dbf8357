//! Turns flags and files into a release: its chart, its values and its target. Every command that renders gets its releases here.

pub(crate) mod charts;
pub(crate) mod cluster_objects;
#[cfg(feature = "live")]
mod revision;

use std::path::Path;

pub(crate) use rqchart::Operation;
use rqchart::internal::chart::{ChartReference, NamedChart};
use rqchart::internal::import;
use rqchart::internal::uploads::Upload;
use rqchart::values::{Layer, Merged};
use rqchart::{Chart, Input, Rendered, Renderer, Target};
use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::internal::plan::quoted;

use crate::failure::Failure;
use crate::flags::{PlaceArgs, ValueArgs};
use crate::input::content::File;
use crate::input::files::{self, display_name};
use crate::input::sources::Sources;
use charts::{Charts, LoadedChart};

/// What the flags of a command say about all of its releases.
pub(crate) struct Releases<'a> {
    charts: Charts,
    pub(crate) place: PlaceArgs,
    pub(crate) sources: Sources<'a>,
    /// The chart of a revision. It takes the place of the built-in one.
    #[cfg(feature = "live")]
    stored_chart: Option<revision::StoredChart>,
}

/// What only one release has.
#[derive(Default)]
pub(crate) struct OwnParts<'a> {
    pub(crate) name: Option<&'a str>,
    /// `--namespace` overrides it.
    pub(crate) namespace: Option<&'a str>,
    /// Its values files, from the lowest to the highest. They override `-f`, and `--set` overrides them.
    pub(crate) files: Vec<&'a File>,
}

/// A release that is ready to render.
pub(crate) struct ReleaseInput<'a> {
    /// The built-in one if the values name a chart that can't be loaded.
    pub(crate) renderer: Renderer,
    /// Where its chart is from, if a flag or the values name it.
    pub(crate) chart_source: Option<ChartReference>,
    /// The error in the key `chart`.
    mistake: Option<Box<Finding>>,
    pub(crate) target: Target,
    /// Its values, without those of its chart.
    pub(crate) layers: Vec<Layer<'a>>,
    sources: &'a Sources<'a>,
}

impl<'a> Releases<'a> {
    /// Reads the chart and the files that the flags name.
    pub(crate) fn read(place: &PlaceArgs, values: &'a ValueArgs) -> Result<Self, Failure> {
        Self::read_with(&Charts::default(), place, values, &mut files::read)
    }

    /// Does the same for a command that has read some charts and files already.
    pub(crate) fn read_with(
        charts: &Charts,
        place: &PlaceArgs,
        values: &'a ValueArgs,
        read_file: &mut dyn FnMut(&str) -> Result<Vec<u8>, Failure>,
    ) -> Result<Self, Failure> {
        charts.flagged(&place.chart)?;
        let sources = Sources::read(values, read_file)?;
        Ok(Self {
            charts: charts.clone(),
            place: place.clone(),
            sources,
            #[cfg(feature = "live")]
            stored_chart: None,
        })
    }

    pub(crate) fn charts(&self) -> &Charts {
        &self.charts
    }

    /// Returns the only release of a command, whose values all come from flags.
    pub(crate) fn single<'r>(&'r self, name: Option<&'r str>) -> Result<ReleaseInput<'r>, Failure> {
        self.get(&OwnParts { name, ..OwnParts::default() })
    }

    /// Returns one of several releases.
    pub(crate) fn get<'r>(&'r self, own: &OwnParts<'r>) -> Result<ReleaseInput<'r>, Failure> {
        let mut layers = self.sources.layers();
        layers.extend(own.files.iter().map(|(name, text)| Layer::File { name: display_name(name), text }));
        let chart = match NamedChart::find_in(&layers) {
            Ok(Some(named)) => self.charts.named(&named, Path::new(&named.source), &self.place.chart)?,
            Ok(None) => Ok(self.unnamed_chart()?),
            Err(mistake) => Err(mistake),
        };
        let mistake = chart.as_ref().err().cloned();
        let LoadedChart { renderer, source } = chart.unwrap_or_else(|_| LoadedChart::built_in());
        Ok(ReleaseInput {
            renderer,
            chart_source: source,
            mistake,
            target: self.target(own),
            layers,
            sources: &self.sources,
        })
    }

    /// Returns the chart for values that name none.
    fn unnamed_chart(&self) -> Result<LoadedChart, Failure> {
        #[cfg(feature = "live")]
        if let Some(stored) = &self.stored_chart {
            return Ok(stored.chart.clone());
        }
        self.charts.flagged(&self.place.chart)
    }

    /// Lays the arguments over the release of a link.
    fn target(&self, own: &OwnParts<'_>) -> Target {
        let (place, link) = (&self.place, self.sources.target());
        Target {
            name: own.name.map_or(link.name, str::to_owned),
            namespace: place.namespace.as_deref().or(own.namespace).map_or(link.namespace, str::to_owned),
            kube_version: place.kube_version.clone().or(link.kube_version),
            api_versions: if place.api_versions.is_empty() { link.api_versions } else { place.api_versions.clone() },
        }
    }
}

impl ReleaseInput<'_> {
    pub(crate) fn chart(&self) -> &Chart {
        self.renderer.chart()
    }

    /// Whether a flag or the values ask for another chart than the built-in one.
    pub(crate) fn names_chart(&self) -> bool {
        self.chart_source.is_some() || self.mistake.is_some()
    }

    /// Returns all values, also those of the chart.
    pub(crate) fn values(&self) -> Merged<'_> {
        self.renderer.merge(&self.layers)
    }

    pub(crate) fn run(&self, operation: Operation) -> Result<Rendered, Failure> {
        self.run_on(operation, &self.values())
    }

    /// Runs an operation for one of several releases. Also returns the places to which this one uploads its backups.
    pub(crate) fn run_with_uploads(&self, operation: Operation) -> Result<(Rendered, Vec<Upload>), Failure> {
        let values = self.values();
        let rendered = self.run_on(operation, &values)?;
        let uploads = rendered.topology.iter().flat_map(|topology| Upload::from_values(topology, &values)).collect();
        Ok((rendered, uploads))
    }

    fn run_on(&self, operation: Operation, values: &Merged<'_>) -> Result<Rendered, Failure> {
        let input = Input { renderer: &self.renderer, target: &self.target, values };
        if let Some(mistake) = &self.mistake {
            return Ok(input.without_chart(mistake));
        }
        let link_findings = self.sources.link_findings(values, self.chart());
        if let Some(finding) = link_findings.iter().find(|it| it.is_error()).cloned() {
            let findings = values.findings().iter().cloned().chain([finding]);
            return Ok(Rendered::failed(findings.collect()));
        }
        self.target.versions().map_err(|findings| Failure::findings(&findings))?;
        let mut rendered = input.run_with(operation, &self.sources.application)?;
        if self.chart_source.is_none() {
            suggest_import(&mut rendered.findings);
        }
        rendered.findings.extend(link_findings);
        rendered.findings.extend(self.sources.pipe_findings());
        Ok(rendered)
    }
}

/// Names the command for values of rqlite's official chart, in the hint of the first such key in a file.
fn suggest_import(findings: &mut [Finding]) {
    let is_official = |finding: &&mut Finding| {
        let is_in_file = finding.location.as_ref().is_some_and(|at| !at.source.starts_with("--"));
        finding.code == Code::UnknownKey && is_in_file && import::helm::has_key(&finding.dotted_path())
    };
    let Some(finding) = findings.iter_mut().find(is_official) else { return };
    let file = finding.location.as_ref().map_or("-", |at| &at.source);
    let file = if file == display_name("-") { "-".into() } else { quoted(file) };
    let advice = format!("To convert values of rqlite's official Helm chart, run rqchart import helm {file}");
    finding.hint = Some(match finding.hint.take() {
        Some(hint) if hint.ends_with('?') => format!("{hint} {advice}"),
        Some(hint) => format!("{hint}. {advice}"),
        None => advice,
    });
}
