//! The chart of an application that has come as manifests. Helm's charts name themselves in labels.

use rqchart::Manifest;
use rqchart::internal::APPLICATION_FOLDER;
use rqchart::internal::parts::is_workload;
use rqchart::internal::views::ObjectExt as _;

use super::Revision;

const CHART: &str = "helm.sh/chart";
const VERSION: &str = "app.kubernetes.io/version";

/// Returns the path of the template that Helm has rendered an object from. Stored manifests don't have it.
pub(crate) fn helm_template(object: &Manifest) -> Option<&str> {
    let path = object.template.strip_prefix(APPLICATION_FOLDER)?.strip_prefix('/')?;
    (object.is_prerendered() && path.contains("/templates/")).then_some(path)
}

/// Returns the label of the main chart, if the names of the templates tell it from its subcharts.
pub(crate) fn main_chart(objects: &[Manifest]) -> Option<String> {
    let is_of_main_chart = |it: &&Manifest| helm_template(it).is_some_and(|path| !path.contains("/charts/"));
    objects.iter().filter(is_of_main_chart).find_map(|it| it.label(CHART)).map(str::to_owned)
}

impl Revision {
    /// Returns the name and the version of the Helm chart that has rendered its manifests: `shop-1.2.0`.
    pub fn application_chart(&self) -> Option<String> {
        self.application_label(CHART)
    }

    /// Returns the `appVersion` of that chart.
    pub fn application_version(&self) -> Option<String> {
        self.application_label(VERSION)
    }

    fn application_label(&self, key: &str) -> Option<String> {
        let mut objects = self.prerendered();
        objects.sort_by_key(|object| !is_workload(object));
        let main = self.application.main_chart.as_deref();
        let chart = main.or_else(|| objects.iter().find_map(|it| it.label(CHART)));
        objects.iter().filter(|it| it.label(CHART) == chart).find_map(|it| it.label(key)).map(str::to_owned)
    }
}
