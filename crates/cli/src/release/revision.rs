//! What a release takes from its last revision, and what the next one records about its chart.

use std::path::Path;

use rqchart::internal::chart::ChartReference;
use rqchart::internal::resolve_path;
use rqchart::values;
use rqchart_live::internal::CurrentValues;
use serde_json::{Value, json};

use super::charts::LoadedChart;
use super::{ReleaseInput, Releases};
use crate::failure::Failure;
use crate::input::files::relative_path;
use crate::report::note;

/// The chart of a revision.
pub(super) struct StoredChart {
    pub(super) chart: LoadedChart,
    /// What that revision says about its source.
    source: Option<String>,
}

impl Releases<'_> {
    /// Starts from the values that a running release has, and from its chart unless the command names one.
    pub(crate) fn reuse(&mut self, current: &CurrentValues) -> Result<(), Failure> {
        note(&format!("reusing the values of {}", current.origin));
        let values = self.reuse_chart_and_manifests(current)?;
        self.sources.reuse(&values);
        Ok(())
    }

    /// Takes only the application from a running release. Its values count unless a values file has `custom`.
    pub(crate) fn reuse_application(&mut self, current: &CurrentValues) -> Result<(), Failure> {
        note(&format!("reusing the application of {}", current.origin));
        let values = self.reuse_chart_and_manifests(current)?;
        let has_own = values::merge(&self.sources.file_layers()).values().get("custom").is_some();
        self.sources.reuse(&if has_own { json!({}) } else { values });
        Ok(())
    }

    /// Returns the stored values for the chart that the release gets.
    fn reuse_chart_and_manifests(&mut self, current: &CurrentValues) -> Result<Value, Failure> {
        if !self.single(None)?.names_chart()
            && let Some(chart) = current.chart()?
        {
            note(&format!("reusing the chart {} {}", chart.info().name, chart.info().version));
            let source = current.chart_source().map(str::to_owned);
            self.stored_chart = Some(StoredChart { chart: LoadedChart::prepare(chart, None)?, source });
        }
        self.sources.reuse_application(current.application());
        Ok(current.values_for(self.single(None)?.chart()))
    }

    /// Returns the value of the key `chart` that would name a release's chart in its last values file.
    pub(crate) fn recorded_source(&self, release: &ReleaseInput<'_>) -> Option<String> {
        match &release.chart_source {
            // A pipe has no path that works again.
            Some(ChartReference::Path(path)) if !path.is_file() && !path.is_dir() => None,
            Some(ChartReference::Path(path)) => {
                let folder = resolve_path(Path::new(""), Path::new(self.sources.last_file().unwrap_or_default()));
                let path = relative_path(&resolve_path(path, Path::new("")), &folder);
                Some(if path.as_os_str().is_empty() { ".".to_owned() } else { path.display().to_string() })
            }
            Some(address) => Some(address.to_string()),
            None => self.stored_chart.as_ref()?.source.clone(),
        }
    }
}
