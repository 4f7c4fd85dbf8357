//! The commands of a Helm pipeline, and the daily work: users, logs and Ctrl-C.

use std::fs;
use std::path::PathBuf;

use rqchart_tests::advice::line_from;
use rqchart_tests::drill::Outcome;
use rqchart_tests::programs;
use rqchart_tests::workload::checks::require;
use serde_json::json;

use crate::release::Release;

/// Returns the program that `client.go` describes.
pub fn client() -> Result<PathBuf, String> {
    programs::find("RQLITE_CLIENT", "rqlite-client")
}

/// Runs the right column of the table in docs/helm.md.
pub fn helm_pipeline(release: &Release) -> Outcome {
    let rows = include_str!("../../docs/helm.md").lines().filter(|line| line.starts_with("| `helm "));
    let lines: Vec<_> = rows.filter_map(|row| row.split('`').nth(3)).map(|it| it.replace(" -n db", "")).collect();
    let [upgrade, list, history, rollback, uninstall] = lines.try_into().unwrap();
    release.expect("rqchart install rqdb --yes", 2, &["exists already"])?;
    release.expect(&list, 0, &["rqdb", "1/1"])?;
    release.ok(&uninstall)?;
    release.expect(&format!("{uninstall} --ignore-not-found"), 0, &["has no release"])?;
    release.expect("rqchart upgrade rqdb --yes", 2, &["add --install"])?;

    release.expect(&upgrade, 0, &["has revision 1"])?;
    release.expect(&format!("{upgrade} --set labels.team=a"), 0, &["has revision 2"])?;
    release.expect("false | rqchart upgrade rqdb -f - --yes", 2, &["is empty"])?;
    release.expect("rqchart upgrade rqdb --yes", 0, &["reusing", "has revision 2"])?;
    release.expect("rqchart get manifest rqdb | kubectl apply --dry-run=server -f - -o yaml", 0, &["team: a"])?;
    release.expect(&history, 0, &["install", "change"])?;
    release.expect(&rollback, 0, &["has revision 3"])?;
    release.expect("rqchart get values rqdb -o json | grep team", 1, &[])?;
    release.expect("rqchart ls -A -o json", 0, &[r#""revision": 3"#, r#""status": "succeeded""#])?;
    release.expect_rows(&[1000])?;
    release.ok(&uninstall)?;
    release.expect("rqchart list -q | grep .", 1, &[]).map(drop)
}

/// Starts a pod that has the keys of one user in its variables, and the client.
fn start_client(release: &Release, name: &str, user: &str) -> Outcome {
    let variable = |name: &str, key: &str| json!({ "name": name, "valueFrom": { "secretKeyRef": { "name": "users", "key": key } } });
    let container = json!({
        "name": "client", "command": ["sleep", "3600"],
        "image": release.ok("kubectl get pod rqdb-0 -o jsonpath='{.spec.containers[0].image}'")?,
        "env": [
            variable("RQLITE_ADDRESS", "address"),
            variable("RQLITE_USER", &format!("user.{user}.username")),
            variable("RQLITE_PASSWORD", &format!("user.{user}.password")),
        ],
        "securityContext": {
            "runAsNonRoot": true, "runAsUser": 1000, "allowPrivilegeEscalation": false,
            "capabilities": { "drop": ["ALL"] }, "seccompProfile": { "type": "RuntimeDefault" },
        },
        "volumeMounts": [{ "name": "client", "mountPath": "/client" }],
    });
    let spec = json!({ "containers": [container], "volumes": [{ "name": "client", "emptyDir": {} }], "terminationGracePeriodSeconds": 0 });
    let pod = json!({ "apiVersion": "v1", "kind": "Pod", "metadata": { "name": name }, "spec": spec });
    fs::write(release.path("client.json"), pod.to_string())?;
    release
        .ok(&format!("kubectl create -f client.json; kubectl wait pod {name} --for=condition=Ready --timeout=3m"))?;
    release.copy_into(name, &client().unwrap().to_string_lossy(), "/client/run")?;
    release.ok(&format!("kubectl exec {name} -- chmod +x /client/run")).map(drop)
}

/// Edits the users, and runs the command that this prints.
fn edit_users(release: &Release, arguments: &str) -> Outcome {
    let output = release.ok(&format!("rqchart users edit {arguments} --yes"))?;
    release.follow(line_from(&output, "\n  rqchart apply")?.trim()).map(drop)
}

pub fn client_library(release: &Release) -> Outcome {
    let connects = |pod: &str| release.wait_for(&format!("kubectl exec {pod} -- /client/run"), 0, &["1000 rows"]);
    let is_refused = |pod: &str| release.wait_for(&format!("kubectl exec {pod} -- /client/run"), 1, &["401"]);
    release.expect("rqchart users edit app=all --yes", 2, &["has no users"])?;
    release.ok("rqchart users app=execute,query,status admin=all --secret users -o - | kubectl create -f -
         rqchart apply rqdb -f values.yaml --set auth.existingSecret=users --yes")?;
    release.expect("rqchart users edit --yes", 0, &["address, user.admin.password"])?;
    start_client(release, "first", "app")?;
    connects("first")?;

    let job_password = "kubectl get secret users -o jsonpath={.data.backup-password}";
    let before = release.ok(job_password)?;
    edit_users(release, "backup=query")?;
    require(release.ok(job_password)? == before, || "the user backup has replaced the job's password".to_owned())?;
    start_client(release, "second", "backup")?;
    connects("first")?;
    connects("second")?;

    edit_users(release, "--new-password app --new-password admin --remove backup")?;
    start_client(release, "third", "app")?;
    connects("third")?;
    is_refused("first")?;
    is_refused("second")?;
    release.expect("kubectl get secret users -o jsonpath={.data} | grep user.backup", 1, &[]).map(drop)
}

/// A finalizer on the old pod makes the wait long.
pub fn watch_and_interrupt(release: &Release) -> Outcome {
    let logs = release.expect("rqchart logs", 0, &["Z rqdb-0 ", "[rqlited]"])?;
    require(logs.lines().map(|line| line.split(' ').next()).is_sorted(), || format!("not by time: {logs}"))?;
    let expected = ["API server: GET /apis/apps/v1/", "rqdb-0: GET /status: 200 after"];
    let debug = release.expect(
        "rqchart shell --debug -c \"SELECT 'hid' || 'den'\" >/dev/null; rqchart status --debug",
        0,
        &expected,
    )?;
    require(!debug.contains("hid") && !debug.contains("Basic"), || format!("a body or a header is logged: {debug}"))?;

    let apply = "rqchart apply rqdb -f values.yaml --set revision=second --yes";
    release.ok(&format!(
        r#"kubectl patch pod rqdb-0 -p '{{"metadata": {{"finalizers": ["example.com/hold"]}}}}'
        let_go() {{ kubectl patch pod rqdb-0 -p '{{"metadata": {{"finalizers": null}}}}'; }}; trap let_go EXIT
        TERM=xterm script -qfec 'echo $$ >pid; exec {apply}' screen >/dev/null </dev/null &
        until grep -q 'rqdb-0: being deleted' screen; do kill -0 $!; sleep 1; done
        kill -INT $(cat pid); wait $! || :"#
    ))?;
    release.expect("cat screen", 0, &[" elapsed", "Its lock is released: run the same command again"])?;
    release.expect("kubectl get lease rqchart.rqdb", 1, &["NotFound"])?;
    release.expect("rqchart status || :", 0, &["warning[unfinished-revision]: revision 1"])?;
    release.expect(apply, 0, &["was interrupted", "has revision 1"])?;
    release.expect("rqchart status | grep unfinished", 1, &[]).map(drop)
}
