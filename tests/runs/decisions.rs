//! The steps, warnings and refusals of `apply`, and the problems of `status`, for releases in several states.

use std::fmt::Write as _;
use std::sync::Arc;

use rqchart_live::{ProblemKind, Timestamp};
use rqchart_tests::sample::{is_quick, sample};
use serde_json::json;

use crate::person::{Person, block_on, database, desired, folder, namespace};
use crate::server::{CLAIMS, Server};

/// The name of a state, the commands that lead to it, and what somebody does then.
type State = (&'static str, &'static [&'static str], fn(&Server));

const BROKEN: &str = "apply --set image.tag=missing";
const EPHEMERAL: &str = "apply --set replicas=1,storage.ephemeral=true";

const STATES: &[State] = &[
    ("no release", &[], |_| {}),
    ("healthy", &["apply"], |_| {}),
    ("a failed install", &[BROKEN], |_| {}),
    ("a reverted change", &["apply", BROKEN], |_| {}),
    ("a deleted release", &["apply", "delete"], |_| {}),
    ("a deleted Service", &["apply"], |server| server.delete("services/rqdb-client")),
    ("deleted scripts", &["apply"], |server| server.delete("configmaps/rqdb-scripts")),
    ("a deleted StatefulSet", &["apply"], |server| server.delete("statefulsets/rqdb")),
    ("closed while data is replaced", &["apply"], |server| close(server, "replacing-data")),
    ("closed until there is data", &["apply"], |server| close(server, "awaiting-data")),
    ("a pod that is down", &["apply"], |server| stop(server, "rqdb-2")),
    ("no quorum", &["apply"], |server| ["rqdb-1", "rqdb-2"].into_iter().for_each(|pod| stop(server, pod))),
    ("an unfinished restore", &["apply"], |server| {
        let annotations = json!({ "rqchart/replicas-before-restore": "3" });
        server.patch("statefulsets/rqdb", json!({ "metadata": { "annotations": annotations } }));
    }),
    ("managed by Helm", &["apply"], |server| {
        let annotations = json!({ "meta.helm.sh/release-name": "rqdb", "meta.helm.sh/release-namespace": "default" });
        let labels = json!({ "app.kubernetes.io/managed-by": "Helm" });
        server.patch("statefulsets/rqdb", json!({ "metadata": { "annotations": annotations, "labels": labels } }));
    }),
    (
        "a backup that wasn't loaded",
        &[EPHEMERAL, "apply --set replicas=1,storage.ephemeral=true,image.tag=missing --allow data-lost"],
        |_| {},
    ),
    ("several problems", &["apply"], |server| {
        close(server, "replacing-data");
        stop(server, "rqdb-1");
        server.delete("poddisruptionbudgets/rqdb");
        server.delete("services/rqdb-headless");
        server.delete(&format!("{CLAIMS}/backups"));
        server.patch("cronjobs/rqdb-backup", json!({ "spec": { "suspend": true } }));
    }),
];

const CHANGES: &[&str] = &["", "--set revision=a", "--set storage.size=20Gi", "--set formation=parallel"];

fn close(server: &Server, reason: &str) {
    let (annotations, selector) = (json!({ "rqchart/closed-by": "rqdb" }), json!({ "rqchart/closed": reason }));
    server.patch(
        "services/rqdb-client",
        json!({ "metadata": { "annotations": annotations }, "spec": { "selector": selector } }),
    );
}

pub fn stop(server: &Server, pod: &str) {
    server.pods.lock().unwrap().stop(pod);
    let containers = json!([{ "name": "rqlite", "state": { "waiting": { "reason": "CrashLoopBackOff" } } }]);
    let status = json!({ "conditions": [{ "type": "Ready", "status": "False" }], "containerStatuses": containers });
    server.patch(&format!("pods/{pod}"), json!({ "status": status }));
}

/// Returns the text that `describe` gives for each state.
fn in_each_state(describe: &impl AsyncFn(&Person) -> Vec<String>) -> String {
    let (folder, mut text) = (folder(&database("file", 1)), String::new());
    for (name, commands, change) in sample(STATES) {
        let server: Arc<Server> = namespace(1);
        let lines = block_on(async {
            let person = Person::new(&server, &folder, |_| {});
            for command in *commands {
                assert_eq!(person.run(command).await.is_err(), command.contains("missing"), "{command}");
            }
            change(&server);
            describe(&person).await
        });
        writeln!(text, "# {name}\n{}\n", lines.join("\n")).unwrap();
    }
    let is_backup = |word: &&str| word.contains("-before-apply-");
    let text = text.split(' ').map(|word| Some(word).filter(is_backup).map_or(word.to_owned(), hide_path));
    text.collect::<Vec<_>>().join(" ").replace(rqchart_tests::version::rqlite(), "@VERSION@")
}

/// Compares a text with its snapshot. A sample has only some of its states.
fn assert_accepted(name: &str, text: &str) {
    if !is_quick() {
        return insta::assert_snapshot!(name, text);
    }
    let path = format!("{}/runs/snapshots/runs__decisions__{name}.snap", env!("CARGO_MANIFEST_DIR"));
    let accepted = std::fs::read_to_string(path).unwrap() + "\n";
    for state in text.split_inclusive("\n\n") {
        assert!(accepted.contains(state), "the snapshot {name} doesn't have:\n{state}");
    }
}

/// The path of a saved backup has a random folder and the time.
fn hide_path(word: &str) -> String {
    format!("BACKUP{}", word.split_once(".sqlite").unwrap().1)
}

#[test]
fn the_decisions_of_apply() {
    let decisions = in_each_state(&async |person| {
        let mut lines = Vec::new();
        for flags in CHANGES {
            lines.push(format!("## apply {flags}").trim_end().to_owned());
            match Box::pin(person.cluster.prepare_apply(&desired(flags), &person.options(flags))).await {
                Ok(change) => {
                    lines.extend(change.plan.steps.iter().map(|step| format!("step: {}", step.text)));
                    lines.extend(change.warnings.iter().map(|warning| format!("warning: {warning}")));
                    lines.extend(change.obstacles.iter().map(|obstacle| format!("refusal: {obstacle}")));
                }
                Err(error) => lines.push(format!("error: {error}")),
            }
        }
        lines
    });
    assert_accepted("apply", &decisions);
}

#[test]
fn the_problems_of_status() {
    let problems = in_each_state(&async |person| match async {
        Box::pin(person.cluster.release(Some("rqdb")).await?.status()).await
    }
    .await
    {
        Ok(mut status) => {
            let mut problems = std::mem::take(&mut status.problems);
            problems.retain(|it| it.id != ProblemKind::KnownBugs);
            status.time = Timestamp::UNIX_EPOCH;
            [json!(status)].into_iter().chain(problems.iter().map(|it| json!(it))).map(|it| it.to_string()).collect()
        }
        Err(error) => vec![format!("error: {error}")],
    });
    assert_accepted("status", &problems);
}
