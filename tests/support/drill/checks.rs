//! The checks at the end of every drill. They look once and never wait.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use super::cluster::{Cluster, Failure, Log, Outcome, Pod, SetRole};
use super::http::{RAFT_PORT, RQLITE_PORT, Request};
use super::manifests::MAX_VOTERS;
use super::rqlite::{self, Member};
use super::tls::Tls;
use super::watch::Observations;

/// The limit for one answer.
const TIMEOUT: Duration = Duration::from_secs(5);

/// What rqlited logs when it bootstraps a new cluster: alone, or after enough others have notified it. The last is from a restore.
const BOOTSTRAP_LOGS: [&str; 3] =
    ["bootstrapping single new node", "cluster bootstrap successful", "start.sh: node auto-restored"];

/// Checks that every pod reports the same members: exactly the pods, with one leader. Pods below [`MAX_VOTERS`] vote, others and
/// readers don't.
///
/// # Errors
/// When a pod reports something else.
pub fn members(cluster: &dyn Cluster, replicas: u32, readers: u32) -> Outcome {
    let mut views = BTreeMap::new();
    for (name, set) in [("pod", cluster), ("reader", &*cluster.readers())] {
        // A pod that is not scheduled yet has no address.
        for Pod { ordinal, .. } in set.pods().into_iter().filter(|pod| pod.address.is_some()) {
            let view = rqlite::members(set, ordinal).map_err(|f| f.context(format!("{name} {ordinal}")))?;
            views.insert((name, ordinal), view);
        }
    }
    for ((name, ordinal), view) in &views {
        check_members(view, replicas, readers)
            .map_err(|failure| failure.context(format!("reported by {name} {ordinal}")))?;
    }
    let leaders: BTreeSet<_> = views.values().flatten().filter(|m| m.leader).map(|m| &m.id).collect();
    if leaders.len() == 1 { Ok(()) } else { Err(Failure::new(format!("leaders: {leaders:?}"))) }
}

fn check_members(view: &[Member], replicas: u32, readers: u32) -> Outcome {
    let found: BTreeMap<_, _> = view.iter().map(|member| (member.pod(), member.voter)).collect();
    let pods = (0..replicas).map(|o| (Some((SetRole::Voters, o)), o < MAX_VOTERS));
    let pool = (0..readers).map(|o| (Some((SetRole::Readers, o)), false));
    let expected: BTreeMap<_, _> = pods.chain(pool).collect();
    if found == expected && view.len() == expected.len() {
        return Ok(());
    }
    let expected = format!("{replicas}, the first {MAX_VOTERS} as voters, and {readers} readers");
    Err(Failure::new(format!("members {view:?}, expected {expected}")))
}

/// Checks that every pod has all acknowledged rows in its own database.
///
/// # Errors
/// When a pod lacks a row.
pub fn rows(cluster: &dyn Cluster, replicas: u32, acknowledged: &BTreeSet<u64>) -> Outcome {
    if acknowledged.is_empty() {
        return Err(Failure::new("no row was ever acknowledged"));
    }
    for ordinal in 0..replicas {
        let found = rqlite::row_ids(cluster, ordinal).map_err(|f| f.context(format!("pod {ordinal}")))?;
        let lost: Vec<_> = acknowledged.difference(&found).take(5).collect();
        if !lost.is_empty() {
            let count = acknowledged.difference(&found).count();
            let text = format!("pod {ordinal} lost {count} of {} acknowledged rows: {lost:?}…", acknowledged.len());
            return Err(Failure::new(text));
        }
        rqlite::check_bulk(cluster, ordinal).map_err(|f| f.context(format!("pod {ordinal}")))?;
    }
    Ok(())
}

/// Checks that there never was a second cluster.
///
/// # Errors
/// When there was one.
pub fn one_cluster(seen: &Observations) -> Outcome {
    match seen.second_cluster.first() {
        None => Ok(()),
        Some(first) => Err(Failure::new(format!("{first} (seen {} times)", seen.second_cluster.len()))),
    }
}

/// Checks that no reader was ever the leader.
///
/// # Errors
/// When one was.
pub fn readers_never_lead(seen: &Observations) -> Outcome {
    match seen.first_leader {
        None => Ok(()),
        Some(ordinal) => Err(Failure::new(format!("reader {ordinal} was the leader"))),
    }
}

/// Checks in the logs how many clusters were bootstrapped. A second cluster may be gone before anything else shows it.
///
/// # Errors
/// When there were more or fewer.
pub fn bootstraps(count: usize, logs: &[Log]) -> Outcome {
    let nodes: Vec<_> = logs
        .iter()
        .flat_map(|log| log.text.lines().map(move |line| (&log.name, line)))
        .filter(|(_, line)| BOOTSTRAP_LOGS.iter().any(|text| line.contains(text)))
        .map(|(name, _)| name.as_str())
        .collect();
    if nodes.len() == count { Ok(()) } else { Err(Failure::new(format!("clusters were bootstrapped by {nodes:?}"))) }
}

/// Checks that no container restarted more often than the drill explains. `allowed` has restarts by pod uid.
///
/// # Errors
/// When one did.
pub fn no_restarts(pods: &[Pod], allowed: &BTreeMap<String, u32>) -> Outcome {
    let unexpected: Vec<_> = pods
        .iter()
        .filter(|pod| pod.restarts > allowed.get(&pod.uid).copied().unwrap_or_default())
        .map(|pod| format!("pod {}: {} restarts", pod.ordinal, pod.restarts))
        .collect();
    if unexpected.is_empty() { Ok(()) } else { Err(Failure::new(unexpected.join(", "))) }
}

/// How many zombies a pod may have. A probe that its kubelet kills can leave some.
const MAX_ZOMBIES: usize = 10;

/// Checks that probes leave no zombies. Process 1 is rqlited, which only waits for processes that it started itself, and a pod
/// has a limited number of processes.
///
/// # Errors
/// When a pod has more than killed probes explain.
pub fn no_zombies(cluster: &dyn Cluster) -> Outcome {
    for Pod { ordinal, .. } in cluster.pods() {
        let states = cluster.exec(ordinal, &["sh", "-c", "cat /proc/[0-9]*/status 2>/dev/null; true"])?;
        let zombies = states.lines().filter(|line| line.starts_with("State:") && line.contains("zombie")).count();
        if zombies > MAX_ZOMBIES {
            return Err(Failure::new(format!("pod {ordinal} has {zombies} zombies")));
        }
    }
    Ok(())
}

/// Checks that the pods of a secured release refuse clients without a certificate on both ports, and without a user.
///
/// # Errors
/// When a pod accepts one.
pub fn strangers_refused(cluster: &dyn Cluster) -> Outcome {
    let Some(credentials) = cluster.credentials() else { return Ok(()) };
    let (no_certificate, no_user) = (Tls::blind()?, credentials.client_without_user()?);
    for pod in cluster.pods() {
        let address = pod.address.ok_or_else(|| Failure::new(format!("pod {} has no address", pod.ordinal)))?;
        for (port, name) in [(RQLITE_PORT, "HTTP"), (RAFT_PORT, "Raft")] {
            if !no_certificate.is_refused((address, port).into(), TIMEOUT)? {
                return Err(Failure::new(format!("pod {}: {name} requires no certificate", pod.ordinal)));
            }
        }
        let answer = no_user.send((address, RQLITE_PORT).into(), &Request::get("/status", TIMEOUT))?;
        if answer.status != 401 {
            return Err(Failure::new(format!(
                "pod {} answers {} to a client without a user",
                pod.ordinal, answer.status
            )));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn member(id: &str, voter: bool) -> Member {
        Member { id: id.to_owned(), voter, leader: id == "db-0" }
    }

    #[test]
    fn members_are_exactly_the_pods() {
        let two = [member("db-0", true), member("db-1", true)];
        assert!(check_members(&two, 2, 0).is_ok());
        assert!(check_members(&two, 3, 0).is_err());
        assert!(check_members(&two, 1, 0).is_err());
        assert!(check_members(&[member("db-0", true), member("db-1", false)], 2, 0).is_err());
    }

    #[test]
    fn the_sixth_pod_does_not_vote() {
        let six: Vec<_> = (0..6).map(|o| member(&format!("db-{o}"), o < 5)).collect();
        assert!(check_members(&six, 6, 0).is_ok());
    }

    #[test]
    fn a_reader_never_votes() {
        let with = |voter| [member("db-0", true), member("db-readers-0", voter)];
        assert!(check_members(&with(false), 1, 1).is_ok());
        assert!(check_members(&with(true), 1, 1).is_err());
        assert!(check_members(&with(false), 1, 0).is_err());
        assert!(check_members(&with(false), 2, 0).is_err());
    }

    #[test]
    fn a_second_bootstrap_is_an_error() {
        let log = |text: &str| Log { name: "db-0".to_owned(), text: text.to_owned() };
        let bootstrapped = || log("cluster bootstrap successful, servers: …");
        assert!(bootstraps(1, &[bootstrapped(), log("joined")]).is_ok());
        assert!(bootstraps(1, &[bootstrapped(), log("bootstrapping single new node")]).is_err());
        assert!(bootstraps(1, &[log("joined")]).is_err());
    }
}
