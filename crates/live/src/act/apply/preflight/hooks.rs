//! Checks that the API server accepts the hooks that will run, and that their names are free.

use futures_util::future::try_join_all;
use rqchart::Manifest;

use super::Report;
use super::dry_run::{describe, is_too_early};
use crate::act::hooks::check_owner;
use crate::connect::cluster::Cluster;
use crate::connect::guard::Guard;
use crate::connect::kubernetes::reference;
use crate::connect::refusal::Refusal;
use crate::connect::sent_object::for_server;
use crate::error::{Error, Result, answered, permitted};
use crate::judge::change::Change;
use crate::judge::change::ids::{NAME_TAKEN, REJECTED};
use crate::observe::revision::applied_by;

impl Cluster {
    /// Another check reports missing permissions.
    pub(super) async fn check_hooks(&self, change: &Change) -> Result<Report> {
        let (mut found, hooks, desired) = (Report::default(), change.hooks(), &change.desired);
        if hooks.is_empty() {
            return Ok(found);
        }
        let applied = [applied_by(&change.history), desired.objects.clone(), desired.hooks.clone()].concat();
        let guard = Guard::read(&self.api, &desired.release, &applied, &[]).await?;
        let work: Vec<_> = hooks.into_iter().map(|hook| self.check_hook(change, &guard, hook)).collect();
        found.obstacles = try_join_all(work).await?.into_iter().flat_map(|report| report.obstacles).collect();
        Ok(found)
    }

    async fn check_hook(&self, change: &Change, guard: &Guard, hook: &Manifest) -> Result<Report> {
        let mut found = Report::default();
        // The steps may create the namespace of a hook first, or the definition of its kind.
        let prepares =
            |kind: &str| change.desired.objects.iter().any(|it| it.is_kind(kind) && change.change_of(it).is_some());
        let Some(kind) = self.api.like(hook).await? else {
            if !prepares("CustomResourceDefinition") {
                found.add(REJECTED, format!("{}: the cluster doesn't have this kind", reference(hook)));
            }
            return Ok(found);
        };
        let (dry_run, sent) = (kind.clone().dry_run(), for_server(hook));
        let (live, created) = tokio::join!(kind.get(&hook.name), dry_run.create(&sent));
        if let Some(error) = permitted(live)?.flatten().and_then(|live| check_owner(guard, &live).err()) {
            found.add(NAME_TAKEN, error.to_string());
        }
        let lacks_namespace =
            || change.found.all().is_empty() && change.options.create_namespace || prepares("Namespace");
        // The ServiceAccount of a pod may be an earlier hook.
        let is_early = |error: &Error| {
            is_too_early(change, hook, error)
                || Refusal::MissingAccount.has_caused(error)
                || Refusal::NoPlace.has_caused(error) && lacks_namespace()
        };
        let is_harmless =
            |error: &Error| Refusal::Taken.has_caused(error) || error.is_missing_permission() || is_early(error);
        if let Some(error) = answered(created)?.err().filter(|error| !is_harmless(error)) {
            found.add(REJECTED, format!("{}: {}", reference(hook), describe(hook, &error)));
        }
        Ok(found)
    }
}
