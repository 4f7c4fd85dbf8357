//! `rqchart test`, beside a release that it must not touch.

use rqchart_tests::drill::{Failure, Outcome};

use crate::release::Release;

const OBJECTS: &str = "kubectl get all,cm,secret,pvc,lease,sa,pdb,netpol -o jsonpath='{range .items[*]}{.metadata.name}{.metadata.uid} {end}'";

pub fn passes_and_fails(release: &Release) -> Outcome {
    let before = release.ok(OBJECTS)?;
    let run = |lines: &str, code: i32, texts: &[&str]| {
        release.expect(lines, code, texts)?;
        let now = release.ok(OBJECTS)?;
        if now == before { release.expect_rows(&[1000]) } else { Err(Failure::new(format!("{lines}\nhas left {now}"))) }
    };
    let outside = "--set backup.scheduled.schedule='0 0 * * *',services.client.type=LoadBalancer,auth.openTo=all,fullnameOverride=rqdb";
    run(
        &format!(
            "rqchart test -f values.yaml {outside} --set 'initSql.text=CREATE TABLE t (a NOT NULL CHECK (a < 0))'"
        ),
        0,
        &["8 passed, 0 failed, 0 skipped", "backup, fullnameOverride"],
    )?;
    let no_node = "rqchart test -f values.yaml --set nodeSelector.pool=none --timeout 20";
    run(no_node, 1, &["add --allow no-node"])?;
    run(&format!("{no_node} --allow no-node"), 1, &["step 3 failed"])?;
    run("timeout --preserve-status -s INT 15 rqchart test -f values.yaml", 2, &["interrupted"])?;

    // Every pod is Ready, but the sixth one votes.
    release.ok("rqchart create voting; sed -i 's/set -- -raft-non-voter/set --/' voting/scripts/start.sh")?;
    run("rqchart test -f values.yaml --chart voting -o junit", 1, &["failures=\"1\"", "6 voters and 0 non-voters"])?;
    // Every pod is Ready, but each is a cluster of its own.
    release.ok("rqchart create alone; echo 'exit 0' >alone/scripts/ready.sh
        sed -i 's/^    set -- -join=.*/    :/; s/^  decide_without_data .*/  decision=bootstrap/' alone/scripts/start.sh")?;
    run(
        "rqchart test -f values.yaml --chart alone --timeout 45",
        1,
        &["several pods lead", "0 passed, 1 failed, 7 skipped"],
    )
}
