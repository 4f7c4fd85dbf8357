//! Properties of the topology for clusters of all sizes.

use std::collections::BTreeSet;

use proptest::prelude::*;
use rqchart_core::internal::quorum;
use rqchart_core::internal::topology::{Amount, Role, Topology};
use rqchart_core::release::{KubeVersion, Release};
use rqchart_core::rules;
use rqchart_core::schema;
use rqchart_tests::sample::sample_size;
use rqchart_tests::version;
use serde_json::{Value, json};

fn resolved(values: &Value, release: &str) -> Topology {
    let release = Release::new(release, "default", version::chart(), KubeVersion::DEFAULT).unwrap();
    Topology::from_values(schema::read(values).unwrap(), &release)
}

fn sizes(replicas: u32, max_voters: u32) -> Value {
    json!({ "replicas": replicas, "maxVoters": max_voters })
}

fn is_unique<'a>(names: impl Iterator<Item = &'a String>) -> bool {
    let mut seen = BTreeSet::new();
    names.into_iter().all(|name| seen.insert(name))
}

proptest! {
    #![proptest_config(ProptestConfig { cases: sample_size(128), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn pods_claims_and_addresses_are_unique(replicas in 1..=999_u32, name in "[a-z]([a-z0-9-]{0,8}[0-9])?") {
        let topology = resolved(&sizes(replicas, 5), &name);
        let members = &topology.voters.members;
        prop_assert_eq!(members.len(), replicas as usize);
        prop_assert!(is_unique(members.iter().map(|member| &member.pod)));
        prop_assert!(is_unique(members.iter().map(|member| &member.claim)));
        prop_assert!(is_unique(members.iter().map(|member| &member.address)));
    }

    #[test]
    fn scaling_keeps_the_names_and_roles_of_the_remaining_pods(
        fewer in 1..100_u32,
        added in 0..100_u32,
        max_voters in 1..=31_u32,
    ) {
        let before = resolved(&sizes(fewer, max_voters), "rqdb").voters.members.clone();
        let after = resolved(&sizes(fewer + added, max_voters), "rqdb").voters.members.clone();
        prop_assert_eq!(&before[..], &after[..before.len()]);
    }

    #[test]
    fn the_roles_match_the_numbers_of_seeds_and_voters(replicas in 1..100_u32, max_voters in 1..=31_u32) {
        let topology = resolved(&sizes(replicas, max_voters), "rqdb");
        let cluster = &topology.cluster;
        let count = |has_role: fn(Role) -> bool| u32::try_from(topology.voters.members.iter().filter(|m| has_role(m.role)).count()).unwrap();
        prop_assert_eq!(count(|role| role == Role::Seed), cluster.seeds);
        prop_assert_eq!(count(|role| role != Role::NonVoter), cluster.voters);
        prop_assert_eq!(topology.voters.members[0].role, Role::Seed);
        prop_assert!(cluster.seeds <= cluster.voters && cluster.voters <= max_voters);
        prop_assert_eq!(cluster.majority, quorum::majority(cluster.voters));
        prop_assert_eq!(cluster.tolerated_losses, quorum::tolerated_losses(cluster.voters));
    }

    #[test]
    fn every_size_is_valid_and_keeps_its_quorum_during_drains(replicas in 1..=999_u32, max_voters in 1..=31_u32) {
        let topology = resolved(&sizes(replicas, max_voters), "rqdb");
        prop_assert!(!rules::findings(&topology).iter().any(rqchart_core::diagnostic::Finding::is_error));
        let losses = i64::from(topology.cluster.tolerated_losses);
        for limit in topology.voters.budget.iter().flat_map(|budget| &budget.limits) {
            prop_assert_eq!(limit.field, "maxUnavailable");
            prop_assert!(matches!(limit.pods, Amount::Pods(pods) if pods <= losses));
        }
    }
}
