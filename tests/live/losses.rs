//! Nothing is lost because an input was left out, or because another tool makes the change.

use std::fs;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::sleep;
use std::time::Duration;

use rqchart_tests::advice::{line_after, way_on};
use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::checks::require;
use serde_json::json;

use crate::release::Release;

const OBJECTS: &str = "kubectl get statefulset,cronjob,networkpolicy,deployment,configmap \
    -o jsonpath='{range .items[*]}{.metadata.uid} {.metadata.generation}{\"\\n\"}{end}'";

fn deployment(name: &str) -> String {
    let labels = json!({ "app": name });
    let pod = json!({ "metadata": { "labels": labels }, "spec": { "containers": [{ "name": "a", "image": "localhost/busybox:1" }] } });
    let spec = json!({ "replicas": 0, "selector": { "matchLabels": labels }, "template": pod });
    json!({ "apiVersion": "apps/v1", "kind": "Deployment", "metadata": { "name": name }, "spec": spec }).to_string()
}

pub fn each_input_is_left_out(release: &Release) -> Outcome {
    for name in ["web", "worker", "blog"] {
        fs::write(release.path(&format!("{name}.json")), deployment(name))?;
    }
    release.ok("rqchart create shop --extend")?;
    let apply = |inputs: &str| format!("rqchart apply rqdb {inputs} --yes");
    let inputs = ["-f values.yaml", "--chart shop", "-f web.json,worker.json"];
    release.ok(&apply(&inputs.join(" ")))?;
    let before = release.ok(OBJECTS)?;

    for (input, id) in inputs.iter().zip(["[dropped-values]", "[dropped-chart]", "[dropped-manifests]"]) {
        release.expect(&apply(&inputs.join(" ").replace(input, "")), 1, &[id, "To go on anyway"])?;
    }
    for (key, id) in
        [("auth", "[users-removed]"), ("tls", "[client-tls-removed]"), ("backup", "[scheduled-backups-removed]")]
    {
        let mut values = release.values.clone();
        values.as_object_mut().unwrap().remove(key);
        fs::write(release.path("less.yaml"), values.to_string())?;
        release.expect(&apply("-f less.yaml --reuse-application"), 1, &[id])?;
    }
    release.expect(&format!("false | {}", apply("-f - --reuse-application")), 2, &["<stdin> is empty"])?;
    release.expect(&apply("-f values.yaml --chart shop -f blog.json"), 1, &["[application-replaced]"])?;
    assert_eq!(release.ok(OBJECTS)?, before);

    // A deleted line takes effect, the application stays, and the printed command works.
    let refusal = release.expect(&apply("-f less.yaml --reuse-application"), 1, &[])?;
    release.ok(way_on(&refusal)?)?;
    release.expect("kubectl get cronjob; kubectl get deployment web worker", 0, &["No resources"])?;
    release.ok(&apply("-f less.yaml --chart shop -f web.json,blog.json"))?;
    release.expect_rows(&[1000])
}

pub fn script_keeps_updates(release: &Release) -> Outcome {
    let plan = "rqchart plan --from-cluster values.yaml --set rqlite.foreignKeys=true -r rqdb -n $NAMESPACE -o script --fail-on never";
    release.expect(&format!("{plan} >plan.sh; cat plan.sh"), 0, &["Prefer rqchart apply"])?;
    release.ok("mkdir old; printf '#!/bin/sh\\n' >old/rqchart; chmod +x old/rqchart")?;
    release.expect("PATH=$PWD/old:$PATH sh plan.sh --yes", 2, &["needs rqchart restore --if-unchanged"])?;

    let mut client = release.client()?;
    client.timeout = Duration::from_secs(3);
    let (service, is_done) = (client.service()?, AtomicBool::new(false));
    let update = || {
        sleep(Duration::from_millis(200));
        client.execute(service, "UPDATE t SET content = content + 1 WHERE id = 1").is_ok()
    };
    let updates = std::thread::scope(|scope| {
        let next = || (!is_done.load(Ordering::Relaxed)).then(update);
        let writer = scope.spawn(move || std::iter::from_fn(next).filter(|is_acknowledged| *is_acknowledged).count());
        let result = release.expect(
            "sleep 3; TIMEOUT=200 sh plan.sh --yes; sleep 5",
            0,
            &["Closing Service", "Opening Service"],
        );
        is_done.store(true, Ordering::Relaxed);
        result.map(|_| writer.join().unwrap())
    })?;
    require(updates > 5, || format!("only {updates} updates have succeeded"))?;
    let has_all = format!(r#"rqchart shell -c "SELECT 'all: ' || (content > {updates}) FROM t WHERE id = 1""#);
    release.expect(&has_all, 0, &["all: 1"])?;
    release.expect_rows(&[1000])
}

pub fn load_is_refused_after_a_write(release: &Release) -> Outcome {
    let (restore, query) = ("rqchart restore --from a.sqlite --if-unchanged", "'SELECT content FROM t WHERE id = 1'");
    release.ok("rqchart backup -o a.sqlite --for-restore")?;
    release.expect("rqchart status", 1, &["[clients-locked-out]"])?;
    release.ok(&format!("{restore} --dry-run"))?;
    // The shell talks to a pod, so no Service keeps it away.
    release.ok(r#"rqchart shell -c "UPDATE t SET content = 'updated' WHERE id = 1""#)?;
    release.expect(&format!("{restore} --dry-run"), 2, &["clients have written"])?;
    let refusal = release.expect(&format!("{restore} --yes"), 2, &["clients have written", "Opening Service"])?;
    release.expect(&format!("sqlite3 {} {query}", line_after(&refusal, "The newer data is in ")?), 0, &["updated"])?;
    release.expect(&format!("rqchart status; rqchart shell -c {query}"), 0, &["updated"]).map(drop)
}

pub fn local_volumes_need_nodes(release: &Release) -> Outcome {
    let volumes = "storage.storageClassName=by-hand,storage.localVolumes.namePrefix=$NAMESPACE,storage.localVolumes.pathPrefix=/tmp/unused";
    let apply = format!("rqchart apply other -f values.yaml --dry-run --set {volumes}");
    let refusal = release.expect(&apply, 1, &["[unpinned-volumes]"])?;
    release.ok(way_on(&refusal)?)?;
    let node = line_after(&refusal, "storage.localVolumes.nodes: [")?.trim_end_matches(']');
    release.ok(&format!("{apply} --set 'storage.localVolumes.nodes={{{node}}}'"))?;
    release.expect(&format!("{apply} --set 'storage.localVolumes.nodes={{typo}}'"), 1, &["[no-node]", "typo"]).map(drop)
}
