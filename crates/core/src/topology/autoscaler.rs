//! The autoscaler of the reader pool.

use serde::Serialize;
use serde_json::{Value, json};

use super::Names;
use crate::settings::{Autoscaling, Metric, Object};

/// A HorizontalPodAutoscaler.
#[derive(Debug, Clone, PartialEq, Serialize)]
pub struct Autoscaler {
    /// The name of the StatefulSet that it scales.
    pub target: String,
    /// The lowest number of readers.
    pub min_replicas: i64,
    /// The highest number of readers.
    pub max_replicas: i64,
    /// The metrics that it reacts to.
    pub metrics: Vec<Value>,
    /// How fast it scales; `None` means Kubernetes' defaults.
    pub behavior: Option<Object>,
    /// The resources whose usage it compares with the request: `cpu` or `memory`, and the name of the setting.
    #[serde(skip)]
    pub shares: Vec<(&'static str, &'static str)>,
    /// Whether it contains raw Kubernetes objects from values.
    #[serde(skip)]
    pub is_foreign: bool,
}

impl Autoscaler {
    pub(super) fn resolve(settings: &Autoscaling, names: &Names) -> Self {
        let mut metrics = Vec::new();
        let mut shares = Vec::new();
        for (resource, setting, utilization) in [
            ("cpu", "targetCPUUtilizationPercentage", settings.target_cpu),
            ("memory", "targetMemoryUtilizationPercentage", settings.target_memory),
        ] {
            if let Some(utilization) = utilization {
                metrics.push(utilization_metric(resource, utilization.get(), &names.container));
                shares.push((resource, setting));
            }
        }
        metrics.extend(settings.metrics.iter().map(user_metric));
        Self {
            target: names.readers.clone(),
            min_replicas: settings.min_replicas.get(),
            max_replicas: settings.max_replicas.get(),
            metrics,
            behavior: settings.behavior.clone(),
            shares,
            is_foreign: !settings.metrics.is_empty() || settings.behavior.is_some(),
        }
    }
}

/// Returns a metric for the usage of the rqlite container, in percent of its request.
///
/// It isn't about the whole pod, because the autoscaler stops if one container of the pod has no request.
fn utilization_metric(resource: &str, percent: i64, container: &str) -> Value {
    let target = json!({ "type": "Utilization", "averageUtilization": percent });
    let source = json!({ "name": resource, "container": container, "target": target });
    json!({ "type": "ContainerResource", "containerResource": source })
}

fn user_metric(metric: &Metric) -> Value {
    let kind = ("type".to_owned(), format!("{:?}", metric.kind).into());
    Value::Object([kind].into_iter().chain(metric.fields.clone()).collect())
}
