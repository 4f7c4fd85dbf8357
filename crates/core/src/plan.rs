//! Plans a change of a release: its consequences for the running cluster, and the steps that apply it without losing data.
//!
//! In: the old and the new [`State`], the objects that differ between them, and where the manifests of both come from. Out: a
//! [`Plan`]. The crate `rqchart` reads states from manifests and compares objects.
//!
//! The [`PlanVerdict`] assumes that the new manifests are applied unchanged, with `kubectl apply` or an equivalent tool. The
//! steps are the safe way, if there is one.
//!
//! `judge` writes a `draft`, and `order` makes its steps. A step consists of typed [`Action`]s, which `shell` prints as commands or as
//! a [`script()`].

mod draft;
mod judge;
pub(crate) mod model;
pub(crate) mod order;
pub(crate) mod shell;
pub(crate) mod stored;
pub mod text;

use schemars::JsonSchema;
use serde::Serialize;

#[doc(hidden)] // for rqchart-live
pub use crate::capacity::volume::REPAIR_COPIES as COPIES_ON_DISK;
#[doc(hidden)]
pub use crate::compat::plan::*;
pub use judge::restarts::{Restart, Standing};
#[doc(hidden)] // for rqchart-live
pub use judge::sqlite::MISSING_EXTENSION;
pub use judge::versions::LAST_OF_9;
pub use model::action::{Action, Condition, DryRun};
pub use model::change::{Fate, FieldChange, Hazard, ObjectChange};
pub use model::chart_change::ChartChange;
pub use model::concern::{Concern, Context, GitOps, Remedy};
pub use model::consequence::{Consequence, ConsequenceKind, PlanVerdict};
pub use model::source::{Source, Sources, Tool};
pub use model::state::{Claim, Recovery, Set, SetRole, State, Strategy, Traffic, is_rqlite_image};
pub use model::step::Step;
pub use model::target::{Endpoint, HelmRelease, Manifests, ObjectRef, Pods};
pub use shell::{KubeContext, quoted, script, script_for};

use draft::Draft;
use model::actual::Actual;

/// The consequences of a change, and the steps that apply it.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
#[doc(alias("diff", "preview"))]
pub struct Plan {
    /// The most severe verdict of the consequences.
    pub verdict: PlanVerdict,
    /// The consequences, the most severe ones first. Lost protection comes before others with its verdict.
    pub consequences: Vec<Consequence>,
    /// The objects that differ, in the order of the new manifests. Objects that are no longer rendered come last.
    pub objects: Vec<ObjectChange>,
    /// The pods that restart, in order.
    pub restarts: Vec<Restart>,
    /// What to do, in an order in which no data is lost. Empty if nothing differs.
    pub steps: Vec<Step>,
    /// The charts, if they differ. A plan compares manifests, so only the caller can fill this in.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub chart: Option<ChartChange>,
}

/// Plans the change from one state to another.
///
/// It reports what its rules know. Whether the other changes are harmless needs whole objects: `rqchart::plan::plan` judges those.
///
/// # Example
///
/// ```
/// use rqchart_core::plan::{
///     self, ConsequenceKind, Fate, FieldChange, ObjectChange, PlanVerdict, Set, Sources, State,
/// };
///
/// let state = |replicas| State { sets: vec![Set::voters("rqdb", "default", replicas)] };
/// let set = ObjectChange::new("StatefulSet", Some("default"), "rqdb", Fate::Changed)
///     .with(FieldChange::new("spec.replicas", Some("5"), Some("1")));
/// let plan = plan::plan(&state(5), &state(1), vec![set], &Sources::default());
/// assert_eq!(plan.verdict, PlanVerdict::Dangerous);
/// assert_eq!(plan.consequences[0].id, ConsequenceKind::ScaleInLosesQuorum);
/// assert!(plan.steps.iter().any(|step| step.commands[0] == "kubectl scale -n default statefulset/rqdb --replicas=3"));
/// ```
pub fn plan(old: &State, new: &State, objects: Vec<ObjectChange>, sources: &Sources) -> Plan {
    plan_with(old, new, objects, sources, &Context::default())
}

/// Plans a change as [`plan()`] does, with additional facts from the caller.
pub fn plan_with(old: &State, new: &State, objects: Vec<ObjectChange>, sources: &Sources, context: &Context) -> Plan {
    if objects.is_empty() && context.concerns.iter().all(|it| it.kind == ConsequenceKind::OnlyLabelled) {
        return Plan {
            verdict: PlanVerdict::Safe,
            consequences: context.concerns.iter().map(Concern::consequence).collect(),
            objects,
            restarts: Vec::new(),
            steps: Vec::new(),
            chart: None,
        };
    }
    let actual = Actual { old, new };
    let (old, new) = actual.as_running(&context.old_members, &context.new_members);
    let mut draft = Draft::new((&old, &new), actual, &objects, sources, context);
    let restarts = judge::run(&mut draft);
    let (consequences, steps) = order::run(draft);
    let verdict = consequences.first().map_or(PlanVerdict::Safe, |worst| worst.verdict);
    Plan { verdict, consequences, objects, restarts, steps, chart: None }
}
