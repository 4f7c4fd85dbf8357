//! Clones with the values of their original don't overwrite its upload, and the advice about that works as printed.

use std::fs;

use rqchart_tests::advice::{line_from, unattended};
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::manual::all_yaml;
use serde_json::{Value, json};

use crate::release::Release;
use crate::stores::serve_s3;

const APPLY: &str = "rqchart apply rqdb -f values.yaml -f backup.yaml --yes";
const CHECKSUM: &str = "kubectl exec store -- md5sum /store/copies/db.sqlite";
const DELETE: &str = "rqchart delete rqdb --delete-volumes --yes";
const REFUSED: &str = "[shared-upload]";
const UNSEEN: &str = "If the original still runs somewhere";

/// Lets the release upload to a store. Returns a second namespace with the same values and keys, and the object's settings.
fn with_uploads(release: &Release, interval: &str) -> Outcome<(Release, Value)> {
    let mut object = serve_s3(release)?;
    object["endpoint"] = format!("http://store.{}:9000", release.namespace).into();
    let mut folder = object.clone();
    folder.as_object_mut().expect("it has the settings").remove("path");
    let scheduled = json!({ "schedule": "0 0 29 2 *", "s3": folder });
    let values = json!({ "backup": { "automatic": { "interval": interval, "s3": object }, "scheduled": scheduled } });
    let clone = Release::new(&format!("{}-clone", release.namespace), &release.values.to_string(), false)?;
    for it in [release, &clone] {
        fs::write(it.path("backup.yaml"), values.to_string())?;
    }
    copy(release, &clone, "secret keys")?;
    release.ok(APPLY)?;
    Ok((clone, object))
}

/// Copies objects as Velero does: only their own namespace changes.
pub fn copy(from: &Release, to: &Release, objects: &str) -> Outcome {
    let found: Value = from.ok(&format!("kubectl get {objects} -o json"))?.parse().map_err(Failure::new)?;
    let mut objects = found["items"].as_array().cloned().unwrap_or_else(|| vec![found]);
    for object in &mut objects {
        let [name, labels, annotations] = ["name", "labels", "annotations"].map(|key| object["metadata"][key].clone());
        object["metadata"] = json!({ "name": name, "labels": labels, "annotations": annotations });
    }
    to.namespace.send("create", &objects)
}

pub fn clones(release: &Release) -> Outcome {
    let (clone, object) = with_uploads(release, "2s")?;
    release.ok("rqchart backup --job")?;
    release.wait_for(CHECKSUM, 0, &[])?;
    let older = release.ok(CHECKSUM)?;
    release.execute("INSERT INTO t (content) VALUES ('only in the upload')")?;
    release.wait_for(&format!("[ \"$({CHECKSUM})\" != '{}' ]", older.trim()), 0, &[])?;
    let upload = release.ok(CHECKSUM)?;

    // Each way to clone is refused while the original runs.
    let from_copy = format!("{APPLY} --from-copy rqdb.{}", release.namespace);
    let original = format!("so does rqdb in {}, which is running", release.namespace);
    let output = clone.expect(&from_copy, 1, &[REFUSED, &original, "may be newer"])?;
    let (suspend, restore) = (line_from(&output, "--set backup.")?, line_from(&output, "--set-json")?);
    clone.expect(&format!("{APPLY} {restore}"), 1, &[REFUSED])?;
    assert_eq!(line_from(restore, "{")?.trim_end_matches('\'').parse::<Value>().ok(), Some(object));
    without_permissions(&clone, &format!("{APPLY} {restore} --dry-run"))?;

    clone.ok(&format!("{APPLY} {restore} {suspend}"))?;
    clone.expect_rows(&[1001])?;
    clone.execute("DELETE FROM t")?;
    clone.expect(APPLY, 1, &[REFUSED])?;
    clone.ok(DELETE)?;
    with_users(&clone, &format!("{from_copy} {suspend}"))?;
    clone.ok(DELETE)?;

    copy(release, &clone, "secrets -l rqchart/revision-of")?;
    clone.expect(&format!("{APPLY} --dry-run"), 1, &[REFUSED])?;
    assert_eq!(release.ok(CHECKSUM)?, upload);

    // An original without pods may return, and one that is gone may run in another Kubernetes cluster.
    release.ok(&format!("{APPLY} --set paused=true"))?;
    clone.expect(&format!("{APPLY} --dry-run"), 0, &["has no Ready pod now", suspend])?;
    release.ok(DELETE)?;
    release.expect(&format!("{} --from-copy latest", APPLY.replace(" --yes", "")), 2, &[UNSEEN, suspend]).map(drop)
}

/// A user who can't look into other namespaces gets a warning.
fn without_permissions(clone: &Release, apply: &str) -> Outcome {
    let roles = all_yaml("rbac.md");
    fs::write(clone.path("roles.yaml"), roles.join("---\n"))?;
    clone.ok("kubectl create -f roles.yaml
         kubectl create serviceaccount person
         for role in rqchart-read rqchart-change rqchart-apply; do
           kubectl create rolebinding $role --role $role --serviceaccount $NAMESPACE:person
         done
         cp kubeconfig limited
         kubectl --kubeconfig limited config set-credentials person --token \"$(kubectl create token person)\"
         kubectl --kubeconfig limited config set-context --current --user person")?;
    clone.wait_for(&format!("{apply} --kubeconfig limited"), 0, &["You lack the RBAC permissions to look", UNSEEN])
}

/// Nothing is installed unless a user may load the backup.
fn with_users(clone: &Release, from_copy: &str) -> Outcome {
    clone.ok("rqchart users app=execute,query,status -o - | kubectl create -f -")?;
    let apply = format!("{from_copy} --set auth.existingSecret=rqlite-users");
    let output = clone.expect(&apply, 2, &["has the permission load, so nothing was installed"])?;
    clone.expect("kubectl get statefulsets", 0, &["No resources"])?;
    clone.ok(line_from(&output, "rqchart users app=execute,query,status")?)?;
    clone.expect(&format!("{apply} {}", line_from(&output, "--set auth.")?), 0, &["1000 rows", "Restored"]).map(drop)
}

/// `recover` warns when it adopts the disks of another namespace, and `apply` can turn the uploads off before.
pub fn adopted_disks(release: &Release) -> Outcome {
    let (clone, _) = with_uploads(release, "15m")?;
    copy(release, &clone, "secrets -l rqchart/revision-of")?;
    let volumes = release.ok("kubectl get pvc -o jsonpath='{.items[*].spec.volumeName}'")?;
    let patch = |spec: Value| release.ok(&format!("kubectl patch pv {volumes} -p '{}'", json!({ "spec": spec })));
    patch(json!({ "persistentVolumeReclaimPolicy": "Retain" }))?;
    release.ok("kubectl delete statefulset rqdb; kubectl delete pvc --all")?;
    patch(json!({ "claimRef": { "namespace": clone.namespace.name, "uid": null, "resourceVersion": null } }))?;
    for (ordinal, volume) in volumes.split(' ').enumerate() {
        let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": "10Gi" } }, "volumeName": volume });
        let metadata = json!({ "name": format!("data-rqdb-{ordinal}") });
        let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": metadata, "spec": spec });
        clone.namespace.send("create", &[claim])?;
    }
    clone.ok("rqchart template rqdb -n $NAMESPACE -f values.yaml -f backup.yaml | kubectl apply -f -
         kubectl wait pvc --all --for=jsonpath={.status.phase}=Bound --timeout=3m")?;
    patch(json!({ "persistentVolumeReclaimPolicy": "Delete" }))?;
    let origin = format!("comes from rqdb in {}", release.namespace);
    let output = clone.wait_for_output("rqchart recover", 2, &[&origin, UNSEEN, "comes 15m after it"])?;

    let suspend = line_from(&output, "rqchart apply")?;
    clone.expect(&unattended(suspend), 0, &["Restarting rqdb-0", "it still needs a recovery"])?;
    assert!(!clone.ok("kubectl get pods -o yaml")?.contains("-auto-backup"));
    assert!(!clone.wait_for_output("rqchart recover", 2, &["No disk is deleted"])?.contains(UNSEEN));
    clone.ok("rqchart recover --yes")?;
    clone.expect(&unattended(suspend), 0, &["Nothing is different"])?;
    clone.expect_rows(&[1000])
}
