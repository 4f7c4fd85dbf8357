//! Writes and deletes the Secrets of revisions.

use futures_util::future::try_join_all;
use k8s_openapi::api::core::v1::Secret;
use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::views::{ObjectExt as _, ObjectView};
use serde_json::Value;

use super::application::applied_application;
use super::secret::{self, Packed, secret_name};
use super::way_back::WayBack;
use super::{LABEL, Revision, last_success, last_working_database, rollback_target};
use crate::connect::cluster::Cluster;
use crate::connect::guard::{Guard, Owned};
use crate::connect::kubernetes::{Api, MANAGER};
use crate::error::{Result, answered};

/// How many revisions are kept.
const KEPT: usize = 10;

pub(crate) async fn save(api: &Api, release: &str, revision: &Revision) -> Result<()> {
    let Packed { secret, parts } = secret::write(release, revision)?;
    // The parts come first, so that a revision is always whole.
    try_join_all(parts.iter().map(|part| save_part(api, part))).await?;
    let guard = Guard::without_sets(api, release, &[]);
    let name = ObjectView(&secret).name();
    // The connection has seen the Secret, unless that is new. If it is wrong about that, the server refuses the write.
    let known = remembered(api, name).map(|known| guard.own_listed::<Secret>(known)).transpose()?;
    let saved = match answered(write(api, known, &secret).await)? {
        Ok(saved) => saved,
        Err(_) => write(api, guard.own::<Secret>(name).await?, &secret).await?,
    };
    api.remember(&saved);
    Ok(())
}

async fn write(api: &Api, live: Option<Owned>, secret: &Value) -> Result<Manifest> {
    match live {
        Some(live) => live.replace_data(&secret::data_patch(secret)).await,
        None => api.create::<Secret>(secret).await,
    }
}

/// The name of a part has its checksum, so one that exists needn't be sent again.
async fn save_part(api: &Api, part: &Value) -> Result<()> {
    let secrets = api.without_stage().all::<Secret>();
    if !secrets.exists(ObjectView(part).name()).await? {
        api.remember(&secrets.create(part).await?);
    }
    Ok(())
}

fn remembered(api: &Api, name: &str) -> Option<Manifest> {
    api.remembered(|it| it.is_kind("Secret") && it.name == name).pop()
}

impl Cluster {
    pub(crate) async fn save_revision(&self, release: &str, revision: &Revision) -> Result<()> {
        self.options.retry(|| save(&self.api, release, revision)).await
    }

    /// Fails if a revision couldn't be stored, with the room that its journal needs later.
    pub(crate) async fn try_revision(&self, release: &str, revision: &Revision, has_namespace: bool) -> Result<()> {
        let secret = secret::write_with_room(release, revision)?.secret;
        if has_namespace {
            self.api.all::<Secret>().dry_run().apply(MANAGER, &secret_name(release, revision.number), &secret).await?;
        }
        Ok(())
    }

    pub(crate) async fn delete_revision(&self, release: &str, name: &str) -> Result<()> {
        match Guard::without_sets(&self.api, release, &[]).own::<Secret>(name).await? {
            Some(secret) => secret.delete(DeleteParams::background()).await,
            None => Ok(()),
        }
    }

    /// Deletes revisions that the caller has read under the lock.
    pub(crate) async fn prune_revisions(&self, release: &str, numbers: &[u32]) -> Result<()> {
        let guard = Guard::without_sets(&self.api, release, &[]);
        let prune = async |name: String| match remembered(&self.api, &name) {
            Some(secret) => guard.own_listed::<Secret>(secret)?.delete(DeleteParams::background()).await,
            None => self.delete_revision(release, &name).await,
        };
        let work: Vec<_> = numbers.iter().map(|number| prune(secret_name(release, *number))).collect();
        try_join_all(work).await.map(drop)
    }

    /// Deletes the [parts](secret) that no revision needs. Most releases have none, and need no request for this.
    pub(crate) async fn prune_parts(&self, release: &str) -> Result<()> {
        if self.api.remembered(|it| secret::is_part(it) && it.label(LABEL) == Some(release)).is_empty() {
            return Ok(());
        }
        let guard = Guard::without_sets(&self.api, release, &[]);
        let secrets = self.revision_secrets(release).await?;
        for part in secret::unused_parts(&secrets).cloned().collect::<Vec<_>>() {
            guard.own_listed::<Secret>(part)?.delete(DeleteParams::background()).await?;
        }
        Ok(())
    }
}

/// Returns the revisions to delete. Those that the next command may need stay, however many runs have failed since.
pub(crate) fn surplus(history: &[Revision]) -> Vec<u32> {
    if history.len() <= KEPT {
        return Vec::new();
    }
    let way_back = WayBack::read(history);
    let needed = [
        last_success(history),
        applied_application(history),
        last_working_database(history),
        way_back.target(),
        way_back.newest_attempt(),
    ];
    let needed = needed.map(|found| found.map(|it| it.number));
    let is_needed = |number| needed.contains(&Some(number)) || rollback_target(history) == Some(number);
    let numbers = history.iter().map(|revision| revision.number).filter(|number| !is_needed(*number));
    numbers.take(history.len().saturating_sub(KEPT)).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::observe::revision::RevisionStatus::{Failed, Succeeded};
    use crate::observe::revision::examples;

    #[test]
    fn ten_revisions_stay_with_the_last_success_among_them() {
        assert_eq!(surplus(&examples(&[Succeeded; 10])), [0; 0]);
        assert_eq!(surplus(&examples(&[Succeeded; 12])), [1, 2]);
        assert_eq!(surplus(&examples(&[[Succeeded; 2].as_slice(), &[Failed; 10]].concat())), [1, 3]);
    }
}
