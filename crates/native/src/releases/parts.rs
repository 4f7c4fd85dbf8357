//! Sorts the objects of a release by their roles into the three parts of a change: the database, the hooks and the application.

use super::pruning::has_keep_policy;
use super::roles::{ObjectRole, Roles, has_hook_annotation};
use crate::Manifest;
use crate::objects::is_same;

/// The objects of a release, sorted by what they are for.
#[derive(Debug, Default)]
pub struct Parts<'a> {
    /// Those that the chart renders for the database, and others that its pods use or that act on them. They are never hooks.
    pub database: Vec<&'a Manifest>,
    /// The other objects, except for hooks.
    pub application: Vec<&'a Manifest>,
    /// The Helm hooks.
    pub hooks: Vec<&'a Manifest>,
}

impl<'a> Parts<'a> {
    /// Sorts the objects of one release.
    pub fn read(objects: &'a [Manifest]) -> Self {
        let roles = Roles::read(objects);
        Self {
            database: roles.filter(ObjectRole::is_database),
            application: roles.filter(ObjectRole::is_application),
            hooks: roles.filter(|role| role == ObjectRole::Hook),
        }
    }
}

/// Returns whether the application among some objects has a workload. Hooks don't count.
pub fn has_application_workload(objects: &[Manifest]) -> bool {
    Roles::read(objects).find(ObjectRole::Workload).is_some()
}

/// Whether an object is a hook, if others have its name too. [`Roles`] then answers for only one of them.
pub(crate) fn is_hook_among_namesakes(object: &Manifest, roles: &Roles<'_>) -> bool {
    has_hook_annotation(object) && !object.is_from_built_in_template() && roles.get(object) == Some(ObjectRole::Hook)
}

/// Removes the hooks from some objects, and returns them.
pub fn take_hooks(objects: &mut Vec<Manifest>) -> Vec<Manifest> {
    if !objects.iter().any(has_hook_annotation) {
        return Vec::new();
    }
    let hooks: Vec<_> = Parts::read(objects).hooks.into_iter().map(Manifest::reference).collect();
    objects.extract_if(.., |object| has_hook_annotation(object) && hooks.contains(&object.reference())).collect()
}

/// Removes the old objects that a change doesn't compare, and returns them: the hooks of both sides. An old hook that becomes an
/// ordinary object stays.
pub fn take_old_hooks(old: &mut Vec<Manifest>, (ordinary, hooks): (&[Manifest], &[Manifest])) -> Vec<Manifest> {
    let mut taken = take_hooks(old);
    old.extend(taken.extract_if(.., |hook| ordinary.iter().any(|new| is_same(new, hook))));
    taken.extend(old.extract_if(.., |object| hooks.iter().any(|hook| is_same(hook, object))));
    taken
}

/// Whether an object stays when its release no longer has it. Volumes and built-in objects have rules of their own.
pub(crate) fn is_kept(object: &Manifest, role: impl FnOnce() -> Option<ObjectRole>) -> bool {
    has_keep_policy(object)
        && !object.kind.starts_with("PersistentVolume")
        && !role().is_some_and(ObjectRole::is_built_in)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn nothing_that_the_database_needs_is_a_hook() {
        let values = "
            annotations: {helm.sh/hook: pre-install}
            auth: {existingSecret: users}
            backup: {scheduled: {schedule: '@daily'}}
            membership: {prune: true}
            extraObjects:
              - {apiVersion: v1, kind: Secret, metadata: {name: users, annotations: &hook {helm.sh/hook: pre-install}}}
              - {apiVersion: external-secrets.io/v1, kind: ExternalSecret, metadata: {name: users, annotations: *hook}}
              - {apiVersion: v1, kind: Namespace, metadata: {name: other, annotations: *hook}}
              - {apiVersion: v1, kind: Secret, metadata: {name: key, annotations: *hook}}
              - {apiVersion: v1, kind: ConfigMap, metadata: {name: web}}";
        let objects = crate::render(values, &crate::Target::default()).unwrap().objects();
        let Parts { application, hooks, .. } = Parts::read(&objects);
        let names = [application, hooks].map(|part| part.iter().map(|it| &*it.name).collect::<Vec<_>>().join(" "));
        assert_eq!(names, ["other", "key web"]);
    }
}
