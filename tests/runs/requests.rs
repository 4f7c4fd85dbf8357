//! What commands cost if the API server is far away, and that no saved request hides a change.

use std::collections::BTreeSet;
use std::ops::ControlFlow;
use std::time::Duration;

use rqchart_tests::proxy::DATABASE_FILE;
use rqchart_tests::sample::sample;
use serde_json::json;
use tokio::time::Instant;

use crate::person::{Person, block_on, database, desired, folder, in_namespace, namespace};
use crate::server::Server;

const LATENCY: Duration = Duration::from_millis(100);

fn take_requests(server: &Server) -> Vec<String> {
    std::mem::take(&mut server.requests.lock().unwrap())
}

/// The clock of these tests moves only by the latency and by waits, so it counts round trips.
#[test]
fn the_numbers_of_requests_and_round_trips_stay() {
    let server = namespace(1);
    let folder = folder(&[]);
    *server.latency.lock().unwrap() = LATENCY;
    let cost = |line: &str| {
        block_on(async {
            let person = Person::new(&server, &folder, |_| {});
            let start = Instant::now();
            match line {
                "status" => drop(person.problems().await),
                line => person.ok(line).await,
            }
            let requests = take_requests(&server);
            let count = |text: &str| requests.iter().filter(|it| it.starts_with("GET") && it.contains(text)).count();
            let round_trips = start.elapsed().as_millis() / LATENCY.as_millis();
            let scripts = count("/rqdb-scripts");
            let revisions = count("revision-of%3D");
            format!("{} in {round_trips} round trips; scripts: {scripts}, revisions: {revisions}", requests.len())
        })
    };
    let expected = [
        ("apply --app 1", "248 in 82 round trips; scripts: 11, revisions: 2"),
        ("apply --app 2", "197 in 64 round trips; scripts: 6, revisions: 1"),
        ("apply --app 2", "87 in 7 round trips; scripts: 2, revisions: 1"), // it records that the version is ready
        ("apply --app 2", "86 in 6 round trips; scripts: 2, revisions: 1"),
        ("apply --app 3 --no-hooks", "118 in 12 round trips; scripts: 3, revisions: 1"),
        ("status", "38 in 5 round trips; scripts: 2, revisions: 1"),
    ];
    assert_eq!(expected.map(|(line, _)| cost(line)), expected.map(|(_, cost)| cost));
}

#[test]
fn the_plan_under_the_lease_reads_everything_again_and_only_once() {
    in_namespace(async |server, person| {
        person.ok("apply --app 1").await;
        take_requests(server);
        person.ok("apply --app 1").await;
        let requests = take_requests(server);
        let lease = requests.iter().position(|it| it.starts_with("POST") && it.contains("/leases")).unwrap();
        let locked = &requests[lease..];
        assert_eq!(locked.iter().collect::<BTreeSet<_>>().len(), locked.len(), "{locked:#?}");
        for read in ["/statefulsets/rqdb", "/rqdb-scripts", "/pods?", "/persistentvolumeclaims?", "revision-of%3Drqdb"]
        {
            assert!(locked.iter().any(|it| it.contains(read)), "{read}: {locked:#?}");
        }
    });
}

#[test]
fn a_change_during_the_question_stops_the_run() {
    for (object, patch, expected) in [
        ("statefulsets/rqdb", json!({ "spec": { "replicas": 5 } }), "has changed"),
        ("secrets/rqchart.rqdb.v1", json!({ "data": { "revision.json.gz": "" } }), "is damaged"),
    ] {
        in_namespace(async |server, person| {
            person.ok("apply").await;
            let ask = async |_| {
                server.patch(object, patch.clone());
                ControlFlow::<()>::Continue(())
            };
            let result = Box::pin(person.cluster.deploy_with(&desired("--app 1"), &person.options(""), ask)).await;
            let message = result.unwrap_err().to_string();
            assert!(message.contains(expected), "{object}: {message}");
            assert_eq!(server.events(), "");
        });
    }
}

#[test]
fn rows_are_downloaded_only_if_hashes_prove_nothing() {
    let same = database("orders", 1);
    let other = database("orders", 2);
    for (failing, last_pod, expected) in sample([
        (Some("/db/backup"), &same, [3, 0, 0]),
        (Some("/db/backup"), &other, [2, 0, 1]),
        (Some(DATABASE_FILE), &same, [3, 0, 0]),
        (Some(DATABASE_FILE), &other, [2, 1, 0]),
        (None, &other, [2, 1, 0]),
    ]) {
        in_namespace(async |server, person| {
            person.ok("apply").await;
            server.pods.lock().unwrap().write(&same);
            server.pods.lock().unwrap().disks.insert("rqdb-2".to_owned(), last_pod.clone());
            server.pods.lock().unwrap().failing = failing;
            let release = person.cluster.release(None).await.unwrap();
            let rows = Box::pin(release.compare_rows()).await.unwrap();
            assert_eq!([rows.equal.len(), rows.different.len(), rows.not_compared.len()], expected, "{failing:?}");
        });
    }
}

#[test]
fn a_restore_finds_the_pod_that_differs_with_and_without_hashes() {
    for (failing, differs) in [("/db/backup", false), (DATABASE_FILE, false), ("", true), (DATABASE_FILE, true)] {
        let server = namespace(1);
        let folder = folder(&database("file", 1));
        let shared = server.clone();
        let after_the_load = move |step: &str| {
            if step == "Waiting for all pods" {
                let mut pods = shared.pods.lock().unwrap();
                pods.failing = Some(failing);
                pods.disks.extend(differs.then(|| ("rqdb-1".to_owned(), database("file", 2))));
            }
        };
        block_on(async {
            let person = Person::new(&server, &folder, after_the_load);
            person.ok("apply").await;
            if differs {
                person.fails("restore --from FILE", "differ from the backup: rqdb-1 in").await;
            } else {
                person.ok("restore --from FILE").await;
            }
        });
    }
}
