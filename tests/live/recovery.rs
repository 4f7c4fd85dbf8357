//! `recover` in each state that it repairs, also when it is killed.

use std::fs;

use rqchart_tests::advice::{line_after, unattended};
use rqchart_tests::drill::Outcome;
use serde_json::json;

use crate::release::Release;

const RECOVER: &str = "rqchart recover --yes";

fn check_repaired(release: &Release) -> Outcome {
    release.expect("rqchart status --rows", 0, &["the loss of 1 of 3 voters", "have the same rows"])?;
    release.expect_rows(&[1000])
}

pub fn lost_disks(release: &Release) -> Outcome {
    // The survivor has rows in a snapshot and in its log.
    release.ok("rqchart status --rows")?;
    release.execute("UPDATE t SET content = 0")?;
    for (lost, survivor, step) in [([0, 1], 2, None), ([1, 2], 0, Some("Restarting")), ([0, 2], 1, Some("Waiting"))] {
        release.lose_disks(&lost)?;
        let cause = format!("[disks-lost]: the data of rqdb-{}, rqdb-{} is lost", lost[0], lost[1]);
        release.wait_for("rqchart status", 1, &[&cause])?;
        release.expect("rqchart recover", 2, &[&format!("rqdb-{survivor} has the newest log"), "Add --yes"])?;
        // Nobody can create a file in that folder.
        release.expect("cd /proc; rqchart recover --yes", 2, &["[data-not-saved]", "--yes --allow data-not-saved"])?;
        let texts = [&format!("1000 rows. It comes from rqdb-{survivor}"), "The backup lacks any rows that only"];
        release.expect(&format!("rqchart backup --without-leader -o {survivor}.sqlite"), 0, &texts)?;
        step.map(|step| release.kill_at("recover --yes", step)).transpose()?;
        release.ok(&format!("{RECOVER}; rm *-before-recovery-*.sqlite *.rqdb-{survivor}.tar"))?;
        check_repaired(release)?;
    }
    release.expect("echo 'SELECT sum(content) + 7007 FROM t' | rqchart shell", 0, &["7007"]).map(drop)
}

pub fn only_a_reader_is_left(release: &Release) -> Outcome {
    release.ok("rqchart status --rows")?;
    for step in [None, Some("Copying")] {
        release.lose_disks(&[0, 1, 2])?;
        release.wait_for("rqchart status", 1, &["[disks-lost]"])?;
        step.map(|step| release.kill_at("recover --yes", step)).transpose()?;
        release.expect(RECOVER, 0, &["rqdb-readers-0 has the newest log, but never votes"])?;
        check_repaired(release)?;
    }
    Ok(())
}

/// Binds the volumes to claims of another namespace, as a restore by Velero does with their copies.
pub fn volumes_of_another_namespace(release: &Release) -> Outcome {
    let other =
        Release::new(&format!("{}-copy", release.namespace), &release.values.to_string(), release.is_secured())?;
    let volumes = release.ok("kubectl get pvc -o jsonpath='{.items[*].spec.volumeName}'")?;
    let patch = |spec: &str| release.ok(&format!("kubectl patch pv {volumes} -p '{{\"spec\": {spec}}}'"));
    patch(r#"{"persistentVolumeReclaimPolicy": "Retain"}"#)?;
    release.ok("kubectl delete statefulset rqdb; kubectl delete pvc --all")?;
    // A test that runs beside this one would take a volume that is free.
    patch(
        &json!({ "claimRef": { "namespace": other.namespace.name, "uid": null, "resourceVersion": null } }).to_string(),
    )?;
    for (ordinal, volume) in volumes.split(' ').enumerate() {
        let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "10Gi" } }, "volumeName": volume });
        let metadata = json!({ "name": format!("data-rqdb-{ordinal}") });
        let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": spec });
        fs::write(other.path("claim.json"), claim.to_string())?;
        other.ok("kubectl create -f claim.json")?;
    }
    other.apply()?;
    other.wait_for("rqchart status", 1, &["[volumes-moved]", &format!(".{}.svc", release.namespace)])?;
    // Kubernetes binds each claim, and starts the pods, in its own time.
    other.ok("kubectl wait pvc --all --for=jsonpath={.status.phase}=Bound --timeout=3m")?;
    patch(r#"{"persistentVolumeReclaimPolicy": "Delete"}"#)?;
    other.wait_for("rqchart recover", 2, &["rqdb-0 ", "No disk is deleted"])?;
    other.ok(RECOVER)?;
    check_repaired(&other)
}

pub fn diverged_node(release: &Release) -> Outcome {
    release.execute("CREATE TABLE \"odd\u{1b}table\" (a)")?;
    for (pod, step) in [("rqdb-1", "Saving"), ("rqdb-0", "Deleting"), ("rqdb-2", "Waiting")] {
        // Each node counts its changes since its start, so only the one that has restarted skips the row.
        release.execute("UPDATE t SET content = content + 1")?;
        release.ok(&format!("rqchart status --rows; kubectl delete pod {pod}"))?;
        release.wait_until_healthy()?;
        release.execute("INSERT INTO \"odd\u{1b}table\" SELECT 1 WHERE total_changes() >= 1000")?;
        let rebuild = format!("recover rqdb -n {} --rebuild {pod}", release.namespace);
        let output =
            release.expect("rqchart status --rows", 1, &[&format!("{pod} differs"), "table \"odd", &rebuild])?;
        assert!(!output.contains('\u{1b}'), "{output:?}");
        let right = if pod == "rqdb-0" { "rqdb-1" } else { "rqdb-0" };
        release.expect(&format!("{RECOVER} --rebuild {right}"), 2, &["may be the one that is right"])?;
        release.kill_at(&format!("{rebuild} --yes"), step)?;
        release.ok(&format!("rqchart {rebuild} --yes; ls *-{pod}-before-rebuild-*.sqlite"))?;
        check_repaired(release)?;
    }
    Ok(())
}

/// A finalizer keeps pod 0 in Terminating, as a dead node does.
pub fn waiting_pod(release: &Release) -> Outcome {
    let finalizers = |list: &str| format!(r#"kubectl patch pod rqdb-0 -p '{{"metadata": {{"finalizers": {list}}}}}'"#);
    release.ok(&finalizers(r#"["example.com/hold"]"#))?;
    let uid = "kubectl get pod rqdb-1 -o jsonpath={.metadata.uid}";
    let repair = || {
        release.ok("kubectl delete pod rqdb-0 --now --wait=false; kubectl delete pod rqdb-1")?;
        let texts = ["rqdb-0 is stuck in Terminating", "rqdb-1 waits behind rqdb-0", "next: rqchart recover rqdb"];
        release.wait_for("rqchart status", 1, &texts)?;
        release.expect(
            RECOVER,
            0,
            &["Starting rqdb-1 ahead of its turn", "not all pods are back", "can't lose another of its 3 voters"],
        )?;
        release.ok(uid)
    };
    let started = repair();
    release.ok(&finalizers("null"))?;
    let started = started?;
    release.wait_until_healthy()?;
    check_repaired(release)?;
    // The StatefulSet takes it for one of its own.
    release.expect(&format!("kubectl rollout status statefulset/rqdb --timeout=1m; {uid}"), 0, &[&started]).map(drop)
}

/// On a cluster with one node, this checks the refusal.
pub fn move_the_leader(release: &Release) -> Outcome {
    let pod = release.ok(r"rqchart status | sed -n 's/ *leader .*//p'")?;
    let command = format!("{RECOVER} --move {}", pod.trim());
    if release.ok("kubectl get nodes -o name")?.lines().count() == 1 {
        return release.expect(&command, 2, &["no other node can run"]).map(drop);
    }
    let node = format!("kubectl get pod {} -o jsonpath={{.spec.nodeName}}", pod.trim());
    let before = release.ok(&node)?;
    release.expect(&format!("{RECOVER} --lost-node {before}"), 2, &["isn't known to be down"])?;
    release.expect(&command, 0, &["Handing over the leadership"])?;
    release.ok(&format!("test $({node}) != {before}; test $(kubectl get pods -o name | wc -l) = 3"))?;
    check_repaired(release)
}

/// As in rqlite's issue 2540, the log lacks its first entries, and no snapshot has them. The values make the log short.
pub fn only_node_does_not_start(release: &Release) -> Outcome {
    (0..12).try_for_each(|_| release.execute("INSERT INTO t VALUES (NULL, 0)"))?;
    release.ok("rqchart backup -o snapshot.sqlite")?;
    release.execute("INSERT INTO t VALUES (NULL, 'only in the WAL')")?;
    release.ok("kubectl exec rqdb-0 -c rqlite -- sh -c 'rm -r /rqlite/file/data/wsnapshots/*; kill -ABRT 1' || :")?;
    let advice = release.wait_for_advice("data-damaged", false)?;
    let diagnosis = release.wait_for_output(&advice, 1, &["The Raft log of rqdb-0", "--without-leader"])?;
    release.expect(
        &unattended(line_after(&diagnosis, "next: ")?),
        0,
        &["1013 rows", "The backup lacks", "Restored"],
    )?;
    release.wait_until_healthy()?;
    release.expect_rows(&[1013])
}
