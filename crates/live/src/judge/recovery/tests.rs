use super::*;
use crate::judge::diagnosis::diagnose;
use crate::judge::diagnosis::examples::cluster;
use crate::judge::spare::check_rebuild;
use crate::observe::copies::Copies;
use crate::observe::integrity::Integrity;
use crate::observe::observation::examples::{healthy, spread};
use crate::observe::observation::{Phase, Reach};
use crate::observe::stored_snapshot::Snapshot;

/// Returns `SURVIVOR > LEADER`, or the error.
fn decided(seen: &Observation, choice: Option<&str>) -> String {
    match propose(seen, choice).map(|recovery| recovery.action) {
        Ok(Action::Survive { survivor, leader }) => format!("{survivor} > {leader}"),
        Ok(action) => format!("{action:?}"),
        Err(error) => error.to_string(),
    }
}

fn lost(voters: u32, readers: u32, empty: &[usize]) -> Observation {
    healthy(voters, readers).without_leader().with_empty_disks(empty)
}

#[test]
fn the_newest_log_survives() {
    let log = |entry| move |state: &mut NodeState| state.last_entry = entry;
    assert_eq!(decided(&lost(3, 0, &[0, 1]), None), "a-2 > a-2");
    assert_eq!(decided(&lost(5, 0, &[0, 1, 2]), None), "a-3 > a-3");
    assert_eq!(decided(&lost(5, 0, &[0, 1, 2]).with_state(&[4], log((2, 101))), None), "a-4 > a-4");
    // A longer log of an older term has entries that were never committed.
    assert_eq!(decided(&lost(5, 0, &[0, 1, 2]).with_state(&[4], log((1, 900))), None), "a-3 > a-3");
    assert_eq!(decided(&lost(3, 1, &[0, 1]), None), "a-2 > a-2");
    assert_eq!(decided(&lost(3, 1, &[1, 2]).with_state(&[3], log((2, 101))), None), "r-0 > a-1");
    assert_eq!(decided(&lost(3, 1, &[0, 1, 2]), None), "r-0 > a-0");
    assert_eq!(decided(&healthy(3, 0).moved().with_state(&[1], log((2, 101))), None), "a-1 > a-1");
}

#[test]
fn a_choice_must_not_be_behind() {
    let seen = lost(5, 0, &[0, 1, 2]);
    assert_eq!(decided(&seen, Some("a-4")), "a-4 > a-4");
    assert!(decided(&seen, Some("a-0")).starts_with("a-0 is no pod that answers and has data"));
    let seen = seen.with_state(&[3], |state| state.last_entry = (2, 101));
    assert!(decided(&seen, Some("a-4")).starts_with("a-3 has a newer log"));
}

#[test]
fn a_damaged_pod_is_no_survivor() {
    for (last_index, expected) in [(100, Some("a-4")), (101, None)] {
        let seen = lost(5, 0, &[0, 1, 2]).with_state(&[3], |state| state.last_entry = (2, last_index));
        let mut copies = Copies::unchecked(&seen);
        copies.pods[3].database = Integrity::Damaged("is damaged".to_owned());
        let action = follow_diagnosis(&diagnose(&seen, &copies), propose(&seen, None)).map(|it| it.action);
        let survive = |pod: &str| Action::Survive { survivor: pod.to_owned(), leader: pod.to_owned() };
        assert_eq!(action.ok(), expected.map(survive));
    }
}

#[test]
fn nothing_is_recovered_while_a_quorum_can_return() {
    let down = |seen: Observation, pods: &[usize]| seen.with_down(pods, Phase::Pending, "Unschedulable");
    for (seen, refusal) in [
        (healthy(3, 0), "a-0 leads"),
        (healthy(3, 0).with_state(&[1], |state| state.is_leader = true), "there are several leaders"),
        (lost(3, 0, &[]), "a majority has its data"),
        (lost(3, 0, &[0, 1, 2]), "no pod has any data"),
        (lost(3, 0, &[]).scaled_to_one(), "the deleted pods still have their data"),
        (down(lost(3, 0, &[]), &[1, 2]), "these voters don't answer"),
        (down(lost(5, 0, &[0, 1, 2]), &[3]), "these voters don't answer"),
        (down(healthy(3, 0).moved(), &[1, 2]), "these voters don't answer"),
    ] {
        assert!(decided(&seen, None).starts_with(refusal), "{refusal}: {}", decided(&seen, None));
    }
    // In an ordered formation, the last pod waits for a leader.
    assert_eq!(decided(&healthy(3, 0).moved().with_down(&[2], Phase::Missing, "missing"), None), "a-0 > a-0");
    let without_volumes = down(lost(3, 0, &[]), &[1, 2]).with(&[1, 2], |pod| pod.has_volume = false);
    assert_eq!(decided(&without_volumes, None), "a-0 > a-0");
}

#[test]
fn an_interrupted_repair_is_finished() {
    let mut seen = healthy(3, 0);
    seen.sets[0].recovering = Some("a-2".to_owned());
    assert_eq!(decided(&seen, None), "Finish");
}

#[test]
fn a_rebuild_needs_a_quorum_and_the_right_rows_without_the_pod() {
    let decide = |(seen, copies): &(Observation, Copies)| match rebuild(&diagnose(seen, copies), "a-1") {
        Ok(Recovery { action: Action::Rebuild(_, Refill { source, rivals, .. }), suspects, .. }) => {
            format!("from {source}, or {rivals:?}; {suspects:?}")
        }
        other => other.unwrap_err().to_string(),
    };
    for (pattern, expected) in [
        ("IOI", r#"from a-0, or Some(["a-2"]); []"#),
        ("IXI", "from a-0"),
        ("I-I", "from a-0"),
        ("IMI", "from a-0"),
        ("DDI", r#"from a-2, or None; ["a-0", "a-1"]"#),
        ("SOI", r#"from a-2, or None; ["a-0"]"#),
        ("SOS", "no other voter has an intact snapshot"),
        ("III", "a-1 works and has the same rows"),
        ("IIO", "the other voters aren't known"),
        ("DID", "the other voters aren't known"),
        ("DME", "the other voters aren't known"),
        ("IOE+I", "the other voters aren't known"),
        ("IO", "without a-1, 1 voters would be left"),
        ("IO-", "without a-1"),
        ("IOB", "without a-1"),
        ("IX-", "this repair needs one leader"),
    ] {
        let found = decide(&cluster(pattern, Some("a-1")));
        assert!(found.starts_with(expected), "{pattern}: {found}");
    }
    let (seen, copies) = cluster("IOI", None);
    let by_hand = seen.with(&[1], |pod| pod.claim.as_mut().unwrap().is_provisioned = false);
    assert!(decide(&(by_hand, copies)).starts_with("the volume of data-a-1 was made by hand"));
}

#[test]
fn an_unfinished_rebuild_gets_another_leader_if_this_one_cannot_send_its_snapshot() {
    let (mut seen, mut copies) = cluster("SIB", None);
    (seen.sets[0].recovering, seen.pods[2].failed_snapshots) = (Some("a-2".to_owned()), 0);
    copies.pods[0].snapshot = Snapshot::Checked(Integrity::Damaged("is damaged".to_owned()));
    let recovery = follow_diagnosis(&diagnose(&seen, &copies), propose(&seen, None)).unwrap();
    assert_eq!(recovery.action, Action::Lead("a-1".to_owned()));
}

#[test]
fn a_repair_waits_for_its_own_pod_but_not_for_another_damaged_one() {
    let (mut seen, _) = cluster("IIIXI", None);
    for (repaired, is_done) in [("a-3", false), ("a-4", true)] {
        seen.sets[0].recovering = Some(repaired.to_owned());
        assert_eq!(check_done(&seen, &Action::Finish).is_ok(), is_done, "{repaired}");
    }
    assert!(check_done(&cluster("IIB", None).0, &Action::Finish).is_err());
}

#[test]
fn only_pods_that_wait_behind_a_stuck_one_are_started() {
    let outage = || spread().without_leader().with_dead_node(0);
    assert_eq!(decided(&outage().with_deleted(&[1, 2]), None), r#"Start(["a-1", "a-2"])"#);
    assert_eq!(decided(&spread().with_dead_node(1).with_deleted(&[2]), None), r#"Start(["a-2"])"#);
    assert!(decided(&spread().with_deleted(&[1, 2]), None).starts_with("a-0 leads"));
    let refusal = decided(&outage().with_dead_node(1).with_deleted(&[1]), None);
    assert!(refusal.ends_with("--lost-node n0 --lost-node n1") && !refusal.contains("delete"), "{refusal}");
}

#[test]
fn only_local_disks_of_nodes_that_are_off_are_given_up() {
    let decide = |seen: &Observation, nodes: &str, reachable: &[String]| {
        let nodes: Vec<_> = nodes.split(' ').map(str::to_owned).collect();
        match give_up(seen, &nodes, reachable) {
            Ok(Recovery { action: Action::GiveUp(loss), risks, .. }) => {
                format!(
                    "[{}] {}",
                    loss.claims.into_iter().map(|(name, _)| name).collect::<Vec<_>>().join(" "),
                    risks[0]
                )
            }
            other => other.unwrap_err().to_string(),
        }
    };
    let one = |seen: Observation| seen.with_dead_node(1);
    let two = |seen: Observation| one(seen).with_dead_node(0).without_leader();
    for (seen, nodes, expected) in [
        (one(spread()), "n1", "[data-a-1] If a machine is only cut off"),
        (one(spread().with_zonal_disks()), "n1", "[] If a machine"),
        (one(spread()).with(&[1], |pod| pod.claim.as_mut().unwrap().reach = Reach::Unknown), "n1", "[] If a machine"),
        (one(spread()).without_leader().with_deleted(&[2]), "n1", "[data-a-1] If a machine"),
        (two(spread()), "n0 n1", "[data-a-0 data-a-1] Rows that only the lost disks had"),
        (two(spread()).with_deleted(&[2]), "n0 n1", "[data-a-0 data-a-1] Rows that only the lost disks had"),
        (two(spread().with_zonal_disks()), "n0 n1", "[] If a machine"),
        (one(healthy(1, 0).on_nodes(&[1])), "n1", "[data-a-0] ALL DATA IS LOST"),
        (two(spread()), "n0", "these voters don't answer"),
        (spread().with_down(&[1], Phase::Failing, ""), "n1", "the node n1 isn't known to be down"),
        (spread().with(&[1], |pod| (pod.state, pod.is_unreachable) = (None, true)), "n1", "Kubernetes hasn't marked"),
        (spread().with_dead_node(0), "n0", "n0 isn't off"),
        (one(spread()), "n9", "no pod or volume of the release is on n9"),
    ] {
        let found = decide(&seen, nodes, &[]);
        assert!(found.starts_with(expected), "{expected}: {found}");
    }
    assert!(decide(&one(spread()), "n1", &["a-1".to_owned()]).starts_with("n1 isn't off"));
}

#[test]
fn a_pod_whose_node_has_just_returned_is_waited_for() {
    let outage = || spread().without_leader().with_dead_node(1);
    let is_retryable = |seen| give_up(&seen, &["n1".to_owned()], &[]).unwrap_err().is_retryable();
    assert!(is_retryable(outage().with_down(&[0], Phase::Failing, "ended with Unknown")));
    assert!(!is_retryable(outage().with_dead_node(0)));
}

#[test]
fn a_disk_that_is_still_attached_is_announced_and_awaited() {
    let seen = healthy(3, 0).on_nodes(&[1, 0, 2]).with_zonal_disks().with_dead_node(0);
    let Recovery { notes, action, .. } = give_up(&seen, &["n0".to_owned()], &[]).unwrap();
    assert!(
        notes[0].contains("6 minutes") && notes[1].contains("taint node n0 node.kubernetes.io/out-of-service="),
        "{notes:?}"
    );
    let attaching =
        |pod: &mut SeenPod| (pod.node, pod.fault) = (Some("n3".to_owned()), Some(Fault::NotAttached(String::new())));
    let seen = seen.with_down(&[1], Phase::Pending, "").with(&[1], attaching);
    assert_eq!(check_done(&seen, &action).unwrap_err().to_string(), "a-1 hasn't joined: its disk isn't attached yet");
    assert!(decided(&seen.without_leader().with_empty_disks(&[2]), None).starts_with("these voters don't answer"));
}

#[test]
fn a_pod_moves_to_the_best_place_and_keeps_its_disk_if_it_can() {
    let decide = |seen: &Observation, pod| match plan_move(seen, pod) {
        Ok(plan) => {
            let blocked =
                plan.blockers.iter().map(|it| format!(" {}{}", it.node, if it.covers_zone { "+zone" } else { "" }));
            format!(
                "{}, not on{}.",
                if plan.keeps_disk { "same disk" } else { "new disk" },
                blocked.collect::<String>()
            )
        }
        Err(error) => error.to_string(),
    };
    let crowded = || healthy(3, 0).on_nodes(&[0, 0, 1]).with_zonal_disks();
    for (seen, pod, expected) in [
        (spread(), "a-0", "new disk, not on n0 n1+zone n2+zone."),
        (spread().with_zonal_disks(), "a-0", "same disk"),
        (spread().with_zonal_disks(), "a-1", "new disk, not on n0 n1 n2."),
        (spread().with_cordon(3).with_cordon(0), "a-0", "new disk, not on."),
        (crowded(), "a-1", "new disk, not on n0+zone n1+zone."),
        (crowded().with_cordon(0), "a-1", "same disk"),
        (healthy(1, 0).on_nodes(&[0]).with_zonal_disks(), "a-0", "same disk"),
        (healthy(1, 0).on_nodes(&[0]), "a-0", "the disk of a-0 can't move"),
        (spread().with_zonal_disks().with_dead_node(1), "a-0", "without a-0, 1 voters"),
        (spread().with_dead_node(1), "a-1", "a-1 can't be stopped"),
        (spread().with_cordon(1).with_cordon(2).with_cordon(3), "a-0", "no other node"),
    ] {
        assert!(decide(&seen, pod).starts_with(expected), "{expected}: {}", decide(&seen, pod));
    }
    assert!(check_rebuild(&spread().with_dead_node(1), "a-1").unwrap_err().to_string().ends_with("--lost-node n1"));
}
