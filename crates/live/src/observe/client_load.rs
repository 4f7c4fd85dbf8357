//! Finds out how clients load a cluster: a transaction that stays open, a changed pragma, a throttled CPU, and repeated elections.

use std::time::Duration;

use futures_util::future::join_all;
use k8s_openapi::jiff::{SignedDuration, Timestamp};
use kube::api::LogParams;
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, millis};
use tokio::time::{sleep, timeout};

use crate::connect::release::Release;
use crate::connect::rqlite::{Node, NodeState};
use crate::observe::gather::LiveObservation;
use crate::observe::observation::{Phase, SeenPod};

const CPU_SCRIPT: &str = include_str!("throttling.sh");
/// A throttled container also takes long to start a command.
const PATIENCE: Duration = Duration::from_secs(12);
/// A state lasts if each of so many looks finds it.
const LOOKS: u32 = 15;
const BETWEEN_LOOKS: Duration = Duration::from_millis(200);
/// How far back elections count.
pub(crate) const ELECTION_WINDOW: SignedDuration = SignedDuration::from_mins(10);
/// Elections up to this long after the start of a voter belong to that start.
const SETTLING: SignedDuration = SignedDuration::from_secs(30);
/// A new cluster has this term, so it has had no other election.
const FIRST_TERM: u64 = 2;

/// What can't be read, such as without RBAC permission, counts as no load.
#[derive(Debug, Clone, Default)]
pub(crate) struct ClientLoad {
    pub(crate) has_lasting_transaction: bool,
    /// The pods in which `foreign_keys` stays different from their setting.
    pub(crate) changed_foreign_keys: Vec<String>,
    /// The leader, or without one any voter, that is at its CPU limit.
    pub(crate) throttled: Option<Throttled>,
    /// How often the leader's log has named a new leader lately, since the last start of a voter.
    pub(crate) elections: usize,
}

#[derive(Debug, Clone)]
pub(crate) struct Throttled {
    pub(crate) pod: String,
    pub(crate) limit_millis: u64,
}

impl Release {
    pub(crate) async fn client_load(&self, current: &LiveObservation) -> ClientLoad {
        let (transaction, changed_foreign_keys, throttled, elections) = tokio::join!(
            has_lasting_transaction(current),
            Box::pin(changed_foreign_keys(current)),
            self.throttled(current),
            self.elections(current)
        );
        ClientLoad {
            has_lasting_transaction: transaction,
            changed_foreign_keys,
            throttled,
            elections: elections.unwrap_or(0),
        }
    }

    async fn throttled(&self, current: &LiveObservation) -> Option<Throttled> {
        let leader = current.seen.leader().map(|(pod, _)| &pod.name);
        let is_asked = |pod: &&SeenPod| {
            pod.may_vote
                && pod.phase == Phase::Running
                && !pod.is_unreachable
                && leader.is_none_or(|it| *it == pod.name)
        };
        let asked: Vec<_> =
            current.seen.pods.iter().filter(is_asked).map(|pod| self.throttling(current, &pod.name)).collect();
        join_all(asked).await.into_iter().flatten().next()
    }

    async fn throttling(&self, current: &LiveObservation, pod: &str) -> Option<Throttled> {
        let container = current.pods.iter().find(|it| it.name == pod)?.as_pod().container(&self.voters().container);
        let limit_millis = millis(&container.json()["resources"]["limits"]["cpu"])?.try_into().ok()?;
        let answer = self.api.run(self.container_of(pod), CPU_SCRIPT, &[], PATIENCE).await.ok()?;
        (answer.trim() == "throttled").then(|| Throttled { pod: pod.to_owned(), limit_millis })
    }

    async fn elections(&self, current: &LiveObservation) -> Option<usize> {
        let (seen, container) = (&current.seen, &self.voters().container);
        let (witness, _) = seen.leader().or(seen.states().next()).filter(|(_, it)| it.last_entry.0 > FIRST_TERM)?;
        let voters = seen.pods.iter().filter(|pod| pod.may_vote && pod.is_wanted);
        let starts = voters.map(|pod| started_at(current.pods.iter().find(|it| it.name == pod.name)?, container));
        let settled = starts.collect::<Option<Vec<_>>>()?.into_iter().max()?.checked_add(SETTLING).ok()?;
        let since = settled.max(seen.time.checked_sub(ELECTION_WINDOW).ok()?);
        let params = LogParams {
            container: Some(container.clone()),
            since_time: Some(Some(since).filter(|since| *since < seen.time)?),
            tail_lines: Some(5000),
            ..LogParams::default()
        };
        let log = timeout(PATIENCE / 4, self.api.log_with(&witness.name, &params)).await.ok()?.ok()?;
        Some(log.lines().filter(|line| line.starts_with("[store] ") && line.ends_with(" is now Leader")).count())
    }
}

/// Returns `None` if the container doesn't run.
fn started_at(pod: &Manifest, container: &str) -> Option<Timestamp> {
    pod.as_pod().container_status(container).json()["state"]["running"]["startedAt"].as_str()?.parse().ok()
}

pub(crate) async fn has_lasting_transaction(current: &LiveObservation) -> bool {
    let Ok((leader, state)) = current.leader() else { return false };
    lasts(leader, state, |state| state.open_transaction).await
}

/// A migration can turn foreign keys off for a moment.
async fn changed_foreign_keys(current: &LiveObservation) -> Vec<String> {
    let pods = current.seen.states().filter(|(_, state)| state.has_data());
    let looks = pods.map(|(pod, state)| async move {
        let differs = |state: &NodeState| state.checks_foreign_keys != pod.checks_foreign_keys;
        lasts(current.node(&pod.name).ok()?, state, differs).await.then(|| pod.name.clone())
    });
    join_all(looks.collect::<Vec<_>>()).await.into_iter().flatten().collect()
}

/// rqlited doesn't say since when a state holds, so this looks for three seconds whether it ends.
pub(crate) async fn lasts(node: &Node, first: &NodeState, holds: impl Fn(&NodeState) -> bool) -> bool {
    if !holds(first) {
        return false;
    }
    for _ in 0..LOOKS {
        sleep(BETWEEN_LOOKS).await;
        match timeout(PATIENCE / 4, node.state()).await {
            Ok(Ok(state)) if !holds(&state) => return false,
            Ok(Ok(_)) => {}
            _ => break,
        }
    }
    true
}
