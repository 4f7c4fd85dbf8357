//! Runs Helm's hooks, for `apply` and `delete`.
//!
//! The object of a hook gets an annotation that names the run. So an interrupted run finds its own hook again, and no policy deletes an
//! object that was applied as an ordinary one.

mod ending;

use kube::api::DeleteParams;
use rqchart::Manifest;
use rqchart::internal::ownership::{OWNER, Standing};
use rqchart::internal::parts::{Hook, has_hook_annotation};
use rqchart::internal::views::ObjectExt as _;
use serde_json::json;

use crate::connect::cluster::Cluster;
use crate::connect::guard::{Guard, HOOK_RUN, Owned};
use crate::connect::kubernetes::{MANAGER, Objects, reference};
use crate::connect::sent_object::for_server;
use crate::error::{Error, Result, permitted};
use crate::observe::revision::Revision;
pub(super) use ending::Patience;

const TIME_TO_LIVE: &str = "ttlSecondsAfterFinished";

/// The hooks of one event in one run.
pub(super) struct HookRun<'a> {
    cluster: &'a Cluster,
    release: &'a str,
    guard: Guard,
    /// The hooks in their order.
    hooks: Vec<Manifest>,
    /// All manifests of the revision.
    objects: Vec<Manifest>,
    /// Tells this event of this run from all others.
    pub(super) id: String,
}

impl Cluster {
    pub(super) async fn hook_run<'a>(
        &'a self,
        release: &'a str,
        revision: &Revision,
        event: &str,
    ) -> Result<HookRun<'a>> {
        let hooks = Hook::of_event(&revision.hooks(), event).into_iter().map(|hook| hook.0.clone()).collect();
        let objects = [revision.objects(), revision.hooks()].concat();
        let guard = self.options.retry(|| self.guard(release, &objects, &[])).await?;
        Ok(HookRun { cluster: self, release, guard, hooks, objects, id: revision.hook_run_id(event) })
    }
}

/// Fails if an object with the name of a hook belongs to somebody else.
pub(super) fn check_owner(guard: &Guard, live: &Manifest) -> Result<()> {
    match guard.ownership.judge(live) {
        Standing::Own | Standing::Shared(_) => Ok(()),
        Standing::Unowned if has_hook_annotation(live) => Ok(()),
        standing => Err(Error::refused(format!(
            "{} exists, and {standing}. Give the hook another name",
            guard.ownership.describe(live)
        ))),
    }
}

impl HookRun<'_> {
    /// Creates the object of a hook, unless this run has done that.
    pub(super) async fn start(&self, hook: Hook<'_>) -> Result<()> {
        let (options, kind) = (&self.cluster.options, self.kind(hook).await?);
        let mut exists = false;
        if let Some(live) = options.retry(|| kind.get(&hook.0.name)).await? {
            if live.annotation(HOOK_RUN) == Some(&self.id) {
                return Ok(());
            }
            check_owner(&self.guard, &live)?;
            // A Job can't run twice, whatever its policy says.
            let is_replaced = hook.runs() || hook.has_policy("before-hook-creation");
            exists = !(is_replaced && self.delete(hook).await?);
        }
        let mut object = if hook.runs() { hook.0.object.clone() } else { for_server(hook.0) };
        let is_marked = !exists || self.owned(hook).await?.is_some_and(|it| it.object.annotation(HOOK_RUN).is_some());
        if is_marked {
            object["metadata"]["annotations"][HOOK_RUN] = json!(self.id);
        }
        if self.guard.ownership.lacks_mark(hook.0) {
            object["metadata"]["annotations"][OWNER] = json!(self.guard.ownership.mark(hook.0));
        }
        if !hook.runs() {
            return options.retry(|| self.guard.apply(&kind, MANAGER, &object)).await.map(drop);
        }
        // Otherwise the Job could be gone before its result is known.
        object["spec"].as_object_mut().map(|spec| spec.shift_remove(TIME_TO_LIVE));
        let create = || async {
            match kind.get(&hook.0.name).await? {
                Some(live) if live.annotation(HOOK_RUN) == Some(&self.id) => Ok(()),
                _ => Owned::create(kind.clone(), &object).await.map(drop),
            }
        };
        options.retry(create).await
    }

    /// Waits until a Job or a pod has succeeded.
    pub(super) async fn wait(&self, hook: Hook<'_>) -> Result<()> {
        if hook.runs() { self.cluster.wait_for_hook(hook.0, &self.objects).await } else { Ok(()) }
    }

    /// Follows the deletion policies after the last hook, or after the one that has failed.
    pub(super) async fn clean_up(&self, failed: Option<&Manifest>) -> Result<()> {
        let last = self.hooks.iter().position(|hook| Some(hook) == failed).map_or(self.hooks.len(), |at| at + 1);
        for hook in self.hooks[..last].iter().rev() {
            let hook = Hook(hook);
            let policy = if Some(hook.0) == failed { "hook-failed" } else { "hook-succeeded" };
            let owned = self.owned(hook).await?.filter(|it| it.object.annotation(HOOK_RUN) == Some(&self.id));
            match (owned, hook.time_to_live()) {
                (Some(_), seconds) if hook.has_policy(policy) || seconds == Some(0) => _ = self.delete(hook).await?,
                (Some(owned), Some(seconds)) => {
                    let patched = permitted(owned.patch(&json!({ "spec": { TIME_TO_LIVE: seconds } })).await)?;
                    if patched.is_none() {
                        let job = reference(hook.0);
                        self.cluster.options.warn(&format!("{job} doesn't expire, because you may not patch Jobs"));
                    }
                }
                _ => {}
            }
        }
        Ok(())
    }

    /// Deletes the object of a hook, unless it may hold data. Returns whether it is gone.
    async fn delete(&self, hook: Hook<'_>) -> Result<bool> {
        let Some(owned) = self.owned(hook).await? else { return Ok(true) };
        let is_volume = owned.object.kind.starts_with("PersistentVolume");
        if is_volume || !hook.runs() && owned.object.annotation(HOOK_RUN).is_none() {
            return Ok(false);
        }
        if hook.runs() {
            self.cluster.wait_until_ended(self.release, &owned.object, self.cluster.options.timeout).await?;
        }
        let options = &self.cluster.options;
        options.retry(|| owned.delete(DeleteParams::background())).await?;
        options.retry(|| owned.check_gone()).await.map(|()| true)
    }

    async fn owned(&self, hook: Hook<'_>) -> Result<Option<Owned>> {
        let kind = self.kind(hook).await?;
        self.cluster.options.retry(|| self.guard.adopt(&kind, &hook.0.name)).await
    }

    async fn kind(&self, hook: Hook<'_>) -> Result<Objects> {
        let kind = self.cluster.options.retry(|| self.cluster.api.like(hook.0)).await?;
        kind.ok_or_else(|| Error::refused(format!("the cluster has no kind {}", hook.0.kind)))
    }
}
