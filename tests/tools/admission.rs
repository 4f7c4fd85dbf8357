//! The checks of `apply` for what admission does to pods and claims.

use std::time::Duration;

use base64::prelude::{BASE64_STANDARD, Engine as _};
use rqchart_tests::api_server::ApiServer;
use rqchart_tests::drill::Failure;
use rqchart_tests::skip::or_skip;
use rqchart_tests::workload::checks::eventually;
use serde_json::json;

use crate::apply::{expect, run};

const APPLY: &str = "apply a -n admission --dry-run --allow no-node,no-password";

/// The server needs a moment until it enforces a new object.
fn expect_soon(server: &ApiServer, flags: &str, code: i32, texts: &[&str]) {
    eventually(Duration::from_secs(60), || run(server, &format!("{APPLY}{flags}"), code, texts).map_err(Failure::new))
        .unwrap();
}

#[test]
fn quotas_and_policies_are_found_before_the_install_on_an_api_server() {
    let Some(server) = or_skip(ApiServer::start()) else { return };
    let kubectl = |arguments: &str, input: &str| server.kubectl(&format!("{arguments} -n admission"), input).unwrap();
    kubectl("create namespace admission", "");
    _ = server.kubectl("create serviceaccount default -n admission", ""); // a real cluster has it

    let policy = "
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: owners}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: admission}}
    resourceRules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations: [{expression: \"has(object.metadata.ownerReferences) && !('team' in object.metadata.labels)\"}]
---
{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingAdmissionPolicyBinding, metadata: {name: owners},
 spec: {policyName: owners, validationActions: [Deny]}}";
    if server.get("/apis/admissionregistration.k8s.io/v1").to_string().contains("ValidatingAdmissionPolicy") {
        kubectl("create -f -", policy);
        expect_soon(&server, " --set podLabels.team=a", 1, &["[rejected]: the pods of", "--allow rejected"]);
        expect(&server, &format!("{APPLY},rejected --set podLabels.team=a"), 0, &[]);
        expect(&server, APPLY, 0, &[]);
        kubectl("delete -f -", policy);
    }

    kubectl("annotate namespace admission openshift.io/sa.scc.uid-range=1000620000/10000", "");
    kubectl("create quota small --hard=limits.cpu=2,requests.storage=25Gi", "");
    // No controller counts here.
    let status = json!({ "hard": { "limits.cpu": "2", "requests.storage": "25Gi" }, "used": { "limits.cpu": "0", "requests.storage": "0" } });
    kubectl(&format!("patch quota small --subresource=status --type=merge -p {}", json!({ "status": status })), "");
    let range = json!({ "limits": [{ "type": "PersistentVolumeClaim", "max": { "storage": "5Gi" } }] });
    kubectl(
        "create -f -",
        &json!({ "apiVersion": "v1", "kind": "LimitRange", "metadata": { "name": "a" }, "spec": range }).to_string(),
    );
    let texts = [
        "must specify limits.cpu",
        "to 25Gi, but the namespace would use 30Gi",
        "maximum storage usage",
        "--preset openshift",
    ];
    expect_soon(&server, "", 1, &texts);
    expect(
        &server,
        &format!("{APPLY} --set storage.size=5Gi,resources.limits.cpu=1"),
        1,
        &["[quota]", "limits.cpu to 2"],
    );
    expect(&server, &format!("{APPLY} --preset openshift --set storage.size=5Gi,resources.limits.cpu=600m"), 0, &[]);

    // Each object fits, but a revision has it twice.
    let random =
        std::iter::successors(Some(1_u64), |it| Some(it.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1)));
    let text = BASE64_STANDARD.encode(random.take(540_000).map(|it| it.to_be_bytes()[0]).collect::<Vec<_>>());
    let object =
        json!({ "apiVersion": "v1", "kind": "ConfigMap", "metadata": { "name": "large" }, "data": { "a": text } });
    let file = tempfile::NamedTempFile::new().unwrap();
    std::fs::write(&file, json!({ "extraObjects": [object] }).to_string()).unwrap();
    expect(&server, &format!("{APPLY} -f {}", file.path().display()), 1, &["the revision can't be stored"]);
    kubectl("delete namespace admission --wait=false", "");
}
