//! Decides what each object is for. Plans, checks and `rqchart-live` ask [`Roles`], and guess nothing from names themselves.
//!
//! Only the content of the objects counts. So the answer is the same for rendered manifests, a revision and a cluster.

mod built_in;
mod names;
mod services;

use std::cell::LazyCell;
use std::collections::HashMap;

pub use rqchart_core::internal::ObjectRole;

use super::scope::Scope;
use crate::Manifest;
use crate::objects::views::{ObjectExt as _, items};
use crate::objects::{Identity, hook, release_namespace, with_object};
use built_in::Databases;
pub(crate) use names::RenderedNames;
use rqchart_core::internal::plan::HasKind as _;

/// Some objects, each with its role. They can belong to several releases.
#[derive(Debug, Default)]
pub struct Roles<'a> {
    objects: &'a [Manifest],
    in_order: Vec<ObjectRole>,
    by_identity: HashMap<Identity<'a>, ObjectRole>,
    /// The namespace of objects without one.
    namespace: Option<&'a str>,
}

impl<'a> Roles<'a> {
    /// Decides the role of each object.
    pub fn read(objects: &'a [Manifest]) -> Self {
        let namespace = release_namespace(objects);
        let databases = Databases::read(objects, namespace);
        let built_in: Vec<_> = objects.iter().map(|object| (object, databases.role(object))).collect();

        // Most releases have only built-in objects, and need none of this.
        let in_namespace = |it: &Manifest| with_object(it, it.object.clone(), namespace);
        let database = LazyCell::new(|| {
            built_in.iter().filter(|(_, role)| role.is_some()).map(|(it, _)| in_namespace(it)).collect::<Vec<_>>()
        });
        let scope = LazyCell::new(|| Scope::read([&database, &database]));
        let role_of_added = |object: &'a Manifest| {
            // Other objects need these first, and deleting one deletes all of its objects.
            let holds_objects = matches!(object.known_kind(), "Namespace" | "CustomResourceDefinition");
            let can_be_dependency = !is_workload(object) && !is_served_by(object, objects);
            if can_be_dependency && (databases.use_object(object) || scope.reaches_nodes(&in_namespace(object))) {
                ObjectRole::Dependency
            } else if has_hook_annotation(object) && !holds_objects {
                ObjectRole::Hook
            } else if is_workload(object) {
                ObjectRole::Workload
            } else {
                ObjectRole::ApplicationPart
            }
        };

        let roles: Vec<_> =
            built_in.iter().map(|(object, role)| role.unwrap_or_else(|| role_of_added(object))).collect();
        let by_identity = objects.iter().map(|it| it.identity(namespace)).zip(roles.iter().copied()).collect();
        Self { objects, in_order: roles, by_identity, namespace }
    }

    /// Returns the objects that it was read from.
    pub fn objects(&self) -> &'a [Manifest] {
        self.objects
    }

    /// Returns the role of the object with this one's kind and name, if there is one.
    pub fn get(&self, object: &Manifest) -> Option<ObjectRole> {
        self.by_identity.get(&object.identity(self.namespace)).copied()
    }

    /// Returns the objects whose role passes a test, in their order.
    pub fn filter(&self, test: impl Fn(ObjectRole) -> bool) -> Vec<&'a Manifest> {
        self.objects.iter().zip(&self.in_order).filter(|(_, role)| test(**role)).map(|(object, _)| object).collect()
    }

    /// Returns the first object with a role.
    pub fn find(&self, role: ObjectRole) -> Option<&'a Manifest> {
        self.in_order.iter().position(|other| *other == role).map(|index| &self.objects[index])
    }
}

/// Whether an object asks to be a hook. One that the database needs isn't one.
pub fn has_hook_annotation(object: &Manifest) -> bool {
    object.annotation(hook::EVENTS).is_some()
}

/// Whether an object makes the API server call a Service among some objects, as an admission webhook does.
pub(crate) fn is_served_by(object: &Manifest, objects: &[Manifest]) -> bool {
    let called: Vec<_> = match object.known_kind() {
        "MutatingWebhookConfiguration" | "ValidatingWebhookConfiguration" => {
            items(&object.object["webhooks"]).map(|webhook| &webhook["clientConfig"]["service"]).collect()
        }
        "APIService" => vec![&object.spec()["service"]],
        _ => return false,
    };
    let is_called = |service: &Manifest| {
        let is_near = |namespace: &str| called.iter().any(|it| it["namespace"] == namespace);
        called.iter().any(|it| it["name"] == service.name) && service.namespace.as_deref().is_none_or(is_near)
    };
    objects.iter().any(|it| it.is_kind("Service") && is_called(it))
}

/// Whether an object is a pod or creates pods, also as a custom resource such as a Rollout.
pub fn is_workload(object: &Manifest) -> bool {
    object.is_kind("Pod")
        || object.pod_template().is_some()
        || object.spec()["template"]["spec"]["containers"].is_array()
}
