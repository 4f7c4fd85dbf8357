//! `rqchart template`: values → manifests.

use std::path::PathBuf;

use clap::{Args, ValueEnum};
use rqchart::Document;
use rqchart::internal::bundle::{files, stream};
use rqchart::internal::objects;
use serde_json::json;

use crate::failure::Failure;
use crate::flags::{FindingArgs, ReleaseArgs, ValueArgs, helm_variables};
use crate::fleet::{self, Fleet, Options};
use crate::output::release_folder::{Owner, ReleaseFolder};
use crate::release::{Operation, Releases};
use crate::render::{hooks, notes};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
pub(crate) struct TemplateArgs {
    /// Print only the manifests of this template, such as templates/statefulset.yaml
    #[arg(short, long, value_name = "TEMPLATE")]
    pub(crate) show_only: Vec<String>,
    /// Write one file for each template and a Kustomization into this folder, and remove obsolete files
    #[arg(long, value_name = "DIR")]
    pub(crate) output_dir: Option<PathBuf>,
    /// Render many releases: each YAML file below this folder describes one, with the values.yaml of its folders
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["name", "from_link", "show_only"])]
    pub(crate) fleet: Option<PathBuf>,
    /// Leave out the Helm hooks, which kubectl would run at once
    #[arg(long, overrides_with = "no_hooks")]
    pub(crate) no_hooks: bool,
    /// Output format
    #[arg(short, long, value_enum, default_value_t = ManifestFormat::Yaml)]
    pub(crate) output: ManifestFormat,
    #[command(flatten)]
    pub(crate) findings: FindingArgs,
    // After the others, because its heading applies to all arguments that follow.
    #[command(flatten)]
    pub(crate) release: ReleaseArgs,
    #[command(flatten)]
    pub(crate) values: ValueArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ManifestFormat {
    /// YAML documents, separated by ---
    Yaml,
    /// One object of kind List
    Json,
}

pub(crate) fn run(args: &TemplateArgs) -> Result<Verdict, Failure> {
    if args.output_dir.is_some() && args.output == ManifestFormat::Json {
        return Err(Failure::new("--output-dir writes YAML only"));
    }
    if let Some(folder) = &args.fleet {
        return run_fleet(&Fleet::read(folder, &args.values)?, args);
    }
    let releases = Releases::read(&args.release.place, &args.values)?;
    let release = releases.single(args.release.name.as_deref())?;
    let chart_name = release.chart().info().name.clone();
    let mut rendered = release.run(Operation::Render)?;
    if let Some(topology) = &rendered.topology {
        helm_variables::warn_of_namespace(args.release.place.namespace.as_deref(), &topology.namespace);
    }
    let note = notes::about_secrets(&rendered);
    let findings = args.findings.filter(rendered.findings);
    report::findings(&findings);
    let verdict = args.findings.verdict(&findings);
    if verdict == Verdict::Findings {
        return Ok(verdict);
    }
    if let Some(note) = note {
        report::note(&note);
    }
    if args.no_hooks {
        hooks::leave_out(&mut rendered.documents);
    } else if args.show_only.is_empty() {
        hooks::warn(&rendered.documents);
    }
    let documents = select(&rendered.documents, &chart_name, &args.show_only)?;
    match &args.output_dir {
        Some(dir) => {
            let owner = rendered.topology.as_deref().map(Owner::of).expect("values without errors have one");
            let (files, is_complete) = (files(&documents, &chart_name), args.show_only.is_empty());
            output::change_files(dir, |dir| ReleaseFolder::find(dir, &chart_name, &owner).changes(files, is_complete))?;
        }
        None => output::print(&text(&documents, &chart_name, args.output))?,
    }
    Ok(verdict)
}

fn run_fleet(fleet: &Fleet, args: &TemplateArgs) -> Result<Verdict, Failure> {
    let options =
        Options { place: &args.release.place, values: &args.values, findings: &args.findings, no_hooks: args.no_hooks };
    match &args.output_dir {
        Some(dir) => fleet::write(fleet, &options, dir),
        None => fleet::print(fleet, &options, |rendered, chart_name| {
            text(&rendered.documents.iter().collect::<Vec<_>>(), chart_name, args.output)
        }),
    }
}

/// Returns the text to print for documents.
fn text(documents: &[&Document], chart_name: &str, format: ManifestFormat) -> String {
    match format {
        ManifestFormat::Yaml => stream(documents, chart_name),
        ManifestFormat::Json => json_list(documents),
    }
}

/// Returns the documents of the templates that `--show-only` names, or all documents.
fn select<'a>(documents: &'a [Document], chart_name: &str, show_only: &[String]) -> Result<Vec<&'a Document>, Failure> {
    let matches = |document: &Document, pattern: &str| {
        let pattern = pattern.strip_suffix(".tera").unwrap_or(pattern);
        let pattern = pattern.strip_prefix(chart_name).and_then(|rest| rest.strip_prefix('/')).unwrap_or(pattern);
        document.template == pattern || document.template.strip_prefix("templates/") == Some(pattern)
    };
    if let Some(unknown) = show_only.iter().find(|pattern| !documents.iter().any(|document| matches(document, pattern)))
    {
        let mut templates: Vec<&str> = documents.iter().map(|document| document.template.as_str()).collect();
        templates.dedup();
        let templates = templates.join(", ");
        return Err(Failure::new(format!("{unknown:?} has rendered nothing; these templates have: {templates}")));
    }
    let is_selected =
        |document: &&Document| show_only.is_empty() || show_only.iter().any(|pattern| matches(document, pattern));
    Ok(documents.iter().filter(is_selected).collect())
}

/// Returns the documents as one object of kind `List`.
fn json_list(documents: &[&Document]) -> String {
    let documents: Vec<Document> = documents.iter().copied().cloned().collect();
    let manifests =
        objects::parse(&documents).expect("rendering has parsed those of an edited chart, tests those of ours");
    let items: Vec<_> = manifests.into_iter().map(|manifest| manifest.object).collect();
    format!("{:#}\n", json!({ "apiVersion": "v1", "kind": "List", "items": items }))
}
