//! Who gets in: generated Secrets, passwords for an open release, and mutual TLS between the nodes.

use std::fs;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use rqchart_tests::advice::line_from;
use rqchart_tests::drill::Outcome;
use rqchart_tests::drill::kubernetes::program;
use rqchart_tests::manual::documented;
use rqchart_tests::workload::checks::require;

use crate::certificates::while_writing;
use crate::release::Release;

const APPLY: &str = "rqchart apply rqdb -f page.yaml --yes";
const COUNT: &str = r#"rqchart shell rqdb -c "SELECT count(*) || ' in all' FROM t""#;
const SECRETS: &str = "kubectl get secrets -l rqchart/generated-for=rqdb -o jsonpath='{.items[*].data}' | sha256sum";
const QUERY: &str = "curl -s -w ' %{http_code}' -G --data-urlencode 'q=SELECT count(*) FROM t' \
                     $(kubectl get service rqdb-client -o jsonpath={.spec.clusterIP}):4001/db/query";

/// Returns the reason for skipping a test that needs three nodes.
pub fn three_nodes() -> Result<(), String> {
    let list = ["kubectl", "get", "nodes", "-o", "name"];
    let names = program::run(&list, "", Duration::from_secs(60)).map_err(|failure| failure.to_string())?;
    if names.lines().count() >= 3 { Ok(()) } else { Err("the cluster has fewer than three nodes".to_owned()) }
}

/// Replaces the release by an empty namespace, and writes the values for the next one.
fn start_over(release: &Release, values: &str) -> Outcome {
    fs::write(release.path("page.yaml"), format!("{values}\nresources: {{ requests: {{ cpu: 10m }} }}\n"))?;
    release.ok("rqchart delete rqdb --delete-volumes --yes").map(drop)
}

fn fill(release: &Release) -> Outcome {
    release.ok("rqchart shell rqdb -c 'CREATE TABLE t (a); INSERT INTO t VALUES (1), (2)'").map(drop)
}

fn password_of_app(release: &Release) -> Outcome<String> {
    release.ok(&documented("users.md", "## Generated users", "sh")[0].replace("-n db", ""))
}

pub fn life_of_production(release: &Release) -> Outcome {
    start_over(release, &release.ok("rqchart show examples production")?)?;
    let output = release.ok(APPLY)?;
    let password = release.ok(line_from(&output, "kubectl get secret")?)?;
    require(password.len() == 40 && !output.contains(&password), || output.clone())?;
    let secrets = release.ok(SECRETS)?;
    fill(release)?;
    release.expect(QUERY, 0, &[" 401"])?;
    release.expect(&format!("{QUERY} -u app:{password}"), 0, &["[[2]]"])?;
    release.ok(&format!(
        "rqchart get manifest rqdb >stored; rqchart get values rqdb >>stored; ! grep {password} stored"
    ))?;

    release.lose_disks(&[0])?;
    release.wait_until_healthy()?;
    // Five pods must share the three nodes.
    release.ok(&format!("{APPLY} --set antiAffinity.host=soft"))?;
    release.ok(&format!("{APPLY} --set antiAffinity.host=soft,replicas=5,readers.replicas=1"))?;
    release.expect("rqchart status --rows", 0, &["rqdb-4", "rqdb-readers-0", "have the same rows"])?;
    release.ok(APPLY)?;
    release.ok("rqchart backup --job; rqchart shell -c 'DELETE FROM t'; rqchart restore --from-copy latest --yes")?;
    release.expect(COUNT, 0, &["2 in all"])?;

    release.expect(
        "rqchart delete rqdb --yes | sed -n '/These stay/,$p'",
        0,
        &["Secret/rqdb-users", "Secret/rqdb-node-cert"],
    )?;
    release.ok(APPLY)?;
    release.expect(COUNT, 0, &["2 in all"])?;
    require(release.ok(SECRETS)? == secrets, || "a Secret has changed".to_owned())?;

    release.ok("rqchart backup rqdb --from-copy latest -o clone.sqlite")?;
    release.ok("rqchart apply clone -f page.yaml --yes; rqchart restore clone --from clone.sqlite --yes")?;
    release.expect(&COUNT.replace("rqdb", "clone"), 0, &["2 in all"])?;
    release.expect(&format!("{} -u app:{password}", QUERY.replace("rqdb", "clone")), 0, &[" 401"])?;
    release.ok("for name in rqdb clone; do rqchart delete $name --delete-volumes --yes; done")?;
    release.expect("kubectl get secrets,pvc", 0, &["No resources found"]).map(drop)
}

const GENERATED: &str = "auth: { generate: true }\ntls: { node: { generate: true } }";

pub fn lost_secrets(release: &Release) -> Outcome {
    start_over(release, GENERATED)?;
    release.ok(APPLY)?;
    fill(release)?;
    let secrets = release.ok(SECRETS)?;
    for name in ["rqdb-users", "rqdb-node-cert"] {
        let output =
            release.expect(&format!("kubectl delete secret {name}; {APPLY}"), 1, &["the pods have used it"])?;
        release.ok(line_from(&output, "d=$(mktemp")?)?;
    }
    require(release.ok(SECRETS)? == secrets, || "a Secret has changed".to_owned())?;

    release.ok("rqchart delete rqdb --yes")?;
    for name in ["rqdb-users", "rqdb-node-cert"] {
        let output =
            release.expect(&format!("kubectl delete secret {name}; {APPLY}"), 1, &["the kept PVCs has used it"])?;
        release.ok(line_from(&output, "rqchart secrets")?)?;
    }
    release.ok(APPLY)?;
    release.expect(&format!("{QUERY} -u app:{}", password_of_app(release)?), 0, &["[[2]]"])?;

    // A test has Secrets of its own.
    release.expect("rqchart test -f page.yaml", 0, &[])?;
    release.expect("kubectl get secrets -l rqchart/generated-for -o name | wc -l", 0, &["2"]).map(drop)
}

pub fn secrets_for_kubectl_and_their_renewal(release: &Release) -> Outcome {
    start_over(release, GENERATED)?;
    let output = release.ok("rqchart template rqdb -n $NAMESPACE -f page.yaml | kubectl apply -f -")?;
    release.ok(line_from(&output, "rqchart secrets")?)?;
    release.wait_until_healthy()?;
    fill(release)?;
    release.expect("rqchart apply rqdb --reuse-values --yes; rqchart get values rqdb", 0, &["generate: true"])?;

    let page = |heading| documented("certificates.md", heading, "sh").into_iter();
    for commands in page("## Renew the generated certificate").chain(page("## Replace the CA")) {
        let commands = commands.replace("rqdb-tls", "rqdb-node-cert").replace("in client node", "in node");
        release.answer_yes(&commands.replace("-n db", "-n $NAMESPACE"))?;
    }
    release.ok("kubectl exec rqdb-0 -c rqlite -- cat /tmp/started-with-node-ca.crt | cmp - new-ca.crt")?;
    release.expect("rqchart status --rows", 0, &["the loss of 1 of 3 voters", "have the same rows"]).map(drop)
}

pub fn first_install_asks(release: &Release) -> Outcome {
    start_over(release, "replicas: 1")?;
    release.expect(APPLY, 1, &["[no-password]"])?;
    let answer = |word: &str| format!("echo {word} | script -qec 'rqchart apply rqdb -f page.yaml' /dev/null");
    release.expect(&answer("yes"), 2, &["Type open", "nothing was changed"])?;
    release.expect(&answer("open"), 0, &["has revision 1"]).map(drop)
}

/// A client writes all the time, and gets the password in the manual's third step.
pub fn add_passwords(release: &Release) -> Outcome {
    const HEADING: &str = "## Add passwords to an open release";
    let steps = documented("users.md", HEADING, "sh");
    let follow = |index: usize| release.answer_yes(&steps[index].replace("-n db", "-n $NAMESPACE"));
    fs::write(release.path("page.yaml"), &documented("users.md", HEADING, "yaml")[0])?;
    fs::write(release.path("login"), "")?;
    let write = format!(
        r#"curl -sm 5 -K login -w ' %{{http_code}}' {}/db/execute -H 'Content-Type: application/json' -d '["INSERT INTO t VALUES (NULL, -1)"]'; sleep 0.1"#,
        release.client()?.service()?
    );
    let work = || {
        release.ok("rqchart apply rqdb -f values.yaml -f page.yaml --yes")?;
        follow(0)?;
        let get = r#"kubectl get secret rqlite-users -o go-template='user = app:{{index .data "user.app.password" | base64decode}}'"#;
        release.ok(&format!("{get} >next; mv next login"))?;
        follow(1)
    };
    let is_done = AtomicBool::new(false);
    let answers = std::thread::scope(|scope| {
        let next = || (!is_done.load(Ordering::Relaxed)).then(|| release.run(&write).1);
        let client = scope.spawn(move || std::iter::from_fn(next).collect::<Vec<_>>());
        let result = work();
        is_done.store(true, Ordering::Relaxed);
        result.map(|_| client.join().unwrap())
    })?;
    let refused = answers.iter().find(|answer| answer.ends_with(" 401") || answer.contains("unauthorized"));
    require(refused.is_none(), || format!("a client was refused: {refused:?}"))?;
    let written = answers.iter().filter(|answer| answer.contains("rows_affected")).count();
    require(written > 50, || format!("only {written} of {} writes have succeeded", answers.len()))?;
    let has_all = format!(r#"rqchart shell -c "SELECT 'all: ' || (count(*) >= {written}) FROM t WHERE content = -1""#);
    release.expect(&has_all, 0, &["all: 1"])?;
    release.expect(QUERY, 0, &[" 401"]).map(drop)
}

pub fn policy_follows_users(release: &Release) -> Outcome {
    let clients = "kubectl get networkpolicy rqdb -o jsonpath='clients: {.spec.ingress[0].from}.'";
    let apply = "apply rqdb -f values.yaml --set auth.openTo=null,auth.generate=true --yes";
    release.expect(&format!("rqchart {apply} --set updateStrategy.partition=2"), 0, &["admits no new clients yet"])?;
    release.expect(clients, 0, &[r#"{"podSelector":{}}"#])?;
    release.ok(&format!("rqchart {apply}"))?;
    release.expect(clients, 0, &["clients: ."]).map(drop)
}

/// kubectl applies it, so only the pods can protect the administrator.
pub fn incomplete_user(release: &Release) -> Outcome {
    let users = r#"[{"username": "rqchart-probe", "password": "p", "perms": ["ready", "status"]},
        {"username": "rqchart-member", "password": "m", "perms": ["join", "join-read-only", "remove"]},
        {"username": "admin", "password": "a{\"}", "perms": ["all"]}, {"username": "guest", "password": "g"},
        {"username": "boss", "password": "b", "perms": ["all"]}, {"username": "nameless", "perms": ["query"]}]"#;
    fs::write(release.path("users.json"), users)?;
    release.ok("kubectl create secret generic users --from-file users.json --from-literal probe-password=p --from-literal member-password=m")?;
    let flags = "rqdb -n $NAMESPACE -f values.yaml --set auth.existingSecret=users";
    release.expect(&format!("rqchart apply {flags} --yes"), 1, &["[incomplete-user]", r#""guest" has no perms"#])?;
    release.ok(&format!("rqchart template {flags} | kubectl apply -f -; kubectl rollout status statefulset/rqdb"))?;
    release.wait_for(&format!(r#"{QUERY} -u 'admin:a{{"}}'"#), 0, &["[[1000]]"])?;
    for login in ["guest:g", "nameless:b", "nameless:", ":"] {
        release.expect(&format!("{QUERY} -u {login}"), 0, &[" 401"])?;
    }
    release.expect("rqchart status", 0, &["[incomplete-user]", r#""nameless" has no password"#]).map(drop)
}

/// Writes the Secret `nodes` with a certificate for some usages.
fn issue(release: &Release, usages: &str) -> Outcome {
    let key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -noenc";
    release.ok(&format!(
        "[ -f ca.crt ] || openssl req -x509 -subj /CN=ca {key} -keyout ca.key -out ca.crt
         openssl req -x509 -CA ca.crt -CAkey ca.key -subj /CN=node {key} -keyout tls.key -out tls.crt \\
           -addext basicConstraints=CA:FALSE -addext extendedKeyUsage={usages} -addext subjectAltName=DNS:node
         kubectl create secret generic nodes --from-file tls.crt --from-file tls.key --from-file ca.crt --dry-run=client -o yaml |
           kubectl apply -f -"
    ))?;
    Ok(())
}

pub fn mutual_tls_rolls(release: &Release) -> Outcome {
    let flags = "rqdb -n $NAMESPACE -f values.yaml --set tls.node.secretName=nodes,tls.node.serverName=node";
    let check = documented("certificates.md", "## Mutual TLS between nodes", "sh")[0].replace("-n db", "");
    issue(release, "serverAuth")?;
    release.ok(&format!("rqchart apply {flags},tls.node.mutual=false --yes --allow data-lost"))?;
    release.expect(&check, 0, &["SSL client : No"])?;
    release.expect(
        &format!("rqchart apply {flags} --yes"),
        1,
        &["[certificate-invalid]", "tls: { node: { mutual: false } }"],
    )?;

    while_writing(release, || {
        // Another tool checks nothing. Its update must stop with a quorum.
        release.ok(&format!("rqchart template {flags} | kubectl apply -f -"))?;
        release.ok("! kubectl rollout status statefulset/rqdb --timeout 45s")?;
        release.expect(
            "kubectl get pods rqdb-0 rqdb-1 -o jsonpath='{..containerStatuses[0].ready}'",
            0,
            &["true true"],
        )?;
        release.execute("INSERT INTO t VALUES (NULL, 'with a quorum')")?;
        issue(release, "serverAuth,clientAuth")?;
        release.ok("kubectl rollout status statefulset/rqdb --timeout 8m")?;
        release.expect(&check, 0, &["SSL client : Yes"])?;

        release.ok(&format!("rqchart apply {flags},tls.node.mutual=false --yes --allow node-tls-removed"))?;
        let output =
            release.expect(&format!("rqchart apply {flags} --yes"), 0, &["[mutual-node-tls]", "[rolling-restart]"])?;
        require(!output.contains("Stop all pods"), || output.clone())
    })?;
    release.expect_rows(&[1001])
}
