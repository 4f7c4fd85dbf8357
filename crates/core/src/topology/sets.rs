//! Pod sets: everything that belongs to one StatefulSet.

use std::collections::BTreeMap;

use serde::Serialize;

use super::metadata::{self, merge, to_text};
use super::shared::SharedParts;
use super::{Argument, Budget, Component, Headless, Member, Pod, Storage, arguments, members};
use crate::diagnostic::is_within;
use crate::settings::{Formation, Int, UpdateStrategy, Values};

/// A StatefulSet with its pods, volumes, headless Service and disruption budget.
#[derive(Debug, Clone, PartialEq)]
pub struct PodSet {
    /// The StatefulSet's name. The names of its pods begin with it.
    pub name: String,
    /// The headless Service, which gives the pods their DNS names.
    pub headless: Headless,
    /// The number of pods; `None` if an autoscaler sets it.
    pub replicas: Option<u32>,
    /// Whether pods start one after the other or all at once.
    pub formation: Formation,
    /// The labels that select the pods. Kubernetes doesn't allow a StatefulSet's selector to change, so only
    /// `nameOverride` affects them.
    pub selector: BTreeMap<String, String>,
    /// The pods' labels. They contain no versions, because pods would restart for every new version of the chart.
    pub pod_labels: BTreeMap<String, String>,
    /// The pods' annotations.
    pub pod_annotations: BTreeMap<String, String>,
    /// The pods by ordinal. With an autoscaler these are the pods that always exist.
    pub members: Vec<Member>,
    /// The flags of rqlited that all pods of the set have in common, in the order of the command line.
    pub arguments: Vec<Argument>,
    /// How Kubernetes replaces pods when the set changes.
    pub update_strategy: UpdateStrategy,
    /// More fields about replacing pods.
    pub rollout: Rollout,
    /// The pod template.
    pub pod: Pod,
    /// The volumes.
    pub storage: Storage,
    /// The PodDisruptionBudget, if one is rendered.
    pub budget: Option<Budget>,
    /// The settings that the reader pool overrides, as JSON pointers below `/readers`. Empty for the voters' set.
    pub(super) overrides: Vec<&'static str>,
}

/// Fields of a StatefulSet about replacing its pods, with Kubernetes' names.
#[derive(Debug, Clone, PartialEq, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct Rollout {
    /// How long a pod must be Ready before the next one is replaced; `None` means that Kubernetes doesn't wait.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub min_ready_seconds: Option<i64>,
    /// How many old revisions Kubernetes keeps; `None` means its default.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub revision_history_limit: Option<i64>,
}

impl Rollout {
    fn resolve(values: &Values) -> Self {
        Self {
            min_ready_seconds: Some(values.min_ready_seconds.get()).filter(|seconds| *seconds > 0),
            revision_history_limit: values.revision_history_limit.map(Int::get),
        }
    }
}

impl PodSet {
    /// Resolves the StatefulSet with the voters.
    pub(super) fn voters(values: &Values, parts: SharedParts<'_>, members: Vec<Member>) -> Self {
        let version = values.image.version(&parts.release.chart.app_version);
        Self {
            replicas: Some(parts.cluster.replicas),
            budget: Budget::for_voters(values, parts.cluster),
            arguments: arguments::resolve(values, parts.access, parts.backup, parts.cdc, version),
            ..Self::resolve(values, parts, Component::Database, members)
        }
    }

    /// Resolves the reader pool; returns `None` if there are no readers.
    pub(super) fn readers(values: &Values, parts: SharedParts<'_>) -> Option<Self> {
        let readers = Some(&values.readers).filter(|readers| readers.is_enabled())?;
        let (count, replicas) = match &readers.autoscaling {
            Some(autoscaling) => (autoscaling.min_replicas.count(), None),
            None => (readers.replicas.count(), Some(readers.replicas.count())),
        };
        let members = members::resolve(Component::Reader, count, parts.cluster, parts.names);
        let parts = SharedParts { backup: None, cdc: None, ..parts };
        let reader_values = readers.merge_into(values);
        let version = reader_values.image.version(&parts.release.chart.app_version);
        Some(Self {
            replicas,
            budget: readers.pod_disruption_budget.as_ref().map(Budget::for_readers),
            arguments: arguments::resolve_for_readers(&reader_values, parts.access, version),
            overrides: readers.overrides(),
            ..Self::resolve(&reader_values, parts, Component::Reader, members)
        })
    }

    /// Resolves what works the same way for both sets; the callers replace the empty fields.
    fn resolve(values: &Values, parts: SharedParts<'_>, component: Component, members: Vec<Member>) -> Self {
        let names = parts.names.pod_set(component);
        let selector = parts.metadata.selector(component.label());
        Self {
            name: names.stateful_set.to_owned(),
            headless: Headless::resolve(values, parts.metadata, names.headless),
            replicas: None,
            formation: values.formation,
            storage: Storage::resolve(values, &selector, &members),
            pod_labels: pod_labels(values, parts, &selector),
            pod_annotations: pod_annotations(values, parts),
            selector,
            members,
            arguments: Vec::new(),
            update_strategy: values.update_strategy.clone(),
            rollout: Rollout::resolve(values),
            pod: Pod::resolve(values, parts),
            budget: None,
            overrides: Vec::new(),
        }
    }

    /// Returns the JSON pointer of the setting that applies to this set.
    ///
    /// For `/tolerations` that is `/readers/tolerations` if the reader pool overrides it, and else `/tolerations`.
    pub fn setting(&self, pointer: &str) -> String {
        let is_overridden = self.overrides.iter().any(|setting| is_within(pointer, setting));
        [if is_overridden { "/readers" } else { "" }, pointer].concat()
    }
}

fn pod_labels(
    values: &Values,
    parts: SharedParts<'_>,
    selector: &BTreeMap<String, String>,
) -> BTreeMap<String, String> {
    let mut labels = merge(&to_text(&values.labels), &values.pod_labels);
    labels.extend(selector.clone());
    labels.extend(parts.metadata.policy_selector.clone());
    labels
}

/// Returns the pods' annotations. The checksums restart the pods when a file changes that rqlited reads only at start.
fn pod_annotations(values: &Values, parts: SharedParts<'_>) -> BTreeMap<String, String> {
    let users = parts.access.users.as_ref().map(|users| &users.checksum);
    let uploads = parts.backup.and_then(|backup| backup.checksum.as_ref());
    let checksums = [
        ("rqchart/auth-checksum", users),
        ("rqchart/backup-checksum", uploads),
        ("rqchart/cdc-checksum", parts.cdc.map(|cdc| &cdc.checksum)),
    ];
    let mut annotations = metadata::pod_annotations(values);
    annotations.extend(checksums.into_iter().filter_map(|(key, checksum)| Some((key.to_owned(), checksum?.clone()))));
    annotations.extend(values.revision.as_ref().map(|revision| ("rqchart/revision".to_owned(), revision.to_string())));
    annotations.extend(parts.exporter.into_iter().flat_map(|exporter| exporter.pod_annotations.clone()));
    annotations
}
