//! `rqchart simulate`: plays failures and operations on the cluster that the values describe.

use std::collections::BTreeMap;

use clap::{Args, ValueEnum};
use rqchart::internal::{input, link};
use rqchart::values;
use rqchart_core::internal::simulate::{
    self, Scenario, Score, Search, Simulator, Trace, Verdict as Outcome, builtin, permanent_faults,
};
use serde_json::json;

use crate::failure::Failure;
use crate::flags::{ReleaseArgs, ValueArgs};
use crate::input::files;
use crate::release::{Operation, Releases};
use crate::report::Width;
use crate::verdict::Verdict;
use crate::{output, report};

#[derive(Debug, Args)]
pub(crate) struct SimulateArgs {
    /// Play only this scenario: a name from --list, a YAML file, or - for standard input
    #[arg(short, long, value_name = "NAME|FILE")]
    pub(crate) scenario: Vec<String>,
    /// Play all built-in scenarios that a cluster can pass (the default)
    #[arg(long, conflicts_with = "scenario")]
    pub(crate) all: bool,
    /// List the built-in scenarios
    #[arg(long)]
    pub(crate) list: bool,
    /// Play every combination of up to this many faults, and show the worst
    #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..=4), conflicts_with_all = ["scenario", "list", "all"])]
    pub(crate) faults: Option<u32>,
    /// Seed of the random numbers; the same seed gives the same result
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    pub(crate) seed: u64,
    /// Output format
    #[arg(short, long, value_enum, default_value_t = TraceFormat::Table)]
    pub(crate) output: TraceFormat,
    // After the others, because its heading applies to all arguments that follow.
    #[command(flatten)]
    pub(crate) release: ReleaseArgs,
    #[command(flatten)]
    pub(crate) values: ValueArgs,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub(crate) enum TraceFormat {
    /// One line for each scenario
    Table,
    /// The events in order
    Timeline,
    /// For programs
    Json,
    /// A picture of one scenario
    Svg,
}

pub(crate) fn run(args: &SimulateArgs) -> Result<Verdict, Failure> {
    let releases = Releases::read(&args.release.place, &args.values)?;
    let rendered = releases.single(args.release.name.as_deref())?.run(Operation::Lint)?;
    report::findings(&rendered.findings);
    let verdict = Verdict::from_findings(&rendered.findings, false);
    let Some(topology) = rendered.topology.filter(|_| verdict == Verdict::Fine) else {
        return Ok(Verdict::Findings);
    };
    let simulator = Simulator::of(&topology);
    if args.list {
        let scenarios = named(&simulator);
        let width = scenarios.iter().map(|scenario| scenario.name.len()).max().unwrap_or(0);
        let line = |scenario: &Scenario| format!("{:<width$}  {}\n", scenario.name, scenario.about);
        output::print_prose(&scenarios.iter().map(line).collect::<String>())?;
        return Ok(Verdict::Fine);
    }
    if let Some(faults) = args.faults {
        return search(&simulator, faults, args);
    }
    let Some(scenarios) = select(args, &simulator)? else { return Ok(Verdict::Findings) };
    let traces: Vec<_> = scenarios.iter().map(|scenario| simulator.play(scenario, args.seed)).collect();
    output::print(&match args.output {
        TraceFormat::Table => {
            let score = |(scenario, trace)| (trace, Score::of(&simulator, scenario, trace));
            let runs: Vec<_> = scenarios.iter().zip(&traces).map(score).collect();
            let release = format!("{} --namespace {}", topology.release, topology.namespace);
            let uncounted = (scenarios == builtin(&simulator)).then(|| uncounted(&simulator, args.seed));
            wrapped(&(table(&runs) + &repairs(&runs, &release) + &uncounted.unwrap_or_default()))
        }
        TraceFormat::Timeline => wrapped(&traces.iter().map(Trace::timeline).collect::<Vec<_>>().join("\n")),
        TraceFormat::Json => format!("{:#}\n", json!({ "traces": traces })),
        TraceFormat::Svg => match &traces[..] {
            [trace] => trace.svg(),
            _ => return Err(Failure::new("a picture shows one scenario: name it with --scenario")),
        },
    })?;
    let held = traces.iter().all(|trace| trace.verdict == Outcome::Held && !trace.cut_short);
    Ok(if held { Verdict::Fine } else { Verdict::Findings })
}

/// Returns all scenarios that `--scenario` can name.
pub(super) fn named(simulator: &Simulator) -> Vec<Scenario> {
    [builtin(simulator), permanent_faults(simulator)].concat()
}

/// Returns the results of the scenarios that no cluster passes.
fn uncounted(simulator: &Simulator, seed: u64) -> String {
    let describe = |scenario: &Scenario| {
        let trace = simulator.play(scenario, seed);
        let (verdict, cause) = (trace.verdict.in_words(), trace.cause.unwrap_or_default());
        format!("\n{} (not counted for the exit code): {}\n  {verdict}: {cause}\n", scenario.name, scenario.about)
    };
    permanent_faults(simulator).iter().map(describe).collect()
}

/// Plays every combination of up to `faults` faults.
fn search(simulator: &Simulator, faults: u32, args: &SimulateArgs) -> Result<Verdict, Failure> {
    let progress = report::Progress::new("runs");
    let search = simulator.search(faults, args.seed, |done, all| progress.show(done, all));
    progress.end();
    let timelines = || search.worst.iter().map(|found| simulator.play(&found.scenario, args.seed).timeline());
    output::print(&match args.output {
        TraceFormat::Table => wrapped(&summary(&search)),
        TraceFormat::Timeline => wrapped(&timelines().collect::<Vec<_>>().join("\n")),
        TraceFormat::Json => format!("{:#}\n", json!(search)),
        TraceFormat::Svg => return Err(Failure::new("a picture shows one scenario, not a search")),
    })?;
    Ok(if search.worst.is_empty() { Verdict::Fine } else { Verdict::Findings })
}

/// Returns how many combinations had which verdict, and the worst of them.
fn summary(search: &Search) -> String {
    let mut text = format!("{} combinations of up to {} faults\n", search.runs, search.faults);
    for (verdict, times) in &search.verdicts {
        text.push_str(&format!("{times:>10}  {}\n", verdict.in_words()));
    }
    for found in &search.worst {
        let cause = found.cause.as_deref().unwrap_or_default();
        let alike = match found.alike {
            1 => String::new(),
            all => format!(" (and {} similar ones)", all - 1),
        };
        text.push_str(&format!("\n{}: {}{alike}\n  {cause}\n", found.verdict.in_words(), found.scenario.about));
    }
    text
}

/// Returns the scenarios that `--scenario` names, the scenario of the link, or all built-in ones.
///
/// Reports the findings of invalid scenarios, and returns `None` if there are any.
fn select(args: &SimulateArgs, simulator: &Simulator) -> Result<Option<Vec<Scenario>>, Failure> {
    if args.scenario.is_empty() {
        return Ok(match args.values.from_link.as_deref().map(link::scenario) {
            Some(Ok(Some(scenario))) => {
                read("--from-link", scenario.to_string().as_bytes(), simulator).map(|scenario| vec![scenario])
            }
            Some(Err(finding)) => {
                report::findings(&[*finding]);
                None
            }
            Some(Ok(None)) | None => Some(builtin(simulator)),
        });
    }
    let built_in = named(simulator);
    let (mut scenarios, mut complete) = (Vec::new(), true);
    for name in &args.scenario {
        if let Some(found) = built_in.iter().find(|scenario| scenario.name == *name) {
            scenarios.push(found.clone());
        } else if name.contains(['.', '/']) || name == "-" {
            match read(files::display_name(name), &files::read(name)?, simulator) {
                Some(scenario) => scenarios.push(scenario),
                None => complete = false,
            }
        } else {
            let names: Vec<_> = built_in.iter().map(|scenario| scenario.name.as_str()).collect();
            return Err(Failure::new(format!("there is no scenario {name:?}; there are {}", names.join(", "))));
        }
    }
    Ok(complete.then_some(scenarios))
}

fn read(name: &str, text: &[u8], simulator: &Simulator) -> Option<Scenario> {
    let merged = values::file(name, text);
    let (scenario, findings) = input::scenario(&merged, simulator);
    report::findings(&findings);
    scenario
}

/// Returns a table with a line for each run.
fn table(runs: &[(&Trace, Score)]) -> String {
    let outage = |(trace, score): &(&Trace, Score)| match score.until {
        Some(until) => until.in_words().to_owned(),
        None if trace.ends_without_writes() => "until repaired".to_owned(),
        None => simulate::seconds(trace.longest_outage),
    };
    let width = runs.iter().map(|(trace, _)| trace.scenario.len()).max().unwrap_or(0).max(8);
    let outage_width = runs.iter().map(|run| outage(run).len()).max().unwrap_or(0).max(9);
    let mut text = format!("{:<width$}  verdict      {:>outage_width$}  cause\n", "scenario", "no writes");
    for run @ (trace, score) in runs {
        let (name, verdict) = (&trace.scenario, trace.verdict.in_words());
        // This cause repeats how long the scenario's fault lasts.
        let is_scripted = score.until.is_some() && trace.verdict == Outcome::Interrupted;
        let cause = trace.cause.as_deref().filter(|_| !is_scripted).unwrap_or_default();
        let mark = if trace.note.is_some() { '*' } else { ' ' };
        let line = format!("{name:<width$}  {verdict:<11}  {:>outage_width$}{mark} {cause}", outage(run));
        text.push_str(line.trim_end());
        text.push('\n');
    }
    if let Some(note) = runs.iter().find_map(|(trace, _)| trace.note.as_ref()) {
        text.push_str(&format!("\n* {note}\n"));
    }
    text
}

/// Returns what a person must do, each advice with the scenarios that need it.
fn repairs(runs: &[(&Trace, Score)], release: &str) -> String {
    let mut scenarios: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for (repair, trace) in runs.iter().filter_map(|(trace, score)| Some((score.repair?, trace))) {
        scenarios.entry(repair).or_default().push(&trace.scenario);
    }
    let describe = |(repair, names): (&str, Vec<&str>)| {
        format!("\nWhat to do in {}:\n  {}\n", names.join(", "), repair.replace("RELEASE", release))
    };
    scenarios.into_iter().map(describe).collect()
}

fn wrapped(text: &str) -> String {
    Width::of_stdout().wrap(text)
}
