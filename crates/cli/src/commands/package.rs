//! `rqchart package`: the chart as an archive.

pub(crate) mod check;

use std::path::{Path, PathBuf};

use clap::{ArgAction, Args};
use rqchart::internal::chart::archive;

use crate::failure::Failure;
use crate::flags::ChartArgs;
use crate::input::{chart, files, helmignore};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(disable_version_flag = true)]
#[command(mut_arg("chart", |arg| arg.help("Folder of a chart to package instead of the built-in one")))]
pub(crate) struct PackageArgs {
    #[command(flatten)]
    pub(crate) chart: ChartArgs,
    /// Replace the chart's values.yaml by this file, or - for standard input
    #[arg(short = 'f', long, value_name = "FILE")]
    pub(crate) values: Option<String>,
    /// Version of the chart, instead of the one in its Chart.yaml
    #[arg(long, value_name = "VERSION")]
    pub(crate) version: Option<String>,
    /// Version of rqlite: the appVersion, which is the default tag of the image
    #[arg(long, value_name = "VERSION")]
    pub(crate) app_version: Option<String>,
    /// Print the version of rqchart, as the other subcommands do
    #[arg(short = 'V', action = ArgAction::Version, hide = true)]
    pub(crate) program_version: Option<bool>,
    /// Folder for the archive
    #[arg(short, long, value_name = "DIR", default_value = ".")]
    pub(crate) destination: PathBuf,
}

pub(crate) fn run(args: &PackageArgs) -> Result<Verdict, Failure> {
    let mut chart = chart::load(&args.chart)?;
    if let Some(folder) = args.chart.path.as_ref().filter(|path| path.is_dir()) {
        chart = helmignore::apply(&chart, folder)?;
    }
    if let Some(name) = &args.values {
        let text = files::check_pipe(name, files::read_text(name)?)?;
        let findings = check::values(&chart, files::display_name(name), &text)?;
        report::findings(&findings);
        if Verdict::from_findings(&findings, false) == Verdict::Findings {
            return Ok(Verdict::Findings);
        }
        chart = chart.with_values(&text);
    }
    if args.version.is_some() || args.app_version.is_some() {
        let changed = chart.with_versions(args.version.as_deref(), args.app_version.as_deref());
        chart = changed.map_err(|error| Failure::new(error.to_string()))?;
    }
    if args.app_version.is_some() && chart.extends_built_in() {
        check::warn_of_app_version(&chart.info().app_version);
    }
    if args.chart.path.is_some() {
        check::warn(&chart);
    }
    check::warn_of_version(&chart.info().version);
    let (name, bytes) = (archive::file_name(&chart), archive::pack(&chart));
    chart::unpack(Path::new(&name), &bytes)?; // it may be too large
    output::write_files(&args.destination, vec![(name.clone(), bytes)])?;
    output::print(&format!("{}\n", args.destination.join(name).display()))?;
    Ok(Verdict::Fine)
}
