//! Recognizes what a file is, for the message of an import that can't read it.

use rqchart_core::diagnostic::{Code, Finding};

use crate::Manifest;
use crate::encoding::without_mark;

/// The hint for a database whose settings no import can read.
pub(super) const START_OVER: &str =
    "begin with new values (rqchart show examples), and load a backup with rqchart restore";
const RUNNING: &str =
    "import the values of the running release: helm get values RELEASE -o yaml | rqchart import helm -";
const OWN: &str = "it needs no import: rqchart lint checks it";
const USE_HELM: &str = "use rqchart import helm";
const USE_MANIFESTS: &str = "use rqchart import manifests";

/// A kind of file that people give to an import.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[allow(missing_docs, reason = "`error` describes each")]
pub enum Shape {
    Helmfile,
    Terraform,
    ApplicationSet,
    HelmChartConfig,
    RqliteCluster,
    Kustomization,
    Chart,
    Compose,
    HelmRelease,
    Application,
    HelmChart,
    StatefulSet,
    Deployment,
    OfficialValues,
    Values,
}

/// Each shape with the kind of its object, or with texts that must each begin a line. The first row counts.
const MARKS: &[(Shape, Option<&str>, &[&str])] = &[
    (Shape::Helmfile, None, &["releases:"]),
    (Shape::Terraform, None, &["resource \""]),
    (Shape::ApplicationSet, Some("ApplicationSet"), &[]),
    (Shape::HelmChartConfig, Some("HelmChartConfig"), &[]),
    (Shape::RqliteCluster, Some("RqliteCluster"), &[]),
    (Shape::Kustomization, None, &["apiVersion: kustomize."]),
    (Shape::Chart, None, &["apiVersion: v2", "name:"]),
    (Shape::Compose, None, &["services:", "    image:"]),
    (Shape::HelmRelease, Some("HelmRelease"), &[]),
    (Shape::Application, Some("Application"), &[]),
    (Shape::HelmChart, Some("HelmChart"), &[]),
    (Shape::StatefulSet, Some("StatefulSet"), &[]),
    (Shape::Deployment, Some("Deployment"), &[]),
    (Shape::OfficialValues, None, &["replicaCount:"]),
    (Shape::Values, None, &["replicas:", "storage:"]),
];

impl Shape {
    /// Recognizes a text by its lines, because some shapes aren't YAML.
    pub fn from_text(text: &str) -> Option<Self> {
        let has_line = |start: &str| text.lines().any(|line| without_mark(line).starts_with(start));
        let row = MARKS.iter().find(|(_, kind, starts)| {
            kind.is_none_or(|kind| has_line(&format!("kind: {kind}"))) && starts.iter().all(|start| has_line(start))
        });
        row.map(|(shape, ..)| *shape)
    }

    pub(super) fn from_objects(objects: &[Manifest]) -> Option<Self> {
        let row = MARKS.iter().find(|(_, kind, _)| objects.iter().any(|object| Some(object.kind.as_str()) == *kind));
        row.map(|(shape, ..)| *shape)
    }

    /// Returns whether `import helm` reads it.
    pub(super) fn is_for_helm(self) -> bool {
        matches!(self, Self::HelmRelease | Self::Application | Self::HelmChart | Self::OfficialValues)
    }

    /// Returns whether `import manifests` reads it.
    pub fn is_for_manifests(self) -> bool {
        matches!(self, Self::StatefulSet | Self::Deployment)
    }

    /// Returns an error that says what the file is, and how to go on.
    pub fn error(self) -> Finding {
        let (name, hint) = match self {
            Self::Helmfile => ("a helmfile", RUNNING),
            Self::Terraform => ("a Terraform file", RUNNING),
            Self::ApplicationSet => ("an ApplicationSet, which can stand for several releases", RUNNING),
            Self::HelmChartConfig => ("a HelmChartConfig, which has only a part of the values", RUNNING),
            Self::RqliteCluster => ("an RqliteCluster, whose spec has values for rqchart", OWN),
            Self::Kustomization => {
                ("a kustomization", "import its objects: kustomize build FOLDER | rqchart import manifests -")
            }
            Self::Chart => {
                ("the Chart.yaml of a chart", "import its objects: helm template FOLDER | rqchart import manifests -")
            }
            Self::Compose => ("a Compose file", START_OVER),
            Self::HelmRelease => ("a HelmRelease", USE_HELM),
            Self::Application => ("an Application of Argo CD", USE_HELM),
            Self::HelmChart => ("a HelmChart of k3s", USE_HELM),
            Self::StatefulSet => ("a StatefulSet", USE_MANIFESTS),
            Self::Deployment => ("a Deployment", USE_MANIFESTS),
            Self::OfficialValues => ("a values file of the official Helm chart", USE_HELM),
            Self::Values => ("a values file for rqchart", OWN),
        };
        Finding::error(Code::InvalidValue, "", format!("this is {name}")).with_hint(hint)
    }
}
