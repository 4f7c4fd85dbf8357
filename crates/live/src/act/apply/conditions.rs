//! Checks the conditions of a plan, or waits for them.

mod field;
mod pods;
mod service;

use std::time::Duration;

use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::Condition;

use super::run::Run;
use crate::error::{Error, Result};

pub(super) use pods::{first_trouble, unready};
pub(crate) use service::service_answers;

/// How long a check may take to pass. That is enough for an election.
const CHECK_TIMEOUT: Duration = Duration::from_secs(30);
pub(super) const UNKNOWN_CONDITION: &str = "rqchart can't check this itself";

impl Run<'_> {
    pub(super) async fn check(&mut self, condition: &Condition) -> Result<()> {
        let options = &self.cluster.options;
        match condition {
            // The preflight checks have done this before the plan was shown.
            Condition::Accepted { .. } | Condition::StorageClass { .. } => Ok(()),
            Condition::Field { object, path, value, .. } => {
                options.retry_for(CHECK_TIMEOUT, || self.check_field(object, path, value)).await
            }
            Condition::PodsReady { pods, .. } => {
                for pod in pods {
                    options.retry_for(CHECK_TIMEOUT, || self.check_pod(&pod.name)).await?;
                }
                Ok(())
            }
            Condition::DataFits { bytes, .. } => self.check_data_fits(*bytes),
            other => self.wait(other).await,
        }
    }

    pub(super) async fn wait(&mut self, condition: &Condition) -> Result<()> {
        match condition {
            Condition::Field { object, path, value, .. } if object.is_kind("StatefulSet") => {
                self.wait_for_set(&object.name, || self.check_field(object, path, value)).await
            }
            Condition::Field { object, path, value, .. } => {
                self.cluster.options.retry(|| self.check_field(object, path, value)).await
            }
            Condition::SetReady { pods, .. } => self.wait_for_pods(&pods.set.name, pods.count, false).await,
            Condition::RolledOut { set, .. } => self.wait_for_pods(&set.name, None, true).await,
            Condition::Stable { pod, .. } => self.watch_canary(&pod.name).await,
            Condition::Answers { cluster, service, .. } => {
                // The plan's pod may be down.
                let (_, pods) = self.cluster.options.retry(|| self.set_with_pods(&cluster.set.name)).await?;
                let ready = pods.iter().find(|pod| pod.has_condition("Ready") && !pod.is_terminating());
                let pod = ready.map_or(&cluster.pod, |pod| &pod.name);
                service_answers(self.cluster, (pod, &cluster.container), &service.name).await
            }
            Condition::WorkloadsReady { workloads, .. } => self.wait_for_workloads(workloads).await,
            Condition::Exported { .. } => Err(Error::refused("only the steps for Helm and kubectl have this check")),
            other => Err(Error::refused(format!("{UNKNOWN_CONDITION}: {other:?}"))),
        }
    }
}
