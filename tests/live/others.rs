//! `apply` beside other tools, controllers and policies.

use std::fs;
use std::time::Duration;

use rqchart_tests::drill::kubernetes::program;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::programs;
use serde_json::json;

use crate::apply::{APPLY, PODS, VERSIONS, check_has_values, check_same};
use crate::release::Release;

/// Returns a storage class whose volumes can grow, or the reason for skipping a test.
pub fn growing_class() -> Result<String, String> {
    let list =
        ["kubectl", "get", "storageclasses", "-o", "jsonpath={.items[?(@.allowVolumeExpansion==true)].metadata.name}"];
    let names = program::run(&list, "", Duration::from_secs(60)).map_err(|failure| failure.to_string())?;
    names.split_whitespace().next().map(str::to_owned).ok_or_else(|| "no storage class can expand volumes".to_owned())
}

/// Returns the `apiVersion` of `MutatingAdmissionPolicy`, or the reason for skipping a test.
pub fn policy_version() -> Result<String, String> {
    let is_served = |version: &&str| {
        let resource = format!("mutatingadmissionpolicies.{version}.admissionregistration.k8s.io");
        program::run(&["kubectl", "get", &resource], "", Duration::from_secs(60)).is_ok()
    };
    let version = ["v1", "v1beta1"].into_iter().find(is_served).ok_or("the cluster has no MutatingAdmissionPolicy")?;
    Ok(format!("admissionregistration.k8s.io/{version}"))
}

pub fn fields_of_others(release: &Release) -> Outcome {
    let (name, class) = (&release.namespace.name, growing_class().map_err(Failure::new)?);
    // The namespace takes the policy along.
    let uid = release.ok("kubectl get namespace $NAMESPACE -o jsonpath={.metadata.uid}")?;
    let metadata = json!({ "name": name, "ownerReferences": [{ "apiVersion": "v1", "kind": "Namespace", "name": name, "uid": uid }] });
    let container = "/spec/template/spec/containers/0";
    let patch = format!(
        "[JSONPatch{{op: 'replace', path: '{container}/resources/requests/cpu', value: '11m'}}, JSONPatch{{op: 'replace', \
         path: '{container}/image', value: object.spec.template.spec.containers[0].image.replace('docker.io/', '')}}]"
    );
    let rule = json!({ "apiGroups": ["apps"], "apiVersions": ["v1"], "operations": ["CREATE", "UPDATE"], "resources": ["statefulsets"] });
    let policy = json!({
        "matchConstraints": { "resourceRules": [rule], "namespaceSelector": { "matchLabels": { "kubernetes.io/metadata.name": name } } },
        "reinvocationPolicy": "Never",
        "mutations": [{ "patchType": "JSONPatch", "jsonPatch": { "expression": patch } }],
    });
    let version = policy_version().map_err(Failure::new)?;
    let objects =
        [("MutatingAdmissionPolicy", policy), ("MutatingAdmissionPolicyBinding", json!({ "policyName": name }))]
            .map(|(kind, spec)| json!({ "apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec }));
    fs::write(
        release.path("policy.json"),
        json!({ "apiVersion": "v1", "kind": "List", "items": objects }).to_string(),
    )?;
    let apply = format!("{APPLY} --yes --set storage.storageClassName={class},storage.size=300Mi");
    release.ok(&format!("kubectl create -f policy.json; rqchart delete rqdb --yes --delete-volumes; {apply}"))?;
    release.ok(
        "kubectl set env statefulset/rqdb RELOAD=1 --field-manager Reloader; kubectl rollout restart statefulset/rqdb
        kubectl rollout status statefulset/rqdb; kubectl get pod rqdb-0 -o yaml | grep 'cpu: 11m'",
    )?;
    release.wait_until_healthy()?;
    let (pods, versions) = (release.ok(PODS)?, release.ok(VERSIONS)?);
    release.expect(&apply, 0, &["Nothing is different", "has revision 1"])?;
    check_same(release, VERSIONS, &versions)?;
    let reuse = "rqchart apply rqdb --reuse-values --yes";
    release.expect(&format!("{reuse} --set storage.size=400Mi"), 0, &["No pod restarts"])?;
    release.ok(&format!("{reuse} --set annotations.a=b"))?;
    release.expect(reuse, 0, &["Nothing is different", "has revision 3"])?;
    check_same(release, PODS, &pods)
}

pub fn claim_that_never_binds(release: &Release) -> Outcome {
    release.ok(r#"rqchart delete rqdb --yes --delete-volumes
        echo "{apiVersion: storage.k8s.io/v1, kind: StorageClass, metadata: {name: $NAMESPACE}, provisioner: example.com/none}" |
          kubectl create -f -"#)?;
    let first = release.expect(
        &format!("{APPLY} --yes --timeout 10 --set storage.storageClassName=$NAMESPACE"),
        2,
        &["unbound"],
    );
    release.ok("kubectl delete storageclass $NAMESPACE").and(first)?;
    release
        .expect(&format!("{APPLY} --yes"), 0, &["starts over", "PersistentVolumeClaim/data-rqdb-0", "has revision 2"])
        .map(drop)
}

/// Helm waits for the claim of backups. Then the release is taken over from it.
pub fn helm_with_backups(release: &Release) -> Outcome {
    let helm = programs::find("HELM", "helm").map_err(Failure::new)?;
    let backups = "--set backup.scheduled.schedule='0 0 29 2 *'";
    release.ok(&format!(
        "rqchart delete rqdb --yes; rqchart export helm rqdb -n $NAMESPACE -f values.yaml {backups} -d chart
        {} install rqdb chart --wait --timeout 3m; kubectl get pvc rqdb-backup | grep Bound",
        helm.display()
    ))?;
    let pods = format!("{PODS} -l statefulset.kubernetes.io/pod-name");
    let before = release.ok(&pods)?;
    release.expect(&format!("{APPLY} {backups} --yes"), 3, &["add --take-over"])?;
    release.expect(
        &format!("kubectl delete secret -l owner=helm; {APPLY} {backups} --yes --take-over"),
        0,
        &["marks of the Helm release rqdb"],
    )?;
    release.expect(&format!("{APPLY} {backups} --yes"), 0, &["Nothing is different"])?;
    check_has_values(release, backups)?;
    check_same(release, &pods, &before)?;
    let other_image = format!("rqchart template rqdb -n $NAMESPACE -f values.yaml {backups} --set image.tag=10.2.6");
    release
        .ok(&format!("{other_image} | kubectl apply -f -; rqchart delete rqdb --yes --delete-volumes --timeout 90"))
        .map(drop)
}
