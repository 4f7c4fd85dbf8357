//! Chooses the nodes for a card, and moves pods where its fault needs that.

use std::collections::BTreeSet;

use rqchart_tests::drill::kubernetes::api::Api;
use rqchart_tests::drill::{Failure, Outcome};
use rqchart_tests::simulated::acts::Random;
use rqchart_tests::threads::in_parallel;
use rqchart_tests::workload::namespace::text;

use crate::deck::{Card, NodeFault, PodFault};
use crate::nodes::{self, Victim};
use crate::release::{Pod, Release};

/// Returns the nodes that hit the most releases. Each release keeps a pod, and each zone a node.
pub fn choose(api: Api, card: Card, releases: &[Release], random: &mut Random) -> Outcome<Vec<Victim>> {
    let faults: Vec<_> = card.nodes.iter().map(|(fault, fates)| (*fault, *random.choose(fates))).collect();
    let pods = releases.iter().map(Release::pods).collect::<Outcome<Vec<_>>>()?;
    let names: BTreeSet<_> = pods.iter().flatten().map(|pod| pod.node.as_str()).collect();
    let nodes = nodes::list(api)?;
    let zone = |name: &str| {
        let node = nodes.iter().find(|node| text(node, "/metadata/name") == name);
        node.map(|node| text(node, "/metadata/labels/topology.kubernetes.io~1zone"))
    };
    let pairs = names.iter().flat_map(|first| names.iter().map(move |second| [*first, *second]));
    let candidates = pairs.filter(|[first, second]| faults.len() < 2 || zone(first) != zone(second)).map(|pair| {
        pair.iter().zip(&faults).map(|(node, (fault, fate))| Victim::new(node, *fault, *fate)).collect::<Vec<_>>()
    });
    let mut ties = Random(random.below(u32::MAX).into());
    let rated = candidates.filter_map(|victims| Some((rate(card, &victims, releases, &pods)?, victims)));
    let best = rated.max_by_key(|(rating, _)| (*rating, ties.below(u32::MAX)));
    best.map(|(_, victims)| victims).ok_or_else(|| Failure::new(format!("no nodes fit {card:?}")))
}

/// Returns how many releases are hit as the card intends, and how many at all. `None` if the nodes don't fit.
fn rate(card: Card, victims: &[Victim], releases: &[Release], pods: &[Vec<Pod>]) -> Option<(usize, usize)> {
    let keeps_old_pods = victims.iter().any(Victim::keeps_old_pods);
    let (mut intended, mut all) = (0, 0);
    for (release, pods) in releases.iter().zip(pods).filter(|(release, _)| !(keeps_old_pods && release.is_zonal)) {
        let hits = pods.iter().filter(|pod| pod.is_on(victims)).count();
        // A majority that is cut off goes on taking writes.
        if hits == pods.len() || (keeps_old_pods && 2 * hits > pods.len()) {
            return None;
        }
        let has_first_pod = release.is_ordered && pods[0].is_on(victims);
        intended += usize::from(if card.hits_first_pod { has_first_pod } else { hits >= victims.len() });
        all += usize::from(hits > 0);
    }
    (intended > 0).then_some((intended, all))
}

/// Moves pods before the round begins.
pub fn arrange(api: Api, victim: &Victim, releases: &[Release]) -> Outcome {
    if victim.fault == NodeFault::Crowded {
        let nodes = nodes::list(api)?;
        let open = nodes.iter().filter(|node| node["spec"]["unschedulable"] != true);
        let others: Vec<_> =
            open.map(|node| text(node, "/metadata/name")).filter(|name| *name != victim.node).collect();
        let _cordon = nodes::cordon(&others.join(" "))?;
        in_parallel(releases, |release| add_voter(release, &victim.node)).into_iter().collect()
    } else if victim.keeps_old_pods() {
        // A test cluster may let the old and the new pod write to one zonal disk.
        let _cordon = nodes::cordon(&victim.node)?;
        let zonal = releases.iter().filter(|release| release.is_zonal);
        in_parallel(zonal, |release| leave(release, &victim.node)).into_iter().collect()
    } else {
        Ok(())
    }
}

/// Replaces a disk if the node has one voter. The other nodes must be cordoned.
fn add_voter(release: &Release, node: &str) -> Outcome {
    let (here, elsewhere): (Vec<_>, Vec<_>) = release.pods()?.into_iter().partition(|pod| pod.node == node);
    if here.len() == 1 {
        release.strike(PodFault::DiskLost, &elsewhere[..1])?;
    }
    release.wait_until_whole()
}

/// Restarts the pods of a cordoned node.
fn leave(release: &Release, node: &str) -> Outcome {
    release.namespace.kubectl(&["delete", "pods", &format!("--field-selector=spec.nodeName={node}")])?;
    release.wait_until_whole()
}
