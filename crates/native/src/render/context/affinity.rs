//! The affinity of a StatefulSet's pods, with Kubernetes' field names.

use rqchart_core::settings::Object;
use rqchart_core::topology::Scheduling;
use serde::Serialize;

use super::StringMap;

/// The affinity from values, or the chart's anti-affinity, which keeps the pods apart.
#[derive(Debug, Serialize)]
#[serde(untagged)]
pub(super) enum Affinity<'a> {
    FromValues(&'a Object),
    #[serde(rename_all = "camelCase")]
    KeepApart {
        pod_anti_affinity: PodAntiAffinity<'a>,
    },
}

#[derive(Debug, Serialize)]
pub(super) struct PodAntiAffinity<'a> {
    #[serde(rename = "requiredDuringSchedulingIgnoredDuringExecution", skip_serializing_if = "Vec::is_empty")]
    required: Vec<PodAffinityTerm<'a>>,
    #[serde(rename = "preferredDuringSchedulingIgnoredDuringExecution", skip_serializing_if = "Vec::is_empty")]
    preferred: Vec<WeightedPodAffinityTerm<'a>>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct WeightedPodAffinityTerm<'a> {
    weight: u32,
    pod_affinity_term: PodAffinityTerm<'a>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct PodAffinityTerm<'a> {
    topology_key: &'static str,
    label_selector: LabelSelector<'a>,
}

#[derive(Debug, Serialize)]
#[serde(rename_all = "camelCase")]
struct LabelSelector<'a> {
    match_labels: &'a StringMap,
}

impl<'a> Affinity<'a> {
    /// Returns the affinity of pods with these labels, or `None` if they can run anywhere.
    pub(super) fn new(scheduling: &'a Scheduling, labels: &'a StringMap) -> Option<Self> {
        if let Some(affinity) = &scheduling.affinity {
            return Some(Self::FromValues(affinity));
        }
        let term =
            |topology_key| PodAffinityTerm { topology_key, label_selector: LabelSelector { match_labels: labels } };
        let required: Vec<_> = scheduling.required.iter().map(|key| term(key)).collect();
        let preferred: Vec<_> = scheduling
            .preferred
            .iter()
            .map(|place| WeightedPodAffinityTerm { weight: place.weight, pod_affinity_term: term(place.topology_key) })
            .collect();
        let is_free = required.is_empty() && preferred.is_empty();
        (!is_free).then_some(Self::KeepApart { pod_anti_affinity: PodAntiAffinity { required, preferred } })
    }
}
