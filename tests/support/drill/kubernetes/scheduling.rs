//! Keeps pods from being scheduled, as if their node were away.
//!
//! A `ValidatingAdmissionPolicy` refuses to bind the pods whose names are in an annotation of the namespace. They stay Pending; other
//! pods and the nodes are not affected.

use std::collections::BTreeSet;
use std::sync::Mutex;

use serde_json::{Value, json};

use crate::drill::cluster::Outcome;

use super::kubectl::Kubectl;

/// The annotation with the names of pods. It is also the message of a refusal, which the scheduler writes into the pod's status.
pub(super) const HELD: &str = "drill.rqchart.dev/held";

/// The policy for one namespace. It is not in the namespace itself, so it is deleted when this is dropped.
#[derive(Debug)]
pub(super) struct HeldPods {
    kubectl: Kubectl,
    names: Mutex<BTreeSet<String>>,
}

impl HeldPods {
    pub(super) fn install(kubectl: &Kubectl) -> Outcome<Self> {
        let held = Self { kubectl: kubectl.clone(), names: Mutex::default() };
        kubectl.run_with_input(&["apply", "--filename=-"], &policy(&kubectl.namespace).to_string())?;
        Ok(held)
    }

    /// Sets whether new pods of this name stay Pending.
    pub(super) fn set(&self, pod: &str, is_held: bool) -> Outcome {
        let mut names = self.names.lock().expect("no thread panics while it holds the lock");
        if is_held {
            names.insert(pod.to_owned());
        } else {
            names.remove(pod);
        }
        let list = names.iter().map(String::as_str).collect::<Vec<_>>().join(" ");
        let annotation = format!("{HELD}={list}");
        self.kubectl.run(&["annotate", "--overwrite", "namespace", &self.kubectl.namespace, &annotation]).map(drop)
    }
}

impl Drop for HeldPods {
    fn drop(&mut self) {
        let kinds = "validatingadmissionpolicybinding,validatingadmissionpolicy";
        let _ = self.kubectl.run(&["delete", "--ignore-not-found", "--wait=false", kinds, &self.kubectl.namespace]);
    }
}

fn policy(namespace: &str) -> Value {
    let expression = format!(
        "!(has(namespaceObject.metadata.annotations) && '{HELD}' in namespaceObject.metadata.annotations \
         && request.name in namespaceObject.metadata.annotations['{HELD}'].split(' '))"
    );
    let rule =
        json!({ "apiGroups": [""], "apiVersions": ["v1"], "resources": ["pods/binding"], "operations": ["CREATE"] });
    let meta = |kind| json!({ "apiVersion": "admissionregistration.k8s.io/v1", "kind": kind, "metadata": { "name": namespace } });
    let (mut policy, mut binding) = (meta("ValidatingAdmissionPolicy"), meta("ValidatingAdmissionPolicyBinding"));
    policy["spec"] = json!({
        "matchConstraints": {
            "namespaceSelector": { "matchLabels": { "kubernetes.io/metadata.name": namespace } },
            "resourceRules": [rule],
        },
        "validations": [{ "expression": expression, "message": HELD }],
    });
    binding["spec"] = json!({ "policyName": namespace, "validationActions": ["Deny"] });
    json!({ "apiVersion": "v1", "kind": "List", "items": [policy, binding] })
}
