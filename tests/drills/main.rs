//! Runs the drills on a cluster of plain processes: `cargo test --workspace --test drills [FILTER]`.
//!
//! There is one test for each drill, formation and variant. `../README.md` lists what they need.

use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use libtest_mimic::{Failed, Trial};
use rqchart_tests::drill::drills::{DRILLS, Drill};
use rqchart_tests::drill::manifests::{self, Formation};
use rqchart_tests::drill::netns::{self, IpFamily, Netns, Options};
use rqchart_tests::drill::variant::Variant;
use rqchart_tests::drill::{Cluster, Outcome, disk_full, failed_restore, isolation, trial};
use rqchart_tests::programs;
use rqchart_tests::skip::{self, When};

/// For how long a slow DNS repeats an answer, as in clusters that kubeadm made before v1.34.
const SLOW_DNS: Duration = Duration::from_secs(30);

/// The drill that always runs with slow DNS too, because it changes every pod's address. The others take an hour together.
const SLOW_DNS_SAMPLE: &str = "rolling_restart";

/// The drills that always run with IPv6 too, with and without TLS and users. Together they use every script and printed command.
const IPV6_SAMPLE: &[&str] = &["pvc_lost_0", "prune", "backup_and_restore", "steps_of_a_plan"];

fn main() -> ExitCode {
    netns::main("drills", trials)
}

fn trials(missing: Option<&str>) -> Vec<Trial> {
    let mut trials = Vec::new();
    for formation in [Formation::Ordered, Formation::Parallel] {
        for drill in DRILLS {
            let when = if drill.name == SLOW_DNS_SAMPLE { When::Always } else { When::OnRequest };
            let slow_dns = Options { dns_cache: SLOW_DNS, ..Options::default() };
            trials.push(trial(drill, when, (formation, Variant::Plain), slow_dns, missing));
        }
        let variant = if formation == Formation::Ordered { Variant::Plain } else { Variant::Secured };
        for drill in DRILLS.iter().filter(|drill| IPV6_SAMPLE.contains(&drill.name)) {
            let ipv6 = Options { family: IpFamily::V6, ..Options::default() };
            trials.push(trial(drill, When::Always, (formation, variant), ipv6, missing));
        }
        trials.push(netns_trial(
            "network_policy",
            |cluster, formation| isolation::run(cluster, formation),
            formation,
            missing,
        ));
        trials.push(netns_trial("disk_full", disk_full::run, formation, missing));
        trials.push(netns_trial("failed_restore", failed_restore::run, formation, missing));
        for variant in Variant::ALL {
            for (drill, when) in variant.drills() {
                trials.push(trial(drill, when, (formation, variant), Options::default(), missing));
            }
        }
    }
    trials
}

fn trial(
    drill: &'static Drill,
    when: When,
    (formation, variant): (Formation, Variant),
    options: Options,
    missing: Option<&str>,
) -> Trial {
    let slow_dns = if options.dns_cache.is_zero() { "" } else { "slow_dns::" };
    let ipv6 = if options.family == IpFamily::V6 { "ipv6::" } else { "" };
    let name = format!("{formation}::{slow_dns}{ipv6}{variant}{}", drill.name);
    let missing = missing
        .map(str::to_owned)
        .or_else(|| manifests::missing(formation, variant, drill.prune))
        .or_else(|| drill.from.and_then(|_| netns::missing_older_rqlited()));
    skip::trial("drill", name.clone(), when, missing, move || run(&name, drill, (formation, variant), options))
}

fn run(name: &str, drill: &Drill, form: (Formation, Variant), options: Options) -> Result<(), Failed> {
    let cluster: Arc<dyn Cluster> = Arc::new(Netns::create(name, Options { access: form.1.access(), ..options })?);
    let folder = Path::new(env!("CARGO_TARGET_TMPDIR")).join("drills");
    trial::run(name, (drill, form), options.dns_cache, &cluster, &folder)
}

/// Makes the test of a drill that only a cluster of processes can run. Network policies are enforced in it.
fn netns_trial(
    name: &str,
    drill: fn(&Arc<Netns>, Formation) -> Outcome,
    formation: Formation,
    missing: Option<&str>,
) -> Trial {
    let (name, nft) = (format!("{formation}::{name}"), programs::find("NFT", "nft"));
    let missing = missing
        .map(str::to_owned)
        .or_else(|| manifests::missing(formation, Variant::Plain, true))
        .or_else(|| nft.clone().err());
    skip::trial("drill", name.clone(), When::Always, missing, move || {
        let cluster = Arc::new(Netns::create(&name, Options::default())?);
        cluster.enforce_policies(nft?);
        let outcome = drill(&cluster, formation);
        trial::write_logs(
            &Path::new(env!("CARGO_TARGET_TMPDIR")).join("drills").join(name.replace("::", "-")),
            &*cluster,
        )?;
        Ok(outcome?)
    })
}
