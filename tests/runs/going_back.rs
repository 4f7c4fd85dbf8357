//! The rule for going back, and what a program learns from an error.

use std::error::Error as _;

use rqchart_live::ReleaseState::{HalfChanged, Reverted, Unchanged};
use rqchart_tests::sample::sample;
use serde_json::json;

use crate::application::with_application;
use crate::person::{Person, advised_rollback, desired};
use crate::server::Server;
use crate::workloads::{ordinary_job, uploads};

const RULE: &str = "rollback --application --wait";

async fn play(server: &Server, person: &Person, lines: &[&str]) -> String {
    for line in lines {
        let _ = Box::pin(person.run(line)).await;
    }
    server.running().unwrap()
}

#[test]
fn the_rule_names_the_last_version_that_has_worked() {
    for (lines, expected) in sample([
        (&["apply --app 2", "apply --app broken", "apply --app also-broken"][..], "2"),
        (&["apply --app 2 --wait", "apply --app 2 --set revision=a"], "1"),
        (&["apply --app 2", "apply --app broken --atomic"], "2"),
        (&["apply --app 2", "apply --app 3", RULE], "2"),
        (&["apply --app 2 --wait", "rollback", "apply --app broken"], "1"),
    ]) {
        with_application(async |server, person| {
            play(server, person, lines).await;
            person.ok(RULE).await;
            assert_eq!(server.running().unwrap(), expected, "{lines:?}");
        });
    }
}

#[test]
fn the_revision_of_the_rule_is_never_pruned() {
    with_application(async |server, person| {
        for attempt in 0..12 {
            person.ok(&format!("apply --app {attempt}-broken --no-hooks")).await;
        }
        assert_eq!(play(server, person, &[RULE]).await, "1");
    });
}

#[test]
fn advice_skips_a_version_that_was_never_ready() {
    with_application(async |server, person| {
        person.ok("apply --app broken").await;
        let error = person.fails("apply --app also-broken --wait", "To go back").await;
        assert_eq!(play(server, person, &[&advised_rollback(&error).unwrap()]).await, "1");
    });
}

#[test]
fn a_plain_rollback_says_that_the_application_stays() {
    with_application(async |server, person| {
        play(server, person, &["apply --app 2", "apply --app 2 --set revision=a"]).await;
        let earlier = Box::pin(person.cluster.earlier_state("rqdb", None)).await.unwrap();
        let change = Box::pin(person.cluster.prepare_apply(&earlier, &person.options(""))).await.unwrap();
        let warnings = change.warnings.join("\n");
        assert!(warnings.contains("the application stays") && warnings.contains("--application"), "{warnings}");
    });
}

#[test]
fn a_running_job_does_not_hold_the_workloads_back() {
    with_application(async |server, person| {
        person.ok(&format!("apply --app 2 --wait-for-jobs {}", ordinary_job("2"))).await;
        server.workloads.lock().unwrap().endless = Some("seed");
        person.ok(&format!("apply --app 3 {}", ordinary_job("3"))).await;
        let error = person.fails(RULE, "Job/seed hasn't gone back").await;
        assert_eq!(server.running().unwrap(), "2");
        server.remove_faults();
        person.ok(&advised_rollback(&error).unwrap()).await;
        assert!(server.events().ends_with("seed 2"), "{}", server.events());
    });
}

#[test]
fn a_rollback_resumes_a_deployment_whose_manifest_says_that_it_is_not_paused() {
    let deployment = |version: &str| {
        let mut deployment = crate::workloads::objects(version).swap_remove(1);
        deployment["spec"]["paused"] = false.into();
        deployment["spec"]["template"]["spec"]["containers"][0]["envFrom"] = json!([]);
        format!("apply --wait --object {deployment}")
    };
    with_application(async |server, person| {
        play(server, person, &[&deployment("2"), &deployment("3")]).await;
        server.patch("deployments/web", json!({ "spec": { "paused": true } }));
        person.ok(RULE).await;
        assert!(server.events().ends_with("web 2"), "{}", server.events());
    });
}

#[test]
fn the_values_of_a_revert_that_has_kept_a_size_can_be_applied_again() {
    with_application(async |_, person| {
        person.ok(&format!("apply --app 1 {}", uploads("1Gi"))).await;
        person.fails(&format!("apply --app broken --atomic {}", uploads("2Gi")), "last working state").await;
        person.ok(&format!("apply --app 1 --set revision=a {}", uploads("1Gi"))).await;
    });
}

#[test]
fn an_error_says_what_has_become_of_the_release() {
    for (line, down, state, can_retry, obstacles) in [
        ("apply --app broken --atomic", &[][..], Reverted, false, &[][..]),
        ("apply --app broken --wait", &[], HalfChanged, true, &[]),
        ("apply --app 2", &["rqdb-0", "rqdb-1"], Unchanged, true, &["hooks-need-database"]),
        ("apply --app 1 --set storage.ephemeral=true", &[], Unchanged, false, &["becomes-ephemeral"]),
    ] {
        with_application(async |server, person| {
            server.keep_down(down);
            let error = Box::pin(person.cluster.deploy(&desired(line), &person.options(line))).await.unwrap_err();
            let ids: Vec<_> = error.obstacles().iter().map(|it| it.id).collect();
            assert_eq!(
                (error.release_state(), error.can_retry(), &ids[..]),
                (Some(state), can_retry, obstacles),
                "{error}"
            );
            assert!(error.source().is_none());
        });
    }
}
