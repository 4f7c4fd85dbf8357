//! Stage 4: lets core plan each release, and puts the steps of all releases in order.

use std::cmp::Reverse;
use std::collections::HashSet;

use rqchart_core::internal::plan::{self, Context, Plan, PlanVerdict, Source, Sources, State, Step};

use super::judge::Judgement;
use super::judge::releases::ReleaseChange;
use crate::Manifest;

/// `sources` says how the new objects of a release are applied.
pub(super) fn run(judgement: Judgement<'_>, sources: impl Fn(&[&Manifest]) -> Sources) -> Plan {
    let (releases, objects) = match judgement {
        Judgement::One(it) => return plan::plan(&it.old, &it.new, it.changes, &sources(&it.applied), &it.context),
        Judgement::Many(releases, objects) => (releases, objects),
    };
    let mut plan =
        plan::plan(&State::default(), &State::default(), Vec::new(), &Sources::default(), &Context::default());
    let mut consequences = Vec::new();
    // What the steps of the releases so far apply.
    let (mut applied_files, mut is_all_applied) = (HashSet::new(), false);
    let mut is_applied_early = false;
    for ReleaseChange { name: ((namespace, label), voters), old, new, changes, applied, context } in releases {
        let sources = sources(&applied);
        let mut part = plan::plan(&old, &new, changes, &sources, &context);
        let files = applied.iter().map(|object| object.template.as_str());
        is_applied_early |= part.verdict > PlanVerdict::Safe
            && files.clone().any(|file| is_all_applied || applied_files.contains(file));
        is_all_applied |= applied.is_empty() || !matches!(sources.new, Source::Files(_));
        applied_files.extend(files);
        let prefix = match (namespace, voters.as_deref().or(label)) {
            (Some(namespace), Some(name)) => format!("{name} in {namespace}: "),
            (None, Some(name)) => format!("{name}: "),
            (_, None) => String::new(),
        };
        part.consequences.iter_mut().for_each(|consequence| consequence.message.insert_str(0, &prefix));
        part.steps.iter_mut().for_each(|step| step.text.insert_str(0, &prefix));
        plan.verdict = plan.verdict.max(part.verdict);
        consequences.append(&mut part.consequences);
        plan.restarts.append(&mut part.restarts);
        plan.steps.append(&mut part.steps);
    }
    if is_applied_early {
        let text = "Don't go on: the steps of one release would also apply another, before its own steps. Change one release at a \
                    time, and plan again";
        plan.steps.insert(0, Step::stop(text));
    }
    consequences.sort_by_key(|consequence| Reverse((consequence.verdict, consequence.id.is_lost_protection())));
    plan.consequences = consequences;
    plan.objects = objects;
    plan
}
