//! The desired state of a release: rendered manifests, or those of an earlier revision.

use rqchart::{Chart, Manifest, Manifests};
use rqchart_core::features::{self, Line};
use rqchart_core::plan::Source;
use serde_json::Value;

use crate::connect::cluster::Cluster;
use crate::error::{Error, Result};
use crate::observe::revision::{Revision, RevisionStatus, StoredChart, last_success};

/// The desired state of a release. `Debug` doesn't show its values.
#[derive(Clone)]
pub struct Desired {
    pub(crate) release: String,
    pub(crate) values: Value,
    pub(crate) objects: Vec<Manifest>,
    pub(super) chart: Option<StoredChart>,
    pub(super) source: Source,
    pub(super) rollback_to: Option<u32>,
    features: Vec<Line>,
}

impl std::fmt::Debug for Desired {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Desired").field("release", &self.release).finish_non_exhaustive()
    }
}

impl Desired {
    /// Takes the manifests that were rendered for a release. `values` are only stored in the revision.
    pub fn new(release: &str, manifests: &Manifests, values: Value) -> Self {
        Self {
            features: features::describe(&manifests.topology),
            ..Self::from_objects(release, manifests.objects(), values)
        }
    }

    pub(crate) fn from_objects(release: &str, mut objects: Vec<Manifest>, values: Value) -> Self {
        objects.retain(|object| !object.is_binder()); // nothing here waits for the PVC for backups
        Self {
            release: release.to_owned(),
            values,
            objects,
            chart: None,
            source: Source::Unknown,
            rollback_to: None,
            features: Vec::new(),
        }
    }

    /// Says how a shell gets the same manifests, for the steps of another [owner](crate::Owner).
    #[must_use]
    pub fn with_source(self, source: Source) -> Self {
        Self { source, ..self }
    }

    /// Says which chart has rendered the manifests, so that [`Cluster::current_values`] returns it later.
    ///
    /// `given` are the values without those of the chart's `values.yaml`: the result of [`rqchart::values::merge()`] for the same layers.
    #[must_use]
    pub fn with_chart(self, chart: &Chart, given: &Value) -> Self {
        Self { chart: StoredChart::new(chart, &self.values, given), ..self }
    }

    /// Returns the name of the release.
    pub fn release(&self) -> &str {
        &self.release
    }

    /// Returns the manifests.
    pub fn objects(&self) -> &[Manifest] {
        &self.objects
    }

    /// Returns a line for each feature of the release. It is empty for an earlier revision.
    pub fn features(&self) -> &[Line] {
        &self.features
    }
}

impl Cluster {
    /// Returns the state of an earlier revision, for a rollback. Without a number, that is the last success before the newest one.
    ///
    /// # Errors
    /// If there is no such revision, or it was copied from another namespace.
    pub async fn earlier_state(&self, release: &str, number: Option<u32>) -> Result<Desired> {
        let history = self.own_history(release).await?;
        let Some(revision) = choose(&history, number) else {
            let wanted =
                number.map_or_else(|| "earlier revision that has succeeded".to_owned(), |it| format!("revision {it}"));
            let list = self.commands(release).rqchart("history", "");
            return Err(Error::refused(format!("{release} has no {wanted}. This lists them: {list}")));
        };
        if let Some(origin) = &revision.copied_from {
            let (number, commands) = (revision.number, self.commands(release));
            let (get, apply) = (
                commands.rqchart("get values", &format!("--revision {number}")),
                commands.rqchart(
                    "apply",
                    if revision.chart.is_some() { "-f old.yaml --chart CHART" } else { "-f old.yaml" },
                ),
            );
            return Err(Error::refused(format!(
                "revision {number} was copied from the namespace {origin}, and its manifests are for that one. \
                 This applies its values here: {get} >old.yaml && {apply}"
            )));
        }
        let desired = Desired::from_objects(release, revision.objects(), revision.values.clone());
        Ok(Desired { rollback_to: Some(revision.number), chart: revision.chart.clone(), ..desired })
    }
}

fn choose(history: &[Revision], number: Option<u32>) -> Option<&Revision> {
    let (newest, earlier) = history.split_last()?;
    // An interrupted rollback is run again with the same command.
    let interrupted = newest.journal.as_ref().filter(|_| newest.status == RevisionStatus::Unfinished);
    match number.or_else(|| interrupted?.rollback_to) {
        Some(number) => history.iter().find(|revision| revision.number == number),
        None => last_success(earlier),
    }
}

#[cfg(test)]
mod tests {
    use super::RevisionStatus::{Failed, Succeeded, Unfinished};
    use super::*;
    use crate::observe::revision::{Journal, examples};

    #[test]
    fn a_rollback_never_chooses_a_failure_by_itself() {
        let chosen = |history: &[Revision], number| choose(history, number).map(|revision| revision.number);
        assert_eq!(chosen(&examples(&[Succeeded, Failed, Succeeded]), None), Some(1));
        assert_eq!(chosen(&examples(&[Succeeded, Succeeded, Failed]), None), Some(2));
        assert_eq!(chosen(&examples(&[Succeeded, Failed, Succeeded]), Some(2)), Some(2));
        assert_eq!([None, Some(2)].map(|number| chosen(&examples(&[Succeeded]), number)), [None, None]);
        let mut history = examples(&[Succeeded, Succeeded, Unfinished]);
        history[2].journal = Some(Journal { rollback_to: Some(1), ..Journal::default() });
        assert_eq!(chosen(&history, None), Some(1));
    }
}
