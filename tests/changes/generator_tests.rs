//! Tests the generator of `cargo xtask changes`, without a cluster.

mod generator;

use generator::{Pair, excluded, objects_of, render, sequences, settings};
use rqchart_tests::sample::is_quick;
use rqchart_tests::skip::skip;
use serde_json::json;

#[test]
fn a_seed_and_a_number_give_one_pair() {
    assert_eq!(Pair::generate(1, 7), Pair::generate(1, 8));
    assert_ne!(Pair::generate(1, 7), Pair::generate(2, 7));
}

#[test]
fn each_pair_changes_valid_manifests() {
    let pairs: Vec<_> = (1..=24).map(|index| Pair::generate(1, index * 2)).collect();
    for pair in &pairs {
        let (old, new) = (pair.base.manifests(), pair.changed.manifests());
        assert_ne!(objects_of(&old), objects_of(&new), "{pair}");
        assert_eq!((excluded::object(&old), excluded::object(&new)), (None, None), "{pair}");
    }
    for count in 0..=3 {
        assert!(pairs.iter().any(|pair| pair.settings.len() == count), "no pair changes {count} settings");
    }
}

#[test]
fn no_value_names_a_host_to_contact() {
    // Browsers compare the origin, and people follow the link.
    let harmless = ["/rqlite/http/allowOrigin", "/metrics/alerts/runbookUrl"];
    let with_urls = settings::ALL.iter().filter(|(_, values)| json!(values).to_string().contains("://"));
    assert_eq!(with_urls.map(|(pointer, _)| pointer).collect::<Vec<_>>(), harmless);
}

#[test]
fn manifests_that_reach_beyond_their_namespace_are_excluded() {
    let cases = [
        (json!({ "auth": { "generate": true }, "services": { "client": { "type": "NodePort" } } }), "/spec/type"),
        (json!({ "image": { "tag": "10.2.5" } }), "/image"),
        (json!({ "image": { "pullPolicy": "Always" } }), "/imagePullPolicy"),
        (json!({ "extraVolumes": [{ "name": "a", "hostPath": { "path": "/a" } }] }), "/hostPath"),
        (
            json!({ "storage": { "localVolumes": { "pathPrefix": "/pv" }, "storageClassName": "local" } }),
            "PersistentVolume/",
        ),
    ];
    for (values, expected) in cases {
        let found = excluded::object(&render(&values).unwrap()).unwrap_or_default();
        assert!(found.contains(expected), "{values}: {found}");
    }
}

#[test]
fn both_sides_of_each_listed_change_render() {
    let pairs: Vec<_> = (1..200).step_by(2).filter_map(Pair::listed).collect();
    assert_eq!(pairs.len(), rqchart_tests::listed::CHANGES.len());
    for pair in pairs {
        assert!(!pair.base.manifests().is_empty() && !pair.changed.manifests().is_empty(), "{pair}");
    }
}

#[test]
fn the_first_sequences_start_from_all_pairs_of_features_and_use_all_commands() {
    if is_quick() {
        return skip("it is about all pairs together");
    }
    let first: Vec<_> = sequences::generate(1).take(25).collect();
    for pair in sequences::valid_pairs() {
        assert!(first.iter().any(|sequence| pair.0.is_subset(&sequence.base.0)), "{pair:?}");
    }
    for sequence in &first {
        assert!((3..=6).contains(&sequence.commands.len()), "{sequence}");
        let (text, values) = (sequence.to_string(), sequence.base.values().to_string());
        assert!(!text.contains("gcs") && values.matches("bucket").count() == values.matches("//s3:").count(), "{text}");
    }
    for kind in ["apply", "pause", "resume", "rollback", "reinstall", "backup", "restore"] {
        assert!(first.iter().flat_map(|sequence| &sequence.commands).any(|it| it.kind() == kind), "{kind}");
    }
}
