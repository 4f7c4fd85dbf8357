//! The only way to change or delete an object that exists.
//!
//! A request that overwrites or deletes needs an [`Owned`]. Only a [`Guard`] gives one out, after it has read the object and
//! [`Ownership`] has judged it, or it comes from creating or annotating the object.

use k8s_openapi::Resource;
use kube::api::{DeleteParams, Preconditions};
use rqchart::Manifest;
use rqchart::internal::objects::APPLICATION_LABEL;
use rqchart::internal::ownership::{OWNER, Ownership, Standing};
use rqchart::internal::plan::LAST_APPLIED;
use rqchart::internal::views::ObjectExt as _;
use serde_json::{Value, json};

use crate::connect::databases::Databases;
use crate::connect::kubernetes::{Api, MANAGER, Objects, reference};
use crate::error::{Error, ErrorKind, Result};

/// The annotation of a hook's object, with the run that has created it.
pub(crate) const HOOK_RUN: &str = "rqchart/hook-run";

/// Judges objects for one release. Make a new one after a long wait, because it knows the other objects only as they were.
pub(crate) struct Guard {
    api: Api,
    pub(crate) ownership: Ownership,
}

/// An object that may be changed and deleted, as it was a moment ago.
pub(crate) struct Owned {
    kind: Objects,
    pub(crate) object: Manifest,
}

/// The result of asking whether an object may be deleted for good.
pub(crate) enum Removal {
    Allowed(Box<Owned>),
    /// It must stay, as this sentence says.
    Refused(String),
    Gone,
}

impl Guard {
    /// Reads the StatefulSets of the namespace, and the scripts of those that could be the release's or its twins'.
    pub(crate) async fn read(api: &Api, release: &str, applied: &[Manifest], desired: &[Manifest]) -> Result<Self> {
        let manifests: Vec<_> = applied.iter().chain(desired).collect();
        let Databases { sets: mut live, scripts } = Databases::read_named(api, release, &manifests).await?;
        live.extend(scripts.into_iter().filter_map(|(_, object)| object));
        Ok(Self::new(api, release, (applied, desired), live))
    }

    /// Returns a guard for objects that need no StatefulSet to judge them: revisions, and the Jobs of a CronJob in `applied`.
    pub(crate) fn without_sets(api: &Api, release: &str, applied: &[Manifest]) -> Self {
        Self::new(api, release, (applied, &[]), Vec::new())
    }

    /// `manifests` are the applied and the desired ones.
    pub(crate) fn new(api: &Api, release: &str, manifests: (&[Manifest], &[Manifest]), live: Vec<Manifest>) -> Self {
        let place = (api.namespace().unwrap_or_default(), release);
        Self::with(api, Ownership::new(place, manifests.0, manifests.1, live))
    }

    pub(crate) fn with(api: &Api, ownership: Ownership) -> Self {
        Self { api: api.without_stage(), ownership }
    }

    /// Returns an object of the release's namespace, or `None` if it is gone. Fails if it isn't a part of the release.
    pub(crate) async fn own<K: Resource>(&self, name: &str) -> Result<Option<Owned>> {
        self.own_of(&self.api.all::<K>(), name).await
    }

    /// Like [`own`](Self::own), for an object that the caller has just listed.
    pub(crate) fn own_listed<K: Resource>(&self, object: Manifest) -> Result<Owned> {
        self.judge(&self.api.all::<K>(), object, |standing, _| standing.is_part())
    }

    /// Like [`own`](Self::own), for a kind that is known only at run time.
    pub(crate) async fn own_of(&self, kind: &Objects, name: &str) -> Result<Option<Owned>> {
        self.read_object(kind, name, |standing, _| standing.is_part()).await
    }

    /// Like [`own`](Self::own), for an object that should exist.
    pub(crate) async fn require<K: Resource>(&self, name: &str) -> Result<Owned> {
        self.own::<K>(name).await?.ok_or_else(|| Error::failed(format!("{}/{name} is gone", K::KIND)))
    }

    /// Like [`require`](Self::require), for an object of the user's that the release's pods mount.
    pub(crate) async fn mounted<K: Resource>(&self, name: &str) -> Result<Owned> {
        let is_mounted = |_: &Standing, object: &Manifest| self.ownership.is_used_by_own_pods(object);
        let found = self.read_object(&self.api.all::<K>(), name, is_mounted).await?;
        found.ok_or_else(|| Error::failed(format!("{}/{name} is gone", K::KIND)))
    }

    /// Like [`own_of`](Self::own_of), for an object that is about to be applied. It may have no owner yet.
    pub(crate) async fn adopt(&self, kind: &Objects, name: &str) -> Result<Option<Owned>> {
        self.read_object(kind, name, can_be_adopted).await
    }

    /// Applies a JSON merge patch to an object of the release.
    pub(crate) async fn patch<K: Resource>(&self, name: &str, patch: &Value) -> Result<()> {
        self.require::<K>(name).await?.patch(patch).await
    }

    /// Deletes an object of the release if it has this UID, and doesn't wait for it. It may be gone already.
    pub(crate) async fn delete<K: Resource>(&self, name: &str, uid: &str, params: DeleteParams) -> Result<()> {
        match self.own::<K>(name).await?.filter(|owned| owned.object.uid() == uid) {
            Some(owned) => owned.delete(params).await,
            None => Ok(()),
        }
    }

    /// Creates or changes an object with a server-side apply, which takes its fields from other managers.
    pub(crate) async fn apply(&self, kind: &Objects, manager: &str, object: &Value) -> Result<Owned> {
        let name = object["metadata"]["name"].as_str().unwrap_or_default();
        self.apply_over(kind.get(name).await?, kind, manager, object).await
    }

    /// Like [`apply`](Self::apply), for a caller that has just read the `live` object.
    pub(crate) async fn apply_over(
        &self,
        live: Option<Manifest>,
        kind: &Objects,
        manager: &str,
        object: &Value,
    ) -> Result<Owned> {
        let name = object["metadata"]["name"].as_str().unwrap_or_default();
        if let Some(live) = live {
            self.judge(kind, live, can_be_adopted)?;
        }
        Ok(Owned { object: kind.apply(manager, name, object).await?, kind: kind.clone() })
    }

    /// Asks whether an object may be deleted although the release won't create it again. Nobody else may need it then.
    pub(crate) async fn remove(&self, kind: &Objects, name: &str) -> Result<Removal> {
        let Some(object) = kind.get(name).await? else { return Ok(Removal::Gone) };
        Ok(match self.ownership.judge(&object) {
            Standing::Own => Removal::Allowed(Box::new(Owned { kind: kind.clone(), object })),
            standing => Removal::Refused(format!("{} stays, because {standing}", self.ownership.describe(&object))),
        })
    }

    /// Annotates an object with its owner, unless its labels show that.
    pub(crate) async fn mark(&self, owned: &Owned) -> Result<()> {
        if !self.ownership.lacks_mark(&owned.object) {
            return Ok(());
        }
        // It isn't a part of the manifest, so plans and other tools see no difference.
        owned.patch(&json!({ "metadata": { "annotations": { OWNER: self.ownership.mark(&owned.object) } } })).await
    }

    /// Removes what the release has added to an object that somebody else manages now.
    ///
    /// While rqchart is one of the managers of a field, no other tool can remove that field.
    pub(crate) async fn let_go(&self, kind: &Objects, name: &str) -> Result<()> {
        let Some(live) = kind.get(name).await?.filter(|live| self.ownership.may_have_traces(live)) else {
            return Ok(());
        };
        let mut managers: Vec<_> = live.managed_fields().filter(|entry| entry["manager"] != MANAGER).cloned().collect();
        // The server takes an empty list for no change.
        if managers.is_empty() {
            managers.push(json!({}));
        }
        let metadata = json!({
            "resourceVersion": live.resource_version(),
            "managedFields": managers,
            "labels": { APPLICATION_LABEL: null },
            "annotations": { OWNER: null, LAST_APPLIED: null, HOOK_RUN: null },
        });
        kind.patch(name, &json!({ "metadata": metadata })).await.map(drop)
    }

    async fn read_object(
        &self,
        kind: &Objects,
        name: &str,
        is_allowed: impl Fn(&Standing, &Manifest) -> bool,
    ) -> Result<Option<Owned>> {
        kind.get(name).await?.map(|object| self.judge(kind, object, is_allowed)).transpose()
    }

    fn judge(
        &self,
        kind: &Objects,
        object: Manifest,
        is_allowed: impl Fn(&Standing, &Manifest) -> bool,
    ) -> Result<Owned> {
        let standing = self.ownership.judge(&object);
        if is_allowed(&standing, &object) {
            return Ok(Owned { kind: kind.clone(), object });
        }
        Err(Error::refused(format!("{} is left alone, because {standing}", self.ownership.describe(&object))))
    }
}

fn can_be_adopted(standing: &Standing, _: &Manifest) -> bool {
    !matches!(standing, Standing::Foreign(_))
}

impl Owned {
    /// Creates an object. That fails if its name is taken.
    pub(crate) async fn create(kind: Objects, object: &Value) -> Result<Self> {
        Ok(Self { object: kind.create(object).await?, kind })
    }

    /// Creates an object that [`delete_temporary`](Self::delete_temporary) deletes, unless the operation does.
    pub(crate) async fn create_temporary(api: &Api, kind: Objects, object: &Value) -> Result<Self> {
        let created = Self::create(kind, object).await?;
        api.connection.temporary().push(created.object.clone());
        Ok(created)
    }

    /// Deletes those of the temporary objects that pass a test.
    pub(crate) async fn delete_temporary(api: &Api, is_wanted: impl Fn(&Manifest) -> bool) -> Result<()> {
        let objects: Vec<_> = api.connection.temporary().iter().filter(|it| is_wanted(it)).cloned().collect();
        for object in objects {
            if let Some(kind) = api.like(&object).await? {
                Self { kind, object: object.clone() }.delete(DeleteParams::background()).await?;
            }
            api.connection.temporary().retain(|it| it.uid() != object.uid());
        }
        Ok(())
    }

    /// Returns the objects with an annotation that only their owner writes, so that it can undo what it has noted there.
    pub(crate) async fn annotated<K: Resource>(api: &Api, key: &str, release: &str) -> Result<Vec<Self>> {
        let objects = api.list::<K>("").await?.into_iter().filter(|object| object.annotation(key) == Some(release));
        Ok(objects.map(|object| Self { kind: api.all::<K>(), object }).collect())
    }

    /// Applies a JSON merge patch. With a `resourceVersion` in it, that fails if the object has another one.
    pub(crate) async fn patch(&self, patch: &Value) -> Result<()> {
        self.kind.patch(&self.object.name, patch).await.map(drop)
    }

    /// Replaces keys of a Secret, and returns it. Fails if it has changed since it was read.
    pub(crate) async fn replace_data(&self, data: &Value) -> Result<Manifest> {
        let patch = json!({ "metadata": { "resourceVersion": self.object.resource_version() }, "data": data });
        self.kind.patch(&self.object.name, &patch).await
    }

    /// Adds an ephemeral container to a pod.
    pub(crate) async fn add_container(&self, container: Value) -> Result<()> {
        self.kind.add_container(&self.object.name, container).await
    }

    /// Asks for the deletion, and doesn't wait for it. A successor with the same name stays.
    pub(crate) async fn delete(&self, params: DeleteParams) -> Result<()> {
        let same = Preconditions { uid: Some(self.object.uid().to_owned()), resource_version: None };
        match self.kind.delete(&self.object.name, params.preconditions(same)).await {
            Err(error) if error.kind() == ErrorKind::Conflict => {
                if self.exists().await? {
                    Err(error)
                } else {
                    Ok(())
                }
            }
            result => result,
        }
    }

    /// Like [`delete`](Self::delete), but fails if the object has changed since it was read.
    pub(crate) async fn delete_unchanged(&self) -> Result<()> {
        let unchanged =
            Preconditions { resource_version: self.object.resource_version().map(str::to_owned), uid: None };
        self.kind.delete(&self.object.name, DeleteParams::background().preconditions(unchanged)).await
    }

    /// Fails while the object exists. A successor with its name doesn't count.
    pub(crate) async fn check_gone(&self) -> Result<()> {
        if self.exists().await? {
            return Err(Error::failed(format!("{} is still being deleted", reference(&self.object))));
        }
        Ok(())
    }

    async fn exists(&self) -> Result<bool> {
        Ok(self.kind.get(&self.object.name).await?.is_some_and(|found| found.uid() == self.object.uid()))
    }
}
