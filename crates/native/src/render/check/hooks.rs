//! Checks the annotations of Helm's hooks, and warns of hooks that another tool runs at the wrong time.

use std::collections::HashSet;

use rqchart_core::diagnostic::{Code, Finding, Rule};
use rqchart_core::internal::manual::MANUAL;
use rqchart_core::internal::rules::elsewhere::{HOOK_ANNOTATION, HOOK_IN_OTHER_TOOL};

use crate::Manifest;
use crate::objects::hook::{EVENTS, Hook, KNOWN_EVENTS, KNOWN_POLICIES, POLICIES, WEIGHT};
use crate::objects::views::ObjectExt as _;
use crate::objects::{has_host, used_objects, uses};
use crate::releases::parts::Parts;
use crate::releases::roles::{ObjectRole, Roles, has_hook_annotation};
use crate::releases::running::is_database;

/// The events that no first sync stands for.
const LATER_EVENTS: [&str; 4] = ["pre-delete", "post-delete", "pre-rollback", "post-rollback"];

/// Returns the parts of a release. They are empty if no object has the annotation of a hook.
fn parts(objects: &[Manifest]) -> Parts<'_> {
    if objects.iter().any(has_hook_annotation) { Parts::read(objects) } else { Parts::default() }
}

fn warning(rule: &'static Rule, object: &Manifest, message: &str, hint: &str) -> Finding {
    let warning = Finding::warning(Code::InvalidManifest, &object.path, message).with_hint(hint);
    warning.about(&object.kind, &object.name).with_rule(rule)
}

fn other_tool(object: &Manifest, message: &str) -> Finding {
    let hint = format!("{MANUAL}/shipping.md#other-tools has a form of migration that works with each tool");
    warning(&HOOK_IN_OTHER_TOOL, object, message, &hint)
}

/// Warns of annotations that don't do what their author expects.
pub(super) fn annotation_findings(objects: &[Manifest]) -> Vec<Finding> {
    let roles = if objects.iter().any(has_hook_annotation) { Roles::read(objects) } else { Roles::default() };
    let mut findings = Vec::new();
    let mut add = |object, message: &str, hint: &str| findings.push(warning(&HOOK_ANNOTATION, object, message, hint));
    for object in roles.filter(|role| role == ObjectRole::Hook) {
        let unknown = |annotation, known: &[&str]| Hook(object).words(annotation).find(|it| !known.contains(&&**it));
        if let Some(event) = unknown(EVENTS, &KNOWN_EVENTS) {
            let hint = format!("write some of these in {EVENTS}: {}", KNOWN_EVENTS[..8].join(", "));
            add(object, &format!("it is never created, because {event:?} is no event of a hook"), &hint);
        }
        if let Some(policy) = unknown(POLICIES, &KNOWN_POLICIES) {
            let hint = format!("write some of these in {POLICIES}: {}", KNOWN_POLICIES.join(", "));
            add(object, &format!("{policy:?} is no deletion policy, and has no effect"), &hint);
        }
        if object.annotations().contains_key(WEIGHT) && Hook(object).weight().is_none() {
            add(object, &format!("its {WEIGHT} counts as 0"), "write a whole number in quotes, such as \"-5\"");
        }
    }
    // The setting `annotations` reaches all objects of the database, and one warning is enough.
    let built_in = roles.filter(ObjectRole::is_built_in).into_iter().find(|it| has_hook_annotation(it));
    let others = roles.filter(|role| !role.is_built_in() && role != ObjectRole::Hook);
    for object in built_in.into_iter().chain(others).filter(|it| has_hook_annotation(it)) {
        let message = "rqchart applies it as an ordinary object, because the database or other objects need it. Helm and \
                       Argo CD would take it for a hook, and can delete it";
        add(object, message, &format!("remove the annotation {EVENTS}"));
    }
    findings
}

/// Warns of hooks in finished manifests, which kubectl, Flux or Argo CD will apply.
pub(super) fn manifest_findings(objects: &[Manifest]) -> Vec<Finding> {
    let hooks = if objects.iter().any(is_database) { parts(objects).hooks } else { Vec::new() };
    let finding = |object: &Manifest| {
        let hook = Some(Hook(object)).filter(|hook| hook.runs())?;
        let message = if let Some(event) = LATER_EVENTS.into_iter().find(|event| hook.has_event(event)) {
            format!("kubectl and Flux run this {event} hook at once")
        } else {
            let is_early = ["pre-install", "pre-upgrade"].into_iter().any(|event| hook.has_event(event));
            let need = first_need(objects, object).filter(|_| is_early)?;
            format!("kubectl and Flux run this hook at once, and Argo CD runs it before {need} exists")
        };
        Some(other_tool(object, &message))
    };
    hooks.into_iter().filter_map(finding).collect()
}

/// Warns of hooks with which Helm can't install a release.
pub fn helm_findings(objects: &[Manifest]) -> Vec<Finding> {
    let early = parts(objects).hooks.into_iter().filter(|it| Hook(it).runs() && Hook(it).has_event("pre-install"));
    let finding = |hook: &Manifest| {
        let need = first_need(objects, hook)?;
        Some(other_tool(hook, &format!("Helm runs this pre-install hook before {need} exists, so helm install fails")))
    };
    early.filter_map(finding).collect()
}

/// Returns a warning for manifests that are printed, if they have hooks that run a pod.
pub fn kubectl_warning(objects: &[Manifest]) -> Option<String> {
    let hooks = parts(objects).hooks.into_iter().filter(|hook| Hook(hook).runs());
    // Hooks of different events can share a name.
    let mut seen = HashSet::new();
    let hooks = hooks.filter(|hook| seen.insert(hook.identity(None)));
    let names: Vec<_> = hooks.map(|hook| hook.reference().to_string()).collect();
    names.first()?;
    Some(format!(
        "kubectl and Flux would run these hooks at once: {}. To leave them out, add --no-hooks",
        names.join(", ")
    ))
}

/// Returns the database or an ordinary object, if a hook's pod needs it.
fn first_need(objects: &[Manifest], hook: &Manifest) -> Option<String> {
    let used = objects.iter().find(|object| !has_hook_annotation(object) && uses(hook, object));
    let is_named = crate::connect::service(objects).is_some_and(|service| has_host(hook, service));
    // The Secret with the users has the address, too.
    let has_users = objects.iter().filter(|it| is_database(it)).any(|set| {
        let users = set.as_set().template().users_volume().secret_name();
        users.is_some_and(|name| used_objects(hook.pod()).contains(&("Secret", name)))
    });
    (is_named || has_users).then(|| "the database".to_owned()).or(used.map(|object| object.reference().to_string()))
}
