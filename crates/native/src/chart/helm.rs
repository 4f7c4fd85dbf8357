//! Recognizes a chart that is written for Helm, and says how to use it.

use std::borrow::Cow;
use std::collections::BTreeMap;

/// The command that installs a Helm chart together with its database.
pub(crate) const PIPELINE: &str = "helm template RELEASE CHART -n NAMESPACE --dry-run=server --take-ownership --skip-tests | \
    rqchart apply DATABASE -n NAMESPACE -f db.yaml -f -";

pub(crate) fn advice() -> String {
    format!(
        "this is a Helm chart, but rqchart only renders charts that extend or copy its own\n\
         hint: to keep it, let Helm render it: {PIPELINE}\n\
         hint: to port it, start with `rqchart create NAME --extend`"
    )
}

/// Whether these files have the `Chart.yaml` of a Helm chart, and nothing that only rqchart's charts have.
pub(super) fn is_helm_chart(files: &BTreeMap<Cow<'static, str>, Cow<'static, str>>) -> bool {
    let has_field =
        |field: &str| files.get("Chart.yaml").is_some_and(|text| text.lines().any(|it| it.starts_with(field)));
    let is_for_rqchart = |path: &str| path.rsplit('.').next() == Some("tera") || path == "scripts/start.sh";
    has_field("apiVersion:") && !has_field("extends:") && !files.keys().any(|path| is_for_rqchart(path))
}
