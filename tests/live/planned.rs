//! Plans that fit the cluster as it is: its disks, and the StatefulSet that a script was made for.

use rqchart_tests::drill::Outcome;
use serde_json::json;

use crate::release::Release;

const APPLY: &str = "rqchart apply rqdb -f values.yaml --yes";
const UIDS: &str = "kubectl get pods,pvc -o jsonpath='{.items[*].metadata.uid}'";

pub fn disks_that_fit_stay(release: &Release) -> Outcome {
    let apply = format!("{APPLY} --set replicas=3");
    release.ok(&apply)?;
    let before = release.ok(UIDS)?;
    release.ok("kubectl get statefulset rqdb -o yaml | kubectl apply -f -")?;
    let plan = "rqchart plan --from-cluster values.yaml --set replicas=3 -r rqdb -n $NAMESPACE";
    release.expect(plan, 0, &["Nothing is different"])?;
    release.ok(&apply)?;
    let class = "$(kubectl get pvc data-rqdb-0 -o jsonpath={.spec.storageClassName})";
    release.expect(&format!("{apply} --set storage.storageClassName={class}"), 0, &["[immutable-field]"])?;
    release.expect(&apply, 0, &["[immutable-field]"])?;
    assert_eq!(release.ok(UIDS)?, before);

    // One disk has the new size already, so a script and `apply` replace only the others.
    let uid = "kubectl get pvc data-rqdb-2 -o jsonpath={.metadata.uid}";
    let by_script = |flags: &str| format!("{plan} {flags} -o script --fail-on never >plan.sh && sh plan.sh --yes");
    for (size, change) in
        [("5Gi", by_script("--set storage.size=5Gi")), ("2Gi", format!("{apply} --set storage.size=2Gi"))]
    {
        replace_last_claim(release, size)?;
        let kept = release.ok(uid)?;
        release.expect(&change, 0, &["every pod except rqdb-2"])?;
        let sizes = release.ok("kubectl get pvc -o jsonpath='{.items[*].spec.resources.requests.storage}'")?;
        assert_eq!((sizes, release.ok(uid)?), ([size; 3].join(" "), kept));
    }
    release.expect_rows(&[1000])
}

fn replace_last_claim(release: &Release, size: &str) -> Outcome {
    release.ok("kubectl scale statefulset rqdb --replicas=2; kubectl delete pvc data-rqdb-2")?;
    let spec = json!({ "accessModes": ["ReadWriteOnce"], "resources": { "requests": { "storage": size } } });
    let claim = json!({ "apiVersion": "v1", "kind": "PersistentVolumeClaim", "metadata": { "name": "data-rqdb-2" }, "spec": spec });
    release.namespace.send("create", &[claim])?;
    release.ok("kubectl scale statefulset rqdb --replicas=3; kubectl rollout status statefulset/rqdb --timeout=3m")?;
    release.wait_until_healthy()
}

pub fn script_of_another_state(release: &Release) -> Outcome {
    let plan = |file: &str, flags: &str| {
        release.ok(&format!("rqchart plan --from-cluster values.yaml -r rqdb -n $NAMESPACE {flags} -o script >{file}"))
    };
    plan("change.sh", "--set revision=a")?;
    release.ok("rqchart delete rqdb --delete-volumes --yes")?;
    release.expect("sh change.sh --yes", 2, &["doesn't exist. Nothing was changed"])?;
    plan("install.sh", "--first-install")?;
    release.ok(&format!("{APPLY} --set replicas=3"))?;
    release.expect("sh install.sh --yes", 2, &["exists, but the steps would install it"])?;
    release.expect("sh change.sh --yes", 2, &["is another one with the same name"])?;
    release.expect("rqchart status", 0, &["the loss of 1 of 3 voters"])?;
    plan("change.sh", "--set replicas=3,podLabels.a=b --fail-on never")?;
    release.expect("TIMEOUT=120 sh change.sh --yes", 0, &["Done."]).map(drop)
}
