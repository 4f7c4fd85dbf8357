//! `apply`, `history`, `rollback`, `get values` and `delete`. `../changes` makes many more changes, while a client writes.

use std::fs;

use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::manual::all_yaml;

use crate::release::Release;

pub const APPLY: &str = "rqchart apply rqdb -f values.yaml";
pub const PODS: &str = "kubectl get pods -o jsonpath='{range .items[*]}{.metadata.uid} {end}'";
/// Prints a text that changes when an object is created, edited or deleted.
pub const VERSIONS: &str =
    "kubectl get sts,svc,cm,secret,pvc,lease -o jsonpath='{range .items[*]}{.metadata.resourceVersion} {end}'";

pub fn check_same(release: &Release, command: &str, before: &str) -> Outcome {
    let now = release.ok(command)?;
    if now == before { Ok(()) } else { Err(Failure::new(format!("{command}\nwas {before}\nis {now}"))) }
}

pub fn check_has_values(release: &Release, flags: &str) -> Outcome {
    release.ok(&format!(
        "rqchart template rqdb -n $NAMESPACE -f values.yaml {flags} | kubectl diff -l '!rqchart/binds-claim' -f -"
    ))?;
    release.expect(
        &format!("rqchart plan --from-cluster -r rqdb -n $NAMESPACE -f values.yaml {flags}"),
        0,
        &["Nothing is different"],
    )?;
    release.expect("rqchart status", 0, &["is healthy"])?;
    release.expect_rows(&[1000])
}

pub fn from_takeover_to_deletion(release: &Release) -> Outcome {
    // The user's own application has the label of the release.
    release.ok("kubectl create configmap app; kubectl label configmap app app.kubernetes.io/instance=rqdb")?;
    let pods = release.ok(PODS)?;
    release.expect("rqchart history", 2, &["has no revisions"])?;
    release.expect(APPLY, 0, &["Nothing is different", "has revision 1"])?;
    release.expect(APPLY, 0, &["has revision 1"])?;
    release.expect(&format!("{APPLY} --set annotations.a=b"), 2, &["Add --yes"])?;
    release.expect(&format!("{APPLY} --set annotations.a=b --yes"), 0, &["has revision 2", "rqdb-client"])?;
    check_same(release, PODS, &pods)?;

    // A field of kubectl is removed, and claims would be deleted with their StatefulSet.
    release.ok(r#"sed 's/"old":"a"//' values.yaml > later.yaml"#)?;
    let flags = "--set storage.retention.whenDeleted=Delete --set-json 'extraObjects=[\
        {\"apiVersion\":\"v1\",\"kind\":\"ConfigMap\",\"metadata\":{\"name\":\"extra\"}}]'";
    release.expect(&format!("rqchart apply rqdb -f later.yaml {flags} --yes"), 0, &["Saved 1000 rows"])?;
    release.expect("kubectl get pod rqdb-0 -o jsonpath={.metadata.annotations.old} | grep a", 1, &[])?;
    release.expect("rqchart get values", 0, &["whenDeleted: Delete"])?;
    release.expect("rqchart rollback 1 --yes", 0, &["- ConfigMap/extra", "has revision 4"])?;
    check_has_values(release, "")?;
    release.expect("rqchart rollback --yes", 0, &["has revision 5"])?;
    release.expect("rqchart history", 0, &["takeover", "rollback to 1", "rollback to 3"])?;

    release.expect("rqchart delete rqdb --yes", 0, &["These stay:\n  PersistentVolumeClaim/data-rqdb-0"])?;
    release.expect("kubectl get pods,sts,svc,lease 2>&1; kubectl get configmap extra", 1, &["No resources found"])?;
    release.expect(&format!("{APPLY} --yes"), 0, &["claims-reused", "has revision 1"])?;
    release.expect_rows(&[1000])?;
    for number in 2..=12 {
        release.expect(
            &format!("{APPLY} --set annotations.a=n{number} --yes"),
            0,
            &[&format!("has revision {number}")],
        )?;
    }
    release.expect("rqchart history | sed -n '2s/ .*//p;$='", 0, &["3\n11\n"])?;
    release.ok("rqchart delete rqdb --yes --delete-volumes; kubectl get configmap app")?;
    release
        .expect(
            "kubectl get pvc,pods; kubectl get secret -l rqchart/revision-of",
            0,
            &["namespace.\nNo resources found"],
        )
        .map(drop)
}

pub fn reused_values(release: &Release) -> Outcome {
    let (reuse, pods) = ("rqchart apply rqdb --reuse-values --yes --timeout 5m", release.ok(PODS)?);
    release.expect("rqchart apply other --reuse-values --yes", 2, &["no values to reuse"])?;
    // kubectl has installed it, so it has no revision.
    release.expect(&format!("{reuse} --set annotations.a=b"), 0, &["values of the objects in the cluster"])?;
    release.expect(&format!("{reuse} --set annotations.c=d"), 0, &["values of revision 1"])?;
    check_has_values(release, "--set annotations.a=b,annotations.c=d")?;

    let dry_run = |flags: &str| format!("rqchart apply rqdb --dry-run {flags}");
    let texts = ["podAnnotations.old", "--reuse-values", "--reset-values"];
    release.expect(&dry_run("--set annotations.a=b"), 1, &[&texts[..], &["[dropped-values]"]].concat())?;
    release.expect(&format!("{} 2>&1 | grep ^warning", dry_run("-f /dev/null")), 0, &texts)?;
    for flags in ["--reset-values", "-f values.yaml"] {
        release.expect(&format!("{} 2>&1 | grep 'fall back'", dry_run(flags)), 1, &[])?;
    }
    check_same(release, PODS, &pods)?;

    release.ok("kubectl scale statefulset rqdb --replicas=4; kubectl rollout status statefulset rqdb")?;
    release.expect(&format!("{reuse} --set annotations.a=f"), 0, &["with the 4 replicas"])?;
    check_has_values(release, "--set annotations.a=f,annotations.c=d,replicas=4")
}

pub fn refusals(release: &Release) -> Outcome {
    let before = release.ok(VERSIONS)?;
    for (flags, texts) in [
        ("--set storage.storageClassName=standrad", &["no StorageClass standrad", "[no-safe-steps]"][..]),
        ("--set storage.size=20Gi", &["allowVolumeExpansion", "[no-safe-steps]"]),
        (
            "--set nodeSelector.pool=none,auth.existingSecret=none",
            &["[no-node]", "pool=none", "[missing-object]: Secret/none"],
        ),
        ("--set antiAffinity.host=hard,replicas=25", &["[no-node]", "each of 25 pods"]),
        ("--set securityContext.allowPrivilegeEscalation=true", &["[rejected]", "violates PodSecurity"]),
        ("--set storage.ephemeral=true", &["--allow becomes-ephemeral"]),
    ] {
        release.expect(&format!("{APPLY} --yes {flags}"), 1, &[texts, &["Nothing was changed"]].concat())?;
    }
    release.expect(&format!("{APPLY} --dry-run --set replicas=1"), 0, &["Scale to 2 pods", "dry run"])?;
    check_same(release, VERSIONS, &before)?;
    release.ok("kubectl patch statefulset rqdb --type=json -p '[{\"op\":\"replace\",\"path\":\"/spec/updateStrategy/type\",\"value\":\"OnDelete\"}]'
        kubectl set image statefulset/rqdb rqlite=localhost/none; kubectl delete pod rqdb-1")?;
    release.expect(&format!("{APPLY} --yes"), 1, &["--allow pods-not-ready"])?;
    release.ok(&format!("{APPLY} --yes --allow pods-not-ready"))?;
    check_has_values(release, "")
}

pub fn failures(release: &Release) -> Outcome {
    let first_pods = "kubectl get pod rqdb-0 rqdb-1 -o jsonpath='{range .items[*]}{.metadata.uid} {end}'";
    let before = release.ok(first_pods)?;
    for (flags, reason) in [
        ("image.registry=localhost,image.tag=10.2.99", "Image"),
        // With crun, a small database can start with 8Mi.
        ("resources.limits.memory=4Mi,resources.requests.memory=4Mi", "rqdb-2 isn't Ready"),
        ("nodeSelector.pool=none --allow no-node", "Unschedulable"),
    ] {
        release.expect(
            &format!("{APPLY} --yes --timeout 60 --set {flags}"),
            2,
            &[reason, "is back in its last working state"],
        )?;
        check_has_values(release, "")?;
    }
    release.expect("rqchart history", 0, &["reverted"])?;
    check_same(release, first_pods, &before)
}

/// It has no quorum while its pod is broken, and none with a second member that is missing.
pub fn failures_of_a_single_node(release: &Release) -> Outcome {
    let back = "is back in its last working state";
    release.expect(&format!("{APPLY} --yes --timeout 45 --set image.registry=localhost"), 2, &["Image", back])?;
    check_has_values(release, "")?;
    release.ok("kubectl create quota one --hard=pods=1")?;
    release.expect(&format!("{APPLY} --yes --set replicas=3"), 1, &["[quota]", "limits pods to 1"])?;
    release.expect(
        &format!("{APPLY} --yes --timeout 30 --set replicas=3 --allow quota"),
        2,
        &["exceeded quota", back],
    )?;
    check_has_values(release, "")
}

pub fn two_runs(release: &Release) -> Outcome {
    let change = format!("{APPLY} --yes --set revision=a");
    let both = format!("{change} >first 2>&1 & {change} >second 2>&1 || :; wait; cat first second");
    release.expect(&both, 0, &["another run is changing rqdb", "has revision 1"])?;

    // A corrected change replaces one that waits for a broken pod.
    release
        .kill_at("apply rqdb -f values.yaml --yes --set image.registry=localhost", "  waiting: rqdb-2 isn't Ready: ")?;
    release.expect(&change, 0, &["for the lock of an earlier run", "has revision 3"])?;

    // Other values must wait for a run that has deleted its StatefulSet, or may have.
    release.kill_at("apply rqdb -f values.yaml --yes --set revision=a,formation=parallel", "Step 3")?;
    release.ok(&format!("{APPLY} --yes --set revision=a,formation=parallel,labels.a=b"))?;
    check_has_values(release, "--set revision=a,formation=parallel,labels.a=b")
}

/// The Roles of the docs are enough, and a missing rule is named before anything changes.
pub fn rights(release: &Release) -> Outcome {
    let roles = all_yaml("rbac.md");
    fs::write(release.path("roles.yaml"), roles.join("---\n"))?;
    let bind = |role: &str| {
        release
            .ok(&format!("kubectl create rolebinding {role} --role rqchart-{role} --serviceaccount $NAMESPACE:person"))
    };
    release.ok("kubectl create -f roles.yaml; kubectl create serviceaccount person; cp kubeconfig limited; token=$(kubectl create token person)
        export KUBECONFIG=limited; kubectl config set-credentials person --token $token; kubectl config set-context --current --user person")?;
    bind("read")?;
    bind("apply")?;
    let change = format!("{APPLY} --kubeconfig limited --yes --set formation=parallel");
    release.expect(&change, 1, &["[forbidden]", "resources: [pods], verbs: [delete]", "Nothing was changed"])?;
    bind("change")?;
    release.expect(&change, 0, &["storage classes weren't checked"])?;
    check_has_values(release, "--set formation=parallel")?;
    release.ok("rqchart delete rqdb --kubeconfig limited --yes --delete-volumes").map(drop)
}

pub fn five_to_one(release: &Release) -> Outcome {
    release.expect(&format!("{APPLY} --yes --set replicas=1"), 0, &["Scale to 3 pods", "Scale to 2 pods"])?;
    check_has_values(release, "--set replicas=1")
}

pub fn smaller_disks(release: &Release) -> Outcome {
    let claims = "kubectl get pvc -o jsonpath={..metadata.uid}";
    let before = release.ok(claims)?;
    release.execute("CREATE TABLE large AS SELECT zeroblob(40000000)")?;
    let texts = ["the steps delete the disk of every pod", "needs disks of at least"];
    release.expect(&format!("{APPLY} --yes --set storage.size=100Mi"), 2, &texts)?;
    check_same(release, claims, &before)?;
    release.ok(&format!("{APPLY} --yes --set storage.size=500Mi"))?;
    check_has_values(release, "--set storage.size=500Mi")
}
