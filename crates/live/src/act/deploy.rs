//! Brings a release to a desired state, from any state that an earlier run has left.

use std::convert::Infallible;
use std::ops::ControlFlow;
use std::sync::Arc;

use crate::connect::cluster::Cluster;
use crate::error::{Error, ErrorKind, ReleaseState, Result};
use crate::judge::change::{ApplyOptions, Change, Desired, Obstacle, Unfinished};
use crate::judge::problems::ProblemKind;
use crate::observe::revision::Revision;

/// The next thing that [`Cluster::deploy_with`] will do, if its caller agrees.
#[derive(Debug, Clone)]
#[non_exhaustive]
pub enum Proposal {
    /// Run the remaining steps of an interrupted run.
    Finish(Unfinished),
    /// Make a change. If it has an owner or obstacles, agreeing only leads to an error.
    Apply(Arc<Change>),
}

/// The result of [`Cluster::deploy_with`].
#[derive(Debug, Clone)]
#[non_exhaustive]
pub struct Deployed {
    /// The revision that the release has now.
    pub revision: Revision,
    /// The change that was made. `None` if it was enough to finish an interrupted run.
    pub change: Option<Arc<Change>>,
}

impl Cluster {
    /// Installs or changes a release, as `rqchart apply --yes` does. If this is interrupted, call it again.
    ///
    /// # Errors
    /// If the release can't be read, another run or tool manages it, or a preflight check fails. If a step fails, the release returns
    /// to its last working state where that is safe. [`Error::release_state`] says whether it did.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(cluster: rqchart_live::Cluster) -> Result<(), Box<dyn std::error::Error>> {
    /// use rqchart::{Chart, Renderer, values::Layer};
    /// use rqchart_live::{ApplyOptions, Desired};
    ///
    /// let renderer = Renderer::new(Chart::load("charts/shop")?)?;
    /// let desired = Desired::render(&renderer, &cluster.target_for("shop", renderer.chart()).await?, &[Layer::Set("custom.replicas=2")])?;
    /// let mut options = ApplyOptions::default();
    /// options.atomic = true;
    /// let revision = cluster.deploy(&desired, &options).await?;
    /// println!("shop has revision {}", revision.number);
    /// # Ok(())
    /// # }
    /// ```
    #[doc(alias = "install", alias = "upgrade")]
    pub async fn deploy(&self, desired: &Desired, options: &ApplyOptions) -> Result<Revision> {
        let agree = |_| async { ControlFlow::<Infallible>::Continue(()) };
        let ControlFlow::Continue(deployed) = self.deploy_with(desired, options, agree).await?;
        Ok(deployed.revision)
    }

    /// Does the same as [`deploy`](Self::deploy), but asks before it finishes an interrupted run, and before the change.
    ///
    /// If `ask` answers with `Break`, this returns that answer and does nothing more.
    ///
    /// # Errors
    /// As for that function.
    ///
    /// # Example
    ///
    /// ```no_run
    /// # async fn example(cluster: rqchart_live::Cluster, desired: rqchart_live::Desired) -> Result<(), rqchart_live::Error> {
    /// use std::ops::ControlFlow::{Break, Continue};
    /// use rqchart_live::{ApplyOptions, Proposal};
    ///
    /// let ask = async |proposal| match proposal {
    ///     Proposal::Apply(change) if !change.plan.restarts.is_empty() => Break("database pods would restart"),
    ///     _ => Continue(()),
    /// };
    /// match cluster.deploy_with(&desired, &ApplyOptions::default(), ask).await? {
    ///     Continue(deployed) => println!("revision {}", deployed.revision.number),
    ///     Break(reason) => println!("not now: {reason}"),
    /// }
    /// # Ok(())
    /// # }
    /// ```
    pub async fn deploy_with<Reason, Answer: Future<Output = ControlFlow<Reason>>>(
        &self,
        desired: &Desired,
        options: &ApplyOptions,
        mut ask: impl FnMut(Proposal) -> Answer,
    ) -> Result<ControlFlow<Reason, Deployed>> {
        let mut options = options.clone();
        let unchanged = |error: Error| error.with_state(ReleaseState::Unchanged);
        Obstacle::check_ids(&options.allow).map_err(unchanged)?;
        let mut planning = self.begin_planning(desired).await.map_err(unchanged)?;
        // Only the first plan may use answers that the caller has read ahead.
        let cluster = self.without_stage();
        if let Some(unfinished) = planning.stage.unfinished(desired).await.map_err(unchanged)? {
            if let Some(number) = desired.intent.rollback_to() {
                self.options.step(&format!("Going back to revision {number}"));
            }
            if let ControlFlow::Break(reason) = ask(Proposal::Finish(unfinished.clone())).await {
                return Ok(ControlFlow::Break(reason));
            }
            if let Some(revision) = Box::pin(cluster.finish_first(&unfinished, desired, &mut options)).await? {
                return Ok(ControlFlow::Continue(Deployed { revision, change: None }));
            }
            planning = cluster.begin_planning(desired).await.map_err(unchanged)?;
        }

        let mut change = Box::pin(planning.plan_and_check(desired, &options)).await.map_err(unchanged)?;
        change.warnings.extend(options.first_copy.iter().flat_map(|backup| backup.warnings.clone()));
        let change = Arc::new(change);
        if let ControlFlow::Break(reason) = ask(Proposal::Apply(Arc::clone(&change))).await {
            return Ok(ControlFlow::Break(reason));
        }
        let revision = Box::pin(cluster.apply(&change)).await?;
        Ok(ControlFlow::Continue(Deployed { revision, change: Some(change) }))
    }

    /// Finishes an interrupted run. Returns its revision if no change must follow.
    async fn finish_first(
        &self,
        unfinished: &Unfinished,
        desired: &Desired,
        options: &mut ApplyOptions,
    ) -> Result<Option<Revision>> {
        match self.finish(unfinished, options).await {
            Ok(revision) => {
                options.first_copy = None; // it is loaded now
                let is_done = unfinished.is_desired
                    && !desired.is_missing_after(&revision)
                    && !self.needs_restart(&unfinished.release).await;
                Ok(is_done.then_some(revision))
            }
            // The new values may be the correction.
            Err(error) if !unfinished.is_desired && error.kind() == ErrorKind::Failed => {
                self.options.warn(&error.to_string());
                Ok(None)
            }
            Err(error) => Err(error),
        }
    }

    /// The users can have changed since the steps of an interrupted run were planned.
    async fn needs_restart(&self, release: &str) -> bool {
        let status = Box::pin(async { self.release(Some(release)).await?.status().await }).await;
        status.is_ok_and(|status| status.problems.iter().any(|problem| problem.id == ProblemKind::RestartNeeded))
    }
}
