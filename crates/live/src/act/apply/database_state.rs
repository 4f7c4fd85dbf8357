//! Asks the database what the application's part of a run must know: whether hooks can use it, and what is wrong with it.

use std::time::Duration;

use rqchart::Manifest;
use rqchart::internal::parts::Hook;
use rqchart::internal::views::ObjectExt as _;

use super::preflight::check_members;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::runs_rqlite;
use crate::connect::release::Release;
use crate::error::{Error, Result, answered};
use crate::judge::quorum::check_quorum;
use crate::observe::client_load::has_lasting_transaction;
use crate::observe::gather::LiveObservation;
use crate::observe::revision::application::Event;

/// How long an election may take.
const ELECTION: Duration = Duration::from_secs(10);
/// How long a follower may take to catch up.
const CATCHING_UP: Duration = Duration::from_secs(2);

impl Cluster {
    /// Returns `None` if no pod of the database among some manifests should run.
    async fn observe_database(&self, objects: &[Manifest]) -> Result<Option<LiveObservation>> {
        let Some(set) = objects.iter().find(|set| runs_rqlite(set) && set.as_set().replicas() > 0) else {
            return Ok(None);
        };
        let release = self.release_of(&set.name).await?;
        release
            .ok_or_else(|| Error::refused(format!("StatefulSet/{} is gone", set.name)))?
            .observe_settled()
            .await
            .map(Some)
    }

    /// Returns why no hook can use the database now. `recent` is an observation that the caller has just made.
    pub(super) async fn obstacle_for_hooks(
        &self,
        objects: &[Manifest],
        recent: Option<LiveObservation>,
    ) -> Result<Option<Error>> {
        if let Some(recent) = recent
            && check_for_hooks(&recent).await.is_ok()
        {
            return Ok(None);
        }
        let check = || async {
            let Some(current) = self.observe_database(objects).await? else { return Ok(()) };
            check_for_hooks(&current).await
        };
        Ok(answered(self.options.retry_for(ELECTION, check).await)?.err())
    }

    /// Returns the first problem of the database. A `known` one needn't be looked for.
    pub(super) async fn database_trouble(&self, objects: &[Manifest], known: Option<&Release>) -> Option<String> {
        let check = || async {
            let current = self.observe_database(objects).await?;
            current.map_or(Ok(()), |current| check_members(&current.seen, objects))
        };
        let first = match known {
            Some(release) => release.observe_settled().await.and_then(|it| check_members(&it.seen, objects)),
            None => check().await,
        };
        first.err()?;
        tokio::time::sleep(CATCHING_UP).await;
        check().await.err().map(|error| error.reason().to_owned())
    }

    /// Returns the advice after the database has stopped a rollback. `objects` and `hooks` are those of the rollback.
    pub(super) async fn way_without_database(
        &self,
        release: &str,
        number: u32,
        objects: &[Manifest],
        hooks: &[Manifest],
    ) -> String {
        let has_jobs = Event::ROLLBACK.iter().flat_map(|event| Hook::of_event(hooks, event.name())).any(Hook::runs);
        let skips_hooks = has_jobs && !matches!(self.obstacle_for_hooks(objects, None).await, Ok(None));
        self.application_rollback(release, number, skips_hooks)
    }

    pub(super) fn application_rollback(&self, release: &str, number: u32, skips_hooks: bool) -> String {
        let (hooks, flag) = if skips_hooks { (", without its hooks", " --no-hooks") } else { ("", "") };
        let command = self.commands(release).rqchart("rollback", &format!("{number} --application{flag}"));
        format!("This takes only the application back{hooks}: {command}")
    }

    /// Returns the text of a refusal because of [`obstacle_for_hooks`](Self::obstacle_for_hooks).
    pub(super) fn explain_hooks(&self, release: &str, rollback_to: Option<u32>, reason: &Error) -> String {
        let status = self.commands(release).status();
        let way_out = match rollback_to {
            Some(number) => self.application_rollback(release, number, true),
            None => {
                "To go on without them, add --no-hooks. The new version would then run before its migration".to_owned()
            }
        };
        format!("the hooks can't use the database: {}. See {status}\n  {way_out}", reason.reason())
    }
}

async fn check_for_hooks(current: &LiveObservation) -> Result<()> {
    check_quorum(&current.seen)?;
    if has_lasting_transaction(current).await {
        return Err(Error::refused("a client has left a transaction open, and their writes would be a part of it"));
    }
    Ok(())
}
