//! Gives more memory to pods that were OOMKilled, and larger stacks to those that have crashed. Kubernetes updates no pod while
//! one is crash-looping, so these are deleted.

use k8s_openapi::jiff::Timestamp;
use rqchart::Manifest;
use rqchart::internal::views::{ContainerView, ObjectExt as _, millis};
use rqchart_core::internal::LARGE_STACKS;
use rqchart_core::plan::FieldChange;
use serde_json::{Value, json};

use crate::observe::exits::{has_crashed, lacks_memory};

/// Whether a change of a field removes the cause for which one of some pods has ended.
pub(super) fn helps_pods(field: &FieldChange, pods: &[Manifest], time: Timestamp) -> bool {
    let mut statuses = pods.iter().map(|pod| pod.as_pod().rqlite_status());
    if adds_large_stacks(field) {
        return statuses.any(has_crashed);
    }
    raises_memory(field) && statuses.any(|status| lacks_memory(status, time))
}

/// The first variable of a container adds its whole list.
fn adds_large_stacks(field: &FieldChange) -> bool {
    let (name, value) = LARGE_STACKS;
    let to = field.to.as_deref().and_then(|to| serde_json::from_str::<Value>(to).ok());
    let is_first =
        field.path.ends_with(".env") && field.from.is_none() && to == Some(json!([{ "name": name, "value": value }]));
    is_first || field.path.contains(&format!(".env[{name}]")) && field.to.is_some()
}

fn raises_memory(field: &FieldChange) -> bool {
    let [from, to] = [&field.from, &field.to].map(|amount| millis(&json!(amount)));
    let is_limit = field.path.ends_with(".resources.limits.memory");
    is_limit && from.is_some() && to.is_none_or(|_| to > from)
        || field.path.ends_with(".resources.requests.memory") && to > from
}

/// Whether a pod is down, and its successor would have more memory or larger stacks.
pub(crate) fn awaits_memory(set: &Manifest, pod: &Manifest) -> bool {
    let memory = |it: ContainerView<'_>| (it.limit_millis("memory").unwrap_or(u128::MAX), it.request_millis("memory"));
    let (old, new) = (pod.as_pod().rqlite_container(), set.as_set().rqlite_container());
    let gets_more = memory(old) < memory(new) || new.has_large_stacks() && !old.has_large_stacks();
    gets_more && !pod.has_condition("Ready") && !pod.is_terminating()
}

#[cfg(test)]
mod tests {
    use rqchart::plan::plan_direct;
    use rqchart::{Target, render};
    use rqchart_core::plan::PlanVerdict;
    use rqchart_core::release::KubeVersion;

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn a_change_helps_if_it_fits_the_end_of_the_container_behind_a_proxy() {
        let ended = |exit: Value| {
            let containers = json!([{ "name": "proxy" }, { "name": "db", "command": ["sh", "/etc/rqlite/start.sh"] }]);
            let statuses = json!([{ "name": "proxy" }, { "name": "db", "state": { "terminated": exit } }]);
            [manifest(json!({ "spec": { "containers": containers }, "status": { "containerStatuses": statuses } }))]
        };
        let pods = [json!({ "reason": "OOMKilled", "exitCode": 137 }), json!({ "exitCode": 2 })].map(ended);
        for (old, new, expected) in [
            ("", "resources: {limits: {memory: 2Gi}}", [true, false]),
            ("", "extraEnv: [{name: RQCHART_THREAD_STACKS, value: large}]", [false, true]),
            (
                "extraEnv: [{name: A}]",
                "extraEnv: [{name: A}, {name: RQCHART_THREAD_STACKS, value: large}]",
                [false, true],
            ),
        ] {
            let [old, new] = [old, new].map(|values| render(values, &Target::default()).unwrap().objects());
            let plan = plan_direct(&old, &new, KubeVersion::DEFAULT);
            let helps = |pods: &[Manifest; 1]| {
                plan.objects.iter().flat_map(|it| &it.fields).all(|it| helps_pods(it, pods, Timestamp::UNIX_EPOCH))
            };
            assert_eq!((pods.each_ref().map(helps), plan.verdict), (expected, PlanVerdict::Safe), "{plan:#?}");
        }
    }
}
