//! The commands over a bad connection, and with pods that don't tell their state.

use std::thread::{scope, sleep};
use std::time::Duration;

use rqchart_tests::advice::line_after;
use rqchart_tests::drill::Outcome;
use rqchart_tests::proxy::{Fault, Proxy};
use rqchart_tests::workload::checks::require;
use rqchart_tests::workload::client::ENDLESS;

use crate::apply::{APPLY, check_has_values};
use crate::data::make_copy;
use crate::release::{Release, setting};

/// With one replica, this change loads a backup into an empty pod.
const EPHEMERAL: &str = "--set replicas=1,storage.ephemeral=true";
const ALLOW_LOAD: &str = "--allow data-lost,becomes-ephemeral";

fn start(release: &Release) -> (Proxy, String) {
    let proxy = Proxy::start(release.command("kubectl"), &release.namespace.name);
    let flag = format!("--kubeconfig {}", proxy.kubeconfig().display());
    (proxy, flag)
}

pub fn each_request_fails_once(release: &Release, fault: Fault) -> Outcome {
    let (proxy, flag) = start(release);
    let run = |command: &str| {
        proxy.fail(fault);
        let command = format!("{command} --yes {flag}");
        let (code, output) = release.run(&command);
        let failures = proxy.rules().failures;
        eprintln!(
            "     {fault:?}: exit code {code} after {failures} faults: {}",
            command.split(" --yes").next().unwrap()
        );
        require(failures >= 10, || format!("{command}: only {failures} requests have failed\n{output}"))?;
        if code == 0 { Ok(()) } else { release.ok(&command).map(drop).map_err(|failure| failure.context(&output)) }
    };
    release.ok("rqchart backup -o copy.sqlite; rqchart delete rqdb --yes --delete-volumes")?;
    run(&format!("{APPLY} --set replicas=3"))?;
    release.expect("rqchart status", 0, &["1 of 3 voters"])?;
    run("rqchart restore --from copy.sqlite")?;
    check_has_values(release, "--set replicas=3")?;
    release.lose_disks(&[1, 2])?;
    release.wait_for("rqchart status", 1, &["[disks-lost]"])?;
    run("rqchart recover")?;
    check_has_values(release, "--set replicas=3")?;
    for flags in ["--set replicas=3,revision=a", "--set replicas=1,revision=a", EPHEMERAL] {
        run(&format!("{APPLY} {flags} {ALLOW_LOAD}"))?;
        check_has_values(release, flags)?;
    }
    Ok(())
}

/// Runs a command, and does something as soon as its output has a text.
fn disturb(release: &Release, command: &str, text: &str, action: impl FnOnce() -> Outcome) -> Outcome<(i32, String)> {
    let output = || std::fs::read_to_string(release.path("output")).unwrap_or_default();
    release.ok("rm -f output")?;
    scope(|threads| {
        let run = threads.spawn(|| release.run(&format!("{command} 2>output")).0);
        while !output().contains(text) {
            require(!run.is_finished(), || format!("{command} hasn't printed {text}:\n{}", output()))?;
            sleep(Duration::from_millis(50));
        }
        action()?;
        Ok((run.join().unwrap(), output()))
    })
}

pub fn failure_before_a_load(release: &Release) -> Outcome {
    let ((proxy, flag), change) = (start(release), format!("{APPLY} --yes {EPHEMERAL} {ALLOW_LOAD}"));
    let go_down = || {
        proxy.rules().is_down = true;
        Ok(())
    };
    let (code, output) = disturb(release, &format!("{change} {flag} --timeout 10"), "Wait until all pods", go_down)?;
    require(code == 2 && output.contains("run the command again"), || output.clone())?;
    release.expect(&change, 0, &["was interrupted"])?;
    check_has_values(release, EPHEMERAL)?;

    // The pod comes up only after the run has failed.
    let late = format!("{change} --set readinessProbe.initialDelaySeconds=20");
    release.expect(&format!("rm *.sqlite; {late} --timeout 10"), 2, &["may be only there"])?;
    release.ok("kubectl rollout status statefulset rqdb")?;
    let output = release.expect(&late, 1, &["[backup-not-loaded]"])?;
    release.follow(line_after(&output, "This loads it: ")?)?;
    release.ok(&late)?;
    release.expect_rows(&[1000])
}

/// The copy has `$RQCHART_MEGABYTES`. `$RQCHART_API_RESTART` can be a command that restarts the API server.
pub fn slow_restore(release: &Release) -> Outcome {
    let ((proxy, flag), rows) = (start(release), setting("RQCHART_MEGABYTES", 20) * 100);
    make_copy(release, "large.sqlite", rows)?;
    proxy.rules().bytes_per_second = Some(2_000_000);
    let restart = || {
        sleep(Duration::from_secs(5));
        release.ok(r#"eval "${RQCHART_API_RESTART-}""#)?;
        proxy.rules().is_down = true;
        sleep(Duration::from_secs(25)); // longer than the Lease
        proxy.rules().is_down = false;
        Ok(())
    };
    let command = format!("rqchart restore --from large.sqlite --yes --timeout 140 {flag}");
    let (code, output) = disturb(release, &command, "Loading", restart)?;
    require(code == 0 && output.matches("Loading").count() == 2, || output.clone())?;
    release.expect_rows(&[rows])?;
    let idle = format!(
        r"(sleep 20; printf 'SELECT 7000 + 7;\r.exit\r'; sleep 5) | script -qec 'stty rows 24 cols 80; rqchart shell {flag}' /dev/null"
    );
    release.expect(&idle, 0, &["7007"]).map(drop)
}

/// On a slow link, a backup is compressed, and a comparison needs none.
pub fn slow_downloads(release: &Release) -> Outcome {
    let (proxy, flag) = start(release);
    release.ok("rqchart shell -c 'CREATE TABLE large AS SELECT zeroblob(12000000) AS a'")?;
    proxy.rules().bytes_per_second = Some(1_000_000);
    for (command, text, megabytes) in [
        ("backup -o copy.sqlite", "copy.sqlite", 6),
        ("status --rows", "have the same rows", 6),
        ("restore --from copy.sqlite --yes", "this machine uploads", 12 + 6),
    ] {
        proxy.rules().bytes = 0;
        let output = release.expect(&format!("rqchart {command} {flag}"), 0, &[text])?;
        let bytes = proxy.rules().bytes;
        require(bytes < megabytes * 1_000_000 && !output.contains("Downloading"), || {
            format!("{bytes} bytes: {output}")
        })?;
    }
    release.expect("rqchart shell -c 'SELECT length(a) + 1 FROM large'", 0, &["12000001"]).map(drop)
}

pub fn silence(release: &Release) -> Outcome {
    let (proxy, flag) = start(release);
    proxy.rules().is_sandboxed = true;
    release.expect(
        &format!("rqchart backup -o copy.sqlite {flag}; rqchart restore --from copy.sqlite --yes {flag}"),
        0,
        &["Restored"],
    )?;
    release.wait_for(&format!("rqchart status {flag}"), 0, &["is healthy"])?;
    release.wait_for("kubectl exec rqdb-0 -- sh -c 'cat /proc/[0-9]*/comm' | grep -x nc", 1, &[])?;

    // The write runs until the pod is deleted.
    let endless = &format!("{ENDLESS} INSERT INTO t SELECT i, i FROM n WHERE i < 0");
    release.client()?.enqueue(release.working_service()?, endless)?;
    release.wait_for("rqchart status", 1, &["error[busy]", "rqdb-0 leads"])?;
    release.expect("rqchart status | grep quorum-lost", 1, &[])?;
    release.expect("rqchart recover --yes --timeout 1", 2, &["it is busy"])?;
    release.ok("kubectl delete statefulset rqdb --cascade=orphan; kubectl delete pod rqdb-0 --now").map(drop)
}
