//! Reuses values after a run whose database has changed, but not its application.

use rqchart::internal::parts::Parts;
use rqchart::internal::plan::differences;
use rqchart::internal::views::ObjectExt as _;
use rqchart::values::Layer;
use rqchart::{Chart, Manifest, Renderer, Target};

use super::{CurrentValues, difference, reusable_manifests};
use crate::Desired;
use crate::connect::kubernetes::{ordinal, runs_rqlite};
use crate::judge::change::resume::database_differs;
use crate::judge::change::values_with_application_of;
use crate::observe::revision::Revision;
use crate::observe::revision::application::checksum;

pub(super) fn needs_repair(revision: &Revision, live: &[Manifest], pods: &[Manifest]) -> bool {
    let is_of_database =
        |pod: &&Manifest| live.iter().any(|set| runs_rqlite(set) && ordinal(&set.name, &pod.name).is_some());
    pods.iter().filter(is_of_database).any(|pod| !pod.has_condition("Ready")) || database_differs(live, revision)
}

/// Gives the values of a revision the application and the chart of the applied one. Returns `None` if they would downgrade that.
pub(super) fn keep_applied(
    current: CurrentValues,
    revision: &Revision,
    applied: &Revision,
    target: &Target,
) -> Option<CurrentValues> {
    let [own, running] = [revision, applied].map(|it| checksum(&it.objects(), &it.hooks()));
    if own == running {
        return Some(current);
    }
    if current.values == revision.values && has_database_of(revision, &applied.objects()) {
        let origin = format!("revision {}", applied.number);
        let (values, stored_chart) = (applied.values.clone(), applied.chart.own().cloned());
        return Some(CurrentValues { values, origin, stored_chart, prerendered: reusable_manifests(applied) });
    }
    // A chart's templates can change the database, too.
    let unscaled = combine(CurrentValues { values: revision.values.clone(), ..current.clone() }, applied);
    if render(&unscaled, target).is_some_and(|desired| has_database_of(revision, desired.objects())) {
        return Some(combine(current, applied));
    }
    (revision.number > applied.number && revision.rollback_to().is_none()).then_some(current)
}

fn combine(CurrentValues { values, origin, .. }: CurrentValues, applied: &Revision) -> CurrentValues {
    let (values, stored_chart) = values_with_application_of(values, &applied.values, applied.chart.own().cloned());
    CurrentValues {
        values,
        origin: format!("{origin}, with the application of revision {}", applied.number),
        stored_chart,
        prerendered: reusable_manifests(applied),
    }
}

fn render(current: &CurrentValues, target: &Target) -> Option<Desired> {
    let renderer = Renderer::new(current.chart().ok()?.unwrap_or_else(Chart::embedded)).ok()?;
    let values = current.values_for(renderer.chart()).to_string();
    Desired::render_with(&renderer, target, &[Layer::SetJson(&values)], &current.application()).ok()
}

fn has_database_of(revision: &Revision, objects: &[Manifest]) -> bool {
    let database = |objects: &[Manifest]| Parts::read(objects).database.into_iter().cloned().collect::<Vec<_>>();
    differences(&database(&revision.objects()), &database(objects)).iter().all(|change| difference(change).is_none())
}
