use super::*;
use crate::observation::Phase;
use crate::observation::examples::healthy;

/// Returns `SURVIVOR > LEADER`, or the error.
fn decided(seen: &Observation, choice: Option<&str>) -> String {
    match recovery(seen, choice).map(|recovery| recovery.action) {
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
fn a_rebuild_needs_a_majority_that_agrees_without_the_pod() {
    let decide = |seen: &Observation, equal: &[&str]| {
        let rows = Comparison { equal: equal.iter().map(|pod| (*pod).to_owned()).collect(), ..Comparison::default() };
        let decided = check_rebuild(seen, "a-1").and_then(|()| rebuild(seen, "a-1", &rows));
        decided.map_or_else(|error| error.to_string(), |recovery| format!("{:?}", recovery.action))
    };
    let by_hand = healthy(3, 0).with(&[1], |pod| pod.claim.as_mut().unwrap().is_provisioned = false);
    for (seen, equal, expected) in [
        (healthy(3, 0), &["a-0", "a-2"][..], "Rebuild"),
        (healthy(3, 0).with_down(&[1], Phase::Failing, ""), &["a-0", "a-2"], "Rebuild"),
        (healthy(3, 0), &["a-0", "a-1", "a-2"], "a-1 works and has the same rows"),
        (healthy(3, 0), &["a-0", "a-1"], "the other voters aren't known"),
        (healthy(3, 1), &["a-0", "r-0"], "the other voters aren't known"),
        (healthy(2, 0), &["a-0"], "without a-1, 1 voters would be left"),
        (healthy(3, 0).with_down(&[2], Phase::Failing, ""), &["a-0"], "without a-1"),
        (healthy(3, 0).without_leader(), &[], "a rebuild needs one leader"),
        (by_hand, &["a-0", "a-2"], "the volume of data-a-1 was made by hand"),
    ] {
        assert!(decide(&seen, equal).starts_with(expected), "{expected}: {}", decide(&seen, equal));
    }
}
