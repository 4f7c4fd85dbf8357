//! Compares the simulator with real rqlited processes: `cargo test --workspace --test simulator [FILTER]`.
//!
//! Each test runs random operations on the drills' cluster of processes, and simulates the same. `RQCHART_SIMULATED=200` runs that
//! many. The name of a test contains its seed.

use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use libtest_mimic::{Failed, Trial};
use rqchart_tests::drill::Cluster;
use rqchart_tests::drill::manifests::Formation;
use rqchart_tests::drill::netns::{self, Netns, Options};
use rqchart_tests::simulated::Play;
use rqchart_tests::simulated::acts::Act;
use rqchart_tests::skip::{self, When};

/// Plays with a surprising result: a name, the numbers of voters and readers, and the operations.
const NAMED: &[(&str, (u32, u32), &[Act])] = &[
    ("voters_lost_and_reader_silent", (3, 1), &[Act::Lost(3), Act::FreezeReader(0)]),
    ("disk_of_one_of_two", (2, 0), &[Act::LoseDisk(0)]),
    ("two_disks_of_three", (3, 0), &[Act::Down(0), Act::LoseDisk(1), Act::Up(0)]),
    ("dropped_then_all_stop", (3, 0), &[Act::Down(0), Act::Scale(0), Act::Up(0), Act::Scale(3)]),
    ("three_to_one", (3, 0), &[Act::Scale(1), Act::Scale(3)]),
];

fn main() -> ExitCode {
    netns::main("simulator", trials)
}

fn trials(missing: Option<&str>) -> Vec<Trial> {
    let mut trials = Vec::new();
    for formation in [Formation::Ordered, Formation::Parallel] {
        for (name, replicas, acts) in NAMED {
            let name = format!("{formation}::{name}");
            let play = Play { name, formation, replicas: *replicas, acts: acts.to_vec(), dns_cache: Duration::ZERO };
            trials.push(trial(play, When::OnRequest, missing));
        }
    }
    trials.extend(Play::random().map(|play| trial(play, When::Always, missing)));
    trials
}

fn trial(play: Play, when: When, missing: Option<&str>) -> Trial {
    skip::trial("simulation", play.name.clone(), when, missing.map(str::to_owned), move || run(&play))
}

fn run(play: &Play) -> Result<(), Failed> {
    let cluster: Arc<dyn Cluster> =
        Arc::new(Netns::create(&play.name, Options { dns_cache: play.dns_cache, ..Options::default() })?);
    play.run(&cluster, &Path::new(env!("CARGO_TARGET_TMPDIR")).join("simulator"))
}
