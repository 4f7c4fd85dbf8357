//! Plans a change whose steps a person or a script runs. `rqchart plan` and the web page both call this.

use rqchart_core::internal::diagnostic::printable_lines;
use rqchart_core::internal::plan::{ChartChange, KubeContext};
use rqchart_core::internal::{PlannedSet, script_for_sets};
use rqchart_core::plan::{Plan, Sources};
use rqchart_core::release::KubeVersion;

use super::options::Options;
use super::read::missing::{missing_objects, missing_sets};
use super::read::planned_sets::planned_sets;
use super::read::unlisted;
use super::stages::plan_with;
use crate::Manifest;

/// The objects before and after a change.
#[derive(Debug)]
pub struct Comparison {
    /// The old objects: rendered, saved from a cluster, or read from it.
    pub old: Vec<Manifest>,
    /// The new objects.
    pub new: Vec<Manifest>,
    /// `None` unless rqchart has read the old objects from the cluster itself.
    pub listing: Option<Listing>,
    /// The cluster's version of Kubernetes. `None` means the default.
    pub version: Option<KubeVersion>,
    /// The charts, if they differ.
    pub chart: Option<ChartChange>,
}

/// The kinds that rqchart could list in a cluster.
#[derive(Debug, Clone, Copy)]
pub struct Listing {
    /// Whether the objects include all StorageClasses.
    pub has_all_classes: bool,
    /// Whether they include all Secrets with the release's label.
    pub has_secrets: bool,
}

/// A plan, and the state of the cluster that it was made for.
#[derive(Debug)]
pub struct Outcome {
    /// The plan.
    pub plan: Plan,
    sets: Vec<PlannedSet>,
}

impl Comparison {
    /// Plans the change. `sources` is that of [`plan_with`].
    ///
    /// # Errors
    ///
    /// If an object is missing without which the plan would be wrong. The message says how to get it.
    pub fn plan(self, sources: impl Fn(&[&Manifest]) -> Sources) -> Result<Outcome, String> {
        let Self { mut old, new, listing, version, chart } = self;
        if let Some(missing) = [&old, &new].into_iter().flat_map(|objects| missing_objects(objects)).next() {
            return Err(missing.to_string());
        }
        // The reader of a cluster has asked the user about a release without its StatefulSet.
        if let Some(missing) = missing_sets(&old).first().filter(|_| listing.is_none()) {
            return Err(missing.to_string());
        }
        let options = Options {
            has_all_classes: listing.is_some_and(|it| it.has_all_classes),
            lacks_secrets: !listing.map_or_else(|| old.iter().any(|it| it.is_kind("Secret")), |it| it.has_secrets),
            ..Options::default()
        };
        if !listing.is_some_and(|it| it.has_secrets) {
            let secrets = unlisted::users_secrets(&old, &new);
            old.extend(secrets);
        }
        let mut plan = plan_with(&old, &new, version.unwrap_or(KubeVersion::DEFAULT), options, sources);
        plan.set_chart(chart);
        Ok(Outcome { plan, sets: planned_sets(&old, &new, listing.is_some()) })
    }
}

impl Outcome {
    /// Returns the steps as a shell script. It changes nothing if the StatefulSets have changed since the plan was made.
    pub fn script(&self, context: &KubeContext) -> String {
        let mut plan = self.plan.clone();
        plan.steps.iter_mut().for_each(|step| step.use_context(context));
        printable_lines(&script_for_sets(&plan, context, &self.sets))
    }
}
