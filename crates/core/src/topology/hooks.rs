//! The lifecycle hooks of the rqlite container.
//!
//! rqlited closes its port as soon as it is asked to stop, but Services send requests to a deleted pod for a moment longer. So
//! the `preStop` hook begins with a pause.

use serde_json::{Value, json};

use crate::settings::{Lifecycle, Object, Patch, Values};

/// How long rqlited keeps serving after its pod was deleted, in seconds.
pub(crate) const PAUSE_SECONDS: i64 = 3;

/// Returns the hooks of the values, with the pause.
pub(super) fn resolve(values: &Values) -> Lifecycle {
    // Most of a short grace period is left for rqlited's snapshot.
    let seconds = PAUSE_SECONDS.min(values.termination_grace_period_seconds.get() / 3);
    let mut hooks = values.lifecycle.clone();
    // Merged with the pause, the handler of a patch would be a second one, which Kubernetes refuses.
    let is_patched = || values.patches.iter().any(mentions_pre_stop);
    if seconds > 0 && !is_patched() {
        hooks.pre_stop = Some(with_pause(hooks.pre_stop, seconds));
    }
    hooks
}

pub(crate) fn mentions_pre_stop(patch: &Patch) -> bool {
    json!(patch).to_string().contains("preStop")
}

/// A container has only one such hook, so only a command can be combined with the pause. A rule reports other handlers.
fn with_pause(handler: Option<Object>, seconds: i64) -> Object {
    let Some(mut handler) = handler else {
        // The handler `sleep` needs Kubernetes 1.30.
        return Object::from_iter([("exec".to_owned(), json!({ "command": ["sleep", seconds.to_string()] }))]);
    };
    if let Some(Value::Array(command)) = handler.get_mut("exec").and_then(|exec| exec.get_mut("command")) {
        command.splice(..0, ["sh", "-c", &format!(r#"sleep {seconds}; exec "$@""#), "sh"].map(Value::from));
    }
    handler
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::topology::resolved;

    #[test]
    fn the_pause_comes_before_any_command() {
        let hooks = |values: Value| json!(resolved(&values).voters.pod.conduct.lifecycle);
        let exec = |command: &[&str]| json!({ "exec": { "command": command } });
        let (pause, own) = (exec(&["sleep", "3"]), exec(&["notify", "a b"]));
        assert_eq!(hooks(json!({})), json!({ "preStop": pause }));
        assert_eq!(hooks(json!({ "lifecycle": { "postStart": own } })), json!({ "postStart": own, "preStop": pause }));
        let both = exec(&["sh", "-c", r#"sleep 3; exec "$@""#, "sh", "notify", "a b"]);
        assert_eq!(hooks(json!({ "lifecycle": { "preStop": own } })), json!({ "preStop": both }));
        let sleep = json!({ "preStop": { "sleep": { "seconds": 10 } } });
        assert_eq!(hooks(json!({ "lifecycle": sleep })), sleep);
        assert_eq!(hooks(json!({ "terminationGracePeriodSeconds": 5 })), json!({ "preStop": exec(&["sleep", "1"]) }));
        assert_eq!(hooks(json!({ "terminationGracePeriodSeconds": 2 })), json!({}));
        let pod = json!({ "spec": { "containers": [{ "name": "rqlite", "lifecycle": sleep }] } });
        let patch = json!({ "kind": "StatefulSet", "merge": { "spec": { "template": pod } } });
        assert_eq!(hooks(json!({ "patches": [patch] })), json!({}));
    }
}
