//! Makes the state that a rollback or a revert leads to from earlier revisions.

use rqchart::Manifest;
use rqchart::internal::parts::Parts;
use rqchart::internal::plan::differences;
use serde_json::Value;

use super::application::with_application_of;
use super::desired::Desired;
use super::intent::Part;
use super::kept_sizes::{keep_again, keep_sizes, note_in_values};
use crate::observe::revision::application::{ApplicationRecord, Applied, KeptSize, applied_application};
use crate::observe::revision::{OwnChart, Revision, RevisionChart, RevisionStatus, last_working_database};

/// The values that describe the application.
const KEYS: [&str; 2] = ["custom", "extraObjects"];

impl Desired {
    /// Whether a later revision has another application. That also holds when a rollback is repeated.
    pub(crate) fn undoes_application(&self, history: &[Revision]) -> bool {
        let own = self.application_checksum();
        let mut later = history.iter().filter(|revision| Some(revision.number) > self.intent.rollback_to());
        later.any(|revision| Self::for_rollback(&self.release, revision).application_checksum() != own)
    }

    /// Returns the same application with the database of a revision.
    pub(crate) fn with_database_of(mut self, revision: &Revision) -> Self {
        self.objects = with_application_of(&revision.objects_and_hooks().0, &self.objects);
        (self.values, self.chart) = values_with_application_of(revision.values.clone(), &self.values, self.chart);
        self.presets.clone_from(&revision.presets);
        self.intent.edit_rollback(|rollback| rollback.part = Part::Application);
        self
    }

    /// Returns the same with no volume smaller than among the `present` objects.
    pub(crate) fn with_sizes_of(mut self, present: &[Manifest]) -> Self {
        self.intent.edit_rollback(|rollback| rollback.keeps_sizes = true);
        let kept = keep_sizes(&mut self.objects, present);
        if !kept.is_empty() && self.values.is_object() {
            let before = self.values.clone();
            note_in_values(&mut self.values, &self.objects, &kept);
            self.chart = self.chart.map(|chart| chart.with_unchanged_defaults(&self.values, &before));
        }
        self.kept_sizes.extend(kept);
        self
    }

    /// Returns the same with the sizes that going back has kept. A template may have a size that no value can correct.
    pub(crate) fn with_kept_sizes(mut self, history: &[Revision]) -> Self {
        if let Some(applied) = applied_application(history).filter(|_| !self.intent.is_rollback()) {
            self.kept_sizes.extend(keep_again(&mut self.objects, &applied.application.kept_sizes));
        }
        self
    }

    /// Returns the kept sizes that a revision records. Those of the database are in its values.
    pub(super) fn kept_sizes_of_application(&self) -> Vec<KeptSize> {
        let application = Parts::read(&self.objects).application;
        self.kept_sizes
            .iter()
            .filter(|kept| application.iter().any(|it| it.is_named_by(&kept.object)))
            .cloned()
            .collect()
    }

    /// Whether it returns to the last working database, after a change of that has failed or was interrupted.
    pub(crate) fn undoes_failed_database(&self, history: &[Revision]) -> bool {
        let target = history.iter().find(|it| Some(it.number) == self.intent.rollback_to());
        let Some((target, working)) = target.zip(last_working_database(history)) else { return false };
        let has_failed = |it: &Revision| {
            it.number > working.number && it.status != RevisionStatus::Reverted && !it.application.leaves_database
        };
        let database = |it: &Revision| Parts::read(&it.objects()).database.into_iter().cloned().collect::<Vec<_>>();
        history.iter().any(has_failed) && differences(&database(working), &database(target)).is_empty()
    }
}

/// Returns the values of a database with those of an application, and the chart of that application.
pub(crate) fn values_with_application_of(
    mut values: Value,
    application: &Value,
    chart: Option<OwnChart>,
) -> (Value, Option<OwnChart>) {
    if let Some(values) = values.as_object_mut() {
        values.retain(|key, _| !KEYS.contains(&key.as_str()));
        values.extend(KEYS.into_iter().filter_map(|key| Some((key.to_owned(), application.get(key)?.clone()))));
    }
    let chart = chart.map(|chart| chart.with_unchanged_defaults(&values, application));
    (values, chart)
}

/// Returns the revision that describes a release after a revert, if no earlier one does, because volumes have kept their sizes.
///
/// `applied` are the manifests of the revert.
pub(crate) fn revision_after_revert(
    failed: &Revision,
    applied: &[Manifest],
    earlier: &[Revision],
    keeps_database: bool,
) -> Option<Revision> {
    let record = &failed.application;
    let application = earlier.iter().find(|it| Some(it.number) == record.applied.revision)?;
    let database = if keeps_database { failed } else { last_working_database(earlier)? };
    let mut desired = Desired::for_rollback("", application);
    if database.number != application.number {
        desired = desired.with_database_of(database);
    }
    let kept_before = desired.kept_sizes.len();
    let desired = desired.with_sizes_of(applied);
    if desired.kept_sizes.len() == kept_before || application.status != RevisionStatus::Succeeded {
        return None;
    }
    let number = failed.number.saturating_add(1);
    let checksum = if desired.is_paused() { record.applied.checksum.clone() } else { desired.application_checksum() };
    let application = ApplicationRecord {
        applied: Applied { revision: Some(number), checksum, due: record.applied.due.clone() },
        // The same command repeats none of these.
        hooks: record.interrupted.as_ref().map_or_default(|_| record.hooks.clone()),
        interrupted: record.interrupted.clone(),
        versions: record.versions.clone(),
        kept_sizes: desired.kept_sizes_of_application(),
        ..ApplicationRecord::default()
    };
    let stored = |manifests: Vec<Manifest>| manifests.into_iter().map(|it| it.object).collect();
    let Desired { values, presets, objects, hooks, chart, .. } = desired;
    Some(Revision {
        number,
        status: RevisionStatus::Succeeded,
        description: format!("revert of {}", failed.number),
        is_install: false,
        failure: None,
        values,
        presets,
        objects: stored(objects),
        hooks: stored(hooks),
        inert_hooks: Vec::new(),
        application,
        chart: RevisionChart::new(chart),
        journal: None,
        ..failed.clone()
    })
}
