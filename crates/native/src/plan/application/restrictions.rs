//! Finds the new objects that restrict pods which already run.

use rqchart_core::internal::plan::HasKind as _;

use crate::Manifest;
use crate::objects::views::{ObjectExt as _, PodView, items};
use crate::releases::roles::is_workload;

/// These limit, scale or reject pods. So does each kind whose name ends with `Policy`, as those of a service mesh or a firewall.
const KINDS: [&str; 9] = [
    "HorizontalPodAutoscaler",
    "LimitRange",
    "MutatingWebhookConfiguration",
    "PeerAuthentication",
    "ResourceQuota",
    "ScaledObject",
    "ValidatingAdmissionPolicyBinding",
    "ValidatingWebhookConfiguration",
    "VerticalPodAutoscaler",
];

/// Whether a new object can restrict the workloads among the `old` objects, and no hook needs it.
pub(super) fn restricts_old_pods(
    object: &Manifest,
    old: &[Manifest],
    application: &[&Manifest],
    hooks: &[&Manifest],
) -> bool {
    let workloads: Vec<_> = application.iter().filter(|it| is_workload(it)).collect();
    if !object.is_kind("NetworkPolicy") {
        return !workloads.is_empty() && (KINDS.contains(&object.known_kind()) || object.kind.ends_with("Policy"));
    }
    // The policies of a pod add up, so only its first one in each direction takes something away.
    let is_isolated = |pod: &Manifest, direction| old.iter().any(|policy| isolates(policy, pod, direction));
    let restricts =
        |direction| workloads.iter().any(|it| isolates(object, it, direction) && !is_isolated(it, direction));
    let is_needed = hooks.iter().any(|hook| isolates(object, hook, "Egress") && is_isolated(hook, "Egress"));
    (restricts("Ingress") || restricts("Egress")) && !is_needed
}

fn isolates(policy: &Manifest, workload: &Manifest, direction: &str) -> bool {
    let types = &policy.spec()["policyTypes"];
    let has_direction = match items(types).next() {
        Some(_) => items(types).any(|it| it == direction),
        None => direction == "Ingress" || items(&policy.spec()["egress"]).next().is_some(),
    };
    policy.is_kind("NetworkPolicy")
        && has_direction
        && is_workload(workload)
        && policy.pod_selector().matches(PodView(workload.pod()).labels())
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::objects::manifest;

    fn object(kind: &str, labels: &Value, spec: &Value) -> Manifest {
        let metadata = json!({ "name": "a", "labels": labels });
        manifest("test", json!({ "apiVersion": "v1", "kind": kind, "metadata": metadata, "spec": spec })).unwrap()
    }

    fn policy(selector: &Value, direction: &str) -> Manifest {
        let spec = json!({ "podSelector": { "matchLabels": selector }, "policyTypes": [direction] });
        object("NetworkPolicy", &json!({}), &spec)
    }

    #[test]
    fn a_policy_waits_if_it_isolates_old_pods_and_lets_no_hook_out() {
        let [web, job, all] = [json!({ "app": "web" }), json!({ "app": "job" }), json!({})];
        let [pod, hook] = [&web, &job].map(|labels| object("Pod", labels, &json!({})));
        let waits = |new: &Manifest, old: &[Manifest]| restricts_old_pods(new, old, &[&pod], &[&hook]);
        assert!(waits(&policy(&web, "Ingress"), &[]));
        assert!(waits(&policy(&all, "Egress"), &[policy(&web, "Ingress")]));
        assert!(!waits(&policy(&job, "Egress"), &[]));
        assert!(!waits(&policy(&web, "Ingress"), &[policy(&all, "Ingress")]));
        assert!(!waits(&policy(&all, "Egress"), &[policy(&job, "Egress")]));
        for (kind, expected) in [("AuthorizationPolicy", true), ("ResourceQuota", true), ("Service", false)] {
            assert_eq!(waits(&object(kind, &all, &json!({})), &[]), expected, "{kind}");
        }
    }
}
