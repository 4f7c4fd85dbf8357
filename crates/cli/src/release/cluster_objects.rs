//! Renders the `RqliteCluster` objects in files with manifests: for other tools, and so that `lint` and `plan` see the
//! clusters that they stand for.

use std::collections::HashSet;
use std::path::Path;

use rqchart::internal::chart::NamedChart;
use rqchart::internal::files;
use rqchart::internal::functions::{Clusters, RenderedCluster, is_cluster, stream};
use rqchart::internal::objects;
use rqchart::internal::uploads::Upload;
use rqchart::{Manifest, Renderer, Target};
use rqchart_core::diagnostic::Finding;

use super::charts::Charts;
use crate::failure::Failure;
use crate::flags::{ChartArgs, PlaceArgs};
use crate::input::boundary;
use crate::input::content::TextFile;
use crate::input::files::display_name;

/// Returns what renders the objects of kind `RqliteCluster` in the input.
pub(crate) fn clusters<'a>(renderer: &'a Renderer, place: &PlaceArgs) -> Result<Clusters<'a>, Failure> {
    let PlaceArgs { namespace, kube_version, api_versions, .. } = place.clone();
    let target = Target { kube_version, api_versions, ..Target::default() };
    target.versions().map_err(|findings| Failure::findings(&findings))?;
    let Target { kube_version, api_versions, .. } = target;
    Ok(Clusters { namespace, kube_version, api_versions, ..Clusters::new(renderer) })
}

/// Returns what loads the charts that the objects in a file name.
pub(crate) fn loader<'a>(
    charts: &'a Charts,
    args: &'a ChartArgs,
    file: &'a str,
) -> impl Fn(&NamedChart) -> Result<Result<Renderer, Box<Finding>>, rqchart::Error> + 'a {
    move |named| match charts.named(named, Path::new(file), args) {
        Ok(chart) => Ok(chart.map(|chart| chart.renderer)),
        Err(failure) => Err(files::error(failure.to_string())),
    }
}

/// Returns the charts for a tool that passes objects on standard input. Nothing says which files these come from.
pub(crate) fn charts_in_working_directory() -> Charts {
    boundary::set("the working directory", &[(Path::new("."), boundary::Contents::Files)]);
    Charts::default()
}

/// The `RqliteCluster` objects of some files.
#[derive(Default)]
pub(crate) struct ClusterObjects {
    clusters: Vec<RenderedCluster>,
    pub(crate) findings: Vec<Finding>,
}

impl ClusterObjects {
    pub(crate) fn render(files: &[TextFile], charts: &Charts, place: &PlaceArgs) -> Result<Self, Failure> {
        let renderer = charts.flagged(&place.chart)?.renderer;
        // The tool that renders them may add the namespace.
        let namespace = place.namespace.clone().or_else(|| Some(Target::default().namespace));
        let clusters = Clusters { namespace, allows_other_namespaces: true, ..clusters(&renderer, place)? };
        let mut all = Self::default();
        for (name, text) in files {
            let replaced =
                stream::replace_with(&clusters, display_name(name), text, &loader(charts, &place.chart, name))?;
            all.clusters.extend(replaced.clusters);
            all.findings.extend(replaced.findings);
        }
        Ok(all)
    }

    /// Returns what has rendered the cluster, if there is exactly one.
    pub(crate) fn only_renderer(&self) -> Option<Renderer> {
        self.clusters.first().filter(|_| self.clusters.len() == 1).map(|cluster| cluster.renderer().clone())
    }

    /// Returns the places to which the clusters upload their backups.
    pub(crate) fn uploads(&self) -> impl Iterator<Item = Upload> {
        let manifests = self.clusters.iter().filter_map(|cluster| objects::parse(&cluster.documents).ok());
        manifests.flat_map(|manifests| Upload::from_manifests(&manifests))
    }

    /// Replaces the objects by their manifests, and returns all findings.
    pub(crate) fn replace(mut self, manifests: &mut Vec<Manifest>) -> Result<Vec<Finding>, Failure> {
        manifests.retain(|manifest| !is_cluster(&manifest.object));
        for cluster in self.clusters {
            match objects::parse(&cluster.documents) {
                Ok(rendered) => manifests.extend(rendered),
                Err(findings) => self.findings.extend(findings),
            }
        }
        // kpt writes the manifests beside the object, and either of them may be the newer one.
        let mut seen = HashSet::new();
        let mut sets = manifests.iter().filter(|manifest| manifest.is_kind("StatefulSet"));
        if let Some(set) = sets.find(|set| !seen.insert((&set.namespace, &set.name))) {
            let name = &set.name;
            return Err(Failure::new(format!(
                "StatefulSet/{name} is there twice, once as an RqliteCluster: name only the file with that object, or only the others"
            )));
        }
        Ok(self.findings)
    }
}
