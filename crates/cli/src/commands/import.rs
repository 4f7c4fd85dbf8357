//! `rqchart import`: the settings of another tool → values.

use clap::{Args, Subcommand};
use rqchart::internal::import::helm::{self, PodPasswords};
use rqchart::internal::import::{Shape, manifests};
use rqchart::internal::objects;
use rqchart::internal::plan::{scripts_of, unseen_kinds};
use rqchart::values::{self, Layer};
use rqchart::{Findings, Manifest};
use rqchart_core::internal::plan::quoted;
use serde_json::json;

use crate::failure::Failure;
use crate::flags::ContextArgs;
use crate::input::{files, random};
use crate::plan::kubectl::Kubectl;
use crate::plan::live;
use crate::plan::side::Side;
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    #[command(subcommand)]
    pub(crate) format: Format,
}

#[derive(Debug, Subcommand)]
pub(crate) enum Format {
    /// Convert values of the official Helm chart for rqlite, and print values for rqchart
    Helm(HelmArgs),
    /// Derive values from manifests: those of rqchart, of the official chart, or a hand-written StatefulSet or Deployment
    Manifests(ManifestArgs),
}

#[derive(Debug, Args)]
pub(crate) struct ManifestArgs {
    /// File or folder with manifests, or - for standard input
    #[arg(value_name = "FILE", required_unless_present = "from_cluster")]
    file: Option<String>,
    /// Read the manifests from the cluster with kubectl get
    #[arg(long, conflicts_with = "file", requires = "release")]
    from_cluster: bool,
    /// Name of the release or of its StatefulSet or Deployment [default: the only one in FILE]
    #[arg(short, long, value_name = "RELEASE")]
    release: Option<String>,
    /// Namespace of the release in the cluster [default: default]
    #[arg(short, long, requires = "from_cluster")]
    namespace: Option<String>,
    #[command(flatten)]
    cluster: ContextArgs,
}

#[derive(Debug, Args)]
pub(crate) struct HelmArgs {
    /// YAML file with values of the official chart, a HelmRelease, HelmChart or Application, or - for standard input; later files win
    #[expect(clippy::doc_markdown, reason = "this is help text")]
    #[arg(value_name = "FILE", required_unless_present = "values")]
    pub(crate) files: Vec<String>,
    /// Another way to name such a file, as in helm install
    #[arg(short = 'f', long, value_name = "FILE", value_delimiter = ',')]
    pub(crate) values: Vec<String>,
    /// Print the manifests of the Secrets that the values name, instead of the values
    #[arg(long)]
    pub(crate) secrets: bool,
    /// Name of the new release; it is the prefix of the Secrets' names [default: rqlite]
    #[arg(short, long, value_name = "RELEASE")]
    pub(crate) release: Option<String>,
}

pub(crate) fn run(args: &ImportArgs) -> Result<Verdict, Failure> {
    match &args.format {
        Format::Helm(args) => from_helm(args),
        Format::Manifests(args) => from_manifests(args),
    }
}

fn from_manifests(args: &ManifestArgs) -> Result<Verdict, Failure> {
    let objects = match (&args.file, &args.release) {
        (Some(file), _) => match Side::read(file)? {
            Side::Manifests(objects, _) => objects.map_err(Findings::from_iter),
            Side::Values(files) => {
                return Err(no_manifests(file, Shape::from_text(&String::from_utf8_lossy(&files[0].1))));
            }
            Side::Chart(..) => return Err(no_manifests(file, Some(Shape::Chart))),
            Side::Clusters(..) => return Err(no_manifests(file, Some(Shape::RqliteCluster))),
        },
        (None, name) => Ok(read_cluster(name.as_deref().unwrap_or_default(), args)?),
    };
    // With --from-cluster, all kinds were asked for.
    let unseen = objects.as_deref().ok().filter(|_| args.file.is_some()).and_then(unseen_kinds);
    match objects.and_then(|objects| manifests::convert(&objects, args.release.as_deref())) {
        Ok(mut imported) => {
            if let Some(unseen) = unseen {
                report::warning("the values may lack settings: see their comments, or use --from-cluster");
                imported.notes.push(unseen);
            }
            if !imported.differences.is_empty() {
                report::warning("not everything was carried over: see the comments in the values");
            }
            output::print(&imported.text()).map(|()| Verdict::Fine)
        }
        Err(findings) => {
            report::findings(findings.details());
            Ok(Verdict::Findings)
        }
    }
}

fn no_manifests(file: &str, shape: Option<Shape>) -> Failure {
    Failure::new(match shape.filter(|shape| !shape.is_for_manifests()).map(Shape::error) {
        Some(found) => format!("{file} has no manifests: {}. {}", found.message, found.hint.unwrap_or_default()),
        None => format!("{file} has no manifests. For values of the official chart, use rqchart import helm"),
    })
}

fn read_cluster(name: &str, args: &ManifestArgs) -> Result<Vec<Manifest>, Failure> {
    // A hand-written StatefulSet has no label of a release, so it is looked for by its name, too.
    let set = json!({ "apiVersion": "apps/v1", "kind": "StatefulSet", "metadata": { "name": name } });
    let set = objects::parse_text("--release", &set.to_string()).map_err(|findings| Failure::findings(&findings))?;
    let (kubectl, namespace) = (Kubectl(&args.cluster), args.namespace.as_deref().unwrap_or("default").to_owned());
    kubectl.check_target(args.namespace.as_deref(), &namespace)?;
    let release = live::ReleaseQuery { kubectl, name: name.to_owned(), namespace, is_explicit: true };
    let mut found = report::while_working("Asking the cluster", || live::objects(&release, &set, true))?;
    if found.objects.iter().all(|object| scripts_of(object).is_none()) {
        let all = report::while_working("Asking the cluster", || live::namespace_objects(&release))?;
        found.add(manifests::select(&all.objects, name), all.forbidden);
    }
    for forbidden in
        found.forbidden.iter().filter(|forbidden| !["Secret", "PersistentVolume"].contains(&forbidden.kind.as_str()))
    {
        report::warning(&format!("the values lack the settings of {} objects: {}", forbidden.kind, forbidden.reason));
    }
    Ok(found.objects)
}

fn from_helm(args: &HelmArgs) -> Result<Verdict, Failure> {
    let names: Vec<&String> = args.files.iter().chain(&args.values).collect();
    let (mut texts, mut failures) = (Vec::new(), Vec::new());
    for name in &names {
        match files::read(name) {
            Ok(text) if text.trim_ascii().is_empty() => {
                failures.push(format!("{} is empty; for the chart's defaults write `{{}}`", files::display_name(name)));
            }
            Ok(text) => texts.push(text),
            Err(failure) => failures.push(failure.to_string()),
        }
    }
    if !failures.is_empty() {
        return Err(Failure::list(&failures));
    }
    let layers = names.iter().zip(&texts).map(|(name, text)| Layer::File { name: files::display_name(name), text });
    let merged = values::merge(&layers.collect::<Vec<_>>());
    let imported = match helm::convert(&merged, args.release.as_deref()) {
        Ok(imported) => imported,
        Err(findings) => {
            let mut findings = Vec::from_iter(findings);
            rqchart::internal::mark_free_text(&mut findings, &merged);
            report::findings(&findings);
            return Ok(Verdict::Findings);
        }
    };
    if args.secrets {
        let passwords =
            PodPasswords { probe: random::password()?, member: random::password()?, backup: random::password()? };
        let secrets = imported.secrets(&passwords);
        if secrets.is_empty() {
            report::warning("these values need no Secrets");
        }
        output::print(&secrets)?;
    } else {
        let mut names: Vec<_> = names.iter().map(|name| quoted(name)).collect();
        names.extend(args.release.iter().map(|release| format!("-r {}", quoted(release))));
        output::print(&imported.values(&format!("rqchart import helm {}", names.join(" "))))?;
    }
    Ok(Verdict::Fine)
}
