//! Fetches the objects that a release should have: those of its last revision, and those that its StatefulSets refer to.

use futures_util::future::join_all;
use k8s_openapi::api::core::v1::{Secret, Service};
use rqchart::Manifest;
use rqchart::internal::connect;
use rqchart::internal::plan::LAST_APPLIED;
use rqchart::internal::plan::inventory::named_by_scripts;
use rqchart::internal::requirements::Requirement;
use rqchart::internal::views::ObjectExt as _;
use rqchart::internal::{OtherAddress, requirements};
use rqchart_core::internal::plan::HasKind as _;
use serde_json::{Value, json};

use crate::connect::cluster::Cluster;
use crate::connect::kubernetes::{Api, is_readers, manifest, reference, runs_rqlite};
use crate::connect::rqlite::UserEntry;
use crate::error::Error;
use crate::observe::inventory::is_same;
use crate::observe::owner::Owner;
use crate::observe::revision::Revision;

/// Claims have problems of their own, and Jobs and their pods end.
const IGNORED: [&str; 4] = ["PersistentVolumeClaim", "PersistentVolume", "Job", "Pod"];

/// The objects of a release, as plain data.
#[derive(Default)]
pub(crate) struct ReleaseObjects {
    /// The number and the manifests of the revision that it should be like. `None` if another tool has applied it last.
    pub(crate) revision: Option<(u32, Vec<Manifest>)>,
    pub(crate) owner: Option<Owner>,
    pub(crate) live: Vec<Manifest>,
    /// Objects outside of the revision have only a kind and a name.
    pub(crate) missing: Vec<Manifest>,
    pub(crate) unread: Vec<Error>,
}

impl ReleaseObjects {
    /// `known` are the names of some objects of the release: see [`stub`].
    pub(crate) async fn read(api: &Api, known: Vec<Manifest>, revision: Option<&Revision>) -> Self {
        let mut expected = revision.map_or_default(|it| it.objects_and_hooks().0);
        expected.retain(|object| !IGNORED.contains(&object.known_kind()));
        let mut found = Self::default();
        found.fetch(api, [known.as_slice(), &expected].concat()).await;
        found.owner = found.live.iter().filter(|object| runs_rqlite(object)).find_map(Owner::of);
        let is_current = |new: &Manifest| found.find(new).is_none_or(|live| was_applied_as(live, new) != Some(false));
        if found.owner.is_none() && expected.iter().all(is_current) {
            found.revision = revision.map(|revision| (revision.number, expected));
        } else {
            for objects in [&mut found.live, &mut found.missing] {
                objects.retain(|object| known.iter().any(|it| is_same(it, object)));
            }
        }
        let (needed, usual) = (found.references(), found.usual_services());
        let missed = found.missing.len();
        found.fetch(api, [needed.as_slice(), &usual].concat()).await;
        let later = found.missing.split_off(missed);
        found.missing.extend(later.into_iter().filter(|object| needed.iter().any(|it| is_same(it, object))));
        found
    }

    pub(crate) fn find(&self, object: &Manifest) -> Option<&Manifest> {
        self.live.iter().find(|live| is_same(live, object))
    }

    pub(crate) fn sets(&self) -> impl Iterator<Item = &Manifest> {
        self.live.iter().filter(|object| runs_rqlite(object))
    }

    pub(crate) async fn foreign_address(&self, api: &Api) -> Option<ForeignAddress> {
        let users = self.find(&stub("Secret", users_secret(&self.live)?))?;
        foreign_address(api, users, &self.live).await
    }

    /// Returns the entries of the users' Secret, if it can be read.
    pub(crate) fn users(&self) -> Option<UsersFile> {
        UsersFile::read(self.find(&stub("Secret", users_secret(&self.live)?))?)
    }

    fn references(&self) -> Vec<Manifest> {
        let named = self.live.iter().flat_map(named_by_scripts).map(|(kind, name)| stub(kind, &name));
        // A revision knows better, because a patch can remove an object.
        named.filter(|_| self.revision.is_none()).chain(needed_by(&self.sets().cloned().collect::<Vec<_>>())).collect()
    }

    /// Returns where to look for the Services that no script names. `status` may not list Services, and roles say what it has found.
    fn usual_services(&self) -> Vec<Manifest> {
        let name = |set: &Manifest| if is_readers(set) { set.name.clone() } else { format!("{}-client", set.name) };
        self.sets().filter(|_| self.revision.is_none()).map(|set| stub("Service", &name(set))).collect()
    }

    async fn fetch(&mut self, api: &Api, mut wanted: Vec<Manifest>) {
        let key = |it: &Manifest| (reference(it), it.namespace.clone().filter(|_| it.is_extra()));
        let mut seen: std::collections::BTreeSet<_> = self.live.iter().chain(&self.missing).map(key).collect();
        wanted.retain(|object| seen.insert(key(object)));
        let found = join_all(wanted.iter().map(|object| async move {
            let Some(objects) = api.like(object).await? else { return Ok(None) };
            objects.get(&object.name).await
        }));
        for (found, object) in found.await.into_iter().zip(wanted) {
            match found {
                Ok(Some(live)) => self.live.push(live),
                Ok(None) => self.missing.push(object),
                Err(error) if self.unread.contains(&error) => {}
                Err(error) => self.unread.push(error),
            }
        }
    }
}

impl Cluster {
    /// Returns a user of a release who may send a query, if its Secret can be read.
    #[doc(hidden)]
    pub async fn query_user(&self, objects: &[Manifest]) -> Option<String> {
        connect::query_user(&self.api.get::<Secret>(users_secret(objects)?).await.ok()??)
    }
}

/// The `users.json` of a Secret.
pub(crate) struct UsersFile {
    pub(crate) secret: String,
    pub(crate) entries: Vec<UserEntry>,
}

impl UsersFile {
    /// Takes a live Secret or a rendered one.
    pub(crate) fn read(secret: &Manifest) -> Option<Self> {
        let rendered = secret.object["stringData"]["users.json"].as_str().map(|text| text.as_bytes().to_vec());
        let entries = UserEntry::parse_all(&rendered.or_else(|| secret.data_entry("users.json"))?).ok()?;
        Some(Self { secret: secret.name.clone(), entries })
    }
}

/// Returns the name of the Secret with the users of a release's objects.
pub(crate) fn users_secret(objects: &[Manifest]) -> Option<&str> {
    objects.iter().find(|it| runs_rqlite(it))?.as_set().template().users_volume().secret_name()
}

/// Returns the address in the Secret `users`, if it leads to another release than that of `objects`.
pub(crate) async fn foreign_address(api: &Api, users: &Manifest, objects: &[Manifest]) -> Option<ForeignAddress> {
    let address = OtherAddress::find(users, objects)?;
    let service = api.in_namespace(Some(&address.namespace)).get::<Service>(&address.service).await.ok().flatten();
    address.is_other_release(service.as_ref(), objects).then(|| ForeignAddress { secret: users.name.clone(), address })
}

/// A Secret of users whose address leads to another release.
pub(crate) struct ForeignAddress {
    pub(crate) secret: String,
    pub(crate) address: OtherAddress,
}

/// Returns an object with only a kind and a name.
pub(crate) fn stub(kind: &str, name: &str) -> Manifest {
    let version = if kind == "StatefulSet" { "apps/v1" } else { "v1" };
    manifest(json!({ "apiVersion": version, "kind": kind, "metadata": { "name": name } }))
}

/// Returns the objects without which the pods of some StatefulSets can't start or find each other.
pub(crate) fn needed_by(sets: &[Manifest]) -> Vec<Manifest> {
    let services = sets.iter().filter_map(|set| Some(stub("Service", set.as_set().service_name()?)));
    services.chain(requirements_of(sets).iter().map(|it| stub(&it.kind, &it.name))).collect()
}

/// Returns the Secrets, ConfigMaps and ServiceAccounts without which the pods of some StatefulSets can't start.
pub(crate) fn requirements_of(sets: &[Manifest]) -> Vec<Requirement> {
    let mut sets = sets.to_vec();
    for volumes in sets.iter_mut().filter_map(|it| it.object.pointer_mut("/spec/template/spec/volumes")?.as_array_mut())
    {
        volumes.retain(|volume| volume["name"] != requirements::FIRST_SQL_VOLUME);
    }
    let mut needed = requirements::find(&sets);
    // A node can have the image, or credentials of its own.
    needed.retain(|it| {
        ["Secret", "ConfigMap", "ServiceAccount"].contains(&it.kind.as_str()) && it.keys != [".dockerconfigjson"]
    });
    needed
}

/// Whether the last apply of an object had the content of a manifest. `None` if the object doesn't say.
pub(crate) fn was_applied_as(live: &Manifest, manifest: &Manifest) -> Option<bool> {
    let applied: Value = live.annotation(LAST_APPLIED)?.parse().ok()?;
    Some(has_same_spec_and_data(&applied, &manifest.object))
}

pub(crate) fn has_same_spec_and_data(one: &Value, other: &Value) -> bool {
    ["spec", "data", "stringData"].iter().all(|key| one[key] == other[key])
}
