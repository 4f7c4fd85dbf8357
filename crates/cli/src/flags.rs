//! The flags that several commands share: values, the release, the chart, the cluster, and how findings count.

mod findings;
pub(crate) mod helm_variables;

use std::path::PathBuf;

use clap::Args;
use rqchart_core::internal::plan::KubeContext;

pub(crate) use findings::FindingArgs;
#[cfg(feature = "live")]
pub(crate) use findings::finding_ids;

// Sources of values, from the lowest to the highest: preset, link, files, --set-json, --set, --set-string, --set-file, --set-literal.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Values")]
pub(crate) struct ValueArgs {
    /// Start with the values of an example (see rqchart show examples)
    #[arg(long = "preset", value_name = "EXAMPLE", value_delimiter = ',')]
    pub(crate) presets: Vec<String>,
    /// Start with the values and the release of a link from the web configurator
    #[arg(long, value_name = "LINK")]
    pub(crate) from_link: Option<String>,
    /// File with values or with the application's manifests, or - for standard input; later values win
    #[arg(short = 'f', long = "values", value_name = "FILE", value_delimiter = ',')]
    pub(crate) files: Vec<String>,
    /// Set values: replicas=5,image.tag=10.2.7
    #[arg(long, value_name = "KEY=VALUE")]
    pub(crate) set: Vec<String>,
    /// Set values as text, also if they look like numbers or booleans
    #[arg(long, value_name = "KEY=TEXT")]
    pub(crate) set_string: Vec<String>,
    /// Set values as JSON: tolerations=[{"key":"db"}], or a whole object
    #[arg(long, value_name = "KEY=JSON")]
    pub(crate) set_json: Vec<String>,
    /// Set values to the content of files
    #[arg(long, value_name = "KEY=FILE")]
    pub(crate) set_file: Vec<String>,
    /// Set one value to this exact text; commas and backslashes have no special meaning
    #[arg(long, value_name = "KEY=TEXT")]
    pub(crate) set_literal: Vec<String>,
}

impl ValueArgs {
    /// Returns whether there is no flag with values.
    pub(crate) fn is_empty(&self) -> bool {
        let Self { presets, from_link, files, set, set_string, set_json, set_file, set_literal } = self;
        from_link.is_none()
            && [presets, files, set, set_string, set_json, set_file, set_literal].iter().all(|list| list.is_empty())
    }
}

// The release.
#[derive(Debug, Args)]
#[command(next_help_heading = "Release")]
pub(crate) struct ReleaseArgs {
    /// Name of the release and prefix of its objects [default: rqlite]
    #[arg(value_name = "RELEASE")]
    pub(crate) name: Option<String>,
    #[command(flatten)]
    pub(crate) place: PlaceArgs,
}

// The cluster and the chart.
#[derive(Debug, Clone, Default, Args)]
#[command(next_help_heading = "Release")]
pub(crate) struct PlaceArgs {
    /// Namespace of the objects [default: default]
    #[arg(short, long)]
    pub(crate) namespace: Option<String>,
    /// Version of Kubernetes to render for, such as 1.34
    #[arg(long, value_name = "VERSION")]
    pub(crate) kube_version: Option<String>,
    /// API versions that the cluster offers, such as gateway.networking.k8s.io/v1 or .../v1/HTTPRoute. Without it,
    /// no API is reported as missing, and templates see only the built-in ones
    #[arg(short, long, value_name = "VERSION", value_delimiter = ',')]
    pub(crate) api_versions: Vec<String>,
    #[command(flatten)]
    pub(crate) chart: ChartArgs,
}

// The chart, and how registries are reached.
#[derive(Debug, Clone, Default, Args)]
pub(crate) struct ChartArgs {
    #[arg(help = "Folder, archive or oci://HOST/PATH:VERSION of a chart to use instead of the built-in one")]
    #[arg(id = "chart", long = "chart", value_name = "PATH", help_heading = "Chart")]
    pub(crate) path: Option<PathBuf>,
    /// Pull with HTTP instead of HTTPS. A registry on loopback doesn't need this
    #[arg(long, help_heading = "Chart")]
    pub(crate) plain_http: bool,
    /// Also trust this certificate authority for registries
    #[arg(long, value_name = "FILE", help_heading = "Chart")]
    pub(crate) ca_file: Option<PathBuf>,
    /// File with the logins of registries [default: Helm's, and then Docker's]
    #[arg(long, value_name = "FILE", help_heading = "Chart")]
    pub(crate) registry_config: Option<PathBuf>,
    /// Whether this is the plugin for Argo CD. It has no flags, and pulls only from listed registries.
    #[arg(skip)]
    pub(crate) is_plugin: bool,
}

impl ChartArgs {
    pub(crate) fn with_path(&self, path: Option<PathBuf>) -> Self {
        Self { path, ..self.clone() }
    }
}

// The cluster, as kubectl chooses it.
#[derive(Debug, Clone, Args)]
#[command(next_help_heading = "Cluster")]
pub(crate) struct ContextArgs {
    /// Context of the kubeconfig [default: the current one]
    #[arg(long, alias = "kube-context", value_name = "NAME")]
    pub(crate) context: Option<String>,
    /// File to read instead of $KUBECONFIG or ~/.kube/config
    #[arg(long, value_name = "FILE")]
    pub(crate) kubeconfig: Option<PathBuf>,
}

impl ContextArgs {
    /// Returns the cluster for commands that are printed.
    pub(crate) fn printed(&self) -> KubeContext {
        KubeContext::new(self.context.as_deref(), self.kubeconfig.as_deref())
    }
}
