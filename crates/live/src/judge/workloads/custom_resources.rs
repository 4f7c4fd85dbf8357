//! Decides whether a custom resource is ready, by the conventions that Helm 4 reads (kstatus).

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use serde_json::Value;

use super::{State, message};

/// A resource whose status says nothing counts as ready.
pub(super) fn state(resource: &Manifest) -> State {
    let generation = resource.metadata()["generation"].as_u64();
    let is_outdated = |status: &Value| {
        let observed = status["observedGeneration"].as_u64();
        observed.zip(generation).is_some_and(|(observed, generation)| observed != generation)
    };
    let ready = resource.condition("Ready");
    if resource.is_terminating() {
        State::Troubled("it is being deleted".to_owned())
    } else if is_outdated(resource.status()) || is_outdated(ready) {
        State::Starting("its status is still that of an earlier version".to_owned())
    } else if let Some(reason) = message(resource.condition("Reconciling")) {
        State::Starting(reason)
    } else if let Some(reason) = message(resource.condition("Stalled")) {
        State::Failed(reason)
    } else if ready["status"].as_str().is_some_and(|status| status != "True") {
        let reason = ready["message"].as_str().or(ready["reason"].as_str());
        State::Starting(reason.unwrap_or("its condition Ready isn't True").to_owned())
    } else {
        State::Done
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn only_a_status_of_the_newest_generation_counts() {
        let state = |status: Value| state(&manifest(json!({ "metadata": { "generation": 2 }, "status": status })));
        let with = |kind: &str, status: &str, observed: u32| {
            let condition = json!({ "type": kind, "status": status, "message": "why" });
            state(json!({ "observedGeneration": observed, "conditions": [condition] }))
        };
        assert_eq!([state(Value::Null), with("Ready", "True", 2)], [State::Done, State::Done]);
        assert_eq!(with("Stalled", "False", 2), State::Done);
        assert_eq!(with("Stalled", "True", 2), State::Failed("why".to_owned()));
        assert_eq!(with("Ready", "Unknown", 2), State::Starting("why".to_owned()));
        assert_eq!(with("Reconciling", "True", 2), State::Starting("why".to_owned()));
        let old_condition = json!({ "conditions": [{ "type": "Ready", "status": "True", "observedGeneration": 1 }] });
        for outdated in [with("Ready", "True", 1), with("Stalled", "True", 1), state(old_condition)] {
            assert!(matches!(outdated, State::Starting(_)), "{outdated:?}");
        }
    }
}
