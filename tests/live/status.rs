//! `status` on healthy and broken clusters, and `shell`.

use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use std::{fs, thread};

use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::manual::documented;
use rqchart_tests::version;
use rqchart_tests::workload::checks::{SETTLING, eventually};
use serde_json::{Value, json};

use crate::release::{Release, setting};

const STATUS: &str = "rqchart status";

pub fn healthy(release: &Release) -> Outcome {
    let screen = release.expect(STATUS, 0, &["the loss of 1 of 3 voters", "leader", version::rqlite(), "% of "])?;
    let shared_nodes = release.ok("kubectl get pods -o custom-columns=NODE:.spec.nodeName | sort | uniq -d")?;
    assert_eq!(screen.contains("warning[one-node]"), !shared_nodes.is_empty(), "{screen}");
    assert_eq!(screen.contains("Certificates: "), release.is_secured(), "{screen}");
    let status: Value = serde_json::from_str(&release.ok("rqchart status rqdb -o json")?)?;
    assert!(status["isHealthy"] == true && status["pods"][2]["isReady"] == true, "{status}");
    release.ok("rqchart status -A | grep \"^rqdb in $NAMESPACE is healthy\"")?;
    release.ok("timeout 20 rqchart status --watch | grep -m 2 -c 'is healthy' | grep -x 2")?;
    release.expect("rqchart recover --yes", 2, &["leads, so there is no quorum to recover"])?;
    release.expect("rqchart recover --rebuild rqdb-1 --yes", 2, &["there is nothing to repair"])?;
    release.expect("echo 'SELECT sum(id) FROM t' | rqchart shell", 0, &["500500"])?;
    // `script` gives it a terminal.
    let keys = r"(sleep 8; printf 'SELECT sum(id) \rFROM t;\r'; sleep 2; printf '.exit\r')";
    release.expect(&format!("{keys} | script -qec 'stty rows 24 cols 80; rqchart shell' /dev/null"), 0, &["500500"])?;
    if release.is_secured() {
        release.expect("RQLITE_PASSWORD=drill rqchart status --user drill", 0, &["is healthy"])?;
        release.expect("RQLITE_PASSWORD=wrong rqchart status --user drill", 2, &["refuses the user drill"])?;
    }
    Ok(())
}

pub fn broken(release: &Release) -> Outcome {
    // A claim template can only be replaced.
    release.ok("kubectl delete statefulset rqdb --cascade=orphan
         rqchart template rqdb -n $NAMESPACE -f values.yaml --set storage.size=20Gi | kubectl apply -f -")?;
    release.wait_for(STATUS, 0, &["[claims-too-small]", "data-rqdb-0 has 10Gi of 20Gi"])?;
    for (change, texts) in [
        (r#"{"nodeSelector": {"pool": "none"}}"#, ["[pod-pending]: rqdb-2", "Unschedulable"]),
        (
            r#"{"containers": [{"name": "rqlite", "args": ["-no-such-flag"]}]}"#,
            ["[pod-failing]: rqdb-2", "CrashLoopBackOff"],
        ),
    ] {
        release
            .ok(&format!(r#"kubectl patch statefulset rqdb -p '{{"spec": {{"template": {{"spec": {change}}}}}}}'"#))?;
        release.wait_for(STATUS, 1, &["can't lose another of its 3 voters", "[update-stopped]", texts[0], texts[1]])?;
        release.ok("kubectl rollout undo statefulset/rqdb; kubectl delete pod rqdb-2")?;
        release.wait_until_healthy()?;
    }
    // Two pods find no node.
    let strategy = json!({ "type": "OnDelete", "rollingUpdate": null });
    let patch = json!({ "spec": { "template": { "spec": { "nodeSelector": { "pool": "none" } } }, "updateStrategy": strategy } });
    release.ok(&format!("kubectl patch statefulset rqdb -p '{patch}'; kubectl delete pod rqdb-1 rqdb-2"))?;
    release.wait_for(STATUS, 1, &["there is no leader", "[quorum-lost]", "rqdb-1, rqdb-2"])?;
    release.expect("rqchart recover --yes --timeout 1", 2, &["their disks may have newer rows"])?;
    release.ok("kubectl scale statefulset rqdb --replicas=1")?;
    release.wait_for(STATUS, 1, &["[scaled-in-too-fast]", "--replicas=3"])?;
    release.expect("rqchart backup -o none.sqlite --timeout 1", 2, &["no leader"])?;
    release.ok("test ! -e none.sqlite").map(drop)
}

pub fn member_without_pod(release: &Release) -> Outcome {
    release.ok("kubectl scale statefulset rqdb --replicas=3")?;
    let texts = ["[member-without-pod]: the member rqdb-3", "the member rqdb-4", "can't lose another of its 5 voters"];
    release.wait_for(STATUS, 1, &texts)?;
    release.ok(r"printf '.remove rqdb-4\n.remove rqdb-3\n' | rqchart shell")?;
    release.wait_for(STATUS, 0, &["the loss of 1 of 3 voters"])
}

/// The values give each pod a disk of 100 MiB in memory.
pub fn full_disk(release: &Release) -> Outcome {
    let fill = |megabytes: u32| {
        format!(
            "kubectl exec rqdb-1 -c rqlite -- sh -c 'head -c {megabytes}000000 /dev/zero >>/rqlite/file/filler || :'"
        )
    };
    release.ok(&fill(95))?;
    let screen = release.expect(STATUS, 1, &["[disk-nearly-full]: the disk of rqdb-1", "--set storage.size="])?;
    assert_eq!(screen.matches("[disk-nearly-full]").count(), 1, "{screen}");
    // The node ends, and waits for room. The command is killed if the container ends first.
    release.ok(&format!("{} || [ $? = 137 ]", fill(10)))?;
    // The Service can still lead to the node that is ending.
    eventually(SETTLING, || release.execute("UPDATE t SET content = zeroblob(1000)"))?;
    let problems = ["rqdb-1 has stopped because its disk is full", "[pod-not-ready]: rqdb-1"];
    let screen = release.wait_for_output(STATUS, 1, &problems)?;
    assert_eq!(screen.find("error["), screen.find("error[disk-nearly-full]"), "{screen}");
    // Its container may be between two starts.
    release.wait_for("kubectl exec rqdb-1 -c rqlite -- rm -f /rqlite/file/filler", 0, &[])?;
    release.wait_for("rqchart status --rows", 0, &["the loss of 1 of 3 voters", "have the same rows"])
}

/// One pod is started without the chart's script, and so founds a cluster of its own.
pub fn two_clusters(release: &Release) -> Outcome {
    let flags = "-node-id=rqdb-2 -http-addr=0.0.0.0:4001 -http-adv-addr=rqdb-2:4001 -raft-addr=localhost:4002";
    let patch = json!({ "data": { "start.sh": format!("exec rqlited {flags} \"$@\" /tmp/alone") } });
    release.ok(&format!("kubectl patch configmap rqdb-scripts -p '{patch}'; kubectl delete pod rqdb-2"))?;
    release.wait_for(STATUS, 1, &["[two-clusters]", "rqdb-2 both lead"])?;
    release.expect("rqchart recover --yes --timeout 1", 2, &["lead"])?;
    release.expect("rqchart backup -o none.sqlite --timeout 1", 2, &["lead"])?;
    release.ok("test ! -e none.sqlite").map(drop)
}

/// Pods that start with an expired certificate can't reach each other, and refuse the same certificate from a client.
pub fn expired_certificate(release: &Release) -> Outcome {
    const CAUSE: &str = "[certificate-expired]: tls.crt of Secret/tls expired on 2020-01-02";
    release.issue_certificate(true)?;
    release.expect(STATUS, 1, &[CAUSE])?;
    release.ok("kubectl delete pod rqdb-0 rqdb-1 rqdb-2")?;
    release.ok("kubectl wait pod rqdb-0 --for=create; kubectl wait pod rqdb-0 --for=jsonpath={.status.phase}=Running --timeout=2m")?;
    let screen = release.expect(STATUS, 1, &["no pod answers", CAUSE])?;
    assert_eq!(screen.matches("error[").count(), 1, "{screen}");
    release.issue_certificate(false)?;
    release.ok("kubectl delete pod -l app.kubernetes.io/instance=rqdb")?;
    release.wait_until_healthy()?;
    release.expect_rows(&[1000])
}

/// `$RQCHART_RUNS` times, while a client inserts, changes and deletes rows.
pub fn rows_under_load(release: &Release) -> Outcome {
    const STATEMENTS: [&str; 3] = [
        "INSERT INTO t VALUES (NULL, random())",
        "UPDATE t SET content = 1 - content WHERE id = 1",
        "DELETE FROM t WHERE id = (SELECT min(id) FROM t WHERE id > 1)",
    ];
    let client = release.client()?;
    let (service, is_done, runs) = (client.service()?, AtomicBool::new(false), setting("RQCHART_RUNS", 10));
    thread::scope(|scope| {
        let writer = scope.spawn(|| {
            let statements = STATEMENTS.iter().cycle().take_while(|_| !is_done.load(Ordering::Relaxed));
            let paced = statements.inspect(|_| thread::sleep(Duration::from_millis(10)));
            paced.filter(|statement| client.send(service, "/db/execute", statement).is_ok()).count()
        });
        let start = std::time::Instant::now();
        let result =
            (0..runs).try_for_each(|_| release.expect("rqchart status --rows", 0, &["have the same rows"]).map(drop));
        is_done.store(true, Ordering::Relaxed);
        let writes = writer.join().unwrap();
        eprintln!("     {runs} comparisons and {writes} writes in {} s", start.elapsed().as_secs());
        result.and(if writes as u64 > runs { Ok(()) } else { Err(Failure::new("the client has hardly written")) })
    })
}

/// The Roles of docs/rbac.md are enough, and a missing rule is named.
pub fn rights(release: &Release) -> Outcome {
    let roles = documented("rbac.md", "## Status, backups and repairs", "yaml");
    fs::write(release.path("roles.yaml"), roles.join("---\n"))?;
    let as_user = "rqchart() { command rqchart \"$@\" --kubeconfig limited; }\n";
    release.ok("kubectl create -f roles.yaml
         kubectl create serviceaccount person
         cp kubeconfig limited
         kubectl --kubeconfig limited config set-credentials person --token \"$(kubectl create token person)\"
         kubectl --kubeconfig limited config set-context --current --user person")?;
    release.expect(&format!("{as_user}{STATUS}"), 2, &["resources: [statefulsets], verbs: [list]"])?;
    let bind = |role: &str| {
        release.ok(&format!("kubectl create rolebinding {role} --role {role} --serviceaccount $NAMESPACE:person"))
    };
    bind("rqchart-read")?;
    release.wait_for(
        &format!("{as_user}{STATUS} --rows"),
        0,
        &["the disks weren't checked", "resources: [pods/exec]"],
    )?;
    release.ok(&format!("{as_user}rqchart backup -o copy.sqlite"))?;
    // More than 1 MiB of rows, for which it tries to measure the disks.
    release.execute("UPDATE t SET content = zeroblob(1000)")?;
    release.ok("rqchart backup -o large.sqlite; rqchart shell -c 'DELETE FROM t'")?;
    release.expect(
        &format!("{as_user}rqchart restore-rows --from large.sqlite --table t --yes"),
        0,
        &["1000 rows inserted"],
    )?;
    bind("rqchart-change")?;
    release.wait_for(&format!("{as_user}rqchart backup --job"), 0, &["can be restored"])?;
    release.ok(&format!("{as_user}rqchart restore --from-copy latest --yes"))?;
    release.lose_disks(&[1, 2])?;
    release.wait_for(STATUS, 1, &["[disks-lost]"])?;
    release.ok(&format!("{as_user}rqchart recover --yes")).map(drop)
}
