use rqchart_core::internal::ids::IdKind;
use rqchart_core::internal::rules;
use rqchart_core::internal::schema::Reference;
use rqchart_core::internal::search::{self, Topic};

use super::find_ids;
use crate::ids::{SAME_STATE, all};

fn search(query: &str) -> Vec<(Topic, &'static str)> {
    search::search(query, all())
}

#[test]
fn each_id_has_one_text_for_its_kind() {
    for id in all() {
        assert!(id.meaning.ends_with('.'), "{id:?}");
        assert!(matches!(id.kind, IdKind::Rule | IdKind::Consequence) || id.advice.ends_with('.'), "{id:?}");
        assert_eq!(all().filter(|other| (other.name, other.kind) == (id.name, id.kind)).count(), 1, "{id:?}");
    }
}

#[test]
fn no_rule_has_the_name_of_anything_else() {
    let names = rules::all().map(|rule| rule.id);
    let taken = |name: &&str| find_ids(name).len() > 1 || Reference::built_in().find(name).is_ok();
    assert_eq!(names.filter(taken).collect::<Vec<_>>(), [""; 0]);
}

#[test]
fn both_names_of_a_state_explain_both() {
    for [one, other] in SAME_STATE {
        let names = |name| find_ids(name).iter().map(|id| id.name).collect::<Vec<_>>();
        assert_eq!((names(one), names(other)), (vec![one, other], vec![other, one]));
    }
}

#[test]
#[cfg(feature = "live")]
fn each_kind_of_problem_is_explained() {
    // serde's error lists all variants.
    let error = serde_json::from_str::<rqchart_live::ProblemKind>(r#""""#).unwrap_err().to_string();
    let kinds: Vec<_> = error.split('`').skip(3).step_by(2).collect();
    assert!(kinds.contains(&"stopped") && kinds.contains(&"busy"), "{error}");
    for kind in kinds {
        assert!(find_ids(kind).iter().any(|id| (id.name, id.kind) == (kind, IdKind::Problem)), "{kind}");
    }
}

#[test]
#[cfg(feature = "live")]
fn each_preflight_check_is_explained() {
    let explained: Vec<_> = all().filter(|id| id.kind == IdKind::Obstacle).map(|id| id.name).collect();
    assert_eq!(explained, rqchart_live::internal::PREFLIGHT_CHECKS);
}

#[test]
fn the_best_match_comes_first() {
    for (query, expected) in [
        ("memory", "resources.requests.memory"),
        ("size", "storage.size"),
        ("storage class", "storage.storageClassName"),
        ("PVC", "storage"),
        ("backups schedule", "backup.scheduled.schedule"),
        ("probe password", "auth.probePassword"),
        ("lose quorum", "scale-in-loses-quorum"),
        ("cordoned", "node-cordoned"),
        ("draining", "drain-blocked"),
    ] {
        let found: Vec<_> = search(query).into_iter().map(|(topic, _)| topic.to_string()).collect();
        assert_eq!(found.first().map(String::as_str), Some(expected), "{query}: {found:?}");
    }
}

#[test]
fn the_usual_words_of_the_field_find_their_topics() {
    for (queries, expected) in [
        ("rbac", "forbidden"),
        ("preflight", "no-safe-steps"),
        ("failover, scale down", "replicas"),
        ("split brain, splitbrain", "two-clusters"),
        ("crashloop, crash-looping, CrashLoopBackOff, ImagePullBackOff", "pod-failing"),
        ("OOMKilled", "out-of-memory"),
        ("OOMKilled, oom", "resources.limits"),
        ("pvc, persistentvolumeclaim", "storage"),
        ("storageclass, StorageClass", "storage.storageClassName"),
        ("resize", "storage.size"),
        ("corrupt", "data-damaged"),
        ("canary", "updateStrategy.partition"),
        ("rolling update", "updateStrategy"),
        ("idempotent, retry", "services.client"),
        ("eviction, PDB", "podDisruptionBudget"),
        ("disaster recovery", "membership.recovery"),
        ("authentication", "auth"),
        ("irsa", "serviceAccount.annotations"),
    ] {
        for query in queries.split(", ") {
            let first: Vec<_> = search(query).iter().take(5).map(|(topic, _)| topic.to_string()).collect();
            assert!(first.iter().any(|name| name == expected), "{query}: {first:?}");
        }
    }
}

#[test]
fn names_of_settings_can_be_looked_up() {
    for (topic, _) in search("password").into_iter().chain(search("container")) {
        if let Topic::Setting(path) = topic {
            assert!(Reference::built_in().find(&path).is_ok(), "{path}");
        }
    }
}
