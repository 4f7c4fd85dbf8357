//! Renders both sides of a release, and plans its change.

use std::path::PathBuf;

use rqchart::Manifest;
use rqchart::internal::plan::{self, Plan, PlanVerdict, Sources};
use rqchart_core::diagnostic::Finding;
use rqchart_core::internal::plan::{KubeContext, Source};
use rqchart_core::release::KubeVersion;

use super::inputs::BothInputs;
use super::pairs::Pair;
use crate::failure::Failure;
use crate::flags::FindingArgs;
use crate::plan::side::{Objects, Side};
use crate::verdict::Verdict;

/// The verdict about a release or a whole review, from the best to the worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum ReviewVerdict {
    Unchanged,
    Planned(PlanVerdict),
    /// The change can be anything.
    NoPlan,
}

impl ReviewVerdict {
    pub(super) fn in_words(self) -> &'static str {
        match self {
            Self::Unchanged => "unchanged",
            Self::Planned(verdict) => verdict.in_words(),
            Self::NoPlan => "no plan",
        }
    }

    /// Returns the stable name that workflows read.
    pub(crate) fn id(self) -> String {
        self.in_words().replace(' ', "-")
    }
}

/// A release whose manifests differ, or can't be rendered.
pub(crate) struct Change {
    pub(crate) path: PathBuf,
    pub(super) kind: ChangeKind,
    pub(crate) plan: Result<Plan, NoPlanReason>,
    /// The errors of the old side, or all findings about the new one.
    pub(crate) findings: Vec<Finding>,
}

pub(super) enum ChangeKind {
    Added,
    Edited,
    /// It had this path before.
    Renamed(PathBuf),
    Removed,
}

/// The side that prevents a plan.
pub(crate) struct NoPlanReason {
    /// `old` or `new`.
    pub(crate) side: &'static str,
    /// `None` if the findings are the reason.
    pub(crate) failure: Option<Failure>,
}

impl Change {
    pub(crate) fn has_broken_old_side(&self) -> bool {
        self.plan.as_ref().is_err_and(|reason| reason.side == OLD)
    }

    pub(crate) fn verdict(&self) -> ReviewVerdict {
        self.plan.as_ref().map_or(ReviewVerdict::NoPlan, |plan| ReviewVerdict::Planned(plan.verdict))
    }
}

/// What all releases are planned with.
pub(crate) struct Planner<'a> {
    pub(crate) inputs: &'a BothInputs,
    pub(crate) findings: &'a FindingArgs,
    /// The cluster that the steps name.
    pub(crate) context: KubeContext,
}

const OLD: &str = "old";
const NEW: &str = "new";

fn failed(side: &'static str) -> impl Fn(Failure) -> NoPlanReason {
    move |failure| NoPlanReason { side, failure: Some(failure) }
}

fn manifests(side: Option<&Objects>) -> &[Manifest] {
    side.map_or(&[], |side| &side.manifests)
}

impl Planner<'_> {
    /// Returns `None` if both sides have the same objects.
    pub(crate) fn change(&self, pair: &Pair) -> Option<Change> {
        let mut findings = Vec::new();
        let plan = self.plan(pair, &mut findings).transpose()?;
        let kind = match (&pair.old, &pair.new) {
            (None, _) => ChangeKind::Added,
            (_, None) => ChangeKind::Removed,
            (Some(old), Some(new)) if old.path == new.path => ChangeKind::Edited,
            (Some(old), Some(_)) => ChangeKind::Renamed(old.path.clone()),
        };
        Some(Change { path: pair.path().to_owned(), kind, plan, findings: self.findings.filter(findings) })
    }

    fn plan(&self, pair: &Pair, findings: &mut Vec<Finding>) -> Result<Option<Plan>, NoPlanReason> {
        let [old, new] = self.render(pair)?;
        for (side, objects) in [(NEW, &new), (OLD, &old)] {
            findings.extend(objects.iter().flat_map(|it| &it.findings).filter(|it| it.is_error()).cloned());
            if !findings.is_empty() {
                return Err(NoPlanReason { side, failure: None });
            }
        }
        let (old_objects, new_objects) = (manifests(old.as_ref()), manifests(new.as_ref()));
        if old_objects.iter().map(|it| &it.object).eq(new_objects.iter().map(|it| &it.object)) {
            return Ok(None);
        }
        // `--strict` is only about changed releases and their new side, which the author can correct.
        findings.extend(new.iter().flat_map(|it| it.findings.iter().cloned()));
        if self.findings.verdict(findings) == Verdict::Findings {
            return Err(NoPlanReason { side: NEW, failure: None });
        }
        let missing_object = |objects: &[Manifest]| plan::missing_objects(objects).first().map(ToString::to_string);
        let missing_set = plan::missing_sets(old_objects).first().map(ToString::to_string);
        for (side, missing) in [(NEW, missing_object(new_objects)), (OLD, missing_object(old_objects).or(missing_set))]
        {
            if let Some(missing) = missing {
                return Err(failed(side)(Failure::new(missing)));
            }
        }
        let mut plan = self.compare(old_objects, new.as_ref());
        plan.set_chart(new.as_ref().and_then(|new| new.chart_change(old.as_ref())));
        if new.is_none() && pair.old.as_ref().is_some_and(|old| old.id.is_some()) {
            plan.verdict = PlanVerdict::Dangerous; // also where the planner doesn't recognize the voters
        }
        Ok(Some(plan))
    }

    /// Returns the old and the new objects.
    fn render(&self, pair: &Pair) -> Result<[Option<Objects>; 2], NoPlanReason> {
        let BothInputs { old: old_inputs, new: new_inputs, .. } = self.inputs;
        let new = pair.new.as_ref().map(|it| it.read(new_inputs)).transpose().map_err(failed(NEW))?;
        let old = pair.old.as_ref().map(|it| it.read(old_inputs)).transpose().map_err(failed(OLD))?;
        if let (Some(old), Some(new)) = (&old, &new) {
            new.check_content("the new file", Some(old)).map_err(failed(NEW))?;
            old.check_content("the old file", Some(new)).map_err(failed(OLD))?;
        }
        let running = old.iter().chain(&new).find_map(Side::release);
        let [old_charts, new_charts] = [old_inputs, new_inputs].map(|inputs| inputs.charts.for_one_release());
        let new =
            pair.new.as_ref().zip(new).map(|(it, side)| it.render(side, (new_inputs, &new_charts), running.clone()));
        let old = pair.old.as_ref().zip(old).map(|(it, side)| it.render(side, (old_inputs, &old_charts), running));
        let new = new.transpose().map_err(failed(NEW))?;
        for pin in new_charts.pins().difference(&old_charts.pins()) {
            new_charts.check_pin(pin, &new_inputs.place.chart).map_err(failed(NEW))?;
        }
        Ok([old.transpose().map_err(failed(OLD))?, new])
    }

    fn compare(&self, old: &[Manifest], new: Option<&Objects>) -> Plan {
        let owner = old.iter().find_map(plan::helm_release);
        let applied = new.map(|new| new.applied.clone().with_owner(owner.as_ref()));
        // The old files are in a temporary folder, so no step may name them.
        let sources = |objects: &[&Manifest]| Sources {
            old: Source::Unknown,
            new: applied.as_ref().map_or(Source::Unknown, |applied| applied.source(objects)),
        };
        let version = self.inputs.new.place.kube_version.as_deref().and_then(KubeVersion::parse);
        let mut plan = plan::plan_with(
            old,
            manifests(new),
            version.unwrap_or(KubeVersion::DEFAULT),
            plan::Options::default(),
            sources,
        );
        if self.findings.show_values {
            plan.objects.iter_mut().flat_map(|object| &mut object.fields).for_each(|field| field.masked = None);
        }
        crate::plan::text::write_commands(&mut plan, &self.context);
        plan
    }
}
