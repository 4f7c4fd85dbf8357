//! Checks how the pods of a StatefulSet can spread over nodes and zones, given the volumes that they have.

use std::collections::BTreeSet;

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::quorum::tolerated_losses;

use crate::act::apply::stranded_pods::{Infrastructure, location};
use crate::observe::scheduler::{HOSTNAME, ZONE, exclusive_keys, misfit, reaches};

/// For each pod, the nodes that it can run on.
pub(super) struct Choices<'a>(Vec<Vec<&'a Manifest>>);

impl<'a> Choices<'a> {
    /// Fails with the reason why volumes keep a pod from starting. The pods `staying` keep their nodes.
    pub(super) fn new(set: &Manifest, infra: &'a Infrastructure, staying: &[&Manifest]) -> Result<Self, String> {
        let (view, template) = (set.as_set(), set.as_set().template());
        let fitting: Vec<_> = infra.nodes.iter().flatten().filter(|node| misfit(template, node).is_none()).collect();
        let nodes_for = |ordinal| {
            let pod = format!("{}-{ordinal}", set.name);
            if let Some(node) =
                staying.iter().find(|it| it.name == pod).and_then(|it| infra.node(it.as_pod().node_name()?))
            {
                return Ok(vec![node]);
            }
            let mut nodes = fitting.clone();
            for volume in view.claim_templates().filter_map(|it| infra.volume_of(&format!("{}-{pod}", it.name()))) {
                nodes.retain(|node| reaches(node, volume));
                if nodes.is_empty() {
                    return Err(format!("{pod} has its volume at {}, where no node fits", location(volume)));
                }
            }
            Ok(nodes)
        };
        let choices = Self((0..view.replicas()).map(nodes_for).collect::<Result<_, _>>()?);
        match exclusive_keys(template).find(|key| !can_spread(&choices.0, key, 1)) {
            Some(key) => Err(format!("each pod needs another {key}, but their volumes bind several to the same one")),
            None => Ok(choices),
        }
    }

    /// Returns a warning if the quorum would depend on one node or zone, wherever the scheduler puts the voters.
    pub(super) fn single_point_of_failure(&self, voters: u32) -> Option<String> {
        let (spare, pods) = (tolerated_losses(voters) as usize, self.0.get(..voters as usize)?);
        let (_, unit) = [(HOSTNAME, "node"), (ZONE, "zone")]
            .into_iter()
            .find(|(key, _)| spare > 0 && !can_spread(pods, key, spare))?;
        Some(format!(
            "one {unit} will have at least {} of the {voters} voters, because too few {unit}s fit the pods and their volumes. If \
             that {unit} fails, there is no quorum",
            spare + 1
        ))
    }
}

/// Whether each pod can get a node, with at most `limit` pods for each value of a label. Nodes without it take any number.
fn can_spread(pods: &[Vec<&Manifest>], key: &str, limit: usize) -> bool {
    let candidates: Vec<BTreeSet<&str>> =
        pods.iter().filter_map(|nodes| nodes.iter().map(|node| node.label(key)).collect()).collect();
    let mut assigned = vec![None; candidates.len()];
    (0..candidates.len()).all(|pod| assign(pod, &candidates, limit, &mut assigned, &mut BTreeSet::new()))
}

/// Finds a topology domain for a pod, and moves others out of its way: one step of a bipartite matching.
fn assign<'a>(
    pod: usize,
    candidates: &[BTreeSet<&'a str>],
    limit: usize,
    assigned: &mut [Option<&'a str>],
    tried: &mut BTreeSet<&'a str>,
) -> bool {
    for &domain in &candidates[pod] {
        if !tried.insert(domain) {
            continue;
        }
        let others: Vec<_> = (0..assigned.len()).filter(|other| assigned[*other] == Some(domain)).collect();
        if others.len() < limit || others.into_iter().any(|other| assign(other, candidates, limit, assigned, tried)) {
            assigned[pod] = Some(domain);
            return true;
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use rqchart::{Target, render};

    use super::*;
    use crate::act::apply::stranded_pods::tests::example;
    use crate::connect::kubernetes::of_kind;

    #[test]
    fn volumes_count_for_where_pods_can_run() {
        let (three, hard) = (&["a", "b", "c"][..], "antiAffinity: {host: hard}");
        for (values, zones, volumes, expected) in [
            ("", three, &[][..], ""),
            ("replicas: 5", three, &[], ""),
            ("replicas: 1", &["a"], &[], ""),
            ("", &["a", "b"], &[], "one node will have at least 2 of the 3"),
            ("", &["a", "a", "b"], &[], "one zone"),
            ("", three, &[(HOSTNAME, "n1"), (HOSTNAME, "n1")], "one node"),
            (hard, three, &[(ZONE, "a"), (ZONE, "a")], "their volumes bind several"),
            (hard, &["a", "a", "b"], &[(ZONE, "a"), (HOSTNAME, "n0")], "one zone"),
            ("nodeSelector: {topology.kubernetes.io/zone: a}", three, &[(ZONE, "b")], "rqlite-0 has its volume at"),
        ] {
            let (objects, infra) = (render(values, &Target::default()).unwrap().objects(), example(zones, volumes));
            let set = of_kind(&objects, "StatefulSet")[0];
            let found = Choices::new(set, &infra, &[])
                .map_or_else(Some, |it| it.single_point_of_failure(set.as_set().replicas()));
            let found = found.unwrap_or_default();
            assert!(found.contains(expected) && found.is_empty() == expected.is_empty(), "{values} {zones:?}: {found}");
        }
    }
}
