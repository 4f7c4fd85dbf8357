//! `rqchart lint`: values or manifests → findings.

mod files;

use std::env;
use std::io::{self, IsTerminal as _};
use std::path::{Path, PathBuf};

use clap::{Args, ValueEnum};

use crate::failure::Failure;
use crate::flags::{FindingArgs, PlaceArgs, ValueArgs};
use crate::fleet::{self, Fleet, Options};
use crate::output;
use crate::release::{Operation, Releases};
use crate::render::notes;
use crate::report::{self, Checked, Repository};
use crate::verdict::Verdict;

#[derive(Debug, Args)]
pub(crate) struct LintArgs {
    /// Output format
    #[arg(short, long, value_enum, default_value_t = ReportFormat::Text)]
    pub(crate) output: ReportFormat,
    /// Check all releases in this folder (see template --fleet)
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["targets", "from_link"])]
    pub(crate) fleet: Option<PathBuf>,
    #[command(flatten)]
    pub(crate) findings: FindingArgs,
    /// Files to check, or the release's name. An argument is a file if it ends in .yaml, .yml or .json, or contains a slash [default name: the file's, or rqlite]
    #[arg(value_name = "FILE|RELEASE")]
    pub(crate) targets: Vec<String>,
    // After the others, because its heading applies to all arguments that follow.
    #[command(flatten)]
    pub(crate) place: PlaceArgs,
    #[command(flatten)]
    pub(crate) values: ValueArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum ReportFormat {
    /// For reading
    Text,
    /// For programs
    Json,
    /// Annotations of GitHub Actions
    Github,
    /// SARIF 2.1.0, for code scanning
    Sarif,
    /// Code Quality report of GitLab
    Gitlab,
    /// JUnit XML, for test reports
    Junit,
}

pub(crate) fn run(args: &LintArgs) -> Result<Verdict, Failure> {
    if let Some(folder) = &args.fleet {
        let options = Options { place: &args.place, values: &args.values, findings: &args.findings, no_hooks: false };
        let report = fleet::lint(&Fleet::read(folder, &args.values)?, &options)?;
        if args.output == ReportFormat::Text {
            report.print("");
            confirm_if_clean(report.checked());
        } else {
            print(args, report.checked(), true)?;
            report.print_notes("");
        }
        return Ok(report.verdict());
    }
    let (files, names): (Vec<&str>, Vec<&str>) =
        args.targets.iter().map(String::as_str).partition(|name| is_file(name));
    if let [first, second, ..] = names[..] {
        return Err(Failure::new(format!(
            "there can be one release name, not both {first:?} and {second:?}; files end in .yaml, .yml or .json, or contain a slash"
        )));
    }
    let release = names.first().copied();
    let (mut checked, mut notes) = if files.is_empty() {
        let (mut checked, mut notes) = check_values(args, release)?;
        let path = release.filter(|name| args.values.is_empty() && Path::new(name).exists());
        let path = path.filter(|name| !Path::new(name).join("Chart.yaml").exists());
        let unread = path.and_then(files::unread_values);
        let note = |name| format!("{name} was taken for the name of a release; to check its files, write {name}/");
        notes.extend(path.filter(|name| unread.is_none() && Path::new(name).is_dir()).map(note));
        checked.findings.extend(unread);
        (vec![checked], notes)
    } else {
        files::check(args, release, &files)?
    };
    notes.extend(args.findings.notes(&checked.iter().flat_map(|checked| &checked.findings).collect::<Vec<_>>()));
    for checked in &mut checked {
        checked.findings = args.findings.filter(std::mem::take(&mut checked.findings));
    }
    print(args, &checked, !files.is_empty())?;
    for note in &notes {
        report::note(note);
    }
    let has_failed = |checked: &Checked| args.findings.verdict(&checked.findings) == Verdict::Findings;
    Ok(if checked.iter().any(has_failed) { Verdict::Findings } else { Verdict::Fine })
}

/// Returns whether an argument names a file. Names of releases look different.
fn is_file(argument: &str) -> bool {
    argument == "-" || argument.contains('/') || [".yaml", ".yml", ".json"].iter().any(|end| argument.ends_with(end))
}

/// Checks the values of a single release, which come from flags. Also returns notes.
fn check_values(args: &LintArgs, name: Option<&str>) -> Result<(Checked, Vec<String>), Failure> {
    let releases = Releases::read(&args.place, &args.values)?;
    let release = releases.single(name)?;
    let rendered = release.run(Operation::Lint)?;
    let (notes, mut findings) = (notes::find(&rendered), rendered.findings);
    findings.extend(name.filter(|_| !release.names_chart()).and_then(files::unread_chart));
    Ok((Checked { file: args.values.files.last().cloned(), findings }, notes))
}

/// Tells a person that the command has run. Programs get no output without findings.
fn confirm_if_clean(checked: &[Checked]) {
    if io::stderr().is_terminal() && checked.iter().all(|checked| checked.findings.is_empty()) {
        report::lines("No problems found.");
    }
}

fn print(args: &LintArgs, checked: &[Checked], are_files: bool) -> Result<(), Failure> {
    let repository = || Repository::find(&env::current_dir().unwrap_or_default());
    output::print(&match args.output {
        ReportFormat::Text => {
            if are_files {
                report::findings_of_files(checked);
            } else {
                report::findings(&checked[0].findings);
            }
            confirm_if_clean(checked);
            return Ok(());
        }
        ReportFormat::Json if are_files => report::json::report_files(checked),
        ReportFormat::Json => report::json::report(&checked[0].findings),
        ReportFormat::Github => report::github::report(checked, &repository()),
        ReportFormat::Sarif => report::sarif::report(checked, &repository()),
        ReportFormat::Gitlab => report::gitlab::report(checked, &repository()),
        ReportFormat::Junit => report::junit::report(checked, args.findings.strict),
    })
}
