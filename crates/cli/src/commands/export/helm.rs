//! `rqchart export helm`: a release as a chart for Helm.

use std::fs;
use std::path::{Path, PathBuf};

use clap::Args;
use rqchart::internal::export::helm;
use rqchart::internal::objects;
use rqchart::internal::parts::helm_findings;
use rqchart_core::settings::DnsLabel;

use crate::failure::Failure;
use crate::flags::{ReleaseArgs, ValueArgs, helm_variables};
use crate::input::chart;
use crate::output::{self, Changes};
use crate::release::{Operation, Releases};
use crate::report;
use crate::verdict::Verdict;

#[derive(Debug, Args)]
pub(crate) struct HelmArgs {
    /// Folder for the chart. An earlier chart of the same release in it is replaced; your own files stay
    #[arg(short, long, value_name = "DIR")]
    pub(crate) destination: PathBuf,
    /// Version of the exported chart, such as 1.4.0 [default: the version of your chart, of the chart in DIR, or of the built-in chart]
    #[arg(long, value_name = "VERSION", value_parser = chart::parse_version)]
    pub(crate) chart_version: Option<String>,
    /// Name of the exported chart. In a registry, each release needs a different name [default: the name of your chart, of the chart in DIR, or of the built-in chart]
    #[arg(long, value_name = "NAME", value_parser = parse_name)]
    pub(crate) chart_name: Option<String>,
    /// Treat warnings as errors
    #[arg(long)]
    pub(crate) strict: bool,
    // After the others, because its heading applies to all arguments that follow.
    #[command(flatten)]
    pub(crate) release: ReleaseArgs,
    #[command(flatten)]
    pub(crate) values: ValueArgs,
}

pub(super) fn run(args: &HelmArgs) -> Result<Verdict, Failure> {
    let releases = Releases::read(&args.release.place, &args.values)?;
    let release = releases.single(args.release.name.as_deref())?;
    let mut info = release.chart().info().clone();
    // The manifests keep their labels, so a new name or version alone restarts nothing.
    let kept = earlier_description(&args.destination).filter(|_| !release.names_chart()).unwrap_or_default();
    let choose = |flag: &Option<String>, kept: String| flag.clone().or(Some(kept).filter(|it| !it.is_empty()));
    info.name = choose(&args.chart_name, kept.name).unwrap_or(info.name);
    info.version = choose(&args.chart_version, kept.version).unwrap_or(info.version);
    let rendered = release.run(Operation::Render)?;
    let mut findings = rendered.findings;
    let name = rendered.topology.as_ref().and_then(|topology| helm::check_release_name(&topology.release));
    findings.extend(name);
    findings.extend(helm_findings(&objects::parse(&rendered.documents).unwrap_or_default()));
    report::findings(&findings);
    let verdict = Verdict::from_findings(&findings, args.strict);
    let Some(topology) = rendered.topology.filter(|_| verdict == Verdict::Fine) else { return Ok(verdict) };
    helm_variables::warn_of_namespace(args.release.place.namespace.as_deref(), &topology.namespace);
    let files = helm::chart_files(&topology, &rendered.documents, &info);
    check_folder(&args.destination, &files)?;
    let changes = |dir: &Path| Changes { obsolete: obsolete(dir, &files), files, notes: Vec::new() };
    output::change_files(&args.destination, changes)?;
    Ok(verdict)
}

/// A registry has the name in the path of the chart.
fn parse_name(text: &str) -> Result<String, &'static str> {
    DnsLabel::new(text).map(|_| text.to_owned()).ok_or("write lowercase letters, digits and `-`, such as shop-db")
}

#[derive(Default, serde::Deserialize)]
#[serde(default)]
struct Description {
    name: String,
    version: String,
}

/// Reads the `Chart.yaml` of a folder.
fn earlier_description(dir: &Path) -> Option<Description> {
    serde_yaml::from_str(&fs::read_to_string(dir.join("Chart.yaml")).ok()?).ok()
}

/// Returns an error if the folder has files that the new chart would overwrite, unless they are an earlier chart of the release.
fn check_folder(dir: &Path, files: &[(String, String)]) -> Result<(), Failure> {
    let (name, new) = files.first().expect("it is Chart.yaml");
    let in_use = |reason: &str| Err(Failure::new(format!("{} {reason}: use another folder", dir.display())));
    match fs::read_to_string(dir.join(name)).as_deref().map(helm::exported_release) {
        Ok(release) if release == helm::exported_release(new) => Ok(()),
        Ok(Some(release)) => in_use(&format!("has the chart of the release {release}")),
        Ok(None) => in_use("has a chart that is not from rqchart export helm"),
        Err(_) => match files.iter().find(|(name, _)| dir.join(name).exists()) {
            Some((name, _)) => in_use(&format!("has no exported chart, but already a file {name}")),
            None => Ok(()),
        },
    }
}

/// Returns the files of an earlier chart that the new one doesn't have: templates that only include a manifest, and these
/// manifests.
fn obsolete(dir: &Path, files: &[(String, String)]) -> Vec<String> {
    let entries = fs::read_dir(dir.join("templates")).into_iter().flatten().flatten();
    let names = entries.filter_map(|entry| entry.file_name().into_string().ok());
    let is_obsolete = |name: &String| {
        let path = format!("templates/{name}");
        let is_include = fs::read_to_string(dir.join(&path)).is_ok_and(|text| helm::is_include(&path, &text));
        is_include && !files.iter().any(|(kept, _)| *kept == path)
    };
    let paths = names.filter(is_obsolete).flat_map(|name| [format!("templates/{name}"), format!("manifests/{name}")]);
    paths.filter(|path| dir.join(path).is_file()).collect()
}
