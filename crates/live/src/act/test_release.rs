//! Tests values on this Kubernetes cluster, with a temporary release.

mod application;
mod cases;
mod isolation;
mod writer;

use std::hash::{BuildHasher as _, RandomState};
use std::time::Duration;

use k8s_openapi::api::core::v1::{Secret, Service};
use kube::api::DeleteParams;
use rqchart::Renderer;
use serde_json::Value;
use tokio::time::Instant;

use crate::act::delete::Scope;
use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::of_kind;
use crate::error::{Error, Result};
use crate::judge::change::Desired;
use application::Application;
use cases::{CASES, Cases};
use writer::Writer;

/// A temporary release for `rqchart test`, rendered and checked. Nothing is installed yet.
#[derive(Debug)]
pub struct Trial {
    /// Its random name.
    pub release: String,
    /// The settings and the objects of the application that it leaves out, because they would reach the outside or belong to the real release.
    pub left_out: Vec<String>,
    /// The ids of [failed preflight checks](crate::Obstacle) to accept, such as `no-node` where nodes are created on demand.
    pub allow: Vec<String>,
    /// The release with three voters, with five, and with five and a non-voter.
    sizes: [Desired; 3],
    application: Application,
}

/// The result of one test case.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct CaseResult {
    /// Its description.
    pub name: &'static str,
    /// How long it took.
    pub time: Duration,
    /// How it has ended.
    pub outcome: CaseOutcome,
}

/// How a test case has ended.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum CaseOutcome {
    /// It holds, and every node has all acknowledged rows.
    Passed,
    /// It doesn't hold, for this reason.
    Failed(String),
    /// It wasn't tried, for this reason.
    Skipped(String),
}

impl Cluster {
    /// Renders a temporary release from values. Changes nothing.
    ///
    /// # Errors
    /// If the values have errors, or the release could touch something that exists.
    #[doc(hidden)]
    pub async fn prepare_trial(&self, renderer: &Renderer, values: &Value) -> Result<Trial> {
        let release = format!("rqchart-test-{:06x}", RandomState::new().hash_one(()) >> 40);
        let target = self.target_for(&release, renderer.chart()).await?.check(renderer.chart().info());
        let target = target.map_err(|findings| Error::refused(rqchart::Findings::from(findings).to_string()))?;
        let (values, mut left_out) = isolation::for_test(values);
        let render = |replicas: u32| {
            let mut values = values.clone();
            values["replicas"] = replicas.into();
            let rendering = renderer
                .run(rqchart::Operation::Render, &values, &target)
                .map_err(|error| Error::cannot("render the chart", error))?;
            let manifests =
                rendering.into_manifests().map_err(|it| Error::refused(format!("with {replicas} replicas: {it}")))?;
            Ok::<_, Error>(Desired::from_manifests(&release, &manifests, values))
        };
        let mut sizes = [render(3)?, render(5)?, render(6)?];
        let [(application, objects), ..] = sizes.each_mut().map(|size| application::fit_for_test(&release, size));
        left_out.extend(objects);
        let services = self.api.list::<Service>("").await?;
        sizes.iter().try_for_each(|size| isolation::check_isolation(&release, &size.objects, &services))?;
        let found = self.inventory(&release, &[], &sizes[2].objects).await?;
        if !(found.all().is_empty() && found.foreign.is_empty()) {
            return Err(Error::refused(format!("objects of {release} exist already")));
        }
        Ok(Trial { release, left_out, allow: Vec::new(), sizes, application })
    }

    /// Installs the release, and runs the test cases while a client writes. `report` gets each result at once.
    ///
    /// Call [`end_trial`](Self::end_trial) afterwards, also if you drop this future.
    #[doc(hidden)]
    pub async fn run_trial(&self, trial: &Trial, report: impl Fn(&CaseResult)) -> Vec<CaseResult> {
        let writer = Writer::default();
        let cases = Cases { cluster: self, trial, writer: &writer };
        let run = async {
            let mut results: Vec<CaseResult> = Vec::new();
            for (case, name) in CASES.into_iter().filter(|(case, _)| cases.has(*case)) {
                let (start, has_failed) =
                    (Instant::now(), results.iter().any(|it| matches!(it.outcome, CaseOutcome::Failed(_))));
                let outcome = if has_failed {
                    CaseOutcome::Skipped("an earlier case has failed".to_owned())
                } else {
                    Box::pin(cases.run(case)).await.unwrap_or_else(|error| CaseOutcome::Failed(error.to_string()))
                };
                let result = CaseResult { name, time: start.elapsed(), outcome };
                report(&result);
                results.push(result);
            }
            results
        };
        tokio::select! {
            results = run => results,
            never = Box::pin(writer.write(self, &trial.release)) => match never {},
        }
    }

    /// Deletes the release with its PVCs, and waits until it is gone.
    ///
    /// # Errors
    /// If something of it is left. The message says how to delete that.
    #[doc(hidden)]
    pub async fn end_trial(&self, trial: &Trial) -> Result<()> {
        let remove = async {
            Box::pin(self.remove(&trial.release, Scope { with_volumes: true, with_hooks: false })).await?;
            // That can miss a PVC that Kubernetes was just creating.
            let (release, applied) = (&trial.release, &trial.sizes[2].objects);
            let rest = self.inventory(release, applied, &[]).await?.all();
            self.delete_all((release, applied), &rest, &DeleteParams::foreground()).await?;
            // cert-manager keeps the Secrets of deleted certificates.
            let certificates = of_kind(&trial.sizes[0].objects, "Certificate");
            let guard = Guard::without_sets(&self.api, release, applied);
            for name in certificates.iter().filter_map(|it| it.text("/spec/secretName")).collect::<Vec<_>>() {
                if let Some(secret) = guard.own::<Secret>(name).await? {
                    secret.delete(DeleteParams::background()).await?;
                }
            }
            self.lock(release).clear().await
        };
        let command = self.commands(&trial.release).rqchart("delete", "--delete-volumes");
        remove.await.map_err(|error| error.and(&format!("This deletes the rest of the test: {command}")))
    }
}
