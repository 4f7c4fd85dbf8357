//! The setting `paused`.

use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::advice::line_after;
use rqchart_tests::drill::Outcome;

use crate::release::Release;

/// The release has five voters, readers, a pruner, scheduled backups and a grace of 30 s.
pub fn pause_and_resume(release: &Release) -> Outcome {
    let apply = |flags: &str| format!("rqchart apply rqdb -f values.yaml --yes {flags}");
    let paused = release.expect(&apply("--set paused=true"), 0, &["write-pause", "is paused"])?;
    assert!(!paused.contains("unknown-effect") && !paused.contains("fewer-backups"), "{paused}");
    release.wait_for("kubectl get pods -l 'app.kubernetes.io/component!=backup'", 0, &["No resources"])?;
    release.expect("kubectl get cronjob -o jsonpath='{..spec.suspend}'", 0, &["true"])?;
    release.expect("rqchart status", 0, &["is paused"])?;
    release.expect(
        "rqchart import manifests --from-cluster -r rqdb -n $NAMESPACE",
        0,
        &["paused: true", "replicas: 5"],
    )?;
    release.expect(&apply("--set replicas=1"), 1, &["resized-while-paused", "Nothing was changed"])?;
    sleep(Duration::from_secs(40));

    release.expect("rqchart plan --from-cluster values.yaml -r rqdb -n $NAMESPACE", 0, &["5 pods start again"])?;
    release.ok(&apply(""))?;
    release.expect("rqchart status", 0, &["the loss of 2 of 5 voters"])?;
    release.expect_rows(&[1000])?;

    // The same with kubectl, as for GitOps.
    release.ok("rqchart template rqdb -n $NAMESPACE -f values.yaml --set paused=true | kubectl apply -f -")?;
    release.ok("kubectl wait pod -l app.kubernetes.io/component=database --for=delete --timeout=5m")?;
    release.apply()?;
    release.wait_for("rqchart status", 0, &["the loss of 2 of 5 voters"])?;
    release.expect_rows(&[1000])?;

    release.ok("kubectl scale statefulset rqdb --replicas 0")?;
    release.wait_for("rqchart status", 1, &["[stopped]"])
}

/// The release has scheduled backups. Each command names the way out, which works.
pub fn commands_without_pods(release: &Release) -> Outcome {
    release.ok("rqchart backup -o copy.sqlite; rqchart backup --job")?;
    for (stop, state, before_advice) in [
        ("rqchart apply rqdb -f values.yaml --set paused=true --yes", "is paused", "or run: "),
        ("kubectl scale statefulset rqdb --replicas 0", "has 0 replicas", "This starts it: "),
    ] {
        release.ok(stop)?;
        release.wait_for("kubectl get pods -l app.kubernetes.io/component=database", 0, &["No resources"])?;
        let (jobs, mut output) = (release.ok("kubectl get jobs -o name | grep now")?, String::new());
        for command in [
            "backup -o new.sqlite",
            "backup -o new.sqlite --without-leader",
            "backup --job",
            "restore --from copy.sqlite --yes",
            "restore --from-copy latest --yes",
            "shell -c 'SELECT 1'",
            "shell </dev/null",
            "recover --yes",
            "recover --rebuild rqdb-0 --yes",
            "recover --move rqdb-0 --yes",
            "recover --lost-node gone --yes",
        ] {
            output = release.expect(&format!("rqchart {command}"), 2, &[state])?;
            assert!(!output.contains("error: after "), "{command} has waited: {output}");
        }
        assert_eq!(release.ok("kubectl get jobs -o name | grep now")?, jobs);
        release.expect("rqchart backup --list", 0, &["rqdb-"])?;
        release.answer_yes(line_after(&output, before_advice)?)?;
        release.wait_until_healthy()?;
        release.expect_rows(&[1000])?;
    }
    let history = release.expect("rqchart history", 0, &["paused"])?;
    assert!(!history.contains("null"), "{history}");
    Ok(())
}
