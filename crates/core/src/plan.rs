//! Plans a change of a release: its consequences for the running cluster, and the steps that apply it without losing data.
//!
//! In: the old and the new [`State`], the objects that differ between them, and where the manifests of both come from. Out: a
//! [`Plan`]. The crate `rqchart` reads states from manifests and compares objects.
//!
//! The [`PlanVerdict`] assumes that the new manifests are applied unchanged, with `kubectl apply` or an equivalent tool. The
//! steps are the safe way, if there is one.
//!
//! Each rule in `RULES` adds consequences and steps to a `Draft`, and may require a more careful method of applying the
//! manifests. `apply` then adds the steps for that method.

mod access;
mod apply;
mod change;
mod concern;
mod consequence;
mod draft;
mod hazards;
mod identity;
mod joining;
mod kubectl;
mod membership;
mod objects;
mod refused;
mod restarts;
mod shell;
mod sqlite;
mod state;
mod step;
mod unknown;
mod versions;
mod volumes;

use schemars::JsonSchema;
use serde::Serialize;

#[doc(hidden)]
pub use crate::compat::plan::*;
pub use change::{Fate, FieldChange, Hazard, ObjectChange};
pub use concern::{Concern, Remedy};
pub use consequence::{Consequence, ConsequenceKind, PlanVerdict};
pub use restarts::{Restart, Standing};
pub use shell::quoted;
pub use state::{Claim, Recovery, Set, SetRole, State, Strategy, Traffic};
pub use step::{Source, Sources, Step};
pub use versions::LAST_OF_9;

use draft::Draft;

/// The consequences of a change, and the steps that apply it.
#[derive(Debug, Clone, PartialEq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Plan {
    /// The most severe verdict of the consequences.
    pub verdict: PlanVerdict,
    /// The consequences, the most severe ones first.
    pub consequences: Vec<Consequence>,
    /// The objects that differ, in the order of the new manifests. Objects that are no longer rendered come last.
    pub objects: Vec<ObjectChange>,
    /// The pods that restart, in order.
    pub restarts: Vec<Restart>,
    /// What to do, in an order in which no data is lost. Empty if nothing differs.
    pub steps: Vec<Step>,
}

/// Plans the change from one state to another.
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
    plan_with(old, new, objects, sources, &[])
}

/// Plans a change as [`plan()`] does, with consequences that the caller has found.
pub fn plan_with(
    old: &State,
    new: &State,
    objects: Vec<ObjectChange>,
    sources: &Sources,
    concerns: &[Concern],
) -> Plan {
    if objects.is_empty() && concerns.is_empty() {
        return Plan {
            verdict: PlanVerdict::Safe,
            consequences: Vec::new(),
            objects,
            restarts: Vec::new(),
            steps: Vec::new(),
        };
    }
    let mut draft = Draft::new(old, new, &objects, sources);
    for rule in RULES {
        rule(&mut draft);
    }
    let restarts = restarts::restarts(&mut draft);
    for concern in concerns {
        if !concern.explained_by.iter().any(|kind| draft.has(*kind)) {
            draft.add_about(concern.kind, Some(concern.object.clone()), concern.message.clone());
        }
    }
    apply::add_steps(&mut draft);
    let (consequences, steps) = draft.finish();
    let verdict = consequences.first().map_or(PlanVerdict::Safe, |worst| worst.verdict);
    Plan { verdict, consequences, objects, restarts, steps }
}

/// All rules. Consequences with the same verdict are reported in this order. A rule may depend on the method that earlier ones
/// have required.
const RULES: &[fn(&mut Draft<'_>)] = &[
    identity::first_install,
    identity::unknown_cluster,
    identity::removed_cluster,
    identity::addresses,
    unknown::unrendered,
    unknown::foreign_clusters,
    hazards::hazards,
    versions::versions,
    membership::scaling,
    membership::votes,
    volumes::refused_fields,
    volumes::retention,
    access::node_tls,
    access::ca,
    access::clients,
    access::probe_password,
    volumes::ephemeral,
    membership::recovery,
    objects::refused,
    objects::services,
    objects::ports,
    objects::autoscaler,
    objects::scripts,
    objects::removed,
];

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rqlited::Version;

    #[test]
    fn a_major_upgrade_raises_the_grace_as_the_old_update_strategy_needs() {
        let on_delete = "for i in $(seq 2 -1 0); do kubectl delete -n default pod/rqdb-$i &&";
        let rollout = "kubectl rollout status -n default statefulset/rqdb";
        let remove_partition = "kubectl patch -n default statefulset/rqdb";
        let (held, all) = (Strategy::Rolling { partition: 3 }, Strategy::Rolling { partition: 0 });
        for (old, new, expected) in [
            (Strategy::OnDelete, all, vec!["", on_delete]),
            (all, Strategy::OnDelete, vec!["", rollout]),
            (held, all, vec!["", remove_partition, rollout]),
        ] {
            let state = |strategy, tag| {
                let version = Version::from_tag(tag);
                let set = Set { strategy, version, image: tag.to_owned(), ..Set::voters("rqdb", "default", 3) };
                State { sets: vec![set] }
            };
            let field = FieldChange::new("spec.template.x", None, None);
            let set = ObjectChange::new("StatefulSet", Some("default"), "rqdb", Fate::Changed).with(field);
            let source = Source::Rendered("render".to_owned());
            let sources = Sources { old: source.clone(), new: source };
            let plan = plan(&state(old, "9.4.5"), &state(new, "10.2.7"), vec![set], &sources);
            let step = plan.steps.iter().find(|step| step.text.starts_with("Set membership.grace")).unwrap();
            let is_so = step.commands.iter().zip(&expected).all(|(found, expected)| found.starts_with(expected));
            assert!(is_so && step.commands.len() == expected.len(), "{old:?} to {new:?}: {:?}", step.commands);
        }
    }
}
