//! The cluster in numbers and sentences.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::settings::{Container, Quantity};
use crate::topology::{Amount, Cluster, Limit, Pod, PodSet, Topology};

/// How many failures a cluster tolerates, and which resources it requests.
///
/// Amounts are Kubernetes quantities, and `null` if there are no requests. With an autoscaler, the lowest number of
/// readers counts. The amounts don't include changes by `patches`, nor the chart's jobs and Deployments.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, JsonSchema)]
#[serde(rename_all = "camelCase")]
#[non_exhaustive]
pub struct Summary {
    /// The most important facts, one sentence each.
    pub sentences: Vec<String>,
    /// The number of voters.
    pub voters: u32,
    /// How many voters must agree on a write.
    pub quorum: u32,
    /// How many voters may fail while the cluster still accepts writes.
    pub may_lose: u32,
    /// The number of pods without a vote in the StatefulSet of the voters.
    pub non_voters: u32,
    /// The number of readers.
    pub readers: u32,
    /// The CPU that all pods request, in cores.
    pub cpu: Option<String>,
    /// The memory that all pods request, in bytes.
    pub memory: Option<String>,
    /// The size of all PersistentVolumes, in bytes, including the one for scheduled backups.
    pub storage: Option<String>,
}

impl Summary {
    /// Summarizes a cluster. The time depends on the number of StatefulSets, not of pods.
    ///
    /// # Example
    ///
    /// ```
    /// # use rqchart_core::release::{ChartInfo, KubeVersion, Release};
    /// # use rqchart_core::{summary::Summary, topology::Topology, settings::Values};
    /// # let chart = ChartInfo { name: "rqlite".into(), version: "0.1.0".into(), app_version: "10.2.7".into() };
    /// # let release = Release::new("rqdb", "default", chart, KubeVersion::DEFAULT).unwrap();
    /// let summary = Summary::of(&Topology::from_values(Values::default(), &release));
    /// assert_eq!((summary.voters, summary.quorum, summary.may_lose), (3, 2, 1));
    /// assert_eq!(summary.sentences, [
    ///     "3 voters: a write needs 2 of them, so the cluster survives the loss of 1.",
    ///     "A node drain evicts 1 pod at a time.",
    ///     "All pods together request 300m of CPU, 384Mi of memory and 30Gi of volumes.",
    /// ]);
    /// ```
    pub fn of(topology: &Topology) -> Self {
        let cluster = &topology.cluster;
        let total = |amount: &dyn Fn(&PodSet) -> Sum| {
            topology.sets().fold(Sum::default(), |sum, set| sum.plus(amount(set).times(set.members.len())))
        };
        let cpu = total(&|set| pod_requests(&set.pod, "cpu"));
        let memory = total(&|set| pod_requests(&set.pod, "memory"));
        let backup_claim = topology.backup.scheduled.as_ref().and_then(|scheduled| scheduled.claim.as_ref());
        let storage =
            total(&|set| claims(set, &topology.names.volume)).plus(Sum::of(backup_claim.map(|claim| &claim.size)));
        let is_partial = cpu.is_partial || memory.is_partial || storage.is_partial;
        let (cpu, memory, storage) = (cpu.text(cores), memory.text(bytes), storage.text(bytes));
        let amounts = [(&cpu, "CPU"), (&memory, "memory"), (&storage, "volumes")].into_iter();
        let amounts = amounts.filter_map(|(amount, name)| Some(format!("{} of {name}", amount.as_ref()?)));
        let non_voters = cluster.replicas - cluster.voters;
        let readers = topology.readers.as_ref().map_or(0, |set| u32::try_from(set.members.len()).unwrap_or(u32::MAX));
        let max_readers = topology.autoscaler.as_ref().map_or(readers.into(), |autoscaler| autoscaler.max_replicas);
        let sentences = [
            topology.paused.then(|| "The release is paused. These figures hold when it runs again.".to_owned()),
            Some(tolerance(cluster)),
            pods_without_vote(non_voters, readers, max_readers),
            Some(node_drain(&topology.voters, cluster.replicas.into(), "pod")),
            topology.readers.as_ref().map(|set| node_drain(set, max_readers, "reader")),
            ephemeral_storage(topology),
            enumerated(amounts).map(|amounts| format!("All pods together request {amounts}.")),
            is_partial.then(|| "These amounts are incomplete, because some quantities can't be read here.".to_owned()),
        ];
        Self {
            sentences: sentences.into_iter().flatten().collect(),
            voters: cluster.voters,
            quorum: cluster.majority,
            may_lose: cluster.tolerated_losses,
            non_voters,
            readers,
            cpu,
            memory,
            storage,
        }
    }
}

fn tolerance(cluster: &Cluster) -> String {
    let Cluster { voters, majority, tolerated_losses, .. } = cluster;
    match (voters, tolerated_losses) {
        (1, _) => "1 voter: each of its restarts is an outage, and its disk has the only copy of the data.".to_owned(),
        (_, 0) => format!("{voters} voters: a write needs {majority} of them, so the cluster can't lose any."),
        _ => format!(
            "{voters} voters: a write needs {majority} of them, so the cluster survives the loss of {tolerated_losses}."
        ),
    }
}

fn pods_without_vote(non_voters: u32, readers: u32, max_readers: i64) -> Option<String> {
    let non_voters = (non_voters > 0).then(|| counted(non_voters.into(), "non-voter"));
    let readers = (readers > 0).then(|| match counted(max_readers, "reader") {
        max if max_readers > readers.into() => format!("{readers} to {max}"),
        max => max,
    });
    let pods = enumerated(non_voters.into_iter().chain(readers))?;
    Some(format!("Without a vote: {pods}. Writes don't wait for them."))
}

/// Says how many pods a node drain, or any other eviction, may remove at once.
fn node_drain(set: &PodSet, replicas: i64, noun: &str) -> String {
    let Some(limit) = set.budget.as_ref().and_then(|budget| budget.limits.first()) else {
        return match replicas {
            1 => format!("Without a disruption budget, a node drain evicts the only {noun}."),
            _ => format!("Without a disruption budget, a node drain may evict all {noun}s at once."),
        };
    };
    if limit.away(replicas).is_some_and(|evictable| evictable <= 0) {
        return format!("The disruption budget doesn't allow any {noun} to be evicted, so node drains block.");
    }
    match limit {
        Limit { field: "maxUnavailable", pods: Amount::Pods(1) } => format!("A node drain evicts 1 {noun} at a time."),
        Limit { field: "maxUnavailable", pods: Amount::Pods(pods) } => {
            format!("A node drain may evict {} at a time.", counted(replicas.min(*pods), noun))
        }
        Limit { field: "maxUnavailable", pods: Amount::Share(share) } => {
            format!("A node drain may evict {share} of the {noun}s at a time.")
        }
        Limit { pods: Amount::Pods(pods), .. } => format!("A node drain leaves at least {}.", counted(*pods, noun)),
        Limit { pods: Amount::Share(share), .. } => format!("A node drain leaves at least {share} of the {noun}s."),
    }
}

fn ephemeral_storage(topology: &Topology) -> Option<String> {
    let readers = topology.readers.as_ref().is_some_and(|set| set.storage.ephemeral);
    let noun = match (topology.voters.storage.ephemeral, readers) {
        (false, false) => return None,
        (false, true) => "reader",
        (true, _) => "pod",
    };
    Some(format!("A deleted {noun} loses its data, because it has no volume."))
}

fn counted(count: i64, noun: &str) -> String {
    format!("{count} {noun}{}", if count == 1 { "" } else { "s" })
}

/// Joins parts of a sentence: `a, b and c`. Returns `None` if there are none.
fn enumerated(parts: impl Iterator<Item = String>) -> Option<String> {
    let mut parts: Vec<String> = parts.collect();
    let last = parts.pop()?;
    Some(if parts.is_empty() { last } else { format!("{} and {last}", parts.join(", ")) })
}

/// A sum of quantities, in thousandths.
#[derive(Debug, Clone, Copy, Default)]
struct Sum {
    millis: u128,
    /// Whether quantities are missing because they couldn't be parsed.
    is_partial: bool,
}

impl Sum {
    fn of(quantity: Option<&Quantity>) -> Self {
        Self { millis: quantity.map_or(0, Quantity::millis), is_partial: false }
    }

    /// Parses a quantity of a raw Kubernetes object.
    fn parse(value: &Value) -> Self {
        match Quantity::deserialize(value) {
            Ok(quantity) => Self::of(Some(&quantity)),
            Err(_) => Self { millis: 0, is_partial: true },
        }
    }

    fn plus(self, other: Self) -> Self {
        let millis = self.millis.saturating_add(other.millis);
        Self { millis, is_partial: self.is_partial || other.is_partial }
    }

    fn times(self, count: usize) -> Self {
        Self { millis: self.millis.saturating_mul(count as u128), ..self }
    }

    fn max(self, other: Self) -> Self {
        Self { millis: self.millis.max(other.millis), is_partial: self.is_partial || other.is_partial }
    }

    fn text(self, format: fn(u128) -> String) -> Option<String> {
        (self.millis > 0).then(|| format(self.millis))
    }
}

/// Returns what a pod requests of a resource, as the scheduler counts it.
///
/// That is the sum of all containers, or the highest need while an init container runs, whichever is more. Init containers
/// with `restartPolicy: Always` keep running, so they count for all that come later.
fn pod_requests(pod: &Pod, resource: &str) -> Sum {
    // Kubernetes uses the limit where there is no request.
    let typed = |amounts: [(&str, Option<&Quantity>, Option<&Quantity>); 3]| {
        let amount = amounts.into_iter().find(|(name, ..)| *name == resource);
        Sum::of(amount.and_then(|(_, request, limit)| request.or(limit)))
    };
    let rqlite = typed(pod.resources.amounts());
    let chart_sidecars = pod.side_cars.iter().map(|container| typed(container.resources.amounts()));
    let user_containers = pod.containers.iter().map(|container| container_request(container, resource));
    let containers = chart_sidecars.chain(user_containers).fold(rqlite, Sum::plus);
    let (mut sidecars, mut max) = (Sum::default(), Sum::default());
    for container in &pod.init_containers {
        let request = container_request(container, resource);
        max = max.max(sidecars.plus(request));
        if container.fields.get("restartPolicy").is_some_and(|policy| policy == "Always") {
            sidecars = sidecars.plus(request);
        }
    }
    max.max(containers.plus(sidecars))
}

fn container_request(container: &Container, resource: &str) -> Sum {
    let amount =
        |list: &str| container.fields.get("resources")?.get(list)?.get(resource).filter(|amount| !amount.is_null());
    amount("requests").or_else(|| amount("limits")).map_or_else(Sum::default, Sum::parse)
}

fn claims(set: &PodSet, database_volume: &str) -> Sum {
    let claimed = set.storage.volumes(database_volume).filter(|volume| volume.is_claimed);
    claimed.fold(Sum::default(), |sum, volume| {
        sum.plus(Sum { is_partial: volume.size.is_none(), ..Sum::of(volume.size.as_ref()) })
    })
}

fn cores(millis: u128) -> String {
    if millis.is_multiple_of(1000) { (millis / 1000).to_string() } else { format!("{millis}m") }
}

/// Formats an amount exactly and as short as possible: 384M instead of 375000Ki. Prefers units of 1024.
fn bytes(millis: u128) -> String {
    if !millis.is_multiple_of(1000) {
        return format!("{millis}m");
    }
    let bytes = millis / 1000;
    let binary = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"].into_iter().zip((0..).map(|power| 1024_u128.pow(power)));
    let decimal = ["k", "M", "G", "T", "P", "E"].into_iter().zip((1..).map(|power| 1000_u128.pow(power)));
    let exact = binary.chain(decimal).filter(|(_, scale)| bytes.is_multiple_of(*scale));
    let exact = exact.map(|(unit, scale)| (bytes / scale, unit));
    let shortest = exact.min_by_key(|(count, unit)| (count.to_string().len(), unit.len() == 1, *count));
    shortest.map_or_else(String::new, |(count, unit)| format!("{count}{unit}"))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use serde_json::{Value, json};

    use super::*;
    use crate::topology::resolved;

    fn summarize(values: &Value) -> Summary {
        Summary::of(&resolved(values))
    }

    fn amounts(summary: &Summary) -> [&str; 3] {
        [&summary.cpu, &summary.memory, &summary.storage].map(|amount| amount.as_deref().unwrap_or("none"))
    }

    #[test]
    fn the_first_sentences_say_what_each_size_tolerates() {
        let sentences = |replicas: u32| summarize(&json!({ "replicas": replicas, "maxVoters": 5 })).sentences;
        let drain = "A node drain evicts 1 pod at a time.";
        assert_eq!(
            sentences(1)[..2],
            [
                "1 voter: each of its restarts is an outage, and its disk has the only copy of the data.",
                "Without a disruption budget, a node drain evicts the only pod.",
            ]
        );
        assert_eq!(
            sentences(2)[..2],
            [
                "2 voters: a write needs 2 of them, so the cluster can't lose any.",
                "The disruption budget doesn't allow any pod to be evicted, so node drains block.",
            ]
        );
        assert_eq!(
            sentences(3)[..2],
            ["3 voters: a write needs 2 of them, so the cluster survives the loss of 1.", drain]
        );
        assert_eq!(
            sentences(5)[..2],
            ["5 voters: a write needs 3 of them, so the cluster survives the loss of 2.", drain]
        );
        assert_eq!(
            sentences(7)[..3],
            [
                "5 voters: a write needs 3 of them, so the cluster survives the loss of 2.",
                "Without a vote: 2 non-voters. Writes don't wait for them.",
                drain,
            ]
        );
    }

    #[test]
    fn the_json_keys_are_those_that_the_page_reads() {
        let summary = json!(summarize(&json!({ "replicas": 7, "maxVoters": 5, "readers": { "replicas": 2 } })));
        let sentences = [
            "5 voters: a write needs 3 of them, so the cluster survives the loss of 2.",
            "Without a vote: 2 non-voters and 2 readers. Writes don't wait for them.",
            "A node drain evicts 1 pod at a time.",
            "A node drain evicts 1 reader at a time.",
            "All pods together request 900m of CPU, 1152Mi of memory and 90Gi of volumes.",
        ];
        assert_eq!(
            summary,
            json!({
                "sentences": sentences, "voters": 5, "quorum": 3, "mayLose": 2, "nonVoters": 2, "readers": 2,
                "cpu": "900m", "memory": "1152Mi", "storage": "90Gi",
            })
        );
    }

    #[test]
    fn a_sentence_describes_the_disruption_budget() {
        let sentence =
            |budget: Value| summarize(&json!({ "replicas": 5, "podDisruptionBudget": budget })).sentences[1].clone();
        assert_eq!(sentence(Value::Null), "Without a disruption budget, a node drain may evict all pods at once.");
        assert_eq!(sentence(json!({ "maxUnavailable": 2 })), "A node drain may evict 2 pods at a time.");
        assert_eq!(sentence(json!({ "maxUnavailable": 9 })), "A node drain may evict 5 pods at a time.");
        assert_eq!(sentence(json!({ "minAvailable": 3 })), "A node drain leaves at least 3 pods.");
        for none in [json!({ "maxUnavailable": 0 }), json!({ "minAvailable": 5 }), json!({ "minAvailable": 6 })] {
            assert_eq!(
                sentence(none),
                "The disruption budget doesn't allow any pod to be evicted, so node drains block."
            );
        }
    }

    #[test]
    fn the_lowest_number_of_readers_counts_with_an_autoscaler() {
        let autoscaling = json!({ "minReplicas": 2, "maxReplicas": 9, "targetCPUUtilizationPercentage": 80 });
        let readers = |budget: Value| {
            json!({ "readers": { "autoscaling": autoscaling, "podDisruptionBudget": budget, "resources": {
                "requests": { "cpu": "1.5", "memory": "1G" },
            } } })
        };
        let summary = summarize(&readers(json!({ "maxUnavailable": "25%" })));
        assert_eq!(summary.readers, 2);
        assert_eq!(summary.sentences[1], "Without a vote: 2 to 9 readers. Writes don't wait for them.");
        assert_eq!(summary.sentences[3], "A node drain may evict 25% of the readers at a time.");
        assert_eq!(amounts(&summary), ["3300m", "2346341Ki", "50Gi"]);
        let drain = |budget: Value| summarize(&readers(budget)).sentences[3].clone();
        assert_eq!(drain(json!({ "minAvailable": "50%" })), "A node drain leaves at least 50% of the readers.");
        // This blocks no drain, because the autoscaler can add readers.
        assert_eq!(drain(json!({ "minAvailable": 2 })), "A node drain leaves at least 2 readers.");
    }

    #[test]
    fn ephemeral_storage_needs_no_volumes() {
        let summary = summarize(&json!({ "storage": { "ephemeral": true } }));
        assert_eq!(summary.storage, None);
        assert_eq!(
            summary.sentences[2..],
            [
                "A deleted pod loses its data, because it has no volume.",
                "All pods together request 300m of CPU and 384Mi of memory.",
            ]
        );
        let readers = summarize(&json!({ "readers": { "replicas": 1, "storage": { "ephemeral": true } } }));
        assert_eq!(readers.storage.as_deref(), Some("30Gi"));
        assert!(readers.sentences[4].starts_with("A deleted reader"));
    }

    #[test]
    fn containers_are_summed_as_the_scheduler_does() {
        let container = |name: &str, resources: Value| json!({ "name": name, "image": "i", "resources": resources });
        let requests = |extra: Value| {
            let mut values = json!({ "replicas": 1, "resources": { "requests": { "cpu": 1, "memory": null } } });
            values.as_object_mut().unwrap().extend(extra.as_object().unwrap().clone());
            let summary = summarize(&values);
            [summary.cpu.unwrap_or_default(), summary.memory.unwrap_or_default()]
        };
        // Without a memory request, the default limit counts.
        assert_eq!(requests(json!({})), ["1", "1Gi"]);
        let beside = container("beside", json!({ "limits": { "cpu": "250m" }, "requests": { "memory": "1Ki" } }));
        assert_eq!(requests(json!({ "extraContainers": [beside] })), ["1250m", "1048577Ki"]);
        let first = container("first", json!({ "requests": { "cpu": 2 } }));
        assert_eq!(requests(json!({ "extraInitContainers": [first] })), ["2", "1Gi"]);
        let mut stays = container("stays", json!({ "requests": { "cpu": "300m" } }));
        stays["restartPolicy"] = "Always".into();
        assert_eq!(requests(json!({ "extraInitContainers": [stays, first] })), ["2300m", "1Gi"]);
        assert_eq!(requests(json!({ "extraInitContainers": [first, stays] })), ["2", "1Gi"]);
        assert_ne!(requests(json!({ "metrics": { "exporter": { "enabled": true } } })), ["1", "1Gi"]);
    }

    #[test]
    fn extra_claims_and_scheduled_backups_count_as_storage() {
        let claim =
            |size: &str| json!({ "name": "more", "spec": { "resources": { "requests": { "storage": size } } } });
        let with_claim = |size: &str| {
            summarize(&json!({
                "extraVolumeClaimTemplates": [claim(size)], "backup": { "scheduled": { "schedule": "@daily" } },
            }))
        };
        assert_eq!(with_claim("512Mi").storage.as_deref(), Some("42496Mi"));
        let partial = with_claim("+1Gi");
        assert_eq!(partial.storage.as_deref(), Some("40Gi"));
        assert!(partial.sentences.last().is_some_and(|last| last.starts_with("These amounts are incomplete")));
    }

    #[test]
    fn huge_clusters_are_summed_exactly() {
        let summary = summarize(&json!({ "replicas": 300, "maxVoters": 31, "storage": { "size": "8Ei" } }));
        assert_eq!((summary.voters, summary.non_voters, summary.may_lose), (31, 269, 15));
        assert_eq!(amounts(&summary), ["30", "38400Mi", "2400Ei"]);
        let largest = summarize(&json!({ "storage": { "size": "99999999999999999999999999999999" } }));
        assert_eq!(largest.storage.as_deref(), Some("299999999999999999999999999999997"));
    }

    #[test]
    fn bytes_are_formatted_with_the_shortest_unit() {
        let text = |text: &str| bytes(Quantity::new(text).unwrap().millis());
        for same in ["1", "1023", "1Ki", "1536Mi", "10Gi", "384M", "1G", "500m", "1Ei", "3E"] {
            assert_eq!(text(same), same);
        }
        assert_eq!(["1024Mi", "1000M", "1e9", "0.5Gi"].map(text), ["1Gi", "1G", "1G", "512Mi"]);
    }

    proptest! {
        #[test]
        fn formatted_totals_parse_to_the_same_amount(millis in 0..u128::from(u64::MAX), count in 1..999_u128) {
            for total in [millis * count, millis * count * 1000, millis * 1024 * 1000] {
                for text in [bytes(total), cores(total)] {
                    prop_assert_eq!(Quantity::new(text.as_str()).map(|read| read.millis()), Some(total), "{}", text);
                }
            }
        }
    }
}
