//! Where values are installed: the release's name, its namespace and the cluster, as the user wrote them.

use rqchart_core::diagnostic::{Code, Finding};
use rqchart_core::release::{ApiVersions, ChartInfo, KubeVersion, Release};
use rqchart_core::settings::ApiVersion;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const DEFAULT_NAME: &str = "rqlite";
const DEFAULT_NAMESPACE: &str = "default";

/// A release's name, namespace and cluster, not checked yet. [`Target::check`] makes a [`Release`] of it.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
pub struct Target {
    /// The release's name.
    #[serde(skip_serializing_if = "is_default_name")]
    pub name: String,
    /// The release's namespace.
    #[serde(skip_serializing_if = "is_default_namespace")]
    pub namespace: String,
    /// The cluster's version of Kubernetes. `None` means [`KubeVersion::DEFAULT`].
    #[serde(skip_serializing_if = "Option::is_none")]
    pub kube_version: Option<String>,
    /// The API versions that the cluster offers. Empty: assume that all are available.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub api_versions: Vec<String>,
}

impl Default for Target {
    fn default() -> Self {
        Self::new(DEFAULT_NAME, DEFAULT_NAMESPACE)
    }
}

fn is_default_name(name: &String) -> bool {
    name == DEFAULT_NAME
}

fn is_default_namespace(namespace: &String) -> bool {
    namespace == DEFAULT_NAMESPACE
}

impl Target {
    /// Returns the target for a release name and a namespace, in a cluster about which nothing else is known.
    ///
    /// ```
    /// use rqchart::Target;
    ///
    /// let target = Target { kube_version: Some("1.33".to_owned()), ..Target::new("rqdb", "databases") };
    /// assert_eq!((target.name.as_str(), target.namespace.as_str()), ("rqdb", "databases"));
    /// ```
    pub fn new(name: impl Into<String>, namespace: impl Into<String>) -> Self {
        Self { name: name.into(), namespace: namespace.into(), kube_version: None, api_versions: Vec::new() }
    }

    /// Checks name, namespace and versions.
    ///
    /// # Errors
    ///
    /// A finding for each of them that is invalid.
    ///
    /// # Example
    ///
    /// ```
    /// use rqchart::{Chart, Target};
    ///
    /// let mut target = Target { name: "rqdb".to_owned(), ..Target::default() };
    /// assert_eq!(target.check(Chart::embedded().info()).unwrap().namespace.as_str(), "default");
    /// target.kube_version = Some("new".to_owned());
    /// assert_eq!(target.check(Chart::embedded().info()).unwrap_err()[0].code.name(), "invalid-value");
    /// ```
    pub fn check(&self, chart: &ChartInfo) -> Result<Release, Vec<Finding>> {
        let (versions, mut findings) = match self.versions() {
            Ok(versions) => (versions, Vec::new()),
            Err(findings) => ((KubeVersion::DEFAULT, ApiVersions::default()), findings),
        };
        let (kube_version, api_versions) = versions;
        match Release::new(&self.name, &self.namespace, chart.clone(), kube_version) {
            Ok(release) if findings.is_empty() => return Ok(release.with_api_versions(api_versions)),
            Ok(_) => {}
            Err(invalid_names) => findings.extend(invalid_names),
        }
        Err(findings)
    }

    /// Parses the versions of Kubernetes and of its APIs.
    ///
    /// # Errors
    ///
    /// A finding for each version that is invalid.
    pub fn versions(&self) -> Result<(KubeVersion, ApiVersions), Vec<Finding>> {
        let mut findings = Vec::new();
        let kube_version = self.kube_version.as_ref().map_or(Ok(KubeVersion::DEFAULT), |text| text.parse());
        let kube_version = kube_version.unwrap_or_else(|invalid| {
            findings.extend(invalid);
            KubeVersion::DEFAULT
        });
        let mut api_versions = Vec::new();
        for text in &self.api_versions {
            if let Some(version) = ApiVersion::new(text.as_str()) {
                api_versions.push(version);
            } else {
                let finding = Finding::error(Code::InvalidValue, "", format!("{text:?} is not an API version"));
                findings.push(finding.with_hint("write one such as apps/v1"));
            }
        }
        if findings.is_empty() { Ok((kube_version, api_versions.into_iter().collect())) } else { Err(findings) }
    }
}
