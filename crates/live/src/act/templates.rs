//! Makes pods and claims from the templates of a StatefulSet, as its controller does.

use rqchart::Manifest;
use rqchart::internal::views::{ClaimView, ObjectExt as _, PodView};
use serde_json::{Value, json};

use crate::connect::kubernetes::owner_reference;

pub(crate) const POD_NAME: &str = "statefulset.kubernetes.io/pod-name";

pub(crate) fn new_pod(set: &Manifest, template: &Value, revision: &str, ordinal: u32) -> Value {
    let name = format!("{}-{ordinal}", set.name);
    let (mut metadata, mut spec) = (template["metadata"].clone(), template["spec"].clone());
    (metadata["name"], metadata["ownerReferences"]) = (json!(name), json!([owner_reference(set, true)]));
    metadata["labels"][POD_NAME] = json!(name);
    metadata["labels"]["apps.kubernetes.io/pod-index"] = json!(ordinal.to_string());
    metadata["labels"]["controller-revision-hash"] = json!(revision);
    (spec["hostname"], spec["subdomain"]) = (json!(name), json!(set.as_set().service_name()));
    let claims = || set.as_set().claim_templates();
    let volume = |claim: ClaimView<'_>| {
        let source = json!({ "claimName": claim_name(claim.json(), &name) });
        json!({ "name": claim.name(), "persistentVolumeClaim": source })
    };
    let others = PodView(template).volumes().filter(|it| claims().all(|claim| it["name"] != claim.name()));
    spec["volumes"] = claims().map(volume).chain(others.cloned()).collect();
    json!({ "metadata": metadata, "spec": spec })
}

/// Returns a pod with one container. It has the security settings of the database, so that the same policies admit it.
pub(crate) fn helper_pod(set: &Manifest, name_prefix: &str, container: Value) -> Value {
    let mut spec = json!({ "restartPolicy": "Never", "automountServiceAccountToken": false });
    spec["containers"] = Value::Array(vec![container]);
    for field in ["securityContext", "serviceAccountName", "imagePullSecrets", "tolerations"] {
        spec[field] = set.as_set().template().spec()[field].clone();
    }
    let metadata = json!({ "generateName": name_prefix, "ownerReferences": [owner_reference(set, false)] });
    json!({ "metadata": metadata, "spec": spec })
}

pub(crate) fn new_claim(set: &Manifest, template: &Value, pod: &str) -> Value {
    let mut metadata = template["metadata"].clone();
    metadata["name"] = json!(claim_name(template, pod));
    for (key, value) in set.as_set().selector().match_labels() {
        metadata["labels"][key] = value.clone();
    }
    json!({ "metadata": metadata, "spec": template["spec"] })
}

pub(crate) fn claim_name(template: &Value, pod: &str) -> String {
    format!("{}-{pod}", ClaimView(template).name())
}
