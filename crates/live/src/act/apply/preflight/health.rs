//! Checks what only rqlite knows: that the cluster has a leader and all its members, and that a user may back up and load.

use std::time::Duration;

use rqchart::Manifest;
use rqchart::internal::parts::Hook;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::plan::Action;

use super::Report;
use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{manifest, of_kind, ordinal, runs_rqlite};
use crate::connect::release::Release;
use crate::connect::rqlite::Access;
use crate::connect::sent_object::for_server;
use crate::error::{Error, ErrorKind, Result, answered};
use crate::judge::change::ids::{FORBIDDEN, HOOKS_NEED_DATABASE, UNHEALTHY};
use crate::judge::change::{Change, Desired};
use crate::judge::quorum::check_pods;
use crate::observe::gather::LiveObservation;
use crate::observe::observation::{Observation, SeenPod};

/// How long a check may take to pass. That is enough for an election.
const TIMEOUT: Duration = Duration::from_secs(10);

impl Cluster {
    pub(super) async fn check_health(&self, change: &Change) -> Result<Report> {
        let mut found = Report::default();
        let healthy = self.check_database(change, &mut found).await?;
        if hooks_get_present_database(change)
            && let Some(reason) = self.obstacle_for_hooks(&change.found.objects, healthy).await?
        {
            let Desired { release, intent, .. } = &change.desired;
            found.add(HOOKS_NEED_DATABASE, self.explain_hooks(release, intent.rollback_to(), &reason));
        }
        Ok(found)
    }

    /// Returns the observation that has shown a healthy cluster, if the change needs one.
    async fn check_database(&self, change: &Change, found: &mut Report) -> Result<Option<LiveObservation>> {
        let mut sets: Vec<_> =
            change.found.objects.iter().filter(|set| runs_rqlite(set) && set.as_set().replicas() > 0).collect();
        sets.sort_by_key(|set| change.desired.objects.iter().all(|new| new.name != set.name));
        let Some(set) = sets.first() else { return Ok(None) };
        let Some(release) = self.release_of(&set.name).await? else { return Ok(None) };
        // The plan reports pods that Kubernetes knows to be broken.
        let mut healthy = None;
        if change.kind.needs_healthy_cluster() {
            let check = || async {
                let current = release.observe_settled().await?;
                check_members(&current.seen, &change.desired.objects).map(|()| current)
            };
            match answered(self.options.retry_for(TIMEOUT, check).await)? {
                Ok(current) => healthy = Some(current),
                Err(error) => {
                    let id = if error.kind() == ErrorKind::Forbidden { FORBIDDEN } else { UNHEALTHY };
                    found.add(id, format!("{error}. See {}", release.commands().status()));
                }
            }
        }
        for action in change.actions().collect::<Vec<_>>() {
            let result = match action {
                Action::BackUp { cluster, .. } => {
                    check_user(&release, &change.found.objects, &cluster.set.name, "backup").await
                }
                Action::Load { cluster, .. } => {
                    let may_compare = check_user(&release, &change.desired.objects, &cluster.set.name, "backup").await;
                    may_compare.and(check_user(&release, &change.desired.objects, &cluster.set.name, "load").await)
                }
                _ => Ok(()),
            };
            // Other checks report a missing Secret.
            if let Some(error) = result.err().filter(|error| error.kind() == ErrorKind::Forbidden) {
                found.add(FORBIDDEN, format!("this change needs a backup, but {error}"));
            }
        }
        Ok(healthy)
    }
}

/// Whether a hook runs a pod, and no step restarts or repairs the database before it.
fn hooks_get_present_database(change: &Change) -> bool {
    let is_running = change.found.objects.iter().any(|set| runs_rqlite(set) && set.as_set().replicas() > 0);
    let restarts = change.plan.restarts.iter().any(|it| is_of_database(change, &it.pod));
    let stays = change.kind.leaves_database() || is_running && !change.kind.is_repair() && !restarts;
    stays && change.hooks().into_iter().any(|hook| Hook(hook).runs())
}

fn is_of_database(change: &Change, pod: &str) -> bool {
    change.found.objects.iter().any(|set| runs_rqlite(set) && ordinal(&set.name, pod).is_some())
}

/// Checks that the cluster is healthy. Only the pods that stay count.
pub(in crate::act::apply) fn check_members(seen: &Observation, new: &[Manifest]) -> Result<()> {
    if seen.has_begun_load() || seen.sets.iter().any(|set| set.recovering.is_some()) {
        return Err(Error::refused("a restore or a recovery hasn't finished"));
    }
    let stays = |pod: &SeenPod| {
        of_kind(new, "StatefulSet").iter().any(|set| {
            let end = set.as_set().explicit_replicas().unwrap_or(u32::MAX);
            ordinal(&set.name, &pod.name).is_some_and(|ordinal| ordinal < end)
        })
    };
    check_pods(seen, stays)?;
    let mut voters = seen.leader().into_iter().flat_map(|(_, leader)| leader.voters());
    let gone = voters.find(|voter| seen.pod(&voter.id).is_none());
    gone.map_or(Ok(()), |voter| {
        Err(Error::refused(format!("the voter {} has no pod, but still counts for the quorum", voter.id)))
    })
}

/// Checks that the pods of a StatefulSet among some objects have a user with a permission.
async fn check_user(release: &Release, objects: &[Manifest], set: &str, permission: &str) -> Result<()> {
    let Some(set) = of_kind(objects, "StatefulSet").into_iter().find(|it| it.name == set) else { return Ok(()) };
    let (pod, login) = (manifest(set.as_set().template().json().clone()), release.options.login.as_ref());
    let mut secrets = release.secrets(&[&pod], ["auth"]).await?;
    secrets.extend(
        of_kind(objects, "Secret").into_iter().map(|secret| (secret.name.clone(), manifest(for_server(secret)))),
    );
    Access::without_tls(&release.files(&pod), &secrets, login)?.login(permission).map(drop)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::observe::observation::Phase;
    use crate::observe::observation::examples::healthy;

    #[test]
    fn a_broken_pod_matters_unless_the_change_removes_it() {
        let new = |count: u32| {
            [manifest(json!({ "kind": "StatefulSet", "metadata": { "name": "a" }, "spec": { "replicas": count } }))]
        };
        let mut seen = healthy(5, 0).with_down(&[4], Phase::Pending, "no node");
        assert!(check_members(&seen, &new(5)).is_err() && check_members(&seen, &new(4)).is_ok());
        seen.pods.pop();
        assert!(check_members(&seen, &new(4)).unwrap_err().to_string().contains("a-4 has no pod"));
    }
}
