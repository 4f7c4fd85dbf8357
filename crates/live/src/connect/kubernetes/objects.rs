//! Requests for the objects of one kind, which may be known only at run time.

use std::hash::{BuildHasher as _, RandomState};

use k8s_openapi::Resource;
use kube::api::{DeleteParams, GetParams, ListParams, Patch, PatchParams, PostParams};
use kube::core::Request;
use rqchart::Manifest;
use rqchart::internal::views::items;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::{GroupKind, kinds};
use serde_json::{Value, json};

use super::Api;
use super::calls::{Built, RbacRule, Tries, logged};
use crate::error::{Error, ErrorKind, Result};

/// The name under which the API server notes the fields that rqchart has set.
pub(crate) const MANAGER: &str = "rqchart";

/// The objects of one kind, in one namespace or in all. Only the [guard](crate::connect::guard) overwrites or deletes them.
#[derive(Clone)]
pub(crate) struct Objects {
    api: Api,
    api_version: String,
    kind: String,
    /// The plural name in paths and Roles.
    pub(crate) resource: String,
    is_dry_run: bool,
}

/// Writes that the server checks, and then drops.
pub(crate) struct DryRun(Objects);

impl Objects {
    /// Whether a manifest is of this kind.
    pub(crate) fn has_kind_of(&self, object: &Manifest) -> bool {
        GroupKind::new(group(&self.api_version), &self.kind).is(object.group_kind())
    }
}

impl DryRun {
    pub(crate) async fn create(&self, object: &Value) -> Result<Manifest> {
        self.0.create(object).await
    }

    pub(crate) async fn patch(&self, name: &str, patch: &Value) -> Result<()> {
        self.0.patch(name, patch).await.map(drop)
    }

    pub(crate) async fn apply(&self, manager: &str, name: &str, object: &Value) -> Result<Manifest> {
        self.0.apply(manager, name, object).await
    }
}

impl Api {
    pub(crate) fn all<K: Resource>(&self) -> Objects {
        self.objects(K::API_VERSION, K::KIND, K::URL_PATH_SEGMENT.to_owned(), !kinds::is_cluster_scoped(K::KIND))
    }

    /// Returns `None` if the cluster doesn't have this kind.
    pub(crate) async fn kind(&self, api_version: &str, name: &str) -> Result<Option<Objects>> {
        // Other groups come from CustomResourceDefinitions, so the server must be asked.
        let is_built_in = |group: &str| !group.contains('.') || group == "networking.k8s.io";
        if let Some(kind) = kinds::find(name).filter(|kind| kind.group == group(api_version) && is_built_in(kind.group))
        {
            return Ok(Some(self.objects(api_version, name, kind.resource(), kind.is_namespaced)));
        }
        let rule = RbacRule { group: group(api_version), resource: name, verbs: "get" };
        let find = |known: &Value| {
            items(&known["resources"]).filter(|it| it["kind"] == name).find_map(|it| {
                let resource = it["name"].as_str().filter(|name| !name.contains('/'))?;
                Some(self.objects(api_version, name, resource.to_owned(), it["namespaced"] == true))
            })
        };
        self.discover(rule, &root(api_version), find).await
    }

    /// Returns the cluster's API versions, such as `apps/v1`. For those that a test accepts, it also returns each kind: `apps/v1/Deployment`.
    pub(crate) async fn api_versions(&self, needs_kinds: impl Fn(&str) -> bool) -> Result<Vec<String>> {
        let rule = || RbacRule { group: "", resource: "/apis", verbs: "get" };
        let texts = |list: &Value, field: &str| -> Vec<String> {
            items(list).filter_map(|it| Some(it[field].as_str()?.to_owned())).collect()
        };
        let of_groups = |answer: &Value| {
            Some(items(&answer["groups"]).flat_map(|it| texts(&it["versions"], "groupVersion")).collect())
        };
        let mut versions: Vec<String> = self.discover(rule(), "/apis", of_groups).await?.unwrap_or_default();
        versions.push("v1".to_owned());
        let mut kinds = Vec::new();
        for version in versions.iter().filter(|version| needs_kinds(version)) {
            let names =
                self.discover(rule(), &root(version), |answer| Some(texts(&answer["resources"], "kind"))).await?;
            kinds.extend(names.into_iter().flatten().map(|kind| format!("{version}/{kind}")));
        }
        kinds.sort();
        kinds.dedup();
        Ok([versions, kinds].concat())
    }

    /// Returns the objects of the same kind and namespace as one.
    pub(crate) async fn like(&self, object: &Manifest) -> Result<Option<Objects>> {
        let api = self.in_namespace(object.namespace.as_deref().or(self.namespace.as_deref()));
        api.kind(object.text("/apiVersion").unwrap_or_default(), &object.kind).await
    }

    fn objects(&self, api_version: &str, kind: &str, resource: String, is_namespaced: bool) -> Objects {
        let api = if is_namespaced { self.clone() } else { self.in_namespace(None) };
        Objects { api, api_version: api_version.to_owned(), kind: kind.to_owned(), resource, is_dry_run: false }
    }

    /// Looks something up in the server's description of itself. It asks again if a recent answer lacks it, because a
    /// CustomResourceDefinition may be new.
    pub(super) async fn discover<T>(
        &self,
        rule: RbacRule<'_>,
        path: &str,
        find: impl Fn(&Value) -> Option<T>,
    ) -> Result<Option<T>> {
        let recent = self.connection.cache().discovery(path);
        if let Some(found) = recent.as_ref().and_then(&find) {
            return Ok(Some(found));
        }
        let request = hyper::Request::get(path).body(Vec::new()).map_err(kube::core::request::Error::BuildRequest);
        let answer = self.send(rule, request).await?.unwrap_or_default();
        self.connection.cache().add_discovery(path, &answer);
        Ok(find(&answer))
    }

    /// Keeps an object as the server has just returned it, for [`Objects::list_large`].
    pub(crate) fn remember(&self, object: &Manifest) {
        self.connection.cache().add_object(object);
    }

    /// Returns the kept objects of the namespace that pass a test. They may have changed since, or be gone.
    pub(crate) fn remembered(&self, test: impl Fn(&Manifest) -> bool) -> Vec<Manifest> {
        self.connection.cache().objects().filter(|it| it.namespace == self.namespace && test(it)).cloned().collect()
    }

    /// Returns `None` if there is no such object.
    async fn send(&self, rule: RbacRule<'_>, request: Built) -> Result<Option<Value>> {
        let send = |client: kube::Client, request| async move {
            match logged(request, |it| client.request(it)).await {
                Err(kube::Error::Api(status)) if status.code == 404 => Ok(None),
                answer => answer.map(Some),
            }
        };
        let shared = request.as_ref().ok().and_then(|request| self.shared_answer(request));
        let call = Box::pin(async {
            let _permit = self.connection.requests.acquire().await;
            self.call((rule, Tries::Many), request, send).await
        });
        match shared {
            Some(answer) => answer.get_or_init(|| call).await.clone(),
            None => call.await,
        }
    }
}

impl Objects {
    pub(crate) fn dry_run(self) -> DryRun {
        DryRun(Self { is_dry_run: true, ..self })
    }

    pub(crate) fn group(&self) -> &str {
        group(&self.api_version)
    }

    pub(crate) async fn get(&self, name: &str) -> Result<Option<Manifest>> {
        let found = self.send("get", self.path().get(name, &GetParams::default())).await?;
        Ok(found.map(manifest))
    }

    /// Asks only for the metadata of an object.
    pub(crate) async fn exists(&self, name: &str) -> Result<bool> {
        Ok(self.send("get", self.path().get_metadata(name, &GetParams::default())).await?.is_some())
    }

    /// Lists the objects that match a label selector. An empty one matches all.
    pub(crate) async fn list(&self, selector: &str) -> Result<Vec<Manifest>> {
        self.list_with(&ListParams::default().labels(selector)).await
    }

    pub(crate) async fn list_with(&self, params: &ListParams) -> Result<Vec<Manifest>> {
        self.items(self.path().list(params)).await
    }

    /// Like [`list`](Self::list), but the objects have only their metadata.
    pub(crate) async fn list_metadata(&self, selector: &str) -> Result<Vec<Manifest>> {
        self.items(self.path().list_metadata(&ListParams::default().labels(selector))).await
    }

    /// Like [`get`](Self::get), with the RBAC permission `list`.
    pub(crate) async fn list_one(&self, name: &str) -> Result<Option<Manifest>> {
        let found = self.list_with(&ListParams::default().fields(&format!("metadata.name={name}"))).await?;
        Ok(found.into_iter().find(|object| object.name == name))
    }

    /// Like [`list`](Self::list), for large objects that rarely change. If their metadata shows that the connection has
    /// all of them, they aren't downloaded again.
    pub(crate) async fn list_large(&self, selector: &str) -> Result<Vec<Manifest>> {
        let connection = &self.api.connection;
        let params = ListParams::default().labels(selector);
        let is_in_stage = self.path().list(&params).is_ok_and(|request| self.api.has_answer(&request));
        if !is_in_stage && connection.cache().has_objects() {
            let metadata = self.list_metadata(selector).await?;
            if let Some(objects) = metadata.iter().map(|it| connection.cache().object(it)).collect() {
                return Ok(objects);
            }
        }
        let objects = self.list(selector).await?;
        for object in &objects {
            self.api.remember(object);
        }
        Ok(objects)
    }

    async fn items(&self, request: Built) -> Result<Vec<Manifest>> {
        let mut list = self.send("list", request).await?.unwrap_or_default();
        let Some(Value::Array(items)) = list.get_mut("items").map(Value::take) else { return Ok(Vec::new()) };
        let complete = |mut item: Value| {
            (item["apiVersion"], item["kind"]) = (self.api_version.as_str().into(), self.kind.as_str().into());
            manifest(item)
        };
        Ok(items.into_iter().filter(Value::is_object).map(complete).collect())
    }

    pub(crate) async fn create(&self, object: &Value) -> Result<Manifest> {
        let params = PostParams { dry_run: self.is_dry_run, field_manager: Some(MANAGER.to_owned()) };
        // If the server chose the name, a repeated request would create a second object.
        let random = RandomState::new().hash_one(()) >> 36;
        let name = object["metadata"]["generateName"].as_str().map(|prefix| format!("{prefix:.56}{random:07x}"));
        let mut object = object.clone();
        if let Some(name) = &name {
            object["metadata"]["name"] = json!(name);
        }
        let created =
            match (self.send("create", self.path().create(&params, object.to_string().into_bytes())).await, name) {
                (Err(error), Some(name)) if error.kind() == ErrorKind::Conflict => {
                    return self.get(&name).await?.ok_or(error);
                }
                (created, _) => created?,
            };
        created.map(manifest).ok_or_else(|| self.no_place())
    }

    /// Applies a JSON merge patch. With a `resourceVersion` in it, that fails if the object has another one.
    pub(in crate::connect) async fn patch(&self, name: &str, patch: &Value) -> Result<Manifest> {
        let patched = self.send("patch", self.path().patch(name, &self.params(MANAGER), &Patch::Merge(patch))).await?;
        patched.map(manifest).ok_or_else(|| Error::failed(format!("{}/{name} is gone", self.kind)))
    }

    /// Creates or changes an object with a server-side apply, which takes its fields from other managers.
    pub(in crate::connect) async fn apply(&self, manager: &str, name: &str, object: &Value) -> Result<Manifest> {
        let request = self.path().patch(name, &self.params(manager).force(), &Patch::Apply(object));
        self.send("create, patch", request).await?.map(manifest).ok_or_else(|| self.no_place())
    }

    /// Asks for a deletion, and doesn't wait for it. The object may be gone already.
    pub(in crate::connect) async fn delete(&self, name: &str, params: DeleteParams) -> Result<()> {
        self.send("delete", self.path().delete(name, &params)).await.map(drop)
    }

    /// Adds an ephemeral container to a pod.
    pub(in crate::connect) async fn add_container(&self, pod: &str, container: Value) -> Result<()> {
        let patch = Patch::Strategic(json!({ "spec": { "ephemeralContainers": [container] } }));
        let request = self.path().patch_subresource("ephemeralcontainers", pod, &PatchParams::default(), &patch);
        let rule = RbacRule { group: "", resource: "pods/ephemeralcontainers", verbs: "patch" };
        self.api.send(rule, request).await?.map(drop).ok_or_else(|| Error::failed(format!("{pod} is gone")))
    }

    fn params(&self, manager: &str) -> PatchParams {
        PatchParams { dry_run: self.is_dry_run, ..PatchParams::apply(manager) }
    }

    fn no_place(&self) -> Error {
        let status = kube::core::Status { code: 404, reason: "NotFound".to_owned(), ..Default::default() };
        let namespace =
            self.api.namespace.as_ref().map_or_else(String::new, |name| format!("the namespace {name}, or "));
        Error::refused(format!("the cluster doesn't have {namespace}{} of {}", self.kind, self.api_version))
            .with_source(kube::Error::Api(status.boxed()))
    }

    pub(super) fn path(&self) -> Request {
        let namespace = self.api.namespace.as_ref().map_or_else(String::new, |name| format!("namespaces/{name}/"));
        Request::new(format!("{}/{namespace}{}", root(&self.api_version), self.resource))
    }

    async fn send(&self, verbs: &'static str, request: Built) -> Result<Option<Value>> {
        self.api.send(RbacRule { group: self.group(), resource: &self.resource, verbs }, request).await
    }
}

fn group(api_version: &str) -> &str {
    api_version.split_once('/').map_or("", |(group, _)| group)
}

fn root(api_version: &str) -> String {
    format!("/{}/{api_version}", if api_version.contains('/') { "apis" } else { "api" })
}

pub(crate) fn manifest(object: Value) -> Manifest {
    let text = |pointer: &str| object.pointer(pointer).and_then(Value::as_str).map(str::to_owned);
    let (kind, name) = (text("/kind").unwrap_or_default(), text("/metadata/name").unwrap_or_default());
    let namespace = text("/metadata/namespace");
    Manifest { template: String::new(), path: String::new(), kind, name, namespace, object }
}
