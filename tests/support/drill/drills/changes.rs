//! Drills that apply a change as it is, although `rqchart plan` may have steps for it.
//!
//! Where the cluster stops or loses rows, the plan must have said so.

use std::time::Duration;

use rqchart::Manifest;
use rqchart::internal::objects;
use rqchart::plan::plan;
use rqchart_core::plan::{PlanVerdict, Sources};
use serde_json::{Value, json};

use crate::drill::cluster::{Failure, Outcome, Pod};
use crate::drill::manifests::{manifests, manifests_with};
use crate::drill::stage::Stage;

/// The limit until a pod is replaced by a Ready one.
const REPLACED: Duration = Duration::from_secs(60);

/// The new values of each change.
const CHANGES: [&str; 9] = [
    "{replicas: 5}",
    "{replicas: 3}",
    "{replicas: 1}",
    "{replicas: 2}",
    "{revision: a}",
    "{replicas: 3, revision: a}",
    "{maxVoters: 7}",
    "{auth: {users: [{username: app, password: a, permissions: [all]}], probePassword: b, memberPassword: c, backupPassword: d}}",
    "{membership: {grace: 90s, recovery: {survivor: 1, attempt: a}}}",
];

/// Applies the change with this number, and compares the result with the plan's verdict.
pub(super) fn change<const NUMBER: usize>(stage: &mut Stage) -> Outcome {
    let values: Value = serde_yaml::from_str(CHANGES[NUMBER]).map_err(Failure::new)?;
    let new = manifests_with(&stage.case, &values)?;
    let plan = plan(&read(&manifests(&stage.case)?)?, &read(&new)?, &Sources::default());
    let old = stage.cluster.pods();
    stage.cluster.apply(&new)?;
    let replicas = values["replicas"].as_u64().and_then(|count| count.try_into().ok()).unwrap_or(stage.case.replicas);
    let result = follow(stage, &old, replicas, !plan.restarts.is_empty());
    let ids: Vec<_> = plan.consequences.iter().map(|consequence| consequence.id.name()).collect();
    let outcome = result.as_ref().map_or_else(|failure| format!("broken: {failure}"), |()| "fine".to_owned());
    stage.report.add(format!("{} ({}), then {outcome}", plan.verdict.in_words(), ids.join(", ")));
    match result {
        Err(failure) if plan.verdict == PlanVerdict::Safe => Err(failure.context("the plan said safe")),
        _ => Ok(()),
    }
}

/// Waits until the change is complete, and makes the final checks of every drill.
fn follow(stage: &mut Stage, old: &[Pod], replicas: u32, restarts: bool) -> Outcome {
    if restarts {
        for pod in old.iter().rev().filter(|pod| pod.ordinal < replicas) {
            stage.wait_replaced(&format!("pod {} replaced after", pod.ordinal), pod, REPLACED)?;
        }
    }
    stage.wait_all_ready("all Ready after", replicas, REPLACED)?;
    let grace = stage.case.grace + Duration::from_secs(10);
    stage.wait_members("members after", replicas, grace)?;
    stage.write_for(Duration::from_secs(2));
    stage.finish(replicas)
}

fn read(objects: &[Value]) -> Outcome<Vec<Manifest>> {
    let list = json!({ "apiVersion": "v1", "kind": "List", "items": objects }).to_string();
    objects::parse_text("the manifests", &list).map_err(|findings| Failure::new(&findings[0].message))
}
