//! Checks that nodes exist that could run the pods, and warns if the failure of one would cost the quorum.
//!
//! The resources that other pods use aren't counted.

use std::collections::{BTreeMap, BTreeSet};

use rqchart::Manifest;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::{Fate, Set};

use super::Report;
use super::spread::Choices;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::of_kind;
use crate::error::Result;
use crate::judge::change::Change;
use crate::judge::change::ids::NO_NODE;
use crate::observe::scheduler::{exclusive_keys, misfit};

const ORDERED_WARNING: &str = "with formation: ordered, Kubernetes creates no pod while an earlier one is down. If a node fails and \
    a later pod is deleted, the quorum can be lost until somebody runs rqchart recover";

impl Cluster {
    pub(super) async fn check_nodes(&self, change: &Change) -> Result<Report> {
        let mut found = Report::default();
        if change.plan.steps.is_empty() {
            return Ok(found);
        }
        let mut unchecked = Vec::new();
        let infra = self.infrastructure(&change.found.claims, &mut unchecked).await?;
        let commands = self.commands(&change.desired.release);
        let stranded = infra.stranded(&change.found.pods);
        for pod in &stranded {
            found.warnings.push(format!("{}. See {}", pod.message, commands.rqchart("status", "")));
        }
        if let Some(nodes) = &infra.nodes {
            super::local_volumes::check(change, nodes, &mut found);
        }
        let restarts = |pod: &Manifest| change.plan.restarts.iter().any(|it| it.pod == pod.name);
        let staying: Vec<_> = change.found.pods.iter().filter(|pod| !restarts(pod)).collect();
        let state = rqchart::internal::plan::state(&change.desired.objects);
        for set in of_kind(&change.desired.objects, "StatefulSet") {
            let voters = state.sets.iter().find(|it| it.name == set.name).map_or(0, Set::voting);
            let is_new = change.change_of(set) == Some(Fate::Added);
            let has_several_nodes = infra.nodes.as_ref().is_some_and(|nodes| nodes.len() > 1);
            if voters > 2 && has_several_nodes && warns_of_order(change.found.find(set), set, !stranded.is_empty()) {
                let apply = commands.rqchart("apply", "--reuse-values --set formation=parallel");
                let advice = if is_new { "set formation: parallel" } else { &format!("run this afterwards: {apply}") };
                found.warnings.push(format!("{ORDERED_WARNING}. To avoid that, {advice}"));
            }
            if change.kind.works_during_outage() || !change.starts_pods(set) {
                continue;
            }
            found.warnings.append(&mut unchecked);
            let Some(nodes) = &infra.nodes else { continue };
            found.warnings.extend(windows_node(set, nodes));
            match lack_of_nodes(set, nodes).map_or_else(|| Choices::new(set, &infra, &staying), Err) {
                Ok(choices) => found.warnings.extend(choices.single_point_of_failure(voters).filter(|_| is_new)),
                Err(reason) => found.add(NO_NODE, format!("the pods of {} would stay Pending: {reason}", set.name)),
            }
        }
        Ok(found)
    }
}

/// Whether to warn of the ordered formation of three or more voters: when a change brings its risk, or while a node is down.
fn warns_of_order(old: Option<&Manifest>, new: &Manifest, is_node_down: bool) -> bool {
    let had_risk = old.is_some_and(|set| set.as_set().is_ordered() && set.as_set().replicas() > 2);
    new.as_set().is_ordered() && (is_node_down || !had_risk)
}

/// The scheduler doesn't look at the operating system of an image.
fn windows_node(set: &Manifest, nodes: &[Manifest]) -> Option<String> {
    let is_windows = |node: &&Manifest| node.label("kubernetes.io/os") == Some("windows");
    let node = nodes.iter().filter(is_windows).find(|node| misfit(set.as_set().template(), node).is_none())?;
    Some(format!(
        "the pods of {} could land on the Windows node {}, where they can't start. Set nodeSelector to {{kubernetes.io/os: linux}}",
        set.name, node.name
    ))
}

fn lack_of_nodes(set: &Manifest, nodes: &[Manifest]) -> Option<String> {
    let (template, pods) = (set.as_set().template(), set.as_set().replicas() as usize);
    let (mut fitting, mut misfits) = (Vec::new(), BTreeMap::<_, u32>::new());
    for node in nodes {
        match misfit(template, node) {
            Some(reason) => *misfits.entry(reason).or_default() += 1,
            None => fitting.push(node),
        }
    }
    if fitting.is_empty() && pods > 0 {
        let reasons = misfits.iter().map(|(reason, count)| format!("; {count} of {}: {reason}", nodes.len()));
        return Some(format!("no node fits{}", reasons.collect::<String>()));
    }
    exclusive_keys(template).find_map(|key| {
        // A node without the label takes any number of pods.
        let domains: BTreeSet<_> = fitting.iter().map(|node| node.label(key)).collect::<Option<_>>()?;
        (domains.len() < pods)
            .then(|| format!("each of {pods} pods needs another {key}, but the nodes that fit have {}", domains.len()))
    })
}

#[cfg(test)]
mod tests {
    use rqchart::{Target, render};
    use serde_json::{Value, json};

    use super::*;
    use crate::connect::kubernetes::manifest;

    #[test]
    fn the_ordered_formation_draws_a_warning_only_where_it_matters() {
        let set =
            |values: &str| of_kind(&render(values, &Target::default()).unwrap().objects(), "StatefulSet")[0].clone();
        for (old, new, is_node_down, expected) in [
            (None, "", false, true),
            (None, "formation: parallel", false, false),
            (Some(""), "revision: a", false, false),
            (Some(""), "replicas: 5", false, false),
            (Some(""), "revision: a", true, true),
            (Some("replicas: 1"), "", false, true),
            (Some("formation: parallel"), "", false, true),
        ] {
            assert_eq!(warns_of_order(old.map(set).as_ref(), &set(new), is_node_down), expected, "{old:?} to {new}");
        }
    }

    #[test]
    fn a_windows_node_matters_only_if_pods_fit_on_it() {
        let warning = |values: &str, system: &str, taints: Value| {
            let metadata = json!({ "name": "a", "labels": { "kubernetes.io/os": system } });
            let node = manifest(json!({ "metadata": metadata, "spec": { "taints": taints } }));
            let objects = render(values, &Target::default()).unwrap().objects();
            windows_node(of_kind(&objects, "StatefulSet")[0], &[node])
        };
        assert!(warning("", "windows", json!([])).unwrap().contains("Windows node a"));
        assert_eq!(warning("", "linux", json!([])), None);
        assert_eq!(warning("", "windows", json!([{ "key": "os", "effect": "NoSchedule" }])), None);
        assert_eq!(warning("nodeSelector: {kubernetes.io/os: linux}", "windows", json!([])), None);
    }

    #[test]
    fn the_reason_why_no_node_fits_is_named() {
        let node = |name: &str, pool: &str, taints: Value| {
            let metadata = json!({ "name": name, "labels": { "kubernetes.io/hostname": name, "pool": pool } });
            manifest(
                json!({ "metadata": metadata, "spec": { "taints": taints }, "status": { "allocatable": { "cpu": "2", "memory": "4194304Ki" } } }),
            )
        };
        let nodes = [
            node("a", "web", json!([])),
            node("b", "db", json!([{ "key": "db", "value": "x", "effect": "NoSchedule" }])),
        ];
        let affinity = |pool: &str| {
            let term = format!("{{matchExpressions: [{{key: pool, operator: In, values: [{pool}]}}]}}");
            format!(
                "affinity: {{nodeAffinity: {{requiredDuringSchedulingIgnoredDuringExecution: {{nodeSelectorTerms: [{term}]}}}}}}"
            )
        };
        for (values, expected) in [
            ("", ""),
            ("nodeSelector: {pool: none}", "2 of 2: the label pool=none of nodeSelector is missing"),
            ("nodeSelector: {pool: db}", "the taint db isn't tolerated"),
            ("{nodeSelector: {pool: db}, tolerations: [{key: db, value: other}]}", "the taint db"),
            ("{nodeSelector: {pool: db}, tolerations: [{key: db, operator: Exists}]}", ""),
            (&affinity("web"), ""),
            (&affinity("none"), "the required nodeAffinity"),
            ("resources: {requests: {cpu: 3}}", "more cpu than the node's 2"),
            ("resources: {requests: {memory: 5Gi}, limits: {memory: 5Gi}}", "more memory"),
            (
                "{antiAffinity: {host: hard}, tolerations: [{operator: Exists}]}",
                "each of 3 pods needs another kubernetes.io/hostname, but the nodes that fit have 2",
            ),
        ] {
            let objects = render(values, &Target::default()).unwrap().objects();
            let found = lack_of_nodes(of_kind(&objects, "StatefulSet")[0], &nodes).unwrap_or_default();
            assert!(found.contains(expected) && found.is_empty() == expected.is_empty(), "{values}: {found}");
        }
    }
}
