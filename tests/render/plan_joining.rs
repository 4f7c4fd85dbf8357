//! Tests the plans in which pods start with empty disks, and must join the cluster.

use crate::plan::summary;
use crate::plan_edited::{between, render};

#[test]
fn restarts_need_a_readiness_probe_that_waits_for_the_cluster() {
    let ephemeral = "storage: {ephemeral: true}";
    for (probe, waits) in [
        ("null", false),
        ("{handler: {tcpSocket: {port: http}}}", false),
        ("{handler: {httpGet: {port: http, path: '/readyz?noleader'}}}", false),
        ("{handler: {httpGet: {port: http, path: /readyz}}}", true),
        ("{periodSeconds: 9}", true),
    ] {
        let side = |values: &str| render("a", &format!("readinessProbe: {probe}\n{values}"));
        for (old, new, consequence) in [
            ("", "revision: a", "write-pause"),
            ("", "storage: {storageClassName: fast}", "data-lost"),
            (ephemeral, "", "data-lost"),
            (ephemeral, &format!("{ephemeral}\nrevision: a"), "data-lost"),
        ] {
            let found = summary(&between(&side(old), &side(new)));
            assert_eq!(found.contains(consequence), !waits, "{probe}, {new}: {found}");
        }
        let found = summary(&between(&side(ephemeral), &side(&format!("{ephemeral}\nminReadySeconds: 1"))));
        assert_eq!(found, "safe: ", "no pod restarts");
    }
}

#[test]
fn pods_with_other_passwords_cannot_join() {
    let old =
        "{users: [{username: a, password: user1, permissions: [all]}], memberPassword: member1, probePassword: probe1}";
    let side = |auth: &str, values: &str| render("a", &format!("auth: {auth}\n{values}"));
    let ephemeral = "storage: {ephemeral: true}";
    for (new, is_refused) in [
        (old.replace("member1", "b"), true),
        (old.replace("probe1", "b"), true),
        ("{existingSecret: b}".to_owned(), true),
        (old.replace("user1", "b"), false),
    ] {
        for (before, after, joins) in [("", "replicas: 5", true), (ephemeral, ephemeral, true), ("", "", false)] {
            let found = summary(&between(&side(old, before), &side(&new, after)));
            assert_eq!(found.contains("join-with-change"), is_refused && joins, "{new}, {after}: {found}");
        }
    }
}

#[test]
fn no_step_spares_pods_whose_probes_get_another_password() {
    let side = |probe: &str, member: &str, values: &str| {
        let users = "[{username: a, password: user1, permissions: [all]}]";
        render("a", &format!("auth: {{users: {users}, probePassword: {probe}, memberPassword: {member}}}\n{values}"))
    };
    for (probe, member, values, stops) in [
        ("p2", "m2", "", true),
        ("p2", "m1", "updateStrategy: {partition: 2}", true),
        ("p2", "m1", "updateStrategy: {type: OnDelete}", true),
        ("p2", "m1", "podSecurityContext: {runAsUser: 5000, fsGroupChangePolicy: Always}", false),
        ("p1", "m2", "", false),
    ] {
        let plan = between(&side("p1", "m1", ""), &side(probe, member, values));
        let has_step = |words: &str| plan.steps.iter().any(|step| step.text.contains(words));
        assert_eq!((has_step("Stop all pods"), has_step("alone")), (stops, false), "{probe} {member} {values}");
    }
}

#[test]
fn a_pause_and_a_resume_wait_for_autoscaled_readers() {
    let readers = "readers: {autoscaling: {targetCPUUtilizationPercentage: 80}}";
    let (running, paused) = (render("a", readers), render("a", &format!("{readers}\npaused: true")));
    for plan in [between(&running, &paused), between(&paused, &running)] {
        let waits = &plan.steps.last().unwrap().commands;
        assert!(summary(&plan).starts_with("safe") && waits.concat().contains("statefulset/a-readers"), "{plan:?}");
    }
}

#[test]
fn a_paused_single_node_can_get_tls_and_passwords() {
    let users = |password: &str| {
        let user = "{username: a, password: user1, permissions: [all]}";
        format!("auth: {{users: [{user}], probePassword: p{password}, memberPassword: m{password}}}")
    };
    let issuer = |name: &str| format!("tls: {{node: {{issuer: {{name: {name}}}}}}}");
    for (old, new) in [(String::new(), issuer("a")), (issuer("a"), issuer("b")), (users("1"), users("2"))] {
        let side = |values: &str| render("a", &format!("replicas: 1\npaused: true\n{values}"));
        let found = summary(&between(&side(&old), &side(&new)));
        assert!(found.starts_with("needs steps"), "{new}: {found}");
    }
}

#[test]
fn a_backup_replaces_what_pods_replay_with_other_foreign_keys() {
    let steps = |values: &str| {
        between(&render("a", ""), &render("a", &format!("rqlite: {{foreignKeys: true}}\n{values}"))).steps
    };
    let verbs: Vec<_> = steps("").iter().map(|step| step.text.split(' ').next().unwrap().to_owned()).collect();
    assert_eq!(verbs, ["Prefer", "Check", "Check", "If", "Back", "Apply", "Wait", "Load", "If"]);
    assert!(steps("updateStrategy: {partition: 2}")[0].text.starts_with("Don't go on"));
}
