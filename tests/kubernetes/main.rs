//! Runs the drills on a real Kubernetes cluster: `cargo test --workspace --test kubernetes [FILTER]`.
//!
//! Needs `RQCHART_CLUSTER_TESTS=1` and `KUBECONFIG`; some drills also need `RQCHART_NODE_SHELL`. See `../README.md`.

#![expect(clippy::disallowed_methods, reason = "the environment selects the cluster")]

use std::env;
use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::time::Duration;

use libtest_mimic::{Arguments, Failed, Trial};
use rqchart_tests::drill::drills::Drill;
use rqchart_tests::drill::kubernetes::{self, Kubernetes};
use rqchart_tests::drill::manifests::{self, Formation};
use rqchart_tests::drill::variant::{Access, Variant};
use rqchart_tests::drill::{Cluster, trial};
use rqchart_tests::simulated::Play;
use rqchart_tests::skip::{self, When};

/// For how many seconds the cluster's DNS caches answers. Limits are longer then.
const DNS_CACHE: &str = "RQCHART_DNS_CACHE";

fn main() -> ExitCode {
    let mut arguments = Arguments::from_args();
    // One at a time by default, because a power cut stops the kubelets, which all drills share.
    arguments.test_threads.get_or_insert(1);
    libtest_mimic::run(&arguments, trials()).exit_code()
}

fn trials() -> Vec<Trial> {
    let mut trials = Vec::new();
    for formation in [Formation::Ordered, Formation::Parallel] {
        for variant in Variant::ALL {
            for (drill, when) in variant.drills() {
                trials.push(trial(drill, when, formation, variant));
            }
        }
    }
    // The cluster's DNS cannot be changed, so only plays with the same cache time are possible.
    trials.extend(Play::random().filter(|play| play.dns_cache == dns_cache()).map(simulation));
    trials
}

fn trial(drill: &'static Drill, when: When, formation: Formation, variant: Variant) -> Trial {
    let name = format!("{formation}::{variant}{}", drill.name);
    let missing = kubernetes::missing(drill.name).or_else(|| manifests::missing(formation, variant, drill.prune));
    skip::trial("drill on Kubernetes", name.clone(), when, missing, move || run(&name, drill, (formation, variant)))
}

fn run(name: &str, drill: &Drill, form: (Formation, Variant)) -> Result<(), Failed> {
    let cluster: Arc<dyn Cluster> = Arc::new(Kubernetes::create(name, form.1.access())?);
    trial::run(name, (drill, form), dns_cache(), &cluster, &log_folder())
}

/// Compares the simulator with this cluster, as `--test simulator` does with a cluster of processes.
fn simulation(play: Play) -> Trial {
    let name = format!("simulated::{}", play.name);
    let missing = kubernetes::missing_cluster().or_else(kubernetes::missing_node_shell);
    skip::trial("simulation on Kubernetes", name.clone(), When::OnRequest, missing, move || {
        let cluster: Arc<dyn Cluster> = Arc::new(Kubernetes::create(&name, Access::Open)?);
        play.run(&cluster, &log_folder().join("simulated"))
    })
}

fn dns_cache() -> Duration {
    let seconds = env::var(DNS_CACHE).ok().and_then(|seconds| seconds.parse().ok());
    Duration::from_secs(seconds.unwrap_or_default())
}

fn log_folder() -> PathBuf {
    Path::new(env!("CARGO_TARGET_TMPDIR")).join("kubernetes")
}
