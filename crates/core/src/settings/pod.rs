//! Probes and updates of the pods.

use schemars::JsonSchema;
use serde::{Deserialize, Deserializer, Serialize};

use super::{Int, QualifiedName, Seconds};

/// A Kubernetes object or a part of one. Kubernetes checks its fields.
pub type Object = serde_json::Map<String, serde_json::Value>;

/// Reads a mapping. `Object` itself would also accept null.
pub(super) fn object<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Object, D::Error> {
    let object = Option::deserialize(deserializer)?;
    object.ok_or_else(|| serde::de::Error::invalid_type(serde::de::Unexpected::Unit, &"a mapping"))
}

/// Reads a list of mappings.
pub(super) fn objects<'de, D: Deserializer<'de>>(deserializer: D) -> Result<Vec<Object>, D::Error> {
    #[derive(Deserialize)]
    #[serde(transparent)]
    struct Entry(#[serde(deserialize_with = "object")] Object);

    let entries = Vec::<Entry>::deserialize(deserializer)?;
    Ok(entries.into_iter().map(|Entry(object)| object).collect())
}

/// When a probe runs and what it does.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct Probe {
    /// Seconds before the first check. null means the chart's default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll", "unit": "s" }))]
    pub initial_delay_seconds: Option<Seconds>,
    /// Seconds between two checks. null means the chart's default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll", "unit": "s" }))]
    pub period_seconds: Option<Int<1, 3600>>,
    /// Seconds after which a check without an answer has failed. null means the chart's default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll", "unit": "s" }))]
    pub timeout_seconds: Option<Int<1, 3600>>,
    /// How many checks must fail in a row. null means the chart's default.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll" }))]
    pub failure_threshold: Option<Int<1, 10000>>,
    /// A Kubernetes probe handler (`exec`, `httpGet`, `tcpSocket`, `grpc`) to use instead of the chart's.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "probes", "effect": "roll" }))]
    pub handler: Option<Object>,
}

/// How pods are replaced.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(default, deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct UpdateStrategy {
    /// Who replaces the pods.
    #[schemars(extend("x-rqchart" = { "level": "advanced", "group": "pods", "effect": "none" }))]
    #[serde(rename = "type")]
    pub kind: Strategy,
    /// Replaces only pods with this number or a higher one. Use it for a canary: try an update on the last pods first.
    #[schemars(extend("x-rqchart" = { "level": "expert", "group": "pods", "effect": "none" }))]
    pub partition: Int<0, 999>,
}

/// Who replaces pods.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[non_exhaustive]
pub enum Strategy {
    /// Kubernetes, one pod at a time, starting with the highest number.
    #[default]
    RollingUpdate,
    /// You, by deleting the pods.
    OnDelete,
}

/// An extra condition for a pod to be Ready.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(deny_unknown_fields, rename_all = "camelCase")]
#[non_exhaustive]
pub struct ReadinessGate {
    /// The type of the condition that must be true.
    pub condition_type: QualifiedName,
}
