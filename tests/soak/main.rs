//! Causes random faults under load for a long time, and checks what clients saw: `cargo xtask soak --minutes 60`.
//!
//! docs/drills.md describes the method. Logs and histories are in `target/tmp/soak`.

mod clients;
mod clock;
mod content;
mod faults;
mod snapshots;

use std::collections::BTreeMap;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::thread::sleep;
use std::time::{Duration, Instant};
use std::{env, fs};

use libtest_mimic::Trial;
use rqchart_tests::drill::history::{self, Answer, Table, Tally};
use rqchart_tests::drill::manifests::{Case, Formation};
use rqchart_tests::drill::netns::{self, Netns, Options};
use rqchart_tests::drill::stage::{Stage, until};
use rqchart_tests::drill::variant::Variant;
use rqchart_tests::drill::{Failure, Outcome, rqlite, trial};
use rqchart_tests::simulated::acts::Random;
use rqchart_tests::skip::{self, When};

use faults::Fault;
use snapshots::Moment;

/// The limit for the recovery from a fault. The kubelet's back-off alone can take five minutes.
const RECOVERY: Duration = Duration::from_secs(400);

fn main() -> ExitCode {
    netns::main("soak", |missing| [Formation::Ordered, Formation::Parallel].map(|it| soak_trial(it, missing)).into())
}

fn soak_trial(formation: Formation, missing: Option<&str>) -> Trial {
    skip::trial("soak", formation.to_string(), When::OnRequest, missing.map(str::to_owned), move || {
        // A volume needs room for the database, several snapshots, and the copy that is being loaded.
        let options = Options { volume_size: 2560, ..Options::default() };
        let cluster = Arc::new(Netns::create(&formation.to_string(), options)?);
        let case = Case { short_log: true, ..Case::new(formation, Variant::Plain) };
        let mut stage = Stage::open(case, Duration::ZERO, cluster.clone())?;
        stage.load.pause(true);
        content::create(&*cluster)?;
        let (outcome, answers) = clients::record(&*cluster, || cause_faults(&cluster, &mut stage));
        let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("soak").join(formation.to_string());
        trial::write_logs(&folder, &*cluster)?;
        fs::write(folder.join("history.json"), serde_json::to_vec(&answers)?)?;
        outcome?;
        stage.allow_restarts();
        stage.finish(3)?;
        println!("{formation}: {} rows are equal on all pods", content::compare(&*cluster)?);
        Ok(judge(formation, &answers, &clients::table(&*cluster, 0)?)?)
    })
}

/// Causes one fault after the other until the time is over. The cluster must recover from each.
fn cause_faults(cluster: &Netns, stage: &mut Stage) -> Outcome {
    let number = |name| env::var(name).map_or(Ok(1), |text| text.parse::<u64>().map_err(Failure::new));
    let (formation, start, time) = (stage.case.formation, Instant::now(), 60 * number("RQCHART_MINUTES")?);
    let mut random = Random(number("RQCHART_SEED")?.wrapping_mul(2) + formation as u64);
    let mut counts = BTreeMap::<_, u32>::new();
    let mut faults = Fault::OTHERS.to_vec();
    // Twice, so that about half of all faults hit a snapshot.
    faults.extend(Moment::ALL.map(Fault::KillAt).repeat(2));
    if clock::is_settable(cluster) {
        faults.extend(Fault::CLOCK_JUMPS);
    } else {
        println!("skipped: clock jumps need an rqlited from tests/soak/clock/go-build.sh");
    }
    while start.elapsed().as_secs() < time {
        sleep(Duration::from_secs((2 + random.below(6)).into()));
        let fault = *random.choose(&faults);
        let (pod, duration) = (random.below(3), Duration::from_secs((3 + random.below(13)).into()));
        let role = if stage.leads(pod) { "leader" } else { "follower" };
        println!("{formation}, {:.0?}: {fault:?}, pod {pod} ({role})", start.elapsed());
        let context = |failure: Failure| failure.context(format!("{fault:?} of pod {pod}"));
        if fault.cause(cluster, stage, pod, duration).map_err(context)? {
            *counts.entry(fault).or_default() += 1;
        } else {
            println!("{formation}: the moment for {fault:?} didn't come");
        }
        recover(cluster, stage, pod).map_err(context)?;
    }
    println!("{formation}: {} faults: {counts:?}", counts.values().sum::<u32>());
    Ok(())
}

/// Waits until the cluster is whole again. Then lets a pod lead, so that clients see its rows.
fn recover(cluster: &Netns, stage: &mut Stage, pod: u32) -> Outcome {
    stage.wait_all_ready("Ready after", 3, RECOVERY)?;
    stage.wait_members("members after", 3, RECOVERY)?;
    content::wait_for_equal_sums(cluster)?;
    until("changing the leader", RECOVERY, || rqlite::make_leader(cluster, pod))
}

/// Prints the figures. Fails if a row was lost, or an answer was stale that must not be.
fn judge(formation: Formation, answers: &[Answer], table: &Table) -> Outcome {
    let tallies = history::check(answers, table);
    let line = |(request, Tally { answers, lost, stale, max_age }): (_, &_)| {
        format!("| {request:?} | {answers} | {lost} | {stale} | {max_age:.1?} |")
    };
    println!(
        "\n| {formation} | answers | lost | stale | stalest |\n| --- | --- | --- | --- | --- |\n{}\n\n\
         {} rows; {} writes were applied twice",
        tallies.iter().map(line).collect::<Vec<_>>().join("\n"),
        table.len(),
        history::repeated(table),
    );
    for request in clients::CLIENTS {
        let tally = tallies.get(&request).ok_or_else(|| Failure::new(format!("{request:?} was never answered")))?;
        if tally.lost > 0 || (tally.stale > 0 && request.is_linearizable()) {
            return Err(Failure::new(format!("{request:?}: {tally:?}")));
        }
    }
    Ok(())
}
