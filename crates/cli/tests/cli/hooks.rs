//! Helm's hooks in the commands that need no cluster.

use serde_json::json;

use crate::workdir::Workdir;

/// Writes `values.yaml` with a Job that needs the database. Without events, it is no hook.
fn with_job(events: Option<&str>) -> Workdir {
    let annotations = events.map_or(json!({}), |events| json!({ "helm.sh/hook": events }));
    let container = json!({ "name": "a", "image": "a:1", "args": ["http://rqlite-client:4001"] });
    let job = json!({
        "apiVersion": "batch/v1", "kind": "Job", "metadata": { "name": "migrate", "annotations": annotations },
        "spec": { "template": { "spec": { "restartPolicy": "Never", "containers": [container] } } },
    });
    let workdir = Workdir::with_values(json!({ "extraObjects": [job] }).to_string());
    workdir.write("none.yaml", "{}");
    workdir
}

#[test]
fn a_misspelled_event_fails_only_lint() {
    let workdir = with_job(Some("pre-update"));
    assert!(workdir.run("rqchart lint --strict -f values.yaml").failure(1).contains("rule: hook-annotation"));
    assert_eq!(workdir.run("rqchart template --strict -f values.yaml").code, 0);
}

#[test]
fn other_tools_get_a_warning_where_they_do_harm() {
    for (event, expected) in
        [("pre-install", [true, true]), ("pre-delete", [true, false]), ("post-install", [false, false])]
    {
        let workdir = with_job(Some(event));
        let lines = ["rqchart template -f values.yaml | rqchart lint -", "rqchart export helm -f values.yaml -d out"];
        assert_eq!(lines.map(|line| workdir.run(line).to_string().contains("hook-in-other-tool")), expected, "{event}");
    }
}

#[test]
fn a_plan_names_each_job_that_runs() {
    for (event, expected) in
        [(None, [true, false]), (Some("pre-upgrade"), [false, true]), (Some("pre-delete"), [false, false])]
    {
        let run = with_job(event).run("rqchart plan none.yaml values.yaml");
        let found = ["[job-runs]", "[hook-runs]"].map(|id| run.stdout().contains(id));
        assert_eq!((run.code, found), (0, expected), "{run}");
        assert!(!run.stdout().contains("Restart"), "{run}");
    }
}

#[test]
fn printed_steps_give_kubectl_no_hook() {
    let run = with_job(Some("pre-delete")).run("rqchart plan none.yaml values.yaml --set replicas=5");
    let commands: Vec<_> = run.stdout().lines().filter(|line| line.contains("| kubectl apply")).collect();
    assert!(!commands.is_empty() && commands.iter().all(|line| line.contains("--no-hooks")), "{run}");
}
