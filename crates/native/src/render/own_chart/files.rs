//! Warns of files that don't do what their chart's author expects, whatever the values are.

use rqchart_core::diagnostic::{Code, Diagnostic, Finding};
use rqchart_core::manual::MANUAL;
use rqchart_core::rules::elsewhere::{CHART_DEPENDENCIES, OUTDATED_SCRIPTS};

use crate::chart::{Chart, released};
use crate::render::CHART_FILE;
use crate::values;

pub(super) fn outdated_scripts(chart: &Chart) -> Option<Finding> {
    let outdated = chart.scripts().filter(|(name, text)| released::is_outdated(name, text));
    let names: Vec<_> = outdated.map(|(name, _)| name).collect();
    names.first()?;
    let message = format!(
        "the chart has scripts of an older rqchart that have been corrected since, and such corrections can prevent the loss of \
         rows: {}",
        names.join(", ")
    );
    let hint = if chart.extends_built_in() {
        "delete these files from the chart, so that it gets the built-in ones".to_owned()
    } else {
        format!(
            "`rqchart create NEW --extend --from COPY` lists the files that you have edited or added, and writes a chart that has \
             only those: see {MANUAL}/charts.md#turn-a-copy-into-an-extending-chart"
        )
    };
    let warning = Diagnostic::warning(Code::InvalidManifest, "", message).with_hint(hint);
    Some(Finding::from(warning).with_rule(&OUTDATED_SCRIPTS))
}

pub(super) fn dependencies(chart: &Chart) -> Option<Finding> {
    let description = values::file(&format!("{CHART_FILE}Chart.yaml"), chart.file("Chart.yaml")?.as_bytes());
    let (subject, location) = if description.values()["dependencies"].get(0).is_some() {
        ("the chart's dependencies", description.locate_key("/dependencies"))
    } else {
        chart.has_subcharts().then_some(("the chart's folder charts/", None))?
    };
    let message = format!("rqchart ignores {subject}, and installs no other charts");
    let hint = format!(
        "write the release as a Helm chart with `rqchart export helm --chart CHART`, and list it beside the others in the \
         dependencies of a Helm chart: see {MANUAL}/helm.md#flux-and-umbrella-charts"
    );
    let warning = Diagnostic { location, ..Diagnostic::warning(Code::UnusedValue, "", message).with_hint(hint) };
    Some(Finding::from(warning).with_rule(&CHART_DEPENDENCIES))
}
