//! Does what `rqchart plan` says, on a real cluster: `cargo xtask drills --kubernetes [FILTER]`.
//!
//! Each test installs the old release, writes rows, makes the change, and checks that the new release is complete and has the rows.
//!
//! - `steps::` runs the printed commands one by one.
//! - `script::` runs the script, with faults in each step.
//! - `unchanged::` applies the new manifests without the steps. Where that fails, the plan must not have said that it is safe.
//! - `faults::` lets scripts fail for real causes, such as a wrong password.
//!
//! Needs `RQCHART_CLUSTER_TESTS=1`, `KUBECONFIG`, kubectl, helm and sqlite3. The cluster needs the default image of rqlite,
//! and that of 10.2.6.

mod faults;
mod release;
mod script;

use std::process::ExitCode;

use libtest_mimic::{Arguments, Failed, Trial};
use rqchart_tests::drill::kubernetes;
use rqchart_tests::listed::CHANGES;
use rqchart_tests::programs;
use rqchart_tests::skip::{self, When};

use release::Release;

/// Changes a release that has the old values.
type Test = fn(&Release) -> Result<(), Failed>;

fn main() -> ExitCode {
    let mut arguments = Arguments::from_args();
    arguments.test_threads.get_or_insert(2);
    let ways: [(&str, Test); 3] =
        [("steps", follow_steps), ("script", script::run_with_faults), ("unchanged", apply_unchanged)];
    let changes = CHANGES.iter().flat_map(|change| ways.map(|(group, test)| trial(group, *change, test)));
    let faults = faults::FAULTS.iter().map(|(change, test)| trial("faults", *change, *test));
    libtest_mimic::run(&arguments, changes.chain(faults).collect()).exit_code()
}

fn trial(group: &'static str, (name, old, new): (&'static str, &'static str, &'static str), test: Test) -> Trial {
    let missing = kubernetes::missing_cluster()
        .or_else(|| programs::find("SQLITE3", "sqlite3").err())
        .or_else(|| programs::find("HELM", "helm").err().filter(|_| name == "helm"));
    skip::trial("plan on Kubernetes", format!("{group}::{name}"), When::Always, missing, move || {
        let release = Release::new(format!("{group}-{name}"), old, new)?;
        release.install(name == "helm")?;
        if name == "stopped-update" {
            release.stop_update()?;
        }
        test(&release).map_err(|failure| {
            let pods = release.shell("kubectl get pods,statefulsets -n $NAMESPACE").unwrap_or_default();
            let message = format!("{}\n{pods}", failure.message().unwrap_or_default());
            eprintln!("{group}::{name}: {message}"); // at once, because a run takes long
            message.into()
        })
    })
}

fn follow_steps(release: &Release) -> Result<(), Failed> {
    for step in release.plan()?["steps"].as_array().ok_or("the plan has no steps")? {
        for command in step["commands"].as_array().into_iter().flatten().filter_map(|command| command.as_str()) {
            release
                .shell(command)
                .map_err(|failure| format!("{}\n{}", step["text"], failure.message().unwrap_or_default()))?;
        }
    }
    release.check("new.yaml", "10s")
}

fn apply_unchanged(release: &Release) -> Result<(), Failed> {
    let verdict = release.plan()?["verdict"].clone();
    let result = release.apply("new.yaml").and_then(|()| release.check("new.yaml", "60s"));
    let outcome = result.as_ref().err().and_then(|failure| failure.message()?.lines().last()).unwrap_or("fine");
    eprintln!("     {}: {verdict}, then {outcome}", release.namespace);
    if verdict == "safe" { result } else { Ok(()) }
}
