//! The release that values are rendered for: its name, namespace, chart and Kubernetes version.

use std::fmt;
use std::str::FromStr;

use serde::Serialize;

use crate::diagnostic::{Code, Finding, Findings};
use crate::settings::{ApiVersion, DnsLabel, Form, ServiceName, Text};

/// The chart's name and versions.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct ChartInfo {
    /// The name, which is the default of the label `app.kubernetes.io/name`.
    pub name: String,
    /// The version of the chart.
    pub version: String,
    /// The version of rqlite that the chart is made for. It is the default image tag.
    pub app_version: String,
}

/// A version of Kubernetes. Manifests don't depend on the patch version.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize)]
pub struct KubeVersion {
    /// The major version.
    pub major: u32,
    /// The minor version.
    pub minor: u32,
}

impl KubeVersion {
    /// The default version to render for.
    pub const DEFAULT: Self = Self { major: 1, minor: 34 };
    /// The oldest supported version. It has all fields that are always rendered.
    pub const OLDEST: Self = Self { major: 1, minor: 27 };

    /// Parses a version such as `1.34`, `v1.34.2` or `1.34.2-gke.100`.
    ///
    /// ```
    /// # use rqchart_core::release::KubeVersion;
    /// assert_eq!(KubeVersion::parse("v1.34.2-gke.100"), Some(KubeVersion { major: 1, minor: 34 }));
    /// assert_eq!(KubeVersion::parse("latest"), None);
    /// ```
    pub fn parse(text: &str) -> Option<Self> {
        let mut numbers = text.strip_prefix('v').unwrap_or(text).split(['.', '-', '+']);
        Some(Self { major: numbers.next()?.parse().ok()?, minor: numbers.next()?.parse().ok()? })
    }
}

/// Writes the version as `1.34`.
impl fmt::Display for KubeVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}.{}", self.major, self.minor)
    }
}

/// Parses a version as [`KubeVersion::parse`] does, with a finding that says what is wrong.
///
/// ```
/// # use rqchart_core::release::KubeVersion;
/// assert_eq!("v1.34.2".parse::<KubeVersion>().unwrap().to_string(), "1.34");
/// let error = "latest".parse::<KubeVersion>().unwrap_err();
/// assert_eq!(error[0].message, r#""latest" is not a version of Kubernetes"#);
/// ```
impl FromStr for KubeVersion {
    type Err = Findings;

    fn from_str(text: &str) -> Result<Self, Findings> {
        Self::parse(text).ok_or_else(|| {
            let message = format!("{text:?} is not a version of Kubernetes");
            Finding::error(Code::InvalidValue, "", message).with_hint("write one such as 1.34").into()
        })
    }
}

/// The API versions that the cluster offers. If the list is empty, all are assumed to be available.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ApiVersions(Vec<ApiVersion>);

impl ApiVersions {
    /// Whether the list has any version of an API group. An empty list has none.
    pub(crate) fn names_group(&self, group: &str) -> bool {
        self.0.iter().any(|listed| listed.as_str().split('/').next() == Some(group))
    }

    /// Returns the versions as they were listed.
    pub fn listed(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(ApiVersion::as_str)
    }

    /// Whether the cluster has a kind of objects.
    ///
    /// A version without a kind, such as `apps/v1`, includes all its kinds, unless the list also names some of them.
    ///
    /// ```
    /// # use rqchart_core::{release::ApiVersions, settings::ApiVersion};
    /// let versions = |texts: &[&str]| ApiVersions::from_iter(texts.iter().map(|text| ApiVersion::new(*text).unwrap()));
    /// assert!(versions(&[]).has("gateway.networking.k8s.io/v1", "HTTPRoute"));
    /// assert!(!versions(&["apps/v1"]).has("gateway.networking.k8s.io/v1", "HTTPRoute"));
    /// assert!(versions(&["gateway.networking.k8s.io/v1"]).has("gateway.networking.k8s.io/v1", "TLSRoute"));
    /// let kinds = versions(&["gateway.networking.k8s.io/v1", "gateway.networking.k8s.io/v1/HTTPRoute"]);
    /// assert!(kinds.has("gateway.networking.k8s.io/v1", "HTTPRoute"));
    /// assert!(!kinds.has("gateway.networking.k8s.io/v1", "TLSRoute"));
    /// ```
    pub fn has(&self, api_version: &str, kind: &str) -> bool {
        let listed = self.0.iter().map(ApiVersion::as_str);
        let mut kinds = listed.filter_map(|version| version.strip_prefix(api_version)?.strip_prefix('/')).peekable();
        match kinds.peek() {
            Some(_) => kinds.any(|listed| listed == kind),
            None => self.0.is_empty() || self.0.iter().any(|listed| listed.as_str() == api_version),
        }
    }
}

impl FromIterator<ApiVersion> for ApiVersions {
    fn from_iter<I: IntoIterator<Item = ApiVersion>>(versions: I) -> Self {
        Self(versions.into_iter().collect())
    }
}

/// A release, as in Helm: an installation of the chart with a name, in a namespace.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Release {
    /// The release's name.
    pub name: ServiceName,
    /// The namespace of its objects.
    pub namespace: DnsLabel,
    /// The chart.
    pub chart: ChartInfo,
    /// The Kubernetes version to render for.
    pub kube_version: KubeVersion,
    /// The API versions that the cluster offers.
    pub api_versions: ApiVersions,
}

impl Release {
    /// Creates a release, if Kubernetes accepts its name and namespace and the version is supported.
    ///
    /// # Errors
    ///
    /// Returns a finding for each invalid argument.
    ///
    /// # Example
    ///
    /// ```
    /// # use rqchart_core::release::{ChartInfo, KubeVersion, Release};
    /// # let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
    /// let findings = Release::new("RQ", "default", chart, KubeVersion::DEFAULT).unwrap_err();
    /// assert_eq!(findings[0].message, r#"the release name "RQ" is not a DNS label that starts with a letter"#);
    /// ```
    pub fn new(name: &str, namespace: &str, chart: ChartInfo, kube_version: KubeVersion) -> Result<Self, Vec<Finding>> {
        let mut findings = Vec::new();
        let name = parse_name("release name", name, &mut findings);
        let namespace = parse_name("namespace", namespace, &mut findings);
        if kube_version < KubeVersion::OLDEST {
            let message = format!("Kubernetes {kube_version} is too old for the rendered manifests");
            let hint = format!("use {} or newer", KubeVersion::OLDEST);
            findings.push(Finding::error(Code::OutOfRange, "", message).with_hint(hint));
        }
        match name.zip(namespace) {
            Some((name, namespace)) if findings.is_empty() => {
                Ok(Self { name, namespace, chart, kube_version, api_versions: ApiVersions::default() })
            }
            _ => Err(findings),
        }
    }

    /// Sets the API versions that the cluster offers.
    #[must_use]
    pub fn with_api_versions(mut self, api_versions: ApiVersions) -> Self {
        self.api_versions = api_versions;
        self
    }
}

fn parse_name<F: Form>(role: &str, text: &str, findings: &mut Vec<Finding>) -> Option<Text<F>> {
    let name = Text::new(text);
    if name.is_none() {
        let message = format!("the {role} {text:?} is not {}", F::WHAT);
        let is_file = [".yaml", ".yml", ".json"].iter().any(|end| text.ends_with(end));
        let hint = if is_file {
            format!("to use the values in a file, write -f {text}")
        } else {
            "use at most 63 lower-case letters, digits and dashes".to_owned()
        };
        findings.push(Finding::error(Code::InvalidName, "", message).with_hint(hint));
    }
    name
}

/// A release for tests.
#[cfg(test)]
pub(crate) fn example() -> Release {
    let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
    Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).expect("the name is valid")
}
