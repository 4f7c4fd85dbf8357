//! `rqchart argocd`: the commands of a config management plugin for Argo CD.
//!
//! Argo CD runs them in the folder of an Application and passes everything else in the environment. They read manifests only in
//! this folder, and charts only in its repository.

use std::path::{Component, Path, PathBuf};
use std::{env, fs};

use clap::{Args, Subcommand};
use rqchart::internal::functions::parameters::{self, Parameter};
use rqchart::internal::functions::{Clusters, KIND, stream};
use rqchart::internal::objects;
use rqchart::{Renderer, Target};
use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::manual::MANUAL;
use serde_json::Value;

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::flags::helm_variables::read as variable;
use crate::input::{boundary, files};
use crate::release::charts::{Charts, LoadedChart};
use crate::release::cluster_objects::loader;
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(
    after_help = format!("Argo CD runs these commands in the folder of an Application. To add the plugin, see {MANUAL}/functions.md")
)]
pub(crate) struct ArgocdArgs {
    #[command(subcommand)]
    pub(crate) command: ArgocdCommand,
}

#[derive(Debug, Subcommand)]
pub(crate) enum ArgocdCommand {
    /// Print the manifests in the current folder, with its clusters rendered
    Generate,
    /// Print the settings that the page of an Application offers as parameters
    Parameters,
}

pub(crate) fn run(args: &ArgocdArgs) -> Result<Verdict, Failure> {
    boundary::set("the repository", &[(&repository(), boundary::Contents::Files)]);
    match args.command {
        ArgocdCommand::Generate => generate(),
        ArgocdCommand::Parameters => announce(),
    }
}

/// Returns the top folder of the repository. Argo CD sends no `.git`, but says where the Application's folder is.
fn repository() -> PathBuf {
    let folder = env::current_dir().unwrap_or_else(|_| ".".into());
    let source = PathBuf::from(variable("ARGOCD_APP_SOURCE_PATH").unwrap_or_default());
    let source: PathBuf = source.components().filter(|part| *part != Component::CurDir).collect();
    let is_plain = source.is_relative() && folder.ends_with(&source);
    folder.ancestors().nth(source.components().count()).filter(|_| is_plain).unwrap_or(&folder).to_owned()
}

fn generate() -> Result<Verdict, Failure> {
    let (parameters, mut findings) = read_parameters()?;
    let renderer = LoadedChart::built_in().renderer;
    let clusters = Clusters { parameters: Some(parameters.to_string()), ..clusters(&renderer)? };
    let Folder { text, values, findings: others } = render_folder(&clusters)?;
    findings.extend(others);
    report::findings(&findings);
    let verdict = Verdict::from_findings(&findings, false);
    if verdict == Verdict::Fine {
        // Argo CD deletes everything that is missing in the output.
        if values.is_empty() {
            return Err(Failure::new(format!("no file of this folder has an object of kind {KIND}")));
        }
        output::print(&text)?;
    }
    Ok(verdict)
}

fn announce() -> Result<Verdict, Failure> {
    let renderer = LoadedChart::built_in().renderer;
    // A mistake in a file is reported when manifests are generated.
    let values = render_folder(&clusters(&renderer)?).map_or_else(|_| Vec::new(), |folder| folder.values);
    let values = values.into_iter().next().unwrap_or_default();
    output::print(&format!("{:#}\n", parameters::announce(&values)))?;
    Ok(Verdict::Fine)
}

/// Returns what renders the clusters of the Application.
fn clusters(renderer: &Renderer) -> Result<Clusters<'_>, Failure> {
    let kube_version = variable("KUBE_VERSION");
    let target = |api_versions| Target { api_versions, kube_version: kube_version.clone(), ..Target::default() };
    target(Vec::new()).versions().map_err(|findings| Failure::findings(&findings))?;
    // A cluster can have kinds with names that rqchart doesn't accept. It needs none of them.
    let api_versions = variable("KUBE_API_VERSIONS").unwrap_or_default();
    let is_valid = |version: &String| target(vec![version.clone()]).versions().is_ok();
    Ok(Clusters {
        name: variable("ARGOCD_APP_NAME"),
        namespace: variable("ARGOCD_APP_NAMESPACE"),
        allows_other_namespaces: true,
        api_versions: api_versions.split(',').map(str::to_owned).filter(is_valid).collect(),
        kube_version: kube_version.clone(),
        ..Clusters::new(renderer)
    })
}

/// Returns the values that the Application's parameters and variables set. Parameters win.
fn read_parameters() -> Result<(Value, Vec<Finding>), Failure> {
    let text = variable("ARGOCD_APP_PARAMETERS").unwrap_or_else(|| "[]".to_owned());
    let listed: Option<Vec<Parameter>> = serde_json::from_str(&text)
        .map_err(|error| Failure::new(format!("ARGOCD_APP_PARAMETERS isn't a list of parameters: {error}")))?;
    let variables = env::vars_os().filter_map(|(name, value)| {
        let name = name.to_str()?.strip_prefix("ARGOCD_ENV_")?.to_owned();
        Some((name, value.into_string().ok()?))
    });
    let mut variables: Vec<_> = variables.collect();
    variables.sort();
    let (mut parameters, findings) = parameters::from_environment(variables);
    parameters.extend(listed.unwrap_or_default());
    Ok((parameters::values(&parameters), findings))
}

/// The manifests of a folder.
#[derive(Default)]
struct Folder {
    text: String,
    /// The values of each cluster.
    values: Vec<Value>,
    findings: Vec<Finding>,
}

/// Reads and renders the manifests in the current folder, but not in folders below it.
fn render_folder(clusters: &Clusters<'_>) -> Result<Folder, Failure> {
    let folder = Path::new(".");
    let root = fs::canonicalize(folder).map_err(|error| Failure::io("read", folder, &error))?;
    let names = files::entries(folder)?.into_iter().filter_map(|entry| entry.file_name().into_string().ok());
    let names = names.filter(|name| [".yaml", ".yml", ".json"].iter().any(|end| name.ends_with(end)));

    let (charts, flags) = (Charts::default(), ChartArgs { is_plugin: true, ..ChartArgs::default() });
    let mut result = Folder::default();
    // The namespace and name of each cluster, with its file.
    let mut known: Vec<((String, String), String)> = Vec::new();
    for name in names {
        let path = Path::new(&name);
        let target = fs::canonicalize(path).map_err(|error| Failure::io("read", path, &error))?;
        if !target.starts_with(&root) {
            return Err(Failure::new(format!("{name} is a link that leads out of the Application's folder")));
        }
        let text = &files::read_text(&name)?;
        if !objects::is_manifests(text) {
            return Err(Failure::new(format!("{name} has no manifests; move it into another folder")));
        }
        let replaced = stream::replace_with(clusters, &name, text, &loader(&charts, &flags, &name))?;
        if !replaced.text.starts_with("---") {
            result.text.push_str("---\n");
        }
        result.text.push_str(&replaced.text);
        if !replaced.text.ends_with('\n') {
            result.text.push('\n');
        }
        for cluster in replaced.clusters {
            let place = (cluster.namespace, cluster.name);
            // Two in one file have a finding.
            let is_same = |(known, file): &&((String, String), String)| *known == place && *file != name;
            if let Some((_, other)) = known.iter().find(is_same).filter(|_| !place.1.is_empty()) {
                let message = format!("the cluster {} is in {other} and again in {name}; rename one of them", place.1);
                return Err(Failure::new(message));
            }
            known.push((place, name.clone()));
            result.values.push(cluster.values);
        }
        result.findings.extend(replaced.findings);
    }
    Ok(result)
}
