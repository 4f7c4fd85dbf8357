//! A copy of a namespace with the content of its disks, as Velero makes it. No NetworkPolicy separates it from the original.

use std::fs;

use rqchart_tests::drill::Outcome;
use rqchart_tests::workload::checks::require;
use serde_json::{Value, json};

use crate::release::Release;
use crate::shared_uploads::copy as copy_objects;
use crate::stores::serve_s3;

const RELEASED: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../crates/cli/released_charts/f7bfeea.tgz");
const ALLOW_ALL: &str = "kubectl delete networkpolicy rqdb";

/// Returns a namespace whose claims have the files of the first pods. No client may write meanwhile.
fn copy_disks(release: &Release, pods: usize) -> Outcome<Release> {
    let copy = Release::new(&format!("{}-copy", release.namespace), &release.values.to_string(), release.is_secured())?;
    let mut spec: Value = serde_json::from_str(&release.ok("kubectl get pod rqdb-0 -o jsonpath={.spec}")?).unwrap();
    let rqlite = spec["containers"][0].take();
    let container = json!({
        "name": "copy", "image": rqlite["image"], "command": ["sleep", "600"], "securityContext": rqlite["securityContext"],
        "volumeMounts": [{ "name": "data", "mountPath": "/disk" }],
    });
    for ordinal in 0..pods {
        let (claim, pod) = (format!("data-rqdb-{ordinal}"), format!("copy-{ordinal}"));
        let size = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "10Gi" } } });
        let writer = json!({
            "containers": [container], "securityContext": spec["securityContext"], "terminationGracePeriodSeconds": 0,
            "volumes": [{ "name": "data", "persistentVolumeClaim": { "claimName": claim } }],
        });
        let objects = [("PersistentVolumeClaim", &claim, size), ("Pod", &pod, writer)]
            .map(|(kind, name, spec)| json!({ "apiVersion": "v1", "kind": kind, "metadata": { "name": name }, "spec": spec }));
        copy.namespace.send("create", &objects)?;
        let files = release.ok(&format!(
            "kubectl exec rqdb-{ordinal} -c rqlite -- sh -c 'tar -C /rqlite/file -cf - data; sleep 2' >disk.tar; pwd"
        ))?;
        fs::copy(format!("{}/disk.tar", files.trim()), copy.path("disk.tar"))?;
        copy.ok(&format!("kubectl wait pod {pod} --for=condition=Ready --timeout=3m"))?;
        copy.copy_into(&pod, "disk.tar", "/disk/disk.tar")?;
        copy.ok(&format!(
            "kubectl exec {pod} -- sh -c 'cd /disk && tar -xf disk.tar && rm disk.tar'; kubectl delete pod {pod}"
        ))?;
    }
    Ok(copy)
}

/// Starts the copy while the original is stopped, and then the original. Its first pod has no quorum, so it would vote for anybody.
fn start_before_the_original(release: &Release, copy: &Release) -> Outcome {
    release.ok(&format!("{ALLOW_ALL}; kubectl scale statefulset rqdb --replicas=0"))?;
    release.ok("kubectl wait pod -l app.kubernetes.io/name=rqlite --for=delete --timeout=3m")?;
    copy.apply()?;
    copy.wait_for("kubectl logs rqdb-2", 0, &["Raft stays off"])?;
    release.ok("kubectl scale statefulset rqdb --replicas=1")?;
    release.wait_for(
        "kubectl logs rqdb-0 | grep -c 'Election timeout reached' | grep -xE '[5-9]|[0-9]{2,}'",
        0,
        &[],
    )?;
    release.ok("kubectl scale statefulset rqdb --replicas=3")?;
    release.wait_until_healthy()?;
    copy.wait_for("rqchart status", 1, &["[volumes-moved]", &format!(".{}.svc", release.namespace)])
}

/// Deletes rows in the copy, and checks that the original has never heard of it.
fn check_apart(release: &Release, copy: &Release) -> Outcome {
    copy.wait_until_healthy()?;
    copy.expect_rows(&[1000])?;
    copy.execute("DELETE FROM t WHERE id > 10")?;
    copy.expect_rows(&[10])?;
    copy.expect("rqchart status --rows", 0, &["have the same rows"])?;
    copy.wait_for(
        "for pod in $(kubectl get pods -o name); do kubectl exec $pod -- test ! -e /rqlite/file/kept; done",
        0,
        &[],
    )?;
    release.expect_rows(&[1000])?;
    let logs = release.ok("kubectl logs -l app.kubernetes.io/name=rqlite --tail=-1")?;
    require(!logs.contains(&copy.namespace.name), || logs.clone())
}

pub fn beside_the_original(release: &Release) -> Outcome {
    let copy = copy_disks(release, 3)?;
    start_before_the_original(release, &copy)?;
    let output = copy.expect("rqchart recover --yes", 0, &["No disk is deleted"])?;
    require(!output.contains("no backup was saved") && !output.contains("doesn't answer"), || output.clone())?;
    check_apart(release, &copy)
}

/// The disks have no mark. The original is upgraded one pod after the other and rolled back, and the copy is adopted through values.
pub fn of_released_scripts(release: &Release) -> Outcome {
    let released = "rqchart template rqdb -n $NAMESPACE -f values.yaml --chart chart | kubectl apply -f -";
    release.ok(&format!("tar -xzf {RELEASED}; rqchart delete rqdb --yes --delete-volumes; {released}"))?;
    release.wait_until_healthy()?;
    release.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, content)")?;
    release
        .execute("WITH n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n LIMIT 1000) INSERT INTO t SELECT i, i FROM n")?;
    release.expect_rows(&[1000])?;
    let copy = copy_disks(release, 3)?;

    let has_mark = "kubectl exec rqdb-1 -- test -e /rqlite/file/data/rqchart-owner";
    release.apply()?;
    release.expect(has_mark, 1, &[])?;
    for change in [":", released] {
        release.ok(&format!("{change}; kubectl delete pod rqdb-1"))?;
        release.wait_until_healthy()?;
        release.ok(has_mark)?;
    }
    release.apply()?;

    start_before_the_original(release, &copy)?;
    let recovery = "--set membership.recovery.survivor=0,membership.recovery.attempt=copy";
    copy.ok(&format!(
        "rqchart template rqdb -n $NAMESPACE -f values.yaml {recovery} | kubectl apply -f -; kubectl delete pod rqdb-0"
    ))?;
    check_apart(release, &copy)
}

/// It needs no person. Pods that join later must not learn the original's address.
pub fn of_a_single_node(release: &Release) -> Outcome {
    release.ok(ALLOW_ALL)?;
    let copy = copy_disks(release, 1)?;
    copy.apply()?;
    copy.wait_until_healthy()?;
    copy.ok("rqchart apply rqdb -f values.yaml --set replicas=3 --yes; kubectl delete pod rqdb-0")?;
    check_apart(release, &copy)?;
    let logs = copy.ok("kubectl logs rqdb-1")?;
    require(!logs.contains(&format!(".{}.svc", release.namespace)), || logs.clone())
}

/// Follows the manual for a copy whose original uploads. Its first step ends the use of a ConfigMap, while no pod is Ready.
pub fn with_uploads(release: &Release) -> Outcome {
    let mut store = serve_s3(release)?;
    store["endpoint"] = format!("http://store.{}:9000", release.namespace).into();
    let uploads = format!("--set-json 'backup.automatic.s3={store}'");
    release.ok(&format!("rqchart apply rqdb -f values.yaml {uploads} --yes"))?;
    let copy = copy_disks(release, 3)?;
    copy_objects(release, &copy, "secret keys rqchart.rqdb.v1")?;
    // The tool that copies an object becomes the manager of all its fields.
    copy.ok(&format!("rqchart template rqdb -n $NAMESPACE -f values.yaml {uploads} | kubectl create --save-config --field-manager copier -f -"))?;
    copy.wait_for("kubectl logs rqdb-2", 0, &["Raft stays off"])?;
    copy.wait_for("rqchart status", 1, &["[volumes-moved]"])?;

    let suspend = "rqchart apply rqdb --reuse-values --set backup.suspendAutomatic=true --yes --timeout 120";
    let output = copy.expect(suspend, 0, &["Restarting rqdb-0", "it still needs a recovery"])?;
    require(output.rfind("Restarting ") < output.rfind(": Delete the objects"), || output.clone())?;
    copy.expect("kubectl get configmap rqdb-backup", 1, &["NotFound"])?;
    copy.ok("rqchart recover rqdb --yes")?;
    check_apart(release, &copy)
}
