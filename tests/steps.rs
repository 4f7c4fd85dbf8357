//! Does what `rqchart plan` says: `cargo test --workspace --test steps [FILTER]`.
//!
//! For each change it installs the old release on a real cluster, writes rows, runs all commands of the plan, and checks that the new
//! release is complete and has the rows. The tests `unchanged::` apply the new manifests without the steps: where that fails,
//! the plan must not have said that it is safe. Needs `RQCHART_CLUSTER_TESTS=1`, `KUBECONFIG`, kubectl, sqlite3 and openssl. The cluster
//! needs the images 10.2.6 and 10.2.7 of rqlite.

use std::fs;
use std::path::Path;
use std::process::{Command, ExitCode};

use libtest_mimic::{Arguments, Failed, Trial};
use rqchart::{Chart, Manifest, Renderer, objects, plan};
use rqchart_core::plan::{Plan, Source, Sources, Verdict};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_tests::drill::kubernetes;
use rqchart_tests::programs;
use rqchart_tests::skip::{self, When};
use serde_json::{Value, json};

/// The name, the old values and the new values of each change.
const CHANGES: &[(&str, &str, &str)] = &[
    ("scale-in", "{}", "{replicas: 1}"),
    ("scale-in-and-restart", "{replicas: 5}", "{revision: a}"),
    ("claim-labels", "{}", "{storage: {labels: {a: b}}}"),
    ("formation", "{}", "{formation: parallel}"),
    ("selector", "{}", "{nameOverride: other}"),
    ("on-delete", "{}", "{revision: a, updateStrategy: {type: OnDelete}}"),
    ("storage-class", "{}", "{storage: {storageClassName: standard}}"),
    ("claims", "{storage: {ephemeral: true}}", "{}"),
    ("service", "{}", "{services: {client: {clusterIP: 10.96.77.7}}}"),
    ("other-name", "{}", "{fullnameOverride: other, nameOverride: other}"),
    (
        "users",
        "{}",
        "{auth: {users: [{username: ada, password: secret, permissions: [all]}], probePassword: b, memberPassword: c}}",
    ),
    (
        "password-and-scale-out",
        "{auth: {users: [{username: ada, password: secret, permissions: [all]}], probePassword: b, memberPassword: c}}",
        "{replicas: 5, auth: {users: [{username: ada, password: secret, permissions: [all]}], probePassword: b, memberPassword: d}}",
    ),
    ("ephemeral", "{storage: {ephemeral: true}}", "{storage: {ephemeral: true}, revision: a}"),
    ("foreign-keys", "{storage: {ephemeral: true}}", "{storage: {ephemeral: true}, rqlite: {foreignKeys: true}}"),
    ("user", "{}", "{podSecurityContext: {runAsUser: 5000, fsGroupChangePolicy: Always}}"),
    ("image", "{image: {tag: 10.2.6}}", "{}"),
    ("stopped-update", "{}", "{revision: a}"),
    ("node-tls", "{}", "{tls: {node: {secretName: ca-one}}}"),
    ("another-ca", "{tls: {node: {secretName: ca-one}}}", "{tls: {node: {secretName: ca-two}}}"),
];

/// Makes two Secrets, each with a CA and a certificate for all pods.
const CERTIFICATES: &str = r#"
for ca in ca-one ca-two; do
  openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=$ca -keyout ca.key -out ca.crt
  openssl req -newkey rsa:2048 -nodes -subj /CN=rqdb -keyout tls.key -out tls.csr
  echo "subjectAltName=DNS:*.rqdb-headless.$NAMESPACE.svc.cluster.local" >names
  openssl x509 -req -days 2 -in tls.csr -CA ca.crt -CAkey ca.key -CAcreateserial -extfile names -out tls.crt
  kubectl create secret generic -n $NAMESPACE $ca --from-file=ca.crt --from-file=tls.crt --from-file=tls.key
done 2>&1
"#;

/// Starts of steps that this test leaves out, because they are for other situations.
const FOR_OTHERS: [&str; 2] = ["Only if the cluster can't", "Load a larger backup"];

fn main() -> ExitCode {
    let mut arguments = Arguments::from_args();
    arguments.test_threads.get_or_insert(2);
    let missing = || {
        let has_sqlite = programs::on_path("sqlite3").is_some();
        kubernetes::missing_cluster().or_else(|| (!has_sqlite).then(|| "sqlite3 is not on PATH".to_owned()))
    };
    let trials = CHANGES.iter().flat_map(|change| {
        let trial = |group: &'static str, make: Make| {
            let name = format!("{group}::{}", change.0);
            skip::trial("plan on Kubernetes", name, When::Always, missing(), move || run(group, *change, make))
        };
        [trial("steps", follow_steps), trial("unchanged", apply_unchanged)]
    });
    libtest_mimic::run(&arguments, trials.collect::<Vec<Trial>>()).exit_code()
}

/// Makes a change of the release in a namespace. `breaks`: the last update has stopped before.
type Make = fn(folder: &Path, namespace: &str, values: (&str, &str), breaks: bool) -> Result<(), Failed>;

fn run(group: &str, (name, old, new): (&str, &str, &str), make: Make) -> Result<(), Failed> {
    let folder = tempfile::tempdir()?;
    let namespace = format!("{group}-{name}");
    let shell = |line: &str| shell(folder.path(), line);
    shell(&format!("kubectl create namespace {namespace}"))?;
    let result = make(folder.path(), &namespace, (old, new), name == "stopped-update");
    let state = shell(&format!("kubectl get pods,statefulsets -n {namespace}"));
    shell(&format!("kubectl delete namespace {namespace} --wait=false"))?;
    result.map_err(|failure| format!("{}\n{}", failure.message().unwrap_or_default(), state.unwrap_or_default()).into())
}

/// Installs the old release and writes rows. Returns the objects of the old and the new one.
fn install(
    folder: &Path,
    namespace: &str,
    (old, new): (&str, &str),
    breaks: bool,
) -> Result<(Vec<Manifest>, Vec<Manifest>), Failed> {
    let shell = |line: &str| shell(folder, line);
    let (old, new) = (render(namespace, old)?, render(namespace, new)?);
    fs::write(folder.join("old.json"), list(&old))?;
    fs::write(folder.join("new.json"), list(&new))?;
    shell(&format!("NAMESPACE={namespace}\n{CERTIFICATES}"))?;
    shell("kubectl apply -f old.json")?;
    shell(&format!("kubectl rollout status -n {namespace} statefulset/rqdb --timeout=5m"))?;
    sql(folder, &old, "CREATE TABLE t (id INTEGER PRIMARY KEY, parent REFERENCES t)")?;
    sql(folder, &old, "INSERT INTO t VALUES (1, NULL), (2, 1), (3, 9)")?; // foreign keys would refuse it
    if breaks {
        shell(&format!("kubectl set image -n {namespace} statefulset/rqdb rqlite=localhost/none"))?;
        let updated = "--for=jsonpath='{.status.updatedReplicas}'=1";
        shell(&format!("kubectl wait -n {namespace} statefulset/rqdb {updated} --timeout=2m"))?;
    }
    Ok((old, new))
}

/// Plans the change from the live objects.
fn plan_change(folder: &Path, namespace: &str, new: &[Manifest]) -> Result<Plan, Failed> {
    let kinds = "all,configmaps,secrets,poddisruptionbudgets,networkpolicies,serviceaccounts,persistentvolumeclaims";
    let command = format!("kubectl get {kinds} -n {namespace} -l app.kubernetes.io/instance=rqdb -o json");
    let live = objects::parse_text("the cluster", &shell(folder, &command)?);
    let live = live.map_err(|findings| findings[0].message.clone())?;
    let sources = Sources { old: Source::Unknown, new: Source::Files("-f new.json".to_owned()) };
    Ok(plan::plan(&live, new, &sources))
}

/// Checks that all pods of the new release are up to date and Ready, and that it has the rows and accepts more.
fn check(folder: &Path, namespace: &str, new: &[Manifest], limit: &str) -> Result<(), Failed> {
    let (set, pods) = voters(new);
    // Until the controller has seen the change, the status is about the old pods.
    let generation =
        shell(folder, &format!("kubectl get -n {namespace} statefulset/{set} -o jsonpath={{.metadata.generation}}"))?;
    for (status, value) in
        [("observedGeneration", generation.parse()?), ("updatedReplicas", pods), ("readyReplicas", pods)]
    {
        let condition = format!("--for=jsonpath='{{.status.{status}}}'={value}");
        shell(folder, &format!("kubectl wait -n {namespace} statefulset/{set} --timeout={limit} {condition}"))?;
    }
    shell(folder, "sleep 5")?; // a leader without a majority notices that after a moment
    let written = sql(folder, new, "INSERT INTO t VALUES (4, NULL)")?;
    let rows = sql(folder, new, "SELECT group_concat(id) FROM t")?;
    let is_right = written.contains("1 row affected") && rows.contains("1,2,3,4");
    if is_right { Ok(()) } else { Err(format!("rows are lost or can't be written: {written}{rows}").into()) }
}

fn follow_steps(folder: &Path, namespace: &str, values: (&str, &str), breaks: bool) -> Result<(), Failed> {
    let (_, new) = install(folder, namespace, values, breaks)?;
    follow(folder, &plan_change(folder, namespace, &new)?)?;
    check(folder, namespace, &new, "5m")
}

fn apply_unchanged(folder: &Path, namespace: &str, values: (&str, &str), breaks: bool) -> Result<(), Failed> {
    let (_, new) = install(folder, namespace, values, breaks)?;
    let plan = plan_change(folder, namespace, &new)?;
    let result = shell(folder, "kubectl apply -f new.json").and_then(|_| check(folder, namespace, &new, "60s"));
    let outcome = match &result {
        Ok(()) => "fine".to_owned(),
        Err(failure) => failure.message().unwrap_or_default().lines().last().unwrap_or_default().to_owned(),
    };
    let ids: Vec<_> = plan.consequences.iter().map(|consequence| consequence.id.name()).collect();
    eprintln!("     {namespace}: {} ({}), then {outcome}", plan.verdict.in_words(), ids.join(", "));
    match result {
        Err(failure) if plan.verdict == Verdict::Safe => Err(failure),
        _ => Ok(()),
    }
}

/// Runs the commands of all steps.
fn follow(folder: &Path, plan: &Plan) -> Result<(), Failed> {
    for step in &plan.steps {
        if FOR_OTHERS.iter().any(|text| step.text.starts_with(text)) {
            continue;
        }
        for command in &step.commands {
            let command = command.replace("NAME:PASSWORD", "ada:secret");
            let output = shell(folder, &command)
                .map_err(|failure| format!("{}\n{}", step.text, failure.message().unwrap_or_default()))?;
            if command.starts_with("sqlite3") && output.trim() != "ok" {
                return Err(format!("{}: {output}", step.text).into());
            }
        }
        if step.text.contains("wait until only") {
            shell(folder, "sleep 25")?; // membership.grace
        }
    }
    Ok(())
}

fn render(namespace: &str, text: &str) -> Result<Vec<Manifest>, Failed> {
    let mut values: Value = serde_yaml::from_str(text)?;
    values["membership"] = json!({ "grace": "20s" });
    let chart = Chart::embedded();
    let release = Release::new("rqdb", namespace, chart.info().clone(), KubeVersion::DEFAULT);
    let release = release.map_err(|findings| findings[0].message.clone())?;
    let rendering = Renderer::new(chart)?.render(&values, &release)?;
    if let Some(error) = rendering.diagnostics.iter().find(|finding| finding.is_error()) {
        return Err(error.into());
    }
    objects::parse(&rendering.documents).map_err(|findings| findings[0].message.clone().into())
}

fn list(objects: &[Manifest]) -> String {
    let items: Vec<_> = objects.iter().map(|manifest| &manifest.object).collect();
    json!({ "apiVersion": "v1", "kind": "List", "items": items }).to_string()
}

/// Returns the name of the voters' StatefulSet, and its number of pods.
fn voters(objects: &[Manifest]) -> (String, u32) {
    let state = plan::state(objects);
    let set = &state.sets[0];
    (set.name.clone(), set.replicas.unwrap_or_default())
}

/// Runs a statement in the first pod of a release.
fn sql(folder: &Path, objects: &[Manifest], statement: &str) -> Result<String, Failed> {
    let state = plan::state(objects);
    let set = &state.sets[0];
    let user = if set.authenticates { "-u ada:secret" } else { "" };
    let namespace = set.namespace.as_deref().unwrap_or_default();
    let line = format!("echo '{statement}' | rqlite {user}");
    shell(
        folder,
        &format!("kubectl exec -n {namespace} {}-0 -c rqlite -- sh -c {}", set.name, rqchart_core::plan::quoted(&line)),
    )
}

/// Runs a command line, and returns its output.
fn shell(folder: &Path, line: &str) -> Result<String, Failed> {
    let output = Command::new("timeout").args(["600", "sh", "-c", line]).current_dir(folder).output()?;
    let text = String::from_utf8_lossy(&output.stdout).into_owned();
    if output.status.success() {
        return Ok(text);
    }
    Err(format!("{line}\n{text}{}", String::from_utf8_lossy(&output.stderr)).into())
}
