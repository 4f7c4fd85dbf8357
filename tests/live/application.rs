//! Restores, backups and changes beside an application that doesn't stop.

use std::collections::BTreeSet;
use std::fs;
use std::time::{Duration, Instant};

use rqchart_tests::advice::{line_after, way_on};
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::manual::documented;
use rqchart_tests::workload::checks::{SETTLING, database_is_whole, eventually, ids, nodes, require};
use rqchart_tests::workload::client::{Client, pod_address, write_during};
use rqchart_tests::writer::{Writer, repeat_during};

use crate::release::Release;

const FOREIGN_KEYS: &str = "rqchart apply rqdb -f values.yaml --set rqlite.foreignKeys=true --allow rows-diverge --yes";
const RESTORE: &str = "restore --from copy.sqlite --yes";
const UNTIL_CLOSED: &str = "until kubectl get service rqdb-client -o yaml | grep -q rqchart/closed; do sleep 0.1; done";
const NO_DIFFERENCE: &str = "rqchart plan --from-cluster values.yaml -r rqdb -n $NAMESPACE";

/// Returns a client with a table of its own, whose first row breaks a foreign key.
pub fn application(release: &Release) -> Outcome<(Client<'_>, Writer)> {
    let (mut client, writer) = (release.client()?, Writer::default());
    (client.table, client.timeout) = ("app".to_owned(), Duration::from_secs(5));
    eventually(SETTLING, || client.create_table(&writer))?;
    Ok((client, writer))
}

/// Runs something while the application writes. That has an open connection before, and writes again afterwards.
pub fn beside<T>((client, writer): &(Client<'_>, Writer), work: impl FnOnce() -> Outcome<T>) -> Outcome<T> {
    let wait_for_writes = || {
        let start = Instant::now();
        eventually(SETTLING, || require(writer.count_since(start) >= 3, || "the application can't write".to_owned()))
    };
    write_during(writer, &[client], || {
        wait_for_writes().and_then(|()| work()).and_then(|it| wait_for_writes().map(|()| it))
    })
}

/// Checks that each acknowledged row is in the database, or in a file that a command has named.
fn rows_are_somewhere(release: &Release, (client, writer): &(Client<'_>, Writer), output: &str) -> Outcome {
    let mut found = ids(&eventually(SETTLING, || client.rows(client.service()?))?);
    let words = output.split([' ', '\n']).map(|word| word.trim_end_matches([':', '.']));
    for file in words.filter(|word| word.ends_with(".sqlite")).collect::<BTreeSet<_>>() {
        let rows = release.ok(&format!("sqlite3 {file} 'SELECT id FROM app'"))?;
        found.extend(rows.lines().filter_map(|id| id.parse::<u64>().ok()));
    }
    let missing: Vec<_> = writer.acknowledged().difference(&found).copied().collect();
    require(missing.is_empty(), || format!("the acknowledged rows {missing:?} are nowhere:\n{output}"))
}

pub fn restore(release: &Release) -> Outcome {
    let app = application(release)?;
    release.ok("rqchart backup -o copy.sqlite")?;
    let texts = ["Clients are kept away", "Closing Service/rqdb-client", "Restarting rqdb-0", "Restored"];
    let output = beside(&app, || release.expect(&format!("rqchart {RESTORE}"), 0, &texts))?;
    require(!output.contains("warning"), || output.clone())?;
    rows_are_somewhere(release, &app, &output)?;
    release.expect(NO_DIFFERENCE, 0, &["Nothing is different"]).map(drop)
}

/// Clients get in again after a failure, after Ctrl-C, and in three ways after `kill -9`.
pub fn lockout_ends(release: &Release) -> Outcome {
    let is_open =
        || release.execute("UPDATE t SET content = 0 WHERE id = 1").and_then(|()| release.wait_until_healthy());
    release.ok("rqchart backup -o copy.sqlite")?;
    let interrupt = format!("rqchart {RESTORE} >log 2>&1 & {UNTIL_CLOSED}; kill -TERM $!; wait $! || cat log");
    release.expect(&interrupt, 0, &["Opening Service/rqdb-0", "Opening Service/rqdb-client", "interrupted"])?;
    is_open()?;
    let taken =
        format!("rqchart {RESTORE} --save-as taken >log 2>&1 & {UNTIL_CLOSED}; touch taken; wait $! || cat log");
    release.expect(&taken, 0, &["Opening Service/rqdb-client", "exists already"])?;
    is_open()?;

    for way_out in
        [None, Some(format!("rqchart {RESTORE}")), Some("rqchart apply rqdb -f values.yaml --yes".to_owned())]
    {
        release.kill_at(RESTORE, "Saving")?;
        release.ok("kubectl delete lease rqchart.rqdb")?;
        let status = release.expect("rqchart status", 1, &["error[clients-locked-out]", "Service/rqdb-0"])?;
        require(!status.contains("object-changed"), || status.clone())?;
        let client = release.client()?;
        require(client.rows(client.service()?).is_err(), || "the Service is open".to_owned())?;
        release.follow(way_out.as_deref().map_or_else(|| line_after(&status, "or the backup: "), Ok)?)?;
        is_open()?;
    }
    release.ok("! kubectl get services -o yaml | grep rqchart/closed").map(drop)
}

pub fn change(release: &Release) -> Outcome {
    let app = application(release)?;
    beside(&app, || release.expect(FOREIGN_KEYS, 0, &["Clients are kept away until", "Opening Service/rqdb-client"]))?;
    database_is_whole(&app.0, &app.1)?;
    release.wait_until_healthy()
}

/// A client that talks to a pod can't be kept away.
pub fn direct_client(release: &Release) -> Outcome {
    let app = application(release)?;
    let (client, writer) = &app;
    let pod = || pod_address(nodes(&release.namespace)?.first().ok_or_else(|| Failure::new("no pod"))?);
    let insert = || _ = pod().and_then(|pod| client.insert(pod, writer));
    release.ok("rqchart backup -o copy.sqlite")?;
    repeat_during([insert], Duration::from_millis(300), || {
        let refusal =
            release.expect(&format!("rqchart {RESTORE}"), 2, &["[clients-not-kept-away]", "Opening Service"])?;
        release.expect(way_on(&refusal)?, 0, &["can't be kept away", "Restored"])?;
        release.expect(FOREIGN_KEYS, 2, &["clients are writing", "Opening Service/rqdb-client"])
    })?;

    // One update between the backup and the load leaves all counts of rows as they are.
    let run = format!(
        "{{ {FOREIGN_KEYS} || echo exit $?; echo ended; }} >log 2>&1 </dev/null & until grep -q -e ^Saved -e ^ended log; do sleep 0.1; done"
    );
    release.ok(&run)?;
    release.wait_for("grep '^Step.*Wait until all pods' log", 0, &[])?;
    eventually(SETTLING, || client.execute(pod()?, "UPDATE t SET content = 'updated' WHERE id = 1"))?;
    let output = release.wait_for_output("cat log", 0, &["\nended"])?;
    require(output.contains("exit 2") && !output.contains("load the backup:"), || output.clone())?;
    let newer = line_after(&output, "The newer data is in ")?;
    let query = "'SELECT content FROM t WHERE id = 1'";
    release.expect(&format!("sqlite3 {newer} {query}"), 0, &["updated"])?;
    release.follow(line_after(&output, "names the repair: ")?)?;
    release.expect(&format!("rqchart shell -c {query}"), 0, &["updated"])?;
    release.execute("SELECT 1")
}

/// The application is up before the database, and creates its table as soon as it can.
pub fn from_copy(release: &Release) -> Outcome {
    let app = application(release)?;
    release.ok("rqchart backup --job")?;
    let apply =
        "apply rqdb -f values.yaml --set backup.scheduled.volume.existingClaim=rqdb-backup --from-copy latest --yes";
    let create_table = || _ = app.0.create_empty_table();
    for step in [None, Some("Step 3")] {
        release.ok("rqchart delete rqdb --yes; kubectl delete pvc data-rqdb-0")?;
        let output = repeat_during([create_table], Duration::from_millis(300), || {
            write_during(&app.1, &[&app.0], || {
                if let Some(step) = step {
                    release.kill_at(apply, step)?;
                    release.ok("kubectl delete lease rqchart.rqdb")?;
                    release.wait_for("rqchart status", 1, &["[clients-locked-out]", "may be empty", "rqdb-0 leads"])?;
                }
                release.expect(&format!("rqchart {apply}"), 0, &["closed to clients", "Restored"])
            })
        })?;
        require(!output.contains("clients have written"), || output.clone())?;
        database_is_whole(&app.0, &app.1)?;
        release.expect_rows(&[1000])?;
        app.1.forget(|id| id > 0); // the next round starts from the same backup
    }
    Ok(())
}

/// With the Roles of an earlier version, which may not change Services.
pub fn without_permission(release: &Release) -> Outcome {
    let roles = documented("rbac.md", "## Status, backups and repairs", "yaml").join("---\n");
    let older: Vec<_> = roles.lines().filter(|line| !line.contains("resources: [services]")).collect();
    for (roles, may_close) in [(older.join("\n"), false), (roles.clone(), true)] {
        fs::write(release.path("roles.yaml"), roles)?;
        release.ok("kubectl apply -f roles.yaml; rm -f copy.sqlite; rqchart backup -o copy.sqlite
            kubectl get serviceaccount person || {
              kubectl create serviceaccount person
              for role in rqchart-read rqchart-change; do kubectl create rolebinding $role --role $role --serviceaccount $NAMESPACE:person; done
              cp kubeconfig limited
              kubectl --kubeconfig limited config set-credentials person --token \"$(kubectl create token person)\"
              kubectl --kubeconfig limited config set-context --current --user person
            }")?;
        let restore = format!("rqchart {RESTORE} --kubeconfig limited");
        if may_close {
            release.wait_for(&restore, 0, &["Closing Service/rqdb-client", "Restored"])?;
        } else {
            let refusal = release.wait_for_output(&restore, 2, &["[clients-not-kept-away]"])?;
            release.expect(way_on(&refusal)?, 0, &["clients aren't kept away", "Restored"])?;
        }
    }
    Ok(())
}
