//! All steps of a plan as one script. `script.sh` has its functions.

use std::collections::BTreeSet;

use sha2::{Digest as _, Sha256};

use super::planned_sets::{PlannedSet, check_planned};
use super::{KubeContext, LOGIN, Shell, manifests, quoted};
use crate::plan::model::action::{Action, Condition};
use crate::plan::model::source::Source;
use crate::plan::model::step::Step;
use crate::plan::model::target::{Manifests, ObjectRef};
use crate::plan::{Plan, PlanVerdict};

/// Returns a script for `sh` that runs the steps. It renders all manifests first, and stops at the first failure. A second run goes
/// on from the step that failed.
pub fn script(plan: &Plan) -> String {
    script_for(plan, KubeContext::CURRENT)
}

/// Returns the [`script()`] for one cluster, whatever the current context is when it runs.
pub fn script_for(plan: &Plan, context: &KubeContext) -> String {
    script_for_sets(plan, context, &[])
}

/// Returns the script of [`script_for`], which changes nothing unless the cluster has these StatefulSets.
pub fn script_for_sets(plan: &Plan, context: &KubeContext, sets: &[PlannedSet]) -> String {
    let steps = &plan.steps;
    if steps.is_empty() {
        let problems = plan.consequences.iter().map(|it| ["printf '%s\\n' ", &text(&it.message), " >&2\n"].concat());
        let end = if plan.verdict == PlanVerdict::Safe { "echo 'Nothing is different.'" } else { "exit 3" };
        return format!("#!/bin/sh\n{}{end}\n", problems.collect::<String>());
    }
    let end = steps.iter().position(|step| step.actions.contains(&Action::Stop)).unwrap_or(steps.len());
    let (runnable, rest) = steps.split_at(end);
    let actions: Vec<_> = runnable.iter().flat_map(|step| &step.actions).collect();
    let mut rendered = Vec::new();
    for manifests in actions.iter().filter_map(|action| manifests_of(action)) {
        if manifests.source.command().is_some() && !rendered.contains(&manifests) {
            rendered.push(manifests);
        }
    }
    let shell = Shell { context, script: Some(&rendered) };
    let mut body = [render(shell, &rendered, &actions), check_finished(shell, &actions)].concat();
    body.extend(check_resumed(shell, runnable));
    for (number, step) in (1..).zip(runnable) {
        body.extend([String::new(), format!("if step {number} {}; then", text(&step.text))]);
        body.extend(step_lines(shell, step).into_iter().map(|line| format!("  {line}")));
        body.push("fi".to_owned());
    }
    body.push(String::new());
    let left =
        (end + 1..).zip(rest).map(|(number, step)| format!("say {}", text(&format!("Step {number}. {}", step.text))));
    body.extend(left);
    body.push(if rest.is_empty() { "finish 0 Done." } else { "finish 3 'The script ends here.'" }.to_owned());

    let id = Sha256::digest(body.concat()).iter().take(8).fold(0, |id, byte| id << 8 | u64::from(*byte));
    let changes = |step: &Step| step.actions.iter().any(Action::changes_cluster);
    let first_change = runnable.iter().position(changes).unwrap_or(end) + 1;
    let start = [format!("first_change={first_change}"), format!("open_progress {id:016x}")];
    let kube = vec![format!(r#"kube() {{ {} "$@"; }}"#, shell.kubectl())];
    // The StatefulSets are no part of the id, so the same steps find their progress also if they are planned again.
    let functions = [kube, each_set(&actions), check_planned(sets)].concat();
    let lines = [functions, requirements(&actions), keep_backups(runnable), start.to_vec(), body].concat();
    format!("{}\n{}\n", include_str!("script.sh"), lines.join("\n"))
}

fn step_lines(shell: Shell<'_>, step: &Step) -> Vec<String> {
    let lines = |action: &Action| match action {
        Action::Confirm => vec!["ask 'Is that done?'".to_owned()],
        _ => shell.commands(action).into_iter().map(or_fail).collect(),
    };
    if step.actions.is_empty() { vec![":".to_owned()] } else { step.actions.iter().flat_map(lines).collect() }
}

fn or_fail(command: impl AsRef<str>) -> String {
    let command = command.as_ref();
    if command.contains("&&") { format!("{{ {command}; }} || fail") } else { format!("{command} || fail") }
}

/// A text as a shell word. Names in it come from manifests, and must not control the terminal.
fn text(text: &str) -> String {
    quoted(&text.replace(char::is_control, " "))
}

fn manifests_of(action: &Action) -> Option<&Manifests> {
    match action {
        Action::Apply { manifests, .. } | Action::Check { condition: Condition::Accepted { manifests, .. } } => {
            Some(manifests)
        }
        _ => None,
    }
}

/// The function that calls another one with the namespace and name of each StatefulSet that the script waits for.
fn each_set(actions: &[&Action]) -> Vec<String> {
    let pod_owner = |pod: &ObjectRef| Some((pod.namespace.clone(), pod.name.rsplit_once('-')?.0.to_owned()));
    let set = |set: &ObjectRef| Some((set.namespace.clone(), set.name.clone()));
    let sets = actions.iter().filter_map(|action| match action {
        Action::Check { condition } | Action::Wait { condition } => match condition {
            Condition::RolledOut { set: object } => set(object),
            Condition::SetReady { pods } => set(&pods.set),
            Condition::PodsReady { pods } => pod_owner(pods.first()?),
            _ => None,
        },
        Action::ReplacePod { pod } => pod_owner(pod),
        _ => None,
    });
    let call = |(namespace, name): (Option<String>, String)| {
        format!(r#"  "$1" {} {} || return"#, quoted(&namespace.unwrap_or_default()), quoted(&name))
    };
    let calls = Vec::from_iter(sets.map(call).collect::<BTreeSet<_>>());
    [vec!["each_set() {".to_owned()], calls, ["  return 0", "}", ""].map(str::to_owned).to_vec()].concat()
}

/// The lines that refuse to skip a backup which replaces the data later.
fn keep_backups(steps: &[Step]) -> Vec<String> {
    let is_final = |action: &Action| matches!(action, Action::BackUp { allows_writes: false, .. });
    let numbers = (1..).zip(steps).filter(|(_, step)| step.actions.iter().any(is_final));
    let refuse = |(number, _): (u32, _)| {
        format!(r#"case $skipped in *" {number} "*) quit 2 'Without step {number}, all data would be lost.' ;; esac"#)
    };
    numbers.map(refuse).collect()
}

/// The lines that stop the script before it starts, if it would lack something later.
fn requirements(actions: &[&Action]) -> Vec<String> {
    let any = |is: &dyn Fn(&Action) -> bool| actions.iter().any(|action| is(action));
    let programs = [
        ("kubectl", !actions.is_empty()),
        ("sqlite3", any(&|action| matches!(action, Action::BackUp { closes_services: false, .. }))),
        ("helm", any(&|action| matches!(action, Action::Apply { helm: Some(_), .. }))),
    ];
    let programs: Vec<_> = programs.iter().filter(|(_, is_needed)| *is_needed).map(|(name, _)| *name).collect();
    let need = |variable: &str, meaning: &str| {
        format!(r#"[ -n "${{{variable}-}}" ] || quit 2 'Set {variable} to {meaning}.'"#)
    };
    let logs_in = |action: &Action| matches!(action, Action::BackUp { cluster, closes_services: false, .. } if cluster.authenticates);
    let has_no_source = |action: &Action| manifests_of(action).is_some_and(|it| it.source == Source::Unknown);
    let lines = [
        (!programs.is_empty()).then(|| format!("need_programs {}", programs.join(" "))),
        any(&|action| matches!(action, Action::Load { .. })).then(|| "need_restore".to_owned()),
        any(&logs_in).then(|| need(LOGIN, "NAME:PASSWORD of an rqlite user")),
        any(&has_no_source).then(|| need("NEW", "a file with the new manifests")),
        any(&|action| *action == Action::Confirm).then(|| "need_answers".to_owned()),
    ];
    lines.into_iter().flatten().collect()
}

/// The lines that render all manifests. A second run uses those of the first.
fn render(shell: Shell<'_>, rendered: &[&Manifests], actions: &[&Action]) -> Vec<String> {
    let uses_helm = actions.iter().any(|action| matches!(action, Action::Apply { helm: Some(_), .. }));
    let commands = rendered.iter().flat_map(|manifests| {
        let file = manifests::render(manifests).zip(shell.rendered(manifests, ".yaml"));
        let chart = shell.rendered(manifests, "").filter(|_| uses_helm);
        // In a subshell, because `${SECRET1:?}` ends the shell.
        let file = file.map(|(command, file)| format!("({command}) >{file}"));
        file.into_iter().chain(chart.and_then(|chart| manifests::export(manifests, &chart)))
    });
    let lines: Vec<_> = commands.map(|command| format!("  {}", or_fail(command))).collect();
    if lines.is_empty() {
        return lines;
    }
    [vec![r#"if [ ! -s "$work/step" ]; then"#.to_owned()], lines, vec!["fi".to_owned()]].concat()
}

/// The lines that end a run after a complete one. They compare with the cluster, because the change may have been undone since.
fn check_finished(shell: Shell<'_>, actions: &[&Action]) -> Vec<String> {
    let is_applied = |action: &&Action| match action {
        Action::Apply { manifests, helm, .. } if !manifests.is_old && manifests.settings.is_empty() => {
            Some(shell.is_applied(manifests, helm.as_ref()))
        }
        _ => None,
    };
    let diffs: Vec<_> = actions.iter().filter_map(is_applied).collect();
    if diffs.is_empty() {
        return Vec::new();
    }
    vec![
        format!(r#"if [ -e "$work/finished" ] && {}; then"#, diffs.join(" && ")),
        r#"  finish 0 "This script has finished before, and the cluster has its manifests. To run it again, delete $work.""#
            .to_owned(),
        "fi".to_owned(),
        r#"rm -f "$work/finished""#.to_owned(),
    ]
}

/// The lines that stop a second run if clients have written since the backup that it is going to load. The load checks that itself.
fn check_resumed(shell: Shell<'_>, steps: &[Step]) -> Vec<String> {
    let (mut lines, mut last_backup) = (Vec::new(), None);
    for (number, action) in (1..).zip(steps).flat_map(|(number, step)| step.actions.iter().map(move |it| (number, it)))
    {
        match (action, last_backup) {
            (Action::BackUp { cluster, .. }, _) => last_backup = Some((number, cluster)),
            (Action::Load { backup, .. }, Some((made, cluster))) => lines.extend([
                format!(r#"if [ "$first" -gt {made} ] && [ "$first" -lt {number} ]; then"#),
                "  current=$first".to_owned(),
                format!("  {}", or_fail(shell.no_newer_rows(cluster, backup))),
                "fi".to_owned(),
            ]),
            _ => {}
        }
    }
    lines
}
