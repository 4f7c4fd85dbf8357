//! Goes on from the revisions and unfinished journals that released commits have left in a cluster.
//!
//! Never change a file in `released/`. After a release, this command records one with its code:
//!
//! ```sh
//! RQCHART_COMMIT=c5669ca cargo test --workspace --test runs released::record -- --ignored
//! ```

use std::collections::BTreeMap;
use std::ops::ControlFlow::Break;
use std::sync::{Arc, LazyLock, Mutex};

use rqchart::values::Layer;
use rqchart::{Renderer, Target};
use rqchart_live::RevisionStatus::{self, Reverted, Succeeded, Unfinished};
use rqchart_live::{Desired, ProblemKind};
use rqchart_tests::sample::{is_quick, sample};
use serde_json::Value;

use crate::decisions::stop;
use crate::helm::helm_install;
use crate::person::{Person, block_on, chart, desired, folder, namespace};
use crate::recording::{self, Recording, States};
use crate::server::Server;
use crate::workloads::large_object;

const RECORDINGS: [&str; 5] = ["e726374", "3d69d9f", "70acdab", "3d7f754", "c5669ca"];
/// How many of them have releases that admit everybody.
const OPEN: usize = 4;

static RECORDED: LazyLock<[(&str, Recording); RECORDINGS.len()]> =
    LazyLock::new(|| RECORDINGS.map(|commit| (commit, Recording::read(&std::fs::read(path(commit)).unwrap()))));

/// A command whose start is recorded, and each state of its revision before the last.
struct Case {
    name: &'static str,
    /// The commands before it. The migration fails in one with `--failing`. `LARGE` stands for a large object.
    before: &'static [&'static str],
    command: &'static str,
    /// What happens to the application in the interrupted run and its repetition together.
    events: &'static str,
    /// The status of the last revision afterwards.
    end: Option<RevisionStatus>,
}

const INSTALL: &str = "apply --app 1";
const HELM_INSTALL: &str = "helm install";

const CASES: &[Case] = &[
    Case { name: "install", before: &[], command: INSTALL, events: "migrate 1, web 1, notify 1", end: Some(Succeeded) },
    Case { name: "no change", before: &[INSTALL], command: INSTALL, events: "", end: Some(Succeeded) },
    Case {
        name: "upgrade",
        before: &[INSTALL],
        command: "apply --app 2 --set revision=a --atomic --backup-dir",
        events: "migrate 2, web 2, notify 2",
        end: Some(Succeeded),
    },
    Case {
        name: "revert of the application",
        before: &[INSTALL],
        command: "apply --app broken --atomic",
        events: "migrate broken, web broken, web 1",
        end: Some(Reverted),
    },
    Case {
        name: "revert of the database",
        before: &[INSTALL],
        command: "apply --app 2 --set image.tag=missing",
        events: "",
        end: Some(Reverted),
    },
    Case {
        name: "rollback",
        before: &[INSTALL, "apply --app 2"],
        command: "rollback",
        events: "undo 1, web 1",
        end: Some(Succeeded),
    },
    Case {
        name: "failed install",
        before: &["apply --app 1 --failing"],
        command: INSTALL,
        events: "migrate 1, web 1, notify 1",
        end: Some(Succeeded),
    },
    Case {
        name: "failed upgrade",
        before: &[INSTALL, "apply --app 2 --failing"],
        command: "apply --app 2",
        events: "migrate 2, web 2, notify 2",
        end: Some(Succeeded),
    },
    Case {
        name: "skipped hooks",
        before: &[INSTALL, "apply --app 2 --no-hooks"],
        command: "apply --app 2",
        events: "migrate 2, notify 2",
        end: Some(Succeeded),
    },
    Case { name: "chart", before: &["apply --chart"], command: "apply --chart", events: "", end: Some(Succeeded) },
    Case { name: "deletion", before: &[INSTALL], command: "delete", events: "export 1, forget 1", end: None },
    Case {
        name: "generated Secrets",
        before: &["apply --set auth.openTo=null,auth.generate=true,tls.node.generate=true"],
        command: "apply --set auth.openTo=null,auth.generate=true,tls.node.generate=true,revision=a",
        events: "",
        end: Some(Succeeded),
    },
    Case {
        name: "parts",
        before: &["apply --piped --app 1 LARGE"],
        command: "apply --piped --app broken --atomic LARGE",
        events: "migrate broken, web broken, web 1",
        end: Some(Reverted),
    },
    Case {
        name: "inherited",
        before: &[HELM_INSTALL],
        command: "apply --piped --app 2 --take-over",
        events: "migrate 2, web 2, notify 2",
        end: Some(Succeeded),
    },
];

fn expand(line: &str) -> String {
    static LARGE: LazyLock<String> = LazyLock::new(large_object);
    line.replace("LARGE", &LARGE)
}

fn path(commit: &str) -> String {
    format!("{}/runs/released/{commit}.json.gz", env!("CARGO_MANIFEST_DIR"))
}

async fn last_status(person: &Person) -> Option<RevisionStatus> {
    person.cluster.history("rqdb").await.unwrap().pop().map(|revision| revision.status)
}

fn recording(commit: &str) -> &'static Recording {
    &RECORDED.iter().find(|(recorded, _)| *recorded == commit).unwrap().1
}

/// Returns the content of the Secrets that `apply` has generated.
fn generated_secrets(server: &Server) -> Vec<Value> {
    let secrets = ["rqdb-users", "rqdb-node-cert"].map(|name| server.get("secrets", name));
    secrets.into_iter().flatten().map(|secret| secret["stringData"].clone()).collect()
}

/// Repeats the command of each recorded state.
fn finish_runs(commit: &str) {
    let (folder, recording) = (folder(&[]), recording(commit));
    let flags = if RECORDINGS[..OPEN].contains(&commit) { "--set auth.openTo=all" } else { "" };
    let mut unfinished = 0;
    for (index, name) in sample(recording.names().enumerate()) {
        let server = recording.state(index);
        let case = CASES.iter().find(|case| case.name == name).unwrap();
        let secrets = generated_secrets(&server);
        assert_eq!(secrets.len(), if name == "generated Secrets" { 2 } else { 0 });
        block_on(async {
            let person = Person::new(&server, &folder, |_| {});
            if name == "chart" {
                let current = Box::pin(person.cluster.current_values("rqdb")).await.unwrap();
                assert_eq!(current.chart().unwrap(), Some(chart()));
            }
            unfinished += usize::from(last_status(&person).await == Some(Unfinished));
            let command = format!("{} {flags}", expand(case.command));
            let error = Box::pin(person.run(&command)).await.err().map(|failure| failure.0);
            let context = format!("{commit}, state {index} ({name}): {error:?}");
            assert_eq!(error.is_some(), case.end == Some(Reverted), "{context}");
            // If today's chart has other scripts, the command ends a revert that has begun, and then tries its own manifests.
            let events = server.events();
            let has_tried_again = case.end == Some(Reverted) && events == [case.events; 2].join(", ");
            assert!(events == case.events || has_tried_again, "{context}: {events}");
            assert_eq!(last_status(&person).await, case.end, "{context}");
            assert!(generated_secrets(&server) == secrets, "{context}: the Secrets have changed");
        });
    }
    assert!(unfinished > 30 || is_quick(), "{commit} has only {unfinished} unfinished journals");
}

/// Plays every second recording, so that two threads share them.
fn finish_half(first: usize) {
    sample(RECORDINGS.into_iter().rev().skip(first).step_by(2)).for_each(finish_runs);
}

#[test]
fn the_same_command_finishes_the_runs_of_even_recordings() {
    finish_half(0);
}

#[test]
fn the_same_command_finishes_the_runs_of_odd_recordings() {
    finish_half(1);
}

#[test]
fn a_released_revision_with_parts_or_from_helm_opens_whole() {
    let (folder, recording) = (folder(&[]), recording("c5669ca"));
    let last_state =
        |case| recording.state(recording.names().zip(0..).filter(|(name, _)| *name == case).last().unwrap().1);
    block_on(async {
        let server = last_state("parts");
        let person = Person::new(&server, &folder, |_| {});
        let part = server.list("secrets").into_iter().find(|it| it["data"]["piece"].is_string()).unwrap();
        assert_eq!(last_status(&person).await, Some(Unfinished));
        server.delete(&format!("secrets/{}", part["metadata"]["name"].as_str().unwrap()));
        person.fails("history", "is damaged").await;

        let server = last_state("inherited");
        Person::new(&server, &folder, |_| {}).ok("rollback --application").await;
        assert_eq!(server.running().as_deref(), Some("1"), "it is Helm's version");
    });
}

#[test]
fn a_rollback_ends_a_released_upgrade() {
    let folder = folder(&[]);
    for (commit, recording) in sample(&*RECORDED) {
        let states: Vec<_> = recording.names().enumerate().filter(|(_, name)| *name == "upgrade").collect();
        assert!(states.len() > 5, "{commit}");
        for (index, _) in sample(&states[1..]) {
            let server = recording.state(*index);
            let before = server.take_events();
            block_on(async { Person::new(&server, &folder, |_| {}).ok("rollback").await });
            assert_eq!(
                server.events(),
                if before.contains("web 2") { "undo 1, web 1" } else { "undo 1" },
                "{commit}: {before}"
            );
        }
    }
}

/// The migration of a revision happens in memory, also for a command that plans a change.
#[test]
fn reading_a_released_state_writes_nothing() {
    let folder = folder(&[]);
    for (commit, recording) in &*RECORDED {
        // The last state of each case has the most revisions and progress.
        let states: BTreeMap<_, _> = recording.names().zip(0..).collect();
        for (name, index) in sample(states) {
            let server = recording.state(index);
            let before = server.versions();
            block_on(async {
                let person = Person::new(&server, &folder, |_| {});
                let cluster = &person.cluster;
                cluster.history("rqdb").await.unwrap();
                Box::pin(cluster.list(false)).await.unwrap();
                // These may refuse, as during an install.
                _ = Box::pin(cluster.current_values("rqdb")).await;
                _ = Box::pin(cluster.earlier_state("rqdb", None)).await;
                _ = Box::pin(cluster.prepare_delete("rqdb", false)).await;
                _ = Box::pin(cluster.deploy_with(&desired("--app 3"), &person.options(""), async |_| Break(()))).await;
                if let Ok(release) = cluster.release(Some("rqdb")).await {
                    _ = Box::pin(release.status()).await;
                }
            });
            assert_eq!(server.versions(), before, "{commit}: {name}");
        }
    }
}

/// Returns a release that a released commit has installed.
fn installed(recording: &Recording) -> Arc<Server> {
    recording.state(recording.names().position(|name| name == "no change").unwrap())
}

/// Does the same as `apply --reuse-values --set FLAG`.
async fn reuse_values(person: &Person, flag: &str) {
    let values = Box::pin(person.cluster.current_values("rqdb")).await.unwrap().values.to_string();
    let layers = [Layer::SetJson(&values), Layer::Set(flag)];
    let desired = Desired::render(&Renderer::built_in(), &Target::new("rqdb", "default"), &layers).unwrap();
    Box::pin(person.cluster.deploy(&desired, &person.options("")))
        .await
        .unwrap_or_else(|error| panic!("{flag}: {error}"));
}

#[test]
fn a_released_revision_keeps_its_clients_until_somebody_agrees() {
    let folder = folder(&[]);
    for (commit, recording) in sample(&RECORDED[..OPEN]) {
        let server = installed(recording);
        let is_open = || server.get("networkpolicies", "rqdb").unwrap()["spec"]["ingress"][0]["from"].is_null();
        block_on(async {
            let person = Person::new(&server, &folder, |_| {});
            let is_warned = async || person.problems().await.iter().any(|it| it.id == ProblemKind::UnsafeSetting);
            assert!(is_warned().await, "{commit}");
            person.fails("apply --app 1 --set auth.openTo=null", "auth: { openTo: all }").await;
            Box::pin(reuse_values(&person, "revision=a")).await;
            assert!(is_open() && is_warned().await, "{commit}");
            person.ok("apply --app 1 --set auth.openTo=null --allow locked-out").await;
            assert!(!is_open() && !is_warned().await, "{commit}");
            person.ok("rollback 1 --allow network-policy-removed").await;
            assert!(is_open() && is_warned().await, "{commit}");
        });
    }
}

/// kubectl leaves no revision, so the values come from the objects.
#[test]
fn a_released_release_without_a_revision_gets_the_current_probes_and_defaults() {
    let (folder, server) = (folder(&[]), installed(recording("3d7f754")));
    block_on(async {
        let person = Person::new(&server, &folder, |_| {});
        server.delete("secrets/rqchart.rqdb.v1");
        let values = Box::pin(person.cluster.current_values("rqdb")).await.unwrap().values;
        assert!(!values.to_string().contains("Probe"), "{values}");
        Box::pin(reuse_values(&person, "paused=false")).await;
    });
    let set = server.get("statefulsets", "rqdb").unwrap()["spec"].to_string();
    assert!(["-auto-optimize-int=0s", "RQCHART_THREAD_STACKS", "linger"].iter().all(|it| set.contains(it)), "{set}");
}

/// A new default or script must not turn a repair into a change that needs a healthy cluster.
#[test]
fn a_released_release_is_repaired_during_an_outage() {
    let folder = folder(&[]);
    let repairs = [
        ("", "storage.size=20Gi"),
        ("services/rqdb-headless", "paused=false"),
        ("configmaps/rqdb-scripts", "paused=false"),
    ];
    let cases = ["3d7f754", "c5669ca"].into_iter().flat_map(|commit| repairs.map(|repair| (commit, repair)));
    for (commit, (deleted, flag)) in sample(cases) {
        let server = installed(recording(commit));
        let policy = server.get("networkpolicies", "rqdb").unwrap()["spec"].clone();
        for pod in ["rqdb-1", "rqdb-2"] {
            stop(&server, pod);
        }
        if !deleted.is_empty() {
            server.delete(deleted);
        }
        block_on(async { Box::pin(reuse_values(&Person::new(&server, &folder, |_| {}), flag)).await });
        assert_eq!(server.get("networkpolicies", "rqdb").unwrap()["spec"], policy);
    }
}

async fn states_of(case: &Case) -> Vec<Arc<Server>> {
    let server = namespace(1);
    let folder = folder(&[]);
    let person = Person::new(&server, &folder, |_| {});
    for line in case.before {
        if *line == HELM_INSTALL {
            helm_install(&server, &[]);
            continue;
        }
        let fails = line.contains("--failing");
        server.workloads.lock().unwrap().failing = fails.then_some("migrate");
        assert_eq!(Box::pin(person.run(&expand(line))).await.is_err(), fails, "{line}");
    }
    server.workloads.lock().unwrap().failing = None;
    server.take_events();

    let states = Arc::new(Mutex::new(vec![server.fork()]));
    let recorded = Arc::clone(&states);
    *server.observer.lock().unwrap() = Some(Box::new(move |server| {
        let mut states = recorded.lock().unwrap();
        if states.last().unwrap().list("secrets") != server.list("secrets") {
            states.push(server.fork());
        }
    }));
    _ = Box::pin(person.run(&expand(case.command))).await;
    let states = states.lock().unwrap();
    states[..(states.len() - 1).max(1)].to_vec()
}

#[test]
#[ignore = "it runs once for each release"]
fn record() {
    let mut states = States::new();
    for case in CASES {
        states.extend(block_on(states_of(case)).into_iter().map(|state| (case.name.to_owned(), state)));
    }
    std::fs::write(path(&std::env::var("RQCHART_COMMIT").unwrap()), recording::write(&states)).unwrap();
}
