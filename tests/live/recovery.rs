//! `recover` in each state that it repairs, also when it is killed.

use std::fs;

use rqchart_tests::drill::Outcome;
use serde_json::json;

use crate::release::Release;

const RECOVER: &str = "rqchart recover --yes";

fn check_repaired(release: &Release) -> Outcome {
    release.expect("rqchart status --rows", 0, &["1 of 3 voters may fail", "have the same rows"])?;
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
        step.map(|step| release.kill_at("recover --yes", step)).transpose()?;
        release.ok(RECOVER)?;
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
    let other = Release::new(&format!("{}-copy", release.namespace), &release.values, release.is_secured())?;
    let volumes = release.ok("kubectl get pvc -o jsonpath='{.items[*].spec.volumeName}'")?;
    let patch = |spec: &str| release.ok(&format!("kubectl patch pv {volumes} -p '{{\"spec\": {spec}}}'"));
    patch(r#"{"persistentVolumeReclaimPolicy": "Retain"}"#)?;
    release.ok("kubectl delete statefulset rqdb; kubectl delete pvc --all")?;
    patch(r#"{"claimRef": null}"#)?;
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
