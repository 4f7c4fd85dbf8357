//! `rqchart test`: tests values on a cluster, with a temporary release.

use clap::{Args, ValueEnum};
use rqchart_live::Progress;
use rqchart_live::internal::{CaseOutcome, CaseResult};

use crate::failure::Failure;
use crate::flags::{ChartArgs, FindingArgs, PlaceArgs, ValueArgs};
use crate::live::{self, ConnectionArgs, allow};
use crate::release::{Operation, Releases};
use crate::report::junit::{self, Ending};
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
#[command(
    after_help = "Exit codes: 0 no case has failed, 1 a case has failed or the values have errors, 2 could not run."
)]
pub(crate) struct TestArgs {
    /// Output format
    #[arg(short, long, value_enum, default_value_t = Format::Text)]
    output: Format,
    #[command(flatten)]
    chart: ChartArgs,
    /// Treat warnings as errors
    #[arg(long)]
    strict: bool,
    /// Hide a warning about the values, or accept a failed preflight check, such as no-node if an autoscaler adds nodes
    #[arg(long, value_name = "ID", value_delimiter = ',', value_parser = allow::parse)]
    allow: Vec<String>,
    // After the others, because their headings apply to all arguments that follow.
    #[command(flatten)]
    values: ValueArgs,
    #[command(flatten)]
    connection: ConnectionArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Format {
    /// One line for each case
    Text,
    /// JUnit XML; the lines go to standard error
    Junit,
}

pub(crate) fn run(args: &TestArgs) -> Result<Verdict, Failure> {
    let releases = Releases::read(&PlaceArgs { chart: args.chart.clone(), ..PlaceArgs::default() }, &args.values)?;
    let release = releases.single(None)?;
    let rendered = release.run(Operation::Render)?;
    let rules = FindingArgs { strict: args.strict, allow: allow::warnings(&args.allow), show_values: false };
    let findings = rules.filter(rendered.findings);
    report::findings(&findings);
    if rules.verdict(&findings) == Verdict::Findings {
        return Ok(Verdict::Findings);
    }
    let only_waits = |progress: Progress<'_>| {
        if matches!(progress, Progress::Waiting(_)) {
            live::show(progress);
        }
    };
    args.connection.run_with(only_waits, async |cluster| {
        live::name_cluster(&cluster);
        let mut trial = cluster.prepare_trial(&release.renderer, release.values().values()).await?;
        trial.allow = allow::obstacles(&args.allow);
        report::note(&format!("testing with the release {} in {}", trial.release, cluster.namespace()));
        trial.left_out.extend((!releases.sources.application.is_empty()).then(|| "the manifests of -f".to_owned()));
        if !trial.left_out.is_empty() {
            report::note(&format!("the test leaves out {}", trial.left_out.join(", ")));
        }
        let show: fn(&CaseResult) = match args.output {
            Format::Text => |result| _ = output::print_prose(&line(result)),
            Format::Junit => |result| live::show_step(&line(result)),
        };
        let results = live::until_interrupted(cluster.run_trial(&trial, show)).await;
        let name = &trial.release;
        report::note(&format!("deleting {name}; if this is interrupted: rqchart delete {name} --delete-volumes"));
        let ended = live::until_interrupted(cluster.end_trial(&trial)).await;
        let verdict = results.and_then(|results| summarize(&results, args.output));
        ended??;
        verdict
    })
}

fn ending(result: &CaseResult) -> Ending<'_> {
    match &result.outcome {
        CaseOutcome::Passed => Ending::Passed,
        CaseOutcome::Skipped(reason) => Ending::Skipped(reason),
        CaseOutcome::Failed(reason) => Ending::Failed(reason),
    }
}

fn line(result: &CaseResult) -> String {
    let (word, reason) = match ending(result) {
        Ending::Passed => ("passed", String::new()),
        Ending::Skipped(reason) => ("skipped", format!(": {reason}")),
        Ending::Failed(reason) => ("FAILED", format!("\n{reason}").replace('\n', "\n    ")),
    };
    format!("{word:7} {:6.1} s  {}{reason}", result.time.as_secs_f64(), result.name)
}

fn summarize(results: &[CaseResult], format: Format) -> Result<Verdict, Failure> {
    let count = |is_counted: fn(&Ending<'_>) -> bool| results.iter().map(ending).filter(is_counted).count();
    let (passed, failed) = (count(|it| matches!(it, Ending::Passed)), count(|it| matches!(it, Ending::Failed(_))));
    output::print(&match format {
        Format::Text => format!("{passed} passed, {failed} failed, {} skipped\n", results.len() - passed - failed),
        Format::Junit => junit::cases(&results.iter().map(|it| (it.name, it.time, ending(it))).collect::<Vec<_>>()),
    })?;
    Ok(if failed == 0 { Verdict::Fine } else { Verdict::Findings })
}
