//! `rqchart import`: the settings of another tool → values.

use clap::{Args, Subcommand};
use rqchart::import::helm::{self, PodPasswords};
use rqchart::values::{self, Layer};
use rqchart_core::plan::quoted;

use crate::failure::Failure;
use crate::input::{files, random};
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
}

#[derive(Debug, Args)]
pub(crate) struct HelmArgs {
    /// YAML file with values of the official chart, or - for standard input; later files win
    #[arg(value_name = "FILE", required_unless_present = "values")]
    pub(crate) files: Vec<String>,
    /// The same, as for helm install
    #[arg(short = 'f', long, value_name = "FILE", value_delimiter = ',')]
    pub(crate) values: Vec<String>,
    /// Print the manifests of the Secrets that the values name, instead of the values
    #[arg(long)]
    pub(crate) secrets: bool,
}

pub(crate) fn run(args: &ImportArgs) -> Result<Verdict, Failure> {
    let Format::Helm(args) = &args.format;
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
    let imported = match helm::convert(&merged) {
        Ok(imported) => imported,
        Err(findings) => {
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
        let names: Vec<_> = names.iter().map(|name| quoted(name)).collect();
        output::print(&imported.values(&format!("rqchart import helm {}", names.join(" "))))?;
    }
    Ok(Verdict::Fine)
}
