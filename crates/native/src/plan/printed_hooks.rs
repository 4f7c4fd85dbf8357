//! Plans a change with hooks whose steps are printed. kubectl would run all hooks at once, so no command gives it one.

use rqchart_core::internal::ApplicationSteps;
use rqchart_core::plan::{Action, ConsequenceKind, Fate, Plan, Source, Sources, Step};

use super::Scope;
use super::application::ApplicationChange;
use super::read::owners::helm_release;
use crate::Manifest;
use crate::objects::hook::Hook;
use crate::objects::views::ObjectExt as _;
use crate::releases::parts::has_application_workload;
use crate::releases::running::is_database;

const NOT_WITH_KUBECTL: &str =
    "Run rqchart apply instead of the next steps, because kubectl would run all hooks at once";

/// Plans a change from old to new objects. It gets a function that adapts the sources of the manifests.
pub(super) type Planner<'a> = &'a dyn Fn(&[Manifest], &[Manifest], Scope, fn(Sources) -> Sources) -> Plan;

pub(super) fn plan(change: ApplicationChange<'_>, old_hooks: &[Manifest], planner: Planner<'_>) -> Plan {
    let ApplicationChange { old, new, hooks } = change;
    let is_helm = old.iter().any(|object| helm_release(object).is_some());
    let adapt: fn(Sources) -> Sources = if is_helm || hooks.is_empty() { |it| it } else { without_hooks };
    let planner = |old: &[Manifest], new: &[Manifest], scope| planner(old, new, scope, adapt);
    let mut plan = planner(old, new, Scope::Release);
    let mut hook_changes = change.hook_changes(old_hooks);
    if old.iter().any(|object| is_database(object) && object.is_live()) {
        // A cluster lacks the hooks that a policy has deleted, and those whose event hasn't come.
        hook_changes.retain(|it| it.change != Fate::Added);
    }
    let is_install = is_install(change, old_hooks, is_helm);
    // Helm runs the hooks at each upgrade.
    let is_due = is_install
        || !old.iter().any(is_database)
        || !hook_changes.is_empty()
        || is_helm && !plan.objects.is_empty()
        || change.changes_application(&plan.objects);
    let is_removed = plan.consequences.iter().any(|it| it.id == ConsequenceKind::ClusterRemoved);
    let mut steps = if is_due && !is_removed && (is_helm || !new.iter().any(Manifest::is_paused)) {
        change.hook_steps(if is_install { &["pre-install", "post-install"] } else { &["pre-upgrade", "post-upgrade"] })
    } else {
        ApplicationSteps::default()
    };
    steps.concerns = change.replaced_secrets(&steps, old_hooks);
    if is_helm {
        steps.add_consequences(&mut plan);
    } else {
        if steps.events().next().is_some() {
            let held = change.waiting_objects(&plan.objects, &steps.before.event);
            plan = change.plan_database(&held, &planner);
            change.plan_application(&held, &mut steps, &planner);
        }
        let has_hook_steps = steps.add_to(&mut plan) > 0;
        let applies_files =
            |action: &Action| matches!(action, Action::Apply { manifests, .. } if manifests.source.command().is_none());
        let mut actions = plan.steps.iter().flat_map(|step| &step.actions);
        if has_hook_steps || hooks.iter().any(|hook| Hook(hook).runs()) && actions.any(applies_files) {
            plan.leave_out(&hooks.iter().map(Manifest::reference).collect::<Vec<_>>());
            plan.steps.insert(0, Step::stop(NOT_WITH_KUBECTL));
        }
    }
    plan.objects.append(&mut hook_changes);
    plan
}

/// Whether a change is the install of the application. For Helm, only a new release is one.
fn is_install(
    ApplicationChange { old, new, .. }: ApplicationChange<'_>,
    old_hooks: &[Manifest],
    is_helm: bool,
) -> bool {
    if has_application_workload(old) {
        return false;
    }
    let has_installed =
        ["pre-install", "post-install"].iter().any(|event| !Hook::of_event(old_hooks, event).is_empty());
    !old.iter().any(is_database) || !is_helm && !has_installed && has_application_workload(new)
}

fn without_hooks(Sources { old, new }: Sources) -> Sources {
    let [old, new] = [old, new].map(|mut source| {
        if let Source::Rqchart(words) | Source::Helm(words) | Source::Rendered(words) = &mut source {
            words.push_str(if words.is_empty() { "--no-hooks" } else { " --no-hooks" });
        }
        source
    });
    Sources { old, new }
}

/// Whether some manifests are one release, so that its hooks can be told from those of other applications.
pub(super) fn is_one_release(objects: &[Manifest], hooks: &[Manifest]) -> bool {
    let mut databases: Vec<_> =
        objects.iter().filter(|it| is_database(it)).map(|it| (&it.namespace, it.release())).collect();
    databases.dedup();
    let [(_, release)] = databases[..] else { return false };
    hooks.iter().all(|hook| hook.is_extra() || hook.owning_release().is_none_or(|label| Some(label) == release))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn objects(version: Option<&str>) -> Vec<Manifest> {
        let pod = |name: &str, annotations: &str| {
            let metadata = format!("{{name: {name}, annotations: {{{annotations}}}}}");
            let spec = format!("{{containers: [{{name: a, image: 'shop:{}'}}]}}", version.unwrap_or_default());
            format!("- {{apiVersion: v1, kind: Pod, metadata: {metadata}, spec: {spec}}}\n")
        };
        let pods =
            [pod("web", ""), pod("seed", "helm.sh/hook: post-install"), pod("migrate", "helm.sh/hook: pre-upgrade")];
        let values = version.map_or_default(|_| format!("extraObjects:\n{}", pods.concat()));
        crate::render(&values, &crate::Target::default()).unwrap().objects()
    }

    #[test]
    fn the_first_workload_beside_a_database_is_an_install() {
        for (old, expected) in [(None, "Pod/seed"), (Some("1"), "Pod/migrate")] {
            let plan = crate::plan::plan(&objects(old), &objects(Some("2")), &Sources::default());
            let hooks = plan.consequences.into_iter().filter(|it| it.id == ConsequenceKind::HookRuns);
            assert_eq!(hooks.filter_map(|it| it.object).collect::<Vec<_>>(), [expected]);
        }
    }
}
