//! Plans and makes generated changes on a real cluster: `cargo xtask changes`. See `../README.md`.

mod apply;
mod attempt;
mod generator;
mod rendered;
mod report;
mod sequence;
mod worker;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Mutex;
use std::{env, fs, iter, thread};

use rqchart_core::plan::{PlanVerdict, Source, Sources};
use rqchart_tests::drill::{Failure, Outcome, kubernetes};
use rqchart_tests::workload::program::Program;
use rqchart_tests::{programs, skip};

use attempt::Way;
use generator::Pair;
use generator::sequences::{self, Sequence};
use report::Report;
use worker::Run;

const USAGE: &str = "usage: cargo xtask changes [--seed N] [--count N] [--workers N] [--only N,N...] [--safe] [--listed] [--list] \
     [--unchanged | --apply | --kill | --sequences]";

#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
struct Options {
    seed: u32,
    count: Option<u32>,
    only: Option<Vec<u32>>,
    workers: u32,
    /// Leave out pairs whose first change isn't safe. Safe changes are the minority, and take the least time.
    safe: bool,
    /// Only print the changes.
    list: bool,
    /// Take the changes of `../listed.rs` instead of generated ones.
    listed: bool,
    /// Run sequences of commands instead of pairs of changes.
    sequences: bool,
    way: Way,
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
    let mut options = Options {
        seed: 1,
        count: None,
        only: None,
        sequences: false,
        workers: 4,
        safe: false,
        list: false,
        listed: false,
        way: Way::Plan,
    };
    let positive = |text: &str| text.parse().ok().filter(|number| *number > 0);
    let mut arguments = env::args().skip(1);
    while let Some(option) = arguments.next() {
        match option.as_str() {
            "--seed" => options.seed = arguments.next()?.parse().ok()?,
            "--count" => options.count = Some(positive(&arguments.next()?)?),
            "--only" => options.only = Some(arguments.next()?.split(',').map(positive).collect::<Option<_>>()?),
            "--workers" => options.workers = positive(&arguments.next()?)?,
            "--safe" => options.safe = true,
            "--list" => options.list = true,
            "--listed" => options.listed = true,
            "--sequences" => options.sequences = true,
            "--unchanged" => options.way = Way::Unchanged,
            "--apply" => options.way = Way::Apply,
            "--kill" => options.way = Way::Kill,
            _ => return None,
        }
    }
    Some(options)
}

fn run(options: &Options) -> Outcome {
    if options.sequences {
        return run_sequences(options);
    }
    let numbers = options.only.clone().unwrap_or_else(|| (1..=options.count.unwrap_or(300)).collect());
    let firsts: BTreeSet<_> = numbers.iter().map(|number| number - (number - 1) % 2).collect();
    let pair = |number| if options.listed { Pair::listed(number) } else { Some(Pair::generate(options.seed, number)) };
    // `rqchart apply` takes values, and no edited manifests.
    let pairs =
        firsts.into_iter().filter_map(pair).filter(|pair| !options.way.is_apply() || pair.changed.edit.is_none());
    let pairs = pairs.filter(|pair| !options.safe || is_safe(pair));
    if options.list {
        pairs.for_each(|pair| println!("{:4} {pair}", pair.number));
        return Ok(());
    }
    let Some(folder) = prepare(options)? else { return Ok(()) };
    let run = Run {
        program: Program::find(&folder)?,
        queue: Mutex::new(pairs.collect()),
        report: Report::create(&folder.join("results.txt"))?,
        way: options.way,
        folder,
    };
    thread::scope(|scope| (0..options.workers).for_each(|_| _ = scope.spawn(|| run.work())));
    run.report.finish()
}

fn run_sequences(options: &Options) -> Outcome {
    let all = sequences::generate(options.seed);
    let chosen: Vec<Sequence> = if let Some(only) = &options.only {
        let needed = all.take_while(|sequence| only.iter().any(|number| *number >= sequence.number));
        needed.filter(|sequence| only.contains(&sequence.number)).collect()
    } else {
        let mut commands = 0;
        let is_needed = |sequence: &Sequence| {
            commands += sequence.commands.len();
            commands - sequence.commands.len() < options.count.unwrap_or(150) as usize
        };
        all.take_while(is_needed).collect()
    };
    if options.list {
        for sequence in &chosen {
            println!("{:4} {sequence}", sequence.number);
        }
        return Ok(());
    }
    let Some(folder) = prepare(options)? else { return Ok(()) };
    let (program, report) = (Program::find(&folder)?, Report::create(&folder.join("results.txt"))?);
    let queue = Mutex::new(chosen.iter());
    let next = || queue.lock().unwrap().next();
    let work = || iter::from_fn(next).for_each(|it| sequence::run(it, &program, &folder, &report));
    thread::scope(|scope| (0..options.workers).for_each(|_| _ = scope.spawn(work)));
    report.finish()
}

/// Creates the folder of a run. Returns `None` if the run is skipped.
fn prepare(options: &Options) -> Outcome<Option<PathBuf>> {
    let without_sqlite = || programs::on_path("sqlite3").is_none().then(|| "sqlite3 is not on PATH".to_owned());
    if let Some(reason) = kubernetes::missing_cluster().or_else(without_sqlite) {
        skip::skip(&reason);
        return Ok(None);
    }
    let name = format!("seed-{}-{}", options.seed, std::process::id());
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("changes").join(name);
    fs::create_dir_all(&folder)?;
    Ok(Some(folder))
}

/// Whether the first change of a pair is safe, for a plan that doesn't look at a cluster.
fn is_safe(pair: &Pair) -> bool {
    let sources = Sources { old: Source::Unknown, new: Source::Unknown };
    rqchart::plan::plan(&pair.base.manifests(), &pair.changed.manifests(), &sources).verdict == PlanVerdict::Safe
}
