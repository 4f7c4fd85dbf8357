//! Keeps clients away from a database that is about to be replaced, and finds out whether they have written anyway.

use std::path::Path;
use std::time::Duration;

use futures_util::FutureExt as _;
use k8s_openapi::api::apps::v1::StatefulSet;
use rqchart::Manifest;

use crate::connect::gate::Reason;
use crate::connect::guard::Guard;
use crate::connect::release::Release;
use crate::connect::rqlite::{Node, NodeState};
use crate::error::{Error, Result, permitted};
use crate::judge::change::ids::CLIENTS_NOT_KEPT_AWAY;
use crate::observe::content::Content;
use crate::observe::download::may_take_snapshot;
use crate::observe::folder::Folder;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::Observation;

/// The clients count as gone if none has written for this long.
const QUIET_PERIOD: Duration = Duration::from_secs(3);

/// How far the leader's Raft log has come.
#[derive(Debug, Clone)]
pub(crate) struct Position {
    leader: String,
    pub(crate) term: u64,
    pub(crate) last_index: u64,
    /// The last entry that has changed the database.
    pub(crate) write_index: u64,
}

impl Position {
    pub(crate) fn new(leader: &Node, state: &NodeState) -> Self {
        let (term, last_index) = state.last_entry;
        Self { leader: leader.pod.clone(), term, last_index, write_index: state.write_index }
    }

    /// Whether nobody has written since. Another leader can count differently, so that proves nothing.
    pub(crate) fn is_unchanged_in(&self, later: &Self) -> bool {
        (&self.leader, self.write_index) == (&later.leader, later.write_index)
    }
}

impl Release {
    /// Closes the Services, and ends the open connections if writes go on. Returns whether the writes have stopped.
    pub(crate) async fn keep_clients_away(&self) -> Result<bool> {
        self.keep_clients_away_with(async { Ok(()) }).await
    }

    /// The same. `before_restart` runs only if pods must restart.
    pub(crate) async fn keep_clients_away_with(
        &self,
        before_restart: impl Future<Output = Result<()>>,
    ) -> Result<bool> {
        let is_closed = self.close_services().await?;
        if self.becomes_quiet().await? {
            return Ok(true);
        }
        // If a GitOps tool has opened the Services, the clients would only connect again.
        let can_help = is_closed && !self.gate().closed().await?.is_empty();
        Ok(can_help && self.end_connections(before_restart).await? && self.becomes_quiet().await?)
    }

    /// Returns whether that was possible.
    pub(crate) async fn close_services(&self) -> Result<bool> {
        let (guard, sets) = self.guard_and_sets().await?;
        self.gate().close(&guard, &sets, Reason::ReplacingData).await
    }

    /// Fails if a Service would stay open, unless the options allow that.
    pub(crate) async fn check_services_can_close(&self) -> Result<()> {
        let (guard, sets) = self.guard_and_sets().await?;
        let gaps = self.gate().gaps(&guard, &sets).await?;
        if gaps.is_empty() { Ok(()) } else { self.options.require_allowed(CLIENTS_NOT_KEPT_AWAY, &gaps.join("\n")) }
    }

    async fn guard_and_sets(&self) -> Result<(Guard, Vec<Manifest>)> {
        let guard = self.options.retry(|| self.guard()).await?;
        let mut sets = Vec::new();
        for set in &self.sets {
            sets.push(self.options.retry(|| self.api.require::<StatefulSet>(&set.name)).await?);
        }
        Ok((guard, sets))
    }

    /// Looks twice, because the nodes take a moment to stop routing a Service.
    pub(crate) async fn becomes_quiet(&self) -> Result<bool> {
        let mut before = self.position().await?;
        for _ in 0..2 {
            tokio::time::sleep(QUIET_PERIOD).await;
            let now = self.position().await?;
            if before.is_unchanged_in(&now) {
                return Ok(true);
            }
            before = now;
        }
        Ok(false)
    }

    /// Restarts the pods one after the other. Returns whether it has done so.
    async fn end_connections(&self, before_restart: impl Future<Output = Result<()>>) -> Result<bool> {
        let current = self.options.retry(|| self.observe()).await?;
        let Some(pods) = restart_order(&current.seen) else { return Ok(false) };
        before_restart.await?;
        for pod in pods {
            self.options.step(&format!("Restarting {pod}, because clients still write over open connections"));
            if permitted(self.options.reconnect(|| self.restart(&current, pod)).await)?.is_none() {
                self.options.warn("you may not restart pods, so the connections stay open");
                return Ok(false);
            }
            self.wait_for_all_pods().await?;
        }
        Ok(true)
    }

    /// A deleted pod takes a snapshot as it stops. So one that isn't known to be intact is ended with SIGABRT instead.
    async fn restart(&self, current: &LiveObservation, name: &str) -> Result<()> {
        let (node, old) = (current.node(name)?, current.seen.pod(name).ok_or_else(Error::cluster_changed)?);
        if may_take_snapshot(node).boxed().await {
            return self.replace_pod(name).await;
        }
        Folder::beside(node).run(&["abort"]).await?;
        self.wait_for_restart(old).await
    }

    pub(crate) async fn position(&self) -> Result<Position> {
        let attempt = || async { self.observe().await?.leader().map(|(leader, state)| Position::new(leader, state)) };
        self.options.retry(attempt).await
    }

    /// Saves the database of a node in a new file, if it differs from a known content. Returns whether it does.
    ///
    /// An empty database doesn't count, and neither do the rows of `initSql` and `restore`.
    pub(crate) async fn save_if_newer(
        &self,
        (node, state): (&Node, &NodeState),
        known: &Content,
        file: &Path,
    ) -> Result<bool> {
        if self.has_only_initial_rows(node, state).await? == Some(true) {
            return Ok(false);
        }
        let content = self.save(node, state, false, file).await?;
        let is_newer = !content.tables.is_empty() && !content.differences(known).is_empty();
        if !is_newer {
            _ = std::fs::remove_file(file);
        }
        Ok(is_newer)
    }
}

/// Returns the pods with the leader last. `None` if a restart could cost data or the quorum, or would bring a change that is held back.
fn restart_order(seen: &Observation) -> Option<Vec<&str>> {
    let (leader, _) = seen.leader()?;
    let is_safe =
        seen.sets[0].has_claims && seen.check_joined(|_| true).is_ok() && seen.pods.iter().all(|pod| pod.is_updated);
    let others = seen.pods.iter().rev().filter(|pod| pod.is_wanted && pod.name != leader.name);
    is_safe.then(|| others.chain([leader]).map(|pod| pod.name.as_str()).collect())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::observation::Phase;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn pods_restart_only_if_that_costs_nothing() {
        assert_eq!(restart_order(&healthy(3, 1)), Some(vec!["r-0", "a-2", "a-1", "a-0"]));
        let mut ephemeral = healthy(3, 0);
        ephemeral.sets[0].has_claims = false;
        let held_back = healthy(3, 0).with(&[1], |pod| pod.is_updated = false);
        for seen in [ephemeral, held_back, healthy(3, 0).with_down(&[2], Phase::Failing, "")] {
            assert_eq!(restart_order(&seen), None);
        }
    }
}
