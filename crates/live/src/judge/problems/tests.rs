use ProblemKind::*;

use super::*;
use crate::connect::rqlite::NodeState;
use crate::judge::diagnosis::examples::cluster;
use crate::observe::observation::examples::{healthy, spread};
use crate::observe::observation::{Disk, Fault};

fn kinds(seen: &Observation) -> Vec<ProblemKind> {
    find(seen, &Backups::default()).into_iter().map(|problem| problem.id).collect()
}

fn from_elsewhere(state: &mut NodeState) {
    for member in &mut state.members {
        member.address = member.address.replace(".db", ".other");
    }
}

#[test]
fn each_state_has_its_cause_first() {
    let lost = || healthy(3, 0).without_leader();
    let old_pods = || healthy(3, 0).with(&[0, 1], |pod| pod.is_updated = false);
    let small = |pod: &mut SeenPod| pod.claim.as_mut().unwrap().too_small = Some(("1Gi".to_owned(), "2Gi".to_owned()));
    let cases: Vec<(Observation, &[ProblemKind])> = vec![
        (healthy(3, 2), &[]),
        (healthy(1, 0), &[]),
        (lost(), &[NoLeader]),
        (lost().with_empty_disks(&[0, 1, 2]), &[NoLeader]),
        (lost().with_empty_disks(&[1]), &[NoLeader]),
        (lost().with_down(&[1, 2], Phase::Pending, "Unschedulable"), &[QuorumLost, PodPending, PodPending]),
        // The silent disk and the one that is left are still a majority.
        (lost().with_empty_disks(&[1]).with_down(&[2], Phase::Failing, "OOMKilled"), &[QuorumLost, PodFailing]),
        (lost().with_empty_disks(&[0, 1]), &[DisksLost]),
        (healthy(3, 1).without_leader().with_empty_disks(&[0, 1, 2]), &[DisksLost]),
        (lost().scaled_to_one(), &[ScaledInTooFast]),
        (healthy(3, 0).moved(), &[VolumesMoved]),
        // Disks from another namespace are neither empty nor votes.
        (healthy(3, 0).moved().with_empty_disks(&[0, 1]), &[VolumesMoved]),
        (lost().with_state(&[1, 2], from_elsewhere), &[VolumesMoved]),
        (healthy(1, 0).with_state(&[0], from_elsewhere), &[VolumesMoved]),
        (lost().with_state(&[2], from_elsewhere), &[NoLeader]),
        (healthy(3, 0).with_state(&[2], |state| state.is_leader = true), &[TwoClusters]),
        (healthy(3, 0).with_down(&[1], Phase::Failing, "CrashLoopBackOff"), &[PodFailing]),
        (healthy(3, 0).with_state(&[1], |state| state.leader = None), &[PodNotReady]),
        (healthy(3, 0).with_state(&[0], |state| state.members.truncate(2)), &[PodNotReady]),
        (healthy(2, 0).scaled_to_one(), &[MemberWithoutPod]),
        (old_pods().with_down(&[2], Phase::Failing, "ErrImagePull"), &[UpdateStopped, PodFailing]),
        // An update that goes on.
        (old_pods().with_down(&[2], Phase::Pending, "ContainerCreating"), &[PodPending]),
        (old_pods(), &[]),
        (healthy(3, 0).with(&[1], small), &[ClaimsTooSmall]),
        (
            healthy(3, 0).with_state(&[0], |state| (state.commit_index, state.applied_index) = (5000, 5000)),
            &[Lagging, Lagging],
        ),
        (healthy(3, 1).with(&[0, 1, 2], |pod| pod.node = Some("one".to_owned())), &[OneNode]),
        (healthy(3, 0).with_state(&[1], |state| state.version = "10.2.7".to_owned()), &[KnownBugs]),
    ];
    for (index, (seen, expected)) in cases.iter().enumerate() {
        let mut found = kinds(seen);
        found.retain(|kind| *kind != KnownBugs || expected.contains(kind));
        assert_eq!(found, *expected, "case {index}");
    }
}

#[test]
fn the_margin_counts_voters_that_follow_the_leader() {
    assert_eq!(
        [healthy(1, 0), healthy(3, 2), healthy(4, 0), healthy(5, 0)].map(|seen| seen.margin()),
        [0, 1, 1, 2].map(Some)
    );
    assert_eq!(healthy(5, 0).with_state(&[4], |state| state.leader = None).margin(), Some(1));
    assert_eq!(healthy(3, 1).with_down(&[3], Phase::Failing, "").margin(), Some(1));
    assert_eq!(healthy(3, 0).without_leader().margin(), None);
    // It follows the leader, but has no rows.
    assert_eq!(healthy(3, 0).with_state(&[2], |state| state.members.clear()).margin(), Some(0));
    assert_eq!(healthy(3, 0).with(&[2], |pod| pod.failed_snapshots = 1).margin(), Some(0));
}

#[test]
fn a_scale_in_that_lost_the_quorum_is_undone() {
    let problems = find(&healthy(3, 0).without_leader().scaled_to_one(), &Backups::default());
    assert_eq!(problems[0].next, "kubectl scale statefulset/a --replicas=3 -n db");
}

/// Returns the first problem and its advice, without the name and the namespace of the release.
fn advice(seen: &Observation) -> String {
    let first = find(seen, &Backups::default()).into_iter().find(|problem| problem.id != KnownBugs);
    let text = first.map(|it| format!("{:?}: {} | {}", it.id, it.next, it.if_lost.unwrap_or_default()));
    text.unwrap_or_default().replace(" a -n db", "").replace(" -n db", "").trim_end_matches(" | ").to_owned()
}

#[test]
fn trouble_with_nodes_has_a_way_out() {
    let start = |node: &str, lost: &str| {
        format!("NodeDown: start {node} again, or reconnect it: no data is lost then | rqchart recover {lost}")
    };
    let outage = || spread().without_leader().with_dead_node(0);
    let attaching = spread()
        .with_down(&[2], Phase::Pending, "")
        .with(&[2], |pod| pod.fault = Some(Fault::NotAttached(String::new())));
    let mut pressed = spread();
    pressed.kube_nodes[1].pressure = Some("DiskPressure");
    for (seen, expected) in [
        (spread(), ""),
        (spread().with_dead_node(1), &start("n1", "--lost-node n1")),
        (spread().with_dead_node(1).with_deleted(&[1]), &start("n1", "--lost-node n1")),
        (outage().with_dead_node(2), &start("n0", "--lost-node n0 --lost-node n2")),
        (outage().with_deleted(&[1]), "PodPending: rqchart recover"),
        (outage().with_deleted(&[1]).with(&[1], |pod| pod.has_volume = false), &start("n0", "--lost-node n0")),
        (outage().with_cordon(1).with_deleted(&[1]), "NodeCordoned: kubectl uncordon n1"),
        (spread().with(&[1], |pod| (pod.state, pod.is_unreachable) = (None, true)), "NodeSilent: kubectl get node n1"),
        (
            spread().with_down(&[0], Phase::Running, ""),
            "LeaderSilent: ask again in a minute. If it lasts, repair the kubelet or the network on the node of a-0",
        ),
        (spread().with_cordon(1), "NodeCordoned: rqchart recover --move a-1"),
        (pressed, "NodePressure: rqchart recover --move a-1"),
        (spread().with_cordon(1).with_deleted(&[1]), "NodeCordoned: kubectl uncordon n1 | rqchart recover --move a-1"),
        (
            spread().with_zonal_disks().with_dead_node(1).with_deleted(&[1]),
            "VolumeUnreachable: bring back or add a node in the zone z1 | rqchart recover --rebuild a-1",
        ),
        (attaching, "VolumeNotAttached: kubectl wait pod/a-2 --for=condition=Ready --timeout=8m"),
        (healthy(3, 0).on_nodes(&[0, 1, 1]), "OneNode: rqchart recover --move a-2"),
        (
            healthy(3, 0).on_nodes(&[0, 1, 1]).with_cordon(2).with_cordon(3),
            "OneNode: add a node, and then: rqchart recover --move a-2",
        ),
        (healthy(3, 0).on_nodes(&[0, 3, 1]), "OneZone: rqchart recover --move a-1"),
        (healthy(3, 0).on_nodes(&[0, 3, 1]).with_cordon(2), ""),
        (healthy(5, 0).on_nodes(&[0, 0, 1, 1, 2]), ""),
    ] {
        assert_eq!(advice(&seen), expected);
    }
}

#[test]
fn no_advice_needs_a_dead_node() {
    let seen =
        spread().without_leader().with_dead_node(0).with_deleted(&[1]).with(&[0], |pod| pod.is_terminating = true);
    let problems = find(&seen, &Backups::default());
    assert!(problems.iter().all(|problem| !problem.next.starts_with("kubectl")), "{problems:#?}");
    for message in [
        "a-0 is stuck in Terminating on n0, and its volume binds it",
        "a-1 waits behind a-0",
        "the node n0 is NotReady",
    ] {
        assert_eq!(problems.iter().filter(|problem| problem.message.starts_with(message)).count(), 1, "{message}");
    }
}

#[test]
fn a_disk_needs_room_for_a_snapshot() {
    const ENLARGE: &str = "DiskNearlyFull: rqchart apply --reuse-values --set storage.size=1Gi";
    let sized = |[database, free, total, claim]: [u64; 4]| {
        let disk = Disk { total_bytes: total << 20, free_bytes: free << 20 };
        let seen = spread().with_state(&[0, 1, 2], |state| state.database_bytes = database << 20);
        seen.with(&[0, 1, 2], |pod| (pod.disk, pod.volume_bytes) = (Some(disk), Some(claim << 20)))
    };
    let ended = |seen: Observation, pod, fault: Fault| {
        seen.with_down(&[pod], Phase::Failing, "exit code 2")
            .with(&[pod], |pod| (pod.disk, pod.fault) = (None, Some(fault.clone())))
    };
    for (seen, expected) in [
        (sized([150, 70, 352, 400]), &*ENLARGE.replace("1Gi", "2Gi")),
        (sized([150, 1500, 10_000, 10_240]), ""),
        (sized([150, 500, 10_000, 10_240]), "DatabaseLarge: rqchart apply --reuse-values --set storage.size=20Gi"),
        (sized([150, 70, 90_000, 400]), "DiskNearlyFull: rqchart recover --move a-0"),
        (ended(sized([10, 300, 352, 400]), 1, Fault::FullDisk), ENLARGE),
        (ended(spread(), 1, Fault::CannotOpenData(String::new())), "DataDamaged: rqchart recover --rebuild a-1"),
        (cluster("IXX", None).0, "DataDamaged: rqchart status --rows"),
        (cluster("IIA", None).0, "AheadOfLeader: rqchart status --rows"),
        (cluster("IIB", None).0, "CannotCatchUp: rqchart recover"),
        (spread().with(&[1], |pod| pod.fault = Some(Fault::DamagedSnapshot)), "DataDamaged: rqchart status --rows"),
        (ended(healthy(1, 0), 0, Fault::CannotOpenData(String::new())), "DataDamaged: rqchart status --rows"),
    ] {
        assert_eq!(advice(&seen), expected);
    }
}

#[test]
fn disks_are_enlarged_before_a_recovery_is_finished() {
    let mut seen = spread().with_down(&[1], Phase::Failing, "").with(&[1], |pod| pod.fault = Some(Fault::FullDisk));
    seen.sets[0].recovering = Some("a-0".to_owned());
    assert_eq!(advice(&seen), "DiskNearlyFull: rqchart apply --reuse-values --set storage.size=1Gi");
}

#[test]
fn a_lack_of_memory_comes_before_the_lost_quorum() {
    let killed = |seen: Observation, database_bytes| {
        seen.with(&[0, 1, 2], |pod| {
            (pod.memory_limit, pod.fault) = (Some(1 << 30), Some(Fault::OutOfMemory { database_bytes }));
        })
    };
    let down = |readers| healthy(3, readers).without_leader().with_down(&[0, 1, 2], Phase::Failing, "OOMKilled");
    assert_eq!(kinds(&killed(down(0), None))[..2], [OutOfMemory, QuorumLost]);
    for (database, size) in [(None, 4), (Some(1 << 20), 2), (Some(1 << 30), 11)] {
        let expected = format!("OutOfMemory: rqchart apply --reuse-values --set resources.limits.memory={size}Gi");
        assert_eq!(advice(&killed(down(0), database)), expected);
    }
    let with_reader = killed(down(1), None).with(&[3], |pod| pod.memory_limit = Some(1 << 29));
    assert!(advice(&with_reader).ends_with("memory=4Gi --set readers.resources.limits.memory=4Gi"));
    let recovered = &find(&killed(healthy(3, 0), None), &Backups::default())[0];
    assert_eq!((recovered.id, recovered.is_error), (OutOfMemory, false));
}

#[test]
fn advice_names_the_container_of_rqlited_behind_a_proxy() {
    let mut seen =
        healthy(1, 0).with_down(&[0], Phase::Failing, "").with(&[0], |pod| pod.has_other_first_container = true);
    assert_eq!(advice(&seen), "QuorumLost: kubectl logs a-0 -c rqlite");
    seen.sets[0].has_claims = false;
    (seen.pods[0].memory_limit, seen.pods[0].fault) =
        (Some(1 << 30), Some(Fault::OutOfMemory { database_bytes: None }));
    assert!(advice(&seen).contains(r#"{"name":"rqlite","resources":{"limits":{"memory":"4Gi"}}}"#));
}

#[test]
fn a_stack_overflow_is_named_also_after_the_pods_have_returned() {
    let crashed = |mut seen: Observation| {
        seen.sets[0].extra_variables = vec!["TZ".to_owned()];
        seen.with(&[0, 1], |pod| pod.fault = Some(Fault::StackOverflow))
    };
    let down = crashed(healthy(3, 0).without_leader().with_down(&[0, 1], Phase::Failing, ""));
    for (seen, is_error) in [(down, true), (crashed(healthy(3, 0)), false)] {
        let setting = "extraEnv[1].name=RQCHART_THREAD_STACKS,extraEnv[1].value=large";
        assert_eq!(advice(&seen), format!("StackOverflow: rqchart apply --reuse-values --set '{setting}'"));
        assert_eq!(find(&seen, &Backups::default())[0].is_error, is_error);
    }
}

#[test]
fn a_download_and_a_deadlock_come_first() {
    let forming = healthy(3, 0).without_leader().with_empty_disks(&[0, 1, 2]);
    assert_eq!(kinds(&forming.with(&[0], |pod| pod.fault = Some(Fault::Transfer(String::new())))), [Downloading]);
    let locked = |seen: Observation, is_over| seen.with(&[1], |pod| pod.fault = Some(Fault::Deadlock { is_over }));
    assert_eq!(kinds(&locked(healthy(3, 0).with_down(&[1], Phase::Running, ""), false))[..2], [Deadlock, PodNotReady]);
    assert!(!find(&locked(healthy(3, 0), true), &Backups::default())[0].is_error);
}

#[test]
fn a_failed_start_names_its_setting_or_quotes_the_log() {
    let exits = |line: &str| Fault::Exits { container: None, lines: vec!["earlier".to_owned(), line.to_owned()] };
    for (fault, expected) in [
        (exits("failed to create extension store: mkdir /rqlite/file/data: permission denied"), "fsGroup"),
        (exits("flag provided but not defined: -a"), "extraArgs"),
        (exits("failed to get credential store: unexpected EOF"), "auth.existingSecret"),
        (exits("failed to start HTTP server: tls: failed to find any PEM data"), "tls.client"),
        (exits("something new"), "earlier | something new"),
        (Fault::Blocked("ImagePullBackOff: no such image".to_owned()), "image.pullSecrets"),
        (Fault::Blocked("FailedCreate: pods \"a-0\" is forbidden: exceeded quota: b".to_owned()), "raise the quota"),
        (Fault::Blocked("FailedCreate: pods \"quota-db-0\" is forbidden: by a policy".to_owned()), "refuses to create"),
        (exits("clustering failure: no answer from extension-db-0"), "can't join"),
        (Fault::Restore("not a database".to_owned()), "the setting restore"),
    ] {
        let seen = healthy(1, 0).with_down(&[0], Phase::Failing, "").with(&[0], |pod| pod.fault = Some(fault.clone()));
        let problems = find(&seen, &Backups::default());
        assert!(format!("{} {}", problems[0].message, problems[0].next).contains(expected), "{problems:#?}");
        assert_eq!((problems[1].id, &problems[1].next), (QuorumLost, &problems[0].next));
    }
}

#[test]
fn pods_that_refuse_the_login_are_no_outage() {
    let refuse = |pod: &mut SeenPod| (pod.state, pod.lacks_login) = (None, true);
    for pods in [&[0, 1][..], &[2], &[0, 1, 2]] {
        let seen = healthy(3, 0).with(pods, refuse);
        assert!(kinds(&seen).iter().all(|kind| *kind == KnownBugs), "{pods:?}");
        let problem = logins::find(&seen, &[]).unwrap();
        assert!(problem.is_error && problem.message.contains("Don't restart a pod without its Secret"), "{problem:?}");
    }
    let unready = healthy(3, 0).with_down(&[2], Phase::Running, "not Ready").with(&[2], refuse);
    assert_eq!((kinds(&unready)[0], logins::find(&unready, &[])), (PodNotReady, None));
}
