//! Decides which objects of the application wait for the database and the first hooks.

use rqchart_core::internal::after_schemes;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::plan::{Fate, ObjectChange, ObjectRef};

use super::passwords::PasswordChange;
use super::restrictions::restricts_old_pods;
use super::{ApplicationChange, find, selects};
use crate::Manifest;
use crate::objects::hook::Hook;
use crate::objects::uses;
use crate::objects::views::{PodView, items};
use crate::releases::database_workloads::is_backup_job;
use crate::releases::parts::Parts;
use crate::releases::roles::{ObjectRole, Roles, is_served_by, is_workload};
use crate::uploads::file_text;

pub(super) const PRE_ROLLBACK: &str = "pre-rollback";

impl ApplicationChange<'_> {
    /// Returns the changed objects that the old application keeps until the hooks of an event have succeeded.
    pub fn waiting_objects(self, changes: &[ObjectChange], event: &str) -> Vec<ObjectRef> {
        let [old, new] = [self.old, self.new].map(Parts::read);
        let passwords = PasswordChange::read(self.old, self.new);
        let hooks: Vec<_> = Hook::of_event(self.hooks, event).into_iter().map(|hook| hook.0).collect();
        let is_only_for_hooks = |object: &Manifest| {
            event != PRE_ROLLBACK
                && is_needed_by(&hooks, object, &[&*new.application, &hooks].concat())
                && !is_needed_by(&old.application, object, &old.application)
        };
        // An object that acts on all pods of the namespace is a dependency of the database.
        let own = Roles::read(self.new).filter(|role| role.is_application() || role == ObjectRole::Dependency);
        let restricts = |object: &&Manifest| {
            hooks.iter().any(|hook| Hook(hook).runs()) && restricts_old_pods(object, self.old, &old.application, &hooks)
        };
        let waits = |change: &ObjectChange| {
            if change.change == Fate::Added
                && let Some(restriction) = find(&own, change).filter(restricts)
            {
                return Some(restriction);
            }
            let before = find(&old.application, change);
            if change.change == Fate::Removed {
                return before;
            }
            let object = find(&new.application, change)?;
            let goes_first = if change.change == Fate::Added {
                // A webhook without its server would block the pods of the database and of the hooks.
                let needs_workload = is_workload(object) || is_served_by(object, self.new);
                !needs_workload || serves_database(object, &new)
            } else {
                object.is_kind("CustomResourceDefinition")
                    || is_only_for_hooks(object)
                    || before.is_some_and(|before| passwords.needs(before, object))
            };
            (!goes_first).then_some(object)
        };
        changes.iter().filter_map(waits).map(Manifest::reference).collect()
    }
}

/// Whether one of some workloads uses an object, or gets permissions from it. `objects` have the bindings.
fn is_needed_by(workloads: &[&Manifest], object: &Manifest, objects: &[&Manifest]) -> bool {
    let grants = |binding: &Manifest| {
        let names = |name: &str| {
            items(&binding.object["subjects"]).any(|it| it["kind"] == "ServiceAccount" && it["name"] == name)
        };
        let mut pods = workloads.iter().filter(|it| is_workload(it)).map(|it| PodView(it.pod()));
        pods.any(|pod| names(pod.service_account().unwrap_or("default")))
    };
    let is_or_binds = |binding: &Manifest| {
        let role = &binding.object["roleRef"];
        binding.group_kind().is(object.group_kind()) && binding.name == object.name
            || role["kind"] == object.kind && role["name"] == object.name
    };
    workloads.iter().any(|workload| uses(workload, object)) || objects.iter().any(|it| is_or_binds(it) && grants(it))
}

/// Whether a workload is the store that the database restores from, or that has its scheduled backups.
fn serves_database(workload: &Manifest, parts: &Parts<'_>) -> bool {
    let store_settings = |object: &Manifest| {
        if is_backup_job(object) { Some(object.object.to_string()) } else { file_text(object, "restore.json") }
    };
    let is_end = |it: char| !(it.is_ascii_alphanumeric() || it == '-');
    let is_called = |service: &&Manifest| {
        let mut texts = parts.database.iter().filter_map(|object| store_settings(object));
        texts.any(|text| after_schemes(&text).any(|rest| rest.split(is_end).next() == Some(&service.name)))
    };
    parts.application.iter().filter(|service| selects(service, workload)).any(is_called)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::releases::parts::take_hooks;

    const VALUES: &str = "
auth: {probePassword: pppppppppppp, memberPassword: mmmmmmmmmmmm, users: [{username: a, password: 'se/cret#', permissions: [all]}]}
restore: {s3: {bucket: abc, path: a, endpoint: 'http://store#:9000'}}
extraObjects:
- {apiVersion: v1, kind: Secret, metadata: {name: login}, stringData: {url: 'http://a:se%2Fcret#@db'}}
- {apiVersion: v1, kind: Secret, metadata: {name: token}, stringData: {a: b#}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: sql}, data: {a: b#}}
- {apiVersion: example.com/v1, kind: Route, metadata: {name: route}, spec: {a: b#}}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: of-hook, labels: {a: b#}}}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: of-web, labels: {a: b#}}}
- {apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: hook}, roleRef: {kind: Role, name: of-hook},
   subjects: [{kind: ServiceAccount, name: hook}]}
- {apiVersion: v1, kind: Service, metadata: {name: store#}, spec: {selector: {app: store}, ports: [{port: 9000}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: store#, labels: {app: store}}, spec: {containers: [{name: a, image: a}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: web#}, spec: {containers: [{name: a, image: a}]}}
- {apiVersion: v1, kind: Pod, metadata: {name: hook, annotations: {helm.sh/hook: 'pre-upgrade,pre-rollback'}},
   spec: {serviceAccountName: hook, containers: [{name: a, image: a, envFrom: [{configMapRef: {name: sql}}]}]}}";

    #[test]
    fn a_webhook_waits_if_the_application_serves_it() {
        let webhook = |name: &str| {
            format!(
                "- {{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, metadata: {{name: {name}}},
                    webhooks: [{{name: a.example.com, clientConfig: {{service: {{name: {name}, namespace: default}}}}}}]}}\n"
            )
        };
        let service = "- {apiVersion: v1, kind: Service, metadata: {name: own}, spec: {ports: [{port: 443}]}}\n";
        let values = format!("extraObjects:\n{service}{}{}", webhook("own"), webhook("other"));
        let new = crate::render(&values, &crate::Target::default()).unwrap().objects();
        let change = ApplicationChange { old: &[], new: &new, hooks: &[] };
        let waiting = change.waiting_objects(&crate::plan::differences(&[], &new), "");
        assert_eq!(waiting.iter().map(ToString::to_string).collect::<Vec<_>>(), ["ValidatingWebhookConfiguration/own"]);
    }

    #[test]
    fn only_objects_that_the_old_application_does_not_notice_go_first() {
        let [(old, _), (new, hooks)] = ["1", "2"].map(|version| {
            let mut objects =
                crate::render(&VALUES.replace('#', version), &crate::Target::default()).unwrap().objects();
            let hooks = take_hooks(&mut objects);
            (objects, hooks)
        });
        let waiting = |event| {
            let objects = ApplicationChange { old: &old, new: &new, hooks: &hooks }
                .waiting_objects(&crate::plan::differences(&old, &new), event);
            let mut names: Vec<_> = objects.into_iter().map(|it| it.name).collect();
            names.sort();
            names.join(" ")
        };
        assert_eq!(waiting("pre-upgrade"), "of-web route store1 store1 token web1 web2");
        assert_eq!(waiting("pre-rollback"), "of-hook of-web route sql store1 store1 token web1 web2");
    }
}
