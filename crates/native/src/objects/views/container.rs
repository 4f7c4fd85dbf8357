//! Containers and their statuses.

use std::slice::Iter;

use rqchart_core::internal::topology::{AUTO_OPTIMIZE, is_never};
use rqchart_core::internal::{LARGE_STACKS, flag_value};
use serde_json::Value;

use super::{ResourcesView, items, millis};

#[derive(Debug, Clone, Copy)]
pub struct ContainerView<'a>(pub &'a Value);

impl<'a> ContainerView<'a> {
    pub fn json(self) -> &'a Value {
        self.0
    }

    pub fn name(self) -> &'a str {
        self.0["name"].as_str().unwrap_or_default()
    }

    pub fn image(self) -> &'a str {
        self.0["image"].as_str().unwrap_or_default()
    }

    pub fn command(self) -> impl Iterator<Item = &'a str> {
        items(&self.0["command"]).filter_map(Value::as_str)
    }

    pub fn args(self) -> impl Iterator<Item = &'a str> {
        items(&self.0["args"]).filter_map(Value::as_str)
    }

    /// Returns the value of a flag of rqlited, which uses the last one. A flag without a value is true.
    pub fn flag(self, name: &str) -> Option<&'a str> {
        flag_value(self.args(), name)
    }

    pub fn ports(self) -> Iter<'a, Value> {
        items(&self.0["ports"])
    }

    pub fn port_numbers(self) -> impl Iterator<Item = u64> {
        self.ports().filter_map(|port| port["containerPort"].as_u64())
    }

    pub fn mounts(self) -> Iter<'a, Value> {
        items(&self.0["volumeMounts"])
    }

    pub fn env(self) -> Iter<'a, Value> {
        items(&self.0["env"])
    }

    /// Returns the entry of `env` with this name. The last one wins.
    pub fn variable(self, name: &str) -> VariableView<'a> {
        VariableView(self.env().rfind(|variable| variable["name"] == name).unwrap_or(&Value::Null))
    }

    /// Returns whether it has the variable with which `start.sh` gives rqlited's threads large stacks.
    pub fn has_large_stacks(self) -> bool {
        self.variable(LARGE_STACKS.0).value() == Some(LARGE_STACKS.1)
    }

    /// Returns whether rqlited runs `PRAGMA optimize` by itself, as it does without the flag.
    pub fn optimizes(self) -> bool {
        !self.flag(AUTO_OPTIMIZE).is_some_and(is_never)
    }

    pub fn resources(self) -> ResourcesView<'a> {
        ResourcesView(&self.0["resources"])
    }

    /// Returns the request for a resource in thousandths. It defaults to the limit.
    pub fn request_millis(self, resource: &str) -> Option<u128> {
        millis(&self.0["resources"]["requests"][resource]).or_else(|| self.limit_millis(resource))
    }

    pub fn limit_millis(self, resource: &str) -> Option<u128> {
        millis(&self.0["resources"]["limits"][resource])
    }

    /// Returns whether its command is one of the chart's scripts.
    pub fn runs(self, script: &str) -> bool {
        self.command().eq(["sh", &format!("/etc/rqlite/{script}")])
    }

    /// Returns whether it runs the chart's start script, directly or through a shell.
    pub fn runs_start_script(self) -> bool {
        self.command().chain(self.args()).any(|word| word.contains("/etc/rqlite/start.sh"))
    }
}

/// An entry of `env`.
#[derive(Debug, Clone, Copy)]
pub struct VariableView<'a>(pub &'a Value);

impl<'a> VariableView<'a> {
    pub fn exists(self) -> bool {
        !self.0.is_null()
    }

    pub fn value(self) -> Option<&'a str> {
        self.0["value"].as_str()
    }

    pub fn field_path(self) -> Option<&'a str> {
        self.0["valueFrom"]["fieldRef"]["fieldPath"].as_str()
    }

    pub fn secret_key_ref(self) -> &'a Value {
        &self.0["valueFrom"]["secretKeyRef"]
    }

    /// Returns the name of its Secret, and the key in it.
    pub fn secret_key(self) -> Option<(&'a str, &'a str)> {
        self.secret_key_ref()["name"].as_str().zip(self.secret_key_ref()["key"].as_str())
    }
}

#[derive(Debug, Clone, Copy)]
pub struct ContainerStatus<'a>(pub &'a Value);

impl<'a> ContainerStatus<'a> {
    pub fn json(self) -> &'a Value {
        self.0
    }

    pub fn name(self) -> &'a str {
        self.0["name"].as_str().unwrap_or_default()
    }

    pub fn is_ready(self) -> bool {
        self.0["ready"] == true
    }

    pub fn restart_count(self) -> u64 {
        self.0["restartCount"].as_u64().unwrap_or(0)
    }

    pub fn is_waiting(self) -> bool {
        self.0["state"]["waiting"].is_object()
    }

    /// Returns a reason such as `CrashLoopBackOff`.
    pub fn waiting_reason(self) -> Option<&'a str> {
        self.0["state"]["waiting"]["reason"].as_str()
    }

    pub fn is_running(self) -> bool {
        self.0["state"]["running"].is_object()
    }

    pub fn is_terminated(self) -> bool {
        self.0["state"]["terminated"].is_object()
    }
}
