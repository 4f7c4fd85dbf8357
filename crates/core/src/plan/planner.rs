//! Runs the stages: `judge` writes a `draft`, and `order` makes its steps.

use super::draft::Draft;
use super::model::actual::Actual;
use super::{Concern, ConsequenceKind, Context, ObjectChange, Plan, PlanVerdict, Sources, State, judge, order};

/// Plans the change from one state to another.
///
/// It reports what its rules know. Whether the other changes are harmless needs whole objects: `rqchart::plan::plan` judges those.
pub fn plan(old: &State, new: &State, objects: Vec<ObjectChange>, sources: &Sources, context: &Context) -> Plan {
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
