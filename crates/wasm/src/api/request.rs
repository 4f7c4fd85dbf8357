//! The parts that requests share: a release, and the text of its values.

use std::sync::LazyLock;

use rqchart::{Chart, Target};
use rqchart_core::diagnostic::Diagnostic;
use rqchart_core::release::ChartInfo;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

static CHART: LazyLock<ChartInfo> = LazyLock::new(|| Chart::embedded().info().clone());

/// Returns the built-in chart's name and versions.
pub(super) fn chart() -> &'static ChartInfo {
    &CHART
}

/// The release that the values are for, before it is checked: a `Target` as JSON.
#[derive(Debug, Clone, Deserialize, Serialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
pub(super) struct ReleaseTarget {
    /// Its name, and the prefix of its objects.
    pub(super) name: String,
    /// The namespace of its objects.
    pub(super) namespace: String,
    /// The cluster's version of Kubernetes, such as `1.34`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) kube_version: Option<String>,
    /// API versions that the cluster offers, such as `gateway.networking.k8s.io/v1`. Empty: assume that all are available.
    #[serde(default)]
    pub(super) api_versions: Vec<String>,
}

impl ReleaseTarget {
    /// Returns the checked release, or a finding for each mistake.
    pub(super) fn check(&self) -> Result<rqchart_core::release::Release, Vec<Diagnostic>> {
        Target::from(self.clone()).check(chart())
    }
}

impl From<ReleaseTarget> for Target {
    fn from(ReleaseTarget { name, namespace, kube_version, api_versions }: ReleaseTarget) -> Self {
        Self { name, namespace, kube_version, api_versions }
    }
}

impl From<Target> for ReleaseTarget {
    fn from(Target { name, namespace, kube_version, api_versions }: Target) -> Self {
        Self { name, namespace, kube_version, api_versions }
    }
}

/// A release and the text of its values file.
#[derive(Debug, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields)]
pub(super) struct Input {
    pub(super) release: ReleaseTarget,
    /// The text of `values.yaml`.
    pub(super) text: String,
}
