//! Causes incidents on a cluster with several nodes, and follows the advice of `status`: `cargo xtask incidents`.
//! See `../README.md`.

mod action;
mod deck;
mod incident;
mod log;
mod nodes;
mod person;
mod placement;
mod release;
mod report;
mod round;

use std::path::Path;
use std::process::ExitCode;
use std::{env, fs};

use rqchart_tests::drill::kubernetes::api::Proxy;
use rqchart_tests::drill::{Failure, Outcome, kubernetes};
use rqchart_tests::workload::checks::require;
use rqchart_tests::workload::program::Program;

use report::Report;
use round::Run;

const USAGE: &str = "usage: cargo xtask incidents [--seed N] [--count N] [--only ROUND,ROUND...] [--releases N] [--values FILE] [--list]";

struct Options {
    seed: u32,
    rounds: Vec<usize>,
    releases: usize,
    values: Option<String>,
    /// Only print the rounds.
    list: bool,
}

fn main() -> ExitCode {
    match options().ok_or_else(|| Failure::new(USAGE)).and_then(|options| run(&options)) {
        Ok(()) => ExitCode::SUCCESS,
        Err(failure) => {
            eprintln!("{failure}");
            ExitCode::FAILURE
        }
    }
}

fn options() -> Option<Options> {
    let mut options = Options { seed: 1, rounds: Vec::new(), releases: 4, values: None, list: false };
    let positive = |text: &str| text.parse::<usize>().ok().filter(|number| *number > 0);
    let (mut arguments, mut count) = (env::args().skip(1), None);
    while let Some(option) = arguments.next() {
        match option.as_str() {
            "--seed" => options.seed = arguments.next()?.parse().ok()?,
            "--count" => count = Some(positive(&arguments.next()?)?),
            "--only" => options.rounds = arguments.next()?.split(',').map(positive).collect::<Option<_>>()?,
            "--releases" => options.releases = positive(&arguments.next()?)?,
            "--values" => options.values = Some(arguments.next()?),
            "--list" => options.list = true,
            _ => return None,
        }
    }
    if options.rounds.is_empty() {
        options.rounds = (1..=count.map_or(deck::DECK.len(), |count| count.div_ceil(options.releases))).collect();
    }
    Some(options)
}

fn run(options: &Options) -> Outcome {
    if options.list {
        for round in &options.rounds {
            println!("{round:3} {:?}", deck::deal(options.seed, *round).0);
        }
        return Ok(());
    }
    let without_switch = || env::var_os(nodes::SWITCH).is_none().then(|| format!("set {}", nodes::SWITCH));
    if let Some(reason) = kubernetes::missing_cluster().or_else(without_switch) {
        return Err(Failure::new(reason));
    }
    let values = options.values.as_deref().map_or_else(|| Ok("{}".to_owned()), read_values)?;
    let name = format!("seed-{}-{}", options.seed, std::process::id());
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("incidents").join(name);
    fs::create_dir_all(&folder)?;
    println!("logs: {}", folder.display());
    let (program, (_proxy, api)) = (Program::find(&folder)?, Proxy::start()?);
    let run =
        Run { api, program, folder, report: Report::default(), seed: options.seed, releases: options.releases, values };
    let (mut releases, mut broken) = (Vec::new(), Vec::new());
    for round in &options.rounds {
        if let Err(failure) = run.round(*round, &mut releases) {
            println!("{round} COULD NOT RUN: {failure}");
            broken.push(round);
            releases.clear();
        }
    }
    run.report.finish().and(require(broken.is_empty(), || format!("the rounds {broken:?} could not run")))
}

/// Reads a file. A relative path starts at the workspace, because cargo runs this program in another folder.
fn read_values(file: &str) -> Outcome<String> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("..").join(file);
    fs::read_to_string(path).map_err(|error| Failure::from(error).context(file))
}
