//! The problems of the objects around the pods: what is missing, or changed so that it can't do its job.

use rqchart::Manifest;
use rqchart::internal::generated_secrets::{self, GENERATED_FOR};
use rqchart::internal::parts::{ObjectRole, Roles};
use rqchart::internal::plan::differences;
use rqchart::internal::views::ObjectExt as _;
use rqchart_core::internal::plan::HasKind as _;
use rqchart_core::internal::plan::quoted;
use serde_json::{Map, Value, json};

use super::{Problem, ProblemKind};
use crate::connect::commands::{Commands, create_from_files};
use crate::connect::gate::Reason;
use crate::connect::kubernetes::reference;
use crate::judge::damage::{closes_port, dead_end, is_vital, lost_keys, needed_keys, stray_labels};
use crate::observe::inventory::is_same;
use crate::observe::owner::Owner;
use crate::observe::release_objects::{ReleaseObjects, needed_by, requirements_of};

const NO_START: &str = "so pods can't start again";

struct Judge<'a> {
    commands: &'a Commands,
    objects: &'a ReleaseObjects,
    pods: &'a [Manifest],
    sets: Vec<Manifest>,
    /// The objects that the pods need.
    needed: Vec<Manifest>,
    /// Those in the revision, or else those of the live objects.
    roles: Roles<'a>,
}

/// Returns the problems, errors first.
pub(crate) fn find(commands: &Commands, objects: &ReleaseObjects, pods: &[Manifest]) -> Vec<Problem> {
    let sets: Vec<_> = objects.sets().cloned().collect();
    let roles = Roles::read(objects.revision.as_ref().map_or(&objects.live, |(_, manifests)| manifests));
    let judge = Judge { commands, objects, pods, needed: needed_by(&sets), sets, roles };
    let missing = objects.missing.iter().map(|object| judge.missing(object));
    // A Service that rqchart has closed has a problem of its own.
    let open = objects.live.iter().filter(|live| Reason::of(live).is_none());
    let mut problems: Vec<_> = missing.chain(open.filter_map(|live| judge.changed(live))).collect();
    problems.sort_by_key(|problem| !problem.is_error);
    problems
}

impl Judge<'_> {
    fn missing(&self, object: &Manifest) -> Problem {
        let next = if self.is_rendered(object) { self.apply_again() } else { self.create(object) };
        self.problem(ProblemKind::ObjectMissing, object, "doesn't exist", next)
    }

    fn changed(&self, live: &Manifest) -> Option<Problem> {
        let problem = |state: &str, next| self.problem(ProblemKind::ObjectChanged, live, state, next);
        let has_keys = ["Secret", "ConfigMap"].contains(&live.known_kind());
        let keys = if has_keys { needed_keys(live, &self.sets) } else { Vec::new() };
        if !keys.is_empty() {
            let next = if self.is_rendered(live) { self.apply_again() } else { self.add_keys(live, &keys) };
            return Some(problem(&format!("lacks {}", keys.join(", ")), next));
        }
        if let Some((state, next)) = self.misleads(live) {
            return Some(problem(&state, next));
        }
        let (number, manifest) =
            self.in_revision(live).filter(|(_, it)| !it.is_extra() && !it.is_kind("StatefulSet"))?;
        let change = differences(std::slice::from_ref(live), std::slice::from_ref(manifest)).pop()?;
        if let Some(field) = change.fields.iter().find(|field| is_vital(&change, field)) {
            return Some(problem(&format!("differs from revision {number} in {}", field.path), self.apply_again()));
        }
        let field = change.fields.iter().find(|field| has_keys && !field.field().is_metadata())?;
        let next = if lost_keys(live, manifest).is_empty() {
            format!("put that into the values, or undo it: {}", self.commands.rqchart("rollback", &number.to_string()))
        } else {
            self.apply_again()
        };
        // Only the pods can show whether other content works.
        let is_error = self.is_needed(live) && self.pods.iter().any(|pod| !pod.has_condition("Ready"));
        let state = format!("differs from revision {number} in {}", field.path);
        Some(Problem { is_error, ..object_error(ProblemKind::ObjectChanged, live, &state, next) })
    }

    /// Returns why a Service of the chart doesn't lead to the pods, and the advice.
    fn misleads(&self, live: &Manifest) -> Option<(String, String)> {
        let is_own = live.is_kind("Service")
            && !(live.is_extra() || self.is_application(live))
            && self.sets.iter().any(|set| set.release() == live.release());
        let has_sets = self.objects.missing.iter().all(|it| !it.is_kind("StatefulSet"));
        let state = (is_own && has_sets).then(|| dead_end(live, &self.sets, self.pods))??;
        // The values have asked for this, as with the port of a sidecar that a webhook adds.
        if self
            .in_revision(live)
            .is_some_and(|(_, manifest)| dead_end(manifest, &self.sets, self.pods).as_ref() == Some(&state))
        {
            return None;
        }
        // An apply keeps the labels that others have added.
        let is_added = |key: &&String| self.sets.iter().all(|set| set.as_set().template().label(key).is_none());
        let added = stray_labels(live, &self.sets, self.pods).into_iter().filter(is_added);
        let selector: Map<_, _> = added.map(|key| (key.clone(), Value::Null)).collect();
        if selector.is_empty() {
            return Some((state, self.apply_again()));
        }
        let patch = quoted(&json!({ "spec": { "selector": selector } }).to_string());
        Some((state, self.commands.kubectl(&format!("patch service {} -p {patch}", live.name))))
    }

    fn problem(&self, id: ProblemKind, object: &Manifest, state: &str, next: String) -> Problem {
        let (is_error, effect) = match object.known_kind() {
            "Service" if self.is_needed(object) => (true, "so pods can't find each other by their names"),
            _ if self.is_needed(object) => (true, NO_START),
            _ if object.is_extra() => (false, "although extraObjects has it"),
            _ if self.is_application(object) => (false, "so the application may not work"),
            "StatefulSet" => (true, NO_START),
            "Service" | "Ingress" | "HTTPRoute" | "TLSRoute" => (true, "so its clients are cut off"),
            "NetworkPolicy" if object.is_live() && closes_port(object) => (true, "so a port of rqlite is closed"),
            "NetworkPolicy" => (false, "so the pods aren't protected as the values say"),
            "PodDisruptionBudget" => (false, "so a drain can evict too many pods"),
            "CronJob" => (false, "so no scheduled backups are made"),
            "Certificate" => (false, "so the certificate isn't renewed"),
            _ => (false, "so it can't do its job"),
        };
        Problem { is_error, ..object_error(id, object, &format!("{state}, {effect}"), next) }
    }

    fn is_application(&self, object: &Manifest) -> bool {
        self.roles.get(object).is_some_and(ObjectRole::is_application)
    }

    fn is_needed(&self, object: &Manifest) -> bool {
        self.needed.iter().any(|it| is_same(it, object))
    }

    fn in_revision(&self, object: &Manifest) -> Option<(u32, &Manifest)> {
        let (number, manifests) = self.objects.revision.as_ref()?;
        Some((*number, manifests.iter().find(|it| is_same(it, object))?))
    }

    /// Whether the chart makes an object, and not the user.
    fn is_rendered(&self, object: &Manifest) -> bool {
        let has_it = |set: &Manifest| {
            let pod = set.as_set().template();
            pod.annotation("rqchart/auth-checksum").is_some() && pod.users_volume().secret_name() == Some(&object.name)
        };
        match self.objects.revision {
            Some(_) => self.in_revision(object).is_some(),
            None => !object.is_kind("Secret") || self.sets.iter().any(has_it),
        }
    }

    fn apply_again(&self) -> String {
        match (&self.objects.owner, &self.objects.revision) {
            (Some(Owner::Helm), _) => "run helm upgrade with the same chart and values".to_owned(),
            (Some(owner), _) => format!("let {owner} sync the release"),
            (None, Some(_)) => self.commands.rqchart("apply", "--reuse-values"),
            // kustomize may have renamed the objects.
            (None, None) if self.sets.iter().all(|set| set.name != self.commands.release) => {
                "apply the same manifests again".to_owned()
            }
            (None, None) => {
                format!("apply the same manifests again, or run {}", self.commands.rqchart("apply", "-f VALUES"))
            }
        }
    }

    /// Returns how to make an object that isn't rendered.
    fn create(&self, object: &Manifest) -> String {
        let (name, commands) = (quoted(&object.name), self.commands);
        let mut generated = generated_secrets::find(&self.objects.live);
        generated.retain(|secret| object.is_kind("Secret") && secret.name == object.name);
        if let Some(copy) = copy_from_pod(commands, self.pods, object, !generated.is_empty()) {
            return copy;
        }
        if let Some(print) = generated_secrets::print_command(&generated) {
            return format!(
                "create it from your copy, or make a new one: {print} | {}",
                commands.kubectl("create -f -")
            );
        }
        let required =
            requirements_of(&self.sets).into_iter().find(|it| it.kind == object.kind && it.name == object.name);
        let keys = required.map_or_default(|it| it.keys);
        if keys.iter().any(|key| key == "users.json") {
            let create = commands.kubectl("create -f -");
            return format!(
                "make your users again, with new passwords: rqchart users app=execute,query,status --secret {name} -o - | {create}"
            );
        }
        let command = commands.kubectl(&create_from_files(&object.kind, &object.name, &keys));
        if keys.is_empty() {
            format!("create it as it was: {command}")
        } else {
            format!("put each value into a file, and run: {command}")
        }
    }

    fn add_keys(&self, object: &Manifest, keys: &[String]) -> String {
        let Commands { release, flags } = self.commands;
        if object.object["data"]["users.json"].is_string() && keys.iter().all(|key| key.ends_with("-password")) {
            return format!("rqchart users edit -r {release} {flags}");
        }
        format!("put each value into a file, and run: {}", self.commands.set_keys(&object.kind, &object.name, keys))
    }
}

fn object_error(id: ProblemKind, object: &Manifest, state: &str, next: String) -> Problem {
    let secret = (object.is_kind("Secret")).then(|| object.name.clone());
    Problem { secret, ..Problem::error(id, format!("{} {state}", reference(object)), next) }
}

/// Returns the command that creates a deleted Secret again. A pod that runs still has its files.
pub(crate) fn copy_from_pod(
    commands: &Commands,
    pods: &[Manifest],
    secret: &Manifest,
    is_generated: bool,
) -> Option<String> {
    let (pod, container, folder) = pods.iter().find_map(|pod| mount_of(pod, secret))?;
    let copy = commands.kubectl(&format!("exec {pod} -c {container}"));
    let name = quoted(&secret.name);
    let mut create = commands.kubectl(&format!(r#"create secret generic {name} --from-file="$d""#));
    if is_generated {
        let label = commands.kubectl(&format!("label secret {name} {GENERATED_FOR}={}", commands.release));
        create = format!("{create} && {label}");
    }
    let folder = quoted(&format!("{folder}/..data/"));
    Some(format!(r#"d=$(mktemp -d) && {copy} -- tar -cf - -C {folder} . | tar -xf - -C "$d" && {create}; rm -r "$d""#))
}

/// Returns the pod, a running container and its folder with all keys of a Secret.
fn mount_of<'a>(pod: &'a Manifest, secret: &Manifest) -> Option<(&'a str, &'a str, &'a str)> {
    let view = pod.as_pod();
    let container =
        view.containers().find(|it| it.runs_start_script() && view.container_status(it.name()).is_running())?;
    let is_whole =
        |source: &Value| secret.is_kind("Secret") && source["secretName"] == secret.name && source["items"].is_null();
    let volume = view.volumes().find(|volume| is_whole(&volume["secret"]))?;
    let mount = container.mounts().find(|mount| mount["name"] == volume["name"] && mount["subPath"].is_null())?;
    Some((&pod.name, container.name(), mount["mountPath"].as_str()?))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problems(has_revision: bool, change: impl Fn(&mut ReleaseObjects)) -> Vec<Problem> {
        let values = "{readers: {replicas: 1}, networkPolicy: {enabled: true}, services: {perPod: {enabled: true}}}";
        let live = rqchart::render(values, &rqchart::Target::default()).unwrap().objects();
        let mut objects =
            ReleaseObjects { revision: has_revision.then(|| (1, live.clone())), live, ..ReleaseObjects::default() };
        change(&mut objects);
        find(&Commands::default(), &objects, &[])
    }

    #[test]
    fn a_missing_object_is_an_error_if_clients_or_pods_need_it() {
        for (name, is_error) in [
            ("Service/rqlite-client", true),
            ("StatefulSet/rqlite-readers", true),
            ("ConfigMap/rqlite-scripts", true),
            ("NetworkPolicy/rqlite", false),
        ] {
            let found = problems(true, |objects| {
                objects.missing = objects.live.extract_if(.., |it| reference(it) == name).collect();
            });
            assert!(
                matches!(&found[..], [it] if it.message.starts_with(name) && it.is_error == is_error),
                "{name} {found:?}"
            );
        }
    }

    #[test]
    fn only_changes_that_break_something_are_problems() {
        // The last column says whether it is found without and with a revision.
        for (name, pointer, value, expected) in [
            ("StatefulSet/rqlite", "/spec/replicas", json!(5), [false, false]),
            ("Service/rqlite-client", "/spec/type", json!("NodePort"), [false, false]),
            ("Service/rqlite-client", "/spec/selector", json!({ "a": "b" }), [true, true]),
            ("Service/rqlite-client", "/spec/ports/0/targetPort", json!(4002), [true, true]),
            ("Service/rqlite-client", "/spec/ports/0/port", json!(1), [false, true]),
            ("Service/rqlite-headless", "/spec/publishNotReadyAddresses", json!(false), [true, true]),
            ("ConfigMap/rqlite-scripts", "/data/ready.sh", Value::Null, [true, true]),
            ("ConfigMap/rqlite-scripts", "/data/cluster.env", Value::Null, [true, true]),
        ] {
            let change = |objects: &mut ReleaseObjects| {
                let live = objects.live.iter_mut().find(|it| reference(it) == name).unwrap();
                *live.object.pointer_mut(pointer).unwrap() = value.clone();
            };
            let found = [false, true].map(|has_revision| problems(has_revision, change));
            assert_eq!(found.each_ref().map(|it| !it.is_empty()), expected, "{pointer} {found:?}");
            assert!(found.iter().flatten().all(|it| it.is_error && it.message.starts_with(name)), "{found:?}");
        }
    }
}
