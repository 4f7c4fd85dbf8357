//! Decides whether a step may go on: whether the cluster keeps its quorum, and its pods have caught up.

use rqchart_core::internal::quorum::majority;

use crate::error::{Error, Result};
use crate::observe::observation::{Observation, SeenPod};

/// Checks that there is a leader, and that some pods are Ready members that have caught up.
pub(crate) fn check_pods(seen: &Observation, is_needed: impl Fn(&SeenPod) -> bool) -> Result<()> {
    check_leader(seen)?;
    let trouble = |pod: &SeenPod| {
        if pod.unready.is_some() || !seen.is_in_contact(&pod.name) {
            return Some(format!("{} isn't a working member: {}", pod.name, pod.trouble()));
        }
        (seen.lag(pod) != Some(0)).then(|| format!("{} hasn't caught up", pod.name))
    };
    let first = seen.pods.iter().filter(|pod| pod.is_wanted && is_needed(pod)).find_map(trouble);
    first.map_or(Ok(()), |it| Err(Error::failed(it)))
}

/// Checks that there is one leader, and that a quorum follows it.
pub(crate) fn check_quorum(seen: &Observation) -> Result<()> {
    check_leader(seen)?;
    let (up, all) = seen.working_voters().unwrap_or_default();
    if up * 2 > all {
        return Ok(());
    }
    Err(Error::failed(format!("only {up} of {all} voters work, which is no quorum")))
}

/// Checks that a quorum is left without some pods. If they come back, a cluster that can spare no voter may pause instead.
pub(crate) fn check_stop(seen: &Observation, pods: &[String], come_back: bool) -> Result<()> {
    let (voters, up) = voters(seen, &[])?;
    if come_back && up.len() == voters { Ok(()) } else { check_majority(voters, &up, pods) }
}

/// Checks that the other members have a quorum without one.
pub(crate) fn check_removal(seen: &Observation, member: &str) -> Result<()> {
    let (voters, up) = voters(seen, &[member])?;
    check_majority(voters, &up, &[member.to_owned()])
}

/// Returns the number of voters apart from some, and those among them that have caught up.
fn voters<'a>(seen: &'a Observation, except: &[&str]) -> Result<(usize, Vec<&'a str>)> {
    check_leader(seen)?;
    let members = seen.leader().into_iter().flat_map(|(_, leader)| leader.voters());
    let voters: Vec<_> = members.map(|voter| voter.id.as_str()).filter(|id| !except.contains(id)).collect();
    let is_up =
        |id: &&str| seen.is_in_contact(id) && seen.pod(id).is_some_and(|pod| pod.is_wanted && seen.lag(pod) == Some(0));
    Ok((voters.len(), voters.into_iter().filter(is_up).collect()))
}

fn check_majority(voters: usize, up: &[&str], without: &[String]) -> Result<()> {
    let left = up.iter().filter(|id| !without.iter().any(|pod| pod == *id)).count();
    if left >= majority(voters.try_into().unwrap_or(u32::MAX)) as usize {
        return Ok(());
    }
    let pods = without.join(", ");
    Err(Error::failed(format!(
        "without {pods}, only {left} of {voters} voters would be up to date, which is no quorum"
    )))
}

fn check_leader(seen: &Observation) -> Result<()> {
    match seen.leaders().count() {
        1 => Ok(()),
        0 => {
            let reason = seen.check_joined(|_| true).err().map(|error| format!("; {error}"));
            Err(Error::failed(format!("there is no leader{}", reason.unwrap_or_default())))
        }
        _ => Err(Error::failed("several pods lead")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::observation::Phase;
    use crate::observe::observation::examples::healthy;

    fn pods(names: &[&str]) -> Vec<String> {
        names.iter().map(ToString::to_string).collect()
    }

    #[test]
    fn pods_stop_only_while_a_quorum_that_has_caught_up_stays() {
        let one_down = |voters| healthy(voters, 0).with_down(&[1], Phase::Failing, "");
        assert!(check_stop(&healthy(5, 0), &pods(&["a-3", "a-4"]), false).is_ok());
        assert!(check_stop(&one_down(5), &pods(&["a-3", "a-4"]), false).is_err());
        assert!(check_stop(&one_down(3), &pods(&["a-2"]), true).is_err());
        assert!(check_stop(&one_down(3), &pods(&["a-1"]), true).is_ok());
        assert!(
            check_stop(&healthy(3, 0).with_state(&[1], |state| state.applied_index = 99), &pods(&["a-2"]), true)
                .is_err()
        );
        assert!(check_stop(&healthy(3, 0).without_leader(), &pods(&["a-2"]), true).is_err());
        // One of two voters may restart, but must be removed before it goes for good.
        assert!(check_stop(&healthy(2, 0), &pods(&["a-1"]), true).is_ok());
        assert!(check_stop(&healthy(2, 0), &pods(&["a-1"]), false).is_err());
    }

    #[test]
    fn members_are_removed_only_if_the_others_have_a_quorum() {
        let seen = healthy(3, 0).with_down(&[1], Phase::Failing, "");
        assert!(check_removal(&seen, "a-1").is_ok() && check_removal(&seen, "a-2").is_err());
        assert!(check_removal(&healthy(2, 0), "a-1").is_ok() && check_removal(&healthy(1, 0), "a-0").is_err());
    }

    #[test]
    fn a_ready_pod_must_also_follow_the_leader_and_have_its_log() {
        let error = |seen: Observation| check_pods(&seen, |pod| pod.set == "a").map_err(|error| error.to_string());
        assert_eq!(error(healthy(3, 1).with_down(&[3], Phase::Failing, "")), Ok(()));
        assert_eq!(
            error(healthy(3, 0).with_state(&[2], |state| state.applied_index = 1)),
            Err("a-2 hasn't caught up".to_owned())
        );
        assert!(error(healthy(3, 0).with_empty_disks(&[2])).unwrap_err().contains("it has no data"));
    }
}
