//! Recognizes files that no import reads. It looks at their lines, because some of them aren't YAML.

use rqchart_core::diagnostic::{Code, Diagnostic};

const RUNNING: &str =
    "import the values of the running release: helm get values RELEASE -o yaml | rqchart import helm -";
const OWN: &str = "it needs no import: rqchart lint checks it";

/// Lines by which a file is recognized, what it is, and what to do. Each of the texts must begin a line; the first row counts.
const SHAPES: &[(&[&str], &str, &str)] = &[
    (&["releases:"], "a helmfile", RUNNING),
    (&["resource \""], "a Terraform file", RUNNING),
    (&["kind: ApplicationSet"], "an ApplicationSet, which can stand for several releases", RUNNING),
    (&["kind: HelmChartConfig"], "a HelmChartConfig, which has only a part of the values", RUNNING),
    (&["kind: RqliteCluster"], "an RqliteCluster, whose spec has values for rqchart", OWN),
    (
        &["apiVersion: kustomize."],
        "a kustomization",
        "import its objects: kustomize build FOLDER | rqchart import manifests -",
    ),
    (
        &["apiVersion: v2", "name:"],
        "the Chart.yaml of a chart",
        "import its objects: helm template FOLDER | rqchart import manifests -",
    ),
    (
        &["services:", "    image:"],
        "a Compose file",
        "begin with new values (rqchart show examples), and load a backup with rqchart restore",
    ),
    (&["kind: HelmRelease"], "a HelmRelease", "use rqchart import helm"),
    (&["kind: Application"], "an Application of Argo CD", "use rqchart import helm"),
    (&["kind: HelmChart"], "a HelmChart of k3s", "use rqchart import helm"),
    (&["kind: StatefulSet"], "a StatefulSet", "use rqchart import manifests"),
    (&["kind: Deployment"], "a Deployment", "use rqchart import manifests"),
    (&["replicaCount:"], "a values file of the official Helm chart", "use rqchart import helm"),
    (&["replicas:", "storage:"], "a values file for rqchart", OWN),
];

/// Returns an error that says what a file is and how to go on, unless that would be `command` itself.
pub fn recognize(text: &str, command: &str) -> Option<Diagnostic> {
    let has_line = |start: &&str| text.lines().any(|line| line.trim_start_matches('\u{feff}').starts_with(start));
    let (_, name, hint) = SHAPES.iter().find(|(starts, ..)| starts.iter().all(has_line))?;
    let is_for_command = hint.strip_prefix("use rqchart import ") == Some(command);
    (!is_for_command).then(|| Diagnostic::error(Code::InvalidValue, "", format!("this is {name}")).with_hint(*hint))
}
