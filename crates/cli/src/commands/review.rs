//! `rqchart review`: what a pull request does to all releases of a repository.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use clap::{Args, ValueEnum};
use rqchart_core::plan::PlanVerdict;

use crate::failure::Failure;
use crate::flags::{ContextArgs, FindingArgs, PlaceArgs, ValueArgs};
use crate::input::boundary;
use crate::render::parallel;
use crate::report::{self, Checked};
use crate::review::change::{Change, Planner, ReviewVerdict};
use crate::review::comment::Review;
use crate::review::commit::Checkout;
use crate::review::inputs::{self, Assumption, Inputs};
use crate::review::{pairs, releases};
use crate::verdict::Verdict;
use crate::{fleet, output};

#[derive(Debug, Args)]
#[command(args_override_self = true)] // a script adds its --fail-on after the flags of its user
#[command(after_help = "Exit codes: 0 safe, 1 a release has no plan, 2 could not run, 3 needs steps, 4 dangerous.")]
pub(crate) struct ReviewArgs {
    /// Commit before the change, such as origin/main. With three dots, as in origin/main..., its merge base with HEAD
    #[arg(value_name = "COMMIT")]
    commit: String,
    /// Values files or manifests, one for each release. Quote patterns, so that they match deleted files too: 'clusters/*.yaml'
    #[arg(value_name = "PATTERN", required_unless_present = "fleet")]
    patterns: Vec<PathBuf>,
    /// Compare all releases in this folder (see template --fleet)
    #[arg(long, value_name = "FOLDER", conflicts_with_all = ["patterns", "release", "from_link"])]
    fleet: Option<PathBuf>,
    /// File or pattern with values for all releases. Each release's own file overrides them
    #[arg(long, value_name = "PATTERN")]
    shared_values: Vec<PathBuf>,
    /// Fail for this verdict and worse ones; a release without a plan is the worst
    #[arg(long, value_name = "VERDICT", value_enum, default_value_t = FailOn::Steps)]
    fail_on: FailOn,
    /// Also write the review to this file, shortened to fit into a comment
    #[arg(long, value_name = "FILE")]
    comment_file: Option<PathBuf>,
    /// Write the worst verdict to this file: unchanged, safe, needs-steps, dangerous or no-plan
    #[arg(long, value_name = "FILE")]
    verdict_file: Option<PathBuf>,
    #[command(flatten)]
    findings: FindingArgs,
    /// Use this name for every release [default: the name of its file, up to the first dot]
    #[arg(short, long, value_name = "RELEASE", help_heading = "Release")]
    release: Option<String>,
    // After the others, because its heading applies to all arguments that follow.
    #[command(flatten)]
    place: PlaceArgs,
    #[command(flatten)]
    values: ValueArgs,
    #[command(flatten)]
    cluster: ContextArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum FailOn {
    /// 0 for every verdict
    Never,
    /// 3 if a change needs steps, 4 if one is dangerous, and 1 if one has no plan
    #[value(alias = "needs-steps")]
    Steps,
    /// 4 if a change is dangerous, and 1 if one has no plan because of its new side
    Dangerous,
}

pub(crate) fn run(args: &ReviewArgs) -> Result<Verdict, Failure> {
    let checkout = Arc::new(report::while_working("Reading the old commit", || Checkout::new(&args.commit))?);
    let inputs = inputs::find(&checkout, &args.shared_values, &args.values, &args.place)?;
    if let Some(folder) = &args.fleet {
        fleet::warn_of_outer_values(
            folder,
            args.values.files.iter().map(Path::new).chain(args.shared_values.iter().map(PathBuf::as_path)),
        );
    }
    let list = |inputs: &Inputs| match &args.fleet {
        Some(folder) => releases::read_fleet(&checkout, inputs, folder),
        None => releases::match_patterns(&checkout, inputs, &args.patterns, args.release.as_deref()),
    };
    let pairs = pairs::pair(list(&inputs.old)?, list(&inputs.new)?);
    if pairs.is_empty() {
        let paths: Vec<_> = args.fleet.iter().chain(&args.patterns).map(|path| path.display().to_string()).collect();
        return Err(Failure::new(format!("neither side has a release in {}: correct the path", paths.join(" "))));
    }
    let planner = Planner { inputs: &inputs, findings: &args.findings, context: args.cluster.printed() };
    let changes = report::while_working("Comparing the releases", || parallel::map(&pairs, |it| planner.change(it)));
    let changes: Vec<_> = changes.into_iter().flatten().collect();
    print_problems(&changes);

    // A pull request that repairs a broken file must be able to pass.
    let counted = changes.iter().filter(|it| args.fail_on != FailOn::Dangerous || !it.has_broken_old_side());
    let verdict = counted.map(Change::verdict).max().unwrap_or(ReviewVerdict::Unchanged);

    let skipped = checkout.skipped().into_iter().map(Assumption::Skipped);
    let overrides_charts = inputs.new.charts.has_overridden();
    let mut review = Review::new(changes, pairs.len(), inputs.into_assumptions().chain(skipped).collect());
    review.overrides_charts = overrides_charts;
    review.is_behind = checkout.is_ahead();
    let write = |path: &PathBuf, text| {
        boundary::check_report(path)?;
        fs::write(path, text).map_err(|error| Failure::io("write", path, &error))
    };
    args.comment_file.iter().try_for_each(|path| write(path, review.comment()))?;
    args.verdict_file.iter().try_for_each(|path| write(path, review.verdict().id() + "\n"))?;
    output::print(&review.markdown())?;
    Ok(match (verdict, args.fail_on) {
        (ReviewVerdict::NoPlan, FailOn::Steps | FailOn::Dangerous) => Verdict::Findings,
        (ReviewVerdict::Planned(PlanVerdict::Dangerous), FailOn::Steps | FailOn::Dangerous) => Verdict::Dangerous,
        (ReviewVerdict::Planned(PlanVerdict::NeedsSteps), FailOn::Steps) => Verdict::NeedsSteps,
        _ => Verdict::Fine,
    })
}

/// Prints findings and failures. Those that releases share are printed once.
fn print_problems(changes: &[Change]) {
    let check = |it: &Change| Checked { file: Some(it.path.display().to_string()), findings: it.findings.clone() };
    report::findings_of_files(&changes.iter().map(check).collect::<Vec<_>>());
    let mut printed = BTreeSet::new();
    for change in changes {
        let Err(reason) = &change.plan else { continue };
        if let Some(failure) = reason.failure.as_ref().filter(|failure| printed.insert(failure.to_string())) {
            report::failure(&Failure::new(format!("the {} side of {}: {failure}", reason.side, change.path.display())));
        }
    }
}
